package board_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
)

// Promise: a row says what the author of a warning calls the event, also what it called it before,
// and what the victim calls it. That changes neither the turn nor the urgency.
func TestAccidentIsCalledOne(t *testing.T) {
	const attack, accident, notAssessed = 1, 2, 3
	f := inEnglish()
	names := map[uint8]string{attack: f.Text("console.nature-attack"), accident: f.Text("console.nature-accident"),
		notAssessed: f.Fact("nature", notAssessed)}
	says := func(party string, now uint8) string {
		return f.Text("console.nature-says", "party", party, "nature", names[now])
	}
	changed := func(now, former uint8) string {
		return f.Text("console.nature-changed", "party", "XA", "nature", names[now], "former", names[former])
	}
	for name, c := range map[string]struct {
		warner []uint8 // in its warning, and then in its follow-ups
		victim uint8
		want   []string
	}{
		"an attack":             {[]uint8{attack, attack}, attack, nil},
		"an accident":           {[]uint8{accident, accident}, 0, []string{says("XA", accident)}},
		"assessed later":        {[]uint8{notAssessed, accident}, 0, []string{says("XA", accident)}},
		"an accident after all": {[]uint8{attack, accident}, 0, []string{changed(accident, attack)}},
		"no accident after all": {[]uint8{accident, attack, attack}, 0, []string{changed(attack, accident)}},
		"no longer sure":        {[]uint8{accident, notAssessed}, 0, []string{changed(notAssessed, accident)}},
		"the victim disagrees":  {[]uint8{accident}, attack, []string{says("XA", accident), says("XB", attack)}},
	} {
		var list []casefile.Statement
		add := func(from, to hotline.Party, k hotline.Kind, body hotline.Body) {
			n := len(list) + 1
			list = append(list, casefile.Statement{ID: hotline.ID{byte(n)}, Kind: k, From: from, To: []hotline.Party{to},
				Index: uint64(n), Time: hotline.Time(n), Status: hotline.Actual, Precedence: hotline.Flash, Body: body, Read: true})
		}
		add("XA", "XB", hotline.KindAlert, &hotline.Alert{Facts: hotline.Facts{Nature: c.warner[0]}})
		for _, nature := range c.warner[1:] {
			add("XA", "XB", hotline.KindSupplement, &hotline.Supplement{Facts: hotline.Facts{Nature: nature}})
		}
		add("XB", "XA", hotline.KindInformation, &hotline.Information{Facts: &hotline.Facts{Nature: c.victim}})

		a := casefile.New(hotline.CaseID{}, list).Attacks()[0]
		if a.Urgency != hotline.Flash || !slices.Equal(a.Movers, []hotline.Party{"XA"}) {
			t.Errorf("%s: %s, and the turn of %v", name, a.Urgency, a.Movers)
		}
		row := board.TextOfRow(f, &board.AttackRow{First: a, Victims: []hotline.Party{"XB"}}, "XB")
		for _, want := range c.want {
			if !strings.Contains(row.Sentence, want) {
				t.Errorf("%s: %q lacks %q", name, row.Sentence, want)
			}
		}
		isAccident := slices.Contains(c.warner, accident) && c.warner[0] != attack
		if len(a.Natures) != len(c.want) || strings.Contains(row.Sentence, f.Text("console.word-warns")) == isAccident {
			t.Errorf("%s: %q", name, row.Sentence)
		}
	}
}

// Promise: the headline of a warning calls an accident one, also if it names the kind of incident.
func TestHeadlineNamesAnAccident(t *testing.T) {
	f := inEnglish()
	text := f.DescribeIncident(&hotline.Facts{Nature: casefile.NatureAccident, Incident: 1, State: 1}, true)
	if !strings.Contains(text, f.Fact("nature", 2)) || !strings.Contains(text, f.Fact("incident", 1)) {
		t.Error(text)
	}
}
