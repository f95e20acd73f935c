package main

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/party/ceremony"
)

// TestCommandsOnCardsAreThere: each command on a card and on a printed sheet is a complete command
// of this program. No card names our party as an addressee.
func TestCommandsOnCardsAreThere(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "card"), hotlinetest.NewParty("XB", "card")
	docs := new(ceremony.Documents)
	for _, raw := range [][]byte{hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b).Raw, a.Directory(1).Raw, b.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	printed := regexp.MustCompile(`(?m)^     hotline (.+)$|<code>hotline ([^<]+)</code>`)
	for _, self := range []hotline.Party{"XA", "XB"} {
		d := &card.Deck{Self: self, Docs: docs, Now: hotlinetest.Epoch}
		cards, err := d.Pick(nil)
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		for _, c := range cards {
			text.WriteString(strings.ReplaceAll(strings.Join(c.Lines, "\n"), "\\\n", "") + "\n")
		}
		if err := d.WriteSheets(&text, cards, codebook.Open(codebook.English)); err != nil {
			t.Fatal(err)
		}
		found := printed.FindAllStringSubmatch(text.String(), -1)
		for _, m := range found {
			line := html.UnescapeString(m[1] + m[2])
			if err := (&hotlinetest.PrintedCommand{Line: line, Whole: true}).Try(newRootCmd()); err != nil {
				t.Errorf("card of %s: %s: %v", self, line, err)
			}
			if strings.Contains(line+" ", " "+string(self)+" ") {
				t.Errorf("the card of %s sends something to %s: %s", self, self, line)
			}
		}
		if len(found) < 24 {
			t.Errorf("only %d commands were found", len(found))
		}
	}
}
