package rootkey

import (
	"cmp"
	"path/filepath"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

func newPartyCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("party", "Make the keys of a party", newPartyInitCmd(a))
}

func newPartyInitCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "init CODE --dir DIR",
		Short: "Make the root key of a party and the keys of its group",
		Long: "Makes DIR/root.key, which signs the convention and the directory and is kept offline, and in DIR/group the keys that all\n" +
			"nodes of the party share: log, service, witness, witness-pq and sealing. Beside each stands a public file (.pub), to hand on.\n" +
			"Do this on a machine without a network. Nothing is ever overwritten.",
		Example: "  hotline party init XA --dir /media/XA",
		Args:    cobra.ExactArgs(1),
	}
	dir := cmd.Flags().String("dir", "", "where the keys are written")
	group := cmd.Flags().String("group-passphrase", "",
		"where the passphrase of the group's keys comes from, if not from --passphrase")
	cost := addKDFFlag(cmd)
	markFlagsRequired(cmd, "dir")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		rootPass, err := a.ReadNewPassphrase(a.Passphrase, "passphrase of the root key")
		if err != nil {
			return err
		}
		groupPass, err := a.ReadNewPassphrase(cmp.Or(*group, a.Passphrase), "passphrase of the group's keys")
		if err != nil {
			return err
		}
		root, keys, err := ceremony.InitParty(*dir, hotline.Party(args[0]), rootPass, groupPass, *cost)
		if err != nil {
			return err
		}
		views := []keyView{newKeyView(root)}
		for _, k := range keys {
			views = append(views, newKeyView(k))
		}
		return a.PrintJSONOrTextf(views, "%s\nKeep %s offline; hand on %s. The keys in %s go to the nodes (hotline node new).\n",
			describeKeys(views...), filepath.Join(*dir, ceremony.RootKeyFile), filepath.Join(*dir, "root"+ceremony.PublicExt),
			filepath.Join(*dir, ceremony.GroupDir))
	}
	return cmd
}
