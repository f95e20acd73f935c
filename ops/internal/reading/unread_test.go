package reading

import (
	"slices"
	"testing"
)

// Promise: a row gets this year only if nothing beside its day is left unread that could be another.
func TestNumberBesideADayMayBeItsYear(t *testing.T) {
	const ends, none, ab = " $A -> $B", undated + "A>B ?t | unread ", "03-14T09:26:53 A>B"
	check(t, desk, [][2]string{
		{"2024/Aug/17 19:02:44Z" + ends, none + "2024"},
		{"2024/Aug/17 19:02:44Z" + ends + "\n#! date 2024-08-17", "2024-08-17T19:02:44 A>B"},
		{"17/Aug/25 19:02:44Z" + ends, none + "17"},
		{"2025_Mar 14 09:26:53Z" + ends, none + "2025"},
		{"2025|Mar 14 09:26:53Z" + ends, none + "2025"},
		{"Log of 2024, from the gate: Mar 14 09:26:53Z" + ends, none + "2024"},
		{"Mar 14 09:26:53Z (2025)" + ends, none + "2025 | unused 2025"},
		{"The logs are from 2024.\nMar 14 09:26:53Z" + ends, none + "2024"},
		{"The logs are from 2024.\nMar 14 09:26:53Z" + ends + "\n#! date 2024-03-14", "2024-" + ab},
		{"The logs are from 2026.\nMar 14 09:26:53Z" + ends, ab},
		{"The log shows CVE-2021-44228.\nMar 14 09:26:53Z" + ends + "\n(c) 2019 the desk", ab},
		{"<134>Mar 14 09:26:53Z sshd[2025]: Invalid user x from $A", "03-14T09:26:53 A>*"},
		{"auth.log.1:Mar 14 09:26:53Z sshd[7]: Invalid user x from $A", "03-14T09:26:53 A>*"},
		{"Mar 14 09:26:53Z id=2020 src=$A dst=$B", ab},
	})
}

// Promise: a time is taken as UTC only if no sentence about the clock has words left unread.
func TestSentenceAboutTheClockIsReadOrAsked(t *testing.T) {
	const row = "\n2026-03-14 10:26:53 $A -> $B"
	for sentence, unread := range map[string]string{
		"Our clocks show Central European (Summer) Time.": "Central European Summer",
		"We keep Eastern time.":                           "Eastern",
		"Our clocks run on Atlantis.":                     "Atlantis",
		"Timestamps are in our local time.":               "local",
		"Please note that all times are eastern.":         "eastern",
		"All times are two hours ahead of UTC.":           "two hours ahead",
		"The clock is not set to Berlin.":                 "not set to Berlin",
		"Alle Zeiten sind Ortszeit.":                      "Ortszeit",
	} {
		check(t, desk, [][2]string{{sentence + row, undated + "A>B ?t | unread " + unread},
			{sentence + row + "\n#! zone +01:00", "03-14T09:26:53 A>B"}})
	}
	for _, sentence := range []string{"Thank you for your time, Colleagues.", "It tried several times to reach SSH.",
		"This time we ask XA for help.", "All times are approximate.", "Our clocks are synchronised by NTP.",
		"Start Time", "Please look at the Attack Time below.", "Mar 14 09:00:00 h chronyd[7]: System clock was stepped"} {
		check(t, desk, [][2]string{{sentence + row, "03-14T10:26:53 A>B ?z"}})
	}
	check(t, desk, [][2]string{{"Our clocks show Warsaw time." + row, "03-14T09:26:53 A>B"},
		{"Our clocks are synchronised, and all times are UTC+1." + row, "03-14T09:26:53 A>B"}})
}

// Promise: a label that is no colour is pointed out, wherever the record has it.
func TestLabelAsANumber(t *testing.T) {
	for _, text := range []string{`{"tlp":3,"src":"$A"}`, `{"case":{"tlp": 3},"src":"$A"}`, "src,tlp\n$A,3", "TLP: 3\n$A", "src=$A tlp=3"} {
		if read, err := Read(desk, expand.Replace(text)); err != nil || read.UnknownLabel != "TLP:3" {
			t.Errorf("%s: %+v, %v", text, read, err)
		}
	}
	for _, text := range []string{"We follow TLP 2.0.\n$A", "TLP:2.0 AMBER\n$A", `{"tlp":"amber","src":"$A"}`, "src,tlp\n$A,-"} {
		if read, err := Read(desk, expand.Replace(text)); err != nil || read.UnknownLabel != "" {
			t.Errorf("%s: %+v, %v", text, read, err)
		}
	}
}

// Promise: nobody is told that the head of a mail gave no row. Its addresses are still listed.
func TestMailHeadersAreNotSkippedLines(t *testing.T) {
	read, err := Read(desk, expand.Replace(mailHead+"Subject: a scan\n\nHello\n"+sshLine))
	if err != nil || !slices.Equal(read.Skipped, []int{6}) || !slices.Equal(read.Unused, []string{"192.0.2.25"}) {
		t.Errorf("%+v, %v", read, err)
	}
}
