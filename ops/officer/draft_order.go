package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
)

// The ledger takes any report, and two desks may release at one instant. So the desks agree on an
// order from what the group holds: a correction leaves before any draft that lists what it takes
// back. Until its last retraction is logged it is among the drafts, and afterwards in the case.

// checkUpToDate refuses a drafted report whose list would undo what we have sent since. It passes
// the rest of an act whose release was interrupted.
func checkUpToDate(c *history.Case, d *view.Draft) error {
	h, id := &d.Statement.Header, d.Statement.ID
	if c.Find(id) != nil || isRestatement(d.Body) {
		return nil
	}
	// Issued is by the drafter's clock, which may be ahead. Since is after the drafter's review.
	e := c.Outdates(history.Draft{Kind: h.Kind, To: d.Whole().Header.To, Body: d.Body,
		Written: min(h.Issued, cmp.Or(d.Since, h.Issued)), Corrects: len(CorrectionParts(d)) > 0})
	if e == nil {
		return nil
	}
	return Say(hotline.CodeStale, "hotline withdraw "+id.Short()+" removes it; then draft it anew",
		"outdated-draft", "id", id.Short(), "other", e.ID.Short())
}

// checkTurn refuses a drafted report that is out of date, or lists what a waiting correction takes
// back. Of two corrections, the older one goes first. c must have been read after drafts.
func checkTurn(c *history.Case, d *view.Draft, drafts []view.Draft) error {
	h, to := &d.Statement.Header, d.Whole().Header.To
	if err := checkUpToDate(c, d); err != nil || !c.MayOutdate(h.Kind, to) || c.Find(d.Statement.ID) != nil ||
		isRestatement(d.Body) {
		return err
	}
	for i := range drafts {
		x := &drafts[i].Statement.Header
		if x.Kind != hotline.KindRetract || *x.Case != c.ID || !history.Overlap(x.To, to) {
			continue
		}
		other := wholeDraft(&drafts[i], drafts)
		begun := other.Statement.Header.Kind == hotline.KindRetract // its supplement has left
		if other.Statement.ID == d.Statement.ID || checkUpToDate(c, other) != nil ||
			!begun && len(CorrectionParts(d)) > 0 && isOlder(d, other) {
			continue
		}
		if wrong := namedAsWrong(drafts[i].Body); slices.ContainsFunc(append([]*view.Draft{d}, d.Further...),
			func(part *view.Draft) bool { return len(wrong.ListedIn(part.Statement, part.Body)) > 0 }) {
			return Say(hotline.CodeBusy, "hotline release lists the drafts that wait", "correction-waits",
				"id", d.Statement.ID.Short(), "other", other.Statement.ID.Short())
		}
	}
	return nil
}

func isOlder(a, b *view.Draft) bool {
	return cmp.Or(cmp.Compare(a.Since, b.Since), slices.Compare(a.Statement.ID[:], b.Statement.ID[:])) < 0
}

// checkTurnAgain runs checkTurn just before the signature. An act asks for the drafts and the case
// at once, and a correction could pass from one to the other between the answers. So the case is
// read outside the act.
func (s *Reader) checkTurnAgain(ctx context.Context, d *view.Draft) error {
	drafts, err := s.Drafts(ctx)
	if err != nil {
		return err
	}
	outside, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	c, err := s.history(outside, *d.Statement.Header.Case)
	if isSingleStatementError(err) {
		return nil // the check has told the officer that it is incomplete
	} else if err != nil {
		return err
	}
	return checkTurn(c, d, drafts)
}

// takenBack returns the values that our corrections in the cases have named as wrong.
func takenBack(cases ...*history.Case) (wrong plan.Values) {
	for _, c := range cases {
		for _, e := range c.Ours(hotline.KindRetract) {
			wrong = append(wrong, namedAsWrong(e.Body)...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(wrong)))
}
