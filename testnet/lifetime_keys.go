package testnet

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
)

// rotateGroupKeys plays the runbook's sections "Rotate the group's keys" and "Destroy a retired
// key".
func (l *lifetimeScenario) rotateGroupKeys() {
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
	handIn = l.runbookCommand(l.xa[0], "sudo hotlined import directory-XA-3.cbor", "directory-XA-3.cbor",
		l.countSignedDirectory())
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
