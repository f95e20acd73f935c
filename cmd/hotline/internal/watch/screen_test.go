package watch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/desktest"
)

// Promise: the watch signs "I have it" only after the last word of the statement was on the screen,
// however often Enter is pressed. A body that cannot be read is acknowledged at once.
func TestWatchShowsTheWholeTextBeforeSigning(t *testing.T) {
	t.Parallel()
	s, f := desktest.Flooded(t)
	f.Clear()
	f.Arrive("XB", strings.Repeat("We have been patient.\n", 40)+"Answer, or we will take countermeasures.")
	w := newWatch(s, codebook.English)
	w.NewScreen(os.Stdout)
	w.Refresh(t.Context())
	press := func(keys ...string) (frame string) {
		for _, key := range keys {
			w.screen.HandleInput(t.Context(), key)
			frame = strings.Join(w.screen.Frame(79, 24), "\n")
		}
		return frame
	}
	if frame := press("a", "\r", "\r", "\r"); w.count != 1 || !strings.Contains(frame, "Space reads on") {
		t.Fatalf("signed unread, or not told how to read on:\n%s", frame)
	}
	frame := press(" ", " ")
	for _, want := range []string{"we will take countermeasures.", "have the text", "Enter signs"} {
		if !strings.Contains(frame, want) {
			t.Errorf("no %q in:\n%s", want, frame)
		}
	}
	if press("\r"); w.count != 0 {
		t.Fatalf("not signed at the end: %s", w.screen.lastResult)
	}
	f.Arrive("XB", strings.Repeat("Sealed.\n", 40)).Blind = nil
	w.Refresh(t.Context())
	if press("a", "\r"); w.count != 0 {
		t.Errorf("an unreadable body is not acknowledged: %s", w.screen.lastResult)
	}
}

// Promise: one key in the watch makes an inquiry of another party a detection, and nothing is
// signed before Enter.
func TestWatchAdoptsAnInquiry(t *testing.T) {
	var st *hotline.Statement
	var shown *desk.ShowView
	var sent []*hotline.Statement
	s := desktest.Session(t, desktest.Host(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		switch {
		case req.Triage != nil:
			return nil
		case req.Show != nil:
			return send(&desk.Reply{Show: shown})
		case req.Submit != nil:
			x, err := hotline.Parse(req.Submit.Statement)
			if err != nil {
				return err
			}
			sent = append(sent, x)
			return send(&desk.Reply{Submit: &desk.SubmitView{ID: x.ID, Index: 9}})
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	a, b := hotlinetest.NewParty("XA", "seat"), hotlinetest.NewParty("XB", "seat")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	st = b.By(b.Header(hotline.KindInquiry, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Inquiry{Questions: []string{"Is this yours?"}, Indicators: []string{"SMB service scan"},
			Networks: []string{"198.51.100.7/32"}}, "O1", "R1")
	blind, body, err := st.OpenSealed(a.Sealing)
	if err != nil {
		t.Fatal(err)
	}
	shown = &desk.ShowView{Raw: st.Raw, Body: body, Blind: blind[:],
		Item: desk.InboxItem{ID: st.ID, Kind: st.Header.Kind, From: "XB", Time: hotlinetest.Epoch, Direction: desk.Received}}
	d := desk.DutyView{Class: hotline.DutyAcknowledge, Status: hotline.Actual, Precedence: hotline.Immediate, Peer: "XB", Subject: st.ID}
	w := newWatch(s, codebook.English).NewScreen(os.Stdout)
	w.open = []desk.DutyView{d}
	w.selectStatement(t.Context(), 0)
	if text := strings.Join(w.Frame(79, 24), "\n"); !strings.Contains(text, "d adopt") {
		t.Errorf("the key is not shown:\n%s", text)
	}
	w.HandleInput(t.Context(), "d")
	if text := strings.Join(w.Frame(79, 24), "\n"); len(sent) != 0 || !strings.Contains(text, "sign this detection") ||
		!strings.Contains(text, "198.51.100.7") {
		t.Errorf("%d statements were sent:\n%s", len(sent), text)
	}
	w.HandleInput(t.Context(), "\r")
	if len(sent) != 1 || sent[0].Header.Kind != hotline.KindDetection || !strings.Contains(w.lastResult, "entry 9") {
		t.Errorf("%d statements were sent; %s", len(sent), w.lastResult)
	}
}

// Promise: the watch signs a review only after every line of it was on the screen.
func TestWatchShowsAllOfAReview(t *testing.T) {
	t.Parallel()
	s, f := desktest.Flooded(t)
	for i := range 30 {
		f.Arrive("XB", fmt.Sprintf("Number %d.", i))
	}
	w := newWatch(s, codebook.English)
	w.NewScreen(os.Stdout)
	w.Refresh(t.Context())
	var seen strings.Builder
	press := func(keys ...string) {
		for _, key := range keys {
			w.screen.HandleInput(t.Context(), key)
			seen.WriteString(strings.Join(w.screen.Frame(79, 24), "\n"))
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

type lockedKey struct{ keys.Signer }

func (lockedKey) IsLocked() bool { return true }

// Promise: a passer-by at a locked watch cannot pause the reminders in the officer's name. The
// officer's passphrase records the call.
func TestLockedWatchRecordsNoCall(t *testing.T) {
	t.Parallel()
	calls := 0
	s := desktest.Session(t, desktest.Host(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Take != nil {
			calls++
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	w := newWatch(s, codebook.English)
	w.NewScreen(os.Stdout)
	w.Refresh(t.Context())
	record := func(more ...string) {
		w.calls = []desk.Item{{DutyRow: (&desk.DutyView{Peer: "XB"}).Row()}}
		w.overview.Status = new(desk.StatusView)
		for _, key := range append([]string{"t", "\r"}, more...) {
			w.screen.HandleInput(t.Context(), key)
		}
	}
	if record(); calls != 1 {
		t.Fatalf("an open watch has recorded %d calls", calls)
	}
	const passphrase = "a passphrase for tests"
	s.Settings.Key = filepath.Join(s.Settings.Home, "officer.key")
	keyFile, err := s.Key.(*keys.Private).Encrypt(keys.PurposeOfficer, []byte(passphrase), keys.TestnetCost())
	if err := errors.Join(err, keys.Write(s.Settings.Key, keyFile)); err != nil {
		t.Fatal(err)
	}
	s.Key = lockedKey{s.Key}
	if record("a guess\r"); calls != 1 || w.screen.panel != panelUnlock {
		t.Errorf("a locked watch has recorded %d calls, and shows panel %d", calls-1, w.screen.panel)
	}
	if frame := strings.Join(w.screen.Frame(79, 24), "\n"); !strings.Contains(frame, "telephoned XB") {
		t.Errorf("the officer who returns is not told what the passphrase is for:\n%s", frame)
	}
	if w.screen.HandleInput(t.Context(), passphrase+"\r"); calls != 2 {
		t.Errorf("the right passphrase has recorded %d calls", calls-1)
	}
}

// Promise: in every language the watch fits its terminal, and the status, the time left and the
// sender's party always show.
func TestWatchFitsTheTerminal(t *testing.T) {
	for _, l := range codebook.Languages {
		s, a, _ := desktest.Offline(t)
		st := a.Text(hotlinetest.Epoch, "XB", strings.Repeat("A worm writes to controllers. ", 80), hotlinetest.Status(hotline.Exercise))
		d := desk.DutyView{Class: hotline.DutyAcknowledge, Status: hotline.Exercise, Precedence: hotline.Immediate,
			Peer: "XA", Subject: st.ID}
		for _, left := range []hotline.Time{18_000, -4_000_000} {
			d.Deadline = s.Time() + left
			for _, width := range []int{40, 60, 79, 200} {
				w := newWatch(s, l).NewScreen(os.Stdout)
				w.open, w.pending = []desk.DutyView{d}, &compose.Message{Kind: hotline.KindAcknowledgement}
				w.chosen = &selection{duty: d, view: new(desk.ShowView), st: st,
					body: &hotline.Note{Text: strings.Repeat("A worm writes to controllers. ", 80)}}
				for range 30 {
					w.addRecentLine(strings.Repeat("an event ", 30))
				}
				for _, w.panel = range []panel{panelAlarm, panelSign, panelUnlock, panelPages, panelLeave} {
					frame := w.Frame(width, 24)
					if len(frame) != 24 {
						t.Errorf("%s, %d columns, panel %d: %d lines", l, width, w.panel, len(frame))
					}
					for _, line := range frame {
						if n := prose.Width(line); n > width {
							t.Errorf("%s: %d columns of %d: %q", l, n, width, line)
						}
					}
				}
				w.panel = panelAlarm
				text := strings.Join(w.Frame(width, 24), "\n")
				for _, part := range []string{codebook.MarkOf(d.Status).Sign, w.Book.Status(d.Status),
					words.FormatDuration(time.Duration(max(left, -left)) * time.Millisecond), "XA"} {
					if !strings.Contains(text, part) {
						t.Errorf("%s, %d columns: no %q in %q", l, width, part, text)
					}
				}
			}
		}
	}
}

// Promise: the watch has a row for an attack that goes on, with who must act. It says so if the
// rows are cut, or may lack an attack.
func TestWatchListsAttacks(t *testing.T) {
	t.Parallel()
	s := desktest.Session(t, desktest.Host(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	w := newWatch(s, codebook.English).NewScreen(os.Stdout)
	w.Refresh(t.Context())
	f := casefile.New(hotline.CaseID{}, []casefile.Statement{{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XA",
		To: []hotline.Party{"XB"}, Requests: []hotline.Request{hotline.RequestStop}, Read: true}})
	a := f.Attacks()[0]
	row := board.AttackRow{CaseSummary: words.CaseSummary{File: f, Status: hotline.Actual, Precedence: hotline.Flash},
		First: a, Victims: []hotline.Party{"XA"}, Movers: a.Movers, Move: words.CaseAction{Do: string(a.Move)}}
	many := slices.Repeat([]board.AttackRow{row}, 24)
	for n := range many {
		many[n].ID.ID[0] = byte(n)
	}
	failed := board.Overview{Status: new(desk.StatusView)}
	failed.NoteRead(board.AttacksPart, desk.ErrNoAnswer)
	for want, list := range map[string]board.Overview{
		"from XB against XA":       {Attacks: []board.AttackRow{row}},
		"Waiting for XB":           {Attacks: []board.AttackRow{row}},
		"…  hotline status":        {Attacks: many},
		"More incidents may go on": {UnreadCases: 1},
		desk.ErrNoAnswer.Error():   failed,
	} {
		w.overview.Take(&list, board.SlowParts)
		if frame := strings.Join(w.Frame(120, 24), "\n"); !strings.Contains(frame, want) {
			t.Errorf("no %q in:\n%s", want, frame)
		}
	}
}
