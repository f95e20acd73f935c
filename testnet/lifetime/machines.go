package lifetime

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/network"
)

func (l *scenario) playLostMachine() {
	lost := l.awaitLeaderAndVoters()
	l.killNode(lost)
	l.failOnError(os.RemoveAll(l.path(nodeFolder(lost))))
	l.awaitFinding(l.otherNodes(lost)[0], ready.NodeSilent, lost)
	l.replaceNode(lost)
}

// playNodeMove tests moving a node to a new machine. It ends with an election that only the new
// node can win, and only with the vote of a node that restarted with its original documents.
func (l *scenario) playNodeMove() {
	addrs, err := network.FreePorts(1)
	if l.failOnError(err); l.failed() {
		return
	}
	retired := l.xa[1]
	l.replaceNode(retired, "--addr", addrs[0])
	l.stopNode(retired)

	oldest, other, newest := l.xa[0], l.xa[1], l.xa[2]
	l.stopNode(oldest)
	// The stopped node misses this warning, so its log falls behind those of the others.
	l.playFlashWarning("XA-O1")
	l.killNode(other)
	l.awaitFinding(newest, ready.NoLeader) // as leader, it would bring the stopped node up to date
	l.startNode(oldest)
	if by := l.answerWarning(l.sendFlashWarning("XB", "XA"), "XA-O1"); by != newest {
		l.fail(fmt.Errorf("%s has paged, but only %s can lead", by, newest))
	}
	l.printStep("%s leads with the vote of %s, and pages", newest, oldest)
	l.startNode(other)
}

// replaceNode plays the runbook's section "Replace a machine", up to the point where the new node
// votes.
func (l *scenario) replaceNode(old string, flags ...string) {
	l.replaced++
	stays, fresh := l.otherNodes(old)[0], fmt.Sprintf("XA-%d", 3+l.replaced)
	stick := filepath.Join("stick", stays)
	l.copyNodeSettings(stays, stick)
	l.runbookCommand(safe, "hotline node replace XA-1 --settings /media/stick/XA-2", "XA-1", old,
		"/media/stick/XA-2", stick).
		withArgs("--dir", "XA").withArgs(flags...).expectSuccess("pager", "is signed")
	l.runbookCommand(stays, "hotlined import directory-XA-2.cbor --config /etc/hotline/XA-2/hotlined.toml",
		"directory-XA-2.cbor", l.countSignedDirectory(), "/etc/hotline/XA-2/hotlined.toml",
		nodeConfigPath(stays)).expectSuccess("published")
	l.awaitFinding(stays, ready.NodeNotVoting, fresh)
	l.moveNodeFolderToMachine(fresh)
	l.runbookCommand(fresh, "hotline node start XA-4", "XA-4",
		nodeFolder(fresh)).expectSuccess("page channels: pager",
		"node "+fresh+" runs")
	l.xa = append(l.otherNodes(old), fresh)
	l.runbookCommand(fresh, "hotlined ready --config /etc/hotline/XA-4/hotlined.toml",
		"/etc/hotline/XA-4/hotlined.toml",
		nodeConfigPath(fresh)).
		retryUntilSuccess()
	l.awaitLeaderAndVoters()
	l.failOnError(os.RemoveAll(l.path(stick)))
}

// copyNodeSettings copies what a packaged node has in /etc/hotline: its folder without the data.
func (l *scenario) copyNodeSettings(node, to string) {
	for _, dir := range []string{"documents", "keys"} {
		l.failOnError(os.CopyFS(l.path(to, dir), os.DirFS(l.path(nodeFolder(node), dir))))
	}
	for _, file := range []string{"hotlined.toml", "passphrase", "page-secret"} {
		text, err := os.ReadFile(l.path(nodeFolder(node), file))
		l.failOnError(err)
		l.writeFile(filepath.Join(to, file), string(text))
	}
}

// recoverFromLoss plays the runbook's section "Recover from total loss" for XA, while XB and XC run
// and keep dialling.
func (l *scenario) recoverFromLoss() {
	l.command(safe, "hotline officer add XA-U3=auditor --dir XA").expectSuccess()
	l.importDirectory()
	l.runbookCommand("XA-O1", "hotline backup DIR", "DIR", "old-backup").expectSuccess()
	l.loseOneJob("hotline officer remove XA-U3 --dir XA")
	l.exchangeFlashWarnings()
	receipted := l.sendFlashWarning("XB", "XA")
	l.awaitStatementAtDesk("XB-O1", receipted.id, "XA Delivered")
	for _, node := range l.xa {
		l.killNode(node)
		l.failOnError(os.RemoveAll(l.path(nodeDataDir(node))))
		// The import has saved the lost job beside the settings, and that disk is lost too.
		saved := chain.AcceptedPath(l.path(nodeFolder(node), "documents"), "XA", uint64(l.directory+1))
		l.failOnError(os.RemoveAll(saved))
	}
	// Forget the earlier pages, to check that the recovered group pages its officers again.
	l.pager.reset()
	waiting := l.sendFlashWarning("XB", "XA")
	l.printStep("XA's disks are wiped; one FLASH of XB has a receipt but no acknowledgement, another waits")

	first, public := l.xa[0], filepath.Join("XA", "public")
	l.awaitFinding(first, ready.NotRunning)
	l.runbookCommand(first, "hotlined recover --config XA-1/hotlined.toml --documents public --from BACKUP",
		"XA-1/hotlined.toml", nodeConfigPath(first), "public", public, "BACKUP",
		"old-backup").expectFailure("of generation 1 are lost")
	l.awaitFinding("XB-1", ready.LineDown, "XA")
	l.runbookCommand(safe, "hotline recover sign recovery-XA.json --dir XA").expectSuccess("officer XA-U3 (auditor)")
	l.directory += 100
	l.awaitFinding(first, ready.Recovering)
	l.runbookCommand(first, "hotlined recover --config XA-1/hotlined.toml --documents public",
		"XA-1/hotlined.toml", nodeConfigPath(first), "public", public).expectSuccess("Generation 2 begins")
	l.startNode(first)
	for _, node := range l.otherNodes(first) {
		l.runbookCommand(node, "hotlined recover --config XA-2/hotlined.toml --join --documents public",
			"XA-2/hotlined.toml", nodeConfigPath(node), "public", public).expectSuccess()
		l.runbookCommand(node, "hotline node start XA-2", "XA-2", nodeFolder(node)).expectSuccess()
	}
	l.awaitLeaderAndVoters()
	l.answerWarning(receipted, "XA-O1")
	l.answerWarning(waiting, "XA-O1")
	l.printStep("both FLASH are delivered to the new generation, paged, read and acknowledged")

	l.awaitFinding(first, ready.LadderLost)
	l.runbookCommand("XA-R1", "hotline recover finish recovery-XA.json").withArgs("--yes").expectSuccess("night-desk",
		"Told: XB XC", "now they do: officer XA-U3")
	l.command(safe, "hotline officer remove XA-U3 --dir XA").expectSuccess()
	l.importDirectory("officer XA-U3 is removed")
	l.runbookCommand("XA-O1", "hotline backup DIR", "DIR", "new-backup").expectSuccess()
	old := filepath.Join("exports", "XA-generation-1")
	l.runbookCommand("XA-R1", "hotline recover export BACKUP XA-generation-1", "BACKUP", "old-backup",
		"XA-generation-1", old).expectSuccess()
	l.oldLogs = append(l.oldLogs, old)
}

// playClockJump makes the clock of XB's only node jump. It has no other nodes to outvote it.
func (l *scenario) playClockJump() {
	l.failOnError(l.daemons.shiftClock("XB-1", 30*24*time.Hour))
	l.awaitFinding("XB-1", ready.ClockJumped, "720h")
	l.exchangeFlashWarnings()
	l.awaitFinding("XB-1", ready.ClockJumped, "720h")
	l.failOnError(l.daemons.shiftClock("XB-1", 0))
	l.printStep("the clock of XB-1 is right again")
}

func (l *scenario) playFullDisk() {
	if l.skipIfMissing("a full disk", "HOTLINE_FAULTS_REQUIRED", network.CheckLoopSupport()) {
		return
	}
	node := l.awaitLeaderAndVoters()
	l.stopNode(node)
	var err error
	l.disk, err = network.NewLoopDisk(l.ctx, l.path("disk"))
	if l.failOnError(err); l.failed() {
		return
	}
	data := l.path("disk", "data")
	l.failOnError(os.Mkdir(data, 0o700))
	l.failOnError(os.CopyFS(data, os.DirFS(l.path(nodeDataDir(node)))))
	l.failOnError(os.RemoveAll(l.path(nodeDataDir(node))))
	l.failOnError(os.Symlink(data, l.path(nodeDataDir(node))))
	l.startNode(node)

	asked := l.otherNodes(node)[0]
	l.failOnError(l.disk.Fill(l.path("disk", "most"), 5))
	l.printStep("5 %% of the disk of %s are free", node)
	l.awaitFinding(asked, ready.DiskFull, node)

	l.daemons.expectDaemonExit(node) // A node that cannot write to its disk exits, which is expected here.
	l.failOnError(l.disk.Fill(l.path("disk", "rest"), 0))
	l.printStep("the disk of %s is full", node)
	l.exchangeFlashWarnings()
	l.awaitFindingFunc(asked, asked+" knows that "+node+" cannot work", func(f ready.Finding) bool {
		return slices.Contains(f.About, node) &&
			(f.Code == ready.NodeSilent || f.Code == ready.DiskFull && f.Severity == ready.Broken)
	})

	l.stopNode(node)
	l.command(node, "hotlined ready").expectFailure("make room on its disk first")
	l.command(node, "hotlined check").expectSuccess("warning: the disk of " + node)
	l.failOnError(errors.Join(os.Remove(l.path("disk", "most")), os.Remove(l.path("disk", "rest"))))
	l.startNode(node)
}
