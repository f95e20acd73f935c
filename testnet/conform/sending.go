package conform

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/light"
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
	return cmp.Or(same("an acknowledgement in the case", alert.InCase().Key(), got),
		same("an acknowledgement for the seats", alert.Header.Seats, ack.Header.Seats))
}

func (s *session) seats(ctx context.Context) error {
	h := s.header(hotline.KindAlert, about(s.assessment(hotline.Exercise)))
	h.Seats = hotline.Technical
	return s.acknowledges(ctx, s.us.Make(h, &hotline.Alert{Facts: hotlinetest.Facts()}))
}

// peersAlert asks for an alert once, whichever check needs it first: a released driver need send no
// second one.
func (s *session) peersAlert(ctx context.Context) (*hotline.Statement, error) {
	if s.alerted == nil {
		s.alerted = sync.OnceValues(func() (*hotline.Statement, error) {
			if err := s.operator.do(ctx, askAlert, s.us.Code); err != nil {
				return nil, err
			}
			alert, _, err := s.awaitStatement(ctx, hotline.KindAlert, nil)
			return alert, err
		})
	}
	return s.alerted()
}

// liaison acknowledges an alert that still waits for that, so the role is the only fault.
func (s *session) liaison(ctx context.Context) error {
	alert, err := s.peersAlert(ctx)
	if err != nil {
		return err
	}
	good := func(s *session) *hotline.Statement { return s.acknowledgement(alert) }
	var faults []fault
	for _, post := range hotlinetest.Posts {
		if post.Role != hotline.Liaison && post.Name != expiredPost {
			faults = append(faults, fault{fmt.Sprintf("an acknowledgement by the %s %s", post.Role, post.Name), good,
				func(f *forgery) { f.signedAt(post.Name) }})
		}
	}
	return s.acceptsNone(ctx, faults)
}

func (s *session) alert(ctx context.Context) error {
	alert, err := s.peersAlert(ctx)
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
		s.acknowledgement(alert),
		s.statement(hotline.KindDispute, &hotline.Words{Text: words}, about(alert)))
}

func (s *session) lineReply(ctx context.Context) error {
	_, err := s.testLine(ctx)
	return err
}

// testLine sends a line test, and returns the reply.
func (s *session) testLine(ctx context.Context) (*hotline.Statement, error) {
	test := s.newLineTest()
	r, err := s.deliver(ctx, s.us.Tender(test))
	if err != nil {
		return nil, err
	}
	reply, _, err := s.awaitStatement(ctx, hotline.KindLineReply, test)
	if err != nil {
		return nil, err
	}
	return reply, cmp.Or(same("a line reply with the cause", r.Index+1, reply.Header.Cause),
		same("a line reply with the precedence", test.Header.Precedence, reply.Header.Precedence),
		same("a line reply with", hotline.TLPAmber, reply.Header.TLP))
}

func (s *session) lineTest(ctx context.Context) error {
	test, _, err := s.awaitStatement(ctx, hotline.KindLineTest, nil)
	if err != nil {
		return err
	}
	return cmp.Or(same("a line test with the status", hotline.Test, test.Header.Status),
		same("a line test with the precedence", hotline.Routine, test.Header.Precedence),
		same("a line test with", hotline.TLPAmber, test.Header.TLP))
}

// sequenceOf returns the sequence of a valid delivery to the tester, or 0.
func (s *session) sequenceOf(x *light.Exchange) uint64 {
	if x.Statement == nil || x.Err != nil {
		return 0
	}
	entry, err := hotline.ParseSenderEntry(x.Question.Deliver.Sender)
	if err != nil {
		return 0
	}
	return entry.Sent.SequenceFor(s.us.Code)
}

// numbering waits for each sequence below the highest, since statements overtake each other.
func (s *session) numbering(ctx context.Context) error {
	for range 2 { // a gap needs a statement behind it
		if err := s.lineReply(ctx); err != nil {
			return err
		}
	}
	list, _ := s.inbox.questions()
	highest, sequences := uint64(0), map[hotline.ID]uint64{}
	for _, x := range list {
		n := s.sequenceOf(x)
		if n == 0 {
			continue
		}
		id := x.Statement.ID
		if before := sequences[id]; before != 0 && before != n {
			return expected("one sequence for "+id.Short(), fmt.Errorf("%d and %d", before, n))
		}
		highest, sequences[id] = max(highest, n), n
	}
	for n := uint64(1); n < highest; n++ {
		what := fmt.Sprintf("a statement under sequence %d, since %d has come", n, highest)
		if _, err := s.await(ctx, what, nil, func(x *light.Exchange) bool { return s.sequenceOf(x) == n }); err != nil {
			return err
		}
	}
	return nil
}
