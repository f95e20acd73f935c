package ladder_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/party/ladder"
)

// withCovers returns a ladder with XA-L1 by day and XA-L2 by night, an hour ahead of UTC. Each
// cover is "ABSENT BY FROM UNTIL".
func withCovers(covers []string) []byte {
	text := "party = 'XA'\ndays = 14\nchannels.sms.type = 'webhook'\n"
	for _, name := range []string{"A1", "L1", "L2", "L3", "O1"} {
		text += fmt.Sprintf("[[officer]]\nname = 'XA-%s'\nchannels = ['sms']\n", name)
	}
	for _, side := range []string{"owing", "receiving"} {
		text += fmt.Sprintf("[[%s]]\npermille = 500\noffice = 'desk'\ntargets = ['desk']\n", side)
		text += fmt.Sprintf("[[%s]]\npermille = 1000\noffice = 'director'\ntargets = ['XA-A1', 'XA-L3', 'XA-O1']\n", side)
	}
	text = strings.Replace(text, "[[receiving]]\npermille = 500", "[[receiving]]\npermille = 0", 1)
	text += "[[rota]]\nname = 'desk'\nzone = 'Europe/Zurich'\n"
	const shift = "[[rota.shift]]\ndays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun']\nfrom = '%s'\nuntil = '%s'\nofficers = ['%s']\n"
	text += fmt.Sprintf(shift, "07:00", "19:00", "XA-L1") + fmt.Sprintf(shift, "19:00", "07:00", "XA-L2")
	for _, c := range covers {
		f := strings.Fields(c)
		text += fmt.Sprintf("[[rota.cover]]\nabsent = 'XA-%s'\nby = 'XA-%s'\nfrom = %s\nuntil = %s\n", f[0], f[1], f[2], f[3])
	}
	return []byte(text)
}

// Promise: covers put the officer on call whom their author meant, in any order of the file.
func TestCoversApplyTogether(t *testing.T) {
	const day, week = " 2027-02-10T07:00:00 2027-02-11T07:00:00", " 2027-02-09T00:00:00 2027-02-16T00:00:00"
	for name, c := range map[string]struct {
		covers []string
		want   string // at noon and at 22:00 of the 10th, and at noon of the 11th and the 12th
	}{
		"a swap": {[]string{"L1 L2" + day, "L2 L1" + day}, "L2 L1 L1 L1"},
		"a swap of single shifts": {[]string{"L1 L2 2027-02-10 2027-02-10", "L2 L1 2027-02-10T19:00:00 2027-02-11T07:00:00"},
			"L2 L1 L1 L1"},
		"a cover of a cover":       {[]string{"L1 L3" + week, "L3 O1" + day}, "O1 L2 L3 L3"},
		"the stand-in is ill":      {[]string{"L1 L2" + week, "L2 L3" + day}, "L3 L3 L2 L2"},
		"back from leave one day":  {[]string{"L1 L3" + week, "L3 L1" + day}, "L1 L2 L3 L3"},
		"whole days":               {[]string{"L1 L3 2027-02-10 2027-02-11"}, "L3 L2 L3 L1"},
		"one day, in quotes":       {[]string{"L1 L3 '2027-02-11' '2027-02-11'"}, "L1 L2 L3 L1"},
		"times with their offsets": {[]string{"L1 L3 2027-02-10T11:00:00Z 2027-02-11T13:00:00+02:00"}, "L3 L2 L1 L1"},
	} {
		for range 2 {
			slices.Reverse(c.covers)
			l, err := ladder.Compile(withCovers(c.covers), ladder.Setting{Now: now})
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			var got []string
			for _, utc := range []string{"10 11:00", "10 21:00", "11 11:00", "12 11:00"} {
				got = append(got, l.OnCall([]string{"desk"}, at("2027-02-"+utc))...)
			}
			if got := strings.ReplaceAll(strings.Join(got, " "), "XA-", ""); got != c.want {
				t.Errorf("%s %q: got %s, want %s", name, c.covers, got, c.want)
			}
		}
	}
}

// Promise: covers that leave open who is on call are refused with the cause.
func TestUnclearCoversAreRefused(t *testing.T) {
	const day = " 2027-02-10 2027-02-10"
	for want, covers := range map[string][]string{
		"XA-L3 already covers XA-L1 on Thu 2027-02-11 07:00": {"L1 L3 2027-02-10 2027-02-11", "L1 O1 2027-02-11 2027-02-12"},
		"are both absent":                           {"L1 L3" + day, "L3 O1" + day, "O1 L3" + day},
		"changes nothing: XA-L3":                    {"L1 L3" + day, "L3 O1 2027-02-12 2027-02-12"},
		`line 51: "10.02.2027" is no time: write a`: {"L1 L3 '10.02.2027' 2027-02-12"},
	} {
		if _, err := ladder.Compile(withCovers(covers), ladder.Setting{Now: now}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
