package assign

import (
	"cmp"
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file applies package field's rules for the formats of sensors to pasted records.

// readSensorFormat gives a record the roles and the status that the format of a sensor defines, if
// the values are in one.
func (d *reader) readSensorFormat(r *Record, v *split.Record) {
	r.Packet.ICMPType = v.Get(field.NoticeConnection.FromPort...) // Zeek writes it in place of the port.
	switch note, kind := v.Get("note"), v.Get("classification.type"); {
	case v.Get("xarf_version") != "":
		d.ReadTitle(v.Get("description"))
		for tag := range strings.SplitSeq(v.Get("tags"), "\n") {
			d.Status = cmp.Or(d.Status, field.StatusOfTag(tag))
		}
	case kind != "":
		d.Status = cmp.Or(d.Status, field.StatusOfEvent(kind))
		named := endsIn(v, eventFields)
		if e := field.EventEnds(kind, v.Get("classification.identifier"), named); e != named {
			r.setEnds(e)
		}
	case note != "" && (v.Get(field.NoticeConnection.From...) != "" || noticeName().MatchString(note)):
		named := endsIn(v, field.NoticeHosts)
		if v.Get("src") != "" && !named.From.IsValid() || v.Get("dst") != "" && !named.To.IsValid() {
			r.Way |= field.Unclear // a list, or a mistyped address
		}
		// A table of one's own may quote a notice, and have other names for its ports.
		if e := field.NoticeEnds(note, endsIn(v, field.NoticeConnection), named); e != named || v.Get("p", "id.orig_h", "id_orig_h") != "" {
			r.setEnds(e)
		}
		// A damaged list stays unused, and is named as that.
		if list, _ := values.SampledServers(v.Get("sub")); len(list) > 0 && named.From.IsValid() && !named.To.IsValid() && len(r.Targets) == 0 {
			r.setEnds(named)
			for _, addr := range list {
				r.Targets = append(r.Targets, values.End{Addr: addr})
			}
		}
	case v.Get("timestamp") != "":
		d.readShadowserverRow(r, v)
	}
}

var eventFields = &field.Columns{From: []string{"source.ip"}, To: []string{"destination.ip"}}

var noticeName = values.Anchored(`\w+::\w+`)

// readAlert notes which end sent the packet of an alert of Suricata, unless its rule names the
// target. within is the path to the alert's record.
func (r *Record) readAlert(v *split.Record, within string) {
	get := func(name string) string { return v.Get(within + name) }
	hasTarget := get("alert.source.ip") != "" && get("alert.target.ip") != ""
	r.Packet.Oriented = hasTarget || get("flow.src_ip") != "" || get("direction") == "to_server"
	if (get("alert.signature")+get("alert.signature_id") != "" || get("direction") == "to_client") && !hasTarget {
		field.SetAlert(&r.Packet, get("direction"), get("flow.src_ip"),
			endsIn(v, &field.Columns{From: []string{within + "src_ip"}, To: []string{within + "dest_ip"}}))
	}
}

// readShadowserverRow reads a row by the type of its report. Without the file's name the type is
// mostly unknown, and a row that some type would read otherwise is left to a person.
func (d *reader) readShadowserverRow(r *Record, v *split.Record) {
	infection := v.Get("infection")
	_, kind := d.file.TypeOfRow(infection)
	switch protocol := values.Protocol(v.Get("protocol")); {
	case kind != nil && kind.Columns == field.EventColumns && v.Get("src_ip") != "" && v.Get("dst_ip") == "":
		// The source is as it seems, and the target may have another name.
	case kind != nil && kind.Columns != nil:
		if e := endsIn(v, kind.Columns); e.From.IsValid() || kind.Columns.MayLackAttacker() {
			r.setEnds(e)
		}
	case v.Get("http_referer_ip") != "":
		r.setEnds(endsIn(v, field.RefererColumns))
	case v.Get("ip") != "" && v.Get("asn") != "" && v.Get("geo") != "" && v.Get("dst_ip") == "":
		r.setEnds(endsIn(v, field.HostColumns))
		r.Guessed |= values.GuessedRoles
	case infection == "" && v.Get("src_ip") != "" &&
		(protocol != "TCP" && v.Get("src_geo", "src_naics") != "" || protocol == "UDP" && v.Get("tag") != ""):
		r.Way |= field.Unclear // In a report of amplification, src_ip is the victim.
	}
}

// endsIn returns the addresses and ports in the named values. One that is malformed is left out.
func endsIn(v *split.Record, c *field.Columns) (e field.Ends) {
	e.From, _ = values.Address(v.Get(c.From...))
	e.To, _ = values.Address(v.Get(c.To...))
	e.FromPort, _ = values.Port(v.Get(c.FromPort...))
	e.ToPort, _ = values.Port(v.Get(c.ToPort...))
	return e
}

// setEnds gives a record its final addresses and ports, unless e has no address.
func (r *Record) setEnds(e field.Ends) {
	if e.From.IsValid() {
		r.Sources, r.SourcePort = []values.End{{Addr: e.From}}, e.FromPort
	}
	if e.To.IsValid() {
		r.Targets = []values.End{{Addr: e.To}}
	}
	if r.HasAddress() {
		r.ByFormat, r.TargetPort = true, e.ToPort
	}
}
