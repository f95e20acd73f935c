package lifetime

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"example.org/hotline/testnet/network"
)

// safe names the offline machine with the root key, as the place where a command runs. Other
// commands run on a node's machine (XA-1) or at an officer's desk (XA-O1).
const safe = "safe"

var (
	nodeName    = regexp.MustCompile(`^X.-\d+$`)
	officerName = regexp.MustCompile(`^X.-[A-Z]\d+$`)
)

func partyOfMember(nodeOrOfficerName string) string {
	party, _, _ := strings.Cut(nodeOrOfficerName, "-")
	return party
}

func nodeFolder(node string) string     { return filepath.Join("machines", node) }
func nodeConfigPath(node string) string { return filepath.Join(nodeFolder(node), "hotlined.toml") }
func nodeDataDir(node string) string    { return filepath.Join(nodeFolder(node), "data") }
func officerHome(name string) string    { return filepath.Join("desks", name) }

// programCall is one call of a program.
type programCall struct {
	life    *scenario
	machine string
	line    string // the command line as the run prints it
	program string
	args    []string
	input   string
	ahead   time.Duration // how far the command's clock is set ahead
}

// command builds the command for a line, adding the flags that select its location and answer its
// prompts.
func (l *scenario) command(machine, line string, extraArgs ...string) *programCall {
	plain, quoted, endsQuoted := strings.Cut(line, " '")
	words := strings.Fields(plain)
	if endsQuoted {
		words = append(words, strings.TrimSuffix(quoted, "'"))
	}
	c := &programCall{life: l, machine: machine, line: line, program: l.path("bin", words[0]),
		args: append(words[1:], extraArgs...)}
	switch {
	case machine == safe:
		c.args = append(c.args, "--yes", "--passphrase", "file:"+l.path("passphrase"), "--kdf", "testnet")
	case officerName.MatchString(machine) && !slices.Contains(words, "--home"):
		c.args = append(c.args, "--home", officerHome(machine))
	case nodeName.MatchString(machine) && words[0] == "hotlined" && !slices.Contains(words, "--config"):
		c.args = append(c.args, "--config", nodeConfigPath(machine))
	}
	return c
}

// runbookCommand builds the command for a line of the manuals; a test keeps the two in sync.
// oldNewPairs holds pairs: a word of the line, and its replacement in this run.
func (l *scenario) runbookCommand(machine, line string, oldNewPairs ...string) *programCall {
	words := strings.Fields(strings.TrimPrefix(line, "sudo "))
	for i := 0; i < len(oldNewPairs); i += 2 {
		at := slices.Index(words, oldNewPairs[i])
		if at < 0 {
			l.fail(fmt.Errorf("%s: there is no word %s", line, oldNewPairs[i]))
			break
		}
		words[at] = oldNewPairs[i+1]
	}
	return l.command(machine, strings.Join(words, " "))
}

// withArgs appends arguments to the command.
func (c *programCall) withArgs(args ...string) *programCall {
	c.args = append(c.args, args...)
	return c
}

// commandOutput is what a command wrote.
type commandOutput struct{ stdout, stderr string }

func (o commandOutput) String() string { return o.stderr + o.stdout }

// process returns the command's process, which is not started yet.
func (c *programCall) process() *exec.Cmd {
	l := c.life
	cmd := exec.CommandContext(l.ctx, c.program, c.args...)
	cmd.Dir, cmd.Stdin = l.dir, strings.NewReader(c.input)
	cmd.Env = append(os.Environ(), "HOTLINE_LANG=en", clockVariable+"="+c.ahead.String(),
		lifelineVariable+"="+l.daemons.listener.Addr().String())
	return cmd
}

// run returns an error unless the command exits with 0.
func (c *programCall) run() (commandOutput, error) {
	l := c.life
	var stdout, stderr bytes.Buffer
	cmd := c.process()
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	out := commandOutput{stdout.String(), stderr.String()}
	typed := fmt.Sprintf("%s$ %s %s", c.machine, filepath.Base(c.program), strings.Join(c.args, " "))
	if cmd.ProcessState != nil {
		fmt.Fprintf(l.transcript, "%s %s\n%s", time.Now().UTC().Format("15:04:05.000"), typed, out)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w\n%.4000s", typed, err, out)
	}
	return out, err
}

// runAndCheck runs the command. It returns an error unless the command succeeds (if wantSuccess is
// set) or fails (if not), and prints every string in wantOutput.
func (c *programCall) runAndCheck(wantSuccess bool, wantOutput ...string) error {
	out, err := c.run()
	switch {
	case err != nil && (wantSuccess || !errors.As(err, new(*exec.ExitError))):
		return err
	case err == nil && !wantSuccess:
		return fmt.Errorf("%s$ %s: must fail, but says:\n%.4000s", c.machine, c.line, out)
	}
	text := strings.Join(strings.Fields(out.String()), " ")
	for _, w := range wantOutput {
		if !strings.Contains(text, w) {
			return fmt.Errorf("%s$ %s: does not say %q:\n%.4000s", c.machine, c.line, w, out)
		}
	}
	return nil
}

// expectSuccess runs a step that must exit with 0 and print every string in wantOutput.
func (c *programCall) expectSuccess(wantOutput ...string) {
	c.runWithoutEcho(wantOutput...)
	c.life.printStep("%s$ %s", c.machine, c.line)
}

// retryUntilSuccess retries a step until it succeeds, as the runbook says to.
func (c *programCall) retryUntilSuccess(wantOutput ...string) {
	c.life.awaitCondition("a command succeeds", func() error { return c.runAndCheck(true, wantOutput...) })
	c.life.printStep("%s$ %s", c.machine, c.line)
}

// expectFailure runs a step that must fail and print wantOutput.
func (c *programCall) expectFailure(wantOutput ...string) {
	c.life.failOnError(c.runAndCheck(false, wantOutput...))
	c.life.printStep("%s$ %s: stops with %q", c.machine, c.line, wantOutput[0])
}

// runWithoutEcho runs a supporting command, which is not printed as a step.
func (c *programCall) runWithoutEcho(wantOutput ...string) {
	c.life.failOnError(c.runAndCheck(true, wantOutput...))
}

// runForJSON returns the JSON that a command prints, whatever its exit code.
func runForJSON[T any](c *programCall) (v T, err error) {
	out, err := c.withArgs("--json").run()
	if bad := json.Unmarshal([]byte(out.stdout), &v); bad != nil {
		return v, errors.Join(err, bad)
	}
	return v, err
}

// allNodeNames returns the names of the nodes of all parties.
func (l *scenario) allNodeNames() []string { return slices.Concat(l.xa, []string{"XB-1"}, l.xc.nodes) }

// otherNodes returns XA's nodes except the named one, oldest first.
func (l *scenario) otherNodes(except string) []string {
	return slices.DeleteFunc(slices.Clone(l.xa), func(n string) bool { return n == except })
}

// moveNodeFolderToMachine moves a node's folder from its party's folder to its machine.
func (l *scenario) moveNodeFolderToMachine(node string) {
	l.failOnError(os.Rename(l.path(partyOfMember(node), node), l.path(nodeFolder(node))))
}

// installOfficerFolder moves an officer's folder from the party's folder to the desk, and keeps no
// copy.
func (l *scenario) installOfficerFolder(officer string) {
	l.failOnError(os.RemoveAll(l.path(officerHome(officer))))
	l.failOnError(os.Rename(l.path(partyOfMember(officer), officer), l.path(officerHome(officer))))
}

func (l *scenario) startNode(node string) {
	l.runbookCommand(node, "hotline node start XA-1", "XA-1", nodeFolder(node)).expectSuccess("node " + node + " runs")
}

// stopNode stops a node as systemctl stop would.
func (l *scenario) stopNode(node string) {
	l.failOnError(l.daemons.signalAndWait(node, syscall.SIGTERM))
	l.printStep("%s is stopped", node)
}

func (l *scenario) killNode(node string) {
	l.failOnError(l.daemons.signalAndWait(node, os.Kill))
	l.printStep("%s is killed", node)
}

func (l *scenario) failOnDaemonExit(node string) {
	log := &network.Node{Log: l.path(nodeFolder(node), "hotlined.log")}
	l.fail(fmt.Errorf("node %s has ended by itself; its log ends:\n%s", node, log.Tail()))
}

// countSignedDirectory records that a job has signed XA's next directory, and returns the path of
// its file.
func (l *scenario) countSignedDirectory() (signedFile string) {
	l.directory++
	return filepath.Join("XA", "public", fmt.Sprintf("directory-XA-%d.cbor", l.directory))
}

// importDirectory runs the runbook's "Change the directory" with XA's next directory. It needs no
// officer.
func (l *scenario) importDirectory(wantOutput ...string) {
	l.runbookCommand(l.xa[0], "sudo hotlined import directory-XA-2.cbor", "directory-XA-2.cbor",
		l.countSignedDirectory()).
		expectSuccess(append(wantOutput, "published")...)
}
