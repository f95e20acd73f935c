package main

import (
	"os"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: the watch signs "I have it" only after the last word of the statement was on the screen,
// however often Enter is pressed. A body that cannot be read is acknowledged at once.
func TestWatchShowsTheWholeTextBeforeSigning(t *testing.T) {
	t.Parallel()
	s, f := newFlooded(t)
	f.waiting = nil
	f.arrive("XB", strings.Repeat("We have been patient.\n", 40)+"Answer, or we will take countermeasures.")
	w := &watch{session: s}
	w.screen = &screen{watch: w, out: os.Stdout}
	w.refreshWaiting(t.Context())
	press := func(keys ...string) (frame string) {
		for _, key := range keys {
			w.screen.handleInput(t.Context(), key)
			frame = strings.Join(w.screen.renderFrame(79, 24), "\n")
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
	f.arrive("XB", strings.Repeat("Sealed.\n", 40)).Blind = nil
	w.refreshWaiting(t.Context())
	if press("a", "\r"); w.count != 0 {
		t.Errorf("an unreadable body is not acknowledged: %s", w.screen.lastResult)
	}
}

// Promise: a deadline far away is given in days.
func TestTimeLeftIsInWords(t *testing.T) {
	s, _ := newFlooded(t)
	p := s.newPrinter(os.Stdout).Formatter()
	for seconds, want := range map[hotline.Time]string{719*3600 + 32*60 + 24: "in 30 days", 47 * 3600: "in 1 d 23 h",
		552: "in 9 min 12 s", -240: "OVERDUE by 4 min"} {
		if got := p.TimeLeft(seconds*1000, 0); got != want {
			t.Errorf("%d s: %q, want %q", seconds, got, want)
		}
	}
}
