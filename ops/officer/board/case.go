package board

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Case is a case with its conversation and with what this officer can do in it.
type Case struct {
	words.CaseSummary
	words.Conversation
	TLP       hotline.TLP // the strictest label in the case, at least AMBER
	Drafts    []history.Draft
	Notebook  words.Notebook // our owner and internal notes
	Questions []words.Counted
	Next      []words.CaseAction // what the case needs from our party, the most urgent first
	Awaited   []desk.Item        // what we wait for without a deadline
	More      []words.CaseAction // what else this officer may do
	// AttackRows holds the attacks as the lists show them, the gravest first and the ended ones
	// last. On a trail, a row joins this case with the linked one.
	AttackRows []AttackRow `json:"-"`
	// Movers must act next. Move.Do is a [casefile.Move] in an attack, or to fulfil a "duty", or to
	// fill in a "form".
	Movers []hotline.Party
	Move   words.CaseAction
	// Alerts holds our alerts that are not retracted. A report follows one of them.
	Alerts []*words.Entry
	// Beginnings holds the result of [casefile.File.Beginnings]. What we add without a warning
	// follows these.
	Beginnings []*words.Entry
	// Retractable holds our statements that can be retracted, the alerts first.
	Retractable []*words.Entry
	// Seen is the newest statement with observations or indicators, or else with facts. It may be
	// nil.
	Seen *words.Entry
	// Addresses holds every observation, indicator and origin network that the case has ever held.
	// AddressesCut is set if statements that may hold more could not be read.
	Addresses    []indicators.Listing
	AddressesCut bool
	Linked       []words.LinkedCase
	// Trail holds the linked cases that pass a request on, or whose request this one passes on.
	// TrailTLP is the strictest label of those and this one.
	Trail    []*casefile.File `json:"-"`
	TrailTLP hotline.TLP
	// Unwarned holds our duties to alert, once for each Peer that has neither an alert nor a draft
	// of one. The protocol cannot cancel them (SPEC §6.9).
	Unwarned []desk.DutyView
	// Latest is the group's record of the newest statement, with the stages and the missed
	// deadlines of the case.
	Latest *desk.ShowView
	// MoreDuties counts the open duties, of any case, that the group did not list. Unless it is 0,
	// Owed and Next may be incomplete.
	MoreDuties uint64
}
