package officer

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/policy"
	"example.org/hotline/ops/officer/view"
)

// A statement has at most hotline.MaxAddressees addressees. A message to more parties is sent as
// several statements with the same content.

// Everybody is the answer to the questions "to" and "notify" that names every other party.
const Everybody = "all"

// expandEverybodyToParties replaces Everybody by all parties that can be addressed with the
// message's status. A party without a directory is skipped with a warning.
func (s *Composer) expandEverybodyToParties(m *Message) {
	list := &m.To
	if slices.Contains(m.Notify, Everybody) {
		list = &m.Notify
	}
	if !slices.Contains(*list, Everybody) {
		return
	}
	*list, m.toAll = nil, true
	for _, c := range s.addresseeChoices(m.Kind) {
		p := hotline.Party(c.Answer)
		if s.Convention().Excludes(p, &hotline.Header{Kind: m.Kind, Status: m.Status, To: []hotline.Party{p}}) != "" {
			continue
		}
		if s.Documents.Directory(p) != nil {
			*list = append(*list, p)
		} else {
			s.warn(Say(hotline.CodeWrongAddressee, "hotline documents import FILE adds it", "no-directory", "party", p))
		}
	}
}

// newRoutinePrecedenceMessage returns an ACTUAL, ROUTINE message outside any case. to may be
// Everybody.
func (s *Composer) newRoutinePrecedenceMessage(k hotline.Kind, to []hotline.Party, body hotline.Body) *Message {
	m := &Message{Kind: k, Status: hotline.Actual, Precedence: hotline.Routine, To: to, Body: body}
	s.expandEverybodyToParties(m)
	return m
}

// splitByAddressees divides a message into copies whose addressees, or parties to notify, each fit
// in one statement.
func (m *Message) splitByAddressees() (list []*Message) {
	if len(m.victimBodies) > 0 {
		return m.splitByVictimParty()
	}
	if notify := uniqueSortedParties(m.Notify); len(notify) > hotline.MaxAddressees {
		for some := range slices.Chunk(notify, hotline.MaxAddressees) {
			part := *m
			part.Notify = some
			list = append(list, &part)
		}
		return list
	}
	to, most := uniqueSortedParties(m.To), policy.AddresseeLimit(m.Kind, m.Case)
	if len(to) <= most {
		return []*Message{m}
	}
	for some := range slices.Chunk(to, most) {
		part := *m
		part.To = some
		list = append(list, &part)
	}
	return list
}

// SignAll signs a statement and its copies for further addressees. It records the batch on disk, so
// that preparing the same message again resumes it.
func (s *Signer) SignAll(u *Unsigned) (signed [][]byte, err error) {
	for _, part := range append([]*Unsigned{u}, u.Further...) {
		raw, err := s.Sign(part)
		if err != nil {
			return nil, err
		}
		signed = append(signed, raw)
	}
	if u.act != nil {
		err = u.act.save(signed)
	}
	return signed, err
}

// CountersignAll signs a draft, and the same content for its further addressees.
func (s *Signer) CountersignAll(d *view.Draft) (signed [][]byte, err error) {
	// The client limits the wait for each request of the check.
	return s.countersign(context.Background(), d)
}

// SendAll sends signed statements in order. It is idempotent: after an error, call it again or use
// ResubmitPending.
func (s *Signer) SendAll(ctx context.Context, signed [][]byte, adoptedHitKey string) (first *view.Sent, err error) {
	if len(signed) > 1 {
		if err := s.saveAsPendingFiles(signed); err != nil {
			return nil, err
		}
	}
	for i, raw := range signed {
		sent, err := s.Send(ctx, raw, adoptedHitKey)
		if err != nil {
			return nil, s.explainPartialSend(signed, i, err)
		}
		if first == nil {
			first = sent
		} else {
			first.Further = append(first.Further, sent)
		}
	}
	return first, nil
}

// saveAsPendingFiles stores all statements of a batch before the first is sent. Signing them again
// after a crash would notify some parties twice.
func (s *Signer) saveAsPendingFiles(signedStatements [][]byte) error {
	for _, raw := range signedStatements {
		st, err := hotline.Parse(raw)
		if err != nil {
			return err
		}
		if _, err := s.storePending(st, &desk.SubmitRequest{Statement: raw}); err != nil &&
			!errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// explainPartialSend returns the error to report after statement i of a batch failed. If the group
// refused the first statement, it discards the whole batch.
func (s *Signer) explainPartialSend(signed [][]byte, i int, cause error) error {
	if len(signed) == 1 {
		return cause
	}
	if i == 0 && hotline.CodeOf(cause) != hotline.CodeUnknown {
		for _, raw := range signed[1:] {
			if st, err := hotline.Parse(raw); err == nil {
				cause = errors.Join(cause, os.Remove(s.pendingPath(st.ID)))
			}
		}
		return cause
	}
	return hotline.Refuse(hotline.CodeUnknown, "the last %d of %d statements of this act wait on this machine: %s",
		len(signed)-i, len(signed), view.OneLine(cause.Error()))
}

// Whole returns the statement for display, with the addressees of all its copies merged.
func (u *Unsigned) Whole() *hotline.Statement {
	st := &hotline.Statement{Header: u.Header, Signed: 1}
	for _, part := range u.Further {
		if part.Header.Kind == u.Header.Kind && !isRestatement(part.Body) {
			st.Header.To = slices.Concat(st.Header.To, part.Header.To)
			st.Header.Notify = slices.Concat(st.Header.Notify, part.Header.Notify)
		}
	}
	return st
}

// attachFurtherCopies finds a draft's copies for further addressees: drafts by the same authors
// with the same content. It adds the other parts of a correction.
func attachFurtherCopies(d *view.Draft, allDrafts []view.Draft) {
	for i := range allDrafts {
		if x := &allDrafts[i]; x.Statement.ID != d.Statement.ID && (differsOnlyInAddressees(d, x) || belongsToCorrection(d, x)) {
			d.Further = append(d.Further, x)
		}
	}
}

// hasSameContent reports whether a draft differs from a statement only in the time of signing, and
// in the fields that follow from that time.
func hasSameContent(d *view.Draft, h *hotline.Header, body hotline.Body) bool {
	a := d.Statement.Header
	a.Issued, a.Detected, a.Commitment, a.Peer, a.Directory = h.Issued, h.Detected, h.Commitment, h.Peer, h.Directory
	a.Parts = h.Parts
	return reflect.DeepEqual(&a, h) && reflect.DeepEqual(d.Body, body)
}

// differsOnlyInAddressees reports whether two drafts differ only in their addressees, and in the
// fields that follow from the addressees.
func differsOnlyInAddressees(d *view.Draft, x *view.Draft) bool {
	a, b := d.Statement.Header, x.Statement.Header
	a.To, a.Commitment, a.Parts, a.Peer = b.To, b.Commitment, b.Parts, b.Peer
	return len(a.To) > 0 && d.Statement.Signed == x.Statement.Signed && reflect.DeepEqual(a, b) &&
		reflect.DeepEqual(d.Body, x.Body)
}
