package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// snapshot holds the current state and the size and right edge of the Merkle tree, but no history
// (SPEC §7.4). It is exchanged only between the nodes of one party, which trust each other. Its
// format is specific to this version of the program, and the limits on the state limit its size.
type snapshot struct {
	Version     uint64
	Self        hotline.Party
	Generation  uint64
	Convention  hotline.ID
	Rules       uint64
	Tree        tlog.Frontier
	Time        hotline.Time
	Backed      hotline.Time
	Voters      []string
	Conventions [][]byte
	Directories [][]byte
	Ladder      *hotline.Ladder
	Pairs       []pairSnapshot
	Cases       []caseSnapshot
	Recent      []recent
	Asks        []*Ask
	Settling    []expiringCase
	Pagings     []*pageState
	Posts       []Post
	House       partyState
	Working     Working
	Witnessed   []Cosigned
	WitnessedAt hotline.Time
	Weighty     uint64
	Anchored    hotline.Time // 0 in snapshots of older programs, whose logs have no anchors
	// Vacated is the newest convention version whose obsolete duties have ended. It is 0 in older
	// snapshots, and the next command then ends those duties.
	Vacated     uint64
	Passed      hotline.Time      // time of the last change without an entry; 0 in older snapshots
	SeatLadders []*hotline.Ladder `cbor:",omitempty"` // absent unless a seat has its own ladder
	// the sealed triage queue and drafts; only in a backup
	Sealed []byte `cbor:",omitempty"`
}

type pairSnapshot struct {
	Pair
	Above []uint64
	Out   []*Sent
	Seen  []recent
	Done  []recent
}

type caseSnapshot struct{ Case }

const snapshotVersion = 3

var (
	snapEncoder, _ = cbor.EncOptions{Sort: cbor.SortBytewiseLexical, NilContainers: cbor.NilContainerAsEmpty}.EncMode()
	snapDecoder, _ = cbor.DecOptions{MaxArrayElements: 1 << 24, MaxMapPairs: 1 << 24, MaxNestedLevels: 32,
		DupMapKey: cbor.DupMapKeyEnforcedAPF, FieldNameMatching: cbor.FieldNameMatchingCaseSensitive,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField}.DecMode()
	snapLenient, _ = cbor.DecOptions{MaxArrayElements: 1 << 24, MaxMapPairs: 1 << 24, MaxNestedLevels: 32,
		FieldNameMatching: cbor.FieldNameMatchingCaseSensitive}.DecMode()
)

// Snapshot returns the encoded state.
func (s *State) Snapshot() ([]byte, error) { return snapEncoder.Marshal(s.toSnapshot()) }

func (s *State) toSnapshot() *snapshot {
	im := &snapshot{
		Version: snapshotVersion, Self: s.self, Generation: s.generation, Convention: s.convention, Rules: s.rules,
		Time: s.time, Backed: s.backed, Voters: s.voters, Ladder: s.ladder, Recent: s.ownRecent.queue,
		Settling: s.expiring, Posts: s.posts, House: s.partyDuties, Working: s.working,
		WitnessedAt: s.witnessedAt, Weighty: s.checkpointSize, Anchored: s.anchored, Vacated: s.amendedTo,
		Passed: s.passed,
	}
	im.Working.Notebooks = slices.Collect(s.notes.oldestFirst())
	if s.seatLadders != (seatLadders{}) {
		im.SeatLadders = s.seatLadders[:]
	}
	for _, p := range slices.Sorted(maps.Keys(s.witnessed)) {
		im.Witnessed = append(im.Witnessed, s.witnessed[p])
	}
	if s.tree != nil {
		im.Tree = *s.tree
	}
	for _, c := range s.conventions {
		im.Conventions = append(im.Conventions, c.Raw)
	}
	for _, p := range slices.Sorted(maps.Keys(s.directories)) {
		for _, d := range s.directories[p] {
			im.Directories = append(im.Directories, d.Raw)
		}
	}
	for _, p := range slices.Sorted(maps.Keys(s.pairs)) {
		im.Pairs = append(im.Pairs, snapshotPair(s.pairs[p]))
	}
	for _, k := range slices.Sorted(maps.Keys(s.cases)) {
		im.Cases = append(im.Cases, caseSnapshot{*s.cases[k]})
	}
	im.Asks = slices.SortedFunc(maps.Values(s.asks), compareSigningRequests)
	for _, i := range slices.Sorted(maps.Keys(s.pagings)) {
		im.Pagings = append(im.Pagings, s.pagings[i])
	}
	return im
}

func snapshotPair(p *Pair) pairSnapshot {
	im := pairSnapshot{Pair: *p, Above: slices.Sorted(maps.Keys(p.In.Above)), Seen: p.Seen.queue, Done: p.Done.queue}
	im.Out = slices.SortedFunc(maps.Values(p.Sent), compareBySequence)
	im.Pair.Sent, im.In.Above = nil, nil
	return im
}

// RestoreState returns the state in a snapshot. It parses and verifies documents again. An error
// means that the snapshot is damaged: stop the process.
func RestoreState(b []byte) (*State, error) {
	im, err := decodeSnapshot(b)
	if err != nil {
		return nil, err
	}
	if len(im.Sealed) > 0 {
		return nil, fmt.Errorf("snapshot: %w", errSealed)
	}
	if err := im.check(); err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	return im.toState()
}

// check looks for the damage that decodes, but that toState could not survive.
func (im *snapshot) check() error {
	if err := im.Tree.Validate(); err != nil {
		return fmt.Errorf("tree: %w", err)
	}
	duties, gap := slices.Clone(im.House.Duties), slices.Contains(im.Pagings, nil)
	for _, p := range im.Pairs {
		duties, gap = append(duties, p.Duties...), gap || slices.Contains(p.Out, nil)
	}
	for _, c := range im.Cases {
		duties = append(duties, c.Duties...)
	}
	switch {
	case gap || slices.Contains(duties, nil) || slices.Contains(im.Asks, nil):
		return errors.New("a list has a gap")
	case slices.ContainsFunc(duties, func(d *Duty) bool { return d.Next < 0 || d.Next > len(d.Clocks) }):
		return errors.New("a duty waits for a timer that it does not have")
	case slices.ContainsFunc(im.Asks, func(a *Ask) bool { return a.isRejectOrLineReply() && len(a.To) == 0 }):
		return errors.New("an answer has no addressee")
	}
	return nil
}

func decodeSnapshot(b []byte) (*snapshot, error) {
	// Read the version first: another version has other types.
	var head struct{ Version uint64 }
	if err := snapLenient.Unmarshal(b, &head); err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	if head.Version != snapshotVersion {
		return nil, fmt.Errorf("snapshot version %d, this program reads %d: use the version that wrote it",
			head.Version, snapshotVersion)
	}
	im := new(snapshot)
	if err := snapDecoder.Unmarshal(b, im); err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	return im, nil
}

func (im *snapshot) toState() (*State, error) {
	s := New()
	s.self, s.generation, s.convention, s.rules = im.Self, im.Generation, im.Convention, im.Rules
	s.tree, s.size, s.time, s.backed = &im.Tree, im.Tree.Size, im.Time, im.Backed
	s.voters, s.ladder, s.expiring, s.posts, s.partyDuties, s.working = im.Voters, im.Ladder,
		im.Settling, im.Posts, im.House, im.Working
	s.witnessedAt, s.checkpointSize, s.anchored, s.amendedTo, s.passed = im.WitnessedAt, im.Weighty,
		im.Anchored, im.Vacated, im.Passed
	s.notes = newNoteIndex(im.Working.Notebooks)
	s.working.Notebooks = nil
	copy(s.seatLadders[:], im.SeatLadders)
	for _, c := range im.Witnessed {
		s.witnessed[c.Party] = c
	}
	for _, p := range im.Pagings {
		s.pagings[p.Page.Index] = p
	}
	s.ownRecent = newExpiringIDSet(im.Recent...)
	if err := s.restoreDocuments(im); err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	for i := range im.Pairs {
		s.restorePair(&im.Pairs[i])
	}
	for i := range im.Cases {
		c := im.Cases[i].Case
		s.addCase(&c)
		for _, d := range c.Duties {
			s.registerOpenDuty(d, c.dutyList().key)
		}
	}
	for _, d := range s.partyDuties.Duties {
		s.registerOpenDuty(d, s.partyDuties.dutyList().key)
	}
	slices.SortStableFunc(im.Asks, func(a, b *Ask) int { return cmp.Compare(a.Until, b.Until) })
	for _, a := range im.Asks {
		key := askKey{a.Cause, a.Kind}
		s.addSigningRequest(a)
		if a.Until != 0 {
			s.closedAsks = append(s.closedAsks, key)
		}
	}
	return s, nil
}

func (s *State) restorePair(im *pairSnapshot) {
	p := im.Pair
	p.Sent, p.In.Above = map[hotline.ID]*Sent{}, map[uint64]bool{}
	p.Seen, p.Done = newExpiringIDSet(im.Seen...), newExpiringIDSet(im.Done...)
	for _, n := range im.Above {
		p.In.Above[n] = true
	}
	for _, o := range im.Out {
		p.Sent[o.ID] = o
	}
	s.pairs[p.Peer] = &p
	for _, d := range p.Duties {
		s.registerOpenDuty(d, p.dutyList().key)
	}
}

func (s *State) restoreDocuments(im *snapshot) error {
	var before *hotline.SignedConvention
	for i, raw := range im.Conventions {
		c, err := hotline.ParseConvention(raw, before)
		if err != nil {
			return fmt.Errorf("convention version %d: %w", i+1, err)
		}
		s.addConvention(c)
		before = c
	}
	for _, raw := range im.Directories {
		var d *hotline.SignedDirectory
		var err error
		// The directory may date from an older version of the convention, so try each version,
		// newest first.
		for _, c := range slices.Backward(s.conventions) {
			if d, err = hotline.RereadDirectory(raw, c); err == nil {
				break
			}
		}
		if err != nil {
			return fmt.Errorf("directory: %w", err)
		}
		if d != nil {
			s.addDirectory(d)
		}
	}
	return nil
}
