package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/card"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

// session combines an officer's session with the streams and flags of one command.
type session struct {
	*app
	*officer.Session
}

// sessionFunc is the part of a command that needs a session.
type sessionFunc = func(ctx context.Context, s *session, args []string) error

// withSession adapts run to a cobra command: it opens a session, and cancels ctx on an interrupt.
func (a *app) withSession(run sessionFunc) func(*cobra.Command, []string) error {
	return a.withAct(nil, run)
}

// withAct is withSession for a command that asks for all its needs in one round trip, and for
// nothing twice. It must not wait for a change in the group. If needs is nil, nothing is kept.
func (a *app) withAct(needs func(args []string) officer.Needs, run sessionFunc) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		ctx, stop := interruptibleContext(cmd)
		defer stop()
		o := officer.Options{Home: a.home, Known: true, Brought: a.brought, Ask: a.secret, Keep: a.startKeyAgent,
			Now: a.now, Warn: a.printWarning, Dialer: a.dialer}
		if needs != nil {
			ctx, a.act = desk.BeginAct(ctx)
			defer a.act.End()
			o.Needs = needs(args)
		}
		if cmd.Flags().Changed("passphrase") {
			o.Passphrase = a.passphrase
		}
		s := a.opened
		if s == nil {
			var err error
			if s, err = officer.Open(ctx, o); err != nil {
				return officer.Explain(err)
			}
			defer s.Close()
		}
		own := &session{a, s}
		s.Record = own.auditDutyHistory
		return own.runAndReportStale(ctx, func(ctx context.Context) error { return run(ctx, own, args) })
	}
}

// runAndReportStale runs a command. If its result rests on a stale answer, the last line on
// standard error says so.
func (s *session) runAndReportStale(ctx context.Context, run func(context.Context) error) error {
	ctx = desk.TrackStale(ctx)
	s.staleAnswer = func() *desk.Stale { return desk.StaleAnswer(ctx) }
	if err := run(ctx); err != nil {
		return officer.Explain(officer.DoubtIfStale(ctx, err))
	}
	// A command that runs until it is interrupted has reported each outage at its time.
	if err := officer.CheckCurrent(ctx); err != nil && ctx.Err() == nil {
		s.printWarning(err)
	}
	return nil
}

// checkCopyIsCurrent fails if the backup or export in dir was made from stale answers. The copy is
// kept, since it may be all that is left of a group.
func checkCopyIsCurrent(ctx context.Context, dir string) error {
	err := officer.CheckCurrent(ctx)
	if err == nil {
		return nil
	}
	return officer.Refuse(hotline.CodeNotLeader, "fetch it again when hotline status shows a leader",
		"%s is written, but is not current: %s", dir, officer.Explain(err).Text)
}

// printWarning prints a non-fatal error of a session. The review tells what is withheld from an
// adviser.
func (a *app) printWarning(err error) {
	if officer.Explain(err).Code != "withheld" {
		fmt.Fprintf(a.err, "hotline: %v\n", err)
	}
}

// signAndSend signs and sends a message, and prints the outcome with the codes of its reviews.
func (s *session) signAndSend(ctx context.Context, m *officer.Message, shown ...*officer.SigningReview) error {
	sent, err := s.signer().Deliver(ctx, m)
	if err != nil {
		return err
	}
	return s.showSentStatements(sent, shown...)
}

// skew returns the whole minutes between two readings of clocks, or 0 if they count as the same.
func skew(a, b hotline.Time) time.Duration {
	if span := (time.Duration(a-b) * time.Millisecond).Abs(); span > hotline.SkewMark {
		return span.Truncate(time.Minute)
	}
	return 0
}

// compareClocks warns if our log's time is not this machine's. It costs no request, and so cannot
// tell which is wrong.
func (s *session) compareClocks(logged hotline.Time) {
	if span := skew(logged, s.Time()); span > 0 {
		b := s.readerCodebook()
		fmt.Fprintln(s.err, b.Say("clocks-differ", "span", b.Length(span), "command", "hotline ready"))
	}
}

// compareClocksAfter is compareClocks for the last statement that has just been logged.
func (s *session) compareClocksAfter(sent []*view.Sent) {
	for _, x := range slices.Backward(sent) {
		if x.Place != nil && x.Place.Time != 0 && !x.Place.Existing {
			s.compareClocks(x.Place.Time)
			return
		}
	}
}

func (s *session) showSentStatements(x *view.Sent, shown ...*officer.SigningReview) error {
	all := append([]*view.Sent{x}, x.Further...)
	s.compareClocksAfter(all)
	var views []map[string]any
	for _, part := range all {
		views = append(views, sentStatementJSON(part))
	}
	result := views[0]
	if len(views) > 1 { // the addressees did not fit into one statement
		result = map[string]any{"statements": views}
	}
	result["cautions"] = cautionsJSON(shown...)
	var requests *view.Requests
	var words []casefile.Word
	if x.Place != nil {
		requests, words = s.fetchInquiryProgress(x.Statement), s.fetchWordsAfterPhrase(x.Statement)
	}
	if requests != nil {
		result["requests"] = view.JSONValue(requests)
	}
	return s.printJSONOrSheet(result, func(p *terminal.Sheet) {
		for _, part := range all {
			p.WriteSent(part)
		}
		writeInquiryProgress(p, requests)
		s.writeVictimsWords(p, words)
	})
}

// sentStatementJSON returns the JSON fields that say where a sent statement now is: its log entry,
// the next signer of a draft, or the envelope files of a party without a log.
func sentStatementJSON(x *view.Sent) map[string]any {
	if x.Place == nil {
		return map[string]any{"draft": x.Statement.ID.String(), "waits_for": x.WaitsFor.Name}
	}
	result := view.JSONValue(x.Place).(map[string]any)
	if x.Kept {
		result["files"] = view.JSONValue(x.Files)
	}
	return result
}

// languageVariable names the environment variable with the reader's language. --lang overrides it.
const languageVariable = "HOTLINE_LANG"

// readerCodebook returns the texts in the reader's language, with our names for the states.
func (a *app) readerCodebook() *codebook.Book {
	l, ok := codebook.ParseLanguage(a.lang)
	if !ok {
		l = codebook.English
	}
	if a.book == nil || a.book.Language() != l {
		var err error
		if a.book, err = card.NamedBook(a.home, l); err != nil {
			a.printWarning(err)
		}
	}
	return a.book
}

// checkLanguage refuses a language that has no translation.
func (a *app) checkLanguage() error {
	if _, ok := codebook.ParseLanguage(a.lang); ok {
		return nil
	}
	return &officer.Failure{Effect: officer.Invalid, Field: "lang", Code: officer.CodeUsage,
		Text: fmt.Sprintf("%q is not one of %s", a.lang, languageList()),
		Next: "give one of them, or correct " + languageVariable}
}

func languageList() string { return strings.Join(hotline.Strings(codebook.Languages), ", ") }

// newPrinter returns a printer for w. It uses colour on a terminal, unless NO_COLOR is set.
func (a *app) newPrinter(w io.Writer) *terminal.Sheet {
	p := terminal.NewSheet(w, a.readerCodebook())
	p.Verbose = a.verbose
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		p.Colour = tty.TakesColour(f)
		p.Columns, _, _ = term.GetSize(int(f.Fd())) // 0 if the size is unknown
		p.Zone = time.Local
	}
	return p
}
