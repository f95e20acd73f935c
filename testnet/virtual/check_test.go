package virtual_test

import (
	"errors"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/world"
)

const (
	// promptly is the maximum lateness of a timer, and soon the maximum delay after a new leader
	// takes over.
	promptly hotline.Time = 2000
	soon     hotline.Time = 1000
)

// checkPrompt returns an error for each clock committed later than promptly after its time, or than
// soon after a new leader began.
func checkPrompt(logs invariants.Logs, outages map[hotline.Party][]world.Outage) error {
	var errs []error
	for party, log := range logs {
		for _, e := range log {
			d, ok := e.Content.(*hotline.Due)
			if !ok || e.Entry.Time-d.Due <= promptly {
				continue
			}
			if !slices.ContainsFunc(outages[party], func(o world.Outage) bool {
				return o.To > 0 && d.Due >= o.From-promptly && d.Due <= o.To && e.Entry.Time <= o.To+soon
			}) {
				errs = append(errs, fmt.Errorf("entry %d of %s: the clock of the duty to %s %s, due at %d, was committed %d ms late, and no leader was missing",
					e.Index, party, d.Duty, d.Subject.Short(), d.Due, e.Entry.Time-d.Due))
			}
		}
	}
	return errors.Join(errs...)
}

// checkPages returns an error if an officer was woken about a duty that was done already. A
// watching desk receives both events in the order of its node's log; the leader's log output may be
// slightly behind.
func checkPages(list []world.Heard) error {
	type place struct {
		world.Matter
		party hotline.Party
		node  string
	}
	ended, told := map[place]hotline.Time{}, map[place]bool{}
	var errs []error
	for _, x := range list {
		at, everywhere := place{x.About, x.Party, x.Node}, place{x.About, x.Party, ""}
		end, done := ended[everywhere]
		switch {
		case !x.Page:
			told[at] = true
			if !done {
				ended[everywhere] = x.At
			}
		case x.Told && told[at], !x.Told && done && x.At > end+soon:
			errs = append(errs, fmt.Errorf("%s pages at %d about the duty to %s %s (%s), which was done at %d",
				x.Node, x.At, x.About.Duty, x.About.Subject, x.About.Peer, end))
		}
	}
	return errors.Join(errs...)
}

// verdict is a late duty; its value in maps is the time at which the duty was done, or 0.
type verdict struct {
	duty    hotline.Duty
	subject hotline.ID
	peer    hotline.Party
	due     hotline.Time
}

// verdicts derives the late duties of a party from the statements of its log, without the ledger's
// code.
func verdicts(party hotline.Party, log []invariants.Logged) (map[verdict]hotline.Time, error) {
	b, err := invariants.Duties(party, log)
	if err != nil {
		return nil, err
	}
	list := map[verdict]hotline.Time{}
	for _, o := range b.All {
		if done := o.Closed; o.Class.Owned() && (done == 0 && o.Deadline <= b.End || done > 0 && o.Deadline <= done) {
			list[verdict{o.Class, o.Subject, o.Peer, o.Deadline}] = done
		}
	}
	return list, nil
}

// open holds the duties that each party's own nodes show as open and overdue.
type open map[hotline.Party]map[verdict]bool

// checkVerdicts compares three verdicts about every duty: the auditor's, the one of the party's own
// ledger, and the one derived from the statements alone.
func checkVerdicts(logs invariants.Logs, found []audit.Observation, shown open) error {
	var errs []error
	for party, log := range logs {
		own, err := verdicts(party, log)
		if err != nil {
			return err
		}
		auditor := map[verdict]hotline.Time{}
		for _, o := range found {
			if o.Class != audit.Terms {
				if o.Party == party {
					errs = append(errs, fmt.Errorf("the auditor observes %s in entry %d of %s: %s", o.Code, o.Entry, o.Party, o.Text))
				}
				continue
			}
			if d, ok := log[min(o.Entry, uint64(len(log)-1))].Content.(*hotline.Due); ok &&
				o.Party == party && d.Subject != (hotline.ID{}) {
				auditor[verdict{d.Duty, d.Subject, d.Peer, o.Due}] = o.Done
			}
		}
		for v, done := range own {
			if at, ok := auditor[v]; !ok || at != done {
				errs = append(errs, fmt.Errorf("%s: the duty to %s %s (%s), due at %d, was done at %d by the log's statements; the auditor says %d, %v",
					party, v.duty, v.subject.Short(), v.peer, v.due, done, at, ok))
			}
			if shown[party][v] != (done == 0) {
				errs = append(errs, fmt.Errorf("%s: the duty to %s %s (%s), due at %d, was done at %d, but its nodes show it as open and overdue: %v",
					party, v.duty, v.subject.Short(), v.peer, v.due, done, shown[party][v]))
			}
		}
		for v := range auditor {
			if _, ok := own[v]; !ok {
				errs = append(errs, fmt.Errorf("%s: the auditor calls the duty to %s %s (%s), due at %d, late, and the statements do not",
					party, v.duty, v.subject.Short(), v.peer, v.due))
			}
		}
		for v := range shown[party] {
			if _, ok := own[v]; !ok {
				errs = append(errs, fmt.Errorf("%s: its nodes show the duty to %s %s (%s), due at %d, as overdue, and the statements do not",
					party, v.duty, v.subject.Short(), v.peer, v.due))
			}
		}
	}
	return errors.Join(errs...)
}

// answerOf holds the signed answers of one addressee to a statement, from the sender's log.
type answerOf struct {
	received hotline.Time // by the addressee's receipt
	// time in the addressee's log, from the tender; 0: no acknowledgement came
	acknowledged hotline.Time
	escalated    bool // the addressee's group reported that no person acknowledged in time
	precedence   hotline.Precedence
}

// checkPairs compares the addressee's signatures in the sender's log with the addressee's own log:
// both must agree if an officer acknowledged in time. The sender's view is provisional. It may be
// newer or older than the addressee's signatures, but must not contradict them.
func checkPairs(logs invariants.Logs, terms hotline.Terms) error {
	var errs []error
	late := map[hotline.Party]map[verdict]hotline.Time{}
	for party, log := range logs {
		var err error
		if late[party], err = verdicts(party, log); err != nil {
			return err
		}
	}
	for party, log := range logs {
		held, err := holdings(log)
		if err != nil {
			return err
		}
		for k, a := range held {
			if a.received == 0 {
				continue
			}
			due := a.received + hotline.Time(terms.Acknowledge.At(a.precedence))
			_, isLate := late[k.at][verdict{hotline.DutyAcknowledge, k.id, party, due}]
			says := a.escalated
			if a.acknowledged > 0 {
				says = a.acknowledged >= due
			}
			if says != isLate && (says || due < log[len(log)-1].Entry.Time-day) {
				// an escalation may not have arrived yet
				errs = append(errs, fmt.Errorf("%s of %s at %s: by what the sender holds it was acknowledged late: %v; by the addressee's log: %v",
					k.id.Short(), party, k.at, says, isLate))
			}
		}
	}
	return errors.Join(errs...)
}

// addressed identifies a statement at one addressee.
type addressed struct {
	id hotline.ID
	at hotline.Party
}

// holdings returns the signed answers of every addressee in a sender's log.
func holdings(log []invariants.Logged) (map[addressed]*answerOf, error) {
	held := map[addressed]*answerOf{}
	of := func(id hotline.ID, at hotline.Party) *answerOf {
		k := addressed{id, at}
		if held[k] == nil {
			held[k] = &answerOf{}
		}
		return held[k]
	}
	sent := map[hotline.ID]*hotline.Header{}
	for _, e := range log {
		switch c := e.Content.(type) {
		case *hotline.Sent:
			st, err := hotline.Parse(c.Statement)
			if err != nil {
				return nil, err
			}
			sent[st.ID] = &st.Header
		case *hotline.Receipted:
			rc, err := hotline.ParseReceipt(c.Receipt)
			if err != nil {
				return nil, err
			}
			if h := sent[rc.Statement]; h != nil && h.Kind.Rules().OpensAck {
				a := of(rc.Statement, rc.Party)
				a.received, a.precedence = rc.Time, h.Precedence
			}
		case *hotline.Received:
			st, err := hotline.Parse(c.Statement)
			if err != nil {
				return nil, err
			}
			switch st.Header.Kind {
			case hotline.KindAcknowledgement:
				sender, err := hotline.ParseSenderEntry(c.Sender)
				if err != nil {
					return nil, err
				}
				of(*st.Header.Re, st.Header.From).acknowledged = sender.Time
			case hotline.KindEscalation:
				of(*st.Header.Re, st.Header.From).escalated = true
			}
		}
	}
	return held, nil
}
