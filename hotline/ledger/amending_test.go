package ledger_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// TestAmendmentsDecideAlike is TestInvariants with a convention that is amended repeatedly: terms
// are added and removed, a party becomes an observer for a while, and clocks that an amendment
// ended are skipped.
func TestAmendmentsDecideAlike(t *testing.T) {
	quick.Omit(t, "plays random games")
	play(t, "15", func(g *game) {
		for range rapid.IntRange(10, 50).Draw(g.T, "steps") {
			if g.chance(15, "amended") {
				g.amend()
			}
			for _, m := range g.w.members {
				m.Convention = m.state.Convention(g.w.now)
			}
			g.step()
		}
	})
}

// amend makes the next version of the convention and gives it to every ledger.
func (g *game) amend() {
	c := g.w.convention.Convention
	c.Parties = append([]hotline.Member{}, c.Parties...)
	c.Version, c.Previous = c.Version+1, g.w.convention.Hash
	c.ValidFrom = max(c.ValidFrom, g.w.now) +
		rapid.SampledFrom([]hotline.Time{1, 60_000, 3 * 3600_000, 24 * 3600_000, 40 * 24 * 3600_000}).Draw(g.T, "valid after")
	terms := hotlinetest.Terms("crisis")
	for _, term := range []*int64{&terms.LineTest, &terms.WatchTest, &terms.Contacts} {
		if g.chance(40, "without a term") {
			*term = 0
		}
	}
	if g.chance(40, "without an alarm") {
		terms.LineAlarm = 0
	}
	terms.Automatic = g.chance(70, "automatic")
	c.Terms = terms
	observer := g.pick(6, "observer") // of three parties, or none
	for i := range c.Parties {
		c.Parties[i].Observer = i == observer
	}
	if c.Validate() != nil {
		return // an alarm without tests
	}
	var signers []*hotlinetest.Party
	for i, m := range c.Parties {
		if g.w.convention.Demands(m) || !g.w.convention.Parties[i].Observer {
			signers = append(signers, g.w.members[m.Party].Party)
		}
	}
	g.w.convention = hotlinetest.Amend(g.w.convention, &c, signers...)
	for _, p := range g.w.order {
		g.propose(g.w.members[p], &ledger.Command{Type: ledger.Document, Document: g.w.convention.Raw})
	}
}

// Promise: committed time never goes back before a clock that an amendment ended without an entry,
// even if the command that passed that clock was refused and the next one has no readings (SPEC
// §6.1 rules 2 and 3).
func TestTimeStaysAheadOfPassedClocks(t *testing.T) {
	w, a, b := pairWorld(t, func(c *hotline.Convention) { c.Terms.Contacts, c.Terms.LineAlarm = 0, 0 })
	c := w.convention.Convention
	c.Version, c.Previous, c.ValidFrom = c.Version+1, w.convention.Hash, w.now+1
	c.Terms.LineTest, c.Terms.WatchTest = 0, 0
	w.convention = hotlinetest.Amend(w.convention, &c, a.Party, b.Party, w.members["XC"].Party)
	w.documents["convention/2"] = w.convention.Raw
	for _, p := range w.order {
		w.members[p].Convention = w.convention
		w.must(w.members[p], &ledger.Command{Type: ledger.Document, Document: w.convention.Raw})
	}
	// the last line tests are due, and end
	w.now += hotline.Time(a.state.Conventions()[0].Terms.LineTest)
	w.must(a, &ledger.Command{Type: ledger.Tick})
	i := slices.IndexFunc(a.state.OpenDuties(), func(d *ledger.Duty) bool { return d.Class == hotline.DutyWatchTest })
	ended := a.state.OpenDuties()[i].Deadline
	w.now = ended + 3600_000
	r, err := w.propose(a, &ledger.Command{Type: ledger.Document, Document: w.convention.Raw}, true)
	if err != nil || r.Code != hotline.CodeOldNumber {
		t.Fatalf("a known document: %q, %v", r.Code, err)
	}
	r, err = w.propose(a, &ledger.Command{Type: ledger.Submit, Statement: a.Detection(w.now).Raw, Readings: []hotline.Reading{}}, false)
	if err != nil || r.Code != "" {
		t.Fatalf("a statement without readings: %q, %v", r.Code, err)
	}
	if a.state.Time() < ended {
		t.Errorf("the log is at %s, and a clock of %s has passed", clock(a.state.Time()), clock(ended))
	}
	w.check()
}

// Promise: a replay accepts an honest log whether or not a command without an entry ran under a
// short-lived version of the convention, which ended an overdue duty (SPEC §7.4 rule 5).
func TestReplayAcceptsEitherOutcomeOfAnUnloggedTick(t *testing.T) {
	for _, ticks := range []bool{true, false} {
		w, a, b := pairWorld(t, func(c *hotline.Convention) {
			c.Terms.LineTest, c.Terms.LineAlarm, c.Terms.WatchTest, c.Terms.Contacts = 0, 0, 0, 0
		})
		detection := a.Detection(w.now)
		w.submit(a, detection)
		first := a.Assessment(w.now, detection, []hotline.Party{"XB", "XC"})
		w.submit(a, first)
		alert := a.FlashAlert(w.now, first, []hotline.Party{"XC"})
		w.submit(a, alert)
		w.submit(a, a.By(a.Header(hotline.KindRetract, w.now, hotlinetest.To("XC"), hotlinetest.In(*alert.InCase()),
			hotlinetest.Re(alert.ID), hotlinetest.Reason("mistaken")), &hotline.Words{Text: "A mistake."}, "O1", "R1"))
		w.now += 2 * 24 * 3600_000
		w.must(a, &ledger.Command{Type: ledger.Tick}) // the alert to XB is overdue, and its last rung has fired
		w.observeBriefly(a, b, ticks)
		// Only a ledger that has ended the duty takes a second assessment that names the same
		// party.
		again := w.submit(a, a.Assessment(w.now, detection, []hotline.Party{"XB"}))
		if accepted := again.Code == ""; accepted != ticks {
			t.Fatalf("tick %t: the second assessment gets %q: %s", ticks, again.Code, again.Text)
		}
		w.submit(a, a.Detection(w.now))
		w.check()
	}
}

// Promise: the same holds for an overdue acknowledgement, which only a ledger without the tick
// still takes.
func TestReplayAcceptsEitherOutcomeForAnAcknowledgement(t *testing.T) {
	for ticks, want := range map[bool]hotline.Code{true: hotline.CodeNotOwed, false: ""} {
		w, a, b := pairWorld(t, func(c *hotline.Convention) {
			c.Terms.LineTest, c.Terms.LineAlarm, c.Terms.WatchTest, c.Terms.Contacts = 0, 0, 0, 0
		})
		text := w.send(b, "text to=XA prec=flash")
		w.now += 24 * 3600_000
		w.must(a, &ledger.Command{Type: ledger.Tick})
		w.observeBriefly(a, b, ticks)
		wantCode(t, "the acknowledgement", w.submit(a, a.Acknowledgement(w.now, text)).Code, want)
		w.submit(a, a.Detection(w.now))
		w.check()
	}
}

// observeBriefly makes XB an observer for one second in the ledger of XA, which may tick meanwhile.
func (w *world) observeBriefly(a, b *member, ticks bool) {
	for _, observes := range []bool{true, false} {
		c := w.convention.Convention
		c.Parties = slices.Clone(c.Parties)
		c.Version, c.Previous, c.ValidFrom = c.Version+1, w.convention.Hash, max(c.ValidFrom, w.now)+1000
		c.Parties[1].Observer = observes
		w.convention = hotlinetest.Amend(w.convention, &c, a.Party, b.Party, w.members["XC"].Party)
		w.must(a, &ledger.Command{Type: ledger.Document, Document: w.convention.Raw})
	}
	if w.now += 1500; ticks {
		w.must(a, &ledger.Command{Type: ledger.Tick})
	}
	w.now += 1500
	a.Convention = w.convention
}
