package main

import (
	"context"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// newQuestionCmd returns the commands for questions to the convention, with ask among them.
func newQuestionCmd(a *app, ask *cobra.Command) *cobra.Command {
	show := &cobra.Command{
		Use:   "show ID",
		Short: "Show a question, every position on it with its proof, and the count",
		Long: "The count follows from signed statements alone, and no log holds it. The last position of each party counts that another party logged\n" +
			"before the question closed. Silence is no consent. hotline-audit question makes the same count from exports.",
		Args: cobra.ExactArgs(1), PreRunE: checkIDs, ValidArgsFunction: a.completeID(a.newestIDs),
	}
	show.RunE = a.withSession(func(ctx context.Context, s *session, args []string) error {
		_, st, asks, count, err := s.Reader().CountQuestion(ctx, args[0])
		if err != nil {
			return err
		}
		view := map[string]any{"header": view.Plain(st.Header), "body": view.PlainBody(asks),
			"signatures": s.Profile().Proof(st), "count": count}
		return s.show(view, func(w io.Writer) {
			p := s.newPrinter(w)
			p.WriteStatement(s.Documents, st, asks)
			p.WriteProof(s.Profile().Proof(st))
			p.WriteCount(count, s.Time())
			p.WriteMeaning(&st.Header, asks, nil)
		})
	})
	return newGroupCmd("question", "Ask parties for their positions, and count the positions", ask,
		show, newQuestionListCmd(a))
}

// maxQuestionsListed limits how many questions are listed.
const maxQuestionsListed = 30

// noteOlderQuestions tells the officer if the list of questions was truncated.
func (s *session) noteOlderQuestions(ctx context.Context) error {
	v, err := s.Connection().List(ctx, &officer.Filter{Kinds: []hotline.Kind{hotline.KindQuestion}}, maxQuestionsListed, 0)
	if err == nil && v.More {
		p := s.newPrinter(s.err)
		before := strconv.FormatUint(v.Items[len(v.Items)-1].Index, 10)
		p.Line(p.Say("older", "flag", "hotline inbox --kind question --before "+before))
	}
	return err
}

func newQuestionListCmd(a *app) *cobra.Command {
	list := &cobra.Command{Use: "list", Short: "List the newest questions with their counts", Args: cobra.NoArgs}
	list.RunE = a.withSession(func(ctx context.Context, s *session, _ []string) error {
		questions, err := s.Reader().Questions(ctx, maxQuestionsListed)
		if err != nil {
			return err
		}
		if err := s.noteOlderQuestions(ctx); err != nil {
			return err
		}
		counts := make([]*hotline.Count, 0, len(questions))
		for i := range questions {
			counts = append(counts, questions[i].Count)
		}
		return s.show(map[string]any{"questions": counts}, func(w io.Writer) {
			p := s.newPrinter(w)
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
