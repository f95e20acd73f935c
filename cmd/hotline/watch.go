package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/card"
	"example.org/hotline/ops/officer/view"
)

// ringEvery is how often the bell rings while a statement awaits acknowledgement.
const ringEvery = 60 * time.Second

func newWatchCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "watch",
		Short: "Ring for the most urgent statement; one key acknowledges it",
		Long: "Shows the most urgent statement that waits for an acknowledgement, in full words, until you leave: ACTUAL before the rest, then the higher\n" +
			"precedence, then what is overdue, then the newest. a shows all of it, and at its end Enter acknowledges it; o opens its case, ? shows all keys. The terminal's bell rings when a person is paged, and once a\n" +
			"minute while a statement waits. If the node goes away the watch goes on at another one, and says so.\n\n" +
			"A draft that waits for your signature rings in the same way. r shows it, and Enter releases it. So does an urgent\n" +
			"statement of ours that a party has not received, acknowledged or accepted: telephone it, and press t. A call for\n" +
			"the duty director rings for those who are called. All else that needs a person is listed below, as in hotline status.\n\n" +
			"Many statements of one party are one row, behind those of other parties, and ring once a minute. m reviews them together.\n\n" +
			"Where the output is no terminal, each event of the group is one line, and --json prints one object a line.",
		Args: cobra.NoArgs,
		RunE: a.withSession(func(ctx context.Context, s *session, _ []string) error {
			w := &watch{session: s, tick: time.NewTicker(time.Second).C}
			defer tty.KeepRunning()()
			if s.isInteractive() && tty.TakesEscapes(s.out) {
				screen, err := openScreen(ctx, w, s.in.(*os.File), s.out.(*os.File))
				if err != nil {
					return err
				}
				defer screen.close()
				w.screen = screen
			}
			return w.run(ctx)
		}),
	}
}

// watch is the state of hotline watch. One goroutine receives events; run does everything else.
type watch struct {
	*session
	tick   <-chan time.Time // ticks once a second
	screen *screen          // nil in line mode, which prints one line per event

	open   []desk.DutyView  // for each element of rows, its first duty to acknowledge
	rows   []desk.DutyRow   // statements awaiting our acknowledgement, most urgent first
	count  uint64           // total number of statements awaiting our acknowledgement
	drafts []view.Task      // drafts awaiting this officer's signature, most urgent first
	agenda *view.Agenda     // all tasks, kept so that their statements are read only once
	status *desk.StatusView // the source of agenda
	alarms []view.Task      // what else rings for this officer, such as a call for the director
	calls  []desk.Item      // what rings until somebody telephones a peer, most urgent first
	phones card.PhoneBook
	// stale is set when an event may have changed the open duties, which must be fetched again.
	stale bool
	drift hotline.Time // the group's time minus this machine's
	rang  time.Time
	asked time.Time // when the status was last asked for
	lost  error     // why the event stream is down; nil while it is up
}

// run shows events until ctx ends. It keeps running when all nodes are unreachable, because ringing
// the bell helps the officer more than exiting would.
func (w *watch) run(ctx context.Context) error {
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
	var keys <-chan string
	if w.screen != nil {
		keys = w.screen.keys
		w.refreshWaiting(ctx)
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
		case <-w.tick:
			// No event reports a finding, or that a draft or a reject has expired.
			if w.stale || w.lost == nil && w.Now().Sub(w.asked) >= ringEvery {
				w.refreshWaiting(ctx)
			}
			w.ringIfDue()
		case key := <-keys:
			if !w.screen.handleInput(ctx, key) {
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
func (w *watch) handleEvent(ctx context.Context, e *desk.Event) {
	w.lost = nil
	folded := w.isFoldedIntoRow(e)
	if w.json {
		if err := json.NewEncoder(w.out).Encode(view.JSONValue(e)); err != nil {
			// print one JSON event per line
			w.printLine("%v", err)
		}
	} else if w.screen == nil {
		w.printLine("%s", w.newPrinter(w.out).EventLine(e))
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
		w.refreshWaiting(ctx)
	case desk.EventWake, desk.EventAccepted:
		// A draft or a hit may have come, or gone.
		w.stale = w.stale || !needsNoAttention(e)
	}
}

// isFoldedIntoRow reports whether e belongs to a flood of statements from one party, which is shown
// as a single row.
func (w *watch) isFoldedIntoRow(e *desk.Event) bool {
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

// refreshWaiting fetches all that needs a person.
func (w *watch) refreshWaiting(ctx context.Context) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	asked := w.Time()
	w.asked = w.Now()
	v, err := w.Reader().StatusWithAllDuties(ctx)
	if err != nil {
		w.printError("no-status", err)
		return
	}
	w.rows, w.count = view.WaitingRows(v)
	w.open, w.drift, w.stale = nil, w.Profile().DriftSince(asked, v), false
	for _, row := range w.rows {
		w.open = append(w.open, row.Duty)
	}
	w.refreshAgenda(ctx, v)
	w.refreshDrafts()
	w.refreshCalls(ctx, v)
	if w.screen != nil {
		w.screen.selectMostUrgent(ctx)
	}
}

// printReceivedWarningFacts prints the facts of a received warning below its event. It prints
// nothing for an officer whose role does not read bodies.
func (w *watch) printReceivedWarningFacts(ctx context.Context, e *desk.Event) {
	if w.json || w.screen != nil || e.Type != desk.EventReceived || !e.Kind.Rules().OpensAck {
		return
	}
	_, st, body, err := w.Reader().Read(ctx, e.ID.String())
	if err != nil {
		return // Print nothing; hotline show reports why the body is unreadable.
	}
	p := w.newPrinter(w.out).Formatter()
	if view.FactsOf(body) != nil {
		w.printLine("    %s", p.FactsLine(w.Documents, st, body))
	}
	for _, line := range p.TrafficLines(view.TrafficOf(body)) {
		w.printLine("    %s", p.Isolate(line))
	}
}

// ringIfDue rings the bell once a minute while anything waits for this officer, and in
// full-screen mode also while the event stream is down.
func (w *watch) ringIfDue() {
	// without a connection to the group, no alarm can arrive
	silent := w.screen != nil && w.lost != nil
	if len(w.open)+len(w.drafts)+len(w.calls)+len(w.alarms) == 0 && !silent || w.Now().Sub(w.rang) < ringEvery {
		return
	}
	if w.screen == nil && len(w.open) > 0 {
		w.printLine("%s", w.newPrinter(w.out).Paint(w.open[0].Status, w.countdownLine()))
	}
	w.printDraft()
	w.printCall()
	w.printAlarm()
	w.ringBell()
}

// countdownLine returns the most urgent open acknowledgement as one line.
func (w *watch) countdownLine() string {
	d, b := &w.open[0], w.readerCodebook()
	seat := ""
	if d.Seat != 0 {
		seat = b.Word(codebook.Seats, d.Seat.String()) + ": "
	}
	return b.Isolate(view.Clock(w.groupTime())) + "  " + w.statusLabel(d.Status) + w.retractedMark(d.Subject) + "  " + seat +
		b.Say("countdown", "count", strconv.FormatUint(w.count, 10), "precedence", b.Precedence(d.Precedence),
			"id", d.Subject.Short(), "party", string(d.Peer), "when", w.formatTimeLeft(d), "command",
			"hotline ack "+d.Subject.Short())
}

// groupTime returns the group's current time, by which deadlines run even if this machine's clock
// is wrong.
func (w *watch) groupTime() hotline.Time { return w.Time() + w.drift }

// statusLabel returns the symbol and name of a status: ACTUAL, EXERCISE or TEST.
func (w *watch) statusLabel(status hotline.Status) string {
	b := w.readerCodebook()
	return b.Isolate(codebook.MarkOf(status).Sign) + " " + b.Status(status)
}

// formatTimeLeft formats the time remaining until a duty's deadline, or how long it is overdue.
func (w *watch) formatTimeLeft(d *desk.DutyView) string {
	if now := w.groupTime(); d.Opened > now && skew(d.Opened, now) > 0 {
		return w.readerCodebook().Text("attention.act-now")
	}
	left := time.Duration(d.Deadline-w.groupTime()) * time.Millisecond
	if left.Abs() >= 2*time.Hour { // a running clock helps only near the deadline
		return w.newPrinter(w.out).Formatter().TimeLeft(d.Deadline, w.groupTime())
	}
	if left < 0 {
		return w.readerCodebook().Say("overdue-by", "span", view.FormatDuration(-left))
	}
	return w.readerCodebook().Say("in", "span", view.FormatDuration(left))
}

func (w *watch) ringBell() {
	w.rang = w.Now()
	if !w.json { // no bell in output that a program reads
		fmt.Fprint(w.out, "\a")
	}
}

// printLine prints one line, or puts it among the newest lines of the screen.
func (w *watch) printLine(format string, args ...any) {
	switch {
	case w.screen != nil:
		w.screen.addRecentLine(fmt.Sprintf(format, args...))
	case w.json:
		fmt.Fprintf(w.err, format+"\n", args...)
	default:
		fmt.Fprintf(w.newPrinter(w.out), format+"\n", args...)
	}
}

// printError prints an error of the watch itself, using the codebook sentence called name.
func (w *watch) printError(name string, err error) {
	b := w.readerCodebook()
	w.printLine("%s  %s", b.Isolate(w.newPrinter(w.out).Hour(w.Time())), b.Say(name, "why", view.OneLine(err.Error())))
}
