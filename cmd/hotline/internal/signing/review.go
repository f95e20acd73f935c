package signing

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
)

// This file takes an act through its review to its signature. What is in the review, and what stops
// the act, is decided in package officer alone.

// consent is how a command gets the officer's consent to an act.
type consent struct {
	prepare func() (*officer.Act, error)
	// confirm shows the act with its review, and fails unless the officer agrees. It returns
	// errChange to have the act prepared again.
	confirm func(*officer.Act, *review.Review) error
	// alwaysAsks is set if the officer must confirm an act that has no serious caution too.
	alwaysAsks bool
	isUnread   bool // confirm asks nothing, as with --yes
	// triesAgain is asked after a refusal, and reports whether the act is to be prepared again. It
	// is nil unless the officer has typed answers that would be lost.
	triesAgain func(error) bool
}

var errChange = errors.New("the officer wants to change an answer")

// sign prepares, reviews and signs an act. If that is out of date once a person has agreed, it says
// why and asks again. After an error the act is nil unless it was tried.
func (c consent) sign(ctx context.Context, s *cli.Session) (*officer.Act, *review.Review, error) {
	p := s.NewPrinter(s.Err)
	for {
		a, err := c.prepare()
		if err != nil {
			return nil, nil, err
		}
		r, err := a.Review(ctx, p.Formatter())
		if err != nil {
			return nil, nil, err
		}

		given := s.Consent()
		if c.alwaysAsks || s.IsInteractive() && r.Asks(given) {
			if err := c.confirm(a, r); errors.Is(err, errChange) {
				continue
			} else if err != nil {
				return nil, nil, err
			}
			if !c.isUnread {
				given = s.ConsentAfter(r)
			}
		} else if r.Admit(given) == nil { // a refusal stays one line
			writeCautions(p, r)
		}

		err = a.Sign(ctx, given)
		if a.Sent() != nil || !needsNewReview(p, given, err) {
			return a, r, err
		}
		c.alwaysAsks = true // the officer has just read that nothing was signed
	}
}

// needsNewReview reports whether a person has signed something that has changed since they read it,
// and then tells them so.
func needsNewReview(p *terminal.Sheet, given review.Consent, err error) bool {
	if err == nil || given.Shown == nil {
		return false
	}
	news := fault.Explain(err)
	if !errors.Is(err, officer.ErrOutdated) && news.Despite == nil {
		return false
	}
	text, _, _ := news.In(p.Book)
	cli.WriteWrappedText(p, text)
	return true
}

// offerAnotherTry keeps a refusal from ending a form with all its typed answers. It says what has
// failed, and asks whether to try again, or first to change answers.
func offerAnotherTry(ctx context.Context, s *cli.Session, p *terminal.Sheet, err error) (again, changes bool) {
	failure := fault.Explain(err)
	// A statement that our group may have is kept for hotline retry. Another would say it twice.
	if failure.Code == string(fault.CodeStopped) || failure.Effect == fault.Unknown || ctx.Err() != nil {
		return false, false
	}
	text, _, detail := failure.In(p.Book)
	cli.WriteWrappedText(p, text, detail)
	for {
		answer, err := s.PromptLine(p.Text("terminal.try-again") + " ")
		if word := cli.YesOrNo[strings.ToLower(answer)]; err != nil || word == "no" {
			return false, false
		} else if word == "yes" || answer == "" || answer == "+" {
			return true, answer == "+"
		}
	}
}

// confirmStatement returns the confirm of an act that is one new statement.
func confirmStatement(ctx context.Context, s *cli.Session) func(*officer.Act, *review.Review) error {
	return func(a *officer.Act, r *review.Review) error {
		p := s.NewPrinter(s.Err)
		writeStatement(ctx, s, p, a.Parts[0].Unsigned)
		return confirmSigning(s, p, a.Parts[0].Message, r)
	}
}

// writeStatement prints a statement before the question whether to sign it.
func writeStatement(ctx context.Context, s *cli.Session, p *terminal.Sheet, u *officer.Unsigned) {
	st := u.Whole()
	fmt.Fprintln(p)
	p.WriteUnsignedStatement(s.Documents, st, u.AddRows)
	p.WriteMeaning(&st.Header, u.Body, nil)
	replaced, _ := s.Log().HandoversReplacedBy(ctx, st) // signing meets the same failure
	for _, id := range replaced {
		cli.WriteWrappedText(p, p.Text("write.handover-replaces", "id", id.Short()))
	}
	writeRetracted(ctx, s, p, &st.Header)
}

// writeReview prints who will be able to read the statements, and the cautions.
func writeReview(p *terminal.Sheet, r *review.Review) {
	cli.WriteWrappedText(p, r.Readers...)
	writeCautions(p, r)
}

func writeCautions(p *terminal.Sheet, r *review.Review) {
	for _, c := range r.Cautions {
		if cli.WriteWrappedText(p, c.Text); c.Next != "" {
			p.Line("  " + codebook.Command(p.Book, c.Next))
		}
	}
}

// writeRetracted names the statement that a retraction takes back, under its own label. If that
// cannot be fetched, the officer still has its id in the retraction.
func writeRetracted(ctx context.Context, s *cli.Session, p *terminal.Sheet, h *hotline.Header) {
	if h.Kind != hotline.KindRetract || h.Re == nil {
		return
	}
	_, st, body, _ := s.Reader().Read(ctx, h.Re.String())
	if st == nil {
		return
	}
	f := p.Formatter()
	about := []string{f.Headline(&st.Header, nil, s.Party()), p.Clock(st.Header.Issued), st.Label().String()}
	cli.WriteWrappedText(p, p.Text("mobile.takes-back")+" "+p.List(about))
	if words := f.FirstWords(body); words != "" {
		p.Line("  " + words)
	}
}

// confirmSigning shows the review of a message, and asks whether to sign and send it.
func confirmSigning(s *cli.Session, p *terminal.Sheet, m *compose.Message, r *review.Review) error {
	writeReview(p, r)
	return s.PromptForYes(questionToSign(s, p.Book, m) + " ")
}

// questionToSign asks whether to sign a message, and says so if that only makes a draft.
func questionToSign(s *cli.Session, b *codebook.Book, m *compose.Message) string {
	if m.Cosigner != nil {
		return b.Say("confirm-draft", "kind", b.Kind(m.Kind), "officer", s.Self.Name, "releaser", m.Cosigner.Name)
	}
	return b.Say("confirm", "kind", b.Kind(m.Kind), "officer", s.Self.Name)
}

// send signs an act, and prints the outcome with the codes of its review.
func (c consent) send(ctx context.Context, s *cli.Session) error {
	a, r, err := c.sign(ctx, s)
	for err != nil && (a == nil || a.Sent() == nil) && c.triesAgain != nil && c.triesAgain(err) {
		a, r, err = c.sign(ctx, s)
	}
	if err != nil {
		return err
	}
	return viewing.ShowSentStatements(s, a.Sent(), r)
}

// SignAndSend signs and sends a message that the command has made, and prints the outcome.
func SignAndSend(ctx context.Context, s *cli.Session, m *compose.Message) error {
	prepare := func() (*officer.Act, error) { return s.PrepareMessages(ctx, m) }
	return consent{prepare: prepare, confirm: confirmStatement(ctx, s)}.send(ctx, s)
}

// SendList is SignAndSend for our party's contacts or networks. The cautions say what changes.
func SendList(ctx context.Context, s *cli.Session, prepare func() (*officer.Act, error)) error {
	confirm := func(_ *officer.Act, r *review.Review) error {
		writeCautions(s.NewPrinter(s.Err), r)
		return s.PromptForYes("Send it all the same? [y/N] ")
	}
	return consent{prepare: prepare, confirm: confirm}.send(ctx, s)
}
