package conform

import (
	"bytes"
	"context"
	"errors"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/internal/light"
)

func (s *session) acknowledge(ctx context.Context) error {
	alert := s.newAlert(hotline.Actual, hotline.Flash, "R1")
	if err := s.acknowledges(ctx, alert); err != nil {
		return err
	}
	return s.send(ctx, s.statement(hotline.KindRatification, &hotline.Note{}, about(alert)))
}

// acknowledges sends an alert, and has the peer acknowledge it.
func (s *session) acknowledges(ctx context.Context, alert *hotline.Statement) error {
	if err := s.send(ctx, alert); err != nil {
		return err
	}
	if err := s.operator.do(ctx, askAcknowledge, alert.ID); err != nil {
		return err
	}
	ack, _, err := s.awaitStatement(ctx, hotline.KindAcknowledgement, alert)
	if err != nil {
		return err
	}
	got := "no case"
	if in := ack.InCase(); in != nil {
		got = in.Key()
	}
	return same("an acknowledgement in the case", alert.InCase().Key(), got)
}

func (s *session) alert(ctx context.Context) error {
	if err := s.operator.do(ctx, askAlert, s.us.Code); err != nil {
		return err
	}
	alert, _, err := s.awaitStatement(ctx, hotline.KindAlert, nil)
	if err != nil {
		return err
	}
	if err := same("an alert with the precedence", hotline.Flash, alert.Header.Precedence); err != nil {
		return err
	}
	return s.send(ctx,
		s.statement(hotline.KindEscalation, &hotline.Escalation{Due: light.Now(), Office: "director"}, about(alert)),
		s.statement(hotline.KindUnreadable, &hotline.Service{Text: words}, about(alert),
			hotlinetest.Reason(hotline.CodeUnreadable)),
		s.statement(hotline.KindAcknowledgement, &hotline.Note{}, about(alert),
			func(h *hotline.Header) { h.Seats = alert.Header.Seats }),
		s.statement(hotline.KindDispute, &hotline.Words{Text: words}, about(alert)))
}

func (s *session) lineReply(ctx context.Context) error {
	_, err := s.testLine(ctx)
	return err
}

// testLine sends a line test, and returns the reply.
func (s *session) testLine(ctx context.Context) (*hotline.Statement, error) {
	test := s.newLineTest()
	if err := s.send(ctx, test); err != nil {
		return nil, err
	}
	reply, _, err := s.awaitStatement(ctx, hotline.KindLineReply, test)
	return reply, err
}

func (s *session) lineTest(ctx context.Context) error {
	test, _, err := s.awaitStatement(ctx, hotline.KindLineTest, nil)
	if err != nil {
		return err
	}
	return same("a line test with the status", hotline.Test, test.Header.Status)
}

// redelivers gives a line reply this answer, and waits for the same delivery again. It returns the
// first attempt.
func (s *session) redelivers(ctx context.Context, answer *link.Answer) (*light.Exchange, error) {
	test := s.newLineTest()
	s.inbox.replaceAnswer(test.ID, answer)
	if err := s.send(ctx, test); err != nil {
		return nil, err
	}
	first, err := s.await(ctx, "a line reply", nil, delivers(hotline.KindLineReply, test))
	if err != nil {
		return nil, err
	}
	const what = "the same delivery of the line reply again"
	again, err := s.await(ctx, what, first, delivers(hotline.KindLineReply, test))
	if err == nil && !bytes.Equal(hotline.MustMarshal(first.Question.Deliver), hotline.MustMarshal(again.Question.Deliver)) {
		err = expected(what, errors.New("another statement, entry or tender"))
	}
	return first, err
}

func (s *session) retryBusy(ctx context.Context) error {
	_, err := s.redelivers(ctx, &link.Answer{Code: hotline.CodeBusy})
	return err
}

func (s *session) retryLost(ctx context.Context) error {
	_, err := s.redelivers(ctx, nil)
	return err
}

func (s *session) retryNeed(ctx context.Context) error {
	first, err := s.redelivers(ctx, &link.Answer{Code: hotline.CodeNeed, Need: &link.Need{Convention: 1}})
	if err != nil {
		return err
	}
	_, err = s.await(ctx, "the node's directory, after a need that names none", first,
		func(x *light.Exchange) bool { return bytes.Equal(x.Question.Document, s.directory) })
	return err
}
