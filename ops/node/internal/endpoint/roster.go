package endpoint

import (
	"cmp"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
)

// Roster lists the keys that may connect. It is never modified once in force, so readers need no
// lock.
type Roster struct {
	callers map[string]map[keys.ID]Caller // permitted callers, by ALPN protocol and key
	Nodes   map[string]hotline.Node       // our group's nodes, by name
	// our officers, except revoked and suspended ones
	Officers  []*hotline.Officer
	Suspended map[keys.ID]string // names of our officers whose key is suspended
	Peers     []link.Peer
	closed    []hotline.Party // parties without a line, because they or we have left
}

// newRoster builds the roster of party self from the newest directory of each party.
func newRoster(self hotline.Party, directories []*hotline.SignedDirectory) *Roster {
	peers, officers := map[keys.ID]Caller{}, map[keys.ID]Caller{}
	r := &Roster{
		callers: map[string]map[keys.ID]Caller{link.ALPN: peers, link.ALPN2: peers, replica.ALPN: {},
			desk.ALPN: officers},
		Nodes: map[string]hotline.Node{},
	}
	for _, d := range directories {
		if d.Party == self {
			r.addOwnDirectory(d)
			continue
		}
		if !d.KeepsLog() {
			continue // a party without nodes is reached only by envelopes
		}
		r.Peers = append(r.Peers, link.Peer{Party: d.Party, Nodes: d.Nodes})
		for _, n := range d.Nodes {
			peers[n.Key.ID()] = Caller{Party: d.Party, Name: n.Name}
		}
	}
	slices.SortFunc(r.Peers, func(a, b link.Peer) int { return cmp.Compare(a.Party, b.Party) })
	return r
}

func (r *Roster) addOwnDirectory(d *hotline.SignedDirectory) {
	for _, n := range d.Nodes {
		r.Nodes[n.Name] = n
		r.callers[replica.ALPN][n.Key.ID()] = Caller{Party: d.Party, Name: n.Name}
	}
	for i := range d.Officers {
		o := &d.Officers[i]
		if o.Revoked == 0 {
			r.callers[desk.ALPN][o.Key.ID()] = Caller{Party: d.Party, Name: o.Name, Officer: o}
			r.Officers = append(r.Officers, o)
		}
	}
}

// removeSuspendedOfficers removes the officers whose keys have these ids.
func (r *Roster) removeSuspendedOfficers(keyIDs []string) {
	r.Suspended = map[keys.ID]string{}
	r.Officers = slices.DeleteFunc(r.Officers, func(o *hotline.Officer) bool {
		if len(keyIDs) == 0 || !slices.Contains(keyIDs, o.Key.ID().String()) {
			return false
		}
		r.Suspended[o.Key.ID()] = o.Name
		delete(r.callers[desk.ALPN], o.Key.ID())
		return true
	})
}

// ActiveOfficers returns the officers who have one of the roles and a valid key at t.
func (r *Roster) ActiveOfficers(t hotline.Time, roles ...hotline.Role) (names []string) {
	for _, o := range r.Officers {
		if o.InForce(t) && o.Has(roles...) {
			names = append(names, o.Name)
		}
	}
	return names
}

// Technicians returns whom to page when the party is not ready.
func (r *Roster) Technicians(now hotline.Time) []string {
	targets := r.ActiveOfficers(now, hotline.Technician)
	if len(targets) == 0 {
		targets = r.ActiveOfficers(now, hotline.Authority)
	}
	if len(targets) == 0 { // all keys have expired, but their owners can still be paged
		for _, o := range r.Officers {
			if o.Has(hotline.Technician, hotline.Authority) {
				targets = append(targets, o.Name)
			}
		}
	}
	return targets
}

// Substitutes returns whom to page for a duty if none of a rung's targets can work any more, and
// nil otherwise. The ledger keeps the original targets, because its decisions must replay the same
// in every version (SPEC §6.10).
func (r *Roster) Substitutes(duty hotline.Duty, targets []string, t hotline.Time) []string {
	valid := func(o *hotline.Officer) bool { return o.InForce(t) && slices.Contains(targets, o.Name) }
	if len(targets) == 0 || slices.ContainsFunc(r.Officers, valid) {
		return nil
	}
	return r.Able(duty, t, func(string) bool { return true })
}

// Able returns the available officers who can act on a duty at t: the liaisons for an
// acknowledgement. For any other duty, or if no liaison is available, it returns the whole watch.
func (r *Roster) Able(duty hotline.Duty, t hotline.Time, isAvailable func(officer string) bool) []string {
	with := func(roles ...hotline.Role) []string {
		return slices.DeleteFunc(r.ActiveOfficers(t, roles...), func(name string) bool { return !isAvailable(name) })
	}
	if names := with(hotline.Liaison); duty == hotline.DutyAcknowledge && len(names) > 0 {
		return names
	}
	return with(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority)
}

// setOwnNodeAddressesAndKeys takes addresses and keys of our nodes from a directory that the ledger
// lacks. Nodes missing from that directory stay, because they may still be voters.
func (r *Roster) setOwnNodeAddressesAndKeys(nodes []hotline.Node) {
	for _, n := range nodes {
		delete(r.callers[replica.ALPN], r.Nodes[n.Name].Key.ID())
	}
	for _, n := range nodes {
		r.Nodes[n.Name] = n
		r.callers[replica.ALPN][n.Key.ID()] = Caller{Name: n.Name}
	}
}

// NodesOf returns the nodes of a peer, indexed by path (see link.Line), or nil if we have no line
// to it.
func (r *Roster) NodesOf(p hotline.Party) []hotline.Node {
	i := slices.IndexFunc(r.Peers, func(x link.Peer) bool { return x.Party == p })
	if i < 0 {
		return nil
	}
	return r.Peers[i].Nodes
}
