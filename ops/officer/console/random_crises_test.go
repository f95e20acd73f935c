package console

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
)

// crisis is several attacks at once among many states, with the notes of its players. They write
// down what they mean as they act, and so share no rule with package board.
type crisis struct {
	*caseGame
	attacks []*notedAttack
	// labels holds the label of each title and each text. No text is the beginning of another.
	labels map[string]hotline.TLP
}

type notedAttack struct {
	title   string
	label   hotline.TLP
	lines   []*notedLine
	matters []string // the answers to a call for consultations
}

// notedLine is what XA and one other state have said last, as codes of the texts "situation.said-".
type notedLine struct {
	state    hotline.Party
	in       hotline.CaseID
	they, we string
	label    hotline.TLP // the strictest of the statements behind those
}

// playCrisis plays a flood of so many states, and then other attacks.
func (g *caseGame) playCrisis(flooding int) *crisis {
	c := &crisis{caseGame: g, labels: map[string]hotline.TLP{}}
	c.floodFrom(c.someStates(flooding))
	for _, play := range []func(){c.warnVictims, c.followTrail, func() { c.floodFrom(c.someStates(1)) }} {
		play()
	}
	return c
}

func (c *crisis) someStates(count int) (states []*hotlinetest.Party) {
	for _, n := range c.dice.Perm(len(c.further))[:count] {
		states = append(states, c.further[n])
	}
	return states
}

// anyLabel returns the label of an attack, or now and then another.
func (c *crisis) anyLabel(usual hotline.TLP) hotline.TLP {
	if c.chance(80) {
		return usual
	}
	return []hotline.TLP{hotline.TLPRed, hotline.TLPAmber, hotline.TLPGreen}[c.dice.IntN(3)]
}

func (c *crisis) newWords(label hotline.TLP) string {
	words := fmt.Sprintf("Words%dx", len(c.labels))
	c.labels[words] = label
	return words
}

func (c *crisis) newAttack() *notedAttack {
	a := &notedAttack{label: c.anyLabel(hotline.TLPAmber)}
	a.title = c.newWords(a.label)
	c.attacks = append(c.attacks, a)
	return a
}

func (a *notedAttack) addLine(state *hotlinetest.Party, in *hotline.Statement, they, we string) *notedLine {
	a.lines = append(a.lines, &notedLine{state.Code, *in.InCase(), they, we, a.label})
	return a.lines[len(a.lines)-1]
}

// say logs a statement between XA and other states. XA acknowledges all, and the others most.
func (c *crisis) say(from *hotlinetest.Party, h hotline.Header, body hotline.Body) *hotline.Statement {
	st := from.By(h, body, []string{"O1", "R1"}[:len(h.Kind.Rules().Authors)]...)
	if h.Kind == hotline.KindConsult {
		st = from.By(h, body, "A1")
	}
	c.Group.Take(st)
	if from != c.XA {
		ack := c.XA.Acknowledgement(c.tick(), st)
		c.Group.Take(ack)
		c.Group.ReceiptOf(from.Code, ack.ID)
		return st
	}
	for _, to := range h.To {
		if c.Group.ReceiptOf(to, st.ID); c.chance(80) {
			c.Group.Take(c.XA.Peer(to).Acknowledgement(c.tick(), st))
		}
	}
	return st
}

// header returns a header in the case of another statement, which may be nil.
func (c *crisis) header(from *hotlinetest.Party, kind hotline.Kind, label hotline.TLP, in *hotline.Statement,
	to ...hotline.Party) hotline.Header {
	h := from.Header(kind, c.tick(), hotlinetest.To(slices.Sorted(slices.Values(to))...))
	if h.TLP = label; in != nil {
		h.Case = in.InCase()
	}
	return h
}

func (c *crisis) request(from *hotlinetest.Party, h hotline.Header, a *notedAttack, source string) *hotline.Statement {
	h.Requests = []hotline.Request{hotline.RequestStop}
	rows := []hotline.TrafficRow{{First: hotlinetest.Epoch, Source: source, Target: "203.0.113.44"}}
	return c.say(from, h, &hotline.Inquiry{Title: a.title, Questions: []string{"Can you stop it?"}, Traffic: &hotline.Traffic{Rows: rows}})
}

// floodFrom has XA ask some states in one act. Then it calls some of them to consultations.
func (c *crisis) floodFrom(states []*hotlinetest.Party) {
	a, issued := c.newAttack(), c.tick()
	var requests []*hotline.Statement
	for _, state := range states {
		h := c.header(c.XA, hotline.KindInquiry, a.label, nil, state.Code)
		h.Issued = issued
		requests = append(requests, c.request(c.XA, h, a, c.newAddress()))
	}
	for n, state := range states {
		l := a.addLine(state, requests[n], "nothing", "asks")
		if n > 0 { // the first keeps the attack going
			c.converse(a, l, requests[n], c.XA, state)
		}
	}
	var called []hotline.Party
	for _, state := range states[:min(3, len(states))] {
		called = append(called, state.Code)
	}
	call := c.say(c.XA, c.header(c.XA, hotline.KindConsult, a.label, requests[0], called...), &hotline.Consult{Subject: "Let us meet."})
	for _, state := range states[:c.dice.IntN(len(called)+1)] {
		h := c.header(state, hotline.KindReply, a.label, call, "XA")
		h.Re, h.Disposition = &call.ID, hotline.Conclusive
		a.matters = append(a.matters, c.newWords(a.label))
		c.say(state, h, &hotline.Reply{Text: a.matters[len(a.matters)-1]})
	}
}

// converse plays what may follow a request: a reply, the victim's word, and a message.
func (c *crisis) converse(a *notedAttack, l *notedLine, request *hotline.Statement, victim, asked *hotlinetest.Party) {
	note := func(from *hotlinetest.Party, code string, label hotline.TLP) {
		if l.label = hotline.StrictestTLP(l.label, label); from == c.XA {
			l.we = code
		} else {
			l.they = code
		}
	}
	if c.chance(70) {
		h := c.header(asked, hotline.KindReply, c.anyLabel(a.label), request, victim.Code)
		n := c.dice.IntN(3)
		h.Re, h.Disposition = &request.ID, hotline.Conclusive
		h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop,
			Result: []hotline.Result{hotline.ResultDone, hotline.ResultNotFound, hotline.ResultRefused}[n]}}
		c.say(asked, h, &hotline.Reply{Text: c.newWords(h.TLP), Ground: []uint8{0, 0, 1}[n]})
		note(asked, []string{"stopped", "not-found", "declined"}[n], h.TLP)
	}
	if c.chance(40) {
		says := []hotline.Confirmation{hotline.TrafficContinues, hotline.TrafficEnded}[c.dice.IntN(2)]
		if len(a.lines) <= 2 { // an attack that has ended would leave the lists
			says = hotline.TrafficContinues
		}
		h := c.header(victim, hotline.KindText, c.anyLabel(a.label), request, asked.Code)
		c.say(victim, h, &hotline.Note{Text: casefile.Phrase(says)})
		note(victim, map[hotline.Confirmation]string{hotline.TrafficContinues: "continues", hotline.TrafficEnded: "ended"}[says], h.TLP)
	}
	if other := c.XA.Peer(l.state); c.chance(30) {
		h := c.header(other, hotline.KindText, c.anyLabel(a.label), request, "XA")
		c.say(other, h, &hotline.Note{Text: c.newWords(h.TLP)})
		if l.they == "nothing" {
			l.they = "message"
		}
	}
	if c.chance(15) {
		h := c.header(c.XA, hotline.KindText, a.label, request, l.state)
		c.say(c.XA, h, &hotline.Note{Text: c.newWords(h.TLP)})
		if l.we == "nothing" {
			l.we = "message"
		}
	}
}

// warnVictims has XA warn several states in one case. The first two may ask it to stop the traffic.
func (c *crisis) warnVictims() {
	a, victims := c.newAttack(), c.someStates(2+c.dice.IntN(10))
	var to []hotline.Party
	for _, v := range victims {
		to = append(to, v.Code)
	}
	slices.Sort(to)
	detection := c.XA.Detection(c.tick())
	assessment := c.XA.Assessment(c.tick(), detection, to)
	c.Group.Take(detection, assessment)
	facts := hotlinetest.Facts()
	facts.Title = a.title
	h := c.header(c.XA, hotline.KindAlert, a.label, detection, to...)
	h.Re = &assessment.ID
	alert := c.say(c.XA, h, &hotline.Alert{Facts: facts, Text: "Look."})
	for n, v := range victims {
		l := a.addLine(v, alert, "nothing", "warns")
		if n < 2 && c.chance(70) {
			l.they = "asks"
			c.converse(a, l, c.request(v, c.header(v, hotline.KindInquiry, a.label, alert, "XA"), a, c.newAddress()), v, c.XA)
		}
	}
}

// followTrail has a state ask XA, which passes the request on to a further one.
func (c *crisis) followTrail() {
	a, states, source := c.newAttack(), c.someStates(2), c.newAddress()
	victim, further := states[0], states[1]
	received := c.request(victim, c.header(victim, hotline.KindInquiry, a.label, nil, "XA"), a, source)
	h := c.header(c.XA, hotline.KindInquiry, a.label, nil, further.Code)
	h.Re = &received.ID
	onward := c.request(c.XA, h, a, source)
	a.addLine(victim, received, "asks", "nothing")
	c.converse(a, a.addLine(further, onward, "nothing", "asks"), onward, c.XA, further)
}
