package reading

import (
	"slices"
	"testing"

	"example.org/hotline/ops/input/reading/values"
)

// Promise: a row gets this year only if nothing beside its day is left unread that could be
// another.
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
		"All times are two hours ahead of UTC.":           "hours ahead of UTC",
		"Our logs are 5 hours behind UTC.":                "hours behind UTC",
		"Add 2 hours to get UTC.":                         "hours to get UTC",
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

// Promise: what the name of a column says about the zone is read, or leaves the time out.
func TestZoneInTheNamesOfFields(t *testing.T) {
	const row, none, ab = ",src,dst\n2026-03-14 10:26:53,$A,$B", undated + "A>B ?t | unread ", "03-14T09:26:53 A>B"
	check(t, desk, [][2]string{
		{"Local Time" + row, none + "Local Time"},
		{"TimeGenerated [Local Time]" + row + "\n#! zone +01:00", ab},
		{"Time (Eastern)" + row, none + "Time (Eastern)"},
		{"Time (Warsaw)" + row, ab},
		{"Time (YYYY-MM-DD hh:mm:ss)" + row, "03-14T10:26:53 A>B ?z"},
		{"Local time: 2026-03-14 10:26:53\nSource: $A\nTarget: $B", none + "Local time"},
		{`{"local_time":"2026-03-14 10:26:53","src":"$A","dst":"$B"}`, none + "local_time"},
		{"time,zone,src,dst\n2026-03-14 18:26:53,Asia/Tokyo,$A,$B", ab},
		{"time,zone,src,dst\n2026-03-14 10:26:53,CET,$A,$B", none + "CET"},
		{"time,zone,src,dst\n2026-03-14 09:26:53,dmz,$A,$B", ab + " ?z"},
		{"These are the last 2 hours in UTC.\ntime" + row, "03-14T10:26:53 A>B"},
	})
}

// Promise: a day is the whole day only if no number beside it is left unread.
func TestNumberBesideADayMayBeItsTime(t *testing.T) {
	const ends, whole = " $A -> $B", "03-14T00:00:00/03-14T23:59:59 A>B"
	for _, when := range []string{"2026-03-14 9pm", "14/03/2026 14h05", "14.03.2026 16.05", "2026-03-14 1405Z", "051545Z MAR 14",
		"Mar 14, 2026 at 9"} {
		read, err := Read(desk, expand.Replace(when+" CET"+ends))
		if err != nil || len(Unread(read)) != 1 || Unread(read)[0].Text != when || read.Rows[0].Guessed&values.NoTime == 0 {
			t.Errorf("%s: %s", when, summary(desk, when+" CET"+ends))
		}
	}
	check(t, desk, [][2]string{
		{"2026-03-14 9pm" + ends + "\n#! date 2026-03-14", whole + " ?z"},
		{"2026-03-14 9pm EST" + ends + "\n#! date 2026-03-14", "03-14T05:00:00/03-15T04:59:59 A>B"},
		{"2026-03-14 9pm PST" + ends + "\n#! date 2026-03-14\n#! zone -08:00", "03-14T08:00:00/03-15T07:59:59 A>B"},
		{"2026-03-14 9pm PST" + ends + "\n#! date 2026-03-14", undated + "A>B ?t | unread PST"},
		{"2026-03-14 9 p.m. PST" + ends + "\n#! date 2026-03-14", undated + "A>B ?t | unread PST"},
		{"2026-03-14 PST" + ends, undated + "A>B ?t | unread PST"},
		{"2026-03-14 PT" + ends, whole + " ?z"},
		{"2026-03-14 17 times" + ends, whole + " x17 ?z"},
	})
}

// Promise: no way of writing a label makes it wider.
func TestLabelsInOtherWords(t *testing.T) {
	for text, want := range map[string]string{
		"TLP:AMBER (strict)": "AMBER+STRICT", "TLP:AMBER [STRICT]": "AMBER+STRICT", "TLP:ÁMBAR+ESTRICTO": "AMBER+STRICT",
		"TLP:AMBER (organisation only)": "AMBER+STRICT", "TLP:ÁMBAR": "AMBER", "Classification: RED (TLP)": "RED",
		"TLP\n\nRED": "RED", "TLP:AMBER (see the TLP)": "AMBER",
	} {
		check(t, desk, [][2]string{{text + "\n" + sshLine, ssh + " | TLP:" + want}})
	}
}
