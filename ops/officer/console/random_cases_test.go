package console

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
)

// caseGame plays random cases between XA's real group and XB.
type caseGame struct {
	*bed
	dice               *rand.Rand
	operator, releaser *officer.Session
	addresses          int // how many were made up
}

// playedCase is one case, with what its players meant. It keeps that up to date act by act, and so
// shares no rule with package casefile.
type playedCase struct {
	*caseGame
	id             hotline.CaseID
	name           string
	origin, victim *hotlinetest.Party
	detection      *hotline.Statement // nil unless a warning opened the case
	moves          []*move
	delayed        *hotline.Statement // of XB; its next statement overtakes it
	wrong, removed []string
}

// move is a statement to the other party.
type move struct {
	*hotline.Statement
	lists     []string
	phrase    hotline.Confirmation // what its author meant to say of the traffic, in words
	retracted bool
	void      bool // retracted, or a report that went with the last alert
	corrected bool // a correction has replaced it
}

var reportKinds = []hotline.Kind{hotline.KindAlert, hotline.KindSupplement, hotline.KindFinal}

// playCase opens a case in which either party is the victim, and draws its acts. An act that does
// not fit the case does nothing.
func (g *caseGame) playCase(name string) *playedCase {
	c := &playedCase{caseGame: g, name: name, origin: g.XA, victim: g.XB}
	if g.chance(50) {
		c.origin, c.victim = g.XB, g.XA
	}
	acts := []func(){c.ask, c.reply, c.reply, c.reply, c.confirm, c.confirm, c.confirm, c.retractAny, c.retractAny,
		c.write, c.write, c.write, c.write}
	switch way := g.dice.IntN(10); {
	case way < 3:
		c.ask()
		if g.chance(50) { // so that a reply is often the last word
			acts = []func(){c.reply}
		}
	default:
		c.detection = c.origin.Detection(c.tick())
		c.id = *c.detection.InCase()
		c.keep(c.detection)
		c.warn()
		acts = append(acts, c.ask, c.warn, c.add, c.add, c.remove, c.correct, c.correct, c.finish, c.finish)
	}
	for range 2 + g.dice.IntN(10) {
		acts[g.dice.IntN(len(acts))]()
	}
	c.catchUp()
	for _, m := range c.moves {
		if g.chance(95) && (!m.corrected || g.chance(50)) {
			c.deliver(c.otherThan(m.Header.From).Acknowledgement(c.tick(), m.Statement))
		}
	}
	return c
}

func (g *caseGame) chance(percent int) bool { return g.dice.IntN(100) < percent }

func (g *caseGame) tick() hotline.Time {
	g.Pass(50 * time.Millisecond)
	return g.Time()
}

func (g *caseGame) newAddress() string {
	g.addresses++
	return fmt.Sprint("198.51.100.", 100+g.addresses)
}

func (g *caseGame) otherThan(p hotline.Party) *hotlinetest.Party {
	if p == "XA" {
		return g.XB
	}
	return g.XA
}

// keep logs a statement that stays with its party.
func (g *caseGame) keep(st *hotline.Statement) {
	if st.Header.From == "XA" {
		g.Group.Take(st)
	}
}

func (g *caseGame) deliver(st *hotline.Statement) {
	if g.Group.Take(st); st.Header.From == "XA" {
		g.Group.Receipt(st.ID)
	}
}

func (c *playedCase) catchUp() {
	if c.delayed != nil {
		c.deliver(c.delayed)
	}
	c.delayed = nil
}

// standing returns the moves of some kinds that are not void, oldest first.
func (c *playedCase) standing(kinds ...hotline.Kind) []*move {
	return slices.DeleteFunc(slices.Clone(c.moves), func(m *move) bool { return m.void || !slices.Contains(kinds, m.Header.Kind) })
}

// newestAbout returns the header of the newest standing move of a kind about q, or an empty one.
func (c *playedCase) newestAbout(q *move, kind hotline.Kind) hotline.Header {
	for _, m := range slices.Backward(c.standing(kind)) {
		if re := m.Header.Re; re != nil && *re == q.ID {
			return m.Header
		}
	}
	return hotline.Header{}
}

func (c *playedCase) anyOf(kinds ...hotline.Kind) *move {
	if list := c.standing(kinds...); len(list) > 0 {
		return list[c.dice.IntN(len(list))]
	}
	return nil
}

// listed returns what the newest report lists.
func (c *playedCase) listed() []string {
	if list := c.standing(reportKinds...); len(list) > 0 {
		return slices.Clone(slices.MaxFunc(list, func(a, b *move) int { return int(a.Header.Issued - b.Header.Issued) }).lists)
	}
	return nil
}

func (c *playedCase) header(p *hotlinetest.Party, kind hotline.Kind, options ...hotlinetest.Option) hotline.Header {
	h := p.Header(kind, c.tick(), append(options, hotlinetest.To(c.otherThan(p.Code).Code))...)
	if !c.id.ID.IsZero() {
		h.Case = &c.id
	}
	return h
}

func (c *playedCase) send(st *hotline.Statement) {
	c.note(st)
	switch h := &st.Header; {
	case h.From == "XA":
		c.catchUp()
		c.deliver(st)
	case c.delayed == nil && (h.Kind == hotline.KindReply || h.Confirms != 0 || h.Kind == hotline.KindText) && c.chance(40):
		c.delayed = st
	default:
		c.deliver(st)
		c.catchUp()
	}
}

func (c *playedCase) note(st *hotline.Statement) {
	blind, plain, err := st.OpenSealed(c.XB.Sealing)
	c.must(err)
	body, err := history.OpenBody(st, plain, blind[:])
	c.must(err)
	added := &move{Statement: st}
	if facts := history.FactsOf(body); facts != nil {
		added.lists = facts.Indicators
	}
	c.id, c.moves = *st.InCase(), append(c.moves, added)
	for _, m := range c.moves {
		if st.Header.Kind == hotline.KindRetract && m.ID == *st.Header.Re {
			m.retracted, m.void = true, true
		}
	}
	if len(c.standing(hotline.KindAlert)) == 0 {
		for _, m := range c.standing(reportKinds...) {
			m.void = true
		}
	}
}

// The codes for the state of an event.
const stateOngoing, stateEnded = 1, 3

// facts lists some addresses, and now and then calls the event ended.
func (c *playedCase) facts(lists []string) hotline.Facts {
	facts := hotlinetest.Facts()
	facts.Indicators, facts.State = lists, stateOngoing
	if len(c.moves) > 0 && c.chance(25) {
		facts.State = stateEnded
	}
	return facts
}

func (c *playedCase) report(h hotline.Header, lists []string) {
	facts := c.facts(lists)
	body := map[hotline.Kind]hotline.Body{hotline.KindAlert: &hotline.Alert{Facts: facts, Text: c.name},
		hotline.KindSupplement: &hotline.Supplement{Facts: facts}, hotline.KindFinal: &hotline.Final{Facts: facts, Text: "Over."}}
	c.send(c.origin.By(h, body[h.Kind], "O1", "R1"))
}

func (c *playedCase) warn() {
	if c.anyOf(hotline.KindAlert) == nil {
		assessment := c.origin.Assessment(c.tick(), c.detection, []hotline.Party{c.victim.Code})
		c.keep(assessment)
		c.report(c.header(c.origin, hotline.KindAlert, hotlinetest.Re(assessment.ID)), []string{c.newAddress(), c.newAddress()})
	}
}

func (c *playedCase) finish() {
	if c.anyOf(hotline.KindAlert) != nil && c.anyOf(hotline.KindFinal) == nil {
		c.report(c.header(c.origin, hotline.KindFinal), c.listed())
	}
}

func (c *playedCase) add() {
	if c.anyOf(hotline.KindAlert) != nil {
		c.report(c.header(c.origin, hotline.KindSupplement), append(c.listed(), c.newAddress()))
	}
}

func (c *playedCase) remove() {
	if list := c.listed(); len(list) > 1 {
		c.removed = append(c.removed, list[0])
		c.report(c.header(c.origin, hotline.KindSupplement), list[1:])
	}
}

// correct takes back one address. XA's officers use their desks. XB sends the same parts, or
// restates its reports singly, as another program may.
func (c *playedCase) correct() {
	list := c.listed()
	if len(list) == 0 || c.origin == c.XB && len(list) == 1 {
		return
	}
	wrong := list[c.dice.IntN(len(list))]
	if c.wrong = append(c.wrong, wrong); c.origin == c.XA {
		c.correctAtTheDesk(wrong)
		return
	}
	rest := slices.DeleteFunc(list, func(a string) bool { return a == wrong })
	if c.chance(60) {
		c.correctInOneAct(wrong, rest)
		return
	}
	for _, m := range c.standing(reportKinds...) {
		if h := m.Header; slices.Contains(m.lists, wrong) {
			h.Issued = c.tick()
			c.report(h, rest)
			c.retract(m)
		}
	}
}

func (c *playedCase) correctInOneAct(wrong string, rest []string) {
	replaced := slices.DeleteFunc(c.standing(reportKinds...), func(m *move) bool { return !slices.Contains(m.lists, wrong) })
	defer c.noteCorrection(len(c.moves))
	supplement := c.header(c.origin, hotline.KindSupplement)
	c.report(supplement, rest)
	for n, m := range replaced {
		h := m.Header
		h.Issued = supplement.Issued - hotline.Time(len(replaced)-n)
		c.report(h, rest)
	}
	for _, m := range replaced {
		h := c.header(c.origin, hotline.KindRetract, hotlinetest.Re(m.ID), hotlinetest.Reason("mistaken"))
		h.Issued = supplement.Issued
		c.send(c.origin.By(h, &hotline.Words{Text: "Corrected."}, "O1", "R1"))
	}
}

// noteCorrection takes the moves from first on as the parts of one correction.
func (c *playedCase) noteCorrection(first int) {
	for _, part := range c.moves[first+1:] {
		for _, m := range c.moves {
			m.corrected = m.corrected || part.Header.Kind == hotline.KindRetract && *part.Header.Re == m.ID
		}
	}
}

func (c *playedCase) correctAtTheDesk(wrong string) {
	c.catchUp()
	c.tick()
	defer c.noteCorrection(len(c.moves))
	ctx, act := desk.BeginAct(c.Context())
	defer act.End()
	alert := c.anyOf(hotline.KindAlert).ID.String()
	answers := form.Answers{"text": {"We erred."}, "wrong": {wrong}, "releaser": {"XA-R1"}}
	m, err := c.operator.Composer().Fill(ctx, form.Of(hotline.KindSupplement), alert, answers)
	if err != nil && fault.Explain(err).Field == "state" { // a desk repeats no end that is not confirmed
		answers["state"] = []string{"ended"}
		m, err = c.operator.Composer().Fill(ctx, form.Of(hotline.KindSupplement), alert, answers)
	}
	c.must(err)
	sent, err := c.operator.Signer().Deliver(ctx, m)
	c.must(err)
	ctx, release := desk.BeginAct(c.Context())
	defer release.End()
	draft, err := c.releaser.Reader().Draft(ctx, sent.Statement.ID.String())
	c.must(err)
	released := c.releaser.PrepareRelease(draft)
	c.must(released.Sign(ctx, review.Consent{}))
	for _, part := range released.Sent().All() {
		c.note(part.Statement)
		c.Group.Receipt(part.Statement.ID)
	}
}

func (c *playedCase) retractAny() {
	if m := c.anyOf(append(reportKinds, hotline.KindInquiry, hotline.KindReply, hotline.KindInformation,
		hotline.KindText)...); m != nil {
		c.removed = nil // an older list may count again
		c.retract(m)
	}
}

func (c *playedCase) retract(m *move) {
	author := c.otherThan(m.Header.To[0])
	h := c.header(author, hotline.KindRetract, hotlinetest.Re(m.ID), hotlinetest.Reason("mistaken"))
	c.send(author.By(h, &hotline.Words{Text: "A mistake."}, "O1", "R1"))
}

func (c *playedCase) ask() {
	h := c.header(c.victim, hotline.KindInquiry)
	h.Requests = []hotline.Request{hotline.RequestStop}
	c.send(c.victim.By(h, &hotline.Inquiry{Questions: []string{c.name}}, "O1", "R1"))
}

func (c *playedCase) reply() {
	q := c.anyOf(hotline.KindInquiry)
	if q == nil || c.newestAbout(q, hotline.KindReply).Disposition == hotline.Conclusive {
		return
	}
	h := c.header(c.origin, hotline.KindReply, hotlinetest.Re(q.ID), hotlinetest.Disposes(hotline.Conclusive))
	results := []hotline.Result{hotline.ResultDone, hotline.ResultDone, hotline.ResultNotFound, hotline.ResultNotOurs,
		hotline.ResultLeadsOn, hotline.ResultRefused, hotline.ResultRefused, hotline.ResultRefused, hotline.ResultRefused}
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: results[c.dice.IntN(len(results))]}}
	if c.chance(35) {
		h.Disposition, h.Outcomes = hotline.Interim, h.Outcomes[:c.dice.IntN(2)]
	}
	body := &hotline.Reply{Text: "Our answer."}
	for _, o := range h.Outcomes {
		switch o.Result {
		case hotline.ResultLeadsOn:
			body.LeadsTo = "XC"
		case hotline.ResultRefused:
			body.Ground = 1
		}
	}
	c.send(c.origin.By(h, body, "O1", "R1"))
}

func (c *playedCase) confirm() {
	q := c.anyOf(hotline.KindInquiry)
	if q == nil || c.newestAbout(q, hotline.KindReply).Kind == 0 {
		return
	}
	h := c.header(c.victim, hotline.KindInformation, hotlinetest.Re(q.ID))
	if h.Confirms = hotline.TrafficEnded; c.chance(50) {
		h.Confirms = hotline.TrafficContinues
	}
	c.send(c.victim.By(h, &hotline.Information{Text: "We have looked."}, "O1"))
}

// write sends a plain message or a phrase, mostly from the victim.
func (c *playedCase) write() {
	author := c.victim
	if c.chance(30) {
		author = c.origin
	}
	says := hotline.Confirmation(c.dice.IntN(3))
	text := map[hotline.Confirmation]string{0: "Do you still see the harmful traffic?",
		hotline.TrafficContinues: prose.English("phrase.continues"),
		hotline.TrafficEnded:     "Good morning.\n" + prose.English("phrase.stopped")}[says]
	c.send(author.By(c.header(author, hotline.KindText), &hotline.Note{Text: text}, "O1"))
	c.moves[len(c.moves)-1].phrase = says
}

// lastWord returns the victim's newest word on the traffic, or an empty move. A party that was
// never told of an attack is a victim only while an inquiry of it stands.
func (c *playedCase) lastWord() (last *move, says hotline.Confirmation) {
	last, inquiries := &move{Statement: new(hotline.Statement)}, c.standing(hotline.KindInquiry)
	for _, m := range c.standing(hotline.KindInformation, hotline.KindText) {
		switch h := &m.Header; {
		case h.Confirms != 0 && slices.ContainsFunc(inquiries, func(q *move) bool { return q.ID == *h.Re }):
			last, says = m, h.Confirms
		case m.phrase != 0 && h.From == c.victim.Code && (c.detection != nil || len(inquiries) > 0):
			last, says = m, m.phrase
		}
	}
	return last, says
}

func (c *playedCase) story() (text string) {
	for _, m := range c.moves {
		h := &m.Header
		text += fmt.Sprintf("\n  %s %s %s %v %v", m.ID.Short(), h.From, h.Kind, m.lists, h.Outcomes)
		if h.Re != nil {
			text += " about " + h.Re.Short()
		}
		if h.Disposition != 0 {
			text += " " + h.Disposition.String()
		}
		if says := max(h.Confirms, m.phrase); says != 0 {
			text += " " + says.String()
		}
	}
	return text
}
