package officer

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// BadDraft is the error for a draft that fails verification on this machine. Other drafts are not
// affected.
type BadDraft struct {
	ID hotline.ID
	*Failure
}

func (d *BadDraft) Unwrap() error { return d.Failure }

// Drafts returns the drafts that wait for a signature and can still be released.
func (s *Reader) Drafts(ctx context.Context) ([]view.Draft, error) {
	list, _, err := s.StoredDrafts(ctx)
	return slices.DeleteFunc(list, func(d view.Draft) bool { return d.Expired(s.Time()) }), err
}

// StoredDrafts returns the drafts that the group holds, expired ones too. Their signatures are
// verified, and each body is the one that its header commits to. The drafts that fail these checks
// are in bad.
func (s *Reader) StoredDrafts(ctx context.Context) (list []view.Draft, bad []*BadDraft, err error) {
	err = s.conn.client.Stream(ctx, &desk.Request{Drafts: &desk.DraftsRequest{}}, func(r *desk.Reply) error {
		if r.Draft == nil || len(list)+len(bad) >= hotline.MaxDrafts {
			return badAnswer("no draft")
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
func (s *Reader) openDraft(v *desk.DraftView) (*view.Draft, error) {
	st, err := hotline.Parse(v.Raw)
	if err != nil {
		return nil, err
	}
	if err := s.Verify(st); err != nil {
		return nil, err
	}
	body, err := view.OpenBody(st, v.Body, v.Blind)
	return &view.Draft{Statement: st, Since: v.Since, Body: body}, err
}

// badDraftFailure returns the failure of a draft that does not verify.
func badDraftFailure(id hotline.ID, cause error) *Failure {
	code := hotline.CodeOf(cause)
	return Explain(Say(code, "tell a technician; hotline withdraw "+id.Short()+" removes it",
		"bad-draft", "id", id.Short(), "cause", codebook.Key("refusal."+string(code))))
}

// findDraft finds a waiting draft by a prefix of its id, and returns it with its copies for further
// addressees. A draft that was already released gives the code duplicate; one that does not verify
// gives a BadDraft.
func (s *Reader) findDraft(ctx context.Context, id string) (*view.Draft, error) {
	list, bad, err := s.StoredDrafts(ctx)
	if err != nil {
		return nil, err
	}
	d, err := findByPrefix(list, id, "hotline release lists the drafts that wait",
		func(d *view.Draft) string { return d.Statement.ID.String() })
	if isNotFound(err) {
		if i := slices.IndexFunc(bad, func(d *BadDraft) bool { return strings.HasPrefix(d.ID.String(), id) }); i >= 0 {
			err = bad[i]
		} else if _, st, unsent := s.conn.Find(ctx, id); unsent == nil {
			err = Say(hotline.CodeDuplicate, "hotline retract "+st.ID.Short()+" takes it back",
				"sent-already", "id", st.ID.Short())
		}
	}
	if err != nil {
		return nil, err
	}
	return wholeDraft(d, list), nil
}

// wholeDraft returns the act of which d is a part, with its further parts among all.
func wholeDraft(d *view.Draft, all []view.Draft) *view.Draft {
	whole := *d
	if i := slices.IndexFunc(all, func(x view.Draft) bool { return belongsToCorrection(&x, d) }); i >= 0 {
		whole = all[i] // a correction is released or withdrawn as a whole
	}
	whole.Further = nil
	attachFurtherCopies(&whole, all)
	return &whole
}

// Draft finds a draft by a prefix of its id, and checks that this officer can release it.
func (s *Reader) Draft(ctx context.Context, id string) (*view.Draft, error) {
	d, err := s.findDraft(ctx, id)
	if err != nil {
		return nil, err
	}
	if next := d.Next(); next != s.Self.Key.ID() {
		return nil, Say(hotline.CodeMissingAuthor, "ask that officer to run hotline release", "draft-of",
			"officer", s.Author(codebook.Open(codebook.English), s.Party(), next))
	}
	if d.Expired(s.Time()) {
		return nil, Say(hotline.CodeStale, "hotline withdraw "+d.Statement.ID.Short()+" removes it; then draft it anew",
			"old-draft", "id", d.Statement.ID.Short())
	}
	if d.Body == nil {
		return nil, Say(hotline.CodeUnreadable, "ask an officer whose role reads bodies to run hotline release",
			"unread-draft", "id", d.Statement.ID.Short())
	}
	return d, nil
}
