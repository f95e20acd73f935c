package viewing

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/fault"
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
		fmt.Fprintf(s.Err, "hotline: the positions were not counted: %s\n", fault.Explain(err).Text)
	}
	return votes
}

// writeVotes prints the verdict, the bar and the count of a question. votes may be nil.
func writeVotes(p *terminal.Sheet, votes *hotline.Count) {
	if votes == nil {
		return
	}
	rows := p.Formatter().Fields().AddVoteResult(votes, votes.Basis.Until).Rows
	p.Line()
	p.Line(rows[0].Value)
	if b := casefile.NewVoteBar(votes, votes.Basis.Until); b != nil {
		cells := strings.Repeat("#", b.For) + strings.Repeat(".", b.None) + strings.Repeat("x", b.Other)
		mark := min(b.Needed, len(cells))
		p.Line("", "["+cells[:mark]+"|"+cells[mark:]+"]")
		p.Line("", "#", p.Text("console.vote-for", "count", strconv.Itoa(b.For)))
		p.Line("", ".", p.Text("console.vote-none", "count", strconv.Itoa(b.None)))
		p.Line("", "x", p.Text("console.vote-other", "count", strconv.Itoa(b.Other)))
		p.Line("", "|", p.Text("console.vote-needed", "count", strconv.Itoa(b.Needed)))
	}
	p.WriteRows(rows[1:]...)
}
