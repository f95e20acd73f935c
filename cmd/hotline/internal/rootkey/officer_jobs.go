package rootkey

import (
	"context"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/setup"
)

const lockOutHelp = "allow a directory that locks every officer out, when all keys are stolen"

func newOfficerAddCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add NAME=ROLE[,ROLE][@SEAT]",
		Short: "Add an officer, or change an officer's roles",
		Long: "Makes the officer's key and home, and signs the next directory. An officer who has made their own key\n" +
			"(hotline officer new) sends its public file for --public. For a listed officer it sets the roles\n" +
			"and the seat: repeat those that stay. Without @SEAT the officer acts for both seats.\n" +
			"Roles: operator, releaser, liaison, authority, auditor, technician; or reporter alone.\n" +
			"A program that only reads (suite 3) has one of reader-clear, reader-green, reader-amber,\n" +
			"reader-amber-strict and reader-red: the strictest TLP label that it may see.",
		Example: "  hotline officer add XA-L2=liaison --dir XA",
		Args:    cobra.ExactArgs(1),
	}
	public := cmd.Flags().String("public", "", "public file of a key that the officer has made")
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		return c.AddOfficer(args[0], *public)
	})
}

func newOfficerRemoveCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "remove NAME...",
		Short:   "Remove officers",
		Long:    "Signs the next directory without these officers. Their desks close when a node takes it.",
		Example: "  hotline officer remove XA-L2 --dir XA",
		Args:    cobra.MinimumNArgs(1),
	}
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		return c.RemoveOfficers(args)
	})
}

func newOfficerRenewCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "renew [NAME...]",
		Short: "Renew officers' keys, or replace a lost one",
		Long: "Signs the next directory, in which the keys of the named officers, or of all, are valid for five more\n" +
			"years. The officers keep their keys, and their desks follow by themselves. --new-key replaces the keys\n" +
			"instead, which also ends a suspension. It makes key files. For a key in a token, the officer runs\n" +
			"hotline officer new --token, and you give the public file for --public, with NAME.token beside it.",
		Example: "  hotline officer renew --dir XA\n  hotline officer renew XA-L2 --new-key --dir XA",
	}
	var given setup.Renewal
	cmd.Flags().StringVar(&given.Until, "until", "", "end of the keys, like 2031-06-30 (in five years)")
	cmd.Flags().BoolVar(&given.NewKey, "new-key", false, "make new keys; the old ones stop working")
	cmd.Flags().StringVar(&given.Public, "public", "", "public file of a new key that the officer has made")
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		if given.Names = args; given.Public != "" && len(args) != 1 {
			return nil, cli.NewUsageError("--public is the key of one officer: name exactly one")
		}
		return c.RenewOfficers(given)
	})
}

func newOfficerSuspendCmd(a *cli.App) *cobra.Command {
	var yes bool
	var key string
	cmd := &cobra.Command{
		Use:   "suspend NAME",
		Short: "Bar a lost key at once, as an authority",
		Long: "Closes the officer's desks, drops the drafts that name the key, and refuses all that it signs. It needs\n" +
			"no root key. Deadlines run on, and all authorities are paged. The last holder of a role cannot be\n" +
			"suspended. It cannot be undone: it ends when a directory replaces or removes the key.\n\n" +
			"If the officer has got a new key in the last 30 days, the lost key may be the old one, which is dead already.\n" +
			"A person is told so. With --yes, or without a terminal, the command fails unless --key names the new key.",
		Example: "  hotline officer suspend XA-L2",
		Args:    cobra.ExactArgs(1),
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		name := strict.Party(args[0])
		isAsked := !yes && s.IsInteractive()
		replaced, err := checkKeyToSuspend(ctx, s, name, key, isAsked)
		if err != nil {
			return err
		}

		if isAsked {
			p := s.NewPrinter(s.Err)
			if replaced != 0 {
				cli.WriteWrappedText(p, p.Say("suspend-new-key", "officer", name, "time", p.Clock(replaced)))
			}
			cli.WriteWrappedText(p, p.Say("suspend-means", "officer", name))
			if err := s.PromptForYes(p.Say("suspend-confirm") + " "); err != nil {
				return err
			}
		}
		if err := s.Suspend(ctx, name); err != nil {
			return err
		}
		return s.PrintJSONOrTextf(map[string]string{"suspended": name},
			"The key of %[1]s is suspended.\nNext, where the root key is, run one of:\n\n"+
				"    hotline officer renew %[1]s --new-key --dir DIR\n    hotline officer remove %[1]s --dir DIR\n\n"+
				"DIR is the party's folder for this convention. For a new key in a token, give --public FILE instead of --new-key.\n%[2]s",
			name, suspensionsElsewhere(s, name))
	})
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.Flags().StringVar(&key, "key", "", "suspend only the key with this id; the first 8 digits are enough")
	return cmd
}
