package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// Promise: a script drafts an admission only if it says so, with the party's key, a day that is to
// come, and no other draft open.
func TestAdmissionIsChecked(t *testing.T) {
	a, b := setUp(t, false)
	c, d := impostor(t, "XC"), impostor(t, "XD")
	draft := filepath.Join(a, PublicDir, DraftFile)
	admit := func(code, day string, from ...string) Answers {
		return Answers{Admit: []string{code}, Advisers: []string{code}, ValidFrom: day, From: from}
	}
	for _, x := range []struct {
		name, dir        string
		given            Answers
		refused, drafted bool
	}{
		{"by a stranger", filepath.Dir(d), Answers{Admit: []string{"XC"}}, true, false},
		{"without the key", a, admit("XC", "", b), true, false},
		{"without --admit", a, from(c), false, false},
		{"from a past day", a, admit("XC", "2001-01-01", c), true, false},
		{"as an adviser", a, admit("XC", "", c), false, true},
		{"beside an open draft", a, Answers{Admit: []string{"XD"}, From: []string{d}}, true, true},
	} {
		_, err := runWithYes(t, x.dir, x.given)
		if drafted := must(exists(draft)); (err != nil) != x.refused || drafted != x.drafted {
			t.Fatalf("%s: %v; drafted: %t", x.name, err, drafted)
		}
	}
	if v := must(loadDraft(draft)).Convention; !v.IsAdviser("XC") || v.Member("XD") != nil {
		t.Errorf("the draft has %v", memberCodes(v.Parties))
	}
}

// Promise: people learn of the wrong file or a missing root key before they call each other, and a
// mistyped passphrase does not cost them another call.
func TestSlipsBeforeSigning(t *testing.T) {
	_, all := newWorld(t, 2)
	a, b := all[0], all[1]
	own := b.run()
	b.refuses(hotline.CodeDocument, own)
	b.refuses(hotline.CodeDocument, filepath.Join(b.dir, PublicDir))
	draft := a.run(own)

	keyless := b.twin()
	os.Remove(filepath.Join(keyless.dir, ceremony.RootKeyFile))
	if err := keyless.try(draft); err == nil || strings.Contains(keyless.screen, a.hash) {
		t.Errorf("without the root key: %v\n%s", err, keyless.screen)
	}
	b.typos = 3
	b.refuses("passphrase", draft)
	b.typos = 2
	b.run(draft)
}

// Promise: a late mail brings back no draft that was given up. Only the drafter's own, signed draft
// outdates another.
func TestWhichDraftsAreGivenUp(t *testing.T) {
	late := must(loadDraft(filepath.Join(impostor(t, "XA", impostor(t, "XB")), DraftFile))) // signed by XA
	hash := hashOf(late).String()
	newer := *late
	newer.Issued++
	for name, c := range map[string]struct {
		notes           notes
		ours            *ceremony.ConventionDraft
		drafter, sender hotline.Party
		want            bool
	}{
		"unknown":                 {},
		"replaced":                {notes: notes{GivenUp: []string{hash}}, want: true},
		"removed by its drafter":  {notes: notes{Drafter: "XC", SignedHash: hash}, want: true},
		"removed by a signer":     {notes: notes{Drafter: "XA", SignedHash: hash}},
		"older":                   {ours: &newer, drafter: "XA", sender: "XA", want: true},
		"as old":                  {ours: late, drafter: "XA", sender: "XA"},
		"older, of a rival":       {ours: &newer, drafter: "XA", sender: "XB"},
		"older than a mere claim": {ours: &newer, drafter: "XB", sender: "XB"},
	} {
		x := newWizard(&Ceremony{People: new(state)}).exchange
		x.party = "XC"
		x.notes = c.notes
		x.draft, x.drafter = c.ours, c.drafter
		if got := x.isGivenUp(&parcel.Parcel{Sender: parcel.Program{Party: c.sender}}, late); got != c.want {
			t.Errorf("%s: given up is %t", name, got)
		}
	}
}

// Promise: after an admission, only the new party is told how to start its nodes and desks.
func TestAdmissionRepeatsNoFirstSteps(t *testing.T) {
	a, b := setUp(t, false)
	c := filepath.Dir(impostor(t, "XC"))
	public := func(dir string) string { return filepath.Join(dir, PublicDir) }
	must(runWithYes(t, a, Answers{Admit: []string{"XC"}, From: []string{public(c)}}))
	must(runWithYes(t, b, from(public(a))))
	must(runWithYes(t, c, from(public(a))))
	next := must(runWithYes(t, a, Answers{From: []string{public(b), public(c)}})).Next
	if strings.Contains(next, "node start") || strings.Contains(next, "console FOLDER") {
		t.Errorf("the drafter is told:\n%s", next)
	}
	if next := must(runWithYes(t, c, from(public(a)))).Next; !strings.Contains(next, "node start") {
		t.Errorf("the new party is told:\n%s", next)
	}
}
