package signing

import (
	"context"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/guide"
)

// describeReleasers takes suspended officers, whom the directory still lists, out of a choice among
// releasers, and says who is on call. Order and default stay, because scripts answer by them.
func describeReleasers(ctx context.Context, s *cli.Session, q *guide.Question) {
	if q.Name != schema.Releaser || len(q.Choices) < 2 {
		return
	}
	s.Client.Expect(ctx, &desk.Request{Ladder: &desk.LadderRequest{}})
	// If the group cannot be asked, suspended officers stay: it refuses a draft that names one.
	if report, err := s.Client.Ready(ctx); err == nil {
		officer.SuspendedIn(report.Findings).DropFrom(q)
	}
	ladder, _ := s.Connection().Ladder(ctx) // Not every role may read it.
	for n := range q.Choices {
		c := &q.Choices[n]
		if len(rota.OnCallAmong([]string{c.Answer}, ladder, s.Time())) > 0 {
			c.Words = s.ReaderCodebook().Text("terminal.on-call", "officer", c.Answer)
		}
	}
}
