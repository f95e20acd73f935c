package bench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

// commandBench runs commands on a copy of one history.
type commandBench struct {
	*runner
	*history
	programs, dir string
	starter       *network.ProcessStarter
	node          int // process id
	console       *consoleClient

	runs   int      // of all commands so far
	drafts []string // ids of alerts that wait for their release
	cursor string   // of the newest event
}

type namedCost struct {
	name string
	Cost
}

// run copies the history, starts XA's node, and times the rows.
func (d *commandBench) run(ctx context.Context, source string, rows []command) (costs []namedCost, err error) {
	if err := d.copyHistory(source); err != nil {
		return nil, err
	}
	d.starter = network.NewProcessStarter()
	defer d.starter.Close()
	node := exec.Command(filepath.Join(d.programs, "hotlined"), "run", "--config", d.path("XA/XA-1/hotlined.toml"))
	stop, err := d.start(node, "node.log")
	if err != nil {
		return nil, err
	}
	defer stop()
	d.node = node.Process.Pid
	if err := d.warmUp(ctx, rows); err != nil {
		return nil, err
	}

	defer d.closeConsole()
	for _, c := range rows {
		if c.who != atConsole {
			d.closeConsole()
		} else if d.console == nil {
			cost, err := d.openConsole(ctx)
			if err != nil {
				return nil, fmt.Errorf("console: %w", err)
			}
			costs = append(costs, namedCost{"console, the first start", cost})
		}
		cost, err := d.repeat(ctx, c)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		d.logf("%s: %.0f ms", c.name, cost.Millis)
		costs = append(costs, namedCost{c.name, cost})
	}
	return costs, nil
}

func (d *commandBench) path(name string) string { return filepath.Join(d.dir, name) }

func (d *commandBench) home(post string) string { return d.path("XA/XA-" + post) }

// copyHistory copies what XA and an auditor need, and points the settings at the copy.
func (d *commandBench) copyHistory(source string) error {
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return err
	}
	// os.CopyFS would let others read the key files, which the programs then refuse.
	cp := exec.Command("cp", "-a", "XA", "documents", "exports", "passphrase", d.dir)
	cp.Dir = source
	if out, err := cp.CombinedOutput(); err != nil {
		return fmt.Errorf("copy the history: %w: %s", err, out)
	}

	settings, err := filepath.Glob(d.path("XA/*/*.toml"))
	if err != nil {
		return err
	}
	for _, file := range settings {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if err := os.WriteFile(file, bytes.ReplaceAll(text, []byte(d.Dir), []byte(d.dir)), 0o600); err != nil {
			return err
		}
	}
	const target = "[[target]]\nname = \"misp\"\nkind = \"misp\"\ntlp = \"AMBER\"\ndir = \"feed\"\n"
	return os.WriteFile(filepath.Join(d.home("P1"), "bridge.toml"), []byte(target), 0o600)
}

// start starts a program that runs until stop is called, with its output in a file of the copy.
func (d *commandBench) start(cmd *exec.Cmd, logName string) (stop func(), err error) {
	log, err := os.Create(d.path(logName))
	if err != nil {
		return nil, err
	}
	defer log.Close() // the process has its own handle
	cmd.Stdout, cmd.Stderr = log, log
	network.SetProcessGroup(cmd)
	if err := d.starter.RunOnLockedThread(cmd.Start); err != nil {
		return nil, err
	}
	return func() {
		_ = cmd.Process.Signal(os.Interrupt) // it fails only if the process has ended
		_ = cmd.Wait()
	}, nil
}

// warmUp waits until the node answers and is at rest. Each officer runs one command, because the
// first verifies all documents.
func (d *commandBench) warmUp(ctx context.Context, rows []command) error {
	warm := map[string]bool{byAuditor: true, atConsole: true, "P1": true}
	for _, c := range append([]command{{who: "T1"}}, rows...) {
		if warm[c.who] {
			continue
		}
		warm[c.who] = true
		err := network.PollEvery(ctx, time.Second, "the node answers", func() error {
			_, err := d.execute(ctx, command{who: c.who, line: "status"})
			return err
		})
		if err != nil {
			return err
		}
	}
	return awaitRest(ctx, d.node)
}

// awaitRest waits until the processes together have used less than a fiftieth of a core for three
// seconds. After three minutes it takes their load for their rest.
func awaitRest(ctx context.Context, pids ...int) error {
	const pause = time.Second
	for seconds, quiet := 0, 0; seconds < 180 && quiet < 3; seconds++ {
		spent, err := processorTimes(func() error {
			timing.Sleep(ctx, pause)
			return ctx.Err()
		}, pids...)
		if err != nil {
			return err
		}

		var sum float64
		for _, millis := range spent {
			sum += millis
		}
		quiet++
		if sum >= ToMilliseconds(pause)/50 {
			quiet = 0
		}
	}
	return nil
}

// repeat returns the median cost of a row. A row that has used a second is not repeated further.
func (d *commandBench) repeat(ctx context.Context, c command) (Cost, error) {
	var costs []Cost
	for spent := 0.0; len(costs) < min(d.opt.Repeats, waitingTexts) && spent < 1000; {
		if strings.Contains(c.line, "DRAFT") && len(d.drafts) == 0 {
			break
		}
		for _, name := range c.forget {
			if err := os.RemoveAll(filepath.Join(d.home(c.who), name)); err != nil {
				return Cost{}, err
			}
		}

		var cost Cost
		node, err := processorTimes(func() (err error) {
			cost, err = d.execute(ctx, c)
			return err
		}, d.node)
		if err != nil {
			return Cost{}, err
		}
		cost.NodeMillis = node[0]
		cost.Millis += node[0]
		costs = append(costs, cost)
		spent += cost.Millis
	}
	if len(costs) == 0 {
		return Cost{}, errors.New("no draft waits")
	}
	slices.SortFunc(costs, func(a, b Cost) int { return cmp.Compare(a.Millis, b.Millis) })
	return costs[(len(costs)-1)/2], nil
}

// expand returns the words of a line, with a value for each placeholder. DRAFT and WAITING use up
// their statement.
func (d *commandBench) expand(line string) []string {
	d.runs++
	var draft, waiting string
	if strings.Contains(line, "DRAFT") {
		draft, d.drafts = d.drafts[0], d.drafts[1:]
	}
	if strings.Contains(line, "WAITING") {
		waiting, d.Waiting = d.Waiting[0].String(), d.Waiting[1:]
	}
	pathOf := func(c hotline.CaseID) string { return fmt.Sprintf("%s/%s", c.Party, c.ID) }
	values := strings.NewReplacer(
		"OLDEST", d.Oldest.String(), "CASE", pathOf(d.Case), "REQUEST", pathOf(d.Request), "OPEN", d.Open.String(),
		"DRAFT", draft, "WAITING", waiting, "CURSOR", d.cursor, "NUMBER", fmt.Sprint(d.runs),
		"EXPORTS", d.path("exports"), "EXPORT", d.path("exports/XA"), "NEW", d.path(fmt.Sprint("out-", d.runs)))

	words := strings.Fields(line)
	for i, word := range words {
		words[i] = values.Replace(word)
	}
	return words
}

// execute runs a row once, and returns the cost of the program alone.
func (d *commandBench) execute(ctx context.Context, c command) (Cost, error) {
	program, args := byAuditor, d.expand(c.line)
	if c.who == atConsole {
		return d.console.timePage(ctx, args[0])
	}
	if c.who != byAuditor {
		program = "hotline"
		args = append([]string{"--home", d.home(c.who)}, args...)
	}

	cmd := exec.CommandContext(ctx, filepath.Join(d.programs, program), args...)
	var out, complaints bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &complaints
	peak, err := runAndWatchMemory(cmd)
	// ready finds that the peers are stopped.
	hasFindings := c.line == "ready" && cmd.ProcessState.ExitCode() == 1
	if err != nil && !hasFindings {
		return Cost{}, fmt.Errorf("%w: %s%.2000s", err, &complaints, &out)
	}
	d.remember(out.Bytes())
	used := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return Cost{Millis: ToMilliseconds(used), Mebibytes: toMebibytes(peak)}, nil
}

// runAndWatchMemory runs a command and returns its peak memory in bytes. It polls, because the
// kernel's figure for an ended process is at least that of its parent.
func runAndWatchMemory(cmd *exec.Cmd) (peak int64, err error) {
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for pause := 2 * time.Millisecond; ; pause = min(pause+time.Millisecond, 100*time.Millisecond) {
		select {
		case err := <-ended:
			return peak, err
		case <-time.After(pause):
			peak = max(peak, peakMemory(cmd.Process.Pid))
		}
	}
}

// remember keeps what later rows need from a command's output.
func (d *commandBench) remember(out []byte) {
	if id := draftedAlert(out); id != "" {
		d.drafts = append(d.drafts, id)
	}
	out = bytes.TrimSpace(out)
	var event struct{ Cursor string }
	if json.Unmarshal(out[bytes.LastIndexByte(out, '\n')+1:], &event) == nil {
		d.cursor = cmp.Or(event.Cursor, d.cursor)
	}
}
