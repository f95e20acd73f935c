package query

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// BadDraft is the error for a draft that fails verification on this machine. Other drafts are not
// affected.
type BadDraft struct {
	ID hotline.ID
	*fault.Failure
}

func (d *BadDraft) Unwrap() error { return d.Failure }

// Drafts returns the drafts that wait for a signature and can still be released.
func (s *Log) Drafts(ctx context.Context) ([]history.Draft, error) {
	list, _, err := s.StoredDrafts(ctx)
	return slices.DeleteFunc(list, func(d history.Draft) bool { return d.Expired(s.Time()) }), err
}

// StoredDrafts returns the drafts that the group holds, expired ones too. Their signatures are
// verified, and each body is the one that its header commits to. The drafts that fail these checks
// are in bad.
func (s *Log) StoredDrafts(ctx context.Context) (list []history.Draft, bad []*BadDraft, err error) {
	if x := snapshotOf(ctx); x != nil {
		return slices.Clone(x.Drafts), x.bad, nil
	}
	err = s.Conn.Client.Stream(ctx, &desk.Request{Drafts: &desk.DraftsRequest{}}, func(r *desk.Reply) error {
		if r.Draft == nil || len(list)+len(bad) >= hotline.MaxDrafts {
			return fault.BadAnswer("no draft")
		}
		if d, err := s.openDraft(r.Draft); err != nil {
			bad = append(bad, &BadDraft{r.Draft.ID, badDraftFailure(r.Draft.ID, err)})
		} else {
			list = append(list, *d)
		}
		return nil
	})
	return list, bad, err
}

// openDraft verifies a draft and opens its body.
func (s *Log) openDraft(v *desk.DraftView) (*history.Draft, error) {
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return nil, err
	}
	if err := s.Verify(st); err != nil {
		return nil, err
	}
	body, err := history.OpenBody(st, v.Body, v.Blind)
	return &history.Draft{Statement: st, Since: v.Since, Body: body}, err
}

// badDraftFailure returns the failure of a draft that does not verify.
func badDraftFailure(id hotline.ID, cause error) *fault.Failure {
	code := hotline.CodeOf(cause)
	return fault.Explain(fault.Say(code, "tell a technician; hotline withdraw "+id.Short()+" removes it",
		"bad-draft", "id", id.Short(), "cause", codebook.Key("refusal."+string(code))))
}

// FindDraft finds a waiting draft by a prefix of its id, and returns it with its copies for further
// addressees. A draft that was already released gives the code duplicate; one that does not verify
// gives a BadDraft.
func (s *Log) FindDraft(ctx context.Context, id string) (*history.Draft, error) {
	list, bad, err := s.StoredDrafts(ctx)
	if err != nil {
		return nil, err
	}
	d, err := findByPrefix(list, id, "hotline release lists the drafts that wait",
		func(d *history.Draft) string { return d.Statement.ID.String() })
	if fault.IsNotFound(err) {
		if i := slices.IndexFunc(bad, func(d *BadDraft) bool { return strings.HasPrefix(d.ID.String(), id) }); i >= 0 {
			err = bad[i]
		} else if _, st, unsent := s.Conn.Find(ctx, id); unsent == nil {
			err = fault.Say(hotline.CodeDuplicate, "hotline retract "+st.ID.Short()+" takes it back",
				"sent-already", "id", st.ID.Short())
			if st.Header.Kind == hotline.KindDetection || st.Header.From != s.Party() { // The officer means its case.
				err = fault.WithHint(err, "no draft has this id: hotline release lists the drafts that wait")
			}
		} else if hotline.CodeOf(unsent) == hotline.CodeNotFound {
			err = fault.Say(hotline.CodeNotFound, "hotline release lists the drafts that wait", "draft-gone", "id", id[:min(len(id), 12)])
		} else {
			err = unsent // It may have been sent.
		}
	}
	if err != nil {
		return nil, err
	}
	return compose.WholeAct(d, list), nil
}

// Draft finds a draft by a prefix of its id, and checks that this officer can release it.
func (s *Log) Draft(ctx context.Context, id string) (*history.Draft, error) {
	d, err := s.FindDraft(ctx, id)
	if err != nil {
		return nil, err
	}
	if err := s.checkReleasable(d); err != nil {
		return nil, err
	}
	return d, nil
}

// checkReleasable refuses a draft that this officer cannot release.
func (s *Log) checkReleasable(d *history.Draft) error {
	if next := d.Next(); next != s.Self.Key.ID() {
		return fault.Say(hotline.CodeMissingAuthor, "ask that officer to run hotline release", "draft-of",
			"officer", s.Author(codebook.Open(codebook.English), s.Party(), next))
	}
	if d.Expired(s.Time()) {
		return fault.Say(hotline.CodeStale, "hotline withdraw "+d.Statement.ID.Short()+" removes it; then draft it anew",
			"old-draft", "id", d.Statement.ID.Short())
	}
	if d.Body == nil {
		return fault.Say(hotline.CodeUnreadable, "ask an officer whose role reads bodies to run hotline release",
			"unread-draft", "id", d.Statement.ID.Short())
	}
	return nil
}

// DraftsInCase returns what this officer releases by a prefix of a case's id: all its alerts that
// wait, such as one for each victim, or else its only draft, with the lists that follow it. It
// returns nil if nothing waits in the case.
func (s *Log) DraftsInCase(ctx context.Context, id string) (list []*history.Draft, err error) {
	all, err := s.Drafts(ctx)
	if err != nil {
		return nil, err
	}
	waiting := wholeDraftsInCase(all, form.StripPartyPrefix(id))
	if len(waiting) == 0 {
		return nil, nil
	}
	own := slices.DeleteFunc(slices.Clone(waiting), func(d *history.Draft) bool { return d.Next() != s.Self.Key.ID() })
	if len(own) == 0 {
		return nil, s.checkReleasable(waiting[0])
	}

	in := own[0].Statement.Header.Case
	list = slices.DeleteFunc(slices.Clone(own), func(d *history.Draft) bool { return !compose.IsAlertInCase(&d.Statement.Header, in) })
	if len(list) == 0 {
		if err := s.checkCaseMeansDraft(ctx, own); err != nil {
			return nil, err
		}
		list = append(own, compose.ListsReleasedWith(own[0], all)...)
	}
	for _, d := range list {
		if err := s.checkReleasable(d); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// wholeDraftsInCase returns the drafts in the case with a prefix, without those that leave with
// another.
func wholeDraftsInCase(all []history.Draft, prefix string) (list []*history.Draft) {
	isPart := map[hotline.ID]bool{}
	for i := range all {
		d := &all[i]
		if in := d.Statement.Header.Case; in == nil || !strings.HasPrefix(in.ID.String(), prefix) || isPart[d.Statement.ID] {
			continue
		}
		whole := compose.WholeAct(d, all)
		if slices.ContainsFunc(list, func(x *history.Draft) bool { return x.Statement.ID == whole.Statement.ID }) {
			continue
		}
		for _, part := range slices.Concat(whole.Further, compose.ListsReleasedWith(whole, all)) {
			isPart[part.Statement.ID] = true
		}
		list = append(list, whole)
	}
	return slices.DeleteFunc(list, func(d *history.Draft) bool { return isPart[d.Statement.ID] })
}

// checkCaseMeansDraft refuses unless the id of a case can only mean the first of its drafts.
func (s *Log) checkCaseMeansDraft(ctx context.Context, drafts []*history.Draft) error {
	if len(drafts) > 1 {
		ids := seq.Map(drafts, func(d *history.Draft) string { return d.Statement.ID.Short() })
		return fault.Say(hotline.CodeReference, "hotline release ID releases one of them",
			"several-drafts", "list", strings.Join(ids, ", "))
	}

	// A case has the id of its first statement. If that was a draft of ours, the officer may only be
	// repeating its release, which must not sign another statement.
	d := drafts[0].Statement
	if d.Header.Case.Party != s.Party() {
		return nil
	}
	_, first, err := s.Conn.Find(ctx, d.Header.Case.ID.String())
	if hotline.CodeOf(err) == hotline.CodeNotFound {
		return nil
	} else if err != nil || len(first.Header.Authors) < 2 {
		return err
	}
	return fault.Say(hotline.CodeDuplicate, "hotline release "+d.ID.Short()+" releases the draft that waits in its case",
		"sent-already", "id", first.ID.Short())
}

// CheckTurnAgain runs CheckTurn just before the signature. An act asks for the drafts and the case
// at once, and a correction could pass from one to the other between the answers. So the case is
// read outside the act.
func (s *Log) CheckTurnAgain(ctx context.Context, d *history.Draft) error {
	drafts, err := s.Drafts(ctx)
	if err != nil {
		return err
	}
	outside, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	c, err := s.History(outside, *d.Statement.Header.Case)
	if fault.IsSingleStatementError(err) {
		return nil // the check has told the officer that it is incomplete
	} else if err != nil {
		return err
	}
	return compose.CheckTurn(c, d, drafts)
}

// DraftAsksAboutHit reports whether a draft is an ACTUAL inquiry that names every listed source
// address of a hit, and goes only to parties that the hit came from.
func DraftAsksAboutHit(d *history.Draft, h *hotline.Hit) bool {
	q, ok := d.Body.(*hotline.Inquiry)
	from := h.SeenFrom()
	return ok && d.Statement.Header.Status == hotline.Actual && len(from) > 0 &&
		seq.Covers(from, d.Statement.Header.To) && seq.Covers(q.Networks, compose.HostPrefixes(h.From))
}

// FindDraftInquiries returns the draft inquiries about the given hits, by hit key. Such a hit
// stays in triage until its inquiry is released. The draft is found by its content, so no state is
// replicated, and nodes of two versions show the same.
func (s *Log) FindDraftInquiries(ctx context.Context, hits []hotline.Hit) (byHitKey map[string]*history.Draft) {
	byHitKey = map[string]*history.Draft{}
	if !slices.ContainsFunc(hits, func(h hotline.Hit) bool { return len(h.SeenFrom()) > 0 }) {
		return byHitKey
	}
	drafts, err := s.Drafts(ctx)
	s.Warn(err)
	for i := range hits {
		for j := range drafts {
			if DraftAsksAboutHit(&drafts[j], &hits[i]) {
				byHitKey[hits[i].Key] = &drafts[j]
			}
		}
	}
	return byHitKey
}
