package ledger_test

import (
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// Promise: projections agree with the whole log on the duties to alert, which assessments and
// alerts to hidden parties open and close. Each random run stays in one case, while XC leaves and
// returns.
func TestPartsAlertAsTheLog(t *testing.T) {
	quick.Omit(t, "replays every part of a log")
	play(t, "100", func(g *game) {
		m := g.party()
		steps := []func(*member){g.assess, g.assess, g.assess, g.alert, g.alert, g.alert, g.takeBack, g.takeBack,
			g.composed, g.tick, g.report, g.explain}
		work := func() {
			for range rapid.IntRange(0, 8).Draw(g.T, "steps") {
				g.wait()
				steps[g.pick(len(steps), "step")](m)
			}
			g.wait()
		}
		g.detect(m)
		g.assess(m)
		for amended := range rapid.IntRange(0, 4).Draw(g.T, "amendments") {
			work()
			g.leave(amended%2 > 0)
		}
		work()
		g.assess(m)
		work()
		g.finish()
	})
}

// Promise: the export for a party that still waits for an alert accepts a second assessment that
// names it, as the ledger does after a hidden assessment whose alert was retracted (SPEC §6.9).
// The clocks of both duties are still checked.
func TestPartsAfterAHiddenAssessment(t *testing.T) {
	w, a, _ := pairWorld(t, func(c *hotline.Convention) { c.Suite, c.Terms.LineTest = hotline.Suite2, 0 })
	xb, xc := []hotline.Party{"XB"}, []hotline.Party{"XC"}
	detection := w.accept(a, a.Detection(w.now, hotlinetest.Precedence(hotline.Flash)))
	first := w.accept(a, a.Assessment(w.now, detection, xb))
	hidden := w.accept(a, a.Assessment(w.now, detection, xc))
	w.accept(a, w.retraction(a, w.accept(a, a.Alert(w.now, hidden, xc))))
	w.now += 60_000
	second := w.accept(a, a.Assessment(w.now, detection, xb))
	w.now += 3600_000
	w.must(a, &ledger.Command{Type: ledger.Members, Voters: a.nodes(2)})
	w.check()
	for _, assessment := range []*hotline.Statement{first, second} {
		wantMissingClock(t, a, "XB", func(d *hotline.Due) bool { return d.Subject == assessment.ID && d.Overdue })
	}
}

// Promise: the export for a party that left and returned does not blame the exporter for a duty to
// alert that ended, during the absence, with an alert which the export hides.
func TestPartsAfterADutyEndedInAnAbsence(t *testing.T) {
	quick.Omit(t, "replays every part of a log")
	const minute = 60_000
	for _, suite := range []uint64{hotline.Suite1, hotline.Suite2, hotline.Suite3} {
		for _, x := range []struct {
			name string
			// minutes after the assessment; the deadline is at 15, and the last rung at 22.5
			leaves, alert, returns, returnLogged hotline.Time
		}{
			{"returns before the last rung", 5, 16, 17, 17},
			{"returns after the last rung", 5, 16, 25, 25},
			{"leaves after the last rung", 25, 26, 27, 27},
			{"leaves after the alert", 25, 1, 27, 27},
			{"the return is logged late", 5, 16, 6, 17},
		} {
			t.Run(fmt.Sprintf("suite %d, %s", suite, x.name), func(t *testing.T) {
				w, a, _ := pairWorld(t, func(c *hotline.Convention) { c.Suite, c.Terms.LineTest = suite, 0 })
				began, everyone := w.now, w.convention.Parties
				detection := w.accept(a, a.Detection(w.now, hotlinetest.Precedence(hotline.Flash)))
				assessment := w.accept(a, a.Assessment(w.now, detection, []hotline.Party{"XB", "XC"}))
				var alert *hotline.Statement
				for m := hotline.Time(1); m <= 30; m++ {
					switch w.now = began + m*minute; m {
					case x.leaves:
						w.amendParties(everyone[:2], w.now)
					case x.alert:
						alert = w.accept(a, a.Alert(w.now, assessment, []hotline.Party{"XB"}))
					case x.returnLogged:
						w.amendParties(everyone, began+x.returns*minute)
					}
				}
				if suite == hotline.Suite1 { // allows another assessment only after a retraction
					w.accept(a, w.retraction(a, alert))
				}
				w.accept(a, a.Assessment(w.now, detection, []hotline.Party{"XC"}))
				w.check()
			})
		}
	}
}

// Promise: an absence that ended before the deadline excuses no missing rung of the duty to alert.
func TestAbsenceBeforeTheDeadlineExcusesNothing(t *testing.T) {
	const minute = 60_000
	w, a, _ := pairWorld(t, func(c *hotline.Convention) { c.Terms.LineTest = 0 })
	everyone := w.convention.Parties
	detection := a.Detection(w.now, hotlinetest.Precedence(hotline.Flash))
	w.submit(a, detection)
	w.submit(a, a.Assessment(w.now, detection, []hotline.Party{"XB", "XC"}))
	w.amendParties(everyone[:2], w.now)
	w.amendParties(everyone, w.now+minute)
	w.now += 30 * minute
	w.must(a, &ledger.Command{Type: ledger.Members, Voters: a.nodes(2)})
	w.check()
	wantMissingClock(t, a, "XC", func(d *hotline.Due) bool { return d.Permille > hotline.Deadline })
}

// wantMissingClock checks that the export for a party fails its replay without certain due entries.
func wantMissingClock(t *testing.T, m *member, with hotline.Party, omit func(*hotline.Due) bool) {
	t.Helper()
	shown := m.shown(with)
	_, err := m.project(func(e *hotline.Entry, content any) bool {
		due, ok := content.(*hotline.Due)
		return shown(&e.Scope) && (!ok || !omit(due))
	}, &ledger.Part{Parties: map[hotline.Party]bool{m.Code: true, with: true}})
	if _, ok := errors.AsType[*ledger.Difference](err); !ok {
		t.Errorf("a replay without a due entry: %v, want a difference", err)
	}
}

// accept submits a statement that the ledger must accept, and returns it.
func (w *world) accept(m *member, st *hotline.Statement) *hotline.Statement {
	w.t.Helper()
	w.must(m, &ledger.Command{Type: ledger.Submit, Statement: st.Raw})
	return st
}

func (w *world) retraction(m *member, of *hotline.Statement) *hotline.Statement {
	h := m.Header(hotline.KindRetract, w.now, about(of), hotlinetest.To(of.Header.To...))
	h.Reason = hotline.RetractReasons[0]
	return m.By(h, &hotline.Note{}, "O1", "R1")
}
