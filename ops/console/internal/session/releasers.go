package session

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/suspended"
)

// Suspended returns our suspended officers, as of the cached status.
func (i *Session) Suspended() suspended.Officers { return suspended.In(i.CurrentStatus().Findings) }

// Releasers returns the colleagues who can release this officer's drafts.
func (i *Session) Releasers() []string {
	return slices.DeleteFunc(i.OfficersWith(hotline.Releaser), func(name string) bool { return name == i.Self.Name })
}

// ProposedReleaser returns the first of these who can release: the one who has released a statement
// and so knows its case, the one on duty, and the only one. about may be nil, and the result "".
func (i *Session) ProposedReleaser(about *hotline.Statement) string {
	able := i.Releasers()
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
	if len(able) == 1 {
		return able[0]
	}
	return ""
}

// GuideTo returns the questions of a form, with the releasers who can sign now.
func (i *Session) GuideTo(ctx context.Context, f *officer.Form, about string, a officer.Answers) (*officer.Guide, error) {
	g, err := i.Composer().Guide(ctx, f, about, a)
	if err != nil {
		return nil, err
	}
	for n := range g.Questions {
		if q := &g.Questions[n]; q.Name == schema.Releaser {
			i.Suspended().DropFrom(q)
			if name := i.ProposedReleaser(g.Subject); q.Must && slices.Contains(q.Choices, officer.Choice{Answer: name}) {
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
