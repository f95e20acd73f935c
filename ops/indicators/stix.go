package indicators

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// stixObject holds the properties of all STIX objects that this package writes or reads.
type stixObject struct {
	Type           string                  `json:"type"`
	SpecVersion    string                  `json:"spec_version,omitempty"`
	ID             string                  `json:"id"`
	CreatedBy      string                  `json:"created_by_ref,omitempty"`
	Created        string                  `json:"created,omitempty"`
	Modified       string                  `json:"modified,omitempty"`
	Revoked        bool                    `json:"revoked,omitempty"`
	Confidence     int                     `json:"confidence,omitempty"`
	Name           string                  `json:"name,omitempty"`
	Description    string                  `json:"description,omitempty"`
	IdentityClass  string                  `json:"identity_class,omitempty"`
	IndicatorTypes []string                `json:"indicator_types,omitempty"`
	Pattern        string                  `json:"pattern,omitempty"`
	PatternType    string                  `json:"pattern_type,omitempty"`
	ValidFrom      string                  `json:"valid_from,omitempty"`
	ReportTypes    []string                `json:"report_types,omitempty"`
	Published      string                  `json:"published,omitempty"`
	Labels         []string                `json:"labels,omitempty"`
	Language       string                  `json:"lang,omitempty"`
	ObjectRefs     []string                `json:"object_refs,omitempty"`
	Markings       []string                `json:"object_marking_refs,omitempty"`
	Extensions     map[string]tlpExtension `json:"extensions,omitempty"`
	References     []stixReference         `json:"external_references,omitempty"`

	FirstObserved string `json:"first_observed,omitempty"`
	LastObserved  string `json:"last_observed,omitempty"`
	Observed      uint64 `json:"number_observed,omitempty"`
	Relationship  string `json:"relationship_type,omitempty"`
	SourceRef     string `json:"source_ref,omitempty"`
	TargetRef     string `json:"target_ref,omitempty"`

	stixObservable
}

// stixReference is a STIX external reference. It holds the ID of the ticket that the report's
// author keeps for the incident.
type stixReference struct {
	Source string `json:"source_name"`
	ID     string `json:"external_id"`
}

// tlpExtension is the extension that carries a TLP 2.0 label in a marking definition.
type tlpExtension struct {
	Type string `json:"extension_type"`
	TLP  string `json:"tlp_2_0"`
}

// stixBundle holds the objects of a report.
type stixBundle struct {
	Type    string       `json:"type"`
	ID      string       `json:"id"`
	Objects []stixObject `json:"objects"`
}

const (
	// stixOutranked is the lowest confidence that we export. It is not 0, which a tool may read as
	// no confidence given.
	stixOutranked = 1

	stixVersion = "2.1"
	stixTime    = "2006-01-02T15:04:05.000Z"
	// stixMarkedAt and stixExtension are the time and the extension of the marking definitions that
	// OASIS published for TLP 2.0.
	stixMarkedAt  = "2022-10-01T00:00:00.000Z"
	stixExtension = "extension-definition--60a3c5c5-0d10-413e-aab3-9e08dde9e88d"
)

// stixMarkings holds the ids of the STIX marking definitions that OASIS published for TLP 2.0.
var stixMarkings = map[hotline.TLP]string{
	hotline.TLPClear:       "marking-definition--94868c89-83c2-464b-929b-a1a8aa3c8487",
	hotline.TLPGreen:       "marking-definition--bab4a63c-aed9-4cf5-a766-dfca5abac2bb",
	hotline.TLPAmber:       "marking-definition--55d920b0-5e8b-4f79-9ee9-91f868d9b421",
	hotline.TLPAmberStrict: "marking-definition--939a9414-2ddd-4d32-a0cd-375ea402b003",
	hotline.TLPRed:         "marking-definition--e828b379-4e03-4974-9ac4-e53a884c97c1",
}

// encodeSTIX returns the report as a bundle.
func (r *Report) encodeSTIX() ([]byte, error) {
	id := r.objectUUID("bundle")
	if !r.Retracted.IsZero() {
		id = r.objectUUID("revoked bundle")
	}
	return marshalIndented(stixBundle{Type: "bundle", ID: "bundle--" + id,
		Objects: r.stixObjects(blockedPatterns(withDropped(r.Case)))})
}

// stixValues returns the values that get an indicator, and those that are only text.
func (r *Report) stixValues() []observable {
	values := append(r.observables(), r.servers()...)
	if r.exerciseLabel() == "" { // the observations have the sources of an exercise
		values = append(values, r.sources()...)
	}
	return r.withRest(values)
}

// blockedPatterns returns the patterns of all values that some reports block.
func blockedPatterns(reports []Report) map[string]bool {
	patterns := map[string]bool{}
	for _, r := range reports {
		for _, o := range r.stixValues() {
			patterns[o.pattern] = patterns[o.pattern] || r.blocks(o)
		}
	}
	return patterns
}

// stixObjects returns the author, the marking, an indicator for each value that STIX has a pattern
// for, the observations, and a report that refers to them and has all texts.
//
// standing holds the patterns that other statements still block. A revoked indicator with such a
// pattern gets the lowest confidence. OpenCTI merges indicators that have the same pattern, and
// ignores updates with a lower confidence, so the revocation cannot undo the valid block.
func (r *Report) stixObjects(standing map[string]bool) []stixObject {
	at := r.Time.UTC().Format(stixTime)
	author := stixObject{Type: "identity", SpecVersion: stixVersion,
		ID:      "identity--" + uuidFromName("hotline:party:"+r.Party),
		Created: stixMarkedAt, Modified: stixMarkedAt,
		Name: r.Party, IdentityClass: "organization"}
	marking := stixObject{Type: "marking-definition", SpecVersion: stixVersion, ID: stixMarkings[r.TLP],
		Created: stixMarkedAt, Name: r.TLP.String(),
		Extensions: map[string]tlpExtension{stixExtension: {"property-extension",
			strings.ToLower(strings.TrimPrefix(r.TLP.String(), "TLP:"))}}}
	own := func(kind, part string) stixObject {
		return stixObject{Type: kind, SpecVersion: stixVersion, ID: kind + "--" + r.objectUUID(part),
			CreatedBy: author.ID, Created: at,
			Modified: r.modifiedTime(time.Millisecond).UTC().Format(stixTime), Revoked: !r.Retracted.IsZero(),
			Markings: []string{marking.ID}}
	}
	report := own("report", "report")
	report.Name, report.Description, report.Language, report.Labels, report.Published = r.title(),
		r.description(), r.Language, r.Labels, at
	report.ReportTypes, report.ObjectRefs = []string{"indicator"}, []string{author.ID}
	if tag := r.incidentTaxonomyTag(); tag != "" {
		report.Labels = append(slices.Clip(report.Labels), tag)
	}
	if r.Ticket != "" {
		report.References = []stixReference{{r.Party, r.Ticket}}
	}
	objects := []stixObject{author, marking}
	for _, o := range r.stixValues() {
		// An exercise has no indicators, since many tools act on one whatever its labels say.
		if o.pattern == "" || r.exerciseLabel() != "" {
			report.Description = strings.TrimSpace(report.Description + "\n\nIndicator: " + o.value)
			continue
		}
		i := own("indicator", o.value)
		i.Name, i.Description, i.Pattern, i.PatternType, i.ValidFrom = o.value, r.remarkOn(o, o.remark), o.pattern, "stix", at
		i.IndicatorTypes = []string{"malicious-activity"}
		r.dropped.markSTIX(o.key(), &i)
		i.Revoked, i.Modified = r.revokes(o), max(i.Modified, r.targeted[o.row].UTC().Format(stixTime))
		if i.Revoked && standing[o.pattern] {
			i.Confidence = stixOutranked
		}
		if r.spares(o) { // an earlier release, or an earlier list, may have exported it as valid
			modified, _ := time.Parse(stixTime, i.Modified)
			i.Modified = modified.Add(time.Millisecond).Format(stixTime)
		}
		objects = append(objects, i)
		report.ObjectRefs = append(report.ObjectRefs, i.ID)
	}
	for _, row := range r.distinctRows() {
		for _, o := range r.trafficRowToSTIX(row, own) {
			if !slices.ContainsFunc(objects, func(x stixObject) bool { return x.ID == o.ID }) {
				objects, report.ObjectRefs = append(objects, o), append(report.ObjectRefs, o.ID)
			}
		}
	}
	return append(objects, report)
}

// marshalIndented returns v as indented JSON without HTML escaping, so that other parties' text is
// unchanged.
func marshalIndented(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(v)
	return b.Bytes(), err
}
