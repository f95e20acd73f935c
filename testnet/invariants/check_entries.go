package invariants

import (
	"bytes"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
)

// Check runs every checker over the logs of all parties.
func (l Logs) Check() error {
	return errors.Join(l.CheckOnce(), l.CheckTimers(), l.CheckTime(), l.CheckReceipts(), l.CheckDuties())
}

// ForEachEntry calls check with every entry, log by log and in order, and joins the errors.
func ForEachEntry(l Logs, check func(party hotline.Party, e *Logged) error) error {
	var errs []error
	for party, log := range l {
		for i := range log {
			if err := check(party, &log[i]); err != nil {
				errs = append(errs, fmt.Errorf("entry %d of %s: %w", log[i].Index, party, err))
			}
		}
	}
	return errors.Join(errs...)
}

// deliveryKey identifies one delivery: sender, addressee and sequence.
type deliveryKey struct {
	from, to hotline.Party
	n        uint64
}

// CheckOnce returns an error unless each statement is in its addressee's log once. It also reports
// a sequence number that arrived twice or with another statement than in the sender's log, a number
// that the sender used twice, and a receipted statement that the addressee lacks.
func (l Logs) CheckOnce() error {
	sent, got := map[deliveryKey]hotline.ID{}, map[deliveryKey]hotline.ID{}
	counted := ForEachEntry(l, func(party hotline.Party, e *Logged) error {
		switch c := e.Content.(type) {
		case *hotline.Sent:
			for _, q := range c.Sequences {
				k := deliveryKey{party, q.To, q.N}
				if id, twice := sent[k]; twice {
					return fmt.Errorf("number %d towards %s is used up by %s", q.N, q.To, id.Short())
				}
				sent[k] = e.Statement.ID
			}
		case *hotline.Received:
			k := deliveryKey{e.Statement.Header.From, party, e.Entry.Parts.Sender.Sent.SequenceFor(party)}
			if id, twice := got[k]; twice {
				return fmt.Errorf("number %d of %s came before, with %s", k.n, k.from, id.Short())
			}
			got[k] = e.Statement.ID
		}
		return nil
	})
	return errors.Join(counted, ForEachEntry(l, func(party hotline.Party, e *Logged) error {
		var k deliveryKey
		var id hotline.ID
		switch c := e.Content.(type) {
		case *hotline.Received:
			k, id = deliveryKey{e.Statement.Header.From, party, e.Entry.Parts.Sender.Sent.SequenceFor(party)},
				e.Statement.ID
		case *hotline.Receipted:
			if r := e.Entry.Parts.Receipt; r.Of != nil {
				k, id = deliveryKey{party, r.Party, r.Of.Sequence}, c.Statement
			}
		}
		if l[k.from] != nil && l[k.to] != nil && (sent[k] != id || got[k] != id) {
			return fmt.Errorf("number %d of %s to %s is not statement %s in both logs", k.n, k.from, k.to, id.Short())
		}
		return nil
	}))
}

// CheckReceipts returns an error for each logged receipt that does not fit its signer's log: the
// named entry must exist, hold the same statement with the same tender, and have the signed time.
// The auditor checks signature and tree.
func (l Logs) CheckReceipts() error {
	type answer struct {
		party, by hotline.Party
		of        uint64 // of is the index of the receipted statement in its sender's log.
	}
	seen := map[answer]uint64{}
	return ForEachEntry(l, func(party hotline.Party, e *Logged) error {
		r, ok := e.Content.(*hotline.Receipted)
		if !ok {
			return nil
		}
		receipt := e.Entry.Parts.Receipt
		k := answer{party, receipt.Party, r.Index}
		if first, twice := seen[k]; twice {
			return fmt.Errorf("the receipt of entry %d is logged again", first)
		}
		seen[k] = e.Index
		if there, exported := l[receipt.Party]; exported {
			return checkReceipt(r, receipt, there)
		}
		return nil
	})
}

// checkReceipt returns an error unless a receipt fits the log of its signer.
func checkReceipt(r *hotline.Receipted, receipt *hotline.Receipt, log []Logged) error {
	if receipt.Index >= uint64(len(log)) {
		return fmt.Errorf("the receipt of %s names entry %d, and the log has %d: what was receipted is lost",
			receipt.Party, receipt.Index, len(log))
	}
	e := &log[receipt.Index]
	got, ok := e.Content.(*hotline.Received)
	switch {
	case !ok:
		return fmt.Errorf("entry %d of %s is no statement of a peer", receipt.Index, receipt.Party)
	case e.Statement.ID != r.Statement || e.Statement.ID != receipt.Statement:
		return fmt.Errorf("entry %d of %s is %s, not %s", receipt.Index, receipt.Party, e.Statement.ID.Short(),
			r.Statement.Short())
	case !bytes.Equal(got.Tender, r.Tender):
		return fmt.Errorf("entry %d of %s has another tender", receipt.Index, receipt.Party)
	case e.Entry.Time != receipt.Time:
		return fmt.Errorf("entry %d of %s is of %d, the receipt says %d", receipt.Index, receipt.Party,
			e.Entry.Time, receipt.Time)
	}
	return nil
}

// CheckTime returns an error for each entry with a committed time before that of the entry before
// it.
func (l Logs) CheckTime() error {
	last := map[hotline.Party]hotline.Time{}
	return ForEachEntry(l, func(party hotline.Party, e *Logged) error {
		before := last[party]
		if last[party] = e.Entry.Time; e.Entry.Time < before {
			return fmt.Errorf("the time is %d, that of the one before %d", e.Entry.Time, before)
		}
		return nil
	})
}

// CheckTimers returns an error for each timer that fired twice, or before its due time by its log's
// clock. Missing timers are found by the auditor, which replays every decision.
func (l Logs) CheckTimers() error {
	type clock struct {
		party   hotline.Party
		duty    hotline.Duty
		subject hotline.ID
		peer    hotline.Party
		// due is the due time of a line test's timer, and otherwise 0. Line tests have no subject,
		// so only this time tells them apart.
		due    hotline.Time
		number uint64
	}
	fired, overdue := map[clock]uint64{}, map[clock]uint64{}
	return ForEachEntry(l, func(party hotline.Party, e *Logged) error {
		d, ok := e.Content.(*hotline.Due)
		if !ok {
			return nil
		}
		k := clock{party, d.Duty, d.Subject, d.Peer, 0, d.Clock}
		if first, twice := fired[k]; twice {
			return fmt.Errorf("it fires the clock of entry %d again", first)
		}
		fired[k] = e.Index
		if d.Due > e.Entry.Time {
			return fmt.Errorf("it fires the clock of %d at %d: too early", d.Due, e.Entry.Time)
		}
		if k.number = 0; d.Subject.IsZero() {
			k.due = d.Due
		}
		if first, twice := overdue[k]; twice && d.Overdue {
			return fmt.Errorf("it says overdue of the same duty as entry %d", first)
		}
		if d.Overdue {
			overdue[k] = e.Index
		}
		return nil
	})
}

// addresseeCopy identifies a statement at one addressee.
type addresseeCopy struct {
	id hotline.ID
	at hotline.Party
}
