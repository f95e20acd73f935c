package lifetime

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"example.org/hotline/hotline/ready"
)

// rotateGroupKeys plays the runbook's sections "Rotate the group's keys" and "Destroy a retired
// key".
func (l *scenario) rotateGroupKeys() {
	old := l.playFlashWarning("XA-O1")
	open := l.sendFlashWarning("XB", "XA")
	l.awaitStatementAtDesk("XB-O1", open.id, "XA Delivered")

	l.runbookCommand(safe, "hotline key rotate --dir XA").expectSuccess()
	handIn := l.runbookCommand(l.xa[0], "sudo hotlined import directory-XA-2.cbor", "directory-XA-2.cbor",
		l.countSignedDirectory())
	handIn.expectFailure("lack")
	for _, node := range l.xa {
		l.runbookCommand(node, "sudo hotlined keys add 2", "2", filepath.Join("XA", "group", strconv.Itoa(l.directory))).
			expectSuccess("node " + node + " holds the 5 keys")
	}
	handIn.expectSuccess("published")
	l.awaitAllReady()
	l.exchangeFlashWarnings()
	l.awaitStatementAtDesk("XA-O1", old.id, old.text)
	l.printStep("XA reads a body from before the rotation")
	l.sendContacts() // the earlier ones are sealed to the retired key

	l.runbookCommand(safe, "hotline key destroy 1 --dir XA").expectSuccess()
	order := l.countSignedDirectory()
	l.runbookCommand(l.xa[0], "sudo hotlined import --dry-run directory-XA-3.cbor", "directory-XA-3.cbor", order).
		expectSuccess("notes become unreadable: ")
	handIn = l.runbookCommand(l.xa[0], "sudo hotlined import directory-XA-3.cbor", "directory-XA-3.cbor", order)
	handIn.expectFailure(open.id[:min(len(open.id), 12)])
	l.answerWarning(open, "XA-O1")
	l.printStep("the FLASH that needed the retired key is read and acknowledged")
	handIn.retryUntilSuccess("published")
	l.awaitCondition("XA's copy is unreadable", func() error {
		out, _ := l.command("XA-O1", "hotline show", old.id).run()
		if text := out.String(); strings.Contains(text, old.text) || !strings.Contains(text, "destroyed") {
			return fmt.Errorf("the desk shows:\n%s", text)
		}
		return nil
	})
	l.awaitStatementAtDesk("XB-O1", old.id, old.text)
	l.printStep("XA no longer reads the old body; XB reads its own copy")
	l.awaitAllReady()
	l.runbookCommand(safe, "hotline key destroy 1 --finish --dir XA").expectSuccess()
}

// takeKeysBack plays the runbook's section "A node's disk is in other hands" for XA, and for XB
// with its one node. The warnings between the steps are answered only at the end.
func (l *scenario) takeKeysBack() {
	var open []warning
	warn := func() { open = append(open, l.sendFlashWarning("XA", "XB"), l.sendFlashWarning("XB", "XA")) }
	announce := func(officer string) {
		l.runbookCommand(officer, "hotline send text --to all --status TEST --text 'Our keys have changed.'").
			retryUntilSuccess()
	}
	stolen := l.otherNodes(l.awaitLeaderAndVoters())[0]
	l.killNode(stolen)
	warn()
	l.replaceNode(stolen)
	l.runbookCommand(safe, "hotline key rotate --dir XA").expectSuccess("leaves the nodes' TLS keys")
	for _, node := range l.xa {
		l.runbookCommand(node, "sudo hotlined keys add 2", "2", filepath.Join("XA", "group", strconv.Itoa(l.directory+1))).
			expectSuccess()
	}
	warn()
	l.importDirectory()
	announce("XA-O1")

	directory := filepath.Join("XB", "public", "directory-XB-2.cbor")
	l.runbookCommand(safe, "hotline key rotate --node-key --dir XA", "XA", "XB").expectSuccess()
	l.runbookCommand("XB-1", "sudo hotlined keys add 2", "2", filepath.Join("XB", "group", "2")).expectSuccess()
	warn()
	l.runbookCommand("XB-1", "sudo hotlined import directory-XA-2.cbor", "directory-XA-2.cbor", directory).
		expectSuccess("published")
	open = append(open, l.sendFlashWarning("XA", "XB")) // XB's desks reach no node until the restart
	l.awaitFindingFunc("XB-1", "the peers have XB's directory", func(f ready.Finding) bool {
		return f.Code == "node-key-replaced" && !strings.Contains(f.Text, "wait")
	})
	l.stopNode("XB-1")
	l.startNode("XB-1")
	for _, officer := range []string{"XB-O1", "XB-R1"} {
		l.runbookCommand(officer, "hotline documents import directory-XA-2.cbor", "directory-XA-2.cbor", directory).
			retryUntilSuccess()
	}
	announce("XB-O1")
	for _, w := range open {
		l.answerWarning(w, w.to+"-O1")
	}
	l.printStep("all %d FLASH of that time are paged, read and acknowledged", len(open))
}
