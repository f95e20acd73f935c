package main

import (
	"regexp"
	"strings"
	"testing"
)

// Promise: each way to acknowledge a report that says "ended" offers the victim both answers, and
// the officer who has acknowledged can run their commands.
func TestAcknowledgementOfAnEndOffersBothAnswers(t *testing.T) {
	offered := regexp.MustCompile(`hotline (send text .*) "(.*)"`)
	atFarDesks(t, func(d farDesks) {
		alert := d.draftWarning("--text", "A worm in the port.")
		d.run("XB-R1", "release", alert)
		d.shows(d.run("XA-L1", "ack", alert), "!It goes on")
		reportEnd := func() string {
			final := d.draft("XB-O1", "send", "final", alert, "--releaser", "XB-R1", "--text", "Over.", "--state", "ended")
			d.run("XB-R1", "release", final)
			return final
		}
		answer := func(out string, choice int) {
			d.Helper()
			d.shows(out, "It has ended", "It goes on")
			commands := offered.FindAllStringSubmatch(out, -1)
			if len(commands) != 2 {
				d.Fatalf("offered: %q", commands)
			}
			d.run("XA-L1", append(strings.Fields(commands[choice][1]), commands[choice][2])...)
		}

		reportEnd()
		frame, _ := d.watch("XA-L1", "en", "a", "\r")
		d.shows(frame, "It has ended", "hotline send text", "It goes on", "hotline send text")

		answer(d.run("XA-L1", "ack", reportEnd()), 1)
		d.shows(d.run("XB-O1", "show", alert), "XA says that the traffic continues")
		if newest := d.run("XB-L1", "inbox", "--kind", "text,information"); !strings.Contains(newest, "FLASH") {
			d.Errorf("the complaint is less urgent than the attack:\n%s", newest)
		}

		answer(d.run("XA-L1", "ack", "--case", reportEnd()), 0)
		d.shows(d.run("XB-O1", "show", alert), "XA says that the traffic has ended")
	})
}
