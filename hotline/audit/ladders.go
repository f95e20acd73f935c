package audit

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Rung is one step of an escalation ladder that was reached, according to the log of the ladder's
// owner. Nobody else can confirm the results of its pages.
type Rung struct {
	Time       hotline.Time  `json:"time"` // time of the log entry, in Unix milliseconds
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	Entry      uint64        `json:"entry"`
	Duty       string        `json:"duty"`
	// Subject is the hexadecimal id of the statement that opened the duty.
	Subject  string        `json:"subject,omitempty"`
	Peer     hotline.Party `json:"peer,omitempty"`
	Case     string        `json:"case,omitempty"`
	Status   string        `json:"status,omitempty"`
	Permille uint64        `json:"permille"` // how much of the time to the deadline had passed
	Overdue  bool          `json:"overdue,omitempty"`
	Office   string        `json:"office"`
	Whom     string        `json:"whom"` // role names of the paged officers
	// Page says how paging for this rung ended and what each channel answered; "" if the log does
	// not show it.
	Page string `json:"page,omitempty"`
}

// LineTest is one test of the line, according to the log of the party that sent it.
type LineTest struct {
	From   hotline.Party `json:"from"`
	To     hotline.Party `json:"to"`
	Status string        `json:"status"`
	Sent   hotline.Time  `json:"sent"` // when the line test was sent, in Unix milliseconds
	// Answered is the logged time of the reply, or 0 if none came in time.
	Answered hotline.Time `json:"answered,omitempty"`
	// Missed is set if no reply came in time. If it is unset and Answered is 0, the log ends before
	// the test does.
	Missed bool `json:"missed,omitempty"`
}

// Limits on unfinished rungs and line tests in memory. At a limit, the oldest half is written out
// unfinished.
const (
	maxOpenRungs  = 1 << 12
	maxOpenTests  = 1 << 12
	maxPageLength = 600 // Rung.Page is truncated to this many characters
)

// ReachedRungs yields the climbed rungs, log by log. It may be called until Close.
func (r *Report) ReachedRungs() iter.Seq2[Rung, error] {
	return selected(r.selection, spill.Concat(r.streams.Rungs),
		func(w *Rung) (hotline.Time, string) { return w.Time, w.Case })
}

// LineTests yields the line tests, log by log; tests of a party without an export are missing. It
// may be called until Close.
func (r *Report) LineTests() iter.Seq2[LineTest, error] {
	return selected(r.selection, spill.Concat(r.streams.Tests),
		func(t *LineTest) (hotline.Time, string) { return t.Sent, "" })
}

// rungTracker follows the rungs of one log until their pages have ended.
type rungTracker struct {
	open  map[uint64]*Rung // open rungs, by the index of their due entry
	rungs *spill.Spool[Rung]
}

// processEntry opens a rung for a due entry, and adds the results of later pages to it.
func (c *rungTracker) processEntry(it *decodedLeaf, e *Event) error {
	switch x := it.content.(type) {
	case *hotline.Due:
		if len(x.Targets) == 0 {
			return nil
		}
		if len(c.open) >= maxOpenRungs {
			if err := c.spillOldestRungs(len(c.open) / 2); err != nil {
				return err
			}
		}
		w := &Rung{Time: e.Time, Party: e.Party, Generation: e.Generation, Entry: e.Entry,
			Duty: x.Duty.String(), Peer: x.Peer, Case: e.Case,
			Status: e.Status, Permille: x.Permille, Overdue: x.Overdue, Office: x.Office,
			Whom: strings.Join(x.Targets, ", ")}
		if !x.Subject.IsZero() {
			w.Subject = x.Subject.String()
		}
		c.open[e.Entry] = w
	case *hotline.Page:
		if w := c.open[x.Due]; w != nil && !x.Intent() && len(w.Page) < maxPageLength {
			w.Page += formatPageResult(x)
		}
	}
	return nil
}

// formatPageResult returns the result of one page as an element of a list.
func formatPageResult(x *hotline.Page) string {
	text := x.End.String()
	if x.Repeat > 0 {
		text = fmt.Sprintf("; repeat %d %s", x.Repeat, x.End)
	}
	var ways []string
	for _, a := range x.Attempts {
		ways = append(ways, a.Channel+" "+a.Result.String())
	}
	if len(ways) > 0 {
		text += " (" + strings.Join(ways, ", ") + ")"
	}
	return text
}

// spillOldestRungs moves the n oldest open rungs from memory to the report's temporary file.
func (c *rungTracker) spillOldestRungs(n int) error {
	for _, w := range smallestMapValues(c.open, n, func(a, b *Rung) int { return cmp.Compare(a.Entry, b.Entry) }) {
		delete(c.open, w.Entry)
		if err := c.rungs.Add(w); err != nil {
			return err
		}
	}
	return nil
}

// lineTestTracker follows the line tests that one log's owner sent.
type lineTestTracker struct {
	open  map[hotline.ID]*openTest
	tests *spill.Spool[LineTest]
}

type openTest struct {
	LineTest
	id    hotline.ID
	entry uint64
}

// processEntry opens a test when it is sent, and finishes it at its reply or timeout.
func (l *lineTestTracker) processEntry(it *decodedLeaf, e *Event) error {
	st := it.preverified.st
	switch x := it.content.(type) {
	case *hotline.Sent:
		if st == nil || st.Header.Kind != hotline.KindLineTest || len(st.Header.To) == 0 {
			return nil
		}
		if len(l.open) >= maxOpenTests {
			if err := l.spillOldestTests(len(l.open) / 2); err != nil {
				return err
			}
		}
		l.open[st.ID] = &openTest{LineTest{From: e.Party, To: st.Header.To[0], Status: st.Header.Status.String(),
			Sent: e.Time}, st.ID, e.Entry}
	case *hotline.Received:
		if x.Code != "" || st == nil || st.Header.Kind != hotline.KindLineReply || st.Header.Re == nil {
			return nil
		}
		return l.finishTest(*st.Header.Re, func(t *openTest) { t.Answered = e.Time })
	case *hotline.Due:
		if x.Duty == hotline.DutyLineReply && x.Overdue {
			return l.finishTest(x.Subject, func(t *openTest) { t.Missed = true })
		}
	}
	return nil
}

// finishTest applies a last change to an open line test, and moves it to the report's temporary
// file.
func (l *lineTestTracker) finishTest(id hotline.ID, lastUpdate func(*openTest)) error {
	t := l.open[id]
	if t == nil {
		return nil
	}
	delete(l.open, id)
	lastUpdate(t)
	return l.tests.Add(&t.LineTest)
}

// spillOldestTests moves the n oldest open line tests from memory to the report's temporary file.
func (l *lineTestTracker) spillOldestTests(n int) error {
	for _, t := range smallestMapValues(l.open, n, func(a, b *openTest) int { return cmp.Compare(a.entry, b.entry) }) {
		if err := l.finishTest(t.id, func(*openTest) {}); err != nil {
			return err
		}
	}
	return nil
}

// smallestMapValues returns the first n values of a map in the order of compare.
func smallestMapValues[K comparable, V any](m map[K]V, n int, compare func(a, b V) int) []V {
	return slices.SortedFunc(maps.Values(m), compare)[:n]
}
