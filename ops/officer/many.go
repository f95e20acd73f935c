package officer

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/policy"
	"example.org/hotline/ops/officer/view"
)

// A statement has at most hotline.MaxAddressees addressees. One act of an officer reaches more
// parties with several statements of the same content.

// Everybody is the answer to the questions "to" and "notify" that names every other party.
const Everybody = "all"

// everybody puts every party that can be addressed with this status in the place of Everybody. A
// party without a directory here stops no warning to the others.
func (s *Composer) everybody(m *Message) {
	list := &m.To
	if slices.Contains(m.Notify, Everybody) {
		list = &m.Notify
	}
	if !slices.Contains(*list, Everybody) {
		return
	}
	*list, m.toAll = nil, true
	for _, c := range s.parties(m.Kind) {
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

// parts returns the message once for each group of addressees, or of parties to notify, that one
// statement can have.
func (m *Message) parts() (list []*Message) {
	if notify := partySet(m.Notify); len(notify) > hotline.MaxAddressees {
		for some := range slices.Chunk(notify, hotline.MaxAddressees) {
			part := *m
			part.Notify = some
			list = append(list, &part)
		}
		return list
	}
	to, most := partySet(m.To), policy.MostAddressees(m.Kind, m.Case)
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

// SignAll signs a statement, and the same content for its further addressees. The same message
// prepared again goes on with these statements until the group has taken all of them.
func (s *Signer) SignAll(u *Unsigned) (signed [][]byte, err error) {
	for _, part := range append([]*Unsigned{u}, u.Further...) {
		raw, err := s.Sign(part)
		if err != nil {
			return nil, err
		}
		signed = append(signed, raw)
	}
	if u.act != nil {
		err = u.act.begin(signed)
	}
	return signed, err
}

// CountersignAll signs a draft, and the same content for its further addressees.
func (s *Signer) CountersignAll(d *view.Draft) (signed [][]byte, err error) {
	for _, part := range append([]*view.Draft{d}, d.Further...) {
		raw, err := hotline.Countersign(part.Statement.Raw, s.key)
		if err != nil {
			return nil, err
		}
		signed = append(signed, raw)
	}
	return signed, nil
}

// SendAll sends signed statements one after the other, as Send does. After an error, Retry or the
// same call sends the same bytes again, and a ledger takes each once.
func (s *Signer) SendAll(ctx context.Context, signed [][]byte, hit string) (first *view.Sent, err error) {
	if len(signed) > 1 {
		if err := s.noteAll(signed); err != nil {
			return nil, err
		}
	}
	for i, raw := range signed {
		sent, err := s.Send(ctx, raw, hit)
		if err != nil {
			return nil, s.halted(signed, i, err)
		}
		if first == nil {
			first = sent
		} else {
			first.Further = append(first.Further, sent)
		}
	}
	return first, nil
}

// noteAll stores the statements of one act on this machine: a new act would tell some parties
// twice.
func (s *Signer) noteAll(signed [][]byte) error {
	for _, raw := range signed {
		st, err := hotline.Parse(raw)
		if err != nil {
			return err
		}
		if _, err := s.note(st, &desk.SubmitRequest{Statement: raw}); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return nil
}

// halted returns the error for the officer after the i-th statement of an act failed. If the group
// has refused the first one, it takes none.
func (s *Signer) halted(signed [][]byte, i int, cause error) error {
	if len(signed) == 1 {
		return cause
	}
	if i == 0 && hotline.CodeOf(cause) != hotline.CodeUnknown {
		for _, raw := range signed[1:] {
			if st, err := hotline.Parse(raw); err == nil {
				cause = errors.Join(cause, os.Remove(filepath.Join(s.Settings.Home, openDir, st.ID.String())))
			}
		}
		return cause
	}
	return hotline.Refuse(hotline.CodeUnknown, "the last %d of %d statements of this act wait on this machine: %s",
		len(signed)-i, len(signed), view.OneLine(cause.Error()))
}

// Whole returns the statement as its author signs it, with the addressees of all its parts.
func (u *Unsigned) Whole() *hotline.Statement {
	st := &hotline.Statement{Header: u.Header, Signed: 1}
	for _, part := range u.Further {
		st.Header.To = slices.Concat(st.Header.To, part.Header.To)
		st.Header.Notify = slices.Concat(st.Header.Notify, part.Header.Notify)
	}
	return st
}

// gather sets the further parts of a draft: the drafts of the same authors with the same content
// for other addressees.
func gather(d *view.Draft, list []view.Draft) {
	for i := range list {
		if x := &list[i]; x.Statement.ID != d.Statement.ID && sameBut(d, x) {
			d.Further = append(d.Further, x)
		}
	}
}

// says reports whether a draft differs from a statement only in the time of signing, and in the
// fields that follow from that time.
func says(d *view.Draft, h *hotline.Header, body hotline.Body) bool {
	a := d.Statement.Header
	a.Issued, a.Detected, a.Commitment, a.Peer, a.Directory = h.Issued, h.Detected, h.Commitment, h.Peer, h.Directory
	return reflect.DeepEqual(&a, h) && reflect.DeepEqual(d.Body, body)
}

// sameBut reports whether two drafts differ only in their addressees, and in the fields that follow
// from the addressees.
func sameBut(d *view.Draft, x *view.Draft) bool {
	a, b := d.Statement.Header, x.Statement.Header
	a.To, a.Commitment, a.Peer = b.To, b.Commitment, b.Peer
	return len(a.To) > 0 && d.Statement.Signed == x.Statement.Signed && reflect.DeepEqual(a, b) &&
		reflect.DeepEqual(d.Body, x.Body)
}
