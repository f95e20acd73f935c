package audit

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Promise: a victim's sealed message puts its last word in doubt. Disclosed, a complaint counts,
// and an end does not.
func TestSealedMessagesOfAVictim(t *testing.T) {
	const continues, ended = hotline.TrafficContinues, hotline.TrafficEnded
	for name, c := range map[string]struct {
		confirms, phrase hotline.Confirmation // a message without a phrase is sealed
		want             Word
		remarkable       bool
	}{
		"sealed, before any word": {0, 0, Word{UnreadSinceRequest: 2}, true},
		"sealed, after the end":   {ended, 0, Word{Says: ended, Unread: 1, LastClaim: casefile.ChangeEnded}, true},
		"complaint":               {ended, continues, Word{Says: continues, Disclosed: true, LastClaim: casefile.ChangeRelapse}, false},
		"end":                     {continues, ended, Word{Says: continues, EndDisclosed: true}, true},
	} {
		cases, first, _ := newTrail()
		cases.confirm(30, first, c.confirms)
		message := cases.add(40, hotline.KindText, first)
		message.Phrase, message.Read = c.phrase, c.phrase != 0
		p := cases.cases[first.Key].inPeriod(Selection{})
		c.want.Victim, c.want.To = "XA", "XB"
		c.want.Asked = true
		if got := p.word(p.file.Between("XA", "XB")); got != c.want || got.Remarkable() != c.remarkable {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// Promise: a complaint contradicts a "done" only if the victim has confirmed no end in between.
func TestComplaintAfterADone(t *testing.T) {
	for _, relapse := range []bool{false, true} {
		cases, first, _ := newTrail()
		cases.done(30, first)
		if relapse {
			cases.confirm(40, first, hotline.TrafficEnded)
		}
		cases.confirm(50, first, hotline.TrafficContinues)
		if s := requestsOfCase(cases.cases[first.Key], nil)[0]; !s.Continues || s.DoneBefore == relapse {
			t.Errorf("relapse %v: %+v", relapse, s)
		}
	}
}

// Promise: a corrected request counts once for each thing that it asks.
func TestCorrectedRequestCountsOnce(t *testing.T) {
	cases, first, _ := newTrail()
	first.Asked[hotline.RequestPreserve] = 1
	anew := cases.askAgain(30, first)
	anew.Asked = first.Asked
	cases.add(31, hotline.KindRetract, first).Issued = anew.Issued
	if list := requestsOfCase(cases.cases[first.Key], nil); len(list) != 2 || list[0].First != first.ID || !list[0].Received || list[0].Continues {
		t.Errorf("%+v", list)
	}
}
