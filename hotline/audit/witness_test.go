package audit_test

import (
	"bytes"
	"context"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ledger"
)

// cosignedBy returns a checkpoint of a party's first size entries, cosigned by witnesses.
func (p *peer) cosignedBy(size int, witnesses ...hotline.Party) []byte {
	p.w.t.Helper()
	note := p.checkpoint(p.entries[:size])
	c, err := tlog.ClaimedCheckpoint(note)
	if err != nil {
		p.w.t.Fatal(err)
	}
	for _, code := range witnesses {
		for _, k := range []*keys.Private{p.w.at(code).Witness, p.w.at(code).WitnessPQ} {
			line, err := tlog.Cosign(c, tlog.WitnessName(string(code)), uint64(p.w.now/1000), k)
			if err != nil {
				p.w.t.Fatal(err)
			}
			note = append(note, line...)
		}
	}
	return note
}

// cosignOutside adds the line of a witness outside the convention to a checkpoint.
func (p *peer) cosignOutside(note []byte) ([]byte, tlog.Cosigner) {
	p.w.t.Helper()
	c, err := tlog.ClaimedCheckpoint(note)
	if err != nil {
		p.w.t.Fatal(err)
	}
	key := p.Key(keys.Ed25519, "outside")
	line, err := tlog.Cosign(c, "witness.example", uint64(p.w.now/1000), key)
	if err != nil {
		p.w.t.Fatal(err)
	}
	return append(note, line...), tlog.Cosigner{Name: "witness.example", Key: key.Public()}
}

// addCosigned adds a cosigned checkpoint to an export.
func addCosigned(t *testing.T, dir string, note []byte) string {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, export.FileCosigned), note, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// witness lets a party log that it cosigned another log.
func (p *peer) witness(of hotline.Party, note []byte) {
	p.w.t.Helper()
	p.do(&ledger.Command{Type: ledger.Witness,
		Witnessed: &hotline.Witnessed{Heads: []hotline.WitnessedHead{{Party: of, Checkpoint: note}}}})
}

// Promise: a witness counts once, and only with both its keys. A third party is independent, the
// other side of a pair export is not. With only two parties the report says that there is no
// independent witness.
func TestWitnessesAreCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a := w.at("XA")
	size := len(a.entries)
	w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	note := a.cosignedBy(size, "XB", "XC")
	full := addCosigned(t, a.export(), note)
	r := audited(t, full)
	wantFound(t, r)
	if l := r.Logs[0]; len(l.Witnesses) != 2 || l.Cosigned != uint64(size) || !l.Witnesses[0].Independent {
		t.Errorf("%+v of %d", l.Witnesses, l.Cosigned)
	}
	if all := text(t, r); !strings.Contains(all, "cosigned by XB at ") || !strings.Contains(all, "are not cosigned yet") {
		t.Error(all)
	}
	r = audited(t, pairOf(t, full, "XB"))
	if l := r.Logs[0]; len(l.Witnesses) != 2 || l.Witnesses[0].Independent || !l.Witnesses[1].Independent {
		t.Errorf("in the pair export %+v", l.Witnesses)
	}
	oneKey := note[:bytes.LastIndexByte(note[:len(note)-1], '\n')+1] // without the last line
	r = audited(t, addCosigned(t, a.export(), oneKey))
	if l := r.Logs[0]; len(l.Witnesses) != 1 || l.Witnesses[0].Party != "XB" {
		t.Errorf("with one key of XC missing %+v", l.Witnesses)
	}
	r = audited(t, a.export())
	if all := text(t, r); len(r.Logs[0].Witnesses) != 0 || !strings.Contains(all, "no independent witness has cosigned it") {
		t.Error(all)
	}
	two := newWorld(t, terms(), "XA", "XB").at("XA")
	r = audited(t, addCosigned(t, two.export(), two.cosignedBy(len(two.entries), "XB")))
	if all := text(t, r); !strings.Contains(all, "no independent witness exists") || r.Logs[0].Witnesses[0].Independent {
		t.Error(all)
	}
}

// Promise: the log of an observer holds only common and witnessed entries, and gives no
// observation. It can prove a fork of a log that it witnessed, and its cosignature is independent
// of every pair.
func TestObserverWitnessesForTwoParties(t *testing.T) {
	t.Parallel()
	w := newObserved(t, terms(), []hotline.Party{"XC"}, "XA", "XB", "XC")
	a, c := w.at("XA"), w.at("XC")
	w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	c.witness("XA", a.checkpoint(a.entries))
	full := addCosigned(t, a.export(), a.cosignedBy(len(a.entries), "XC"))
	r := audited(t, full, w.at("XB").export(), c.export())
	wantFound(t, r)
	if l := r.Logs[0]; len(l.Witnesses) != 1 || !l.Witnesses[0].Independent || !l.Witnesses[0].Observer {
		t.Errorf("witnesses %+v", l.Witnesses)
	}
	all := text(t, r)
	if !strings.Contains(all, "(observer)") || strings.Contains(all, "no independent witness exists") ||
		strings.Contains(all, "no independent witness has cosigned the log of XA") {
		t.Error(all)
	}
	for i, raw := range c.entries {
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		if e.Scope.Class != hotline.ScopeCommon {
			t.Errorf("entry %d of the observer is no common one: %T", i, content)
		}
	}
	r = audited(t, pairOf(t, full, "XB"))
	if l := r.Logs[0]; len(l.Witnesses) != 1 || !l.Witnesses[0].Independent {
		t.Errorf("in the pair export %+v", l.Witnesses)
	}
	last := len(a.entries) - 1
	rewritten := append(slices.Clone(a.entries[:last]), editEntry(t, a.entries[last], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 }))
	wantFound(t, audited(t, a.exportOf(rewritten), c.export()), "fork@XA")
}

// Promise: a cosigned checkpoint that is not the log's, or has a forged line, makes the export
// unusable.
func TestForgedCosignedCheckpointIsUnusable(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a := w.at("XA")
	size := len(a.entries)
	good := a.cosignedBy(size, "XB", "XC")
	flipped := bytes.Clone(good)
	at := len(flipped) - 100 // in the base64 of the last signature
	flipped[at] = map[bool]byte{true: 'B', false: 'A'}[flipped[at] == 'A']
	unusableWith(t, "cosignature", audit.Options{}, addCosigned(t, a.export(), flipped))
	unusableWith(t, export.FileCosigned, audit.Options{}, addCosigned(t, a.export(), w.at("XB").cosignedBy(size, "XC")))
	forked := slices.Clone(a.entries)
	a.entries = slices.Clone(forked)
	a.entries[size-1] = []byte("another entry")
	other := a.cosignedBy(size, "XB")
	a.entries = forked
	unusableWith(t, "two histories", audit.Options{}, addCosigned(t, a.export(), other))
}

// Promise: a log that was rewritten after another party had recorded its checkpoint is a fork,
// proven by that record.
func TestWitnessedEntryProvesAFork(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, c := w.at("XA"), w.at("XC")
	w.alertTo("XA", []hotline.Party{"XB"}, []hotline.Party{"XB"})
	c.witness("XA", a.checkpoint(a.entries))
	wantFound(t, audited(t, a.export(), c.export()))
	last := len(a.entries) - 1
	rewritten := append(slices.Clone(a.entries[:last]), editEntry(t, a.entries[last], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 }))
	r := audited(t, a.exportOf(rewritten), c.export())
	wantFound(t, r, "fork@XA")
}

// renewed returns the command with a party's second directory, with new keys.
func renewed(p *peer, change func(*hotline.Directory)) *ledger.Command {
	page := p.Page(2)
	change(page)
	return &ledger.Command{Type: ledger.Document, Document: p.SignDirectory(page)}
}

// Promise: a cosigned checkpoint stays valid after the log has changed its key, because the
// checkpoint has the key of its time.
func TestCosignedUnderTheKeyBefore(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a := w.at("XA")
	note := a.cosignedBy(len(a.entries), "XC")
	next := a.Key(keys.Ed25519, "second log")
	a.do(renewed(a, func(d *hotline.Directory) { d.Log = next.Public() }))
	a.Log = next
	for _, note := range [][]byte{note, a.cosignedBy(len(a.entries), "XC")} {
		r := audited(t, addCosigned(t, a.export(), note))
		wantFound(t, r)
		if l := r.Logs[0]; len(l.Witnesses) != 1 || l.Witnesses[0].Party != "XC" {
			t.Errorf("%+v", l.Witnesses)
		}
	}
	a.Log = a.Key(keys.Ed25519, "of no directory")
	foreign := a.cosignedBy(len(a.entries), "XC")
	a.Log = next
	unusableWith(t, export.FileCosigned, audit.Options{}, addCosigned(t, a.export(), foreign))
}

// Promise: a witness that changed its keys after cosigning still counts, if both keys come from one
// directory. One key from each of two directories is not enough.
func TestCosignedWithTheWitnessKeysBefore(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, c := w.at("XA"), w.at("XC")
	size := len(a.entries)
	old := a.cosignedBy(size, "XC")
	first, second := c.Key(keys.Ed25519, "second witness"), c.Key(keys.MLDSA44, "second witness")
	a.do(renewed(c, func(d *hotline.Directory) { d.Witness, d.WitnessPQ = first.Public(), second.Public() }))
	c.Witness = first
	mixed := a.cosignedBy(size, "XC")
	c.WitnessPQ = second
	for _, is := range []struct {
		what string
		note []byte
		want int
	}{{"old", old, 1}, {"new", a.cosignedBy(size, "XC"), 1}, {"mixed", mixed, 0}} {
		r := audited(t, addCosigned(t, a.export(), is.note))
		wantFound(t, r)
		l := r.Logs[0]
		if len(l.Witnesses) != is.want || strings.Contains(text(t, r), "were not judged") {
			t.Errorf("%s: %+v, %q", is.what, l.Witnesses, r.NotJudged)
		}
		if i, err := r.Interval("XA", 1, uint64(size-1)); err != nil || i.BeforeBy != "XC" {
			t.Errorf("%s bounds nothing: %+v, %v", is.what, i, err)
		}
	}
}

// Promise: a report does not deny that an independent witness exists while a cosignature is
// unchecked. It asks for the key in that same place.
func TestUnknownWitnessIsNotDenied(t *testing.T) {
	t.Parallel()
	a := newWorld(t, terms(), "XA", "XB").at("XA")
	note, _ := a.cosignOutside(a.checkpoint(a.entries))
	r := audited(t, addCosigned(t, a.export(), note))
	wantNoText(t, text(t, r)+pageOf(t, r), "no independent witness")
	wantText(t, html.UnescapeString(pageOf(t, r)), inEnglish("limit.unknown-witness", "parties", "XA"))
	if !slices.ContainsFunc(r.NotJudged, func(s string) bool {
		return strings.Contains(s, "rewritten") && strings.Contains(s, "--witness")
	}) {
		t.Errorf("not judged: %q", r.NotJudged)
	}
}

// Promise: after a recovery, an outside witness is said to confirm one generation of a log.
func TestOutsideWitnessConfirmsOneGeneration(t *testing.T) {
	t.Parallel()
	_, a, b, c := newTrio(t, terms())
	note, key := a.cosignOutside(a.checkpoint(a.entries))
	first, size := addCosigned(t, a.export(), note), strconv.Itoa(len(a.entries))
	want := func(sentence codebook.Key, generation, size string, exports ...string) {
		t.Helper()
		r, err := audit.Replay(context.Background(), exports, audit.Options{TempDir: t.TempDir(), Witnesses: []tlog.Cosigner{key}})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		wantText(t, conclusionOf(t, r), inEnglish(sentence, "name", key.Name, "party", "XA",
			"generation", generation, "count", size, "total", size))
	}
	want("audit.outside-witness", "1", size, first)
	a.loseLog(b, c)
	second := a.exportSecond()
	want("audit.outside-witness-generation", "1", size, first, second)
	note, _ = a.cosignOutside(mustRead(t, second, export.FileCheckpoint))
	want("audit.outside-witness-generation", "2", strconv.Itoa(len(a.entries)), addCosigned(t, second, note))
}
