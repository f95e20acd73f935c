package signing

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/unlock"
)

// codeNotLocked is the code of a lock after which a key may still sign without a person.
const codeNotLocked = "not-locked"

// newLockCmd returns the command that ends the sitting of the unlocked key.
func newLockCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "lock",
		Short: "Lock your key: the next command asks for the passphrase again",
		Long: "A typed passphrase opens the key for one sitting: 12 hours, or the time of sitting in profile.toml. lock ends the sitting, under each of\n" +
			"your conventions. It also locks a running hotline watch, and the desk in the browser. They go on ringing, and ask for the passphrase\n" +
			"or PIN before they change anything. A paired telephone still signs with its passkey.\n\n" +
			"lock fails with the code " + codeNotLocked + " if --home is no officer's folder, or if a key stays unlocked. That is so if profile.toml\n" +
			"names a file with the passphrase or PIN. It locks all that it can even then.",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			var wasOpen bool
			var locked []string
			var faults error
			for _, home := range homesToLock(a.Home) {
				open, err := lockHome(home)
				if wasOpen, faults = wasOpen || open, errors.Join(faults, err); err == nil {
					locked = append(locked, home)
				}
			}

			err := a.PrintJSONOrText(map[string]bool{"was_open": wasOpen, "locked": faults == nil}, func(w io.Writer) {
				for _, home := range locked {
					fmt.Fprintf(w, "the key is locked for the folder %s\n", prose.OneLine(home))
				}
			})
			if faults != nil {
				return fault.Refuse(codeNotLocked, "correct the cause that the text names, then try again",
					"a key may still be UNLOCKED: %s", prose.OneLine(faults.Error()))
			}
			return err
		},
	}
}

// homesToLock returns the folders of all the officer's conventions, in and around the given one.
func homesToLock(given string) []string {
	if absolute, err := filepath.Abs(given); err == nil {
		given = absolute
	}
	list, err := officer.Homes(given)
	if err != nil {
		return []string{given} // locking it names the fault
	}

	_, others := home.FoldersAround(given)
	for _, h := range others {
		if !slices.Contains(list, h.Dir) {
			list = append(list, h.Dir)
		}
	}
	return list
}

// lockHome locks the key of one folder. It fails unless the next signature needs a typed secret.
func lockHome(homeDir string) (wasOpen bool, err error) {
	// Lock first: the settings may have been damaged after the key was unlocked.
	wasOpen, err = unlock.StopSigning(homeDir)
	settings, _, unread := officer.Load(homeDir) // a fault in the documents does not matter here
	switch {
	case settings == nil:
		return wasOpen, fmt.Errorf("--home must name your folder, and its settings must be readable: %w", unread)
	case err == nil && settings.Passphrase != "prompt":
		return wasOpen, fmt.Errorf("%s in %s says where commands read the passphrase or PIN", home.SettingsFile, homeDir)
	}
	return wasOpen, err
}
