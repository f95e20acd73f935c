package ledger

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// commandRun holds the temporary state of one call to Apply: the command, its time and its result
// so far.
type commandRun struct {
	s        *State
	c        *Command
	t        hotline.Time // committed time of the command
	unproven bool         // no quorum confirmed the leader's time, so t was capped
	clock    bool         // a clock entry must be written before any other
	res      *Result
	newest   hotline.Entry   // the last entry made, without its content
	content  any             // content of the last entry made
	replays  bool            // set in a replay, which collects entries instead of encoding them
	made     []expectedEntry // entries made by a replay
	// loggedSequences holds the sequence numbers in the replayed entry, because the replay of a
	// partial log cannot compute those for hidden parties.
	loggedSequences []hotline.Sequence
}

// Apply executes one command and returns its entries and effects. It is the only way to change the
// state. A refused command changes nothing, but deadlines that passed before it still fire, so a
// late or refused command cannot hide an overdue duty (SPEC §6.1).
//
// Apply does not check signatures: call Verify first, both before proposing and in a replay.
func (s *State) Apply(c *Command) *Result {
	r := &commandRun{s: s, c: c, res: &Result{First: s.size}}
	r.apply()
	r.res.Time = s.time
	return r.res
}

func (r *commandRun) apply() {
	if r.c.Type == Genesis {
		r.setResultError(r.applyGenesis())
		return
	}
	if r.s.self == "" {
		r.setResultError(hotline.Refuse(hotline.CodeInternal, "the log has no genesis yet"))
		return
	}
	if r.c.Time > hotline.LastTime {
		r.setResultError(hotline.Refuse(hotline.CodeMalformed,
			"time %d is after the year 9999: set the clock of this node", r.c.Time))
		return
	}
	r.setTime()
	r.fireDueClocks()
	r.s.evictExpired(r.s.time)
	r.setResultError(r.dispatchCommand())
	r.fireDueClocks() // a duty that the command opened may have a rung that is due at once
}

func (r *commandRun) dispatchCommand() error {
	switch r.c.Type {
	case Submit:
		return r.applyLocalStatement()
	case Receive:
		return r.applyPeerStatement()
	case Receipt:
		return r.applyPeerReceipt()
	case Tick:
		return nil
	case Members:
		return r.logVoterChange()
	case Rules:
		return r.upgradeLedgerRules()
	case Document:
		return r.applyDocument()
	case Paged:
		return r.applyPageCommand()
	case Witness:
		return r.logWitnessedCheckpoints()
	case Bring:
		return r.applyLoglessPartyStatement()
	case Hand:
		return r.recordEnvelopeSent()
	case Hit:
		return r.queueHitForTriage()
	case Dismiss:
		return r.applyDismissal()
	case Draft:
		return r.storeDraft()
	case Cosign:
		return r.storeCheckpointToCosign()
	case Suspend:
		return r.suspendOfficer()
	case Note:
		return r.storeNote()
	}
	return hotline.Refuse(hotline.CodeInternal,
		"command type %d is unknown to version %d of the rules: update this node", uint64(r.c.Type), r.s.rules)
}

func (r *commandRun) setResultError(err error) {
	if err == nil {
		return
	}
	r.res.Code = hotline.CodeOf(err)
	r.res.Text = err.Error()
	var refusal *hotline.Refusal
	if errors.As(err, &refusal) {
		r.res.Text = refusal.Text
	}
}

// setTime sets the committed time of the command (SPEC §6.1). Committed time never goes back, and
// runs at most MaxClockStep ahead of the last time that a quorum confirmed. A larger step needs
// clock readings from a quorum; without them the time is capped.
func (r *commandRun) setTime() {
	s := r.s
	r.t = max(r.c.Time, s.time, s.passed)
	limit := s.backed + hotline.Time(hotline.MaxClockStep.Milliseconds())
	if r.t <= limit {
		return
	}
	if s.quorumConfirmsTime(r.c.Readings, r.t) {
		r.clock = true
		return
	}
	r.t = max(s.time, limit)
	r.unproven = true
}

// quorumConfirmsTime reports whether the clock readings of a quorum of voters are within
// MaxClockSkew of t.
func (s *State) quorumConfirmsTime(readings []hotline.Reading, t hotline.Time) bool {
	if (&hotline.Clock{Readings: readings}).Validate() != nil {
		return false // invalid readings cannot be logged, so they prove nothing
	}
	skew := hotline.Time(hotline.MaxClockSkew.Milliseconds())
	agree := map[string]bool{}
	for _, rd := range readings {
		if slices.Contains(s.voters, rd.Node) && rd.Time >= t-skew && rd.Time <= t+skew {
			agree[rd.Node] = true
		}
	}
	return len(agree) > len(s.voters)/2
}

// AtLimit reports whether t is the furthest that committed time may advance without clock readings
// from a quorum. A command with this time may really have happened later.
func (s *State) AtLimit(t hotline.Time) bool {
	return t == s.backed+hotline.Time(hotline.MaxClockStep.Milliseconds())
}

// NeedsReadings reports whether a command at t needs clock readings from a quorum.
func (s *State) NeedsReadings(t hotline.Time) bool {
	return max(t, s.passed) > s.backed+hotline.Time(hotline.MaxClockStep.Milliseconds())
}

// addEntry appends an entry and returns its index. It puts the clock entry first if the command
// needed readings.
func (r *commandRun) addEntry(t hotline.EntryType, scope hotline.Scope, cause hotline.Cause, content any) uint64 {
	r.appendClockEntryOnce()
	return r.appendEntry(t, scope, cause, content)
}

// appendClockEntryOnce appends the clock entry that the command needs, once.
func (r *commandRun) appendClockEntryOnce() {
	if r.clock {
		r.clock = false
		r.s.backed = r.t
		r.appendEntry(hotline.EntryClock, hotline.Common(), hotline.Outside, &hotline.Clock{Readings: r.c.Readings})
	}
}

// advanceTimeWithoutEntry records that the state changed at t although no entry was made. Later
// commands may not have an earlier time, even without readings, so the readings that justify t are
// logged now.
func (r *commandRun) advanceTimeWithoutEntry(t hotline.Time) {
	if r.s.NeedsReadings(t) {
		r.appendClockEntryOnce()
	}
	r.s.passed = max(r.s.passed, t)
}

func (r *commandRun) appendEntry(t hotline.EntryType, scope hotline.Scope, cause hotline.Cause, content any) uint64 {
	index := r.s.size
	r.newest, r.content = hotline.Entry{Type: t, Time: r.t, Scope: scope, Cause: cause}, content
	r.s.size++
	r.s.time = r.t
	if CallsForCheckpoint(t) {
		r.s.checkpointSize = r.s.size
	}
	if r.replays {
		r.made = append(r.made, expectedEntry{r.newest, content})
		return index
	}
	r.newest.Salt = r.deriveSalt(index)
	b, err := hotline.EncodeEntry(t, r.t, r.newest.Salt, scope, cause, content)
	if err != nil {
		// Sizes are checked before this point (for statements, in checkOutbox), so an encoding
		// error is a bug. Going on without the entry would corrupt the log.
		panic("ledger: entry cannot be made: " + err.Error())
	}
	if r.s.tree != nil {
		r.s.tree.Append(tlog.LeafHash(b))
	}
	r.res.Entries = append(r.res.Entries, b)
	return index
}

// deriveSalt derives an entry's salt by HMAC from the command's seed, which is never logged. The
// salt keeps a leaf hash from revealing anything about its leaf.
func (r *commandRun) deriveSalt(index uint64) (salt [16]byte) {
	m := hmac.New(sha256.New, r.c.Seed)
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], index)
	m.Write(b[:])
	copy(salt[:], m.Sum(nil))
	return salt
}

// storeEntryInResult stores the newest entry in the result, with the tree's root and inclusion path
// at exactly this size, as needed for a tender or receipt.
func (r *commandRun) storeEntryInResult(id hotline.ID, index uint64) {
	entry := r.newest
	r.res.ID, r.res.Index, r.res.Placed = id, index, true
	r.res.Entry, r.res.Content = &entry, r.content
	if r.s.tree != nil {
		r.res.Root, r.res.Path = r.s.tree.Root(), r.s.tree.LastProof()
	}
}

func (r *commandRun) addEffect(e Effect) { r.res.Effects = append(r.res.Effects, e) }

func (r *commandRun) applyGenesis() error {
	s, g := r.s, r.c.Genesis
	switch {
	case s.self != "":
		return hotline.Refuse(hotline.CodeDuplicate, "the log already has a genesis")
	case g == nil || !g.Party.Valid() || g.Generation == 0 || g.Convention.IsZero():
		return hotline.Refuse(hotline.CodeMalformed, "the genesis lacks a party, a generation or a convention")
	case g.Rules < RulesVersion || g.Rules > RulesFor(g.Generation):
		return hotline.Refuse(hotline.CodeVersion,
			"version %d of the rules is unknown: this program has version %d; update it",
			g.Rules, RulesFor(g.Generation))
	case r.c.Time <= 0 || r.c.Time > hotline.LastTime:
		return hotline.Refuse(hotline.CodeMalformed,
			"the genesis needs a time up to the year 9999: set the clock of this node")
	}
	s.self, s.generation, s.convention, s.rules = g.Party, g.Generation, g.Convention, g.Rules
	r.t, s.backed = r.c.Time, r.c.Time
	r.addEntry(hotline.EntryGenesis, hotline.Common(), hotline.Outside, g)
	return nil
}

func (r *commandRun) logVoterChange() error {
	v := slices.Clone(r.c.Voters)
	slices.Sort(v)
	v = slices.Compact(v)
	content := &hotline.Members{Voters: v}
	if err := content.Validate(); err != nil {
		return err
	}
	if slices.Equal(v, r.s.voters) {
		return nil // the set of voting nodes has not changed
	}
	r.addEntry(hotline.EntryMembers, hotline.Common(), hotline.Outside, content)
	r.s.voters = v
	return nil
}

func (r *commandRun) upgradeLedgerRules() error {
	if r.c.Rules <= r.s.rules || r.c.Rules > RulesVersion {
		return hotline.Refuse(hotline.CodeOldNumber,
			"version %d of the rules cannot follow version %d, or is newer than version %d of this program",
			r.c.Rules, r.s.rules, RulesVersion)
	}
	r.addEntry(hotline.EntryRules, hotline.Common(), hotline.Outside, &hotline.RulesVersion{Version: r.c.Rules})
	r.s.rules = r.c.Rules
	return nil
}
