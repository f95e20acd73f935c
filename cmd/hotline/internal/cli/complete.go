package cli

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// completionTime is the timeout of a shell completion. It is short because the shell blocks on it.
const completionTime = 2 * time.Second

// RegisterFlagCompletion registers shell completion for one flag, with choices from the local
// documents.
func (a *App) RegisterFlagCompletion(cmd *cobra.Command, flag string,
	choices func(*officer.Session) []cobra.Completion) {
	err := cmd.RegisterFlagCompletionFunc(flag,
		func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			s, err := officer.Local(a.Home, a.Clock)
			if err != nil {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return choices(s), cobra.ShellCompDirectiveNoFileComp
		})
	if err != nil {
		panic(err) // the flag is misspelt, or has two completions
	}
}

// PartyCompletions returns the codes of all parties.
func PartyCompletions(s *officer.Session) []cobra.Completion {
	return hotline.Strings(s.Documents.Parties())
}

// NewIDCompleter returns a function that completes the first argument of a command with ids from
// the group. It asks for no passphrase: while the key is locked there is no completion.
func (a *App) NewIDCompleter(ids func(context.Context,
	*officer.Session) ([]cobra.Completion, error)) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		ctx, cancel := context.WithTimeout(context.Background(), completionTime)
		defer cancel()
		s, err := officer.Open(ctx,
			officer.Options{Home: a.Home, Known: true, Keep: func([]byte) error { return nil }, Now: a.Clock})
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

// NewestIDs offers the short ids of the newest statements as shell completions.
func NewestIDs(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
	v, err := s.Connection().List(ctx, new(officer.Filter), MaxMenuItems, 0)
	if err != nil {
		return nil, err
	}
	for i := range v.Items {
		list = append(list, cobra.CompletionWithDesc(v.Items[i].ID.Short(),
			v.Items[i].Kind.String()+" "+string(v.Items[i].From)))
	}
	return list, nil
}
