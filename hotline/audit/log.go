package audit

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/ledger"
)

// partialExportScope returns the parties and the case to which an export is limited, or nil for a
// full export.
func partialExportScope(h *export.Head) *ledger.Part {
	if h.Kind == export.Full {
		return nil
	}
	part := &ledger.Part{WithoutRota: h.WithoutRota()}
	if h.With != "" {
		part.Parties = map[hotline.Party]bool{h.Party: true, h.With: true}
	}
	if h.Kind == export.Case {
		id, _ := export.ParseCase(h.Case) // export.ParseHead has validated the case name
		part.Case = &id
	}
	return part
}

// logAudit is the state of the audit of one export. One goroutine uses it; the verifying workers
// call only rereadEntry.
type logAudit struct {
	logID
	report      *Report
	export      *export.Dir
	preverifier *preverifier
	replay      *ledger.Replay
	own         *ownProgramLog // nil unless the party runs its own program
	docs        *documents
	tree        tlog.Frontier

	leaves     *spill.Array[leafInfo]
	sequences  map[hotline.Party]*spill.Array[sentStatementRef]
	proofs     *spill.Spool[proof]
	early      *spill.Spool[earlySignature]
	chronology *chronology
	duties     *dutyTracker
	// nil unless logs are cross-checked (Options.Cross)
	sides    *spill.Sorter[exchangeSide]
	archives map[hotline.Party]*export.Archive // archives of the parties without a log
	log      Log

	cosignatures []cosignature // signatures on the cosigned checkpoint
	// hasUnknownCosigner is set if the cosigned checkpoint has a line whose key nobody has given.
	hasUnknownCosigner bool
	// for each other party, its newest entry that is proven in the cosigned part of this log
	latestProven map[hotline.Party]timedEntry
	// earlyCosignatures holds the anchors' cosignatures that are dated before the last entry they
	// cover.
	earlyCosignatures map[treeCosignature]bool
	latest            timedEntry // the shown entry with the latest proven time
	// size of the largest tree of this export that was signed without a replaced root key
	signedByEarlierKeys uint64

	observations   []Observation
	clockConflicts []Observation      // queued observations about conflicting clocks
	clockLimiter   observationLimiter // limits the number of observations about conflicting clocks
	limiter        observationLimiter
	more           map[Class]uint64
	lapses         map[dutyID]int // for each overdue duty still open, its position in observations
	// reasoned holds the indexes of the overdue entries whose observation already quotes the
	// party's signed reason.
	reasoned map[uint64]bool
	overdues overdueDuties
	// replayStopped is set once the replay has found a difference between the log and the ledger's
	// decision, and from the start for a party with its own program.
	replayStopped bool
	// a case of this party that its log uses but never opens; zero if none
	caseWithoutOpening hotline.CaseID
	countInputs        []countInput
	asked              map[hotline.ID]bool // ids of the questions whose positions are counted
	// known caches the signing keys that the ledger's state has confirmed. Each new document clears
	// it.
	known     map[author]bool
	statuses  statusCache
	concerned map[hotline.Party]bool // parties that a case export concerns
	earlier   []*logAudit            // exports of the same log that were read before
}

// author is a signing key and the party that it belongs to.
type author struct {
	party hotline.Party
	key   keys.ID
}

// dutyID identifies a duty.
type dutyID struct {
	duty    hotline.Duty
	subject hotline.ID
	peer    hotline.Party
	seat    hotline.Seats // the seat that owes the duty or is awaited, or 0 for the whole party
}

func newLogAudit(x *export.Dir, r *Report, rows *dutyRows, isExported entryExportedFunc) *logAudit {
	h, tmp := &x.Head, r.streams.Dir
	j := &logAudit{
		logID: logID{h.Party, h.Generation}, report: r, export: x,
		replay:    ledger.NewReplay(partialExportScope(h)),
		docs:      newDocuments(h.Party),
		leaves:    newLeafInfoArray(tmp),
		sequences: map[hotline.Party]*spill.Array[sentStatementRef]{},
		proofs:    spill.NewSpool[proof](tmp, "proofs"),
		early:     spill.NewSpool[earlySignature](tmp, "early"),
		duties:    &dutyTracker{head: h, rows: rows, open: map[dutyID]*Verdict{}, receipts: map[dutyID]signedReceipt{}},
		log: Log{Dir: x.Path, Kind: h.Kind, Party: h.Party, With: h.With, Case: h.Case,
			Generation: h.Generation, Size: h.Size, WithoutRota: h.WithoutRota()},
		latestProven:      map[hotline.Party]timedEntry{},
		earlyCosignatures: map[treeCosignature]bool{},
		more:              map[Class]uint64{},
		lapses:            map[dutyID]int{},
		reasoned:          map[uint64]bool{},
		overdues:          overdueDuties{owed: map[dutyID]bool{}},
		asked:             map[hotline.ID]bool{},
		known:             map[author]bool{},
		concerned:         map[hotline.Party]bool{},
	}
	j.preverifier = &preverifier{generation: h.Generation, convention: x.Convention, keyring: newKeyring(),
		sent: sentCache{at: map[uint64]*sentEntry{}}, reread: j.rereadEntry}
	j.duties.docs = j.docs
	j.chronology = newChronology(j.docs, h, tmp, isExported)
	if r.runsOwnProgram(h.Party) {
		j.skipReplay()
	}
	return j
}

// rereadEntry reads an entry again, and fails if it changed since the first pass.
func (j *logAudit) rereadEntry(index uint64) ([]byte, error) {
	k, err := j.leaves.At(index)
	if err != nil {
		return nil, err
	}
	if !k.shown {
		return nil, fmt.Errorf("entry %d is not shown", index)
	}
	raw, err := j.export.Reader.Entry(index, k.offset)
	if err != nil {
		return nil, err
	}
	if tlog.LeafHash(raw) != k.leaf {
		return nil, fmt.Errorf("entry %d changed while it was read", index)
	}
	return raw, nil
}

// auditSingleLog judges the log alone, before it is compared with others.
func (j *logAudit) auditSingleLog(ctx context.Context, workers int, progress func()) error {
	err := runPipeline(ctx, j.export.Reader, j.preverifier, workers, func(it *decodedLeaf) error {
		progress()
		return j.processLeaf(it)
	})
	if err != nil {
		return err
	}
	if err := j.verifyCheckpoint(); err != nil {
		return err
	}
	if !j.replayStopped {
		if err := j.replay.End(); err != nil {
			j.reportReplayMismatch(j.export.Head.Size-1, err, nil)
		}
	}
	err = j.finish()
	// Free the preverifier and the replay, which the rest of the audit does not need.
	j.preverifier, j.replay = nil, nil
	return err
}

// verifyCheckpoint follows the chain of trust from the convention's root keys through the party's
// directory and log key to the checkpoint, and compares the checkpoint's root with the entries.
func (j *logAudit) verifyCheckpoint() error {
	x := j.export
	d := j.docs.newestDirectory(x.Head.Party)
	if d == nil {
		return export.UnusableErrorf(x.Path, export.FileCheckpoint,
			"cannot be verified: the log holds no directory of %s proven by a convention", x.Head.Party)
	}
	c, err := tlog.ParseCheckpoint(x.Checkpoint, x.Claimed.Origin, d.Log)
	if err != nil {
		return export.UnusableErrorf(x.Path, export.FileCheckpoint, "%v", err)
	}
	if id := j.docs.conventions[0].ID; id != x.Convention {
		return export.UnusableErrorf(x.Path, export.FileHead, "names convention %s; the log holds %s", x.Convention, id)
	}
	if c.Root != j.tree.Root() || c.Size != j.tree.Size {
		return export.UnusableErrorf(x.Path, export.FileCheckpoint,
			"the entries do not lead to its root: one of the files was changed")
	}
	j.log.Root = hex.EncodeToString(c.Root[:])
	if err := j.verifyCosignedCheckpoint(); err != nil {
		return err
	}
	j.addUnwitnessedCaveats()
	return nil
}

// processLeaf judges one leaf. A fault of the log becomes an observation; an error stops the audit.
func (j *logAudit) processLeaf(it *decodedLeaf) error {
	k, err := j.addLeaf(it)
	if err != nil {
		return err
	}
	if it.Raw == nil {
		return j.skipHiddenEntry(it.Index)
	}
	j.log.Shown++
	if it.err != nil {
		j.addObservation(NewObservation(EntryMalformed, j.Party, it.Index,
			"the entry cannot be read: %v", it.err))
		j.stopReplay(it.Index)
		return nil
	}
	if j.log.WithoutRota && export.ShowsRota(it.entry, it.content) {
		return export.UnusableErrorf(j.export.Path, export.FileCase,
			"shows entry %d, which an export without the rota hides: ask for it again", it.Index)
	}
	if it.Index == 0 {
		if err := j.checkGenesis(it); err != nil {
			return err
		}
	}
	j.log.First, j.log.Last = cmp.Or(j.log.First, it.entry.Time), it.entry.Time
	j.addConcernedParties(it)
	j.recordCaseWithoutOpening(it)
	signaturesValid := j.replayEntry(it)
	if d, ok := it.content.(*hotline.Document); ok {
		j.addDocument(it.Index, d)
	}
	if signaturesValid {
		if err := j.collectCrossCheckInputs(it); err != nil {
			return err
		}
	}
	if j.own == nil {
		j.trackMissedDeadlines(it, signaturesValid)
	} else {
		j.trackRecordedLapses(it, signaturesValid)
	}
	if err := j.trackDuties(it, signaturesValid); err != nil {
		return err
	}
	if j.sides != nil {
		if err := j.recordExchangedStatement(it, signaturesValid); err != nil {
			return err
		}
	}
	eventExists, err := j.isInEarlierExport(it.Index, k)
	if err != nil {
		return err
	}
	return j.chronology.processEntry(it, j.statusOfEntry(it), signaturesValid, eventExists)
}

// addLeaf appends the leaf to the Merkle tree and stores its leafInfo.
func (j *logAudit) addLeaf(it *decodedLeaf) (leafInfo, error) {
	j.tree.Append(it.Hash)
	k := leafInfo{leaf: it.Hash, root: j.tree.Root(), offset: it.Offset, shown: it.Raw != nil}
	if it.entry != nil {
		k.time, k.unproven = it.entry.Time, j.isTimeUnproven(it)
		if !k.unproven && k.time > j.latest.time {
			j.latest = timedEntry{j.Party, it.Index, k.time}
		}
	}
	return k, j.leaves.Add(k)
}

// addConcernedParties adds the parties of an entry to the parties that a case export concerns.
func (j *logAudit) addConcernedParties(it *decodedLeaf) {
	if j.export.Head.Kind != export.Case || it.entry.Scope.Case == nil {
		return
	}
	for _, p := range concernedParties(it.entry, it.preverified.st) {
		j.concerned[p] = true
	}
}

// addDocument stores a convention or directory. An invalid one is reported here only if the replay
// has stopped; otherwise the replay reports it.
func (j *logAudit) addDocument(index uint64, d *hotline.Document) {
	clear(j.known)
	if err := j.docs.add(index, d.Raw); err != nil && j.replayStopped {
		j.addObservation(NewObservation(SignatureInvalid, j.Party, index,
			"the document does not prove itself: %v", err))
	}
}

// collectCrossCheckInputs records the facts of a verified entry for the comparison with other logs
// and archives, and for the counts of questions.
func (j *logAudit) collectCrossCheckInputs(it *decodedLeaf) error {
	if err := j.indexStatementBySequenceNumber(it); err != nil {
		return err
	}
	j.checkStatementInArchive(it)
	j.collectStatementForQuestionCount(it)
	if err := errors.Join(j.collectCaseRows(it), j.collectArrival(it)); err != nil {
		return err
	}
	if err := j.collectCrossLogProofs(it); err != nil {
		return err
	}
	return errors.Join(j.collectLoggedStatement(it), j.collectEarlySignature(it))
}

// isInEarlierExport reports whether another export of this log, read before, shows the entry in
// the same history (SPEC §10.5 rule 6).
func (j *logAudit) isInEarlierExport(index uint64, k leafInfo) (bool, error) {
	for _, e := range j.earlier {
		if index >= e.leaves.Size {
			continue
		}
		if m, err := e.leaves.At(index); err != nil || m.shown && m.root == k.root {
			return err == nil, err
		}
	}
	return false, nil
}

// isTimeUnproven reports whether an entry's time was not backed by a quorum of clocks. Entries with
// marks say so themselves. Any other entry is unproven if its time is the latest that the ledger
// permitted (SPEC §6.1), or if the replay has stopped and that limit is unknown.
func (j *logAudit) isTimeUnproven(it *decodedLeaf) bool {
	if j.own != nil {
		return false
	}
	switch c := it.content.(type) {
	case *hotline.Sent:
		return isTimeUnproven(c.Marks)
	case *hotline.Received:
		return j.report.isReceptionUnproven(j.Party, c.Marks, &it.preverified)
	case *hotline.Brought:
		return isTimeUnproven(c.Marks)
	}
	return j.replayStopped || it.Index > 0 && j.replay.State().AtLimit(it.entry.Time)
}

// statusOfEntry returns the status of the statement, duty or case that an entry concerns, or 0.
func (j *logAudit) statusOfEntry(it *decodedLeaf) hotline.Status {
	if st := it.preverified.st; st != nil {
		j.statuses.add(st.ID, st.Header.Status)
		return st.Header.Status
	}
	if s := j.statuses.statusOfReferencedEntry(it); s != 0 || j.replayStopped {
		return s
	}
	if in := it.entry.Scope.Case; in != nil {
		if k := j.replay.State().Case(*in); k != nil {
			return k.Status
		}
	}
	return 0
}

func (j *logAudit) skipHiddenEntry(index uint64) error {
	if index == 0 {
		return export.UnusableErrorf(j.export.Path, export.LeavesFileName(&j.export.Head), "the genesis is not shown")
	}
	if j.replayStopped {
		return nil
	}
	if err := j.replay.Skip(index + 1); err != nil {
		j.addObservation(NewObservation(NotShown, j.Party, index, "%v", err))
		j.stopReplay(index)
	}
	return nil
}

func (j *logAudit) checkGenesis(it *decodedLeaf) error {
	g, ok := it.content.(*hotline.Genesis)
	h := j.export.Head
	if !ok {
		return export.UnusableErrorf(j.export.Path, "", "entry 0 is no genesis")
	}
	if g.Party != h.Party || g.Generation != h.Generation || g.Convention != j.export.Convention {
		return export.UnusableErrorf(j.export.Path, export.FileHead,
			"names %s, generation %d, convention %s; the genesis %s, %d, %s",
			h.Party, h.Generation, h.Convention, g.Party, g.Generation, g.Convention)
	}
	return nil
}

// replayEntry feeds the entry to the ledger and compares the decision. Once the replay has stopped
// it only checks signatures. It reports whether they are valid.
func (j *logAudit) replayEntry(it *decodedLeaf) (signaturesValid bool) {
	if j.own != nil {
		return j.checkOwnProgramEntry(it)
	}
	if j.replayStopped || j.checkSequenceGap(it) {
		return j.verifySignaturesOnly(it)
	}
	var refused error
	err := j.replay.Feed(it.Index, it.entry, it.content, func(c *ledger.Command) error {
		if it.preverified.st != nil {
			c.TakeStatement(it.preverified.st)
		}
		signaturesValid = it.preverified.verified && j.ledgerAcceptsPreverifiedKeys(&it.preverified)
		if signaturesValid {
			return nil
		}
		refused = j.replay.State().Verify(c, j.preverifier.sentEntryLookup(it.Index))
		signaturesValid = refused == nil
		return refused
	})
	if err != nil {
		j.reportReplayMismatch(it.Index, err, refused)
		return signaturesValid || (refused == nil && j.verifySignaturesOnly(it))
	}
	j.log.Decided++
	return signaturesValid
}

func (j *logAudit) verifySignaturesOnly(it *decodedLeaf) (signaturesValid bool) {
	err := j.docs.verifyEntrySignatures(j.preverifier, it)
	if err == nil {
		return true
	}
	if hotline.CodeOf(err) != hotline.CodeNeed {
		j.addObservation(NewObservation(codeOfRefusal(err), j.Party, it.Index, "%v", err))
	}
	return false
}

// ledgerAcceptsPreverifiedKeys reports whether the ledger's state accepts the keys with which a
// worker verified the entry.
func (j *logAudit) ledgerAcceptsPreverifiedKeys(f *preverification) bool {
	s := j.replay.State()
	if f.st != nil {
		for _, id := range f.st.Header.Authors[:f.st.Signed] {
			a := author{f.st.Header.From, id}
			if j.known[a] {
				continue
			}
			if _, ok := s.Key(a.party, a.key); !ok {
				return false
			}
			j.known[a] = true
		}
	}
	switch {
	case f.sender != nil:
		d := s.DirectoryNumber(f.st.Header.From, f.sender.Sent.Directory)
		return d != nil && d.Log == f.log && d.Generation == f.proof.Generation
	case f.proof != nil:
		return s.SignsLog(f.proof.Party, f.proof.Generation, f.log)
	}
	return true
}

// checkSequenceGap reports a gap in the sequence numbers of a pair export, which means that it
// hides a statement that it has to show.
func (j *logAudit) checkSequenceGap(it *decodedLeaf) (gapFound bool) {
	sent, ok := it.content.(*hotline.Sent)
	if !ok || j.export.Head.Kind != export.Pair {
		return false
	}
	n, last := sent.SequenceFor(j.export.Head.With), uint64(0)
	if s := j.sequences[j.export.Head.With]; s != nil {
		last = s.Size
	}
	if n <= last+1 {
		return false
	}
	j.addObservation(NewObservation(NotShown, j.Party, it.Index,
		"the sequence to %s is %d after %d: the export does not show the statements between them",
		j.export.Head.With, n, last))
	j.stopReplay(it.Index)
	return true
}

// indexStatementBySequenceNumber stores which statement has each sequence number. It ignores
// addressees outside the convention, so that a hostile log cannot make us open any number of files.
func (j *logAudit) indexStatementBySequenceNumber(it *decodedLeaf) error {
	sent, ok := it.content.(*hotline.Sent)
	if !ok || it.preverified.st == nil {
		return nil
	}
	for _, q := range sent.Sequences {
		if !j.docs.isMember(q.To) {
			continue
		}
		s := j.sequences[q.To]
		if s == nil {
			s = newSequenceArray(j.report.TempDir())
			j.sequences[q.To] = s
		}
		if q.N != s.Size+1 {
			continue
		}
		if err := s.Add(sentStatementRef{it.preverified.st.ID, it.Index}); err != nil {
			return err
		}
	}
	return nil
}

// reportReplayMismatch reports that the log differs from the ledger's decision, and stops the
// replay.
func (j *logAudit) reportReplayMismatch(index uint64, err, refused error) {
	var d *ledger.Difference
	text := err.Error()
	if errors.As(err, &d) {
		index, text = d.Index, d.Text
	} else {
		d = &ledger.Difference{Index: index}
	}
	if d.Uncertain {
		j.replayStopped = true
		j.addCaveat(Undecided, "the decisions of %s from entry %d on are not judged: they may depend on what this export hides, or on a command without an entry (%s); ask for the whole log",
			j.Party, index, text)
		return
	}
	if d.Bookkeeping || d.Missing == hotline.EntryDue {
		text += fmt.Sprintf("; only bookkeeping differs here: if you know that %[1]s runs its own program, audit with --own-program %[1]s", j.Party)
	}
	j.addObservation(NewObservation(codeOfReplayDifference(d, refused), j.Party, index, "%s", text))
	j.stopReplay(index)
}

func (j *logAudit) stopReplay(index uint64) {
	if !j.replayStopped {
		j.replayStopped = true
		j.addCaveat(Undecided, "the decisions of %s after entry %d were not made again: after a difference there is nothing to compare with; signatures, tree and proofs were checked",
			j.Party, index)
	}
}

// addObservation adds an observation. Each class has its own limit, so that many lapses cannot
// crowd out a fork.
func (j *logAudit) addObservation(o Observation) {
	if !j.limiter.allow(&o) {
		j.more[o.Class]++
		return
	}
	j.observations = append(j.observations, o)
}

// trackDuties passes the entry to the duty tracker, with the ledger's duty changes unless the
// replay has stopped.
func (j *logAudit) trackDuties(it *decodedLeaf, signaturesValid bool) error {
	if j.replayStopped {
		return j.duties.processEntry(it, signaturesValid, nil)
	}
	return j.duties.processEntry(it, signaturesValid, j.replay.DutyChanges())
}

func (j *logAudit) finish() error {
	j.annotateStillOverdueDuties()
	if err := j.duties.writeOpenDutyVerdicts(j.replayStopped); err != nil {
		return err
	}
	j.log.Rungs = j.chronology.rungCounts()
	if j.log.WithoutRota {
		j.addCaveat(withoutRota, "whether %s woke the right officers at the right times: its ladders, rungs, "+
			"pages and handovers of the desk are left out; deadlines are checked without them", j.Party)
	}
	switch h := &j.export.Head; {
	case h.Kind == export.Case:
		j.addCaveat(showsPart, "%s shows the %d entries of %d that concern case %s%s: other cases and the lines are not shown, and neither is whether an entry of this case is hidden among them from which nothing shown had to follow",
			h.Party, j.log.Shown, j.log.Size, export.AbbreviateCaseKey(h.Case), andPeerSuffix(h.With))
	case h.Kind == export.Pair:
		j.addCaveat(showsPart, "%s shows %s the %d entries of %d that concern both: entries of other parties are not shown, and neither is whether one that concerns both is hidden among them",
			j.Party, j.export.Head.With, j.log.Shown, j.log.Size)
	}
	return nil
}

// andPeerSuffix returns " and PARTY", or "" for no party.
func andPeerSuffix(peer hotline.Party) string {
	if peer == "" {
		return ""
	}
	return " and " + string(peer)
}

// close closes the temporary files. Files of the report stay readable.
func (j *logAudit) close() {
	j.leaves.Close()
	for _, s := range []interface{ Finish() error }{j.proofs, j.early, j.chronology.events, j.chronology.rows,
		j.chronology.ladder.rungs, j.chronology.lines.tests} {
		_ = s.Finish() // An error in finishing a temporary file is reported when the file is read.
	}
	for _, s := range j.sequences {
		s.Close()
	}
}
