package audit

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// trackDelivery follows statements from the tender to the acknowledgement. The sender's log
// decides, since it holds the receiver's signatures for the later times. The receiver's log counts
// only if the sender's log was not given. An act of another party counts only with a verified
// signature.
func (t *chronology) trackDelivery(it *decodedLeaf, signaturesValid bool) error {
	if _, own := it.content.(*hotline.Sent); !own && !signaturesValid {
		return nil
	}
	switch c := it.content.(type) {
	case *hotline.Sent:
		return t.openDeliveriesForSent(it, c)
	case *hotline.Received:
		return t.updateDeliveriesForReceived(it, c)
	case *hotline.Brought:
		return t.recordEnvelopeDelivery(it)
	case *hotline.Receipted:
		if r := it.preverified.proof; r != nil {
			return t.updateOpenDelivery(deliveryKey{r.Statement, r.Party},
				func(w *openDelivery) { w.Received = r.Time })
		}
	}
	return nil
}

func (t *chronology) openDeliveriesForSent(it *decodedLeaf, c *hotline.Sent) error {
	st := it.preverified.st
	if st == nil || st.Header.From != t.self {
		return nil
	}
	for _, q := range c.Sequences {
		w := newOpenDelivery(st, q.To, q.N, t.generation, it.Index)
		w.Tendered = it.entry.Time
		if err := t.addOpenDelivery(w); err != nil {
			return err
		}
	}
	if h := &st.Header; h.Kind == hotline.KindAcknowledgement {
		return t.updateOpenDelivery(deliveryKey{*h.Re, t.self},
			func(w *openDelivery) { w.acknowledge(h.Seats, it.entry.Time) })
	}
	return nil
}

func (t *chronology) updateDeliveriesForReceived(it *decodedLeaf, c *hotline.Received) error {
	f := &it.preverified
	if f.st == nil || f.sender == nil || f.proof == nil {
		return nil
	}
	h := &f.st.Header
	if !t.isExported(h.From, f.proof.Generation, f.proof.Index, t.self, export.CaseKey(f.st.InCase())) {
		w := newOpenDelivery(f.st, t.self, f.sender.Sent.SequenceFor(t.self), f.proof.Generation, f.proof.Index)
		w.Tendered, w.Received, w.Rejected = f.sender.Time, it.entry.Time, c.Code
		if err := t.addOpenDelivery(w); err != nil {
			return err
		}
		if err := t.updateOpenDelivery(deliveryKey{f.st.ID, t.self}, func(*openDelivery) {}); err != nil {
			return err
		}
	}
	switch {
	case c.Code != "" || h.Re == nil:
		return nil
	case h.Kind == hotline.KindAcknowledgement:
		return t.updateOpenDelivery(deliveryKey{*h.Re, h.From},
			func(w *openDelivery) { w.acknowledge(h.Seats, f.sender.Time) })
	case h.Kind == hotline.KindReject:
		return t.updateOpenDelivery(deliveryKey{*h.Re, h.From}, func(w *openDelivery) { w.Rejected = h.Reason })
	}
	return nil
}

// recordEnvelopeDelivery notes a statement of a party without a log, which tenders nothing.
func (t *chronology) recordEnvelopeDelivery(it *decodedLeaf) error {
	st := it.preverified.st
	if st == nil {
		return nil
	}
	w := newOpenDelivery(st, t.self, 0, 0, 0)
	w.Tendered, w.Received = st.Header.Issued, it.entry.Time
	if err := t.addOpenDelivery(w); err != nil {
		return err
	}
	if err := t.updateOpenDelivery(deliveryKey{st.ID, t.self}, func(*openDelivery) {}); err != nil ||
		st.Header.Kind != hotline.KindAcknowledgement {
		return err
	}
	return t.updateOpenDelivery(deliveryKey{*st.Header.Re, st.Header.From}, func(w *openDelivery) {
		w.acknowledge(st.Header.Seats, it.entry.Time)
	})
}

func newOpenDelivery(st *hotline.Statement, to hotline.Party,
	sequence, senderGeneration, senderIndex uint64) *openDelivery {
	h := &st.Header
	return &openDelivery{id: st.ID, kind: h.Kind, seats: h.Seats,
		Statement: Statement{ID: st.ID.String(), Kind: h.Kind.String(), Status: h.Status.String(),
			Precedence: h.Precedence.String(), From: h.From, To: to, Sequence: sequence,
			Generation: senderGeneration, TenderedAs: senderIndex, Case: export.CaseKey(st.InCase()),
			Detected: h.Detected, Disposition: h.Disposition}}
}

// acknowledge records an acknowledgement by some seats. The statement counts as acknowledged once
// its last addressed seat has done so.
func (w *openDelivery) acknowledge(by hotline.Seats, at hotline.Time) {
	if w.seats &^= by; w.seats == 0 {
		w.Acknowledged = at
	}
}

func (t *chronology) addOpenDelivery(w *openDelivery) error {
	key := deliveryKey{w.id, w.To}
	if t.open[key] != nil {
		return nil
	}
	if len(t.open) >= maxOpenRows {
		rows := t.listOpenDeliveries()
		for _, old := range rows[:len(rows)/2] {
			if err := t.spillDelivery(old); err != nil {
				return err
			}
		}
	}
	t.open[key] = w
	return nil
}

// updateOpenDelivery applies a change to a statement in progress. Once the statement is rejected
// or fully answered, it moves to the report's temporary file.
func (t *chronology) updateOpenDelivery(key deliveryKey, change func(*openDelivery)) error {
	w := t.open[key]
	if w == nil {
		return nil
	}
	change(w)
	if w.Rejected != "" || (w.Received != 0 && (w.Acknowledged != 0 || !w.kind.Rules().OpensAck)) {
		return t.spillDelivery(w)
	}
	return nil
}

// spillDelivery stops tracking a delivery and moves its row to the report's temporary file.
func (t *chronology) spillDelivery(w *openDelivery) error {
	delete(t.open, deliveryKey{w.id, w.To})
	return t.rows.Add(&w.Statement)
}

func (t *chronology) listOpenDeliveries() []*openDelivery {
	return slices.SortedFunc(maps.Values(t.open), func(a, b *openDelivery) int {
		return cmp.Or(cmp.Compare(a.Tendered, b.Tendered), cmp.Compare(a.TenderedAs, b.TenderedAs),
			cmp.Compare(a.To, b.To))
	})
}

// flush writes out everything that is still open. No entry may be processed afterwards.
func (t *chronology) flush() error {
	for _, w := range t.listOpenDeliveries() {
		if err := t.spillDelivery(w); err != nil {
			return err
		}
	}
	return errors.Join(t.ladder.spillOldestRungs(len(t.ladder.open)), t.lines.spillOldestTests(len(t.lines.open)),
		t.rows.Finish(),
		t.ladder.rungs.Finish(), t.lines.tests.Finish(), t.events.Finish())
}

// statusCache remembers the status of recent statements and due entries, because later entries
// refer to them without repeating it. It holds at most twice maxOpenRows of each.
type statusCache struct {
	statements, older map[hotline.ID]hotline.Status
	dues, earlier     map[uint64]hotline.Status
}

func (s *statusCache) add(id hotline.ID, status hotline.Status) {
	if s.statements == nil || len(s.statements) >= maxOpenRows {
		s.statements, s.older = map[hotline.ID]hotline.Status{}, s.statements
	}
	s.statements[id] = status
}

// statusOfReferencedEntry returns the status, such as ACTUAL, of the statement or duty to which a
// receipt, due or page entry refers, or 0 if it is unknown.
func (s *statusCache) statusOfReferencedEntry(it *decodedLeaf) hotline.Status {
	switch c := it.content.(type) {
	case *hotline.Receipted:
		if r := it.preverified.proof; r != nil {
			return cmp.Or(s.statements[r.Statement], s.older[r.Statement])
		}
	case *hotline.Page:
		return cmp.Or(s.dues[c.Due], s.earlier[c.Due])
	case *hotline.Due:
		status := cmp.Or(s.statements[c.Subject], s.older[c.Subject])
		if s.dues == nil || len(s.dues) >= maxOpenRows {
			s.dues, s.earlier = map[uint64]hotline.Status{}, s.dues
		}
		s.dues[it.Index] = status
		return status
	}
	return 0
}

// markReceived completes a statement from the receiver's log, if the sender's log shows no answer.
// rejected is the code of the receiver's reject, or "".
func (t *chronology) markReceived(id hotline.ID, to hotline.Party, at hotline.Time, rejected hotline.Code) {
	if w := t.open[deliveryKey{id, to}]; w != nil && w.Received == 0 {
		w.Received, w.Rejected = at, rejected
	}
}

// markAcknowledged adds an acknowledgement, found in the receiver's log, to the report's row for
// that statement.
func (t *chronology) markAcknowledged(id hotline.ID, to hotline.Party, by hotline.Seats, at hotline.Time) {
	if w := t.open[deliveryKey{id, to}]; w != nil && w.Received != 0 && w.Rejected == "" && w.Acknowledged == 0 {
		w.acknowledge(by, at)
	}
}
