package bridge

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
)

// confirmationsOfEnd returns the ids of the statements in which the victims of a case have
// confirmed the end, or nil unless all have. It judges as the desk does, but only by what the
// target may know: a tag that came or went with a stricter statement would betray that statement.
func (t *target) confirmationsOfEnd(ctx context.Context, id hotline.CaseID) (ids []string, err error) {
	ctx = desk.TrackStale(ctx)
	c, err := t.session.Log().History(ctx, id)
	if err == nil {
		err = query.CheckCurrent(ctx)
	}
	if err != nil {
		return nil, fault.Explain(err)
	}
	var known []casefile.Statement
	for _, x := range c.File.Statements {
		// A target learns of each retraction of what it has got. A statement of a large case that
		// was not fetched has no label here, and may say that the attack goes on.
		if t.TLP.allows(x.TLP) || x.TLP == 0 || x.Kind == hotline.KindRetract {
			known = append(known, *x)
		}
	}
	for _, a := range casefile.New(id, known).Attacks() {
		switch {
		case a.Traffic == casefile.Ended && a.Word != nil:
			ids = append(ids, a.Word.ID.String())
		case a.Traffic != casefile.TakenBack:
			return nil, nil
		}
	}
	return ids, nil
}

// mentionsEnd reports whether any party has said in the case that the traffic has ended.
func (r *caseRecord) mentionsEnd() bool {
	return slices.ContainsFunc(r.Reports, func(x indicators.Report) bool { return x.Confirms == hotline.TrafficEnded })
}

// isEndConfirmed reports whether the reports of an event include all of EndConfirmedIn. They do not
// while the feed catches up, or after its ceiling was lowered.
func (r *caseRecord) isEndConfirmed(reports []indicators.Report) bool {
	for _, id := range r.EndConfirmedIn {
		if !slices.ContainsFunc(reports, func(x indicators.Report) bool { return x.ID == id }) {
			return false
		}
	}
	return len(r.EndConfirmedIn) > 0
}
