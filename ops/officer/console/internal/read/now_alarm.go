package read

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// These limit what the card of an alarm shows of its statement.
const (
	maxAddresses   = 6 // networks and indicators
	maxTrafficRows = 5
	maxTextColumns = 600
)

// alarmCard is an alarm with all that an officer needs to understand it.
type alarmCard struct {
	task
	ID            string
	IsFirst       bool // the first card is large, and shows more of its statement
	CallsDirector bool
	Owed          string // says what is due by the deadline; "" if the card shows none
	Kicker        string // stands above the headline of a draft
	LinkLabel     string
	ActMeans      string       // explains the main button
	Also          taskList     // what else waits for an acknowledgement in its case
	Notes         notesSummary // of the case to which the duty director is called
	alarmContent

	flood *board.Flood // set if Also holds the answers to a flood, for which the card stands
}

// alarmContent is what the statement of an alarm says.
type alarmContent struct {
	Author        string // the other party, or our colleague
	Title         string
	TitleLeads    bool // see web.Wording
	Quoted        web.Words
	TextGoesOn    bool     // Quoted has only the beginning of the text
	Advice, Taken []string // the sender's advice and measures, as sentences
	Requests      []string
	Traffic       words.TrafficTable
	Addresses     []markedValue // networks and indicators
	MoreAddresses int
	Remarks       []string       // disclaimers, such as that this is an exercise
	InCase        *web.Quotation // nil for an alert, and outside a case
	Reason        string         // why a statement is retracted
}

func newAlarmCard(r *web.Request, i *session.Session, t task, isFirst bool) alarmCard {
	c := alarmCard{task: t, IsFirst: isFirst, CallsDirector: t.Item.Cause == desk.CauseDirector,
		LinkLabel: r.Translate("details")}
	if t.Case != nil && t.Kind != board.DraftTask {
		c.LinkLabel = r.Translate("open-case")
	}
	switch {
	case c.CallsDirector:
		c.ID = fmt.Sprintf("director-%s-%s", i.Name, t.Subject)
		if t.Case != nil {
			c.Notes = summarizeNotes(r, i, *t.Case, t.Status)
		}
	case t.Trouble != "":
		c.ID = fmt.Sprintf("telephone-%s-%s-%s-%d-%s", i.Name, t.Subject, t.Peer, t.Seat, t.Item.Cause)
	default:
		c.ID = fmt.Sprintf("alarm-%s-%s", i.Name, t.Subject)
		if t.Form != 0 {
			c.ID += "-" + t.Class.String()
		}
		c.Also.ID = c.ID + "-also"
		c.explainDuty(r)
		if t.Header != nil {
			c.addContent(r, i)
		}
	}
	return c
}

// newFloodAlarmCard returns the one card of the answers to a flood, with the first of them.
func newFloodAlarmCard(i *session.Session, t task, flood *board.Flood, isFirst bool) alarmCard {
	first := &flood.Rows[0]
	c := alarmCard{task: t, IsFirst: isFirst, flood: flood, ID: fmt.Sprintf("answers-%s-%s", i.Name, t.Subject)}
	c.Title = history.TitleOf(first.Body)
	c.TLP = hotline.StrictestTLP(t.TLP, first.TLP)
	c.Also = taskList{ID: c.ID + "-also", Rows: []taskRow{newTaskRow(t)}}
	return c
}

// IsFlood reports whether the card stands for the answers to a flood.
func (c alarmCard) IsFlood() bool { return c.flood != nil }

// joinAnswers gives the card of a flood one button, for the joint review of its states.
func (c *alarmCard) joinAnswers(r *web.Request) {
	var count uint64
	for n := range c.Also.Rows {
		row := &c.Also.Rows[n]
		c.TLP = hotline.StrictestTLP(c.TLP, row.TLP)
		c.Deadline = min(c.Deadline, row.Deadline)
		count += board.CountMessages(&row.Task)
		row.Act, row.Deadline, row.Opened = "", 0, 0
	}
	c.Headline = r.Translate("flood-answers", "count", strconv.FormatUint(count, 10))
	c.Owed = r.Translate("owed")
	if c.Act != "" {
		c.Act, c.Label = "/together/"+c.Instrument, r.Translate("acknowledge-all", "count", strconv.FormatUint(count, 10))
	}
}

// joinAcknowledgements gives a card one button for all statements of its case that this officer can
// read and acknowledge, and the earliest of their deadlines. A statement that cannot be read keeps
// its own button, because the review of the case leaves it out.
func (c *alarmCard) joinAcknowledgements(r *web.Request) {
	isJoined := func(t *task) bool { return t.Act != "" && t.Body != nil }
	count := board.CountMessages(&c.Task)
	joined := isJoined(&c.task) && c.foldLists()
	for n := range c.Also.Rows {
		row := &c.Also.Rows[n]
		if !isJoined(&c.task) || !isJoined(&row.task) {
			continue
		}
		joined = true
		count += board.CountMessages(&row.Task)
		c.Deadline = min(c.Deadline, row.Deadline)
		row.Act, row.Deadline = "", 0
	}
	if joined {
		c.Action, c.Act = board.AcknowledgeAll, "/review/"+c.Instrument+"/"+c.Case.Key()
	}
	if joined && count > 1 {
		c.Label = r.Translate("acknowledge-all", "count", strconv.FormatUint(count, 10))
	}
}

// explainDuty says what the officer has to do by the deadline, and what the button means.
func (c *alarmCard) explainDuty(r *web.Request) {
	switch {
	case c.Deadline == 0:
	case c.Kind == board.DraftTask:
		c.Owed = r.Translate("release-by")
	case c.Form != 0:
		c.Owed = codebook.Sentence(session.DutyName(r.Formatter(), c.Class))
	default:
		c.Owed = r.Translate("owed")
	}
	switch {
	case c.Kind != board.DraftTask:
	case c.Stalled:
		c.Kicker = c.Remedy
	case c.Outdated:
		c.Kicker = r.Text("attention.draft-outdated")
	default:
		c.Kicker = r.Translate("waits-for-you")
	}
	switch {
	case !c.IsFirst || c.Form != 0 || c.Outdated || c.Stalled:
	case c.IsHandover():
		c.ActMeans = r.Translate("shift-take-means")
	case c.Kind == board.DraftTask:
		c.ActMeans = r.Translate("release-means")
	default:
		c.ActMeans = r.Translate("acknowledge-means")
	}
}

// addContent adds what every card shows of its statement.
func (c *alarmCard) addContent(r *web.Request, i *session.Session) {
	h, w := c.Header, web.NewWording(r.Formatter(), c.Body)
	c.Title = w.Title
	c.TitleLeads = w.TitleLeads && c.Correction == nil
	c.Corrects = slices.Concat(c.Corrects, w.Notes)
	showsCodes := c.Outcomes != nil || h.Requests != nil || h.Confirms != 0
	if !showsCodes || !prose.RepeatsCodes(h, w.Words, w.Language) {
		c.Quoted = web.Words{Text: web.Shorten(w.Words, maxTextColumns), Language: w.Language}
		c.TextGoesOn = c.Quoted.Text != w.Words
	}
	c.Author = r.Formatter().PartyName(h.From)
	if h.From == i.Party() && len(h.Authors) > 0 {
		c.Author = i.Profile().OfficerName(i.Party(), h.Authors[0])
	}
	c.InCase = r.LinkToCase(i, h, i.CurrentStatus().Subjects[c.Subject])
	if c.InCase != nil && h.Requests != nil && c.InCase.Words == c.Words {
		c.InCase = nil // the case has no other title than this request
	}
	if c.Correction == nil && h.Reason != "" {
		c.Reason = r.Word(codebook.Reasons, string(h.Reason))
	}
	for _, request := range requestsBeyondHeadline(h) {
		c.Requests = append(c.Requests, r.Fact("request", int(request)))
	}
	if c.IsFirst {
		c.addFacts(r)
	} else if h.Requests != nil {
		c.addTraffic(r, 1)
	}
}

// addFacts adds what only the large card shows.
func (c *alarmCard) addFacts(r *web.Request) {
	c.addTraffic(r, maxTrafficRows)
	if f := history.IncidentFactsOf(c.Body); f != nil {
		c.Advice = r.Formatter().TranslateCodes("advice", f.Advice)
		c.Taken = r.Formatter().TranslateCodes("taken", f.Taken)
		all := indicatorTexts(slices.Concat(f.Networks, f.Indicators), f.Typed)
		for _, text := range all {
			if values.IsRowNote(text) && !values.IsUndatedNote(text) { // the table marks such rows
				c.Remarks = append(c.Remarks, prose.AsRead(r.Book, text))
			}
		}
		all = slices.DeleteFunc(all, values.IsRowNote)
		for _, text := range all[:min(len(all), maxAddresses)] {
			c.Addresses = append(c.Addresses, markedValue{Text: text, Wrong: slices.Contains(c.Wrong, text)})
		}
		c.MoreAddresses = len(all) - len(c.Addresses)
	}
	if c.Header.Kind == hotline.KindAutomaticAlert {
		c.Remarks = append(c.Remarks, r.Fixed("automatic"))
	}
	if c.Status != hotline.Actual {
		c.Remarks = append(c.Remarks, r.Word("fixed", c.Status.String()))
	}
}

func (c *alarmCard) addTraffic(r *web.Request, rows int) {
	c.Traffic = web.StrikeWrong(words.TrafficTableOf(c.Body, rows, r.Site.GroupTime()), c.Wrong)
	if c.Wrong == nil { // struck rows stay in sight
		c.Traffic.Summary = history.FloodSummary(r.Book, c.Body)
	}
}

// CSSClass returns the CSS classes of the card. It is red for an actual FLASH, and amber for an
// IMMEDIATE or for a FLASH of an exercise.
func (c alarmCard) CSSClass() string {
	var classes []string
	if c.CallsDirector {
		classes = append(classes, "director")
	}
	if c.AlarmSound() == board.RingFlash {
		classes = append(classes, "danger")
	} else if c.Precedence <= hotline.Immediate {
		classes = append(classes, "next")
	}
	if !c.IsFirst {
		classes = append(classes, "further")
	}
	return strings.Join(classes, " ")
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
		for _, rung := range home.Rungs(l, a.Opened, a.Deadline) {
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

// foldLists removes the rows of the lists whose samples are on the card, and reports whether there
// were any. The card's button must then acknowledge them too.
func (c *alarmCard) foldLists() (folded bool) {
	subjects := map[hotline.ID]bool{c.Subject: true}
	for _, row := range c.Also.Rows {
		subjects[row.Subject] = true
	}
	c.Also.Rows = slices.DeleteFunc(c.Also.Rows, func(row taskRow) bool {
		isList := row.Act != "" && row.Count <= 1 && row.Header != nil && history.IsSourceList(row.Header, row.Body)
		if !isList || !subjects[*row.Header.Re] {
			return false
		}
		folded, c.Deadline = true, min(c.Deadline, row.Deadline)
		return true
	})
	return folded
}
