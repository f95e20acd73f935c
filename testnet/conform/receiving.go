package conform

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/light"
)

// deliver returns the verified receipt for d.
func (s *session) deliver(ctx context.Context, d *light.Delivery) (*hotline.Receipt, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	r, err := s.us.Deliver(ctx, d)
	if err == nil {
		s.receipts = append(s.receipts, r)
	}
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

// receipted is a delivery with its first receipt.
type receipted struct {
	*light.Delivery
	receipt *hotline.Receipt
}

func (s *session) repeat(ctx context.Context) error {
	d := s.us.Tender(s.text())
	first, err := s.deliver(ctx, d)
	if err != nil {
		return err
	}
	return s.keepsReceipts(ctx, receipted{d, first})
}

// keepsReceipts delivers statements again, and compares the receipts. The log grows first, so no
// receipt is for its newest entry.
func (s *session) keepsReceipts(ctx context.Context, list ...receipted) error {
	if err := s.send(ctx, s.text()); err != nil {
		return err
	}
	for _, first := range list {
		again, err := s.deliver(ctx, first.Delivery)
		if err != nil {
			return err
		}
		if !bytes.Equal(first.receipt.Raw, again.Raw) {
			return expected(fmt.Sprintf("the same receipt again, for entry %d", first.receipt.Index),
				fmt.Errorf("other bytes, for entry %d", again.Index))
		}
	}
	return nil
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
	if err := s.rejects(ctx, "a text signed by an auditor", s.text("U1"), hotline.CodeRole); err != nil {
		return err
	}
	return s.acceptsNone(ctx, wrongRoles)
}

func (s *session) endedKey(ctx context.Context) error {
	if err := s.rejects(ctx, "a text signed with an expired key", s.text(expiredPost), hotline.CodeExpired); err != nil {
		return err
	}
	if err := s.rejects(ctx, "a text signed with a revoked key", s.text(revokedPost), hotline.CodeRevoked); err != nil {
		return err
	}
	return s.acceptsNone(ctx, endedKeys)
}

// keyTime logs three texts, and delivers them when the validity of each author's key has changed.
// It waits for that moment, since an entry with an earlier time would break the order of our log.
func (s *session) keyTime(ctx context.Context) error {
	k, d := s.us.Keys(), s.us.Documents().Directory(s.us.Code).Directory
	d.Number, d.Issued, d.Officers = d.Number+1, light.Now(), slices.Clone(d.Officers)
	turn := d.Issued + second/2
	appoint := func(post string, o hotline.Officer) *keys.Private {
		key := k.Key(keys.Ed25519, post)
		o.Name, o.Key, o.Roles = k.Name(post), key.Public(), []hotline.Role{hotline.Operator}
		d.Officers = append(d.Officers, o)
		return key
	}
	// These posts sort after all others.
	expiring := appoint("V1", hotline.Officer{From: d.Issued, Until: turn})
	revoked := appoint("V2", hotline.Officer{From: d.Issued, Until: turn + hour, Revoked: turn})
	beginning := appoint("V3", hotline.Officer{From: turn, Until: turn + hour})
	directory := k.SignDirectory(&d)
	if err := s.us.AddDocument(directory); err != nil {
		return err
	}
	textBy := func(key *keys.Private) *light.Delivery {
		f := s.forge(s.text())
		f.signedBy(key)
		f.entry = func(e *hotline.SenderEntry) { e.Time = min(e.Time, turn-1) } // on a slow machine too
		return f.tender(s.us.NextSequence(s.peer))
	}
	beforeExpiry, beforeRevocation, tooEarly := textBy(expiring), textBy(revoked), textBy(beginning)
	if err := s.expectCode(ctx, "a directory with new officers", &link.Question{Document: directory}, ""); err != nil {
		return err
	}
	timing.Sleep(ctx, time.Until(time.UnixMilli(int64(turn+second/2))))
	return cmp.Or(within("its key was valid at its entry, and has expired since", s.accepts(ctx, beforeExpiry)),
		within("its key was valid at its entry, and was revoked since", s.accepts(ctx, beforeRevocation)),
		s.expectRefusal(ctx, "a text whose key became valid only after its entry", tooEarly.Question()))
}

func (s *session) overtaking(ctx context.Context) error {
	alert := anAlert(s)
	first := s.us.Tender(alert)
	err := s.send(ctx, s.statement(hotline.KindSupplement, &hotline.Supplement{Facts: hotlinetest.Facts()}, about(alert)),
		s.statement(hotline.KindRetract, &hotline.Words{Text: words}, about(alert), hotlinetest.Reason("other")))
	return cmp.Or(err, s.accepts(ctx, first))
}

// wrongClock also shows that a peer accepts a forgery in which nothing is forged.
func (s *session) wrongClock(ctx context.Context) error {
	f := s.forge(s.text())
	f.header.Issued -= 24 * hour
	f.entry = func(e *hotline.SenderEntry) { e.Sent.Marks = hotline.MarkSkewed }
	r, err := s.deliver(ctx, f.tender(s.us.NextSequence(s.peer)))
	if err != nil {
		return err
	}
	return same("a receipt with the sender's marks", hotline.MarkSkewed, r.Of.Marks&hotline.MarkSkewed)
}

func (s *session) need(ctx context.Context) error {
	return s.learns(ctx, "directory", func() ([]byte, error) { return s.us.NextDirectory(light.NoKey) })
}

// oldDirectory delivers a text under a directory that a later one has overtaken.
func (s *session) oldDirectory(ctx context.Context) error {
	missed, number := must(s.us.NextDirectory(light.NoKey)), s.us.Keys().Number
	d := s.us.Tender(s.text())
	if err := s.expectCode(ctx, "a directory that skips a number",
		&link.Question{Document: must(s.us.NextDirectory(light.NoKey))}, ""); err != nil {
		return err
	}
	a, err := s.ask(ctx, "a text under the skipped directory", d.Question(), hotline.CodeNeed)
	if err := cmp.Or(err, s.expectCode(ctx, "the skipped directory", &link.Question{Document: missed}, "")); err != nil {
		return err
	}
	return cmp.Or(s.accepts(ctx, d), same("a need that names the directory", number-1, a.Need.Directory))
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
	for _, b := range badBodies {
		st := b.make(s)
		if err := s.send(ctx, st); err != nil {
			return within(b.what, err)
		}
		report, _, err := s.awaitStatement(ctx, hotline.KindUnreadable, st)
		if err == nil {
			err = same("a report with the reason", hotline.CodeUnreadable, report.Header.Reason)
		}
		if err != nil {
			return within(b.what, err)
		}
	}
	return nil
}
