package main

import (
	"github.com/spf13/cobra"

	"example.org/hotline/crypto/tlog"
)

func (in *auditFlags) addWitnessFlag(c *cobra.Command) {
	c.Flags().Var(&in.witnesses, "witness", "verifier key of an outside witness to count, as NAME+HASH+KEY; may be given again")
}

// witnessKeys is the value of the flag --witness.
type witnessKeys []tlog.Cosigner

func (w *witnessKeys) String() string { return "" }
func (w *witnessKeys) Type() string   { return "key" }

func (w *witnessKeys) Set(verifierKey string) error {
	key, err := tlog.ParseCosigner(verifierKey)
	if err == nil {
		*w = append(*w, key)
	}
	return err
}
