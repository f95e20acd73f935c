package signing

import (
	"context"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/suspended"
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
	suspended.In(report.Findings).DropFrom(q)
}
