package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// newRestoreCmd returns the command that makes a data directory from a backup.
func newRestoreCmd(path *string) *cobra.Command {
	var from string
	var confirm bool
	cmd := &cobra.Command{
		Use: "restore", Short: "make the node's data directory from a backup", Args: cobra.NoArgs,
		Long: "restore --from DIR verifies a backup and writes the data directory of this node from it, which\n" +
			"must be absent or empty. The node then founds its group again: it signs nothing before every other party has said which head of\n" +
			"the log it holds. If one holds a newer head than the backup, the node never signs on this log.\n\n" +
			"restore --confirm-without-peers ends the waiting when there is a party that cannot be asked. Only a person can know that nothing\n" +
			"was signed after the backup.",
	}
	cmd.Flags().StringVar(&from, "from", "", "a backup, or a folder of backups for its newest")
	cmd.Flags().BoolVar(&confirm, "confirm-without-peers", false,
		"let a restored node sign without having heard every party")
	cmd.MarkFlagsMutuallyExclusive("from", "confirm-without-peers")
	cmd.MarkFlagsOneRequired("from", "confirm-without-peers")
	cmd.RunE = func(c *cobra.Command, _ []string) error {
		if confirm {
			return markForNextStart(c.OutOrStdout(), *path, node.ConfirmWithoutPeers,
				"signs from its next start on without having heard every party")
		}
		return restoreFromBackup(c.OutOrStdout(), *path, from)
	}
	return cmd
}

func restoreFromBackup(out io.Writer, path, from string) error {
	whole, path, err := packaged.findAndLoadConfig(path)
	if err != nil {
		return err
	}
	cfg := withoutPageChannels(whole)
	if err := redirectCredentialsToFiles(cfg, path); err != nil {
		return err
	}
	pass, err := readPassphrase(cfg.Keys.Passphrase)
	if err != nil {
		return err
	}
	var b *node.BackupInfo
	err = packaged.writeDataAndChown(cfg, func(cfg *config.Config) (err error) {
		if b, err = node.Restore(cfg, from, pass, newLogger(cfg.Log)); err == nil {
			recordRestoredVersion(cfg.Data)
		}
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s holds %d entries of %s, root %s; the node signs after every other party has reported which entries of this log it holds\n",
		cfg.Data, b.Manifest.Size, b.Manifest.Party, hotline.ID(b.Manifest.Root).Short())
	warnOfLaterSuspensions(out, b.AsOf)
	fmt.Fprintln(out, "If a data directory has survived, run hotlined recover --from DIR now: "+
		"that also takes its suspensions and addresses.")
	warnOfLaterAddresses(out, whole)
	packaged.warnAboutServiceAccess(out, cfg, path)
	return nil
}
