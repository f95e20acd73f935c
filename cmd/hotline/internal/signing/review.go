package signing

import (
	"context"
	"fmt"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
)

// This file shows the review before signing. What is in it is decided in package officer alone.

// review reviews a message. A script cannot be asked for consent, so it is refused before anything
// is printed or uploaded.
func review(ctx context.Context, s *cli.Session, m *officer.Message) (*officer.SigningReview, error) {
	r, err := s.Composer().ReviewMessage(ctx, s.NewPrinter(s.Err).Formatter(), m)
	if err == nil && !s.IsInteractive() {
		err = r.Admit(s.Allowed)
	}
	return r, err
}

// writeReview prints who will be able to read the statements, and the cautions.
func writeReview(p *terminal.Sheet, r *officer.SigningReview) {
	cli.WriteWrappedText(p, r.Readers...)
	writeCautions(p, r)
}

func writeCautions(p *terminal.Sheet, r *officer.SigningReview) {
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
func confirmSigning(s *cli.Session, p *terminal.Sheet, m *officer.Message, r *officer.SigningReview) error {
	writeReview(p, r)
	return s.PromptForYes(questionToSign(s, p.Book, m) + " ")
}

// questionToSign asks whether to sign a message, and says so if that only makes a draft.
func questionToSign(s *cli.Session, b *codebook.Book, m *officer.Message) string {
	if m.Cosigner != nil {
		return b.Say("confirm-draft", "kind", b.Kind(m.Kind), "officer", s.Self.Name, "releaser", m.Cosigner.Name)
	}
	return b.Say("confirm", "kind", b.Kind(m.Kind), "officer", s.Self.Name)
}

// confirmAgain tells of a report of the same event that has come while the officer read r. If
// mayPrompt is set, the officer must answer the question again.
func confirmAgain(ctx context.Context, s *cli.Session, r *officer.SigningReview, question string, mayPrompt bool) error {
	first := s.Composer().ReviewAgain(ctx, r)
	if first == nil {
		return nil
	}
	if !mayPrompt {
		fmt.Fprintf(s.Err, "hotline: %v\n", first)
		return nil
	}
	news := officer.Explain(first)
	if news.Code == string(hotline.CodeNotOwed) { // a second yes would change nothing
		return first
	}
	text, _, _ := news.In(s.ReaderCodebook())
	fmt.Fprintln(s.Err, text)
	return s.PromptForYes(question + " ")
}

// SignAndSend signs and sends a message, and prints the outcome with the codes of its reviews.
func SignAndSend(ctx context.Context, s *cli.Session, m *officer.Message, shown ...*officer.SigningReview) error {
	sent, err := s.AllowingSigner().Deliver(ctx, m)
	if err != nil {
		return err
	}
	return viewing.ShowSentStatements(s, sent, shown...)
}
