package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// LifeStage is the progress of a case towards one addressee (SPEC §6.9).
type LifeStage uint8

// The stages of a case towards one addressee. The zero value means that the addressee has not been
// alerted.
const (
	LifeTendered     LifeStage = 1
	LifeReceived     LifeStage = 2
	LifeAcknowledged LifeStage = 3
	LifeSupplemented LifeStage = 4
	LifeFinal        LifeStage = 5
	LifeClosed       LifeStage = 6
)

func (l LifeStage) String() string {
	names := [...]string{"NOT-TOLD", "TENDERED", "RECEIVED", "ACKNOWLEDGED", "SUPPLEMENTED", "FINAL", "CLOSED"}
	if int(l) < len(names) {
		return names[l]
	}
	return "LIFE"
}

// Life is the progress of a case from one party to another: a stage and a set of flags (marks).
type Life struct {
	Stage       LifeStage
	Undelivered bool // a statement missed its deadline for a receipt and still has none
	Rejected    bool // the alert was rejected
	Inquiry     bool // a request between the two parties awaits its final answer
	Disputed    bool
	Retracted   bool // every alert was retracted
	Suspended   bool // either party has suspended this case or the whole line
}

// Marks returns the names of the marks that are set, in the order of SPEC §6.9.
func (l *Life) Marks() []string {
	var list []string
	for _, m := range []struct {
		set  bool
		name string
	}{{l.Undelivered, "UNDELIVERED"}, {l.Rejected, "REJECTED"}, {l.Inquiry, "INQUIRY-OPEN"}, {l.Disputed, "DISPUTED"},
		{l.Retracted, "RETRACTED"}, {l.Suspended, "SUSPENDED"}} {
		if m.set {
			list = append(list, m.name)
		}
	}
	return list
}

// Life returns the progress of the case between the alerting party, sender, and the alerted party,
// addressee. One of them must be our party. Only the statements in the case are considered.
func (s *State) Life(k *Case, sender, addressee hotline.Party) Life {
	l := Life{Inquiry: k.hasOpenRequest(sender, addressee) || k.hasOpenRequest(addressee, sender),
		Disputed: k.hasSentKind(addressee, sender, hotline.KindDispute) ||
			k.hasSentKind(sender, addressee, hotline.KindDispute)}
	l.Suspended = k.isSuspendedTowards(sender, addressee) || k.isSuspendedTowards(addressee, sender)
	peer := addressee
	if peer == s.self {
		peer = sender
	}
	if p := s.pairs[peer]; p != nil {
		l.Suspended = l.Suspended || p.SuspendedHere || p.SuspendedThere
	}
	for _, t := range k.Told {
		if t.Party != addressee || t.Stage != ToldUndelivered && t.Stage != ToldRejected {
			continue
		}
		if x := k.findStatement(t.Statement); x != nil {
			l.Undelivered = l.Undelivered || t.Stage == ToldUndelivered
			l.Rejected = l.Rejected || t.Stage == ToldRejected && isAlert(x.Kind)
		}
	}
	alert := k.unretractedAlert(sender, addressee)
	l.Retracted = alert == nil && slices.ContainsFunc(k.Known, func(x Known) bool {
		return isAlert(x.Kind) && x.From == sender && slices.Contains(x.To, addressee)
	})
	if alert != nil {
		l.Stage = s.caseStageForAddressee(k, alert, addressee, l.Inquiry)
	}
	return l
}

// caseStageForAddressee returns the stage after an alert. The case is closed when an officer of the
// alerted party has acknowledged the final report and no request is open.
func (s *State) caseStageForAddressee(k *Case, alert *Known, addressee hotline.Party, hasOpenRequest bool) LifeStage {
	sender := alert.From
	if final := k.newestStatement(sender, addressee, hotline.KindFinal); final != nil {
		switch x := k.newestStatement(sender, addressee, hotline.KindSupplement); {
		case x != nil && x.Index > final.Index:
			return LifeSupplemented // a later supplement opens the case again
		case !hasOpenRequest && k.isAcknowledgedBy(addressee, final.ID):
			return LifeClosed
		}
		return LifeFinal
	}
	switch {
	case k.hasSentKind(sender, addressee, hotline.KindSupplement):
		return LifeSupplemented
	case k.isAcknowledgedBy(addressee, alert.ID):
		return LifeAcknowledged
	case addressee == s.self || slices.ContainsFunc(k.Told, func(t Told) bool {
		return t.Party == addressee && t.Statement == alert.ID &&
			(t.Stage == ToldReceived || t.Stage == ToldAcknowledged)
	}):
		return LifeReceived
	}
	return LifeTendered
}

// isAcknowledgedBy reports whether p has acknowledged a statement of the case, with each addressed
// seat.
func (c *Case) isAcknowledgedBy(p hotline.Party, id hotline.ID) bool {
	acknowledged, by := false, hotline.Seats(0)
	for i := range c.Known {
		if x := &c.Known[i]; x.Kind == hotline.KindAcknowledgement && x.From == p && x.Re == id {
			acknowledged, by = true, by|x.Seats
		}
	}
	x := c.findStatement(id)
	return acknowledged && (x == nil || x.Seats&^by == 0)
}

// hasOpenRequest reports whether a request of one party to another waits for its last answer.
func (c *Case) hasOpenRequest(asker, asked hotline.Party) bool {
	back := c.retractedIDs(asker)
	return slices.ContainsFunc(c.Known, func(x Known) bool {
		return answerRules[x.Kind] != nil && x.From == asker && x.isAddressedTo(asked) && !back[x.ID] &&
			!c.hasFinalAnswer(asked, asker, &x)
	})
}

func (c *Case) isSuspendedTowards(by, towards hotline.Party) bool {
	x := c.lastSuspension(by, towards)
	return x != nil && x.Disposition == hotline.Suspended
}
