package sensor

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// intelMQDecoder decodes IntelMQ events (data harmonisation, "Data Format"), flat or nested
// (hierarchical_output). An event's source is the address being complained about.
type intelMQDecoder struct {
	opt  *Options
	scan objectReader
	flat memberTargets
	seen observation
}

func newIntelMQDecoder(opt *Options) *intelMQDecoder {
	d := &intelMQDecoder{opt: opt, flat: memberTargets{}}
	for _, name := range []string{
		"time.source", "time.observation", "feed.name", "classification.taxonomy", "classification.type",
		"classification.identifier",
		"source.ip", "source.port", "source.geolocation.cc", "destination.ip", "destination.port",
		"destination.geolocation.cc", "protocol.transport", "tlp", "status", "extra.count",
	} {
		d.flat[name] = new(jsonMember)
	}
	return d
}

// parseJSONFields reads the members of an event, flat or nested.
func (d *intelMQDecoder) parseJSONFields(raw []byte) error {
	if err := d.scan.read(raw, d.flat); err != nil || d.flat["classification.type"].kind != 0 {
		return err
	}
	return (&jsonMember{kind: '{', raw: raw}).readNestedMembers(d.flat)
}

// readNestedMembers reads members such as source.geolocation.cc from objects within objects.
func (m *jsonMember) readNestedMembers(wanted memberTargets) error {
	here, below := memberTargets{}, map[string]memberTargets{}
	for name, into := range wanted {
		head, rest, nested := strings.Cut(name, ".")
		switch {
		case !nested:
			here[name] = into
		case below[head] == nil:
			below[head] = memberTargets{rest: into}
			here[head] = new(jsonMember)
		default:
			below[head][rest] = into
		}
	}
	if err := m.readObject(here); err != nil {
		return err
	}
	for head, wanted := range below {
		if here[head].kind == '{' {
			if err := here[head].readNestedMembers(wanted); err != nil {
				return err
			}
		}
	}
	return nil
}

// decode reads one event. It returns errNothing for a test, and for an event without a source
// address: about a domain or a web page.
func (d *intelMQDecoder) decode(raw []byte) (*observation, error) {
	if err := d.parseJSONFields(raw); err != nil {
		return nil, fmt.Errorf("not an IntelMQ event: %w", err)
	}
	var r memberReader
	text := func(name string) string { return r.stringValue(d.flat[name]) }
	number := func(name string) uint16 { return uint16(r.uintValue(d.flat[name], math.MaxUint16)) }
	stamp, observed := text("time.source"), text("time.observation")
	from, to := text("source.ip"), text("destination.ip")
	kind, identifier := text("classification.type"), text("classification.identifier")
	d.seen = observation{named: true, fromPort: number("source.port"), port: number("destination.port"),
		sensor:   d.opt.Sensor,
		protocol: cmp.Or(sanitizeForDisplay(strings.ToUpper(text("protocol.transport")), hotline.MaxHitName), "UNKNOWN")}
	o := &d.seen
	o.sourcePort = o.fromPort
	if o.sensor == "" {
		o.sensor = sanitizeForDisplay(text("feed.name"), hotline.MaxHitName)
	}
	o.hint = [2]string{countryCodeOrEmpty(text("source.geolocation.cc")),
		countryCodeOrEmpty(text("destination.geolocation.cc"))}
	o.marks.ReadLabel(text("tlp"))
	o.readStatus(d.flat["status"])
	if r.err != nil {
		return nil, r.err
	}
	if kind == "" && from+to+stamp+observed == "" {
		return nil, errors.New("not an IntelMQ event: it has no type, time or address")
	} else if kind == "" {
		kind, o.named = unknownIncident, false
		o.notes |= noteUnknownType
	}
	if field.StatusOfEvent(kind) != "" && !slices.Contains(d.opt.Attacks, kind) {
		return nil, errNothing
	}
	if from == "" && to != "" {
		return nil, errNoSource
	} else if from == "" {
		return nil, errNothing
	}
	// Each feed fills "extra" in its own way, so a count in another form breaks no event.
	if n, ok := values.Count(strings.Trim(string(d.flat["extra.count"].raw), `"`)); ok {
		o.attempts = n
	}
	if stamp == "" {
		stamp = observed
		o.notes |= noteReported
	}
	if err := o.setTime(stamp, d.opt.Zone); err != nil {
		return nil, err
	}
	if err := o.setAddresses(from, to); err != nil {
		return nil, err
	}
	o.setEnds(field.EventEnds(kind, identifier, o.ends()))
	identifier = sanitizeForDisplay(identifier, hotline.MaxHitName)
	return o, o.setSignatureAndNature(d.opt, sanitizeForDisplay(kind, hotline.MaxHitName), identifier, identifier)
}

// setAddresses reads the two addresses of an event. The destination may be absent.
func (o *observation) setAddresses(from, to string) (err error) {
	if o.from, err = parseAddress("source.ip", from); err != nil || to == "" {
		return err
	}
	o.to, err = parseAddress("destination.ip", to)
	return err
}

func countryCodeOrEmpty(text string) string {
	if isCountryCode(text) {
		return text
	}
	return ""
}

// Classification types outside Options.Attacks that map to a specific hotline.HitNature (Reference
// Security Incident Taxonomy, in IntelMQ's spelling). All others count as misuse.
var (
	infectedTypes = []string{"infected-system", "system-compromise", "botnet-drone"}
	exposureTypes = []string{"ddos-amplifier", "information-disclosure", "potentially-unwanted-accessible",
		"vulnerable-system", "weak-crypto"}
	listedTypes = []string{"blacklist"}
)

// unknownIncident is the type of a report or a notice that no table lists. It is no attack, unless
// Options.Attacks has it.
const unknownIncident = "undetermined"

// setSignatureAndNature sets the signature and the nature of an event from its incident type and
// the feed's own identifier for it. detail is the text that operators see. A denial of service from
// a service that answers any query is a reflection attack: the source is the reflector, not the
// attacker.
func (o *observation) setSignatureAndNature(opt *Options, kind, identifier, detail string) error {
	o.signature, o.family = kind, kind
	if detail != "" {
		o.signature = sanitizeForDisplay(kind+": "+detail, hotline.MaxHitText)
	}
	if !opt.passesRuleFilter(kind, identifier) {
		return errNothing
	}
	is := func(list []string) bool { return slices.Contains(list, kind) }
	flood := kind == "ddos" || kind == "dos"
	switch {
	case flood && !o.from.IsUnspecified() &&
		(containsAnyFold(identifier, "amplif", "reflect") || (o.protocol == "UDP" && opt.isReflectorPort(o.fromPort))):
		o.nature, o.named = hotline.HitReflector, false
	case is(infectedTypes) || is(opt.Attacks) && containsAnyFold(identifier, "sinkhole"):
		o.nature = hotline.HitInfected
	case is(exposureTypes):
		o.nature, o.named = hotline.HitExposure, false
	case is(opt.Attacks):
		o.nature = hotline.HitAttack
	default:
		o.nature = hotline.HitOther
	}
	o.listed = is(listedTypes)
	o.notes |= natureNotes[o.nature]
	return nil
}
