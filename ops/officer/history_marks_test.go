package officer_test

import (
	"cmp"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Promise: a dispute marks its case until its author retracts it, and a missed deadline for good.
// Nobody is called late for a statement that did not reach them.
func TestMarks(t *testing.T) {
	in, alert := new(hotline.CaseID), &hotline.ID{1}
	item := func(id byte, k hotline.Kind, from hotline.Party, re *hotline.ID, p hotline.Precedence) desk.InboxItem {
		return desk.InboxItem{ID: hotline.ID{id}, Kind: k, From: from, Re: re, Case: in, Precedence: p}
	}
	dispute := item(2, hotline.KindDispute, "XB", alert, hotline.Routine)
	overdue := func(class hotline.Duty) []desk.DutyView {
		return []desk.DutyView{{Class: class, Subject: *alert, Peer: "XB", Precedence: hotline.Flash, Overdue: true}}
	}
	for name, c := range map[string]struct {
		statements []desk.InboxItem
		owed       []desk.DutyView
		want       []string
	}{
		"retracted": {statements: []desk.InboxItem{dispute, item(3, hotline.KindRetract, "XB", &dispute.ID, 0)}},
		"retracted by another": {statements: []desk.InboxItem{dispute, item(3, hotline.KindRetract, "XC", &dispute.ID, 0)},
			want: []string{"DISPUTED by XB"}},
		"late, and done since": {statements: []desk.InboxItem{
			item(3, hotline.KindEscalation, "XB", &dispute.ID, hotline.Routine),
			item(4, hotline.KindEscalation, "XB", alert, hotline.Flash), dispute},
			want: []string{"DISPUTED by XB", "FLASH deadline missed by XB"}},
		"warned automatically": {statements: []desk.InboxItem{item(3, hotline.KindAutomaticAlert, "XA", nil, hotline.Flash)},
			want: []string{"FLASH deadline missed by XA"}},
		"we are overdue":   {owed: overdue(hotline.DutyAcknowledge), want: []string{"FLASH deadline missed by XA"}},
		"they are overdue": {owed: overdue(hotline.DutyAwait), want: []string{"FLASH deadline missed by XB"}},
		"undelivered":      {owed: overdue(hotline.DutyDeliver)},
	} {
		p := &words.Formatter{Book: codebook.Open(codebook.English)}
		if got := p.Marks(history.Marks("XA", cmp.Or(history.FilesOf(c.statements...)[*in], new(casefile.File)), c.owed)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
