package board_test

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
)

// Promise: a row says why a party cannot answer. It allows calm if the party has left, but not
// after a loss, which any party can announce.
func TestRowSaysWhyAPartyCannotAnswer(t *testing.T) {
	f := inEnglish()
	file := casefile.New(hotline.CaseID{}, []casefile.Statement{{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XB",
		To: []hotline.Party{"XA"}, Status: hotline.Actual, Requests: []hotline.Request{hotline.RequestStop}}})
	for key, absence := range map[codebook.Key]casefile.Absence{
		"console.attack-left": {Party: "XA"},
		"console.attack-lost": {Party: "XA", Recovery: new(hotline.SignedDirectory)},
	} {
		row := board.AttackRow{First: file.Attacks()[0], Victims: []hotline.Party{"XB"}}
		row.File, row.First.Absence = file, absence
		if text := plainRow(row, "XB"); !strings.Contains(text, f.Text(key, "party", "XA")) {
			t.Errorf("%s: %+v", key, text)
		}
		l := board.Overview{Status: &desk.StatusView{Party: "XB"}, Attacks: []board.AttackRow{row}}.List(1)
		if len(l.Items) != 1 || l.IsCalm() != absence.HasLeft() {
			t.Errorf("%s: calm is %v with %d items", key, l.IsCalm(), len(l.Items))
		}
	}
}
