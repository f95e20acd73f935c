package sensor

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

const (
	// maxPending limits the packets for which more alert lines may still arrive. Suricata writes a
	// packet's alerts consecutively, but another thread's lines may come between them.
	maxPending = 4096
	// maxDistinct limits the addresses and ports stored across all hits of one read. Each takes
	// about 64 bytes of memory.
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
	ends             [2]netip.Addr // attacker and target, in an order that ignores which is which
}

func (o *observation) packetKey() packetID {
	id := packetID{sensor: o.sensor, flow: o.flow, at: o.at.UnixNano(), ends: [2]netip.Addr{o.from, o.to}}
	if o.to.Less(o.from) {
		id.ends = [2]netip.Addr{o.to, o.from}
	}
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
	// reverse holds the packet's rules by which attacker and target are the other way round.
	reverse *event
}

// openHit is a hit that is still collecting events.
type openHit struct {
	id     eventGroupID
	room   *quota
	hit    hotline.Hit
	anchor time.Time
	lines  int
	from   map[netip.Addr]struct{}
	to     map[netip.Addr]struct{}
	ports  map[uint16]struct{}
	hints  map[netip.Addr]string // the country that the feed gives for each address
	notes  noteFlags
	label  string // the strictest TLP label of its events
	sample trafficSample

	// The fields from here on are used only while following a sensor's log file, not in a one-off
	// read.
	base    [3]uint   // numbers of sources, targets and ports that were seen before a restart
	dirty   bool      // the hit has grown since Poll last returned it
	told    bool      // Poll has returned the hit before
	toldAt  time.Time // when Poll last returned the hit
	touched time.Time // time of the last event, by the reader's clock
}

// quota limits the number and memory of open hits. Hits that ring have a separate quota, so that
// noise cannot crowd them out.
type quota struct {
	hits  int // number of hits held, at most Options.MaxHits
	spare int // addresses and ports that the hits may still store
}

// aggregator turns observations into hits in two steps: lines of one packet into an event, events
// of one attack into a hit.
type aggregator struct {
	source    string
	territory *Prefixes
	opt       *Options
	partiesOf func(netip.Addr) string // the codes of the parties that list an address
	pending   map[packetID]*event
	queue     []packetID
	open      map[windowKey]*openHit
	all       []*openHit
	quotas    [2]quota  // one quota for hits that raise an alarm, one for all others
	refused   int       // lines dropped because the quota was full
	lost      int       // dropped lines that belonged to hits that raise an alarm
	follow    bool      // when following a file, evict old hits to admit new ones
	now       time.Time // the reader's clock, when tailing
	evicted   []*openHit
	left      uint64 // number of hits of the last read that are excluded from the triage queue
}

func newAggregator(source string, territory *Prefixes, opt *Options) *aggregator {
	g := &aggregator{
		source: source, territory: territory, opt: opt, quotas: [2]quota{{spare: maxDistinct}, {spare: maxDistinct}},
		pending: make(map[packetID]*event), open: make(map[windowKey]*openHit),
		partiesOf: opt.PartiesOf,
	}
	if g.partiesOf == nil {
		g.partiesOf = opt.Parties.partiesForAddress
	}
	return g
}

// addObservation takes one observation, and merges the lines of one packet. Only Suricata writes
// several lines for one packet.
func (g *aggregator) addObservation(o *observation) {
	if g.source != SourceSuricata {
		e := &event{observation: *o}
		e.addObservation(o)
		g.addEvent(e)
		return
	}
	id := o.packetKey()
	e, waiting := g.pending[id]
	switch {
	case !waiting:
		if len(g.queue) == maxPending {
			g.flushPendingPacket(g.queue[0])
			g.queue = g.queue[1:]
		}
		e = &event{observation: *o}
		g.pending[id] = e
		g.queue = append(g.queue, id)
	case o.from == e.from:
		e.mergeSamePacketAlert(o)
	case e.reverse == nil:
		e.reverse = &event{observation: *o}
		e = e.reverse
	default:
		e = e.reverse
		e.mergeSamePacketAlert(o)
	}
	e.addObservation(o)
}

func (e *event) addObservation(o *observation) {
	e.lines++
	e.label = stricterLabel(e.label, o.label)
	if o.listed {
		e.lists = appendRuleName(e.lists, o.signature, &e.notes)
	} else {
		e.signatures = appendRuleName(e.signatures, o.signature, &e.notes)
	}
}

// mergeSamePacketAlert adds another log line about the same packet to the event, whose direction
// stays. The order of the lines does not matter: a rule that names attacker and target beats one
// that does not, a rule about behaviour beats an address list, and an attack beats other natures.
func (e *event) mergeSamePacketAlert(o *observation) {
	e.notes |= o.notes &^ (noteRoles | natureNotes[o.nature])
	if o.named && !e.named {
		e.sourcePort, e.port, e.named = o.sourcePort, o.port, true
		e.notes &^= noteRoles
	}
	if e.listed && !o.listed {
		e.family, e.listed = o.family, false
		e.setNatureAndNote(o.nature)
	} else if o.listed == e.listed && o.nature == hotline.HitAttack {
		e.setNatureAndNote(o.nature)
	}
}

func (e *event) setNatureAndNote(n hotline.HitNature) {
	e.notes = e.notes&^natureNotes[e.nature] | natureNotes[n]
	e.nature = n
}

// flushPendingPacket stops waiting for more lines about a packet and adds its event to a hit.
func (g *aggregator) flushPendingPacket(id packetID) {
	e := g.pending[id]
	delete(g.pending, id)
	r := e.reverse
	if r != nil {
		e.label = stricterLabel(e.label, r.label)
		if r.label = e.label; r.named {
			e, r = r, e
		}
	}
	switch {
	case r == nil:
	case !e.named: // a packet and its answer, at the same time
		g.addEvent(r)
	case !r.named && !g.wouldRing(*r):
		// The other rules have matched the victim's answer.
		e.mergeSamePacketAlert(&r.observation)
		e.lines += r.lines
		for _, name := range r.signatures {
			e.signatures = appendRuleName(e.signatures, name, &e.notes)
		}
		for _, name := range r.lists {
			e.lists = appendRuleName(e.lists, name, &e.notes)
		}
	default:
		// Either side may be right, and neither may silence the other, so each gets a hit.
		if r.named {
			e.named, r.named = false, false
			e.notes |= noteRoles
		}
		e.notes |= noteOpposed
		r.notes |= noteOpposed | noteRoles
		g.addEvent(r)
	}
	g.addEvent(e)
}

// wouldRing reports whether an event's direction and nature belong in the triage queue.
func (g *aggregator) wouldRing(e event) bool {
	id := g.groupForEvent(&e)
	return g.opt.Rings(&hotline.Hit{Direction: id.Direction, Nature: id.Nature})
}

// addEvent adds an event to its hit, creating the hit if needed. If the quota is full, the event is
// counted as refused.
func (g *aggregator) addEvent(e *event) {
	group := g.groupForEvent(e)
	a := g.findHit(group, e.at)
	if a == nil {
		if r := g.hitQuotaFor(&group); r.hits >= g.opt.MaxHits && !g.evictHits(r) {
			g.refused += e.lines
			if r == &g.quotas[0] {
				g.lost += e.lines
			}
			return
		}
		a = g.newOpenHit(group, e)
		g.insertHit(a)
	}
	g.addToHit(a, e)
}

// windowKey is the key of a hit in aggregator.open: its group, and the window of its first event. A
// group has at most one hit in each window, because a second event in the same window joins the
// first hit.
type windowKey struct {
	eventGroupID
	window int64 // the time window's number, counted from 1970
}

func (g *aggregator) timeWindowKey(id eventGroupID, at time.Time) windowKey {
	return windowKey{id, at.UnixMilli() / g.opt.Window.Milliseconds()}
}

// findHit returns the hit of a group for an event at a time, or nil. A group may have several hits,
// because the events of a report may come in any order of their times.
//
// A hit's window extends to both sides of its first event, because lines may be out of order. It
// does not slide, so a long attack alerts the operator again in each window.
func (g *aggregator) findHit(id eventGroupID, at time.Time) *openHit {
	o := g.timeWindowKey(id, at)
	for _, window := range []int64{o.window, o.window - 1, o.window + 1} {
		o.window = window
		if a := g.open[o]; a != nil && at.Sub(a.anchor).Abs() <= g.opt.Window {
			return a
		}
	}
	return nil
}

// hitQuotaFor returns the limits on number and memory for hits with this key. Hits that enter the
// triage queue have their own.
func (g *aggregator) hitQuotaFor(id *eventGroupID) *quota {
	if id.Measure == measureParty || g.opt.Rings(&hotline.Hit{Direction: id.Direction, Nature: id.Nature}) {
		return &g.quotas[0]
	}
	return &g.quotas[1]
}

func (g *aggregator) insertHit(a *openHit) {
	a.room.hits++
	g.open[g.timeWindowKey(a.id, a.anchor)] = a
	g.all = append(g.all, a)
}

func (g *aggregator) newOpenHit(id eventGroupID, e *event) *openHit {
	at := e.at.UnixMilli()
	return &openHit{
		id: id, room: g.hitQuotaFor(&id), anchor: e.at, sample: trafficSample{partiesOf: g.partiesOf},
		from: make(map[netip.Addr]struct{}), to: make(map[netip.Addr]struct{}), ports: make(map[uint16]struct{}),
		hit: hotline.Hit{
			Key: id.key(g.source, at), Source: g.source, Sensor: id.Sensor, First: at, Last: at, Nature: id.Nature,
			Direction: id.Direction, RolesConfirmed: id.Named, Protocol: id.Protocol, Evidence: id.Evidence,
			DestinationKnown: id.Known,
			Territory:        g.territory.Digest(), To: []string{},
		},
	}
}

func (g *aggregator) addToHit(a *openHit, e *event) {
	h, at := &a.hit, e.at.UnixMilli()
	h.First, h.Last = min(h.First, at), max(h.Last, at, e.until.UnixMilli())
	h.Count += uint64(max(e.attempts, 1))
	a.lines += e.lines
	a.dirty, a.touched = true, g.now
	signatures := e.signatures
	if e.listed {
		signatures = e.lists
	}
	for _, text := range signatures {
		h.Signatures = appendRuleName(h.Signatures, text, &a.notes)
	}
	if e.flow != 0 {
		h.Flows = appendUnique(h.Flows, e.flow, hotline.MaxHitFlows)
	}
	a.notes |= e.notes
	a.label = stricterLabel(a.label, e.label)
	a.sample.addEvent(e)
	h.From = a.addAddress(h.From, a.from, e.from, e.hint[0])
	if e.to.IsValid() {
		h.To = a.addAddress(h.To, a.to, e.to, e.hint[1])
	}
	if e.port != 0 && !addToBoundedSet(a.ports, e.port, a.room) {
		a.notes |= noteInexact
	}
}

// addAddress counts a new source or target address of a hit. It returns the hit's list of shown
// addresses, with the address appended if there is room.
func (a *openHit) addAddress(shown []string, seen map[netip.Addr]struct{}, addr netip.Addr,
	countryCode string) []string {
	if _, known := seen[addr]; known {
		return shown
	}
	if !addToBoundedSet(seen, addr, a.room) {
		a.notes |= noteInexact
	}
	if len(shown) >= hotline.MaxHitAddresses {
		return shown
	}
	if countryCode != "" {
		if a.hints == nil {
			a.hints = make(map[netip.Addr]string)
		}
		a.hints[addr] = countryCode
	}
	return appendUnique(shown, addr.String(), hotline.MaxHitAddresses)
}

// addToBoundedSet adds a value to a set. It returns false if the set is full or the quota is used
// up.
func addToBoundedSet[T comparable](set map[T]struct{}, value T, r *quota) (isInSet bool) {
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

// pendingPacketsToEvents turns every pending packet into an event.
func (g *aggregator) pendingPacketsToEvents() {
	for _, id := range g.queue {
		g.flushPendingPacket(id)
	}
	g.queue = g.queue[:0]
}

// buildAllHits flushes pending packets. It returns the hits ordered by their first event, and the
// number of lines that stayed below the threshold.
func (g *aggregator) buildAllHits() (hits []hotline.Hit, linesBelowThreshold int) {
	g.pendingPacketsToEvents()
	hits = make([]hotline.Hit, 0, len(g.all))
	for _, a := range g.all {
		if !a.reachedThreshold(g.opt) {
			linesBelowThreshold += a.lines
			continue
		}
		hits = append(hits, g.buildHit(a))
	}
	slices.SortStableFunc(hits, func(a, b hotline.Hit) int { return cmp.Compare(a.First, b.First) })
	return hits, linesBelowThreshold
}

// reachedThreshold reports whether there are enough events, targets or sources for a hit.
func (a *openHit) reachedThreshold(opt *Options) bool {
	sources, targets, _ := a.distinctCounts()
	switch a.id.Measure {
	case measureTargets:
		return targets >= uint(opt.Sweep)
	case measureSources:
		return sources >= uint(opt.Reflectors)
	case measureParty:
		return a.hit.Count >= uint64(opt.PartyThreshold)
	}
	return a.hit.Count >= uint64(opt.Threshold)
}

// distinctCounts returns how many distinct sources, targets and ports the hit is known to have.
func (a *openHit) distinctCounts() (sources, targets, ports uint) {
	return max(a.base[0], uint(len(a.from))), max(a.base[1], uint(len(a.to))), max(a.base[2], uint(len(a.ports)))
}

// buildHit returns the hit with its totals, hint and notes.
func (g *aggregator) buildHit(a *openHit) hotline.Hit {
	h := a.hit
	h.From, h.To, h.Signatures, h.Flows = slices.Clone(h.From), slices.Clone(h.To), slices.Clone(h.Signatures),
		slices.Clone(h.Flows)
	showLabel(&h, a.label)
	sources, targets, ports := a.distinctCounts()
	h.FromTotal, h.ToTotal, h.PortTotal = max(sources, uint(len(h.From))), max(targets, uint(len(h.To))), ports
	if h.Port = 0; h.PortTotal == 1 && len(a.ports) == 1 && a.notes&noteInexact == 0 {
		for port := range a.ports {
			h.Port = port
		}
	}
	if a.id.Measure == measureParty {
		h.Hint = sourcePartyHint(a.id.Family, h.From)
	} else {
		h.Hint = g.opt.Countries.countryHint(&h, a.hints)
	}
	for _, r := range noteTexts {
		if a.notes&r.flag != 0 && len(h.Notes) < hotline.MaxHitNotes {
			h.Notes = append(h.Notes, r.text)
		}
	}
	addSeverityNote(&h, a.notes)
	addTrafficToNotes(&h, a.sample.toTraffic(&h))
	return h
}

// appendRuleName appends the signature of a rule to a hit's list, unless it is there already.
// If the list is full, it adds a note flag that says so.
func appendRuleName(ruleNames []string, ruleName string, hitNotes *noteFlags) []string {
	if len(ruleNames) >= hotline.MaxHitSignatures && !slices.Contains(ruleNames, ruleName) {
		*hitNotes |= noteSignatures
	}
	return appendUnique(ruleNames, ruleName, hotline.MaxHitSignatures)
}

// appendUnique appends value if it is new and the list is below its limit.
func appendUnique[T comparable](list []T, value T, bound int) []T {
	if len(list) >= bound || slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}
