package audit_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ledger"
)

// wantForkProof audits exports and fails unless they show one fork of a party with a proof. It
// checks the proof file with only the convention's id.
func wantForkProof(t *testing.T, w *world, of hotline.Party, exports ...string) *audit.ForkProof {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "proofs")
	r, err := audit.Replay(context.Background(), exports, audit.Options{TempDir: t.TempDir(), Proofs: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	at := slices.IndexFunc(r.Observations, func(o audit.Observation) bool { return o.Code == audit.Fork && o.Party == of })
	if at < 0 || r.Observations[at].Proof == "" {
		t.Fatalf("no fork with a proof: %+v, not judged %q", r.Observations, r.NotJudged)
	}
	o := r.Observations[at]
	if all := text(t, r); !strings.Contains(all, "proof for others: "+o.Proof) {
		t.Error("the report does not name the file")
	}
	if list, err := os.ReadDir(dir); err != nil || len(list) != 1 {
		t.Errorf("%d files, %v", len(list), err)
	}
	p, err := audit.ReadForkProof(filepath.Join(dir, o.Proof), w.at(of).Convention.ID)
	if err != nil {
		t.Fatal(err)
	}
	if p.Party != of || p.Generation != 1 || !p.Pinned || p.Older.Size != o.Entry+1 {
		t.Errorf("%+v proves another thing than %+v", p, o)
	}
	if _, err := audit.ReadForkProof(filepath.Join(dir, o.Proof), hotline.ID{1}); err == nil || !strings.Contains(err.Error(), "convention") {
		t.Errorf("under another convention: %v", err)
	}
	var b bytes.Buffer
	if err := render.WriteForkProof(p, &b); err != nil || !strings.Contains(b.String(), "cannot be heads of one append-only log") {
		t.Errorf("%s, %v", &b, err)
	}
	return p
}

// Promise: the receiver's tender proves to every reader that a sender which shows another statement
// has forked its log. A pair export suffices on either side.
func TestTenderProvesAForkToAnybody(t *testing.T) {
	t.Parallel()
	honest, _ := shortStory(t, "one")
	for _, more := range []int{0, 1, 6} {
		other := newWorld(t, terms(), "XA", "XB")
		a := other.at("XA")
		a.submit(a.Text(other.now, "XB", "two"))
		for range more {
			a.submit(a.Detection(other.now))
		}
		full := a.export()
		p := wantForkProof(t, honest, "XA", full, honest.at("XB").export())
		if p.Older.Size+uint64(more) != p.Newer.Size || p.Older.Form != "tender" && more > 0 {
			t.Errorf("%+v", p)
		}
		wantForkProof(t, honest, "XA", pairOf(t, full, "XB"), honest.at("XB").pair("XA"))
	}
}

// Promise: a receipt proves to every reader that a receiver whose log lacks the receipted statement
// has forked its log.
func TestReceiptProvesAForkToAnybody(t *testing.T) {
	t.Parallel()
	honest, _ := shortStory(t, "one")
	other := newWorld(t, terms(), "XA", "XB")
	b := other.at("XB")
	other.pass(minute)
	for range 3 {
		b.submit(b.Detection(other.now))
	}
	if p := wantForkProof(t, honest, "XB", b.export(), honest.at("XA").export()); p.Older.Form != "receipt" || p.Older.Statement == "" {
		t.Errorf("%+v", p)
	}
}

// Promise: checkpoints prove to every reader a log that was rewritten after a witness had recorded
// its checkpoint, and two different exports of one log.
func TestCheckpointsProveAForkToAnybody(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, c := w.at("XA"), w.at("XC")
	w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	c.witness("XA", a.checkpoint(a.entries))
	last := len(a.entries) - 1
	rewritten := append(slices.Clone(a.entries[:last]), editEntry(t, a.entries[last], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 }))
	long := append(slices.Clone(rewritten), a.forge(rewritten, a.Detection(w.now).Raw)[len(rewritten)])
	wantForkProof(t, w, "XA", a.exportOf(rewritten), c.export())
	if p := wantForkProof(t, w, "XA", a.exportOf(long), c.export()); p.Older.Form != "checkpoint" || p.Newer.Size != p.Older.Size+1 {
		t.Errorf("%+v", p)
	}
	wantForkProof(t, w, "XA", a.exportOf(long), a.export())
	wantForkProof(t, w, "XA", a.export(), pairOf(t, a.exportOf(long), "XB"))
}

// Promise: a proof holds if two log keys signed the two heads, the second key from a later
// directory.
func TestForkIsProvenAcrossAChangeOfKeys(t *testing.T) {
	t.Parallel()
	honest, _ := shortStory(t, "one")
	other := newWorld(t, terms(), "XA", "XB")
	a := other.at("XA")
	a.submit(a.Text(other.now, "XB", "two"))
	page := a.Page(2)
	page.Log = a.Key(page.Log.Algorithm(), "second log").Public()
	a.do(&ledger.Command{Type: ledger.Document, Document: a.SignDirectory(page)})
	a.Log = a.Key(page.Log.Algorithm(), "second log")
	p := wantForkProof(t, honest, "XA", a.export(), honest.at("XB").export())
	if p.Older.Directory != 1 || p.Newer.Directory != 2 || p.Older.Key == p.Newer.Key {
		t.Errorf("%+v", p)
	}
}

// Promise: a fork under a retired key stays a fork. The report says that it rests on that key, and
// whether another party held the signature before the key was retired.
func TestForkUnderARetiredKeySaysSo(t *testing.T) {
	t.Parallel()
	holder, _ := shortStory(t, "one")
	other := newWorld(t, terms(), "XA", "XB")
	a := other.at("XA")
	a.submit(a.Text(other.now, "XB", "two"))
	underOldKey := a.export()
	page := a.Page(2)
	page.Log = a.Key(page.Log.Algorithm(), "second log").Public()
	a.do(&ledger.Command{Type: ledger.Document, Document: a.SignDirectory(page)})
	a.Log = a.Key(page.Log.Algorithm(), "second log")
	fork := func(opt audit.Options, exports ...string) string {
		t.Helper()
		opt.TempDir = t.TempDir()
		r, err := audit.Replay(t.Context(), exports, opt)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		at := slices.IndexFunc(r.Observations, func(o audit.Observation) bool { return o.Code == audit.Fork })
		if at < 0 {
			t.Fatalf("no fork: %+v", r.Observations)
		}
		return r.Observations[at].Text
	}
	proofs, held := t.TempDir(), holder.at("XB").export()
	if said := fork(audit.Options{Proofs: proofs}, underOldKey, held); strings.Contains(said, "retired") {
		t.Errorf("under the key in force: %s", said)
	}
	wantText(t, fork(audit.Options{}, a.export(), held), "rests on a retired key", "directory 2 of XA", "XB held it in entry")
	files, _ := filepath.Glob(filepath.Join(proofs, "*"))
	wantText(t, fork(audit.Options{Forks: files}, a.export()), "rests on a retired key", "could have made it later")
}

// Promise: honest logs give no proof file, and without Options.Proofs no audit does.
func TestHonestLogsLeaveNoProof(t *testing.T) {
	t.Parallel()
	w, _ := shortStory(t, "one")
	dir := filepath.Join(t.TempDir(), "proofs")
	r, err := audit.Replay(context.Background(), []string{w.at("XA").export(), w.at("XB").export()}, audit.Options{TempDir: t.TempDir(), Proofs: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if list, err := os.ReadDir(dir); err != nil || len(list) != 0 || r.ExitCode() != audit.ExitClean {
		t.Errorf("%v, %v, %+v", list, err, r.Observations)
	}
}

// Promise: a file without a valid proof is refused with its name and the reason.
func TestReadForkProofRefuses(t *testing.T) {
	t.Parallel()
	w, _ := shortStory(t, "one")
	a := w.at("XA")
	conventions, pages := []*hotline.SignedConvention{a.Convention}, []*hotline.SignedDirectory{a.Directory(1)}
	var tree tlog.Frontier
	tree.Append(tlog.LeafHash(a.entries[0]))
	head := hotline.SignedHead{Note: a.checkpoint(a.entries[:1])}
	raw, err := hotline.MakeForkProof(conventions, pages, head, hotline.SignedHead{Note: a.checkpoint(a.entries[1:2])}, nil)
	if err != nil {
		t.Fatal(err)
	}
	same := bytes.ReplaceAll(raw, a.checkpoint(a.entries[1:2]), head.Note)
	for name, b := range map[string][]byte{"empty": nil, "text": []byte("no proof"), "same head twice": same, "cut": raw[:len(raw)-1]} {
		file := filepath.Join(t.TempDir(), "file.proof")
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := audit.ReadForkProof(file, hotline.ID{}); err == nil || !strings.Contains(err.Error(), "file.proof proves nothing: ") {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing")} {
		if _, err := audit.ReadForkProof(name, hotline.ID{}); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Promise: the proof of a fork counts if it lies beside the exports, and goes into no dossier. A file
// that proves nothing is named, and stops no audit.
func TestProofBesideTheExportsIsReported(t *testing.T) {
	t.Parallel()
	w, a, _, c := newTrio(t, terms())
	q, inbox := a.askToStop("XB"), t.TempDir()
	other := c.exportOf(c.forge(c.entries, c.Detection(w.now+1).Raw))
	c.submit(c.Detection(w.now))
	r, err := audit.Replay(t.Context(), []string{other, c.export()}, audit.Options{TempDir: t.TempDir(), Proofs: inbox})
	if err != nil || r.Close() != nil || os.CopyFS(filepath.Join(inbox, "XA"), os.DirFS(a.export())) != nil ||
		os.WriteFile(filepath.Join(inbox, "empty.proof"), nil, 0o600) != nil {
		t.Fatal(err)
	}
	found, err := export.Gather(t.Context(), []string{inbox}, t.TempDir())
	if err != nil || len(found.Forks) != 1 || len(found.Skipped) != 1 || len(found.Refused) != 1 {
		t.Fatalf("%+v, %v", found, err)
	}
	opt := audit.Options{TempDir: t.TempDir(), Forks: slices.Repeat(found.Forks, 2)}
	if r, err = audit.Replay(t.Context(), found.Dirs, opt); err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	wantFound(t, r, "fork@XC")
	wantText(t, conclusionOf(t, r), "broken rule or proof concerning XC.",
		"XC: "+codebook.Open(codebook.English).Word("observation", string(audit.Fork)))
	if sum, err := dossier.Write(t.Context(), filepath.Join(t.TempDir(), "dossier"), *q.InCase(), found.Dirs, nil, opt); err != nil ||
		sum.Exit != audit.ExitClean {
		t.Errorf("the dossier: %+v, %v", sum, err)
	}
	stranger := newWorld(t, terms(), "XA", "XC").at("XA").export()
	for _, paths := range [][]string{{stranger, found.Forks[0]}, {found.Forks[0]}} {
		if _, err := export.Gather(t.Context(), paths, t.TempDir()); !errors.Is(err, export.ErrUnusable) {
			t.Errorf("a proof under another convention, or without an export: %v", err)
		}
	}
}

// Promise: a dossier gives no all-clear for a party whose fork its maker can prove, although it
// does not take the proof. That survives its check, and leaves its exit code as it is.
func TestDossierGivesNoAllClearAfterAKnownFork(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	q, proofs := a.askToStop("XB"), t.TempDir()
	b.replyWith(q, hotline.ResultDone)
	a.confirm(q, hotline.TrafficEnded)
	other := b.exportOf(b.forge(b.entries, b.Detection(w.now+1).Raw))
	b.submit(b.Detection(w.now))
	r, err := audit.Replay(t.Context(), []string{other, b.export()}, audit.Options{TempDir: t.TempDir(), Proofs: proofs})
	if err != nil || r.Close() != nil {
		t.Fatal(err)
	}
	forks, _ := filepath.Glob(filepath.Join(proofs, "*.proof")) // the pattern is well-formed
	for _, known := range [][]string{nil, forks} {
		out, opt := filepath.Join(t.TempDir(), "dossier"), audit.Options{TempDir: t.TempDir(), Forks: known}
		sum, err := dossier.Write(t.Context(), out, *q.InCase(), []string{a.export(), b.export()}, nil, opt)
		if err != nil || sum.Exit != audit.ExitClean {
			t.Fatalf("%+v, %v", sum, err)
		}
		if checked, err := dossier.Check(t.Context(), out, audit.Options{TempDir: t.TempDir()}); err != nil || *checked != *sum {
			t.Errorf("%+v, %v", checked, err)
		}
		exports, _, err := export.ExpandDossiers([]string{out})
		if err != nil {
			t.Fatal(err)
		}
		conduct := conductIn(t, audited(t, exports...), audit.Selection{})
		if got := findingsOf(conduct, "XB"); conduct.AllClear != (known == nil) || (got == "fork-left-out:1") == (known == nil) {
			t.Errorf("%d proofs: all-clear %t with %q", len(known), conduct.AllClear, got)
		}
		page := string(mustRead(t, out, sum.Page))
		if strings.Contains(page, codebook.Open(codebook.English).Text("audit.kept")) != (known == nil) {
			t.Errorf("%d proofs: the all-clear of the page is wrong", len(known))
		}
	}
}
