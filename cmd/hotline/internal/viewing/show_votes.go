package viewing

import (
	"context"
	"fmt"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
)

// fetchVotes returns the count of a question, or nil for any other statement. If the count fails,
// it prints a warning.
func fetchVotes(ctx context.Context, s *cli.Session, st *hotline.Statement) *hotline.Count {
	if st.Header.Kind != hotline.KindQuestion {
		return nil
	}
	_, _, _, votes, err := s.Reader().CountQuestion(ctx, st.ID.String())
	if err != nil {
		fmt.Fprintf(s.Err, "hotline: the positions were not counted: %s\n", officer.Explain(err).Text)
	}
	return votes
}

// writeVotes prints the count and the verdict of a question. votes may be nil.
func writeVotes(p *terminal.Sheet, votes *hotline.Count) {
	if votes != nil {
		p.Line()
		p.WriteRows(p.Formatter().Fields().AddVoteResult(votes, votes.Basis.Until).Rows...)
	}
}
