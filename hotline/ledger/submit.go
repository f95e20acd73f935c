package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// applyLocalStatement handles a local statement of an officer or of the group (SPEC §6.7). All
// checks come first, then the entry, then the consequences. Nothing can fail after the checks.
func (r *commandRun) applyLocalStatement() error {
	s := r.s
	st, err := r.c.ParseStatement()
	if err != nil {
		return err
	}
	// Also match ids that have expired but are still in memory. Refusing one would make the officer
	// sign a statement again that is already logged.
	if index, ok := s.ownRecent.find(st.ID, s.time); ok {
		r.res.Index, r.res.Existing = index, true
		return nil
	}
	if err := r.checkSubmission(st); err != nil {
		return err
	}
	then, err := r.checkLocalStatement(st)
	if err != nil {
		return err
	}
	sent := r.buildSentContent(st)
	// A statement of the group is signed outside Apply, so it counts as external input, like an
	// officer's.
	index := r.addEntry(hotline.EntrySent, s.localStatementScope(st, r.t), hotline.Outside, sent)
	r.storeEntryInResult(st.ID, index)
	s.ownRecent.add(st.ID, index, r.t, max(r.t, st.Header.Issued)+window)
	s.dropDraft(st.ID)
	s.dropHit(r.c.Key)
	r.addEffect(Effect{Type: Accepted, ID: st.ID, Kind: st.Header.Kind, Index: index, Precedence: st.Header.Precedence,
		Status: st.Header.Status, Case: st.InCase(), Time: r.t, To: st.Header.To, Re: st.Header.Re})
	r.addLocalStatement(st, index)
	r.enqueueDeliveries(st, sent, index)
	if then != nil {
		then(index)
	}
	return nil
}

var window = hotline.Time(hotline.SubmitWindow.Milliseconds())

func (r *commandRun) checkSubmission(st *hotline.Statement) error {
	s, h := r.s, &st.Header
	switch {
	case h.From != s.self:
		return hotline.Refuse(hotline.CodeWrongSender,
			"the statement is from %s, but this is the ledger of %s: submit it there", h.From, s.self)
	case h.Convention != s.convention:
		return hotline.Refuse(hotline.CodeConvention,
			"the statement belongs to another convention than this log: draft it under the convention of this log")
	case !st.Complete():
		return hotline.Refuse(hotline.CodeMissingAuthor, "%d of %d authors have signed", st.Signed, len(h.Authors))
	case h.Issued < r.t-window:
		return hotline.Refuse(hotline.CodeStale, "the statement was issued more than %s ago", hotline.SubmitWindow)
	case h.Issued > hotline.LastTime:
		// Ids are remembered for a while after the time of issue, which could overflow here.
		return hotline.Refuse(hotline.CodeStale, "the statement was issued after the year 9999")
	}
	d, c := s.Directory(s.self), s.Convention(r.t)
	if d == nil || c == nil || len(s.voters) == 0 {
		return hotline.Refuse(hotline.CodeInternal, "the ledger lacks our directory, the convention or voters so far")
	}
	if h.Directory > d.Number {
		return hotline.Refuse(hotline.CodeNeed, "directory %d is not in the ledger, the newest is %d",
			h.Directory, d.Number)
	}
	if err := s.checkConventionVersion(h.ConventionVersion, c.Version, r.t); err != nil {
		return err
	}
	if err := s.checkConventionAllows(h); err != nil {
		return err
	}
	if err := d.CheckAuthors(st, r.t); err != nil {
		return err
	}
	for _, p := range slices.Concat(h.To, h.Notify) {
		if with := s.Left(p, r.t); with != nil {
			return hotline.Refuse(hotline.CodeWrongAddressee,
				"%s has left with version %d of the convention: no statement can reach %s, and none of %s needs an acknowledgement",
				p, with.Version, p, p)
		}
		if c.Member(p) == nil || s.Directory(p) == nil {
			return hotline.Refuse(hotline.CodeWrongAddressee, "%s is no party, or has no directory here", p)
		}
	}
	return r.checkOutbox(h)
}

// checkConventionAllows refuses a kind or seat that the convention does not have, and a statement
// that the sender or an addressee may not exchange. It uses the convention version named in the
// statement, so that parties can still fulfil earlier duties during an overlap (SPEC §5.1).
func (s *State) checkConventionAllows(h *hotline.Header) error {
	if h.ConventionVersion > uint64(len(s.conventions)) {
		return nil // checkConventionVersion refuses an unknown version
	}
	c := s.conventions[h.ConventionVersion-1]
	if err := c.CheckSuite(h); err != nil {
		return err
	}
	for _, p := range slices.Concat([]hotline.Party{h.From}, h.To, h.Notify) {
		switch code := c.Excludes(p, h); code {
		case "":
		case hotline.CodeObserver:
			return hotline.Refuse(code,
				"%s only observes under version %d of the convention: an observer neither sends nor receives statements",
				p, c.Version)
		case hotline.CodeStatus:
			return hotline.Refuse(code, "%s is the secretariat: it exchanges only TEST and EXERCISE statements", p)
		default:
			return hotline.Refuse(code, "%s (%s) has no part in this %s: leave %s out", p,
				c.Member(p).Type(), h.Kind, p)
		}
	}
	return checkAdviserAdmission(&c.Convention, h)
}

// checkOutbox refuses a statement if an addressee's outbox is full; the last slots are reserved for
// FLASH. Automatic alerts are exempt: there is only one per missed deadline, and an unresponsive
// addressee must not keep the alert from the others.
func (r *commandRun) checkOutbox(h *hotline.Header) error {
	for _, p := range h.To {
		pair := r.s.pairs[p]
		if pair == nil || h.Kind == hotline.KindAutomaticAlert {
			continue
		}
		limit := outboxLimit(h.Precedence)
		switch {
		case isGroupResponseKind(h.Kind) && pair.outboxRoomForAnswers() <= 0:
			return hotline.Refuse(hotline.CodeBusy, "%d answers of the group wait for a receipt of %s",
				hotline.AnswerPlaces, p)
		case pair.outboxSlotsLeft(limit) > 0:
			continue
		}
		if n := pair.countUnreceipted(); n >= limit {
			return hotline.Refuse(hotline.CodeBusy, "%d statements wait for a receipt of %s", n, p)
		}
		return hotline.Refuse(hotline.CodeBusy, "%d statements wait for a receipt or an acknowledgement of %s",
			len(pair.Sent), p)
	}
	if len(h.To) > 1 && h.Case == nil && !h.Kind.Rules().Opens {
		return hotline.Refuse(hotline.CodeHeader,
			"a statement without a case needs exactly one addressee: send one to each")
	}
	return nil
}

// outboxLimit returns the number of statements without receipt at which a peer's outbox refuses
// another of this precedence.
func outboxLimit(p hotline.Precedence) int {
	if p == hotline.Flash {
		return hotline.MaxOutbox
	}
	return hotline.MaxOutbox - hotline.FlashReserve
}

// outboxSlotsLeft returns how many more statements fit in the outbox under limit; 0 or less means
// full.
func (p *Pair) outboxSlotsLeft(limit int) int {
	if n := len(p.Sent); n < limit {
		return limit - n
	}
	return min(limit-p.countUnreceipted(), hotline.MaxAwaiting-len(p.Sent))
}

// isGroupResponseKind reports whether the group sends this kind only in response to the addressee,
// which therefore controls how many there are (SPEC §6.8). Such statements are never acknowledged.
func isGroupResponseKind(k hotline.Kind) bool {
	return k == hotline.KindReject || k == hotline.KindLineReply || k == hotline.KindEscalation ||
		k == hotline.KindUnreadable
}

// outboxRoomForAnswers returns how many more automatic answers fit in the outbox. They have a
// separate limit so that they cannot crowd out statements that we owe the peer.
func (p *Pair) outboxRoomForAnswers() int {
	room := hotline.AnswerPlaces - len(p.Sent)
	if room > 0 {
		return room
	}
	room = hotline.AnswerPlaces
	for _, o := range p.Sent {
		if isGroupResponseKind(o.Kind) {
			room--
		}
	}
	return room
}

// countUnreceipted counts the statements still to be delivered. One that only awaits an
// acknowledgement takes no outbox slot.
func (p *Pair) countUnreceipted() (n int) {
	for _, o := range p.Sent {
		if !o.Receipted {
			n++
		}
	}
	return n
}

// buildSentContent builds the entry content for a local statement, with a sequence number for each
// addressee.
func (r *commandRun) buildSentContent(st *hotline.Statement) *hotline.Sent {
	s, h := r.s, &st.Header
	sent := &hotline.Sent{Directory: s.Directory(s.self).Number, Convention: s.Convention(r.t).Version,
		Voters: uint64(len(s.voters)), Statement: st.Raw, Marks: r.timeWarningMarks(h.Issued, r.t),
		Anchor: r.acceptAnchorIfValid()}
	for i, p := range h.To {
		n := s.getOrCreatePair(p).NextOut
		if i < len(r.loggedSequences) {
			n = s.sequenceNumberForReplay(p, n, r.loggedSequences[i].N)
		}
		sent.Sequences = append(sent.Sequences, hotline.Sequence{To: p, N: n})
	}
	return sent
}

func (r *commandRun) timeWarningMarks(issued, logged hotline.Time) (m hotline.Marks) {
	skew := hotline.Time(hotline.SkewMark.Milliseconds())
	if r.unproven {
		m |= hotline.MarkTimeUnproven
	}
	if issued < logged-skew || issued > logged+skew {
		m |= hotline.MarkSkewed
	}
	return m
}

// enqueueDeliveries puts the statement into each addressee's outbox and starts the clock for its
// receipt.
func (r *commandRun) enqueueDeliveries(st *hotline.Statement, sent *hotline.Sent, index uint64) {
	s, h, in := r.s, &st.Header, st.InCase()
	terms := &s.Convention(r.t).Terms
	for _, q := range sent.Sequences {
		if !s.isPartyVisible(q.To) {
			continue
		}
		pair := s.getOrCreatePair(q.To)
		pair.NextOut = q.N + 1
		if s.part.filtersByCase() && in == nil {
			continue // the replay of one case does not track deliveries outside it
		}
		pair.Sent[st.ID] = &Sent{ID: st.ID, Kind: h.Kind, Status: h.Status, Precedence: h.Precedence, Case: in,
			Index: index, Sequence: q.N, Time: r.t, Seats: h.Seats}
		if h.Kind.Rules().Undeliver {
			r.s.openDuty(&Duty{Class: hotline.DutyDeliver, Subject: st.ID, Peer: q.To, Case: in, Status: h.Status,
				Precedence: h.Precedence, Opened: r.t,
				Deadline: r.t + hotline.Time(terms.NonDelivery.At(h.Precedence))},
				deadlineOnlyLadder("operator", s.officersToPage(hotline.Operator)))
		}
		if k := s.caseByID(in); k != nil {
			k.setDeliveryStage(q.To, st.ID, ToldTendered)
		}
		if !s.KeepsLog(q.To) {
			continue // a party without a log gets the statement in an envelope instead
		}
		r.addEffect(Effect{Type: Deliver, Peer: q.To, ID: st.ID, Kind: h.Kind, Index: index, Sequence: q.N,
			Precedence: h.Precedence, Status: h.Status, Time: r.t, Case: in})
	}
}

// officersToPage returns the officers with a role or, if there are none, the targets of the first
// rung of the ladder for duties that we owe.
func (s *State) officersToPage(role hotline.Role) []string {
	d := s.Directory(s.self)
	if d == nil {
		return nil
	}
	names := officersWithRole(d, role, 0)
	if len(names) == 0 {
		if l := s.Ladder(); len(l.Owing) > 0 {
			return l.Owing[0].Targets
		}
	}
	return names
}

// officersWithRole returns the names of officers of a seat (0: of any) with a role and no
// revocation, at most MaxTargets.
func officersWithRole(d *hotline.SignedDirectory, role hotline.Role, seat hotline.Seats) (names []string) {
	for i := range d.Officers {
		if o := &d.Officers[i]; o.Has(role) && o.Serves(seat) && o.Revoked == 0 && len(names) < hotline.MaxTargets {
			names = append(names, o.Name)
		}
	}
	return names
}

// localStatementScope returns the scope of a local statement logged at a time.
func (s *State) localStatementScope(st *hotline.Statement, at hotline.Time) hotline.Scope {
	h := &st.Header
	parties := slices.Concat([]hotline.Party{s.self}, h.To, h.Notify, s.referencedStatementAddressees(h))
	if h.Kind == hotline.KindNonDelivery {
		if body, err := st.OpenBody(); err == nil {
			parties = append(parties, body.(*hotline.NonDelivery).To)
		}
	}
	if h.Kind == hotline.KindLateReason {
		if l := s.findOverdueDuty(h, at); l != nil && l.Peer != "" {
			parties = append(parties, l.Peer)
		}
	}
	if c := st.InCase(); c != nil {
		return hotline.CaseScope(*c, parties...)
	}
	if len(parties) == 2 {
		return hotline.PairScope(parties[0], parties[1])
	}
	return hotline.Common()
}

// addLocalStatement puts the statement into its case, and opens the case if it is new.
func (r *commandRun) addLocalStatement(st *hotline.Statement, index uint64) {
	h, in := &st.Header, st.InCase()
	k := r.s.caseByID(in)
	if k == nil && in != nil {
		k = &Case{ID: *in, Status: h.Status, Precedence: h.Precedence, Stage: Opened, Opened: r.t}
		if h.Kind == hotline.KindDetection {
			k.Stage, k.Detected = Detected, h.Detected
		}
		r.s.addCase(k)
	}
	if k != nil {
		k.addStatement(st, index, r.t)
		r.s.markCaseChanged(k, r.t)
	}
}

// addStatement remembers a statement in the case, and adds its sender and addressees to the
// parties.
func (c *Case) addStatement(st *hotline.Statement, index uint64, t hotline.Time) {
	h := &st.Header
	x := Known{ID: st.ID, Kind: h.Kind, From: h.From, To: h.To, Index: index, Time: t, Precedence: h.Precedence,
		Disposition: h.Disposition, Seats: h.Seats, Requests: h.Requests}
	if h.Re != nil {
		x.Re = *h.Re
	}
	if h.Kind == hotline.KindAlert && h.Status == hotline.Actual && len(h.Authors) == 1 {
		x.Alone = h.Authors[0]
	}
	c.Known = append(c.Known, x)
	c.addParties(h.From)
	c.addParties(h.To...)
	c.Touched = t
}

// caseForStatement returns the case of a statement at t, or an error if the author may not use that
// case.
func (s *State) caseForStatement(id *hotline.CaseID, h *hotline.Header, t hotline.Time) (*Case, error) {
	k := s.caseByID(id)
	switch {
	case k == nil || s.isCaseExpired(k, t):
		return nil, hotline.Refuse(hotline.CodeCase, "case %s is unknown here", id)
	case !slices.Contains(k.Parties, h.From):
		return nil, hotline.Refuse(hotline.CodeCase, "%s takes no part in case %s", h.From, id)
	case k.Status != h.Status:
		return nil, hotline.Refuse(hotline.CodeStatus, "the statement has status %s, but its case has status %s",
			h.Status, k.Status)
	case h.From != s.self && k.countStatementsFrom(h.From) >= hotline.MaxInCase && !s.isPeerCaseExpired(k, h.From, t):
		return nil, hotline.Refuse(hotline.CodeBusy, "case %s already has %d statements of %s: open another case",
			id, hotline.MaxInCase, h.From)
	}
	return k, nil
}

// countStatementsFrom counts a party's statements in a case. The limit is per party, so that one
// party cannot silence the others by filling the case.
func (c *Case) countStatementsFrom(p hotline.Party) (n int) {
	for i := range c.Known {
		if c.Known[i].From == p {
			n++
		}
	}
	return n
}
