package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/ceremony"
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

// print prints the key and its fingerprint, which two people compare by reading it aloud.
func (v keyView) print(w io.Writer) {
	place := v.Purpose
	if v.Name != "" {
		place = v.Name + " " + place
	}
	if v.Address != "" {
		place += " at " + v.Address
	}
	fmt.Fprintf(w, "%s (%s)\n  %s\n", place, v.Algorithm, v.Fingerprint)
}

// showNewKey prints a newly generated key and what its owner should do next.
func (a *app) showNewKey(k *ceremony.PublicKey, hintFormat string, args ...any) error {
	return a.printJSONOrText(newKeyView(k), func(w io.Writer) {
		newKeyView(k).print(w)
		fmt.Fprintf(w, "\n"+hintFormat, args...)
	})
}

// addKDFFlag adds --kdf, and returns a function for its value.
func addKDFFlag(cmd *cobra.Command) func() (keys.Cost, error) {
	kdf := cmd.Flags().String("kdf", "standard",
		"cost of one guess at the passphrase: standard (64 MiB, RFC 9106), or testnet, which protects nothing")
	return func() (keys.Cost, error) {
		switch *kdf {
		case "standard":
			return keys.DefaultCost(), nil
		case "testnet":
			return keys.TestnetCost(), nil
		}
		return keys.Cost{}, newUsageError("--kdf is standard or testnet, not %q", *kdf)
	}
}

func newKeyCmd(a *app) *cobra.Command {
	return newParentCmd("key", "Look at key files, change their passphrase, and rotate or destroy the group's keys",
		newKeyShowCmd(a), newKeyPassphraseCmd(a), newKeyRotateCmd(a), newKeyDestroyCmd(a))
}

func newKeyShowCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE...",
		Short: "Show purpose and fingerprint of public or private key files, or of a key in a token",
		Long: "Shows the public part of key files, and of keys in tokens (pkcs11:token=LABEL;object=LABEL?module-path=FILE). It asks for no passphrase, so it proves nothing about a private key: compare the\n" +
			"fingerprint with its owner over another channel.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			views := []keyView{}
			for _, path := range args {
				if token.IsAddress(path) {
					k, err := readTokenKey(path)
					if err != nil {
						return err
					}
					views = append(views, k)
					continue
				}
				k, private, err := ceremony.InspectKey(path)
				if err != nil {
					return err
				}
				v := newKeyView(k)
				v.Private = private
				views = append(views, v)
			}
			return a.printJSONOrText(views, func(w io.Writer) {
				for _, v := range views {
					v.print(w)
				}
			})
		},
	}
}

// readTokenKey reads the public key at a PKCS#11 URI from the hardware token.
func readTokenKey(address string) (keyView, error) {
	a, err := token.ParseAddress(address)
	if err != nil {
		return keyView{}, err
	}
	public, err := token.Inspect(a)
	if err != nil {
		return keyView{}, err
	}
	v := newKeyView(&ceremony.PublicKey{Signing: public, Purpose: fmt.Sprintf("key %q in token %q", a.Object, a.Token)})
	v.Private = true
	return v, nil
}

func newKeyPassphraseCmd(a *app) *cobra.Command {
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
		c, err := cost()
		if err != nil {
			return err
		}
		old, err := a.readExistingPassphrase()
		if err != nil {
			return err
		}
		pass, err := a.readNewPassphrase(*next, "passphrase")
		if err != nil {
			return err
		}
		if err := ceremony.Relock(args[0], *out, old, pass, c); err != nil {
			return err
		}
		return a.printJSONOrTextf(map[string]string{"file": *out}, "%s opens with the new passphrase\n", *out)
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
func (a *app) openRootKey(pathOrTokenURI string) (keys.Signer, error) {
	if _, err := os.Stat(pathOrTokenURI); err != nil && !token.IsAddress(pathOrTokenURI) {
		// fail before asking for a passphrase
		return nil, err
	}
	pass, err := a.readExistingPassphrase()
	if err != nil {
		return nil, err
	}
	defer clear(pass)
	return ceremony.OpenKey(pathOrTokenURI, keys.PurposeRoot, pass)
}
