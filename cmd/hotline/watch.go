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
	"golang.org/x/term"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
)

// ringEvery is the time between two rings while an acknowledgement is open.
const ringEvery = 60 * time.Second

// newWatchCmd shows events as they happen.
func newWatchCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "watch",
		Short: "Show the most urgent statement and ring for it; one key acknowledges it",
		Long: "Shows the most urgent statement that waits for an acknowledgement, in full words, until you leave: ACTUAL before the rest, then the higher\n" +
			"precedence, then the newest. a acknowledges it, o opens its case, ? shows all keys. The terminal's bell rings when a person is paged, and once a\n" +
			"minute while a statement waits. If the node goes away the watch goes on at another one, and says so.\n\n" +
			"Many statements of one party are one row, behind those of other parties, and ring once a minute. m reviews them together.\n\n" +
			"Where the output is no terminal, each event of the group is one line, and --json prints one object a line.",
		Args: cobra.NoArgs,
		RunE: a.withSession(func(ctx context.Context, s *session, _ []string) error {
			w := &watch{session: s, tick: time.NewTicker(time.Second).C}
			if out, ok := s.out.(*os.File); ok && s.asks() && term.IsTerminal(int(out.Fd())) {
				screen, err := openScreen(ctx, w, out)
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

// watch is one running watch. One goroutine reads events; run does everything else.
type watch struct {
	*session
	tick   <-chan time.Time // once a second
	screen *screen          // nil: the output gets a line for each event

	open  []desk.DutyView // the first duty of each of rows
	rows  []desk.DutyRow  // acknowledgements that are owed here, the most urgent first
	count uint64          // of the statements in rows
	stale bool            // a folded row has changed since the last look
	drift hotline.Time    // of this machine's clock
	rang  time.Time
	lost  error // why no stream of events is open; nil: one is
}

// run shows events until ctx ends. It goes on when every node is lost: a desk that rings is worth
// more than an exit code.
func (w *watch) run(ctx context.Context) error {
	events, broken := make(chan *desk.Event), make(chan error)
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() {
		w.Watch(ctx, func(e *desk.Event) { pass(ctx, events, e) }, func(err error) { pass(ctx, broken, err) })
	})
	var keys <-chan string
	if w.screen != nil {
		keys = w.screen.keys
		w.look(ctx)
		w.screen.draw()
	}
	for {
		select {
		case e := <-events:
			w.event(ctx, e)
		case err := <-broken:
			if hotline.CodeOf(err) == hotline.CodeDenied {
				return err
			}
			if w.lost == nil {
				w.trouble("line-lost", err)
				w.bell()
			}
			w.lost = err
		case <-w.tick:
			if w.stale {
				w.look(ctx)
			}
			w.remind()
		case key := <-keys:
			if !w.screen.press(ctx, key) {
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

// pass sends a value unless ctx ends first.
func pass[V any](ctx context.Context, to chan<- V, v V) {
	select {
	case to <- v:
	case <-ctx.Done():
	}
}

// event prints one event, and asks for the open acknowledgements again if the event may have
// changed them.
func (w *watch) event(ctx context.Context, e *desk.Event) {
	w.lost = nil
	folded := w.folded(e)
	if w.json {
		if err := json.NewEncoder(w.out).Encode(officer.Plain(e)); err != nil { // one event a line
			w.line("%v", err)
		}
	} else if w.screen == nil {
		w.line("%s", w.sheet(w.out).EventLine(e))
	} else if !isRoutine(e) && !folded {
		w.screen.news(ctx, e)
	}
	if folded { // the bell and the desk's time are left to the other parties
		w.stale = true
		return
	}
	if e.Type == desk.EventPage || e.Type == desk.EventWake {
		w.bell()
	}
	w.facts(ctx, e)
	// The group may have other nodes now. Before a stream begins, that event may have been missed.
	if e.Type == desk.EventPublished || e.Type == desk.EventBegin || e.Type == desk.EventLost {
		if err := w.Update(ctx); err != nil {
			w.trouble("no-status", err)
		}
	}
	switch e.Type {
	case desk.EventBegin, desk.EventLost, desk.EventReceived, desk.EventStop, desk.EventDue, desk.EventPage:
		w.look(ctx)
	}
}

// folded reports whether an event is one more of a party's many that a single row stands for.
func (w *watch) folded(e *desk.Event) bool {
	return (e.Duty == 0 || e.Duty == hotline.DutyAcknowledge) && slices.ContainsFunc(w.rows, func(r desk.DutyRow) bool {
		d := &r.Duty
		inRow := r.AllCases || r.Count > 1 && d.Case != nil && e.Case != nil && *d.Case == *e.Case
		return inRow && d.Peer == e.Peer && d.Status == e.Status && d.Precedence == e.Precedence
	})
}

// isRoutine reports whether an event is a step of a line test or the end of a duty, which ask
// nothing of a person.
func isRoutine(e *desk.Event) bool {
	return e.Kind == hotline.KindLineTest || e.Kind == hotline.KindLineReply || e.Type == desk.EventSettled ||
		e.Type == desk.EventStop
}

// look asks for the open acknowledgements.
func (w *watch) look(ctx context.Context) {
	v, err := w.Overview(ctx)
	if err != nil {
		w.trouble("no-status", err)
		return
	}
	w.rows, w.count = officer.WaitingRows(v)
	w.open, w.drift, w.stale = nil, w.Drift(v), false
	for _, row := range w.rows {
		w.open = append(w.open, row.Duty)
	}
	if w.screen != nil {
		w.screen.choose(ctx)
	}
}

// facts prints the facts of a received warning below its event. It prints nothing for an officer
// whose role does not read bodies.
func (w *watch) facts(ctx context.Context, e *desk.Event) {
	if w.json || w.screen != nil || e.Type != desk.EventReceived || !e.Kind.Rules().OpensAck {
		return
	}
	_, st, body, err := w.Read(ctx, e.ID.String())
	if err == nil && officer.FactsOf(body) != nil { // hotline show tells the cause of an error
		w.line("    %s", w.FactsLine(w.sheet(w.out), st, body))
	}
}

// remind rings once a minute while an acknowledgement is open, and on a screen while the line is
// lost.
func (w *watch) remind() {
	silent := w.screen != nil && w.lost != nil // no alarm can arrive
	if len(w.open) == 0 && !silent || w.Now().Sub(w.rang) < ringEvery {
		return
	}
	if w.screen == nil {
		w.line("%s", w.sheet(w.out).Paint(w.open[0].Status, w.countdown()))
	}
	w.bell()
}

// countdown returns the most urgent open acknowledgement as one line.
func (w *watch) countdown() string {
	d, b := &w.open[0], w.book()
	seat := ""
	if d.Seat != 0 {
		seat = b.Word(codebook.Seats, d.Seat.String()) + ": "
	}
	return b.Isolate(officer.Clock(w.groupTime())) + "  " + w.sign() + "  " + seat +
		b.Say("countdown", "count", strconv.FormatUint(w.count, 10), "precedence", b.Precedence(d.Precedence),
			"id", d.Subject.Short(), "party", string(d.Peer), "when", w.left(d), "command",
			"hotline ack "+d.Subject.Short())
}

// groupTime returns the time by which deadlines run, also on a machine with a wrong clock.
func (w *watch) groupTime() hotline.Time { return w.Time() + w.drift }

// sign returns the sign and the word of its status.
func (w *watch) sign() string {
	status := w.open[0].Status
	return w.book().Isolate(codebook.MarkOf(status).Sign) + " " + w.book().Status(status)
}

// left returns the time until the deadline of a duty, or since.
func (w *watch) left(d *desk.DutyView) string {
	left := time.Duration(d.Deadline-w.groupTime()) * time.Millisecond
	if left < 0 {
		return w.book().Say("overdue-by", "span", officer.Span(-left))
	}
	return w.book().Say("in", "span", officer.Span(left))
}

func (w *watch) bell() {
	w.rang = w.Now()
	if w.json {
		return // a program reads the output
	}
	fmt.Fprint(w.out, "\a")
}

// line prints one line, or puts it among the newest lines of the screen.
func (w *watch) line(format string, args ...any) {
	switch {
	case w.screen != nil:
		w.screen.add(fmt.Sprintf(format, args...))
	case w.json:
		fmt.Fprintf(w.err, format+"\n", args...)
	default:
		fmt.Fprintf(w.out, format+"\n", args...)
	}
}

// trouble prints a failure of the watch itself, by the sentence of that name.
func (w *watch) trouble(name string, err error) {
	b := w.book()
	w.line("%s  %s", b.Isolate(w.sheet(w.out).Hour(w.Time())), b.Say(name, "why", officer.OneLine(err.Error())))
}
