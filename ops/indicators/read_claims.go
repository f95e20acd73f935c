package indicators

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// STIX and MISP input is reduced to traffic records. Only this file decides which addresses of a
// traffic record become findings; it records all others in Content.Omitted.

// maxFindings limits the pairs of addresses in one file: n sources and m targets make n*m.
const maxFindings = 500_000

// Reasons for omitting an address.
const (
	whyNetwork    = "a network: a hit needs the address of a host"
	whyTarget     = "a victim or target"
	whyUnmarked   = "not marked for detection (to_ids)"
	whyWithdrawn  = "withdrawn by its author"
	whySuperseded = "only in an older version"
	whyExercise   = "part of an exercise or a test"
	whyBenign     = "called harmless by its author"
	whyProposed   = "only proposed"
	whyExcluded   = "excluded by the pattern"
	whyMentioned  = "only mentioned in a text or a rule"
)

// trafficRole is the part that an address plays in a traffic record.
type trafficRole int

const (
	roleListed trafficRole = iota // the address is called malicious, without a direction
	roleSource                    // the address sends the traffic
	// A destination is the target if the traffic record has a source, and otherwise an attacker's
	// server.
	roleDestination
	roleTarget // the address receives the traffic
	// A victim is a target in this record and in all other traffic records of the same report.
	roleVictim
)

// endpoint is an address or a network in a traffic record, with its role.
type endpoint struct {
	net  netip.Prefix // net is the invalid prefix if the host is known only by name.
	port uint16       // the port written with the address; 0 if none
	role trafficRole
	tlp  hotline.TLP
	// unmarked is set if the address is not flagged for detection. It can then be a target, but not
	// a source.
	unmarked bool
	void     string // the reason to ignore this endpoint, if any
}

// reportMetadata is what a part of a report inherits from the parts that contain it.
type reportMetadata struct {
	report         string // identifies the report within the file
	title, author  string
	tlp            hotline.TLP
	unknownMarking bool
	at, until      time.Time
	// seen is set if the time is that of the activity, rather than of the last edit.
	seen  bool
	count uint32       // the number of events, or 0
	last  hotline.Time // the end of the activity, or 0
	void  string       // void is the reason to ignore all addresses of the part, or "".
}

// setActivityTime sets the time of the activity, unless at is zero.
func (o *reportMetadata) setActivityTime(at time.Time) {
	if !at.IsZero() {
		o.at, o.seen = at, true
	}
}

// setLastModifiedTime sets the time of the last edit, unless a time of the activity is known.
func (o *reportMetadata) setLastModifiedTime(at time.Time) {
	if !at.IsZero() && !o.seen {
		o.at = at
	}
}

// trafficRecord holds addresses that belong together: each source goes with each target.
type trafficRecord struct {
	reportMetadata
	ends       []endpoint
	ports      []uint16
	sourcePort uint16
	protocol   string
	packet     *field.AlertPacket // nil unless the report gives flags or a type of ICMP
	traffic    bool
	weak       bool // A weak record is used only if no other traffic record has the same address.
}

func (k *trafficRecord) heldSize() int { return sizeOfRecord + cap(k.ends)*sizeOfEndpoint }

type reportAddress struct {
	report string
	net    netip.Prefix
}

// trafficCollector turns the traffic records of a file into its Content.
type trafficCollector struct {
	Content
	records []*trafficRecord
	size    int // total number of endpoints in all traffic records
	victims map[reportAddress]bool
	known   map[netip.Prefix]knownAddress

	held, input int   // bytes charged by hold, and those of them that are the report's files
	excess      error // the first limit that the report has exceeded
	// While counting is set, findings and omissions are counted instead of made.
	counting            bool
	findings, omissions int
}

// knownAddress is what all traffic records together say about an address.
type knownAddress struct {
	tlp            hotline.TLP
	unknownMarking bool
	named          bool // a record that is not weak has it
	told, target   bool // it is the source of a finding or has an omission; it is the target of a finding
}

func (c *trafficCollector) note(net netip.Prefix, change func(*knownAddress)) {
	a := c.known[net]
	change(&a)
	c.known[net] = a
}

func (c *trafficCollector) noteUnreadablePart(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	c.Problems = append(c.Problems, text)
	c.hold(2*sizeOfText + len(text))
}

func (c *trafficCollector) addTrafficRecord(k trafficRecord) {
	c.size += len(k.ends)
	switch c.limitAddresses(c.size); {
	case c.excess != nil:
	case slices.ContainsFunc(k.ends, func(e endpoint) bool { return e.net.IsValid() }):
		c.records = append(c.records, new(k))
		c.hold(k.heldSize())
	default:
		c.Other++
	}
}

// parseAddressOrNetwork parses a value that must be an address or a network, and records a problem
// otherwise.
func (c *trafficCollector) parseAddressOrNetwork(text string) (netip.Prefix, bool) {
	net, _ := ipaddr.Parse(text)
	if !net.IsValid() {
		c.noteUnreadablePart("%.80q is not an address", text)
	}
	return net, net.IsValid()
}

// buildFindingsAndOmissions must follow the last use of the reader, whose memory it counts as free.
func (c *trafficCollector) buildFindingsAndOmissions() (*Content, error) {
	if c.excess == nil {
		c.indexAddresses()
		c.countFindingsAndOmissions()
	}
	if c.excess != nil {
		return nil, c.excess
	}
	c.Findings, c.Omitted = slices.Grow(c.Findings, c.findings), slices.Grow(c.Omitted, c.omissions)
	for i, k := range c.records {
		c.addFindingsAndOmissions(k)
		c.records[i] = nil
	}
	c.dropRedundantOmissions()
	return new(c.Content), nil // a copy, which keeps no table alive
}

// indexAddresses notes labels and victims, and drops the weak records that others make needless.
func (c *trafficCollector) indexAddresses() {
	c.victims, c.known = map[reportAddress]bool{}, map[netip.Prefix]knownAddress{}
	for _, k := range c.records {
		for _, e := range k.ends {
			counts := k.void != whySuperseded && e.net.IsValid()
			c.note(e.net, func(a *knownAddress) {
				if a.named = a.named || !k.weak && e.void != whyMentioned; counts {
					a.tlp = hotline.StrictestTLP(a.tlp, hotline.StrictestTLP(k.tlp, e.tlp))
					a.unknownMarking = a.unknownMarking || k.unknownMarking
				}
			})
			if counts && e.role == roleVictim && k.void == "" && e.void == "" {
				c.victims[reportAddress{k.report, e.net}] = true
			}
		}
	}
	before := len(c.records)
	c.records = slices.DeleteFunc(c.records, func(k *trafficRecord) bool { return k.weak && c.known[k.ends[0].net].named })
	c.Other += before - len(c.records)
}

// countFindingsAndOmissions checks the limits before the lists are made, which then need not grow.
func (c *trafficCollector) countFindingsAndOmissions() {
	c.counting, c.held = true, sizeOfTexts(c.Problems...)+(len(c.known)+2*len(c.victims))*sizeOfAddress
	for _, k := range c.records {
		c.addFindingsAndOmissions(k)
		c.held += k.heldSize()
	}
	c.counting = false
	c.limitAddresses(c.findings)
	c.hold(c.findings*sizeOfFinding + c.omissions*sizeOfOmission)
}

// dropRedundantOmissions keeps one omission per address, and none for an address that another
// traffic record made the source of a finding.
func (c *trafficCollector) dropRedundantOmissions() {
	for i := range c.Findings {
		from, to := ipaddr.Single(c.Findings[i].From), ipaddr.Single(c.Findings[i].To)
		c.note(from, func(a *knownAddress) { a.told = true })
		c.note(to, func(a *knownAddress) { a.target = true })
	}
	// "Superseded" and "mentioned" say least about an address, so any other reason is preferred.
	rank := map[string]int{whySuperseded: 1, whyMentioned: 2}
	for pass := range 3 {
		for i := range c.Omitted {
			o := &c.Omitted[i]
			if o.Reason == "" || rank[o.Reason] != pass {
				continue
			}
			if a := c.known[o.Network]; a.told || a.target && o.Reason == whyMentioned {
				if o.Reason != whyMentioned {
					c.Other++
				}
				o.Reason = ""
			}
			c.note(o.Network, func(a *knownAddress) { a.told = true })
		}
	}
	c.Omitted = slices.DeleteFunc(c.Omitted, func(o Omission) bool { return o.Reason == "" })
}

// addFindingsAndOmissions makes a finding or an omission of every address in a traffic record.
func (c *trafficCollector) addFindingsAndOmissions(k *trafficRecord) {
	var sources, targets, alone []endpoint
	// attacked is set if the traffic record names a source address, even one that yields no
	// finding.
	attacked := false
	calls := slices.ContainsFunc(k.ends, func(e endpoint) bool {
		return e.role == roleDestination || e.role == roleTarget
	})
	for _, e := range k.ends {
		switch why := cmp.Or(k.void, e.void); {
		case e.void == whyMentioned:
			c.skipAddress(k, e, whyMentioned)
		case why != "":
			attacked = attacked || e.role == roleSource
			c.skipAddress(k, e, why)
		case e.role >= roleDestination:
			targets = append(targets, e)
		case e.role == roleListed:
			alone = append(alone, e)
		case e.unmarked:
			c.skipAddress(k, e, whyUnmarked)
		case calls && c.victims[reportAddress{k.report, e.net}]:
			// The source is a victim that contacts the attacker's server, so it is not reported.
			c.skipAddress(k, e, whyTarget)
		default:
			sources, attacked = append(sources, e), true
		}
	}
	paired := slices.ContainsFunc(sources, func(e endpoint) bool { return e.net.IsSingleIP() })
	var to []endpoint
	for _, e := range targets {
		switch {
		case !attacked && e.role == roleDestination:
			if len(k.ports) == 1 {
				e.port = k.ports[0]
			}
			alone = append(alone, e)
		case paired && e.net.IsSingleIP():
			to = append(to, e)
		default:
			c.skipAddress(k, e, whyTarget)
		}
	}
	if len(sources)*max(len(to), 1)*max(len(k.ports), 1)+len(alone) > 1 {
		k.count = 0 // The report does not say how the events are spread.
	}
	for _, e := range sources {
		c.addFindingPerTarget(k, e, to)
	}
	for _, e := range alone {
		switch {
		case c.victims[reportAddress{k.report, e.net}]:
			c.skipAddress(k, e, whyTarget)
		case e.unmarked:
			c.skipAddress(k, e, whyUnmarked)
		default:
			c.addFindingPerTarget(&trafficRecord{reportMetadata: k.reportMetadata}, e, nil)
		}
	}
}

// addFindingPerTarget records that source attacked the targets: it adds one Finding for each target
// and port.
func (c *trafficCollector) addFindingPerTarget(k *trafficRecord, source endpoint, targets []endpoint) {
	if !source.net.IsSingleIP() {
		c.skipAddress(k, source, whyNetwork)
		return
	}
	ports := k.ports
	if len(ports) == 0 {
		ports = []uint16{0}
	}
	if len(targets) == 0 {
		targets = []endpoint{{}}
	}
	if c.counting {
		c.findings += len(targets) * len(ports)
		return
	}
	for _, to := range targets {
		f := Finding{
			At: k.at, Seen: k.seen, Until: k.until, From: source.net.Addr(), FromPort: source.port, Traffic: k.traffic,
			Protocol: cmp.Or(k.protocol, "UNKNOWN"), Title: k.title, Author: k.author,
			Label:          formatTLP(hotline.StrictestTLP(c.known[source.net].tlp, to.tlp)),
			UnknownMarking: k.unknownMarking || c.known[source.net].unknownMarking,
		}
		if f.Count = k.count; k.seen && int64(k.last) > k.at.UnixMilli() {
			f.Duration = k.last.Std().Sub(k.at)
		}
		if to.net != source.net {
			f.To = to.net.Addr()
		}
		if f.To.IsValid() {
			f.FromPort = cmp.Or(f.FromPort, k.sourcePort)
		}
		for _, f.Port = range ports {
			f.Answer = k.packet != nil &&
				k.packet.IsAnswer(k.protocol, field.Ends{From: f.From, FromPort: cmp.Or(f.FromPort, k.sourcePort), ToPort: f.Port})
			c.Findings = append(c.Findings, f)
		}
	}
}

func (c *trafficCollector) skipAddress(k *trafficRecord, e endpoint, why string) {
	if e.net.IsValid() && c.counting {
		c.omissions++
	} else if e.net.IsValid() {
		label := formatTLP(hotline.StrictestTLP(c.known[e.net].tlp, hotline.StrictestTLP(k.tlp, e.tlp)))
		c.Omitted = append(c.Omitted, Omission{e.net, why, k.title, label})
	}
}

// addressesInText returns the addresses in free text.
func addressesInText(text string) (addrs []endpoint) {
	separates := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("./:", r)
	}
	var nets []netip.Prefix
	for word := range strings.FieldsFuncSeq(ipaddr.Refang(text), separates) {
		if strings.Count(word, ".") < 3 && strings.Count(word, ":") < 7 && !strings.Contains(word, "::") {
			continue
		}
		if net := ipaddr.Of(strings.TrimRight(word, ".")); net.Addr().IsGlobalUnicast() {
			if len(nets) == cap(nets) {
				// append alone would allocate five times the final size of a long list.
				nets = slices.Grow(nets, min(3*len(nets), maxFindings-len(nets))+1)
			}
			nets = append(nets, net)
		}
		if len(nets) > maxFindings {
			break // That many are refused anyway.
		}
	}
	addrs = slices.Grow(addrs, len(nets))
	for _, net := range nets {
		addrs = append(addrs, endpoint{net: net, void: whyMentioned})
	}
	return addrs
}

// addressesInLongText calls search on pieces of a text, which may be a file of many megabytes, and
// would otherwise be copied several times. If it can, it cuts after a quotation mark or a comma.
func addressesInLongText[T ~string | ~[]byte](text T, search func(string) []endpoint) (addrs []endpoint) {
	const most = 8 << 20
	for len(text) > 0 && len(addrs) <= maxFindings {
		piece := string(text[:min(len(text), most)])
		if i := strings.LastIndexAny(piece, `",`); len(text) > most && i > most/2 {
			piece = piece[:i+1]
		}
		if found := search(piece); addrs == nil {
			addrs = found
		} else {
			addrs = append(addrs, found...)
		}
		text = text[len(piece):]
	}
	return addrs
}

// addPort adds a port to the traffic record. A text that is no port number adds nothing.
func (k *trafficRecord) addPort(text string) {
	if n := parsePortOrZero(text); n > 0 && !slices.Contains(k.ports, n) {
		k.ports = append(k.ports, n)
	}
}

// parsePortOrZero returns the port number in text, or 0 if text is not one.
func parsePortOrZero(text string) uint16 {
	n, err := strconv.ParseUint(strings.TrimSuffix(strings.TrimSpace(text), ".0"), 10, 16)
	if err != nil {
		return 0
	}
	return uint16(n)
}

var transports = map[string]string{
	"tcp": "TCP", "udp": "UDP", "icmp": "ICMP", "sctp": "SCTP",
	"6": "TCP", "17": "UDP", "1": "ICMP", "132": "SCTP",
}

// addProtocol sets the record's transport protocol, such as TCP, from name. It does nothing if one
// is set already or name is not a transport protocol.
func (k *trafficRecord) addProtocol(name string) {
	k.protocol = cmp.Or(k.protocol, transports[strings.ToLower(name)])
}

// addPacket adds the TCP flags or the type of ICMP that the report gives, if any.
func (k *trafficRecord) addPacket(flags, icmpType string) {
	if flags+icmpType != "" {
		had := cmp.Or(k.packet, new(field.AlertPacket))
		k.packet = &field.AlertPacket{Flags: fmt.Sprintf("%.40s", strings.TrimSpace(had.Flags+" "+flags)),
			ICMPType: fmt.Sprintf("%.8s", cmp.Or(had.ICMPType, icmpType))}
	}
}

// marking is what the labels of a part say. As JSON it takes those anywhere in a value.
type marking struct {
	tlp     hotline.TLP // the strictest
	unknown bool        // a label has an unknown colour
}

func (m *marking) UnmarshalJSON(raw []byte) error {
	*m = markingIn(raw)
	return nil
}

func (m marking) and(other marking) marking {
	return marking{hotline.StrictestTLP(m.tlp, other.tlp), m.unknown || other.unknown}
}

func markingIn(raw []byte) marking {
	var marks values.Marks
	marks.ReadRecord(raw)
	return marking{marks.Label, marks.UnknownLabel != ""}
}

func markingOf(texts ...string) marking {
	var marks values.Marks
	marks.ReadLabels(texts...)
	return marking{marks.Label, marks.UnknownLabel != ""}
}

func (o *reportMetadata) mark(m marking) {
	o.tlp, o.unknownMarking = hotline.StrictestTLP(o.tlp, m.tlp), o.unknownMarking || m.unknown
}

func formatTLP(t hotline.TLP) string {
	if t == 0 {
		return ""
	}
	return t.String()
}

// victimTag matches whole tags, so that "server called by the victim" hides nothing.
var victimTag = lazy.Regexp(`(?i)^(misp:category="?targeting data"?|(diamond-model:)?` +
	`(victim|target|targeted[ _-](ip|host|server|system))('?s)?` +
	`([ _-](ip|address|host|server|system|machine|network))*)$`)

// exclusionReason returns the reason why its title or its tags exclude a part of a report from
// detection, or "".
func exclusionReason(title string, tags []string) string {
	switch status := values.StatusOfTitle(title); {
	case status == "RETRACTED":
		return whyWithdrawn
	case status != "", slices.ContainsFunc(tags, values.IsExerciseTag):
		return whyExercise
	case slices.ContainsFunc(tags, values.IsBenignTag):
		return whyBenign
	}
	return ""
}

func hasVictimTag(tags ...string) bool { return slices.ContainsFunc(tags, victimTag().MatchString) }

// Relationship types that mark their target, or their source, as a victim.
var (
	harms    = []string{"targets", "targeted", "attacks", "attacked", "exploits", "impacts"}
	harmedBy = []string{"targeted-by", "attacked-by", "exploited-by", "impacted-by", "victim-of"}
)

// formatMentionedAddresses lists the addresses in an unreadable part, for use in the message that
// reports it.
func formatMentionedAddresses[T ~string | ~[]byte](text T) string {
	const most = 3
	ends, list := addressesInLongText(text, addressesInText), []string(nil)
	for _, e := range ends[:min(most, len(ends))] {
		if e.net.IsSingleIP() {
			list = append(list, e.net.Addr().String())
		} else {
			list = append(list, e.net.String())
		}
	}
	switch {
	case len(ends) == 0:
		return ""
	case len(ends) > most:
		list = append(list, fmt.Sprintf("%d more", len(ends)-most))
	}
	return " (it names " + strings.Join(list, ", ") + ")"
}
