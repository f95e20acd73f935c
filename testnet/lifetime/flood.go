package lifetime

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/network"
)

const (
	floodAlerts = 1400
	// floodPages limits the pages that a flood may cause per started minute. The first few
	// statements page one by one, before there are enough to merge.
	floodPages = 10
	rareText   = "Our water works are under attack."
)

// playFlood plays the runbook's section "A party floods us". XC floods XA, and XB sends a genuine
// FLASH meanwhile.
func (l *scenario) playFlood() {
	operator, releaser := l.openOfficerSession("XC-O1"), l.openOfficerSession("XC-R1")
	defer network.Disconnect(operator)
	defer network.Disconnect(releaser)
	if l.failed() {
		return
	}
	begun := time.Now()
	var genuine warning
	l.failOnError(network.ForEachConcurrently(l.ctx, floodAlerts, 16, func(ctx context.Context, i int) error {
		text := "The scanner saw a hostile flow."
		switch i {
		case floodAlerts / 3:
			text = rareText
		case floodAlerts / 2:
			genuine = l.sendFlashWarning("XB", "XA")
			l.awaitPage(page.Due, "XA-O1", genuine.id)
		}
		return sendFlashAlertToXA(ctx, operator, releaser, text)
	}))
	l.printStep("XC has sent %d FLASH alerts; XB's FLASH among them has paged XA-O1", floodAlerts)
	l.awaitFinding(l.xa[0], ready.Flood, fmt.Sprint(floodAlerts, " statements of XC"))
	short := genuine.id[:min(len(genuine.id), 12)]
	l.runbookCommand("XA-O1", "hotline status").expectSuccess("XC", short)
	l.command("XA-O1", "hotline inbox").expectSuccess(short)
	l.answerWarning(genuine, "XA-O1")
	l.printStep("XB's FLASH is on XA's screens, and is read and acknowledged")

	const number = "+00 0 0100"
	l.writeFile(filepath.Join(officerHome("XA-O1"), "contacts.toml"),
		fmt.Sprintf("[[contact]]\nparty = \"XC\"\noffice = \"duty desk\"\nnumber = %q\n", number))
	l.runbookCommand("XA-O1", "hotline card XB", "XB", "XC").expectSuccess(number)
	ack := l.runbookCommand("XA-O1", "hotline ack --from XB", "XB", "XC")
	ack.input = "y\n"
	ack.expectSuccess(rareText, fmt.Sprintf("Acknowledged statements from XC: %d.", floodAlerts))
	pages := len(l.pager.find(page.Due, "XA-O1", func(x receivedPage) bool { return x.Peer == "XC" }))
	if most := floodPages * (1 + int(time.Since(begun).Minutes())); pages == 0 || pages > most {
		l.fail(fmt.Errorf("the flood has paged XA-O1 %d times, want 1 to %d", pages, most))
	}
	l.printStep("the flood has paged XA-O1 %d times", pages)
}

// openOfficerSession returns an officer whose key a script uses, with one connection for all
// statements.
func (l *scenario) openOfficerSession(name string) *network.Officer {
	o := &network.Officer{Name: name, Party: &network.Party{Code: hotline.Party(partyOfMember(name))}}
	s, err := officer.Open(l.ctx, officer.Options{Home: l.path(officerHome(name)), Now: time.Now})
	if err != nil {
		l.fail(err)
		return o
	}
	// The type assertion is safe, because setup stored this officer's key in a file.
	network.Equip(o, s.Key.(*keys.Private), s.Documents, s.Client)
	return o
}

// sendFlashAlertToXA opens a FLASH case, assesses it and alerts XA.
func sendFlashAlertToXA(ctx context.Context, o, releaser *network.Officer, text string) error {
	detection, _, err := o.Say(ctx, network.UnsignedDetection(hotline.Flash, text))
	if err != nil {
		return err
	}
	assessment, _, err := o.Say(ctx, network.UnsignedAssessment(detection, network.SampleFacts, "", "XA"))
	if err != nil {
		return err
	}
	_, err = network.SubmitWithTwoSignatures(ctx, o,
		network.UnsignedAlert(detection, assessment, releaser, network.SampleFacts, text))
	return err
}
