package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/technician"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ladder"
)

// Promise: the ladder in the help works for the officers that setup proposes. Faults of both sides
// come at once, one on each line, and the advice for a needless rung corrects it.
func TestSmallLadderAndItsFaults(t *testing.T) {
	in := ladder.Setting{Now: 2, Directory: &hotline.Directory{Party: "XA", Officers: []hotline.Officer{
		{Name: "XA-O1", Until: 3, Roles: []hotline.Role{hotline.Operator, hotline.Liaison, hotline.Technician}},
		{Name: "XA-R1", Until: 3, Roles: []hotline.Role{hotline.Releaser, hotline.Authority, hotline.Auditor}}}}}
	const desk = `targets = ["XA-O1"]`
	const needless = "\n[[receiving]]\npermille = 300\noffice = \"deputy\"\n" + desk + "\n[[receiving]]"
	last := strings.LastIndex(technician.SmallLadder, "[[receiving]]")
	for text, want := range map[string][]string{
		technician.SmallLadder: nil,
		strings.NewReplacer(`is = "15m"`, `is = "24h"`, `is = "10m"`, `is = "30m"`).Replace(technician.SmallLadder): nil,
		strings.Replace(technician.SmallLadder[:last], desk, `targets = ["XA-O1", "XA-R1"]`, 1) + needless +
			technician.SmallLadder[last+len("[[receiving]]"):]: {"or take one of them off rung 1", "or remove rung 2"},
		strings.ReplaceAll(technician.SmallLadder, "1000", "900"): {"1000 permille", "1000 permille"},
	} {
		path := filepath.Join(t.TempDir(), "ladder.toml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var stderr bytes.Buffer
		l, err := technician.LoadLadder(&cli.App{Err: &stderr}, path, in)
		lines := strings.Split(stderr.String(), "\n")
		if (err == nil) != (want == nil) || len(lines) != len(want)+1 {
			t.Fatalf("got %v and %q, want %q", err, lines, want)
		}
		if err == nil && (l.Receiving[0].Repeat == 0 || l.Receiving[1].Repeat == 0 || l.Owing[1].Repeat == 0) {
			t.Error("a rung pages only once")
		}
		for i, end := range want {
			if !strings.HasSuffix(lines[i], end) {
				t.Errorf("%q does not end in %q", lines[i], end)
			}
		}
	}
}
