package testnet_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// team is a network of daemons, with the hotline command and a reader's key at XB.
type team struct {
	xa, xb  *network.Party
	program string // the path of the hotline command
	reader  string // the reader's home
}

// Promise: a response team's programs can open cases, follow the log and feed their tools through
// the documented commands and package client, against real daemons.
func TestResponseTeam(t *testing.T) {
	t.Parallel() // mostly waits for other programs
	long.Test(t, "builds and runs whole daemons, and Request Tracker")
	terms, _ := hotline.Profile("standard")
	w, err := network.New(network.Options{Dir: t.TempDir(), Parties: 2, Nodes: 3, Terms: terms, Suite: hotline.Suite3,
		Reader: hotline.ReaderRed})
	check(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(w.Tails())
		}
		check(t, w.Close())
	})
	x := &team{xa: w.Party("XA"), xb: w.Party("XB"), program: filepath.Join(t.TempDir(), "hotline")}
	x.reader = x.xb.Officer("P1").Home
	check(t, w.Start(t.Context()))
	check(t, network.BuildPrograms(t.Context(), filepath.Dir(x.program), "hotline"))
	check(t, w.Ready(t.Context()))

	t.Run("the program of the guide", x.checkGuide)
	t.Run("Request Tracker keeps one ticket for each case", x.checkRequestTracker)
	t.Run("a reader does not acknowledge", func(t *testing.T) {
		text, err := sayJointly(t.Context(), x.xa.Officer("O1"), network.Letter{Kind: hotline.KindText,
			Precedence: hotline.Routine, To: []hotline.Party{"XB"}, Body: &hotline.Note{Text: "for a person"}})
		check(t, err)
		x.awaitAtXB(t, text.ID)
		out, err := exec.Command(x.program, "--home", x.reader, "ack", text.ID.String()).CombinedOutput()
		if inbox := x.run(t, x.reader, "inbox"); err == nil || !strings.Contains(inbox, text.ID.Short()) {
			t.Errorf("ack: %v, %s\ninbox: %s", err, out, inbox)
		}
	})
	t.Run("the bridge survives kills and changes of leader", x.checkBridgeUnderFaults)
	t.Run("a short case id works at the warned party", func(t *testing.T) {
		c := x.tell(t, 2000, func() {})
		x.awaitAtXB(t, c.statements[0])
		out := x.run(t, x.xb.Officer("U1").Home, "export", "--json", "--case", c.id.ID.Short(), filepath.Join(t.TempDir(), "d"))
		if !strings.Contains(out, c.id.Key()) {
			t.Errorf("another case than %s: %s", c.id, out)
		}
	})
	t.Run("the bridge exits when its key is denied", func(t *testing.T) {
		x.configure(t, [3]string{"last", "AMBER", "kind = 'misp'\ndir = 'last'"})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		log, bridge := new(output), exec.CommandContext(ctx, x.program, "--home", x.reader, "bridge")
		bridge.Stderr = log
		check(t, bridge.Start())
		log.await(t, "the bridge runs")
		x.run(t, x.xb.Officer("A1").Home, "officer", "suspend", "XB-P1", "--yes")
		if err := bridge.Wait(); err == nil || ctx.Err() != nil || !strings.Contains(log.String(), "denied") {
			t.Errorf("%v:\n%s", err, log)
		}
	})
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sayJointly signs a letter, with its second officer if it has one, and submits it until the group
// has decided.
func sayJointly(ctx context.Context, o *network.Officer, l network.Letter) (*hotline.Statement, error) {
	st, err := o.Sign(l)
	if err == nil && l.With != nil {
		st, err = network.Countersign(st.Raw, l.With)
	}
	if err != nil {
		return nil, err
	}
	return st, network.SubmitWithRetry(ctx, o, st)
}

// run runs the hotline command with a home, and returns its output.
func (x *team) run(t *testing.T, home string, args ...string) string {
	t.Helper()
	return command(t, ".", nil, x.program, append([]string{"--home", home}, args...)...)
}

// eventually polls until done returns nil.
func eventually(t *testing.T, done func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for err := done(); err != nil; err = done() {
		if !timing.Sleep(ctx, 50*time.Millisecond) {
			t.Fatal(err)
		}
	}
}

func (x *team) awaitAtXB(t *testing.T, id hotline.ID) {
	t.Helper()
	eventually(t, func() error {
		_, _, err := x.xb.Officer("L1").Show(t.Context(), id)
		return err
	})
}

// output collects what a process writes while a test reads it.
type output struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}

// await waits until the output has a match, and returns its groups.
func (o *output) await(t *testing.T, pattern string) (groups []string) {
	t.Helper()
	eventually(t, func() error {
		if groups = regexp.MustCompile(pattern).FindStringSubmatch(o.String()); groups == nil {
			return fmt.Errorf("no %q in:\n%s", pattern, o)
		}
		return nil
	})
	return groups
}

// background starts a process. kill ends it, at the latest with the test.
func background(t *testing.T, cmd *exec.Cmd) (kill func()) {
	t.Helper()
	check(t, cmd.Start())
	kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	t.Cleanup(kill)
	return kill
}

// checkGuide builds the program in INTEGRATORS.md as a module outside the checkout. It races with
// the command for the same key, and must print the acknowledgement of the alert in its case.
func (x *team) checkGuide(t *testing.T) {
	root, err := filepath.Abs("..")
	check(t, err)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(root, name))
		check(t, err)
		return string(text)
	}
	source := regexp.MustCompile("(?ms)^```go\n(.*?)^```$").FindStringSubmatch(read("ops/docs/INTEGRATORS.md"))[1]
	if lines := strings.Count(source, "\n"); lines >= 40 {
		t.Errorf("the program has %d lines", lines)
	}
	dir := t.TempDir()
	// A workspace instead of the guide's replace compiles nothing a second time.
	version := regexp.MustCompile(`(?m)^go .*\n`).FindString(read("go.mod"))
	for name, text := range map[string]string{"main.go": source, "go.mod": "module detect\n\n" + version,
		"go.work": fmt.Sprintf("%s\nuse .\nuse %q\n", version, root)} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	command(t, dir, nil, "go", "build")

	operator, out := x.xa.Officer("O1").Home, new(output)
	program := exec.Command(filepath.Join(dir, "detect"), operator)
	program.Stdout, program.Stderr = out, out
	background(t, program)
	ids := make([]string, 3)
	var wg sync.WaitGroup
	for i := range ids {
		wg.Go(func() { ids[i] = x.detect(t, operator, "RT-4711") })
	}
	wg.Wait()
	id := out.await(t, `case XA/(\w+)\n`)[1]
	if events := x.run(t, operator, "events"); strings.Count(events, "ACCEPTED") != 1 || ids[0] != id || ids[1] != id || ids[2] != id {
		t.Fatalf("the key opened the cases %s and %v:\n%s", id, ids, events)
	}

	x.run(t, operator, "assess", id, "--verdict", "notifiable", "--notify", "XB", "--answer", "yes,yes,yes,yes",
		"--nature", "attack", "--category", "cybercrime", "--relation", "origin", "--state", "ongoing")
	var draft struct{ Draft string }
	check(t, json.Unmarshal([]byte(x.run(t, operator, "send", "alert", id, "--releaser", "XA-R1", "--json")), &draft))
	x.run(t, x.xa.Officer("R1").Home, "release", draft.Draft, "--yes")
	eventually(t, attempt(x.program, "--home", x.xb.Officer("L1").Home, "ack", draft.Draft, "--note", "We have it."))
	out.await(t, `XB acknowledged: "We have it."\n`)
}

// attempt returns a function that runs a program, and whose error has the program's output.
func attempt(program string, args ...string) func() error {
	return func() error {
		if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	}
}

// detect enters a detection with a key, again after each failure as the guide says, and returns
// the id of its case.
func (x *team) detect(t *testing.T, home, key string) string {
	var sent struct{ ID string }
	var err error
	for range 5 {
		var out []byte
		if out, err = exec.Command(x.program, "--home", home, "detect", "--key", key, "--text", "Scans.", "--json").Output(); err == nil {
			err = json.Unmarshal(out, &sent)
			break
		}
	}
	if err != nil {
		t.Error(err)
	}
	return sent.ID
}
