package terminal

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// writeAttention prints what needs a person, the most urgent first. Hits and findings have lines of
// their own in the status.
func (p *Sheet) writeAttention(v *desk.StatusView) {
	all := words.AttentionFromStatus(v)
	var told []hotline.Party
	for i := range all.Items {
		it := &all.Items[i]
		line := p.itemLine(it, v.Clock)
		if line == "" {
			continue
		}
		if p.Line(line); it.Count > 1 {
			p.Line(p.foldedDutiesLine(&it.DutyRow))
		}
		p.writeAdvice("    ", it, &told)
	}
	if all.More > 0 {
		p.Line(p.Say("more-duties", "count", decimal(all.More)))
	}
}

// itemLine returns an item in the protocol's terms, or "" for a hit or a finding.
func (p *Sheet) itemLine(it *desk.Item, now hotline.Time) string {
	switch trouble := p.Formatter().Trouble(it); {
	case it.Cause == desk.CauseDuty:
		return p.DutyLine(&it.Duty, now)
	case it.Cause == desk.CauseDraft:
		return p.itemMarks(it) + "  " + p.Text("attention.draft", "officers", prose.OneLine(strings.Join(it.Who, " ")))
	case it.Version != 0:
		said := prose.Amendment(p.Book, it, p.Clock(it.ValidFrom))
		if said.Urgent == "" {
			return said.Title + "  " + said.Command
		}
		return strings.Join([]string{p.Precedence(it.Duty.Precedence), said.Title, said.Urgent, said.Command}, "  ")
	case trouble != "" && it.Duty.Subject.IsZero():
		return trouble
	case trouble != "":
		return p.itemMarks(it) + "  " + trouble + ",  " + p.Clock(it.Duty.Opened)
	}
	return ""
}

// writeAdvice prints what to do about an item. told holds the peers whose numbers were printed.
func (p *Sheet) writeAdvice(indent string, it *desk.Item, told *[]hotline.Party) {
	if advice := p.Formatter().Advice(it); advice != "" {
		p.Line(indent + advice)
	}
	if it.Step == desk.StepTelephone && it.TakenBy == "" && !slices.Contains(*told, it.Duty.Peer) {
		*told = append(*told, it.Duty.Peer)
		for _, line := range append(p.TelephoneLines(it), p.TakeHint(it.Duty.Peer)) {
			p.Line(indent + line)
		}
	}
}

func (p *Sheet) itemMarks(it *desk.Item) string {
	return p.Signed(it.Duty.Status) + " " + p.Precedence(it.Duty.Precedence) + " " + p.Isolate(it.Duty.Subject.Short()) + " "
}

// TelephoneLines returns the request to telephone an item's peer, and the peer's numbers.
func (p *Sheet) TelephoneLines(it *desk.Item) []string {
	party := p.Formatter().PartyName(it.Duty.Peer)
	lines := []string{p.Text("attention.telephone", "party", party)}
	for _, number := range it.Telephone {
		lines = append(lines, "  "+p.bidiIsolatedLine(number))
	}
	if len(it.Telephone) == 0 {
		lines = append(lines, "  "+p.Text("attention.no-number", "party", party))
	}
	return lines
}

// TakeHint says how an officer tells the group that a peer was telephoned.
func (p *Sheet) TakeHint(peer hotline.Party) string {
	return p.Text("attention.take-command", "command", "hotline status --telephoned "+prose.OneLine(string(peer)))
}
