package signing

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
)

// registerFormCompletions registers shell completion for the flags of a form. The choices come from
// the local convention and directories.
func registerFormCompletions(a *cli.App, cmd *cobra.Command, f *form.Form) {
	for _, field := range f.Fields() {
		if IsRequestOutcomeField(field.Name) {
			continue
		}
		a.RegisterFlagCompletion(cmd, field.Name, func(s *officer.Session) (list []cobra.Completion) {
			for _, q := range s.Composer().Choices(f, answersFromFlags(cmd)) {
				for _, c := range q.Choices {
					text := a.ReaderCodebook().Text(c.Text)
					switch {
					case q.Name != field.Name:
					case c.Text == "" || strings.EqualFold(text, c.Answer):
						list = append(list, c.Answer)
					default:
						list = append(list, cobra.CompletionWithDesc(c.Answer, text))
					}
				}
			}
			return list
		})
	}
}

// unacknowledgedIDs returns the statements that wait for an acknowledgement, the most urgent first.
func unacknowledgedIDs(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
	open, err := s.Reader().Waiting(ctx)
	for i := range open {
		d := &open[i]
		list = append(list, cobra.CompletionWithDesc(d.Subject.Short(),
			d.Status.String()+" "+d.Precedence.String()+" "+string(d.Peer)))
	}
	return list, err
}

// subjectCompleter returns the statements, cases or hits that a form can be about.
func subjectCompleter(f *form.Form) func(context.Context, *officer.Session) ([]cobra.Completion, error) {
	return func(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
		if f.Kind == hotline.KindDetection || f.Kind == hotline.KindInquiry {
			hits, _, err := s.Reader().Hits(ctx)
			for i := range hits {
				rules := prose.OneLine(strings.Join(hits[i].Signatures, " | "))
				list = append(list, cobra.CompletionWithDesc(hits[i].Key[:12], rules))
			}
			return list, err
		}
		subjects, err := s.Reader().Subjects(ctx, f)
		for i := range subjects {
			list = append(list, cobra.CompletionWithDesc(subjects[i].ID.Short(),
				subjects[i].Kind.String()+" "+string(subjects[i].From)))
		}
		return list, err
	}
}

// draftIDs returns the drafts that this officer can release.
func draftIDs(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
	drafts, err := s.Reader().Drafts(ctx)
	for i := range drafts {
		if d := &drafts[i]; d.Next() == s.Self.Key.ID() {
			list = append(list, cobra.CompletionWithDesc(d.Statement.ID.Short(), d.Statement.Header.Kind.String()))
		}
	}
	return list, err
}
