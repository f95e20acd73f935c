package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/quick"
)

func newFlooded(t *testing.T) (*cli.Session, *desktest.Flood) {
	s, f := desktest.Flooded(t)
	return commandAt(s), f
}

// Promise: in status and inbox a flood is one row behind a third party's FLASH.
func TestFloodIsOneRow(t *testing.T) {
	s, f := newFlooded(t)
	p := s.NewPrinter(io.Discard)
	rows, err := s.Reader().InboxRows(t.Context(), []desk.InboxItem{f.Waiting()[200].Item}, 30)
	lines := p.InboxLines(rows)
	if err != nil || len(lines) != 3 || !strings.Contains(lines[0], "XC") ||
		!strings.Contains(lines[2], "210; overdue: 0  (hotline ack --from XB)") {
		t.Errorf("inbox: %q, %v", lines, err)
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
	quick.Omit(t, "a flood of statements")
	t.Parallel()
	s, f := newFlooded(t)
	f.Arrive("XB", "This one is true.")
	f.Arrive("XB", "Sealed.").Blind = nil
	s.In = strings.NewReader("n\n")
	if err := runAt(t.Context(), s, "ack", "--from", "XB"); err == nil ||
		fault.Explain(err).Code != string(fault.CodeStopped) {
		t.Fatalf("a no is answered with %v", err)
	}
	shown := fmt.Sprint(s.Err)
	if rare, common := strings.Index(shown, "This one is true."), strings.Index(shown, "Again."); rare < 0 || rare > common ||
		strings.Count(shown, "Again.") != 1 || !strings.Contains(shown, "not acknowledged: 1.") {
		t.Errorf("the review is:\n%s", shown)
	}
	s.In = answerAfter{sync.OnceFunc(func() { f.Arrive("XB", "Again.") }), strings.NewReader("y\n")}
	if err := runAt(t.Context(), s, "ack", "--from", "XB"); err != nil {
		t.Fatal(err)
	}
	if out := fmt.Sprint(s.Out); len(f.Waiting()) != 3 || !strings.Contains(out, "from XB: 211.") {
		t.Errorf("%d statements wait after %q", len(f.Waiting()), out)
	}
}

// Promise: a deadline far away is given in days.
func TestTimeLeftIsInWords(t *testing.T) {
	s, _ := newFlooded(t)
	p := s.NewPrinter(os.Stdout).Formatter()
	for seconds, want := range map[hotline.Time]string{719*3600 + 32*60 + 24: "in 30 days", 47 * 3600: "in 1 d 23 h",
		552: "in 9 min 12 s", -240: "OVERDUE by 4 min"} {
		if got := p.TimeLeft(seconds*1000, 0); got != want {
			t.Errorf("%d s: %q, want %q", seconds, got, want)
		}
	}
}
