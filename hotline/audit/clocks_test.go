package audit_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// withClockOffset lets a party act with a clock that differs from the others' by offset.
func (w *world) withClockOffset(offset hotline.Time, act func()) {
	w.now += offset
	act()
	w.now -= offset
}

// wantEach fails unless the report has exactly these observations, each of class protocol and with
// both parties in its text.
func wantEach(t *testing.T, r *audit.Report, want ...string) {
	t.Helper()
	wantFound(t, r, want...)
	for _, o := range r.Observations {
		if !strings.Contains(o.Text, string(o.Party)) || !strings.Contains(o.Text, string(o.Other)) ||
			!strings.Contains(o.Text, "nothing here shows which") {
			t.Errorf("its words name not both sides: %+v", o)
		}
	}
	if r.ExitCode() != audit.ExitProtocol {
		t.Errorf("exit code %d", r.ExitCode())
	}
}

// Promise: a witness that cosigns with a far too early time cannot get another party blamed alone,
// through a cosigned checkpoint or an anchor. The witness is named with the log, and in each
// interval that it bounds.
func TestEarlyCosignatureNamesItsWitnessToo(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a := w.at("XA")
	w.pass(120 * minute)
	w.now = w.now / second * second
	a.submit(a.Detection(w.now))
	last := uint64(len(a.entries) - 1)
	var note, anchor []byte
	w.withClockOffset(-60*minute, func() { note, anchor = a.cosignedBy(len(a.entries), "XC"), a.anchor("XC") })
	r := audited(t, addCosigned(t, a.export(), note))
	wantEach(t, r, "time-contradiction@XA|XC")
	if o := r.Observations[0]; o.Entry != last {
		t.Errorf("it stands at entry %d, want the last under the cosignature, %d", o.Entry, last)
	}
	wantInterval(t, r, "XA", last, audit.Interval{Before: w.now - 60*minute + 999, BeforeBy: "XC"})
	a.anchored("XB", anchor)
	wantEach(t, audited(t, a.export()), "time-contradiction@XA|XC")
}

// Promise: if the bounds of an entry contradict each other, both signers are named.
func TestIntervalThatContradictsItselfNamesBothSigners(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, b := w.at("XA"), w.at("XB")
	w.pass(120 * minute)
	b.send(b.submit(b.Text(w.now, "XA", "Please call.")), "XA")
	received := newestOf(t, a, hotline.EntryReceived)
	var note []byte
	w.withClockOffset(-60*minute, func() { note = a.cosignedBy(len(a.entries), "XC") })
	r := audited(t, addCosigned(t, a.export(), note))
	i, err := r.Interval("XA", 1, received)
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := i.Contradiction(); !ok || !strings.Contains(i.Words(), "signed by XB") || !strings.Contains(i.Words(), "signed by XC") ||
		!strings.Contains(i.Words(), "contradict each other") {
		t.Errorf("%s", i.Words())
	}
}

// Promise: a witness that dates a cosignature before one of its own signatures already in the log
// is named alone. That cosignature gives no time bound, and contradicts the log only as far as the
// earlier signature does. Signatures logged later do not count.
func TestWitnessThatContradictsItselfIsNamedAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, c := w.at("XA"), w.at("XC")
	w.pass(120 * minute)
	early := func() (note []byte) {
		w.withClockOffset(-60*minute, func() { note = a.cosignedBy(len(a.entries), "XC") })
		return note
	}
	before := early()
	if r := audited(t, addCosigned(t, a.export(), before)); len(r.Observations) != 0 {
		t.Fatalf("before anything: %+v", r.Observations)
	}
	a.submit(a.Detection(w.now))
	before = early()
	st := c.submit(c.Text(w.now, "XA", "Please call."))
	c.send(st, "XA")
	wantEach(t, audited(t, addCosigned(t, a.export(), before)), "time-contradiction@XA|XC")
	r := audited(t, addCosigned(t, a.export(), early()))
	wantFound(t, r, "time-contradiction@XC")
	if o := r.Observations[0]; o.Entry != c.results[st.ID].Index || !strings.Contains(o.Text, "XA") || r.ExitCode() != audit.ExitProtocol {
		t.Errorf("observed %+v, want entry %d", o, c.results[st.ID].Index)
	}
	if i, err := r.Interval("XA", 1, uint64(len(a.entries)-1)); err != nil || i.Before != 0 {
		t.Errorf("its cosignature bounds an entry: %+v, %v", i, err)
	}
	w.pass(6 * minute)
	a.submit(a.Detection(w.now))
	wantFound(t, audited(t, addCosigned(t, a.export(), early())), "time-contradiction@XC", "time-contradiction@XA|XC")
}

// Promise: a party with a fast clock cannot get others blamed alone for naming or cosigning a head
// of its log.
func TestFastClockIsNamedBesideWhoNamesItsHead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, b, c := w.at("XA"), w.at("XB"), w.at("XC")
	w.pass(60 * minute)
	w.withClockOffset(30*minute, func() { b.submit(b.Detection(w.now)) })
	st := a.submit(textWithHead(a, b.state.Size(), b.state.Root()))
	r := audited(t, a.export(), b.export())
	wantEach(t, r, "back-dated@XA|XB")
	if o := r.Observations[0]; o.Entry != a.results[st.ID].Index {
		t.Errorf("observed %+v", o)
	}
	c.witness("XB", b.checkpoint(b.entries))
	wantEach(t, audited(t, b.export(), c.export()), "back-dated@XC|XB")
}

// Promise: a contradiction between tender and receipt is one observation of both parties, the same
// from either log.
func TestTenderAndReceiptNameBothClocks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	w.pass(60 * minute)
	st := a.submit(a.Text(w.now, "XB", "one"))
	var receipt, tender []byte
	w.withClockOffset(-30*minute, func() { receipt, tender = a.deliver(st, "XB") })
	w.pass(minute)
	a.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
	for _, dirs := range [][]string{{a.export()}, {b.export()}, {a.export(), b.export()}} {
		r := audited(t, dirs...)
		wantEach(t, r, "time-contradiction@XB|XA")
		if o := r.Observations[0]; o.Entry != newestOf(t, b, hotline.EntryReceived) {
			t.Errorf("observed %+v", o)
		}
	}
	w = newWorld(t, terms(), "XA", "XB")
	a, b = w.at("XA"), w.at("XB")
	st = a.submit(a.Text(w.now, "XB", "one"))
	w.withClockOffset(30*minute, func() { receipt, tender = a.deliver(st, "XB") })
	a.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
	wantEach(t, audited(t, a.export(), b.export()), "time-contradiction@XA|XB")
}

// Promise: a party that signs with a wrong clock is always named, and no other party is named
// without it.
func TestWrongClockIsAlwaysNamed(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	all := []hotline.Party{"XA", "XB", "XC"}
	for _, offset := range []hotline.Time{-30 * minute, 30 * minute} {
		for _, wrong := range all {
			w := newWorld(t, terms(), all...)
			clock := func(p *peer) hotline.Time {
				if p.Code == wrong {
					return offset
				}
				return 0
			}
			w.pass(60 * minute)
			notes := map[hotline.Party][]byte{}
			for i, from := range all {
				p := w.at(from)
				for _, q := range []*peer{w.at(all[(i+1)%3]), w.at(all[(i+2)%3])} {
					var st *hotline.Statement
					var anchor, receipt, tender []byte
					w.withClockOffset(clock(q), func() { anchor = p.anchor(q.Code) })
					w.withClockOffset(clock(p), func() {
						st = p.Text(w.now, q.Code, "words", func(h *hotline.Header) {
							h.Peer = &hotline.PeerHead{Origin: fmt.Sprintf("hotline/%s/1", q.Code),
								Size: q.state.Size(), Root: q.state.Root()}
						})
						p.results[st.ID] = p.do(&ledger.Command{Type: ledger.Submit, Statement: st.Raw, Anchor: anchor})
					})
					w.pass(second)
					w.withClockOffset(clock(q), func() { receipt, tender = p.deliver(st, q.Code) })
					w.withClockOffset(clock(p), func() { p.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender}) })
					w.withClockOffset(clock(q), func() {
						q.witness(from, p.checkpoint(p.entries))
						notes[from] = p.cosignedBy(len(p.entries), q.Code)
					})
					w.pass(61 * minute)
				}
			}
			var every []string
			for _, p := range all {
				dir := addCosigned(t, w.at(p).export(), notes[p])
				every = append(every, dir)
			}
			subsets := [][]string{every}
			for i := range every {
				subsets = append(subsets, every[i:i+1], []string{every[i], every[(i+1)%3]})
			}
			for _, dirs := range subsets {
				r := audited(t, dirs...)
				for _, o := range r.Observations {
					if o.Class == audit.Protocol && o.Party != wrong && o.Other != wrong {
						t.Errorf("%s is wrong by %d, and not named: %+v", wrong, offset, o)
					}
				}
				if len(dirs) > 1 && !slices.ContainsFunc(r.Observations, func(o audit.Observation) bool { return o.Class == audit.Protocol }) {
					t.Errorf("%s is wrong by %d, and nothing is observed in %d logs", wrong, offset, len(dirs))
				}
			}
		}
	}
}

// Promise: however many clock conflicts a peer causes, a fork of the log is still reported.
func TestForkIsToldBesideManyContradictions(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	w := newWorld(t, terms(), "XA", "XB")
	a, b := w.at("XA"), w.at("XB")
	var sent []*hotline.Statement
	w.withClockOffset(10*minute, func() {
		for range audit.MaxObservations + 1 {
			sent = append(sent, a.submit(a.Text(w.now, "XB", "words")))
		}
	})
	for _, st := range sent {
		a.deliver(st, "XB")
		w.pass(1)
	}
	b.send(b.submit(b.Text(w.now, "XA", "words")), "XA")
	entries := slices.Clone(b.entries)
	i := last(t, entries, hotline.EntrySent)
	entries[i] = editEntry(t, entries[i], func(e *hotline.Entry, _ any) { e.Salt[0] ^= 1 })
	r := audited(t, a.export(), b.exportOf(entries))
	if got := observationCodes(r); !slices.Contains(got, "fork@XB") || !slices.Contains(got, "time-contradiction@XB|XA") ||
		r.MoreProtocol == 0 {
		t.Errorf("no fork among %d observations, %d more", len(got), r.MoreProtocol)
	}
}

// Promise: wherever an observation names one of two parties, it names both: in the text, the table,
// the page and the statistics.
func TestBothPartiesAreShownEverywhere(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a := w.at("XA")
	w.pass(120 * minute)
	a.submit(a.Detection(w.now))
	var note []byte
	w.withClockOffset(-60*minute, func() { note = a.cosignedBy(len(a.entries), "XC") })
	r := audited(t, addCosigned(t, a.export(), note))
	var table, page, figures bytes.Buffer
	s, err := tally.NewStatistics(r)
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{render.WriteCSV(r, &table, "observations"), render.WriteHTMLReport(r, &page, codebook.English), render.WriteStatistics(s, &figures, render.TextOptions{})} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for what, shown := range map[string][2]string{
		"text":    {text(t, r), "XA or XC, XA entry "},
		"table":   {table.String(), ",XA,XC,"},
		"page":    {page.String(), "XA or XC</th>"},
		"figures": {figures.String(), "XA or XC"},
	} {
		if !strings.Contains(shown[0], shown[1]) {
			t.Errorf("the %s does not name both:\n%s", what, shown[0])
		}
	}
	if c := s.Observations; len(c) != 1 || c[0].Party != "XA" || c[0].Other != "XC" || c[0].Count != 1 {
		t.Errorf("figures %+v", c)
	}
}

// Promise: many contradictions with one peer do not hide a contradiction with another.
func TestManyContradictionsOfOneHideNoOther(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	w := newWorld(t, terms(), "XA", "XB", "XC")
	a, b, c := w.at("XA"), w.at("XB"), w.at("XC")
	var sent []*hotline.Statement
	w.withClockOffset(10*minute, func() {
		for range audit.MaxObservations + 1 {
			sent = append(sent, a.submit(a.Text(w.now, "XB", "words")))
		}
		sent = append(sent, c.submit(c.Text(w.now, "XB", "words")))
	})
	for _, st := range sent {
		w.at(st.Header.From).deliver(st, "XB")
		w.pass(1)
	}
	r := audited(t, b.export())
	if got := observationCodes(r); len(got) != audit.MaxObservations+1 || !slices.Contains(got, "time-contradiction@XB|XC") ||
		r.MoreProtocol != 1 {
		t.Errorf("%d observations, %d more, and XC is among them: %v", len(got), r.MoreProtocol,
			slices.Contains(got, "time-contradiction@XB|XC"))
	}
}

// Promise: a witness in an anchor that contradicts its own earlier signature is named alone, by
// every log that holds the anchor.
func TestWitnessOfAnAnchorThatContradictsItselfIsNamedAlone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		word  bool
		after hotline.Time
		want  []string
	}{
		"before anything":      {want: []string{"time-contradiction@XA|XC"}},
		"after its own word":   {word: true, want: []string{"time-contradiction@XC"}},
		"well after that word": {word: true, after: 6 * minute, want: []string{"time-contradiction@XC", "time-contradiction@XA|XC"}},
	} {
		w := newWorld(t, terms(), "XA", "XB", "XC")
		a, witness := w.at("XA"), w.at("XC")
		w.pass(120 * minute)
		a.submit(a.Detection(w.now))
		st := witness.submit(witness.Text(w.now, "XA", "Please call."))
		if c.word {
			witness.send(st, "XA")
		}
		w.pass(c.after)
		a.submit(a.Detection(w.now))
		last := uint64(len(a.entries) - 1)
		var anchor []byte
		w.withClockOffset(-60*minute, func() { anchor = a.anchor("XC") })
		if !c.word {
			witness.send(st, "XA") // too late to count
		}
		a.send(a.anchored("XB", anchor), "XB")
		for _, dirs := range [][]string{{a.export()}, {a.export(), w.at("XB").export()}} {
			r := audited(t, dirs...)
			wantFound(t, r, c.want...)
			for _, o := range r.Observations {
				if o.Party == "XC" && o.Entry != witness.results[st.ID].Index {
					t.Errorf("%s: observed %+v", name, o)
				}
			}
			i, err := r.Interval("XA", 1, last)
			if err != nil || (i.BeforeBy == "XC") == c.word {
				t.Errorf("%s: its cosignature bounds an entry: %+v, %v", name, i, err)
			}
		}
	}
}

// Promise: the audit explains a difference of clocks and times each deadline by both. Neither
// direction, nor the word of its officers, gets an evader a better result than being late openly.
func TestDeadlinesWhileClocksDiffer(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	for name, c := range map[string]struct {
		atReceipt, atAnswer hotline.Time // errors of XB's clock
		after               hotline.Time // the true delay; the term is 10 minutes
		findings, says      string
	}{
		"accident": {0, 15 * minute, 20 * second, "late/own-log:1 officers-earlier:1 in-time-by-other:1",
			"the clock of XB was 15m0s ahead of that of XA; by the clock of XA: due"},
		"late, feigns an accident": {0, 15 * minute, 12 * minute, "late/own-log:1 officers-earlier:1 late-by-other:1", "2m0s late"},
		"late, receipts ahead":     {15 * minute, 0, 20 * minute, "late-by-other:1", "10m0s late"},
		"late, answers behind":     {0, -15 * minute, 20 * minute, "late-by-other:1", "the clock of XA was 15m0s ahead of that of XB"},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, b, third := newTrio(t, terms())
			var receipt, tender []byte
			st := a.submit(a.Text(w.now, "XB", "Please call.", hotlinetest.Precedence(hotline.Flash)))
			w.withClockOffset(c.atReceipt, func() { receipt, tender = a.deliver(st, "XB") })
			a.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
			w.pass(c.after)
			ack := b.Acknowledgement(w.now, st)
			w.withClockOffset(c.atAnswer, func() { b.submit(ack) })
			receipt, tender = b.deliver(ack, "XA")
			w.withClockOffset(c.atAnswer, func() { b.do(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender}) })
			dirs := []string{a.export(), b.export(), third.export()}
			r := audited(t, dirs...)
			wantText(t, wantConduct(t, r, audit.ExitProtocol, "broken-by-either:1", "broken-by-either:1 "+c.findings, ""),
				"The clocks of XA and XB differed.", "The difference reached 15")
			wantText(t, text(t, r), c.says)
			wantConduct(t, auditedAsOwnProgram(t, "XB", dirs...), audit.ExitProtocol, "broken-by-either:1",
				"broken-by-either:1 "+strings.Replace(c.findings, "own-log", "computed", 1)+" own-program:1", "")
			// Nor does it help to keep the log back.
			alone := findingsOf(conductIn(t, audited(t, dirs[0]), audit.Selection{}), "XB")
			if !strings.Contains(alone, "late/") || strings.Contains(alone, "in-time-by-other") != (name == "accident") {
				t.Errorf("by the log of XA alone: %s", alone)
			}
		})
	}
}

// Promise: a party that corrects its clock, and then cosigns by it, is not said to have broken a
// rule. The exit code stays, and later duties are not in doubt.
func TestCorrectedClockIsExplained(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	st := b.Text(w.now, "XA", "Please call.")
	w.withClockOffset(15*minute, func() { b.submit(st) })
	b.send(st, "XA")
	a.acknowledge(st)
	note := a.cosignedBy(len(a.entries), "XB")
	w.pass(oneDay)
	b.acknowledge(a.say(a.Text(w.now, "XB", "Thank you.")))
	r := audited(t, addCosigned(t, a.export(), note), b.export(), c.export())
	said := wantConduct(t, r, audit.ExitProtocol, "broken-by-either:2", "broken-by-either:2 clock-set-back:1 officers-earlier:1", "")
	if strings.Contains(said, "broken") || len(r.Clocks) != 1 {
		t.Errorf("%+v\n%s", r.Clocks, said)
	}
	wantVerdicts(t, verdictsOf(t, r, func(v *audit.Verdict) bool { return owed(v) && v.Clocks != nil }), "XA: owed acknowledge in-time")
}
