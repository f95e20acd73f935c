package watch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
)

// panel identifies what the full-screen watch currently shows.
type panel uint8

const (
	panelAlarm  panel = iota // this panel shows the selected statement and the latest events
	panelSign                // this panel shows the statement that Enter will sign
	panelUnlock              // this panel asks for the passphrase of a locked key
	panelPages               // this panel shows the whole case, or the help
	panelLeave               // this panel asks whether to quit
	panelTake                // this panel asks whether a peer was telephoned
)

const (
	leastHeight = 10 // minimum height of the terminal, in lines
	newestLines = 50 // events kept for display
	eventLines  = 4  // lines of the alarm panel that are left to events
	escape      = "\x1b"
	// switches to the alternate screen, which preserves the scrollback
	wholeScreen = escape + "[?1049h"
	backAgain   = escape + "[?1049l"
)

// Screen is the full-screen terminal interface of hotline watch. Only the keyboard reader runs in a
// goroutine of its own.
type Screen struct {
	*Watch
	in   *os.File
	out  *os.File
	tty  *os.File // the terminal, reopened so that a blocked read can be cancelled
	old  *term.State
	keys chan string
	stop context.CancelFunc // stops the keyboard reader
	wait sync.WaitGroup

	panel  panel
	chosen *selection
	// the acknowledgement or detection that panelSign and panelUnlock will sign
	pending    *compose.Message
	unlocked   func(context.Context) // what the right passphrase leads to
	unlocksFor string                // names that act, unless it is a signature
	pass       []byte                // the passphrase typed so far
	pages      []string              // lines of the scrolling panel that shows a case or the help
	from       int                   // index of the first visible line of the scrolling panel
	lastResult string                // result of the officer's last action
	newest     []string              // recent events for display, the newest last

	// statements to acknowledge together; if not nil, signed instead of the pending statement
	review *officer.BulkAck
	draft  *history.Draft // if not nil, the draft that is shown and will be released
	flood  *flood.Release // if not nil, all that is released together with draft
	act    *officer.Act   // signs review, pending, or else a draft without a flood
	shown  *review.Review // of act or flood
	// the item on panelTake, and the time of the status that it is from
	taking     desk.Item
	takingSeen hotline.Time
	height     int // lines of the panel in the last frame
}

// selection is the statement currently selected on the screen.
type selection struct {
	duty desk.DutyView
	view *desk.ShowView
	st   *hotline.Statement // nil if the group withholds the statement
	body hotline.Body
	why  error // why the statement or its body is missing
}

// NewScreen makes the watch show frames of the size of a terminal, in place of lines.
func (w *Watch) NewScreen(out *os.File) *Screen {
	w.LimitToSitting()
	w.screen = &Screen{Watch: w, out: out, keys: make(chan string)}
	return w.screen
}

// takeTerminal takes over the terminal. close gives it back.
func (s *Screen) takeTerminal(ctx context.Context, in *os.File) error {
	s.in = in
	ctx, s.stop = context.WithCancel(ctx)
	var err error
	if s.tty, err = tty.OpenKeyboard(); err != nil {
		return err
	}
	if s.old, err = term.MakeRaw(int(in.Fd())); err != nil {
		return errors.Join(err, s.tty.Close())
	}
	fmt.Fprint(s.out, wholeScreen)
	s.wait.Go(func() {
		for b := make([]byte, 64); ; {
			n, err := tty.ReadKeys(s.tty, b)
			if err != nil {
				return
			}
			sendUnlessCanceled(ctx, s.keys, string(b[:n]))
		}
	})
	return nil
}

// firstKeystroke returns the first keystroke of the input. The rest is discarded, so that pasted
// text cannot sign anything.
func firstKeystroke(typed string) string {
	if strings.HasPrefix(typed, escape) {
		return typed
	}
	for _, r := range typed {
		return string(r)
	}
	return ""
}

func (s *Screen) close() {
	s.stop()
	if s.tty.SetReadDeadline(time.Unix(1, 0)) == nil {
		// Wait for the keyboard reader only if its read could be interrupted. Otherwise it ends
		// with the process, and on Windows Close would wait for the next key.
		s.wait.Wait()
		_ = s.tty.Close()
	}
	fmt.Fprint(s.out, backAgain)
	_ = term.Restore(int(s.in.Fd()), s.old)
}

// addRecentLine appends a line to the list of recent events.
func (s *Screen) addRecentLine(line string) {
	s.newest = append(s.newest, strings.Split(line, "\n")...)
	s.newest = slices.Clone(s.newest[max(0, len(s.newest)-newestLines):])
}

// appendEventLine adds a line for an event, with the local time. An acknowledgement's line names
// its officer.
func (s *Screen) appendEventLine(ctx context.Context, e *desk.Event) {
	p := terminal.NewSheet(s.out, s.Book)
	p.Zone = time.Local
	shown := *e
	if e.Type == desk.EventPage { // leaves room for the names of the woken officers
		shown.ID, shown.Peer, shown.Duty = hotline.ID{}, "", 0
	}
	line := p.EventLine(&shown)
	if e.Type == desk.EventAccepted && e.Kind == hotline.KindAcknowledgement {
		if _, st, err := s.Connection().Find(ctx, e.ID.String()); err == nil && st.Header.Re != nil &&
			len(st.Header.To) > 0 {
			line = p.Isolate(p.Hour(e.Time)) + "  " + p.Text("console.answered", "officer",
				s.Profile().AuthorName(st), "id", st.Header.Re.Short(), "party", string(st.Header.To[0]))
		}
	}
	s.addRecentLine(line)
}

// selectMostUrgent shows the most urgent statement, unless the officer is reading another one that
// still waits.
func (s *Screen) selectMostUrgent(ctx context.Context) {
	if s.panel == panelSign && s.review == nil && s.indexOfWaitingStatement(s.chosen.duty.Subject) < 0 {
		// Another officer has acknowledged the selected statement first.
		s.panel, s.pending = panelAlarm, nil
		d := &s.chosen.duty
		s.lastResult, _, _ = fault.Explain(s.Reader().NameWhoHasIt(ctx, d.Subject, d.Case,
			fault.Say(hotline.CodeNotOwed, "", "acknowledged-already", "kind", s.chosen.st.Header.Kind,
				"id", d.Subject.Short()))).In(s.Book)
	}
	if s.panel != panelAlarm {
		return
	}
	if len(s.open) == 0 {
		s.chosen = nil
		return
	}
	s.selectStatement(ctx, 0)
}

// indexOfWaitingStatement returns the index of statement id among those awaiting acknowledgement,
// or -1.
func (s *Screen) indexOfWaitingStatement(id hotline.ID) int {
	return slices.IndexFunc(s.open, func(d desk.DutyView) bool { return d.Subject == id })
}

// selectStatement fetches and selects the i-th statement that awaits acknowledgement.
func (s *Screen) selectStatement(ctx context.Context, i int) {
	d := s.open[i]
	if s.chosen != nil && s.chosen.duty.Subject == d.Subject && s.chosen.st != nil {
		s.chosen.duty = d
		return
	}
	c := &selection{duty: d}
	c.view, c.st, c.body, c.why = s.Reader().Read(ctx, d.Subject.String())
	s.chosen = c
}

// HandleInput handles keyboard input. It returns false if the officer quits.
func (s *Screen) HandleInput(ctx context.Context, typed string) (keepRunning bool) {
	key := firstKeystroke(typed)
	if key == "\x03" {
		return false
	}
	switch s.panel {
	case panelUnlock:
		s.handlePassphraseInput(ctx, typed)
	case panelSign:
		s.handleSignKey(ctx, key)
	case panelPages:
		s.handleScrollKey(ctx, key)
	case panelTake:
		s.handleTakeKey(ctx, key)
	case panelLeave:
		if key == "\r" {
			return false
		}
		s.returnToAlarmPanel(ctx)
	default:
		s.handleAlarmKey(ctx, key)
	}
	return true
}

func (s *Screen) returnToAlarmPanel(ctx context.Context) {
	s.panel, s.review, s.draft = panelAlarm, nil, nil
	s.selectMostUrgent(ctx)
}

func (s *Screen) showError(err error) { s.lastResult = fault.Explain(err).Error() }

// handleAlarmKey handles a key on the alarm panel.
func (s *Screen) handleAlarmKey(ctx context.Context, key string) {
	s.lastResult = ""
	switch key {
	case "a":
		if s.chosen == nil || s.chosen.st == nil {
			return
		}
		m, err := s.Composer().Acknowledge(s.chosen.view, s.chosen.st, new(hotline.Note))
		if err != nil {
			s.showError(err)
			return
		}
		s.showForSigning(ctx, m)
	case "d":
		if s.chosen == nil || s.chosen.st == nil || !s.Profile().Adoptable(s.chosen.st) {
			return
		}
		m, err := s.Composer().Fill(ctx, form.Of(hotline.KindDetection), s.chosen.st.ID.String(),
			form.Answers{})
		if err != nil {
			s.showError(err)
			return
		}
		s.showForSigning(ctx, m)
	case "o":
		if s.chosen != nil && s.chosen.st != nil {
			s.panel, s.from, s.pages = panelPages, 0, s.detailLines(ctx)
		}
	case "r":
		s.showMostUrgentDraft(ctx)
	case "t":
		s.askToTake()
	case "m":
		s.openBulkAcknowledgement(ctx)
	case "n":
		if s.chosen != nil && len(s.open) > 0 {
			s.selectStatement(ctx, (s.indexOfWaitingStatement(s.chosen.duty.Subject)+1)%len(s.open))
		}
	case "?", "h":
		s.panel, s.from, s.pages = panelPages, 0, s.helpLines()
	case "q":
		s.panel = panelLeave
	}
}

// showForSigning shows a message for the officer's signature.
func (s *Screen) showForSigning(ctx context.Context, m *compose.Message) {
	a, err := s.PrepareMessages(ctx, m)
	if err == nil {
		err = s.reviewAct(ctx, a)
	}
	if err != nil {
		s.showError(err)
		return
	}
	s.panel, s.pending = panelSign, m
	s.from, s.pages = 0, s.acknowledgementPages()
}

// reviewAct makes a the act that the signing panel signs.
func (s *Screen) reviewAct(ctx context.Context, a *officer.Act) (err error) {
	s.act = a
	s.shown, err = a.Review(ctx, s.newPrinter(io.Discard).Formatter())
	return err
}

// signAct signs the act whose review the officer has read.
func (s *Screen) signAct(ctx context.Context) error {
	return s.act.Sign(ctx, review.Consent{Shown: s.shown})
}

// handleSignKey handles a key on the signing panel. Enter signs and sends, once the end of the text
// is on the screen. It does not scroll, or holding it down would sign.
func (s *Screen) handleSignKey(ctx context.Context, key string) {
	switch {
	case key == "\r" && s.hasUnreadPages():
	case key == "\r":
		s.signAndSendPending(ctx)
	case s.showsWholeStatement():
		s.scroll(ctx, key)
	default:
		s.returnToAlarmPanel(ctx)
	}
}

// signAndSendPending signs and sends the statement. A locked key needs the passphrase first.
func (s *Screen) signAndSendPending(ctx context.Context) {
	sign := s.deliverPending
	if s.review != nil {
		sign = s.acknowledgeReviewed
	} else if s.draft != nil {
		sign = s.releaseOpenDraft
	}
	switch done, err := sign(ctx); {
	case err == nil:
		s.lastResult = done
	case fault.Explain(err).Code == string(fault.CodeLocked):
		s.panel, s.unlocked, s.unlocksFor = panelUnlock, s.signAndSendPending, ""
		return
	default:
		s.lastResult = strings.TrimPrefix(done+" "+fault.Explain(err).Error(), " ")
	}
	s.panel, s.pending, s.review, s.draft = panelAlarm, nil, nil, nil
	s.Refresh(ctx)
}

// deliverPending sends the acknowledgement or detection, and says what was done.
func (s *Screen) deliverPending(ctx context.Context) (string, error) {
	if err := s.signAct(ctx); err != nil {
		return "", err
	}
	sent := s.act.Sent()
	b, index := s.Book, strconv.FormatUint(sent.Place.Index, 10)
	if s.pending.Kind == hotline.KindDetection {
		return b.Kind(s.pending.Kind) + " " + sent.Statement.ID.Short() + ": " + b.Text("console.step-logged", "index", index), nil
	}
	done := b.Text("terminal.acknowledged", "id", s.chosen.duty.Subject.Short(), "party", string(s.chosen.duty.Peer),
		"index", index, "time", s.newPrinter(s.out).Clock(sent.Place.Time))
	return done + s.endQuestions(s.EndsToConfirm(ctx, s.chosen.st, s.chosen.body)), nil
}

// handlePassphraseInput collects the typed passphrase, and goes on with the officer's act once it
// is complete.
func (s *Screen) handlePassphraseInput(ctx context.Context, typed string) {
	for _, r := range typed {
		switch r {
		case '\r':
			err := s.CheckPassphrase(s.pass)
			clear(s.pass)
			if s.pass = nil; err != nil {
				s.showError(err)
				return
			}
			s.lastResult = ""
			s.unlocked(ctx)
			s.LimitToSitting()
			return
		case '\x1b':
			clear(s.pass)
			s.pass, s.pending = nil, nil
			s.returnToAlarmPanel(ctx)
			return
		case '\x7f', '\b':
			_, n := utf8.DecodeLastRune(s.pass)
			s.pass = s.pass[:len(s.pass)-n]
		default:
			if len(s.pass) < keys.MaxPassphrase {
				s.pass = utf8.AppendRune(s.pass, r)
			}
		}
	}
}

// handleScrollKey handles a key in the pager.
func (s *Screen) handleScrollKey(ctx context.Context, key string) {
	if key == "\r" && s.draft != nil { // Enter does not scroll here, or holding it down would sign.
		if s.isOnLastPage() {
			s.signAndSendPending(ctx)
		}
		return
	}
	if key == "a" && s.review != nil {
		if s.isOnLastReviewPage() {
			s.panel = panelSign
		}
		return
	}
	s.scroll(ctx, key)
}

// scroll moves within the pages. Any key that does not move closes them.
func (s *Screen) scroll(ctx context.Context, key string) {
	page := s.pageSize()
	switch key {
	case " ", escape + "[6~":
		s.from += page
	case "b", escape + "[5~":
		s.from -= page
	case "j", "\r", escape + "[B":
		s.from++
	case "k", escape + "[A":
		s.from--
	default:
		s.returnToAlarmPanel(ctx)
	}
	s.from = max(0, min(s.from, len(s.pages)-page))
}

// detailLines returns the lines of the detail view: the selected statement with its proofs, and the
// other statements of its case.
func (s *Screen) detailLines(ctx context.Context) []string {
	var out strings.Builder
	p := s.newPrinter(&out)
	list, err := s.Reader().StatementsInCase(ctx, s.chosen.view)
	items := []*desk.InboxItem{&s.chosen.view.Item}
	for i := range list {
		items = append(items, &list[i])
	}
	err = cmp.Or(err, s.Reader().MarkRetracted(ctx, items...))
	p.Brief = true
	shown := *s.chosen.view
	shown.Case = s.CaseStages(ctx, shown.Case)
	p.WriteEntry(s.Documents, &shown, s.chosen.st, s.chosen.body)
	p.Line()
	for i := range list {
		p.Line(p.ItemLine(&list[i]))
	}
	if err != nil {
		p.Line(p.Text("console.talk-incomplete"), prose.OneLine(err.Error()))
	}
	return s.wrapForPanel(out.String())
}

// wrapForPanel returns the lines of a text, wrapped to the width of the panel.
func (s *Screen) wrapForPanel(text string) []string {
	return terminal.Wrap(strings.TrimRight(text, "\n"), s.panelWidth())
}

// helpTextKeys lists the codebook keys of the help screen's lines, in order.
var helpTextKeys = []codebook.Key{"acknowledge", "release", "take", "review", "open", "next", "adopt", "leave", "elsewhere"}

func (s *Screen) helpLines() []string {
	var lines []string
	for _, k := range helpTextKeys {
		lines = append(lines, terminal.Wrap(s.Book.Text("terminal.help-"+k, "commands",
			codebook.Command(s.Book, "hotline inbox, hotline assess, hotline send, hotline lock")), s.panelWidth())...)
	}
	return append(lines, s.Book.Notice()...)
}

// newPrinter returns a printer that wraps lines at the screen's width.
func (s *Screen) newPrinter(to io.Writer) *terminal.Sheet {
	p := s.NewSheet(s.out)
	p.Writer, p.Colour, p.Columns = to, false, s.panelWidth()
	return p
}

func (s *Screen) terminalSize() (width, height int) {
	width, height, err := term.GetSize(int(s.out.Fd()))
	if err != nil || width < 1 {
		return 80, 24
	}
	return width, max(height, leastHeight)
}

// isOnLastPage reports whether the officer has paged to the end. No key skips a page.
func (s *Screen) isOnLastPage() bool { return s.from+s.pageSize() >= len(s.pages) }

func (s *Screen) panelWidth() int {
	width, _ := s.terminalSize()
	return width - 1
}
