package reading

import (
	"cmp"
	"net/netip"
	"strings"

	"example.org/hotline/hotline/lazy"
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
	if (isType(kind, "ddos") || isType(kind, "dos")) && named.From.IsValid() && containsFold(identifier, "victim") &&
		(!named.To.IsValid() || containsFold(identifier, "amplif")) {
		return Ends{To: named.From}
	}
	return named
}

func isType(kind, name string) bool {
	return strings.EqualFold(strings.TrimRight(Cell(kind), "."), name)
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
	case IsBenignTag(tag):
		return "FALSE-POSITIVE"
	case !IsExerciseTag(tag):
		return ""
	case containsFold(tag, "exercise"):
		return "EXERCISE"
	}
	return "TEST"
}

// ends returns the addresses and ports in the named values. One that is malformed is left out.
func (v *fields) ends(c *Columns) (e Ends) {
	e.From, _ = Address(v.get(c.From...))
	e.To, _ = Address(v.get(c.To...))
	e.FromPort, _ = Port(v.get(c.FromPort...))
	e.ToPort, _ = Port(v.get(c.ToPort...))
	return e
}

// The fields of a notice of Zeek. Shippers of logs write id_orig_h, because a dot would nest the
// name.
var (
	NoticeConnection = &Columns{[]string{"id.orig_h", "id_orig_h"}, []string{"id.orig_p", "id_orig_p"},
		[]string{"id.resp_h", "id_resp_h"}, []string{"id.resp_p", "id_resp_p"}}
	NoticeHosts = &Columns{From: []string{"src"}, To: []string{"dst"}, ToPort: []string{"p"}}
)

var eventFields = &Columns{From: []string{"source.ip"}, To: []string{"destination.ip"}}

// readSensorFormat gives a record the roles and the status that the format of a sensor defines, if
// the values are in one.
func (d *document) readSensorFormat(r *record, v *fields) {
	r.packet.icmpType = v.get(NoticeConnection.FromPort...) // Zeek writes it in place of the port.
	switch note, kind := v.get("note"), v.get("classification.type"); {
	case v.get("xarf_version") != "":
		d.ReadTitle(v.get("description"))
		for tag := range strings.SplitSeq(v.get("tags"), "\n") {
			d.Status = cmp.Or(d.Status, StatusOfTag(tag))
		}
	case kind != "":
		d.Status = cmp.Or(d.Status, StatusOfEvent(kind))
		named := v.ends(eventFields)
		if e := EventEnds(kind, v.get("classification.identifier"), named); e != named {
			r.setEnds(e)
		}
	case note != "" && (v.get(NoticeConnection.From...) != "" || noticeName().MatchString(note)):
		named := v.ends(NoticeHosts)
		if v.get("src") != "" && !named.From.IsValid() || v.get("dst") != "" && !named.To.IsValid() {
			r.way |= unclear // a list, or a mistyped address
		}
		// A table of one's own may quote a notice, and have other names for its ports.
		if e := NoticeEnds(note, v.ends(NoticeConnection), named); e != named || v.get("p", "id.orig_h", "id_orig_h") != "" {
			r.setEnds(e)
		}
		// A damaged list stays unused, and is named as that.
		if list, _ := SampledServers(v.get("sub")); len(list) > 0 && named.From.IsValid() && !named.To.IsValid() && len(r.targets) == 0 {
			r.setEnds(named)
			for _, addr := range list {
				r.targets = append(r.targets, end{addr: addr})
			}
		}
	case v.get("timestamp") != "":
		d.readShadowserverRow(r, v)
	}
}

// memberOfFormat matches a member of JSON that only these formats have. Read as a free line, a
// damaged record of theirs would lose its roles and its status.
var memberOfFormat = lazy.Regexp(`"(?:xarf_version|classification\.type)"\s*:|"classification"\s*:\s*\{|"note"\s*:\s*"\w+::`)

var noticeName = anchored(`\w+::\w+`)

// readAlert notes which end sent the packet of an alert of Suricata, unless its rule names the
// target. within is the path to the alert's record.
func (r *record) readAlert(v *fields, within string) {
	get := func(name string) string { return v.get(within + name) }
	hasTarget := get("alert.source.ip") != "" && get("alert.target.ip") != ""
	r.packet.oriented = hasTarget || get("flow.src_ip") != "" || get("direction") == "to_server"
	if (get("alert.signature")+get("alert.signature_id") != "" || get("direction") == "to_client") && !hasTarget {
		r.packet.setAlert(get("direction"), get("flow.src_ip"),
			v.ends(&Columns{From: []string{within + "src_ip"}, To: []string{within + "dest_ip"}}))
	}
}

// readShadowserverRow reads a row by the type of its report. Without the file's name the type is
// mostly unknown, and a row that some type would read otherwise is left to a person.
func (d *document) readShadowserverRow(r *record, v *fields) {
	infection := v.get("infection")
	_, kind := d.file.TypeOfRow(infection)
	switch protocol := Protocol(v.get("protocol")); {
	case kind != nil && kind.Columns == EventColumns && v.get("src_ip") != "" && v.get("dst_ip") == "":
		// The source is as it seems, and the target may have another name.
	case kind != nil && kind.Columns != nil:
		if e := v.ends(kind.Columns); e.From.IsValid() || kind.Columns.MayLackAttacker() {
			r.setEnds(e)
		}
	case v.get("http_referer_ip") != "":
		r.setEnds(v.ends(refererColumns))
	case v.get("ip") != "" && v.get("asn") != "" && v.get("geo") != "" && v.get("dst_ip") == "":
		r.setEnds(v.ends(hostColumns))
		r.guessed |= GuessedRoles
	case infection == "" && v.get("src_ip") != "" &&
		(protocol != "TCP" && v.get("src_geo", "src_naics") != "" || protocol == "UDP" && v.get("tag") != ""):
		r.way |= unclear // In a report of amplification, src_ip is the victim.
	}
}

// setEnds gives a record its final addresses and ports, unless e has no address.
func (r *record) setEnds(e Ends) {
	if e.From.IsValid() {
		r.sources, r.sourcePort = []end{{addr: e.From}}, e.FromPort
	}
	if e.To.IsValid() {
		r.targets = []end{{addr: e.To}}
	}
	if r.hasAddress() {
		r.byFormat, r.targetPort = &e, e.ToPort
	}
}
