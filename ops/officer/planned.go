package officer

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// An act of several statements is reviewed before its first signature, but a form reads its subject
// from the log. So the composer of such an act reads the log as it will be: the act's earlier
// statements come first in every lookup. An id does not depend on signatures, so the statements
// that are reviewed are exactly those that are signed.

// plannedStatement is an unsigned statement with the entry that it will get.
type plannedStatement struct {
	statement *hotline.Statement
	body      hotline.Body
	item      desk.InboxItem
}

// planning returns a composer with a connection of its own, to which plan adds statements.
func (s *Composer) planning() *Composer {
	c, conn := *s, *s.conn
	c.conn, c.reader = &conn, &Reader{s.Profile, &conn}
	return &c
}

// plan makes a statement visible to later lookups, and returns it with its id.
func (s *Connection) plan(u *Unsigned) (*hotline.Statement, error) {
	id, err := hotline.IDOf(u.Header, u.payload)
	if err != nil {
		return nil, err
	}
	st := &hotline.Statement{ID: id, Header: u.Header, Signed: 1}
	h := &st.Header
	s.planned = append(s.planned, plannedStatement{st, u.Body, desk.InboxItem{Time: h.Issued, ID: id, Kind: h.Kind,
		From: h.From, To: h.To, Case: st.InCase(), Re: h.Re, Precedence: h.Precedence, Status: h.Status,
		Verdict: h.Verdict, Seats: h.Seats}})
	return st, nil
}

// findPlanned returns the planned statement with a full id, or nil.
func (s *Connection) findPlanned(id string) *plannedStatement {
	if i := slices.IndexFunc(s.planned, func(p plannedStatement) bool { return p.item.ID.String() == id }); i >= 0 {
		return &s.planned[i]
	}
	return nil
}

// searchPlanned visits the planned statements that a request asks for, the newest first.
func (s *Connection) searchPlanned(r *desk.InboxRequest,
	visit func(*desk.InboxItem) (more bool, err error)) (more bool, err error) {
	for _, p := range slices.Backward(s.planned) {
		if r.Kinds != nil && !slices.Contains(r.Kinds, p.item.Kind) {
			continue
		}
		if more, err := visit(&p.item); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}
