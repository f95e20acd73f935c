package audit_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/hotlinetest"
)

// setRota puts a ladder with a rota in force, and returns the end of the rota.
func (p *peer) setRota() hotline.Time {
	l := p.Watches(1, p.w.now/minute*minute)
	p.submit(p.By(p.Ladder(p.w.now, 1).Header, l, "A1"))
	return l.Until
}

// Promise: even a dossier with the rota holds no ladder of a party without a part in the case, and
// says whose rota it does hold. Exports of every kind say until when they show one.
func TestDossierHoldsNoRotaOfAnOutsider(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	until := a.setRota()
	c.setRota()
	q := a.askToStop("XB")
	c.stops(a)
	out, sum := dossierWithRotaOf(t, *q.InCase(), w.exports())
	if sum.Exports != 2 || sum.LeftOut != "XC-1" || sum.Rotas != "XA" || sum.RotasUntil != audit.FormatDay(until) {
		t.Errorf("%+v", sum)
	}
	if manifest := string(mustRead(t, out, export.FileManifest)); strings.Contains(manifest, "XC") {
		t.Errorf("the dossier has a file of XC:\n%s", manifest)
	}
	wantText(t, string(mustRead(t, out, "README.txt")), "rota of XA until "+audit.FormatDay(until))
	if checked, err := dossier.Check(t.Context(), out, audit.Options{}); err != nil || checked.Reworded != "" {
		t.Errorf("%+v, %v", checked, err)
	}
	for dir, want := range map[string]hotline.Time{a.export(): until, a.pair("XB"): until,
		caseOf(t, a.export(), q): until, b.export(): 0} {
		x, err := export.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer x.Close()
		if got, err := x.RotaUntil(); got != want || err != nil {
			t.Errorf("%s shows a rota until %d, want %d: %v", dir, got, want, err)
		}
	}
}

// Promise: a dossier keeps an outsider's export if a broken rule shows only there, and no other.
func TestDossierKeepsTheOutsiderThatProvesSomething(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	q := a.askToStop("XB")
	c.setRota()
	forged := c.exportOf(append(c.entries, c.entries[len(c.entries)-1]))
	w.pass(minute)
	given := []string{a.export(), b.export(), forged}
	if _, sum := dossierOf(t, *q.InCase(), given); sum.LeftOut != "XC-1" || sum.BrokenLeftOut != "XC" {
		t.Errorf("the repeated ladder goes with the rota, and the maker is not told: %+v", sum)
	}
	out, sum := dossierWithRotaOf(t, *q.InCase(), given)
	if sum.Exit != audit.ExitProtocol || sum.LeftOut != "" || sum.Rotas != "XC" {
		t.Errorf("%+v", sum)
	}
	if checked, err := dossier.Check(t.Context(), out, audit.Options{}); err != nil || *checked != *sum {
		t.Errorf("%+v, %v", checked, err)
	}
}

// Promise: a check leaves no export out, so a dossier of an earlier release passes with an
// outsider's export in it.
func TestCheckTakesADossierWithAnOutsider(t *testing.T) {
	t.Parallel()
	w, a, _, c := newTrio(t, terms())
	q := a.askToStop("XB")
	out, _ := dossierOf(t, *q.InCase(), w.exports())
	outsider, err := export.Open(c.export())
	if err != nil {
		t.Fatal(err)
	}
	defer outsider.Close()
	if err := outsider.WriteCaseExport(filepath.Join(out, "exports", "XC-1"), *q.InCase()); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(out)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	manifest, err := export.BuildManifest(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := root.WriteFile(export.FileManifest, manifest, 0o600); err != nil {
		t.Fatal(err)
	}
	if checked, err := dossier.Check(t.Context(), out, audit.Options{}); err != nil || checked.Exports != 3 {
		t.Errorf("%+v, %v", checked, err)
	}
}

// watchStory returns an alert that XB acknowledges late. XB has a rota, pages its officers, and
// hands the desk over. XA has the program's own ladder.
func watchStory(t *testing.T) (w *world, alert *hotline.Statement) {
	w = newWorld(t, terms(), "XA", "XB")
	w.wakes = true
	a, b := w.at("XA"), w.at("XB")
	b.setRota()
	alert = w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	a.send(alert, "XB")
	w.pass(45 * minute)
	b.tick()
	a.tick()
	b.send(sentOf(t, b, hotline.KindEscalation), "XA")
	b.acknowledge(alert)
	b.submit(b.By(b.Header(hotline.KindHandover, w.now), &hotline.Note{Text: "Quiet."}, "L1", "L2"))
	b.submit(b.Text(w.now, "XA", "Seen.", hotlinetest.In(*alert.InCase())))
	return w, alert
}

func dossierWithRotaOf(t *testing.T, id hotline.CaseID, dirs []string) (string, *dossier.Dossier) {
	t.Helper()
	out := filepath.Join(t.TempDir(), "dossier")
	sum, err := dossier.Write(t.Context(), out, id, dirs, nil, audit.Options{TempDir: t.TempDir(), WithRota: true})
	if err != nil {
		t.Fatal(err)
	}
	return out, sum
}

// entriesOfWatch counts the entries of an export that tell who is on watch, and those of deadlines.
func entriesOfWatch(t *testing.T, dir string) (watch, deadlines int) {
	t.Helper()
	x, err := export.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer x.Close()
	err = x.Reader.Each(func(l export.Leaf) error {
		e, content, _ := hotline.DecodeEntry(l.Raw)
		switch c := content.(type) {
		case *hotline.Due:
			if c.Overdue {
				deadlines++
			} else {
				watch++
			}
		case *hotline.Page:
			watch++
		case *hotline.Sent:
			if e.Scope.Case == nil {
				watch++
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return watch, deadlines
}

// Promise: a dossier holds no ladder, rung, page or handover of a party with a rota, and says what
// it could therefore not check. Its verdicts are those of the dossier with the rota.
func TestDossierShowsNoRota(t *testing.T) {
	t.Parallel()
	w, alert := watchStory(t)
	out, sum := dossierOf(t, *alert.InCase(), w.exports())
	full, fullSum := dossierWithRotaOf(t, *alert.InCase(), w.exports())
	if sum.WithoutRota != "XB" || sum.Rotas != "" || sum.BrokenLeftOut != "" || sum.Exit != audit.ExitTerms ||
		fullSum.WithoutRota != "" || fullSum.Rotas != "XB" || fullSum.Exit != audit.ExitTerms {
		t.Errorf("%+v\nwith the rota: %+v", sum, fullSum)
	}
	if watch, deadlines := entriesOfWatch(t, filepath.Join(out, "exports/XB-1")); watch != 0 || deadlines != 1 {
		t.Errorf("%d entries tell of the watch, and %d of missed deadlines", watch, deadlines)
	}
	if watch, _ := entriesOfWatch(t, filepath.Join(full, "exports/XB-1")); watch < 5 {
		t.Errorf("with the rota only %d entries tell of the watch", watch)
	}
	for _, name := range []string{export.FileVerdicts, "exports/XA-1/case.bundle"} {
		if got, want := mustRead(t, out, name), mustRead(t, full, name); !bytes.Equal(got, want) {
			t.Errorf("%s differs from that with the rota:\n%s\n%s", name, got, want)
		}
	}

	if woken := strings.Fields(sum.Woken); !slices.Contains(woken, "XB-A1") || fullSum.Woken != "" {
		t.Errorf("the maker learns that the passed deadline shows %q", woken)
	}

	// XB-L2 and XB-A1 are on the ladder, and sign nothing in the case.
	for _, name := range []string{"REPORT.en.html", "chronology.txt", export.FileChronology, "observations.txt"} {
		if text := string(mustRead(t, out, name)); strings.Contains(text, "XB-L2") || strings.Contains(text, "XB-A1") {
			t.Errorf("%s names an officer who only stood on the ladder", name)
		}
	}
	wantText(t, string(mustRead(t, out, "README.txt")), "The rota of XB is left out")
	wantText(t, string(mustRead(t, out, "REPORT.en.html")), "woke the right officers", "so it was not checked")

	for dir, want := range map[string]*dossier.Dossier{out: sum, full: fullSum} {
		if checked, err := dossier.Check(t.Context(), dir, audit.Options{}); err != nil || *checked != *want {
			t.Errorf("%+v, %v", checked, err)
		}
	}
}

// Promise: leaving the rota out hides no missed deadline. A rule that was broken in a hidden entry
// is named to the maker.
func TestDossierWithoutRotaHidesNoLapse(t *testing.T) {
	t.Parallel()
	w, alert := watchStory(t)
	b := w.at("XB")
	forge := func(isTarget func(*hotline.Due) bool, change func(*hotline.Due)) []string {
		entries := slices.Clone(b.entries)
		for i, raw := range entries {
			e, content, _ := hotline.DecodeEntry(raw)
			if due, ok := content.(*hotline.Due); ok && isTarget(due) {
				change(due)
				entries[i], _ = hotline.EncodeEntry(e.Type, e.Time, e.Salt, e.Scope, e.Cause, due)
			}
		}
		return []string{b.exportOf(entries)}
	}

	disguised := forge(func(d *hotline.Due) bool { return d.Overdue },
		func(d *hotline.Due) { d.Overdue, d.Permille = false, 999 })
	out, _ := dossierOf(t, *alert.InCase(), disguised)
	found := observationCodes(audited(t, filepath.Join(out, "exports/XB-1")))
	if !slices.Contains(found, "deadline-omitted@XB") {
		t.Errorf("a deadline that poses as a rung: observed %v", found)
	}

	wrongOfficer := forge(func(d *hotline.Due) bool { return d.Permille == 300 },
		func(d *hotline.Due) { d.Targets = []string{"XB-O1"} })
	if _, sum := dossierOf(t, *alert.InCase(), wrongOfficer); sum.BrokenLeftOut != "XB" {
		t.Errorf("a rung that woke the wrong officer: %+v", sum)
	}
}

// Promise: an export whose head is changed to or from the format without the rota is refused, and
// so accuses nobody.
func TestExportCannotPoseAsTheOtherFormat(t *testing.T) {
	t.Parallel()
	w, alert := watchStory(t)
	out, _ := dossierOf(t, *alert.InCase(), w.exports())
	relabelled := filepath.Join(out, "exports/XB-1")
	head := bytes.Replace(mustRead(t, relabelled, export.FileHead), []byte(`"format": 2`), []byte(`"format": 1`), 1)
	if err := export.WriteFile(relabelled, export.FileHead, head); err != nil {
		t.Fatal(err)
	}

	x, err := export.Open(caseOf(t, w.at("XB").export(), alert))
	if err != nil {
		t.Fatal(err)
	}
	defer x.Close()
	withRungs, h := filepath.Join(t.TempDir(), "case"), x.Head
	h.Format = 2
	if err := export.WriteFilteredExport(x, withRungs, h, export.CaseFilter(*alert.InCase())); err != nil {
		t.Fatal(err)
	}

	for _, dir := range []string{relabelled, withRungs} {
		if _, err := audit.Replay(t.Context(), []string{dir}, audit.Options{}); !errors.Is(err, export.ErrUnusable) {
			t.Errorf("%s: %v", dir, err)
		}
	}
}
