package main

import (
	"cmp"
	"fmt"
	"log"
	"slices"
)

// say completes, signs and logs a statement to at most one party. Delivery follows from the entry.
func (n *node) say(h header, body map[int]any, authors ...edSeed) (*statement, error) {
	h.From, h.Convention, h.Issued = n.me.Party, n.conventionID, n.clock()
	h.Version, h.Directory = n.versionAt(h.Issued).Version, n.newest(h.From).Number
	h.TLP = cmp.Or(h.TLP, tlpAmber)
	content := sent{Directory: h.Directory, Version: h.Version, Voters: ourVoters}
	readers := []*directory{n.newest(h.From)}
	for _, to := range h.To {
		if err := n.canSay(h); err != nil {
			return nil, err
		}
		content.Sequences = []sequence{{To: to, N: n.lines[to].sequence + 1}}
		readers = append(readers, n.newest(to))
	}
	payload := encode(body)
	if h.kind().is(sealed) {
		var err error
		if payload, err = seal(&h, payload, readers); err != nil {
			return nil, err
		}
	}
	s := signStatement(h, payload, authors...)
	content.Statement = s.raw
	e := n.newEntry(entrySent, s.scope(s.parties()...), content)
	e.Time = h.Issued // The version was chosen for this time.
	return s, n.commit(e)
}

func (n *node) canSay(h header) error {
	h.From = n.me.Party
	to := h.To[0]
	if n.lines[to] == nil || n.newest(to).Generation == 0 {
		return fmt.Errorf("no line to %q", to)
	}
	if len(n.lines[to].queue) >= maxQueue {
		return refusal("busy")
	}
	return n.versionAt(n.clock()).checkParts(&h)
}

// alert opens a case, and warns in it. With two officers, no ratification is owed (CORE §4.3).
func (n *node) alert(party string) (*statement, error) {
	h := header{Kind: kindAlert, Status: statusActual, Precedence: flash, To: []string{party}}
	if err := n.canSay(h); err != nil {
		return nil, err
	}
	const words = "An example: no such event took place."
	detection, err := n.say(
		header{Kind: kindDetection, Status: h.Status, Precedence: flash, Detected: now()},
		map[int]any{1: words}, n.me.Operator)
	if err != nil {
		return nil, err
	}
	h.Case = detection.inCase()
	unassessed := map[int]int{1: 3, 2: 5, 3: 4, 5: 1, 6: 1}
	return n.say(h, map[int]any{1: unassessed, 2: "en", 3: words}, n.me.Operator, n.me.Releaser)
}

func (in *incoming) answerHeader(kind uint64) header {
	return header{
		Kind: kind, Status: in.Status, Precedence: in.Precedence,
		To: []string{in.From}, Case: in.inCase(), Re: in.id(),
	}
}

// acknowledge is a person's act, so only a command leads here (CORE §4.6).
func (n *node) acknowledge(id hash) (*statement, error) {
	in := n.accepted[id]
	if in == nil {
		return nil, refusal("not-found")
	}
	if in.acknowledged || !in.kind().is(acknowledged) {
		return nil, refusal("not-owed")
	}
	h := in.answerHeader(kindAcknowledgement)
	h.TLP, h.Seats = in.TLP, in.Seats
	return n.say(h, nil, n.me.Liaison)
}

// callsFor is the kind with which our group must answer, or 0 (CORE §6.8).
func (in *incoming) callsFor() uint64 {
	switch {
	case in.code != "" && in.kind().is(rejectable):
		return kindReject
	case in.unreadable != nil:
		return kindUnreadable
	case in.Kind == kindLineTest:
		return kindLineReply
	}
	return 0
}

// settle says what the group owes, also if a crash came between the cause and the answer.
func (n *node) settle() {
	for index, in := range n.owed {
		h, body := in.answerHeader(in.callsFor()), map[int]any{}
		h.Cause = index + 1
		switch h.Kind {
		case kindReject:
			h.Reason, body[1] = in.code, in.sequenceFor(n.me.Party)
			if in.opens() || !n.mayUseCase(in.statement) {
				h.Case = nil
			}
		case kindUnreadable:
			h.Reason = "unreadable"
		case kindLineReply:
			body[1], body[2] = h.Cause, n.me.nodeName()
		}
		n.sayAsGroup(h, body)
	}
}

// sayAsGroup keeps quiet while the addressee cannot be told: its callers try again.
func (n *node) sayAsGroup(h header, body map[int]any) {
	if n.canSay(h) != nil {
		return
	}
	if _, err := n.say(h, body, n.me.Service); err != nil {
		log.Printf("%s to %s: %v", h.kind().name, h.To[0], err)
	}
}

// testLine sends one test in each of our slots (CORE §4.11). Tests on a dead line leave half of
// the queue to other statements.
func (n *node) testLine(l *line) {
	t := n.clock()
	c := n.versionAt(t)
	interval := int64(c.Terms.LineTest)
	tests := func(party string) bool {
		m := c.member(party)
		return m.may("speak") && !m.Adviser && !slices.Contains(m.Reservations, "line-test")
	}
	if interval == 0 || !tests(n.me.Party) || !tests(l.party) || len(l.queue) >= maxQueue/2 {
		return
	}
	if slot := t / interval; (slot%2 == 0) == (n.me.Party < l.party) && slot > l.lastTest/interval {
		n.sayAsGroup(header{
			Kind: kindLineTest, Status: statusTest, Precedence: routine,
			To: []string{l.party}, Cause: n.log.size(),
		}, map[int]any{1: n.log.size(), 2: n.me.nodeName()})
	}
}
