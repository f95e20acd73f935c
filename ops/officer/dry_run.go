package officer

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// The officer reviews all statements of a warning before signing the first, but each form reads the
// statement before it from the log. So the composer reads the log as it will be: every lookup sees
// the unsigned statements of this dry run first. An id does not depend on signatures, so the
// statements that are reviewed are exactly those that are signed.

// dryRunStatement is an unsigned statement with the inbox item predicted for it once it is logged.
type dryRunStatement struct {
	statement *hotline.Statement
	body      hotline.Body
	item      desk.InboxItem
}

// copyForDryRun returns a composer with its own Connection, so that dry-run statements are
// visible only to the copy.
func (s *Composer) copyForDryRun() *Composer {
	c, conn := *s, *s.conn
	c.conn, c.reader = &conn, &Reader{s.Profile, &conn}
	return &c
}

// addDryRunStatement makes a statement visible to later lookups, and returns it with its id.
func (s *Connection) addDryRunStatement(u *Unsigned) (*hotline.Statement, error) {
	id, err := hotline.IDOf(u.Header, u.payload)
	if err != nil {
		return nil, err
	}
	st := &hotline.Statement{ID: id, Header: u.Header, Signed: 1}
	h := &st.Header
	s.dryRun = append(s.dryRun, dryRunStatement{st, u.Body, desk.InboxItem{Time: h.Issued, ID: id, Kind: h.Kind,
		From: h.From, To: h.To, Case: st.InCase(), Re: h.Re, Precedence: h.Precedence, Status: h.Status,
		Verdict: h.Verdict, Seats: h.Seats}})
	return st, nil
}

// findDryRunStatement returns the dry-run statement with a full id, or nil.
func (s *Connection) findDryRunStatement(id string) *dryRunStatement {
	if i := slices.IndexFunc(s.dryRun, func(p dryRunStatement) bool { return p.item.ID.String() == id }); i >= 0 {
		return &s.dryRun[i]
	}
	return nil
}

// searchDryRunStatements visits the dry-run statements that a request asks for, the newest first.
func (s *Connection) searchDryRunStatements(r *desk.InboxRequest,
	visit func(*desk.InboxItem) (more bool, err error)) (more bool, err error) {
	for _, p := range slices.Backward(s.dryRun) {
		if r.Kinds != nil && !slices.Contains(r.Kinds, p.item.Kind) {
			continue
		}
		if more, err := visit(&p.item); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}
