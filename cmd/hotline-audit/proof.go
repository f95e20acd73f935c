package main

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
)

func newProofCmd(code *int) *cobra.Command {
	var asJSON bool
	var pin string
	c := &cobra.Command{
		Use:   "proof FILE...",
		Short: "check files that prove that a party's log was forked",
		Long: "proof checks files that `hotline-audit replay --proofs DIR` or a node wrote (SPEC §7.11): two heads of one log, both signed\n" +
			"by its party, which no append-only log has both had. It needs no export, no network and no private key.\n\n" +
			"Exit codes: 0 every file proves what is printed, 2 one of them proves nothing.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, files []string) error {
			id, err := parseConventionID(pin)
			if err != nil {
				return err
			}
			proofs := []*audit.ForkProof{}
			for _, name := range files {
				p, err := audit.ReadForkProof(name, id)
				if err != nil {
					*code = audit.ExitUnusable
					fmt.Fprint(cmd.ErrOrStderr(), hotline.ErrorLine("hotline-audit", err.Error()))
					continue
				}
				proofs = append(proofs, p)
			}
			if asJSON {
				return json.NewEncoder(cmd.OutOrStdout()).Encode(map[string]any{"proofs": proofs})
			}
			for _, p := range proofs {
				if err := render.WriteForkProof(p, cmd.OutOrStdout()); err != nil {
					return err
				}
			}
			return nil
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print one JSON object")
	c.Flags().StringVar(&pin, "convention", "", "the convention's id, known from elsewhere: 64 hexadecimal digits")
	return c
}
