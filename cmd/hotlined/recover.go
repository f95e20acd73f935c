package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

const recoverHelp = `recover leads a party back after a reverted snapshot, or after half or more of its nodes have lost
their disks. Run it on one node, which must be stopped, and do what it prints. It refuses while
another node of the party runs: while the nodes have a leader, use hotline node replace.

It reads the node's data directory, and sets it aside. It also reads each backup and each old data
directory that you name with --from, or else the backups of a packaged node. It then asks every
other party how much of the log it has seen.

The log goes on if all copies and all answers are of one history, and a copy has all of it. Otherwise
the root key closes the log, and a new generation begins. In both cases, suspended keys and officers'
addresses are taken from every copy. Then the other nodes of the group run recover --join.

A party with a program of its own need not say what it holds. Ask its people for a full export of
their log, made after the loss, and for the last checkpoint of yours that they have cosigned. Name
each with --held.

Exit codes: 0 the node can be started; 1 other people must act first; 2 an error.`

// recoverJob is one run of hotlined recover.
type recoverJob struct {
	order recovery.Order
	// file is the path of the recovery record's copy, which people carry to the root key's holder
	// and to an authority.
	file     string
	noLadder bool
	held     []string // each PARTY=PATH

	cfg  *config.Config
	path string
}

// recoverResult is what hotlined recover prints: the stage reached and the next steps.
type recoverResult struct {
	Stage  recovery.Stage   `json:"stage"`
	File   string           `json:"file,omitempty"`
	Record *recovery.Record `json:"record,omitempty"`
	// SetAside is where the node's former data directory is now.
	SetAside string `json:"set_aside,omitempty"`
	Next     []step `json:"next"`

	couldResume bool // see node.Recovery
}

type step struct {
	Text    string `json:"text"`
	Command string `json:"command"`
}

func newRecoverCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{Use: "recover", Short: "recover from a reverted snapshot, or the loss of all disks", Long: recoverHelp,
		Args: cobra.NoArgs}
	j := new(recoverJob)
	flags := cmd.Flags()
	flags.StringArrayVar(&j.order.Sources, "from", nil,
		"the `DIR` of a backup, of a node's backups, or of a node's old data (repeat)")
	flags.BoolVar(&j.order.NoBackup, "no-backup", false, "there is no backup: begin a new generation")
	flags.BoolVar(&j.order.NewGeneration, "new-generation", false, "close the log, even if it could go on")
	flags.BoolVar(&j.order.NotSigned, "not-signed", false, "nobody has run hotline recover sign: let the log go on")
	flags.BoolVar(&j.order.Join, "join", false, "join the node of the group that has recovered")
	flags.BoolVar(&j.noLadder, "no-ladder", false, "after a recovery without a backup: the party never had a ladder")
	flags.StringArrayVar(&j.order.Documents, "documents", nil, "a signed document, or a public folder (repeat)")
	flags.StringArrayVar(&j.held, "held", nil, "a party's answer as `PARTY=PATH`: its export, or our checkpoint (repeat)")
	flags.DurationVar(&j.order.Wait, "wait", 30*time.Second, "how long to wait for the other parties")
	flags.StringVar(&j.file, "out", "",
		"the file to carry to the root key and to an authority (default recovery-PARTY.json)")
	asJSON := flags.Bool("json", false, "print one JSON value instead of text")
	cmd.MarkFlagsMutuallyExclusive("from", "no-backup", "join", "no-ladder")
	cmd.MarkFlagsMutuallyExclusive("held", "join", "no-ladder")
	cmd.MarkFlagsMutuallyExclusive("new-generation", "not-signed", "join", "no-ladder")
	cmd.MarkFlagsMutuallyExclusive("no-backup", "not-signed")
	cmd.RunE = func(c *cobra.Command, _ []string) (err error) {
		ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		if j.cfg, j.path, err = packaged.findAndLoadConfig(*path); err != nil {
			return err
		}
		if j.noLadder {
			return j.finishWithDefaultLadder(c.OutOrStdout())
		}
		r, err := j.run(ctx, c.ErrOrStderr())
		if err != nil {
			return err
		}
		if *asJSON {
			err = json.NewEncoder(c.OutOrStdout()).Encode(r)
		} else {
			r.print(c.OutOrStdout(), j.cfg)
		}
		if err == nil && (r.Stage == recovery.Waiting || r.Stage == recovery.NeedsRoot) {
			return runFailure{errors.New("the recovery is not finished")}
		}
		return err
	}
	return cmd
}

func (j *recoverJob) finishWithDefaultLadder(out io.Writer) error {
	r, err := recovery.ReadFromDataDir(j.cfg.Data)
	switch {
	case err != nil:
		return err
	case r == nil || r.InProgress() || r.Backup != nil:
		return errors.New("--no-ladder follows a finished recovery without a backup, and this node has none")
	}
	fmt.Fprintln(out, "the default ladder stays in force")
	return os.Remove(filepath.Join(j.cfg.Data, recovery.File))
}

func (j *recoverJob) run(ctx context.Context, progress io.Writer) (*recoverResult, error) {
	r := &recoverResult{Stage: recovery.Opened}
	var err error
	if r.Record, err = recovery.ReadFromDataDir(j.cfg.Data); err != nil {
		return nil, err
	}
	var report ready.Report
	running := askRunningNode(ctx, j.cfg.Data, http.MethodGet, "/ready", nil, &report) == nil
	hasOpened := r.Record != nil && !r.Record.InProgress() && !j.order.Join
	switch {
	case running && hasOpened && !callsForRecovery(&report):
		fmt.Fprintf(progress, "This node runs in the generation that its last recovery began. "+
			"To begin another recovery, stop it first: %s\n", j.commandToStopNode())
	case running:
		return nil, fmt.Errorf("node %s runs: to recover, stop every node, and run this command again: %s",
			j.cfg.Node, j.commandToStopNode())
	default:
		if err := j.advanceRecovery(ctx, r, progress); err != nil {
			return nil, err
		}
	}
	if r.Record != nil && r.Stage != recovery.Resumed {
		if err := j.writeRecoveryRecordCopy(r); err != nil {
			return nil, err
		}
	}
	r.Next = j.nextSteps(r)
	if running {
		// The node is already running, so drop the first step, which is to start it.
		r.Next = r.Next[1:]
	}
	return r, nil
}

// callsForRecovery reports whether a running node has a finding that only another recovery ends.
func callsForRecovery(report *ready.Report) bool {
	return slices.ContainsFunc(report.Findings, func(f ready.Finding) bool {
		return f.Code == ready.CannotSign || f.Code == ready.LogDisputed || f.Code == ready.ClosedEarly
	})
}

func (j *recoverJob) advanceRecovery(ctx context.Context, r *recoverResult, progress io.Writer) error {
	if j.order.Wait <= 0 {
		return errors.New("--wait must be a time such as 30s or 10m")
	}
	j.order.Held = map[hotline.Party][]string{}
	for _, arg := range j.held {
		code, path, _ := strings.Cut(arg, "=")
		if path == "" {
			return fmt.Errorf("--held %s: write the party and a path, such as XB=export", arg)
		}
		p := hotline.Party(strict.Party(code))
		j.order.Held[p] = append(j.order.Held[p], path)
	}
	quiet := withoutPageChannels(j.cfg)
	if err := redirectCredentialsToFiles(quiet, j.path); err != nil {
		return err
	}
	pass, err := readPassphrase(quiet.Keys.Passphrase)
	if err != nil {
		return err
	}
	if _, ok := packaged.serviceUser(j.cfg); ok {
		j.order.UsualBackups = filepath.Join(packagedBackups, serviceOf(j.cfg))
	}
	j.order.Asking = func() { fmt.Fprintf(progress, "The other parties have up to %v to answer.\n", j.order.Wait) }
	// files written as root must be handed to the service's user even after a failure
	var failed error
	err = packaged.writeDataAndChown(quiet, func(cfg *config.Config) error {
		var result node.Recovery
		result, failed = node.Recover(ctx, cfg, j.order, node.Options{Passphrase: pass})
		r.Stage, r.Record, r.SetAside, r.couldResume = result.Stage, result.Record, result.SetAside, result.CouldResume
		if isFileMissing(cfg.Data) {
			return failed
		}
		recordRestoredVersion(cfg.Data)
		return nil
	})
	if r.SetAside != "" {
		fmt.Fprintf(progress, "The former data directory is now %s. Keep it, and never start a node from it.\n", r.SetAside)
	}
	if failed != nil {
		return failed
	}
	packaged.warnAboutServiceAccess(progress, j.cfg, j.path)
	return err
}

// writeRecoveryRecordCopy writes the portable copy of the recovery record, preserving any progress
// that an authority has noted in it.
func (j *recoverJob) writeRecoveryRecordCopy(r *recoverResult) error {
	r.File = cmp.Or(j.file, "recovery-"+j.cfg.Party+".json")
	carried := *r.Record
	docs, err := node.OpenDocuments(j.cfg)
	if err != nil {
		return err
	}
	for _, c := range docs.Conventions {
		carried.Documents = append(carried.Documents, c.Raw)
	}
	own := docs.Of(carried.Party)
	for _, d := range own[max(0, len(own)-hotline.DirectoryMemory):] {
		carried.Documents = append(carried.Documents, d.Raw)
	}
	if !isFileMissing(r.File) {
		old, err := recovery.Read(r.File)
		if err != nil {
			return fmt.Errorf("%w: name another file with --out", err)
		}
		if old.Party == carried.Party && old.Generation == carried.Generation {
			carried.Sent, carried.Told = old.Sent, old.Told
		}
	}
	if err := carried.Write(r.File); err != nil {
		return fmt.Errorf("%w: name another file with --out", err)
	}
	return nil
}

func (j *recoverJob) commandToStopNode() string {
	if _, ok := packaged.serviceUser(j.cfg); ok {
		return "systemctl stop hotlined@" + serviceOf(j.cfg)
	}
	return "kill $(cat " + strict.Shell(filepath.Join(filepath.Dir(j.path), "hotlined.pid")) + ")"
}

// installedConfigPath returns the path that the configuration will have after "hotline node start".
// On a machine with systemd, that command installs it with the packaged configurations.
func (j *recoverJob) installedConfigPath() string {
	if isFileMissing("/run/systemd/system") {
		return j.path
	}
	return packaged.configOfService(j.cfg)
}
