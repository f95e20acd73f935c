package field

import (
	"cmp"
	"net/netip"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

// This file decides who attacks whom in the formats where the names of the fields mislead. The
// decoders of sensors and the reader of pasted text both ask here, so that they cannot disagree.

// Ends is the attacker and the victim of a record. An end that it does not name is the zero value.
type Ends struct {
	From, To         netip.Addr
	FromPort, ToPort uint16
}

// NoticeEnds returns the ends of a notice of Zeek, each with the port that it has in the
// connection. conn holds the fields "id", and named "src", "dst" and "p". The host in "src" may be
// the one that answered.
func NoticeEnds(note string, conn, named Ends) Ends {
	e := named
	switch e.From = cmp.Or(e.From, conn.From); {
	case !conn.From.IsValid():
	case e.From == conn.From:
		if e.To, e.FromPort = cmp.Or(e.To, conn.To), conn.FromPort; e.To == conn.To {
			e.ToPort = cmp.Or(e.ToPort, conn.ToPort)
		}
	case e.From == conn.To:
		if e.To == e.From || !e.To.IsValid() {
			e.To = conn.From
		}
		if e.FromPort, e.ToPort = conn.ToPort, 0; e.To == conn.From {
			e.ToPort = conn.FromPort
		}
	default:
		e.To, e.ToPort = cmp.Or(e.To, conn.To), cmp.Or(e.ToPort, conn.ToPort)
	}
	if !e.From.IsValid() {
		return Ends{}
	}
	// Before Zeek 8.0 this notice had no "dst", and "src" was the victim.
	if note == "HTTP::SQL_Injection_Victim" && named.From.IsValid() && !named.To.IsValid() {
		return Ends{To: named.From}
	}
	return e
}

// EventEnds returns the ends of an event of IntelMQ with this type and identifier. named holds its
// "source" and "destination".
func EventEnds(kind, identifier string, named Ends) Ends {
	// Shadowserver reports the attacked host as the source, and the attacker nowhere. The
	// destination is the honeypot that got the forged query.
	if (isType(kind, "ddos") || isType(kind, "dos")) && named.From.IsValid() && values.ContainsFold(identifier, "victim") &&
		(!named.To.IsValid() || values.ContainsFold(identifier, "amplif")) {
		return Ends{To: named.From}
	}
	return named
}

func isType(kind, name string) bool {
	return strings.EqualFold(strings.TrimRight(values.Cell(kind), "."), name)
}

// StatusOfEvent returns the status that the type of an event of IntelMQ stands for, or "".
func StatusOfEvent(kind string) string {
	if isType(kind, "test") {
		return "TEST"
	}
	return ""
}

// StatusOfTag returns the status that a tag of an XARF report stands for, or "".
func StatusOfTag(tag string) string {
	switch {
	case values.IsBenignTag(tag):
		return "FALSE-POSITIVE"
	case !values.IsExerciseTag(tag):
		return ""
	case values.ContainsFold(tag, "exercise"):
		return "EXERCISE"
	}
	return "TEST"
}

// The fields of a notice of Zeek. Shippers of logs write id_orig_h, because a dot would nest the
// name.
var (
	NoticeConnection = &Columns{[]string{"id.orig_h", "id_orig_h"}, []string{"id.orig_p", "id_orig_p"},
		[]string{"id.resp_h", "id_resp_h"}, []string{"id.resp_p", "id_resp_p"}}
	NoticeHosts = &Columns{From: []string{"src"}, To: []string{"dst"}, ToPort: []string{"p"}}
)

// AlertPacket is what a feed or a report says about the kind of a packet, as it writes it.
type AlertPacket struct {
	Flags, ICMPType string
	// Alert is set for an alert of Suricata, which may have a Direction, and the Client of its
	// flow.
	Alert             bool
	Direction, Client string
}

// IsAnswer reports whether the packet answers one in the other direction.
func (p AlertPacket) IsAnswer(protocol string, e Ends) bool {
	var read Packet
	if p.Flags != "" {
		read.Set(TCPFlags, p.Flags)
	}
	if p.ICMPType != "" {
		read.Set(ICMPType, p.ICMPType)
	}
	if p.Alert {
		SetAlert(&read, p.Direction, p.Client, e)
	}
	row := hotline.TrafficRow{Protocol: protocol, SourcePort: e.FromPort, TargetPort: e.ToPort}
	if read.ICMPType != "" {
		row.Protocol, row.Source = cmp.Or(protocol, "ICMP"), e.From.String()
	}
	return read.IsAnswer(row, false)
}

// SetAlert notes which end sent the packet of an alert of Suricata. Older versions write no
// direction, and still older ones no client of the flow.
func SetAlert(p *Packet, direction, client string, e Ends) {
	if direction != "" {
		p.Answer = direction == "to_client"
	} else if addr, ok := values.Address(client); ok {
		p.Answer = addr == e.To && addr != e.From
	} else {
		p.Alert = true
	}
}
