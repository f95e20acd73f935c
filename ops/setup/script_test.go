package setup

import (
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/quick"
)

// refusesScript expects setup --yes to fail with code, and to leave the public folder as it was.
func refusesScript(t *testing.T, dir string, code hotline.Code, from ...string) {
	t.Helper()
	public := os.DirFS(filepath.Join(dir, PublicDir))
	before := filesOf(public)
	if _, err := runWithYes(t, dir, Answers{From: from}); err == nil || fault.Explain(err).Code != string(code) {
		t.Errorf("a script got %v, want %s", err, code)
	} else if !maps.Equal(before, filesOf(public)) {
		t.Error("a script has kept something of what it refused")
	}
}

// refusesAll expects the same refusal for people and for a script.
func (s *state) refusesAll(code hotline.Code, from ...string) {
	s.t.Helper()
	refusesScript(s.t, s.twin().dir, code, from...)
	s.refuses(code, from...)
}

// Promise: the root key signs nothing for a script that it refuses to sign for people.
func TestScriptIsRefusedAsPeopleAre(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 3)
	a, b, c := all[0], all[1], all[2]
	keysA, keysB := a.run(), b.run()
	c.run()

	a.refusesAll(hotline.CodeDocument, keysA)
	a.refusesAll(hotline.CodeMalformed, keysB, t.TempDir())

	w.post = nil
	draft := a.run(keysB)
	c.refusesAll(hotline.CodeDocument, draft) // it leaves out the reader
	w.deliver()
	w.checkAgreed(1, all[:2])

	before := opened(t, a.dir).docs.Convention()
	now := hotline.Time(time.Now().UnixMilli())
	seizure := ceremony.Proposal{Parties: []ceremony.PartyRoot{{Party: "XB", Root: c.root().Signing}}}
	seizure.Begin(before, now)
	file := filepath.Join(t.TempDir(), DraftFile)
	if err := must(ceremony.DraftConvention(must(seizure.Version(before)), before, nil, now)).Save(file, ceremony.WriteDraft); err != nil {
		t.Fatal(err)
	}
	b.refusesAll(hotline.CodeDocument, file)
}

// Promise: a script's draft has every party of its inbox, like that of people.
func TestScriptReadsTheWholeInbox(t *testing.T) {
	a := filepath.Dir(impostor(t, "XA"))
	inbox := writeFiles(t, t.TempDir(), map[string]string{
		"XB.pub": filesOf(os.DirFS(impostor(t, "XB")))["XB.pub"],
		"XC.zip": string(zipOf(filesOf(os.DirFS(impostor(t, "XC"))))),
	})
	must(runWithYes(t, a, from(inbox)))
	if parties := must(loadDraft(filepath.Join(a, PublicDir, DraftFile))).Convention.Parties; len(parties) != 3 {
		t.Errorf("the draft has %v", memberCodes(parties))
	}
}
