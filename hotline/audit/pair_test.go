package audit_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// threePartyStory returns a story in which cases concern two or three parties, in every way that a
// pair export must be able to hide.
func threePartyStory(t testing.TB) *world {
	tm := hotlinetest.Terms("crisis") // with line tests
	w := newWorld(t, tm, "XA", "XB", "XC")
	w.wakes = true
	a, b, c := w.at("XA"), w.at("XB"), w.at("XC")

	// One alert to both parties: one acknowledges in time, the other late.
	both := w.alertTo("XA", []hotline.Party{"XB", "XC"}, []hotline.Party{"XB", "XC"})
	a.send(both, "XB", "XC")
	b.acknowledge(both)
	w.advanceAll(40 * minute)
	c.acknowledge(both)

	// Both parties are named, and each gets its own alert. The hidden alert is the last one, and
	// late.
	d := a.submit(a.Detection(w.now))
	as := a.submit(a.Assessment(w.now, d, []hotline.Party{"XB", "XC"}))
	toB := a.submit(a.Alert(w.now, as, []hotline.Party{"XB"}))
	w.advanceAll(20 * minute)
	toC := a.submit(a.Alert(w.now, as, []hotline.Party{"XC"}))
	a.send(toB, "XB")
	a.send(toC, "XC")
	b.acknowledge(toB)
	c.acknowledge(toC)

	// No officer releases an alert to one of the parties, so the group sends an automatic alert.
	d = a.submit(a.Detection(w.now))
	as = a.submit(a.Assessment(w.now, d, []hotline.Party{"XB", "XC"}))
	a.submit(a.Alert(w.now, as, []hotline.Party{"XC"}))
	w.advanceAll(70 * minute)
	auto := sentOf(t, a, hotline.KindAutomaticAlert)
	a.send(auto, "XB")
	b.acknowledge(auto)

	// One officer alone alerts XC, in a case that XB joins later.
	d = a.submit(a.Detection(w.now, hotlinetest.Precedence(hotline.Flash)))
	as = a.submit(a.Assessment(w.now, d, []hotline.Party{"XC"}))
	flash := a.submit(a.FlashAlert(w.now, as, []hotline.Party{"XC"}))
	a.send(flash, "XC")
	a.send(a.submit(a.Text(w.now, "XB", "For your information.", hotlinetest.In(hotlinetest.CaseOf(d)))), "XB")
	w.advanceAll(30 * minute)
	c.acknowledge(flash)

	// Only XC is named and alerted; XB gets a later alert.
	d = a.submit(a.Detection(w.now))
	w.advanceAll(35 * minute)
	as = a.submit(a.Assessment(w.now, d, []hotline.Party{"XC"}))
	toC = a.submit(a.Alert(w.now, as, []hotline.Party{"XC"}))
	w.advanceAll(30 * minute)
	toB = a.submit(a.Alert(w.now, as, []hotline.Party{"XB"}))
	a.send(toC, "XC")
	a.send(toB, "XB")
	b.acknowledge(toB)

	// A case of XC in which XA and XB speak with each other.
	fromC := w.alertTo("XC", []hotline.Party{"XA", "XB"}, []hotline.Party{"XA", "XB"})
	c.send(fromC, "XA", "XB")
	a.send(a.submit(a.Text(w.now, "XB", "Have you seen it?", hotlinetest.In(hotlinetest.CaseOf(fromC)))), "XB")
	b.send(b.submit(b.Text(w.now, "XA", "Yes.", hotlinetest.In(hotlinetest.CaseOf(fromC)))), "XA")
	a.acknowledge(fromC)
	b.acknowledge(fromC)
	w.advanceAll(25 * 60 * minute)
	return w
}

// alertTo submits a detection, an assessment and an alert, and returns the alert.
func (w *world) alertTo(from hotline.Party, notify, to []hotline.Party) *hotline.Statement {
	w.t.Helper()
	p := w.at(from)
	d := p.submit(p.Detection(w.now))
	w.pass(minute)
	as := p.submit(p.Assessment(w.now, d, notify))
	w.pass(minute)
	return p.submit(p.Alert(w.now, as, to))
}

// advanceAll moves the time for all parties, in steps, and delivers line tests.
func (w *world) advanceAll(d hotline.Time) {
	w.t.Helper()
	for ; d > 0; d -= 5 * minute {
		w.pass(min(d, 5*minute))
		for _, code := range []hotline.Party{"XA", "XB", "XC"} {
			w.at(code).tick()
		}
		w.deliverLineTests()
	}
}

// deliverLineTests delivers all line tests and replies.
func (w *world) deliverLineTests() {
	w.t.Helper()
	for again := true; again; {
		again = false
		for _, from := range []hotline.Party{"XA", "XB", "XC"} {
			p := w.at(from)
			for _, to := range p.state.Peers() {
				for _, o := range p.state.Outbox(to) {
					if o.Kind != hotline.KindLineTest && o.Kind != hotline.KindLineReply && o.Kind != hotline.KindEscalation {
						continue
					}
					_, content, err := hotline.DecodeEntry(p.entries[o.Index])
					if err != nil {
						w.t.Fatal(err)
					}
					st, err := hotline.Parse(content.(*hotline.Sent).Statement)
					if err != nil {
						w.t.Fatal(err)
					}
					p.send(st, to)
					w.at(to).compose()
					again = true
				}
			}
		}
	}
}

// Promise: a replay of every pair export of an honest story gives no difference, and the lapses of
// the full log in the same entries.
func TestPairExportsOfThreeParties(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	w := threePartyStory(t)
	full := map[hotline.Party]string{}
	var all []string
	for code := range w.parties {
		full[code] = w.at(code).export()
		all = append(all, full[code])
	}
	whole := audited(t, all...)
	if whole.ExitCode() != audit.ExitTerms {
		t.Fatalf("full logs: %+v", whole.Observations)
	}
	for code, dir := range full {
		for with := range w.parties {
			if with == code {
				continue
			}
			r := audited(t, pairOf(t, dir, with))
			for _, o := range r.Observations {
				o.Text = ""
				if !slices.ContainsFunc(whole.Observations, func(x audit.Observation) bool {
					return x.Code == o.Code && x.Party == o.Party && x.Entry == o.Entry
				}) {
					t.Errorf("pair %s with %s: %+v", code, with, r.Observations)
				}
			}
			l := r.Logs[0]
			if l.Decided != l.Shown || l.Shown == l.Size {
				t.Errorf("pair %s with %s: decided %d of %d shown of %d", code, with, l.Decided, l.Shown, l.Size)
			}
		}
	}
}

// Promise: pair exports are compared with each other and with full exports.
func TestPairExportsCrossCheck(t *testing.T) {
	quick.Omit(t, "audits a story several times")
	t.Parallel()
	w := threePartyStory(t)
	a, b := w.at("XA").export(), w.at("XB").export()
	for _, dirs := range [][]string{{pairOf(t, a, "XB"), pairOf(t, b, "XA")}, {pairOf(t, a, "XB"), b},
		{a, pairOf(t, b, "XA"), pairOf(t, a, "XC")}} {
		r := audited(t, dirs...)
		for _, o := range r.Observations {
			if o.Class == audit.Protocol {
				t.Errorf("%v: %+v", dirs, o)
			}
		}
	}
}

// Promise: a pair export that hides a deadline towards the other party is observed, since the rules
// demand the deadline before the next entry.
func TestHiddenDeadlineOfAPairIsObserved(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	w := threePartyStory(t)
	a := w.at("XA")
	full := a.export()
	tried := 0
	for i, raw := range a.entries {
		_, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		due, ok := content.(*hotline.Due)
		if !ok || due.Peer != "XB" || i == len(a.entries)-1 {
			continue
		}
		tried++
		if r := audited(t, hideEntry(t, full, "XB", uint64(i))); r.ExitCode() != audit.ExitProtocol {
			t.Errorf("the hidden deadline %+v in entry %d of %d goes unnoticed", due, i, len(a.entries))
		}
	}
	if tried == 0 {
		t.Fatal("the story has no deadline towards XB")
	}
}
