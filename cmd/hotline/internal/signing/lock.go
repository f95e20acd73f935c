package signing

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer"
)

// newLockCmd returns the command that makes the agent forget the unlocked key.
func newLockCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "lock",
		Short: "Lock your key: the next command asks for the passphrase again",
		Long: "A typed passphrase opens the key for one sitting: 12 hours, or the time of sitting in profile.toml. lock ends the sitting. A hotline watch that\n" +
			"runs goes on ringing, and its next signature asks for the passphrase.",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			open, err := officer.Lock(a.Home)
			if err != nil {
				return err
			}
			text := "the key was locked already"
			if open {
				text = "the key is locked"
			}
			return a.PrintJSONOrTextf(map[string]bool{"was_open": open}, "%s\n", text)
		},
	}
}
