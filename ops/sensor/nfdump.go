package sensor

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
)

// minReply is the packet size in bytes from which a reply suggests amplification. Ordinary DNS and
// NTP replies are smaller.
const minReply = 400

// flowDecoder decodes nfdump's flow records (-o json). A record covers one direction of a
// connection and has no payload, so only many similar records make a hit.
type flowDecoder struct {
	g    *aggregator
	scan objectReader
	seen observation
}

// flowRecord holds the fields of an nfdump record that the decoder uses.
type flowRecord struct {
	typ, first, received, proto, flags string
	from, to                           string
	fromPort, toPort                   uint16
	natFrom                            string // the source after a router has translated it
	natPort                            uint16
	packets, bytes                     uint64
	status                             jsonMember
}

// decode reads one record. It returns errNothing for ordinary traffic and for traffic from outside,
// which is the business of other parties.
func (d *flowDecoder) decode(raw []byte) (*observation, error) {
	rec, err := d.parseRecord(raw)
	if err != nil {
		return nil, err
	}
	if rec.typ == "EVENT" {
		return nil, errFirewallEvent
	} else if rec.typ != "FLOW" && rec.typ != "" {
		return nil, errNothing
	}
	o := &d.seen
	*o = observation{sensor: d.g.opt.Sensor, fromPort: rec.fromPort, port: rec.toPort,
		sourcePort: rec.fromPort, notes: noteFlows}
	o.readStatus(&rec.status)
	if o.from, err = parseAddress("source address", rec.from); err != nil {
		return nil, err
	}
	if public, _ := values.Address(rec.natFrom); ipaddr.IsPublicNameOf(public, o.from) {
		o.from, o.sourcePort = public, rec.natPort
	}
	if o.to, err = parseAddress("destination address", rec.to); err != nil {
		return nil, err
	}
	if err := o.setFlowTime(rec.first, rec.received, d.g.opt.Zone); err != nil {
		return nil, err
	}
	if d.g.territorySideOf(o.from) == sideOutside {
		return nil, errNothing
	}
	switch {
	case rec.proto == "TCP" && strings.Trim(rec.flags, ".") == "":
		return nil, errNoFlags
	case rec.proto == "TCP" && strings.Contains(rec.flags, "S") && !strings.Contains(rec.flags, "A"):
		o.markScanAttempt()
	case rec.proto == "UDP" && d.g.opt.isReflectorPort(rec.fromPort) && rec.packets > 0 &&
		rec.bytes/rec.packets >= minReply && d.g.territorySideOf(o.to) != sideInside:
		o.markAmplifiedReply()
	default:
		return nil, errNothing
	}
	return o, nil
}

// markScanAttempt marks o as a TCP connection that the source opened but never completed, as in a
// scan.
func (o *observation) markScanAttempt() {
	port := strconv.Itoa(int(o.port))
	o.nature, o.measure, o.protocol = hotline.HitAttack, measureTargets, "TCP"
	o.family = "sweep of TCP port " + port
	o.signature = "connections to TCP port " + port + " that were begun and not completed"
}

// markAmplifiedReply marks o as a large reply from a service known to be abused for amplification.
func (o *observation) markAmplifiedReply() {
	o.nature, o.measure, o.protocol = hotline.HitReflector, measureSources, "UDP"
	o.family = "large answers"
	o.signature = "large answers from UDP port " + strconv.Itoa(int(o.fromPort))
	o.notes |= noteReflector
}

// parseRecord reads the fields of one record. nfdump 1.6 calls the time t_first, and writes its
// milliseconds without leading zeros.
func (d *flowDecoder) parseRecord(raw []byte) (rec flowRecord, err error) {
	var typ, first, older, received, proto, flags, from4, from6, to4, to6, fromPort, toPort, packets, size jsonMember
	var natFrom, natPort, status jsonMember
	err = d.scan.read(raw, memberTargets{"type": &typ, "first": &first, "t_first": &older, "received": &received,
		"proto": &proto, "tcp_flags": &flags,
		"src4_addr": &from4, "src6_addr": &from6, "dst4_addr": &to4, "dst6_addr": &to6, "src_port": &fromPort,
		"dst_port":   &toPort,
		"in_packets": &packets, "in_bytes": &size, "src4_xlt_ip": &natFrom, "src_xlt_port": &natPort, "status": &status})
	if err != nil {
		return rec, fmt.Errorf("not a flow record: %w", err)
	}
	var r memberReader
	rec = flowRecord{status: status, typ: r.stringValue(&typ), first: r.stringValue(&first), received: r.stringValue(&received),
		proto: transportProtocolName(&proto, &r), flags: r.stringValue(&flags),
		from:     cmp.Or(r.stringValue(&from4), r.stringValue(&from6)),
		to:       cmp.Or(r.stringValue(&to4), r.stringValue(&to6)),
		fromPort: uint16(r.uintValue(&fromPort, math.MaxUint16)), toPort: uint16(r.uintValue(&toPort, math.MaxUint16)),
		natFrom: r.stringValue(&natFrom), natPort: uint16(r.uintValue(&natPort, math.MaxUint16)),
		packets: r.uintValue(&packets, math.MaxUint64), bytes: r.uintValue(&size, math.MaxUint64)}
	if at, ms, ok := strings.Cut(r.stringValue(&older), "."); rec.first == "" && at != "" {
		if rec.first = at; ok && len(ms) < 3 {
			ms = strings.Repeat("0", 3-len(ms)) + ms
		}
		rec.first += "." + ms
	}
	return rec, r.err
}

// transportProtocolName returns the protocol, which nfdump writes as a number or, with some
// options, as a word.
func transportProtocolName(m *jsonMember, r *memberReader) string {
	if m.kind == '"' && len(bytes.Trim(m.raw, `" 0123456789`)) > 0 {
		return strings.ToUpper(r.stringValue(m))
	}
	switch r.uintValue(m, math.MaxUint8) {
	case 6:
		return "TCP"
	case 17:
		return "UDP"
	}
	return "OTHER"
}

// wrap is the amount by which some exporters' timestamps are off: they count milliseconds of uptime
// in 32 bits.
const wrap = (1 << 32) * time.Millisecond

// setFlowTime parses the time of a record. It undoes a 32-bit wraparound if that is needed to
// bring the time close to when the collector received the record.
func (o *observation) setFlowTime(flowStart, collectorTime string, zone *time.Location) error {
	if err := o.setTime(flowStart, zone); err != nil {
		return err
	}
	at := o.at
	got, _, err := values.MachineTime(collectorTime, zone)
	if err != nil {
		return nil // without a time of receipt, trust the record
	}
	for _, moved := range []time.Time{at.Add(wrap), at.Add(-wrap)} {
		if got.Sub(at).Abs() > wrap/2 && got.Sub(moved).Abs() < 24*time.Hour && moved.UnixMilli() > 0 {
			o.at = moved
			o.notes |= noteShifted
		}
	}
	return nil
}
