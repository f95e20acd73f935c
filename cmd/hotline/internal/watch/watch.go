// Package watch is the officer's desk at a terminal. A [Watch] follows the group's events, rings
// while anything needs this officer, and prints lines. With a [Screen] it fills the terminal, and
// keys acknowledge, release and adopt.
package watch

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// ringEvery is how often the bell rings while a statement awaits acknowledgement.
const ringEvery = 60 * time.Second

// Desk is what a watch needs from its program.
type Desk struct {
	*officer.Session
	Out, Err io.Writer
	JSON     bool // print each event as one line of JSON, and ring no bell
	Book     *codebook.Book
	NewSheet func(io.Writer) *terminal.Sheet

	// If the officer has several conventions, Convention names the one that is watched, and
	// Unwatched has a line for each other one.
	Convention string
	Unwatched  []string

	// The watch shares these with hotline status, release and show, so that all show the same.

	// CommandFor returns the command with which this officer does a task, or "".
	CommandFor func(*board.Task) string
	// WriteRelease prints the drafts of an act for their releaser, with their review.
	WriteRelease func(context.Context, *terminal.Sheet, *officer.Act, *review.Review)
	// WriteTable prints the drafts that ask many states at once.
	WriteTable func(*terminal.Sheet, *flood.Table)
	// AddNumbers adds the peer's numbers to each item about which an officer has to telephone.
	AddNumbers func(context.Context, *card.PhoneBook, *desk.StatusView) error
	// CaseStages returns the stages of a case as a screen shows them.
	CaseStages func(context.Context, *desk.CaseView) *desk.CaseView
}

// Watch is the state of hotline watch. One goroutine receives events, and one reads the slow parts
// of the screen's list; Run does everything else.
type Watch struct {
	Desk
	screen *Screen // nil in line mode, which prints one line per event

	open   []desk.DutyView // for each element of rows, its first duty to acknowledge
	rows   []desk.DutyRow  // statements awaiting our acknowledgement, most urgent first
	count  uint64          // total number of statements awaiting our acknowledgement
	drafts []board.Task    // drafts awaiting this officer's signature, most urgent first
	alarms []board.Task    // what else rings for this officer, such as a call for the director
	calls  []desk.Item     // what rings until somebody telephones a peer, most urgent first
	phones card.PhoneBook
	// overview holds all that is open. slowPartsLoop reads its slow parts for the status in toRead.
	overview board.Overview
	toRead   chan *desk.StatusView
	// stale is set when an event may have changed the open duties, which must be fetched again.
	stale bool
	drift hotline.Time // the group's time minus this machine's
	rang  time.Time
	asked time.Time // when the status was last asked for
	lost  error     // why the event stream is down; nil while it is up
	// current is set if the last refresh got its answer from a node that has caught up.
	current bool
}

// New returns a watch that prints lines.
func New(d Desk) *Watch { return &Watch{Desk: d, toRead: make(chan *desk.StatusView, 1)} }

// RunOnScreen is Run on the whole of a terminal, until the officer leaves.
func (w *Watch) RunOnScreen(ctx context.Context, in, out *os.File) error {
	s := w.NewScreen(out)
	if err := s.takeTerminal(ctx, in); err != nil {
		return err
	}
	defer s.close()
	return w.Run(ctx)
}

// Run shows events until ctx ends. It keeps running when all nodes are unreachable, because ringing
// the bell helps the officer more than exiting would.
func (w *Watch) Run(ctx context.Context) error {
	events, broken := make(chan *desk.Event), make(chan error)
	// The watch reports an outage while it lasts, so none is left for the command's end.
	ctx, cancel := context.WithCancel(desk.TrackStale(ctx))
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() {
		w.Connection().Watch(ctx, func(e *desk.Event) { sendUnlessCanceled(ctx, events, e) },
			func(err error) { sendUnlessCanceled(ctx, broken, err) })
	})
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var keys <-chan string
	slow := make(chan board.Overview)
	if w.screen != nil {
		wg.Go(func() { w.slowPartsLoop(ctx, slow) })
		keys = w.screen.keys
		w.Refresh(ctx)
		w.screen.draw()
	}
	for {
		select {
		case e := <-events:
			w.handleEvent(ctx, e)
		case err := <-broken:
			if hotline.CodeOf(err) == hotline.CodeDenied {
				return err
			}
			if w.lost == nil {
				w.printError("line-lost", err)
				w.ringBell()
			}
			w.lost = err
		case parts := <-slow:
			w.overview.Take(&parts, board.SlowParts)
		case <-tick.C:
			// No event reports a finding, or that a draft or a reject has expired.
			if w.stale || w.lost == nil && timing.Between(w.asked, w.Now()) >= ringEvery {
				w.Refresh(ctx)
			}
			w.RingIfDue()
		case key := <-keys:
			if !w.screen.HandleInput(ctx, key) {
				return nil
			}
		case <-ctx.Done():
			return nil
		}
		if w.screen != nil {
			w.screen.draw()
		}
	}
}

// sendUnlessCanceled sends a value unless ctx ends first.
func sendUnlessCanceled[V any](ctx context.Context, to chan<- V, v V) {
	select {
	case to <- v:
	case <-ctx.Done():
	}
}

// handleEvent prints one event, and asks for the open acknowledgements again if the event may have
// changed them.
func (w *Watch) handleEvent(ctx context.Context, e *desk.Event) {
	w.lost = nil
	folded := w.isFoldedIntoRow(e)
	if w.JSON {
		if err := json.NewEncoder(w.Out).Encode(words.JSONValue(e)); err != nil {
			// print one JSON event per line
			w.printLine("%v", err)
		}
	} else if w.screen == nil {
		w.printLine("%s", w.sheet().EventLine(e))
	} else if !needsNoAttention(e) && !folded {
		w.screen.appendEventLine(ctx, e)
	}
	if folded {
		// During a flood from one party, do not ring or refresh for each event, so that other
		// parties' events still stand out.
		w.stale = true
		return
	}
	if e.Type == desk.EventPage || e.Type == desk.EventWake {
		w.ringBell()
	}
	w.printReceivedWarningFacts(ctx, e)
	// Update the list of our nodes: a new directory may have changed it, even while this command
	// was not receiving events.
	if e.Type == desk.EventPublished || e.Type == desk.EventBegin || e.Type == desk.EventLost {
		if err := w.Update(ctx); err != nil {
			w.printError("no-status", err)
		}
	}
	switch e.Type {
	case desk.EventBegin, desk.EventLost, desk.EventReceived, desk.EventStop, desk.EventDue, desk.EventPage:
		w.Refresh(ctx)
	case desk.EventWake, desk.EventAccepted:
		// A draft or a hit may have come, or gone.
		w.stale = w.stale || !needsNoAttention(e)
	}
}

// isFoldedIntoRow reports whether e belongs to a flood of statements from one party, which is shown
// as a single row.
func (w *Watch) isFoldedIntoRow(e *desk.Event) bool {
	return (e.Duty == 0 || e.Duty == hotline.DutyAcknowledge) && slices.ContainsFunc(w.rows, func(r desk.DutyRow) bool {
		d := &r.Duty
		inRow := r.AllCases || r.Count > 1 && d.Case != nil && e.Case != nil && *d.Case == *e.Case
		return inRow && d.Peer == e.Peer && d.Status == e.Status && d.Precedence == e.Precedence
	})
}

// needsNoAttention reports whether an event needs no person's attention: a step of a line test, a
// timer, or the end of a duty. A timer that needs attention is followed by a page event.
func needsNoAttention(e *desk.Event) bool {
	return e.Kind == hotline.KindLineTest || e.Kind == hotline.KindLineReply || e.Type == desk.EventSettled ||
		e.Type == desk.EventStop || e.Type == desk.EventDue
}

// Refresh fetches all that needs a person.
func (w *Watch) Refresh(ctx context.Context) {
	ctx, act := desk.BeginAct(desk.TrackStale(ctx)) // an earlier stale answer no longer counts
	defer act.End()
	w.current = false
	w.asked = w.Now()
	if err := w.readQuickParts(ctx); err != nil {
		w.printError("no-status", err)
		return
	}
	v := w.overview.Status
	w.rows, w.count = words.WaitingRows(v)
	w.open, w.drift, w.stale = nil, w.overview.Drift, false
	for _, row := range w.rows {
		w.open = append(w.open, row.Duty)
	}
	w.refreshAlarms()
	w.current = !w.overview.Stale
	w.refreshDrafts()
	w.refreshCalls(ctx, v)
	if w.screen != nil {
		w.screen.selectMostUrgent(ctx)
	}
}

// printReceivedWarningFacts prints the facts of a received warning below its event. It prints
// nothing for an officer whose role does not read bodies.
func (w *Watch) printReceivedWarningFacts(ctx context.Context, e *desk.Event) {
	if w.JSON || w.screen != nil || e.Type != desk.EventReceived || !e.Kind.Rules().OpensAck {
		return
	}
	_, st, body, err := w.Reader().Read(ctx, e.ID.String())
	if err != nil {
		return // Print nothing; hotline show reports why the body is unreadable.
	}
	p := w.sheet().Formatter()
	label := p.Isolate(st.Label().String())
	if history.FactsOf(body) != nil {
		w.printLine("    %s  %s", label, p.FactsLine(w.Documents, st, body))
	}
	for _, line := range p.TrafficLines(history.TrafficOf(body)) {
		w.printLine("    %s  %s", label, p.Isolate(line))
	}
}

// RingIfDue rings the bell once a minute while anything waits for this officer, and in
// full-screen mode also while the event stream is down.
func (w *Watch) RingIfDue() {
	// without a connection to the group, no alarm can arrive
	silent := w.screen != nil && w.lost != nil
	if len(w.open)+len(w.drafts)+len(w.calls)+len(w.alarms) == 0 && !silent || w.Now().Sub(w.rang) < ringEvery {
		return
	}
	if w.screen == nil && len(w.open) > 0 {
		w.printLine("%s", w.sheet().Paint(w.open[0].Status, w.countdownLine()))
	}
	w.printDraft()
	w.printCall()
	w.printAlarm()
	w.ringBell()
}

// countdownLine returns the most urgent open acknowledgement as one line.
func (w *Watch) countdownLine() string {
	d, b := &w.open[0], w.Book
	seat := ""
	if d.Seat != 0 {
		seat = b.Word(codebook.Seats, d.Seat.String()) + ": "
	}
	return b.Isolate(prose.Clock(w.groupTime())) + "  " + w.statusLabel(d.Status) + w.retractedMark(d.Subject) + "  " + seat +
		b.Say("countdown", "count", strconv.FormatUint(w.count, 10), "precedence", b.Precedence(d.Precedence),
			"id", d.Subject.Short(), "party", string(d.Peer), "when", w.formatTimeLeft(d), "command",
			"hotline ack "+d.Subject.Short())
}

// groupTime returns the group's current time, by which deadlines run even if this machine's clock
// is wrong.
func (w *Watch) groupTime() hotline.Time { return w.Time() + w.drift }

// statusLabel returns the symbol and name of a status: ACTUAL, EXERCISE or TEST.
func (w *Watch) statusLabel(status hotline.Status) string {
	b := w.Book
	return b.Isolate(codebook.MarkOf(status).Sign) + " " + b.Status(status)
}

// formatTimeLeft formats the time remaining until a duty's deadline, or how long it is overdue.
func (w *Watch) formatTimeLeft(d *desk.DutyView) string {
	if now := w.groupTime(); time.Duration(d.Opened-now)*time.Millisecond > hotline.SkewMark {
		return w.Book.Text("attention.act-now")
	}
	left := time.Duration(d.Deadline-w.groupTime()) * time.Millisecond
	if left.Abs() >= 2*time.Hour { // a running clock helps only near the deadline
		return w.sheet().Formatter().TimeLeft(d.Deadline, w.groupTime())
	}
	if left < 0 {
		return w.Book.Say("overdue-by", "span", words.FormatDuration(-left))
	}
	return w.Book.Say("in", "span", words.FormatDuration(left))
}

func (w *Watch) sheet() *terminal.Sheet { return w.NewSheet(w.Out) }

func (w *Watch) ringBell() {
	w.rang = w.Now()
	if !w.JSON { // no bell in output that a program reads
		fmt.Fprint(w.Out, "\a")
	}
}

// printLine prints one line, or puts it among the newest lines of the screen.
func (w *Watch) printLine(format string, args ...any) {
	switch {
	case w.screen != nil:
		w.screen.addRecentLine(fmt.Sprintf(format, args...))
	case w.JSON:
		fmt.Fprintf(w.Err, format+"\n", args...)
	default:
		fmt.Fprintf(w.sheet(), format+"\n", args...)
	}
}

// printError prints an error of the watch itself, using the codebook sentence called name.
func (w *Watch) printError(name string, err error) {
	b := w.Book
	w.printLine("%s  %s", b.Isolate(w.sheet().Hour(w.Time())), b.Say(name, "why", prose.OneLine(err.Error())))
}
