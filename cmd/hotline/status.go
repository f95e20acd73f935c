package main

import (
	"context"

	"github.com/spf13/cobra"

	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

func newStatusCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the node that answers, its group, the lines to other parties, and the open duties",
		Args:  cobra.NoArgs,
		RunE: a.withSession(func(ctx context.Context, s *session, _ []string) error {
			v, err := s.Reader().StatusWithAllDuties(ctx)
			if err != nil {
				return err
			}
			if v.Build, err = s.Client.Build(ctx); err != nil {
				return err
			}
			report, err := s.Client.Ready(ctx)
			if err != nil {
				return err
			}
			v.Findings, v.Programs = report.Findings, report.Programs
			v.Suite = s.Convention().Suite
			return s.printJSONOrSheet(view.JSONValue(v), func(p *terminal.Sheet) { p.WriteStatus(v) })
		}),
	}
}
