package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
)

// Session combines an officer's session with the streams and flags of one command.
type Session struct {
	*App
	*officer.Session
}

// sessionFunc is the part of a command that needs a session.
type sessionFunc = func(ctx context.Context, s *Session, args []string) error

// WithSession adapts run to a cobra command: it opens a session, and cancels ctx on an interrupt.
func (a *App) WithSession(run sessionFunc) func(*cobra.Command, []string) error {
	return a.WithAct(nil, run)
}

// WithAct is WithSession for a command that asks for all its needs in one round trip, and for
// nothing twice. It must not wait for a change in the group. If needs is nil, nothing is kept.
func (a *App) WithAct(needs func(args []string) query.Needs, run sessionFunc) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		ctx, stop := InterruptibleContext(cmd)
		defer stop()
		o := officer.Options{Home: a.Home, Known: true, Brought: a.Brought, Keep: a.startKeyAgent,
			Now: a.Clock, Warn: a.PrintWarning, Dialer: a.Dialer}
		if a.AskSecret != nil {
			o.Ask = a.AskOfficer
		}
		if needs != nil {
			ctx, a.act = desk.BeginAct(ctx)
			defer a.act.End()
			o.Needs = needs(args)
		}
		if cmd.Flags().Changed("passphrase") {
			o.Passphrase = a.Passphrase
		}
		s := a.Opened
		if s == nil {
			a.NameOtherConventions(cmd)
			var err error
			if s, err = officer.Open(ctx, o); err != nil {
				return fault.Explain(err)
			}
			closeSession := sync.OnceFunc(s.Close)
			defer closeSession()
			// A node counts a connection that nobody has closed for hotline.DeskIdle, and allows an
			// officer only a few.
			defer tty.BeforeBrokenPipe(&a.Out, closeSession)()
			defer tty.BeforeBrokenPipe(&a.Err, closeSession)()
		}
		a.hasSession = true
		a.SetRecord(s)
		own := &Session{a, s}
		return own.runAndReportStale(ctx, func(ctx context.Context) error { return run(ctx, own, args) })
	}
}

// SetRecord makes the questions of a session carry the record of a party's duties.
func (a *App) SetRecord(s *officer.Session) {
	s.Record = func(ctx context.Context, of hotline.Party, from, until hotline.Time) (*hotline.Record, error) {
		// A console outlives the documents of its first session, and stores the newer ones. The log
		// can only be verified with those.
		_, documents, err := officer.Load(s.Settings.Home)
		if err != nil {
			return nil, err
		}
		current := *s
		current.Documents = documents
		return a.AuditDuties(ctx, &Session{a, &current}, of, from, until)
	}
}

// runAndReportStale runs a command. If its result rests on a stale answer, the last line on
// standard error says so, and a command that has only read fails.
func (s *Session) runAndReportStale(ctx context.Context, run func(context.Context) error) error {
	ctx = desk.TrackStale(ctx)
	s.staleAnswer = func() *desk.Stale { return desk.StaleAnswer(ctx) }
	if err := run(ctx); err != nil {
		return fault.Explain(query.DoubtIfStale(ctx, err))
	}

	old := officer.CheckAge(ctx)
	if old == nil || ctx.Err() != nil {
		return nil // a command that runs until it is interrupted has reported each outage at its time
	}
	// After a failure, a script would repeat the change, and so sign twice.
	if desk.MayHaveChanged(ctx) || s.MayRelyOnAnswers(ctx) {
		s.PrintWarning(old)
		return nil
	}
	return fault.Refuse(OldAnswer, "hotline ready names the cause; hotline card has the numbers to call "+
		"meanwhile; to accept this answer, give --despite "+OldAnswer, "%s", fault.Explain(old).Text)
}

// MayRelyOnAnswers reports whether the command's answers so far are current, or DespiteFlag accepts
// old ones. If not, the command must not let them replace what this machine has stored.
func (s *Session) MayRelyOnAnswers(ctx context.Context) bool {
	return desk.StaleAnswer(ctx) == nil || slices.Contains(s.Despite, OldAnswer)
}

// PrintWarning prints a non-fatal error of a session. The review tells what is withheld from an
// adviser.
func (a *App) PrintWarning(err error) {
	if fault.Explain(err).Code != "withheld" {
		fmt.Fprintf(a.Err, "hotline: %v\n", err)
	}
}

// LanguageVariable names the environment variable with the reader's language. --lang overrides it.
const LanguageVariable = "HOTLINE_LANG"

// ReaderCodebook returns the texts in the reader's language, with our names for the states.
func (a *App) ReaderCodebook() *codebook.Book {
	l, ok := codebook.ParseLanguage(a.Lang)
	if !ok {
		l = codebook.English
	}
	if a.book == nil || a.book.Language() != l {
		var err error
		if a.book, err = card.NamedBook(a.Home, l); err != nil {
			a.PrintWarning(err)
		}
		a.book = codebook.WithCommands(a.book, a.CompleteHint)
	}
	return a.book
}

// CheckLanguage refuses a language that has no translation.
func (a *App) CheckLanguage() error {
	if _, ok := codebook.ParseLanguage(a.Lang); ok {
		return nil
	}
	return &fault.Failure{Effect: fault.Invalid, Field: "lang", Code: fault.CodeUsage,
		Text: fmt.Sprintf("%q is not one of %s", a.Lang, LanguageList()),
		Next: "give one of them, or correct " + LanguageVariable}
}

// LanguageList names the languages, for help and errors.
func LanguageList() string { return strings.Join(hotline.Strings(codebook.Languages), ", ") }

// NewPrinter returns a printer for w. It uses colour on a terminal, unless NO_COLOR is set.
func (a *App) NewPrinter(w io.Writer) *terminal.Sheet {
	p := terminal.NewSheet(w, a.ReaderCodebook())
	p.Verbose = a.Verbose
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		p.Colour = tty.TakesColour(f)
		p.Columns, _, _ = term.GetSize(int(f.Fd())) // 0 if the size is unknown
		p.Zone = time.Local
	}
	return p
}

// InterruptibleContext returns the command's context, which an interrupt cancels.
func InterruptibleContext(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(cmd.Context(), syscall.SIGINT, syscall.SIGTERM)
}
