package board

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// TaskName says what has to be done about a task, or has gone wrong, and whether its subject is
// retracted. It does not say that of a row with several subjects.
func TaskName(p *words.Formatter, t *Task) string {
	if t.Retracted && t.Count <= 1 {
		return taskName(p, t) + " · " + p.Word(codebook.Stages, "retracted")
	}
	if t.Correction != nil && t.Class != hotline.DutyAcknowledge {
		return taskName(p, t) + " · " + prose.OurCorrection(p.Book, p.PartyName(t.Peer))
	}
	isCorrectionDraft := t.Kind == DraftTask && t.Parts != nil && t.Header != nil
	if isCorrectionDraft {
		return taskName(p, t) + " · " + prose.OurCorrection(p.Book, p.PartyNames(t.Header.To))
	}
	if t.Corrected && t.Count <= 1 {
		return taskName(p, t) + " · " + p.Text("console.corrected")
	}
	if t.Overtaken {
		return taskName(p, t) + " · " + SayOvertaken(p, t)
	}
	if t.Together != nil {
		states := slices.Clone(t.Header.To)
		for _, x := range t.Together {
			states = append(states, x.Header.To...)
		}
		states = history.SortedParties(states)
		return taskName(p, t) + " · " +
			p.Text("console.attack-card-drafts", "count", strconv.Itoa(len(states)), "parties", p.PartyNames(states))
	}
	return taskName(p, t)
}

// SayOvertaken returns the remark on a task that is Overtaken. It tells nothing of the newer
// statement, whose label may be stricter.
func SayOvertaken(p *words.Formatter, t *Task) string {
	return p.Text("console.attack-overtaken", "party", p.PartyName(t.Peer))
}

func taskName(p *words.Formatter, t *Task) string {
	party, seat := p.PartyName(t.Peer), p.DutySeatSuffix(t.Seat)
	if trouble := p.Trouble(&t.Item); trouble != "" {
		return trouble + seat
	}
	addressees := append([]hotline.Party{t.Peer}, t.AlsoTo...)
	switch {
	case t.Kind == CarryTask && t.Class == hotline.DutyAwait && t.Item.Who == nil:
		return p.Text("console.carry-unanswered", "party", p.PartyNames(addressees))
	case t.Kind == CarryTask && t.Class == hotline.DutyAwait:
		return p.Text("console.carry-colleague", "party", p.PartyNames(addressees), "officer", strings.Join(t.Item.Who, ", "))
	case t.AlsoTo != nil:
		return p.Text("console.carry-give-each", "parties", p.PartyNames(addressees),
			"id", t.Subject.Short(), "folder", prose.OneLine(filepath.Dir(t.File)))
	case t.File != "":
		return p.Text("console.carry-give", "party", party, "file", prose.OneLine(t.File))
	case t.Kind == CarryTask:
		return p.Text("console.carry-write", "party", party)
	case t.Kind == StopTask:
		return p.Text("attention.stop", "party", party)
	case t.Correction != nil && t.Class == hotline.DutyAcknowledge:
		return codebook.Sentence(p.Duty(t.Class)) + " · " + prose.CorrectionFrom(p.Book, party) + seat
	case t.Outdated:
		return p.Text("attention.draft-outdated")
	case t.BlockedBy != "" && t.Stalled:
		return p.Text("attention.draft-blocked", "officer", t.BlockedBy) + " · " + p.Text("attention.draft-rewrite")
	case t.BlockedBy != "":
		return p.Text("attention.draft-blocked", "officer", t.BlockedBy)
	case t.Stalled:
		return p.Text("attention.draft-late", "officer", t.Signer)
	case t.Action == Release:
		return p.Text("console.release")
	case t.Kind == DraftTask:
		return p.Text("console.wait-signature", "officer", t.Signer)
	case t.Kind == BusinessTask && (t.Item.Step == desk.StepWait || t.Business.Count == nil):
		return t.Business.Name(p)
	case t.Class == 0:
		return p.Text("console.take-position")
	case t.Class == hotline.DutySupplement:
		return p.Text("console.owe-supplement")
	case t.Class == hotline.DutyAlert:
		return p.Text("console.write-warning")
	case t.Class == hotline.DutyDeliver:
		return p.Text("console.wait-delivery", "party", party)
	case t.Class == hotline.DutyAwait:
		return p.Text("console.wait-acknowledgement", "party", party) + seat
	case t.Class == hotline.DutyAwaitSupplement:
		return p.Text("console.wait-party", "party", party, "kind", p.KindName(hotline.KindSupplement))
	case t.Peer == "":
		return codebook.Sentence(p.Duty(t.Class))
	}
	return codebook.Sentence(p.Duty(t.Class)) + " (" + p.Isolate(party) + ")" + seat
}
