package browser_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/outside"
)

// newWitnessedBed returns a ready network of two parties, in which XA uses the witness.
func newWitnessedBed(t *testing.T, witness *outside.Witness) *bed {
	b := newStoppedBed(t, network.Options{Parties: 2, Nodes: 3, Territory: network.SampleTerritory, Suite: hotline.Suite3})
	witness.Learn(t, tlog.VerifierKey("hotline/XA/1", b.Documents.Directory("XA").Log))
	for _, n := range b.Party("XA").Nodes {
		path := filepath.Join(filepath.Dir(n.Log), "hotlined.toml")
		settings, err := os.ReadFile(path)
		settings = bytes.Replace(settings, []byte("witness = []\n"), nil, 1)
		settings = fmt.Appendf(settings, "\n[[witness]]\nurl = %q\nkey = %q\n", witness.URL, witness.Key)
		if err := errors.Join(err, os.WriteFile(path, settings, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	b.startNodes()
	return b
}

// proveWarningToSilentState has XA warn XB, whose nodes are down, and writes the proof with its
// entry and the documents to dir.
func proveWarningToSilentState(t *testing.T, witness *outside.Witness, dir string) (convention string) {
	b := newWitnessedBed(t, witness)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	run := func(officer string, args ...string) (string, error) {
		out, err := exec.Command(b.program, append([]string{"--home", b.officer(officer).Home}, args...)...).CombinedOutput()
		t.Logf("%s: hotline %s\n%s", officer, strings.Join(args, " "), out)
		return string(out), err
	}
	warning := b.draftWarning("A flood")
	if out, err := run("XB-O1", "proof", b.hotline("XB-O1", "detect", "--text", "A scan"), "--outside", "--wait"); err == nil ||
		!strings.Contains(out, "hotline: need: ") {
		t.Errorf("a party without a witness: %v", err)
	}
	for _, n := range b.Party("XB").Nodes {
		must(n.Kill())
	}
	b.output("XA-R1", "release", warning, "--yes")
	b.output("XA-O1", "proof", warning, "--outside", "--wait")
	if out, err := run("XA-O1", "proof", warning); err == nil || !strings.Contains(out, "--outside") {
		t.Errorf("without --outside: %v", err)
	}

	// The cosignature outlives the witness, a restart of all nodes, and so a change of leader.
	witness.Stop()
	for _, n := range b.Party("XA").Nodes {
		must(n.Stop())
	}
	for _, n := range b.Party("XA").Nodes {
		must(n.Start(t.Context()))
	}
	_, err := b.Party("XA").Leader(t.Context(), nil)
	must(err)
	must(os.CopyFS(filepath.Join(dir, "documents"), os.DirFS(filepath.Join(b.officer("XA-O1").Home, "documents"))))
	out, err := run("XA-O1", "proof", warning, "--outside", "--wait",
		"--out", filepath.Join(dir, "one.tlog-proof"), "--entry", filepath.Join(dir, "one.entry"))
	if err != nil || !strings.Contains(out, "witness.example") || strings.Contains(out, "NOT WITNESSED") {
		t.Fatalf("with --outside: %v", err)
	}
	out, err = run("XA-U1", "export", filepath.Join(t.TempDir(), "export"))
	if err != nil || !strings.Contains(out, "witness.example") {
		t.Errorf("the export: %v", err)
	}
	return b.Documents.Convention().ID.String()
}

// Promise: while the other of two states is silent, a state proves its warning with a real outside
// witness. The proof verifies with that witness as the only independent one, at the terminal and
// in the page, which never calls it damaged.
func TestAuditPageChecksAWarningToASilentState(t *testing.T) {
	b := newAuditBed(t)
	witness := outside.StartWitness(t)
	id := proveWarningToSilentState(t, witness, filepath.Join(b.dir, "sent"))

	args := []string{"inclusion", "sent/one.tlog-proof", "--entry", "sent/one.entry", "--documents", "sent/documents",
		"--convention", id, "--witness", witness.Key}
	exit, printed := b.run(args...)
	t.Log(printed)
	if exit != 0 || !strings.Contains(printed, "holds: alert ") || strings.Count(printed, "witnessed: ") != 1 ||
		!strings.Contains(printed, "witnessed: by witness.example ") || strings.Contains(printed, "no independent witness") {
		t.Errorf("at the terminal: exit code %d", exit)
	}

	check := func(id, key string, names ...string) {
		b.give(names...)
		b.click("[value=dossier]") // the page must see what it was given
		eval[string](b.page, fmt.Sprintf(`document.forms[0].convention.value = %q, document.forms[0].witnesses.value = %q`, id, key))
		b.click("button")
	}
	check(id, witness.Key+"\n", "sent")
	b.see("#result.witnessed >> #advice >> text=witness.example")
	if got := eval[string](b.page, `$("printed").textContent`); got != printed {
		t.Errorf("the page says\n%s", got)
	}
	b.picture("proof-witnessed")
	b.accessible("proof")

	// Loose files under other names, as they come with a mail.
	b.must(os.CopyFS(b.dir, os.DirFS(filepath.Join(b.dir, "sent", "documents"))))
	b.save("-proof.txt", b.read("sent/one.tlog-proof"))
	b.save("entry", b.read("sent/one.entry"))
	b.save("changed", append(b.read("entry"), 0))
	loose := []string{"-proof.txt", "convention-1.cbor", "directory-XA-1.cbor"}
	b.pack("sent", "sent.zip")
	for _, c := range []struct {
		id, key string
		names   []string
		see     string
	}{
		{id, witness.Key, append(loose, "entry"), "#result.witnessed"},
		{id, "", []string{"sent"}, "#result.unwitnessed"},
		{"", witness.Key, []string{"sent"}, "#result.unproven"},
		{id, witness.Key, append(loose, "changed"), "#result.refused"},
		{id, witness.Key, []string{"sent.zip"}, "#result.unchecked >> text=unpack it"},
		{id, "a wrong key", []string{"sent"}, "#status >> text=no verifier key"},
		{id, witness.Key, loose, "#status >> text=its one entry"},
	} {
		check(c.id, c.key, c.names...)
		b.see(c.see)
		b.picture("proof-" + strings.Fields(c.see)[0][1:])
	}
	check(id, witness.Key, "sent")
	b.see("#result.witnessed")
	eval[string](b.page, `document.forms[0].lang.value = "ar"`)
	b.click("button")
	b.see("#result.witnessed[lang=ar][dir=rtl]")
	b.picture("proof-witnessed-ar")
	b.sound()
}
