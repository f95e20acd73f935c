// Command testnet runs a network of parties on this machine. "up" demonstrates a warning from
// detection to audit, "practice" trains an officer, "bench" measures performance, "faults" injects
// faults, and "departures" lets one party violate the protocol. Package testnet says where each
// verb's code is.
//
// Each node is a separate process, started by re-executing this program. Nothing else needs to be
// built, and all nodes have the same version.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/bench"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

const (
	exitFailed = 1 // the network did not behave as the demonstration expects
	exitUsage  = 2
)

// runFailure is an error of a run, not of the command line. The program exits with exitFailed.
type runFailure struct{ error }

// asRunFailure returns err as a runFailure, or nil if err is nil.
func asRunFailure(err error) error {
	if err == nil {
		return nil
	}
	return runFailure{err}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second Ctrl-C ends the process at once
	err := newRootCmd().ExecuteContext(ctx)
	if err == nil {
		return
	}
	fmt.Fprint(os.Stderr, hotline.ErrorLine("testnet", err.Error()))
	if errors.As(err, new(runFailure)) {
		os.Exit(exitFailed)
	}
	os.Exit(exitUsage)
}

func newRootCmd() *cobra.Command {
	root := &cobra.Command{
		Use: "testnet", Short: "a network of parties on this machine",
		Long: "testnet makes parties with keys, a convention and nodes on loopback, and tells the story of a warning with them.\n\n" +
			"Exit codes: 0 all went as the story says; 1 it did not; 2 usage.",
		Version:      fmt.Sprintf("testnet %s, protocol %d", hotline.ThisBuild(), hotline.Protocol),
		SilenceUsage: true, SilenceErrors: true,
	}
	root.SetVersionTemplate("{{.Version}}\n")
	var u upCommand
	cmd := &cobra.Command{
		Use: "up", Short: "make a network, tell the story, and open desks to try", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return u.run(c.Context(), c.OutOrStdout(), c.ErrOrStderr()) },
	}
	f := cmd.Flags()
	f.BoolVar(&u.once, "once", false, "end when the story is over, instead of staying up")
	f.BoolVar(&u.json, "json", false,
		"print one JSON object when the story is over; the story itself goes to standard error")
	f.BoolVar(&u.verbose, "verbose", false, "print with each step what is on record now, and what that proves")
	f.BoolVar(&u.byAddress, "by-address", false,
		"print an address and a password for each desk, for Safari and browsers installed as a snap")
	f.BoolVar(&u.keep, "keep", false, "with --once: leave the directory of the network as it is")
	f.StringVar(&u.dir, "dir", "",
		"directory for everything of the network; must be empty or not exist (default a temporary one)")
	f.StringVar(&u.detections, "detections", "",
		"Suricata EVE file to read as the feed of XA's sensor (default a bundled sample)")
	f.StringSliceVar(&u.territory, "territory", slices.Concat(network.SampleTerritory, network.FeedTerritory),
		"XA's own networks, by which a hit has left its territory")
	f.IntVar(&u.parties, "parties", 3, "number of parties, 2 to 60")
	f.IntVar(&u.nodes, "nodes", 3, "number of nodes of each party: 1, 3 or 5")
	for _, role := range []struct {
		use, short string
		run        func(string) error
	}{
		{"node CONFIG", "run one node of a network; testnet calls this itself", network.RunNode},
		{bench.EchoRole + " ADDRESS", "send back what comes; testnet bench calls this itself", bench.RunEcho},
		{bench.BareRole + " ADDRESS", "be one process of a bare group; testnet bench calls this itself",
			bench.RunBare},
	} {
		root.AddCommand(&cobra.Command{Use: role.use, Short: role.short, Args: cobra.ExactArgs(1), Hidden: true,
			RunE: func(_ *cobra.Command, args []string) error { return role.run(args[0]) }})
	}
	root.AddCommand(cmd, newPracticeCmd(), newPartnerCmd(), newConformCmd(), newFaultsCmd(), newDeparturesCmd(), newLifetimeCmd(), newBenchCmd())
	return root
}

// upCommand holds the flags of testnet up.
type upCommand struct {
	once, json, keep bool
	verbose          bool
	byAddress        bool
	dir, detections  string
	territory        []string
	parties, nodes   int
}

func (u *upCommand) run(ctx context.Context, out, errOut io.Writer) error {
	begin := time.Now()
	textOut := out
	if u.json {
		textOut = errOut
	}
	if u.detections != "" {
		if _, err := os.Stat(u.detections); err != nil {
			return fmt.Errorf("--detections: %w", err)
		}
	}
	w, err := u.newNetwork()
	if err != nil {
		return err
	}
	fmt.Fprintf(textOut, "all files of this network are in %s\n", w.Dir)
	err = u.runNetwork(ctx, w, begin, out, textOut)
	interrupted := err != nil && ctx.Err() != nil
	switch {
	case interrupted:
		err = errors.New("interrupted before the story was over")
	case err != nil && u.verbose:
		fmt.Fprintf(errOut, "\n%s", w.Tails())
	case err != nil:
		err = trimQuotedNodeLog(err)
	}
	closed := w.Close()
	remove := u.once && !u.keep && closed == nil && (err == nil || interrupted)
	if err = errors.Join(err, closed); !remove {
		fmt.Fprintf(textOut, "\nThe network has ended. Its keys, documents and logs are left in %s\nTo remove them: rm -r %s\n",
			w.Dir, w.Dir)
	} else {
		err = errors.Join(err, os.RemoveAll(w.Dir))
	}
	return asRunFailure(err)
}

// trimQuotedNodeLog shortens an error that quotes a node's log, and says how to see the rest.
func trimQuotedNodeLog(err error) error {
	first, _, _ := strings.Cut(err.Error(), "\n")
	first, _, _ = strings.Cut(first, "; its log")
	return fmt.Errorf("%s; --verbose also prints the end of each node's log", first)
}

// newNetwork returns a new network, in a temporary directory if the flags name none.
func (u *upCommand) newNetwork() (*network.Network, error) {
	dir := u.dir
	if dir == "" {
		var err error
		if dir, err = os.MkdirTemp("", "hotline-testnet-"); err != nil {
			return nil, runFailure{err}
		}
	}
	w, err := network.New(network.Options{Dir: dir, Parties: u.parties, Nodes: u.nodes,
		Terms: network.DemoTerms(), Suite: hotline.MaxSuite,
		Territory: u.territory, Sensor: true, Tune: addFilePageChannel})
	if err != nil && u.dir == "" {
		err = errors.Join(err, os.RemoveAll(dir))
	}
	return w, err
}

// runNetwork starts the network, plays the demonstration, and serves desks until Ctrl-C.
func (u *upCommand) runNetwork(ctx context.Context, w *network.Network, begin time.Time,
	jsonOut, textOut io.Writer) error {
	if err := markForPractice(w); err != nil {
		return err
	}
	if err := w.Start(ctx); err != nil {
		return err
	}
	if err := w.Ready(ctx); err != nil {
		return err
	}
	report, err := story.Run(ctx, w,
		story.Story{Detections: u.detections, Begin: begin, Tell: func(s story.Step) { u.printStep(textOut, s) }})
	if err != nil {
		return err
	}
	if err := u.printResult(jsonOut, textOut, report); err != nil || u.once {
		return err
	}
	fmt.Fprintln(textOut)
	if err := story.PrepareOfficerTraining(ctx, w, begin, func(s story.Step) { u.printStep(textOut, s) }); err != nil {
		return err
	}
	return u.serveDesks(ctx, w, textOut)
}

// printResult prints the report of the demonstration, as JSON or as a summary with the sensor hits
// and the elapsed time.
func (u *upCommand) printResult(jsonOut, textOut io.Writer, r *story.Report) error {
	if u.json {
		return printJSON(jsonOut, r)
	}
	if u.verbose || u.detections != "" {
		fmt.Fprintf(textOut, "\nhits that left XA's territory (a hit is a machine's remark, never a finding):\n")
		for _, h := range r.Hits {
			fmt.Fprintf(textOut, "  %s\n    flows %s; rules: %s\n", h.Conclusion, strings.Trim(fmt.Sprint(h.Flows), "[]"),
				strings.Join(h.Signatures, "; "))
		}
	}
	fmt.Fprintf(textOut, "\nThe story took %.1f s; --verbose adds facts and proofs.\n"+
		"It shows whether agreed procedure was followed. It attributes nothing, and is no legal determination.\n",
		float64(r.Elapsed)/1000)
	return nil
}

// printStep prints one step of the story.
func (u *upCommand) printStep(out io.Writer, s story.Step) {
	fmt.Fprintf(out, "%4.1f s  %-3s  %s\n", float64(s.At)/1000, cmp.Or(s.Party, "all"), s.Did)
	if u.verbose {
		fmt.Fprintf(out, "             fact:   %s\n             proves: %s\n", s.Fact, s.Proves)
	}
}

// shellPrefixForPrograms returns the prefix that a shell command needs to run one of our other
// programs: nothing if it is in PATH, else this program's directory, or "go run" inside the source
// tree.
func shellPrefixForPrograms() string {
	if self, err := os.Executable(); err == nil {
		dir := filepath.Dir(self)
		if beside, err := exec.LookPath(filepath.Join(dir, "hotline")); err == nil {
			if found, err := exec.LookPath("hotline"); err == nil && found == beside {
				return ""
			}
			return dir + string(filepath.Separator)
		}
	}
	if _, err := os.Stat(filepath.Join("cmd", "hotline", "main.go")); err == nil {
		return "go run ./cmd/"
	}
	return ""
}

// printJSON prints v as indented JSON.
func printJSON[T any](out io.Writer, v *T) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(v)
}
