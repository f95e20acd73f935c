package console

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
)

// finding is a finding of package ready with a title in the reader's language. Nodes word the
// details in English, for technicians.
type finding struct {
	ready.Finding
	Title string
}

// CSSClass returns the CSS class of a finding's badge.
func (f finding) CSSClass() string { return severityClass(f.Severity) }

// adviceForWorstFinding returns a sentence that tells an officer what to do about the worst
// readiness finding.
func adviceForWorstFinding(b *codebook.Book, list []finding) string {
	switch {
	case slices.ContainsFunc(list, func(f finding) bool { return f.Code == ready.NoLeader }):
		return b.Text("console.remedy-wait")
	case slices.ContainsFunc(list, func(f finding) bool { return f.Severity == ready.Broken }):
		return b.Text("console.remedy-now")
	}
	return b.Text("console.remedy-later")
}

func severityClass(s ready.Severity) string {
	return cmp.Or(map[ready.Severity]string{"": "good", ready.Broken: "bad"}[s], "warn")
}

// findings returns the readiness findings of a group, the worst first. Until the readiness report
// is fetched, it makes them from the alarm sentences of the status.
func (p *cachedStatus) findings() (list []ready.Finding) {
	v := p.Status
	if len(v.Alarms) > 0 {
		list = slices.Clone(p.Findings)
	}
	if len(list) == 0 {
		for _, text := range v.Alarms {
			list = append(list, ready.Alarm.Finding(text))
		}
	}
	if v.Leader == "" && !slices.ContainsFunc(list, func(f ready.Finding) bool { return f.Code == ready.NoLeader }) {
		list = slices.Insert(list, 0, ready.NoLeader.Finding("the group has no leader"))
	}
	return list
}
