package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// CheckDeliverable refuses a statement of our officers that an addressee is known to reject, or
// that would use room which a more urgent one may need (SPEC §6.19). Apply never calls it, since
// logs that hold such statements must still replay. The leader does, before it proposes one.
func (s *State) CheckDeliverable(st *hotline.Statement, t hotline.Time) error {
	h := &st.Header
	if h.Kind.Rules().Class != hotline.ByOfficers || h.From != s.self || s.Submitted(st.ID) {
		return nil
	}
	if !st.Complete() {
		if err := s.checkDraftRoom(st, t); err != nil {
			return err
		}
	}
	if h.Case == nil && h.Kind.Rules().Opens {
		if n := len(s.cases); allCasesRoom.isFull(h, n, n) {
			return allCasesRoom.refuse(h, s.self, n)
		}
	}
	k := s.caseByID(h.Case)
	for _, p := range h.To {
		if !s.KeepsLog(p) {
			continue
		}
		if k != nil && k.ID.Party != s.self && h.Kind != hotline.KindAdmission && !k.isKnownTo(p) {
			return hotline.Refuse(hotline.CodeCase, "%s does not know case %s, which %s opened, and would reject "+
				"the statement: send it without the case, or open a case of our own", p, k.ID, k.ID.Party)
		}
		if err := s.checkRoomAt(p, st, k, t); err != nil {
			return err
		}
	}
	return nil
}

// isKnownTo reports whether p has written in the case, or was sent a statement of it that it has
// not rejected. If only expired statements link p to the case, we cannot tell, and assume so.
func (c *Case) isKnownTo(p hotline.Party) bool {
	rejected := map[hotline.ID]bool{}
	for _, x := range c.Told {
		if x.Party == p && x.Stage == ToldRejected {
			rejected[x.Statement] = true
		}
	}
	links := func(x Known) bool {
		return x.From == p && x.Kind != hotline.KindReject || slices.Contains(x.To, p) && !rejected[x.ID]
	}
	return slices.Contains(c.Parties, p) && (len(rejected) == 0 || slices.ContainsFunc(c.Known, links))
}

// room is a limit of the ledger, ours or a peer's, that statements of every urgency share. Its last
// slots are kept for ACTUAL statements of the higher precedences.
type room struct {
	what                   string // with a slot for the count and one for the party
	advice                 string
	flash, immediate, rest int // how many slots each urgency may find in use
}

var (
	casesRoom = room{"%d of our cases are open at %s", "write in one of them, or wait until old ones are forgotten",
		hotline.MaxCasesOfOne, hotline.MaxCasesOfOne - 128, hotline.MaxCasesOfOne - 256}
	allCasesRoom = room{"%d cases are open at %s", "wait until old ones are forgotten",
		hotline.MaxOpenCases, hotline.MaxOpenCases - 2048, hotline.MaxOpenCases - 4096}
	inCaseRoom = room{"the case has %d of our statements to %s", "open another case",
		hotline.MaxInCase, hotline.MaxInCase - 128, hotline.MaxInCase - 256}
	unansweredRoom = room{"%d statements wait for an acknowledgement of %s", "ask them to acknowledge those",
		hotline.MaxUnanswered, hotline.MaxUnanswered - hotline.FlashReserve, hotline.MaxUnanswered - hotline.FlashReserve}
	outboxRoom = room{"%d statements wait for a receipt of %s", "wait until the line works",
		hotline.MaxOutbox, hotline.MaxOutbox - hotline.FlashReserve, hotline.MaxOutbox - hotline.FlashReserve}
	draftsRoom = room{"%d drafts wait at %s", "release or withdraw some",
		hotline.MaxDrafts, hotline.MaxDrafts - 16, hotline.MaxDrafts - 32}
	draftsOfOneRoom = room{"%d drafts of this officer wait at %s", "release or withdraw some",
		hotline.MaxDraftsOfOne, hotline.MaxDraftsOfOne - 4, hotline.MaxDraftsOfOne - 8}
)

// isFull reports whether a statement finds no slot. We may know only bounds of a peer's count. An
// ACTUAL FLASH gets the benefit of that doubt; the others must leave its slots free in any event.
func (r *room) isFull(h *hotline.Header, atLeast, atMost int) bool {
	switch {
	case h.Status == hotline.Actual && h.Precedence == hotline.Flash, h.Kind == hotline.KindAcknowledgement:
		return atLeast >= r.flash
	case h.Status == hotline.Actual && h.Precedence == hotline.Immediate:
		return atMost >= r.immediate
	}
	return atMost >= r.rest
}

func (r *room) refuse(h *hotline.Header, at hotline.Party, count int) error {
	if count >= r.flash && h.Status == hotline.Actual && h.Precedence <= hotline.Immediate {
		return hotline.Refuse(hotline.CodeBusy, r.what+", so there is no room for this one: telephone, and %s",
			count, at, r.advice)
	}
	return hotline.Refuse(hotline.CodeBusy, r.what+", and the remaining room is kept for urgent statements: %s",
		count, at, r.advice)
}

// checkRoomAt checks the limits of one addressee. k is nil if the statement names no known case.
func (s *State) checkRoomAt(p hotline.Party, st *hotline.Statement, k *Case, t hotline.Time) error {
	h := &st.Header
	// The counts take time, so each is skipped while an upper bound of it leaves room.
	if in := st.InCase(); in != nil && in.Party == s.self && (k == nil || !k.wasSentTo(p)) &&
		casesRoom.isFull(h, s.openCases[s.self], s.openCases[s.self]) {
		if least, most := s.countCasesAt(p, t); casesRoom.isFull(h, least, most) {
			return casesRoom.refuse(h, p, most)
		}
	}
	if k != nil && inCaseRoom.isFull(h, len(k.Told), len(k.Told)) {
		if least, most := k.countStatementsAt(p); inCaseRoom.isFull(h, least, most) {
			return inCaseRoom.refuse(h, p, most)
		}
	}
	pair := s.pairs[p]
	if pair == nil || len(pair.Sent) < unansweredRoom.rest/len(hotline.BothSeats.Each()) {
		return nil
	}
	if n := pair.countUnreceipted(); outboxRoom.isFull(h, n, n) {
		return outboxRoom.refuse(h, p, n)
	}
	if least, most := pair.countUnacknowledged(); h.Kind.Rules().OpensAck && unansweredRoom.isFull(h, least, most) {
		return unansweredRoom.refuse(h, p, most)
	}
	return nil
}

// wasSentTo reports whether p has been sent a statement of the case that it has not rejected.
func (c *Case) wasSentTo(p hotline.Party) bool {
	return slices.ContainsFunc(c.Told, func(x Told) bool { return x.Party == p && x.Stage != ToldRejected })
}

// countStatementsAt returns bounds of the number of our statements that p holds in the case.
func (c *Case) countStatementsAt(p hotline.Party) (atLeast, atMost int) {
	for _, x := range c.Told {
		if x.Party != p || x.Stage == ToldRejected {
			continue
		}
		if atMost++; x.Stage == ToldReceived || x.Stage == ToldAcknowledged {
			atLeast++
		}
	}
	return atLeast, atMost
}

// countCasesAt returns bounds of the number of our cases that p remembers at t. It keeps a case at
// least for SettledMemory after our last statement in it.
func (s *State) countCasesAt(p hotline.Party, t hotline.Time) (atLeast, atMost int) {
	for _, k := range s.cases {
		if k.ID.Party != s.self || !k.wasSentTo(p) {
			continue
		}
		atMost++
		recent := func(x Known) bool { return x.From == s.self && x.isAddressedTo(p) && x.Time+settledMemory > t }
		if receipted, _ := k.countStatementsAt(p); receipted > 0 && slices.ContainsFunc(k.Known, recent) {
			atLeast++
		}
	}
	return atLeast, atMost
}

// countUnacknowledged returns bounds of the number of the peer's open duties to acknowledge our
// statements. Each addressed seat has its own.
func (p *Pair) countUnacknowledged() (atLeast, atMost int) {
	for _, o := range p.Sent {
		if o.Acknowledged || !o.Kind.Rules().OpensAck {
			continue
		}
		duties := len((o.Seats &^ o.AckedBy).Each())
		if atMost += duties; o.Receipted {
			atLeast += duties
		}
	}
	return atLeast, atMost
}

func (s *State) checkDraftRoom(st *hotline.Statement, t hotline.Time) error {
	h := &st.Header
	live := Working{Drafts: slices.DeleteFunc(s.Drafts(), func(d DraftItem) bool { return d.Expired(t) })}
	n := len(live.Drafts)
	switch {
	case slices.ContainsFunc(live.Drafts, func(d DraftItem) bool { return d.ID == st.ID }):
	case draftsRoom.isFull(h, n, n):
		return draftsRoom.refuse(h, s.self, n)
	case draftsOfOneRoom.isFull(h, n, n):
		if own := live.countDraftsBy(h.Authors[0]); draftsOfOneRoom.isFull(h, own, own) {
			return draftsOfOneRoom.refuse(h, s.self, own)
		}
	}
	return nil
}
