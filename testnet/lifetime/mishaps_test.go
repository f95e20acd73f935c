package lifetime

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// Promise: when a change of nodes goes wrong, what ready proposes works, and a FLASH is then paged
// and acknowledged. An only node moves to a new machine after one sitting of the root key.
func TestWhatReadyProposesWorks(t *testing.T) {
	long.Test(t, "it builds the programs, and starts seven nodes")
	run := Lifetime{Dir: filepath.Join(t.TempDir(), "run")}
	jobs := []job{{"mishaps", "XA and XC lose their majority, and XC's only node moves", (*scenario).playMishaps}}
	if err := run.playJobs(t.Context(), t.Output(), jobs); err != nil {
		transcript, _ := os.ReadFile(filepath.Join(run.Dir, "commands.log"))
		t.Fatalf("%v\nthe last commands:\n%s", err, transcript[max(0, len(transcript)-8000):])
	}
}

func (l *scenario) playMishaps() {
	addrs, err := network.FreePorts(2)
	if l.failOnError(err); l.failed() {
		return
	}
	l.putSettingsIntoKit()
	l.addNodeToXC(addrs[0])
	l.importAtXC("XC-1")
	l.startAddedNode("XC-2")
	l.awaitVotersOfXC()

	// Both parties lose their majority together, so that the test waits only once for the findings.
	l.killNode("XC-2")
	l.failOnError(os.RemoveAll(l.path(nodeFolder("XC-2"))))
	l.stopLeavingVoter()
	l.awaitFixWithoutLeader("XA-1", "reconnect XA-2, XA-3, or start it", "a node that has left the directory",
		"hotlined run")
	l.command("XA-3", "hotline node start", nodeFolder("XA-3")).expectFailure("hotlined run")
	l.runDaemonByHand("XA-3")
	l.command("XA-O1", "hotline node list").retryUntilSuccess("leaving")
	l.startNode("XA-2")
	l.awaitLeaderAndVoters()
	l.stopNode("XA-3")
	l.awaitFixWithoutLeader("XC-1", "only if that disk is lost for good", "If a node has survived")
	l.recoverSurvivorFromKit()
	l.exchangeFlashWarningsWithXC("XC-O1")

	l.moveOnlyNodeAfterOneSitting(addrs[1])
}

// putSettingsIntoKit gives the kit the page channel of XC-1. The party's folder keeps setup's
// settings, which have none. A later job adds a liaison, whose desk connects once.
func (l *scenario) putSettingsIntoKit() {
	kit := filepath.Join("XC", "recovery-kit", "XC-1")
	l.copyFolder(kit, filepath.Join("XC", "XC-1"))
	for _, file := range []string{"hotlined.toml", "page-secret"} {
		text, err := os.ReadFile(l.path(nodeFolder("XC-1"), file))
		l.failOnError(err)
		l.writeFile(filepath.Join(kit, file), string(text))
	}
	l.command(safe, "hotline officer add XC-L2=liaison --dir XC").expectSuccess("the kit keeps its own")
	l.xc.directory++
	l.importAtXC("XC-1")
	l.installOfficerFolder("XC-L2")
	l.command("XC-L2", "hotline status").retryUntilSuccess()
}

func (l *scenario) addNodeToXC(addr string) {
	stick := filepath.Join("stick", "XC")
	l.failOnError(os.RemoveAll(l.path(stick)))
	l.copyNodeSettings("XC-1", stick)
	l.command(safe, "hotline node add --dir XC", addr, "--settings", stick).expectSuccess("is signed")
	l.xc.directory++
}

// stopLeavingVoter stops a node of XA that the group cannot drop, because another is dead.
func (l *scenario) stopLeavingVoter() {
	l.killNode("XA-2")
	l.command(safe, "hotline node remove XA-3 --dir XA").expectSuccess()
	removal := l.countSignedDirectory()
	l.command("XA-1", "hotlined import", removal).retryUntilSuccess()
	l.stopNode("XA-3")
	l.xa = l.otherNodes("XA-3")

	// Whether a node hears of its removal before it stops is chance. One that knows is the harder
	// case, so it gets the directory here.
	l.copyDirectoryInto(removal, nodeFolder("XA-3"))
}

// runDaemonByHand starts a node with hotlined run, and does not wait until it is healthy.
func (l *scenario) runDaemonByHand(node string) {
	log, err := os.OpenFile(l.path(nodeFolder(node), "hotlined.log"), os.O_APPEND|os.O_WRONLY, 0)
	if l.failOnError(err); l.failed() {
		return
	}
	defer log.Close()
	daemon := l.command(node, "hotlined run").process()
	daemon.Stderr = log
	if l.failOnError(daemon.Start()); l.failed() {
		return
	}
	l.daemons.wg.Go(func() { _ = daemon.Wait() }) // the monitor reports an unexpected exit
	l.printStep("%s$ hotlined run", node)
}

// copyDirectoryInto puts a signed directory among the documents of a node's or an officer's folder.
func (l *scenario) copyDirectoryInto(signedFile, folder string) {
	directory, err := os.ReadFile(l.path(signedFile))
	l.failOnError(err)
	l.writeFile(filepath.Join(folder, "documents", filepath.Base(signedFile)), string(directory))
}

func (l *scenario) awaitFixWithoutLeader(node string, words ...string) {
	l.awaitFindingFunc(node, fmt.Sprintf("%s proposes %q", node, words), func(f ready.Finding) bool {
		lacks := func(w string) bool { return !strings.Contains(f.Fix, w) }
		return f.Code == ready.NoLeader && !slices.ContainsFunc(words, lacks)
	})
}

// recoverSurvivorFromKit plays the manual's section "If a node has survived", with the kit's folder
// of that node.
func (l *scenario) recoverSurvivorFromKit() {
	l.stopNode("XC-1")
	l.failOnError(os.Rename(l.path(nodeDataDir("XC-1")), l.path("survivor")))
	l.failOnError(os.RemoveAll(l.path(nodeFolder("XC-1"))))
	l.copyFolder(filepath.Join("XC", "recovery-kit", "XC-1"), nodeFolder("XC-1"))
	l.command("XC-1", "hotlined recover --documents XC/recovery-kit/public --from survivor").
		expectSuccess("Generation 1 goes on")
	l.startNode("XC-1")
	l.command(safe, "hotline node remove XC-2 --dir XC").expectSuccess()
	l.xc.directory++
	l.xc.nodes = []string{"XC-1"}
	l.importAtXC("XC-1")
}

// moveOnlyNodeAfterOneSitting takes the printed steps, except that the desk of XC-L2 stays closed.
func (l *scenario) moveOnlyNodeAfterOneSitting(addr string) {
	l.addNodeToXC(addr)
	addition := l.newestDirectoryOfXC()
	l.command(safe, "hotline node remove XC-1 --dir XC").expectSuccess("do NOT import this directory yet", addition)
	l.xc.directory++
	removal := l.newestDirectoryOfXC()
	l.command("XC-1", "hotlined import --dry-run", removal).expectSuccess("only after XC-3 can vote")

	l.command("XC-1", "hotlined import", addition).expectSuccess("published")
	l.startAddedNode("XC-3")
	l.awaitVotersOfXC()
	l.command("XC-R1", "hotline status").retryUntilSuccess()
	l.exchangeFlashWarningsWithXC("XC-O1")
	l.command("XC-3", "hotlined import --dry-run", removal).retryUntilSuccess("the desks of XC-L2 know no node")
	l.command("XC-3", "hotlined ready").retryUntilSuccess()

	l.importAtXC("XC-3")
	l.xc.nodes = []string{"XC-3"}
	l.awaitVotersOfXC()
	l.stopNode("XC-1")
	l.command("XC-3", "hotlined ready").retryUntilSuccess("the desks of XC-L2 know no node that answers")
	l.copyDirectoryInto(removal, officerHome("XC-L2"))
	l.exchangeFlashWarningsWithXC("XC-L2")
}

func (l *scenario) exchangeFlashWarningsWithXC(liaison string) {
	l.answerWarning(l.sendFlashWarning("XC", "XA"), "XA-O1")
	node := l.answerWarning(l.sendFlashWarning("XA", "XC"), liaison)
	l.printStep("a FLASH each way is paged, read and acknowledged; %s pages %s", node, liaison)
}
