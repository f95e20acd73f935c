package viewing

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
)

// redactionFlags holds the flags that leave parts of a body out of a disclosure.
type redactionFlags struct {
	partNames []string
	despite   bool
	parts     []hotline.BodyPart // set by parse
}

func (w *redactionFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringSliceVar(&w.partNames, "withhold", nil, "with --disclose: leave out observations, text, or both")
	cmd.Flags().BoolVar(&w.despite, "despite-addresses", false,
		"with --withhold observations: disclose a text although it seems to hold an address")
}

func (w *redactionFlags) parse(hasDiscloseFlag bool) (err error) {
	switch {
	case w.partNames != nil && len(w.partNames) == 0:
		// The flag was given an empty value, as from an unset shell variable.
		return cli.NewUsageError("--withhold names no part: write observations, text, or both")
	case w.partNames != nil && !hasDiscloseFlag, w.despite && w.partNames == nil:
		return cli.NewUsageError("--withhold needs --disclose FILE, and --despite-addresses needs --withhold")
	}
	w.parts, err = form.ParsePartsToWithhold(w.partNames)
	return err
}
