package words_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/words"
)

// Promise: what this desk cannot prove about a position is not shown as a fact. A party without
// nodes gets no receipts, so it cannot prove when its own position was logged.
func TestUnprovenPositionIsNoFact(t *testing.T) {
	xa, xb, xc := hotlinetest.NewParty("XA", "1"), hotlinetest.NewParty("XB", "1"), hotlinetest.NewParty("XC", "1")
	c := hotlinetest.Convention(hotlinetest.Terms("crisis"), xa, xb, xc)
	at, closes := hotlinetest.Epoch, hotlinetest.Epoch+1000
	asks := &hotline.Question{Matter: 1, Text: "Shall we?", Options: []string{"Yes", "No"}, Closes: closes,
		Share: hotline.Share{Num: 1, Den: 3}}
	question := xa.By(xa.Header(hotline.KindQuestion, at, hotlinetest.To("XB", "XC")), asks, "A1")
	late := func(parties ...hotline.Party) (list []hotline.Sighting) {
		for _, p := range parties {
			list = append(list, hotline.Sighting{Party: p, Time: closes + 1})
		}
		return list
	}
	for name, x := range map[string]struct {
		issued, now hotline.Time
		seen        []hotline.Sighting
		tallied     bool
		want, never string
	}{
		"open":                {at, at, nil, false, "no proof here", "NOT COUNTED"},
		"closed":              {at, closes, nil, false, "could change it: XB\n", "NOT COUNTED|share not reached|silent"},
		"late at one of two":  {at, closes, late("XC"), false, "no proof here", "NOT COUNTED|share not reached"},
		"in the tally":        {at, closes, nil, true, "counted, according to the tally of XA", "NOT COUNTED"},
		"late at both":        {at, closes, late("XA", "XC"), false, "NOT COUNTED", "could change it"},
		"signed after closes": {closes, closes, nil, false, "share not reached", "could change it"},
	} {
		body := &hotline.Position{Choice: 1, Confidence: 1}
		position := xb.By(xb.Header(hotline.KindPosition, x.issued, hotlinetest.To("XA", "XC"),
			hotlinetest.In(*question.InCase()), hotlinetest.Re(question.ID)), body, "A1")
		n := hotline.CountPositions(question, asks, &c.Convention, []hotline.Said{
			{Statement: question, Seen: []hotline.Sighting{{Party: "XB", Time: at}}},
			{Statement: position, Body: body, Seen: x.seen}})
		n.Basis.Logs = []hotline.Party{"XA", "XB", "XC"}
		n.Basis.Complete = n.Basis.Logs
		if x.tallied {
			n.Partial, n.Tallies = true, []hotline.TallyCheck{{For: 1, Reached: true,
				Options: []hotline.OptionCount{{Parties: []hotline.Party{"XB"}}, {}}}}
		}
		var text string
		for _, row := range (&words.Formatter{Book: codebook.Open(codebook.English)}).Fields().AddResultAndVotes(n, x.now).Rows {
			text += row.Label + ": " + codebook.WithoutIsolates(row.Value) + "\n"
		}
		wrong := !strings.Contains(text, x.want)
		for never := range strings.SplitSeq(x.never, "|") {
			wrong = wrong || strings.Contains(text, never)
		}
		if wrong {
			t.Errorf("%s: want %q and none of %q in\n%s", name, x.want, x.never, text)
		}
	}
}
