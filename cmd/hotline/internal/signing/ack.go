package signing

import (
	"cmp"
	"context"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// newAckCmd returns the command with which an officer signs that they have seen a statement.
func newAckCmd(a *cli.App) *cobra.Command {
	var note hotline.Note
	var seat, from string
	var seats hotline.Seats
	var wholeCase bool
	cmd := &cobra.Command{
		Use:   "ack [ID]",
		Short: "Acknowledge a received statement: a person, you, has it",
		Long: "An acknowledgement says that you have the statement. It never means agreement or admission.\n\n" +
			"Without ID the most urgent statement that waits is shown, and you are asked whether to acknowledge it.\n\n" +
			"With --from you read all waiting statements of one party, each different content once, and are asked whether to\n" +
			"acknowledge them together. Only the statements shown are acknowledged. --case does the same for all that waits in\n" +
			"the case of ID, from any party, in the order of the conversation.\n\n" +
			"After a report that says \"ended\", the victim gets the commands that say \"It has ended\" and \"It goes on\".",
		Args: cobra.MaximumNArgs(1),
	}
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if seats = hotline.SeatsByName(seat); seat != "" && seats == 0 {
			return cli.NewUsageError("--seat: %q is no seat: choose diplomatic, technical or both", seat)
		}
		if cmd.Flags().Changed("from") {
			if from = strict.Party(from); !hotline.Party(from).Valid() {
				return cli.NewUsageError("--from: %q is no party code", from)
			}
			if len(args) > 0 || seat != "" {
				return cli.NewUsageError("--from takes no ID and no --seat: it shows all that waits for your seats")
			}
		}
		if wholeCase && (len(args) == 0 || seat != "") {
			return cli.NewUsageError("--case takes the ID of any statement of the case, and no --seat")
		}
		return cli.NormalizeAndCheckIDs(cmd, args)
	}
	cmd.Flags().StringVar(&note.Text, "note", "", "words to the sender")
	cmd.Flags().StringVar(&note.Language, "language", "", "language of the note, as en or fr-CA")
	cmd.Flags().StringVar(&seat, "seat", "",
		"seat for which you answer: diplomatic, technical or both; default: yours, where it is addressed")
	cmd.Flags().StringVar(&from, "from", "", "review and acknowledge all waiting statements of this party")
	cmd.Flags().BoolVar(&wholeCase, "case", false, "review and acknowledge all waiting statements in the case of ID")
	a.AddAllowFlag(cmd)
	cmd.ValidArgsFunction = a.NewIDCompleter(unacknowledgedIDs)
	needs := func(args []string) query.Needs {
		return query.Needs{Status: true, Attention: len(args) == 0 || wholeCase, Statements: args}
	}
	cmd.RunE = a.WithAct(needs, func(ctx context.Context, s *cli.Session, args []string) error {
		if wholeCase {
			return acknowledgeCase(ctx, s, args[0], &note)
		}
		if len(args) == 1 {
			return acknowledge(ctx, s, args[0], &note, seats, false)
		}
		if from != "" {
			return acknowledgeAll(ctx, s, hotline.Party(from), &note)
		}
		v, err := s.Reader().StatusWithAllDuties(ctx)
		if err != nil {
			return err
		}
		open, _ := words.WaitingRows(v)
		if len(open) == 0 {
			return fault.Refuse(hotline.CodeNotOwed, "hotline status lists what else needs a person",
				"no statement waits for an acknowledgement")
		}
		return acknowledge(ctx, s, open[0].Duty.Subject.String(), &note, seats, true)
	})
	return cmd
}

// acknowledgeAll shows the waiting statements of a party, and acknowledges them if the officer
// agrees.
func acknowledgeAll(ctx context.Context, s *cli.Session, from hotline.Party, note *hotline.Note) error {
	r, err := s.Composer().PrepareBulkAck(ctx, from, note)
	if err != nil {
		return err
	}
	return confirmReview(ctx, s, r)
}

// acknowledgeCase is like acknowledgeAll for the case of a statement.
func acknowledgeCase(ctx context.Context, s *cli.Session, statement string, note *hotline.Note) error {
	_, in, err := s.Reader().FindCase(ctx, statement)
	if err != nil {
		return err
	}
	r, err := s.Composer().PrepareCaseAck(ctx, *in, note)
	if err != nil {
		return err
	}
	return confirmReview(ctx, s, r)
}

func confirmReview(ctx context.Context, s *cli.Session, r *officer.BulkAck) error {
	p := s.NewPrinter(s.Err)
	confirm := func(_ *officer.Act, shown *review.Review) error {
		p.WriteBulkAck(s.DescribeBulkAck(*p.Formatter(), r))
		writeCautions(p, shown)
		return s.PromptForYes(p.Say("review-confirm") + " ")
	}
	prepare := func() (*officer.Act, error) { return r.Act, nil }
	tried, _, err := consent{prepare: prepare, confirm: confirm, alwaysAsks: true}.sign(ctx, s)
	if tried == nil {
		return err
	}

	ids := r.Acknowledged
	if err != nil {
		p.Line(formatAcknowledgedCount(s, r, ids))
		return err
	}
	result := map[string]any{"from": prose.JoinParties(r.Senders()), "statements": words.JSONValue(ids)}
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		p.Line(formatAcknowledgedCount(s, r, ids))
		p.WriteEndQuestions(r.EndsToConfirm(ctx))
	})
}

func formatAcknowledgedCount(s *cli.Session, r *officer.BulkAck, ids []hotline.ID) string {
	return s.ReaderCodebook().Say("review-done", "party", prose.JoinParties(r.Senders()), "count", strconv.Itoa(len(ids)))
}

// acknowledge signs and sends the acknowledgement of a statement, and prints which statement that
// was. If confirmFirst is set, it first shows the statement and asks the officer to confirm.
func acknowledge(ctx context.Context, s *cli.Session, id string, note *hotline.Note, seats hotline.Seats,
	confirmFirst bool) error {
	v, st, body, err := s.Log().ReadNamed(ctx, id)
	if err != nil && (confirmFirst || st == nil) {
		// A statement whose body cannot be read can still be acknowledged.
		return err
	}
	m, err := s.Composer().Acknowledge(v, st, note)
	if err != nil {
		return s.Reader().NameWhoHasIt(ctx, st.ID, v.Item.Case, err)
	}
	m.Seats = cmp.Or(seats, m.Seats)
	h := &st.Header
	p := s.NewPrinter(s.Err)
	confirm := func(_ *officer.Act, r *review.Review) error {
		if confirmFirst {
			p.WriteStatement(s.Documents, st, body)
			p.WriteMeaning(h, body, nil)
		}
		return confirmSigning(s, p, m, r)
	}
	prepare := func() (*officer.Act, error) { return s.PrepareMessages(ctx, m) }
	a, r, err := consent{prepare: prepare, confirm: confirm, alwaysAsks: confirmFirst}.sign(ctx, s)
	if err != nil {
		return err
	}

	sent := a.Sent()
	result := viewing.SentStatementJSON(sent)
	result["cautions"] = viewing.CautionsJSON(r)
	result["acknowledged"] = map[string]any{"id": st.ID.String(), "kind": words.JSONValue(h.Kind),
		"from": string(h.From), "status": words.JSONValue(h.Status),
		"precedence": words.JSONValue(h.Precedence), "tlp": st.Label().String(),
		"words": s.NewPrinter(s.Out).Formatter().FirstWords(body)}
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		p.WriteSent(sent)
		p.Line("  "+p.Say("acknowledged"), p.Isolate(st.Label().String()), p.Title(h, body))
		p.WriteEndQuestions(s.EndsToConfirm(ctx, st, body))
	})
}
