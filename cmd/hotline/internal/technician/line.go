package technician

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

func newLineCmd(a *cli.App) *cobra.Command {
	var test bool
	cmd := &cobra.Command{
		Use:   "line [PARTY]",
		Short: "Show or test the lines to other parties, and their paths",
		Long: "Shows each line in one row: whether it is up, silent (a connection that answers nothing) or down; the newest own line test that\n" +
			"was sent and the newest that was answered, and how long that took through both ledgers; the newest test of the other side; own\n" +
			"tests in a row without an answer; the person who last acknowledged a TEST there and here; and when the other side last confirmed\n" +
			"its contact data. Active alarms follow. Then the path to each node, as the node that answers sees it: clock is how\n" +
			"far the other clock is ahead, and tests are those that entered there while this node led its group. Last, for each\n" +
			"node: whether UDP, TCP or the proxy is in use, and why another of them fails.\n\n" +
			"With a person's test: answer a watch-test as any statement that waits, with hotline ack ID.\n\n" +
			"--test sends a TEST text to PARTY now and waits for the receipt, half a minute at most. The people there see the TEST and acknowledge it.\n" +
			"The tables count only the nodes' automatic line tests, not this one; hotline show ID shows it.\n" +
			"It also tests the proxy and the paths that are not in use; hotline line PARTY shows the results a few seconds later.",
		Args: cobra.MaximumNArgs(1),
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
			if test {
				return testLine(ctx, s, args)
			}
			v, err := s.Connection().Status(ctx)
			if err != nil {
				return err
			}
			lines := words.Lines{Node: v.Node, Clock: v.Clock}
			if lines.Lines, err = selectLines(v.Peers, args, "hotline line lists the lines"); err != nil {
				return err
			}
			only := hotline.Party(strict.Party(strings.Join(args, "")))
			if lines.Paths, err = s.Client.Paths(ctx, desk.PathsRequest{Party: only}); err != nil {
				return err
			}
			return s.PrintJSONOrSheet(words.JSONValue(&lines), func(p *terminal.Sheet) { p.WriteLines(&lines) })
		}),
	}
	cmd.Flags().BoolVar(&test, "test", false, "send a TEST to PARTY and wait for its receipt")
	return cmd
}

// TestLineWait is the timeout for a line test's connection and receipt.
const TestLineWait = 30 * time.Second

func testLine(ctx context.Context, s *cli.Session, args []string) error {
	if len(args) != 1 {
		return cli.NewUsageError("--test needs the party")
	}
	ctx, cancel := context.WithTimeout(ctx, TestLineWait)
	defer cancel()
	to := hotline.Party(strict.Party(args[0]))
	nodes, err := s.Client.Paths(ctx, desk.PathsRequest{Party: to, Test: true})
	if err != nil {
		return err
	}
	proxy := newestProxyTest(nodes)
	if proxy.State == desk.PathFails && !slices.ContainsFunc(nodes, hasWorkingPath) {
		// The wait goes on, since the proxy may return or the other side may dial us.
		fmt.Fprintf(s.Err, "Note: no path to %s has passed its last test, and the proxy fails (%s): "+
			"check the proxy; waiting up to %v\n", to, prose.OneLine(proxy.Cause), TestLineWait)
	}
	t, err := s.Signer().TryLine(ctx, to)
	if err != nil {
		return err
	}
	if proxy.Path != "" {
		reportProxyTest(ctx, s, to, proxy)
	}
	view := map[string]any{"party": t.Party, "id": t.ID.String(), "receipt": t.Receipt,
		"milliseconds": t.Took.Milliseconds()}
	return s.PrintJSONOrTextf(view,
		"the line to %s works: test %s is entry %d of its log, and the receipt was here after %v\n",
		t.Party, t.ID.Short(), t.Receipt, t.Took.Round(time.Millisecond))
}

// proxyTestWait limits the wait for the test of the proxy, which may follow those of UDP and TCP.
const proxyTestWait = 15 * time.Second

// reportProxyTest waits for a test of the proxy that is newer than before, and prints a note unless
// it has passed. A receipt proves nothing here: it may have come by another path, or through a
// tunnel that was opened with an earlier password.
func reportProxyTest(ctx context.Context, s *cli.Session, to hotline.Party, before desk.PathView) {
	ctx, cancel := context.WithTimeout(ctx, proxyTestWait)
	defer cancel()
	for timing.Sleep(ctx, 200*time.Millisecond) {
		nodes, err := s.Client.Paths(ctx, desk.PathsRequest{Party: to})
		if proxy := newestProxyTest(nodes); err == nil && proxy.Tested > before.Tested {
			if proxy.State == desk.PathFails {
				fmt.Fprintf(s.Err, "Note: the test has arrived, but a new connection through the proxy fails "+
					"(%s): hotline line %s shows the cause\n", prose.OneLine(proxy.Cause), to)
			}
			return
		}
	}
	fmt.Fprintf(s.Err, "Note: the proxy has not been tested yet: hotline line %s shows the result later\n", to)
}

// newestProxyTest returns the path through the proxy that was tested last, or the zero value if
// there is no proxy.
func newestProxyTest(nodes []desk.PathsView) (newest desk.PathView) {
	for _, n := range nodes {
		for _, p := range n.Paths {
			if p.Path == "proxy" && p.Tested >= newest.Tested {
				newest = p
			}
		}
	}
	return newest
}

func hasWorkingPath(n desk.PathsView) bool {
	return n.Accepted != "" ||
		slices.ContainsFunc(n.Paths, func(p desk.PathView) bool { return p.State == desk.PathInUse })
}

// selectLines returns the line to the party that args names, or without args all lines.
func selectLines(peers []desk.PeerView, args []string, hint string) ([]desk.PeerView, error) {
	if len(args) == 0 {
		return peers, nil
	}
	if i := slices.IndexFunc(peers, func(p desk.PeerView) bool { return string(p.Party) == strict.Party(args[0]) }); i >= 0 {
		return peers[i : i+1], nil
	}
	return nil, fault.Refuse(hotline.CodeNotFound, hint, "there is no line to %q", args[0])
}
