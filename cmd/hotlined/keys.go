package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/party/ceremony"
)

func newKeysCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{Use: "keys", Short: "manage the group's keys on this machine", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	cmd.AddCommand(&cobra.Command{
		Use: "add FOLDER", Short: "give this node the group's next or retired keys", Args: cobra.ExactArgs(1),
		Long: "add tests the group's key files in FOLDER with the node's passphrase, and copies those that the node\n" +
			"lacks. It replaces no key. A running node finds them without a restart, and uses them once a\n" +
			"directory names them. hotline key rotate makes such a folder. A new TLS key for this node in it\n" +
			"is copied too, and used from the first start after the import.",
		RunE: func(c *cobra.Command, args []string) error { return installGroupKeys(c.OutOrStdout(), *path, args[0]) },
	})
	return cmd
}

func installGroupKeys(out io.Writer, path, folder string) error {
	cfg, path, err := packaged.findAndLoadConfig(path)
	if err != nil {
		return err
	}
	if err := redirectCredentialsToFiles(cfg, path); err != nil {
		return err
	}
	pass, err := readPassphrase(cfg.Keys.Passphrase)
	if err != nil {
		return err
	}
	info, err := os.Stat(cfg.Keys.Dir)
	if err != nil {
		return err
	}
	offered := 0
	own, brought := ceremony.OpenKeyring(cfg.Keys.Dir, pass), ceremony.OpenKeyring(folder, pass)
	// The node's key comes first: the group's keys are what lets the import pass.
	added, err := own.AddNodeKeys(brought, cfg.Node)
	if err == nil {
		var ofGroup []string
		ofGroup, err = own.Add(brought, func(string, keys.ID) bool { offered++; return true })
		added = append(added, ofGroup...)
	}
	for _, file := range added {
		fmt.Fprintln(out, "added", file)
	}
	if len(added) > 0 && os.Geteuid() == 0 {
		// Hand the new key files to the service's user, who could not open files owned by root.
		err = errors.Join(err, chownFilesOwnedByRoot(filepath.Join(cfg.Keys.Dir, ceremony.KeyringDir), ownerOf(info)))
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w: bring the folder that hotline key rotate made for %s", err, cfg.Party)
	case offered == 0:
		return fmt.Errorf("%s holds no keys of a group: name the folder that hotline key rotate made", folder)
	}
	fmt.Fprintf(out, "node %s holds the %d keys of %s\n", cfg.Node, offered, folder)
	return nil
}
