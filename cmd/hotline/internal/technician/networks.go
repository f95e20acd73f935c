package technician

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/sensor"
)

func newNetworksCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("networks",
		"Exchange lists of networks with other parties, so that an attack leads to the right party",
		newNetworksSendCmd(a), newNetworksFetchCmd(a))
}

func newNetworksSendCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send [FILE]",
		Short: "Send the networks of your own party, sealed to other parties",
		Long: "Sends the networks in FILE, one network, range or row of a registry a line, or else the prefixes in profile.toml. Neighbouring networks are merged, and\n" +
			"networks for local use are left out. The list replaces the one that your party sent before. One statement has room for about 900\n" +
			"networks; a longer list takes several.\n\n" + replacementHelp,
		Args: cobra.MaximumNArgs(1),
	}
	to := cmd.Flags().StringSlice("to", []string{form.Everybody}, "addressees, or all")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		list, err := loadOurNetworks(s, args)
		if err != nil {
			return err
		}
		return signing.SendList(ctx, s, func() (*officer.Act, error) {
			return s.PrepareNetworks(ctx, list, cli.PartyCodes(*to))
		})
	})
	return cmd
}

// loadOurNetworks returns our party's networks from the named file, or else from the profile.
func loadOurNetworks(s *cli.Session, args []string) (list []netip.Prefix, err error) {
	if len(args) > 0 {
		if list, err = sensor.ReadNetworksOf(args[0], s.Party()); err != nil {
			return nil, fault.Refuse(fault.CodeFile,
				"correct the file: hotline networks send --help shows its form",
				"%s: %v", args[0], err)
		}
		return list, nil
	}
	if len(s.Settings.Prefixes) == 0 {
		return nil, fault.Refuse(fault.CodeFile,
			"add them as prefixes, or name a file: hotline networks send --help",
			"%s lists no networks of %s", home.SettingsFile, s.Party())
	}
	return officer.OwnNetworks(s.Settings), nil
}

func newNetworksFetchCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fetch DIR",
		Short: "Write the newest lists of other parties into a directory, for the sensors",
		Long: "Writes a file such as XB.txt for each party that has sent its networks. Name the directory in hotlined.toml ([territory], parties) and\n" +
			"restart the node: triage then shows attacks out of these networks as seen from XB. A file that you made yourself stays as it is.",
		Args: cobra.ExactArgs(1),
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		found, err := s.Reader().Networks(ctx)
		if err != nil {
			return err
		}
		if len(found) > 0 {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
		}
		left := map[hotline.Party]string{}
		for p, list := range found {
			if !s.MayRelyOnAnswers(ctx) {
				left[p] = "this answer is old, and the directory may have a newer list"
				continue
			}
			if left[p], err = sensor.KeepNetworks(args[0], p, prose.Clock(list.Sent), list.Networks); err != nil {
				return err
			}
		}
		return s.PrintJSONOrText(map[string]any{"networks": words.JSONValue(found)}, func(w io.Writer) {
			for _, p := range slices.Sorted(maps.Keys(found)) {
				fmt.Fprintf(w, "%s  sent %s, networks: %d\n", p, prose.Clock(found[p].Sent),
					strings.Count(string(found[p].Networks), "\n"))
				if left[p] != "" {
					fmt.Fprintf(w, "  not written: %s\n", prose.OneLine(left[p]))
				}
			}
			if len(found) == 0 {
				fmt.Fprintln(w, "no party has sent its networks")
			}
		})
	})
	return cmd
}

const replacementHelp = "The command shows what changes. If that would undo a colleague's list, it asks; a script needs --despite undoes-list."
