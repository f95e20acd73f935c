package read

import (
	"cmp"
	"html/template"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/report"
	"example.org/hotline/ops/officer/words"
)

// standing is the top of a case: how it stands, whose turn it is, and what was said last.
type standing struct {
	board.Standing
	Situations []*situationRow
	GoesOn     bool         // an attack does, so its table takes the place of the sentence
	Since      hotline.Time // of the statement that is its source; 0 if there is none
	Class      string       // "bad" while a victim says that the traffic continues
	Victims    []string     // the victims' words that Sentence leaves out
	Buttons    []victimButtons
	Stopped    []button      // "We stopped it", for each victim of traffic from our side
	Timeline   template.HTML // empty while it would show a single act
}

// victimButtons are our words to one party whose traffic has hit us.
type victimButtons struct {
	Action     string
	To         hotline.Party
	Case       hotline.ID
	Stop       string   // the label of the request to stop; "" while one waits for its answer or release
	OffersLogs bool     // that request can also ask for logs to be kept
	StopLeads  bool     // that request is the main button
	Releasers  []string // of the request; nil if it needs none
	// AskOrigin leads to a request to another state, if To has only reported the traffic, or says
	// that it is not from its networks.
	AskOrigin web.Link
	OnlyEnds  bool   // To has lost the case, so only the word that ends our own row is of use
	Question  string // asks us about To's report of the end; "" if no such report waits for our word
	Sealed    bool   // we have said that it continues, and no auditor can see that
}

const (
	maxVictimLines  = 4  // the timeline has a band for each
	maxTimelineActs = 16 // two rows on a desk, so that the conversation stays near
)

// threadOfCase is a case with its statements laid out.
type threadOfCase struct {
	*board.Case
	Thread *thread
}

func (p threadOfCase) newStanding(r *web.Request, i *session.Session) (*standing, error) {
	s := &standing{Standing: board.StandingOf(r.Formatter(), p.Case, i.Party())}
	told := p.chooseSentence(r, i, s)
	s.Situations = p.situations(r, i)
	s.GoesOn = slices.ContainsFunc(p.AttackRows, func(a board.AttackRow) bool { return a.First.GoesOn() })
	isInRow := func(w *casefile.Attack) bool {
		return slices.ContainsFunc(p.AttackRows, func(a board.AttackRow) bool {
			return a.First.GoesOn() && (a.First.Other == w.Other && slices.Contains(a.Victims, w.Victim) || w.PassedOn)
		})
	}
	for n := range p.Words {
		// Silence matters once the other side calls its part done.
		if w := &p.Words[n]; !isInRow(w) && (told == nil || w.Victim != told.Victim || w.Other != told.Other) &&
			(w.Says != 0 || w.Unread > 0 || p.State == words.CaseClosed || w.Reply != nil) {
			s.Victims = append(s.Victims, prose.Word(r.Book, w, r.Formatter().PartyName(w.Victim)))
		}
	}
	if s.Victims = slices.Compact(s.Victims); len(s.Victims) > maxVictimLines {
		s.Victims = append(s.Victims[:maxVictimLines], r.Translate("more", "count", strconv.Itoa(len(s.Victims)-maxVictimLines)))
	}
	s.Buttons, s.Stopped = p.victimButtons(r, i), p.stoppedButtons(r, i)
	picture := timeline.Of(append([]*casefile.File{p.File}, p.Trail...)...)
	if len(picture.Acts) < 2 {
		return s, nil
	}
	picture.Most = maxTimelineActs
	picture.KindName = func(k hotline.Kind) string {
		if k == hotline.KindText {
			return r.Translate("headline-message")
		}
		return r.KindName(k)
	}
	report.MarkDeliveries(picture, p.Entries)
	var err error
	s.Timeline, err = picture.Draw(r.Book)
	return s, err
}

// situations returns the attacks of the case, or else its open business. The page has lists of its
// own for all that is owed in this case, and for its votes.
func (p threadOfCase) situations(r *web.Request, i *session.Session) (rows []*situationRow) {
	status := i.CurrentStatus()
	l := board.Overview{Status: &desk.StatusView{Party: i.Party()}}.List(r.Now())
	if status.Status != nil {
		l = status.OpenItems(r.Site.Now())
	}
	l = l.Without(func(it board.Item) bool {
		isCall := it.Kind == board.BusinessItem && it.Task.Header.Kind == hotline.KindConsult
		return it.Case == nil || *it.Case == p.ID && !isCall
	})
	layout := newSituationLayout(r, i, l)
	layout.onPage, layout.writer.Covered = &p.ID, p.TLP
	for _, s := range board.Of(l, p.AttackRows).Situations {
		if slices.Contains(s.Cases, p.ID) {
			s.Tasks = slices.DeleteFunc(s.Tasks, func(it board.Item) bool { return *it.Case == p.ID })
			rows = append(rows, layout.row(s))
		}
	}
	return rows
}

// chooseSentence chooses the sentence at the top of a case. If the case has ended and no attack
// goes on, it says how the case ended. Otherwise it tells what was said last. If that is a victim's
// report on the traffic, chooseSentence returns its attack.
func (p threadOfCase) chooseSentence(r *web.Request, i *session.Session, s *standing) (told *casefile.Attack) {
	switch ending := describeCaseEnding(r, p.Case); {
	case ending != "" && !slices.ContainsFunc(p.AttackRows, func(a board.AttackRow) bool { return a.First.GoesOn() }):
		s.Sentence, s.Class = ending, string(p.State)
		if p.State == words.CaseClosed && !board.LacksConfirmation(&p.CaseSummary) {
			s.Class += " confirmed"
		}
	case s.Source != nil:
		s.Since = s.Source.Time
		if p.Continues != nil {
			s.Class = "bad"
		}
		return s.Word
	default:
		s.Sentence = r.Translate("stands-unwarned")
		for _, e := range p.Entries {
			if k := e.Header.Kind; len(e.Header.To) > 0 && k.Rules().OpensAck && k != hotline.KindText && !e.Retracted {
				s.Sentence, s.Since = r.Formatter().Headline(&e.Header, e.Body, i.Party()), e.Time()
			}
		}
	}
	return nil
}

// describeCaseEnding says in a sentence how a case ended. It returns "" for an open case, and for
// one in which nothing is owed but somebody still has a move.
func describeCaseEnding(r *web.Request, c *board.Case) string {
	if c.State == words.CaseSettled && c.Movers != nil {
		return ""
	}
	return map[words.CaseState]string{words.CaseClosed: r.Translate("case-closed-means"),
		words.CaseRetracted: r.Translate("case-retracted-means"), words.CaseBelow: r.Translate("case-below-means"),
		words.CaseSettled:                     r.Translate("case-settled-means"),
		words.CaseState(casefile.Unconfirmed): r.Translate("case-unconfirmed-means")}[c.State]
}

// victimButtons offers our words to each party that has warned us or reported to us, or that we
// have asked to act. They stay after the case has closed, because a report does not end an attack.
func (p threadOfCase) victimButtons(r *web.Request, i *session.Session) (list []victimButtons) {
	if p.Status == hotline.Test || !i.MaySignKind(hotline.KindText) {
		return nil
	}
	for _, other := range p.Parties {
		a := p.File.Between(i.Party(), other)
		about := cmp.Or(a.Report, a.About)
		if about == nil || !i.MayTellOfTraffic(other) || slices.Contains(a.Origins, i.Party()) ||
			a.Began == nil && a.Says == 0 && (len(about.Requests) == 0 || p.File.Alert(i.Party(), other) != nil) {
			continue
		}
		if slices.ContainsFunc(p.Attacks, func(x casefile.Attack) bool { return x.Other == other && x.IsPart() && x.GoesOn() }) {
			continue // the row of each part has its own
		}
		b := victimButtons{Action: "/traffic/" + i.Name, To: other, Case: about.ID,
			OnlyEnds: !slices.Contains(listeners(i, p.Case), other)}
		isReportedEnded := func(x casefile.Attack) bool {
			return x.Other == other && x.Traffic == casefile.ReportedEnded && board.ReportOfEnd(&x, i.Party()) != nil
		}
		if slices.ContainsFunc(p.Attacks, isReportedEnded) {
			b.Question = board.AskAboutEnd(r.Formatter(), other)
		}
		isAbsent := func(x casefile.Attack) bool { return x.Other == other && x.Absence.IsAbsent() }
		if i.MaySignKind(hotline.KindInquiry) && !slices.ContainsFunc(p.Attacks, isAbsent) {
			p.offerRequest(r, i, a, &b)
		}
		list = append(list, b)
	}
	return list
}

// stoppedButtons returns a "We stopped it" button for each victim of traffic from our side, unless
// a reply to that victim is already drafted. If there are many victims, only those that have
// reported seeing the traffic get a button.
func (p threadOfCase) stoppedButtons(r *web.Request, i *session.Session) (list []button) {
	ours := slices.DeleteFunc(slices.Clone(p.Attacks), func(a casefile.Attack) bool {
		return a.Other != i.Party() || a.Report != nil || !a.GoesOn() || a.Movers == nil
	})
	for _, a := range ours {
		isDrafted := slices.ContainsFunc(p.Drafts, func(d history.Draft) bool {
			h := &d.Whole().Header
			return h.Kind == hotline.KindReply && a.OwesReply() && *h.Re == a.Stop.ID
		})
		b := stoppedButton(r, i, &a)
		if b.Path != "" && !isDrafted && (len(ours) <= maxVictimLines || a.Traffic == casefile.Seen) {
			b.To, b.Quiet = a.Victim, true
			list = append(list, b)
		}
	}
	return list
}

// offerRequest adds the buttons that ask to stop an attack.
func (p threadOfCase) offerRequest(r *web.Request, i *session.Session, a *casefile.Attack, b *victimButtons) {
	switch {
	case a.Answer == casefile.NotOurs && !a.PassedOn:
		b.AskOrigin = web.Link{ID: "ask-other", Path: i.FormURL(hotline.KindInquiry, a.Reply.ID), Label: r.Translate("ask-other")}
	case a.Report != nil && a.Traffic != casefile.TakenBack:
		b.AskOrigin = askOriginLink(r, i, a)
		b.AskOrigin.ID = "ask-origin"
	}
	isDrafted := slices.ContainsFunc(p.Drafts, func(d history.Draft) bool {
		return d.Statement.Header.Kind == hotline.KindInquiry && slices.Contains(d.Whole().Header.To, a.Other)
	})
	if a.Report != nil || a.Stop != nil && !a.Stop.Concluded() || isDrafted {
		return
	}
	b.Stop = r.Translate("ask-stop")
	if a.Stop != nil {
		b.Stop = r.Translate("ask-again")
	}
	b.OffersLogs = i.Convention().Suite >= hotline.Suite3
	b.Sealed = a.Sealed()
	b.StopLeads = b.Sealed || describeCaseEnding(r, p.Case) == ""
	if p.Status == hotline.Actual {
		b.Releasers = i.Releasers()
	}
}
