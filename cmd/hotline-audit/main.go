// Command hotline-audit verifies and replays exported logs on the auditor's machine, without a
// network or a private key. Package hotline/audit does the work. newRootCmd lists the subcommands;
// most of them call auditFlags.withAuditReport.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/schollz/progressbar/v3"
	"github.com/spf13/cobra"
	"golang.org/x/term"

	"example.org/hotline/cmd/internal/help"
	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	audit.TuneMemory() // process-wide memory settings are safe: this process only audits
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run runs the command line and returns the exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	code := audit.ExitClean
	root := newRootCmd(&code)
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	if cmd, err := root.ExecuteContextC(ctx); err != nil {
		fmt.Fprint(stderr, hotline.ErrorLine("hotline-audit", help.WithSuggestion(err, cmd, args)))
		return audit.ExitUnusable
	}
	return code
}

func newRootCmd(code *int) *cobra.Command {
	root := &cobra.Command{
		Use:                "hotline-audit",
		Short:              "verify and replay the exported logs of one or several parties",
		Long:               introduction,
		Version:            version(),
		SilenceUsage:       true,
		SilenceErrors:      true,
		DisableSuggestions: true, // keeps each error message to one line
	}
	root.SetVersionTemplate("{{.Version}}\n")
	root.AddCommand(newReplayCmd(code), newVerdictsCmd(code), newCrossCmd(code), newQuestionCmd(code),
		newReportCmd(code), newReviewCmd(code), newStatsCmd(code), newCSVCmd(code), newJSONCmd(code),
		newProofCmd(code), newInclusionCmd(), newDossierCmd(code), newVersionCmd(), help.ManCommand("1"))
	addHelp(root)
	help.CompleteFlags(root, map[string][]string{"lang": hotline.Strings(codebook.Languages),
		"what": render.Tables, "withhold": {"observations", "text", "both"}})
	return root
}

func newReplayCmd(code *int) *cobra.Command {
	var in auditFlags
	var asJSON, all bool
	c := &cobra.Command{
		Use:   "replay DIR...",
		Short: "audit the exports in these directories together",
		Long:  "replay audits what `hotline export` wrote, full, pair or case exports, together.",
		RunE: in.runAudit(code, func(out io.Writer, r *audit.Report) error {
			if asJSON {
				return render.WriteJSON(r, out)
			}
			return render.WriteReport(r, out, render.TextOptions{All: all, Colour: tty.TakesColour(out)})
		}),
	}
	f := c.Flags()
	f.BoolVar(&asJSON, "json", false, "print one JSON object")
	f.BoolVar(&all, "all", false, "show routine too: line tests, clocks, members")
	f.StringVar(&in.proofs, "proofs", "",
		"directory for files that prove each fork observed to others (default: none is written)")
	return in.overExports(c)
}

// newProgressBar shows progress on a terminal, and nothing elsewhere. An error of the bar must not
// stop the audit.
func newProgressBar(w io.Writer) (show func(done, total uint64), hide func()) {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return func(_, _ uint64) {}, func() {}
	}
	bar := progressbar.NewOptions64(-1, progressbar.OptionSetWriter(f),
		progressbar.OptionSetDescription("entries"),
		progressbar.OptionShowCount(), progressbar.OptionShowIts(), progressbar.OptionSetItsString("entries"),
		progressbar.OptionSetPredictTime(true),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
	show = func(done, total uint64) {
		bar.ChangeMax64(int64(total))
		_ = bar.Set64(int64(done))
	}
	return show, func() { _ = bar.Clear() }
}

func version() string {
	return fmt.Sprintf("hotline-audit %s, protocol %d, export format %d, %s",
		hotline.ThisBuild(), hotline.Protocol, export.FormatVersion, hotline.FormatSuiteList(hotline.MaxSuite))
}

func newVersionCmd() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "print the version",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(cmd.OutOrStdout(), version())
			return err
		},
	}
}
