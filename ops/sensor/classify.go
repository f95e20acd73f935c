package sensor

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// A hit holds its classification in notes, because older nodes of a group refuse a new field.
const (
	incidentNote = "reported incident type: "
	severityNote = "reported severity: "
)

// severities lists each severity's note flag and word, the highest first. Suricata's severities 1
// to 3 are indexes into this list.
var severities = []struct {
	flag noteFlags
	word string
}{{noteCritical, "critical"}, {noteHigh, "high"}, {noteMedium, "medium"}, {noteLow, "low"}}

// severityFlagByName returns the note flag for a severity that a feed names, or 0.
func severityFlagByName(name string) noteFlags {
	for _, s := range severities {
		if strings.EqualFold(name, s.word) {
			return s.flag
		}
	}
	return 0
}

// severityFlagFromJSON returns the note flag for the member alert.severity. An unusable value gives
// none: it is no reason to lose the alert.
func severityFlagFromJSON(severity *jsonMember) noteFlags {
	var r memberReader
	n := int(r.uintValue(severity, 255))
	if r.err != nil || n == 0 {
		return 0
	}
	return severities[min(n, len(severities)-1)].flag
}

// addSeverityNote notes the highest severity among the rules of a hit, if there is room.
func addSeverityNote(h *hotline.Hit, notes noteFlags) {
	for _, s := range severities {
		if notes&s.flag != 0 && len(h.Notes) < hotline.MaxHitNotes-3 {
			// A hit has at most MaxHitNotes notes. The condition leaves three of them for the
			// observed traffic.
			h.Notes = append(h.Notes, severityNote+s.word)
			return
		}
	}
}

// hitNotesFromInquiry returns hit notes with an inquiry's incident type and severity, which
// Classify reads back.
func hitNotesFromInquiry(q *hotline.Inquiry) (notes []string) {
	if q.Incident != 0 {
		notes = append(notes, incidentNote+hotline.FactCodes["incident"][q.Incident-1])
	}
	if q.Severity != 0 {
		notes = append(notes, severityNote+hotline.FactCodes["severity"][q.Severity-1])
	}
	return notes
}

// Classify returns the incident type and the severity that the source of a hit states, as words of
// hotline.FactCodes. Each is "" if the source states none, or if its events disagree on the type.
func Classify(h *hotline.Hit) (incident, severity string) {
	noted := func(prefix, group string) string {
		for _, word := range hotline.FactCodes[group] {
			if slices.Contains(h.Notes, prefix+word) {
				return word
			}
		}
		return ""
	}
	incident, severity = noted(incidentNote, "incident"), noted(severityNote, "severity")
	if !slices.Contains([]string{SourceIntelMQ, SourceShadowserver, SourceZeek, SourceXARF}, h.Source) {
		return incident, severity
	}
	for _, signature := range h.Signatures {
		if strings.HasPrefix(signature, "TLP:") {
			_, signature, _ = strings.Cut(signature, " ")
		}
		word, _, _ := strings.Cut(signature, ":")
		if !slices.Contains(hotline.FactCodes["incident"], word) || incident != "" && word != incident {
			return "", severity
		}
		incident = word
	}
	return incident, severity
}
