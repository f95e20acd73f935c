package session

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// Suspended returns our suspended officers, as of the cached status.
func (i *Session) Suspended() officer.Suspended {
	return officer.SuspendedIn(i.CurrentStatus().Findings)
}

// Releasers returns the colleagues who can release this officer's drafts, those on call first.
func (i *Session) Releasers() []string {
	able := rota.Without(i.OfficersWith(hotline.Releaser), i.Self.Name)
	onCall := i.onCallAmong(able)
	return append(onCall, rota.Without(able, onCall...)...)
}

// onCallAmong returns those of the officers who have a planned watch now, by the cached ladder.
func (i *Session) onCallAmong(officers []string) []string {
	p := i.CurrentStatus()
	return rota.OnCallAmong(officers, p.Ladder, i.Time()+p.Drift)
}

// ProposedReleaser returns the releaser to suggest for a draft, or "" if there is no clear choice.
// If any releasers are on call, it chooses among them. It prefers the one who signed the statement
// about, and so knows the case, and then the one on duty. about may be nil.
func (i *Session) ProposedReleaser(about *hotline.Statement) string {
	able := i.Releasers()
	onCall := i.onCallAmong(able)
	if len(onCall) > 0 {
		able = onCall
	}
	if about != nil {
		authors := about.Header.Authors
		if name := i.Profile().OfficerName(i.Party(), authors[len(authors)-1]); slices.Contains(able, name) {
			return name
		}
	}
	for _, post := range i.KnownStatus().Posts {
		if post.Role == hotline.Releaser && slices.Contains(able, post.Officer) {
			return post.Officer
		}
	}
	if len(able) == 1 || len(onCall) > 0 {
		return able[0]
	}
	return ""
}

// ArrangeReleasers drops the suspended officers from a question for the releaser, and puts those on
// call first. It leaves other questions as they are.
func (i *Session) ArrangeReleasers(q *guide.Question) {
	if q.Name != schema.Releaser {
		return
	}
	i.Suspended().DropFrom(q)
	onCall := i.onCallAmong(i.Releasers())
	var first, others []form.Choice
	for _, c := range q.Choices {
		if slices.Contains(onCall, c.Answer) {
			first = append(first, c)
		} else {
			others = append(others, c)
		}
	}
	q.Choices = append(first, others...)
}

// GuideTo returns the questions of a form, with the releasers who can sign now.
func (i *Session) GuideTo(ctx context.Context, f *form.Form, about string, a form.Answers) (*guide.Guide, error) {
	g, err := i.Composer().Guide(ctx, f, about, a)
	if err != nil {
		return nil, err
	}
	for n := range g.Questions {
		if q := &g.Questions[n]; q.Name == schema.Releaser {
			i.ArrangeReleasers(q)
			if name := i.ProposedReleaser(g.Subject); q.Must && slices.Contains(q.Choices, form.Choice{Answer: name}) {
				q.Usual = []string{name}
			}
		}
	}
	return g, nil
}

// IsOnlyReleaser reports whether a colleague must write a report, because it needs two officers and
// no one but this officer can release it.
func (i *Session) IsOnlyReleaser(k hotline.Kind, status hotline.Status) bool {
	reports := []hotline.Kind{hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal}
	if status != hotline.Actual || !slices.Contains(reports, k) || !i.Self.Has(hotline.Releaser) {
		return false
	}
	return len(i.Releasers()) == 0
}

// OfficersWith returns the names of our officers who have a role now.
func (i *Session) OfficersWith(role hotline.Role) (names []string) {
	for _, o := range i.Directory().Officers {
		if o.Has(role) && o.InForce(i.Time()) && !i.Suspended().Has(o.Name) {
			names = append(names, o.Name)
		}
	}
	return names
}
