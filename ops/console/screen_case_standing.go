package console

import (
	"cmp"
	"html/template"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// standing is the top of a case: how it stands, who has the next move, and what was said last.
type standing struct {
	Sentence string
	Since    hotline.Time // of the statement that is its source; 0 if there is none
	Class    string       // "bad" while a victim says that the traffic continues
	Victims  []string     // the victims' words that Sentence leaves out
	Move     string       // who has the next move; "" if nobody has
	MoveIs   string
	Ours     bool // the next move
	Buttons  []victimButtons
	Newest   *newestMessage
	Timeline template.HTML
}

// victimButtons are our words to one party whose traffic has hit us.
type victimButtons struct {
	To        hotline.Party
	Case      hotline.ID
	Stop      bool     // no request to stop waits for its answer or its release
	Releasers []string // of the request; nil if it needs none
	Sealed    bool     // we have said that it continues, and no auditor can see that
}

// newestMessage is the beginning of the last statement that officers wrote.
type newestMessage struct {
	*message
	From, Text string
}

const (
	maxVictimLines  = 4  // the timeline has a band for each
	maxTimelineActs = 16 // two rows on a desk, so that the conversation stays near
)

// threadOfCase is a case with its statements laid out.
type threadOfCase struct {
	*view.Case
	Thread *thread
}

func (p threadOfCase) newStanding(r *request, i *conventionSession) (*standing, error) {
	s := new(standing)
	told := p.addSentence(r, i, s)
	for n := range p.Words {
		// Silence matters once the other side calls its part done.
		if w := &p.Words[n]; w != told && (w.Says != 0 || w.Unknown || p.State == view.CaseClosed || w.AwaitsVictim()) {
			s.Victims = append(s.Victims, prose.Word(r.Book, w, r.formatter().PartyName(w.Victim)))
		}
	}
	if s.Victims = slices.Compact(s.Victims); len(s.Victims) > maxVictimLines {
		s.Victims = append(s.Victims[:maxVictimLines], r.translate("more", "count", strconv.Itoa(len(s.Victims)-maxVictimLines)))
	}
	if parties, what := p.nextMove(r, i.Party()); slices.Contains(parties, i.Party()) {
		s.Move, s.MoveIs, s.Ours = r.translate("move-ours"), what, true
	} else if parties != nil {
		s.Move, s.MoveIs = r.translate("move-theirs", "parties", r.formatter().PartyNames(parties)), what
	}
	s.Buttons, s.Newest = p.victimButtons(i), p.newestMessage(r)
	picture := timeline.Of(p.File)
	picture.KindName, picture.Most = r.kindName, maxTimelineActs
	for _, e := range p.Entries {
		for _, a := range e.Record.Item.Addressees {
			if a.Stage == desk.StageRejected {
				picture.Mark(e.ID, a.Party, timeline.Rejected)
			}
		}
	}
	var err error
	s.Timeline, err = picture.Draw(r.Book)
	return s, err
}

// addSentence says how the case stands, and returns the victim's word if that is the sentence. A
// victim's "continues" outweighs all else. Of the other events of an open case, the newest counts.
func (p threadOfCase) addSentence(r *request, i *conventionSession, s *standing) (told *casefile.Word) {
	name := r.formatter().PartyName
	if len(p.Words) > 0 && p.Words[0].Says == hotline.TrafficContinues && p.State == view.CaseOpen {
		w := &p.Words[0]
		s.Sentence, s.Since, s.Class = prose.Word(r.Book, w, name(w.Victim)), w.Statement.Time, "bad"
		return w
	}
	if s.Sentence = r.describeCaseEnding(p.State); s.Sentence != "" {
		s.Class = string(p.State)
		return nil
	}
	var source *casefile.Statement
	tell := func(x *casefile.Statement, w *casefile.Word, sentence string) {
		if source == nil || x.Index > source.Index {
			source, told, s.Sentence, s.Since = x, w, sentence, x.Time
		}
	}
	var first *casefile.Statement
	var warned []hotline.Party
	for _, x := range p.File.Statements {
		switch stands := !p.File.Retracted(x) || p.Thread.edits[x.ID] != nil; {
		case !stands || p.Thread.restated[x.ID]:
		case casefile.IsAlert(x.Kind):
			first, warned = cmp.Or(first, x), append(warned, x.To...)
			tell(x, nil, r.translate("stands-warned", "party", name(first.From),
				"parties", r.formatter().PartyNames(slices.Compact(slices.Sorted(slices.Values(warned))))))
		case x.Kind == hotline.KindFinal:
			tell(x, nil, r.translate("stands-final", "party", name(x.From), "parties", r.formatter().PartyNames(x.To)))
		}
	}
	for n := range p.Words {
		w := &p.Words[n]
		if w.Says == hotline.TrafficEnded && w.Known() {
			tell(w.Statement, w, prose.Word(r.Book, w, name(w.Victim)))
		}
		if w.Stop == nil {
			continue
		}
		tell(w.Stop.Statement, nil, r.translate("stands-asked", "party", name(w.Victim), "other", name(w.To)))
		if result, reply := w.Stop.Result(hotline.RequestStop); reply != nil {
			tell(reply, nil, r.translate("stands-answered", "party", name(w.To), "result", r.Fact("result", int(result))))
		}
	}
	if source == nil {
		p.addPlainSentence(r, i, s)
	}
	return told
}

// describeCaseEnding says in a sentence how a case ended, or returns "" for an open case.
func (r *request) describeCaseEnding(s view.CaseState) string {
	return map[view.CaseState]string{view.CaseClosed: r.translate("case-closed-means"),
		view.CaseRetracted: r.translate("case-retracted-means"), view.CaseBelow: r.translate("case-below-means"),
		view.CaseSettled:                     r.translate("case-settled-means"),
		view.CaseState(casefile.Unconfirmed): r.translate("case-unconfirmed-means")}[s]
}

// addPlainSentence is addSentence for a case without a warning or a request to stop.
func (p threadOfCase) addPlainSentence(r *request, i *conventionSession, s *standing) {
	s.Sentence = r.translate("stands-unwarned")
	for _, e := range p.Entries {
		if k := e.Header.Kind; len(e.Header.To) > 0 && k.Rules().OpensAck && k != hotline.KindText && !e.Retracted {
			s.Sentence, s.Since = r.formatter().Headline(&e.Header, e.Body, i.Party()), e.Time()
		}
	}
}

// nextMove returns who must act next, and how. At a desk, reading and releasing come before the
// move of the case.
func (p threadOfCase) nextMove(r *request, self hotline.Party) (parties []hotline.Party, what string) {
	if n := slices.IndexFunc(p.Owed, func(d desk.DutyView) bool { return d.Class == hotline.DutyAcknowledge }); n >= 0 {
		return []hotline.Party{self}, r.owedStatementName(&p.Owed[n])
	}
	switch m := p.Move; {
	case len(p.Drafts) > 0:
		return []hotline.Party{self}, r.translate("release")
	case m.Duty != nil:
		what = r.owedStatementName(m.Duty)
	case m.Form != 0:
		what = codebook.Sentence(r.kindName(m.Form))
	case m.Do == "stop":
		what = r.translate("move-stop")
	case m.Do == "confirm":
		what = r.translate("move-confirm")
	}
	return p.Movers, what
}

// victimButtons offers our words to each party that has warned us, or that we have asked to act.
// They stay after the case has closed, because the warner's report does not end an attack.
func (p threadOfCase) victimButtons(i *conventionSession) (list []victimButtons) {
	if p.Status == hotline.Test || !i.maySign(hotline.KindText) {
		return nil
	}
	rules := hotline.KindInquiry.Rules()
	for _, w := range p.Words {
		warned := slices.ContainsFunc(p.File.Warnings(), func(x casefile.Warning) bool {
			return x.First.From == w.To && x.To == w.Victim
		})
		if w.Victim != i.Party() || i.Convention().Member(w.To) == nil || !warned && len(w.About.Requests) == 0 && w.Says == 0 {
			continue
		}
		b := victimButtons{To: w.To, Case: w.About.ID}
		b.Stop = i.maySign(hotline.KindInquiry) && (w.Stop == nil || w.Stop.Concluded()) &&
			!slices.ContainsFunc(p.Drafts, func(d view.Draft) bool {
				return d.Statement.Header.Kind == hotline.KindInquiry && slices.Contains(d.Whole().Header.To, w.To)
			})
		b.Sealed = b.Stop && w.Sealed()
		if b.Stop && (p.Status == hotline.Actual || rules.OneOfficer == nil) {
			for _, role := range rules.Authors[1] {
				b.Releasers = append(b.Releasers, i.officersWith(role)...)
			}
			b.Releasers = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(b.Releasers))),
				func(name string) bool { return name == i.Self.Name })
		}
		list = append(list, b)
	}
	return list
}

// newestMessage returns nil on a page of older messages, and if the thread has no other.
func (p threadOfCase) newestMessage(r *request) *newestMessage {
	const columns = 240
	written := slices.DeleteFunc(slices.Clone(p.Thread.Messages), func(m *message) bool {
		return m.Folded || m.Minor || m.Waits != ""
	})
	if p.Newer > 0 || len(written) < 2 {
		return nil
	}
	m := written[len(written)-1]
	text := view.Cut(m.Words, columns)
	if text != m.Words {
		text += "…"
	}
	return &newestMessage{m, r.formatter().PartyName(m.Header.From), text}
}
