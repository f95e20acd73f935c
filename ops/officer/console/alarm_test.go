package console

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/console/internal/session"
)

// alert returns a FLASH alert of XB to XA.
func (b *bed) alert() *hotline.Statement {
	at := hotlinetest.Epoch + 30_000
	return b.XB.FlashAlert(at, b.XB.Detection(at), []hotline.Party{"XA"})
}

// TestAlarmToReceipt: an officer reads the alarm, sees exactly what a signature covers, signs with
// one confirmation, and lands in the case. The confirmation shows the alert's status and
// words, since an exercise may be waiting too. Afterwards every console names the officer, and a
// second acknowledgement is refused before signing.
func TestAlarmToReceipt(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	b.Group.Take(alert)
	alarm := b.Until("/", "XB warns").Has("FLASH", "ACTUAL", "Use of ICTs against a control network", "in 10 min", `data-ring="flash"`)
	sheet := b.Browser.Get(alarm.Link("/acknowledge/")).Has("I, XA-L1, have the warning "+alert.ID.Short()+" from XB.",
		"neither agreement nor admission",
		"ACTUAL", "FLASH", ">Use of ICTs against a control network")
	receipt := b.Browser.Post(sheet.Link("/sheet/")).Has(`data-ring=""`)
	if receipt.Status != 200 || receipt.Path != "/case/hotline/"+alert.InCase().Key() || len(b.Group.Signed()) != 1 {
		t.Errorf("%d at %s, %d statements sent", receipt.Status, receipt.Path, len(b.Group.Signed()))
	}
	b.Until("/board", "XA-L1 acknowledged a statement from XB", `id="attack-`).Has(`data-ring=""`).
		Lacks("Nothing needs you", "</b> · Receipt")
	b.Browser.Get("/acknowledge/hotline/" + alert.ID.String()).Has("XA-L1 has it already")
}

// Promise: a liaison who cannot acknowledge for a seat reads which seat must.
func TestOtherSeatIsNamed(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	b.editDirectory(func(d *hotline.Directory) {
		d.OfficerByName("XA-L1").Seat = hotline.Diplomatic
		d.OfficerByName("XA-L2").Seat = hotline.Technical
	})
	at := hotlinetest.Epoch + 30_000
	b.Group.Take(b.XB.FlashAlert(at, b.XB.Detection(at), []hotline.Party{"XA"},
		func(h *hotline.Header) { h.Seats = hotline.Technical }))
	b.Until("/", "XB warns").Has("of the other seat", "technical seat").Lacks("A liaison officer must")
}

// Promise: an officer gets no button for a signature that only officers of another role may give.
func TestOperatorGetsNoButtonToAcknowledge(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	alert := b.alert()
	b.Group.Take(alert)
	b.Until("/board", ">FLASH</b>")
	for _, place := range []string{"/", "/board", "/statement/hotline/" + alert.ID.String()} {
		if v := b.Browser.Get(place); strings.Contains(v.Text, `href="/acknowledge/`) {
			t.Errorf("%s offers an operator to acknowledge", place)
		}
	}
}

// TestPageToThisOfficerRings: the console of an operator rings when the group wakes that officer
// for a duty, and is quiet when another one is woken.
func TestPageToThisOfficerRings(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	page := func(post string, duty hotline.Duty) {
		b.Console.site.Sessions.Current()[0].OnEvent(&desk.Event{Type: desk.EventPage, Time: start, Duty: duty,
			Office: "operator", Targets: []string{b.XA.Name(post)}})
	}
	page("O2", 0)
	page("O1", hotline.DutyAssess) // done already: the group has no such duty
	page("O1", 0)
	s := b.Until("/board", "You are being woken: operator").Has(`data-ring="slow"`)
	if n := strings.Count(s.Text, "<p>You are being woken"); n != 1 {
		t.Errorf("%d pages are shown", n)
	}
	b.Pass(session.ShownFor)
	b.Browser.Get("/board").Has(`data-ring=""`)
}

// Promise: losing the connection to the group rings like an alarm, and the console shows the cause
// and a hint.
func TestLostGroupRings(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Until("/board", "Nothing needs you")
	b.Group.Refuse(func(r *desk.Request) error {
		if r.Status != nil {
			return hotline.Refuse(hotline.CodeDenied, "this key has left the directory")
		}
		return nil
	})
	b.Refresh()
	b.Until("/board", "No new alarm of hotline arrives here.").Has(`data-ring="slow"`, "Tell a technician.", "This key has left the directory", "You see the state of")
	b.Group.Refuse(nil)
	b.Refresh()
	b.Until("/board", `data-ring=""`)
}

// Promise: while no node has a leader, the console rings and shows what there is with its age, and
// never says that nothing waits.
func TestStaleGroupShowsItsAge(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Until("/board", "Nothing needs you")
	alert := b.alert()
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		r.Stale = desk.NewStale("XA-1", hotlinetest.Epoch, hotlinetest.Epoch+150_000)
	})
	// No event has come, so only the page's own request can tell.
	b.Browser.Get("/review/hotline/XB").Has("up to 3 min old", "No new alarm of hotline arrives here.")
	b.Refresh()
	b.Until("/board", "up to 3 min old").Has(`data-ring="slow"`).Lacks("Nothing needs you")
	b.Group.Take(alert)
	b.Until("/board", "XB warns").Has("You see the state of")
	b.Group.AlterStatus(func(v *desk.StatusView) { v.Alarms = nil }) // no group of one node is ready
	b.Until("/board", "Ready").Lacks("min old")
}

// Promise: a machine with a wrong clock shows the times of the group, and says so: the officer
// reads the right time until the deadline.
func TestWrongClockMisleadsNobody(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	b.wrongBy.Store(int64(-time.Hour))
	b.Group.Take(b.alert())
	b.Until("/", "XB warns").Has("The clock of this machine is wrong by 1:00:00", "in 10 min", fmt.Sprintf(`data-now="%d"`, start))
}

// Promise: an answer that is long on its way is not taken for a wrong clock.
func TestSlowAnswerIsNoWrongClock(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Group.AlterStatus(func(v *desk.StatusView) {
		v.Voters = []string{"XA-1", "XA-9"} // marks the slow answers
		b.Pass(time.Minute)
	})
	b.Until("/system", "XA-9").Lacks("The clock of this machine is wrong")
}

// Promise: only a FLASH follows an officer who cannot acknowledge it to other pages.
func TestNoticeSparesThoseWhoCannotAnswer(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.Group.Take(b.XB.Text(hotlinetest.Epoch, "XA", "Later.", hotlinetest.Precedence(hotline.Priority)))
	b.Until("/", "Later.")
	b.Browser.Get("/warn").Lacks("toast waits")
	b.Group.Take(b.alert())
	b.Until("/warn", "toast waits")
}

// Promise: no view says that its list is empty on the word of a node that has not caught up.
func TestStaleGroupShowsNoEmptyList(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "O1", "hotline")
	calm := map[string]string{"/shift": "Nothing is open", "/hits": "No hit waits", "/": "Nothing needs you",
		"/cases": "There is no case yet", "/write/hotline/final": "No statement waits"}
	for path, text := range calm {
		b.Until(path, text)
	}
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) { r.Stale = desk.NewStale("XA-1", 0, 0) })
	b.Refresh()
	for path, text := range calm {
		b.Until(path, "holds nothing yet").Lacks(text)
	}
}
