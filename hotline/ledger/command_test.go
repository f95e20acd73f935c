package ledger_test

import (
	"bytes"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: a command takes a parsed statement only if it has the command's own bytes, so the
// statement that is verified is the one that is logged.
func TestCommandTakesOnlyItsOwnStatement(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	own, other := a.Text(w.now, "XB", "words"), a.Text(w.now, "XB", "other words")
	c := &ledger.Command{Type: ledger.Submit, Statement: own.Raw}
	c.TakeStatement(own)
	c.TakeStatement(other)
	if st, err := c.ParseStatement(); err != nil || st != own {
		t.Errorf("the command has another statement: %v", err)
	}
}

// Promise: a program's type that embeds a command, and so its Written method, keeps its encoding.
func TestEmbeddedCommandKeepsItsBytes(t *testing.T) {
	type embedding struct{ ledger.Command }
	c := ledger.Command{Type: ledger.Tick, Time: 2}
	if got := hotline.MustMarshal(&embedding{c}); !bytes.Equal(got, []byte{0xa2, 1, 5, 2, 2}) {
		t.Errorf("the encoding is %x", got)
	}
}

// Promise: a log may begin at LastTime, and no later.
func TestGenesisEndsAtLastTime(t *testing.T) {
	g := &hotline.Genesis{Party: "XA", Generation: 1, Convention: hotline.ID{1}, Rules: ledger.RulesVersion}
	for at, want := range map[hotline.Time]hotline.Code{hotline.LastTime: "", hotline.LastTime + 1: hotline.CodeMalformed} {
		wantCode(t, "the genesis", ledger.New().Apply(&ledger.Command{Type: ledger.Genesis, Time: at, Genesis: g}).Code, want)
	}
}

// Promise: a damaged entry of ours is reported as malformed, and not as one of another type.
func TestDamagedOwnEntryIsMalformed(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	entry := w.submit(a, a.Text(w.now, "XB", "words")).Entries[0]
	for name, raw := range map[string][]byte{
		"the entry":     entry[:len(entry)-1],
		"its statement": altered(t, entry, func(_ *hotline.Entry, c any) { c.(*hotline.Sent).Statement = []byte{1} }),
	} {
		_, err := ledger.ReadOwn(raw)
		wantCode(t, name, hotline.CodeOf(err), hotline.CodeMalformed)
	}
}
