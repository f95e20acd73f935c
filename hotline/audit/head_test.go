package audit_test

import (
	"html"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ledger"
)

// textWithHead returns a text from XA to XB with a head of XB's log.
func textWithHead(p *peer, size uint64, root tlog.Hash) *hotline.Statement {
	return p.Text(p.w.now, "XB", "words", func(h *hotline.Header) {
		h.Peer = &hotline.PeerHead{Origin: "hotline/XB/1", Size: size, Root: root}
	})
}

// Promise: if a statement names a false head of the receiver's log, with another root or too many
// entries, its sender is named at the sender's entry, and not the receiver. The result is the same
// from either log, from both, and for every end of the receiver's export.
func TestFalseHeadIsToldOfItsSender(t *testing.T) {
	t.Parallel()
	for name, beyond := range map[string]int{"another root": 0, "the entry itself": 1, "beyond the end": 1000} {
		w := newWorld(t, terms(), "XA", "XB")
		a, b := w.at("XA"), w.at("XB")
		st := a.submit(textWithHead(a, uint64(len(b.entries)+beyond), tlog.Hash{1}))
		receipt, tender := a.deliver(st, "XB")
		short := b.export()
		b.submit(b.Detection(w.now))
		a.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
		for _, dirs := range [][]string{{b.export()}, {short}, {b.pair("XA")}, {a.export(), b.export()},
			{a.export(), short, b.pair("XA")}} {
			r := audited(t, dirs...)
			wantCodes(t, r, "head-not-in-log@XA")
			if o := r.Observations; len(o) != 1 || o[0].Entry != a.results[st.ID].Index ||
				!strings.Contains(o[0].Text, "which of the two") {
				t.Errorf("%s: observed %+v, want entry %d", name, o, a.results[st.ID].Index)
			}
		}
	}
}

// Promise: a head beyond the end of its log's export blames no party, as long as the log does not
// hold the statement that names the head.
func TestHeadBeyondACutExportIsNotShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	cut := b.export()
	b.submit(b.Detection(w.now))
	a.send(a.submit(textWithHead(a, b.state.Size(), b.state.Root())), "XB")
	r := audited(t, a.export(), cut)
	wantFound(t, r)
	if !slices.ContainsFunc(r.NotJudged, func(s string) bool { return strings.Contains(s, "beyond the end of its export") }) {
		t.Errorf("not judged: %q", r.NotJudged)
	}
	wantFound(t, audited(t, a.export(), b.export()))
}

// Promise: a party that names a signed head is not accused when the signer shows another log, or a
// shorter one: the signer is.
func TestForkedLogDoesNotAccuseWhoNamedItsHead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	before := slices.Clone(b.entries)
	b.submit(b.Detection(w.now))
	b.submit(b.Detection(w.now))
	a.witness("XB", b.checkpoint(b.entries))
	st := a.submit(textWithHead(a, b.state.Size(), b.state.Root()))
	sender, tender := a.tendered(st)
	raw, err := hotline.EncodeEntry(hotline.EntryReceived, w.now, [16]byte{1}, hotline.ReceivedScope("XB", st), hotline.Outside,
		&hotline.Received{Statement: st.Raw, Sender: sender, Tender: tender, Voters: 3})
	if err != nil {
		t.Fatal(err)
	}
	shorter := append(before, raw) // XB drops its later entries
	for name, entries := range map[string][][]byte{"shorter": shorter, "as long": append(slices.Clone(shorter), b.entries[len(before)])} {
		got := observationCodes(audited(t, a.export(), b.exportOf(entries)))
		if slices.ContainsFunc(got, func(s string) bool { return strings.HasSuffix(s, "@XA") }) || !slices.Contains(got, "fork@XB") {
			t.Errorf("%s: observed %v", name, got)
		}
	}
	// Here another signature proves the fork, but no signature covers the named head.
	c := newWorld(t, terms(), "XA", "XB")
	honest, _ := shortStory(t, "one")
	x := c.at("XB")
	x.submit(x.Text(c.now, "XA", "another history"))
	for range 6 {
		x.submit(x.Detection(c.now))
	}
	h := honest.at("XA")
	h.submit(textWithHead(h, honest.at("XB").state.Size(), honest.at("XB").state.Root()))
	r := audited(t, h.export(), x.export())
	if got := observationCodes(r); slices.Contains(got, "head-not-in-log@XA") || !slices.Contains(got, "fork@XB") {
		t.Errorf("observed %v", got)
	}
	if !slices.ContainsFunc(r.NotJudged, func(s string) bool { return strings.Contains(s, "heads of XB") }) {
		t.Errorf("not judged: %q", r.NotJudged)
	}
}

// Promise: if a log presents another party's statement as its own, that party is blamed for neither
// a false time nor a false head.
func TestStatementOfAnotherInTheOwnPlaceAccusesNobodyElse(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, b, c := w.at("XA"), w.at("XB"), w.at("XC")
	w.pass(60 * minute)
	c.submit(c.Detection(w.now))
	st := b.submit(b.Text(w.now, "XC", "words", func(h *hotline.Header) {
		h.Peer = &hotline.PeerHead{Origin: "hotline/XC/1", Size: c.state.Size(), Root: c.state.Root()}
	}))
	// stops the replay here
	entries := a.forge(a.entries, a.Text(w.now, "XB", "zero").Raw, hotline.Sequence{To: "XB", N: 7})
	at := len(entries)
	entries = a.forge(entries, st.Raw, hotline.Sequence{To: "XC", N: 1})
	entries[at] = editEntry(t, entries[at], func(e *hotline.Entry, _ any) { e.Time = w.now - 59*minute })
	r := audited(t, a.exportOf(entries), b.export(), c.export())
	for _, o := range r.Observations {
		if o.Party != "XA" {
			t.Errorf("observed %+v", o)
		}
	}
	if !slices.ContainsFunc(r.Observations, func(o audit.Observation) bool { return o.Entry == uint64(at) && o.Code == audit.DecisionDiffers }) {
		t.Errorf("XA is not told of what it logged: %+v", r.Observations)
	}
	if i, err := r.Interval("XC", 1, c.state.Size()-1); err != nil || i.Before != 0 && i.Before < w.now {
		t.Errorf("the entry of XC is said to be seen at %+v, %v", i, err)
	}
}

// Promise: a back-dated statement is observed at the sender's entry, by every log that holds the
// statement. The observation also names the owner of the head that contradicts the time.
func TestBackDatedStatementIsToldAtItsEntry(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	w.pass(60 * minute)
	b.submit(b.Detection(w.now))
	size, root := b.state.Size(), b.state.Root()
	w.pass(-50 * minute)
	st := a.submit(a.Text(w.now, "XB", "old", func(h *hotline.Header) {
		h.Peer = &hotline.PeerHead{Origin: "hotline/XB/1", Size: size, Root: root}
	}))
	w.pass(50 * minute)
	a.deliver(st, "XB")
	for _, dirs := range [][]string{{b.export()}, {a.export(), b.export()}} {
		r := audited(t, dirs...)
		wantCodes(t, r, "back-dated@XA|XB")
		if len(r.Observations) != 1 || r.Observations[0].Entry != a.results[st.ID].Index {
			t.Errorf("observed %+v", r.Observations)
		}
	}
}

// Promise: many false heads from one peer do not hide a fork of the log that holds them.
func TestForkIsToldBesideManyFalseHeads(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	for range audit.MaxObservations + 1 {
		a.send(a.submit(textWithHead(a, 1, tlog.Hash{1})), "XB")
		w.pass(second)
	}
	entries := slices.Clone(b.entries)
	i := last(t, entries, hotline.EntryReceived)
	entries[i] = editEntry(t, entries[i], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 })
	r := audited(t, a.export(), b.exportOf(entries))
	if got := observationCodes(r); !slices.Contains(got, "fork@XB") || !slices.Contains(got, "head-not-in-log@XA") {
		t.Errorf("no fork among %d observations, %d more", len(got), r.MoreProtocol)
	}
}

// blameIn returns the headline of a report, and its page and texts that have a conclusion.
func blameIn(t *testing.T, r *audit.Report) (headline string, texts []string) {
	t.Helper()
	conclusion := conclusionOf(t, r)
	return strings.Split(conclusion, "\n")[2], []string{conclusion, text(t, r), html.UnescapeString(pageOf(t, r))}
}

// Promise: where a statement contradicts the log that it names, no text blames the sender alone.
// Two histories of that log explain it, but clear nobody. A fork of another log explains nothing.
func TestFalseHeadIsNotPutOnItsSender(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	b.submit(b.Detection(w.now))
	a.submit(textWithHead(a, b.state.Size(), tlog.Hash{1}))
	// forked returns an export that differs, above the named head, from what a witness holds.
	forked := func(p, witness *peer) string {
		p.submit(p.Detection(w.now))
		witness.witness(p.Code, p.checkpoint(p.entries))
		entries, end := slices.Clone(p.entries), len(p.entries)-1
		entries[end] = editEntry(t, entries[end], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 })
		return p.exportOf(entries)
	}
	forkedB, forkedC := forked(b, a), forked(c, b)
	broken := func(parties string) string { return inEnglish("audit.lead-broken", "parties", parties) }
	contradiction := inEnglish("audit.lead-contradiction", "parties", "XA and XB")
	for _, is := range []struct {
		exports  []string
		headline string
		sentence codebook.Key
	}{
		{[]string{a.export(), b.export()}, contradiction, "audit.head-either"},
		{[]string{a.export(), b.export(), forkedC}, broken("XC") + " " + contradiction, "audit.head-either"},
		{[]string{a.export(), forkedB}, broken("XB"), "audit.head-forked"},
	} {
		r := audited(t, is.exports...)
		headline, texts := blameIn(t, r)
		if !strings.HasPrefix(headline, is.headline) || is.sentence == "audit.head-forked" && strings.Contains(headline, "XA") {
			t.Errorf("headline: %s\nwant: %s", headline, is.headline)
		}
		for _, text := range texts {
			wantText(t, text, inEnglish(is.sentence, "party", "XA", "other", "XB"))
			wantNoText(t, text, inEnglish("audit.conduct-broken", "party", "XA"),
				"  XA: "+inEnglish("observation.head-not-in-log"))
		}
		sender := conductIn(t, r, audit.Selection{}).Parties[0]
		if sender.Clear || r.ExitCode() != audit.ExitProtocol || !slices.Contains(observationCodes(r), "head-not-in-log@XA") {
			t.Errorf("the sender is cleared: %+v, %v", sender, observationCodes(r))
		}
	}

	// The fork does not excuse what else the sender did.
	lied := a.forge(a.entries, a.Text(w.now, "XB", "zero").Raw, hotline.Sequence{To: "XB", N: 7})
	headline, _ := blameIn(t, audited(t, a.exportOf(lied), forkedB))
	wantText(t, headline, broken("XA and XB"))
}

// Promise: the files of a dossier keep their words for a false head and for an unknown witness, so
// that stored dossiers stay whole. Its summary says what those words leave out.
func TestDossierKeepsItsWordsForHeadsAndWitnesses(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	assessment := a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now)), []hotline.Party{"XB"}))
	alert := a.say(a.Alert(w.now, assessment, []hotline.Party{"XB"}, func(h *hotline.Header) {
		h.Peer = &hotline.PeerHead{Origin: "hotline/XB/1", Size: 1, Root: tlog.Hash{1}}
	}))
	note, _ := a.cosignOutside(a.checkpoint(a.entries))
	dir, sum := dossierOf(t, *alert.InCase(), []string{addCosigned(t, a.export(), note), b.export()})
	wantText(t, string(mustRead(t, dir, "REPORT.en.html")), inEnglish("audit.lead-broken", "parties", "XA"),
		inEnglish("observation.head-not-in-log"), inEnglish("limit.unwitnessed", "parties", "XA, XB"))
	wantText(t, string(mustRead(t, dir, "observations.txt")),
		"the log of XA was not rewritten as a whole: in a convention of two parties no independent witness exists")
	if sum.Contradicted != "XA" || sum.UnknownWitness != "XA" {
		t.Errorf("%+v", sum)
	}
}
