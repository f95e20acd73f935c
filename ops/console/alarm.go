package console

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

// alarm is a statement to acknowledge, a draft to release, a peer to telephone, or an urgent duty
// that is overdue.
type alarm struct {
	view.Task
	in *conventionSession
}

// summarySentence returns a sentence that says which alarm waits, without any of the statement's
// content.
func (a *alarm) summarySentence(b *codebook.Book) string {
	precedence := b.Precedence(a.Precedence)
	if a.Status != hotline.Actual {
		precedence = b.Status(a.Status) + " " + precedence
	}
	if a.Action == view.Release {
		return b.Text("console.draft-for-you", "precedence", precedence)
	}
	if a.Action == view.FillForm {
		return precedence + ": " + dutyName(&view.Formatter{Book: b}, a.Class)
	}
	if trouble := (&view.Formatter{Book: b}).Trouble(&a.Item); trouble != "" {
		return precedence + ": " + trouble
	}
	return b.Text("console.waits", "precedence", precedence, "party", (&view.Formatter{Book: b}).PartyName(a.Peer))
}

// alarms returns the alarms of all conventions, the most urgent first.
func (c *Console) alarms() (list []alarm) {
	for _, i := range c.conventionSessions() {
		if p := i.currentStatus(); p.Agenda != nil {
			for _, t := range p.Agenda.Alarms {
				list = append(list, alarm{t, i})
			}
		}
	}
	if len(c.current) > 1 { // A flood under one convention must not hide a warning under another.
		slices.SortStableFunc(list, func(a, b alarm) int {
			return cmp.Or(view.CompareUrgency(&a.Task, &b.Task), cmp.Compare(a.Count, b.Count),
				cmp.Compare(b.Opened, a.Opened))
		})
	}
	return list
}

// prefetchCaseTitleSources prefetches the statements that give the cases of the first alarms their
// titles, because the view Now sends no request to a node. It returns nil if there are none.
func (i *conventionSession) prefetchCaseTitleSources(ctx context.Context,
	alarms []view.Task) (m map[hotline.ID]*decryptedStatement) {
	for _, t := range alarms[:min(len(alarms), maxAlarmCards)] {
		if o := i.readCaseTitleSource(ctx, t.Header); o != nil && o.ID != t.Subject {
			if m == nil {
				m = map[hotline.ID]*decryptedStatement{}
			}
			m[t.Subject] = o
		}
	}
	return m
}

// linkToCase returns a link to the case of h, titled after titleSource. It returns nil if
// titleSource is nil.
func (r *request) linkToCase(i *conventionSession, h *hotline.Header, titleSource *decryptedStatement) *link {
	if titleSource == nil || h.Case == nil {
		return nil
	}
	return &link{Path: i.caseURL(*h.Case), Label: r.caseTitleFromStatement(i, titleSource)}
}

// maxAddresses limits the networks and indicators on the card of an alarm.
const maxAddresses = 6

// alarmCard is an alarm with all that an officer needs to understand it.
type alarmCard struct {
	task
	Author                string   // the other party, or our colleague
	Title, Text, Language string   // the author's own words
	Advice, Taken         []string // the sender's advice and measures, as sentences
	Requests              []string
	Addresses             []string // networks and indicators
	MoreAddresses         int
	Remarks               []string // disclaimers, such as that this is an exercise
	InCase                *link    // nil for an alert, and outside a case
	Reason                string   // why a statement is retracted
}

func (r *request) newAlarmCard(i *conventionSession, t task) alarmCard {
	c := alarmCard{task: t}
	if t.Header == nil {
		return c
	}
	c.Title, c.Text, c.Language = view.TitleOf(t.Body), strings.TrimSpace(view.TextOf(t.Body)), view.LanguageOf(t.Body)
	if c.Author = r.formatter().PartyName(t.Header.From); t.Header.From == i.Party() && len(t.Header.Authors) > 0 {
		c.Author = i.Profile().OfficerName(i.Party(), t.Header.Authors[0])
	}
	c.InCase = r.linkToCase(i, t.Header, i.currentStatus().Subjects[t.Subject])
	if t.Header.Kind == hotline.KindRetract {
		c.Reason = r.Word(codebook.Reasons, string(t.Header.Reason))
	}
	if f := view.IncidentFactsOf(t.Body); f != nil {
		c.Advice, c.Taken = r.formatter().TranslateCodes("advice", f.Advice), r.formatter().TranslateCodes("taken", f.Taken)
		all := indicatorTexts(slices.Concat(f.Networks, f.Indicators), f.Typed)
		c.Addresses, c.MoreAddresses = all[:min(len(all), maxAddresses)], max(0, len(all)-maxAddresses)
	}
	for _, request := range t.Header.Requests {
		c.Requests = append(c.Requests, r.Fact("request", int(request)))
	}
	if t.Header.Kind == hotline.KindAutomaticAlert {
		c.Remarks = append(c.Remarks, r.Fixed("automatic"))
	}
	if t.Status != hotline.Actual {
		c.Remarks = append(c.Remarks, r.Fixed(t.Status.String()))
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

// prepareAcknowledgement prepares the acknowledgement of a statement.
func prepareAcknowledgement(r *request, i *conventionSession) (*response, error) {
	v, st, _, err := i.Reader().Read(r.Context(), r.PathValue("id"))
	if st == nil { // an unreadable body does not prevent an acknowledgement
		return nil, err
	}
	m, err := i.Composer().Acknowledge(v, st, new(hotline.Note))
	if err != nil {
		return nil, err
	}
	return r.redirectToConfirmation(i, m, r.translate("sign-acknowledgement", "officer", i.Self.Name, "kind",
		r.kindName(st.Header.Kind), "id", st.ID.Short(), "party", string(st.Header.From)), nil)
}
