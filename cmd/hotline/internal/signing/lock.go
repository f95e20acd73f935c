package signing

import (
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/officer"
)

// deskIsNotLocked is needed because a console holds the key itself, and not in the agent.
const deskIsNotLocked = "This does not lock a desk in the browser: choose Lock signing there."

// tokenIsNotLocked is needed because no agent holds a key in a token: each program keeps the PIN.
const tokenIsNotLocked = "With a key in a token, a hotline watch that runs can still sign: take the token with you, or end the watch."

// newLockCmd returns the command that makes the agent forget the unlocked key.
func newLockCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "lock",
		Short: "Lock your key: the next command asks for the passphrase again",
		Long: "A typed passphrase opens the key for one sitting: 12 hours, or the time of sitting in profile.toml. lock ends the sitting. A hotline watch that\n" +
			"runs goes on ringing, and its next signature asks for the passphrase.\n\n" + tokenIsNotLocked + "\n" + deskIsNotLocked,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.NameOtherConventions(cmd)
			open, err := officer.Lock(a.Home)
			if err != nil {
				return err
			}
			text := "the key was locked already for commands in a terminal"
			if open {
				text = "the key is locked for commands in a terminal"
			}
			if settings, _, err := officer.Load(a.Home); err == nil && token.IsAddress(settings.Key) {
				text = "nothing was locked, because each new command asks for the PIN.\n" + tokenIsNotLocked
			}
			return a.PrintJSONOrTextf(map[string]bool{"was_open": open}, "%s\n%s\n", text, deskIsNotLocked)
		},
	}
}
