package indicators

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/ops/input/ipaddr"
)

// inputTag is a tag in any of its forms: a text, an object with a name or value, or a link to one.
type inputTag string

func (t *inputTag) UnmarshalJSON(raw []byte) error {
	if raw[0] != '{' {
		return (*looseString)(t).UnmarshalJSON(raw)
	}
	var v struct {
		Name, Value looseString
		Tag         struct{ Name looseString }
	}
	err := json.Unmarshal(raw, &v)
	*t = inputTag(cmp.Or(v.Name, v.Value, v.Tag.Name))
	return err
}

func tagTexts(lists ...oneOrMany[inputTag]) (texts []string) {
	for _, t := range slices.Concat(lists...) {
		texts = append(texts, string(t))
	}
	return texts
}

// mispElement is an event, an object, an attribute, or a wrapper around some of them. One type
// serves all, because the answers of a server nest them in any order: an event holds its
// attributes, and an attribute that a search found holds its event.
type mispElement struct {
	ID        looseString `json:"id"`
	UUID      looseString `json:"uuid"`
	Timestamp looseString `json:"timestamp"`
	FirstSeen looseString `json:"first_seen"`
	LastSeen  looseString `json:"last_seen"`
	Deleted   looseString `json:"deleted"`
	Comment   looseString `json:"comment"`
	EventID   looseString `json:"event_id"`

	Tags          oneOrMany[inputTag] `json:"Tag"`
	EventTags     oneOrMany[inputTag] `json:"EventTag"`
	AttributeTags oneOrMany[inputTag] `json:"AttributeTag"`

	Response   oneOrMany[rawJSON] `json:"response"`
	Events     oneOrMany[rawJSON] `json:"Event"`
	Objects    oneOrMany[rawJSON] `json:"Object"`
	Attributes oneOrMany[rawJSON] `json:"Attribute"`
	Proposals  oneOrMany[rawJSON] `json:"ShadowAttribute"`

	Reports  marking `json:"EventReport"`
	Notes    marking `json:"Note"`
	Opinions marking `json:"Opinion"`

	// Fields of a MISP event.
	Info   looseString `json:"info"`
	Date   looseString `json:"date"`
	Author inputTag    `json:"Orgc"`

	// Fields of a MISP object.
	Name       looseString `json:"name"`
	References oneOrMany[struct {
		Type looseString `json:"relationship_type"`
		To   looseString `json:"referenced_uuid"`
	}] `json:"ObjectReference"`

	// Fields of a MISP attribute.
	Type     looseString `json:"type"`
	Category looseString `json:"category"`
	Value    looseString `json:"value"`
	Relation looseString `json:"object_relation"`
	ObjectID looseString `json:"object_id"`
	ToIDS    looseString `json:"to_ids"`
}

func (p *mispElement) tags() []string { return tagTexts(p.Tags, p.EventTags, p.AttributeTags) }

// label returns the marking of the element itself, without those of its parts.
func (p *mispElement) label() marking {
	return markingOf(append(p.tags(), string(p.Info), string(p.Comment))...).and(p.Reports).and(p.Notes).and(p.Opinions)
}

// reasonToIgnore returns the reason to ignore the element, or "".
func (p *mispElement) reasonToIgnore() string {
	if p.Deleted.isTrue() {
		return whyWithdrawn
	}
	return exclusionReason(string(p.Info), p.tags())
}

// mispAttributeSet is an object with its attributes, or an attribute that belongs to no object.
type mispAttributeSet struct {
	reportMetadata
	// event is the enclosing MISP event, or nil unless the file holds the whole event.
	event  *mispElement
	object *mispElement // the enclosing MISP object; nil for a standalone attribute
	// attributes are decoded a second time, because that takes less memory than keeping them.
	attributes []rawJSON
}

type mispReader struct {
	*trafficCollector
	groups []*mispAttributeSet
	// found holds the objects rebuilt from attributes in a search result, keyed by event and object
	// ID.
	found  map[[2]looseString]*mispAttributeSet
	newest map[looseString]time.Time // last edit of each event, by UUID
	// attacked marks the objects and attributes that are victims, by UUID.
	attacked map[looseString]bool
}

func newMISPReader(c *trafficCollector) *mispReader {
	return &mispReader{
		trafficCollector: c, found: map[[2]looseString]*mispAttributeSet{}, newest: map[looseString]time.Time{},
		attacked: map[looseString]bool{},
	}
}

func (r *mispReader) collectFromJSON(raw rawJSON, depth int) (formatMatches bool) {
	if depth > maxNesting {
		return false
	}
	var list []rawJSON
	if raw[0] == '[' && json.Unmarshal(raw, &list) == nil {
		return r.collectFromJSONList(list, depth)
	}
	p := new(mispElement)
	switch {
	case raw[0] != '{' || json.Unmarshal(raw, p) != nil:
		return false
	case p.Response != nil:
		return r.collectFromJSONList(p.Response, depth) || len(p.Response) == 0
	case p.Type != "" && p.Value != "" && !strings.HasSuffix(p.Type.lower(), "-addr"):
		// The part is a MISP attribute. STIX addresses also have a type and a value, but their
		// types end in "-addr".
		r.addAttribute(r.inheritedMetadata(p), nil, p, raw)
	case p.Name != "" && p.Info == "" && p.Attributes != nil:
		r.addObject(r.inheritedMetadata(p), nil, p)
	case p.Events != nil:
		return r.collectFromJSONList(p.Events, depth) || len(p.Events) == 0
	case p.Attributes == nil && p.Objects == nil:
		if p.Info == "" {
			return false
		}
		r.noteUnreadablePart("the event %.80q is listed without attributes: export the whole event", p.Info)
	case p.Info == "" && p.UUID == "" && p.Date == "" && p.Author == "" && p.tags() == nil:
		list = slices.Concat(p.Attributes, p.Objects)
		return r.collectFromJSONList(list, depth) || len(list) == 0
	default:
		r.addEvent(p)
	}
	return true
}

// collectFromJSONList stores the MISP data among the elements of a JSON list, and reports whether
// there was any. If so, it records the other elements as problems.
func (r *mispReader) collectFromJSONList(list []rawJSON, depth int) (foundMISPData bool) {
	return r.collectListElements(list, "MISP event, object or attribute", func(raw rawJSON) bool {
		return r.collectFromJSON(raw, depth+1)
	})
}

// decodeMISPElements yields the elements of a list one at a time, and notes those that cannot be
// read.
func (c *trafficCollector) decodeMISPElements(what string, list []rawJSON) iter.Seq2[rawJSON, *mispElement] {
	return func(yield func(rawJSON, *mispElement) bool) {
		for i := 0; i < len(list) && c.excess == nil; i++ {
			p := new(mispElement)
			if err := json.Unmarshal(list[i], p); err != nil {
				c.noteUnreadablePart("%s cannot be read%s: %v", what, formatMentionedAddresses(list[i]), err)
			} else if !yield(list[i], p) {
				return
			}
		}
	}
}

func eventMetadata(e *mispElement) reportMetadata {
	label := e.label()
	return reportMetadata{
		report: fmt.Sprintf("%.200s", cmp.Or(e.UUID, e.ID, e.Info)),
		title:  string(e.Info), author: string(e.Author),
		tlp: label.tlp, unknownMarking: label.unknown, void: e.reasonToIgnore(),
		at: firstValidTime(e.Date, e.Timestamp),
	}
}

// inheritedMetadata returns the metadata of the MISP event to which p belongs. In the results of a
// MISP search, an object or attribute holds its event, or only the event's ID.
func (r *mispReader) inheritedMetadata(p *mispElement) reportMetadata {
	for _, e := range r.decodeMISPElements("an event", p.Events) {
		o := eventMetadata(e)
		r.hold(len(o.report) + len(o.title) + len(o.author))
		return o
	}
	return reportMetadata{report: string(p.EventID)}
}

func (r *mispReader) addEvent(e *mispElement) {
	if at := firstValidTime(e.Timestamp); e.UUID != "" && at.After(r.newest[e.UUID]) {
		r.newest[e.UUID] = at
	}
	o := eventMetadata(e)
	proposals := e.Proposals
	for raw, a := range r.decodeMISPElements("an attribute", e.Attributes) {
		r.addAttribute(o, e, a, raw)
		proposals = append(proposals, a.Proposals...)
	}
	for _, object := range r.decodeMISPElements("an object", e.Objects) {
		r.addObject(o, e, object)
	}
	o.void = whyProposed
	for raw, a := range r.decodeMISPElements("a proposal", proposals) {
		r.addAttribute(o, e, a, raw)
	}
	r.keep(e)
}

func (r *mispReader) addObject(o reportMetadata, event, p *mispElement) {
	g := &mispAttributeSet{reportMetadata: o, event: event, object: p}
	for raw := range r.decodeMISPElements("an attribute", p.Attributes) {
		g.attributes = append(g.attributes, raw)
	}
	r.groups = append(r.groups, g)
	r.hold(sizeOfMISPSet + (len(g.attributes)+2*len(p.References))*sizeOfText)
	for _, ref := range p.References {
		if slices.Contains(harms, ref.Type.lower()) {
			r.attacked[ref.To] = true
		} else if slices.Contains(harmedBy, ref.Type.lower()) {
			r.attacked[p.UUID] = true
		}
	}
	r.keep(p)
}

// keep drops the lists of an event or object, once they are read, and charges the rest.
func (r *mispReader) keep(p *mispElement) {
	p.Response, p.Events, p.Objects, p.Attributes, p.Proposals, p.References = nil, nil, nil, nil, nil, nil
	r.hold(sizeOfMISPElement + sizeOfTexts(p.tags()...) + sizeOfTexts(p.UUID, p.Info, p.Name, p.Comment, looseString(p.Author)))
}

// addAttribute adds an attribute outside an object. A search lists the attributes of an object one
// by one; they are put together again, or the target of a connection would look like an attacker.
func (r *mispReader) addAttribute(o reportMetadata, event, a *mispElement, raw rawJSON) {
	g := &mispAttributeSet{reportMetadata: o, event: event}
	if a.ObjectID != "" && a.ObjectID != "0" && o.void != whyProposed {
		key := [2]looseString{looseString(o.report), a.ObjectID}
		if known := r.found[key]; known != nil && known.event == event {
			known.attributes = append(known.attributes, raw)
			r.hold(sizeOfText)
			known.mark(marking{o.tlp, o.unknownMarking})
			known.void = cmp.Or(known.void, o.void)
			return
		}
		r.found[key], g.object = g, new(mispElement)
		for _, object := range r.decodeMISPElements("an object", a.Objects) {
			g.object = object
		}
		r.keep(g.object)
	}
	g.attributes = []rawJSON{raw}
	r.hold(sizeOfMISPSet)
	r.groups = append(r.groups, g)
}

func (r *mispReader) buildTrafficRecords() {
	delete(r.attacked, "")
	r.found = nil
	for i, g := range r.groups {
		if r.excess != nil {
			return
		}
		r.groups[i] = nil
		r.hold(-sizeOfMISPSet)
		if e := g.event; e != nil && firstValidTime(e.Timestamp).Before(r.newest[e.UUID]) {
			g.void = whySuperseded
		}
		r.addTrafficRecord(g.toTrafficRecord(r.trafficCollector, r.attacked, func(yield func(*mispElement) bool) {
			for _, a := range r.decodeMISPElements("an attribute", g.attributes) {
				if !yield(a) {
					return
				}
			}
		}))
	}
}

// toTrafficRecord converts the attributes of a MISP object to a traffic record. Each attribute's
// object_relation, such as "src_ip", says what its value means.
func (g *mispAttributeSet) toTrafficRecord(c *trafficCollector, victims map[looseString]bool,
	attributes iter.Seq[*mispElement]) trafficRecord {
	k, object := trafficRecord{reportMetadata: g.reportMetadata}, cmp.Or(g.object, new(mispElement))
	k.mark(object.label())
	k.void = cmp.Or(k.void, object.reasonToIgnore())
	k.setLastModifiedTime(firstValidTime(object.Timestamp))
	k.setActivityTime(firstValidTime(object.FirstSeen))
	k.last = max(k.last, latestTime(object.LastSeen))
	var began, other time.Time
	for a := range attributes {
		relation := splitWords(a.Relation)
		ends := a.parseEndpoints(c, &k, g.addressRole(a, relation, victims))
		if len(ends) > 0 && (len(k.ends) == 0 || ends[0].role == roleSource) {
			k.setLastModifiedTime(firstValidTime(a.Timestamp))
			began = earlierTime(began, firstValidTime(a.FirstSeen))
			k.last = max(k.last, latestTime(a.LastSeen))
		}
		k.ends = append(k.ends, ends...)
		c.limitAddresses(len(k.ends))
		if len(ends) > 0 || a.Deleted.isTrue() {
			continue
		}
		k.mark(a.label().and(markingOf(string(a.Value))))
		switch {
		case relation.hasAnyWord("tcp") && relation.hasAnyWord("flags", "flag"):
			k.addPacket(string(a.Value), "")
		case relation.hasAnyWord("icmp") && relation.hasAnyWord("type"):
			k.addPacket("", string(a.Value))
		case relation.hasAnyWord("port") && !relation.hasAnyWord(sourceWords...):
			k.addPort(string(a.Value))
		case relation.hasAnyWord("port"):
			k.sourcePort = parsePortOrZero(string(a.Value))
		case relation.hasAnyWord("protocol", "proto", "transport"):
			k.addProtocol(string(a.Value))
		case relation.hasAnyWord("first", "start") && (a.Type.lower() == "datetime" || relation.hasAnyWord("seen")),
			a.Relation == "time.source":
			began = earlierTime(began, firstValidTime(a.Value))
		case relation.hasAnyWord("last", "end") && (a.Type.lower() == "datetime" || relation.hasAnyWord("seen")):
			k.last = max(k.last, latestTime(a.Value))
		case slices.Contains(countRelations, a.Relation.lower()):
			k.count = max(k.count, a.Value.count())
		case relation.hasAnyWord("time", "timestamp", "seen") && a.Type.lower() == "datetime":
			other = earlierTime(other, firstValidTime(a.Value))
		}
	}
	if !k.seen {
		k.setActivityTime(other)
	}
	if k.setActivityTime(began); !k.seen && k.last != 0 {
		k.setActivityTime(k.last.Std())
	}
	k.traffic = slices.ContainsFunc(k.ends, func(e endpoint) bool {
		return e.role >= roleDestination && e.void == "" && e.net.IsValid()
	})
	if g.object == nil {
		// The port of an ip-dst|port attribute is dropped, because that address is not a target.
		k.ports = nil
	}
	return k
}

func earlierTime(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// fieldNameWords are the parts of a name such as "src_ip" or "destination.ip".
type fieldNameWords []string

func splitWords(name looseString) fieldNameWords {
	return strings.FieldsFunc(name.lower(), func(r rune) bool { return !unicode.IsLetter(r) })
}

func (w fieldNameWords) hasAnyWord(wanted ...string) bool {
	return slices.ContainsFunc(w, func(word string) bool { return slices.Contains(wanted, word) })
}

var (
	sourceWords      = []string{"src", "source", "attacker"}
	destinationWords = []string{"dst", "dest", "destination"}
	victimWords      = []string{"victim", "victims", "target", "targets", "targeted"}
	// countRelations count events. Other counters are about packets or bytes.
	countRelations = []string{"count", "failures", "attempts", "extra.count"}
	// attackTemplates are the types of MISP object that describe an attack. A destination address
	// in one of them is a target, never an attacker's server.
	attackTemplates = []string{"ddos", "cowrie", "fail2ban", "scan-result"}
)

// addressRole returns the role of the address in a MISP attribute. The attribute's relation takes
// priority over its type, because templates such as network-traffic give both ends the type ip-dst.
func (g *mispAttributeSet) addressRole(a *mispElement, relation fieldNameWords,
	victims map[looseString]bool) trafficRole {
	object, kind := cmp.Or(g.object, new(mispElement)), a.Type.lower()
	name := splitWords(object.Name)
	attack := slices.Contains(attackTemplates, object.Name.lower()) || name.hasAnyWord("ddos", "attack")
	switch {
	case relation.hasAnyWord("attacker"):
		return roleSource
	case name.hasAnyWord(victimWords...), relation.hasAnyWord(victimWords...),
		relation.hasAnyWord("sensor", "honeypot"),
		strings.HasPrefix(kind, "target-"), a.Category.lower() == "targeting data",
		victims[a.UUID], victims[object.UUID],
		hasVictimTag(append(a.tags(), string(a.Comment))...),
		// Search results omit the object's name; "ip-address" is the relation in the victim
		// template.
		object.Name == "" && a.Relation == "ip-address":
		return roleVictim
	case relation.hasAnyWord(sourceWords...):
		return roleSource
	case !relation.hasAnyWord(destinationWords...) && strings.HasPrefix(kind, "ip-src"):
		if hasVictimTag(string(object.Comment)) {
			return roleVictim
		}
		return roleSource
	case attack, hasVictimTag(string(object.Comment)):
		return roleVictim
	case relation.hasAnyWord(destinationWords...), strings.HasPrefix(kind, "ip-dst"),
		object.Name.lower() == "http-request":
		return roleDestination
	}
	return roleListed
}

// parseEndpoints returns the addresses in a MISP attribute. If the attribute names a target with a
// port, it adds the port to the traffic record.
func (a *mispElement) parseEndpoints(c *trafficCollector, k *trafficRecord, role trafficRole) []endpoint {
	value := string(a.Value)
	first, second, _ := strings.Cut(value, "|")
	var net netip.Prefix
	var port uint16
	switch kind := a.Type.lower(); kind {
	case "ip-src", "ip-dst", "ip-src|port", "ip-dst|port":
		if net, port = ipaddr.Parse(first); !net.IsValid() {
			c.parseAddressOrNetwork(value)
		}
		if role >= roleDestination && !a.Deleted.isTrue() {
			k.addPort(cmp.Or(second, strconv.Itoa(int(port))))
		}
	case "domain|ip":
		net, _ = c.parseAddressOrNetwork(cmp.Or(second, first))
	case "domain", "hostname", "hostname|port", "url", "uri":
		if net = ipaddr.Of(first); !net.IsValid() && role != roleSource {
			return nil
		}
	default:
		if net, _ = ipaddr.Parse(value); !net.IsValid() || role == roleListed {
			ends, label := addressesInText(value), a.label()
			for i := range ends {
				ends[i].tlp = label.tlp
			}
			k.mark(label)
			return ends
		}
	}
	if n, err := strconv.ParseUint(strings.TrimSpace(second), 10, 16); err == nil {
		port = uint16(n)
	}
	label := a.label()
	k.mark(marking{unknown: label.unknown})
	// An absent to_ids flag counts as set, which is MISP's default for address, domain and URL
	// attributes.
	return []endpoint{{
		net: net, port: port, role: role, tlp: label.tlp,
		void:     a.reasonToIgnore(),
		unmarked: a.ToIDS != "" && !a.ToIDS.isTrue(),
	}}
}
