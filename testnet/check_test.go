package testnet_test

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: each checker finds its fault in altered logs of the demonstration, and none in the real
// ones. All fault-injection tests rely on the checkers.
func TestCheckersFindWhatIsWrong(t *testing.T) {
	t.Parallel() // mostly waits for clocks
	long.Test(t, "runs a story")
	w := up(t, 2, 1)
	run(t, w, "")
	for _, c := range []struct {
		name, want string
		doctor     func(invariants.Logs)
	}{
		{"nothing", "", func(invariants.Logs) {}},
		{"a statement twice", "came before", func(l invariants.Logs) { l["XB"] = append(l["XB"], *find[*hotline.Received](l["XB"])) }},
		{"a number used twice", "is used up", func(l invariants.Logs) { l["XA"] = append(l["XA"], *findSent(l["XA"])) }},
		{"the end of the log lost", "what was receipted is lost", func(l invariants.Logs) {
			l["XB"] = l["XB"][:find[*hotline.Received](l["XB"]).Index]
		}},
		{"another entry under the receipt", "no statement of a peer", func(l invariants.Logs) {
			find[*hotline.Received](l["XB"]).Content = &hotline.Clock{}
		}},
		{"a receipt twice", "again", func(l invariants.Logs) { l["XA"] = append(l["XA"], *find[*hotline.Receipted](l["XA"])) }},
		{"a clock twice", "fires the clock", func(l invariants.Logs) { l["XB"] = append(l["XB"], *find[*hotline.Due](l["XB"])) }},
		{"a clock early", "too early", func(l invariants.Logs) {
			e := find[*hotline.Due](l["XB"])
			e.Entry.Time = e.Content.(*hotline.Due).Due - 1
		}},
		{"time falls", "the one before", func(l invariants.Logs) { l["XA"][len(l["XA"])-1].Entry.Time = 1 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := read(t, w)
			c.doctor(l)
			err := l.Check()
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("want %q, the checkers say: %v", c.want, err)
			}
		})
	}
	l := read(t, w)
	if err := invariants.CheckAgreement(l["XA"], l["XA"][:3]); err != nil {
		t.Errorf("the beginning of a log differs from it: %v", err)
	}
	if invariants.CheckAgreement(l["XA"], l["XB"]) == nil {
		t.Error("two logs agree that are not the same")
	}
}

// read exports and decodes every log.
func read(t *testing.T, w *network.Network) invariants.Logs {
	t.Helper()
	l := invariants.Logs{}
	for _, p := range w.Parties {
		entries, err := p.Export(context.Background(), filepath.Join(t.TempDir(), string(p.Code)))
		if err == nil {
			l[p.Code], err = invariants.ReadLog(entries)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return l
}

// find returns the first entry with one kind of content.
func find[C any](log []invariants.Logged) *invariants.Logged {
	for i := range log {
		if _, ok := log[i].Content.(C); ok {
			return &log[i]
		}
	}
	return nil
}

// findSent returns the first own statement with an addressee.
func findSent(log []invariants.Logged) *invariants.Logged {
	for i := range log {
		if s, ok := log[i].Content.(*hotline.Sent); ok && len(s.Sequences) > 0 {
			return &log[i]
		}
	}
	return nil
}
