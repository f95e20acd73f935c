package rootkey

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup"
)

func newNodeCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("node", "List, start, add, remove or replace nodes", newNodeListCmd(a),
		newNodeNewCmd(a), newNodeStartCmd(a), newNodeAddCmd(a), newNodeRemoveCmd(a), newNodeReplaceCmd(a))
}

func newNodeAddCmd(a *cli.App) *cobra.Command {
	var addition setup.Addition
	cmd := &cobra.Command{
		Use:   "add ADDRESS...",
		Short: "Add machines to the group, with the settings and page channels of a node",
		Long: "Signs one directory with a new node for each ADDRESS, and makes their folders. An address is IP:port,\n" +
			"as other parties reach the machine. One that is listed already changes nothing.\n\n" +
			"Three nodes keep working if one fails, and five if two fail. Two nodes stop if either fails, so\n" +
			"add two at once. A group has at most five.\n\n" +
			"Settings, page channels and their secrets come from --settings: a copy of /etc/hotline/NAME from\n" +
			"the machine of a node. Its sensors and its gateway for envelopes stay with that node.",
		Example: "  hotline node add 192.0.2.2:4870 192.0.2.3:4870 --settings /media/stick/XA-1",
		Args:    cobra.MinimumNArgs(1),
	}
	addSettingsFlags(cmd, &addition.Settings, &addition.WithoutChannels)
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		addition.Addresses = args
		return c.AddNodes(addition)
	})
}

// addSettingsFlags adds the flags that say from where a new node takes its settings.
func addSettingsFlags(cmd *cobra.Command, settings *string, withoutChannels *bool) {
	cmd.Flags().StringVar(settings, "settings", "", "folder or hotlined.toml of a node, as it is on its machine")
	cmd.Flags().BoolVar(withoutChannels, "without-channels", false, "accept settings without a page channel")
}

func newNodeRemoveCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove NODE",
		Short: "Take one node out of the group",
		Long: "Signs a directory without NODE, which may be the leader, but not the last node. After the import,\n" +
			"stop its machine, or remove another node, only when hotline node list no longer shows NODE as a\n" +
			"voter. A removed node never returns; hotline node add gives its machine a new one.",
		Example: "  hotline node remove XA-3",
		Args:    cobra.ExactArgs(1),
	}
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		return c.RemoveNode(args[0])
	})
}

func newNodeReplaceCmd(a *cli.App) *cobra.Command {
	var r setup.Replacement
	var moves []string
	cmd := &cobra.Command{
		Use:   "replace NODE",
		Short: "Put a new machine in the place of a node, with its settings and page channels",
		Long: "Signs a directory with a new node in the place of NODE, and makes the new node's folder. The new\n" +
			"node has a new name. Its settings, page channels and their secrets come from --settings: a copy\n" +
			"of /etc/hotline/NAME from the machine of NODE or of another node. Files that are not in that\n" +
			"copy are listed at the end. The group needs a majority of its nodes; a party of one node moves\n" +
			"its data, or restores a backup.\n\n" +
			"With --move in place of NODE, nodes keep their machines, names and keys, and only get new addresses.\n" +
			"That works for one node and for all, also in a party of one node.",
		Example: "  hotline node replace XA-1 --settings /media/stick/XA-2\n" +
			"  hotline node replace XA-1 --addr 192.0.2.9:4870 --settings /media/stick/XA-1\n" +
			"  hotline node replace --move XA-1=192.0.2.9:4870",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(moves) == 0 {
				return cobra.ExactArgs(1)(cmd, args)
			}
			if len(args) > 0 || r != (setup.Replacement{}) {
				return errors.New("--move NODE=IP:PORT changes only addresses: give no other NODE, and no settings")
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&moves, "move", nil, "NODE=IP:PORT: only give this node a new address; repeat it for more nodes")
	flags.StringVar(&r.Address, "addr", "", "IP:port of the new machine; with --yes the default is that of NODE")
	addSettingsFlags(cmd, &r.Settings, &r.WithoutChannels)
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		r.Moves = strings.Join(moves, " ")
		if len(args) > 0 {
			r.Node = args[0]
		}
		return c.ReplaceNode(r)
	})
}

func newNodeNewCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "new NAME --addr IP:PORT --group DIR --dir OUT",
		Short: "Make a node's TLS key and put the group's keys beside it",
		Long: "Makes OUT, the key directory of one node: tls.key of its own, and copies of the group's key files. The passphrase is that of\n" +
			"the group's keys, and opens all of them. OUT/NAME.pub goes to the keeper of the party's directory.",
		Example: "  hotline node new XA-1 --addr 192.0.2.1:4870 --group XA/group --dir XA-1",
		Args:    cobra.ExactArgs(1),
	}
	addr := cmd.Flags().String("addr", "", "IP address and port (UDP and TCP) under which others reach the node")
	group := cmd.Flags().String("group", "", "directory with the keys of the group, as hotline party init makes it")
	dir := cmd.Flags().String("dir", "", "the key directory to make")
	cost := addKDFFlag(cmd)
	markFlagsRequired(cmd, "addr", "group", "dir")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		pass, err := a.ReadExistingPassphrase()
		if err != nil {
			return err
		}
		k, err := ceremony.NewNode(*dir, strict.Party(args[0]), *addr, *group, pass, *cost)
		if err != nil {
			return err
		}
		return showNewKey(a, k, "%s holds all keys of the node. Hand %s to the keeper of the directory.\n",
			*dir, filepath.Join(*dir, k.Name+ceremony.PublicExt))
	}
	return cmd
}

func newNodeStartCmd(a *cli.App) *cobra.Command {
	var newGroup bool
	cmd := &cobra.Command{
		Use:   "start DIR",
		Short: "Check the folder of a node on its machine, and start the node",
		Long: "DIR is the folder of a node that hotline setup has filled. Where systemd runs, the folder becomes /etc/hotline/NAME and the node the\n" +
			"service hotlined@NAME; this needs root. Elsewhere the node runs in the folder, as a process of this user that outlives the terminal.\n" +
			"If its hotlined.toml sets instrument, NAME is like XA-1_nuclear. The service of another convention is never taken over.\n" +
			"Secrets that are open to other users are closed. A node that runs already goes on running.",
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&newGroup, "new-group", false,
		"first start of a group of several nodes; never for a node that has lost its data")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		ctx, stop := cli.InterruptibleContext(cmd)
		defer stop()
		n := setup.Node{Dir: args[0], NewGroup: newGroup, Tell: (&prompter{App: a}).Tell}
		return n.Start(ctx)
	}
	return cmd
}
