package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
)

func newQuestionCmd(code *int) *cobra.Command {
	var in auditFlags
	var asJSON bool
	c := &cobra.Command{
		Use:   "question DIR...",
		Short: "count the positions of parties on each question, from their signatures",
		Long: "question audits the exports like replay and counts the positions on each question (SPEC §6.14): who was asked, every position\n" +
			"with its proof, dissent, silence, and whether the proposal has its share. DIR is an export, or a dossier with its disclosed\n" +
			"bodies. --disclose takes files that `hotline show --disclose` wrote: a question or a position without one is not counted.\n" +
			"Observations of class protocol follow the counts: they show a party that denies a position, or signed two for one place.",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			exports, bodies, err := export.ExpandDossiers(dirs)
			if err != nil {
				return err
			}
			return in.withAuditReport(cmd, exports, code, func(out io.Writer, r *audit.Report) error {
				bodies := append(bodies, in.disclosed.files...)
				counts, unread, err := r.CountDisclosedQuestions(bodies)
				if err != nil {
					return err
				}
				if asJSON {
					return render.WriteQuestionsJSON(out, counts, unread)
				}
				return errors.Join(writeLabel(out, bodies), render.WriteQuestions(out, counts, unread), render.WriteProtocolObservations(r, out))
			})
		},
	}
	c.Flags().Var(&in.disclosed, "disclose", disclosuresHelp)
	c.Flags().BoolVar(&asJSON, "json", false, "print one JSON object")
	return in.overExports(c)
}
