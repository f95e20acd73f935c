package signing

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
)

// newConfirmCmd returns the command that tells a party whether the traffic has ended.
func newConfirmCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "confirm WARNING|INQUIRY --traffic ended|continues",
		Short: "Tell the party that warned you, or replied to your inquiry, whether the traffic has ended",
		Long: "An auditor counts your confirmation beside the outcomes that the party stated. Both are claims.\n" +
			"You may confirm again; the newest answer counts.\n\n" +
			"You can name an inquiry only after its reply. Before that, name the warning. If there is no warning, run:\n\n" +
			"    hotline send information --to PARTY --case INQUIRY --traffic continues\n\n" +
			"Before a reply, your answer goes as a fixed phrase, which both desks understand and no auditor can read.",
		Args: cobra.ExactArgs(1), PreRunE: cli.NormalizeAndCheckIDs,
	}
	cmd.ValidArgsFunction = a.NewIDCompleter(cli.NewestIDs)
	a.AddAllowFlag(cmd)
	flags := cmd.Flags()
	flags.String(schema.Traffic, "", "what you see now: ended or continues")
	flags.String(schema.To, "", "the party to tell, if the case has several")
	flags.StringSlice(schema.StillSeen, nil, "address that the party has taken back and that you still see, or none; "+
		"default: those that you dispute already")
	flags.String(schema.Text, "", "your words; default: the confirmation as a sentence")
	flags.String(schema.Language, "", "language of the text, as en or fr-CA")
	flags.String(schema.Precedence, "", "FLASH, IMMEDIATE, PRIORITY or ROUTINE; default: PRIORITY, "+
		"or that of a more urgent inquiry or warning if the traffic continues")
	flags.String(schema.TLP, "", "RED, AMBER+STRICT, AMBER, GREEN or CLEAR; default: AMBER, or the stricter label of the case")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		given := answersFromFlags(cmd)
		if given.Text(schema.Traffic) == "" {
			return cli.NewUsageError("give --traffic ended or --traffic continues")
		}
		return a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
			if err := askWhatIsStillSeen(ctx, s, args[0], given); err != nil {
				return err
			}
			return SendForm(ctx, s, form.Of(hotline.KindInformation), args[0], given)
		})(cmd, args)
	}
	return cmd
}

// askWhatIsStillSeen asks an officer who says that the traffic continues about the addresses that
// the other party has taken back, and adds the answer.
func askWhatIsStillSeen(ctx context.Context, s *cli.Session, subjectID string, given form.Answers) error {
	if !s.IsInteractive() || given[schema.StillSeen] != nil ||
		!strings.EqualFold(given.Text(schema.Traffic), hotline.TrafficContinues.String()) {
		return nil
	}
	g, err := s.Composer().GuideToWord(ctx, subjectID, given)
	if err != nil {
		return err
	}
	for _, q := range g.Questions {
		if q.Name == schema.StillSeen {
			seen, err := promptQuestion(s, s.NewPrinter(s.Err), &q)
			given[q.Name] = append(seen, "") // an empty answer is an answer too
			return err
		}
	}
	return nil
}

// IsRequestOutcomeField reports whether a form field, such as "outcome-stop", holds the result of
// one request of an inquiry.
func IsRequestOutcomeField(name string) bool { return strings.HasPrefix(name, "outcome-") }
