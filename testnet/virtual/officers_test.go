package virtual_test

import (
	"errors"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/world"
)

// The officers of the virtual network detect, decide, write, answer and sleep at random times from
// the seed.

const day = 24 * hotline.Time(time.Hour/time.Millisecond)

// later schedules an officer's action for a duty with a time limit in milliseconds: mostly on time,
// sometimes late, sometimes never. Some parties' officers sleep for the first six hours of a day.
func (p *party) later(term int64, do func()) {
	var delay int64
	if term == 0 {
		return // there is no such duty
	}
	switch kind := p.World.Roll(100); {
	case kind < 65:
		delay = p.World.Roll(term * 95 / 100)
	case kind < 93:
		delay = term + p.World.Roll(term*5/2)
	default:
		return
	}
	p.plan(p.World.Now()+hotline.Time(delay), do)
}

func (p *party) plan(at hotline.Time, do func()) {
	if sleeps := p.Subnet%2 == 1 && p.Subnet > 1; sleeps && at%day < day/4 {
		at += day/4 - at%day + hotline.Time(p.World.Roll(int64(30*time.Minute/time.Millisecond)))
	}
	p.World.At(at, do)
}

// hand submits a statement and then calls then. If the group is down, the officer tries again after
// a while.
func (p *party) hand(made func() *hotline.Statement, then func(*hotline.Statement)) {
	st := made()
	_, err := p.Ask(&desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
	switch {
	case err == nil:
		p.World.History.Note(p.World.Now(), "%s hands in %s %s of %s to %v", p.Code, st.Header.Kind, st.ID.Short(),
			st.Header.Precedence, st.Header.To)
		then(st)
	case errors.Is(err, world.ErrGroupDown):
		p.plan(p.World.Now()+hotline.Time((10*time.Minute).Milliseconds()), func() { p.hand(made, then) })
	case hotline.CodeOf(err) == hotline.CodeNotOwed:
		// another officer, or the group itself, has done it
		p.World.History.Note(p.World.Now(), "%s: %s is not owed any more: %v", p.Code, st.Header.Kind, err)
	default:
		p.World.T.Errorf("%s hands in %s: %v", p.Code, st.Header.Kind, err)
	}
}

func nothing(*hotline.Statement) {}

// duties plans the acts that a party's officers begin by themselves.
func (p *party) duties(from, until hotline.Time) {
	for _, begin := range []struct {
		every time.Duration
		do    func()
	}{{48 * time.Hour, p.detect}, {96 * time.Hour, p.request}, {96 * time.Hour, p.text}} {
		for at := from; ; {
			if at += hotline.Time(p.World.Roll(2 * begin.every.Milliseconds())); at >= until {
				break
			}
			p.plan(at, begin.do)
		}
	}
}

// others returns one to three other parties, sorted.
func (p *party) others() []hotline.Party {
	var list []hotline.Party
	for _, q := range p.World.Parties {
		if q != p.Party {
			list = append(list, q.Code)
		}
	}
	for n := 1 + int(p.World.Roll(3)); len(list) > n; {
		i := int(p.World.Roll(int64(len(list))))
		list = slices.Delete(list, i, i+1)
	}
	return list
}

func (p *party) detect() {
	status := hotline.Actual
	if p.World.Chance(15) {
		status = hotline.Exercise
	}
	made := func() *hotline.Statement {
		return p.Detection(p.World.Now(), hotlinetest.Precedence(hotline.Precedence(1+p.World.Roll(4))), hotlinetest.Status(status))
	}
	p.hand(made, func(st *hotline.Statement) {
		p.later(virtualTerms().Assess, func() { p.assess(st) })
	})
}

func (p *party) assess(detection *hotline.Statement) {
	var notify []hotline.Party
	if p.World.Chance(70) {
		notify = p.others()
	}
	p.hand(func() *hotline.Statement { return p.Assessment(p.World.Now(), detection, notify) }, func(st *hotline.Statement) {
		if len(notify) > 0 {
			p.later(virtualTerms().Alert.At(st.Header.Precedence), func() { p.alert(st, notify) })
		}
	})
}

// alert alerts the named parties, sometimes not all of them; after the deadline the group alerts
// the others.
func (p *party) alert(assessment *hotline.Statement, to []hotline.Party) {
	if len(to) > 1 && p.World.Chance(20) {
		to = to[:1]
	}
	h := &assessment.Header
	alone := h.Precedence == hotline.Flash && h.Status == hotline.Actual && p.World.Chance(50)
	p.hand(func() *hotline.Statement {
		if alone {
			return p.FlashAlert(p.World.Now(), assessment, to)
		}
		return p.Alert(p.World.Now(), assessment, to)
	}, func(st *hotline.Statement) {
		terms := virtualTerms()
		if alone {
			p.later(terms.Ratify, func() { p.hand(func() *hotline.Statement { return p.Ratification(p.World.Now(), st) }, nothing) })
		}
		p.later(terms.Supplement, func() { p.report(st, hotline.KindSupplement) })
		p.later(terms.Progress.At(h.Precedence), func() { p.report(st, hotline.KindProgress) })
		p.later(terms.Final, func() { p.report(st, hotline.KindFinal) })
	})
}

func (p *party) report(alert *hotline.Statement, kind hotline.Kind) {
	h := &alert.Header
	p.hand(func() *hotline.Statement {
		head := p.Header(kind, p.World.Now(), hotlinetest.Status(h.Status), hotlinetest.Precedence(h.Precedence), hotlinetest.In(*h.Case),
			hotlinetest.To(h.To...))
		var body hotline.Body = &hotline.Supplement{Facts: hotlinetest.Facts(), Text: "What more is known."}
		switch kind {
		case hotline.KindProgress:
			body = &hotline.Progress{State: 1, Text: "It goes on."}
		case hotline.KindFinal:
			body = &hotline.Final{Facts: hotlinetest.Facts(), Text: "It is over."}
		}
		return p.By(head, body, "O1", "R1")
	}, func(st *hotline.Statement) {
		if kind == hotline.KindProgress {
			p.later(virtualTerms().Progress.At(h.Precedence), func() { p.report(alert, kind) })
		}
	})
}

// request submits a request to another party.
func (p *party) request() {
	to, precedence := p.others()[0], hotline.Precedence(1+p.World.Roll(4))
	which := p.World.Roll(3)
	p.hand(func() *hotline.Statement {
		head := func(k hotline.Kind) hotline.Header {
			return p.Header(k, p.World.Now(), hotlinetest.To(to), hotlinetest.Precedence(precedence))
		}
		switch which {
		case 0:
			return p.By(head(hotline.KindInquiry), &hotline.Inquiry{Questions: []string{"Is it yours?"}}, "O1", "R1")
		case 1:
			return p.By(head(hotline.KindAssistanceRequest),
				&hotline.AssistanceRequest{Forms: []uint16{1}, Text: "Help with the logs."}, "O1")
		}
		return p.By(head(hotline.KindConsult), &hotline.Consult{Subject: "Let us meet."}, "A1")
	}, nothing)
}

func (p *party) text() {
	to, precedence := p.others()[0], hotline.Precedence(1+p.World.Roll(4))
	p.hand(func() *hotline.Statement {
		return p.Text(p.World.Now(), to, "All is quiet.", hotlinetest.Precedence(precedence))
	}, nothing)
}

// received plans the officers' answers to a received statement.
func (p *party) received(e *desk.Event) {
	terms := virtualTerms()
	if e.Kind.Rules().OpensAck {
		p.later(terms.Acknowledge.At(e.Precedence), func() {
			p.about(e.ID, func(st *hotline.Statement) {
				p.hand(func() *hotline.Statement { return p.Acknowledgement(p.World.Now(), st) }, nothing)
			})
		})
	}
	switch e.Kind {
	case hotline.KindInquiry:
		p.later(terms.Reply.At(e.Precedence), func() { p.about(e.ID, p.reply) })
	case hotline.KindAssistanceRequest:
		p.later(terms.Assist.At(e.Precedence), func() { p.about(e.ID, p.respond) })
	case hotline.KindConsult:
		p.later(terms.Consult, func() { p.about(e.ID, p.reply) })
	}
}

// about calls do with a statement from the group.
func (p *party) about(id hotline.ID, do func(*hotline.Statement)) {
	r, err := p.Ask(&desk.Request{Show: &desk.ShowRequest{ID: id.String()}})
	if errors.Is(err, world.ErrGroupDown) {
		p.plan(p.World.Now()+hotline.Time((10*time.Minute).Milliseconds()), func() { p.about(id, do) })
		return
	}
	if err == nil {
		var st *hotline.Statement
		if st, err = hotline.Parse(r.Show.Raw); err == nil {
			do(st)
			return
		}
	}
	p.World.T.Errorf("%s looks for %s: %v", p.Code, id.Short(), err)
}

// answer submits one answer to a request.
func (p *party) answer(request *hotline.Statement, kind hotline.Kind, d hotline.Disposition, then func(*hotline.Statement)) {
	h := &request.Header
	p.hand(func() *hotline.Statement {
		head := p.Header(kind, p.World.Now(), hotlinetest.To(h.From), hotlinetest.Precedence(h.Precedence),
			hotlinetest.In(hotlinetest.CaseOf(request)),
			hotlinetest.Re(request.ID), hotlinetest.Disposes(d))
		if kind == hotline.KindReply {
			return p.By(head, &hotline.Words{Text: "We have looked."}, "O1", "R1")
		}
		return p.By(head, &hotline.Words{Text: "We have looked."}, "O1")
	}, then)
}

// reply answers an inquiry or a consult, sometimes with an interim answer first.
func (p *party) reply(request *hotline.Statement) {
	p.first(request, hotline.KindReply, hotline.Interim, hotline.Conclusive)
}

func (p *party) respond(request *hotline.Statement) {
	p.first(request, hotline.KindAssistanceResponse, hotline.Pending, hotline.Approved)
}

func (p *party) first(request *hotline.Statement, kind hotline.Kind, interim, last hotline.Disposition) {
	conclude := func() { p.answer(request, kind, last, nothing) }
	if p.World.Chance(60) {
		conclude()
		return
	}
	p.answer(request, kind, interim, func(*hotline.Statement) { p.later(virtualTerms().Consult, conclude) })
}
