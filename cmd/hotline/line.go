package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict"
)

func newLineCmd(a *app) *cobra.Command {
	var test bool
	cmd := &cobra.Command{
		Use:   "line [PARTY]",
		Short: "Show the lines to other parties: the results of their tests, and the path to each node",
		Long: "Shows each line in one row: whether it is up, silent (a connection that answers nothing) or down; the newest own line test that\n" +
			"was sent and the newest that was answered, and how long that took through both ledgers; the newest test of the other side; own\n" +
			"tests in a row without an answer; the person who last acknowledged a TEST there and here; and when the other side last confirmed\n" +
			"its contact data. Active alarms follow. Then the path to each node, as the node that answers sees it: clock is how\n" +
			"far the other clock is ahead, and tests are those that entered there while this node led its group. Last, for each\n" +
			"node: whether UDP, TCP or the proxy is in use, and why another of them fails.\n\n" +
			"With a person's test: answer a watch-test as any statement that waits, with hotline ack ID.\n\n" +
			"--test sends a TEST text to PARTY now and waits for the receipt, half a minute at most. The people there see the TEST and acknowledge it.\n" +
			"The tables count only the nodes' automatic line tests, not this one; hotline show ID shows it.\n" +
			"It also tests the paths that are not in use; hotline line PARTY shows the results a few seconds later.",
		Args: cobra.MaximumNArgs(1),
		RunE: a.withSession(func(ctx context.Context, s *session, args []string) error {
			if test {
				return s.testLine(ctx, args)
			}
			v, err := s.Connection().Status(ctx)
			if err != nil {
				return err
			}
			lines := view.Lines{Node: v.Node, Clock: v.Clock, Lines: v.Peers}
			var only hotline.Party
			if len(args) == 1 {
				only = hotline.Party(strict.Party(args[0]))
				if lines.Lines = filterPeersByParty(v.Peers, only); len(lines.Lines) == 0 {
					return officer.Refuse(hotline.CodeNotFound, "hotline line lists the lines",
						"there is no line to %q", args[0])
				}
			}
			if lines.Paths, err = s.Client.Paths(ctx, desk.PathsRequest{Party: only}); err != nil {
				return err
			}
			return s.printJSONOrSheet(view.JSONValue(&lines), func(p *terminal.Sheet) { p.WriteLines(&lines) })
		}),
	}
	cmd.Flags().BoolVar(&test, "test", false, "send a TEST to PARTY and wait for its receipt")
	return cmd
}

// testLineWait is the timeout for a line test's connection and receipt.
const testLineWait = 30 * time.Second

func (s *session) testLine(ctx context.Context, args []string) error {
	if len(args) != 1 {
		return newUsageError("--test needs the party")
	}
	ctx, cancel := context.WithTimeout(ctx, testLineWait)
	defer cancel()
	to := hotline.Party(strict.Party(args[0]))
	nodes, err := s.Client.Paths(ctx, desk.PathsRequest{Party: to, Test: true})
	if err != nil {
		return err
	}
	switch cause, up := proxyFailure(nodes); {
	case cause != "" && up:
		fmt.Fprintf(s.err, "Note: the test takes another path, but the one through the proxy fails (%s): "+
			"check the proxy\n", view.OneLine(cause))
	case cause != "":
		// The wait goes on, since the proxy may return or the other side may dial us.
		fmt.Fprintf(s.err, "Note: the line to %s is down, and the path through the proxy fails (%s): "+
			"check the proxy; waiting up to %v\n", to, view.OneLine(cause), testLineWait)
	}
	t, err := s.Signer().TryLine(ctx, to)
	if err != nil {
		return err
	}
	view := map[string]any{"party": t.Party, "id": t.ID.String(), "receipt": t.Receipt,
		"milliseconds": t.Took.Milliseconds()}
	return s.printJSONOrTextf(view,
		"the line to %s works: test %s is entry %d of its log, and the receipt was here after %v\n",
		t.Party, t.ID.Short(), t.Receipt, t.Took.Round(time.Millisecond))
}

// proxyFailure returns why the proxy fails, or "", and whether any node is connected.
func proxyFailure(nodes []desk.PathsView) (cause string, lineUp bool) {
	for _, n := range nodes {
		lineUp = lineUp || n.Accepted != ""
		for _, p := range n.Paths {
			lineUp = lineUp || p.State == desk.PathInUse
			if p.Path == "proxy" && p.State == desk.PathFails {
				cause = p.Cause
			}
		}
	}
	return cause, lineUp
}

func filterPeersByParty(peers []desk.PeerView, p hotline.Party) []desk.PeerView {
	for i := range peers {
		if peers[i].Party == p {
			return peers[i : i+1]
		}
	}
	return nil
}
