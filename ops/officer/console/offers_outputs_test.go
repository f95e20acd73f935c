package console

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
)

// checkOutputs compares the audit and the exports of a play's case with its desks and its notes.
func (p *play) checkOutputs() {
	p.checkAudit()
	for _, a := range p.notes {
		blocked := p.blockedAt(a.victim)
		if theirs := p.blockedAt(a.other); len(p.notes) == 1 && !slices.Equal(blocked, theirs) {
			p.Errorf("%s blocks %q, and %s %q", a.victim, blocked, a.other, theirs)
		}
		if !a.unsure {
			p.wantAll("the export of "+a.victim, strings.Join(blocked, " "), a.sources)
		}
		if slices.ContainsFunc(blocked, func(v string) bool { return v == a.wrong || strings.HasPrefix(v, "203.0.113.") }) {
			p.Errorf("%s blocks its own address, or one that was taken back: %q", a.victim, blocked)
		}
	}
}

// blockedAt returns what a state's exports of the case would block if it were no exercise.
func (p *play) blockedAt(state string) []string {
	l := p.desks[state].liaison
	reports, err := l.session().Reader().CaseReports(p.Context(), p.id)
	l.must(err)
	for i := range reports {
		reports[i].Labels = slices.DeleteFunc(reports[i].Labels, func(label string) bool { return label == "status:exercise" })
	}
	want := blockedByExport(p, indicators.CSV, p.id, reports)
	for _, format := range []string{indicators.STIX, indicators.MISP} {
		if got := blockedByExport(p, format, p.id, reports); !slices.Equal(got, want) {
			p.Errorf("%s: %s blocks %q, and CSV %q", state, format, got, want)
		}
	}
	return want
}

// checkAudit compares the auditor's counts with the case at a desk, without its bodies.
func (p *play) checkAudit() {
	state := p.notes[0].other
	l := p.desks[state].liaison
	f, err := l.session().Reader().FileOfCase(p.Context(), p.id)
	l.must(err)
	var sealed []casefile.Statement
	for _, st := range f.Statements {
		x := *st
		x.Body, x.Phrase, x.Read = nil, 0, false
		sealed = append(sealed, x)
	}
	want, got := map[string]uint64{}, map[string]uint64{}
	for _, a := range casefile.New(p.id, sealed).Attacks() {
		if code, open := openFindings[a.Says]; open && a.Stop != nil {
			want[code]++
		}
		for _, c := range a.Changes {
			if c.Kind == casefile.ChangeAsked {
				want["requests"]++
			}
		}
	}
	var replies []*desk.Reply
	auditor := openIdleConsole(p.T, p.network, slices.Index(p.states, state), "U1").session()
	l.must(auditor.Client.Stream(p.Context(), &desk.Request{Export: &desk.ExportRequest{}}, func(r *desk.Reply) error {
		replies = append(replies, r)
		return nil
	}))
	report, err := auditExport(p, replies).Selected(audit.Selection{Case: p.id.Key()})
	l.must(err)
	s, err := tally.NewStatistics(report)
	l.must(err)
	for _, party := range s.Conduct.Parties {
		for _, x := range slices.Concat(party.Findings, party.AttackFindings) {
			if slices.Contains(slices.Collect(maps.Values(openFindings)), string(x.Code)) {
				got[string(x.Code)] += x.Count
			}
		}
	}
	if s.Requests != nil {
		for _, row := range s.Requests.Counts {
			if row.Request == "stop" {
				got["requests"] += row.Count
			}
		}
	}
	if !maps.Equal(got, want) {
		p.Errorf("the audit counts %v, and the desk %v", got, want)
	}
}

// openFindings gives the auditor's finding for a request to stop, by the victim's last word.
var openFindings = map[hotline.Confirmation]string{0: "end-unconfirmed", hotline.TrafficContinues: "traffic-continues"}

// auditExport audits the log in a node's replies to a request for its export.
func auditExport(t testing.TB, replies []*desk.Reply) *audit.Report {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	log, err := tlog.Open(filepath.Join(t.TempDir(), "log"))
	must(err)
	defer log.Close()
	for _, r := range replies {
		must(log.Append(r.Export.Entries...))
	}
	dir, last := filepath.Join(t.TempDir(), "export"), replies[len(replies)-1].Export
	must(export.WriteFullExport(dir, log, last.Checkpoint, last.Cosigned))
	r, err := audit.Replay(t.Context(), []string{dir}, audit.Options{TempDir: t.TempDir()})
	must(err)
	t.Cleanup(func() { must(r.Close()) })
	return r
}

// blockedByExport returns the values that a tool blocks after it has read a case, sorted.
func blockedByExport(t testing.TB, format string, id hotline.CaseID, reports []indicators.Report) (values []string) {
	type attributes struct {
		Attribute []struct {
			Value string
			IDS   bool `json:"to_ids"`
		}
	}
	var file struct {
		Objects []struct {
			Type, Name string
			Revoked    bool
		}
		Event struct {
			attributes
			Object []attributes
		}
	}
	var lines [][]string
	data, err := indicators.WriteCase(format, id.Key(), reports)
	if err == nil && format == indicators.CSV {
		lines, err = csv.NewReader(bytes.NewReader(data)).ReadAll()
	} else if err == nil {
		err = json.Unmarshal(data, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines[min(1, len(lines)):] {
		values = append(values, strings.Fields(line[slices.Index(lines[0], "block")])...)
	}
	for _, o := range file.Objects {
		if o.Type == "indicator" && !o.Revoked {
			values = append(values, o.Name)
		}
	}
	for _, o := range append(file.Event.Object, file.Event.attributes) {
		for _, a := range o.Attribute {
			if a.IDS {
				values = append(values, a.Value)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(values)))
}
