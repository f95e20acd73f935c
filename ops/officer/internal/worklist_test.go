package internal_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/internal/worklist"
	"example.org/hotline/ops/officer/view"
)

// Promise: the answers to one flood are one alarm, and push no other FLASH down. A warning in one
// of the flood's cases is no answer.
func TestAnswersToAFloodPushNoFlashDown(t *testing.T) {
	flood := new(view.AttackCard)
	var attacks []view.Attack
	var agenda view.Agenda
	ring := func(from hotline.Party, kind hotline.Kind, in hotline.CaseID) {
		agenda.Alarms = append(agenda.Alarms, view.Task{Header: &hotline.Header{Kind: kind}, Body: new(hotline.Words),
			DutyView: desk.DutyView{Class: hotline.DutyAcknowledge, Peer: from, Case: &in, Status: hotline.Actual,
				Precedence: hotline.Flash}})
	}
	for n, state := range []hotline.Party{"XB", "XC", "XD", "XE", "XF"} {
		in := hotline.CaseID{Party: "XA", ID: hotline.ID{byte(n)}}
		attacks = append(attacks, view.Attack{Card: flood})
		attacks[n].ID = in
		ring(state, hotline.KindReply, in)
	}
	ring("XG", hotline.KindAlert, hotline.CaseID{Party: "XG"})
	ring("XB", hotline.KindAlert, attacks[0].ID)

	var own []hotline.Party
	for n, it := range worklist.Alarms(&agenda, attacks) {
		if it.Flood == nil {
			own = append(own, it.Task.Peer)
		}
		if isAnswer := n >= 2; isAnswer != (it.Flood == flood) {
			t.Errorf("alarm %d is a %s of %s", n, it.Task.Header.Kind, it.Task.Peer)
		}
	}
	if !slices.Equal(own, []hotline.Party{"XG", "XB"}) {
		t.Errorf("alarms of their own: %v", own)
	}
}
