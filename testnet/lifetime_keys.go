package testnet

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
)

// rotateKeys follows "Rotate the group's keys" and "Destroy a retired key".
func (l *lifetimeRun) rotateKeys() {
	old := l.flash("XA-O1")
	open := l.warn("XB", "XA")
	l.awaitShown("XB-O1", open.id, "RECEIVED")

	l.runbook(safe, "hotline key rotate --dir XA").succeeds()
	handIn := l.runbook(l.xa[0], "sudo hotlined import directory-XA-2.cbor", "directory-XA-2.cbor",
		l.noteSignedDirectory())
	handIn.fails("lack")
	for _, node := range l.xa {
		l.runbook(node, "sudo hotlined keys add 2", "2", filepath.Join("XA", "group", strconv.Itoa(l.directory))).
			succeeds("node " + node + " holds the 5 keys")
	}
	handIn.succeeds("published")
	l.awaitAllReady()
	l.flashBothWays()
	l.awaitShown("XA-O1", old.id, old.text)
	l.printStep("XA reads a body from before the rotation")

	l.runbook(safe, "hotline key destroy 1 --dir XA").succeeds()
	handIn = l.runbook(l.xa[0], "sudo hotlined import directory-XA-3.cbor", "directory-XA-3.cbor",
		l.noteSignedDirectory())
	handIn.fails(open.id[:min(len(open.id), 12)])
	l.answerWarning(open, "XA-O1")
	l.printStep("the FLASH that needed the retired key is read and acknowledged")
	handIn.succeedsSoon("published")
	l.await("XA's copy is unreadable", func() error {
		out, _ := l.command("XA-O1", "hotline show", old.id).run()
		if text := out.String(); strings.Contains(text, old.text) || !strings.Contains(text, "destroyed") {
			return fmt.Errorf("the desk shows:\n%s", text)
		}
		return nil
	})
	l.awaitShown("XB-O1", old.id, old.text)
	l.printStep("XA no longer reads the old body; XB reads its own copy")
	l.awaitAllReady()
	l.runbook(safe, "hotline key destroy 1 --finish --dir XA").succeeds()
}
