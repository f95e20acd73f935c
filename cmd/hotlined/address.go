package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

func newAddressCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{
		Use: "address [OFFICER [CHANNEL=ADDRESS...]]", Short: "show or change how officers are paged, on every node",
		Long: "address sets an officer's addresses and language on the node that runs on this machine. The other nodes\n" +
			"of the group take them over, and none needs a restart. They reach no other party. CHANNEL is the name\n" +
			"of a [[page]] table, and CHANNEL=none removes the address. What is not named stays as it is.\n\n" +
			"Such a setting takes the place of the one in hotlined.toml, and ends when the officer is removed.\n" +
			"Without a change, the command shows what is in force.",
		Example: "  hotlined address XA-L2 phone=4711 --language fr",
	}
	language := cmd.Flags().String("language", "", "language of the officer's pages: ar, zh, en, fr, ru or es")
	cmd.RunE = func(c *cobra.Command, args []string) error {
		change, err := parseAddressChange(args, *language)
		if err != nil {
			return err
		}
		cfg, _, err := packaged.findAndLoadConfig(*path)
		if err != nil {
			return err
		}
		if change.Language == "" && len(change.Addresses) == 0 {
			return printAddresses(c.OutOrStdout(), cfg, change.Name)
		}
		return changeAddresses(c.Context(), c.OutOrStdout(), cfg, change)
	}
	return cmd
}

func parseAddressChange(args []string, language string) (config.Officer, error) {
	o := config.Officer{Language: language, Addresses: map[string]string{}}
	if len(args) == 0 && language == "" {
		return o, nil
	}
	if len(args) == 0 || strings.Contains(args[0], "=") {
		return o, errors.New("name the officer first, like XA-L2 phone=4711")
	}
	o.Name = strict.Party(args[0])
	for _, pair := range args[1:] {
		channel, address, _ := strings.Cut(pair, "=")
		channel = strings.ToLower(channel)
		if _, twice := o.Addresses[channel]; twice {
			return o, fmt.Errorf("%q is named twice: an officer has one address on a channel", channel)
		}
		if strings.TrimSpace(address) == "" {
			return o, fmt.Errorf("%q gives no address: write it like phone=4711, in quotes if it has blanks, "+
				"or phone=none to remove one", pair)
		}
		if strings.EqualFold(address, "none") {
			address = ""
		}
		o.Addresses[channel] = address
	}
	return o, nil
}

func changeAddresses(ctx context.Context, out io.Writer, cfg *config.Config, change config.Officer) error {
	body, err := json.Marshal(change)
	if err != nil {
		return err
	}
	var unconfirmed []string
	err = askRunningNode(ctx, cfg.Data, http.MethodPost, "/address", bytes.NewReader(body), &unconfirmed)
	if errors.Is(err, errNotRunning) {
		return runFailure{fmt.Errorf("%s: %w: start it, or run this on another node", cfg.Node, err)}
	}
	if err != nil {
		return err
	}
	if err := printAddresses(out, cfg, change.Name); err != nil {
		return err
	}
	printWarnings(out, unconfirmed)
	if len(unconfirmed) == 0 {
		fmt.Fprintln(out, "every node of the group has the change")
	}
	fmt.Fprintf(out, "send a TEST with: hotlined test-page %s\n", change.Name)
	return nil
}

// printAddresses prints how the node pages an officer, or each officer if name is "".
func printAddresses(out io.Writer, cfg *config.Config, name string) error {
	officers, err := node.PagedOfficers(cfg)
	if err != nil {
		return err
	}
	officers = slices.DeleteFunc(officers, func(o config.Officer) bool { return name != "" && o.Name != name })
	if len(officers) == 0 {
		fmt.Fprintf(out, "node %s has no address of %s\n", cfg.Node, hotline.Printable(cmp.Or(name, "any officer")))
	}
	for _, o := range officers {
		line := o.Name + "  language " + cmp.Or(o.Language, "en")
		for _, channel := range slices.Sorted(maps.Keys(o.Addresses)) {
			line += "  " + channel + "=" + o.Addresses[channel]
		}
		fmt.Fprintln(out, hotline.Printable(line))
	}
	return nil
}

// warnOfLaterAddresses says what a recovery undoes without a trace, and prints the result: only the
// lost nodes knew of a later change, and a page to an old address still succeeds.
func warnOfLaterAddresses(out io.Writer, cfg *config.Config) {
	fmt.Fprintln(out, "Officers are paged as follows. Compare these addresses with today's, and correct them with "+
		"hotlined address once the node runs.")
	if err := printAddresses(out, cfg, ""); err != nil {
		fmt.Fprintf(out, "warning: the addresses cannot be read: %v\n", err)
	}
}

// withoutPageChannels returns cfg for a command that wakes nobody, and so must not wait for the
// channels' secrets.
func withoutPageChannels(cfg *config.Config) *config.Config {
	quiet := *cfg
	quiet.Pages = nil
	return &quiet
}

// usePagedOfficers gives cfg the addresses with which the node pages, and says where they differ
// from the file, so that nobody edits it in vain.
func usePagedOfficers(out io.Writer, cfg *config.Config) {
	paged, err := node.PagedOfficers(cfg)
	if err != nil {
		fmt.Fprintf(out, "warning: only the addresses in the configuration are used: %v\n", err)
	}
	for _, text := range describeOverriddenTables(cfg, paged) {
		fmt.Fprintln(out, "note:", text)
	}
	if len(cfg.Pages) > 0 && hasYetToJoin(cfg) {
		fmt.Fprintln(out, "note: until this node has joined its group, it lacks what was set with hotlined address")
	}
	printWarnings(out, node.StrandedAddresses(cfg))
	cfg.Officers = paged
}

// describeOverriddenTables names each [[officer]] table that differs from what the node pages by.
func describeOverriddenTables(cfg *config.Config, paged []config.Officer) (texts []string) {
	for i, written := range cfg.Officers { // paged begins with the same officers
		replaced := written.Language != "" && written.Language != paged[i].Language
		for _, p := range cfg.Pages {
			if address, err := p.NormalizeAddress(written.Addresses[p.Name]); err == nil {
				now, _ := p.NormalizeAddress(paged[i].Addresses[p.Name]) // "" if it was removed
				replaced = replaced || now != address
			}
		}
		if replaced {
			texts = append(texts, fmt.Sprintf("the [[officer]] table of %[1]s is out of date: the node uses what "+
				"hotlined address %[1]s shows and changes", written.Name))
		}
	}
	return texts
}

// adviceOnOverriddenAddresses is for whoever has corrected an address in the file, and takes the
// silence of ready for success.
func adviceOnOverriddenAddresses(cfg *config.Config) []string {
	paged, _ := node.PagedOfficers(cfg) // after an error, the node too pages by the file
	return describeOverriddenTables(cfg, paged)
}

// hasYetToJoin reports whether a node has never run, and will join a group that has.
func hasYetToJoin(cfg *config.Config) bool {
	if recovery.IsRecoveredOrRestored(cfg.Data) {
		return recovery.IsMarkedToJoin(cfg.Data)
	}
	return cfg.Group.Join && isFileMissing(filepath.Join(cfg.Data, "raft"))
}

func printWarnings(out io.Writer, texts []string) {
	for _, text := range texts {
		fmt.Fprintln(out, "warning:", hotline.Printable(text))
	}
}

// serveAddress returns the handler with which a running node answers hotlined address.
func serveAddress(n *node.Node) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		var change config.Officer
		var unconfirmed []string
		err := json.NewDecoder(req.Body).Decode(&change)
		if err == nil {
			unconfirmed, err = n.SetAddresses(req.Context(), change)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(unconfirmed) // writing fails only if the client has disconnected
	}
}
