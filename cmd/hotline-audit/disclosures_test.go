package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: --disclose reads each disclosed body in a folder, whatever its name, and names all that
// it skips. Only a file that is called .json, or is given by name, can make it refuse. A dossier
// takes none that was hidden or renamed.
func TestFolderOfDisclosuresIsReadWhole(t *testing.T) {
	var id string
	files := map[string][]byte{"notes.txt": []byte("For the auditor.")}
	dir, _ := writeTestExport(t, func(j *hotlinetest.Journal) {
		disclose := func(name string, issued hotline.Time) *hotline.Statement {
			st := j.Party.Detection(issued)
			blind, body, err := st.OpenSealed(j.Party.Sealing)
			if err != nil {
				t.Fatal(err)
			}
			files[name] = export.Disclose(st.Raw, blind[:], body).Encode()
			return st
		}
		st := disclose("body.txt", hotlinetest.Epoch)
		id = st.ID.String()
		j.Send(st, hotlinetest.Epoch)
		disclose("stray", hotlinetest.Epoch+1)
	})
	t.Chdir(t.TempDir())
	err := os.MkdirAll(filepath.Join("given", "older"), 0o700)
	for name, data := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join("given", name), data, 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	readFolder := func(args ...string) string {
		t.Helper()
		code, stdout, stderr := runCommand(append(args, dir, "--disclose", "given")...)
		if code == audit.ExitUnusable || strings.Contains(stderr, "body.txt") {
			t.Fatalf("%v: exit %d: %s", args, code, stderr)
		}
		for _, skipped := range []string{"notes.txt", "older", "stray"} {
			if !strings.Contains(stderr, filepath.Join("given", skipped)) {
				t.Errorf("%v does not name %s: %s", args, skipped, stderr)
			}
		}
		return stdout
	}
	_, byName, _ := runCommand("report", "--html", "-", dir, "--disclose", filepath.Join("given", "body.txt"))
	if readFolder("report", "--html", "-") != byName {
		t.Error("the folder gives another report than its file")
	}
	var sum dossier.Dossier
	if err := json.Unmarshal([]byte(readFolder("dossier", id, "--out", "d", "--json")), &sum); err != nil || sum.Disclosed != 1 {
		t.Errorf("%+v, %v", sum, err)
	}
	if err := os.Remove(filepath.Join("given", "body.txt")); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"Q.json.off", ".R.json"} {
		if err := os.WriteFile(filepath.Join("given", name), files["body.txt"], 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for want, more := range [][]string{{"--out", "none"}, {"--out", "one", "--disclose", filepath.Join("given", "Q.json.off")}} {
		var sum dossier.Dossier
		_, stdout, stderr := runCommand(append([]string{"dossier", id, dir, "--json", "--disclose", "given"}, more...)...)
		if err := json.Unmarshal([]byte(stdout), &sum); err != nil || sum.Disclosed != want {
			t.Errorf("%v: %d bodies are disclosed: %v", more, sum.Disclosed, err)
		}
		if !strings.Contains(stderr, ".R.json") || strings.Contains(stderr, "Q.json.off") != (want == 0) {
			t.Errorf("%v names other files than it leaves out: %s", more, stderr)
		}
	}
	if err := os.WriteFile(filepath.Join("given", "stray.json"), files["stray"], 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"given", filepath.Join("given", "stray"), filepath.Join("given", "older")} {
		if code, _, _ := runCommand("report", dir, "--disclose", path); code != audit.ExitUnusable {
			t.Errorf("--disclose %s: exit %d", path, code)
		}
	}
}
