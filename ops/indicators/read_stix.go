package indicators

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// seenObject holds the properties of a STIX 2.0 or 2.1 object that bear on addresses.
type seenObject struct {
	Type      loose       `json:"type"`
	ID        loose       `json:"id"`
	Name      loose       `json:"name"`
	CreatedBy loose       `json:"created_by_ref"`
	Created   loose       `json:"created"`
	Modified  loose       `json:"modified"`
	Revoked   loose       `json:"revoked"`
	Refs      many[loose] `json:"object_refs"`

	Description loose `json:"description"`

	Labels         many[seenTag] `json:"labels"`
	IndicatorTypes many[seenTag] `json:"indicator_types"`
	Markings       many[loose]   `json:"object_marking_refs"`
	Granular       many[struct {
		Marking loose `json:"marking_ref"`
	}] `json:"granular_markings"`

	// Of a bundle or a TAXII envelope (a list), and of observed data in STIX 2.0 (a map).
	Objects json.RawMessage `json:"objects"`
	More    loose           `json:"more"`

	Pattern       loose       `json:"pattern"`
	PatternType   loose       `json:"pattern_type"`
	ValidFrom     loose       `json:"valid_from"`
	ValidUntil    loose       `json:"valid_until"`
	FirstObserved loose       `json:"first_observed"`
	Value         loose       `json:"value"`
	From          loose       `json:"src_ref"`
	To            loose       `json:"dst_ref"`
	Port          loose       `json:"dst_port"`
	Protocols     many[loose] `json:"protocols"`
	Start         loose       `json:"start"`
	Relationship  loose       `json:"relationship_type"`
	Source        loose       `json:"source_ref"`
	Target        loose       `json:"target_ref"`

	// Observables have no labels and no author, so platforms add their own properties.
	CustomLabels  many[seenTag] `json:"x_labels"`
	OpenCTILabels many[seenTag] `json:"x_opencti_labels"`
	OpenCTIAuthor loose         `json:"x_opencti_created_by_ref"`

	// MISP's converter wraps what STIX has no object for. Newer versions drop the prefix x_misp_.
	MISPName       loose                 `json:"x_misp_name"`
	MISPAttributes many[json.RawMessage] `json:"x_misp_attributes"`
	MISPType       loose                 `json:"x_misp_type"`
	MISPValue      loose                 `json:"x_misp_value"`
	Attributes     many[json.RawMessage] `json:"attributes"`
	ToIDS          loose                 `json:"to_ids"`

	mentioned []endpoint // the addresses in any property, so that none goes unnamed
	tags      []string
	version   time.Time
	misp      map[string]string // the labels of MISP's converter, such as to_ids
	// with that of the parents; of a marking definition: the label it defines
	tlp     hotline.TLP
	unknown bool // a marking of the object or of a parent is not defined
	parents []*seenObject
	origin  *origin
}

// knownMarkings are the definitions that producers refer to without including them: TLP 1.0 as STIX
// defines it, and OpenCTI's TLP:AMBER+STRICT. stixMarkings has those of TLP 2.0.
var knownMarkings = map[loose]hotline.TLP{
	"marking-definition--613f2e26-407d-48c7-9eca-b8e91df99dc9": hotline.TLPClear,
	"marking-definition--34098fce-860f-48ae-8e50-ebd3cc5e41da": hotline.TLPGreen,
	"marking-definition--f88d31f6-486f-44da-b317-01333bde0b82": hotline.TLPAmber,
	"marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed": hotline.TLPRed,
	"marking-definition--826578e1-40ad-459f-bc73-ede076f81f37": hotline.TLPAmberStrict,
}

// stixReader holds all objects of a file, from any number of bundles.
type stixReader struct {
	*collector
	objects  []*seenObject
	current  map[loose][]*seenObject // the newest version by id; several if it is repeated
	revoked  map[loose]bool
	attacked map[loose]bool
	edited   time.Time // the newest change to the content, for objects without a time
}

func (r *stixReader) take(raw json.RawMessage, depth int) bool {
	if depth > maxNesting {
		return false
	}
	var list []json.RawMessage
	each := func(raw json.RawMessage) bool { return r.take(raw, depth+1) }
	if raw[0] == '[' && json.Unmarshal(raw, &list) == nil {
		return r.takeEach(list, "STIX object", each)
	}
	o := decodeObject(raw)
	switch {
	case o == nil:
		return false
	case o.Type == "bundle", o.Type == "" && (o.Objects != nil || o.More != ""):
		var objects many[json.RawMessage]
		if o.Objects != nil && json.Unmarshal(o.Objects, &objects) != nil {
			return false
		}
		first := len(r.objects)
		some := r.takeEach(objects, "STIX object", each)
		for _, inner := range r.objects[first:] { // not in the standard, but the intent is clear
			inner.Markings = append(inner.Markings, o.Markings[:min(len(o.Markings), maxNesting)]...)
		}
		r.Incomplete = o.More.isTrue()
		return some || len(objects) == 0
	case o.Type == "", depth == 0 && o.ID == "" && o.Pattern == "" && o.Value == "":
		return false
	}
	r.objects = append(r.objects, o)
	if o.Type == "observed-data" && o.Objects != nil {
		r.takeEmbedded(o)
	}
	return true
}

// unescape undoes the JSON escapes that would hide a label or an address from a search.
var unescape = strings.NewReplacer(
	`\n`, " ", `\r`, " ", `\t`, " ", `\"`, " ", `\/`, "/", `\u002b`, "+", `\u002B`, "+")

// decodeObject returns nil if raw is no STIX object.
func decodeObject(raw json.RawMessage) *seenObject {
	o := new(seenObject)
	if raw[0] != '{' || json.Unmarshal(raw, o) != nil {
		return nil
	}
	o.Type = loose(o.Type.lower())
	switch o.Type {
	case "", "bundle", "indicator", "ipv4-addr", "ipv6-addr":
	default:
		o.mentioned = mentions(unescape.Replace(string(raw)))
	}
	o.tags = tagTexts(o.Labels, o.IndicatorTypes, o.CustomLabels, o.OpenCTILabels)
	o.tlp = stricter(tlpIn(o.tags...), tlpIn(string(o.Name), string(o.Description)))
	o.version = firstTime(o.Modified, o.Created)
	for _, tag := range o.tags {
		if rest, ok := strings.CutPrefix(strings.ToLower(tag), "misp:"); ok {
			if o.misp == nil {
				o.misp = map[string]string{}
			}
			name, value, _ := strings.Cut(rest, "=")
			o.misp[name] = strings.Trim(value, `"`)
		}
	}
	if o.Type == "marking-definition" {
		// The label may be in the name, a statement, an extension or a custom property.
		o.tlp = tlpIn(strings.ReplaceAll(unescape.Replace(string(raw)), `"tlp_2_0"`, "tlp"))
	}
	return o
}

// takeEmbedded gives ids to the objects inside observed data of STIX 2.0, as STIX 2.1 does.
func (r *stixReader) takeEmbedded(parent *seenObject) {
	var inner map[loose]json.RawMessage
	if err := json.Unmarshal(parent.Objects, &inner); err != nil {
		r.problem("observed data cannot be read%s: %v", naming(string(parent.Objects)), err)
		return
	}
	scope := loose(fmt.Sprintf("embedded %d ", len(r.objects)))
	for _, key := range slices.Sorted(maps.Keys(inner)) {
		o := decodeObject(inner[key])
		if o == nil {
			r.problem("an observed object cannot be read%s", naming(string(inner[key])))
			continue
		}
		for _, ref := range []*loose{&o.From, &o.To} {
			if inner[*ref] != nil {
				*ref = scope + *ref
			}
		}
		o.ID = scope + key
		parent.Refs, r.objects = append(parent.Refs, o.ID), append(r.objects, o)
	}
}

func (r *stixReader) interpret() {
	r.indexVersions()
	r.applyMarkings()
	r.findVictims()
	for _, o := range r.objects {
		switch o.Type {
		case "indicator":
			r.indicator(o)
		case "network-traffic":
			r.traffic(o)
		case "ipv4-addr", "ipv6-addr", "domain-name", "url", "hostname", "x-opencti-hostname":
			k := claim{origin: r.originOf(o, 0), weak: true, ends: []endpoint{r.endpoint(o, roleListed)}}
			k.ends[0].unmarked = o.unmarked(false)
			r.add(k)
		case "x-misp-object", "x-misp-attribute", "misp-object", "misp-attribute":
			r.wrappedMISP(o)
		case "identity", "marking-definition", "extension-definition":
		default:
			r.Other++
		}
		if o.mentioned != nil {
			r.add(claim{origin: r.originOf(o, 0), ends: o.mentioned})
		}
	}
}

func (r *stixReader) indexVersions() {
	r.current, r.revoked = map[loose][]*seenObject{}, map[loose]bool{}
	for i, o := range r.objects {
		o.ID = cmp.Or(o.ID, loose(fmt.Sprint("unnamed ", i)))
		r.revoked[o.ID] = r.revoked[o.ID] || o.Revoked.isTrue() // revocation is permanent
		at := o.version
		switch known := r.current[o.ID]; {
		case known == nil || at.After(known[0].version):
			r.current[o.ID] = []*seenObject{o}
		case at.Equal(known[0].version):
			r.current[o.ID] = append(known, o)
		}
		static := o.Type == "identity" || strings.HasSuffix(string(o.Type), "-definition")
		if !static && at.After(r.edited) {
			r.edited = at
		}
	}
}

func (r *stixReader) superseded(o *seenObject) bool {
	return o.version.Before(r.current[o.ID][0].version)
}

// applyMarkings gives each object the strictest label among its own markings and those of the
// reports, groupings and observed data that contain it. A granular marking counts for the whole
// object, because a hit cannot mark its parts.
func (r *stixReader) applyMarkings() {
	defined := maps.Clone(knownMarkings)
	for tlp, id := range stixMarkings {
		defined[loose(id)] = tlp
	}
	for _, o := range r.objects {
		if id := loose(o.ID.lower()); o.Type == "marking-definition" {
			defined[id] = stricter(defined[id], o.tlp)
		}
	}
	children, links := map[*seenObject][]*seenObject{}, 0
	for _, o := range r.objects {
		for _, g := range o.Granular {
			o.Markings = append(o.Markings, g.Marking)
		}
		for _, id := range o.Markings {
			tlp, ok := defined[loose(id.lower())]
			o.tlp = stricter(o.tlp, stricter(tlp, tlpIn(string(id))))
			o.unknown = o.unknown || !ok && id != "" && tlpIn(string(id)) == 0
		}
		if o.Type == "note" || o.Type == "opinion" { // they comment on objects and contain none
			continue
		}
		for _, id := range o.Refs {
			if links += len(r.current[id]); links > 4*maxFindings {
				r.overflow = true
				return
			}
			for _, child := range r.current[id] {
				children[o], child.parents = append(children[o], child), append(child.parents, o)
			}
		}
	}
	for _, o := range r.objects {
		// an old version of a report only speaks for what the new one lost
		if current := slices.DeleteFunc(slices.Clone(o.parents), r.superseded); len(current) > 0 {
			o.parents = current
		}
	}
	for queue := slices.Clone(r.objects); len(queue) > 0; queue = queue[1:] {
		o := queue[0]
		for _, child := range children[o] {
			tlp, unknown := stricter(child.tlp, o.tlp), child.unknown || o.unknown
			if tlp != child.tlp || unknown != child.unknown {
				child.tlp, child.unknown, queue = tlp, unknown, append(queue, child)
			}
		}
	}
}

// findVictims collects the objects that are attacked, and the addresses that belong to them.
func (r *stixReader) findVictims() {
	r.attacked = map[loose]bool{}
	var relationships []*seenObject
	for _, o := range r.objects {
		if r.revoked[o.ID] || r.superseded(o) {
			continue
		}
		switch kind := o.Relationship.lower(); {
		case slices.Contains(harms, kind):
			r.attacked[o.Target] = true
		case slices.Contains(harmedBy, kind):
			r.attacked[o.Source] = true
		case kind != "":
			relationships = append(relationships, o)
		case o.Type != "report" && o.Type != "grouping" && namesVictim(o.tags...):
			r.attacked[o.ID] = true
		}
	}
	direct := maps.Clone(r.attacked)
	for _, o := range relationships {
		switch o.Relationship.lower() {
		case "consists-of", "owns":
			r.attacked[o.Target] = r.attacked[o.Target] || direct[o.Source]
		case "belongs-to":
			r.attacked[o.Source] = r.attacked[o.Source] || direct[o.Target]
		}
	}
}

// originOf returns what an object says about itself, completed from the objects that contain it.
func (r *stixReader) originOf(o *seenObject, depth int) origin {
	if o.origin != nil {
		return *o.origin
	}
	from := origin{at: r.edited}
	o.origin = &from // ends a cycle of references
	for i := 0; i < len(o.parents) && depth < maxNesting; i++ {
		parent := r.originOf(o.parents[i], depth+1)
		// An indicator has its own life cycle; an observable lives in what contains it.
		if o.Type == "indicator" && parent.void != whyExercise {
			parent.void = ""
		}
		if r.superseded(o.parents[i]) && o.Type != "indicator" {
			parent.void = whySuperseded
		}
		if i == 0 || from.void != "" && parent.void == "" || !from.seen && parent.seen && parent.void == "" {
			from = parent
		}
	}
	if o.Type != "misp-object" || from.title == "" { // its name is that of a template
		from.title = cmp.Or(string(o.Name), from.title)
	}
	from.tlp, from.unknownMarking = o.tlp, o.unknown
	for _, author := range r.current[cmp.Or(o.CreatedBy, o.OpenCTIAuthor)] {
		from.author = string(author.Name)
		break
	}
	from.edited(firstTime(o.ValidFrom, o.Created))
	from.saw(firstTime(o.Start, o.FirstObserved))
	from.until = firstTime(o.ValidUntil)
	switch {
	case r.revoked[o.ID]:
		from.void = whyWithdrawn
	case r.superseded(o):
		from.void = whySuperseded
	default:
		from.void = cmp.Or(voidBy(o.tags), from.void)
	}
	return from
}

// unmarked reports whether MISP's converter made the observable of a value without to_ids. It
// writes those as observed data, and the others as indicators. Traffic between two ends counts
// unless a label says no.
func (o *seenObject) unmarked(traffic bool) bool {
	marked := func(p *seenObject) bool {
		if flag, ok := p.misp["to_ids"]; ok {
			return flag == "true"
		}
		return p.misp["type"] == "" && (traffic || p.misp["name"] == "")
	}
	observed := false
	for _, p := range o.parents {
		if p.Type == "observed-data" {
			if observed = true; marked(p) {
				return false
			}
		}
	}
	return observed
}

// endpoint returns the address of an observable; a name of a host gives none.
func (r *stixReader) endpoint(o *seenObject, part role) endpoint {
	e := endpoint{net: hostAddress(string(o.Value)), role: part, tlp: o.tlp}
	if part == roleListed && strings.HasSuffix(string(o.Type), "-addr") {
		e.net, _ = r.address(string(o.Value))
	}
	inVictim := func(p *seenObject) bool { return p.Type == "observed-data" && r.attacked[p.ID] }
	if r.attacked[o.ID] || part == roleListed && slices.ContainsFunc(o.parents, inVictim) {
		e.role = roleVictim
	}
	return e
}

func (r *stixReader) traffic(o *seenObject) {
	k := claim{origin: r.originOf(o, 0), traffic: true}
	k.addPort(string(o.Port))
	for _, p := range o.Protocols {
		k.addProtocol(string(p))
	}
	for i, id := range []loose{o.From, o.To} {
		versions := r.current[id]
		if len(versions) == 0 && id != "" {
			r.problem("traffic refers to %.80q, which is not in the file", id)
		}
		if len(versions) > 0 {
			e := r.endpoint(versions[0], []role{roleSource, roleTarget}[i])
			e.unmarked = o.unmarked(o.From != "" && o.To != "")
			k.unknownMarking = k.unknownMarking || versions[0].unknown
			k.ends = append(k.ends, e)
		}
	}
	r.add(k)
}

// wrappedMISP reads a MISP object or attribute inside STIX. The converter omits a false to_ids.
func (r *stixReader) wrappedMISP(o *seenObject) {
	g := mispGroup{origin: r.originOf(o, 0), object: &mispPart{Name: cmp.Or(o.MISPName, o.Name)}}
	g.attributes = r.decode("an attribute", slices.Concat(o.MISPAttributes, o.Attributes))
	if value := cmp.Or(o.MISPValue, o.Value); value != "" {
		g.attributes = append(g.attributes, &mispPart{
			Type: cmp.Or(o.MISPType, loose(o.misp["type"])), Value: value,
			ToIDS: cmp.Or(o.ToIDS, loose(o.misp["to_ids"])), Tags: o.Labels,
		})
	}
	for _, a := range g.attributes {
		a.ToIDS = cmp.Or(a.ToIDS, "false")
	}
	r.add(g.claim(r.collector, nil))
}
