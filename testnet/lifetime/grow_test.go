package lifetime

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: while FLASHes pass in both directions, a group goes from one node to three, to five, and
// back to one, even if each removed node leads. No receipted statement is lost, and each is paged.
// Ctrl-C, a job that is run twice, and a wrong address each leave a working group and a next step.
func TestGroupGrowsAndShrinksUnderTraffic(t *testing.T) {
	long.Test(t, "it builds the programs, and starts eleven nodes")
	run := Lifetime{Dir: filepath.Join(t.TempDir(), "run")}
	jobs := []job{{"resize", "XC has one, three, five and one node", (*scenario).resizeUnderTraffic}}
	if err := run.playJobs(t.Context(), t.Output(), jobs); err != nil {
		transcript, _ := os.ReadFile(filepath.Join(run.Dir, "commands.log"))
		t.Fatalf("%v\nthe last commands:\n%s", err, transcript[max(0, len(transcript)-8000):])
	}
}

func (l *scenario) resizeUnderTraffic() {
	addrs, err := network.FreePorts(5)
	if l.failOnError(err); l.failed() {
		return
	}
	stopTraffic := l.startTraffic()
	var sent []warning
	// Each change begins with a receipted FLASH in each direction that nobody has answered.
	change := func(do func()) {
		out, in := l.sendFlashWarning("XC", "XA"), l.sendFlashWarning("XA", "XC")
		l.awaitStatementAtDesk("XC-O1", out.id, "XA Delivered")
		l.awaitStatementAtDesk("XA-O1", in.id, "XC Delivered")
		do()
		l.answerWarning(out, "XA-O1")
		l.answerWarning(in, "XC-O1")
		sent = append(sent, out, in)
	}
	change(func() { l.growWithMishaps(addrs[:2]) })
	change(func() { l.growWithWrongAddress(addrs[2], addrs[3], addrs[4]) })
	for len(l.xc.nodes) > 1 && !l.failed() {
		change(func() {
			leader := l.awaitVotersOfXC()
			l.removeNode(leader)
			l.command(safe, "hotline node remove --dir XC", leader).expectSuccess("has left the directory already",
				fmt.Sprintf("Directory %d of XC", l.xc.directory))
		})
	}
	sent = append(sent, stopTraffic()...)
	last := l.xc.nodes[0]
	l.command(safe, "hotline node remove --dir XC", last).expectFailure("last node")
	l.killNode(last)
	l.startNode(last)

	for _, w := range sent {
		l.awaitPage(page.Due, w.to+"-O1", w.id)
		l.awaitStatementAtDesk(w.to+"-O1", w.id, w.text)
		l.awaitStatementAtDesk(w.from+"-O1", w.id, w.text, "ACKNOWLEDGED")
	}
	l.printStep("all %d FLASHes were paged and acknowledged, and both parties still have them", len(sent))
}

// startTraffic sends and answers FLASHes between XA and XC, until stop is called.
func (l *scenario) startTraffic() (stop func() []warning) {
	var stopped atomic.Bool
	var wg sync.WaitGroup
	var sent [2][]warning
	for i, parties := range [][2]string{{"XA", "XC"}, {"XC", "XA"}} {
		wg.Go(func() {
			for !stopped.Load() && !l.failed() {
				w := l.sendFlashWarning(parties[0], parties[1])
				l.answerWarning(w, w.to+"-O1")
				sent[i] = append(sent[i], w)
			}
		})
	}
	return func() []warning {
		stopped.Store(true)
		wg.Wait()
		return slices.Concat(sent[:]...)
	}
}

// growWithMishaps adds two nodes, although the job is first interrupted, and then run twice.
func (l *scenario) growWithMishaps(addrs []string) {
	l.interruptAtQuestion(l.nodeAddCommand(addrs), "run the same command again")
	if _, err := os.Stat(l.path("XC", "XC-2")); err == nil {
		l.fail(fmt.Errorf("an interrupted job has left a folder that looks like a node's"))
	}
	added := l.signTwoMoreNodes(addrs)
	l.nodeAddCommand(addrs).expectSuccess("nothing changes", "Directory 2 of XC", "hotline node start XC-3")
	l.importAtXC("XC-1")
	for _, node := range added {
		l.startAddedNode(node)
	}
	l.awaitVotersOfXC()
}

// interruptAtQuestion presses Ctrl-C when a job asks whether to sign.
func (l *scenario) interruptAtQuestion(c *programCall, wantOutput string) {
	args := slices.DeleteFunc(slices.Clone(c.args), func(arg string) bool { return arg == "--yes" })
	cmd := exec.CommandContext(l.ctx, c.program, args...)
	cmd.Dir = l.dir
	_, err := cmd.StdinPipe() // it stays open, so the question waits
	l.failOnError(err)
	output, err := cmd.StdoutPipe()
	l.failOnError(err)
	cmd.Stderr = cmd.Stdout
	if l.failOnError(cmd.Start()); l.failed() {
		return
	}
	said, _ := bufio.NewReader(output).ReadString('?')
	l.failOnError(cmd.Process.Signal(os.Interrupt))
	if err := cmd.Wait(); err == nil || !strings.HasSuffix(said, "sign it?") || !strings.Contains(said, wantOutput) {
		l.fail(fmt.Errorf("%s ends with %v after:\n%s", c.line, err, said))
	}
	l.printStep("%s$ %s: Ctrl-C", c.machine, c.line)
}

// growWithWrongAddress adds two nodes. Nothing ever listens at the second one's address.
func (l *scenario) growWithWrongAddress(right, wrong, corrected string) {
	added := l.signTwoMoreNodes([]string{right, wrong})
	l.importAtXC("XC-1")
	l.startAddedNode(added[0])
	l.awaitVotersOfXC()
	l.command("XC-O1", "hotline node list").retryUntilSuccess(added[1] + " " + wrong + " learner no unknown unknown joining")
	l.awaitFinding("XC-1", ready.NodeNotVoting, added[1], wrong)

	l.command(safe, "hotline node replace --dir XC", added[1], "--addr", corrected).expectSuccess("is signed")
	l.xc.directory++
	l.xc.named++
	l.importAtXC("XC-1")
	l.startAddedNode(fmt.Sprint("XC-", l.xc.named))
	l.awaitVotersOfXC()
	l.command("XC-O1", "hotline officer list").expectSuccess("XC-O1 operator,liaison,technician valid", "pager(shared)")
}
