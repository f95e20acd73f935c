package attention

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

const start = hotlinetest.Epoch + hour

// threeParties is the ledger of XA, in a convention with XB and XC.
type threeParties struct {
	*ledger.State
	t       *testing.T
	a, b, c *hotlinetest.Party
}

func newThreeParties(t *testing.T) *threeParties {
	w := &threeParties{ledger.New(), t,
		hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1"), hotlinetest.NewParty("XC", "1")}
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), w.a, w.b, w.c)
	draft.Suite = hotline.Suite2
	convention := hotlinetest.Amend(nil, draft, w.a, w.b, w.c)
	w.apply(&ledger.Command{Type: ledger.Genesis,
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: convention.ID, Rules: 1}})
	w.apply(&ledger.Command{Type: ledger.Members, Voters: []string{"XA-1"}})
	for _, raw := range [][]byte{convention.Raw, w.a.Directory(1).Raw, w.b.Directory(1).Raw, w.c.Directory(1).Raw} {
		w.apply(&ledger.Command{Type: ledger.Document, Document: raw})
	}
	return w
}

func (w *threeParties) apply(c *ledger.Command) {
	w.t.Helper()
	c.Time = start
	if r := w.Apply(c); r.Code != "" || r.Reject != "" {
		w.t.Fatalf("command %d: %s", c.Type, r.Text)
	}
}

func (w *threeParties) submit(st *hotline.Statement) {
	w.t.Helper()
	w.apply(&ledger.Command{Type: ledger.Submit, Statement: st.Raw})
}

// receiveFlash logs a FLASH of XB, and returns its item at a time when our officers' keys are valid
// until keysUntil.
func (w *threeParties) receiveFlash(now, keysUntil hotline.Time) Item {
	w.t.Helper()
	flash := w.b.FlashAlert(start, w.b.Detection(start), []hotline.Party{"XA"})
	sent := hotlinetest.NewJournal(w.b, start).Send(flash, start)
	w.apply(&ledger.Command{Type: ledger.Receive, Statement: flash.Raw, Sender: sent.Sender, Tender: sent.Tender})
	f := &Facts{Now: now, State: w.State, Leads: new(Leads)}
	for _, o := range w.Directory("XA").Officers {
		o.Until = keysUntil
		f.Officers = append(f.Officers, &o)
	}
	for _, it := range List(f) {
		if it.Duty.Class == hotline.DutyAcknowledge {
			return it
		}
	}
	w.t.Fatal("the FLASH is not listed")
	return Item{}
}

// Promise: a rung that repeats keeps a FLASH's reminders back, but only for one term after its
// newest page.
func TestRemindersFollowTheLastRepeatOfARung(t *testing.T) {
	w := newThreeParties(t)
	w.submit(w.a.By(w.a.Header(hotline.KindLadder, start), w.a.Watches(1, start), "A1"))
	// The term is ten minutes, and the first rung repeats every minute.
	it := w.receiveFlash(start+2*minute+1, hotlinetest.Expiry)
	if want := (Pages{From: start + 12*minute, Every: 10 * minute}); it.Pages != want {
		t.Errorf("pages %+v, want %+v", it.Pages, want)
	}
}

// Promise: a FLASH wakes the watch even if all its keys have expired, because it can telephone.
func TestFlashWakesAWatchWithoutKeys(t *testing.T) {
	it := newThreeParties(t).receiveFlash(start, start)
	want := []string{"XA-A1", "XA-L1", "XA-L2", "XA-O1", "XA-O2", "XA-R1", "XA-R2"}
	if !it.Rings || len(it.Who) == 0 || slices.ContainsFunc(it.Who, func(name string) bool { return !slices.Contains(want, name) }) {
		t.Errorf("rings: %t, for %v; want some of %v", it.Rings, it.Who, want)
	}
}

// Promise: if a party leaves, only the alert that was owed to it stops paging.
func TestAlertToAPartyThatStaysIsStillOwed(t *testing.T) {
	w := newThreeParties(t)
	detection := w.a.Detection(start)
	toB := w.a.Assessment(start, detection, []hotline.Party{"XB"})
	toC := w.a.Assessment(start, detection, []hotline.Party{"XC"})
	for _, st := range []*hotline.Statement{detection, toB, toC} {
		w.submit(st)
	}
	next := hotlinetest.Draft(hotlinetest.Terms("crisis"), w.a, w.c)
	next.Version, next.Previous, next.Suite, next.ValidFrom = 2, w.a.Convention.Hash, hotline.Suite2, start+minute
	w.apply(&ledger.Command{Type: ledger.Document, Document: hotlinetest.SignConvention(w.a.Convention, next, w.a, w.c)})
	for now, want := range map[hotline.Time][]hotline.ID{start: {toB.ID, toC.ID}, start + minute: {toC.ID}} {
		var owed []hotline.ID
		for _, d := range w.Case(*detection.InCase()).Duties {
			if !IsVoid(w.State, d, now) {
				owed = append(owed, d.Subject)
			}
		}
		if !slices.Equal(owed, want) {
			t.Errorf("after %d ms, alerts are owed for %v, want %v", now-start, owed, want)
		}
	}
}
