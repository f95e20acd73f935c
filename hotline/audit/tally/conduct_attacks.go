package tally

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/casefile"
)

// countAttacks puts each attack into the section of the party that was asked, or that warned.
func (c *conductCounter) countAttacks() error {
	for a, err := range c.report.Attacks() {
		if err != nil {
			return err
		}
		continues, asked := a.Says == hotline.TrafficContinues, a.Request.Stands
		denied := a.LastSaidContinues() && a.LastClaim == casefile.ChangeContradiction
		for code, holds := range map[FindingCode]bool{
			Continues:          continues && asked,
			ContinuesUnasked:   continues && !asked,
			ContinuesWithdrawn: a.LeftContinuing(),
			EndUnconfirmed:     !continues && a.Request.Open(),
			Contradicted:       denied,
			PassedBack:         denied && a.LastPassedBack,
			DoneOnTrail:        denied && hidesTrail(c.report, &a),
			DoneSince:          asked && a.DoneSince(),
			Relapse:            a.Changes[casefile.ChangeRelapse] > 0 || a.LastClaim == casefile.ChangeRelapse,
			UnreadMessages:     !continues && a.Unread > 0 && !a.PassedOn,
		} {
			if !holds {
				continue
			}
			f := c.add(a.To, findingKey{code: code, status: a.Status.String()}, a.Speaker, a.Case)
			if (code == Continues || code == ContinuesUnasked) && a.PassedOn && a.Speaker == a.Victim {
				f.relayed++
			}
			if code == EndUnconfirmed && a.VictimUnseen {
				f.relayed++
			}
			if code == EndUnconfirmed && a.Unconfirmable {
				f.unconfirmable++
			}
			if code == EndUnconfirmed && a.UnreadSinceRequest > 0 && !a.PassedOn {
				f.endMayBeSealed = true
			}
		}
	}
	return nil
}

// hidesTrail reports whether a party has said that the trail leads on, and the exports cannot show
// whether it has asked a further state.
func hidesTrail(r *audit.Report, a *audit.Attack) bool {
	return a.LedOn != 0 && a.PassedOnTo == nil && !showsWholeTrail(r, a.To, a.LedOn)
}

// maxRunningReplies limits the replies that a conclusion can call not yet due.
const maxRunningReplies = 1 << 14

// owedReply names the duty of a party to answer an inquiry.
type owedReply struct {
	inquiry hotline.ID
	party   hotline.Party
}

// countNotYetDue counts the requests without any answer whose deadline lies after all exports. An
// old export of the asked party would call a missed one running. A request is counted apart if one
// of its parties has left by then, because it will never be due.
func (c *conductCounter) countNotYetDue() error {
	if len(c.unanswered) == 0 {
		return nil
	}
	whole, err := c.report.Selected(audit.Selection{})
	if err != nil {
		return err
	}
	_, last := whole.TimeSpan()
	for v, err := range whole.Verdicts() {
		if err != nil {
			return err
		}
		if audit.OwedDutyClass(&v) != hotline.DutyReply || v.Retracted != nil || v.Overdue {
			continue
		}
		left := leaversOf(whole, &v)
		if left == nil && (v.Outcome != audit.Running || v.Due <= last) {
			continue
		}
		key := owedReply{v.Subject, v.Party}
		for _, f := range c.unanswered[key] {
			f.addAfterLeaving(left)
			if left == nil {
				f.NotYetDue++
			}
		}
		delete(c.unanswered, key)
	}
	return nil
}
