package archive

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline/ready"
)

// checkReadiness checks a party without nodes, which has only its documents and its archive.
func (a *archive) checkReadiness() *ready.Report {
	report := ready.Check(a.docs.Facts(a.Party, a.Now()))
	if n := len(a.damaged); n > 0 {
		f := ready.BadDocument.Finding(fmt.Sprintf("%d files of the archive are damaged; the first is %s",
			n, a.damaged[0]))
		f.Fix = "bring them back from a copy"
		after := slices.IndexFunc(report.Findings, func(f ready.Finding) bool { return f.Severity != ready.Broken })
		if after < 0 {
			after = len(report.Findings)
		}
		report.Ready, report.Findings = false, slices.Insert(report.Findings, after, f)
	}
	return &report
}
