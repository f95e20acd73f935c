package testnet_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

// limit ends a hanging test. It is far longer than any step on a busy machine.
const limit = 3 * time.Minute

// TestNewRefusesWhatCannotBe: New refuses an impossible number of parties or nodes, and a directory
// with other files.
func TestNewRefusesWhatCannotBe(t *testing.T) {
	full := t.TempDir()
	if err := os.WriteFile(filepath.Join(full, "mine"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, opt := range map[string]network.Options{
		"1 parties: choose 2 to 60":  {Dir: t.TempDir(), Parties: 1, Nodes: 3, Terms: network.DemoTerms()},
		"61 parties: choose 2 to 60": {Dir: t.TempDir(), Parties: 61, Nodes: 1, Terms: network.DemoTerms()},
		"2 nodes a party: choose":    {Dir: t.TempDir(), Parties: 2, Nodes: 2, Terms: network.DemoTerms()},
		"is not empty":               {Dir: full, Parties: 2, Nodes: 1, Terms: network.DemoTerms()},
		"is not in CIDR notation":    {Dir: t.TempDir(), Parties: 2, Nodes: 1, Terms: network.DemoTerms(), Territory: []string{"here"}},
		"0 ms, 1 s to 90 days":       {Dir: t.TempDir(), Parties: 2, Nodes: 1},
	} {
		if _, err := network.New(opt); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

// Promise: if a node exits unexpectedly, the demonstration fails with the tail of that node's log.
func TestNodeThatDiesIsReported(t *testing.T) {
	w := up(t, 2, 1)
	n := w.Party("XB").Nodes[0]
	if err := syscall.Kill(n.PID(), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_, err := story.Run(t.Context(), w, story.Story{Begin: time.Now()})
	if err == nil || !strings.Contains(err.Error(), "node XB-1 ended (signal: killed); its log "+n.Log+" ends:") ||
		!strings.Contains(err.Error(), "level=INFO") {
		t.Errorf("the story ends with %v", err)
	}
}

// TestTailBeginsWithThePanic: the shown end of a log has the reason of a panic, however long its
// stack is.
func TestTailBeginsWithThePanic(t *testing.T) {
	n := network.Node{Log: filepath.Join(t.TempDir(), "log.txt")}
	want := "panic: log not found\n" + strings.Repeat("\tthe stack\n", 40) + "exit"
	if err := os.WriteFile(n.Log, []byte(strings.Repeat("earlier\n", 100)+want+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := n.Tail(); got != want {
		t.Errorf("the log ends with %q", got)
	}
}

// TestGroupGoesOnWithoutALostNode: a node can be killed, restarted, frozen and thawed, and its
// group notices each time. The trials of faults depend on this.
func TestGroupGoesOnWithoutALostNode(t *testing.T) {
	t.Parallel() // mostly waits for clocks
	long.Test(t, "starts six processes and waits for elections")
	w := up(t, 2, 3)
	leader := func(but *network.Node) *network.Node {
		n, err := w.Party("XA").Leader(t.Context(), but)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	first := leader(nil)
	if err := first.Kill(); err != nil {
		t.Fatal(err)
	}
	if first.PID() != 0 {
		t.Errorf("%s was killed and has process id %d", first.Name, first.PID())
	}
	if err := first.Thaw(); err == nil {
		t.Errorf("%s does not run and could be thawed", first.Name)
	}
	second := leader(first)
	if err := first.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := first.Start(t.Context()); err == nil {
		t.Errorf("%s was started twice", first.Name)
	}
	if err := second.Freeze(); err != nil {
		t.Fatal(err)
	}
	leader(second)
	if err := second.Thaw(); err != nil {
		t.Fatal(err)
	}
	if err := w.Ready(t.Context()); err != nil {
		t.Error(err)
	}
}

// hold is the argument that makes this test's executable run a network until it is killed.
const hold = "hold"

func holdNetwork(dir string) error {
	w, err := network.New(network.Options{Dir: dir, Parties: 2, Nodes: 1, Terms: network.DemoTerms()})
	if err != nil {
		return err
	}
	if err := w.Start(context.Background()); err != nil {
		return errors.Join(err, w.Close())
	}
	if runtime.GOOS == "linux" { // only Linux ends a frozen process with its parent
		if err := w.Parties[0].Nodes[0].Freeze(); err != nil {
			return errors.Join(err, w.Close())
		}
	}
	fmt.Println("held")
	return errors.Join(<-w.Failed(), w.Close())
}

// TestNoNodeOutlivesItsTestnet: if a testnet is killed, its nodes end too, even frozen ones.
func TestNoNodeOutlivesItsTestnet(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "network")
	cmd := exec.Command(self, hold, dir)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil || line != "held\n" {
		t.Errorf("the network did not come up: %q, %v", line, err)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // always an error, because the process was killed
	for _, node := range []string{"XA/XA-1", "XB/XB-1"} {
		// A node locks its ledger while it runs.
		lock, err := os.Open(filepath.Join(dir, node, "data", "ledger", "edge"))
		if err != nil {
			t.Fatal(err)
		}
		defer lock.Close()
		free := make(chan error, 1)
		// ends when the node ends
		go func() { free <- syscall.Flock(int(lock.Fd()), syscall.LOCK_EX) }()
		select {
		case err := <-free:
			if err != nil {
				t.Error(err)
			}
		case <-time.After(limit):
			t.Errorf("node %s lives on", node)
		}
	}
}
