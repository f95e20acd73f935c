package audit_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

func conclusionOf(t *testing.T, r *audit.Report) string {
	t.Helper()
	var text strings.Builder
	if err := render.WriteConclusion(r, &text, codebook.English); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// Promise: the all-clear is dated, and the report says where each export ends. It tells of a longer
// log as soon as another export holds a signed head of it.
func TestOldExportIsDated(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	old := a.export()
	wantText(t, conclusionOf(t, audited(t, old, b.export(), c.export())),
		"no broken rule. The entries end at 2026-01-02 00:00:00 (UTC); nothing later was audited.\n")
	w.pass(10 * minute)
	a.submit(a.Detection(w.now))
	b.witness("XA", a.checkpoint(a.entries))
	text := conclusionOf(t, audited(t, old, b.export(), c.export()))
	wantText(t, text, "end between 2026-01-02 00:00:00 and 2026-01-02 00:10:00 (UTC)",
		"The export of XA ends at 2026-01-02 00:00:00", "The export of XB ends at 2026-01-02 00:10:00", "its log is longer")
	if text = conclusionOf(t, audited(t, old, a.export(), b.export(), c.export())); strings.Contains(text, "is longer") {
		t.Errorf("the newest export is called old:\n%s", text)
	}
	wantText(t, conclusionOf(t, audited(t, old, a.pair("XB"), b.export(), c.export())),
		"The export of XA ends at 2026-01-02 00:00:00")
}

// Promise: the all-clear of partial exports says on its own line what they leave out. The result
// for one case misses only the logs of its parties.
func TestAllClearOfPartialExportsSaysSo(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	alert := a.say(a.warn("XC", w.now))
	c.acknowledge(alert)
	r := audited(t, caseOf(t, a.export(), alert), caseOf(t, c.export(), alert))
	var figures strings.Builder
	stats, err := tally.NewStatistics(r)
	if err != nil || render.WriteStatistics(stats, &figures, render.TextOptions{}) != nil {
		t.Fatal(err)
	}
	for _, text := range []string{conclusionOf(t, r), figures.String(), strings.ReplaceAll(pageOf(t, r), "</strong>", "")} {
		wantText(t, text, "no broken rule. The exports show only one case, "+
			"so this result says nothing about any other. The entries end at 2026-01-02")
		if strings.Contains(text, "No log of XB") {
			t.Errorf("the log of a party without a part in the case is missed:\n%s", text)
		}
	}
	wantText(t, conclusionOf(t, audited(t, caseOf(t, a.export(), alert))), "A log is missing", "No log of XC was given.")
	view, err := audited(t, caseOf(t, a.export(), alert), b.export(), c.export()).Selected(audit.Selection{Case: alert.InCase().Key()})
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, conclusionOf(t, view), "no broken rule. A log is missing, old or incomplete.", "Only a part of the log of XA was given.")
}

// Promise: the report mentions all that the auditor gave, also an observer's export and the key of
// a witness that has signed nothing.
func TestReportMentionsObserverAndUnmatchedKey(t *testing.T) {
	t.Parallel()
	w := newObserved(t, terms(), []hotline.Party{"XO"}, "XA", "XB", "XO")
	key, err := tlog.ParseCosigner("witness.example.org+173386f4+BDtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdop")
	r, err2 := audit.Replay(t.Context(), []string{w.at("XA").export(), w.at("XB").export(), w.at("XO").export()},
		audit.Options{TempDir: t.TempDir(), Witnesses: []tlog.Cosigner{key}})
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	wantText(t, conclusionOf(t, r), "The export of XO ends at", "XO is an observer.",
		"The key given for the witness witness.example.org matches no signature")
}

// Promise: where two logs differ, the headline names the case.
func TestDifferingLogsNameTheirCase(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	alert := a.say(a.warn("XB", w.now))
	inTime := b.submit(b.Acknowledgement(w.now, alert))
	w.pass(hotline.Time(a.Convention.Terms.Acknowledge.At(alert.Header.Precedence)) + minute)
	b.send(inTime, "XA")
	wantText(t, conclusionOf(t, audited(t, a.export(), b.export(), c.export())),
		"both can be honest. See "+alert.InCase().String()+".")
}

// Promise: an old export stays old whatever else its party gives, unless a newer export shows all
// that the old one would. The party's own newer export is proof enough.
func TestFurtherExportsNeverHideAnOldOne(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	first := a.say(a.warn("XB", w.now))
	b.acknowledge(first)
	old, oldOthers := a.export(), []string{b.export(), c.export()}
	w.pass(minute)
	second := a.say(a.warn("XC", w.now))
	c.acknowledge(second)
	recent, recentOthers := a.export(), []string{b.export(), c.export()}
	const oldWhole, oldPair, newWhole, newPair, newCase = 1, 2, 4, 8, 16
	exports := []string{old, pairOf(t, old, "XB"), recent, pairOf(t, recent, "XB"), caseOf(t, recent, second)}
	for set := 1; set < 1<<len(exports); set++ {
		dirs := slices.Clone(recentOthers)
		for i, dir := range exports {
			if set&(1<<i) != 0 {
				dirs = append(dirs, dir)
			}
		}
		want := set&newWhole == 0 && (set&oldWhole != 0 || set&(oldPair|newPair) == oldPair)
		got, err := tally.NewConduct(audited(t, dirs...))
		if err != nil {
			t.Fatal(err)
		}
		if found := findingsOf(got, "XA"); strings.Contains(found, "stale-export") != want ||
			got.AllClear != (set&newWhole != 0) {
			t.Errorf("exports %05b: all-clear %t with %q", set, got.AllClear, found)
		}
	}
	wantText(t, conclusionOf(t, audited(t, append(oldOthers, old, caseOf(t, recent, second))...)),
		"! The export of XA ends before", "its log is longer", "end between 2026-01-02 00:00:00 and 2026-01-02 00:01:00",
		"The part of the log of XA that was given ends at 2026-01-02 00:01:00")
}

// Promise: the result for a case is dated by the parties of that case, and that for a period in
// which nothing happened says so.
func TestSelectedResultSaysWhatItCovers(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	began := w.now
	w.pass(minute)
	alert := a.say(a.warn("XB", w.now))
	b.acknowledge(alert)
	r := audited(t, a.export(), b.export(), c.export())
	for s, want := range map[audit.Selection]string{
		{Case: alert.InCase().Key()}: "no broken rule. The entries end at 2026-01-02 00:01:00",
		{Until: began - oneDay}:      ".\nThe exports show no event in the chosen period.",
		{From: w.now + oneDay}:       ".\nThe exports show no event in the chosen period.",
		{Until: w.now + oneDay}:      "no broken rule. The entries end",
	} {
		view, err := r.Selected(s)
		if err != nil {
			t.Fatal(err)
		}
		wantText(t, conclusionOf(t, view), want)
	}
}
