package words

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// Overview holds all that is open at a desk, in the parts in which it is read. Screens do not lay
// out the parts: package board makes one list of them.
type Overview struct {
	Agenda
	Marked    []MarkedCase // live cases that are disputed or late
	MarkedCut bool         // the search for them ended early

	// The other parts are slow to read, and no alarm may wait for them. So the caller adds them,
	// and appends their errors to Unread.

	// Attacks and UnreadCases are the results of cases.Reader.Attacks.
	Attacks     []Attack
	UnreadCases int
	// Business and OlderBusiness are the results of cases.Reader.Business.
	Business      []Task
	OlderBusiness map[hotline.Party]int
	Unsent        []UnsentList // what this machine has still to send of a flood
	Pending       bool         // some of these parts are not read yet
}

// UnsentList is an act of this officer about a flood, with requests or lists of sources that are
// not drafted yet. Only this machine has it.
type UnsentList struct {
	Name    string // for flood.Resume and Discard
	Issued  hotline.Time
	Status  hotline.Status
	Parties []hotline.Party // the states that lack something
	Err     *fault.Failure  // why the act cannot be opened; it can then only be discarded
}

// Text says in one sentence what waits.
func (u *UnsentList) Text(f *Formatter) string {
	if u.Err != nil {
		why, _, _ := u.Err.In(f.Book)
		return codebook.Sentence(why)
	}
	return f.Text("write.flood-unsent", "time", f.Clock(u.Issued), "parties", f.List(hotline.Strings(u.Parties)))
}

// TaskName says what has to be done about a task, or has gone wrong, and whether its subject is
// retracted. It does not say that of a row with several subjects.
func (p *Formatter) TaskName(t *Task) string {
	if t.Retracted && t.Count <= 1 {
		return p.taskName(t) + " · " + p.Word(codebook.Stages, "retracted")
	}
	if t.Correction != nil && t.Class != hotline.DutyAcknowledge {
		return p.taskName(t) + " · " + prose.OurCorrection(p.Book, p.PartyName(t.Peer))
	}
	isCorrectionDraft := t.Signer != "" && t.Parts != nil && t.Header != nil
	if isCorrectionDraft {
		return p.taskName(t) + " · " + prose.OurCorrection(p.Book, p.PartyNames(t.Header.To))
	}
	if t.Corrected && t.Count <= 1 {
		return p.taskName(t) + " · " + p.Text("console.corrected")
	}
	if t.Together != nil {
		states := slices.Clone(t.Header.To)
		for _, x := range t.Together {
			states = append(states, x.Header.To...)
		}
		states = history.SortedParties(states)
		return p.taskName(t) + " · " +
			p.Text("console.attack-card-drafts", "count", strconv.Itoa(len(states)), "parties", p.PartyNames(states))
	}
	return p.taskName(t)
}

func (p *Formatter) taskName(t *Task) string {
	party, seat := p.PartyName(t.Peer), p.DutySeatSuffix(t.Seat)
	if trouble := p.Trouble(&t.Item); trouble != "" {
		return trouble + seat
	}
	addressees := append([]hotline.Party{t.Peer}, t.AlsoTo...)
	switch {
	case t.ToCarry && t.Class == hotline.DutyAwait && t.Item.Who == nil:
		return p.Text("console.carry-unanswered", "party", p.PartyNames(addressees))
	case t.ToCarry && t.Class == hotline.DutyAwait:
		return p.Text("console.carry-colleague", "party", p.PartyNames(addressees), "officer", strings.Join(t.Item.Who, ", "))
	case t.AlsoTo != nil:
		return p.Text("console.carry-give-each", "parties", p.PartyNames(addressees),
			"id", t.Subject.Short(), "folder", prose.OneLine(filepath.Dir(t.File)))
	case t.File != "":
		return p.Text("console.carry-give", "party", party, "file", prose.OneLine(t.File))
	case t.ToCarry:
		return p.Text("console.carry-write", "party", party)
	case t.Stop:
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
	case t.Signer != "":
		return p.Text("console.wait-signature", "officer", t.Signer)
	case t.Class == 0 && t.Business != nil && (t.Item.Step == desk.StepWait || t.Business.Count == nil):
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

// sayUncarried corrects whose turn it is: nobody waits for a party whose file is still here.
func (p *Formatter) sayUncarried(s Standing, c *CaseSummary) Standing {
	if len(c.Uncarried) > 0 && !s.Ours {
		s.Who, s.What = p.Text("console.carry-waits", "parties", p.PartyNames(c.Uncarried)), ""
	}
	return s
}

// TimeLeft says how far away a deadline is, such as "in 30 days" or "OVERDUE by 4 min".
func (p *Formatter) TimeLeft(deadline, now hotline.Time) string {
	const day = 24 * time.Hour
	left := time.Duration(deadline-now) * time.Millisecond
	span := p.Remaining(left)
	if left.Abs() >= 2*day { // so the plural is always right
		span = p.Text("unit.days", "n", strconv.Itoa(int(left.Abs().Round(day)/day)))
	}
	if left < 0 {
		return p.Say("overdue-by", "span", span)
	}
	return p.Say("in", "span", span)
}

// Stage says how far our statement has come towards an addressee.
func (p *Formatter) Stage(s desk.Stage) string {
	if p.Plain {
		switch s {
		case desk.StageTendered:
			return p.Text("console.mark-sending")
		case desk.StageReceived:
			return p.Text("console.mark-delivered")
		}
	}
	return p.Word(codebook.Stages, string(s))
}

// caseStage names the stage of a case as a whole. There TENDERED lasts beyond delivery.
func (p *Formatter) caseStage(s desk.Stage) string {
	if p.Plain && s == desk.StageTendered {
		return p.Text("console.reached-warned")
	}
	return p.Word(codebook.Stages, string(s))
}

// pairStage names the stage of a case between two parties. We may be the one that received it.
func (p *Formatter) pairStage(s desk.Stage) string {
	if s == desk.StageTendered {
		return p.Stage(s)
	}
	return p.Word(codebook.Stages, string(s))
}
