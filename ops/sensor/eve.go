package sensor

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
)

// maxCached limits the cache of classified Suricata rules. A full cache is cleared.
const maxCached = 4096

// eveDecoder decodes Suricata's EVE log lines (Suricata user guide, "EVE JSON Format").
type eveDecoder struct {
	opt    *Options
	scan   objectReader
	line   eveLine
	fields memberTargets // the JSON fields read from each line
	nested objectReader  // reads the nested "alert" object
	alert  eveAlert
	inner  memberTargets // the JSON fields read from the "alert" object
	seen   observation
	rules  map[string]rule
	digest []byte
	pieces []byte // collected parts of a line that Docker has split
}

// eveLine holds the raw members of an EVE object that the decoder uses.
type eveLine struct {
	timestamp, flowID, eventType, host, srcIP, srcPort, destIP, destPort, proto, alert jsonMember
	direction, flow, icmpType, status                                                  jsonMember
	// The members below are those in which log shippers wrap Suricata's event.
	event, message, log, journal jsonMember
}

// rule is the cached classification of a Suricata rule.
type rule struct {
	signature, family string
	counts, listed    bool
	reflects, called  bool
}

func newEVEDecoder(opt *Options) *eveDecoder {
	d := &eveDecoder{opt: opt, rules: make(map[string]rule)}
	l := &d.line
	d.fields = memberTargets{"timestamp": &l.timestamp, "flow_id": &l.flowID, "event_type": &l.eventType,
		"host": &l.host, "src_ip": &l.srcIP, "src_port": &l.srcPort,
		"dest_ip": &l.destIP, "dest_port": &l.destPort, "proto": &l.proto, "alert": &l.alert,
		"event": &l.event, "message": &l.message,
		"log": &l.log, "MESSAGE": &l.journal, "direction": &l.direction, "status": &l.status,
		"flow": &l.flow, "icmp_type": &l.icmpType}
	a := &d.alert
	d.inner = memberTargets{"action": &a.action, "gid": &a.gid, "signature_id": &a.id, "signature": &a.signature,
		"category": &a.category, "severity": &a.severity, "source": &a.source, "target": &a.target}
	return d
}

var (
	wordEventType = []byte(`"event_type"`)
	wordAlert     = []byte(`"alert"`)
	wordSource    = []byte(`"src_ip"`)
	wordEscape    = []byte(`\u`)
)

// isNonAlertEvent reports, without decoding the line, that it is not an alert: it is an object with
// an event type that lacks the text "alert", plain or escaped (only \u can encode a letter). The
// rest may be invalid JSON. This is a fast path: nine lines in ten are flow, DNS and file records,
// which are only counted.
func isNonAlertEvent(raw []byte) bool {
	return raw[0] == '{' && raw[len(raw)-1] == '}' && bytes.Contains(raw, wordEventType) &&
		!bytes.Contains(raw, wordAlert) && !bytes.Contains(raw, wordEscape)
}

// decode reads one line. It returns errNothing for other event types and for rules that the options
// filter out.
func (d *eveDecoder) decode(raw []byte) (*observation, error) {
	if isNonAlertEvent(raw) {
		return nil, errNothing
	}
	if err := d.parseJSONFields(raw, maxWrappers); err != nil {
		return nil, err
	}
	event, err := d.line.eventType.stringValue()
	switch {
	case err != nil || event == "":
		return nil, errors.New("event_type is missing or no text")
	case event != "alert":
		// Only alerts are checked further, because other event types may use the same member names
		// differently.
		return nil, errNothing
	}
	return d.toObservation()
}

// maxWrappers limits how many layers of log shippers' wrappers may surround one event.
const maxWrappers = 2

// parseJSONFields parses the members of an event, unwrapping it if a log shipper has wrapped it:
// AWS Network Firewall in the object "event", Logstash in the string "message", Elastic in
// "event.original", Docker in "log", journalctl in "MESSAGE".
func (d *eveDecoder) parseJSONFields(raw []byte, maxUnwrapDepth int) error {
	if err := d.scan.read(raw, d.fields); err != nil {
		return fmt.Errorf("not an EVE object: %w", err)
	}
	if k := d.line.eventType.kind; maxUnwrapDepth == 0 || k != 0 && k != 'n' {
		return nil
	}
	inside, err := d.stripLogShipperWrapper()
	if err != nil || inside == nil {
		return err
	}
	return d.parseJSONFields(inside, maxUnwrapDepth-1)
}

// dockerPiece is the size in bytes at which Docker splits a line. Only the last piece ends in a
// line break.
const dockerPiece = 16 << 10

// extractEventFromStdoutLine extracts the event from a line of Suricata's standard output. It
// returns errNothing for Suricata's log messages, which share that stream, and for an incomplete
// fragment of a line.
func (d *eveDecoder) extractEventFromStdoutLine(text string) ([]byte, error) {
	if strings.HasPrefix(text, `{"timestamp"`) {
		d.pieces = nil // a truncated line must not corrupt the next one
	}
	line := append(d.pieces, text...)
	d.pieces = nil
	switch start := bytes.IndexByte(line, '{'); {
	case len(line) > MaxLine:
		return nil, fmt.Errorf("longer than %d bytes", MaxLine)
	case len(text) >= dockerPiece && !strings.HasSuffix(text, "\n") && !jsontext.Value(line).IsValid():
		d.pieces = line
		return nil, errNothing
	case start == 0, start > 0 && bytes.Contains(line, wordEventType):
		return line[start:], nil
	case bytes.HasSuffix(bytes.TrimSpace(line), []byte("}")):
		return nil, errors.New("the end of an event whose beginning is missing")
	}
	return nil, errNothing
}

// stripLogShipperWrapper returns the Suricata event that a log shipper has wrapped in this line, or
// nil.
func (d *eveDecoder) stripLogShipperWrapper() ([]byte, error) {
	l := &d.line
	if l.log.kind == '"' {
		return d.extractEventFromStdoutLine(unquote(l.log.raw))
	}
	if l.journal.kind == '"' {
		return d.extractEventFromStdoutLine(unquote(l.journal.raw) + "\n")
	}
	holder := l.message
	if l.event.kind == '{' {
		var original jsonMember
		if err := l.event.readObject(memberTargets{"original": &original}); err != nil || original.kind == 0 {
			return l.event.raw, err
		}
		holder = original
	}
	text, err := holder.stringValue()
	if err != nil || !strings.HasPrefix(strings.TrimSpace(text), "{") {
		return nil, err
	}
	return []byte(text), nil
}

// toObservation validates an alert line and determines its source and target.
func (d *eveDecoder) toObservation() (*observation, error) {
	var r memberReader
	l := &d.line
	stamp, protocol := r.stringValue(&l.timestamp), r.stringValue(&l.proto)
	from, to := r.stringValue(&l.srcIP), r.stringValue(&l.destIP)
	d.seen = observation{flow: r.uintValue(&l.flowID, math.MaxUint64),
		fromPort: uint16(r.uintValue(&l.srcPort, math.MaxUint16)),
		destPort: uint16(r.uintValue(&l.destPort, math.MaxUint16)), sensor: d.opt.Sensor, nature: hotline.HitAttack}
	if r.err != nil {
		return nil, r.err
	}
	if from == "" && to == "" {
		// Suricata's packet decoder also raises alerts about packets without addresses.
		return nil, errNothing
	}
	o := &d.seen
	o.sourcePort, o.port = o.fromPort, o.destPort
	err := o.setTime(stamp, d.opt.Zone)
	if err != nil {
		return nil, err
	}
	if o.sender, err = parseAddress("src_ip", from); err != nil {
		return nil, err
	}
	if o.addressee, err = parseAddress("dest_ip", to); err != nil {
		return nil, err
	}
	o.from, o.to = o.sender, o.addressee
	o.readStatus(&l.status)
	if o.sensor == "" {
		o.sensor = l.sensorName()
	}
	o.protocol = cmp.Or(sanitizeForDisplay(strings.ToUpper(protocol), hotline.MaxHitName), "UNKNOWN")
	if l.packet().IsAnswer(o.protocol, o.ends()) {
		o.notes |= noteAnswer
	}
	return o, d.parseAlert(o)
}

// packet returns what tells a request from an answer. A member of another type tells nothing.
func (l *eveLine) packet() field.AlertPacket {
	p := field.AlertPacket{Alert: true, ICMPType: string(l.icmpType.raw)}
	if p.Direction, _ = l.direction.stringValue(); p.Direction == "" && bytes.Contains(l.flow.raw, wordSource) {
		var client jsonMember
		_ = l.flow.readObject(memberTargets{"src_ip": &client})
		p.Client, _ = client.stringValue()
	}
	return p
}

// sensorName returns the text of "host", or its member "name": Filebeat writes an object there.
func (l *eveLine) sensorName() string {
	name := l.host
	if l.host.kind == '{' {
		_ = l.host.readObject(memberTargets{"name": &name}) // validated when the line was read
	}
	text, _ := name.stringValue()
	return sanitizeForDisplay(text, hotline.MaxHitName)
}

// eveAlert holds the members of the object "alert".
type eveAlert struct {
	action, gid, id, signature, category, severity, source, target jsonMember
}

// parseAlert sets the rule that matched, attacker and target if the rule names them, and the nature
// of the event.
func (d *eveDecoder) parseAlert(o *observation) error {
	a := &d.alert
	if err := d.nested.readObject(&d.line.alert, d.inner); err != nil {
		return err
	}
	var r memberReader
	action := r.stringValue(&a.action)
	matched := d.classifyRule(a, &r)
	if r.err != nil {
		return r.err
	}
	if err := o.setAttackerAndTarget(a); err != nil {
		return err
	}
	if action == "blocked" {
		o.notes |= noteBlocked
	}
	if !matched.counts {
		return errNothing
	}
	o.signature, o.family, o.listed = matched.signature, matched.family, matched.listed
	switch {
	case matched.called:
		o.nature = hotline.HitInfected
	case matched.reflects && !o.named && o.protocol == "UDP" && d.opt.isReflectorPort(o.fromPort):
		o.nature = hotline.HitReflector
	}
	o.notes |= natureNotes[o.nature] | severityFlagFromJSON(&a.severity)
	return nil
}

// setAttackerAndTarget takes attacker and target from alert.source and alert.target. They exist
// only for rules with the keyword "target", and can be the reverse of src_ip and dest_ip: a rule
// can match an answer of the victim. One of the two alone is ignored.
func (o *observation) setAttackerAndTarget(a *eveAlert) error {
	from, sourcePort, err := parseEVEEndpoint(&a.source)
	if err != nil {
		return err
	}
	to, port, err := parseEVEEndpoint(&a.target)
	if err != nil {
		return err
	}
	if a.source.kind != '{' || a.target.kind != '{' {
		o.notes |= noteRoles
		return nil
	}
	if o.from, err = parseAddress("alert.source.ip", from); err != nil {
		return err
	}
	if o.to, err = parseAddress("alert.target.ip", to); err != nil {
		return err
	}
	o.sourcePort, o.port, o.named = sourcePort, port, true
	return nil
}

// parseEVEEndpoint parses alert.source or alert.target, which rules with the keyword "target"
// produce.
func parseEVEEndpoint(m *jsonMember) (addr string, port uint16, err error) {
	var ip, number jsonMember
	if err := m.readObject(memberTargets{"ip": &ip, "port": &number}); err != nil {
		return "", 0, fmt.Errorf("alert.%w", err)
	}
	var r memberReader
	return r.stringValue(&ip), uint16(r.uintValue(&number, math.MaxUint16)), r.err
}

// classifyRule returns the text, family and kind of evidence of the rule that matched. The result
// is cached, because the same few rules match again and again.
func (d *eveDecoder) classifyRule(a *eveAlert, r *memberReader) rule {
	gid, id := r.uintValue(&a.gid, math.MaxUint64), r.uintValue(&a.id, math.MaxUint64)
	d.digest = append(append(append(d.digest[:0], a.signature.raw...), 0), a.category.raw...)
	if known, ok := d.rules[string(d.digest)]; ok && len(a.signature.raw) > len(`""`) {
		return known
	}
	signature, category := sanitizeForDisplay(r.stringValue(&a.signature), hotline.MaxHitText),
		sanitizeForDisplay(r.stringValue(&a.category), hotline.MaxHitText)
	if r.err != nil {
		return rule{}
	}
	nameless := signature == ""
	if nameless {
		signature = fmt.Sprintf("rule %d:%d", gid, id)
	}
	m := rule{signature: signature, family: ruleGroupName(signature, category),
		counts:   d.opt.passesRuleFilter(signature, category),
		listed:   startsWithAnyPhrase(signature, d.opt.Lists) || startsWithAnyPhrase(category, d.opt.Lists),
		reflects: containsAnyFold(signature, "amplif", "reflect", "monlist"), called: containsAnyFold(signature, "sinkhole")}
	if !nameless {
		if len(d.rules) == maxCached {
			clear(d.rules)
		}
		d.rules[string(d.digest)] = m
	}
	return m
}

// ruleGroupName returns the common name of rules with one purpose: the first two words in rule sets
// with such a convention ("ET SCAN", "GPL SNMP"), and the category of the rule elsewhere.
func ruleGroupName(ruleName, category string) string {
	words := strings.Fields(ruleName)
	if len(words) >= 2 {
		switch words[0] {
		case "ET", "ETPRO", "GPL", "SURICATA":
			return words[0] + " " + words[1]
		}
	}
	return cmp.Or(category, ruleName)
}
