package ledger

import (
	"example.org/hotline/hotline"
)

// This file handles statements to and from parties without a log, which travel in envelopes (SPEC
// §5.5).

// KeepsLog reports whether a party has nodes and a log, according to its newest directory. It
// returns true if no directory is known.
func (s *State) KeepsLog(p hotline.Party) bool {
	d := s.Directory(p)
	return d == nil || d.KeepsLog()
}

// applyLoglessPartyStatement handles a statement from a party without a log. It has no sequence
// number or tender, so duplicates are detected by id. A refusal makes no entry, and the same
// envelope may be submitted again.
func (r *commandRun) applyLoglessPartyStatement() error {
	s := r.s
	st, err := r.c.ParseStatement()
	if err != nil {
		return err
	}
	if err := s.checkLoglessPartyStatement(st); err != nil {
		return err
	}
	h, pair := &st.Header, s.getOrCreatePair(st.Header.From)
	if index, ok := pair.Seen.find(st.ID, r.t); ok {
		r.res.Index, r.res.Existing = index, true
		return nil
	}
	switch {
	case s.Directory(s.self) == nil || len(s.voters) == 0:
		return hotline.Refuse(hotline.CodeInternal, "the ledger lacks our directory or voters so far")
	case h.Issued < r.t-settledMemory:
		return hotline.Refuse(hotline.CodeStale, "the statement was issued more than %s ago: ask %s to sign it anew",
			hotline.SettledMemory, h.From)
	case h.Issued > hotline.LastTime:
		// Ids are remembered for a while after the time of issue, which could overflow here.
		return hotline.Refuse(hotline.CodeStale, "the statement was issued after the year 9999")
	}
	judgedBy := &hotline.SenderEntry{Time: r.t,
		Sent: hotline.Sent{Directory: s.Directory(h.From).Number, Convention: s.Convention(r.t).Version}}
	then, err := r.checkPeerStatement(st, judgedBy)
	if err != nil {
		return err
	}
	b := &hotline.Brought{Statement: st.Raw, By: r.c.By, Directory: judgedBy.Sent.Directory,
		Convention: judgedBy.Sent.Convention,
		// envelopes take hours, so only a time in the future counts as skew
		Marks: r.timeWarningMarks(max(h.Issued, r.t), r.t)}
	if err := b.Validate(); err != nil {
		return err
	}
	index := r.addEntry(hotline.EntryBrought, hotline.ReceivedScope(s.self, st), hotline.Outside, b)
	r.storeEntryInResult(st.ID, index)
	pair.Seen.add(st.ID, index, r.t, max(r.t, h.Issued)+settledMemory)
	then(index)
	r.addEffect(Effect{Type: Received, Peer: h.From, ID: st.ID, Kind: h.Kind, Index: index,
		Precedence: h.Precedence, Status: h.Status, Time: r.t, Case: st.InCase(), To: h.To, Re: h.Re})
	return nil
}

// checkLoglessPartyStatement checks that a statement is complete, is for this party, and is of a
// party without a log.
func (s *State) checkLoglessPartyStatement(st *hotline.Statement) error {
	h := &st.Header
	d := s.Directory(h.From)
	if d == nil {
		return hotline.Refuse(hotline.CodeNeed, "no directory of %s is known here", h.From)
	}
	if d.KeepsLog() {
		return hotline.Refuse(hotline.CodeTender,
			"%s keeps a log, and the statement comes without its tender: ask %s to write the envelope at a node",
			h.From, h.From)
	}
	return s.checkAddressedToUs(st)
}

// recordEnvelopeSent records that a local statement was dispatched to a party without a log.
// This entry substitutes for the receipt.
func (r *commandRun) recordEnvelopeSent() error {
	s, x := r.s, r.c.Handed
	if x == nil {
		return hotline.Refuse(hotline.CodeMalformed, "the command names no statement")
	}
	if err := x.Validate(); err != nil {
		return err
	}
	o := s.findDelivery(x.To, x.Statement)
	switch {
	case s.KeepsLog(x.To):
		return hotline.Refuse(hotline.CodeWrongAddressee, "%s keeps a log: only its receipt ends a delivery", x.To)
	case o == nil || o.Receipted:
		return hotline.Refuse(hotline.CodeDuplicate, "no statement with this id waits to be handed over to %s", x.To)
	case o.Index != x.Index:
		return hotline.Refuse(hotline.CodeReference, "the statement is at entry %d, not %d", o.Index, x.Index)
	}
	r.addEntry(hotline.EntryHanded, scopeWithPeer(s.self, x.To, o.Case), hotline.Outside, x)
	r.findAndDischargeDuty(hotline.DutyDeliver, s.Duties(o.Case, x.To), o.ID, x.To)
	r.markDelivered(o, x.To, ToldHanded, hotline.Routine)
	return nil
}
