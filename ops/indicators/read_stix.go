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
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// stixJSON holds the address-related properties of a STIX 2.0 or 2.1 object from the input.
type stixJSON struct {
	stixDetails

	Type        looseString `json:"type"`
	ID          looseString `json:"id"`
	Name        looseString `json:"name"`
	Description looseString `json:"description"`
	CreatedBy   looseString `json:"created_by_ref"`
	Created     looseString `json:"created"`
	Modified    looseString `json:"modified"`
	Revoked     looseString `json:"revoked"`

	Refs           oneOrMany[looseString] `json:"object_refs"`
	Labels         oneOrMany[inputTag]    `json:"labels"`
	IndicatorTypes oneOrMany[inputTag]    `json:"indicator_types"`
	Markings       oneOrMany[looseString] `json:"object_marking_refs"`
	Granular       oneOrMany[struct {
		Marking looseString `json:"marking_ref"`
	}] `json:"granular_markings"`

	// Objects is a list in a bundle or a TAXII envelope, and a map in the observed data of STIX
	// 2.0.
	Objects rawJSON     `json:"objects"`
	More    looseString `json:"more"`

	Pattern       looseString `json:"pattern"`
	PatternType   looseString `json:"pattern_type"`
	ValidFrom     looseString `json:"valid_from"`
	ValidUntil    looseString `json:"valid_until"`
	FirstObserved looseString `json:"first_observed"`
	LastObserved  looseString `json:"last_observed"`
	Observed      looseString `json:"number_observed"`
	End           looseString `json:"end"`
	Start         looseString `json:"start"`
	Value         looseString `json:"value"`

	SightingOf   looseString            `json:"sighting_of_ref"`
	ObservedData oneOrMany[looseString] `json:"observed_data_refs"`

	// Observables have no labels and no author, so platforms add their own properties.
	CustomLabels  oneOrMany[inputTag] `json:"x_labels"`
	OpenCTILabels oneOrMany[inputTag] `json:"x_opencti_labels"`
	OpenCTIAuthor looseString         `json:"x_opencti_created_by_ref"`
}

// stixDetails holds the properties that only traffic, relationships and data from MISP have.
type stixDetails struct {
	From         looseString            `json:"src_ref"`
	To           looseString            `json:"dst_ref"`
	SourcePort   looseString            `json:"src_port"`
	Port         looseString            `json:"dst_port"`
	Protocols    oneOrMany[looseString] `json:"protocols"`
	Packet       stixPacket             `json:"extensions"`
	Relationship looseString            `json:"relationship_type"`
	Source       looseString            `json:"source_ref"`
	Target       looseString            `json:"target_ref"`

	// MISP's STIX converter puts data that has no STIX equivalent into these custom properties.
	// Newer versions omit the prefix x_misp_.
	MISPName       looseString        `json:"x_misp_name"`
	MISPAttributes oneOrMany[rawJSON] `json:"x_misp_attributes"`
	MISPType       looseString        `json:"x_misp_type"`
	MISPValue      looseString        `json:"x_misp_value"`
	Attributes     oneOrMany[rawJSON] `json:"attributes"`
	ToIDS          looseString        `json:"to_ids"`

	labels oneOrMany[inputTag] // of an attribute from MISP
}

// stixPacket is what the extensions of traffic say about its packets, or nil.
type stixPacket struct{ *field.AlertPacket }

func (p *stixPacket) UnmarshalJSON(raw []byte) error {
	var v struct {
		TCP struct {
			Flags looseString `json:"src_flags_hex"`
		} `json:"tcp-ext"`
		ICMP struct {
			Type looseString `json:"icmp_type_hex"`
		} `json:"icmp-ext"`
	}
	// Extensions of another form say nothing about packets, and must not make the object
	// unreadable.
	if json.Unmarshal(raw, &v) == nil && v.TCP.Flags+v.ICMP.Type != "" {
		p.AlertPacket = &field.AlertPacket{Flags: fmt.Sprintf("0x%.8s", v.TCP.Flags), ICMPType: fmt.Sprintf("0x%.8s", v.ICMP.Type)}
	}
	return nil
}

// noDetails is shared by the objects that have none. Nothing changes it.
var noDetails stixDetails

// inputObject is what is kept of a STIX object until the whole report is read. A report may have
// 200,000 of them, so a new field belongs into stixDetails unless most objects have it.
type inputObject struct {
	*stixDetails
	Type, ID, Name, Author, Pattern, Value looseString
	Refs, Markings                         []looseString

	mentioned          []endpoint // addresses found in any property, so that none goes unreported
	version, at, until time.Time
	last               hotline.Time // the end of the activity
	void               string       // the reason that its tags give to ignore it
	parents            []*inputObject
	origin             *reportMetadata // cached, if the object contains others
	misp               *mispLabels     // nil without any
	// tlp is the object's label, including those of its parents. For a marking definition it is the
	// label being defined.
	tlp     hotline.TLP
	unknown bool // a marking of the object or of a parent is not defined
	seen    bool // at is the time of the activity, rather than of the last edit

	revoked, victim, foreignPattern bool
	repeatsSource                   bool // our own export has made this indicator of a row
	count                           uint32
}

// mispLabels holds the labels that MISP's STIX converter adds.
type mispLabels struct {
	kind, name, toIDS string
	hasToIDS          bool
}

func (o *inputObject) mispLabels() mispLabels { return *cmp.Or(o.misp, &mispLabels{}) }

func (o *inputObject) isFromMISP() bool {
	return slices.Contains([]looseString{"x-misp-object", "x-misp-attribute", "misp-object", "misp-attribute"}, o.Type)
}

// knownMarkings are the definitions that producers refer to without including them: TLP 1.0 as STIX
// defines it, and OpenCTI's TLP:AMBER+STRICT. stixMarkings has those of TLP 2.0.
var knownMarkings = map[looseString]hotline.TLP{
	"marking-definition--613f2e26-407d-48c7-9eca-b8e91df99dc9": hotline.TLPClear,
	"marking-definition--34098fce-860f-48ae-8e50-ebd3cc5e41da": hotline.TLPGreen,
	"marking-definition--f88d31f6-486f-44da-b317-01333bde0b82": hotline.TLPAmber,
	"marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed": hotline.TLPRed,
	"marking-definition--826578e1-40ad-459f-bc73-ede076f81f37": hotline.TLPAmberStrict,
}

// stixReader holds all objects of a file, from any number of bundles.
type stixReader struct {
	*trafficCollector
	objects []*inputObject
	texts   map[looseString]looseString
	// current holds the newest version of each object by ID, several times if the file repeats it.
	current  map[looseString][]*inputObject
	revoked  map[looseString]bool
	attacked map[looseString]bool
	// edited is the time of the newest change in the file, used for objects without a time.
	edited time.Time

	patternValues int // values in the combinations of the patterns so far
	mentions      int // addresses that the objects so far mention
}

func (r *stixReader) collectFromJSON(raw rawJSON, depth int) (formatMatches bool) {
	if depth > maxNesting {
		return false
	}
	var list []rawJSON
	each := func(raw rawJSON) bool { return r.collectFromJSON(raw, depth+1) }
	if raw[0] == '[' && json.Unmarshal(raw, &list) == nil {
		return r.collectListElements(list, "STIX object", each)
	}
	o := decodeSTIXObject(raw)
	switch {
	case o == nil:
		return false
	case depth == 0 && emptyEnvelope().Match(raw):
		return true
	case o.Type == "bundle", o.Type == "" && (o.Objects != nil || o.More != ""):
		var objects oneOrMany[rawJSON]
		if o.Objects != nil && json.Unmarshal(o.Objects, &objects) != nil {
			return false
		}
		first := len(r.objects)
		some := r.collectListElements(objects, "STIX object", each)
		// STIX defines no markings on a bundle, but their intent is clear: apply them to its
		// objects.
		markings := o.Markings[:min(len(o.Markings), maxNesting)]
		r.hold((len(r.objects) - first) * len(markings) * sizeOfText)
		for i := first; i < len(r.objects) && r.excess == nil; i++ {
			r.objects[i].Markings = append(r.objects[i].Markings, markings...)
		}
		r.Incomplete = o.More.isTrue()
		return some || len(objects) == 0
	case o.Type == "", depth == 0 && o.ID == "" && o.Pattern == "" && o.Value == "":
		return false
	}
	if kept := r.keep(o, raw); o.Type == "observed-data" && o.Objects != nil {
		r.addEmbeddedObjects(kept, o.Objects)
	}
	return true
}

// emptyEnvelope matches the answer of a TAXII server that has nothing new.
var emptyEnvelope = lazy.Regexp(`^\{\s*\}\s*$`)

// colourProperty matches where a marking definition gives its TLP colour.
var colourProperty = lazy.Regexp(`"tlp(?:_2_0)?"\s*:`)

// unescape undoes the JSON escapes that would hide a label or an address from a search.
var unescape = strings.NewReplacer(
	`\n`, " ", `\r`, " ", `\t`, " ", `\"`, " ", `\/`, "/", `\u002b`, "+", `\u002B`, "+")

// decodeSTIXObject decodes one STIX object, or returns nil if raw is not one.
func decodeSTIXObject(raw rawJSON) *stixJSON {
	o := new(stixJSON)
	if raw[0] != '{' || json.Unmarshal(raw, o) != nil {
		return nil
	}
	o.Type = looseString(o.Type.lower())
	return o
}

// keep adds an object to the report's. What it keeps shares no memory with the file.
func (r *stixReader) keep(j *stixJSON, raw rawJSON) *inputObject {
	tags, language := tagTexts(j.Labels, j.IndicatorTypes, j.CustomLabels, j.OpenCTILabels), j.PatternType.lower()
	o := &inputObject{Type: r.shared(j.Type), ID: j.ID, Name: j.Name, Author: r.shared(cmp.Or(j.CreatedBy, j.OpenCTIAuthor)),
		Pattern: j.Pattern, Value: j.Value, Refs: j.Refs, misp: r.keepMISPLabels(tags),
		version: firstValidTime(j.Modified, j.Created), until: firstValidTime(j.ValidUntil),
		at: firstValidTime(j.Start, j.FirstObserved), void: exclusionReason(string(j.Name), tags),
		last: latestTime(j.End, j.LastObserved), count: j.Observed.count(), repeatsSource: j.Description == remarkSource,
		revoked: j.Revoked.isTrue(), victim: hasVictimTag(tags...), foreignPattern: language != "" && language != "stix"}
	if o.seen = !o.at.IsZero(); !o.seen {
		o.at = firstValidTime(j.ValidFrom, j.Created)
	}
	if o.Type == "sighting" {
		o.Refs = append(j.ObservedData, j.SightingOf)
	}
	label := markingOf(tags...).and(markingOf(string(j.Name), string(j.Description))).and(markingIn(raw))
	o.tlp, o.unknown = label.tlp, label.unknown
	for _, id := range j.Markings {
		o.Markings = append(o.Markings, r.shared(id))
	}
	for _, g := range j.Granular {
		o.Markings = append(o.Markings, r.shared(g.Marking))
	}
	if o.isFromMISP() {
		j.labels = j.Labels
	}
	o.stixDetails = r.keepDetails(j.stixDetails)
	switch o.Type {
	case "", "bundle", "indicator", "ipv4-addr", "ipv6-addr":
	default:
		o.mentioned = addressesInLongText(raw, func(text string) []endpoint { return addressesInText(unescape.Replace(text)) })
		r.mentions += len(o.mentioned)
		r.limitAddresses(r.mentions)
	}
	if o.Type == "marking-definition" {
		// The label may be in the name, a statement, an extension or a custom property.
		text := unescape.Replace(string(raw[:min(len(raw), maxJSONText)]))
		o.tlp = values.Label(strings.ReplaceAll(text, `"tlp_2_0"`, "tlp"))
		o.unknown = o.unknown || o.tlp == 0 && colourProperty().MatchString(text)
	}
	r.hold(sizeOfSTIXObject + len(o.ID) + len(o.Name) + len(o.Value) + sizeOfTexts(o.Pattern) + sizeOfTexts(o.Refs...) +
		cap(o.Markings)*sizeOfText + cap(o.mentioned)*sizeOfEndpoint)
	r.objects = append(r.objects, o)
	return o
}

// shared returns one copy for all equal texts, such as the type or the marking of many objects.
func (r *stixReader) shared(text looseString) looseString {
	if _, ok := r.texts[text]; !ok {
		r.texts[text] = text
		r.hold(3*sizeOfText + len(text))
	}
	return r.texts[text]
}

func (r *stixReader) keepDetails(d stixDetails) *stixDetails {
	size := sizeOfTexts(d.From, d.To, d.SourcePort, d.Port, d.Relationship, d.Source, d.Target, d.MISPName, d.MISPType,
		d.MISPValue, d.ToIDS) + sizeOfTexts(d.Protocols...) + sizeOfTexts(d.labels...)
	for _, list := range [][]rawJSON{d.MISPAttributes, d.Attributes} {
		for i := range list {
			if r.hold(sizeOfText + len(list[i])); r.excess == nil {
				list[i] = slices.Clone(list[i])
			}
		}
	}
	if size+len(d.MISPAttributes)+len(d.Attributes) == 0 {
		return &noDetails
	}
	r.hold(sizeOfSTIXDetails + size)
	return new(d)
}

func (r *stixReader) keepMISPLabels(tags []string) *mispLabels {
	var l mispLabels
	for _, tag := range tags {
		name, value, _ := strings.Cut(strings.ToLower(tag), "=")
		switch value = strings.Trim(value, `"`); name {
		case "misp:type":
			l.kind = string(r.shared(looseString(value)))
		case "misp:name":
			l.name = string(r.shared(looseString(value)))
		case "misp:to_ids":
			l.toIDS, l.hasToIDS = string(r.shared(looseString(value))), true
		}
	}
	if l == (mispLabels{}) {
		return nil
	}
	r.hold(3 * sizeOfText)
	return new(l)
}

// addEmbeddedObjects gives ids to the objects inside observed data of STIX 2.0, as STIX 2.1 does.
func (r *stixReader) addEmbeddedObjects(parent *inputObject, objects rawJSON) {
	var inner map[looseString]rawJSON
	if err := json.Unmarshal(objects, &inner); err != nil {
		r.noteUnreadablePart("observed data cannot be read%s: %v", formatMentionedAddresses(objects), err)
		return
	}
	scope := looseString(fmt.Sprintf("embedded %d ", len(r.objects)))
	for _, key := range slices.Sorted(maps.Keys(inner)) {
		o := decodeSTIXObject(inner[key])
		if r.excess != nil {
			return
		} else if o == nil {
			r.noteUnreadablePart("an observed object cannot be read%s", formatMentionedAddresses(inner[key]))
			continue
		}
		for _, ref := range []*looseString{&o.From, &o.To} {
			if inner[*ref] != nil {
				*ref = scope + *ref
			}
		}
		o.ID = scope + key
		parent.Refs = append(parent.Refs, r.keep(o, inner[key]).ID)
	}
}

func (r *stixReader) buildTrafficRecords() {
	// Nothing refers to the files any more.
	if r.hold(len(r.objects)*sizeOfSTIXIndex - r.input); r.excess != nil {
		return
	}
	r.indexNewestVersions()
	r.applyMarkings()
	r.findVictims()
	for _, o := range r.objects {
		if r.excess != nil {
			return
		}
		switch o.Type {
		case "indicator":
			first := len(r.records)
			r.addIndicator(o)
			for _, k := range r.records[first:] {
				k.weak = k.weak || o.repeatsSource // or else each row would give two hits
			}
		case "network-traffic":
			r.addTraffic(o)
		case "ipv4-addr", "ipv6-addr", "domain-name", "url", "hostname", "x-opencti-hostname":
			k := trafficRecord{reportMetadata: r.inheritedMetadata(o, 0), weak: true,
				ends: []endpoint{r.endpointOfObservable(o, roleListed)}}
			k.ends[0].unmarked = o.lacksIDSFlag(false)
			r.addTrafficRecord(k)
		case "identity", "marking-definition", "extension-definition":
		default:
			if o.isFromMISP() {
				r.readEmbeddedMISP(o)
			} else {
				r.Other++
			}
		}
		if o.mentioned != nil {
			r.hold(-cap(o.mentioned) * sizeOfEndpoint) // the record takes them over
			r.addTrafficRecord(trafficRecord{reportMetadata: r.inheritedMetadata(o, 0), ends: o.mentioned})
		}
	}
}

func (r *stixReader) indexNewestVersions() {
	r.current, r.revoked = map[looseString][]*inputObject{}, map[looseString]bool{}
	for i, o := range r.objects {
		o.ID = cmp.Or(o.ID, looseString(fmt.Sprint("unnamed ", i)))
		// Once revoked, an object stays revoked in all its versions.
		if o.revoked {
			r.revoked[o.ID] = true
		}
		at := o.version
		switch known := r.current[o.ID]; {
		case known == nil || at.After(known[0].version):
			r.current[o.ID] = []*inputObject{o}
		case at.Equal(known[0].version):
			r.current[o.ID] = append(known, o)
		}
		static := o.Type == "identity" || strings.HasSuffix(string(o.Type), "-definition")
		if !static && at.After(r.edited) {
			r.edited = at
		}
	}
}

func (r *stixReader) isSuperseded(o *inputObject) bool {
	return o.version.Before(r.current[o.ID][0].version)
}

// applyMarkings gives each object the strictest label among its own markings and those of the
// reports, groupings and observed data that contain it. A granular marking counts for the whole
// object, because a hit cannot mark its parts.
func (r *stixReader) applyMarkings() {
	defined := maps.Clone(knownMarkings)
	for tlp, id := range stixMarkings {
		defined[looseString(id)] = tlp
	}
	unknown := map[looseString]bool{}
	for _, o := range r.objects {
		if id := looseString(o.ID.lower()); o.Type == "marking-definition" {
			unknown[id] = unknown[id] || o.unknown && defined[id] == 0
			defined[id] = hotline.StrictestTLP(defined[id], o.tlp)
		}
	}
	children := map[*inputObject][]*inputObject{}
	for _, o := range r.objects {
		for _, id := range o.Markings {
			tlp, ok := defined[looseString(id.lower())]
			o.tlp = hotline.StrictestTLP(o.tlp, hotline.StrictestTLP(tlp, values.Label(string(id))))
			o.unknown = o.unknown || unknown[looseString(id.lower())] ||
				!ok && id != "" && values.Label(string(id)) == 0
		}
		if o.Type == "note" || o.Type == "opinion" {
			// Notes and opinions only comment on the objects that they refer to, so they pass on no
			// marking.
			continue
		}
		r.linkEndsOfRelationship(o, children)
		for _, id := range o.Refs {
			if r.hold(len(r.current[id]) * sizeOfLink); r.excess != nil {
				return
			}
			for _, child := range r.current[id] {
				// A sighting passes on its marking, but does not contain what was sighted.
				if children[o] = append(children[o], child); o.Type != "sighting" {
					child.parents = append(child.parents, o)
				}
			}
		}
	}
	for _, o := range r.objects {
		// Use an old version of a containing report only if no current version contains the object.
		if current := slices.DeleteFunc(slices.Clone(o.parents), r.isSuperseded); len(current) > 0 {
			o.parents = current
		}
	}
	for queue := slices.Clone(r.objects); len(queue) > 0; queue = queue[1:] {
		o := queue[0]
		for _, child := range children[o] {
			tlp, unknown := hotline.StrictestTLP(child.tlp, o.tlp), child.unknown || o.unknown
			if tlp != child.tlp || unknown != child.unknown {
				child.tlp, child.unknown, queue = tlp, unknown, append(queue, child)
			}
		}
	}
}

// linkEndsOfRelationship passes the marking of a relationship to the addresses and indicators that
// it joins. An address also gets that of the other end, such as the infrastructure that has it.
func (r *stixReader) linkEndsOfRelationship(o *inputObject, children map[*inputObject][]*inputObject) {
	if o.Relationship == "" || r.isSuperseded(o) {
		return
	}
	for _, ids := range [][2]looseString{{o.Source, o.Target}, {o.Target, o.Source}} {
		ends, others := r.current[ids[0]], r.current[ids[1]]
		if r.hold(len(ends) * (1 + len(others)) * sizeOfLink); r.excess != nil {
			return
		}
		for _, end := range ends {
			switch end.Type {
			case "ipv4-addr", "ipv6-addr", "domain-name", "url", "network-traffic", "observed-data":
				for _, other := range others {
					children[other] = append(children[other], end)
				}
				fallthrough
			case "indicator":
				children[o] = append(children[o], end)
			}
		}
	}
}

// findVictims collects the objects that are attacked, and the addresses that belong to them.
func (r *stixReader) findVictims() {
	r.attacked = map[looseString]bool{}
	var relationships []*inputObject
	for _, o := range r.objects {
		if r.revoked[o.ID] || r.isSuperseded(o) {
			continue
		}
		switch kind := o.Relationship.lower(); {
		case slices.Contains(harms, kind):
			r.attacked[o.Target] = true
		case slices.Contains(harmedBy, kind):
			r.attacked[o.Source] = true
		case kind != "":
			relationships = append(relationships, o)
		case o.Type != "report" && o.Type != "grouping" && o.victim:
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

// inheritedMetadata returns what an object says about itself, completed from the objects that
// contain it.
func (r *stixReader) inheritedMetadata(o *inputObject, depth int) reportMetadata {
	if o.origin != nil {
		return *o.origin
	}
	from := reportMetadata{at: r.edited}
	if len(o.Refs) > 0 {
		o.origin = &from // setting the origin first breaks any cycle of references
		r.hold(sizeOfRecord)
	}
	for i := 0; i < len(o.parents) && depth < maxNesting; i++ {
		parent := r.inheritedMetadata(o.parents[i], depth+1)
		// An indicator has its own life cycle; an observable shares that of its container.
		if o.Type == "indicator" && parent.void != whyExercise {
			parent.void = ""
		}
		if r.isSuperseded(o.parents[i]) && o.Type != "indicator" {
			parent.void = whySuperseded
		}
		if i == 0 || from.void != "" && parent.void == "" || !from.seen && parent.seen && parent.void == "" {
			from = parent
		}
	}
	if o.Type != "misp-object" || from.title == "" {
		// a MISP object's name is only the name of its template
		from.title = cmp.Or(string(o.Name), from.title)
	}
	from.tlp, from.unknownMarking = o.tlp, o.unknown
	for _, author := range r.current[o.Author] {
		from.author = string(author.Name)
		break
	}
	from.last, from.count = max(from.last, o.last), cmp.Or(o.count, from.count)
	if from.until = o.until; o.seen {
		from.setActivityTime(o.at)
	} else {
		from.setLastModifiedTime(o.at)
	}
	switch {
	case r.revoked[o.ID]:
		from.void = whyWithdrawn
	case r.isSuperseded(o):
		from.void = whySuperseded
	default:
		from.void = cmp.Or(o.void, from.void)
	}
	return from
}

// lacksIDSFlag reports whether the observable comes from a MISP attribute without the to_ids flag.
// MISP's converter writes those as observed data, and flagged ones as indicators. Traffic between
// two hosts counts as flagged unless a label says otherwise.
func (o *inputObject) lacksIDSFlag(isTrafficBetweenHosts bool) bool {
	marked := func(p *inputObject) bool {
		l := p.mispLabels()
		if l.hasToIDS {
			return l.toIDS == "true"
		}
		return l.kind == "" && (isTrafficBetweenHosts || l.name == "")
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

// endpointOfObservable returns the address and role of a STIX observable. For a host name the
// endpoint has no address.
func (r *stixReader) endpointOfObservable(o *inputObject, role trafficRole) endpoint {
	e := endpoint{net: ipaddr.Of(string(o.Value)), role: role, tlp: o.tlp}
	if role == roleListed && strings.HasSuffix(string(o.Type), "-addr") {
		e.net, _ = r.parseAddressOrNetwork(string(o.Value))
	}
	inVictim := func(p *inputObject) bool { return p.Type == "observed-data" && r.attacked[p.ID] }
	if r.attacked[o.ID] || role == roleListed && slices.ContainsFunc(o.parents, inVictim) {
		e.role = roleVictim
	}
	return e
}

func (r *stixReader) addTraffic(o *inputObject) {
	k := trafficRecord{reportMetadata: r.inheritedMetadata(o, 0), traffic: true, packet: o.Packet.AlertPacket}
	k.addPort(string(o.Port))
	k.sourcePort = parsePortOrZero(string(o.SourcePort))
	for _, p := range o.Protocols {
		k.addProtocol(string(p))
	}
	for i, id := range []looseString{o.From, o.To} {
		versions := r.current[id]
		if len(versions) == 0 && id != "" {
			r.noteUnreadablePart("traffic refers to %.80q, which is not in the file", id)
		}
		if len(versions) > 0 {
			e := r.endpointOfObservable(versions[0], []trafficRole{roleSource, roleTarget}[i])
			e.unmarked = o.lacksIDSFlag(o.From != "" && o.To != "")
			k.unknownMarking = k.unknownMarking || versions[0].unknown
			k.ends = append(k.ends, e)
		}
	}
	r.addTrafficRecord(k)
}

// readEmbeddedMISP reads a MISP object or attribute inside STIX. The converter omits a false
// to_ids.
func (r *stixReader) readEmbeddedMISP(o *inputObject) {
	g := mispAttributeSet{reportMetadata: r.inheritedMetadata(o, 0),
		object: &mispElement{Name: cmp.Or(o.MISPName, o.Name)}}
	r.addTrafficRecord(g.toTrafficRecord(r.trafficCollector, nil, func(yield func(*mispElement) bool) {
		for _, a := range r.decodeMISPElements("an attribute", slices.Concat(o.MISPAttributes, o.Attributes)) {
			if a.ToIDS = cmp.Or(a.ToIDS, "false"); !yield(a) {
				return
			}
		}
		if value, l := cmp.Or(o.MISPValue, o.Value), o.mispLabels(); value != "" {
			yield(&mispElement{Type: cmp.Or(o.MISPType, looseString(l.kind)), Value: value,
				ToIDS: cmp.Or(o.ToIDS, looseString(l.toIDS), "false"), Tags: o.labels})
		}
	}))
}
