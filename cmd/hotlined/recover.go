package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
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
	"example.org/hotline/hotline/node"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/recovery"
	"example.org/hotline/ops/strict"
)

const recoverHelp = `recover leads a party back after half or more of its nodes have lost their disks. Run it on one node,
which must be stopped. It restores the backup, asks every other party which head of the log it
holds, and prints the next step. Run it again to go on. It refuses while another node of the party
runs: while the nodes have a leader, use hotline node replace.

If nothing is lost, the log goes on. Otherwise the root key closes the log, and a new generation
begins. Then the other nodes of the group run recover --join.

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
	Next   []step           `json:"next"`
}

type step struct {
	Text    string `json:"text"`
	Command string `json:"command"`
}

func newRecoverCmd(path *string) *cobra.Command {
	cmd := &cobra.Command{Use: "recover", Short: "recover from the loss of all disks", Long: recoverHelp,
		Args: cobra.NoArgs}
	j := new(recoverJob)
	flags := cmd.Flags()
	flags.StringVar(&j.order.Backup, "from", "", "a backup, or a folder of backups for its newest")
	flags.BoolVar(&j.order.NoBackup, "no-backup", false, "there is no backup of the current generation")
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
	running := askRunningNode(ctx, j.cfg.Data, http.MethodGet, "/ready", nil, new(ready.Report)) == nil
	switch {
	case r.Record != nil && !r.Record.InProgress() && !j.order.Join:
		fmt.Fprintf(progress, "This recovery is finished. To begin another, move %s away first.\n", j.cfg.Data)
	case running:
		return nil, fmt.Errorf("node %s runs: if the party has lost all disks, stop it first: %s",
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
	j.order.Asking = func() { fmt.Fprintf(progress, "The other parties have up to %v to answer.\n", j.order.Wait) }
	// files written as root must be handed to the service's user even after a failure
	var failed error
	err = packaged.writeDataAndChown(quiet, func(cfg *config.Config) error {
		if r.Stage, r.Record, failed = node.Recover(ctx, cfg, j.order, pass); isFileMissing(cfg.Data) {
			return failed
		}
		recordRestoredVersion(cfg.Data)
		return nil
	})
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

func (j *recoverJob) nextSteps(r *recoverResult) []step {
	again := "hotlined recover --config " + strict.Shell(j.path)
	start := step{"Start this node:", "hotline node start " + strict.Shell(filepath.Dir(j.path))}
	join := step{"On each other node of the group, if there are any (a folder from before a key rotation first needs " +
		"hotlined keys add FOLDER):", "hotlined recover --config NODE/hotlined.toml --join --documents PUBLIC"}
	check := step{"When all nodes run, check the party:",
		"hotlined ready --config " + strict.Shell(j.installedConfigPath())}
	pages := step{"Set each address again that was changed after the backup (hotlined address OFFICER CHANNEL=ADDRESS). " +
		"Then send a TEST, and ask each officer whether it came:",
		"hotlined test-page --config " + strict.Shell(j.installedConfigPath())}
	file := strict.Shell(filepath.Base(r.File))
	sign := []step{
		{"Carry " + r.File + " to the root key, and run in the party's folder:", "hotline recover sign " + file},
		{"Bring the party's public folder here, and run:", again + " --documents PUBLIC"},
	}
	switch r.Stage {
	case recovery.Joining:
		return []step{start, check}
	case recovery.Resumed:
		undo := step{"Only if you have run hotline recover sign in this recovery: undo it, or the nodes will refuse " +
			"every later directory. Carry the folder accepted from the running node's data directory to the party's " +
			"folder, and run there:", "hotline directory update accepted --keep-generation"}
		list := []step{start, join, pages, check, undo}
		if len(r.Record.NoHead) > 0 {
			return slices.Insert(list, 0, step{"The node would wait for ever for the parties that answered by files. " +
				"If they made those after the loss, end that wait:",
				"hotlined restore --confirm-without-peers --config " + strict.Shell(j.path)})
		}
		return list
	case recovery.NeedsRoot:
		return sign
	case recovery.Waiting:
		wait := stepsToGetAnswers(r.Record, again)
		if r.Record.LargestHead() == nil {
			return wait
		}
		sign[0].Text = "Only if they cannot answer in time, carry " + r.File +
			" to the root key, and run in the party's folder:"
		for _, p := range r.Record.Absent {
			sign[0].Command += " --absent " + string(p)
		}
		return append(wait, sign...)
	}
	list := []step{start, join,
		{"Carry " + r.File + " to an authority, who sets the ladder again and tells the other parties:",
			"hotline recover finish " + file}}
	for _, name := range r.Record.Suspended {
		list = append(list, step{"An authority suspends this key again, unless it has been replaced:",
			"hotline officer suspend " + strict.Shell(name)})
	}
	if r.Record.Backup == nil {
		list = append(list, step{"The authority submits the ladder's file, and enters all covers and watches of " +
			"the desk again: they are lost. If the party never had a ladder, run " +
			"hotlined recover --no-ladder here instead:", "hotline ladder submit FILE"})
	}
	list = append(list, stepsForNewLog(j.cfg, j.installedConfigPath(), r.Record.Opened)...)
	return append(list, pages, check, step{"Take a backup of the new generation, unless the packaged timer does:",
		"hotline backup DIR"})
}

// stepsToGetAnswers returns what to do about the parties whose answer is missing.
func stepsToGetAnswers(r *recovery.Record, again string) (list []step) {
	for _, p := range r.Absent {
		if slices.Contains(r.NoHead, p) {
			list = append(list, step{fmt.Sprintf("Ask %s for a new full export of its log, and for the last checkpoint "+
				"of ours that it has cosigned, if any. Name them:", p),
				fmt.Sprintf("%s --held %s=EXPORT --held %s=CHECKPOINT", again, p, p)})
		}
	}
	if len(list) < len(r.Absent) {
		list = append(list, step{"Call the parties that have not answered. If their nodes run, or they have left the " +
			"convention, the documents here are probably old: add --documents with our newest public folder, with " +
			"theirs, and with any later amendment. Ask again:", again})
	}
	return list
}

func (r *recoverResult) print(w io.Writer, cfg *config.Config) {
	if record := r.Record; record != nil {
		for _, p := range slices.Sorted(maps.Keys(record.Heads)) {
			if h := record.Heads[p]; h != nil {
				fmt.Fprintf(w, "%s proves %d entries of generation %d\n", p, h.Size, h.Generation)
			} else {
				fmt.Fprintf(w, "%s holds no head of the log\n", p)
			}
		}
		fmt.Fprintf(w, "%s: %v.\n", cfg.Party, record)
		if record.BackupTime != 0 {
			warnOfLaterSuspensions(w, record.BackupTime)
		}
	}
	switch r.Stage {
	case recovery.Resumed:
		printLogGoesOn(w, cfg, r.Record.Generation)
	case recovery.Opened:
		fmt.Fprintf(w, "Generation %d begins with an empty log.\n", r.Record.Opened)
		for _, duty := range r.Record.Open {
			fmt.Fprintf(w, "    open at the backup, and no longer timed: %s\n", hotline.Printable(duty))
		}
	case recovery.Joining:
		fmt.Fprintf(w, "%s will join the node that has recovered.\n", cfg.Node)
	}
	if r.Stage == recovery.Resumed || r.Stage == recovery.Opened {
		fmt.Fprintln(w, "Ask the officers for statements since the backup that had reached no peer: they must send those again.")
		fmt.Fprintln(w, "If an on-call service has incidents from after the backup, close them there: no node knows of them.")
		warnOfLaterAddresses(w, cfg)
	}
	for i, s := range r.Next {
		fmt.Fprintf(w, "\n%d. %s\n\n    %s\n", i+1, s.Text, s.Command)
	}
}
