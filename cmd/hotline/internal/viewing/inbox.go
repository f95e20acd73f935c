package viewing

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// inboxFlags holds the filter flags of the inbox command.
type inboxFlags struct {
	kinds        []string
	party, since string
	lineTests    bool
}

func newInboxCmd(a *cli.App) *cobra.Command {
	var limit, before uint64
	var by inboxFlags
	var filter *query.Filter // nil matches every statement
	cmd := &cobra.Command{
		Use:   "inbox",
		Short: "List statements: those that wait by urgency, then the newest",
		Long: "Begins with what else rings for you, such as a draft to release.\n\n" +
			"Lists first the statements that wait for an acknowledgement: ACTUAL before the rest, then the higher precedence, then the newest. The other\n" +
			"statements follow, the newest first. With --before the whole list is in log order, the newest first.\n\n" +
			"Among equally urgent statements the parties take turns, and many of one case or sender are one row. --party lists each of them.\n\n" +
			"Line tests are left out unless you ask for them with --line-tests or --kind. With --json all statements are in log order, line\n" +
			"tests too, unless an option chooses some.",
		Args: cobra.NoArgs,
	}
	by.register(a, cmd)
	cmd.Flags().Uint64Var(&limit, "limit", 30, fmt.Sprintf("how many, at most %d", hotline.MaxDeskInbox))
	cmd.Flags().Uint64Var(&before, "before", 0, "only those before this entry of the log")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if limit < 1 || limit > hotline.MaxDeskInbox {
			return cli.NewUsageError("--limit: 1 to %d", hotline.MaxDeskInbox)
		}
		if by.narrow() || !a.JSON {
			filter, err = by.toFilter(a.Clock())
		}
		return err
	}
	needs := func([]string) query.Needs {
		first := before == 0 && !a.JSON
		n := query.Needs{Attention: first, Drafts: first}
		if first && !by.narrow() && !by.lineTests {
			n.Inbox = limit
		}
		return n
	}
	cmd.RunE = a.WithAct(needs, func(ctx context.Context, s *cli.Session, _ []string) error {
		return printInbox(ctx, s, &by, filter, limit, before)
	})
	return cmd
}

// printInbox prints a page of the statements that match filter. A nil filter matches all.
func printInbox(ctx context.Context, s *cli.Session, by *inboxFlags, filter *query.Filter,
	limit, before uint64) error {
	// The status arrives long before the inbox does. Read it first, so that we can request the
	// statements of the officer's tasks while the inbox is still on its way.
	var status *desk.StatusView
	if before == 0 && !s.JSON && !s.Self.IsReader() && !by.narrow() {
		var err error
		if status, err = s.Reader().StatusWithAllDuties(ctx); err != nil {
			return err
		}
		s.Reader().Expect(ctx, cases.NeedsOfAgenda(status))
	}
	result, err := fetchInbox(ctx, s, filter, limit, before)
	if err != nil {
		return err
	}
	if s.JSON {
		markRetracted(ctx, s, pointersToInboxItems(result.Items)...)
		s.Reader().AddTitles(ctx, pointersToInboxItems(result.Items)...)
		return s.PrintJSONOrText(words.JSONValue(result), nil)
	}
	p := s.NewPrinter(s.Out)
	p.Now = s.Time()
	writeWarningIfStale(ctx, p)
	s.Reader().Expect(ctx, cases.NeedsOfFirstWords(result.Items))
	var rows []words.InboxRow
	switch {
	case before != 0 || s.Self.IsReader():
		rows = plainRows(ctx, s, result.Items)
	case by.narrow():
		// With a filter, only reorder the matches: do not add other waiting statements.
		var items []desk.InboxItem
		items, err = s.Reader().UrgentFirst(ctx, result.Items, 0)
		rows = plainRows(ctx, s, items)
	default:
		rows, err = writeTasksAndOrderInbox(ctx, s, p, status, result.Items, limit)
	}
	if err != nil {
		return err
	}
	s.Reader().AddFirstWords(ctx, p.Formatter(), rows)
	for _, line := range p.InboxLines(rows) {
		p.Line(line)
	}
	if n := len(result.Items); result.More && n > 0 {
		p.Line(p.Say("older", "flag", fmt.Sprintf("--before %d", result.Items[n-1].Index)))
	}
	p.WriteNotice()
	return nil
}

// plainRows returns a row for each item, in the same order.
func plainRows(ctx context.Context, s *cli.Session, items []desk.InboxItem) (rows []words.InboxRow) {
	markRetracted(ctx, s, pointersToInboxItems(items)...)
	for i := range items {
		rows = append(rows, words.InboxRow{Item: &items[i]})
	}
	return rows
}

// writeTasksAndOrderInbox prints what rings for this officer and is no row of the inbox, such as a
// draft to release. It returns the rows, with the statements that wait first.
func writeTasksAndOrderInbox(ctx context.Context, s *cli.Session, p *terminal.Sheet, status *desk.StatusView,
	items []desk.InboxItem, limit uint64) ([]words.InboxRow, error) {
	rows, err := s.Reader().InboxRows(ctx, items, limit)
	if err != nil {
		return nil, err
	}
	if err := AddTelephoneNumbers(ctx, s, new(card.PhoneBook), status); err != nil {
		s.Warn(err)
	}
	s.CompareClocks(max(status.Time, s.Time())) // an idle log lags
	o := &board.Overview{Status: status}
	s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.AgendaPart})
	tasks := slices.DeleteFunc(o.Alarms, func(t board.Task) bool {
		return t.Class == hotline.DutyAcknowledge || t.Action == 0 && t.Item.Step == desk.StepTelephone
	})
	if p.WriteTasks(p.Text("console.needs-you"), tasks, status, CommandFor); len(tasks) > 0 {
		p.Line()
	}
	return rows, nil
}

// fetchInbox returns a page of the statements that match filter. A nil filter matches all.
func fetchInbox(ctx context.Context, s *cli.Session, filter *query.Filter,
	limit, before uint64) (*desk.InboxView, error) {
	if filter == nil {
		return s.Connection().Inbox(ctx, limit, before)
	}
	if slices.Contains(filter.Kinds, hotline.KindPosition) && s.Profile().Convention().Suite >= hotline.Suite3 {
		filter.Kinds = append(filter.Kinds, hotline.KindQuietPosition)
	}
	return s.Connection().List(ctx, filter, limit, before)
}

func (c *inboxFlags) register(a *cli.App, cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringSliceVar(&c.kinds, "kind", nil, "only these kinds, as alert,inquiry")
	flags.StringVar(&c.party, "party", "", "only those from or to this party")
	flags.StringVar(&c.since, "since", "",
		"only those since a time, as 2026-01-31T12:00:00Z, or of the last hours or days, as 8h or 2d")
	flags.BoolVar(&c.lineTests, "line-tests", false, "line tests and their replies too")
}

// narrow reports whether the flags leave out statements that a plain inbox lists.
func (c *inboxFlags) narrow() bool { return c.kinds != nil || c.party != "" || c.since != "" }

// toFilter builds the inbox filter from the flags.
func (c *inboxFlags) toFilter(now time.Time) (*query.Filter, error) {
	f := &query.Filter{Party: hotline.Party(strict.Party(c.party)), LineTests: c.lineTests}
	for _, name := range c.kinds {
		k, ok := hotline.KindByName(strings.ToLower(strings.TrimSpace(name)))
		if !ok {
			return nil, cli.NewUsageError("--kind: %q is no kind of statement; hotline send --help lists them", name)
		}
		f.Kinds = append(f.Kinds, k)
	}
	if c.party != "" && !f.Party.Valid() {
		return nil, cli.NewUsageError("--party: %q is no party code", c.party)
	}
	if c.since == "" {
		return f, nil
	}
	var err error
	f.Since, err = parseSince(c.since, now)
	return f, err
}

// parseSince reads the option --since: a time, or a duration before now.
func parseSince(text string, now time.Time) (hotline.Time, error) {
	from, _, err := strict.Time(text)
	if ago, notAgo := strict.Duration(text); notAgo == nil {
		from, err = now.Add(-ago), nil
	}
	if err != nil {
		return 0, cli.NewUsageError("--since: %q is neither a time, as 2026-01-31T12:00:00Z, nor a duration, as 8h or 2d", text)
	}
	return hotline.TimeOf(from), nil
}
