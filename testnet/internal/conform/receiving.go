package conform

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/internal/light"
)

// deliver returns the verified receipt for d.
func (s *session) deliver(ctx context.Context, d *light.Delivery) (*hotline.Receipt, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	r, err := s.us.Deliver(ctx, d)
	return r, expected(fmt.Sprintf("a receipt for %s %s under sequence %d",
		d.Statement.Header.Kind, d.Statement.ID.Short(), d.Sequence), err)
}

// accepts checks that each delivery gets a receipt.
func (s *session) accepts(ctx context.Context, list ...*light.Delivery) error {
	for _, d := range list {
		if _, err := s.deliver(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

// send logs and delivers statements, one after another.
func (s *session) send(ctx context.Context, list ...*hotline.Statement) error {
	for _, st := range list {
		if err := s.accepts(ctx, s.us.Tender(st)); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) receipt(ctx context.Context) error { return s.send(ctx, s.text()) }

func (s *session) kinds(ctx context.Context) error { return s.send(ctx, s.unaskedKinds()...) }

func (s *session) repeat(ctx context.Context) error {
	return s.keepsReceipt(ctx, func(context.Context) error { return nil })
}

// keepsReceipt delivers a text before and after an event, and compares the receipts. The log grows
// in between, so the second receipt is not for its newest entry.
func (s *session) keepsReceipt(ctx context.Context, event func(context.Context) error) error {
	d := s.us.Tender(s.text())
	first, err := s.deliver(ctx, d)
	if err != nil {
		return err
	}
	if err := event(ctx); err != nil {
		return err
	}
	if err := s.send(ctx, s.text()); err != nil {
		return err
	}
	again, err := s.deliver(ctx, d)
	if err != nil || bytes.Equal(first.Raw, again.Raw) {
		return err
	}
	return expected(fmt.Sprintf("the same receipt again, for entry %d", first.Index),
		fmt.Errorf("other bytes, for entry %d", again.Index))
}

func (s *session) usedSequence(ctx context.Context) error {
	d := s.us.Tender(s.text())
	if err := s.accepts(ctx, d); err != nil {
		return err
	}
	other := s.us.TenderAs(s.text(), d.Sequence)
	return s.expectCode(ctx, fmt.Sprint("a second statement under sequence ", d.Sequence), other.Question(),
		hotline.CodeDuplicate)
}

func (s *session) gap(ctx context.Context) error {
	earlier, later := s.us.Tender(s.text()), s.us.Tender(s.text())
	if err := s.accepts(ctx, later, earlier); err != nil {
		return err
	}
	conn, err := s.connect(ctx)
	if err != nil {
		return err
	}
	far := s.us.TenderAs(s.text(), later.Sequence+2*hotline.MaxSequenceGap)
	a, err := light.AskOn(ctx, conn, far.Question())
	return hasCode(fmt.Sprintf("sequence %d after %d", far.Sequence, later.Sequence), hotline.CodeBusy, a, err)
}

// rejects checks that a statement gets a code, also when repeated, and a signed reject.
func (s *session) rejects(ctx context.Context, what string, st *hotline.Statement, code hotline.Code) error {
	d := s.us.Tender(st)
	for _, what := range []string{what, "the repeat of " + what} {
		if err := s.expectCode(ctx, what, d.Question(), code); err != nil {
			return err
		}
	}
	reject, body, err := s.awaitStatement(ctx, hotline.KindReject, st)
	if err != nil {
		return err
	}
	return cmp.Or(same("a reject with the reason", code, reject.Header.Reason),
		same("a reject of the sequence", d.Sequence, body.(*hotline.Reject).Sequence))
}

func (s *session) once(ctx context.Context) error {
	st := s.text()
	if err := s.send(ctx, st); err != nil {
		return err
	}
	return s.rejects(ctx, "an accepted text under a new sequence", st, hotline.CodeDuplicate)
}

func (s *session) wrongRole(ctx context.Context) error {
	return s.rejects(ctx, "a text signed by an auditor", s.text("U1"), hotline.CodeRole)
}

func (s *session) endedKey(ctx context.Context) error {
	if err := s.rejects(ctx, "a text signed with an expired key", s.text(expiredPost), hotline.CodeExpired); err != nil {
		return err
	}
	return s.rejects(ctx, "a text signed with a revoked key", s.text(revokedPost), hotline.CodeRevoked)
}

// badSignature spoils the second of two signatures, under a valid tender. The refusal must use up
// neither the id nor the sequence.
func (s *session) badSignature(ctx context.Context) error {
	good := s.us.Tender(s.statement(hotline.KindInquiry, &hotline.Inquiry{Questions: []string{words}}))
	forged := *good.Statement
	forged.Raw = flipLastBit(forged.Raw)
	bad := s.us.TenderAs(&forged, good.Sequence)
	if err := s.expectCode(ctx, "a wrong second signature", bad.Question(), hotline.CodeBadSignature); err != nil {
		return err
	}
	return s.accepts(ctx, good)
}

func (s *session) badTender(ctx context.Context) error {
	good := s.us.Tender(s.text())
	bad := *good
	bad.Tender = flipLastBit(bad.Tender)
	if err := s.expectCode(ctx, "a tender with a wrong signature", bad.Question(), hotline.CodeTender); err != nil {
		return err
	}
	return s.accepts(ctx, good)
}

func (s *session) need(ctx context.Context) error {
	return s.learns(ctx, "directory", func() ([]byte, error) { return s.us.NextDirectory(false) })
}

// learns checks that the node asks for the document that adopt logs, and accepts a text under it.
func (s *session) learns(ctx context.Context, what string, adopt func() ([]byte, error)) error {
	before := s.us.Documents()
	document, err := adopt()
	if err != nil {
		return err
	}
	d := s.us.Tender(s.text())
	a, err := s.ask(ctx, "a text under an unknown "+what, d.Question(), hotline.CodeNeed)
	// Later checks need the document even if this one has failed.
	if err := cmp.Or(err, s.expectCode(ctx, "the new "+what, &link.Question{Document: document}, "")); err != nil {
		return err
	}
	return cmp.Or(s.accepts(ctx, d),
		same("a need that names the held directory", before.Newest(s.us.Code), a.Need.Directory),
		same("a need that names the held version", before.Convention().Version, a.Need.Convention))
}

func (s *session) unreadable(ctx context.Context) error {
	h := s.header(hotline.KindText)
	payload := s.us.Payload(&h, &hotline.Note{Text: words})
	h.Commitment[0] ^= 1
	st := s.us.Sign(h, payload)
	if err := s.send(ctx, st); err != nil {
		return err
	}
	report, _, err := s.awaitStatement(ctx, hotline.KindUnreadable, st)
	if err != nil {
		return err
	}
	return same("a report with the reason", hotline.CodeUnreadable, report.Header.Reason)
}
