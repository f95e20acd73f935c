package signing

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

func newWithdrawCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "withdraw ID",
		Short: "Take a draft back before it is released, as one of its two officers",
		Long: "Takes a draft that waits for its second officer out of the group: the draft is not sent. The officers on watch see it.\n" +
			"The duty to alert goes on. If the group will send the assessment by itself, the command shows when, and its words.\n" +
			"A request's list of sources is withdrawn with it. A statement that was sent is taken back with hotline retract.",
		Args:    cobra.ExactArgs(1),
		PreRunE: cli.NormalizeAndCheckIDs,
	}
	cmd.ValidArgsFunction = a.NewIDCompleter(draftIDs)
	allStates := cmd.Flags().Bool("all-states", false, "withdraw all requests and lists that hotline inquire --by-state drafted with this one")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		if *allStates {
			return withdrawAllStates(ctx, s, args[0])
		}
		drafts, err := s.Reader().Drafts(ctx)
		if err != nil {
			return err
		}
		id, err := s.Signer().WithdrawDraft(ctx, args[0])
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(map[string]string{"withdrawn": id.String()}, func(p *terminal.Sheet) {
			i := slices.IndexFunc(drafts, func(d history.Draft) bool { return d.Statement.ID == id })
			if i < 0 || drafts[i].Statement.Header.Kind != hotline.KindAlert {
				p.Line(p.Say("draft-withdrawn", "id", id.Short()))
				return
			}
			writeWithdrawnWarning(ctx, s, p, &drafts[i])
		})
	})
	return cmd
}

func withdrawAllStates(ctx context.Context, s *cli.Session, id string) error {
	ids, failed := flood.Withdraw(ctx, s.Session, id)
	if len(ids) == 0 {
		return failed
	}
	return cmp.Or(failed, s.PrintJSONOrSheet(map[string]any{"drafts": words.JSONValue(ids)}, func(p *terminal.Sheet) {
		for _, id := range ids {
			p.Line(p.Say("draft-withdrawn", "id", id.Short()))
		}
	}))
}

// writeWithdrawnWarning says that a warning's draft is withdrawn, and what has been sent or will be
// sent all the same.
func writeWithdrawnWarning(ctx context.Context, s *cli.Session, p *terminal.Sheet, d *history.Draft) {
	overtaken := s.Composer().ReviewDraft(ctx, p.Formatter(), d).Texts("overtaken")
	c, err := s.Reader().Case(ctx, new(cases.Index), *d.Statement.Header.Case, 0)
	if err == nil && overtaken == nil && c.Unwarned == nil {
		p.Line(p.Say("draft-withdrawn", "id", d.Statement.ID.Short()))
		return
	}
	p.Line(p.Say("draft-withdrawn-late", "id", d.Statement.ID.Short()))
	if overtaken != nil {
		cli.WriteWrappedText(p, overtaken...)
		return
	}
	cli.WriteWrappedText(p, p.Text("console.assessment-stays"))
	if err != nil {
		if s.Profile().SendsAutomaticAlerts() {
			cli.WriteWrappedText(p, p.Text("write.readers-automatic-undated", "parties",
				p.Formatter().PartyNames(d.Statement.Header.To)))
		}
		return
	}
	for _, n := range officer.UnwarnedNotices(ctx, s.Reader(), p.Formatter(), c) {
		cli.WriteWrappedText(p, n.Text)
		p.WriteRows(n.Leaves...)
	}
}
