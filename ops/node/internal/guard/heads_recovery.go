package guard

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/party/recovery"
)

// CopyPeerHeadsTo adds the peers' answers to a recovery record.
func (g *Heads) CopyPeerHeadsTo(r *recovery.Record) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var shown []*recovery.Head
	for p, list := range g.newest {
		for _, h := range list {
			shown = append(shown, &h.Head)
		}
		h, old := g.largest(p), r.Heads[p]
		if old != nil {
			shown = append(shown, old)
		}
		if old == nil || h.compare(&provenHead{Head: *old}) > 0 {
			r.Heads[p] = &h.Head
		}
		r.Generation = max(r.Generation, h.Generation)
	}
	r.Diverges = r.Diverges || g.showTwoHistories(r, append(shown, r.SignedHeads()...))

	for p := range g.answered {
		if _, ok := r.Heads[p]; !ok {
			r.Heads[p] = nil
		}
	}
	r.Absent = slices.DeleteFunc(r.Absent, func(p hotline.Party) bool { return g.answered[p] })
	r.NoHead = slices.DeleteFunc(r.NoHead, func(p hotline.Party) bool { return g.answered[p] || g.newest[p] != nil })
	for _, p := range slices.Sorted(maps.Keys(g.answered)) {
		if g.headless[p] {
			r.NoHead = append(r.NoHead, p)
		}
	}
}

// showTwoHistories reports whether a head of the lost generation contradicts the restored log, or
// another of these heads. Beyond the end of that log, only heads of equal size can be compared.
func (g *Heads) showTwoHistories(r *recovery.Record, shown []*recovery.Head) bool {
	roots := map[uint64][]byte{} // by size
	for _, h := range shown {
		if h.Generation != r.Generation || h == r.Backup {
			continue
		}
		if h.Size <= r.EntriesInBackup() {
			if root, err := g.Store.RootAt(h.Size); err == nil {
				roots[h.Size] = root[:]
			}
		}
		if root, known := roots[h.Size]; known && !slices.Equal(root, h.Root) {
			return true
		}
		roots[h.Size] = h.Root
	}
	return false
}

// NamesNoHead reports whether a party has said hello, but only with field 9 and without a head. So
// does a node that is starting, and for good a program that keeps no heads (CORE §9.4).
func (g *Heads) NamesNoHead(p hotline.Party) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.headless[p]
}

// CheckLostLaddersReplaced returns an error if an escalation ladder was lost with the log and no
// authority has set it again.
func (g *Heads) CheckLostLaddersReplaced() error {
	r := g.Recovery
	if r == nil || r.InProgress() {
		return nil
	}
	var set []recovery.Ladder
	g.Store.View(func(s *ledger.State) { set = NonDefaultLadders(s) })
	for _, l := range r.Ladders {
		if !slices.ContainsFunc(set, func(x recovery.Ladder) bool { return x.Seat == l.Seat }) {
			return errors.New("the ladder was lost with the log, and only the default one is in force")
		}
	}
	// Without a backup nobody knows whether a ladder was set. Warn until one is set, or until
	// hotlined recover --no-ladder removes the recovery record.
	if _, err := os.Stat(filepath.Join(g.data, recovery.File)); err == nil && r.Backup == nil && len(set) == 0 {
		return errors.New("any ladder was lost with the log, and only the default one is in force")
	}
	return nil
}

// NonDefaultLadders returns the ladders that an authority has set.
func NonDefaultLadders(s *ledger.State) (list []recovery.Ladder) {
	for _, seat := range []hotline.Seats{0, hotline.Diplomatic, hotline.Technical} {
		if l := s.LadderOf(seat); l.Number > 0 && (seat == 0 || l != s.Ladder()) {
			list = append(list, recovery.Ladder{Seat: seat, Body: hotline.MustMarshal(l)})
		}
	}
	return list
}
