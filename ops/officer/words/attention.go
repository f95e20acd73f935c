package words

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
)

// Trouble says what has gone wrong with a statement, or what a case needs next. It returns "" if
// the item is about something else.
func (p *Formatter) Trouble(it *desk.Item) string {
	var key codebook.Key
	switch it.Cause {
	case desk.CauseRejected, desk.CauseUnreadable, desk.CauseRefused, desk.CauseAutomaticAlert,
		desk.CauseDraftDropped, desk.CauseDirector, "log-lost", "case-lost", "not-owed", "admission",
		CauseLost, CauseDraftLost:
		if key = codebook.Key("attention." + it.Cause); cannotRead(it) {
			key = "attention.cannot-read"
		}
	case "lists-lost":
		if key = "attention.lists-lost"; it.Duty.Peer == "" {
			key = "attention.our-lists-lost"
		}
	case desk.Cause(casefile.Replace):
		if key = "attention.retracted-by-peer"; it.Duty.Class.Owned() {
			key = "attention.retracted-by-us"
		}
	case desk.CauseDuty:
		if it.Step != desk.StepTelephone {
			return ""
		}
		if key = "attention.unanswered"; it.Duty.Class == hotline.DutyDeliver {
			key = "attention.undelivered"
		}
	default:
		if _, step := casefile.Action(it.Cause).Form(); !step {
			return ""
		}
		key = codebook.Key("say.step-" + it.Cause)
	}
	return p.Text(key, "party", p.PartyName(it.Duty.Peer))
}

func cannotRead(it *desk.Item) bool {
	return it.Cause == desk.CauseRefused && it.Reason == hotline.CodeUnreadable
}

// Advice returns the sentences that follow Trouble: why it happened, what to do, and who has
// telephoned already.
func (p *Formatter) Advice(it *desk.Item) string {
	var parts []string
	party := p.PartyName(it.Duty.Peer)
	if cannotRead(it) {
		parts = append(parts, p.Text("attention.ask-again"))
	} else if it.Reason != "" && it.Cause != desk.CauseUnreadable {
		parts = append(parts, p.Text("attention.reason", "reason", p.Refusal(hotline.Code(prose.OneLine(string(it.Reason))))))
	}
	if it.Cause == CauseLost || it.Cause == CauseDraftLost {
		parts = append(parts, p.Text("attention.lost-advice"))
	}
	if it.Cause == desk.CauseRejected && it.Reason == hotline.CodeDuplicate {
		parts = append(parts, p.Text("attention.arrived-before"))
	} else if it.Cause == desk.CauseRejected && it.Reason == hotline.CodeCase {
		parts = append(parts, p.Text("attention.send-anew"))
	} else if it.Cause == desk.CauseRejected || it.Cause == desk.CauseUnreadable {
		parts = append(parts, p.Text("attention.send-again"))
	}
	if it.Cause == "log-lost" {
		parts = append(parts, p.Text("attention.ask-what-arrived"))
	}
	if it.Cause == "case-lost" && it.Step == desk.StepWrite {
		parts = append(parts, p.Text("attention.warn-again"))
	} else if it.Cause == "case-lost" {
		parts = append(parts, p.Text("attention.ask-if-it-holds"), p.Text("attention.record-call"))
	}
	if it.Cause == "lists-lost" {
		command := "hotline contacts send; hotline networks send"
		if it.Duty.Peer != "" {
			command = "hotline resend " + prose.OneLine(string(it.Duty.Peer))
		}
		if parts = append(parts, p.Text("attention.send-lists", "command", command)); it.Duty.Peer != "" {
			parts[len(parts)-1] += "."
			parts = append(parts, p.Text("attention.cases-lost"))
		}
	}
	if age := codebook.Age(p.Book, it.Age); age != "" {
		parts = append(parts, codebook.Sentence(age))
	}
	if it.Cause == desk.CauseDirector {
		parts = append(parts, p.Text("attention.director-paged", "officers", prose.OneLine(strings.Join(it.Who, " "))))
	}
	if it.TakenBy != "" {
		parts = append(parts, p.Text("attention.taken", "officer", prose.OneLine(it.TakenBy), "party", party,
			"time", p.Clock(it.TakenUntil)))
	}
	return strings.Join(parts, " ")
}

// PartiesToTelephone returns the peer of each item for which an officer may need its numbers.
func PartiesToTelephone(v *desk.StatusView) (parties []hotline.Party) {
	for _, it := range AttentionFromStatus(v).Items {
		if it.Step == desk.StepTelephone || it.Cause == desk.CauseRefused {
			parties = append(parties, it.Duty.Peer)
		}
	}
	return parties
}
