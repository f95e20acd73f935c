package node

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/endpoint"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/sleep"
)

// roster lists the keys that may open each conversation. New documents replace the whole roster, so
// readers never wait.
type roster struct {
	byConversation map[string]map[keys.ID]endpoint.Caller
	nodes          map[string]hotline.Node // of the own party
	officers       []*hotline.Officer      // ours, without those whose desk is closed
	suspended      map[keys.ID]string      // our officers with a suspended key
	peers          []link.Peer
	closed         []hotline.Party // parties without a line, because one side has left
}

type rosterBox struct {
	p atomic.Pointer[roster]
	// held while a roster is made from the ledger, so that an older one never replaces a newer one
	making sync.Mutex

	// Under making.
	listed *roster        // the roster without guests; nil until the first change
	guests []hotline.Node // of our group, although the documents in force do not list them
}

func (b *rosterBox) get() *roster { return b.p.Load() }

// set puts r in force, with the guests. b.making is held.
func (b *rosterBox) set(r *roster) {
	b.listed = r
	if len(b.guests) > 0 {
		with := *r
		with.nodes, with.byConversation = maps.Clone(r.nodes), maps.Clone(r.byConversation)
		with.byConversation[replica.ALPN] = maps.Clone(r.byConversation[replica.ALPN])
		with.move(b.guests)
		r = &with
	}
	b.p.Store(r)
}

// invite replaces the guests, and reports whether that is a change.
func (b *rosterBox) invite(guests []hotline.Node) bool {
	b.making.Lock()
	defer b.making.Unlock()
	if slices.Equal(guests, b.guests) {
		return false
	}
	b.guests = guests
	b.set(cmp.Or(b.listed, b.get()))
	return true
}

// newRoster lists the keys of the newest directories.
func newRoster(self hotline.Party, directories []*hotline.SignedDirectory) *roster {
	peers := map[keys.ID]endpoint.Caller{}
	r := &roster{
		byConversation: map[string]map[keys.ID]endpoint.Caller{link.ALPN: peers, link.ALPN2: peers, replica.ALPN: {},
			desk.ALPN: {}},
		nodes: map[string]hotline.Node{},
	}
	for _, d := range directories {
		if d.Party == self {
			r.own(d)
			continue
		}
		if !d.KeepsLog() {
			continue // envelopes alone reach the party
		}
		r.peers = append(r.peers, link.Peer{Party: d.Party, Nodes: d.Nodes})
		for _, n := range d.Nodes {
			peers[n.Key.ID()] = endpoint.Caller{Party: d.Party, Name: n.Name}
		}
	}
	slices.SortFunc(r.peers, func(a, b link.Peer) int { return cmp.Compare(a.Party, b.Party) })
	return r
}

func (r *roster) own(d *hotline.SignedDirectory) {
	for _, n := range d.Nodes {
		r.nodes[n.Name] = n
		r.byConversation[replica.ALPN][n.Key.ID()] = endpoint.Caller{Party: d.Party, Name: n.Name}
	}
	for i := range d.Officers {
		o := &d.Officers[i]
		if o.Revoked == 0 {
			r.byConversation[desk.ALPN][o.Key.ID()] = endpoint.Caller{Party: d.Party, Name: o.Name, Officer: o}
			r.officers = append(r.officers, o)
		}
	}
}

// suspend closes the desks of the keys with these ids.
func (r *roster) suspend(ids []string) {
	r.suspended = map[keys.ID]string{}
	r.officers = slices.DeleteFunc(r.officers, func(o *hotline.Officer) bool {
		if len(ids) == 0 || !slices.Contains(ids, o.Key.ID().String()) {
			return false
		}
		r.suspended[o.Key.ID()] = o.Name
		delete(r.byConversation[desk.ALPN], o.Key.ID())
		return true
	})
}

// active returns the officers with one of the roles who can work at t.
func (r *roster) active(t hotline.Time, roles ...hotline.Role) (names []string) {
	for _, o := range r.officers {
		if o.InForce(t) && o.Has(roles...) {
			names = append(names, o.Name)
		}
	}
	return names
}

// standIns returns who is paged for a duty in place of a rung's targets if none of those can work
// any more, and nil otherwise. The ledger keeps the targets that the ladder gave: its decisions
// must replay in every version (SPEC §6.10).
func (r *roster) standIns(duty hotline.Duty, targets []string, t hotline.Time) []string {
	valid := func(o *hotline.Officer) bool { return o.InForce(t) && slices.Contains(targets, o.Name) }
	if len(targets) == 0 || slices.ContainsFunc(r.officers, valid) {
		return nil
	}
	if names := r.active(t, hotline.Liaison); duty == hotline.DutyAcknowledge && len(names) > 0 {
		return names
	}
	return r.active(t, hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority)
}

// move takes addresses and keys of the own nodes from a directory that the ledger lacks. Nodes that
// have left this directory stay: each may still have a vote.
func (r *roster) move(nodes []hotline.Node) {
	for _, n := range nodes {
		delete(r.byConversation[replica.ALPN], r.nodes[n.Name].Key.ID())
	}
	for _, n := range nodes {
		r.nodes[n.Name] = n
		r.byConversation[replica.ALPN][n.Key.ID()] = endpoint.Caller{Name: n.Name}
	}
}

// Owner implements endpoint.Roster.
func (b *rosterBox) Owner(alpn string, key keys.Public) (endpoint.Caller, bool) {
	c, ok := b.get().byConversation[alpn][key.ID()]
	return c, ok
}

// Member implements endpoint.Roster.
func (b *rosterBox) Member(name string) (hotline.Node, bool) {
	n, ok := b.get().nodes[name]
	return n, ok
}

// HasNode implements endpoint.Roster.
func (b *rosterBox) HasNode(match func(hotline.Node) bool) bool {
	r := b.get()
	for _, n := range r.nodes {
		if match(n) {
			return true
		}
	}
	return slices.ContainsFunc(r.peers, func(p link.Peer) bool { return slices.ContainsFunc(p.Nodes, match) })
}

// nodesOf returns the nodes of a peer. The index of a node is its path (link.Line); a party without
// a line has no nodes here.
func (r *roster) nodesOf(p hotline.Party) []hotline.Node {
	i := slices.IndexFunc(r.peers, func(x link.Peer) bool { return x.Party == p })
	if i < 0 {
		return nil
	}
	return r.peers[i].Nodes
}

// directoriesOf returns the newest directory of each party in the ledger.
func directoriesOf(s *ledger.State) []*hotline.SignedDirectory {
	var list []*hotline.SignedDirectory
	for _, p := range append(s.Peers(), s.Self()) {
		if d := s.Directory(p); d != nil {
			list = append(list, d)
		}
	}
	return list
}

// closedLines returns the parties without a line at t (SPEC §5.1 rule 11): those that have left,
// and all others once the own party has left.
func closedLines(s *ledger.State, t hotline.Time) (closed []hotline.Party) {
	gone := s.LineClosed(s.Self(), t)
	for _, c := range s.Conventions() {
		for _, m := range c.Parties {
			if m.Party != s.Self() && !slices.Contains(closed, m.Party) && (gone || s.LineClosed(m.Party, t)) {
				closed = append(closed, m.Party)
			}
		}
	}
	return closed
}

// keepRoster closes the lines to a party that has left at the end of the overlap. No document
// announces this moment, so keepRoster looks at the clock.
func (n *Node) keepRoster(ctx context.Context) {
	for ; ctx.Err() == nil; sleep.Second(ctx) {
		var closed []hotline.Party
		n.store.View(func(s *ledger.State) { closed = closedLines(s, n.now()) })
		if !slices.Equal(closed, n.roster.get().closed) {
			n.newRoster()
		}
	}
}

// newRoster follows the documents in force. It runs under Apply and Restore, and must not wait.
func (n *Node) newRoster() {
	n.accepted.change()
	if !n.makeRoster() {
		return
	}
	select {
	case <-n.ready:
		n.follow()
	default: // Open calls follow later
	}
}

// makeRoster makes a new roster from the ledger. It returns false if the ledger has no own
// directory yet: the documents folder still counts.
func (n *Node) makeRoster() bool {
	n.roster.making.Lock()
	defer n.roster.making.Unlock()
	var list []*hotline.SignedDirectory
	var closed []hotline.Party
	var suspended []string
	var number, generation uint64 // of the own directory; 0: none
	n.store.View(func(s *ledger.State) {
		list, generation, closed = directoriesOf(s), s.Generation(), closedLines(s, n.now())
		if d := s.Directory(s.Self()); d != nil {
			number, suspended = d.Number, n.suspendedUnder(d.Number, s.Suspensions())
		}
	})
	if number == 0 {
		return false
	}
	// For parties without a directory in the ledger, the documents folder counts.
	have := map[hotline.Party]bool{}
	for _, d := range list {
		have[d.Party] = true
	}
	for _, d := range newest(n.docs) {
		// A log that waits for its peers cannot take their new addresses.
		older := func(x *hotline.SignedDirectory) bool { return x.Party == d.Party && x.Number < d.Number }
		if i := slices.IndexFunc(list, older); i >= 0 && n.heads.restoredAtStart &&
			d.Party != hotline.Party(n.cfg.Party) {
			list[i] = d
		}
		if !have[d.Party] {
			list = append(list, d)
		}
	}
	list = slices.DeleteFunc(list, func(d *hotline.SignedDirectory) bool { return slices.Contains(closed, d.Party) })
	r := newRoster(hotline.Party(n.cfg.Party), list)
	r.closed = closed
	r.suspend(suspended)
	// If all nodes of a group have moved, they find each other only at the new addresses. The
	// ledger takes the new directory only after they have a leader.
	if d := n.docs.Directory(hotline.Party(n.cfg.Party)); d.Number > number && d.Generation == generation {
		r.move(d.Nodes)
	}
	n.roster.set(r)
	return true
}

// follow applies the roster to the line and to all connections.
func (n *Node) follow() {
	n.followMu.Lock()
	defer n.followMu.Unlock()
	r := n.roster.get()
	n.line.SetPeers(r.peers)
	n.lines.keep(r.peers)
	n.end.Reauthorize()
}
