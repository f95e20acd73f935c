package sensor

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

const (
	// maxPending bounds the packets that wait for further lines. Suricata writes the alerts of one
	// packet one after the other, but another thread may write lines between them.
	maxPending = 4096
	// maxDistinct bounds the addresses and ports that all hits of one reading store, and so the
	// memory: each takes about 64 bytes.
	maxDistinct = 1 << 20
)

// packetID names one packet: by flow and time where the sensor numbers flows, else by time,
// addresses and ports.
type packetID struct {
	sensor           string
	flow             uint64
	at               int64
	from, to         netip.Addr
	fromPort, toPort uint16
}

func (o *observation) packet() packetID {
	id := packetID{sensor: o.sensor, flow: o.flow, at: o.at.UnixNano()}
	if o.flow == 0 {
		id.from, id.to, id.fromPort, id.toPort = o.sender, o.addressee, o.fromPort, o.destPort
	}
	return id
}

// event is one packet with every rule that matched it, one report, or one flow record.
type event struct {
	observation
	lines      int
	signatures []string
	lists      []string
}

// aggregate is a growing hit.
type aggregate struct {
	id      groupID
	room    *room
	hit     hotline.Hit
	anchor  time.Time
	lines   int
	from    map[netip.Addr]struct{}
	to      map[netip.Addr]struct{}
	ports   map[uint16]struct{}
	hints   map[netip.Addr]string // countries in the feed
	remarks remark

	// The fields below are for a feed that is followed.
	base    [3]uint   // totals of from, to and ports before a restart: lower bounds
	dirty   bool      // the hit has grown since toldAt
	told    bool      // the reader has returned the hit before
	toldAt  time.Time // time of the last return
	touched time.Time // time of the last event, by the reader's clock
}

// room bounds the number and the memory of hits. Hits that ring have their own room, so noise takes
// no place from them.
type room struct {
	hits  int // at most Options.MaxHits
	spare int // addresses and ports that the hits may still store
}

// gatherer turns observations into hits in two steps: lines of one packet into an event, events of
// one attack into a hit.
type gatherer struct {
	source    string
	territory *Prefixes
	opt       *Options
	pending   map[packetID]*event
	queue     []packetID
	open      map[opening]*aggregate
	all       []*aggregate
	rooms     [2]room   // for hits that ring, and for all others
	refused   int       // lines without room for their hit
	lost      int       // refused lines of hits that ring
	follow    bool      // the feed goes on: makeRoom ends old hits in favour of new ones
	now       time.Time // of the reader, in a followed feed
	evicted   []*aggregate
	left      uint64 // hits of the last reading that ring nowhere
}

func newGatherer(source string, territory *Prefixes, opt *Options) *gatherer {
	return &gatherer{
		source: source, territory: territory, opt: opt, rooms: [2]room{{spare: maxDistinct}, {spare: maxDistinct}},
		pending: make(map[packetID]*event), open: make(map[opening]*aggregate),
	}
}

// observe takes one observation, and merges the lines of one packet. Only Suricata writes several
// lines for one packet.
func (g *gatherer) observe(o *observation) {
	if g.source != SourceSuricata {
		e := &event{observation: *o}
		e.take(o)
		g.count(e)
		return
	}
	id := o.packet()
	e, waiting := g.pending[id]
	if !waiting {
		if len(g.queue) == maxPending {
			g.settle(g.queue[0])
			g.queue = g.queue[1:]
		}
		e = &event{observation: *o}
		g.pending[id] = e
		g.queue = append(g.queue, id)
	} else {
		e.join(o)
	}
	e.take(o)
}

func (e *event) take(o *observation) {
	e.lines++
	if o.listed {
		e.lists = addSignature(e.lists, o.signature, &e.remarks)
	} else {
		e.signatures = addSignature(e.signatures, o.signature, &e.remarks)
	}
}

// join merges another line of the same packet. In any order of the lines, a rule that names
// attacker and target beats a rule without these roles, a rule about behaviour beats an address
// list, and an attack beats every other nature.
func (e *event) join(o *observation) {
	e.remarks |= o.remarks &^ (remarkRoles | natureRemarks[o.nature])
	switch {
	case e.remarks&remarkOpposed != 0:
	case o.named && !e.named:
		e.from, e.to, e.port, e.named = o.from, o.to, o.port, true
		e.remarks &^= remarkRoles
	case o.named && (o.from != e.from || o.to != e.to):
		e.from, e.to, e.port, e.named = e.sender, e.addressee, e.destPort, false
		e.remarks |= remarkOpposed | remarkRoles
	}
	if e.listed && !o.listed {
		e.family, e.listed = o.family, false
		e.become(o.nature)
	} else if o.listed == e.listed && o.nature == hotline.HitAttack {
		e.become(o.nature)
	}
}

func (e *event) become(n hotline.HitNature) {
	e.remarks = e.remarks&^natureRemarks[e.nature] | natureRemarks[n]
	e.nature = n
}

// settle ends the wait of a packet, and counts its event.
func (g *gatherer) settle(id packetID) {
	e := g.pending[id]
	delete(g.pending, id)
	g.count(e)
}

// count adds an event to its hit, and begins the hit if there is none. Without room for a new hit,
// the event counts as refused.
func (g *gatherer) count(e *event) {
	group := g.classify(e)
	a := g.find(group, e.at)
	if a == nil {
		if r := g.room(&group); r.hits >= g.opt.MaxHits && !g.makeRoom(r) {
			g.refused += e.lines
			if r == &g.rooms[0] {
				g.lost += e.lines
			}
			return
		}
		a = g.newAggregate(group, e)
		g.enter(a)
	}
	g.add(a, e)
}

// opening is the key of a hit in gatherer.open: its group, and the window of its first event. A
// group has at most one hit in each window, because a second event in the same window joins the
// first hit.
type opening struct {
	groupID
	window int64 // lengths of a window since 1970
}

func (g *gatherer) opening(id groupID, at time.Time) opening {
	return opening{id, at.UnixMilli() / g.opt.Window.Milliseconds()}
}

// find returns the hit of a group for an event at a time, or nil. A group may have several hits,
// because the events of a report may come in any order of their times.
func (g *gatherer) find(id groupID, at time.Time) *aggregate {
	o := g.opening(id, at)
	for _, window := range []int64{o.window, o.window - 1, o.window + 1} {
		o.window = window
		if a := g.open[o]; a != nil && within(a.anchor, at, g.opt.Window) {
			return a
		}
	}
	return nil
}

// room returns the room for hits of a group.
func (g *gatherer) room(id *groupID) *room {
	if id.Measure == measureParty || g.opt.Rings(&hotline.Hit{Direction: id.Direction, Nature: id.Nature}) {
		return &g.rooms[0]
	}
	return &g.rooms[1]
}

func (g *gatherer) enter(a *aggregate) {
	a.room.hits++
	g.open[g.opening(a.id, a.anchor)] = a
	g.all = append(g.all, a)
}

// within reports whether an event at a time joins the hit with its first line at anchor. Lines may
// be out of order, so the window reaches to both sides of anchor. The window does not move with
// later events: an attack of a day rings each hour.
func within(anchor, at time.Time, window time.Duration) bool {
	return at.Sub(anchor).Abs() <= window
}

func (g *gatherer) newAggregate(id groupID, e *event) *aggregate {
	at := e.at.UnixMilli()
	return &aggregate{
		id: id, room: g.room(&id), anchor: e.at,
		from: make(map[netip.Addr]struct{}), to: make(map[netip.Addr]struct{}), ports: make(map[uint16]struct{}),
		hit: hotline.Hit{
			Key: id.key(g.source, at), Source: g.source, Sensor: id.Sensor, First: at, Last: at, Nature: id.Nature,
			Direction: id.Direction, RolesConfirmed: id.Named, Protocol: id.Protocol, Evidence: id.Evidence,
			DestinationKnown: id.Known,
			Territory:        g.territory.Digest(), To: []string{},
		},
	}
}

// add adds an event to a hit.
func (g *gatherer) add(a *aggregate, e *event) {
	h, at := &a.hit, e.at.UnixMilli()
	h.First, h.Last = min(h.First, at), max(h.Last, at)
	h.Count++
	a.lines += e.lines
	a.dirty, a.touched = true, g.now
	signatures := e.signatures
	if e.listed {
		signatures = e.lists
	}
	for _, text := range signatures {
		h.Signatures = addSignature(h.Signatures, text, &a.remarks)
	}
	if e.flow != 0 {
		h.Flows = appendNew(h.Flows, e.flow, hotline.MaxHitFlows)
	}
	a.remarks |= e.remarks
	h.From = g.show(a, h.From, a.from, e.from, e.hint[0])
	if e.to.IsValid() {
		h.To = g.show(a, h.To, a.to, e.to, e.hint[1])
	}
	if e.port != 0 && !distinguish(a.ports, e.port, a.room) {
		a.remarks |= remarkInexact
	}
}

// show counts an address of a hit. It returns the list of shown addresses, with this one if there
// is room.
func (g *gatherer) show(a *aggregate, list []string, set map[netip.Addr]struct{}, addr netip.Addr,
	hint string) []string {
	if _, known := set[addr]; known {
		return list
	}
	if !distinguish(set, addr, a.room) {
		a.remarks |= remarkInexact
	}
	if len(list) >= hotline.MaxHitAddresses {
		return list
	}
	if hint != "" {
		if a.hints == nil {
			a.hints = make(map[netip.Addr]string)
		}
		a.hints[addr] = hint
	}
	return appendNew(list, addr.String(), hotline.MaxHitAddresses)
}

// distinguish adds a value to a set. It returns false if the set or the room is full.
func distinguish[T comparable](set map[T]struct{}, value T, r *room) bool {
	if _, known := set[value]; known {
		return true
	}
	if len(set) == hotline.MaxHitTotal || (r.spare <= 0 && len(set) > 0) {
		return false
	}
	set[value] = struct{}{}
	r.spare--
	return true
}

// flush settles every waiting packet.
func (g *gatherer) flush() {
	for _, id := range g.queue {
		g.settle(id)
	}
	g.queue = g.queue[:0]
}

// finish settles the waiting packets. It returns the hits by the time of their first event, and the
// number of lines without a hit.
func (g *gatherer) finish() (hits []hotline.Hit, below int) {
	g.flush()
	hits = make([]hotline.Hit, 0, len(g.all))
	for _, a := range g.all {
		if !a.reached(g.opt) {
			below += a.lines
			continue
		}
		hits = append(hits, g.close(a))
	}
	slices.SortStableFunc(hits, func(a, b hotline.Hit) int { return cmp.Compare(a.First, b.First) })
	return hits, below
}

// reached reports whether there are enough events for a hit.
func (a *aggregate) reached(opt *Options) bool {
	switch a.id.Measure {
	case measureTargets:
		return a.total(1) >= uint(opt.Sweep)
	case measureSources:
		return a.total(0) >= uint(opt.Reflectors)
	case measureParty:
		return a.hit.Count >= uint64(opt.PartyThreshold)
	}
	return a.hit.Count >= uint64(opt.Threshold)
}

// total returns the known number of sources (0), targets (1) or ports (2).
func (a *aggregate) total(i int) uint {
	return max(a.base[i], []uint{uint(len(a.from)), uint(len(a.to)), uint(len(a.ports))}[i])
}

// close returns the hit with its totals, hint and notes.
func (g *gatherer) close(a *aggregate) hotline.Hit {
	h := a.hit
	h.From, h.To, h.Signatures, h.Flows = slices.Clone(h.From), slices.Clone(h.To), slices.Clone(h.Signatures),
		slices.Clone(h.Flows)
	h.FromTotal, h.ToTotal, h.PortTotal = max(a.total(0), uint(len(h.From))), max(a.total(1), uint(len(h.To))),
		a.total(2)
	if h.Port = 0; h.PortTotal == 1 && len(a.ports) == 1 && a.remarks&remarkInexact == 0 {
		for port := range a.ports {
			h.Port = port
		}
	}
	if a.id.Measure == measureParty {
		h.Hint = partyHint(a.id.Family, h.From)
	} else {
		h.Hint = g.opt.Countries.hint(&h, a.hints)
	}
	for _, r := range remarkTexts {
		if a.remarks&r.flag != 0 && len(h.Notes) < hotline.MaxHitNotes {
			h.Notes = append(h.Notes, r.text)
		}
	}
	return h
}

// addSignature appends a new signature, or remarks that the list is full.
func addSignature(list []string, text string, remarks *remark) []string {
	if len(list) >= hotline.MaxHitSignatures && !slices.Contains(list, text) {
		*remarks |= remarkSignatures
	}
	return appendNew(list, text, hotline.MaxHitSignatures)
}

// appendNew appends value if it is new and the list is below its bound.
func appendNew[T comparable](list []T, value T, bound int) []T {
	if len(list) >= bound || slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}
