package setup

import (
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/recovery"
)

// Promise: the root key closes a log only at a head that the log key signed, only when each absent
// party is named, and once, unless a larger head turns up.
func TestCloseLog(t *testing.T) {
	a, _ := setUp(t, false)
	pass, err := (&Ceremony{Dir: a}).groupPassphrase()
	if err != nil {
		t.Fatal(err)
	}
	log, err := keys.Load(filepath.Join(a, ceremony.GroupDir, "log.key"), "log", pass)
	if err != nil {
		t.Fatal(err)
	}
	head := func(size uint64) *recovery.Head {
		c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size, Root: tlog.Hash{byte(size)}}
		note, err := tlog.SignCheckpoint(c, log)
		if err != nil {
			t.Fatal(err)
		}
		return &recovery.Head{Generation: 1, Size: size, Root: c.Root[:], Checkpoint: note}
	}
	forged := head(12)
	forged.Size++
	type heads = map[hotline.Party]*recovery.Head
	for _, step := range []struct {
		name         string
		heads        heads
		absent       []hotline.Party
		code         hotline.Code
		number, size uint64
	}{
		{"nothing lost", heads{"XB": head(9)}, nil, hotline.CodeNotOwed, 1, 0},
		{"forged", heads{"XB": forged}, nil, hotline.CodeBadSignature, 1, 0},
		{"absent", heads{}, nil, hotline.CodeNeed, 1, 0},
		{"wrong party confirmed", heads{}, []hotline.Party{"XC"}, hotline.CodeNotFound, 1, 0},
		{"confirmed", heads{}, []hotline.Party{"XB"}, "", 2, 10},
		{"again", heads{}, []hotline.Party{"XB"}, "", 2, 10},
		{"it answers after all", heads{"XB": head(12)}, nil, "", 3, 12},
	} {
		file := filepath.Join(t.TempDir(), "recovery-XA.json")
		r := &recovery.Record{Party: "XA", Generation: 1, Backup: head(10), Heads: step.heads}
		if err := r.Write(file); err != nil {
			t.Fatal(err)
		}
		c := &Ceremony{Dir: a, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
		_, err := c.CloseLog(file, step.absent)
		if err != nil && officer.Explain(err).Code != string(step.code) || err == nil && step.code != "" {
			t.Errorf("%s: %v, want %q", step.name, err, step.code)
		}
		d := c.docs.Directory("XA")
		if d.Number != step.number || step.size > 0 && (d.Generation != 2 || d.Closed.Size != step.size) {
			t.Errorf("%s: directory %d of generation %d closes at %+v", step.name, d.Number, d.Generation, d.Closed)
		}
	}
}
