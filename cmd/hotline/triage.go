package main

import (
	"context"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// newTriageCmd shows the sensor hits that wait for an operator.
func newTriageCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "triage",
		Short: "List the sensor hits that wait for an operator",
		Args:  cobra.NoArgs,
		RunE: a.withSession(func(ctx context.Context, s *session, _ []string) error {
			hits, lost, err := s.Reader().Hits(ctx)
			if err != nil {
				return err
			}
			asked, drafts := s.Reader().Asked(ctx, hits), map[string]string{}
			for key, d := range asked {
				drafts[key] = d.Statement.ID.String()
			}
			return s.printJSONOrText(map[string]any{"hits": view.Plain(hits), "lost": lost, "asked": drafts},
				func(w io.Writer) {
					p := s.newPrinter(w)
					for i := range hits {
						p.Line(p.Isolate(hits[i].Key[:12]), p.Isolate(view.Clock(hotline.Time(hits[i].Last))),
							p.Formatter().TriageLine(s.Documents, &hits[i], asked[hits[i].Key]))
					}
					p.Line(p.Say("hits", "count", strconv.Itoa(len(hits)), "lost", strconv.FormatUint(lost, 10)))
					p.WriteNotice()
				})
		}),
	}
	cmd.AddCommand(&cobra.Command{
		Use:   "dismiss KEY",
		Short: "Take a hit out of the queue without adopting it",
		Args:  cobra.ExactArgs(1),
		RunE: a.withSession(func(ctx context.Context, s *session, args []string) error {
			h, err := s.Reader().Hit(ctx, args[0])
			if err != nil {
				return err
			}
			if _, err := s.Client.Do(ctx, &desk.Request{Dismiss: &desk.DismissRequest{Key: h.Key}}); err != nil {
				return err
			}
			return s.printJSONOrText(map[string]string{"dismissed": h.Key}, func(w io.Writer) {
				fmt.Fprintf(w, "dismissed %s\n", h.Key[:12])
			})
		}),
	})
	return cmd
}
