package audit_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// nameRootOfXC has XA and XB name the root key of holder for XC. It enters that amendment, and a
// second directory of holder, into the given logs.
func nameRootOfXC(w *world, holder *hotlinetest.Party, logs ...*peer) {
	a, b := w.at("XA"), w.at("XB")
	next := a.Convention.Convention
	next.Version, next.Previous, next.ValidFrom = 2, a.Convention.Hash, w.now
	next.Parties = slices.Clone(next.Parties)
	next.Member("XC").Root = holder.Root.Public()
	amendment := hotlinetest.Amend(a.Convention, &next, a.Party, b.Party, holder)
	holder.Number = 2
	for _, p := range logs {
		p.do(&ledger.Command{Type: ledger.Document, Document: amendment.Raw})
		p.do(&ledger.Command{Type: ledger.Document, Document: holder.Directory(2).Raw})
	}
}

// secondHistory returns a party whose log continues the entries that p has so far.
func secondHistory(p *peer, keys *hotlinetest.Party) *peer {
	twin := &peer{Party: keys, w: p.w, state: ledger.New(), results: map[hotline.ID]*ledger.Result{}, seeds: 1 << 20}
	twin.do(&ledger.Command{Type: ledger.Genesis,
		Genesis: &hotline.Genesis{Party: p.Code, Generation: 1, Convention: p.Convention.ID, Rules: 1}})
	twin.do(&ledger.Command{Type: ledger.Members, Voters: []string{p.Name("1"), p.Name("2"), p.Name("3")}})
	twin.do(&ledger.Command{Type: ledger.Document, Document: p.Convention.Raw})
	for _, code := range []hotline.Party{"XA", "XB", "XC"} {
		twin.do(&ledger.Command{Type: ledger.Document, Document: p.w.at(code).Directory(1).Raw})
	}
	return twin
}

// wantForkOfXC expects a fork of XC, and checks whether the report blames XC alone for it.
func wantForkOfXC(t *testing.T, r *audit.Report, alone bool) {
	t.Helper()
	blamed := slices.ContainsFunc(r.Observations, func(o audit.Observation) bool { return o.KeyNamedIn == 0 })
	if !slices.Contains(observationCodes(r), "fork@XC") || r.ExitCode() != audit.ExitProtocol || blamed != alone {
		t.Errorf("exit code %d after %+v", r.ExitCode(), r.Observations)
	}
	if headline := headlineOf(t, r); strings.Contains(headline, "XC") != alone {
		t.Errorf("the headline is: %s", headline)
	}
	if !alone {
		wantText(t, conclusionOf(t, r), "Either XC broke a rule or proof, or the holder of the root key that XA and XB named")
	}
}

// Promise: a party is not accused of what was signed under a root key that others named for it,
// whichever of the two logs in its name the auditor gets.
func TestTakenOverPartyIsNotAccused(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	for range 4 {
		c.send(c.submit(c.Text(w.now, "XA", "true words")), "XA")
	}
	impostor := secondHistory(c, hotlinetest.NewParty("XC", "impostor"))
	nameRootOfXC(w, impostor.Party, a, b, impostor)
	impostor.send(impostor.submit(impostor.Text(w.now, "XB", "false words")), "XB")
	for _, dirs := range [][]string{{b.export(), c.export()}, {a.export(), impostor.export()},
		{c.export(), impostor.export()}, {a.export(), b.export()}} {
		wantForkOfXC(t, audited(t, dirs...), false)
	}
}

// Promise: a party that has signed two histories is not excused when its root key is repaired
// later, even if it changes its log key too.
func TestRepairExcusesNoEarlierFork(t *testing.T) {
	t.Parallel()
	for _, newLogKey := range []bool{false, true} {
		w, a, b, c := newTrio(t, terms())
		forged := secondHistory(c, c.Party)
		c.send(c.submit(c.Text(w.now, "XB", "what it said")), "XB")
		forged.submit(forged.Detection(w.now))
		if newLogKey { // Its new checkpoint proves nothing then, but XA holds the forged tree too.
			forged.send(forged.submit(forged.Text(w.now, "XA", "what it shows")), "XA")
			c.Log = c.Key(keys.Ed25519, "second log key")
		}
		c.Root = c.Key(keys.Ed25519, "second root key")
		nameRootOfXC(w, c.Party, a, b, forged)
		wantForkOfXC(t, audited(t, a.export(), b.export(), forged.export()), true)
	}
}

// Promise: a party is not accused because the holder of a root key that others named for it has
// declared an early end of its log.
func TestTakenOverPartyIsNotAccusedOfClosing(t *testing.T) {
	t.Parallel()
	w, _, b, c := newTrio(t, terms())
	impostor := hotlinetest.NewParty("XC", "impostor")
	nameRootOfXC(w, impostor, b)
	d := impostor.Page(3)
	d.Generation, d.Closed = 2, &hotline.ClosedLog{Size: 2, Root: rootOf(c.entries[:2])}
	d.Log = impostor.Key(keys.Ed25519, "log of the second generation").Public()
	b.do(&ledger.Command{Type: ledger.Document, Document: impostor.SignDirectory(d)})
	r := audited(t, b.export(), c.export())
	if wantFound(t, r, "closed-otherwise@XC"); r.Observations[0].KeyNamedIn != 2 {
		t.Errorf("observed %+v", r.Observations)
	}
}
