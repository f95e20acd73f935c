package conform

import (
	"bytes"
	"context"
	"errors"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/light"
)

// mishap is an answer after which a sender must deliver again.
type mishap struct {
	what   string
	answer func(*light.Exchange) *link.Answer // a nil answer is lost
}

func answers(what string, a *link.Answer) mishap {
	return mishap{what, func(*light.Exchange) *link.Answer { return a }}
}

// redelivers has the peer send a line reply for each mishap, answers it so, and waits for the same
// delivery again. The pauses run concurrently. It returns the last first attempt.
func (s *session) redelivers(ctx context.Context, mishaps ...mishap) (first *light.Exchange, err error) {
	var tests []*hotline.Statement
	for _, m := range mishaps {
		test, happened := s.newLineTest(), false
		s.inbox.tamperWith(test.ID, func(x *light.Exchange) {
			if !happened && x.Answer.Receipt != nil {
				x.Answer, happened = m.answer(x), true
			}
		})
		if err := s.send(ctx, test); err != nil {
			return nil, err
		}
		tests = append(tests, test)
	}
	for i, test := range tests {
		if first, err = s.await(ctx, "a line reply", nil, delivers(hotline.KindLineReply, test)); err != nil {
			return nil, err
		}
		if err := s.awaitAgain(ctx, mishaps[i].what, first, delivers(hotline.KindLineReply, test)); err != nil {
			return nil, err
		}
	}
	return first, nil
}

func (s *session) awaitAgain(ctx context.Context, after string, first *light.Exchange,
	matches func(*light.Exchange) bool) error {
	what := "the same delivery of the line reply again after " + after
	again, err := s.await(ctx, what, first, matches)
	if err == nil && !bytes.Equal(hotline.MustMarshal(first.Question.Deliver), hotline.MustMarshal(again.Question.Deliver)) {
		err = expected(what, errors.New("another statement, entry or tender"))
	}
	return err
}

// outlives answers a line reply with busy until an event is over, and then waits for it again.
func (s *session) outlives(ctx context.Context, what string, event func(reply *light.Exchange) error) error {
	test, busy := s.newLineTest(), &link.Answer{Code: hotline.CodeBusy}
	s.inbox.tamperWith(test.ID, func(x *light.Exchange) { x.Answer = busy })
	defer s.inbox.tamperWith(test.ID, nil)
	if err := s.send(ctx, test); err != nil {
		return err
	}
	isReply := delivers(hotline.KindLineReply, test)
	first, err := s.await(ctx, "a line reply", nil, isReply)
	if err != nil {
		return err
	}
	if err := event(first); err != nil {
		return err
	}
	s.inbox.tamperWith(test.ID, nil)
	return s.awaitAgain(ctx, what, first, func(x *light.Exchange) bool { return isReply(x) && x.Answer != busy })
}

func (s *session) retryBusy(ctx context.Context) error {
	_, err := s.redelivers(ctx, answers("busy", &link.Answer{Code: hotline.CodeBusy}))
	return err
}

func (s *session) retryLost(ctx context.Context) error {
	_, err := s.redelivers(ctx, answers("a lost answer", nil))
	return err
}

func (s *session) retryCode(ctx context.Context) error {
	var mishaps []mishap
	for _, code := range []hotline.Code{hotline.CodeDuplicate, hotline.CodeRole, "of-a-later-version"} {
		mishaps = append(mishaps, answers("the code "+string(code), &link.Answer{Code: code}))
	}
	_, err := s.redelivers(ctx, mishaps...)
	return err
}

func (s *session) retryNeed(ctx context.Context) error {
	first, err := s.redelivers(ctx, answers("need", &link.Answer{Code: hotline.CodeNeed, Need: &link.Need{Convention: 1}}))
	if err != nil {
		return err
	}
	_, err = s.await(ctx, "the node's directory, after a need that names none", first, offers(s.directory))
	return err
}

// forgedReceipt is a receipt in its parts.
type forgedReceipt struct {
	hotline.Claims
	prover
	logged hotline.Received // the entry that the signed tree ends with
}

// receiptWith logs a delivery once more, and answers with a receipt that spoil has changed.
func (s *session) receiptWith(what string, spoil func(*forgedReceipt)) mishap {
	return mishap{"a receipt " + what, func(x *light.Exchange) *link.Answer {
		d, honest := x.Question.Deliver, must(hotline.ParseReceipt(x.Answer.Receipt)).Claims
		r := forgedReceipt{honest, s.newProver(),
			hotline.Received{Statement: d.Statement, Sender: d.Sender, Tender: d.Tender, Voters: honest.Voters}}
		salt := honest.Of.Salt
		spoil(&r)
		tree := s.us.Append(hotline.MustMarshal([]any{hotline.EntryReceived, honest.Time, salt,
			new(hotline.ReceivedScope(s.us.Code, x.Statement)), hotline.Outside, &r.logged}))
		r.Index = tree.Size - 1
		return &link.Answer{Receipt: r.prove(r.Claims, tree)}
	}}
}

func (s *session) badReceipt(ctx context.Context) error {
	earlier, err := s.testLine(ctx)
	if err != nil {
		return err
	}
	x, err := s.await(ctx, "a line reply", nil, func(x *light.Exchange) bool {
		return x.Statement != nil && x.Statement.ID == earlier.ID && x.Answer.Receipt != nil
	})
	if err != nil {
		return err
	}
	_, err = s.redelivers(ctx,
		s.receiptWith("with a wrong signature", func(r *forgedReceipt) { r.spoil = flipLastBit }),
		s.receiptWith("that a stranger signed", func(r *forgedReceipt) { r.key = s.stranger() }),
		s.receiptWith("under another convention", func(r *forgedReceipt) { r.convention = otherConvention }),
		s.receiptWith("without of", func(r *forgedReceipt) { r.Of = nil }),
		s.receiptWith("of another party", func(r *forgedReceipt) { r.Party = "XX" }),
		s.receiptWith("of a generation that no directory opens", func(r *forgedReceipt) { r.Generation++ }),
		s.receiptWith("that names another statement", func(r *forgedReceipt) { r.Statement[0] ^= 1 }),
		s.receiptWith("that names another sequence", func(r *forgedReceipt) { r.Of.Sequence++ }),
		s.receiptWith("that names another entry of the sender", func(r *forgedReceipt) { r.Of.Index++ }),
		s.receiptWith("with another time than its entry", func(r *forgedReceipt) { r.Time++ }),
		s.receiptWith("for a rejected statement", func(r *forgedReceipt) { r.logged.Code = hotline.CodeRole }),
		answers("the receipt of an earlier statement", x.Answer),
		answers("an answer with neither code nor receipt", &link.Answer{}))
	return err
}

func (s *session) badReject(ctx context.Context) error {
	return s.outlives(ctx, "rejects with another sequence, another status and a wrong signature", func(reply *light.Exchange) error {
		reject := func(sequence uint64) *forgery {
			return s.forge(s.statement(hotline.KindReject, &hotline.Reject{Sequence: sequence}, about(reply.Statement),
				hotlinetest.Reason(hotline.CodeRole)))
		}
		n := s.sequenceOf(reply)
		status, signature := reject(n), reject(n)
		status.header.Status = hotline.Exercise
		inSignature(0, flipFirstBit)(signature)
		for _, f := range []*forgery{reject(n + 1), status, signature} {
			// CORE §6.9 leaves it to the peer whether the first two get a receipt.
			asking, cancel := context.WithTimeout(ctx, s.Wait)
			_, err := s.us.Ask(asking, s.peer, f.tender(s.us.NextSequence(s.peer)).Question())
			if cancel(); err != nil {
				return expected("an answer to a reject", err)
			}
		}
		return nil
	})
}
