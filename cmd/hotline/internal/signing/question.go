package signing

import (
	"context"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// newQuestionCmd returns the command group for questions put to the convention's parties, with ask
// as one of its subcommands.
func newQuestionCmd(a *cli.App, ask *cobra.Command) *cobra.Command {
	show := &cobra.Command{
		Use:   "show ID",
		Short: "Show a question, every position on it with its proof, and the count",
		Long: "The count follows from signed statements alone, and no log holds it. The last position of each party counts that another party logged\n" +
			"before the question closed. Silence is no consent. hotline-audit question makes the same count from exports.",
		Args: cobra.ExactArgs(1), PreRunE: cli.NormalizeAndCheckIDs, ValidArgsFunction: a.NewIDCompleter(cli.NewestIDs),
	}
	disclose := show.Flags().String("disclose", "",
		"write the question, its positions and its tally into this new folder, for hotline-audit")
	yes := show.Flags().Bool("yes", false, "with --disclose: do not ask")
	wholeCase := show.Flags().Bool("case", false, "with --disclose: every text of the question's case, also its evidence")
	show.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		if *wholeCase && *disclose == "" {
			return cli.NewUsageError("--case applies only to --disclose DIR: leave it out")
		}
		_, st, asks, count, err := s.Reader().CountQuestion(ctx, args[0])
		if err != nil {
			return err
		}
		if *wholeCase {
			return viewing.DiscloseCase(ctx, s, st.ID.String(), *disclose, *yes)
		}
		if *disclose != "" {
			return discloseQuestionAndPositions(ctx, s, count, *disclose, *yes)
		}
		view := map[string]any{"header": words.JSONValue(st.Header), "body": words.BodyJSONValue(asks),
			"signatures": s.Profile().SignatureStatus(st), "count": newLabelledCount(count)}
		return s.PrintJSONOrSheet(view, func(p *terminal.Sheet) {
			p.Line(p.Formatter().Fields().AddVoteResult(count, s.Time()).Rows[0].Value, p.Isolate(count.TLP.String()))
			p.Heading = st.Label()
			p.WriteStatement(s.Documents, st, asks)
			p.WriteProof(s.Profile().SignatureStatus(st))
			p.WriteCount(count, s.Time())
			p.WriteMeaning(&st.Header, asks, nil)
		})
	})
	return cli.NewParentCmd("question", "Ask parties for their positions, and count the positions", ask,
		show, newQuestionListCmd(a))
}

// labelledCount is a count in JSON, with the strictest label of its question and positions.
type labelledCount struct {
	*hotline.Count
	Label string `json:"tlp"`
}

func newLabelledCount(n *hotline.Count) labelledCount { return labelledCount{n, n.TLP.String()} }

// discloseQuestionAndPositions writes the decrypted bodies of a question and of the positions on it
// into a new folder, so that an outsider can count the positions again.
func discloseQuestionAndPositions(ctx context.Context, s *cli.Session, n *hotline.Count, dir string, yes bool) error {
	ids := []string{n.Question}
	for _, x := range n.Positions {
		if x.Position != nil {
			ids = append(ids, x.Statement)
		}
	}
	for _, t := range n.Tallies {
		ids = append(ids, t.Statement)
	}
	return viewing.DiscloseStatements(ctx, s, ids, dir, yes,
		"hotline-audit question EXPORT --disclose "+strict.Shell(dir)+" counts them")
}

// maxQuestionsListed limits how many questions are listed.
const maxQuestionsListed = 30

// warnIfListTruncated tells the officer if the list of questions was truncated.
func warnIfListTruncated(ctx context.Context, s *cli.Session) error {
	v, err := s.Connection().List(ctx, &query.Filter{Kinds: []hotline.Kind{hotline.KindQuestion}},
		maxQuestionsListed, 0)
	if err == nil && v.More {
		p := s.NewPrinter(s.Err)
		before := strconv.FormatUint(v.Items[len(v.Items)-1].Index, 10)
		p.Line(p.Say("older", "flag", codebook.Command(p.Book, "hotline inbox --kind question --before "+before)))
	}
	return err
}

func newQuestionListCmd(a *cli.App) *cobra.Command {
	list := &cobra.Command{Use: "list", Short: "List the newest questions with their counts", Args: cobra.NoArgs}
	list.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		questions, err := s.Reader().Questions(ctx, maxQuestionsListed)
		if err != nil {
			return err
		}
		if err := warnIfListTruncated(ctx, s); err != nil {
			return err
		}
		counts := make([]labelledCount, 0, len(questions))
		for i := range questions {
			counts = append(counts, newLabelledCount(questions[i].Count))
		}
		return s.PrintJSONOrSheet(map[string]any{"questions": counts}, func(p *terminal.Sheet) {
			for i := range questions {
				for _, line := range p.QuestionLines(&questions[i]) {
					p.Line(line)
				}
			}
			p.WriteNotice()
		})
	})
	return list
}
