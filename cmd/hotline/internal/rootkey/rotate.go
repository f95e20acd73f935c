package rootkey

import (
	"strconv"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/setup"
)

func newKeyRotateCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "rotate", Short: "Replace the log, service, witness and sealing keys of the group", Args: cobra.NoArgs,
		Long: "Makes new keys for the group and signs a directory that names them. The group takes that directory\n" +
			"only when every node holds the new keys, and changes over without a restart. The old keys stay, so\n" +
			"old bodies stay readable. A party without nodes gets a new sealing key.\n\n" +
			"The nodes keep their TLS keys. If a node's disk is in other hands, first run hotline node replace for\n" +
			"that node. A party of one node gives --node-key instead.",
	}
	nodeKey := cmd.Flags().Bool("node-key", false, "also replace the TLS key of the party's only node, which needs a restart")
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, _ []string) (*setup.Changed, error) {
		c.Given.NodeKey = *nodeKey
		return c.RotateKeys()
	})
}

func newKeyDestroyCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "destroy NUMBER", Short: "Destroy the retired sealing key of an earlier directory",
		Args: cobra.ExactArgs(1),
		Long: "Signs a directory that orders the sealing key of directory NUMBER destroyed. The party can then no\n" +
			"longer read the bodies, files and notes of that time. The log and its audits do not change, and other\n" +
			"parties keep their copies. The group refuses the order while a duty, a draft or an envelope needs\n" +
			"the key. Once it has accepted, --finish removes the copies in the party's folder.\n\n" +
			"With --backup, it first says how many cases that makes unreadable. So does hotlined import --dry-run.",
	}
	backup := cmd.Flags().String("backup", "", "count the cases in this backup, which was taken after the rotation")
	finish := cmd.Flags().Bool("finish", false,
		"remove the key from the party's folder, after the group has accepted the order")
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		number, err := strconv.ParseUint(args[0], 10, 64)
		if err != nil {
			return nil, cli.NewUsageError("%q is no number of a directory: write it like 1", args[0])
		}
		if *finish {
			return c.DeleteSealingKeyCopies(number)
		}
		c.Given.Backup = *backup
		return c.OrderSealingKeyDestroyed(number)
	})
}
