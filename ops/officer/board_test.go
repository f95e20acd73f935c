package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// Promise: the answers to one flood are one alarm, and push no other FLASH down. A warning in one
// of the flood's cases is no answer.
func TestAnswersToAFloodPushNoFlashDown(t *testing.T) {
	flood := new(board.Flood)
	var attacks []board.AttackRow
	var agenda board.Agenda
	ring := func(from hotline.Party, kind hotline.Kind, in hotline.CaseID) {
		agenda.Alarms = append(agenda.Alarms, board.Task{Header: &hotline.Header{Kind: kind}, Body: new(hotline.Words),
			DutyView: desk.DutyView{Class: hotline.DutyAcknowledge, Peer: from, Case: &in, Status: hotline.Actual,
				Precedence: hotline.Flash}})
	}
	for n, state := range []hotline.Party{"XB", "XC", "XD", "XE", "XF"} {
		in := hotline.CaseID{Party: "XA", ID: hotline.ID{byte(n)}}
		attacks = append(attacks, board.AttackRow{Flood: flood})
		attacks[n].ID = in
		ring(state, hotline.KindReply, in)
	}
	ring("XG", hotline.KindAlert, hotline.CaseID{Party: "XG"})
	ring("XB", hotline.KindAlert, attacks[0].ID)

	var own []hotline.Party
	for n, it := range board.Alarms(&agenda, attacks) {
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

// Promise: a task has the strictest label of all that it may quote. Below that label only business
// remains, and without what depends on the stricter statements.
func TestTaskUpToALabel(t *testing.T) {
	const red, amber, green = hotline.TLPRed, hotline.TLPAmber, hotline.TLPGreen
	labelled := func(label hotline.TLP) board.Task { return board.Task{Header: &hotline.Header{TLP: label}} }
	correction, flood, carrier := labelled(green), labelled(green), labelled(green)
	correction.Parts = []board.Task{labelled(red)}
	flood.Together = []board.Task{labelled(red)}
	carrier.Quoted = red
	for name, task := range map[string]board.Task{"correction": correction, "flood": flood, "automatic alert": carrier} {
		if part, _ := board.TaskUpTo(&task, amber); part != nil {
			t.Errorf("a %s with a stricter part remains", name)
		}
	}
	asked := carrier
	asked.Business = &words.BusinessRow{Count: new(hotline.Count),
		Answers: []words.BusinessAnswer{{Party: "XB", Label: red}, {Party: "XC", Label: amber}}}
	part, isWhole := board.TaskUpTo(&asked, amber)
	if isWhole || part.TLP() != amber || part.Business.Count != nil || len(part.Business.Answers) != 1 {
		t.Errorf("up to AMBER: %+v, whole: %t", part.Business, isWhole)
	}
	if asked.Business.Count == nil || len(asked.Business.Answers) != 2 {
		t.Error("the task itself was changed")
	}
}
