package lifetime

import (
	"fmt"
	"path/filepath"
	"time"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/page"
)

// ladderOfXA is XA's escalation ladder. Its first rungs page a single officer.
const ladderOfXA = `party = "XA"
channels.pager.type = "webhook"
officer = [{name = "%[1]s", channels = ["pager"]}, {name = "XA-R1", channels = ["pager"]}]

[[owing]]
permille = 0
office = "night-desk"
targets = ["%[1]s"]

[[owing]]
permille = 1000
overdue = true
office = "director"
targets = ["XA-R1"]

[[receiving]]
permille = 0
office = "night-desk"
targets = ["%[1]s"]

[[receiving]]
permille = 1000
overdue = true
office = "director"
targets = ["XA-R1"]
`

func (l *scenario) setLadder(firstPagedOfficer string) {
	l.writeFile("ladder.toml", fmt.Sprintf(ladderOfXA, firstPagedOfficer))
	l.runbookCommand("XA-R1", "hotline ladder submit ladder.toml").expectSuccess()
}

// renewOfficerKeys lets the officers' keys expire and then renews them. It shortens their validity
// to seconds instead of waiting five years.
func (l *scenario) renewOfficerKeys() {
	endIn := func(d time.Duration) {
		l.command(safe, "hotline officer renew --dir XA --until "+
			time.Now().Add(d).UTC().Format(time.RFC3339)).expectSuccess()
		l.importDirectory("afterwards, soon")
	}
	endIn(89 * 24 * time.Hour)
	l.awaitFinding(l.xa[0], ready.KeysEnd, "XA-O1", "XA-R1", "no officer can acknowledge")
	l.playFlashWarning("XA-O1")

	endIn(8 * time.Second)
	l.awaitFinding(l.xa[0], ready.NoOfficer, "acknowledge")
	l.awaitFinding("XB-1", ready.PeerNoLiaison, "XA")
	l.command("XA-O1", "hotline status").expectFailure("hotline officer renew")
	unread := l.sendFlashWarning("XB", "XA")
	l.awaitStatementAtDesk("XB-O1", unread.id, "XA Delivered")
	l.awaitFinding(l.xa[0], ready.KeysEnded, "XA-O1", "XA-R1")

	l.runbookCommand(safe, "hotline officer renew --dir XA").expectSuccess()
	l.importDirectory()
	l.answerWarning(unread, "XA-O1")
	l.printStep("the FLASH that came while no key was valid is paged, read and acknowledged")
}

// addOfficerWithClockAhead adds a key on a machine whose clock is ahead. That key and all older
// ones must work at once.
func (l *scenario) addOfficerWithClockAhead() {
	const ahead = 24 * time.Hour
	add := l.runbookCommand(safe, "hotline officer add XA-L2=liaison --dir XA", "XA-L2=liaison", "XA-T1=technician")
	add.ahead = ahead
	add.expectSuccess("clock says " + time.Now().Add(ahead).UTC().Format(time.DateOnly))
	l.importDirectory()
	l.installOfficerFolder("XA-T1")
	for _, name := range []string{"XA-T1", "XA-R1"} {
		l.command(name, "hotline status").retryUntilSuccess()
	}
}

func (l *scenario) addAndRemoveOfficer() {
	l.runbookCommand(safe, "hotline officer add XA-L2=liaison --dir XA", "XA-L2=liaison",
		"XA-L2=operator,liaison").expectSuccess()
	l.importDirectory()
	l.runbookCommand(l.xa[0], "sudo hotlined address XA-L2 phone=4711 --language fr", "phone=4711", "pager=4711").
		expectSuccess("XA-L2 language fr pager=4711", "every node of the group has the change")
	l.runbookCommand(l.xa[1], "sudo hotlined test-page XA-L2").expectSuccess("sent")
	// The other officers have no address of their own, which would now be a finding.
	l.command(l.xa[2], "hotlined address XA-L2 pager=none").expectSuccess()
	l.installOfficerFolder("XA-L2")
	l.runbookCommand("XA-L2", "hotline --home XA-L2 status", "XA-L2", officerHome("XA-L2")).retryUntilSuccess()
	l.setLadder("XA-L2")
	l.playFlashWarning("XA-L2")

	l.runbookCommand("XA-R1", "hotline officer suspend XA-L2").expectSuccess()
	l.awaitPage(page.Suspended, "XA-R1", "")
	l.playFlashWarning("XA-O1")
	l.command("XA-L2", "hotline status").expectFailure("denied")
	l.awaitFinding(l.xa[0], ready.KeySuspended, "XA-L2")
	l.runbookCommand(safe, "hotline officer renew XA-L2 --new-key --dir XA").expectSuccess()
	l.importDirectory()
	l.installOfficerFolder("XA-L2")
	l.playFlashWarning("XA-L2")

	l.runbookCommand(safe, "hotline officer add XA-L2=liaison,operator@technical --dir XA").expectSuccess()
	l.importDirectory("seat of officer XA-L2")
	l.command("ceremony", "hotline officer new XA-L2 --dir own-key --kdf testnet").
		withArgs("--passphrase", "file:"+l.path("passphrase")).expectSuccess()
	l.runbookCommand(safe, "hotline officer renew XA-L2 --public XA-L2.pub --dir XA",
		"XA-L2.pub", filepath.Join("own-key", "XA-L2.pub")).expectSuccess()
	l.importDirectory()
	l.command("XA-L2", "hotline status").expectFailure("denied")

	l.command(safe, "hotline officer remove XA-L2 XA-O1 XA-R1 --dir XA").expectFailure("leaves no officer able to act")
	l.runbookCommand(safe, "hotline officer remove XA-L2 --dir XA").expectSuccess()
	l.importDirectory("the ladder names XA-L2")
	l.playFlashWarning("XA-O1")
	l.command("XA-L2", "hotline status").expectFailure("denied")
	l.awaitFinding(l.xa[0], ready.LadderStale, "XA-L2")
	l.setLadder("XA-O1")
}
