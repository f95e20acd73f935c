package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// maxAddresses limits the networks and indicators on the card of an alarm.
const maxAddresses = 6

// alarmCard is an alarm with all that an officer needs to understand it.
type alarmCard struct {
	task
	Also                  []task   // what else waits for an acknowledgement in its case
	Author                string   // the other party, or our colleague
	Title, Text, Language string   // the author's own words
	TitleLeads            bool     // see web.Wording
	Advice, Taken         []string // the sender's advice and measures, as sentences
	Requests              []string
	Addresses             []string // networks and indicators
	MoreAddresses         int
	Remarks               []string     // disclaimers, such as that this is an exercise
	InCase                *web.Link    // nil for an alert, and outside a case
	Notes                 notesSummary // of the case to which the duty director is called
	Reason                string       // why a statement is retracted
}

func newAlarmCard(r *web.Request, i *session.Session, t task) alarmCard {
	c := alarmCard{task: t}
	if t.Item.Cause == desk.CauseDirector && t.Case != nil {
		c.Notes = summarizeNotes(r, i, *t.Case, t.Status)
	}
	if t.Header == nil {
		return c
	}
	w := web.NewWording(r.Formatter(), t.Body)
	c.Title, c.Text, c.Language, c.TitleLeads = w.Title, w.Words, w.Language, w.TitleLeads && t.Correction == nil
	c.Corrects = slices.Concat(c.Corrects, w.Notes)
	if t.Outcomes != nil || t.Header.Requests != nil {
		if prose.RepeatsCodes(t.Header, c.Text, c.Language) {
			c.Text = ""
		}
	}
	if c.Author = r.Formatter().PartyName(t.Header.From); t.Header.From == i.Party() && len(t.Header.Authors) > 0 {
		c.Author = i.Profile().OfficerName(i.Party(), t.Header.Authors[0])
	}
	c.InCase = r.LinkToCase(i, t.Header, i.CurrentStatus().Subjects[t.Subject])
	if c.InCase != nil && t.Header.Requests != nil && c.InCase.Label == t.Words {
		c.InCase = nil // the case has no other title than this request
	}
	if x := t.Correction; x != nil {
		c.Header = new(*t.Header) // the card quotes from all parts
		for _, part := range x.Parts() {
			c.Header.TLP = hotline.StrictestTLP(c.Header.TLP, part.TLP)
		}
	} else if t.Header.Reason != "" {
		c.Reason = r.Word(codebook.Reasons, string(t.Header.Reason))
	}
	if f := view.IncidentFactsOf(t.Body); f != nil {
		c.Advice, c.Taken = r.Formatter().TranslateCodes("advice", f.Advice), r.Formatter().TranslateCodes("taken", f.Taken)
		all := indicatorTexts(slices.Concat(f.Networks, f.Indicators), f.Typed)
		c.Addresses, c.MoreAddresses = all[:min(len(all), maxAddresses)], max(0, len(all)-maxAddresses)
	}
	for _, request := range requestsBeyondHeadline(t.Header) {
		c.Requests = append(c.Requests, r.Fact("request", int(request)))
	}
	if t.Header.Kind == hotline.KindAutomaticAlert {
		c.Remarks = append(c.Remarks, r.Fixed("automatic"))
	}
	if t.Status != hotline.Actual {
		c.Remarks = append(c.Remarks, r.Word("fixed", t.Status.String()))
	}
	return c
}

// CSSClass returns the CSS class of the card: red for an actual FLASH, amber for an IMMEDIATE or
// for a FLASH of an exercise.
func (c alarmCard) CSSClass() string {
	switch {
	case c.AlarmSound() == view.RingFlash:
		return "danger"
	case c.Precedence <= hotline.Immediate:
		return "next"
	}
	return ""
}

// nextRungs returns who is paged next for an alarm. The group names only the next rung; the later
// ones follow from the ladder.
func nextRungs(a *session.Alarm) []desk.RungView {
	if a.Next == nil || a.Next.Office == "" {
		return nil
	}
	list := []desk.RungView{*a.Next}
	if l := a.In.CurrentStatus().Ladder; l != nil && a.Class == hotline.DutyAcknowledge && a.Seat == 0 &&
		a.Status == hotline.Actual {
		for _, rung := range view.Rungs(l, a.Opened, a.Deadline) {
			if rung.Due > a.Next.Due && rung.Office != a.Next.Office {
				list = append(list, rung)
			}
		}
	}
	return list
}

// markSelfInRungs appends "(you)" to this officer's name wherever a rung of the ladder pages them.
func markSelfInRungs(r *web.Request, rungs []desk.RungView, self string) []desk.RungView {
	for n := range rungs {
		if k := slices.Index(rungs[n].Targets, self); k >= 0 {
			rungs[n].Targets = slices.Clone(rungs[n].Targets)
			rungs[n].Targets[k] = r.Translate("you", "officer", self)
		}
	}
	return rungs
}

// indicatorTexts returns the indicators of a statement, each once.
func indicatorTexts(texts []string, typed []hotline.Indicator) []string {
	texts = slices.Clone(texts)
	for _, x := range typed {
		if !slices.Contains(texts, x.Value) {
			texts = append(texts, x.Value)
		}
	}
	return texts
}
