package watch

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/testnet/desktest"
)

// newWatch returns a watch that prints into a strings.Builder.
func newWatch(s *officer.Session, l codebook.Language) *Watch {
	book := codebook.Open(l)
	return New(Desk{Session: s, Out: new(strings.Builder), Err: io.Discard, Book: book,
		NewSheet:   func(w io.Writer) *terminal.Sheet { return terminal.NewSheet(w, book) },
		CommandFor: func(*board.Task) string { return "" },
		CaseStages: func(_ context.Context, c *desk.CaseView) *desk.CaseView { return c },
		AddNumbers: func(context.Context, *card.PhoneBook, *desk.StatusView) error { return nil }})
}

// TestWatchRings: the bell rings for a page and once a minute while an acknowledgement is open, and
// stops when it is done; a program that reads JSON gets one event a line and no bell.
func TestWatchRings(t *testing.T) {
	var mu sync.Mutex
	open := true
	s := desktest.Session(t, desktest.Host(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		mu.Lock()
		defer mu.Unlock()
		v := &desk.StatusView{Party: "XA"}
		if open {
			v.Duties = []desk.DutyView{{Class: hotline.DutyAcknowledge, Peer: "XB", Precedence: hotline.Flash,
				Deadline: hotlinetest.Epoch + 61_000}}
		}
		return send(&desk.Reply{Status: v})
	}))
	at := s.Now()
	s.Now = func() time.Time { return at }
	w := newWatch(s, codebook.English)
	out := w.Out.(*strings.Builder)
	bells := func() int { return strings.Count(out.String(), "\a") }
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventPage, Office: "desk", Targets: []string{"XA-L1"}})
	if bells() != 1 || len(w.open) != 1 {
		t.Fatalf("%d bells, %d open: %q", bells(), len(w.open), out)
	}
	w.RingIfDue()
	at = at.Add(ringEvery - time.Second)
	w.RingIfDue()
	if bells() != 1 {
		t.Errorf("it rang before a minute was over: %q", out)
	}
	at = at.Add(time.Second)
	w.RingIfDue()
	if bells() != 2 || !strings.Contains(out.String(), "acknowledge FLASH") {
		t.Errorf("%d bells after a minute: %q", bells(), out)
	}
	at = at.Add(ringEvery)
	w.RingIfDue()
	if bells() != 3 || !strings.Contains(out.String(), "OVERDUE by 1:00") {
		t.Errorf("%d bells after two minutes: %q", bells(), out)
	}
	mu.Lock()
	open = false
	mu.Unlock()
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventStop, Duty: hotline.DutyAcknowledge})
	at = at.Add(ringEvery)
	w.RingIfDue()
	if bells() != 3 {
		t.Errorf("it rang after it was done: %q", out)
	}
	out.Reset()
	w.JSON = true
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventPage, Time: 5})
	if got := out.String(); strings.Count(got, "\n") != 1 || strings.Contains(got, "\a") || !strings.Contains(got, `"type":"page"`) {
		t.Errorf("as JSON: %q", got)
	}
}

// Promise: the watch looks at its drafts again as soon as one is withdrawn.
func TestWatchNoticesAWithdrawnDraft(t *testing.T) {
	s, _ := desktest.Flooded(t)
	w := newWatch(s, codebook.English)
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventWake, ID: hotline.ID{1}, Text: "draft withdrawn by XA-O1"})
	if !w.stale {
		t.Error("the next tick does not refresh the drafts")
	}
}

// TestExerciseNeverHidesWhatIsActual: while an ACTUAL statement waits, the watch counts down to it
// and rings for it, however many of an exercise are due before.
func TestExerciseNeverHidesWhatIsActual(t *testing.T) {
	s := desktest.Session(t, desktest.Host(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		duty := func(status hotline.Status, n byte, after hotline.Time) desk.DutyView {
			return desk.DutyView{Class: hotline.DutyAcknowledge, Status: status, Precedence: hotline.Flash,
				Peer: "XB", Subject: hotline.ID{n}, Deadline: hotlinetest.Epoch + after}
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA",
			Duties: []desk.DutyView{duty(hotline.Exercise, 1, 1000), duty(hotline.Actual, 2, 2000),
				duty(hotline.Test, 3, 3000), duty(hotline.Actual, 4, 4000)}}})
	}))
	w := newWatch(s, codebook.English)
	w.Refresh(t.Context())
	w.RingIfDue()
	p := w.sheet()
	desktest.CheckStatus(t, "countdown", w.Out.(*strings.Builder).String(), p.Book, hotline.Actual, false)
	var order []byte
	for _, d := range w.open {
		order = append(order, d.Subject[0])
	}
	if !slices.Equal(order, []byte{2, 4, 1, 3}) {
		t.Errorf("counts down in the order %v", order)
	}
}

// Promise: a flood is one row behind a third party's FLASH, and rings no bell of its own.
func TestFloodRingsNoBell(t *testing.T) {
	s, _ := desktest.Flooded(t)
	w := newWatch(s, codebook.English)
	w.Refresh(t.Context())
	if line := w.countdownLine(); !strings.Contains(line, "open: 211") || !strings.Contains(line, "from XC") {
		t.Errorf("watch: %s", line)
	}
	for _, peer := range []hotline.Party{"XB", "XC"} {
		w.handleEvent(t.Context(), &desk.Event{Type: desk.EventPage, Peer: peer, Status: hotline.Actual, Precedence: hotline.Flash})
		if rang := strings.Contains(fmt.Sprint(w.Out), "\a"); rang != (peer == "XC") {
			t.Errorf("after a page about %s the bell rang: %t", peer, rang)
		}
	}
}

// Promise: in every language the countdown has the word, sign and colour of its status alone.
func TestCountdownBearsItsStatus(t *testing.T) {
	for _, l := range codebook.Languages {
		s, _, _ := desktest.Offline(t)
		w := newWatch(s, l)
		for _, status := range desktest.Statuses {
			w.open = []desk.DutyView{{Class: hotline.DutyAcknowledge, Subject: hotline.ID{1}, Peer: "XA",
				Precedence: hotline.Flash, Status: status, Deadline: hotlinetest.Epoch + 1000}}
			p := w.sheet()
			for _, p.Colour = range []bool{false, true} {
				desktest.CheckStatus(t, string(l), p.Paint(status, w.countdownLine()), p.Book, status, p.Colour)
			}
		}
	}
}

// Promise: the screen says that nothing waits only while the newest answer is a current one.
func TestWatchIsQuietOnlyOnACurrentAnswer(t *testing.T) {
	type answer struct {
		stale *desk.Stale
		err   error
	}
	var next atomic.Pointer[answer]
	next.Store(new(answer))
	host := desktest.Host(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		a := next.Load()
		if a.err != nil {
			return a.err
		}
		return send(&desk.Reply{Status: new(desk.StatusView), Inbox: new(desk.InboxView), Stale: a.stale})
	})
	screen := newWatch(desktest.Session(t, host), codebook.English).NewScreen(os.Stdout)
	ctx := desk.TrackStale(t.Context())
	for step, a := range []answer{{}, {stale: desk.NewStale("XA-1", 0, 0)}, {},
		{err: hotline.Refuse(hotline.CodeInternal, "the disk fails")}, {}} {
		next.Store(&a)
		screen.Refresh(ctx)
		frame := strings.Join(screen.Frame(79, 24), "\n")
		if strings.Contains(frame, "Nothing waits") != (a == answer{}) {
			t.Errorf("step %d:\n%s", step, frame)
		}
	}
}
