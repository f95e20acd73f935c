package main

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// completionTime is the timeout of a shell completion. It is short because the shell blocks on it.
const completionTime = 2 * time.Second

// registerFormCompletions registers shell completion for the flags of a form. The choices come from
// the local convention and directories.
func (a *app) registerFormCompletions(cmd *cobra.Command, f *officer.Form) {
	for _, field := range f.Fields() {
		a.registerFlagCompletion(cmd, field.Name, func(s *officer.Session) (list []cobra.Completion) {
			for _, q := range s.Composer().Choices(f, answersFromFlags(cmd)) {
				for _, c := range q.Choices {
					text := a.readerCodebook().Text(c.Text)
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

// registerFlagCompletion registers shell completion for one flag, with choices from the local
// documents.
func (a *app) registerFlagCompletion(cmd *cobra.Command, flag string,
	choices func(*officer.Session) []cobra.Completion) {
	err := cmd.RegisterFlagCompletionFunc(flag,
		func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			s, err := officer.Local(a.home, a.now)
			if err != nil {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return choices(s), cobra.ShellCompDirectiveNoFileComp
		})
	if err != nil {
		panic(err) // the flag is misspelt, or has two completions
	}
}

// partyCompletions returns the codes of all parties.
func partyCompletions(s *officer.Session) []cobra.Completion {
	return hotline.Strings(s.Documents.Parties())
}

// newIDCompleter returns a function that completes the first argument of a command with ids from
// the group. It asks for no passphrase: while the key is locked there is no completion.
func (a *app) newIDCompleter(ids func(context.Context,
	*officer.Session) ([]cobra.Completion, error)) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		ctx, cancel := context.WithTimeout(context.Background(), completionTime)
		defer cancel()
		s, err := officer.Open(ctx,
			officer.Options{Home: a.home, Known: true, Keep: func([]byte) error { return nil }, Now: a.now})
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		defer s.Close()
		list, err := ids(ctx, s)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return list, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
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
func subjectCompleter(f *officer.Form) func(context.Context, *officer.Session) ([]cobra.Completion, error) {
	return func(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
		if f.Kind == hotline.KindDetection || f.Kind == hotline.KindInquiry {
			hits, _, err := s.Reader().Hits(ctx)
			for i := range hits {
				rules := view.OneLine(strings.Join(hits[i].Signatures, " | "))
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

// newestIDs offers the short ids of the newest statements as shell completions.
func newestIDs(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
	v, err := s.Connection().List(ctx, new(officer.Filter), maxMenuItems, 0)
	if err != nil {
		return nil, err
	}
	for i := range v.Items {
		list = append(list, cobra.CompletionWithDesc(v.Items[i].ID.Short(),
			v.Items[i].Kind.String()+" "+string(v.Items[i].From)))
	}
	return list, nil
}
