package testnet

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
)

// A command runs on a node's machine (XA-1), at an officer's desk (XA-O1), or where the root key
// is.
const safe = "safe"

var (
	nodeName    = regexp.MustCompile(`^X.-\d+$`)
	officerName = regexp.MustCompile(`^X.-[A-Z]\d+$`)
)

func partyOfName(name string) string {
	party, _, _ := strings.Cut(name, "-")
	return party
}

func folderOf(node string) string { return filepath.Join("machines", node) }
func configOf(node string) string { return filepath.Join(folderOf(node), "hotlined.toml") }
func dataOf(node string) string   { return filepath.Join(folderOf(node), "data") }
func homeOf(name string) string   { return filepath.Join("desks", name) }

// lifeCommand is one call of a program.
type lifeCommand struct {
	life    *life
	where   string
	line    string // as the run prints it
	program string
	args    []string
	input   string
	ahead   time.Duration // of the clock
}

// command returns the command of a line, with the flags that stand for the place and for the
// answers of people.
func (l *life) command(where, line string, more ...string) *lifeCommand {
	words := strings.Fields(line)
	c := &lifeCommand{life: l, where: where, line: line, program: l.path("bin", words[0]),
		args: append(words[1:], more...)}
	switch {
	case where == safe:
		c.args = append(c.args, "--yes", "--passphrase", "file:"+l.path("passphrase"), "--kdf", "testnet")
	case officerName.MatchString(where) && !slices.Contains(words, "--home"):
		c.args = append(c.args, "--home", homeOf(where))
	case nodeName.MatchString(where) && words[0] == "hotlined" && !slices.Contains(words, "--config"):
		c.args = append(c.args, "--config", configOf(where))
	}
	return c
}

// runbook returns the command of a line that ops/RUNBOOK.md prints; a test holds the two together.
// Each pair in examples is a word of the line, and what stands in its place in this run.
func (l *life) runbook(where, line string, examples ...string) *lifeCommand {
	words := strings.Fields(strings.TrimPrefix(line, "sudo "))
	for i := 0; i < len(examples); i += 2 {
		at := slices.Index(words, examples[i])
		if at < 0 {
			l.fail(fmt.Errorf("%s: there is no word %s", line, examples[i]))
			break
		}
		words[at] = examples[i+1]
	}
	return l.command(where, strings.Join(words, " "))
}

// with adds arguments.
func (c *lifeCommand) with(args ...string) *lifeCommand {
	c.args = append(c.args, args...)
	return c
}

// output is what a command wrote.
type output struct{ stdout, stderr string }

func (o output) String() string { return o.stderr + o.stdout }

// run returns an error unless the command exits with 0.
func (c *lifeCommand) run() (output, error) {
	l := c.life
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(l.ctx, c.program, c.args...)
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = l.dir, strings.NewReader(c.input), &stdout, &stderr
	cmd.Env = append(os.Environ(), "HOTLINE_LANG=en", clockVariable+"="+c.ahead.String(),
		lifelineVariable+"="+l.daemons.listener.Addr().String())
	err := cmd.Run()
	out := output{stdout.String(), stderr.String()}
	typed := fmt.Sprintf("%s$ %s %s", c.where, filepath.Base(c.program), strings.Join(c.args, " "))
	if cmd.ProcessState != nil {
		fmt.Fprintf(l.transcript, "%s %s\n%s", time.Now().UTC().Format("15:04:05.000"), typed, out)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w\n%.4000s", typed, err, out)
	}
	return out, err
}

// expect runs the command, and returns an error unless it succeeds or fails as ok says, and its
// output has all the words.
func (c *lifeCommand) expect(ok bool, words ...string) error {
	out, err := c.run()
	switch {
	case err != nil && (ok || !errors.As(err, new(*exec.ExitError))):
		return err
	case err == nil && !ok:
		return fmt.Errorf("%s$ %s: must fail, but says:\n%.4000s", c.where, c.line, out)
	}
	text := strings.Join(strings.Fields(out.String()), " ")
	for _, w := range words {
		if !strings.Contains(text, w) {
			return fmt.Errorf("%s$ %s: does not say %q:\n%.4000s", c.where, c.line, w, out)
		}
	}
	return nil
}

// succeeds is a step that exits with 0 and says the words.
func (c *lifeCommand) succeeds(words ...string) {
	c.life.check(c.expect(true, words...))
	c.life.tell("%s$ %s", c.where, c.line)
}

// succeedsSoon is a step that the runbook says to repeat.
func (c *lifeCommand) succeedsSoon(words ...string) {
	c.life.await("a command succeeds", func() error { return c.expect(true, words...) })
	c.life.tell("%s$ %s", c.where, c.line)
}

// fails is a step that must fail, and say why.
func (c *lifeCommand) fails(why string) {
	c.life.check(c.expect(false, why))
	c.life.tell("%s$ %s: stops with %q", c.where, c.line, why)
}

// must runs a command that is no step of its own.
func (l *life) must(c *lifeCommand, words ...string) { l.check(c.expect(true, words...)) }

// answer returns the JSON that a command prints, whatever its exit code.
func answer[T any](c *lifeCommand) (v T, err error) {
	out, err := c.with("--json").run()
	if bad := json.Unmarshal([]byte(out.stdout), &v); bad != nil {
		return v, errors.Join(err, bad)
	}
	return v, err
}

// nodes returns the nodes of all parties.
func (l *life) nodes() []string { return append(slices.Clone(l.xa), "XB-1", "XC-1") }

// others returns the nodes of XA but one, oldest first.
func (l *life) others(but string) []string {
	return slices.DeleteFunc(slices.Clone(l.xa), func(n string) bool { return n == but })
}

// carry moves a node's folder from its party's folder to its machine.
func (l *life) carry(node string) {
	l.check(os.Rename(l.path(partyOfName(node), node), l.path(folderOf(node))))
}

// giveHome moves an officer's folder from the party's folder to the desk, and keeps no copy.
func (l *life) giveHome(name string) {
	l.check(os.RemoveAll(l.path(homeOf(name))))
	l.check(os.Rename(l.path(partyOfName(name), name), l.path(homeOf(name))))
}

func (l *life) start(node string) {
	l.runbook(node, "hotline node start XA-1", "XA-1", folderOf(node)).succeeds("node " + node + " runs")
}

// stop is systemctl stop.
func (l *life) stop(node string) {
	l.check(l.daemons.end(node, syscall.SIGTERM))
	l.tell("%s is stopped", node)
}

func (l *life) kill(node string) {
	l.check(l.daemons.end(node, os.Kill))
	l.tell("%s is killed", node)
}

func (l *life) daemonEnded(node string) {
	log := &Node{Log: l.path(folderOf(node), "hotlined.log")}
	l.fail(fmt.Errorf("node %s has ended by itself; its log ends:\n%s", node, log.Tail()))
}

// signed notes that a job has signed XA's next directory, and returns the file.
func (l *life) signed() string {
	l.directory++
	return l.newestDirectory()
}

func (l *life) newestDirectory() string {
	return filepath.Join("XA", "public", fmt.Sprintf("directory-XA-%d.cbor", l.directory))
}

// handIn follows "Change the directory" with XA's next directory. It needs no officer.
func (l *life) handIn(words ...string) {
	l.runbook(l.xa[0], "sudo hotlined import directory-XA-2.cbor", "directory-XA-2.cbor", l.signed()).
		succeeds(append(words, "published")...)
}
