package lifetime

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/long"
)

// Promise: after a reverted snapshot has forked a log, a restart does not let the node sign. The
// runbook's steps work at both parties. They find each statement that never arrived, also a warning
// that opens a case, and end when it is sent again and acknowledged.
func TestRunbookAfterARevertedSnapshot(t *testing.T) {
	long.Test(t, "it builds the programs, and starts five nodes")
	playAlone(t, job{"snapshot", "XB's only node is reverted, and forks its log", (*scenario).playRevertedSnapshot})
}

// playAlone installs the parties, and plays one job.
func playAlone(t *testing.T, j job) {
	run := Lifetime{Dir: filepath.Join(t.TempDir(), "run")}
	if err := run.playJobs(t.Context(), t.Output(), []job{j}); err != nil {
		transcript, _ := os.ReadFile(filepath.Join(run.Dir, "commands.log"))
		t.Fatalf("%v\nthe last commands:\n%s", err, transcript[max(0, len(transcript)-8000):])
	}
}

func (l *scenario) playRevertedSnapshot() {
	unsent := l.forkLogOfXB()
	unsentAlert := l.sendAlertFromXB()
	l.startNode("XC-1")
	l.awaitFinding("XB-1", ready.CannotSign, "XC holds a signed head")

	// No peer can remind the restarted node. Its start command waits for 15 seconds, so it runs
	// concurrently.
	l.stopNode("XC-1")
	l.stopNode("XB-1")
	var starts sync.WaitGroup
	starts.Go(func() { l.startNode("XB-1") })
	l.awaitFinding("XB-1", ready.CannotSign, "XC holds a signed head")
	l.command("XB-O1", "hotline send text --language en --to XA --text again").expectFailure("behind")
	l.command("XB-R1", "hotline export refused").expectFailure("behind")

	for _, node := range append(slices.Clone(l.xa), "XC-1") {
		starts.Go(func() { l.startNode(node) })
	}
	l.awaitLeaderAndVoters()
	waiting := l.sendFlashWarning("XA", "XB")
	l.proveForkAtXC()
	starts.Wait()
	l.awaitStatementAtDesk("XA-O1", waiting.id, "XB Not delivered yet")

	l.recoverXBFromFork(unsent, unsentAlert)
	l.expectLostAtDeskOfXB(unsentAlert)
	l.answerWarning(waiting, "XB-O1")
	l.command("XA-O1", "hotline show", unsent.id).expectFailure("not-found")
	l.command("XA-O1", "hotline show", unsentAlert.id).expectFailure("not-found")
	l.answerWarning(l.sendFlashWarning("XB", "XA"), "XA-O1")
	l.answerWarning(l.sendAlertFromXB(), "XA-O1")
	l.endForkAlarms()
}

// sendAlertFromXB warns XA with a FLASH that opens a case. Unlike a text, hotline status does not
// list that among the statements that we wait for.
func (l *scenario) sendAlertFromXB() warning {
	w := warning{from: "XB", to: "XA", text: "Alert-" + rand.Text()[:8]}
	l.command("XB-O1", "hotline warn --yes --to XA --precedence FLASH --answer yes,yes,yes,yes --nature attack "+
		"--category critical-infrastructure --relation origin --state ongoing --text "+w.text).expectSuccess()
	drafts, err := runForJSON[[]struct{ ID string }](l.command("XB-R1", "hotline release"))
	if len(drafts) != 1 {
		l.fail(fmt.Errorf("XB has %d drafts: %v", len(drafts), err))
		return w
	}
	w.id = drafts[0].ID
	l.command("XB-R1", "hotline release --yes", w.id).expectSuccess()
	return w
}

// expectLostAtDeskOfXB checks that the desk which has submitted a FLASH names it as lost.
func (l *scenario) expectLostAtDeskOfXB(w warning) {
	var text string
	for _, officer := range []string{"XB-O1", "XB-R1"} {
		out, _ := l.command(officer, "hotline status").run() // the text is the result
		text += out.stdout
	}
	if !strings.Contains(text, fmt.Sprintf("%.12s", w.id)) {
		l.fail(fmt.Errorf("no desk names %s:\n%s", w.id, text))
	}
}

// forkLogOfXB reverts XB's node while its peers are down, and has it sign another history that is
// longer than the first. It leaves a backup of that, and returns a FLASH that only this holds.
func (l *scenario) forkLogOfXB() (unsent warning) {
	data := nodeDataDir("XB-1")
	l.stopNode("XB-1")
	l.copyFolder(data, "snapshot")
	l.startNode("XB-1")
	first := l.sendFlashWarning("XB", "XC")
	l.answerWarning(first, "XC-O1")
	// Otherwise XC would cosign the second history, if that overtakes XC's hello.
	l.command("XB-O1", "hotline proof", first.id).retryUntilSuccess(tlog.WitnessName("XC"))
	for _, node := range l.allNodeNames() {
		l.killNode(node)
	}
	l.startNode("XB-1")
	size := l.backUpXB("first-history")
	l.killNode("XB-1")

	l.failOnError(os.RemoveAll(l.path(data)))
	l.copyFolder("snapshot", data)
	l.startNode("XB-1")
	for i := 0; !l.failed(); i++ {
		unsent = l.sendFlashWarning("XB", "XA")
		if dir := fmt.Sprint("backup-", i); l.backUpXB(dir) > size {
			l.failOnError(os.Rename(l.path(dir), l.path("second-history")))
			break
		}
	}
	l.printStep("XB-1 is reverted, and has signed a second history")
	return unsent
}

func (l *scenario) backUpXB(dir string) (entries uint64) {
	backup, err := runForJSON[struct{ Size uint64 }](l.command("XB-R1", "hotline backup", dir))
	l.failOnError(err)
	return backup.Size
}

// proveForkAtXC plays the steps of "Another party shows two histories" that make and check a proof.
func (l *scenario) proveForkAtXC() {
	l.runbookCommand("XB-R1", "hotline recover export BACKUP THEIRS", "BACKUP", "second-history").expectSuccess()
	l.runbookCommand("XC-R1", "hotline export YOURS").retryUntilSuccess()
	l.runbookCommand("auditor", "hotline-audit replay --proofs DIR YOURS THEIRS", "DIR", "proofs").
		expectFailure("two different histories")
	proofs, _ := filepath.Glob(l.path("proofs", "*.proof")) // the pattern is valid
	if len(proofs) == 0 {
		l.fail(fmt.Errorf("%s holds no proof", l.path("proofs")))
		return
	}
	head, err := runForJSON[struct{ Convention string }](l.command("XC-O1", "hotline status"))
	l.failOnError(err)
	l.runbookCommand("auditor", "hotline-audit proof --convention ID FILE", "ID", head.Convention, "FILE", proofs[0]).
		expectSuccess("XB")
}

// recoverXBFromFork plays "A snapshot was reverted". The recovery must name what has no receipt.
func (l *scenario) recoverXBFromFork(unsent ...warning) {
	l.stopNode("XB-1")
	words := []string{"two histories"}
	for _, w := range unsent {
		words = append(words, fmt.Sprintf("%.12s", w.id))
	}
	l.runbookCommand("XB-1", "sudo hotlined recover").expectFailure(words...)
	l.openNewLogOfXB("two histories")
}

func (l *scenario) recoverCommandOfXB() *programCall {
	return l.runbookCommand("XB-1", "hotlined recover --config XA-1/hotlined.toml --documents public",
		"XA-1/hotlined.toml", nodeConfigPath("XB-1"), "public", filepath.Join("XB", "public"))
}

// openNewLogOfXB plays a recovery from the root key's signature on. The holder of that key and the
// other parties must be told the loss in these words.
func (l *scenario) openNewLogOfXB(loss string) {
	l.runbookCommand(safe, "hotline recover sign recovery-XA.json --dir XA", "recovery-XA.json", "recovery-XB.json",
		"XA", "XB").expectSuccess(loss)
	l.recoverCommandOfXB().expectSuccess("Generation 2 begins")
	l.startNode("XB-1")
	l.runbookCommand("XB-R1", "hotline recover finish recovery-XA.json", "recovery-XA.json", "recovery-XB.json").
		withArgs("--yes").retryUntilSuccess("Told: XA XC")
	record, err := recovery.Read(l.path("recovery-XB.json"))
	if l.failOnError(err); !l.failed() {
		l.awaitStatementAtDesk("XC-O1", record.Sent["XC"], loss)
	}
	l.runbookCommand("XB-O1", "hotline contacts send").expectSuccess()
}

// endForkAlarms takes the last step of "Another party shows two histories". XC has that alarm only
// if XB's checkpoint has overtaken XC's hello.
func (l *scenario) endForkAlarms() {
	l.stopNode("XC-1")
	l.failOnError(os.RemoveAll(l.path(nodeDataDir("XC-1"), "forks")))
	l.startNode("XC-1")
}
