// Package lifetime plays the technician's jobs of ten years on one network, with the real programs
// and the commands of the manuals. lifetime.go lists the jobs.
package lifetime

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/testnet/network"
)

// Lifetime runs the procedures of the manuals one after another on a network of real daemons. XA
// has three nodes; XB and XC have one each.
//
// A step that this machine cannot run is reported and skipped. It is an error instead if
// HOTLINE_FAULTS_REQUIRED (for loop devices) or HOTLINE_VERIFIER_REQUIRED (for the second verifier)
// is set.
type Lifetime struct {
	Dir  string   // Dir holds all files of the run. It must be empty or not exist.
	Only []string // names of the jobs to run; nil means all
}

// job is one runbook procedure. It starts and ends with a ready network, and depends on no
// other job.
type job struct {
	name, what string
	play       func(*scenario)
}

var allJobs = []job{
	{"renew", "all officers' keys near their end, end, and are renewed", (*scenario).renewOfficerKeys},
	{"ceremony", "the ceremony machine's clock is a day fast", (*scenario).addOfficerWithClockAhead},
	{"officer", "an officer on the ladder is added, suspended and removed", (*scenario).addAndRemoveOfficer},
	{"replace", "the leader's machine is lost, and replaced at the same address", (*scenario).playLostMachine},
	{"move", "a machine is replaced at a new address, and the new node leads", (*scenario).playNodeMove},
	{"grow", "XC goes from one node to three, and back", (*scenario).growAndShrink},
	{"rotate", "the group's keys are rotated, and a retired key is destroyed", (*scenario).rotateGroupKeys},
	{"folder", "jobs are run in an old copy of the party's folder", (*scenario).playOldFolder},
	{"recover", "all disks are lost, and the backup and the party's folder are old", (*scenario).recoverFromLoss},
	{"theft", "a disk of XA, and that of XB's only node, are in other hands", (*scenario).takeKeysBack},
	{"clock", "a single node's clock jumps 30 days ahead", (*scenario).playClockJump},
	{"disk", "a node's disk fills", (*scenario).playFullDisk},
	{"flood", "1,400 FLASH alerts hide no true FLASH of a third party", (*scenario).playFlood},
}

// ScenarioListHelp returns a line for each job, with its name.
func (*Lifetime) ScenarioListHelp() string {
	var b strings.Builder
	for _, j := range allJobs {
		fmt.Fprintf(&b, "  %-9s %s\n", j.name, j.what)
	}
	return b.String()
}

// Check returns an error if Only names an unknown job.
func (t *Lifetime) Check() error {
	for _, name := range t.Only {
		if !slices.ContainsFunc(allJobs, func(j job) bool { return j.name == name }) {
			return fmt.Errorf("there is no job %q: testnet lifetime --help lists them", name)
		}
	}
	return nil
}

// runLimit ends a run that hangs. It includes the build, on a busy machine.
const runLimit = 30 * time.Minute

// Play prints a line for each step to out, and stops at the first that fails. No daemon outlives
// it. It needs the go command and the sources of this module.
func (t *Lifetime) Play(ctx context.Context, out io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	isLeftOut := func(j job) bool { return len(t.Only) > 0 && !slices.Contains(t.Only, j.name) }
	return t.playJobs(ctx, out, slices.DeleteFunc(slices.Clone(allJobs), isLeftOut))
}

func (t *Lifetime) playJobs(ctx context.Context, out io.Writer, jobs []job) error {
	dir, err := network.EnsureEmptyDir(t.Dir)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, runLimit, fmt.Errorf("not over after %v", runLimit))
	defer cancel()
	l := &scenario{dir: dir, out: out, begun: time.Now(), directory: 1}
	l.ctx, l.fail = context.WithCancelCause(ctx)
	defer l.fail(nil)
	if err := l.setUp(); err != nil {
		return errors.Join(err, l.close())
	}
	l.playRunbookJob("install", "three parties sign a convention, and start their nodes", (*scenario).installParties)
	for _, j := range jobs {
		l.playRunbookJob(j.name, j.what, j.play)
	}
	l.printHeading("audit", "both verifiers check all logs")
	l.auditAllLogs()
	if err := errors.Join(context.Cause(l.ctx), l.close()); err != nil {
		return err
	}
	fmt.Fprintf(out, "passed in %v%s\n", time.Since(l.begun).Round(time.Second), l.unplayed)
	return nil
}

// scenario is one run of a Lifetime. Its first failure cancels ctx and turns all later
// steps into no-ops, so that a job can be written without error checks, like its section of the
// runbook.
type scenario struct {
	ctx   context.Context
	fail  context.CancelCauseFunc
	dir   string // the working directory of every command
	out   io.Writer
	begun time.Time

	transcript *os.File
	daemons    *daemonMonitor
	pager      *pageInbox
	disk       *network.LoopDisk // the test disk; nil until one is mounted

	xc growingParty

	xa        []string // XA's nodes, oldest first
	replaced  int      // how many of XA's nodes were replaced
	directory int      // the number of XA's newest directory
	oldLogs   []string // exports of closed generations
	unplayed  string   // the skipped steps, for the final line of output
}

func (l *scenario) setUp() (err error) {
	for _, name := range []string{"bin", "machines", "desks", "stick", "exports"} {
		if err := os.Mkdir(l.path(name), 0o700); err != nil {
			return err
		}
	}
	if l.transcript, err = os.Create(l.path("commands.log")); err != nil {
		return err
	}
	l.printHeading("build", "the programs, with clocks that this run can move")
	if err := network.BuildWithEdits(l.ctx, l.path("bin"), Edits, "hotline", "hotlined", "hotline-audit"); err != nil {
		return err
	}
	if l.daemons, err = newDaemonMonitor(l.failOnDaemonExit); err != nil {
		return err
	}
	l.pager, err = newPageInbox()
	return err
}

func (l *scenario) close() error {
	var errs []error
	if l.daemons != nil {
		errs = append(errs, l.daemons.close())
	}
	if l.pager != nil {
		errs = append(errs, l.pager.server.Close())
	}
	if l.disk != nil {
		errs = append(errs, l.disk.Unmount(context.WithoutCancel(l.ctx)))
	}
	if l.transcript != nil {
		errs = append(errs, l.transcript.Close())
	}
	return errors.Join(errs...)
}

func (l *scenario) playRunbookJob(name, description string, play func(*scenario)) {
	if l.failed() {
		return
	}
	l.printHeading(name, description)
	play(l)
	l.awaitAllReady()
	l.exchangeFlashWarnings()
}

func (l *scenario) path(names ...string) string {
	return filepath.Join(l.dir, filepath.Join(names...))
}

func (l *scenario) failed() bool { return l.ctx.Err() != nil }

func (l *scenario) failOnError(err error) {
	if err != nil {
		l.fail(err)
	}
}

func (l *scenario) writeFile(name, text string) {
	l.failOnError(os.WriteFile(l.path(name), []byte(text), 0o600))
}

func (l *scenario) printHeading(name, description string) {
	if !l.failed() {
		fmt.Fprintf(io.MultiWriter(l.out, l.transcript), "%s: %s\n", name, description)
	}
}

// printStep prints a step that has succeeded.
func (l *scenario) printStep(format string, args ...any) {
	if !l.failed() {
		fmt.Fprintf(io.MultiWriter(l.out, l.transcript), "%5.0f s  %s\n", time.Since(l.begun).Seconds(),
			fmt.Sprintf(format, args...))
	}
}

// awaitCondition polls ask until it returns nil, and fails the run if that takes longer than
// network.WaitLimit.
func (l *scenario) awaitCondition(description string, check func() error) {
	if !l.failed() {
		l.failOnError(network.PollEvery(l.ctx, 200*time.Millisecond, description, check))
	}
}

// skipIfMissing reports whether a step must be skipped because a prerequisite is missing, and
// prints the reason. failInsteadEnv names an environment variable; if that is set, the run fails
// instead.
func (l *scenario) skipIfMissing(step, failInsteadEnv string, prerequisiteErr error) (skipped bool) {
	if prerequisiteErr == nil {
		return false
	}
	if os.Getenv(failInsteadEnv) != "" {
		l.fail(fmt.Errorf("%s demands %s: %w", failInsteadEnv, step, prerequisiteErr))
	}
	l.printStep("not played: %s: %v", step, prerequisiteErr)
	l.unplayed += "; not played: " + step
	return true
}

// installParties plays the runbook's sections "Install a group" and "Wake people".
func (l *scenario) installParties() {
	addrs, err := network.FreePorts(5)
	if l.failOnError(err); l.failed() {
		return
	}
	l.writeFile("passphrase", network.Passphrase+"\n")
	for _, args := range []string{
		"--party XB --node " + addrs[3],
		"--party XC --node " + addrs[4],
		"--party XA --node " + strings.Join(addrs[:3], " --node ") +
			" --from XB/public --from XC/public --profile standard",
		"XB --from XA/public", "XC --from XB/public", "XB --from XC/public",
		"XA --from XB/public", "XB --from XA/public", "XC --from XA/public",
	} {
		l.command(safe, "hotline setup --no-start --telephone +00-0-0100 "+args).runWithoutEcho()
	}
	l.printStep("hotline setup has made XA, XB and XC")
	l.xa = []string{"XA-1", "XA-2", "XA-3"}
	l.xc = growingParty{nodes: []string{"XC-1"}, directory: 1, named: 1}
	for _, party := range []string{"XA", "XB", "XC"} {
		l.installOfficerFolder(party + "-O1")
		l.installOfficerFolder(party + "-R1")
	}
	for _, node := range l.allNodeNames() {
		l.moveNodeFolderToMachine(node)
		settings, err := os.ReadFile(l.path(nodeConfigPath(node)))
		l.failOnError(err)
		l.writeFile(filepath.Join(nodeFolder(node), "page-secret"), l.pager.secret+"\n")
		l.writeFile(nodeConfigPath(node), string(settings)+fmt.Sprintf(addedSettings, l.pager.url))
		l.runbookCommand(node, "sudo hotline node start XA-1 --new-group", "XA-1", nodeFolder(node)).expectSuccess()
	}
	l.awaitLeaderAndVoters()
	l.awaitFinding("XA-1", "no-lists", "telephone numbers")
	l.sendContacts()
	l.setLadder("XA-O1")
}

func (l *scenario) sendContacts() {
	for _, officer := range []string{"XA-O1", "XB-O1", "XC-O1"} {
		l.runbookCommand(officer, "hotline contacts send").expectSuccess()
	}
}

// addedSettings gives a node its paging channel, and longer timeouts for a busy machine.
const addedSettings = `
[group]
heartbeat = "1s"
election = "1s"
disk_wait = "1m"

[[page]]
name = "pager"
kind = "webhook"
url = "%s"
secret = "file:page-secret"
`

// auditAllLogs runs both verifiers on every log and expects no observations.
func (l *scenario) auditAllLogs() {
	logs := l.oldLogs
	for _, party := range []string{"XA", "XB", "XC"} {
		logs = append(logs, filepath.Join("exports", party))
		l.command(party+"-R1", "hotline export "+logs[len(logs)-1]).runWithoutEcho()
	}
	l.command("auditor", "hotline-audit replay "+strings.Join(logs, " ")).runWithoutEcho()
	l.printStep("hotline-audit has nothing to observe in %d logs", len(logs))

	root, err := network.ModuleDir(l.ctx)
	l.failOnError(err)
	verifier := filepath.Join(root, "hotline", "testdata", "verifier")
	node, err := exec.LookPath("node")
	if err == nil {
		_, err = os.Stat(filepath.Join(verifier, "node_modules"))
	}
	if err != nil {
		err = fmt.Errorf("%w: install node, and run npm ci in %s", err, verifier)
	}
	if l.skipIfMissing("the second verifier", "HOTLINE_VERIFIER_REQUIRED", err) {
		return
	}
	l.failOnError(network.ForEachConcurrently(l.ctx, len(logs), len(logs), func(_ context.Context, i int) error {
		c := &programCall{life: l, machine: "auditor", program: node,
			args: []string{filepath.Join(verifier, "verify.mjs"), "export", logs[i]}}
		_, err := c.run()
		return err
	}))
	l.printStep("the second verifier has nothing to observe in %d logs", len(logs))
}
