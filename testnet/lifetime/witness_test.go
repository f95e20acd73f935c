package lifetime

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/outside"
)

// Promise: the manual's commands make the real litewitness cosign, at the first set-up, after a new
// log key, and after a recovery. If only the witness saw the entries that a reverted snapshot has
// lost, the node keeps signing, but ready says that warnings may be missing. The runbook's steps
// then find the lost FLASH.
func TestRunbookWhenOnlyAWitnessSawTheLoss(t *testing.T) {
	long.Test(t, "it builds the programs, and starts five nodes and a witness")
	witness := outside.StartWitness(t)
	playAlone(t, job{"witness", "XB's only node is reverted, and only its witness notices", func(l *scenario) {
		l.addWitnessToXB(witness)
		l.rotateLogKeyOfXB(witness)
		l.findLostFlashOfXB(l.revertXBUnseenByPeers())
		l.beginLogForWitness(witness)
	}})
}

func (l *scenario) addWitnessToXB(w *outside.Witness) {
	l.stopNode("XB-1")
	settings, err := os.ReadFile(l.path(nodeConfigPath("XB-1")))
	l.failOnError(err)
	l.writeFile(nodeConfigPath("XB-1"), fmt.Sprintf("%s\n[[witness]]\nurl = %q\nkey = %q\n", settings, w.URL, w.Key))
	l.operateWitness(w, "Add a witness", l.command("XB-1", "hotlined check"))
	l.startNode("XB-1")
	l.awaitOutsideProof(l.sendFlashWarning("XB", "XA"))
}

func (l *scenario) rotateLogKeyOfXB(w *outside.Witness) {
	l.operateWitness(w, "A new log key", l.command(safe, "hotline key rotate --dir XB"))
	l.command("XB-1", "hotlined keys add XB/group/2").expectSuccess()
	l.command("XB-1", "hotlined import XB/public/directory-XB-2.cbor").retryUntilSuccess()
	l.awaitOutsideProof(l.sendFlashWarning("XB", "XA"))
}

// operateWitness runs the witnessctl commands under a heading of WITNESSES.md, with the log key
// that printsKey prints.
func (l *scenario) operateWitness(w *outside.Witness, heading string, printsKey *programCall) {
	out, err := printsKey.run()
	l.failOnError(err)
	key := regexp.MustCompile(`hotline/XB/\d+\+[\w+/=]+`).FindString(out.stdout)
	origin, _, _ := strings.Cut(key, "+")
	manual, err := os.ReadFile("../../ops/docs/WITNESSES.md")
	l.failOnError(err)
	_, section, _ := strings.Cut(string(manual), "### "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	commands := regexp.MustCompile(`(?m)^ *witnessctl (.+)$`).FindAllStringSubmatch(section, -1)
	if len(commands) == 0 {
		l.fail(fmt.Errorf("WITNESSES.md has no command under %q", heading))
	}
	// The manual's origins are XA's, and their generations must be right too.
	values := strings.NewReplacer("FILE", w.DB, "KEY", key, strings.Replace(origin, "XB", "XA", 1), origin)
	for _, command := range commands {
		args := strings.Fields(command[1])
		for i := range args {
			args[i] = values.Replace(args[i])
		}
		if out, err := exec.CommandContext(l.ctx, "witnessctl", args...).CombinedOutput(); err != nil {
			l.fail(fmt.Errorf("witnessctl %q: %w: %s", args, err, out))
		}
	}
}

func (l *scenario) awaitOutsideProof(w warning) {
	l.command("XB-O1", "hotline proof --outside", w.id).retryUntilSuccess("witness.example")
}

// withoutPeersOfXB runs do while XA and XC are down.
func (l *scenario) withoutPeersOfXB(do func()) {
	peers := append(slices.Clone(l.xa), "XC-1")
	for _, node := range peers {
		l.killNode(node)
	}
	do()
	var starts sync.WaitGroup
	for _, node := range peers {
		starts.Go(func() { l.startNode(node) })
	}
	starts.Wait()
	l.awaitLeaderAndVoters()
}

// revertXBUnseenByPeers loses a FLASH that only the witness has cosigned.
func (l *scenario) revertXBUnseenByPeers() (lost warning) {
	data := nodeDataDir("XB-1")
	l.withoutPeersOfXB(func() {
		l.stopNode("XB-1")
		l.copyFolder(data, "snapshot")
		l.startNode("XB-1")
		lost = l.sendFlashWarning("XB", "XA")
		l.awaitOutsideProof(lost)
		l.killNode("XB-1")
		l.failOnError(os.RemoveAll(l.path(data)))
		l.copyFolder("snapshot", data)
		l.startNode("XB-1")
	})
	return lost
}

// findLostFlashOfXB plays the runbook's steps after a revert, until the FLASH is sent again.
func (l *scenario) findLostFlashOfXB(lost warning) {
	l.awaitFindingFunc("XB-1", "XB-1 says that warnings may be missing", func(f ready.Finding) bool {
		return f.Code == ready.WitnessRefuses && f.Severity == ready.Degraded &&
			strings.Contains(f.Text, "may be missing") && strings.Contains(f.Fix, "A snapshot was reverted")
	})
	l.command("XB-O1", "hotline show", lost.id).expectFailure("not-found")
	l.expectLostAtDeskOfXB(lost)
	l.answerWarning(l.sendFlashWarning("XB", "XA"), "XA-O1")
}

// beginLogForWitness plays WITNESSES.md's "A witness holds another history".
func (l *scenario) beginLogForWitness(w *outside.Witness) {
	l.stopNode("XB-1")
	l.recoverCommandOfXB().expectSuccess("Generation 1 goes on", "witnesses were not asked")
	l.recoverCommandOfXB().withArgs("--new-generation").expectFailure("our copy holds all")
	l.openNewLogOfXB("our copy holds all")
	l.awaitFinding("XB-1", ready.WitnessRefuses, "status 404")
	l.operateWitness(w, "After a recovery", l.command("XB-1", "hotlined check"))
	flash := l.sendFlashWarning("XB", "XA")
	l.answerWarning(flash, "XA-O1")
	l.awaitOutsideProof(flash)
}
