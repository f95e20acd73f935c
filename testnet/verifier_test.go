package testnet_test

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"testing"

	"example.org/hotline/testnet/outside"
)

// otherVerifier checks the exports of a run with the verifier that shares no code with this
// program. Every tree, checkpoint, signature, tender and receipt must be valid, and the lapses must
// equal the auditor's.
func otherVerifier(t *testing.T, r *report) {
	t.Helper()
	for _, p := range r.Parties {
		if cmd := outside.VerifierCommand(t, "..", "export", p.Export, "--json"); cmd != nil {
			judgeExport(t, cmd, r, p.Party, p.Root)
		}
	}
}

func judgeExport(t *testing.T, cmd *exec.Cmd, r *report, party, root string) {
	t.Helper()
	lapses, ofPeers := map[uint64]string{}, map[[2]string]bool{}
	for _, o := range r.Observations {
		if o.Party == party {
			lapses[o.Entry] = o.Code
		} else {
			ofPeers[[2]string{o.Party, o.Code}] = true
		}
	}
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	var seen struct {
		Root         string            `json:"root"`
		Checked      map[string]uint64 `json:"checked"`
		Observations []struct {
			Party string `json:"party"`
			Code  string `json:"code"`
			Entry uint64 `json:"entry"`
			Text  string `json:"text"`
		} `json:"observations"`
	}
	if err := json.Unmarshal(out, &seen); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if seen.Root != root || seen.Checked["receipts"] == 0 || seen.Checked["tenders"] == 0 {
		t.Errorf("root %s, want %s; checked %v", seen.Root, root, seen.Checked)
	}
	own := map[uint64]string{}
	for _, o := range seen.Observations {
		if o.Party == party {
			own[o.Entry] = o.Code
		} else if !ofPeers[[2]string{o.Party, o.Code}] { // a log also proves the lapses that a peer has signed
			t.Errorf("observed %s of %s (%s), and the auditor did not", o.Code, o.Party, o.Text)
		}
	}
	if !maps.Equal(own, lapses) {
		t.Errorf("observed %v, the auditor %v", seen.Observations, lapses)
	}
	if want := min(len(seen.Observations), 1); cmd.ProcessState.ExitCode() != want {
		t.Errorf("exit code %d, want %d", cmd.ProcessState.ExitCode(), want)
	}
}
