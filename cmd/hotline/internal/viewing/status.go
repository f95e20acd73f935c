package viewing

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/watch"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

func newStatusCmd(a *cli.App) *cobra.Command {
	var telephoned, since, upTo string
	var printed reportFlags
	var begin hotline.Time
	var withSituations bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show what you must do, what we wait for, and the lines",
		Long: "Shows first what you must do, the most urgent first, each with its command. Then follow the attacks that go on,\n" +
			"the cases that are disputed or late, what we wait for, and the lines. --verbose adds the log, the documents, the\n" +
			"witnesses and each duty with its ladder.\n\n" +
			"If a party does not receive or acknowledge an urgent statement, your officers are paged until one of them telephones it.\n" +
			"--telephoned says that you have: it stops those reminders for four hours, and changes no deadline or record.\n\n" +
			"--report writes a report about the last 24 hours for a director, with the strictest label of what it shows.\n" +
			"With --up-to, a stricter report is cut down to the tables that its readers may get, and says that it is a part.\n\n" +
			"--situations adds to the JSON each attack and each piece of open business as a table, and the attacks that have\n" +
			"ended since --since. If one is missing, that never means that it has ended.",
		Args: cobra.NoArgs,
	}
	cmd.Flags().StringVar(&telephoned, "telephoned", "", "say that you have telephoned this party about what is late, or else about all that we wait for")
	printed.register(cmd, "the night")
	cmd.Flags().StringVar(&since, "since", "24h", "with --report or --situations: since a time, as 2026-01-31T18:00:00Z, or the last hours or days, as 12h or 2d")
	cmd.Flags().StringVar(&upTo, "up-to", "", "with --report: leave out all that is stricter than this label, AMBER or AMBER+STRICT")
	cmd.Flags().BoolVar(&withSituations, "situations", false, "with --json: add the situations, and the attacks that have ended lately")
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		if cmd.Flags().Changed("since") && printed.file == "" && !withSituations {
			return cli.NewUsageError("--since applies only to --report FILE and --situations: leave it out")
		}
		if withSituations && (!a.JSON || printed.file != "") {
			return cli.NewUsageError("--situations applies only to --json without --report: the text and the report always have them")
		}
		if telephoned = strict.Party(telephoned); cmd.Flags().Changed("telephoned") && !hotline.Party(telephoned).Valid() {
			return cli.NewUsageError("--telephoned: %q is no party code", telephoned)
		}
		if cmd.Flags().Changed("up-to") {
			if err := printed.setCeiling(upTo); err != nil {
				return err
			}
		}
		if begin, err = parseSince(since, a.Clock()); begin > a.NowMillis() {
			return cli.NewUsageError("--since: %s is still to come", since)
		}
		return cmp.Or(err, printed.check(cmd, false))
	}
	needs := func([]string) query.Needs { return query.Needs{Attention: true, Readiness: true, Drafts: !a.JSON} }
	cmd.RunE = a.WithAct(needs, func(ctx context.Context, s *cli.Session, _ []string) error {
		if telephoned != "" {
			if _, err := s.Connection().Take(ctx, hotline.Party(telephoned), 0); err != nil {
				return err
			}
		}
		switch {
		case printed.file != "":
			return writePeriodReport(ctx, s, begin, &printed)
		case withSituations:
			return printStatus(ctx, s, &begin)
		}
		return printStatus(ctx, s, nil)
	})
	return cmd
}

// printStatus prints the status. With endedSince, its JSON also has the situations.
func printStatus(ctx context.Context, s *cli.Session, endedSince *hotline.Time) error {
	// Plain JSON has only the status, so the other parts are read where they are shown.
	o := new(board.Overview)
	err := s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.StatusPart})
	if err != nil {
		return err
	}
	v := o.Status
	if v.Build, err = s.Client.Build(ctx); err != nil {
		return err
	}
	report, err := s.Client.Ready(ctx)
	if err != nil {
		return err
	}
	v.Findings, v.Programs = report.Findings, report.Programs
	v.Suite = s.Convention().Suite
	if err := AddTelephoneNumbers(ctx, s, new(card.PhoneBook), v); err != nil {
		s.Warn(err)
	}
	object := words.JSONValue(v)
	if s.JSON {
		addLost(ctx, s, object.(map[string]any))
	}
	if endedSince != nil {
		object.(map[string]any)["situations"] = words.JSONValue(readSituations(ctx, s, o, *endedSince))
	}
	return s.PrintJSONOrSheet(object, func(p *terminal.Sheet) {
		readOpenItems(ctx, s, o)
		writeWarningIfStale(ctx, p)
		if text := cli.DescribeDrift(p.Book, o.Drift, report); text != "" {
			p.Line(text)
		}
		p.WriteOverview(o, CommandFor)
	})
}

// addLost adds to the JSON what the nodes have lost of this desk's statements.
func addLost(ctx context.Context, s *cli.Session, status map[string]any) {
	lost, err := s.Reader().Lost(ctx)
	if err != nil && desk.StaleAnswer(ctx) == nil {
		s.Warn(err)
	}
	list := []any{}
	for _, l := range lost {
		list = append(list, words.JSONValue(l))
	}
	status["lost"], status["lost_checked"] = list, err == nil
}

// readSituations reads the situations for a program. A part that fails only warns, and the result
// says that it is incomplete.
func readSituations(ctx context.Context, s *cli.Session, o *board.Overview, endedSince hotline.Time) *board.Listing {
	open := readOpenItems(ctx, s, o)
	period, err := s.Reader().PeriodReport(ctx, endedSince, false)
	if err != nil {
		s.Warn(err)
		period = &board.Report{Since: endedSince, Incomplete: true}
	}
	return board.NewListing(open, period)
}

// writeWarningIfStale goes above a list of what waits. The cause follows when the command ends, but
// by then the officer may have stopped reading, or signed a handover.
func writeWarningIfStale(ctx context.Context, p *terminal.Sheet) {
	if desk.StaleAnswer(ctx) != nil {
		p.Line(p.Text("attention.not-current"))
	}
}

// readOpenItems reads all that is open into an overview that has a status. A part that fails only
// warns.
func readOpenItems(ctx context.Context, s *cli.Session, o *board.Overview) *board.List {
	s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.AllParts &^ board.StatusPart,
		Unsent: flood.UnsentOf(s.Session), Timeout: watch.SlowPartsTimeout})
	l := o.List(o.Status.Clock)
	for _, err := range l.Unread {
		s.Warn(err)
	}
	return l
}

// WriteMarksAtHandover shows both officers of a handover all that is open, whatever its text says,
// and what was lately taken back. It leaves out the handover's own draft.
func WriteMarksAtHandover(ctx context.Context, s *cli.Session, p *terminal.Sheet, k hotline.Kind) {
	if k != hotline.KindHandover {
		return
	}
	o := new(board.Overview)
	if err := s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.StatusPart}); err != nil {
		s.Warn(err)
		return
	}
	l := readOpenItems(ctx, s, o)
	writeWarningIfStale(ctx, p)
	p.WriteList(l.ForHandover(), CommandFor)
	for _, line := range l.SayPastExercises(p.Formatter()) {
		p.Line(line)
	}
	writeWithdrawn(p, new(cases.WithdrawnReader).Read(ctx, s.Log(), nil, o, p.Formatter()))
}

func writeWithdrawn(p *terminal.Sheet, l cases.Withdrawn) {
	if l.Cases != nil {
		p.Line(p.Text("console.shift-withdrawn"))
	}
	for _, c := range l.Cases {
		p.Line("  "+p.Signed(c.Status), p.Isolate(c.Label.String()), c.Route)
		p.Line(`    "` + p.Isolate(c.Title) + `"`)
		for _, part := range c.Parts {
			text := part.Text
			if part.At != 0 {
				text += " (" + p.Clock(part.At) + ")"
			}
			if part.Label != c.Label {
				text = p.Isolate(part.Label.String()) + "  " + text
			}
			p.Line("    " + text)
			if part.Words != "" {
				p.Line(`      "` + p.Isolate(part.Words) + `"`)
			}
		}
		p.Line("    " + p.Isolate(codebook.Command(p.Book, "hotline show "+c.ID.ID.Short())))
	}
	if l.Incomplete {
		p.Line(p.Text("console.shift-withdrawn-unread"))
	}
}

// CommandFor returns the command with which this officer does a task, or "".
func CommandFor(t *board.Task) string {
	id := t.Subject.Short()
	switch verb := cli.TopLevelCommands[t.Form]; {
	case t.Command != "":
		return t.Command
	case t.Correction != nil && t.Action != 0:
		return "hotline ack " + id + " --case"
	case t.Class == 0 && t.Item.Step == desk.StepWrite:
		return "hotline show " + id
	case t.Action == board.Acknowledge:
		return "hotline ack " + id
	case t.Action == board.AcknowledgeAll:
		return "hotline ack --from " + prose.OneLine(string(t.Peer))
	case t.Outdated || t.Stalled:
		return "hotline withdraw " + id
	case t.Item.Cause == desk.CauseDirector:
		return "hotline note " + id
	case t.Action == board.Release:
		return "hotline release " + id
	case t.Action != board.FillForm:
		return ""
	case t.Subject.IsZero():
		return "hotline " + cmp.Or(verb, "send "+t.Form.String())
	default:
		return "hotline " + cmp.Or(verb, "send "+t.Form.String()) + " " + t.FormSubject().Short()
	}
}

// AddTelephoneNumbers adds the peer's numbers to each item about which an officer has to telephone.
func AddTelephoneNumbers(ctx context.Context, s *cli.Session, phones *card.PhoneBook, v *desk.StatusView) error {
	numbers, err := phones.Numbers(ctx, s.Session, words.PartiesToTelephone(v))
	for i := range v.Attention.Items {
		if it := &v.Attention.Items[i]; it.Step == desk.StepTelephone {
			it.Telephone = numbers[it.Duty.Peer]
		}
	}
	return err
}
