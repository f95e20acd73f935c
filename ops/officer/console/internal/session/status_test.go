package session

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
)

// Promise: a status proves calm for one minute, and a missing one proves nothing.
func TestOldStatusProvesNothing(t *testing.T) {
	p := CachedStatus{At: time.Unix(1, 0), Status: new(desk.StatusView)}
	if p.IsUnknown(p.At.Add(time.Minute)) || !p.IsUnknown(p.At.Add(time.Minute+1)) || !new(CachedStatus).IsUnknown(p.At) {
		t.Error("the status does not hold for exactly a minute")
	}
}

// Promise: a page calls the officer until its duty has ended, is taken, or has a card of its own.
func TestWhenAPageStillCalls(t *testing.T) {
	page := &desk.Event{ID: hotline.ID{1}, Peer: "XB", Duty: hotline.DutyReply}
	row := func(subject byte, count uint64) desk.DutyRow {
		return desk.DutyRow{Duty: desk.DutyView{Class: page.Duty, Peer: page.Peer, Subject: hotline.ID{subject}}, Count: count}
	}
	for name, c := range map[string]struct {
		item desk.Item
		want bool
	}{
		"open":                 {desk.Item{DutyRow: row(1, 1)}, true},
		"folded into another":  {desk.Item{DutyRow: row(2, 2)}, true},
		"only another is open": {desk.Item{DutyRow: row(2, 1)}, false},
		"taken":                {desk.Item{DutyRow: row(1, 1), TakenBy: "XA-L2"}, false},
		"with a card":          {desk.Item{DutyRow: row(1, 1), Rings: true, Step: desk.StepTelephone}, false},
	} {
		p := CachedStatus{Status: &desk.StatusView{Attention: &desk.AttentionView{Items: []desk.Item{c.item}}}}
		if got := p.stillCalls(page); got != c.want {
			t.Errorf("%s: calls: %v", name, got)
		}
	}
}

// Promise: the findings follow the newest status, and name a missing leader once.
func TestFindingsFollowTheStatus(t *testing.T) {
	alarms, fetched := []string{"a fault"}, []ready.Finding{{Code: ready.NoLeader}}
	for name, c := range map[string]struct {
		status  desk.StatusView
		fetched []ready.Finding
		want    []ready.Code
	}{
		"repaired":        {desk.StatusView{Leader: "XA-1"}, fetched, nil},
		"not fetched yet": {desk.StatusView{Alarms: alarms}, nil, []ready.Code{ready.NoLeader, ready.Alarm}},
		"fetched":         {desk.StatusView{Alarms: alarms}, fetched, []ready.Code{ready.NoLeader}},
	} {
		p := CachedStatus{Status: &c.status, backgroundData: backgroundData{Findings: c.fetched}}
		if got := p.ReadinessFindings(); !slices.EqualFunc(got, c.want, func(f ready.Finding, code ready.Code) bool { return f.Code == code }) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
