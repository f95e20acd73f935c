package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
)

// flooded is a node of XA with statements that wait for an acknowledgement.
type flooded struct {
	parties map[hotline.Party]*hotlinetest.Party
	old     bool // refuses a request for duties

	mu      sync.Mutex
	waiting []*desk.ShowView
	issued  hotline.Time
}

// newFlooded returns a desk with one FLASH of XC, and then more of XB than a status holds.
func newFlooded(t *testing.T) (*session, *flooded) {
	f := &flooded{parties: map[hotline.Party]*hotlinetest.Party{}, issued: hotlinetest.Epoch}
	for _, code := range []hotline.Party{"XA", "XB", "XC"} {
		f.parties[code] = hotlinetest.NewParty(code, "seat")
	}
	convene(f.parties["XA"], f.parties["XB"], f.parties["XC"])
	f.arrive("XC", "A worm.")
	for range hotline.MaxDeskDuties + 10 {
		f.arrive("XB", "Again.")
	}
	return sessionAt(t, hostFunc(f.handle), "XC"), f
}

func (f *flooded) arrive(from hotline.Party, text string) *desk.ShowView {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.issued++
	st := f.parties[from].Text(f.issued, "XA", text, hotlinetest.Precedence(hotline.Flash))
	blind, body, _ := st.OpenSealed(f.parties["XA"].Sealing)
	v := &desk.ShowView{Raw: st.Raw, Body: body, Blind: blind[:], Scope: hotline.Common(),
		Item: desk.InboxItem{Time: f.issued, ID: st.ID, Kind: st.Header.Kind, From: from, Status: hotline.Actual,
			Precedence: hotline.Flash, Direction: desk.Received, Ack: &desk.AckView{}}}
	f.waiting = append(f.waiting, v)
	return v
}

func (f *flooded) handle(_ context.Context, r *desk.Request, send func(*desk.Reply) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	var duties []desk.DutyView
	for _, v := range f.waiting {
		if r.Show != nil && r.Show.ID == v.Item.ID.String() {
			return send(&desk.Reply{Show: v})
		}
		duties = append(duties, desk.DutyView{Class: hotline.DutyAcknowledge, Subject: v.Item.ID, Peer: v.Item.From,
			Status: hotline.Actual, Precedence: hotline.Flash, Opened: v.Item.Time})
	}
	switch {
	case r.Status != nil:
		v := &desk.StatusView{Party: "XA"}
		v.SetDuties(duties)
		return send(&desk.Reply{Status: v})
	case r.Duties != nil && !f.old:
		return r.Duties.Answer(duties, send)
	case r.Submit != nil:
		st, err := hotline.Parse(r.Submit.Statement)
		if err != nil {
			return err
		}
		f.waiting = slices.DeleteFunc(f.waiting, func(v *desk.ShowView) bool { return v.Item.ID == *st.Header.Re })
		return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID}})
	}
	return hotline.Refuse(hotline.CodeMalformed, "not strict cbor")
}

// Promise: in status, inbox and watch a flood is one row behind a third party's FLASH, and rings no
// bell of its own. An older node's answer still shows that party first.
func TestFloodIsOneRow(t *testing.T) {
	s, f := newFlooded(t)
	p := s.newPrinter(io.Discard)
	rows, err := s.Reader().InboxRows(t.Context(), []desk.InboxItem{f.waiting[200].Item}, 30)
	lines := p.InboxLines(rows)
	if err != nil || len(lines) != 3 || !strings.Contains(lines[0], "XC") ||
		!strings.Contains(lines[2], "210; overdue: 0  (hotline ack --from XB)") {
		t.Errorf("inbox: %q, %v", lines, err)
	}
	w := &watch{session: s}
	w.refreshWaiting(t.Context())
	if line := w.countdownLine(); !strings.Contains(line, "open: 211") || !strings.Contains(line, "from XC") {
		t.Errorf("watch: %s", line)
	}
	for _, peer := range []hotline.Party{"XB", "XC"} {
		w.handleEvent(t.Context(), &desk.Event{Type: desk.EventPage, Peer: peer, Status: hotline.Actual, Precedence: hotline.Flash})
		if rang := strings.Contains(fmt.Sprint(s.out), "\a"); rang != (peer == "XC") {
			t.Errorf("after a page about %s the bell rang: %t", peer, rang)
		}
	}
	f.mu.Lock()
	f.old = true
	f.mu.Unlock()
	v, err := s.Reader().StatusWithAllDuties(t.Context())
	if err != nil || v.Rows.Rows[1].Duty.Peer != "XC" && v.Rows.Rows[0].Duty.Peer != "XC" || v.Rows.More == 0 {
		t.Errorf("an older node: %+v, %v", v, err)
	}
}

// answerAfter is a person who answers a question after something has happened.
type answerAfter struct {
	happens func()
	io.Reader
}

func (a answerAfter) Read(b []byte) (int, error) {
	a.happens()
	return a.Reader.Read(b)
}

// Promise: ack --from shows each different content, the rarest first, and signs after a yes for
// exactly what it showed: not for another party, an unreadable body, or a later arrival.
func TestAckFromSignsWhatItShows(t *testing.T) {
	t.Parallel()
	s, f := newFlooded(t)
	f.arrive("XB", "This one is true.")
	f.arrive("XB", "Sealed.").Blind = nil
	s.in = strings.NewReader("n\n")
	if err := s.acknowledgeAll(t.Context(), "XB", new(hotline.Note)); err == nil ||
		officer.Explain(err).Code != string(officer.CodeStopped) {
		t.Fatalf("a no is answered with %v", err)
	}
	shown := fmt.Sprint(s.err)
	if rare, common := strings.Index(shown, "This one is true."), strings.Index(shown, "Again."); rare < 0 || rare > common ||
		strings.Count(shown, "Again.") != 1 || !strings.Contains(shown, "not acknowledged: 1.") {
		t.Errorf("the review is:\n%s", shown)
	}
	s.lines, s.in = nil, answerAfter{sync.OnceFunc(func() { f.arrive("XB", "Again.") }), strings.NewReader("y\n")}
	if err := s.acknowledgeAll(t.Context(), "XB", new(hotline.Note)); err != nil {
		t.Fatal(err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if out := fmt.Sprint(s.out); len(f.waiting) != 3 || !strings.Contains(out, "from XB: 211.") {
		t.Errorf("%d statements wait after %q", len(f.waiting), out)
	}
}

// Promise: the watch signs a review only after every line of it was on the screen.
func TestWatchShowsAllOfAReview(t *testing.T) {
	t.Parallel()
	s, f := newFlooded(t)
	for i := range 30 {
		f.arrive("XB", fmt.Sprintf("Number %d.", i))
	}
	w := &watch{session: s}
	w.screen = &screen{watch: w, out: os.Stdout}
	w.refreshWaiting(t.Context())
	var seen strings.Builder
	press := func(keys ...string) {
		for _, key := range keys {
			w.screen.handleInput(t.Context(), key)
			seen.WriteString(strings.Join(w.screen.renderFrame(79, 24), "\n"))
		}
	}
	if press("n", "m", "a"); w.screen.panel != panelPages {
		t.Fatalf("the first page offers the signature:\n%s", &seen)
	}
	for !w.screen.isOnLastReviewPage() {
		press(" ")
	}
	for _, line := range w.screen.pages {
		if !strings.Contains(seen.String(), line) {
			t.Errorf("%q was never shown", line)
		}
	}
	if press("a", "\r"); w.count != 1 {
		t.Errorf("%d statements wait: %s", w.count, w.screen.lastResult)
	}
}

// Promise: the watch looks at its drafts again as soon as one is withdrawn.
func TestWatchNoticesAWithdrawnDraft(t *testing.T) {
	s, _ := newFlooded(t)
	w := &watch{session: s}
	w.handleEvent(t.Context(), &desk.Event{Type: desk.EventWake, ID: hotline.ID{1}, Text: "draft withdrawn by XA-O1"})
	if !w.stale {
		t.Error("the next tick does not refresh the drafts")
	}
}
