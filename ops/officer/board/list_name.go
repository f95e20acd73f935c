package board

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// Name says in one line what an item is, so that a screen can show a kind for which it has no
// layout. It quotes no statement. An attack has [words.Formatter.AttackText].
func (it *Item) Name(f *words.Formatter) string {
	switch x := it.Notice; {
	case it.Task != nil:
		return f.TaskName(it.Task)
	case it.Kind == AttackItem:
		return f.Text("console.attacks")
	case it.Kind == MarkedCaseItem:
		return strings.Join(f.Marks(it.Marked.Marks), "; ")
	case it.Kind == UnsentListItem:
		return it.Unsent.Text(f)
	case it.Kind == HitsItem:
		return f.Text("console.shift-hits", "count", strconv.FormatUint(x.Count, 10))
	case it.Kind == AmendmentItem:
		said := prose.Amendment(f.Book, x, f.Clock(x.ValidFrom))
		return strings.TrimSpace(said.Title + " " + said.Urgent)
	case x.Cause == desk.CauseDraft:
		return f.Text("attention.draft", "officers", prose.OneLine(strings.Join(x.Who, " ")))
	case x.Cause == desk.CauseFinding || x.Cause == desk.CauseSuspension:
		return f.First(codebook.Key("finding."+cmp.Or(string(x.Reason), string(x.Cause))), "finding.alarm")
	}
	return cmp.Or(f.Trouble(it.Notice), prose.OneLine(string(it.Notice.Cause)))
}

// SayOlderBusiness returns a sentence for each party of which older business was not read. That
// forbids no calm, or one party could deny it for ever.
func (l *List) SayOlderBusiness(f *words.Formatter) (lines []string) {
	for _, p := range slices.Sorted(maps.Keys(l.OlderBusiness)) {
		lines = append(lines, f.Text("console.business-older", "party", f.PartyName(p), "count", strconv.Itoa(l.OlderBusiness[p])))
	}
	return lines
}

// IsFinding reports whether an item is a readiness finding. Screens that have the readiness report
// show that instead.
func (it *Item) IsFinding() bool {
	return it.Kind == NoticeItem && it.Notice.Cause == desk.CauseFinding
}

// IsBesideHandover reports whether a handover leaves an item out: its own draft, and the readiness
// findings, which are the technician's and which the successor's desk shows by itself.
func IsBesideHandover(it Item) bool {
	isOwnDraft := it.Task != nil && it.Task.Header != nil && it.Task.Header.Kind == hotline.KindHandover
	return isOwnDraft || it.IsFinding()
}
