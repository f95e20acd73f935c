package ledger_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// withoutRota narrows a filter as SPEC §7.6 rule 12 says.
func withoutRota(shows func(*hotline.Entry, any) bool) func(*hotline.Entry, any) bool {
	return func(e *hotline.Entry, content any) bool {
		switch x := content.(type) {
		case *hotline.Page:
			return false
		case *hotline.Due:
			return (x.Permille == hotline.Deadline || x.Duty == hotline.DutyContacts) && shows(e, content)
		case *hotline.Sent:
			return e.Scope.Class != hotline.ScopeCommon && shows(e, content)
		}
		return shows(e, content)
	}
}

// dutiesOfPart replays a part of a log, and returns how its duties changed.
func (m *member) dutiesOfPart(shows func(*hotline.Entry, any) bool, part *ledger.Part) (list []string, err error) {
	_, err = m.projectAndWatch(shows, part, func(r *ledger.Replay) {
		for _, c := range r.DutyChanges() {
			d := c.Duty
			list = append(list, fmt.Sprintf("%s %s %s %d due %d overdue %t: change %d by entry %d at %d",
				d.Class, d.Subject.Short(), d.Peer, d.Seat, d.Deadline, d.Overdue, c.What, c.Entry, c.Time))
		}
	})
	return list, err
}

// checkCaseWithoutRota checks that an honest log is never accused for the hidden rungs, and that
// its duties end as they do with them. An amendment can end a duty at a rung.
func (w *world) checkCaseWithoutRota(m *member, id hotline.CaseID, want []string) {
	w.t.Helper()
	got, err := m.dutiesOfPart(withoutRota(m.shownOf(id, nil)), &ledger.Part{Case: &id, WithoutRota: true})
	amended := len(m.state.Conventions()) > 1
	mayBeForgotten := w.now-m.firstTime() > hotline.Time(hotline.SettledMemory.Milliseconds())
	if d, ok := errors.AsType[*ledger.Difference](err); ok && d.Uncertain && (amended || mayBeForgotten) {
		return
	}
	if err != nil || !amended && !slices.Equal(got, want) {
		w.t.Errorf("%s, case %s without the rota: %v\n got %q\nwant %q", m.Code, id, err, got, want)
	}
}

func (m *member) firstTime() hotline.Time {
	e, _, _ := hotline.DecodeEntry(m.entries[0])
	return e.Time
}

// replayWithoutRota replays the case of the statement d1 without the rota.
func replayWithoutRota(w *world, a *member) error {
	id := hotlinetest.CaseOf(w.st("d1"))
	_, err := a.project(withoutRota(a.shownOf(id, nil)), &ledger.Part{Case: &id, WithoutRota: true})
	return err
}

// Promise: without the rota a log can neither leave a missed deadline out, nor soften its entry.
func TestDeadlinesAreJudgedWithoutTheRota(t *testing.T) {
	const story = threeParties + "; XA ladder bare number=1; XA detect prec=flash as=d1; 15:00 XA assess d1 XB"
	for name, change := range map[string]func(*hotline.Due){
		"not overdue":    func(d *hotline.Due) { d.Overdue = false },
		"only a rung":    func(d *hotline.Due) { d.Overdue, d.Permille = false, 999 },
		"due much later": func(d *hotline.Due) { d.Due += 60_000 },
	} {
		w, a := acted(t, story)
		if err := replayWithoutRota(w, a); err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(a.entries, func(raw []byte) bool {
			e, _, _ := hotline.DecodeEntry(raw)
			return e.Type == hotline.EntryDue && e.Scope.Case != nil
		})
		a.entries[i] = altered(t, a.entries[i], func(_ *hotline.Entry, x any) { change(x.(*hotline.Due)) })
		if d, ok := errors.AsType[*ledger.Difference](replayWithoutRota(w, a)); !ok || d.Uncertain {
			t.Errorf("%s: %#v", name, d)
		}
	}
}

// Promise: where a hidden rung decides, the replay stops in doubt, and accuses nobody.
func TestHiddenRungsAccuseNobody(t *testing.T) {
	// The reply is due after five days. Its first rung comes while XB only observes.
	const away = "; XB inquiry to=XA prec=routine as=d1; XA receive d1; XA ack d1" +
		"; XA amend observers=XB valid=10:00 by=XA,XB,XC; XA learn convention/2" +
		"; XA amend observers= valid=3d09:00 by=XA,XB,XC; XA learn convention/3"
	for name, story := range map[string]string{
		"the deadline of a duty that a rung has ended": away +
			"; 9d09:00 XA amend valid=10d09:00 by=XA,XB,XC; XA learn convention/4",
		"a statement after the peer has returned": away + "; 4d09:00 XA information in=d1 to=XB",
		"a duty that opens after its deadline, at which the peer was away": " suite-2; XA detect as=d1" +
			"; XA amend observers=XB valid=10:00 by=XA,XB,XC; XA learn convention/2" +
			"; XA amend observers= valid=9d09:00 by=XA,XB,XC; XA learn convention/3" +
			"; 10d09:00 XA assess d1 XB; XA assess d1 XB",
		"a rung keeps a duty through an amendment that applies at once": "; XA detect prec=flash as=d1; XA assess d1 XB" +
			"; 09:16 XA amend observers=XB valid=09:16 by=XA,XB,XC; XA learn convention/2" +
			"; XA amend observers= valid=09:17 by=XA,XB,XC; XA learn convention/3; 09:18 XA compose automatic-alert",
		"a rung keeps the case in memory": "; XB detect as=d1; XB assess d1 XA as=a1; XB alert a1 to=XA as=w1" +
			"; XA receive w1; XA ack w1 as=k1; XB reject k1 cause=9 as=j1; XA receive j1" +
			"; 70d09:00 XB information in=d1 to=XA as=t1; XA receive t1",
	} {
		w, a := acted(t, threeParties+" reports"+story)
		if _, err := replayOfCase(w, a); err != nil {
			t.Fatalf("%s: with the rota: %v", name, err)
		}
		if d, ok := errors.AsType[*ledger.Difference](replayWithoutRota(w, a)); !ok || !d.Uncertain {
			t.Errorf("%s: %#v", name, d)
		}
	}
}
