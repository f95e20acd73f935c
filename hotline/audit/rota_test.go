package audit_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
)

// setRota puts a ladder with a rota in force, and returns the end of the rota.
func (p *peer) setRota() hotline.Time {
	l := p.Watches(1, p.w.now/minute*minute)
	p.submit(p.By(p.Ladder(p.w.now, 1).Header, l, "A1"))
	return l.Until
}

// Promise: a dossier holds no ladder of a party without a part in the case, and says whose rota it
// does hold. Exports of every kind say until when they show one.
func TestDossierHoldsNoRotaOfAnOutsider(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	until := a.setRota()
	c.setRota()
	q := a.askToStop("XB")
	c.stops(a)
	out, sum := dossierOf(t, *q.InCase(), w.exports())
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
		if got, err := export.RotaUntil(dir); got != want || err != nil {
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
	out, sum := dossierOf(t, *q.InCase(), []string{a.export(), b.export(), forged})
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
