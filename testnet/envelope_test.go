package testnet_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: with the line cut in both directions, a FLASH and its acknowledgement cross on a memory
// stick, by the commands of the manual and through any node. Both logs replay without a broken
// rule.
func TestEnvelopesCrossACutLine(t *testing.T) {
	t.Parallel() // mostly waits for elections
	long.Test(t, "starts six processes and waits for elections")
	bin := t.TempDir()
	if err := network.BuildPrograms(t.Context(), bin, "hotline", "hotline-audit"); err != nil {
		t.Fatal(err)
	}
	w, err := network.New(network.Options{Dir: t.TempDir(), Parties: 2, Nodes: 3, Terms: network.DemoTerms(), Relay: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	xa, xb := w.Party("XA"), w.Party("XB")
	if err := w.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := w.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, a := range xa.Nodes {
		for _, b := range xb.Nodes {
			w.Cut(a, b)
			w.Cut(b, a)
		}
	}
	fails := false // the next command ends with exit code 1
	run := func(program string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), filepath.Join(bin, program), args...)
		var out, trouble bytes.Buffer
		cmd.Stdout, cmd.Stderr = &out, &trouble
		err := cmd.Run()
		t.Logf("$ %s %s\n%s%s", program, strings.Join(args, " "), out.String(), trouble.String())
		if want := fails; cmd.ProcessState == nil || (err != nil) != want || want && cmd.ProcessState.ExitCode() != 1 {
			t.Fatalf("it ends with %v, want a refusal: %v", err, want)
		}
		fails = false
		return out.String() + trouble.String()
	}
	as := func(p *network.Party, post string, args ...string) string {
		t.Helper()
		return run("hotline", append([]string{"--home", p.Officer(post).Home}, args...)...)
	}
	shows := func(out string, words ...string) {
		t.Helper()
		for _, word := range words {
			if !strings.Contains(out, word) {
				t.Errorf("no %q in\n%s", word, out)
			}
		}
	}
	stick := t.TempDir()
	id := regexp.MustCompile(`[0-9a-f]{64}`).FindString(as(xa, "O1", "--json", "send", "text", "--to", "XB", "--precedence", "FLASH", "--text", "the line is cut"))
	shows(as(xa, "O1", "envelope", "status"), id[:12])
	as(xa, "O1", "envelope", "write", "XB", stick)
	whole, err := filepath.Glob(filepath.Join(stick, "XA-to-XB-*"))
	if err != nil || len(whole) != 1 {
		t.Fatalf("%d envelopes, %v", len(whole), err)
	}
	raw, err := os.ReadFile(whole[0])
	if err != nil {
		t.Fatal(err)
	}
	raw[len(raw)-1] ^= 1
	for name, content := range map[string][]byte{"damaged.envelope": raw, "other.envelope": []byte("a letter")} {
		if err := os.WriteFile(filepath.Join(stick, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	fails = true
	shows(as(xb, "T1", "envelope", "read", stick), "taken from XA  ", id[:12], "receipts-", "NOT TAKEN",
		"2 of 3 not taken: damaged.envelope, other.envelope")
	for _, name := range []string{"damaged.envelope", "other.envelope"} {
		if err := os.Remove(filepath.Join(stick, name)); err != nil {
			t.Fatal(err)
		}
	}
	as(xb, "L1", "inbox")
	as(xb, "L1", "ack", id[:12])
	as(xb, "L1", "envelope", "write", "XA", stick)
	shows(as(xa, "O1", "show", id[:12]), "Not delivered yet")
	shows(as(xa, "T1", "envelope", "read", stick), "receipt of XB", "taken from XB")
	shows(as(xa, "O1", "show", id[:12]), "ACKNOWLEDGED")
	as(xa, "O1", "status")
	as(xb, "T1", "envelope", "read", stick)
	shows(as(xb, "T1", "envelope", "status"), "no statement waits")
	exports := t.TempDir()
	for _, p := range w.Parties {
		as(p, "U1", "export", filepath.Join(exports, string(p.Code)))
	}
	run("hotline-audit", "replay", filepath.Join(exports, "XA"), filepath.Join(exports, "XB"))
}
