package bridge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
)

// Nodes leave out what a key may not read, without a word. So if a new directory lowers the key's
// role, a target must not move its cursor: it would never get the statements in between.

// errNewDirectory ends a round of deliveries, because its events may have been listed under another
// role. The next round asks for them again.
var errNewDirectory = errors.New("our party has a new directory")

const readerHint = "give the bridge a key with a role such as reader-amber"

// ceilingOf returns the strictest label that a key may read.
func ceilingOf(self *hotline.Officer) hotline.TLP {
	who := desk.Officer{Roles: self.Roles}
	return cmp.Or(who.Ceiling(), hotline.TLPRed)
}

// checkRole refuses, with a code, a key that may not read all that a target is to get.
func checkRole(self *hotline.Officer, target *targetConfig, code hotline.Code) error {
	who := desk.Officer{Roles: self.Roles}
	switch {
	case !who.MayRead():
		return fault.Refuse(code, readerHint, "%s may not read the content of statements", self.Name)
	case target.TLP.TLP < who.Ceiling():
		return fault.Refuse(code, "lower the target's tlp, or give the key another role",
			"target %s is to get %s, but %s reads only up to %s", target.Name, target.TLP, self.Name, who.Ceiling())
	}
	return nil
}

// confirmRole returns nil if all answers of this round were given to a role that suffices.
func (t *target) confirmRole(ctx context.Context) error {
	changed, err := hasNewerDirectory(ctx, t.session)
	switch {
	case err != nil && isAboveKey(err): // which callers would take for the refusal of one statement
		return fault.Refuse(codeTarget, readerHint, "%s may no longer read the log", t.session.Self.Name)
	case err != nil:
		return fault.Explain(err)
	case !changed:
		return checkRole(t.session.Self, &t.targetConfig, codeTarget)
	}
	next, err := t.session.Renewed(ctx)
	if err != nil {
		return fault.Explain(err)
	}
	if next.Directory().Number <= t.session.Directory().Number {
		return fmt.Errorf("%w: our newest directory was listed, and then not sent", desk.ErrAnswer)
	}
	t.session, t.keyCeiling = next, ceilingOf(next.Self)
	return errNewDirectory
}

// hasNewerDirectory asks the group whether it has a newer directory of ours than the session. It
// runs for each delivery, so it claims to have all other documents.
func hasNewerDirectory(ctx context.Context, s *officer.Session) (newer bool, err error) {
	req := &desk.DocumentsRequest{Convention: math.MaxInt32}
	for _, p := range s.Documents.Parties() {
		have := desk.Directory{Party: p, Number: math.MaxInt32}
		if p == s.Party() {
			have.Number = s.Directory().Number
		}
		req.Have = append(req.Have, have)
	}
	ctx = desk.TrackStale(ctx)
	err = s.Log().Conn.StreamDocuments(ctx, req, func(raw []byte) error {
		st, err := hotline.Parse(raw)
		newer = newer || err == nil && st.Header.From == s.Party()
		return err
	})
	if err != nil {
		return false, err
	}
	return newer, query.CheckCurrent(ctx)
}

// findInLog looks up a statement. A refusal counts as one of its label only while the role stands.
func (t *target) findInLog(ctx context.Context, id hotline.ID) (*hotline.Statement, error) {
	_, st, err := t.session.Connection().Find(ctx, id.String())
	if err != nil && isAboveKey(err) {
		return nil, cmp.Or(t.confirmRole(ctx), err)
	}
	return st, err
}
