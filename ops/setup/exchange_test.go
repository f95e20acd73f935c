package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/quick"
)

// beginTwo runs setup once for each of two parties that know nothing of each other.
func beginTwo(t *testing.T) (a, b string, first *Result) {
	t.Helper()
	a, b = filepath.Join(t.TempDir(), "XA"), filepath.Join(t.TempDir(), "XB")
	run(t, b, Answers{Party: "XB", Nodes: []string{"192.0.2.2"}}, false)
	return a, b, run(t, a, Answers{Party: "XA", Nodes: []string{"192.0.2.1"}}, false)
}

func from(dir string) Answers { return Answers{From: []string{dir}, NoStart: true} }

// Promise: before any party can draft the convention, setup says that only one may.
func TestSetupSaysWhoDrafts(t *testing.T) {
	_, _, r := beginTwo(t)
	if !strings.Contains(r.Next, "Only one party drafts") {
		t.Errorf("setup goes on with %q", r.Next)
	}
}

// Promise: if both parties have drafted the convention, setup tells exactly one of them to remove
// its draft, and they then reach one convention. If both did, each would finish the other's draft.
func TestBothPartiesDraft(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, b, _ := beginTwo(t)
	stick := t.TempDir()
	if err := os.CopyFS(stick, os.DirFS(filepath.Join(a, PublicDir))); err != nil {
		t.Fatal(err)
	}
	run(t, a, from(b), false)
	run(t, b, from(stick), false)

	other := map[string]string{a: b, b: a}
	var removers []string
	for dir := range other {
		c := Ceremony{Dir: dir, Given: from(other[dir]), People: &fakePeople{t: t}, Now: time.Now,
			Cost: keys.TestnetCost()}
		_, err := c.Run(t.Context())
		if hotline.CodeOf(err) != hotline.CodeDocument {
			t.Fatalf("two drafts: %v", err)
		}
		if strings.Contains(err.Error(), "rm "+strict.Shell(filepath.Join(dir, PublicDir, DraftFile))) {
			removers = append(removers, dir)
		}
	}
	if len(removers) != 1 {
		t.Fatalf("told to remove their draft: %q", removers)
	}
	remover, keeper := removers[0], other[removers[0]]
	if err := os.Remove(filepath.Join(remover, PublicDir, DraftFile)); err != nil {
		t.Fatal(err)
	}
	run(t, remover, from(keeper), false)
	for _, r := range []*Result{run(t, keeper, from(remover), false), run(t, remover, from(keeper), false)} {
		if r.Waits != "" {
			t.Errorf("%s still waits: %s", r.Party, r.Waits)
		}
	}
}

// Promise: the party that finishes first is told to hand over its folder once more, since the other
// lacks its directory. The party that finishes last is not.
func TestLastWordsNameTheFolderThatIsStillNeeded(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, b, _ := beginTwo(t)
	run(t, b, from(a), false)
	run(t, a, from(b), false)
	if r := run(t, b, from(a), false); !strings.Contains(r.Next, ".zip to XA") {
		t.Errorf("XA lacks the directory of XB, but XB goes on with %q", r.Next)
	}
	if r := run(t, a, from(b), false); strings.Contains(r.Next, ".zip") {
		t.Errorf("XB has the directory of XA, but XA goes on with %q", r.Next)
	}
}

// Promise: if a party's keys come after the signed draft, a script stops, and its advice brings that
// party in.
func TestScriptStopsForALateParty(t *testing.T) {
	a, b, _ := beginTwo(t)
	late := impostor(t, "XC")
	must(runWithYes(t, a, from(b)))
	refusesScript(t, a, fault.CodeStopped, late)

	draft := filepath.Join(a, PublicDir, DraftFile)
	if err := os.Remove(draft); err != nil {
		t.Fatal(err)
	}
	must(runWithYes(t, a, from(late)))
	if must(loadDraft(draft)).Convention.Member("XC") == nil {
		t.Error("the new draft still leaves XC out")
	}
}

// Promise: a script that polls a folder signs nothing with keys that it has put aside in there. It
// fails if it cannot tell which keys count.
func TestScriptTakesNoKeysFromDeepInAFolder(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, b := filepath.Dir(impostor(t, "XA")), impostor(t, "XB")
	folder := filesOf(os.DirFS(b))
	archive := string(zipOf(folder))
	in := func(dirs ...string) map[string]string {
		files := map[string]string{}
		for _, dir := range dirs {
			for name, content := range folder {
				files[filepath.Join(dir, name)] = content
			}
		}
		return files
	}
	besideDamage, besideDeep := in("XB"), in("XB")
	besideDamage["XC.zip"] = archive[:len(archive)/2]
	third := filesOf(os.DirFS(impostor(t, "XC")))
	thirdArchive := string(zipOf(third))
	besideDeep["old/XC.zip"] = thirdArchive
	sent := string(zipOf(filesOf(os.DirFS(filepath.Join(a, PublicDir)))))
	// rejectedAnd adds the files of XC, unpacked in the subfolder "rejected".
	rejectedAnd := func(files map[string]string) map[string]string {
		for name, content := range third {
			files[filepath.Join("rejected", name)] = content
		}
		return files
	}
	for name, c := range map[string]struct {
		files  map[string]string
		drafts bool
	}{
		"in an archive":            {map[string]string{"XB.zip": archive}, true},
		"in a subfolder":           {in("XB"), true},
		"in a party's folder":      {in("XB/public", "XB/send/copy"), true},
		"put aside":                {in("rejected/XB"), false},
		"an archive put aside":     {map[string]string{"rejected/XB.zip": archive}, false},
		"beside a damaged archive": {besideDamage, false},
		"beside a deep party":      {besideDeep, false},

		"an archive under its code":    {map[string]string{"XB/XB-keys.zip": archive}, true},
		"under another party's code":   {map[string]string{"XC/XB-keys.zip": archive}, false},
		"under its code, put aside":    {map[string]string{"rejected/XB/XB-keys.zip": archive}, false},
		"put aside under its code":     {map[string]string{"XB/rejected/XB-keys.zip": archive}, false},
		"beside our own mail":          {map[string]string{"XB.zip": archive, "sent/XA-keys.zip": sent}, true},
		"sorted, with our own mail":    {map[string]string{"XB/XB.zip": archive, "sent/2027/XA.zip": sent}, true},
		"sorted, beside a deep party":  {map[string]string{"XB/XB.zip": archive, "rejected/XC.zip": thirdArchive}, false},
		"sorted, beside unpacked keys": {rejectedAnd(map[string]string{"XB/XB.zip": archive}), false},
		"our mail and unpacked keys":   {rejectedAnd(map[string]string{"sent/XA.zip": sent}), false},
	} {
		ours, inbox := t.TempDir(), t.TempDir()
		if err := os.CopyFS(ours, os.DirFS(a)); err != nil {
			t.Fatal(err)
		}
		writeFiles(t, inbox, c.files)
		_, err := runWithYes(t, ours, from(inbox))
		if drafts := must(exists(filepath.Join(ours, PublicDir, DraftFile))); (err == nil) != c.drafts || drafts != c.drafts {
			t.Errorf("%s: drafted: %t, %v", name, drafts, err)
		}
	}
}

// Promise: a script takes no complete convention but the one that it has signed last.
func TestScriptRefusesASecondSignedConvention(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	a, b := filepath.Dir(impostor(t, "XA")), filepath.Dir(impostor(t, "XB"))
	twinOf := func(dir string) string { return (&state{world: &world{t: t}, dir: dir}).twin().dir }
	otherA, otherB := twinOf(a), twinOf(b)
	must(runWithYes(t, otherB, Answers{From: []string{a}, Name: "Agreed"}))
	gaveUp := twinOf(otherB)
	must(runWithYes(t, otherA, from(otherB)))

	if err := os.Remove(filepath.Join(gaveUp, PublicDir, DraftFile)); err != nil {
		t.Fatal(err)
	}
	must(runWithYes(t, gaveUp, from(a)))
	_, err := runWithYes(t, gaveUp, from(otherA))
	if err == nil || fault.Explain(err).Code != string(hotline.CodeConvention) {
		t.Errorf("a convention that was given up: %v", err)
	}
	must(runWithYes(t, b, from(a)))
	refusesScript(t, b, hotline.CodeConvention, otherA)
}
