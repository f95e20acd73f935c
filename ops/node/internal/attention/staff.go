package attention

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// watchRoles are the roles of the officers who keep the watch. Each of them may telephone a peer.
var watchRoles = []hotline.Role{hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority}

// staff finds the officers who can act on an item, by role, seat and rota.
type staff struct {
	*Facts
	inForce []*hotline.Officer
	known   map[audienceKey]*audience // a flood asks the same question thousands of times
}

func newStaff(f *Facts) *staff {
	expired := func(o *hotline.Officer) bool { return !o.InForce(f.Now) }
	return &staff{Facts: f, inForce: slices.DeleteFunc(slices.Clone(f.Officers), expired),
		known: map[audienceKey]*audience{}}
}

// rungSet selects the rungs of a ladder for duties that we owe, for received statements, or both.
type rungSet uint8

const (
	owing rungSet = 1 << iota
	receiving
)

// audience holds the officers for one kind of item. Each list includes the one before it.
type audience struct {
	first []string // on call at the lowest rung that names an able officer
	wider []string // on call at any rung
	able  []string // on call or not
}

type audienceKey struct {
	ladder *hotline.Ladder
	rungs  rungSet
	seat   hotline.Seats
	roles  [4]hotline.Role
}

// audience returns the officers with one of the roles who may sign for a seat. If the ladder names
// none of them, it returns them all.
func (s *staff) audience(l *hotline.Ladder, rungs rungSet, seat hotline.Seats, roles ...hotline.Role) *audience {
	key := audienceKey{ladder: l, rungs: rungs, seat: seat}
	copy(key.roles[:], roles)
	if a := s.known[key]; a != nil {
		return a
	}
	a := &audience{able: s.withRoles(seat, roles...)}
	if a.able == nil { // others act for a vacant seat
		a.able = s.orAnybody(s.withRoles(0, roles...))
	}
	for set, list := range [][]hotline.Rung{owing: l.Owing, receiving: l.Receiving} {
		if rungs&rungSet(set) == 0 {
			continue
		}
		var lowest []string
		for _, r := range list {
			onCall := slices.DeleteFunc(l.OnCall(r.Targets, s.Now),
				func(name string) bool { return !slices.Contains(a.able, name) })
			if len(lowest) == 0 {
				lowest = onCall
			}
			a.wider = union(a.wider, onCall)
		}
		a.first = union(a.first, lowest)
	}
	if len(a.wider) == 0 {
		a.first, a.wider = a.able, a.able
	}
	s.known[key] = a
	return a
}

// callers returns the officers who telephone a peer: first those who receive its warnings.
func (s *staff) callers(seat hotline.Seats) audience {
	a := *s.senders(seat)
	a.first = s.audience(s.State.LadderOf(seat), receiving, 0, watchRoles...).first
	a.wider = union(a.wider, a.first)
	return a
}

// senders returns the officers who telephone a peer or write to it again.
func (s *staff) senders(seat hotline.Seats) *audience {
	return s.audience(s.State.LadderOf(seat), owing|receiving, 0, watchRoles...)
}

// upToDeadline returns the officers whom the ladder for our duties pages until a deadline passes.
func (s *staff) upToDeadline(seat hotline.Seats) (names []string) {
	l := s.State.LadderOf(seat)
	for _, r := range l.Owing {
		if r.Permille <= hotline.Deadline {
			names = union(names, l.OnCall(r.Targets, s.Now))
		}
	}
	return union(names, s.audience(l, owing, 0, hotline.Operator).first)
}

func (s *staff) withRoles(seat hotline.Seats, roles ...hotline.Role) (names []string) {
	for _, o := range s.inForce {
		if o.Has(roles...) && o.Serves(seat) {
			names = append(names, o.Name)
		}
	}
	return names
}

func (s *staff) withKeys(ids ...keys.ID) (names []string) {
	for _, o := range s.inForce {
		if slices.Contains(ids, o.Key.ID()) {
			names = append(names, o.Name)
		}
	}
	return names
}

// ableAuthors returns the authors of a draft who still have their key and their role. The ledger
// takes the statement only if all of them do.
func (s *staff) ableAuthors(h *hotline.Header) (names []string) {
	roles := h.Kind.Rules().Authors
	for _, o := range s.inForce {
		if i := slices.Index(h.Authors, o.Key.ID()); i >= 0 && (i >= len(roles) || o.Has(roles[i]...)) {
			names = append(names, o.Name)
		}
	}
	return names
}

// orAnybody returns names or, if there are none, the whole watch. Officers whose keys have all
// expired can still be woken, and can telephone.
func (s *staff) orAnybody(names []string) []string {
	if len(names) == 0 {
		names = s.withRoles(0, watchRoles...)
	}
	if len(names) == 0 {
		for _, o := range s.Officers {
			if o.Has(watchRoles...) {
				names = append(names, o.Name)
			}
		}
	}
	return names
}

// union returns the names of both lists, sorted.
func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
