package audit

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// The log of a party with its own program is not replayed, because our ledger needs our own clocks
// and rungs. This file checks instead the rules that other parties rely on (SPEC §10.9), and
// own_program_duties.go computes the deadlines.

// ownProgramLog is what those checks remember of earlier entries.
type ownProgramLog struct {
	time      hotline.Time
	sequences map[hotline.Party]uint64 // the highest to each addressee
	opened    map[hotline.ID]bool      // the party's own cases
	recorded  map[dutyID]*Verdict      // the lapses that the log records; its exports share the map
}

func (r *Report) runsOwnProgram(p hotline.Party) bool { return slices.Contains(r.ownProgram, p) }

// checkOwnProgramParties refuses a mistyped party, which would leave the intended one replayed.
func (r *Report) checkOwnProgramParties() error {
	for _, p := range r.ownProgram {
		if !(&documents{conventions: r.conventions}).isMember(p) {
			return fmt.Errorf("%w: %q is said to run its own program, but is no member of this convention: check its code",
				export.ErrUnusable, p)
		}
	}
	return nil
}

// skipReplay prepares the audit of a log that another program wrote.
func (j *logAudit) skipReplay() {
	j.own = &ownProgramLog{sequences: map[hotline.Party]uint64{}, opened: map[hotline.ID]bool{},
		recorded: map[dutyID]*Verdict{}}
	j.replayStopped, j.log.OwnProgram, j.duties.computed = true, true, true
	j.addCaveat(notReplayed, "whether %s assessed, alerted and escalated in time, unless its log records a lapse, and whether its rejections were right: "+
		"under --own-program its log was not replayed; its duties towards other parties were computed from signed times",
		j.Party)
}

// checkOwnProgramEntry reports whether an entry has valid signatures, of people who may give them.
func (j *logAudit) checkOwnProgramEntry(it *decodedLeaf) (signaturesValid bool) {
	observe := func(code Code, format string, args ...any) {
		j.addObservation(NewObservation(code, j.Party, it.Index, format, args...))
	}
	if t := it.entry.Time; t < j.own.time {
		code := DecisionDiffers
		if isMisorderedBeyondSkew(t, j.own.time) {
			code = TimeContradiction
		}
		observe(code, "bears a time %s before that of the entry before it: the time of a log never goes back",
			FormatDuration(j.own.time-t))
	}
	j.own.time = it.entry.Time
	err := j.docs.verifyEntrySignatures(j.preverifier, it)
	if sent, ok := it.content.(*hotline.Sent); ok {
		j.checkSequences(it.Index, sent)
	}
	if st := it.preverified.st; st != nil && err == nil {
		if in := st.InCase(); in != nil && *in == (hotline.CaseID{Party: j.Party, ID: st.ID}) {
			j.own.opened[st.ID] = true
		}
		err = j.checkAuthority(it, st)
	}
	if code := hotline.CodeOf(err); code == hotline.CodeRevoked || code == hotline.CodeExpired {
		observe(KeyNotInForce, "%v", err)
	} else if err != nil {
		observe(codeOfRefusal(err), "%v", err)
	}
	return err == nil
}

// checkAuthority checks that a statement with valid signatures is whole, and if it was sent, that
// it speaks for the log's party.
func (j *logAudit) checkAuthority(it *decodedLeaf, st *hotline.Statement) error {
	sent, isSent := it.content.(*hotline.Sent)
	d := j.docs.newestDirectory(j.Party)
	switch {
	case !st.Complete():
		return hotline.Refuse(hotline.CodeMissingAuthor, "%d of %d authors have signed", st.Signed, len(st.Header.Authors))
	case st.Header.Convention != j.export.Convention:
		return hotline.Refuse(hotline.CodeConvention, "the statement belongs to another convention")
	case !isSent:
		return nil
	case sent.Directory != d.Number:
		return hotline.Refuse(hotline.CodeOldNumber, "the entry names directory %d; the newest in the log is %d",
			sent.Directory, d.Number)
	}
	return d.CheckAuthors(st, it.entry.Time)
}

// checkSequences checks that the sequences to each addressee are dense, as far as the export must
// show them.
func (j *logAudit) checkSequences(index uint64, sent *hotline.Sent) {
	for _, q := range sent.Sequences {
		if !j.docs.isMember(q.To) {
			continue
		}
		last, code := j.own.sequences[q.To], DecisionDiffers
		j.own.sequences[q.To] = max(last, q.N)
		switch h := &j.export.Head; {
		case q.N <= last:
			code = SequenceReused
		case q.N == last+1 || !export.ScopeCovers(h, q.To, ""):
			continue
		case h.Kind == export.Pair:
			code = NotShown
		}
		j.addObservation(NewObservation(code, j.Party, index, "the sequence to %s is %d after %d", q.To, q.N, last))
	}
}

// isMarkedUnproven reports whether marks that p set say that no quorum of clocks backed its time.
// Without a replay nothing limits that mark, so it excuses no party with its own program.
func (r *Report) isMarkedUnproven(p hotline.Party, marks hotline.Marks) bool {
	return isTimeUnproven(marks) && !r.runsOwnProgram(p)
}

// isReceptionUnproven is the same for the marks of a receiver, which include those of the sender.
func (r *Report) isReceptionUnproven(receiver hotline.Party, marks hotline.Marks, f *preverification) bool {
	if st := cmp.Or(f.st, f.own); st != nil && r.runsOwnProgram(st.Header.From) {
		marks &^= f.sent.Marks
	}
	return r.isMarkedUnproven(receiver, marks)
}
