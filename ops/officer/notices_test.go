package officer_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Promise: one party's notices for the whole internet push out no other party's notice. An officer
// is told what speaks against a notice, and nothing of one with a stricter label than the screen.
func TestNoticesOfOnePartyHideNoOther(t *testing.T) {
	const began = 5000
	rows := []hotline.TrafficRow{{First: began, Source: "192.0.2.7"}, {First: began, Source: "203.0.113.7"}}
	var a history.Announced
	add := func(from hotline.Party, at hotline.Time, label hotline.TLP, networks ...string) hotline.ID {
		e := &history.Entry{InboxItem: desk.InboxItem{ID: hotline.ID{byte(len(a.Notices) + 1)}, From: from, Time: at},
			Statement: &hotline.Statement{Header: hotline.Header{Kind: hotline.KindAdvanceNotice, TLP: label}},
			Body:      &hotline.AdvanceNotice{Activity: 2, From: 1, Until: 2 * began, Networks: networks}}
		if n := history.MatchNotice(e, rows, began, nil); n != nil {
			a.Notices = append(a.Notices, *n)
		}
		return e.ID
	}
	if add("XC", 1, hotline.TLPAmber); a.Notices != nil {
		t.Error("a notice without networks matches")
	}
	for range 20 {
		add("XC", 1, hotline.TLPRed, "0.0.0.0/0")
	}
	late := add("XB", began+1, hotline.TLPAmber, "203.0.113.0/28")

	b := codebook.Open(codebook.English)
	remarks := words.NoticeRemarks(&words.Formatter{Book: b}, &a, hotline.TLPAmber)
	n := slices.IndexFunc(remarks, func(r words.NoticeRemark) bool { return r.Notice == late })
	if n < 0 || len(remarks) != 4 || !strings.Contains(remarks[3].Text, "18") {
		t.Fatalf("want three notices with that of XB, and the count of the rest: %+v", remarks)
	}
	for _, want := range []string{"takedown", "1 of 2", b.Text("write.notice-late"), b.Text("write.notice-no-proof"),
		b.Text("write.notice-foreign", "party", "XB")} {
		if !strings.Contains(remarks[n].Text, want) {
			t.Errorf("%q lacks %q", remarks[n].Text, want)
		}
	}
	if strings.Contains(remarks[0].Text, "takedown") {
		t.Errorf("an AMBER screen quotes a RED notice: %q", remarks[0].Text)
	}
}
