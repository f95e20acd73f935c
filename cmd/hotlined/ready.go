package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
	"example.org/hotline/ops/party/recovery"
)

func newReadyCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{
		Use: "ready", Short: "say whether a FLASH would work now, and still in 90 days", Args: cobra.NoArgs,
		Long: "ready asks the node that runs on this machine about its whole party, and prints each finding with its fix.\n" +
			"For 30 days after an upgrade, it also says to which release the node can go back.\n" +
			"It needs no key. The exit code is 0 without findings, and 1 otherwise.",
	}
	asJSON := cmd.Flags().Bool("json", false, "print one JSON value instead of text")
	cmd.RunE = func(c *cobra.Command, _ []string) error {
		cfg, file, err := packaged.findAndLoadConfig(*path)
		if err != nil {
			return err
		}
		report, err := fetchReadiness(c.Context(), cfg, file)
		if err != nil {
			return err
		}
		instrument.InReport(report, cfg.Instrument)
		if *asJSON {
			e := json.NewEncoder(c.OutOrStdout())
			e.SetIndent("", "  ")
			err = e.Encode(report)
		} else {
			_, err = fmt.Fprint(c.OutOrStdout(), describeReadiness(cfg, *report))
		}
		if err != nil || report.Ready {
			return err
		}
		return runFailure{fmt.Errorf("not-ready: findings: %d; fix the first, then run %s again",
			len(report.Findings), instrument.Command("hotlined", cfg.Instrument, "ready"))}
	}
	return cmd
}

// describeReadiness returns the report for a terminal. It names the way back only after an upgrade.
func describeReadiness(cfg *config.Config, report ready.Report) string {
	if !wasLatelyUpgraded(cfg.Data) {
		report.OldestRelease, report.NoWayBack = "", false
	}
	return report.String()
}

// kitMark is the file that hotline setup leaves in the folder of a node that is in the recovery
// kit.
const kitMark = "in-recovery-kit"

func fetchReadiness(ctx context.Context, cfg *config.Config, path string) (*ready.Report, error) {
	report := new(ready.Report)
	err := askRunningNode(ctx, cfg.Data, http.MethodGet, "/ready", nil, report)
	// Only advice, since a node cannot see into a safe, and earlier releases left no mark.
	if mark := filepath.Join(filepath.Dir(path), kitMark); isFileMissing(mark) {
		report.Advice = append(report.Advice, "no recovery kit is on record here, and backups cannot be opened without "+
			"its keys: make one (RECOVERY.md, The recovery kit); when it is in its safe, run touch "+strict.Shell(mark))
	}
	report.Advice = slices.Concat(warningsOfOtherProgram(report), packaged.adviceOnNextStart(cfg, path),
		adviceToSaveDirectory(cfg), node.StrandedAddresses(cfg), adviceOnOverriddenAddresses(cfg), report.Advice)
	if err == nil || errors.Is(err, fs.ErrPermission) {
		return report, err
	}
	f := ready.NotRunning.Finding(fmt.Sprintf("%s cannot be asked: %v", cfg.Node, err))
	f.About = []string{cfg.Node}
	if r, _ := recovery.ReadFromDataDir(cfg.Data); r.InProgress() {
		// The error of recovery.ReadFromDataDir is ignored: the node reports an unreadable record
		// when it starts.
		f = ready.Recovering.Finding(r.DescribeProgress())
	}
	if warnings := packaged.warningsOfCopy(cfg, path); warnings != nil && f.Code == ready.NotRunning {
		f.Fix = warnings[0]
	}
	if warnings := warningsOfFilesLeftByRoot(cfg, path, packaged.nodeUser(cfg)); warnings != nil && f.Code == ready.NotRunning {
		f.Fix = warnings[0]
	}
	findings := []ready.Finding{f}
	if disk := node.CheckDisk(cfg); disk != nil {
		if findings = append(findings, *disk); disk.Severity == ready.Broken && f.Code == ready.NotRunning {
			findings[0].Fix = "make room on its disk first: see disk-full below; then start it"
		}
	}
	return &ready.Report{Party: hotline.Party(cfg.Party), Node: cfg.Node, Findings: findings}, nil
}
