package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// applyDocument handles a convention version or a directory. Documents are signed by root keys and
// have no sequence number or tender. Unlike statements, they are verified here in Apply (CORE §5).
func (r *commandRun) applyDocument() error {
	kind, err := hotline.KindIn(r.c.Document)
	if err != nil {
		return err
	}
	switch kind {
	case hotline.KindConvention:
		return r.applyConvention()
	case hotline.KindDirectory:
		return r.applyDirectory()
	}
	return hotline.Refuse(hotline.CodeDocument, "kind %s is no document: submit it as a statement", kind)
}

func (r *commandRun) applyConvention() error {
	s := r.s
	var before *hotline.SignedConvention
	if n := len(s.conventions); n > 0 {
		before = s.conventions[n-1]
	}
	c, err := hotline.ParseConvention(r.c.Document, before)
	if err != nil {
		return err
	}
	if c.ID != s.convention {
		return hotline.Refuse(hotline.CodeConvention, "the document belongs to another convention than this log")
	}
	for _, m := range c.Parties {
		if use, ok := s.keyUses[m.Root.ID()]; ok && use != (hotline.KeyUse{Party: m.Party, Place: "root key"}) {
			return hotline.Refuse(hotline.CodeDocument, "the root key of %s is also the %s of %s",
				m.Party, use.Place, use.Party)
		}
	}
	r.addEntry(hotline.EntryDocument, hotline.Common(), hotline.Outside, &hotline.Document{Raw: r.c.Document})
	s.addConvention(c)
	for _, p := range s.Peers() {
		r.ensureTestsScheduled(s.getOrCreatePair(p))
	}
	r.openContactTestDuty()
	r.addEffect(Effect{Type: Published, Kind: hotline.KindConvention, Sequence: c.Version, Time: r.t})
	return nil
}

func (s *State) addConvention(c *hotline.SignedConvention) {
	s.conventions = append(s.conventions, c)
	for _, m := range c.Parties {
		s.keyUses[m.Root.ID()] = hotline.KeyUse{Party: m.Party, Place: "root key"}
	}
}

// applyDirectory adds a party's next directory, or a missing older one that statements in flight
// may still refer to. It never replaces a known directory.
func (r *commandRun) applyDirectory() error {
	s := r.s
	d, err := hotline.ProveDirectory(r.c.Document, s.conventions)
	if err != nil {
		return err
	}
	if err := s.TakesDirectory(d, r.t); err != nil {
		return err
	}
	r.addEntry(hotline.EntryDocument, hotline.Common(), hotline.Outside, &hotline.Document{Raw: r.c.Document})
	vacant := s.vacantSeats()
	s.addDirectory(d)
	r.reassignVacantSeatDuties(s.vacantSeats() &^ vacant)
	if d.Party != s.self {
		p := s.getOrCreatePair(d.Party)
		p.Paced = max(p.Paced, r.t) + directoryPace
		r.ensureTestsScheduled(p)
	} else {
		s.pruneSuspensions()
		for _, p := range s.Peers() {
			r.ensureTestsScheduled(s.getOrCreatePair(p))
		}
		r.openContactTestDuty()
	}
	r.addEffect(Effect{Type: Published, Kind: hotline.KindDirectory, Peer: d.Party, Sequence: d.Number, Time: r.t})
	return nil
}

var directoryPace = hotline.Time(hotline.DirectoryPace.Milliseconds())

// TakesDirectory returns nil if the ledger would accept a verified directory at t, and otherwise
// the reason for refusing it.
func (s *State) TakesDirectory(d *hotline.SignedDirectory, t hotline.Time) error {
	c := s.Convention(t)
	if c == nil {
		return hotline.Refuse(hotline.CodeNeed, "the log has no convention yet")
	}
	newest := s.Directory(d.Party)
	switch {
	case s.conventions[len(s.conventions)-1].Member(d.Party) == nil && c.Member(d.Party) == nil:
		return hotline.Refuse(hotline.CodeDocument, "%s is no longer a party of the convention", d.Party)
	case s.DirectoryNumber(d.Party, d.Number) != nil:
		return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s is already in the ledger", d.Number, d.Party)
	case newest != nil && d.Number+hotline.DirectoryMemory <= newest.Number:
		return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s is too old: directory %d is in force",
			d.Number, d.Party, newest.Number)
	case newest != nil && d.Number > newest.Number && d.Generation < newest.Generation:
		return hotline.Refuse(hotline.CodeOldNumber,
			"the directory takes the log of %s back to generation %d: publish one with the newest generation",
			d.Party, d.Generation)
	case d.Party == s.self && d.Generation != s.generation:
		return hotline.Refuse(hotline.CodeDocument,
			"the directory is for generation %d, but this log has generation %d",
			d.Generation, s.generation)
	}
	if p := s.pairs[d.Party]; p != nil && p.Paced-t > (hotline.DirectoryBurst-1)*directoryPace {
		return hotline.Refuse(hotline.CodeBusy,
			"too many directories of %s at once: the ledger takes one more every %v (SPEC §5.3)", d.Party,
			hotline.DirectoryPace)
	}
	if err := s.checkDeclaredFinalHead(newest, d); err != nil {
		return err
	}
	return s.checkNoKeyReuse(&d.Directory)
}

// checkDeclaredFinalHead checks the final head that a directory declares for a closed log
// generation against the previous directory and the heads that we hold proof of. This keeps a root
// key from cutting off entries for which others hold signatures (CORE §7.5).
func (s *State) checkDeclaredFinalHead(previous, d *hotline.SignedDirectory) error {
	if previous == nil || d.Number < previous.Number || d.Closed == nil {
		return nil
	}
	if d.Generation == previous.Generation {
		if *d.Closed != *previous.Closed {
			return hotline.Refuse(hotline.CodeDocument,
				"directory %d of %s names another last head of generation %d than directory %d",
				d.Number, d.Party, d.Generation-1, previous.Number)
		}
		return nil
	}
	cosigned, proven := s.Cosigned(d.Party), s.getOrCreatePair(d.Party).Head
	switch {
	case cosigned.Generation == d.Generation-1 &&
		(cosigned.Size > d.Closed.Size || cosigned.Size == d.Closed.Size && hotline.ID(cosigned.Root) != d.Closed.Root):
		return hotline.Refuse(hotline.CodeDocument,
			"directory %d of %s closes its log at size %d, but another head of size %d is cosigned here",
			d.Number, d.Party, d.Closed.Size, cosigned.Size)
	case proven.Generation == d.Generation-1 && proven.Size > d.Closed.Size:
		return hotline.Refuse(hotline.CodeDocument,
			"directory %d of %s closes its log at size %d, but a head of size %d is proven here",
			d.Number, d.Party, d.Closed.Size, proven.Size)
	}
	return nil
}

// checkNoKeyReuse refuses a key that is already listed for another role, holder or party. Earlier
// directories of the party may list it for the same holder.
func (s *State) checkNoKeyReuse(d *hotline.Directory) error {
	var taken []string
	for id, uses := range d.Uses() {
		if use, ok := s.keyUses[id]; ok && use != uses[0] {
			taken = append(taken, fmt.Sprintf("the key of %s (%s) is already the %s of %s", uses[0].Place,
				d.Party, use.Place, use.Party))
		}
	}
	if len(taken) == 0 {
		return nil
	}
	slices.Sort(taken) // keep the error independent of map order
	return hotline.Refuse(hotline.CodeDocument, "%s", taken[0])
}

func (s *State) addDirectory(d *hotline.SignedDirectory) {
	list := append(s.directories[d.Party], d)
	slices.SortFunc(list, func(a, b *hotline.SignedDirectory) int { return cmp.Compare(a.Number, b.Number) })
	drop := max(len(list)-hotline.DirectoryMemory, 0)
	for _, old := range list[:drop] {
		for id := range old.Uses() {
			delete(s.keyUses, id)
		}
	}
	s.directories[d.Party] = list[drop:]
	if d.Party == s.self {
		d := s.Directory(s.self)
		s.directoryLadder = defaultLadder(d, 0)
		s.seatDefaults = seatLadders{}
		if slices.ContainsFunc(d.Officers, func(o hotline.Officer) bool { return o.Seat != 0 }) {
			s.seatDefaults = seatLadders{defaultLadder(d, hotline.Diplomatic), defaultLadder(d, hotline.Technical)}
		}
	}
	// Remember a key only while a retained directory lists it. This limits memory, and a state
	// restored from a snapshot knows the same keys.
	for _, kept := range list[drop:] {
		for id, uses := range kept.Uses() {
			s.keyUses[id] = uses[0]
		}
	}
}

// SignsLog reports whether any remembered directory of p lists this log key for this generation of
// its log.
func (s *State) SignsLog(p hotline.Party, generation uint64, log keys.Public) bool {
	return slices.ContainsFunc(s.directories[p], func(d *hotline.SignedDirectory) bool {
		return d.Generation == generation && d.Log == log
	})
}

// LogKeys returns the log keys in the remembered directories of p, newest first.
func (s *State) LogKeys(p hotline.Party) []keys.Public {
	var list []keys.Public
	for _, d := range slices.Backward(s.directories[p]) {
		if !slices.Contains(list, d.Log) {
			list = append(list, d.Log)
		}
	}
	return list
}
