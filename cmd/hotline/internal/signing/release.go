package signing

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

func newReleaseCmd(a *cli.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "release [ID | CASE]",
		Short: "Read the draft of another officer, sign it too, and send it",
		Long: "Shows the header and the body that you sign; the body is checked against the header's commitment. Then it asks, signs with your key\n" +
			"and submits. Without ID it lists the drafts that wait; on a terminal you choose the one that you release.\n" +
			"With the id of a case, or from that list, it shows all alerts of the case that wait for you, and asks once.\n" +
			"If no alert waits, the id of a case stands for its only draft.\n" +
			"The requests and lists of hotline inquire --by-state are shown as one table, and released together by the id of any.",
		Args: cobra.MaximumNArgs(1),
	}
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if yes && len(args) == 0 {
			return cli.NewUsageError("--yes releases no draft without its ID; hotline release lists the drafts that wait")
		}
		return cli.NormalizeAndCheckIDs(cmd, args)
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask; a doubt then stops the release, unless --despite names its code")
	a.AddAllowFlag(cmd)
	cmd.ValidArgsFunction = a.NewIDCompleter(draftIDs)
	needs := func([]string) query.Needs { return query.Needs{Drafts: true} }
	cmd.RunE = a.WithAct(needs, func(ctx context.Context, s *cli.Session, args []string) error {
		id := strings.Join(args, "")
		if id == "" && a.IsInteractive() {
			var err error
			if id, err = chooseDraft(ctx, s); err != nil {
				return err
			}
		}
		if id == "" {
			return listDrafts(ctx, s)
		}
		act, err := flood.FindRelease(ctx, s.Session, s.NewPrinter(s.Err).Formatter(), id)
		if err != nil {
			return err
		} else if act != nil {
			return releaseByState(ctx, s, act, yes)
		}
		list, err := findDrafts(ctx, s, id)
		if err != nil {
			return err
		}
		return releaseDrafts(ctx, s, list, yes)
	})
	return cmd
}

// findDrafts returns the draft with an id and its lists, or else what waits in the case
// with that id.
func findDrafts(ctx context.Context, s *cli.Session, id string) ([]*history.Draft, error) {
	d, err := s.Reader().Draft(ctx, id)
	if err == nil {
		all, err := s.Reader().Drafts(ctx)
		return append([]*history.Draft{d}, compose.ListsReleasedWith(d, all)...), err
	}
	if code := hotline.Code(fault.Explain(err).Code); code != hotline.CodeNotFound && code != hotline.CodeDuplicate {
		return nil, err // The id is that of a draft, so it must not release another.
	}
	if list, failed := s.Reader().DraftsInCase(ctx, id); len(list) > 0 || failed != nil {
		return list, failed
	}
	return nil, err
}

// releaseDrafts shows drafts, asks for one confirmation unless yes is set, and releases them.
func releaseDrafts(ctx context.Context, s *cli.Session, list []*history.Draft, yes bool) error {
	expect := func() {
		for _, d := range list {
			needs := query.NeedsToSign(&d.Statement.Header, d.Body)
			needs.NewestNotes = d.Statement.Header.Kind == hotline.KindHandover
			s.Reader().Expect(ctx, needs)
		}
	}
	prepare := func() (*officer.Act, error) {
		expect()
		return s.PrepareRelease(list...), nil
	}

	p := s.NewPrinter(s.Err)
	question := p.Say("confirm", "kind", p.Kind(list[0].Statement.Header.Kind), "officer", s.Self.Name)
	if len(list) > 1 && list[0].Statement.Header.Kind == hotline.KindAlert {
		question = p.Text("write.release-all", "officer", s.Self.Name)
	}
	confirm := func(a *officer.Act, r *review.Review) error {
		writeRelease(ctx, s, p, a, r)
		if yes {
			return nil
		}
		defer expect() // a question ends the earlier answers
		return s.PromptForYes(question + " ")
	}

	a, r, err := consent{prepare: prepare, confirm: confirm, alwaysAsks: true, isUnread: yes}.sign(ctx, s)
	if a == nil {
		return err
	}
	for _, part := range a.Parts {
		if part.Err != nil && part.Err != err {
			s.Warn(part.Err)
		}
	}
	if a.Sent() == nil {
		return err
	}
	return cmp.Or(viewing.ShowSentStatements(s, a.Sent(), r), err)
}

// writeRelease prints the drafts of an act, each with its review.
func writeRelease(ctx context.Context, s *cli.Session, p *terminal.Sheet, a *officer.Act, r *review.Review) {
	for n, part := range a.Parts {
		if n > 0 {
			p.Line()
		}
		writeDraftForReview(ctx, s, p, part.Draft, r.Each[n])
	}
}

// writeDraftForReview prints a draft with its review, before the officer releases it.
func writeDraftForReview(ctx context.Context, s *cli.Session, p *terminal.Sheet, d *history.Draft, r *review.Review) {
	st := d.Whole()
	p.WriteStatement(s.Documents, st, d.Body)
	p.WriteMeaning(&st.Header, d.Body, nil)
	writeRetracted(ctx, s, p, &st.Header)
	for _, part := range compose.CorrectionParts(d) {
		p.Line()
		cli.WriteWrappedText(p, p.Text("write.also-leaves"))
		p.WriteStatement(s.Documents, part.Statement, part.Body)
	}
	viewing.WriteMarksAtHandover(ctx, s, p, st.Header.Kind)
	writeReview(p, r)
	viewing.WriteHandoverNotes(ctx, s, p, &st.Header)
}

// storedDrafts returns the drafts that the group holds, and names those that cannot be released.
func storedDrafts(ctx context.Context, s *cli.Session) ([]history.Draft, error) {
	list, bad, err := s.Reader().StoredDrafts(ctx)
	for _, d := range bad {
		s.Warn(d)
	}
	return list, err
}

func listDrafts(ctx context.Context, s *cli.Session) error {
	list, err := storedDrafts(ctx, s)
	if err != nil {
		return err
	}
	result, english := []any{}, codebook.Open(codebook.English)
	for i := range list {
		d := &list[i]
		result = append(result, map[string]any{"id": d.Statement.ID.String(), "since": int64(d.Since),
			"header":    words.JSONValue(d.Statement.Header),
			"waits_for": s.Profile().Author(english, s.Party(), d.Next()),
			"expired":   d.Expired(s.Time())})
	}
	list = slices.DeleteFunc(list, func(d history.Draft) bool { return d.Expired(s.Time()) })
	return s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		for i := range list {
			d := &list[i]
			p.Line(p.DraftLine(&d.Statement.Header, d.Statement.ID, d.Since,
				s.Profile().Author(english, s.Party(), d.Next())))
			cli.WriteWrappedText(p, whatBecameOf(ctx, s, p, d)...)
		}
		p.Line(p.Say("drafts", "count", strconv.Itoa(len(list))))
		p.WriteNotice()
	})
}

// whatBecameOf says so if an automatic alert has overtaken a draft, or if this officer's release
// of a follow-up would be refused.
func whatBecameOf(ctx context.Context, s *cli.Session, p *terminal.Sheet, d *history.Draft) []string {
	switch d.Statement.Header.Kind {
	case hotline.KindAlert:
		return s.Composer().ReviewDraft(ctx, p.Formatter(), d).Texts("overtaken")
	case hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal:
		if whole, err := s.Reader().Draft(ctx, d.Statement.ID.String()); err == nil { // or else it waits for a colleague
			return s.Composer().ReviewDraft(ctx, p.Formatter(), whole).Texts("not-releasable")
		}
	}
	return nil
}
