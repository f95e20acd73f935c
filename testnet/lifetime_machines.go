package testnet

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline/ready"
)

func (l *lifetimeRun) replaceMachine() {
	lost := l.awaitGroup()
	l.kill(lost)
	l.check(os.RemoveAll(l.path(folderOf(lost))))
	l.awaitFinding(l.others(lost)[0], ready.NodeSilent, lost)
	l.replace(lost)
}

// moveMachine tests moving a node to a new machine. It ends with an election that only the new node
// can win, and only with the vote of a node that restarted with its original documents.
func (l *lifetimeRun) moveMachine() {
	addrs, err := freePorts(1)
	if l.check(err); l.failed() {
		return
	}
	retired := l.xa[1]
	l.replace(retired, "--addr", addrs[0])
	l.stop(retired)

	oldest, other, newest := l.xa[0], l.xa[1], l.xa[2]
	l.stop(oldest)
	l.flash("XA-O1") // this alert leaves the oldest copy of the log behind
	l.kill(other)
	l.start(oldest)
	if by := l.answerWarning(l.warn("XB", "XA"), "XA-O1"); by != newest {
		l.fail(fmt.Errorf("%s has paged, but only %s can lead", by, newest))
	}
	l.printStep("%s leads with the vote of %s, and pages", newest, oldest)
	l.start(other)
}

// replace follows "Replace a machine" until the new node votes.
func (l *lifetimeRun) replace(old string, flags ...string) {
	l.replaced++
	stays, fresh := l.others(old)[0], fmt.Sprintf("XA-%d", 3+l.replaced)
	stick := filepath.Join("stick", stays)
	l.copySettings(stays, stick)
	l.runbook(safe, "hotline node replace XA-1 --settings /media/stick/XA-2", "XA-1", old, "/media/stick/XA-2", stick).
		with("--dir", "XA").with(flags...).succeeds("pager", "is signed")
	l.runbook(stays, "hotlined import directory-XA-2.cbor --config /etc/hotline/XA-2/hotlined.toml",
		"directory-XA-2.cbor", l.noteSignedDirectory(), "/etc/hotline/XA-2/hotlined.toml",
		configOf(stays)).succeeds("published")
	l.awaitFinding(stays, ready.NodeNotVoting, fresh)
	l.moveToMachine(fresh)
	l.runbook(fresh, "hotline node start XA-4", "XA-4", folderOf(fresh)).succeeds("people are woken by pager",
		"node "+fresh+" runs")
	l.xa = append(l.others(old), fresh)
	l.runbook(fresh, "hotlined ready --config /etc/hotline/XA-4/hotlined.toml", "/etc/hotline/XA-4/hotlined.toml",
		configOf(fresh)).
		succeedsSoon()
	l.awaitGroup()
	l.check(os.RemoveAll(l.path(stick)))
}

// copySettings copies what a packaged node has in /etc/hotline: its folder without the data.
func (l *lifetimeRun) copySettings(node, to string) {
	for _, dir := range []string{"documents", "keys"} {
		l.check(os.CopyFS(l.path(to, dir), os.DirFS(l.path(folderOf(node), dir))))
	}
	for _, file := range []string{"hotlined.toml", "passphrase", "page-secret"} {
		text, err := os.ReadFile(l.path(folderOf(node), file))
		l.check(err)
		l.write(filepath.Join(to, file), string(text))
	}
}

// recoverFromLoss follows "Recover from total loss" while XB and XC run and keep dialling.
func (l *lifetimeRun) recoverFromLoss() {
	l.runbook("XA-O1", "hotline backup DIR", "DIR", "old-backup").succeeds()
	l.flashBothWays()
	receipted := l.warn("XB", "XA")
	l.awaitShown("XB-O1", receipted.id, "RECEIVED")
	for _, node := range l.xa {
		l.kill(node)
		l.check(os.RemoveAll(l.path(dataOf(node))))
	}
	l.pager.reset() // the new generation must page again
	waiting := l.warn("XB", "XA")
	l.printStep("XA's disks are wiped; one FLASH of XB has a receipt but no acknowledgement, another waits")

	first, public := l.xa[0], filepath.Join("XA", "public")
	l.awaitFinding(first, ready.NotRunning)
	l.runbook(first, "hotlined recover --config XA-1/hotlined.toml --documents public --from BACKUP",
		"XA-1/hotlined.toml", configOf(first), "public", public, "BACKUP",
		"old-backup").fails("of generation 1 are lost")
	l.awaitFinding("XB-1", ready.LineDown, "XA")
	l.runbook(safe, "hotline recover sign recovery-XA.json --dir XA").succeeds()
	l.noteSignedDirectory()
	l.awaitFinding(first, ready.Recovering)
	l.runbook(first, "hotlined recover --config XA-1/hotlined.toml --documents public",
		"XA-1/hotlined.toml", configOf(first), "public", public).succeeds("Generation 2 begins")
	l.start(first)
	for _, node := range l.others(first) {
		l.runbook(node, "hotlined recover --config XA-2/hotlined.toml --join --documents public",
			"XA-2/hotlined.toml", configOf(node), "public", public).succeeds()
		l.runbook(node, "hotline node start XA-2", "XA-2", folderOf(node)).succeeds()
	}
	l.awaitGroup()
	l.answerWarning(receipted, "XA-O1")
	l.answerWarning(waiting, "XA-O1")
	l.printStep("both FLASH are delivered to the new generation, paged, read and acknowledged")

	l.awaitFinding(first, ready.LadderLost)
	l.runbook("XA-R1", "hotline recover finish recovery-XA.json").with("--yes").succeeds("night-desk", "Told: XB XC")
	l.runbook("XA-O1", "hotline backup DIR", "DIR", "new-backup").succeeds()
	old := filepath.Join("exports", "XA-generation-1")
	l.runbook("XA-R1", "hotline recover export BACKUP XA-generation-1", "BACKUP", "old-backup",
		"XA-generation-1", old).succeeds()
	l.oldLogs = append(l.oldLogs, old)
}

// clockJumps makes the clock of XB's only node jump. It has no other nodes to outvote it.
func (l *lifetimeRun) clockJumps() {
	l.check(l.daemons.shiftClock("XB-1", 30*24*time.Hour))
	l.awaitFinding("XB-1", ready.ClockJumped, "720h")
	l.flashBothWays()
	l.awaitFinding("XB-1", ready.ClockJumped, "720h")
	l.check(l.daemons.shiftClock("XB-1", 0))
	l.printStep("the clock of XB-1 is right again")
}

func (l *lifetimeRun) diskFills() {
	if l.skipIfMissing("a full disk", "HOTLINE_FAULTS_REQUIRED", needsDisk()) {
		return
	}
	node := l.awaitGroup()
	l.stop(node)
	var err error
	l.disk, err = makeDisk(l.ctx, l.path("disk"))
	if l.check(err); l.failed() {
		return
	}
	data := l.path("disk", "data")
	l.check(os.Mkdir(data, 0o700))
	l.check(os.CopyFS(data, os.DirFS(l.path(dataOf(node)))))
	l.check(os.RemoveAll(l.path(dataOf(node))))
	l.check(os.Symlink(data, l.path(dataOf(node))))
	l.start(node)

	asked := l.others(node)[0]
	l.check(l.disk.fill(l.path("disk", "most"), 5))
	l.printStep("5 %% of the disk of %s are free", node)
	l.awaitFinding(asked, ready.DiskFull, node)

	l.daemons.expectEnd(node) // a node that cannot write stops
	l.check(l.disk.fill(l.path("disk", "rest"), 0))
	l.printStep("the disk of %s is full", node)
	l.flashBothWays()
	l.await(asked+" knows that "+node+" cannot work", func() error {
		r, err := l.readiness(asked)
		for _, f := range r.Findings {
			if slices.Contains(f.About, node) &&
				(f.Code == ready.NodeSilent || f.Code == ready.DiskFull && f.Severity == ready.Broken) {
				l.printStep("%s is not ready: %s (%s)", asked, f.Code, f.Severity)
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("it finds %v", r.Findings))
	})

	l.check(errors.Join(os.Remove(l.path("disk", "most")), os.Remove(l.path("disk", "rest"))))
	l.stop(node)
	l.start(node)
}
