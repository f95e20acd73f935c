package rootkey

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup"
)

func newOfficerCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("officer", "List, add, remove, renew or suspend officers", newOfficerListCmd(a),
		newOfficerAddCmd(a), newOfficerRemoveCmd(a), newOfficerRenewCmd(a), newOfficerSuspendCmd(a), newOfficerNewCmd(a))
}

func newOfficerNewCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "new NAME --dir DIR",
		Short: "Make an officer's key, and the public file for the keeper of the directory",
		Long: "Makes DIR/NAME.key, which stays with the officer, and DIR/NAME.pub, which goes to the keeper of the party's directory.\n" +
			"Both read the fingerprint to each other. NAME is a role name such as XA-L3, never the name of a person.",
		Example: "  hotline officer new XA-L3 --dir ~/hotline",
		Args:    cobra.ExactArgs(1),
	}
	dir := cmd.Flags().String("dir", "", "where the key is written")
	algName := cmd.Flags().String("alg", "ed25519", "ed25519 or es256; in a token the default is es256")
	place := cmd.Flags().String("token", "",
		"make the key in a token: pkcs11:token=LABEL;object=LABEL?module-path=FILE; the passphrase is its PIN")
	existing := cmd.Flags().Bool("existing", false, "with --token: use the key that the token already holds")
	cost := addKDFFlag(cmd)
	markFlagsRequired(cmd, "dir")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *existing && (*place == "" || cmd.Flags().Changed("alg")) {
			return cli.NewUsageError("--existing needs --token, and takes no --alg: the key has its algorithm")
		}
		alg, err := ceremony.OfficerAlgorithm(*algName)
		if err != nil {
			return err
		}
		if *place != "" {
			if !cmd.Flags().Changed("alg") {
				alg = 0 // let the token choose its best algorithm
			}
			return newOfficerInToken(a, *dir, strict.Party(args[0]), *place, alg, *existing)
		}
		pass, err := a.ReadNewPassphrase(a.Passphrase, "passphrase")
		if err != nil {
			return err
		}
		k, err := ceremony.NewOfficer(*dir, strict.Party(args[0]), alg, pass, *cost)
		if err != nil {
			return err
		}
		return showNewKey(a, k, "Hand %s to the keeper of the directory, and read the fingerprint to each other.\n",
			filepath.Join(*dir, k.Name+ceremony.PublicExt))
	}
	return cmd
}

func newOfficerInToken(a *cli.App, dir, name, place string, alg keys.Algorithm, existing bool) error {
	pin, err := readSecretOf(a, place)
	if err != nil {
		return err
	}
	defer clear(pin)
	var key keys.Signer
	if existing {
		key, err = ceremony.OpenExistingTokenKey(place, pin)
	} else if key, err = ceremony.CreateInToken(place, alg, pin); errors.Is(err, token.ErrExists) {
		err = fmt.Errorf("%w, or use this key with --existing", err)
	}
	if err != nil {
		return err
	}
	k, err := ceremony.ShowOfficer(dir, name, key)
	if err != nil {
		return err
	}
	if err := setup.WritePKCS11URI(dir, name, place); err != nil {
		return err
	}
	return showNewKey(a, k, "Hand %s to the keeper of the directory, and read the fingerprint to each other.\n"+
		"Hand over %s.token too. Without it, write in %s of this officer\n\n  key = \"%s\"\n",
		filepath.Join(dir, name+ceremony.PublicExt), filepath.Join(dir, name), home.SettingsFile, place)
}
