package web

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
)

// Finding is a finding of package ready with a title in the reader's language. Nodes word the
// details in English, for technicians.
type Finding struct {
	ready.Finding
	Title string
}

// CSSClass returns the CSS class of a finding's badge.
func (f Finding) CSSClass() string { return severityClass(f.Severity) }

// Concerns names the first of the nodes, officers or parties that a finding is about.
func (f Finding) Concerns() string { return Shorten(strings.Join(f.About, " "), 60) }

// adviceForWorstFinding returns a sentence that tells an officer what to do about the worst
// readiness finding.
func adviceForWorstFinding(b *codebook.Book, list []Finding) string {
	switch {
	case slices.ContainsFunc(list, func(f Finding) bool { return f.Code == ready.NoLeader }):
		return b.Text("console.remedy-wait")
	case slices.ContainsFunc(list, func(f Finding) bool { return f.Severity == ready.Broken }):
		return b.Text("console.remedy-now")
	}
	return b.Text("console.remedy-later")
}

func severityClass(s ready.Severity) string {
	return cmp.Or(map[ready.Severity]string{"": "good", ready.Broken: "bad"}[s], "warn")
}
