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

// run is one pass of Apply.
type run struct {
	s        *State
	c        *Command
	t        hotline.Time // committed time of the command
	unproven bool         // no majority backed the leader's time: t is the last permitted time
	clock    bool         // a clock entry must stand before the first entry
	res      *Result
	newest   hotline.Entry // last entry made, without content
	content  any           // its content
	replays  bool          // a replay: entries go to made, unencoded and without salt
	made     []made        // entries made by a replay
	// sequences in the replayed entry: a projection cannot count them for hidden parties
	given []hotline.Sequence
}

// Apply decides one command and returns its entries and effects. All changes of the state come
// through here. A refusal changes nothing, but the deadlines before the command still fire: a late
// or refused command cannot hide an overdue duty (SPEC §6.1).
//
// Apply does not check signatures: call Verify first, before a proposal and in a replay.
func (s *State) Apply(c *Command) *Result {
	r := &run{s: s, c: c, res: &Result{First: s.size}}
	r.apply()
	r.res.Time = s.time
	return r.res
}

func (r *run) apply() {
	if r.c.Type == Genesis {
		r.refuseIf(r.genesis())
		return
	}
	if r.s.self == "" {
		r.refuseIf(hotline.Refuse(hotline.CodeInternal, "the log has no genesis yet"))
		return
	}
	if r.c.Time > hotline.LastTime {
		r.refuseIf(hotline.Refuse(hotline.CodeMalformed, "time %d is after the year 9999: set the clock of this node",
			r.c.Time))
		return
	}
	r.setTime()
	r.fire()
	r.s.forget(r.s.time)
	r.refuseIf(r.do())
	r.fire() // rungs at 0 permille of a duty that the command opened
}

func (r *run) do() error {
	switch r.c.Type {
	case Submit:
		return r.submit()
	case Receive:
		return r.receive()
	case Receipt:
		return r.receipt()
	case Tick:
		return nil
	case Members:
		return r.members()
	case Rules:
		return r.rules()
	case Document:
		return r.document()
	case Paged:
		return r.paged()
	case Witness:
		return r.witness()
	case Bring:
		return r.bring()
	case Hand:
		return r.hand()
	case Hit, Dismiss, Draft, Cosign, Suspend:
		return r.work()
	}
	return hotline.Refuse(hotline.CodeInternal,
		"command type %d is unknown to version %d of the rules: update this node", uint64(r.c.Type), r.s.rules)
}

func (r *run) refuseIf(err error) {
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
// passes the last time backed by a majority by at most MaxClockStep. A larger step needs clock
// readings of a majority; without them the command gets the last permitted time.
func (r *run) setTime() {
	s := r.s
	r.t = max(r.c.Time, s.time, s.passed)
	limit := s.backed + hotline.Time(hotline.MaxClockStep.Milliseconds())
	if r.t <= limit {
		return
	}
	if s.readingsBack(r.c.Readings, r.t) {
		r.clock = true
		return
	}
	r.t = max(s.time, limit)
	r.unproven = true
}

// readingsBack reports whether a majority of the voters read a clock within MaxClockSkew of t.
func (s *State) readingsBack(readings []hotline.Reading, t hotline.Time) bool {
	if (&hotline.Clock{Readings: readings}).Validate() != nil {
		return false // such readings cannot stand in an entry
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

// AtLimit reports whether t is the last permitted time without readings. A command with this time
// may have been decided later.
func (s *State) AtLimit(t hotline.Time) bool {
	return t == s.backed+hotline.Time(hotline.MaxClockStep.Milliseconds())
}

// NeedsReadings reports whether a command at t needs clock readings of a majority.
func (s *State) NeedsReadings(t hotline.Time) bool {
	return max(t, s.passed) > s.backed+hotline.Time(hotline.MaxClockStep.Milliseconds())
}

// add appends an entry and returns its index. It puts the clock entry first if the command needed
// readings.
func (r *run) add(t hotline.EntryType, scope hotline.Scope, cause hotline.Cause, content any) uint64 {
	r.writeReadings()
	return r.append(t, scope, cause, content)
}

// writeReadings appends the clock entry that the command needs, once.
func (r *run) writeReadings() {
	if r.clock {
		r.clock = false
		r.s.backed = r.t
		r.append(hotline.EntryClock, hotline.Common(), hotline.Outside, &hotline.Clock{Readings: r.c.Readings})
	}
}

// passWithoutEntry notes a change at t that makes no entry. Later commands may not go back behind
// t, even without readings. So the readings that permit t are written down.
func (r *run) passWithoutEntry(t hotline.Time) {
	if r.s.NeedsReadings(t) {
		r.writeReadings()
	}
	r.s.passed = max(r.s.passed, t)
}

func (r *run) append(t hotline.EntryType, scope hotline.Scope, cause hotline.Cause, content any) uint64 {
	index := r.s.size
	r.newest, r.content = hotline.Entry{Type: t, Time: r.t, Scope: scope, Cause: cause}, content
	r.s.size++
	r.s.time = r.t
	if CallsForCheckpoint(t) {
		r.s.checkpointSize = r.s.size
	}
	if r.replays {
		r.made = append(r.made, made{r.newest, content})
		return index
	}
	r.newest.Salt = r.salt(index)
	b, err := hotline.EncodeEntry(t, r.t, r.newest.Salt, scope, cause, content)
	if err != nil {
		// Every content is bounded before it reaches append (checkOutbox does so for statements).
		// An entry without an encoding is a fault of this program, and a log without the entry
		// would be wrong.
		panic("ledger: entry cannot be made: " + err.Error())
	}
	if r.s.tree != nil {
		r.s.tree.Append(tlog.LeafHash(b))
	}
	r.res.Entries = append(r.res.Entries, b)
	return index
}

// salt returns an HMAC under the command's seed, which no entry shows. So a leaf hash reveals
// nothing about its leaf.
func (r *run) salt(index uint64) (salt [16]byte) {
	m := hmac.New(sha256.New, r.c.Seed)
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], index)
	m.Write(b[:])
	copy(salt[:], m.Sum(nil))
	return salt
}

// placed puts the newest entry into the result, with the root and path of the tree at exactly this
// size. A tender or receipt needs them.
func (r *run) placed(id hotline.ID, index uint64) {
	entry := r.newest
	r.res.ID, r.res.Index, r.res.Placed = id, index, true
	r.res.Entry, r.res.Content = &entry, r.content
	if r.s.tree != nil {
		r.res.Root, r.res.Path = r.s.tree.Root(), r.s.tree.LastProof()
	}
}

func (r *run) effect(e Effect) { r.res.Effects = append(r.res.Effects, e) }

func (r *run) genesis() error {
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
	r.add(hotline.EntryGenesis, hotline.Common(), hotline.Outside, g)
	return nil
}

func (r *run) members() error {
	v := slices.Clone(r.c.Voters)
	slices.Sort(v)
	v = slices.Compact(v)
	content := &hotline.Members{Voters: v}
	if err := content.Validate(); err != nil {
		return err
	}
	if slices.Equal(v, r.s.voters) {
		return nil // the voters are the same
	}
	r.add(hotline.EntryMembers, hotline.Common(), hotline.Outside, content)
	r.s.voters = v
	return nil
}

func (r *run) rules() error {
	if r.c.Rules <= r.s.rules || r.c.Rules > RulesVersion {
		return hotline.Refuse(hotline.CodeOldNumber,
			"version %d of the rules cannot follow version %d, or is newer than version %d of this program",
			r.c.Rules, r.s.rules, RulesVersion)
	}
	r.add(hotline.EntryRules, hotline.Common(), hotline.Outside, &hotline.RulesVersion{Version: r.c.Rules})
	r.s.rules = r.c.Rules
	return nil
}
