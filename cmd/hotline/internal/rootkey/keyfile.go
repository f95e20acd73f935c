package rootkey

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/party/ceremony"
)

// keyView is the text and JSON output for a public key.
type keyView struct {
	Name        string `json:"name,omitempty"`
	Purpose     string `json:"purpose"`
	Algorithm   string `json:"algorithm"`
	Address     string `json:"address,omitempty"`
	Fingerprint string `json:"fingerprint"`
	Key         string `json:"key_id"`
	Private     bool   `json:"private,omitempty"`
}

func newKeyView(k *ceremony.PublicKey) keyView {
	id := k.Signing.ID()
	if !k.Sealing.IsZero() {
		id = k.Sealing.ID()
	}
	return keyView{Name: k.Name, Purpose: k.Purpose, Algorithm: k.Algorithm(), Address: k.Address,
		Fingerprint: k.Fingerprint(), Key: id.String()}
}

// describeKeys returns each key with its fingerprint, which two people compare by reading it aloud.
func describeKeys(views ...keyView) (text string) {
	for _, v := range views {
		place := v.Purpose
		if v.Name != "" {
			place = v.Name + " " + place
		}
		if v.Address != "" {
			place += " at " + v.Address
		}
		text += fmt.Sprintf("%s (%s)\n  %s\n", place, v.Algorithm, v.Fingerprint)
	}
	return text
}

// showNewKey prints a newly generated key and what its owner should do next.
func showNewKey(a *cli.App, k *ceremony.PublicKey, hintFormat string, args ...any) error {
	v := newKeyView(k)
	return a.PrintJSONOrTextf(v, "%s\n%s", describeKeys(v), fmt.Sprintf(hintFormat, args...))
}

// addKDFFlag adds --kdf. The result is set before the command runs.
func addKDFFlag(cmd *cobra.Command) *keys.Cost {
	kdf := cmd.Flags().String("kdf", "standard",
		"cost of one guess at the passphrase: standard (64 MiB, RFC 9106), or testnet, which protects nothing")
	cost := keys.DefaultCost()
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if *kdf == "testnet" {
			cost = keys.TestnetCost()
		} else if *kdf != "standard" {
			return cli.NewUsageError("--kdf is standard or testnet, not %q", *kdf)
		}
		return nil
	}
	return &cost
}

func newKeyCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("key", "Look at key files, change their passphrase, and rotate or destroy the group's keys",
		newKeyShowCmd(a), newKeyPassphraseCmd(a), newKeyRotateCmd(a), newKeyDestroyCmd(a))
}

func newKeyShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE...",
		Short: "Show purpose and fingerprint of public or private key files, or of a key in a token",
		Long: "Shows the public part of key files, and of keys in tokens (pkcs11:token=LABEL;object=LABEL?module-path=FILE). It asks for no passphrase, so it proves nothing about a private key: compare the\n" +
			"fingerprint with its owner over another channel.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			views := []keyView{}
			for _, path := range args {
				k, private, err := inspectKey(path)
				if err != nil {
					return err
				}
				v := newKeyView(k)
				v.Private = private
				views = append(views, v)
			}
			return a.PrintJSONOrTextf(views, "%s", describeKeys(views...))
		},
	}
}

// inspectKey reads the public part of a key file, or of the key at a PKCS#11 URI.
func inspectKey(path string) (k *ceremony.PublicKey, private bool, err error) {
	if !token.IsAddress(path) {
		return ceremony.InspectKey(path)
	}
	a, err := token.ParseAddress(path)
	if err != nil {
		return nil, false, err
	}
	public, err := token.Inspect(a)
	return &ceremony.PublicKey{Signing: public, Purpose: fmt.Sprintf("key %q in token %q", a.Object, a.Token)}, true, err
}

func newKeyPassphraseCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "passphrase FILE -o NEW",
		Short: "Change the passphrase of a private key file",
		Long: "The old file stays as it is, for nothing is ever overwritten: destroy it once the new one is in its place.\n" +
			"--passphrase opens the old file, --new-passphrase locks the new one.",
		Args: cobra.ExactArgs(1),
	}
	out := cmd.Flags().StringP("output", "o", "", "the new key file")
	next := cmd.Flags().String("new-passphrase", "prompt", "where the new passphrase comes from")
	cost := addKDFFlag(cmd)
	markFlagsRequired(cmd, "output")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		old, err := a.ReadExistingPassphrase()
		if err != nil {
			return err
		}
		pass, err := a.ReadNewPassphrase(*next, "passphrase")
		if err != nil {
			return err
		}
		if err := ceremony.Relock(args[0], *out, old, pass, *cost); err != nil {
			return err
		}
		return a.PrintJSONOrTextf(map[string]string{"file": *out}, "%s opens with the new passphrase\n", *out)
	}
	return cmd
}

// markFlagsRequired marks flags as required. It panics on an unknown name, which is a programming
// error.
func markFlagsRequired(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err)
		}
	}
}

// openRootKey opens a root key, in a file or in a token, with the passphrase of --passphrase.
func openRootKey(a *cli.App, pathOrTokenURI string) (keys.Signer, error) {
	if _, err := os.Stat(pathOrTokenURI); err != nil && !token.IsAddress(pathOrTokenURI) {
		// fail before asking for a passphrase
		return nil, err
	}
	pass, err := readSecretOf(a, pathOrTokenURI)
	if err != nil {
		return nil, err
	}
	defer clear(pass)
	return ceremony.OpenKey(pathOrTokenURI, keys.PurposeRoot, pass)
}

// readSecretOf returns the passphrase of the key at place, or the PIN of its token.
func readSecretOf(a *cli.App, place string) ([]byte, error) {
	return keys.Passphrase(a.Passphrase, func(label string) ([]byte, error) {
		return a.AskSecret(token.SecretName(place, label))
	})
}
