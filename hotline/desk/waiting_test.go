package desk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// owed returns n duties to acknowledge ACTUAL statements of a party, each in its own case.
func owed(p hotline.Party, precedence hotline.Precedence, since hotline.Time, n int) (list []DutyView) {
	for i := range n {
		id := hotline.ID{p[1], byte(precedence), byte(i), byte(i >> 8)}
		list = append(list, DutyView{Class: hotline.DutyAcknowledge, Subject: id, Case: &hotline.CaseID{Party: p, ID: id},
			Peer: p, Status: hotline.Actual, Precedence: precedence, Opened: since + hotline.Time(i), Overdue: i == 0})
	}
	return list
}

// Promise: many similar duties of one case or party are folded into one row, after other parties'
// equally urgent statements. A few are not folded, and are interleaved by party.
func TestFoldIsFair(t *testing.T) {
	oneCase := owed("XB", hotline.Flash, 100, 8)
	for i := range 7 {
		oneCase[i].Case = oneCase[0].Case
	}
	for want, all := range map[string][]DutyView{
		"XC×1 XB×1400 XD×1": slices.Concat(owed("XB", hotline.Flash, 100, 1400), owed("XC", hotline.Flash, 1, 1),
			owed("XD", hotline.Routine, 1, 1)),
		"XB×1 XC×1 XB×1 XB×1": slices.Concat(owed("XB", hotline.Flash, 100, 3), owed("XC", hotline.Flash, 1, 1)),
		"XB×1 XB×7":           oneCase,
	} {
		var got []string
		for _, row := range GroupSimilarIntoRows(all) {
			got = append(got, fmt.Sprintf("%s×%d", row.Duty.Peer, row.Count))
			if row.Count > 1 && (row.Duty.Opened != 100 || row.Overdue != 1) {
				t.Errorf("%s: the row begins at %d with %d overdue, want the oldest and 1", want, row.Duty.Opened, row.Overdue)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}

// Promise: a desk that only sorts the status by urgency and arrival still has every other party on
// its first screen, whether that party wrote before, during or after the flood.
func TestOlderDeskSeesPastAFlood(t *testing.T) {
	for since, want := range map[hotline.Time]int{1: keptOfRow, 800: 0, 9000: 0} {
		all := slices.Concat(owed("XB", hotline.Flash, 100, 1400), owed("XC", hotline.Flash, since, 1),
			owed("XD", hotline.Routine, 1, 1))
		var v StatusView
		v.SetDuties(all)
		slices.SortStableFunc(v.Duties, func(a, b DutyView) int { return a.Urgency().Compare(b.Urgency()) })
		got := slices.IndexFunc(v.Duties, func(d DutyView) bool { return d.Peer == "XC" })
		if got != want || v.Duties[keptOfRow+1].Peer != "XD" || len(v.Duties)+int(v.MoreDuties) != len(all) {
			t.Errorf("since %d: XC is at %d of %d with %d more, want %d", since, got, len(v.Duties), v.MoreDuties, want)
		}
	}
}

// Promise: the answer to a request for duties accounts for each, in messages that can be sent.
func TestAnswerAccountsForEveryDuty(t *testing.T) {
	all := owed("XB", hotline.Flash, 1, hotline.MaxUnanswered)
	for i := range 150 {
		all = append(all, owed(hotline.Party(fmt.Sprint("Y", i)), hotline.Flash, 1, 2)...)
	}
	for from, want := range map[hotline.Party]int{"": len(all), "XB": hotline.MaxUnanswered, "XC": 0} {
		got := 0
		err := (&DutiesRequest{From: from}).Answer(all, func(r *Reply) error {
			got += int(r.Duties.More)
			for _, row := range r.Duties.Rows {
				got += int(row.Count)
			}
			_, err := encodeFrame(r)
			return err
		})
		if err != nil || got != want {
			t.Errorf("from %q: %d duties, want %d: %v", from, got, want, err)
		}
	}
}
