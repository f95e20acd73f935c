package main

import (
	"cmp"
	"maps"
	"slices"
)

const directoryMemory = 64 // CORE §11

// documents are all that the log holds, oldest first: statements in flight name older ones.
type documents struct {
	conventionID hash
	versions     []*convention
	directories  map[string][]*directory
}

func (ds *documents) newestVersion() *convention {
	if len(ds.versions) == 0 {
		return &convention{}
	}
	return ds.versions[len(ds.versions)-1]
}

func (ds *documents) versionAt(t int64) *convention {
	for _, c := range slices.Backward(ds.versions) {
		if c.ValidFrom <= t {
			return c
		}
	}
	return ds.versions[0]
}

// lineVersion is the version in force or, for a party that has left, the one before until the
// overlap ends. It is nil if there is no line to the party (CORE §5.1 rule 11).
func (ds *documents) lineVersion(party string) *convention {
	c := ds.versionAt(now())
	if c.member(party) == nil && c.Version > 1 && now() < c.ValidFrom+int64(c.Overlap) {
		c = ds.versions[c.Version-2]
	}
	if c.member(party) == nil {
		return nil
	}
	return c
}

// newest returns an empty directory for a party that has none.
func (ds *documents) newest(party string) *directory {
	if l := ds.directories[party]; len(l) > 0 {
		return l[len(l)-1]
	}
	return &directory{}
}

func (ds *documents) numbered(party string, number uint64) *directory {
	for _, d := range ds.directories[party] {
		if d.Number == number {
			return d
		}
	}
	return nil
}

func (ds *documents) keysOf(party string) map[hash]publicKey {
	known := map[hash]publicKey{}
	for _, d := range ds.directories[party] {
		for _, key := range d.signingKeys() {
			known[key.id()] = key
		}
	}
	return known
}

func (ds *documents) logKeys(party string, generation uint64) (all []publicKey) {
	for _, d := range ds.directories[party] {
		if d.Generation == generation {
			all = append(all, d.Log)
		}
	}
	return all
}

// add takes a document that has been checked.
func (ds *documents) add(s *statement) error {
	if s.Kind == kindConvention {
		c, err := parseConvention(s)
		if err != nil {
			return err
		}
		ds.versions = append(ds.versions, c)
		ds.conventionID = digest(ds.versions[0].signed.Payload)
		return nil
	}
	d, err := parseDirectory(s)
	if err != nil {
		return err
	}
	l := append(ds.directories[d.Party], d)
	slices.SortFunc(l, func(a, b *directory) int { return cmp.Compare(a.Number, b.Number) })
	ds.directories[d.Party] = l
	return nil
}

// checkDirectory checks CORE §5.3 rules 1, 3 and 4.
func (ds *documents) checkDirectory(d *directory) error {
	if d.signed.Version > ds.newestVersion().Version {
		return refusal("need")
	}
	var m *member
	for _, c := range ds.versions[ds.versionAt(now()).Version-1:] {
		m = cmp.Or(c.member(d.Party), m)
	}
	if m == nil {
		return refusal("wrong-sender")
	}
	if err := d.verify(m.Root); err != nil {
		return err
	}
	observes := func(o officer) bool { return subset(o.Roles, []string{"auditor", "technician"}) }
	if m.Observer && !every(d.Officers, observes) { // CORE §5.1 rule 10
		return badDocument
	}
	if last := ds.newest(d.Party); ds.numbered(d.Party, d.Number) != nil ||
		d.Number < last.Number && last.Number-d.Number >= directoryMemory ||
		d.Number > last.Number && d.Generation < last.Generation {
		return refusal("old-number")
	}
	taken := ds.newestVersion().roots()
	for party := range ds.directories {
		if party != d.Party {
			maps.Copy(taken, ds.keysOf(party))
		}
	}
	for _, key := range d.signingKeys() {
		if _, twice := taken[key.id()]; twice {
			return badDocument
		}
		taken[key.id()] = key
	}
	return nil
}

// takeDocument verifies a document, and logs it once (CORE §7.2 rule 4).
func (n *node) takeDocument(raw []byte) error {
	s, err := parseStatement(raw)
	switch {
	case err != nil:
		return err
	case n.held[s.id()]:
		return nil
	case s.Convention != n.conventionID:
		return refusal("convention")
	case s.Kind == kindConvention:
		err = n.admitConvention(s)
	case s.Kind == kindDirectory:
		err = n.admitDirectory(s)
	default:
		err = badDocument
	}
	if err != nil {
		return err
	}
	if n.log.size() == 0 {
		genesis := map[int]any{1: n.me.Party, 2: ourGeneration, 3: digest(s.Payload), 4: 1}
		if err := n.commit(n.newEntry(entryGenesis, scope{}, genesis)); err != nil {
			return err
		}
	}
	return n.commit(n.newEntry(entryDocument, scope{}, document{raw}))
}

func (n *node) admitConvention(s *statement) error {
	c, err := parseConvention(s)
	if err != nil {
		return err
	}
	if c.Suite != 3 {
		return badDocument
	}
	return c.follows(n.newestVersion())
}

// admitDirectory lets no new generation cut off what we can prove (CORE §7.5 rule 2).
func (n *node) admitDirectory(s *statement) error {
	d, err := parseDirectory(s)
	if err != nil {
		return err
	}
	if err := n.checkDirectory(d); err != nil {
		return err
	}
	last := n.newest(d.Party)
	closed := origin(d.Party, last.Generation)
	seen := n.witnessed[closed].Head
	cuts := max(seen.Size, n.proven[closed]) > d.Closed.Size ||
		seen.Size == d.Closed.Size && seen.Root != d.Closed.Root
	if d.Generation > last.Generation && cuts ||
		d.Generation == last.Generation && d.Closed != last.Closed {
		return badDocument
	}
	return nil
}
