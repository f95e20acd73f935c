package ledger

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// Ask is a request that the group sign a statement, since Apply cannot sign. The leader builds the
// statement and submits it, citing the requesting entry as its cause. Apply accepts only the first
// such statement (SPEC §6.8).
type Ask struct {
	Kind       hotline.Kind
	Cause      uint64 // index of the entry that made the request
	Case       *hotline.CaseID
	Re         hotline.ID // the statement to answer; zero for a line test
	To         []hotline.Party
	Peer       hotline.Party // set only for a non-delivery notice, which has no addressee
	Status     hotline.Status
	Precedence hotline.Precedence
	Due        hotline.Time
	Office     string
	// for an escalation: the seat that is late; 0: the party as a whole
	Seat     hotline.Seats `cbor:",omitempty"`
	Reason   hotline.Code
	Sequence uint64
	Source   uint64       // for an automatic alert: index of the assessment's entry
	Answered uint64       // 1 + index of the statement that answered the ask
	Until    hotline.Time // when an answered or superseded ask is forgotten; 0 while it is open
}

type askKey struct {
	cause uint64
	kind  hotline.Kind
}

func compareSigningRequests(a, b *Ask) int {
	return cmp.Or(cmp.Compare(a.Cause, b.Cause), cmp.Compare(a.Kind, b.Kind))
}

// requestGroupStatement requests that the group sign a statement.
func (r *commandRun) requestGroupStatement(a *Ask) {
	if a.Kind == hotline.KindLineTest || a.Kind == hotline.KindWatchTest {
		r.closeSupersededTestAsk(a)
	}
	r.s.addSigningRequest(a)
	now := a.clone()
	now.To = r.s.signingRequestAddressees(a, r.t)
	r.addEffect(Effect{Type: Compose, Kind: a.Kind, ID: a.Re, Index: a.Cause, Case: a.Case, Time: r.t,
		Precedence: a.Precedence, Status: a.Status, Ask: now})
}

// clone returns a copy that the caller may keep after it has released the state.
func (a *Ask) clone() *Ask {
	c := *a
	return &c
}

// closeSupersededTestAsk closes the request to sign the previous test when the next one is due. A
// leader may be about to submit the old test, so the request is remembered for a while, like an
// answered one.
func (r *commandRun) closeSupersededTestAsk(next *Ask) {
	s := r.s
	for key, a := range s.openAsks {
		if a.Kind == next.Kind && a.To[0] == next.To[0] {
			s.closeSigningRequest(a)
			a.Until = r.t + window
			s.closedAsks = append(s.closedAsks, key)
		}
	}
}

// addSigningRequest and closeSigningRequest are the only functions that change the set of open
// requests for a group statement.
func (s *State) addSigningRequest(a *Ask) {
	key := askKey{a.Cause, a.Kind}
	s.asks[key] = a
	if a.Until == 0 && s.openAsks[key] == nil {
		s.openAsks[key] = a
		if a.isRejectOrLineReply() {
			s.openAnswers[a.To[0]]++
		}
	}
}

func (s *State) closeSigningRequest(a *Ask) {
	key := askKey{a.Cause, a.Kind}
	if s.openAsks[key] == nil {
		return
	}
	delete(s.openAsks, key)
	if a.isRejectOrLineReply() {
		s.openAnswers[a.To[0]]--
	}
}

// dropSigningRequests forgets the open requests for a group statement that match the predicate.
func (s *State) dropSigningRequests(matches func(*Ask) bool) {
	for key, a := range s.openAsks {
		if matches(a) {
			s.closeSigningRequest(a)
			delete(s.asks, key)
		}
	}
}

// dropSigningRequestsAbout forgets the open requests for a group statement of a kind that refer to
// the given statement.
func (s *State) dropSigningRequestsAbout(kind hotline.Kind, re hotline.ID) {
	s.dropSigningRequests(func(a *Ask) bool { return a.Kind == kind && a.Re == re })
}

// isRejectOrLineReply reports whether the ask is a direct response to a peer's statement. The peer
// controls how many of these there are, so they have their own limit.
func (a *Ask) isRejectOrLineReply() bool {
	return a.Kind == hotline.KindReject || a.Kind == hotline.KindLineReply
}

// limitPendingAutomaticAnswers applies backpressure to a sender that gives no receipts: it refuses
// a statement that needs an automatic answer while too many answers to that sender are pending.
// Nothing is logged, and a replay skips this check (SPEC §6.8).
func (r *commandRun) limitPendingAutomaticAnswers(h *hotline.Header, rejectReason error) error {
	if r.replays || !h.Kind.Rules().Rejects || rejectReason == nil && h.Kind != hotline.KindLineTest {
		return nil
	}
	if n := r.s.openAnswers[h.From]; n >= hotline.MaxGroupAnswers {
		return hotline.Refuse(hotline.CodeBusy, "%d answers wait for room in the outbox of %s", n, h.From)
	}
	return nil
}

// Asks returns copies of the asks that the leader should sign at t, ordered by cause. Each peer
// gets as many as its outbox has room for, oldest first; the rest stay open. A new leader resumes
// from this list.
func (s *State) Asks(t hotline.Time) []*Ask {
	room := map[outboxLimitKey]int{}
	var now []*Ask
	for _, a := range slices.SortedFunc(maps.Values(s.openAsks), compareSigningRequests) {
		if c := s.askWithCurrentAddressees(a, t); c != nil && s.reserveOutboxSlots(room, c) {
			now = append(now, c)
		}
	}
	return now
}

// Ask returns the open ask with this cause and kind at t. It returns nil if the ask was answered,
// is no longer owed, or does not fit in the outbox now.
func (s *State) Ask(cause uint64, kind hotline.Kind, t hotline.Time) *Ask {
	a := s.openAsks[askKey{cause, kind}]
	if a != nil {
		a = s.askWithCurrentAddressees(a, t)
	}
	if a == nil || !s.reserveOutboxSlots(map[outboxLimitKey]int{}, a) {
		return nil
	}
	return a
}

// askWithCurrentAddressees returns a copy of an ask with its addressees at t. It returns nil if no
// addressee is left, or if Apply would refuse the statement because this party or an addressee has
// left or become an observer (SPEC §6.8).
func (s *State) askWithCurrentAddressees(a *Ask, t hotline.Time) *Ask {
	now := a.clone()
	now.To = s.signingRequestAddressees(a, t)
	gone := len(s.filterParticipatingParties(now.To, t)) < len(now.To)
	if s.Convention(t).Observes(s.self) || gone || len(a.To) > 0 && len(now.To) == 0 {
		return nil
	}
	return now
}

// outboxLimitKey identifies a limit on one peer's outbox: either the limit on all statements, or
// the one on the group's automatic answers.
type outboxLimitKey struct {
	peer    hotline.Party
	limit   int
	answers bool
}

// reserveOutboxSlots takes the outbox slots for a statement from freeSlots, and reports whether
// there were enough.
func (s *State) reserveOutboxSlots(freeSlots map[outboxLimitKey]int, toSign *Ask) bool {
	if toSign.Kind == hotline.KindAutomaticAlert {
		return true
	}
	for _, p := range toSign.To {
		keys := []outboxLimitKey{{p, outboxLimit(toSign.Precedence), false}}
		if isGroupResponseKind(toSign.Kind) {
			keys = append(keys, outboxLimitKey{p, hotline.AnswerPlaces, true})
		}
		for _, key := range keys {
			if _, ok := freeSlots[key]; !ok {
				freeSlots[key] = s.countFreeOutboxSlots(key)
			}
			if freeSlots[key] <= 0 {
				return false
			}
		}
		for _, key := range keys {
			freeSlots[key]--
		}
	}
	return true
}

func (s *State) countFreeOutboxSlots(key outboxLimitKey) int {
	pair := s.pairs[key.peer]
	switch {
	case pair == nil:
		return key.limit
	case key.answers:
		return pair.outboxRoomForAnswers()
	}
	return pair.outboxSlotsLeft(key.limit)
}

// signingRequestAddressees returns the addressees at t of a statement that the group must sign. An
// automatic alert is meant for every party not yet alerted, but goes only to those that take part
// at t: a party that has left does not block it, and one that came back gets it (CORE §4.8,
// SPEC §6.8).
func (s *State) signingRequestAddressees(a *Ask, t hotline.Time) []hotline.Party {
	if a.Kind == hotline.KindAutomaticAlert {
		return s.filterParticipatingParties(a.To, t)
	}
	return a.To
}

// filterParticipatingParties filters list to the parties that take part at t. It returns none if
// this party itself does not (SPEC §6.3 rule 12).
func (s *State) filterParticipatingParties(list []hotline.Party, t hotline.Time) []hotline.Party {
	if !s.isParticipant(s.self, t) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(list), func(p hotline.Party) bool { return !s.isParticipant(p, t) })
}

// requestAutomaticAlert requests an automatic alert when a case that an officer signed as
// NOTIFIABLE misses its deadline to alert. If the terms or a reservation rule out automatic alerts,
// only the missed deadline is recorded.
func (r *commandRun) requestAutomaticAlert(d *Duty, causeIndex uint64) {
	s := r.s
	k := s.caseByID(d.Case)
	c := s.Convention(r.t)
	if k == nil || !c.Terms.Automatic || c.Reserves(s.self, hotline.ReserveAutomaticAlert) {
		return
	}
	n := k.findNotifiableAssessment(d.Subject)
	a := &Ask{Kind: hotline.KindAutomaticAlert, Cause: causeIndex, Case: d.Case, Re: d.Subject,
		To: slices.Clone(n.Untold), Status: d.Status, Precedence: d.Precedence,
		Due: d.Deadline, Source: n.AssessedAt}
	if len(s.signingRequestAddressees(a, r.t)) == 0 {
		s.addSigningRequest(a) // keep the request open: a party that left may rejoin while the duty lasts
		return
	}
	r.requestGroupStatement(a)
}

// handleGroupStatement checks a statement signed by our group against the Ask that requested it.
func (r *commandRun) handleGroupStatement(st *hotline.Statement) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	switch h.Kind {
	case hotline.KindService, hotline.KindPassedOn:
		return nil, nil
	case hotline.KindUnreadable:
		return r.handleLocalUnreadableNotice(st)
	}
	a := s.asks[askKey{h.Cause - 1, h.Kind}]
	switch {
	case a == nil:
		return nil, hotline.Refuse(hotline.CodeNotOwed, "entry %d asks for no %s", h.Cause-1, h.Kind)
	case a.Answered != 0:
		return nil, hotline.Refuse(hotline.CodeDuplicate, "entry %d already holds this statement", a.Answered-1)
	case !slices.Equal(s.signingRequestAddressees(a, r.t), h.To) || a.Status != h.Status || a.Precedence != h.Precedence ||
		a.Reason != h.Reason || a.Seat != h.Seats:
		return nil, hotline.Refuse(hotline.CodeHeader, "the %s differs from the one that entry %d asks for",
			h.Kind, a.Cause)
	case (a.Case == nil) != (h.Case == nil) || (a.Case != nil && *a.Case != *h.Case):
		return nil, hotline.Refuse(hotline.CodeCase, "entry %d asks for another case", a.Cause)
	case (h.Re == nil) != a.Re.IsZero() || (h.Re != nil && *h.Re != a.Re):
		return nil, hotline.Refuse(hotline.CodeReference, "entry %d asks about another statement", a.Cause)
	}
	if h.Kind == hotline.KindAutomaticAlert {
		if _, err := embeddedAssessment(st); err != nil {
			return nil, err
		}
	}
	return func(index uint64) { r.markSigningRequestDone(a, st, index) }, nil
}

func (r *commandRun) markSigningRequestDone(a *Ask, st *hotline.Statement, index uint64) {
	s := r.s
	key := askKey{a.Cause, a.Kind}
	s.closeSigningRequest(a)
	if a.Until != 0 { // a newer request superseded this one, so it is already queued for expiry
		s.closedAsks = slices.DeleteFunc(s.closedAsks, func(k askKey) bool { return k == key })
	}
	a.Answered, a.Until = index+1, r.t+window
	s.closedAsks = append(s.closedAsks, key)
	switch a.Kind {
	case hotline.KindAutomaticAlert:
		if k := s.caseByID(a.Case); k != nil {
			r.markAddresseesAlerted(k, st)
		}
	case hotline.KindLineTest:
		peer := a.To[0]
		s.pairs[peer].Asked = r.t
		c := s.Convention(r.t)
		s.openDuty(&Duty{Class: hotline.DutyLineReply, Subject: st.ID, Peer: peer, Status: a.Status,
			Precedence: a.Precedence,
			Opened:     r.t, Deadline: r.t + hotline.Time(c.Terms.LineReply)}, deadlineOnlyLadder("technician", nil))
	}
}

// handleLocalUnreadableNotice handles our notice that the body of a peer's statement cannot be
// decrypted. Only the leader can detect this, so there is no ask. The notice must refer to a
// statement that we accepted from its addressee.
func (r *commandRun) handleLocalUnreadableNotice(st *hotline.Statement) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	key := askKey{h.Cause - 1, h.Kind}
	if a := s.asks[key]; a != nil && a.Until >= r.t {
		return nil, hotline.Refuse(hotline.CodeDuplicate, "entry %d is already reported as unreadable", h.Cause-1)
	}
	if len(h.To) != 1 {
		return nil, hotline.Refuse(hotline.CodeWrongAddressee,
			"the notice of an unreadable body needs one addressee, the sender")
	}
	index, ok := uint64(0), false
	if k := s.caseByID(h.Case); k != nil {
		if e := k.findStatement(*h.Re); e != nil && e.From == h.To[0] {
			index, ok = e.Index, true
		}
	} else if pair := s.pairs[h.To[0]]; pair != nil {
		index, ok = pair.Seen.find(*h.Re, r.t)
	}
	if !ok || index != h.Cause-1 {
		return nil, hotline.Refuse(hotline.CodeReference, "entry %d holds no accepted statement of %s",
			h.Cause-1, h.To[0])
	}
	return func(at uint64) {
		// closedAsks may still hold this key from an earlier, expired notice of the same unreadable
		// body. Remove it, so that the key is queued for expiry only once.
		s.closedAsks = slices.DeleteFunc(s.closedAsks, func(k askKey) bool { return k == key })
		s.addSigningRequest(&Ask{Kind: h.Kind, Cause: h.Cause - 1, To: h.To, Answered: at + 1, Until: r.t + window})
		s.closedAsks = append(s.closedAsks, key)
	}, nil
}
