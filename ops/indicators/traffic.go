package indicators

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// distinctRows returns the rows of observed traffic without duplicates, which would get the same
// STIX or MISP id.
func (r *Report) distinctRows() (rows []hotline.TrafficRow) {
	for _, row := range r.Traffic.Rows {
		if !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	return rows
}

// maxObserved is the largest number_observed that STIX allows.
const maxObserved = 999_999_999

// trafficRowToSTIX returns the STIX objects for one row of observed traffic: its addresses, the
// traffic, the observed data, and a relationship that says which address is the victim's.
// None of them is an indicator. own makes an object with the report's author, times and marking.
func (r *Report) trafficRowToSTIX(row hotline.TrafficRow, own func(kind, part string) stixObject) (list []stixObject) {
	data := own("observed-data", row.String())
	data.FirstObserved, data.LastObserved = formatTimeMillis(row.First), formatTimeMillis(cmp.Or(row.Last, row.First))
	data.Observed = min(max(row.Count, 1), maxObserved)
	if word := r.exerciseLabel(); word != "" {
		data.Labels = []string{word}
	}
	r.dropped.markSTIX(row.String(), &data)
	add := func(kind string, properties stixObservable) string {
		o := stixObject{Type: kind, SpecVersion: stixVersion, ID: kind + "--" + properties.uuid(),
			Markings: data.Markings, stixObservable: properties}
		list, data.ObjectRefs = append(list, o), append(data.ObjectRefs, o.ID)
		return o.ID
	}
	traffic := stixObservable{Start: data.FirstObserved, SourcePort: row.SourcePort, TargetPort: row.TargetPort}
	for _, end := range []struct {
		address string
		ref     *string
	}{{row.Source, &traffic.Source}, {row.Target, &traffic.Target}} {
		if addr, err := netip.ParseAddr(end.address); err == nil {
			*end.ref = add(stixAddressType(addr), stixObservable{Value: end.address})
			traffic.Protocols = []string{strings.TrimSuffix(stixAddressType(addr), "-addr")}
		}
	}
	if row.Protocol != "" {
		traffic.Protocols = append(traffic.Protocols, strings.ToLower(row.Protocol))
	}
	add("network-traffic", traffic)
	data.ObjectRefs = slices.Compact(data.ObjectRefs)
	if list = append(list, data); traffic.Target != "" {
		link := own("relationship", "target of "+row.String())
		link.Relationship, link.SourceRef, link.TargetRef = "targets", data.ID, traffic.Target
		list = append(list, link)
	}
	return list
}

// stixObservable holds the properties of addresses and of traffic. They are sorted by name, because
// their JSON is the canonical form from which STIX 2.1 (section 2.9) derives the id.
type stixObservable struct {
	TargetPort uint16   `json:"dst_port,omitempty"`
	Target     string   `json:"dst_ref,omitempty"`
	Protocols  []string `json:"protocols,omitempty"`
	SourcePort uint16   `json:"src_port,omitempty"`
	Source     string   `json:"src_ref,omitempty"`
	Start      string   `json:"start,omitempty"`
	Value      string   `json:"value,omitempty"`
}

func (o stixObservable) uuid() string {
	space := []byte{0x00, 0xab, 0xed, 0xb4, 0xaa, 0x42, 0x46, 0x6c, 0x9c, 0x01, 0xfe, 0xd2, 0x33, 0x15, 0xa9, 0xb7}
	// Marshal cannot fail, because the object holds only strings and numbers.
	name, _ := json.Marshal(o)
	return uuidInNamespace(space, string(name))
}

// mispObject is an instance of one of MISP's object templates.
type mispObject struct {
	UUID            string          `json:"uuid"`
	Name            string          `json:"name"`
	Category        string          `json:"meta-category"`
	Description     string          `json:"description"`
	Template        string          `json:"template_uuid"`
	TemplateVersion string          `json:"template_version"`
	Distribution    string          `json:"distribution"`
	Timestamp       string          `json:"timestamp"`
	FirstSeen       string          `json:"first_seen,omitempty"`
	LastSeen        string          `json:"last_seen,omitempty"`
	Attributes      []mispAttribute `json:"Attribute"`
	Deleted         *bool           `json:"deleted,omitempty"` // as for an attribute
}

// trafficRowToMISP returns a row as a network-connection object. Only its source can be flagged for
// detection. at is the report's timestamp, and marks are the tags of an exercise or a retraction.
func (r *Report) trafficRowToMISP(row hotline.TrafficRow, at string, marks []mispTag) mispObject {
	o := mispObject{UUID: r.objectUUID(row.String()), Name: "network-connection", Category: "network",
		Description: "Observed traffic", Template: "af16764b-f8e5-4603-9de1-de34d272f80b", TemplateVersion: "5",
		Distribution: mispInherit, Timestamp: at,
		FirstSeen: formatTimeMillis(row.First), LastSeen: formatTimeMillis(cmp.Or(row.Last, row.First))}
	for _, a := range []mispAttribute{
		{Relation: "ip-src", Type: "ip-src", Category: networkActivity, Value: row.Source,
			ToIDS: r.blocks(r.sourceOf(row)), Comment: r.remarkOn(r.sourceOf(row), "")},
		{Relation: "src-port", Type: "port", Category: networkActivity, Value: numberCell(uint64(row.SourcePort))},
		{Relation: "ip-dst", Type: "ip-dst", Category: networkActivity, Value: row.Target, Comment: "victim"},
		{Relation: "dst-port", Type: "port", Category: networkActivity, Value: numberCell(uint64(row.TargetPort))},
		{Relation: "layer4-protocol", Type: "text", Category: "Other", Value: row.Protocol},
		{Relation: "first-packet-seen", Type: "datetime", Category: "Other", Value: o.FirstSeen},
		{Relation: "count", Type: "counter", Category: "Other", Value: numberCell(row.Count)},
	} {
		if a.Value != "" {
			a.UUID, a.Distribution, a.Timestamp, a.Tags = r.objectUUID(row.String()+a.Relation), mispInherit, at,
				r.dropped.mispTags(row.String(), marks)
			o.Attributes = append(o.Attributes, a)
		}
	}
	return o
}
