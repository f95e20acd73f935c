package invariants

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// Owed is one duty, derived from the statements of a log by SPEC §6.3. The derivation shares no
// code with the ledger, so that both cannot have the same mistake.
type Owed struct {
	Class    hotline.Duty
	Subject  hotline.ID
	Peer     hotline.Party
	Case     *hotline.CaseID
	Opened   hotline.Time
	Deadline hotline.Time
	Closed   hotline.Time // when the duty closed; 0 if it is open at the end of the log

	rungs []uint64 // when each rung is due, in thousandths of the duty's term
}

// DutyBook is an independent model of the duties in one log, against which the ledger is checked.
type DutyBook struct {
	All []*Owed      // all duties, in the order in which they were opened
	End hotline.Time // time at which the log ends

	self        hotline.Party
	open        []*Owed
	conventions []*hotline.SignedConvention
	// owing and receiving hold the rungs of the two sides of the ladder in force, in thousandths of
	// a duty's term.
	owing, receiving []uint64
	known            map[hotline.ID]*hotline.Header
	// acknowledged records which addressees have acknowledged each of our statements.
	acknowledged map[addresseeCopy]bool
	cases        map[hotline.CaseID]*caseHistory
	retracted    map[hotline.CaseID]bool // cases with a retraction
}

// caseHistory holds the statements of a case that affect duties.
type caseHistory struct {
	opened hotline.Time
	// naming holds the parties still to be alerted for each NOTIFIABLE assessment.
	naming  []*pendingAlerts
	told    []*hotline.Header // told holds the headers of the case's alerts and reports.
	answers []*hotline.Header
}

// pendingAlerts holds the parties that an assessment names and that have not been alerted yet.
type pendingAlerts struct {
	assessment hotline.ID
	untold     []hotline.Party
}

// Duties returns the duties of one log.
func Duties(party hotline.Party, log []Logged) (*DutyBook, error) {
	b := &DutyBook{self: party, known: map[hotline.ID]*hotline.Header{}, acknowledged: map[addresseeCopy]bool{},
		cases:     map[hotline.CaseID]*caseHistory{},
		retracted: map[hotline.CaseID]bool{},
		// These rungs are those of the default ladder, which applies until a party sets its own.
		owing: []uint64{500, 750, 1000, 1500}, receiving: []uint64{0, 300, 500, 1000, 2000, 3000}}
	for i := range log {
		b.End = log[i].Entry.Time
		if err := b.applyEntry(&log[i]); err != nil {
			return nil, fmt.Errorf("entry %d of %s: %w", i, party, err)
		}
	}
	return b, nil
}

func (b *DutyBook) applyEntry(e *Logged) error {
	switch c := e.Content.(type) {
	case *hotline.Document:
		return b.applyDocument(c.Raw)
	case *hotline.Sent:
		b.indexHeaderAndCase(e.Statement)
		return b.applyLocalStatement(e.Statement)
	case *hotline.Received:
		if c.Code == "" {
			b.indexHeaderAndCase(e.Statement)
			b.applyReceivedStatement(e.Statement)
		}
	case *hotline.Receipted:
		rc := e.Entry.Parts.Receipt
		b.applyPeerReceipt(b.known[rc.Statement], rc.Statement, rc.Party)
	}
	return nil
}

func (b *DutyBook) applyDocument(raw []byte) error {
	st, err := hotline.Parse(raw)
	if err != nil || st.Header.Kind != hotline.KindConvention {
		return err
	}
	var before *hotline.SignedConvention
	if n := len(b.conventions); n > 0 {
		before = b.conventions[n-1]
	}
	v, err := hotline.ParseConvention(raw, before)
	if err == nil {
		b.conventions = append(b.conventions, v)
	}
	return err
}

// terms returns the terms in force.
func (b *DutyBook) terms() *hotline.Terms {
	inForce := b.conventions[0]
	for _, v := range b.conventions {
		if v.ValidFrom <= b.End {
			inForce = v
		}
	}
	return &inForce.Terms
}

func (b *DutyBook) indexHeaderAndCase(st *hotline.Statement) {
	b.known[st.ID] = &st.Header
	if caseID := st.InCase(); caseID != nil && b.cases[*caseID] == nil {
		b.cases[*caseID] = &caseHistory{opened: b.End}
	}
}

func (b *DutyBook) openDuty(class hotline.Duty, subject hotline.ID, peer hotline.Party, caseID *hotline.CaseID,
	term int64, rungs []uint64) {
	o := &Owed{Class: class, Subject: subject, Peer: peer, Case: caseID, Opened: b.End,
		Deadline: b.End + hotline.Time(term), rungs: rungs}
	b.All, b.open = append(b.All, o), append(b.open, o)
}

// closeDuties closes every open duty for which fits returns true.
func (b *DutyBook) closeDuties(match func(*Owed) bool) {
	b.open = slices.DeleteFunc(b.open, func(o *Owed) bool {
		if match(o) {
			o.Closed = b.End
			return true
		}
		return false
	})
}

func (b *DutyBook) closeDuty(class hotline.Duty, subject hotline.ID, peer hotline.Party) {
	b.closeDuties(func(o *Owed) bool { return o.Class == class && o.Subject == subject && o.Peer == peer })
}

// awaitingRungs returns the receiving rungs at and after the deadline. Only those apply to a party
// that waits for another, since it gets no earlier reminder.
func (b *DutyBook) awaitingRungs() []uint64 {
	return slices.DeleteFunc(slices.Clone(b.receiving),
		func(permille uint64) bool { return permille < hotline.Deadline })
}

func isAlert(k hotline.Kind) bool { return k == hotline.KindAlert || k == hotline.KindAutomaticAlert }

func isReport(k hotline.Kind) bool {
	return k == hotline.KindSupplement || k == hotline.KindProgress || k == hotline.KindFinal
}

// applyLocalStatement updates the duties for a statement of this party.
func (b *DutyBook) applyLocalStatement(st *hotline.Statement) error {
	h, caseID, terms := &st.Header, st.InCase(), b.terms()
	for _, p := range h.To {
		if h.Kind.Rules().Undeliver {
			b.openDuty(hotline.DutyDeliver, st.ID, p, caseID, terms.NonDelivery.At(h.Precedence),
				[]uint64{hotline.Deadline})
		}
	}
	switch {
	case h.Kind == hotline.KindDetection:
		b.openDuty(hotline.DutyAssess, st.ID, "", caseID, terms.Assess, b.owing)
	case h.Kind == hotline.KindAssessment:
		b.applyAssessment(st, caseID)
	case isAlert(h.Kind):
		b.applyAlert(st, caseID)
	case h.Kind == hotline.KindRatification:
		b.closeDuty(hotline.DutyRatify, *h.Re, "")
	case h.Kind == hotline.KindAcknowledgement:
		b.closeDuty(hotline.DutyAcknowledge, *h.Re, h.To[0])
	case isReport(h.Kind):
		for _, p := range h.To {
			b.applyFollowUpReport(st, caseID, b.self, p)
		}
		b.cases[*caseID].told = append(b.cases[*caseID].told, h)
	case h.Kind == hotline.KindReply || h.Kind == hotline.KindAssistanceResponse:
		b.applyAnswer(st, caseID, h.To[0], 0, b.owing)
	case h.Kind == hotline.KindRetract:
		b.retracted[*caseID] = true
	case h.Kind == hotline.KindLadder:
		return b.applyLadder(st)
	}
	return nil
}

func (b *DutyBook) applyLadder(st *hotline.Statement) error {
	body, err := st.OpenBody()
	if err != nil {
		return err
	}
	b.owing, b.receiving = nil, nil
	for _, r := range body.(*hotline.Ladder).Owing {
		b.owing = append(b.owing, r.Permille)
	}
	for _, r := range body.(*hotline.Ladder).Receiving {
		b.receiving = append(b.receiving, r.Permille)
	}
	return nil
}

func (b *DutyBook) applyAssessment(st *hotline.Statement, caseID *hotline.CaseID) {
	h, k, terms := &st.Header, b.cases[*caseID], b.terms()
	b.closeDuty(hotline.DutyAssess, caseID.ID, "")
	if h.Verdict == hotline.Notifiable {
		k.naming = append(k.naming, &pendingAlerts{st.ID, slices.Clone(h.Notify)})
		term := min(terms.Alert.At(h.Precedence), terms.AlertCap-int64(b.End-k.opened))
		b.openDuty(hotline.DutyAlert, st.ID, "", caseID, term, b.owing)
	}
}

func (b *DutyBook) applyAlert(st *hotline.Statement, caseID *hotline.CaseID) {
	h, k := &st.Header, b.cases[*caseID]
	for _, n := range k.naming {
		n.untold = slices.DeleteFunc(n.untold, func(p hotline.Party) bool { return slices.Contains(h.To, p) })
		if len(n.untold) == 0 {
			b.closeDuty(hotline.DutyAlert, n.assessment, "")
		}
	}
	for _, p := range h.To {
		b.openReportDuties(st, caseID, b.self, p)
	}
	k.told = append(k.told, h)
	if h.Kind == hotline.KindAlert && h.Status == hotline.Actual && len(h.Authors) == 1 {
		b.openDuty(hotline.DutyRatify, st.ID, "", caseID, b.terms().Ratify, b.owing)
	}
}

// dutyAsSeenByUs returns a duty's class, rungs and other party as seen from this party's side. The
// waiting party's duty class is six higher than the owing party's.
func (b *DutyBook) dutyAsSeenByUs(owed hotline.Duty,
	reporter, recipient hotline.Party) (class hotline.Duty, rungsPermille []uint64, peer hotline.Party) {
	if reporter == b.self {
		return owed, b.owing, recipient
	}
	return owed + awaitOffset, b.awaitingRungs(), reporter
}

// headersSentFromTo returns the headers of one party's statements of these kinds to another.
func (k *caseHistory) headersSentFromTo(reporter, recipient hotline.Party, kinds ...hotline.Kind) []*hotline.Header {
	return slices.DeleteFunc(slices.Clone(k.told), func(h *hotline.Header) bool {
		return h.From != reporter || !slices.Contains(h.To, recipient) || !slices.Contains(kinds, h.Kind)
	})
}

// openReportDuties starts the timers for the reports that follow an alert. Running timers are not
// reset.
func (b *DutyBook) openReportDuties(st *hotline.Statement, caseID *hotline.CaseID, reporter, recipient hotline.Party) {
	k, terms := b.cases[*caseID], b.terms()
	if st.Header.Status == hotline.Test ||
		len(k.headersSentFromTo(reporter, recipient, hotline.KindFinal)) > 0 {
		return
	}
	if len(k.headersSentFromTo(reporter, recipient, hotline.KindSupplement)) == 0 {
		b.openReportDuty(hotline.DutySupplement, st, caseID, reporter, recipient, terms.Supplement)
	}
	b.openReportDuty(hotline.DutyProgress, st, caseID, reporter, recipient, terms.Progress.At(st.Header.Precedence))
	b.openReportDuty(hotline.DutyFinal, st, caseID, reporter, recipient, terms.Final)
}

func (b *DutyBook) openReportDuty(owed hotline.Duty, st *hotline.Statement, caseID *hotline.CaseID,
	reporter, recipient hotline.Party, term int64) {
	class, rungs, peer := b.dutyAsSeenByUs(owed, reporter, recipient)
	runs := func(o *Owed) bool { return o.Class == class && o.Peer == peer && o.Case != nil && *o.Case == *caseID }
	if term > 0 && !slices.ContainsFunc(b.open, runs) {
		b.openDuty(class, st.ID, peer, caseID, term, rungs)
	}
}

func (b *DutyBook) closeReportDuty(owed hotline.Duty, caseID *hotline.CaseID, reporter, recipient hotline.Party) {
	class, _, peer := b.dutyAsSeenByUs(owed, reporter, recipient)
	b.closeDuties(func(o *Owed) bool { return o.Class == class && o.Peer == peer && o.Case != nil && *o.Case == *caseID })
}

// applyFollowUpReport updates the duties for a supplement, a progress report or a final report.
func (b *DutyBook) applyFollowUpReport(st *hotline.Statement, caseID *hotline.CaseID,
	reporter, recipient hotline.Party) {
	k := b.cases[*caseID]
	switch st.Header.Kind {
	case hotline.KindFinal:
		for owed := hotline.DutySupplement; owed <= hotline.DutyFinal; owed++ {
			b.closeReportDuty(owed, caseID, reporter, recipient)
		}
		return
	case hotline.KindSupplement:
		b.closeReportDuty(hotline.DutySupplement, caseID, reporter, recipient)
	}
	alerts := k.headersSentFromTo(reporter, recipient, hotline.KindAlert, hotline.KindAutomaticAlert)
	if len(alerts) == 0 || st.Header.Status == hotline.Test ||
		len(k.headersSentFromTo(reporter, recipient, hotline.KindFinal)) > 0 {
		return
	}
	urgent := slices.MinFunc(alerts, func(a, b *hotline.Header) int { return cmp.Compare(a.Precedence, b.Precedence) })
	b.closeReportDuty(hotline.DutyProgress, caseID, reporter, recipient)
	b.openReportDuty(hotline.DutyProgress, st, caseID, reporter, recipient, b.terms().Progress.At(urgent.Precedence))
}

// dutyOpenedByRequest returns the duty that a request opens for the asked party, and its time
// limit. It returns 0 if the statement opens no duty.
func (b *DutyBook) dutyOpenedByRequest(h *hotline.Header) (hotline.Duty, int64) {
	terms := b.terms()
	switch {
	case h == nil || h.Status == hotline.Test:
	case h.Kind == hotline.KindInquiry:
		return hotline.DutyReply, terms.Reply.At(h.Precedence)
	case h.Kind == hotline.KindAssistanceRequest:
		return hotline.DutyAssist, terms.Assist.At(h.Precedence)
	case h.Kind == hotline.KindConsult:
		return hotline.DutyConsult, terms.Consult
	}
	return 0, 0
}

// applyAnswer updates the duties for an answer to a request. awaitOffsetOrZero is 0 in the
// answering party's log; in the asking party's log it is the offset that turns a duty's class into
// the class of waiting for it.
func (b *DutyBook) applyAnswer(answer *hotline.Statement, caseID *hotline.CaseID, peer hotline.Party,
	awaitOffsetOrZero hotline.Duty, rungsPermille []uint64) {
	h, k := &answer.Header, b.cases[*caseID]
	owed, term := b.dutyOpenedByRequest(b.known[*h.Re])
	concluded := slices.ContainsFunc(k.answers, func(x *hotline.Header) bool {
		return x.From == h.From && *x.Re == *h.Re && slices.Equal(x.To, h.To) && x.Disposition.Concludes()
	})
	k.answers = append(k.answers, h)
	if owed == 0 {
		return
	}
	b.closeDuties(func(o *Owed) bool {
		// The duty was opened either by the request itself or by an interim answer to the request.
		by := b.known[o.Subject]
		return o.Class == owed+awaitOffsetOrZero && o.Peer == peer &&
			(o.Subject == *h.Re || by != nil && by.Re != nil && *by.Re == *h.Re)
	})
	if !h.Disposition.Concludes() && !concluded && term > 0 {
		b.openDuty(owed+awaitOffsetOrZero, answer.ID, peer, caseID, term, rungsPermille)
	}
}

// awaitOffset is the offset from the class of an owed duty to the class of the other party's duty
// to wait for it.
const awaitOffset = hotline.DutyAwaitSupplement - hotline.DutySupplement

// applyReceivedStatement updates the duties for an accepted statement of another party.
func (b *DutyBook) applyReceivedStatement(st *hotline.Statement) {
	h, caseID := &st.Header, st.InCase()
	if h.Kind.Rules().OpensAck {
		b.openDuty(hotline.DutyAcknowledge, st.ID, h.From, caseID, b.terms().Acknowledge.At(h.Precedence), b.receiving)
	}
	switch {
	case isAlert(h.Kind):
		b.openReportDuties(st, caseID, h.From, b.self)
		b.cases[*caseID].told = append(b.cases[*caseID].told, h)
	case isReport(h.Kind):
		b.applyFollowUpReport(st, caseID, h.From, b.self)
		b.cases[*caseID].told = append(b.cases[*caseID].told, h)
	case h.Kind == hotline.KindReply || h.Kind == hotline.KindAssistanceResponse:
		b.applyAnswer(st, caseID, h.From, awaitOffset, b.awaitingRungs())
	case h.Kind == hotline.KindAcknowledgement:
		b.acknowledged[addresseeCopy{*h.Re, h.From}] = true
		b.closeDuty(hotline.DutyAwait, *h.Re, h.From)
	case h.Kind == hotline.KindReject:
		b.closeDuty(hotline.DutyDeliver, *h.Re, h.From)
	case h.Kind == hotline.KindRetract:
		b.retracted[*caseID] = true
	default:
		if owed, term := b.dutyOpenedByRequest(h); owed > 0 && term > 0 {
			b.openDuty(owed, st.ID, h.From, caseID, term, b.owing)
		}
	}
}

// applyPeerReceipt updates the duties for a peer's receipt of one of our statements.
func (b *DutyBook) applyPeerReceipt(receipted *hotline.Header, id hotline.ID, peer hotline.Party) {
	b.closeDuty(hotline.DutyDeliver, id, peer)
	if receipted == nil {
		return
	}
	caseID := receipted.Case
	if caseID == nil && receipted.Kind.Rules().Opens {
		caseID = &hotline.CaseID{Party: b.self, ID: id}
	}
	if receipted.Kind.Rules().OpensAck && !b.acknowledged[addresseeCopy{id, peer}] {
		b.openDuty(hotline.DutyAwait, id, peer, caseID, b.terms().Acknowledge.At(receipted.Precedence),
			b.awaitingRungs())
	}
	answered := caseID != nil &&
		slices.ContainsFunc(b.cases[*caseID].answers, func(x *hotline.Header) bool {
			return x.From == peer && *x.Re == id
		})
	if owed, term := b.dutyOpenedByRequest(receipted); owed > 0 && term > 0 && !answered {
		b.openDuty(owed+awaitOffset, id, peer, caseID, term, b.awaitingRungs())
	}
}
