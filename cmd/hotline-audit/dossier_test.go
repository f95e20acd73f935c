package main

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the command makes and checks a dossier, with the exit code of its content; a missing or
// superfluous argument is a usage error of one line that makes nothing.
func TestDossierCommand(t *testing.T) {
	var id string
	dir, convention := writeTestExport(t, func(j *hotlinetest.Journal) {
		st := j.Party.Detection(hotlinetest.Epoch)
		id = st.ID.String()
		j.Send(st, hotlinetest.Epoch)
	})
	out := filepath.Join(t.TempDir(), "dossier")
	no := filepath.Join(t.TempDir(), "no")
	for _, c := range []struct {
		args []string
		code int
		out  string
		err  string
	}{
		// its log has no voters
		{[]string{"dossier", "XA/" + id[:12], "--out", out, dir}, audit.ExitProtocol, "1 entries with their proofs", ""},
		{[]string{"dossier", "--check", out, "--convention", convention.String()}, audit.ExitProtocol, "is whole", ""},
		{[]string{"dossier", "--check", out}, audit.ExitProtocol, "NOT PROVEN: that the keys are those of the states", ""},
		{[]string{"dossier", "--check", out, "--html", filepath.Join(out, "x.html")}, audit.ExitUnusable, "", "outside the dossier"},
		{[]string{"dossier", "--check", out, "--witness", "x+y"}, audit.ExitUnusable, "", "no verifier key"},
		{[]string{"dossier", id, "--out", no, dir, "--witness",
			"witness.example.org+173386f4+BDtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdop"}, audit.ExitUnusable, "", "--check and --html"},
		{[]string{"dossier", id, "--out", no, dir, "--lang", "de"}, audit.ExitUnusable, "", "--lang"},
		{[]string{"dossier", id, "--out", out, dir}, audit.ExitUnusable, "", "exists already"},
		{[]string{"dossier", id, "--out", no}, audit.ExitUnusable, "", "at least one export"},
		{[]string{"dossier", id, dir}, audit.ExitUnusable, "", "--out DIR"},
		{[]string{"dossier", "00000000", "--out", no, dir}, audit.ExitUnusable, "", "no case"},
		{[]string{"dossier", "--check", dir}, audit.ExitUnusable, "", "MANIFEST"},
		{[]string{"dossier", "--check", out, "--with-rota"}, audit.ExitUnusable, "", "nothing else"},
		{[]string{"dossier", "--check", out, id}, audit.ExitUnusable, "", "nothing else"},
		{[]string{"dossier", "--check", out, "--convention", strings.Repeat("ab", 32)}, audit.ExitUnusable, "",
			"unusable export: exports/XA-1/export.json: is of convention"},
		{[]string{"dossier", "--check", out, "--convention", "x"}, audit.ExitUnusable, "", "--convention"},
		{[]string{"dossier", id, "--out", no, dir, "--disclose", filepath.Join(no, "x.json")}, audit.ExitUnusable, "", "x.json"},
	} {
		code, stdout, stderr := runCommand(c.args...)
		if code != c.code || !strings.Contains(stdout, c.out) || !strings.Contains(stderr, c.err) ||
			strings.Count(stderr, "\n") > 1 || (c.err == "" && stderr != "") {
			t.Errorf("%v: exit %d, stdout %q, stderr %q", c.args, code, stdout, stderr)
		}
	}
	if _, err := os.Lstat(no); err == nil {
		t.Error("a refused command made something")
	}
	t.Chdir(out)
	ran := 0
	for line := range strings.Lines(readme(t, out)) {
		// the command in its README.txt works, but only with the id
		if args, ok := strings.CutPrefix(strings.TrimSpace(line), "hotline-audit "); ok {
			ran++
			if code, _, _ := runCommand(strings.Fields(args)...); code != audit.ExitUnusable {
				t.Errorf("%s: exit %d without the id", line, code)
			}
			args = strings.Replace(args, " ID ", " "+strings.ToUpper(convention.String())+" ", 1)
			if code, _, stderr := runCommand(strings.Fields(args)...); code != audit.ExitProtocol || stderr != "" {
				t.Errorf("%s: exit %d, %s", line, code, stderr)
			}
		}
	}
	if ran != 1 {
		t.Errorf("README.txt has %d commands", ran)
	}
	_, stdout, _ := runCommand("dossier", "--check", out, "--json")
	var sum dossier.Dossier
	if err := json.Unmarshal([]byte(stdout), &sum); err != nil || sum.Case != "XA/"+id ||
		sum.Exit != audit.ExitProtocol || sum.Entries != 1 {
		t.Errorf("%+v, %v", sum, err)
	}
}

// Promise: whoever makes or reads a dossier is told that it holds the directories of other parties.
func TestDossierWarnsOfDirectories(t *testing.T) {
	var id string
	dir, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
		st := j.Party.Detection(hotlinetest.Epoch)
		id = st.ID.String()
		j.Send(st, hotlinetest.Epoch)
	})
	t.Chdir(t.TempDir())
	_, stdout, _ := runCommand("dossier", id, "--out", "d", dir)
	for _, text := range []string{stdout, readme(t, "d")} {
		if !strings.Contains(text, "directories of all parties") {
			t.Errorf("no warning in:\n%s", text)
		}
	}
}

// Promise: the check of a dossier whose page was changed fails, and does not send the reader to that
// page. With --html it passes, and the page that it writes lacks the change.
func TestCheckApprovesNoChangedWords(t *testing.T) {
	var id string
	dir, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
		st := j.Party.Detection(hotlinetest.Epoch)
		id = st.ID.String()
		j.Send(st, hotlinetest.Epoch)
	})
	t.Chdir(t.TempDir())
	codeOfWhole, _, _ := runCommand("dossier", id, "--out", "d", dir)
	page, err := os.ReadFile("d/REPORT.en.html")
	manifest, err2 := os.ReadFile("d/MANIFEST")
	forged := append(slices.Clone(page), "We did it."...)
	manifest = bytes.Replace(manifest, fmt.Appendf(nil, "%x", sha256.Sum256(page)), fmt.Appendf(nil, "%x", sha256.Sum256(forged)), 1)
	if err := errors.Join(err, err2, os.WriteFile("d/REPORT.en.html", forged, 0o600), os.WriteFile("d/MANIFEST", manifest, 0o600)); err != nil {
		t.Fatal(err)
	}
	code, stdout, stderr := runCommand("dossier", "--check", "d")
	if !strings.HasPrefix(stdout, "NOT VERIFIED: the words of REPORT.en.html.") || strings.Contains(stdout, "whole") ||
		strings.Contains(stdout, "Read ") || code != audit.ExitReworded {
		t.Errorf("exit code %d: %s%s", code, stdout, stderr)
	}
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	if err := errors.Join(z.AddFS(os.DirFS(".")), z.Close(), os.WriteFile("d.zip", packed.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	code, stdout, stderr = runCommand("dossier", "--check", "d.zip", "--html", "verified.html")
	if code != codeOfWhole || !strings.Contains(stdout, "The rest of d.zip follows") {
		t.Errorf("packed: exit code %d: %s%s", code, stdout, stderr)
	}
	if verified, err := os.ReadFile("verified.html"); !bytes.Equal(verified, page) {
		t.Errorf("the page of the check is not the genuine one: %v", err)
	}
}

// Promise: the check of a packed dossier names its page in a way that a reader can follow, and
// the files beside it as not verified.
func TestPackedDossierNamesItsPage(t *testing.T) {
	var id string
	dir, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
		st := j.Party.Detection(hotlinetest.Epoch)
		id = st.ID.String()
		j.Send(st, hotlinetest.Epoch)
	})
	t.Chdir(t.TempDir())
	runCommand("dossier", id, "--out", "d", dir)
	if err := os.WriteFile("SUMMARY.html", []byte("Anything."), 0o600); err != nil {
		t.Fatal(err)
	}
	for folder, page := range map[string]string{".": filepath.Join("d", "REPORT.en.html"), "d": "REPORT.en.html"} {
		var packed bytes.Buffer
		z, name := zip.NewWriter(&packed), filepath.Join(t.TempDir(), "d.zip")
		if err := errors.Join(z.AddFS(os.DirFS(folder)), z.Close(), os.WriteFile(name, packed.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		if _, stdout, stderr := runCommand("dossier", "--check", name); !strings.HasSuffix(stdout, "Unpack "+name+", and read "+page+".\n") ||
			strings.Contains(stdout, "not verified: 1, such as") != (folder == ".") {
			t.Errorf("%s%s", stdout, stderr)
		}
	}
}

func readme(t *testing.T, dir string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, "README.txt"))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// Promise: the maker of a dossier gets a working command for each other step of its trail.
func TestDossierNamesLinkedCases(t *testing.T) {
	var first, onward *hotline.Statement
	dir, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
		ask := func(options ...hotlinetest.Option) *hotline.Statement {
			h := j.Party.Header(hotline.KindInquiry, hotlinetest.Epoch, append(options, hotlinetest.To("XB"))...)
			st := j.Party.By(h, &hotline.Inquiry{Questions: []string{"Yours?"}}, "O1", "R1")
			j.Send(st, hotlinetest.Epoch)
			return st
		}
		first = ask()
		onward = ask(hotlinetest.Re(first.ID))
	})
	_, stdout, stderr := runCommand("dossier", first.ID.String(), "--out", filepath.Join(t.TempDir(), "first"), dir)
	_, command, found := strings.Cut(stderr, "  hotline-audit ")
	if !found || strings.Contains(stdout, onward.ID.Short()) {
		t.Fatalf("stdout %q, stderr %q", stdout, stderr)
	}
	_, stdout, stderr = runCommand(strings.Fields(strings.ReplaceAll(command, "'", ""))...)
	if !strings.Contains(stdout, onward.InCase().Key()) || !strings.Contains(stderr, first.ID.Short()) {
		t.Errorf("stdout %q, stderr %q", stdout, stderr)
	}
}

// Promise: the summary of a dossier corrects what its fixed words say of a witness, or of a false
// head, and says how to get a page that has it right.
func TestSummaryCorrectsTheWordsOfADossier(t *testing.T) {
	sum := &dossier.Dossier{Contradicted: "XA XB", UnknownWitness: "XC"}
	for _, c := range []struct {
		flags   dossierFlags
		witness bool
	}{
		{dossierFlags{check: "d"}, true},
		{dossierFlags{check: "d", html: "page"}, true},
		{dossierFlags{check: "d", html: "page", auditFlags: auditFlags{witnesses: make(witnessKeys, 1)}}, false},
	} {
		text := strings.Join(c.flags.remarks(sum), "\n")
		if !strings.Contains(text, "XA, XB") || strings.Contains(text, "--witness KEY") != c.witness {
			t.Errorf("%+v:\n%s", c.flags, text)
		}
	}
}

// Promise: the check of a dossier without the rota says what it could not check, in the reader's
// language, also in JSON and to the page for browsers. --with-rota keeps the rota.
func TestCheckSaysThatTheRotaIsLeftOut(t *testing.T) {
	var id string
	dir, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
		j.Send(j.Party.Ladder(hotlinetest.Epoch, 1), hotlinetest.Epoch)
		st := j.Party.Detection(hotlinetest.Epoch)
		id = st.ID.String()
		j.Send(st, hotlinetest.Epoch)
	})
	t.Chdir(t.TempDir())
	for out, flags := range map[string][]string{"without": nil, "with": {"--with-rota"}} {
		runCommand(append([]string{"dossier", id, "--out", out, dir}, flags...)...)
		_, stdout, stderr := runCommand("dossier", "--check", out, "--json")
		var sum dossier.Dossier
		if err := json.Unmarshal([]byte(stdout), &sum); err != nil || (sum.WithoutRota == "XA") != (flags == nil) {
			t.Errorf("%s: %s %s", out, stdout, stderr)
		}
	}
	for _, language := range codebook.Languages {
		book := codebook.Open(language)
		want := book.Text("audit.lead-without-rota", "parties", "XA")
		for _, command := range [][]string{{"dossier", "--check", "without"}, {"report", "without"}} {
			_, stdout, _ := runCommand(append(command, "--lang", string(language), "--banner", "banner.json")...)
			var got banner
			raw, _ := os.ReadFile("banner.json")
			if err := json.Unmarshal(raw, &got); err != nil || !slices.Contains(got.Advice, want) ||
				!strings.Contains(strings.Join(strings.Fields(stdout), " "), want) {
				t.Errorf("%s in %s does not say %q:\n%s\n%s", command, language, want, stdout, raw)
			}
		}
	}
}
