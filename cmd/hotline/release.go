package main

import (
	"context"
	"io"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

// newReleaseCmd signs a draft as its second officer.
func newReleaseCmd(a *app) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "release [ID]",
		Short: "Read the draft of another officer, sign it too, and send it",
		Long: "Shows the header and the body that you sign; the body is checked against the header's commitment. Then it asks, signs with your key\n" +
			"and submits. Without ID it lists the drafts that wait; on a terminal you choose the one that you release.",
		Args: cobra.MaximumNArgs(1),
	}
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if yes && len(args) == 0 {
			return usage("--yes releases no draft without its ID; hotline release lists the drafts that wait")
		}
		return checkIDs(cmd, args)
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.ValidArgsFunction = a.completeID(a.draftIDs)
	cmd.RunE = a.withSession(func(ctx context.Context, s *session, args []string) error {
		var d *view.Draft
		var err error
		switch {
		case len(args) == 1:
			d, err = s.Reader().Draft(ctx, args[0])
		case a.interactive():
			d, err = s.chooseDraft(ctx)
		}
		if err != nil {
			return err
		}
		if d == nil {
			return s.listDrafts(ctx)
		}
		p, st := s.newPrinter(s.err), d.Whole()
		p.WriteStatement(s.Documents, st, d.Body)
		p.WriteMeaning(&st.Header, d.Body, nil)
		if yes {
			s.writeReaders(ctx, p, &st.Header, nil)
		} else if err := s.confirm(ctx, p, &st.Header, nil); err != nil {
			return err
		}
		if err := s.confirmRepeat(ctx, &d.Statement.Header, d.Body, nil, !yes && a.interactive()); err != nil {
			return err
		}
		sent, err := s.Signer().Release(ctx, d)
		if err != nil {
			return err
		}
		return s.showSent(sent)
	})
	return cmd
}

// storedDrafts returns the drafts that the group holds, and names those that cannot be released.
func (s *session) storedDrafts(ctx context.Context) ([]view.Draft, error) {
	list, bad, err := s.Reader().StoredDrafts(ctx)
	for _, d := range bad {
		s.Warn(d)
	}
	return list, err
}

func (s *session) listDrafts(ctx context.Context) error {
	list, err := s.storedDrafts(ctx)
	if err != nil {
		return err
	}
	result, english := []any{}, codebook.Open(codebook.English)
	for i := range list {
		d := &list[i]
		result = append(result, map[string]any{"id": d.Statement.ID.String(), "since": int64(d.Since),
			"header":    view.Plain(d.Statement.Header),
			"waits_for": s.Profile().Author(english, s.Party(), d.Next()),
			"expired":   d.Expired(s.Time())})
	}
	list = slices.DeleteFunc(list, func(d view.Draft) bool { return d.Expired(s.Time()) })
	return s.show(result, func(w io.Writer) {
		p := s.newPrinter(w)
		for i := range list {
			d := &list[i]
			p.Line(p.DraftLine(&d.Statement.Header, d.Statement.ID, d.Since, s.Profile().Author(english, s.Party(), d.Next())))
			writeSentence(p, s.Reader().Overtaken(ctx, p.Book, &d.Statement.Header))
		}
		p.Line(p.Say("drafts", "count", strconv.Itoa(len(list))))
		p.WriteNotice()
	})
}
