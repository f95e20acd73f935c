package testnet

import (
	"fmt"
	"time"

	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/page"
)

// ladderOfXA has one officer on its first rungs.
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

func (l *lifetimeRun) setLadder(first string) {
	l.write("ladder.toml", fmt.Sprintf(ladderOfXA, first))
	l.runbook("XA-R1", "hotline ladder submit ladder.toml").succeeds()
}

// renewKeys shortens the keys' lives instead of waiting five years.
func (l *lifetimeRun) renewKeys() {
	endIn := func(d time.Duration) {
		l.command(safe, "hotline officer renew --dir XA --until "+
			time.Now().Add(d).UTC().Format(time.RFC3339)).succeeds()
		l.importDirectory("afterwards, soon")
	}
	endIn(89 * 24 * time.Hour)
	l.awaitFinding(l.xa[0], ready.KeysEnd, "XA-O1", "XA-R1", "no officer can acknowledge")
	l.flash("XA-O1")

	endIn(8 * time.Second)
	l.awaitFinding(l.xa[0], ready.NoOfficer, "acknowledge")
	l.awaitFinding("XB-1", ready.PeerNoLiaison, "XA")
	l.command("XA-O1", "hotline status").fails("hotline officer renew")
	unread := l.warn("XB", "XA")
	l.awaitShown("XB-O1", unread.id, "RECEIVED")
	l.awaitFinding(l.xa[0], ready.KeysEnded, "XA-O1", "XA-R1")

	l.runbook(safe, "hotline officer renew --dir XA").succeeds()
	l.importDirectory()
	l.answerWarning(unread, "XA-O1")
	l.printStep("the FLASH that came while no key was valid is paged, read and acknowledged")
}

// ceremonyWithFastClock adds a key on a machine whose clock is ahead. That key and all older ones
// must work at once.
func (l *lifetimeRun) ceremonyWithFastClock() {
	const ahead = 24 * time.Hour
	add := l.runbook(safe, "hotline officer add XA-L2=liaison --dir XA", "XA-L2=liaison", "XA-T1=technician")
	add.ahead = ahead
	add.succeeds("clock says " + time.Now().Add(ahead).UTC().Format(time.DateOnly))
	l.importDirectory()
	l.giveHome("XA-T1")
	for _, name := range []string{"XA-T1", "XA-R1"} {
		l.command(name, "hotline status").succeedsSoon()
	}
}

func (l *lifetimeRun) officerComesAndGoes() {
	l.runbook(safe, "hotline officer add XA-L2=liaison --dir XA", "XA-L2=liaison", "XA-L2=operator,liaison").succeeds()
	l.importDirectory()
	l.giveHome("XA-L2")
	l.runbook("XA-L2", "hotline --home XA-L2 status", "XA-L2", homeOf("XA-L2")).succeedsSoon()
	l.setLadder("XA-L2")
	l.flash("XA-L2")

	l.runbook("XA-R1", "hotline officer suspend XA-L2").succeeds()
	l.awaitPage(page.Suspended, "XA-R1", "")
	l.flash("XA-O1")
	l.command("XA-L2", "hotline status").fails("denied")
	l.awaitFinding(l.xa[0], ready.KeySuspended, "XA-L2")
	l.runbook(safe, "hotline officer renew XA-L2 --new-key --dir XA").succeeds()
	l.importDirectory()
	l.giveHome("XA-L2")
	l.flash("XA-L2")

	l.command(safe, "hotline officer remove XA-L2 XA-O1 XA-R1 --dir XA").fails("leaves no officer able to act")
	l.runbook(safe, "hotline officer remove XA-L2 --dir XA").succeeds()
	l.importDirectory("the ladder names XA-L2")
	l.flash("XA-O1")
	l.command("XA-L2", "hotline status").fails("denied")
	l.awaitFinding(l.xa[0], ready.LadderStale, "XA-L2")
	l.setLadder("XA-O1")
}
