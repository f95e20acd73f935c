package audit_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// disclosureOf writes the disclosed body of a sealed statement and returns the file's path.
func (p *peer) disclosureOf(st *hotline.Statement) string {
	p.w.t.Helper()
	blind, body, err := st.OpenSealed(p.Sealing)
	if err != nil {
		p.w.t.Fatal(err)
	}
	name := filepath.Join(p.w.t.TempDir(), "shown.json")
	if err := os.WriteFile(name, export.Disclose(st.Raw, blind[:], body).Encode(), 0o600); err != nil {
		p.w.t.Fatal(err)
	}
	return name
}

// dossierOf writes the dossier of a case.
func dossierOf(t testing.TB, id hotline.CaseID, dirs []string, disclosed ...string) (string, *dossier.Dossier) {
	t.Helper()
	out := filepath.Join(t.TempDir(), "dossier")
	sum, err := dossier.Write(context.Background(), out, id, dirs, disclosed, audit.Options{TempDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	return out, sum
}

// disclosedCase returns a case of two parties with lapses, its exports, a disclosed body, and the
// alert with this body.
func disclosedCase(t testing.TB) (id hotline.CaseID, dirs []string, shown string, alert *hotline.Statement) {
	w := lateStory(t)
	a, b := w.at("XA"), w.at("XB")
	alert = sentOf(t, a, hotline.KindProgress)
	return *alert.InCase(), []string{a.export(), b.export()}, b.disclosureOf(alert), alert
}

// Promise: a dossier holds its promised parts, lists the bodies that stay sealed, and passes its
// own check. Every reader who makes it again gets the same bytes, from the exports in any order or
// from the dossier's own exports.
func TestDossierIsWholeAndTheSame(t *testing.T) {
	t.Parallel()
	id, dirs, shown, st := disclosedCase(t)
	out, sum := dossierOf(t, id, dirs, shown)
	if sum.Disclosed != 1 || sum.Sealed == 0 || sum.Entries < 10 || sum.Exports != 2 || sum.Exit != audit.ExitTerms {
		t.Errorf("%+v", sum)
	}
	want := []string{"REPORT.en.html", "README.txt", "MANIFEST", "bodies.txt", "chronology.txt", "chronology.json",
		"verdicts.txt", "verdicts.json", "observations.txt",
		"exports/XA-1/case.bundle", "exports/XB-1/case.bundle", "bodies/" + st.ID.String() + ".json", "bodies/" + st.ID.String() + ".txt"}
	for _, name := range want {
		if _, err := os.Stat(filepath.Join(out, name)); err != nil {
			t.Error(err)
		}
	}
	for name, words := range map[string]string{"bodies.txt": "sealed, not disclosed",
		"REPORT.en.html": "No change", "chronology.txt": "provable: ", "verdicts.txt": "ratify alert",
		"observations.txt": "ratify-overdue", "bodies/" + st.ID.String() + ".txt": "No change", "README.txt": id.Key()} {
		if b := mustRead(t, out, name); !bytes.Contains(b, []byte(words)) || bytes.Contains(b, []byte(os.TempDir())) {
			t.Errorf("%s does not say %q, or says where it was made:\n%s", name, words, b)
		}
	}
	for _, inputs := range [][]string{{dirs[1], dirs[0]}, {filepath.Join(out, "exports/XB-1"), dirs[0], dirs[1]}} {
		again, _ := dossierOf(t, id, inputs, shown)
		if !bytes.Equal(mustRead(t, again, export.FileManifest), mustRead(t, out, export.FileManifest)) {
			t.Errorf("made of %v it differs", inputs)
		}
	}
	checked, err := dossier.Check(context.Background(), out, audit.Options{TempDir: t.TempDir()})
	if err != nil || *checked != *sum {
		t.Errorf("%+v, %v; want %+v", checked, err, sum)
	}
	if _, err := dossier.Check(context.Background(), out, audit.Options{TempDir: t.TempDir(), Convention: hotline.ID{1}}); !errors.Is(err,
		export.ErrUnusable) {
		t.Errorf("under another convention: %v", err)
	}
}

// Promise: writing a dossier reports progress from the first pass over the exports, and can be
// cancelled there.
func TestDossierTellsProgressAndStops(t *testing.T) {
	t.Parallel()
	id, dirs, _, _ := disclosedCase(t)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	calls := 0
	opt := audit.Options{TempDir: t.TempDir(), Progress: func(done, total uint64) {
		if calls++; done == total {
			stop()
		}
	}}
	out := filepath.Join(t.TempDir(), "dossier")
	if _, err := dossier.Write(ctx, out, id, dirs, nil, opt); !errors.Is(err, context.Canceled) || calls == 0 {
		t.Errorf("%d calls, %v", calls, err)
	}
	calls = 0
	if _, err := dossier.Write(ctx, out, id, dirs, nil, opt); !errors.Is(err, context.Canceled) || calls != 0 {
		t.Errorf("after the end of its context it read on: %d calls, %v", calls, err)
	}
	if _, err := os.Stat(out); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a stopped dossier leaves a directory: %v", err)
	}
}

// Promise: each entry of the case has a proof that every reader can check, under a checkpoint that
// the log signed, cosigned if a cosigned one covers the entry.
func TestDossierProvesEachEntry(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a := w.at("XA")
	alert := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	cosigned := a.cosignedBy(len(a.entries), "XC")
	covered := uint64(len(a.entries))
	a.send(alert, "XB")
	out, sum := dossierOf(t, *alert.InCase(), []string{addCosigned(t, a.export(), cosigned), w.at("XB").export()})
	logs := map[string]*peer{"XA-1": a, "XB-1": w.at("XB")}
	found := 0
	for name, p := range logs {
		list, err := filepath.Glob(filepath.Join(out, "proofs", name, "*.tlog-proof"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range list {
			found++
			proof, err := tlog.ParseProof(mustRead(t, "", file))
			if err != nil {
				t.Fatal(err)
			}
			raw := mustRead(t, "", strings.TrimSuffix(file, ".tlog-proof")+".entry")
			c, err := proof.Verify(tlog.LeafHash(raw), tlog.Origin(string(p.Code), 1), p.Log.Public())
			if err != nil || !bytes.Equal(raw, p.entries[proof.Index]) {
				t.Errorf("%s: %v", file, err)
			}
			if name == "XA-1" && (c.Size == covered) != (proof.Index < covered) {
				t.Errorf("entry %d is proven at size %d, and %d are cosigned", proof.Index, c.Size, covered)
			}
		}
	}
	if found != sum.Entries || found < 6 {
		t.Errorf("%d proofs of %d entries", found, sum.Entries)
	}
}

// Promise: a dossier written under a relative name in the current directory has the same bytes as
// one written elsewhere.
func TestDossierUnderAPlainName(t *testing.T) {
	w := lateStory(t)
	a := w.at("XA")
	id := *sentOf(t, a, hotline.KindProgress).InCase()
	last := len(a.entries) - 1
	rewritten := append(slices.Clone(a.entries[:last]), editEntry(t, a.entries[last], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 }))
	dirs := []string{a.export(), a.exportOf(rewritten), w.at("XB").export()}
	elsewhere, _ := dossierOf(t, id, dirs)
	t.Chdir(t.TempDir())
	if _, err := dossier.Write(context.Background(), "plain", id, dirs, nil, audit.Options{TempDir: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(mustRead(t, "plain", "observations.txt"), mustRead(t, elsewhere, "observations.txt")) {
		t.Errorf("it differs:\n%s", mustRead(t, "plain", "observations.txt"))
	}
	if _, err := dossier.Check(context.Background(), "plain", audit.Options{TempDir: t.TempDir()}); err != nil {
		t.Error(err)
	}
}

// Promise: a dossier from a pair export hides the entries that the pair export hides. Several
// exports of one log stay apart in the dossier.
func TestDossierOfPartialExports(t *testing.T) {
	t.Parallel()
	w := threePartyStory(t)
	a := w.at("XA")
	id := a.cases()[0]
	full := a.export()
	out, sum := dossierOf(t, id, []string{pairOf(t, full, "XC"), pairOf(t, full, "XB"), w.at("XB").export()})
	if sum.Exports != 3 || sum.Exit == audit.ExitProtocol {
		t.Errorf("%+v", sum)
	}
	for name, with := range map[string]string{"XA-1": "XB", "XA-1-2": "XC"} {
		if !bytes.Contains(mustRead(t, out, "exports/"+name+"/"+export.FileHead), []byte(`"with": "`+with+`"`)) {
			t.Errorf("exports/%s is not what is shown to %s", name, with)
		}
	}
	if _, err := dossier.Check(context.Background(), out, audit.Options{TempDir: t.TempDir()}); err != nil {
		t.Error(err)
	}
}

// Promise: a disclosed body that does not fit its statement, or belongs to another case, is refused
// with its file name, and no files remain.
func TestDossierRefusesBodies(t *testing.T) {
	t.Parallel()
	id, dirs, shown, st := disclosedCase(t)
	d, _, _, err := export.ReadDisclosure(shown)
	if err != nil {
		t.Fatal(err)
	}
	other := newWorld(t, terms(), "XA", "XB").at("XA")
	foreign := other.disclosureOf(other.submit(other.Detection(other.w.now)))
	write := func(b []byte) string {
		name := filepath.Join(t.TempDir(), "bad.json")
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	altered := append(slices.Clone(d.Body[:len(d.Body)-1]), d.Body[len(d.Body)-1]^1)
	parent := t.TempDir()
	for what, name := range map[string]string{
		"another body":          write(export.Disclose(st.Raw, d.Blind, altered).Encode()),
		"another blind":         write(export.Disclose(st.Raw, make([]byte, 32), d.Body).Encode()),
		"a short blind":         write(export.Disclose(st.Raw, d.Blind[:31], d.Body).Encode()),
		"no statement":          write(export.Disclose([]byte{1}, d.Blind, d.Body).Encode()),
		"no file of this form":  write([]byte(`{"format": 1, "more": 2}`)),
		"a file of another log": foreign,
		"no file":               filepath.Join(parent, "none.json"),
	} {
		_, err := dossier.Write(context.Background(), filepath.Join(parent, "out"), id, dirs, []string{name}, audit.Options{TempDir: t.TempDir()})
		if !errors.Is(err, export.ErrUnusable) || !strings.Contains(err.Error(), filepath.Base(name)) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if left, _ := os.ReadDir(parent); len(left) != 0 {
		t.Errorf("left behind: %v", left)
	}
}

// rewriteManifest rewrites the manifest to match a changed dossier.
func rewriteManifest(t *testing.T, dir string) {
	t.Helper()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	b, err := export.BuildManifest(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, export.FileManifest), b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// Promise: the check finds every change to any file of a dossier. If the manifest was changed too,
// other facts are refused, and other wording is reported.
func TestChangedDossierIsFound(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	id, dirs, shown, _ := disclosedCase(t)
	good, _ := dossierOf(t, id, dirs, shown)
	check := func(what, dir string) {
		t.Helper()
		tmp := t.TempDir()
		if _, err := dossier.Check(context.Background(), dir, audit.Options{TempDir: tmp}); !errors.Is(err, export.ErrUnusable) {
			t.Errorf("%s: %v", what, err)
		}
		if left, _ := os.ReadDir(tmp); len(left) != 0 {
			t.Errorf("%s leaves temporary files: %v", what, left)
		}
	}
	kinds := map[string]bool{} // the slow half changes only one file per directory and extension
	err := fs.WalkDir(os.DirFS(good), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		dir := copyDir(t, good)
		flip(t, filepath.Join(dir, name), 30)
		check(name, dir)
		kind := filepath.Dir(name) + filepath.Ext(name)
		if filepath.Dir(name) != "." && kinds[kind] || name == export.FileManifest {
			return nil
		}
		kinds[kind] = true
		rewriteManifest(t, dir)
		if filepath.Dir(name) != "." || filepath.Ext(name) == ".json" {
			check(name+" with a manifest that fits", dir)
		} else if sum, err := dossier.Check(context.Background(), dir, audit.Options{TempDir: t.TempDir()}); err != nil || sum.Reworded != name {
			t.Errorf("%s in other words: %+v, %v", name, sum, err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for what, change := range map[string]func(dir string) error{
		"a file more":    func(dir string) error { return os.WriteFile(filepath.Join(dir, "bodies", "more.txt"), nil, 0o600) },
		"a file less":    func(dir string) error { return os.Remove(filepath.Join(dir, "verdicts.txt")) },
		"an export less": func(dir string) error { return os.RemoveAll(filepath.Join(dir, "exports", "XB-1")) },
		"no exports":     func(dir string) error { return os.RemoveAll(filepath.Join(dir, "exports")) },
		"a link": func(dir string) error {
			return errors.Join(os.Remove(filepath.Join(dir, "verdicts.txt")), os.Symlink("bodies.txt", filepath.Join(dir, "verdicts.txt")))
		},
	} {
		dir := copyDir(t, good)
		if err := change(dir); err != nil {
			t.Fatal(err)
		}
		check(what, dir)
		if what != "a link" {
			rewriteManifest(t, dir)
			check(what+" with a manifest that fits", dir)
		}
	}
	check("no dossier", t.TempDir())
}

// Promise: the commands in README.txt for the manifest and the other verifier work, given the id.
func TestDossierReadmeWorks(t *testing.T) {
	t.Parallel()
	id, dirs, shown, _ := disclosedCase(t)
	out, _ := dossierOf(t, id, dirs, shown)
	checkReadme(t, out, 3)
}

// Promise: README.txt is in the dossier's language and says where to get the convention's id. No
// command in a dossier holds that id, which would make its check prove nothing.
func TestDossierDoesNotVouchForItself(t *testing.T) {
	t.Parallel()
	id, dirs, _, _ := disclosedCase(t)
	for _, l := range []codebook.Language{codebook.French, codebook.Chinese} {
		out := filepath.Join(t.TempDir(), "dossier")
		sum, err := dossier.Write(t.Context(), out, id, dirs, nil, audit.Options{Language: l})
		if err != nil {
			t.Fatal(err)
		}
		readme := strings.Join(strings.Fields(string(mustRead(t, out, "README.txt"))), " ")
		wantText(t, readme, codebook.Open(l).Text("audit.id-source"), "--convention ID")
		if strings.Contains(readme, sum.Convention) || strings.Contains(readme, "dossier.file") ||
			strings.Contains(string(mustRead(t, out, sum.Page)), "--convention "+sum.Convention) {
			t.Errorf("%s: the dossier gives its own id, or lacks a text:\n%s", l, readme)
		}
	}
}

// checkReadme runs the commands of a dossier's README.txt for the manifest and the other verifier.
func checkReadme(t *testing.T, out string, want int) {
	t.Helper()
	verifier(t)
	sources, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	heads, _ := filepath.Glob(filepath.Join(out, "exports", "*"))
	head, err := export.ParseHead(mustRead(t, heads[0], export.FileHead))
	if err != nil {
		t.Fatal(err)
	}
	ran, id := 0, head.Convention
	for line := range strings.Lines(string(mustRead(t, out, "README.txt"))) {
		line = strings.TrimSpace(line)
		if !strings.HasPrefix(line, "sha256sum ") && !strings.HasPrefix(line, "node ") {
			continue
		}
		ran++
		cmd := exec.CommandContext(t.Context(), "sh", "-c", strings.Replace(line, "--convention ID", "--convention "+id, 1))
		cmd.Dir, cmd.Env = out, append(os.Environ(), "HOTLINE="+sources)
		text, err := cmd.CombinedOutput()
		if code := cmd.ProcessState.ExitCode(); code != audit.ExitClean && code != audit.ExitTerms {
			t.Errorf("%s: %v\n%s", line, err, text)
		}
	}
	if ran != want {
		t.Errorf("%d commands were run, want %d", ran, want)
	}
}

// Promise: a dossier with two histories of one log shows both, proves the fork, and passes its
// check.
func TestDossierOfAFork(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	alert := w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	a.send(alert, "XB")
	last := len(a.entries) - 1
	other := append(slices.Clone(a.entries[:last]), editEntry(t, a.entries[last], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 }))
	out, sum := dossierOf(t, *alert.InCase(), []string{a.export(), a.exportOf(other), w.at("XB").export()})
	if sum.Exit != audit.ExitProtocol || sum.Exports != 3 {
		t.Errorf("%+v", sum)
	}
	if proofs, err := filepath.Glob(filepath.Join(out, export.DirForks, "*")); err != nil || len(proofs) == 0 {
		t.Errorf("no proof of the fork: %v", err)
	}
	if b := mustRead(t, out, "observations.txt"); !bytes.Contains(b, []byte("exports/XA-1-2")) {
		t.Errorf("the two histories are not named:\n%s", b)
	}
	if checked, err := dossier.Check(context.Background(), out, audit.Options{TempDir: t.TempDir()}); err != nil || *checked != *sum {
		t.Errorf("%+v, %v", checked, err)
	}
}

// Promise: a dossier with the wording of another program version passes its check, which names
// the file as not verified. A changed fact, or changed words of a statement, do not pass.
func TestStoredDossierOutlivesItsWording(t *testing.T) {
	t.Parallel()
	id, dirs, shown, st := disclosedCase(t)
	good, _ := dossierOf(t, id, dirs, shown)
	for _, c := range []struct {
		name, old, new string
		facts          bool
	}{
		{"bodies/" + st.ID.String() + ".txt", "No change", "We did it", true},
		{"REPORT.en.html", "No change", "We did it", false},
		{"README.txt", "One case", "A single case", false},
		{"verdicts.txt", "ratify alert", "confirm alert", false},
		{export.FileChronology, "adopts a detection", "takes up a detection", false},
		{export.FileVerdicts, `"text":"ratify alert`, `"text":"confirm alert`, false},
		{export.FileVerdicts, `"overdue":true`, `"overdue":false`, true},
		{export.FileVerdicts, `"overdue":true,`, ``, true},
		{export.FileChronology, `"type":"overdue"`, `"type":"due"`, true},
	} {
		dir := copyDir(t, good)
		text := mustRead(t, dir, c.name)
		if !bytes.Contains(text, []byte(c.old)) {
			t.Errorf("%s does not hold %s", c.name, c.old)
		}
		if err := os.WriteFile(filepath.Join(dir, c.name), bytes.Replace(text, []byte(c.old), []byte(c.new), 1), 0o600); err != nil {
			t.Fatal(err)
		}
		rewriteManifest(t, dir)
		sum, err := dossier.Check(context.Background(), dir, audit.Options{TempDir: t.TempDir()})
		if (err != nil) != c.facts || err == nil && sum.Reworded != c.name {
			t.Errorf("%s with %q for %q: %+v, %v", c.name, c.new, c.old, sum, err)
		}
	}
}

// Promise: a dossier shows the facts of an automatic alert, the officer who signed them, and that
// no officer released the alert. This holds even if only the receiver gave an export. The check and
// the other verifier accept the dossier.
func TestDossierShowsAnAutomaticAlert(t *testing.T) {
	t.Parallel()
	w := lateStory(t)
	a, b := w.at("XA"), w.at("XB")
	auto := sentOf(t, a, hotline.KindAutomaticAlert)
	assessment := auto.Carried()
	for _, dirs := range [][]string{{b.export()}, {a.export(), b.export()}} {
		out, sum := dossierOf(t, *auto.InCase(), dirs, b.disclosureOf(assessment))
		if sum.Disclosed != 1 {
			t.Errorf("%+v", sum)
		}
		facts := string(mustRead(t, out, "bodies/"+assessment.ID.String()+".txt"))
		for _, want := range []string{"signed by XA-O1", "nature: ", "relation: ", "state: "} {
			if !strings.Contains(facts, want) {
				t.Errorf("%q is missing:\n%s", want, facts)
			}
		}
		if text := string(mustRead(t, out, "bodies/"+auto.ID.String()+".txt")); !strings.Contains(text, "No officer released this alert") ||
			!strings.Contains(text, assessment.ID.String()) {
			t.Error(text)
		}
		if checked, err := dossier.Check(context.Background(), out, audit.Options{TempDir: t.TempDir()}); err != nil || *checked != *sum {
			t.Errorf("%+v, %v", checked, err)
		}
		t.Run("the other verifier", func(t *testing.T) { checkReadme(t, out, len(dirs)+1) })
	}
}

// Promise: a dossier of the first release, which wrote bodies as JSON and no page, still passes.
// Its bodies are verified all the same.
func TestDossierOfTheFirstRelease(t *testing.T) {
	t.Parallel()
	id, dirs, shown, st := disclosedCase(t)
	dir, _ := dossierOf(t, id, dirs, shown)
	_, _, body, err := export.ReadDisclosure(shown)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(dir, "REPORT.en.html")); err != nil {
		t.Fatal(err)
	}
	for words, genuine := range map[string]bool{"No change": true, "We did it": false} {
		text := bytes.Replace(export.IndentedJSON(body), []byte("No change"), []byte(words), 1)
		if err := os.WriteFile(filepath.Join(dir, "bodies", st.ID.String()+".txt"), text, 0o600); err != nil {
			t.Fatal(err)
		}
		rewriteManifest(t, dir)
		sum, err := dossier.Check(t.Context(), dir, audit.Options{TempDir: t.TempDir()})
		if (err == nil) != genuine || genuine && (sum.Reworded != "" || sum.Page != "") {
			t.Errorf("%s: %+v, %v", words, sum, err)
		}
	}
}

// Promise: a dossier shows observed traffic in words, with dates, and is found by the id of its
// alert. One that holds the rows as JSON, as an earlier release wrote them, still passes.
func TestDossierShowsRowsReadably(t *testing.T) {
	t.Parallel()
	w, a, _, _ := newTrio(t, terms())
	body := hotlinetest.AlertBody()
	body.Traffic = &hotline.Traffic{Rows: []hotline.TrafficRow{{First: w.now - oneDay, Last: w.now, Protocol: "TCP",
		Source: "198.51.100.9", SourcePort: 5000, Target: "192.0.2.61", TargetPort: 502, Count: 3}}, Omitted: 2}
	h := a.warn("XB", w.now).Header
	alert := a.say(a.By(h, body, "O1", "R1"))
	dirs := []string{a.export()}
	id, err := export.FindCase(dirs, alert.ID.Short())
	if err != nil || id != *alert.InCase() {
		t.Fatalf("the alert's id finds the case %s: %v", id, err)
	}
	dir, _ := dossierOf(t, id, dirs, a.disclosureOf(alert))
	// Stored dossiers hold these words: see hashEarlierBodyTexts before you change them.
	const row = "first seen: 2026-01-01 00:00:00.000Z, last seen: 2026-01-02 00:00:00.000Z, protocol: TCP, " +
		"source: 198.51.100.9, source port: 5000, target: 192.0.2.61, target port: 502, count: 3\n"
	name := "bodies/" + alert.ID.String() + ".txt"
	text := string(mustRead(t, dir, name))
	wantText(t, string(mustRead(t, dir, "REPORT.en.html")), row+"rows left out: 2")
	wantText(t, text, row+"  rows left out: 2")
	text = strings.TrimPrefix(text, "TLP:AMBER\n\n") // earlier releases wrote no label
	for target, genuine := range map[string]bool{"192.0.2.61": true, "192.0.2.62": false} {
		earlier := strings.Replace(text, row+"  rows left out: 2", `{"rows":[{"first":1767225600000,"last":1767312000000,`+
			`"protocol":"TCP","source":"198.51.100.9","source_port":5000,"target":"`+target+`","target_port":502,"count":3}],"omitted":2}`, 1)
		if err := os.WriteFile(filepath.Join(dir, name), []byte(earlier), 0o600); err != nil {
			t.Fatal(err)
		}
		rewriteManifest(t, dir)
		sum, err := dossier.Check(t.Context(), dir, audit.Options{TempDir: t.TempDir()})
		if (err == nil) != genuine || genuine && sum.Reworded != "" {
			t.Errorf("%s: %+v, %v", target, sum, err)
		}
	}
}

// Promise: a sensor's hit and typed indicators are shown in words too.
func TestHitAndIndicatorsAreWords(t *testing.T) {
	t.Parallel()
	hit := &hotline.Hit{First: int64(hotlinetest.Epoch), Evidence: hotline.HitObserved, From: []string{"192.0.2.1"},
		FromTotal: 1, Hint: &hotline.HitHint{Table: "feed", Countries: []string{"192.0.2.1=XA"}}}
	assessment := &hotline.Assessment{Facts: hotline.Facts{Typed: []hotline.Indicator{{Type: 1, Value: "192.0.2.1"}}}}
	wantText(t, render.Fields(&hotline.Detection{Hit: hit})[0].Value, "first: 2026-01-01 00:00:00.000Z\nfrom: 192.0.2.1\n"+
		"from total: 1\nevidence: observed\nhint: table: feed, countries: 192.0.2.1=XA")
	if got := render.Fields(assessment)[0].Value; got != assessment.Facts.Typed[0].String() {
		t.Errorf("the indicator is shown as %s", got)
	}
}

// Promise: the English words of codes stay as released, because the check of a stored dossier
// demands them in the texts of its bodies. If this fails, see hashEarlierBodyTexts.
func TestWordsOfBodiesStayAsReleased(t *testing.T) {
	t.Parallel()
	book := codebook.Open(codebook.English)
	for line := range strings.Lines(string(mustRead(t, "testdata", "released_words.txt"))) {
		f := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if code, _ := strconv.Atoi(f[1]); book.Fact(f[0], code) != f[2] {
			t.Errorf("%s %d is %q, and was released as %q", f[0], code, book.Fact(f[0], code), f[2])
		}
	}
}

// Promise: a dossier passes after a file manager has opened it, in any language, and whether or not
// its maker gave the convention's id.
func TestDossierAsItArrives(t *testing.T) {
	t.Parallel()
	id, dirs, shown, st := disclosedCase(t)
	dir := filepath.Join(t.TempDir(), "dossier")
	opt := audit.Options{TempDir: t.TempDir(), Language: codebook.Arabic, Convention: st.Header.Convention}
	if _, err := dossier.Write(t.Context(), dir, id, dirs, []string{shown}, opt); err != nil {
		t.Fatal(err)
	}
	added := []string{".DS_Store", "exports/.DS_Store", "exports/XA-1/desktop.ini", "Thumbs.db",
		"bodies/._" + st.ID.String() + ".json"}
	for _, name := range added {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	sum, err := dossier.Check(t.Context(), dir, audit.Options{TempDir: t.TempDir()})
	if err != nil || sum.Ignored != len(added) || sum.Reworded != "" || sum.Page != "REPORT.ar.html" {
		t.Errorf("%+v, %v", sum, err)
	}
}
