package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
)

// completionTime is the timeout of a shell completion. It is short because the shell blocks on it.
const completionTime = 2 * time.Second

// RegisterFlagCompletion registers shell completion for one flag, with choices from the local
// documents. If there are none, the flag completes as it does in other commands.
func (a *App) RegisterFlagCompletion(cmd *cobra.Command, flag string,
	choices func(*officer.Session) []cobra.Completion) {
	a.completeFlag(cmd, flag, func(a *App, cmd *cobra.Command) (list []cobra.Completion) {
		if s, err := officer.Local(a.Home, a.Clock); err == nil {
			list = choices(s)
		}
		if usual := choicesOfFlag(cmd, flag); len(list) == 0 && usual != nil {
			return usual(a, cmd)
		}
		return list
	})
}

// AddCompletions has the shell complete the flags and arguments in choices.go, for cmd and all
// commands below it. It leaves those that have a completion of their own.
func (a *App) AddCompletions(cmd *cobra.Command) {
	add := func(f *pflag.Flag) {
		_, has := cmd.GetFlagCompletionFunc(f.Name)
		if list := choicesOfFlag(cmd, f.Name); !has && list != nil && f.NoOptDefVal == "" {
			a.completeFlag(cmd, f.Name, list)
		}
	}
	cmd.Flags().VisitAll(add)
	cmd.PersistentFlags().VisitAll(add)
	if list := argumentChoices[verbOf(cmd)]; list != nil && cmd.ValidArgsFunction == nil {
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) > 0 && !strings.Contains(cmd.Use, "...") {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			unused := slices.DeleteFunc(list(a, cmd), func(word string) bool { return slices.Contains(args, word) })
			return plainCompletions("", unused), cobra.ShellCompDirectiveNoFileComp
		}
	}
	for _, child := range cmd.Commands() {
		a.AddCompletions(child)
	}
}

func (a *App) completeFlag(cmd *cobra.Command, flag string, list choices) {
	err := cmd.RegisterFlagCompletionFunc(flag,
		func(cmd *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			before := typed[:strings.LastIndex(typed, ",")+1] // the earlier words of a list
			return plainCompletions(before, list(a, cmd)), cobra.ShellCompDirectiveNoFileComp
		})
	if err != nil {
		panic(err) // the flag is misspelt, or has two completions
	}
}

// plainCompletions puts prefix before each completion, and leaves out those with a character that
// means something to a shell. Some texts come from other parties or from sensors, and we do not
// rely on each shell's script to quote them.
func plainCompletions(prefix string, list []cobra.Completion) (plain []cobra.Completion) {
	const harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+,-./:=_"
	for _, c := range list {
		word, description, _ := strings.Cut(prefix+c, "\t")
		if strings.Trim(word, harmless) != "" {
			continue
		}
		description = strings.Map(func(r rune) rune {
			if strings.ContainsRune("$`\\<>", r) {
				return ' '
			}
			return r
		}, prose.OneLine(description))
		plain = append(plain, strings.TrimSuffix(cobra.CompletionWithDesc(word, description), "\t"))
	}
	return plain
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
		return plainCompletions("", list), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
	}
}

// NewestIDs offers the short ids of the newest statements as shell completions.
func NewestIDs(ctx context.Context, s *officer.Session) (list []cobra.Completion, err error) {
	v, err := s.Connection().List(ctx, new(query.Filter), MaxMenuItems, 0)
	if err != nil {
		return nil, err
	}
	for i := range v.Items {
		list = append(list, cobra.CompletionWithDesc(v.Items[i].ID.Short(),
			v.Items[i].Kind.String()+" "+string(v.Items[i].From)))
	}
	return list, nil
}
