package ledger

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// applyPeerStatement handles a peer's statement (CORE §6.6, §8.2). There are three outcomes:
//   - refused: nothing is logged, because the statement is not for this party, cannot be verified
//     or needs a missing document, or because the ledger is busy;
//   - rejected: the statement is authentic and its sequence number is valid, but it breaks a rule;
//     it is logged with a code, and a signed reject is sent back;
//   - accepted.
func (r *commandRun) applyPeerStatement() error {
	s := r.s
	st, err := r.c.ParseStatement()
	if err != nil {
		return err
	}
	sender, err := r.c.ParseSender()
	if err != nil {
		return err
	}
	if s.Directory(s.self) == nil || len(s.voters) == 0 {
		return hotline.Refuse(hotline.CodeInternal, "the ledger lacks our directory or voters so far")
	}
	generation, err := s.checkSender(st, sender)
	if err != nil {
		if hotline.CodeOf(err) == hotline.CodeNeed {
			r.res.NeedDirectory, r.res.NeedConvention = s.Missing(st.Header.From, sender)
		}
		return err
	}
	from, n := st.Header.From, sender.Sent.SequenceFor(s.self)
	pair := s.getOrCreatePair(from)
	if err := pair.In.checkSequence(generation, n, s.toleratesSequenceGaps()); err != nil {
		return err
	}
	then, reject := r.checkPeerStatement(st, sender)
	if err := r.limitPendingAutomaticAnswers(&st.Header, reject); err != nil {
		return err
	}
	marks := sender.Sent.Marks | r.timeWarningMarks(st.Header.Issued, sender.Time)
	if reject == nil && hasRevokedAuthor(st, s.Directory(from)) {
		marks |= hotline.MarkRevokedSince
	}
	code := hotline.CodeOf(reject)
	index := r.addEntry(hotline.EntryReceived, hotline.ReceivedScope(s.self, st), hotline.Outside, &hotline.Received{
		Statement: st.Raw, Sender: r.c.Sender, Tender: r.c.Tender, Code: code, Marks: marks,
		Voters: uint64(len(s.voters))})
	r.storeEntryInResult(st.ID, index)
	pair.In.markUsed(generation, n)
	if t, err := r.c.ParseTender(); err == nil {
		// a malformed tender is skipped here; Verify refuses it
		pair.Head.advanceIfNewer(&t.Claims, index)
	}
	if reject != nil {
		r.requestRejectStatement(st, n, index, code, reject)
		return nil
	}
	in := st.InCase()
	if in == nil {
		pair.Seen.add(st.ID, index, r.t, r.t+window)
	}
	then(index)
	r.addEffect(Effect{Type: Received, Peer: from, ID: st.ID, Kind: st.Header.Kind, Index: index, Sequence: n,
		Precedence: st.Header.Precedence, Status: st.Header.Status, Time: r.t, Case: in, To: st.Header.To,
		Re: st.Header.Re})
	return nil
}

// checkSender checks the conditions under which a peer's statement may use up its sequence number.
// It returns the generation of the sender's log.
func (s *State) checkSender(st *hotline.Statement, sender *hotline.SenderEntry) (generation uint64, err error) {
	h := &st.Header
	if err := s.checkAddressedToUs(st); err != nil {
		return 0, err
	}
	if sender.Sent.Convention > uint64(len(s.conventions)) {
		return 0, hotline.Refuse(hotline.CodeNeed, "version %d of the convention is unknown here",
			sender.Sent.Convention)
	}
	d := s.DirectoryNumber(h.From, sender.Sent.Directory)
	if d == nil {
		return 0, hotline.Refuse(hotline.CodeNeed, "directory %d of %s is unknown here", sender.Sent.Directory, h.From)
	}
	if err := s.checkConventionAllows(h); err != nil {
		return 0, err
	}
	if sender.Sent.SequenceFor(s.self) == 0 {
		return 0, hotline.Refuse(hotline.CodeTender, "the sender's entry has no sequence for %s", s.self)
	}
	return d.Generation, nil
}

// checkAddressedToUs checks that a statement is fully signed, addressed to this party, and made
// under this log's convention.
func (s *State) checkAddressedToUs(st *hotline.Statement) error {
	h := &st.Header
	switch {
	case h.From == s.self:
		return hotline.Refuse(hotline.CodeWrongSender, "the statement claims to come from the party that receives it")
	case h.Convention != s.convention:
		return hotline.Refuse(hotline.CodeConvention,
			"the statement belongs to another convention than this log: draft it under the convention of this log")
	case !slices.Contains(h.To, s.self):
		return hotline.Refuse(hotline.CodeWrongAddressee, "the statement is addressed to %v, not to %s", h.To, s.self)
	case !st.Complete():
		return hotline.Refuse(hotline.CodeMissingAuthor, "%d of %d authors have signed", st.Signed, len(h.Authors))
	}
	return nil
}

// Missing returns the numbers of the sender's directory and of the convention version that a
// sender's entry refers to and that we lack. Each is 0 if we have it.
func (s *State) Missing(from hotline.Party, sender *hotline.SenderEntry) (directory, convention uint64) {
	if sender.Sent.Convention > uint64(len(s.conventions)) {
		convention = uint64(len(s.conventions)) + 1
	}
	if s.DirectoryNumber(from, sender.Sent.Directory) == nil {
		directory = sender.Sent.Directory
	}
	return directory, convention
}

// toleratesSequenceGaps reports whether this log is a later generation, begun after peers had
// already used sequence numbers. Statements that an earlier generation receipted are never resent,
// so the gaps that they leave must be tolerated.
func (s *State) toleratesSequenceGaps() bool { return s.generation > 1 && s.rules >= rulesLateStart }

// maxAbove limits how many sequence numbers after a gap are remembered in a later generation of a
// log. It exceeds a full outbox, so that urgent statements can overtake all others.
const maxAbove = 2 * hotline.MaxOutbox

// checkSequence refuses a sequence number that was already used. Unless allowAnyGap is set, it also
// refuses one that is more than MaxSequenceGap above the watermark.
func (w *Window) checkSequence(generation, sequence uint64, allowAnyGap bool) error {
	switch {
	case generation < w.Generation:
		return hotline.Refuse(hotline.CodeOldNumber, "generation %d of the sender's log is closed: use the newest one",
			generation)
	case generation > w.Generation:
		if !allowAnyGap && sequence > hotline.MaxSequenceGap {
			return hotline.Refuse(hotline.CodeBusy,
				"sequence %d is too far above 0: deliver earlier statements first", sequence)
		}
		return nil
	case sequence <= w.Watermark || w.Above[sequence]:
		return hotline.Refuse(hotline.CodeDuplicate, "sequence %d is already used", sequence)
	case !allowAnyGap && sequence > w.Watermark+hotline.MaxSequenceGap:
		return hotline.Refuse(hotline.CodeBusy, "sequence %d is too far above %d: deliver earlier statements first",
			sequence, w.Watermark)
	}
	return nil
}

func (w *Window) markUsed(generation, sequence uint64) {
	if generation > w.Generation {
		w.Generation, w.Watermark, w.Above = generation, 0, map[uint64]bool{}
	}
	w.Above[sequence] = true
	if len(w.Above) > maxAbove { // stop waiting for the lowest missing numbers
		w.Watermark = slices.Min(slices.Collect(maps.Keys(w.Above))) - 1
	}
	for w.Above[w.Watermark+1] {
		delete(w.Above, w.Watermark+1)
		w.Watermark++
	}
}

// checkPeerStatement decides whether to accept a verified statement. Convention version and keys
// are judged as of the sender's entry, by its time and the documents in force there, so a later
// change cannot invalidate a statement in flight (CORE §3.5).
func (r *commandRun) checkPeerStatement(st *hotline.Statement, sender *hotline.SenderEntry) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	d := s.DirectoryNumber(h.From, sender.Sent.Directory)
	if h.Directory > d.Number {
		return nil, hotline.Refuse(hotline.CodeHeader,
			"the statement was drafted under directory %d but logged under the older directory %d",
			h.Directory, d.Number)
	}
	if err := s.checkConventionVersion(h.ConventionVersion, sender.Sent.Convention, sender.Time); err != nil {
		return nil, err
	}
	if err := d.CheckAuthors(st, sender.Time); err != nil {
		return nil, err
	}
	if h.Kind == hotline.KindAlert && h.Status == hotline.Actual && len(h.Authors) == 1 &&
		!s.conventions[sender.Sent.Convention-1].Terms.OneOfficer {
		return nil, hotline.Refuse(hotline.CodeMissingAuthor, "an ACTUAL alert needs two officers by the terms")
	}
	if h.Case == nil && len(h.To) != 1 && !h.Kind.Rules().Opens {
		return nil, hotline.Refuse(hotline.CodeHeader,
			"a statement without a case needs exactly one addressee: send one to each")
	}
	if r.isDuplicatePeerStatement(st) {
		return nil, hotline.Refuse(hotline.CodeDuplicate, "statement %s is already accepted under another sequence",
			st.ID.Short())
	}
	k, err := s.caseOfPeerStatement(st, r.t)
	if err != nil {
		return nil, err
	}
	if err := s.checkUnacknowledgedLimit(h); err != nil {
		return nil, err
	}
	lapsed := k != nil && s.isPeerCaseExpired(k, h.From, r.t)
	var known []Known
	if lapsed {
		known, k.Known = k.Known, withoutPeerStatements(k.Known, s.self, h.From)
	}
	then, err := r.dispatchPeerStatement(st, k, d)
	if err != nil {
		if lapsed {
			k.Known = known // a rejected statement changes nothing in the case
		}
		return nil, err
	}
	return func(index uint64) {
		if lapsed {
			s.dropTimedOutDuties(k, h.From)
		}
		if st.InCase() != nil {
			r.addPeerStatement(st, k, index)
		}
		if h.Kind.Rules().OpensAck {
			r.openAcknowledgeDuties(st)
		}
		if then != nil {
			then(index)
		}
		if k := s.caseByID(st.InCase()); k != nil {
			s.markCaseChanged(k, r.t)
		}
	}, nil
}

// isDuplicatePeerStatement reports whether a peer's statement was accepted before. This catches a
// duplicate sent under a new sequence number (CORE §6.6).
func (r *commandRun) isDuplicatePeerStatement(st *hotline.Statement) bool {
	s, from := r.s, st.Header.From
	if in := st.InCase(); in != nil {
		k := s.caseByID(in)
		return k != nil && !s.isCaseExpired(k, r.t) && !s.isPeerCaseExpired(k, from, r.t) &&
			k.findStatement(st.ID) != nil
	}
	// Go by the time of the statement's entry, not by what is still in memory, so that a projection
	// without the earlier entry reaches the same result.
	pair := s.getOrCreatePair(from)
	_, seen := pair.Seen.find(st.ID, r.t)
	return seen || findDuty(pair.Duties, hotline.DutyAcknowledge, st.ID, from) != nil
}

// caseOfPeerStatement returns the case of a peer's statement, or nil if the statement has none or
// opens one here. Only the case's opener, or a party that admits us as an adviser, may introduce a
// case that we do not know.
func (s *State) caseOfPeerStatement(st *hotline.Statement, t hotline.Time) (*Case, error) {
	h := &st.Header
	in := st.InCase()
	if in == nil {
		return nil, nil
	}
	k, admits := s.caseByID(in), s.admitsUsAsAdviser(h)
	if (in.Party == h.From || admits) && (k == nil || s.isCaseExpired(k, t)) {
		if s.hasReachedLimit(len(s.cases), hotline.MaxOpenCases) ||
			s.hasReachedLimit(s.openCases[in.Party], hotline.MaxCasesOfOne) {
			return nil, hotline.Refuse(hotline.CodeBusy, "%d cases are open here, %d of them by %s",
				len(s.cases), s.openCases[in.Party], in.Party)
		}
		return nil, nil
	}
	if admits && k.Status == h.Status && !slices.Contains(k.Parties, h.From) {
		return k, nil
	}
	return s.caseForStatement(in, h, t)
}

// hasReachedLimit reports whether count has reached a limit. A projection cannot count hidden
// items, so it goes by the replayed entry instead.
func (s *State) hasReachedLimit(count, limit int) bool {
	if s.part != nil {
		return s.atBound
	}
	return count >= limit
}

// checkUnacknowledgedLimit refuses a statement if too many from the same sender are waiting for an
// acknowledgement, so that one party's flood cannot crowd out the others.
func (s *State) checkUnacknowledgedLimit(h *hotline.Header) error {
	bound := hotline.MaxUnanswered
	if h.Precedence != hotline.Flash {
		bound -= hotline.FlashReserve
	}
	if n := s.unacknowledged[h.From]; h.Kind.Rules().OpensAck && s.hasReachedLimit(n, bound) {
		return hotline.Refuse(hotline.CodeBusy, "%d statements of %s wait for an acknowledgement", n, h.From)
	}
	return nil
}

// addCase and dropCases are the only functions that change the set of cases. A dropped case takes
// its open duties, pages and asks with it, so that it wakes no officer.
func (s *State) addCase(k *Case) {
	key := k.ID.Key()
	s.dropCases(key) // drop an expired case that has the same id
	s.openCases[k.ID.Party]++
	s.cases[key] = k
}

// dropCases forgets several cases with a single pass over the asks, because one command may expire
// all the cases of a busy day.
func (s *State) dropCases(keys ...string) {
	var over map[hotline.CaseID]bool
	for _, key := range keys {
		k := s.cases[key]
		if k == nil {
			continue
		}
		if over == nil {
			over = map[hotline.CaseID]bool{}
		}
		over[k.ID] = true
		s.openCases[k.ID.Party]--
		for _, d := range k.Duties {
			d.done = true
			s.stopPaging(d)
		}
		delete(s.cases, key)
	}
	if len(over) > 0 && s.part == nil { // a partial replay cannot be sure that the case expired
		s.dropSigningRequests(func(a *Ask) bool { return a.Case != nil && over[*a.Case] })
	}
}

// addPeerStatement puts an accepted statement into its case, and opens the case if it is new.
func (r *commandRun) addPeerStatement(st *hotline.Statement, k *Case, index uint64) {
	h := &st.Header
	if k == nil {
		in := st.InCase()
		k = &Case{ID: *in, Status: h.Status, Precedence: h.Precedence, Stage: Concerned, Opened: r.t}
		r.s.addCase(k)
	}
	k.addStatement(st, index, r.t)
}

// openAcknowledgeDuties opens our duty to acknowledge a statement, one for each addressed seat,
// under the current terms.
func (r *commandRun) openAcknowledgeDuties(st *hotline.Statement) {
	s, h := r.s, &st.Header
	term := hotline.Time(s.Convention(r.t).Terms.Acknowledge.At(h.Precedence))
	for _, seat := range h.Seats.Each() {
		s.openDutyWithLadder(&Duty{Class: hotline.DutyAcknowledge, Subject: st.ID, Peer: h.From, Case: st.InCase(),
			Status: h.Status, Precedence: h.Precedence, Opened: r.t, Deadline: r.t + term, Seat: seat})
	}
}

// dispatchPeerStatement dispatches a peer's statement to the handler for its kind. It returns a
// function that updates the state once the entry is logged.
func (r *commandRun) dispatchPeerStatement(st *hotline.Statement, k *Case,
	d *hotline.SignedDirectory) (stateUpdateFunc, error) {
	h := &st.Header
	switch h.Kind {
	case hotline.KindAcknowledgement:
		return r.handlePeerAcknowledgement(st, k, d)
	case hotline.KindRatification:
		return nil, checkPeerRatification(d, h, k)
	case hotline.KindAlert:
		return r.handlePeerAlert(st), nil
	case hotline.KindAutomaticAlert:
		return r.handlePeerAlert(st), r.checkAutomaticAlert(st, d)
	case hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal:
		return r.handlePeerReport(st), nil
	case hotline.KindRetract:
		return r.handlePeerRetraction(st), nil
	case hotline.KindInquiry, hotline.KindAssistanceRequest, hotline.KindConsult:
		return r.handlePeerRequest(st), nil
	case hotline.KindReply, hotline.KindAssistanceResponse:
		return r.handlePeerAnswer(st, k)
	case hotline.KindInformation:
		return nil, checkInquiryConfirmation(h, k)
	case hotline.KindDispute:
		return nil, r.checkPeerDispute(h, k)
	case hotline.KindSuspension:
		return r.handleSuspension(st, k)
	case hotline.KindEscalation, hotline.KindUnreadable:
		if !r.s.wasSentTo(h.From, *h.Re, k, r.t) {
			return nil, hotline.Refuse(hotline.CodeReference, "no statement with this id was sent to %s", h.From)
		}
	case hotline.KindLineTest:
		return func(index uint64) {
			id, pair := st.ID, r.s.pairs[h.From]
			pair.Heard = r.t
			r.markLineAlive(pair, hotline.DutyLineHeard, id)
			r.requestGroupStatement(&Ask{Kind: hotline.KindLineReply, Cause: index, Re: id, To: []hotline.Party{h.From},
				Status: h.Status, Precedence: h.Precedence, Due: r.t})
		}, nil
	case hotline.KindLineReply:
		return r.handlePeerLineReply(st)
	case hotline.KindReject:
		return r.handlePeerRejection(st)
	}
	return nil, nil
}

func (s *State) findDelivery(p hotline.Party, id hotline.ID) *Sent {
	if pair := s.pairs[p]; pair != nil {
		return pair.Sent[id]
	}
	return nil
}

func (s *State) hasAcknowledged(p hotline.Party, id hotline.ID) bool {
	o := s.findDelivery(p, id)
	return o != nil && o.Acknowledged
}

// wasSentTo reports whether we remember, at t, having sent a statement to p. It includes completed
// deliveries, because p's receipt or acknowledgement may overtake another message from p about the
// same statement.
func (s *State) wasSentTo(p hotline.Party, id hotline.ID, k *Case, t hotline.Time) bool {
	if s.findDelivery(p, id) != nil {
		return true
	}
	if k != nil {
		if x := k.findStatement(id); x != nil && x.From == s.self && x.isAddressedTo(p) {
			return true
		}
	}
	pair := s.pairs[p]
	if pair == nil {
		return false
	}
	_, ok := pair.Done.find(id, t)
	return ok
}

// removeAnsweredFromOutbox removes a local statement from the outbox once it is fully answered. If
// it has no case, its id is remembered for a while, for late references.
func (r *commandRun) removeAnsweredFromOutbox(p hotline.Party, o *Sent) {
	pair := r.s.pairs[p]
	delete(pair.Sent, o.ID)
	if o.Case == nil {
		pair.Done.add(o.ID, o.Index, r.t, r.t+window)
	}
}

// checkAutomaticAlert checks that an automatic alert contains an operator's assessment that names
// this party.
func (r *commandRun) checkAutomaticAlert(st *hotline.Statement, d *hotline.SignedDirectory) error {
	inner, err := embeddedAssessment(st)
	if err != nil {
		return err
	}
	if !slices.Contains(inner.Header.Notify, r.s.self) {
		return hotline.Refuse(hotline.CodeWrongAddressee, "the embedded assessment does not name %s", r.s.self)
	}
	// The author was an operator when the assessment was logged. A newer directory without that
	// operator must not stop the alert.
	if !slices.ContainsFunc(r.s.directories[d.Party], func(x *hotline.SignedDirectory) bool {
		o := x.Officer(inner.Header.Authors[0])
		return x.Number <= d.Number && o != nil && o.Has(hotline.Operator)
	}) {
		return hotline.Refuse(hotline.CodeRole,
			"no operator in a directory up to number %d signed the embedded assessment", d.Number)
	}
	return nil
}

// handlePeerAcknowledgement handles a peer's acknowledgement of a local statement. It may arrive
// before the receipt, which then opens no duty.
func (r *commandRun) handlePeerAcknowledgement(st *hotline.Statement, k *Case,
	d *hotline.SignedDirectory) (stateUpdateFunc, error) {
	s, h := r.s, &st.Header
	o := s.findDelivery(h.From, *h.Re)
	switch {
	case o == nil || !o.Kind.Rules().OpensAck || o.Acknowledged:
		return nil, hotline.Refuse(hotline.CodeNotOwed, "no statement with id %s waits for an acknowledgement of %s",
			h.Re.Short(), h.From)
	case (o.Seats == 0) != (h.Seats == 0) || h.Seats&^(o.Seats&^o.AckedBy) != 0:
		return nil, hotline.Refuse(hotline.CodeNotOwed, "statement %s waits for no acknowledgement of %s in %s",
			h.Re.Short(), h.Seats.InWords(), h.From)
	case o.Status != h.Status:
		return nil, hotline.Refuse(hotline.CodeStatus, "a statement of status %s cannot acknowledge one of status %s",
			h.Status, o.Status)
	case (o.Case == nil) != (h.Case == nil) || (o.Case != nil && *o.Case != *h.Case):
		return nil, hotline.Refuse(hotline.CodeCase, "the acknowledged statement belongs to another case")
	}
	return func(uint64) {
		o.AckedBy |= h.Seats
		o.Acknowledged = o.AckedBy == o.Seats
		if o.Status == hotline.Test {
			s.pairs[h.From].There.recordTestAcknowledgement(d, st, r.t)
		}
		if k != nil && o.Acknowledged {
			k.setDeliveryStage(h.From, *h.Re, ToldAcknowledged)
		}
		for _, d := range findDutiesForSeats(s.Duties(h.Case, h.From), hotline.DutyAwait, *h.Re, h.From, h.Seats) {
			r.dischargeDuty(d)
		}
		if !o.Receipted && !s.KeepsLog(h.From) {
			// The acknowledgement also ends the delivery, because a party without a log sends no
			// receipt.
			r.findAndDischargeDuty(hotline.DutyDeliver, s.Duties(h.Case, h.From), *h.Re, h.From)
			r.markDelivered(o, h.From, ToldReceived, hotline.Routine)
			return
		}
		if o.Receipted && o.Acknowledged {
			r.removeAnsweredFromOutbox(h.From, o)
		}
	}, nil
}

// handlePeerRejection handles a peer's reject: the peer verified a local statement but does not
// accept it. Its delivery ends.
func (r *commandRun) handlePeerRejection(st *hotline.Statement) (stateUpdateFunc, error) {
	o, err := r.s.findRejectedDelivery(st)
	if err != nil {
		return nil, err
	}
	return func(uint64) { r.endRejectedDelivery(&st.Header, o) }, nil
}

// findRejectedDelivery returns the delivery that a peer's reject refers to. The sequence number
// must match, so that a reject of another copy cannot end a delivery in progress.
func (s *State) findRejectedDelivery(reject *hotline.Statement) (*Sent, error) {
	h := &reject.Header
	o := s.findDelivery(h.From, *h.Re)
	if o == nil || o.Receipted {
		return nil, hotline.Refuse(hotline.CodeReference, "no statement with this id waits for a receipt of %s", h.From)
	}
	if o.Status != h.Status {
		return nil, hotline.Refuse(hotline.CodeStatus, "a reject of status %s cannot end a statement of status %s",
			h.Status, o.Status)
	}
	body, err := reject.OpenBody()
	if err != nil {
		return nil, err
	}
	if n := body.(*hotline.Reject).Sequence; n != o.Sequence {
		return nil, hotline.Refuse(hotline.CodeReference,
			"the statement waits for a receipt of %s under sequence %d, not %d", h.From, o.Sequence, n)
	}
	return o, nil
}

// endRejectedDelivery ends the delivery of a local statement that a peer rejected.
func (r *commandRun) endRejectedDelivery(reject *hotline.Header, delivery *Sent) {
	s := r.s
	delete(s.pairs[reject.From].Sent, *reject.Re)
	r.findAndDischargeDuty(hotline.DutyDeliver, s.Duties(delivery.Case, reject.From), *reject.Re, reject.From)
	if k := s.caseByID(delivery.Case); k != nil {
		k.setDeliveryStage(reject.From, *reject.Re, ToldRejected)
		// Even a reject that names no case can settle the case of the rejected statement, so
		// reschedule its expiry.
		s.markCaseChanged(k, r.t)
	}
	r.addEffect(Effect{Type: Settled, Peer: reject.From, ID: *reject.Re, Kind: delivery.Kind,
		Sequence: delivery.Sequence, Text: string(reject.Reason)})
	r.addEffect(Effect{Type: Page, Peer: reject.From, ID: *reject.Re, Precedence: delivery.Precedence,
		Status: delivery.Status, Time: r.t, Case: delivery.Case,
		Duty: hotline.DutyDeliver, Office: "operator", Targets: s.officersToPage(hotline.Operator),
		Text: "rejected: " + string(reject.Reason)})
}

// requestRejectStatement asks the group to sign a reject. A reject is never rejected.
func (r *commandRun) requestRejectStatement(st *hotline.Statement, sequence, causeIndex uint64,
	code hotline.Code, why error) {
	h := &st.Header
	r.res.Reject, r.res.Text = code, why.Error()
	if !h.Kind.Rules().Rejects {
		return
	}
	var c *hotline.CaseID
	if h.Case != nil {
		// A reject must not add a party to a case. It belongs to the case only if the sender is
		// already in it and the part between our two parties has not expired.
		if k, err := r.s.caseForStatement(h.Case, h, r.t); err == nil && !r.s.isCaseSettledWithPeer(k, h.From, r.t) {
			c = h.Case
		}
	}
	r.requestGroupStatement(&Ask{Kind: hotline.KindReject, Cause: causeIndex, Case: c, Re: st.ID,
		To: []hotline.Party{h.From}, Status: h.Status, Precedence: h.Precedence, Due: r.t, Reason: code,
		Sequence: sequence})
}

// applyPeerReceipt handles a peer's receipt of a local statement (CORE §8.3). It ends the delivery
// and starts waiting for an acknowledgement.
func (r *commandRun) applyPeerReceipt() error {
	s := r.s
	rc, err := r.c.parseReceipt()
	if err != nil {
		return err
	}
	o := s.findDelivery(rc.Party, rc.Statement)
	switch {
	case o == nil || o.Receipted:
		return hotline.Refuse(hotline.CodeDuplicate, "no statement with this id waits for a receipt of %s", rc.Party)
	case rc.Of == nil || rc.Of.Party != s.self || rc.Of.Generation != s.generation || rc.Of.Index != o.Index ||
		rc.Of.Sequence != o.Sequence:
		return hotline.Refuse(hotline.CodeReceipt, "the receipt is not for entry %d, sequence %d", o.Index, o.Sequence)
	}
	index := r.addEntry(hotline.EntryReceipted, scopeWithPeer(s.self, rc.Party, o.Case), hotline.Outside,
		&hotline.Receipted{Statement: rc.Statement, Index: o.Index, Tender: r.c.Tender, Receipt: r.c.Receipt})
	s.getOrCreatePair(rc.Party).Head.advanceIfNewer(&rc.Claims, index)
	r.findAndDischargeDuty(hotline.DutyDeliver, s.Duties(o.Case, rc.Party), o.ID, rc.Party)
	newest := s.Directory(rc.Party)
	r.addEffect(Effect{Type: Settled, Peer: rc.Party, ID: o.ID, Kind: o.Kind, Sequence: o.Sequence,
		Index: o.Index, Time: rc.Time, LostLog: newest != nil && rc.Generation < newest.Generation})
	r.markDelivered(o, rc.Party, ToldReceived, o.Precedence)
	return nil
}

// scopeWithPeer returns the scope of an entry about a peer, in a case or else on the line.
func scopeWithPeer(self, peer hotline.Party, in *hotline.CaseID) hotline.Scope {
	if in != nil {
		return hotline.CaseScope(*in, self, peer)
	}
	return hotline.PairScope(self, peer)
}

// markDelivered records that our statement reached an addressee, and starts waiting for the
// acknowledgement. ackPrecedence is the precedence that determines the deadline.
func (r *commandRun) markDelivered(delivery *Sent, to hotline.Party, stage TellStage,
	ackPrecedence hotline.Precedence) {
	s := r.s
	delivery.Receipted = true
	k := s.caseByID(delivery.Case)
	if k != nil && !delivery.Acknowledged {
		k.setDeliveryStage(to, delivery.ID, stage)
	}
	if !delivery.Kind.Rules().OpensAck || delivery.Acknowledged {
		r.removeAnsweredFromOutbox(to, delivery)
	} else {
		wait := hotline.Time(s.Convention(r.t).Terms.Acknowledge.At(ackPrecedence))
		for _, seat := range (delivery.Seats &^ delivery.AckedBy).Each() {
			s.openDutyWithLadder(&Duty{Class: hotline.DutyAwait, Subject: delivery.ID, Peer: to, Case: delivery.Case,
				Status: delivery.Status, Precedence: delivery.Precedence, Opened: r.t, Deadline: r.t + wait, Seat: seat})
		}
	}
	r.startAnswerTimer(delivery, to)
	if k != nil {
		s.markCaseChanged(k, r.t)
	}
}
