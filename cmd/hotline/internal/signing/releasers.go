package signing

import (
	"context"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
)

// dropSuspendedReleasers takes suspended officers, whom the directory still lists, out of a choice
// among releasers. If the group cannot be asked, they stay: it refuses a draft that names one.
func dropSuspendedReleasers(ctx context.Context, s *cli.Session, q *officer.Question) {
	if q.Name != schema.Releaser || len(q.Choices) < 2 {
		return
	}
	report, err := s.Client.Ready(ctx)
	if err != nil {
		return
	}
	for _, f := range report.Findings {
		if f.Code == ready.KeySuspended {
			named := func(name string) bool { return slices.Contains(f.About, name) }
			q.Choices = slices.DeleteFunc(slices.Clone(q.Choices), func(c officer.Choice) bool { return named(c.Answer) })
			q.Usual = slices.DeleteFunc(slices.Clone(q.Usual), named)
		}
	}
}
