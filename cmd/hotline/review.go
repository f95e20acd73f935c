package main

import (
	"context"
	"fmt"

	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
)

// This file shows the review before signing. What is in it is decided in package officer alone.

// review reviews a message. A script cannot be asked for consent, so it is refused before anything
// is printed or uploaded.
func (s *session) review(ctx context.Context, m *officer.Message) (*officer.SigningReview, error) {
	r, err := s.Composer().ReviewMessage(ctx, s.newPrinter(s.err).Formatter(), m)
	if err == nil && !s.isInteractive() {
		err = r.Admit(s.allowed)
	}
	return r, err
}

// writeReview prints who will be able to read the statements, and the cautions.
func writeReview(p *terminal.Sheet, r *officer.SigningReview) {
	writeWrappedText(p, r.Readers...)
	writeCautions(p, r)
}

func writeCautions(p *terminal.Sheet, r *officer.SigningReview) {
	for _, c := range r.Cautions {
		if writeWrappedText(p, c.Text); c.Next != "" {
			p.Line("  " + c.Next)
		}
	}
}

// cautionsJSON returns the value of the field "cautions", which is never null.
func cautionsJSON(reviews ...*officer.SigningReview) []officer.Caution {
	list := []officer.Caution{}
	for _, r := range reviews {
		list = append(list, r.Cautions...)
	}
	return list
}

// confirmSigning shows the review of a message, and asks whether to sign and send it.
func (s *session) confirmSigning(p *terminal.Sheet, m *officer.Message, r *officer.SigningReview) error {
	writeReview(p, r)
	return s.promptForYes(p.Say("confirm", "kind", p.Kind(m.Kind), "officer", s.Self.Name) + " ")
}

// confirmAgain tells of a report of the same event that has come while the officer read r. If
// mayPrompt is set, the officer must answer the question again.
func (s *session) confirmAgain(ctx context.Context, r *officer.SigningReview, question string, mayPrompt bool) error {
	first := s.Composer().ReviewAgain(ctx, r)
	if first == nil {
		return nil
	}
	if !mayPrompt {
		fmt.Fprintf(s.err, "hotline: %v\n", first)
		return nil
	}
	text, _, _ := officer.Explain(first).In(s.readerCodebook())
	fmt.Fprintln(s.err, text)
	return s.promptForYes(question + " ")
}
