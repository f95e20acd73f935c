package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// answerRule says how a kind of request is answered: the kind of the answer, the duty of each side,
// and the term (SPEC §6.3).
type answerRule struct {
	by         hotline.Kind
	owe, await hotline.Duty
	term       func(*hotline.Terms, hotline.Precedence) int64
}

// answerRules gives, for each kind of request, the kind that answers it, the duties of both sides,
// and the time allowed.
var answerRules = map[hotline.Kind]*answerRule{
	hotline.KindInquiry: {hotline.KindReply, hotline.DutyReply, hotline.DutyAwaitReply,
		func(t *hotline.Terms, p hotline.Precedence) int64 { return t.Reply.At(p) }},
	hotline.KindAssistanceRequest: {hotline.KindAssistanceResponse, hotline.DutyAssist, hotline.DutyAwaitAssist,
		func(t *hotline.Terms, p hotline.Precedence) int64 { return t.Assist.At(p) }},
	hotline.KindConsult: {hotline.KindReply, hotline.DutyConsult, hotline.DutyAwaitConsult,
		func(t *hotline.Terms, _ hotline.Precedence) int64 { return t.Consult }},
}

// openAnswerDuty opens the duty to answer a request, or reopens it with a new term after an interim
// answer. causeID is the id of the request or interim answer. Requests with status TEST open no
// duty.
func (r *commandRun) openAnswerDuty(k *Case, requestKind hotline.Kind, class hotline.Duty, peer hotline.Party,
	causeID hotline.ID, p hotline.Precedence) {
	term := answerRules[requestKind].term(&r.s.Convention(r.t).Terms, p)
	if term == 0 || k.Status == hotline.Test {
		return
	}
	id := k.ID
	r.s.openDutyWithLadder(&Duty{Class: class, Subject: causeID, Peer: peer, Case: &id, Status: k.Status, Precedence: p,
		Opened: r.t, Deadline: r.t + hotline.Time(term)})
}

// findAnswerDuty returns the open duty to answer a request. Its subject is the request or the
// newest interim answer.
func (c *Case) findAnswerDuty(class hotline.Duty, peer hotline.Party, request hotline.ID) *Duty {
	for _, d := range c.Duties {
		if d.Class != class || d.Peer != peer {
			continue
		}
		if by := c.findStatement(d.Subject); d.Subject == request || by != nil && by.Re == request {
			return d
		}
	}
	return nil
}

// hasFinalAnswer reports whether a party has given the last answer to a request.
func (c *Case) hasFinalAnswer(asked, asker hotline.Party, request *Known) bool {
	a, back := answerRules[request.Kind], c.retractedIDs(asked)
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return x.Kind == a.by && x.From == asked && x.Re == request.ID && x.isAddressedTo(asker) &&
			x.Disposition.Concludes() && !back[x.ID]
	})
}

// findRequest returns the request that an answer refers to.
func (c *Case) findRequest(answer *hotline.Statement, asker, asked hotline.Party) (request *Known, err error) {
	x := c.findStatement(*answer.Header.Re)
	if x == nil || answerRules[x.Kind] == nil || answerRules[x.Kind].by != answer.Header.Kind ||
		x.From != asker || !x.isAddressedTo(asked) {
		return nil, hotline.Refuse(hotline.CodeReference,
			"statement %s is no request of %s to %s, or needs another answer than %s", answer.Header.Re.Short(),
			asker, asked, answer.Header.Kind)
	}
	return x, nil
}

// handlePeerRequest opens the duty to answer a peer's request.
func (r *commandRun) handlePeerRequest(st *hotline.Statement) stateUpdateFunc {
	return func(uint64) {
		h, k := &st.Header, r.s.caseByID(st.InCase())
		if !k.isRetracted(h.From, st.ID) {
			r.openAnswerDuty(k, h.Kind, answerRules[h.Kind].owe, h.From, st.ID, h.Precedence)
		}
	}
}

// handleLocalAnswer handles our interim or final answer to a peer's request.
func (r *commandRun) handleLocalAnswer(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	if len(h.To) != 1 {
		return nil, hotline.Refuse(hotline.CodeWrongAddressee,
			"kind %s needs one addressee, the party that asked", h.Kind)
	}
	asker := h.To[0]
	x, err := k.findRequest(st, asker, s.self)
	switch {
	case err != nil:
		return nil, err
	case k.isRetracted(asker, x.ID):
		return nil, hotline.Refuse(hotline.CodeNotOwed, "%s has retracted the request: no answer is needed", asker)
	case k.hasFinalAnswer(s.self, asker, x):
		return nil, hotline.Refuse(hotline.CodeNotOwed, "statement %s already has its last answer", h.Re.Short())
	}
	if err := checkReplyOutcomes(h, x); err != nil {
		return nil, err
	}
	kind, p := x.Kind, x.Precedence
	return func(uint64) {
		if d := k.findAnswerDuty(answerRules[kind].owe, asker, *h.Re); d != nil {
			r.dischargeDuty(d)
		}
		if !h.Disposition.Concludes() {
			r.openAnswerDuty(k, kind, answerRules[kind].owe, asker, st.ID, p)
		}
	}, nil
}

// handlePeerAnswer handles a peer's answer to our request. Answers may arrive in any order, so an
// interim answer that comes after the final one opens no duty.
func (r *commandRun) handlePeerAnswer(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	if k == nil {
		return nil, hotline.Refuse(hotline.CodeReference, "the case has no request with this id")
	}
	x, err := k.findRequest(st, s.self, h.From)
	if err != nil {
		return nil, err
	}
	if err := checkReplyOutcomes(h, x); err != nil {
		return nil, err
	}
	kind, p, done := x.Kind, x.Precedence, k.hasFinalAnswer(h.From, s.self, x) || k.isRetracted(s.self, x.ID)
	return func(uint64) {
		if d := k.findAnswerDuty(answerRules[kind].await, h.From, *h.Re); d != nil {
			r.dischargeDuty(d)
		}
		if !h.Disposition.Concludes() && !done {
			r.openAnswerDuty(k, kind, answerRules[kind].await, h.From, st.ID, p)
		}
	}, nil
}

// startAnswerTimer starts timing the peer's answer when the receipt of our request arrives, unless
// the answer came first.
func (r *commandRun) startAnswerTimer(o *Sent, peer hotline.Party) {
	k := r.s.caseByID(o.Case)
	a := answerRules[o.Kind]
	if k == nil || a == nil {
		return
	}
	x := k.findStatement(o.ID)
	answered := slices.ContainsFunc(k.Known, func(y Known) bool {
		return y.Kind == a.by && y.From == peer && y.Re == o.ID
	})
	if x == nil || answered || k.isRetracted(r.s.self, o.ID) {
		return
	}
	r.openAnswerDuty(k, o.Kind, a.await, peer, o.ID, o.Precedence)
}

// handleLocalAssistanceDelivered handles the local statement that help was delivered; the request
// must have been approved.
func (r *commandRun) handleLocalAssistanceDelivered(st *hotline.Statement, k *Case) (stateUpdateFunc, error) {
	h := &st.Header
	for _, p := range h.To {
		if r.s.isPartyVisible(p) && !k.hasGrantedAssistance(r.s.self, p, *h.Re) {
			return nil, hotline.Refuse(hotline.CodeNotOwed, "no assistance request %s of %s was approved",
				h.Re.Short(), p)
		}
	}
	return nil, nil
}

func (c *Case) hasGrantedAssistance(asked, asker hotline.Party, request hotline.ID) bool {
	back := c.retractedIDs(asked)
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return x.Kind == hotline.KindAssistanceResponse && x.From == asked && x.isAddressedTo(asker) &&
			x.Re == request && x.Disposition == hotline.Approved && !back[x.ID]
	})
}
