package history

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// Owners records which parties say that an IP address is theirs. Its zero value knows none.
type Owners struct {
	// Unread holds the parties whose list cannot be read, as after the destruction of a key.
	Unread []hotline.Party
	Others []*OtherConvention

	lists   ipaddr.Networks
	listing []hotline.Party // the parties that have a list
	// Addresses whose party an officer or the victim has named. They override the lists.
	settled map[netip.Addr]hotline.Party
	fixed   map[netip.Addr]hotline.Party // see Fix
}

// AddList adds the networks that a party lists as its own.
func (o *Owners) AddList(party hotline.Party, list []netip.Prefix) {
	for _, network := range list {
		o.lists.Add(network, party)
	}
	o.listing = append(o.listing, party)
}

// Lists returns the number of parties that have a list.
func (o *Owners) Lists() int { return len(o.listing) }

// HasList reports whether we have read a list of p.
func (o *Owners) HasList(p hotline.Party) bool { return slices.Contains(o.listing, p) }

// Unsettled returns owners that share the lists of o, and know nothing else.
func (o *Owners) Unsettled() *Owners {
	return &Owners{Unread: o.Unread, Others: o.Others, lists: o.lists, listing: o.listing}
}

// KnowsAllBut reports whether no list is unread, except perhaps that of p. Otherwise an address
// that no party claims may be a third party's.
func (o *Owners) KnowsAllBut(p hotline.Party) bool { return seq.Covers([]hotline.Party{p}, o.Unread) }

// Settle gives addresses to a party, whatever the lists say.
func (o *Owners) Settle(party hotline.Party, addresses ...netip.Addr) {
	if o.settled == nil {
		o.settled = map[netip.Addr]hotline.Party{}
	}
	for _, addr := range addresses {
		o.settled[addr] = cmp.Or(o.fixed[addr], party)
	}
}

// Fix keeps later calls of Settle from changing what is settled now.
func (o *Owners) Fix() { o.fixed = maps.Clone(o.settled) }

// Settled reports whether an address was given to a party by Settle.
func (o *Owners) Settled(addr netip.Addr) bool { return o.settled[addr] != "" }

// Of returns the parties that claim an address, sorted.
func (o *Owners) Of(addr netip.Addr) []hotline.Party {
	if o.Settled(addr) {
		return []hotline.Party{o.settled[addr]}
	}
	return o.lists.Parties(addr)
}

// Only reports whether p, and no other party, claims an address.
func (o *Owners) Only(addr netip.Addr, p hotline.Party) bool {
	return slices.Equal(o.Of(addr), []hotline.Party{p})
}

// Addr parses an address of an observation or a hit. It returns the zero value for "".
func Addr(text string) netip.Addr {
	addr, _ := netip.ParseAddr(text)
	return addr
}

// Targets returns the distinct targets of a hit, which may be nil, and of rows, sorted.
func Targets(h *hotline.Hit, rows []hotline.TrafficRow) (list []netip.Addr) {
	if h != nil {
		list = seq.Map(h.To, Addr)
	}
	for _, row := range rows {
		list = append(list, Addr(row.Target))
	}
	return slices.DeleteFunc(sortedAddresses(list), func(addr netip.Addr) bool { return !addr.IsValid() })
}

// Rows returns the observations of all statements of the case, with repetitions.
func (c *Case) Rows() []hotline.TrafficRow {
	rows := slices.Clone(c.Traffic.Rows)
	for _, e := range c.Entries {
		rows = append(rows, TrafficOf(e.Body).Rows...)
	}
	return rows
}

// MayNameVictims reports whether Victims can return any address, so that a caller need not fetch
// the lists of networks otherwise.
func (c *Case) MayNameVictims() bool {
	return len(Targets(c.Hit, c.Rows())) > 0 || c.Hit != nil && c.Hit.Source == sensor.SourceInquiry ||
		slices.ContainsFunc(c.Entries, func(e *Entry) bool { return e.Kind == hotline.KindInquiry && e.From != c.Self })
}

// Victims returns the addresses that the case names as a victim's, sorted. It adds to o whose they
// are by the word of the party that asked us, and then by our officers' decisions, the newest last.
func (c *Case) Victims(o *Owners) []netip.Addr {
	victims := Targets(c.Hit, c.Rows())
	if h := c.Hit; h != nil && h.Source == sensor.SourceInquiry {
		asker := hotline.Party(h.Sensor)
		o.Settle(asker, Targets(h, h.Traffic().Rows)...)
		for _, addr := range Targets(nil, c.Traffic.Rows) {
			// The hit has room for fewer targets than the detection took from the inquiry.
			if h.ToTotal > uint(len(h.To)) && len(o.Of(addr)) == 0 {
				o.Settle(asker, addr)
			}
		}
		victims = append(victims, c.settleAsker(o, asker, &hotline.Inquiry{Indicators: h.Signatures})...)
	}
	for _, e := range c.Entries {
		targets := Targets(nil, TrafficOf(e.Body).Rows)
		switch q, asks := e.Body.(*hotline.Inquiry); {
		case e.Body == nil:
		case e.From != c.Self && (asks || e.Statement.Header.Confirms != 0):
			o.Settle(e.From, targets...)
			if asks {
				victims = append(victims, c.settleAsker(o, e.From, q)...)
			}
		case e.From != c.Self || c.Retracted(e):
		case len(e.Statement.Header.Notify) == 1:
			o.Settle(e.Statement.Header.Notify[0], targets...)
		case casefile.IsReport(e.Kind) && len(e.To) == 1:
			o.Settle(e.To[0], slices.DeleteFunc(targets, func(addr netip.Addr) bool { return o.Only(addr, c.Self) })...)
		}
	}
	return sortedAddresses(victims)
}

// victimsForOtherCase is Victims for the check of a statement outside the case. A party that has
// forwarded a request to us is no victim, so it owns only the targets that no party claims.
func (c *Case) victimsForOtherCase(o *Owners) []netip.Addr {
	asker := c.ID.Party
	if asker == c.Self || c.File.Origin(asker).IsZero() {
		return c.Victims(o)
	}
	victims := c.Victims(o.Unsettled())
	for _, addr := range victims {
		if len(o.Of(addr)) == 0 {
			o.Settle(asker, addr)
		}
	}
	return victims
}

// settleAsker returns the addresses in the texts of an inquiry that are the asker's own, and gives
// them to it. If it has no list of networks, every address may be its own that is not named as a
// source and that no other party claims.
func (c *Case) settleAsker(o *Owners, asker hotline.Party, q *hotline.Inquiry) (own []netip.Addr) {
	sources := c.Sources()
	origins, _ := Mentions(&hotline.Inquiry{Networks: q.Networks})
	addresses, _ := Mentions(q)
	for _, addr := range addresses {
		owners := o.Of(addr)
		if slices.Contains(sources, addr) || slices.Contains(origins, addr) {
			continue
		}
		if slices.Contains(owners, asker) || len(owners) == 0 && !slices.Contains(o.listing, asker) {
			own = append(own, addr)
		}
	}
	o.Settle(asker, own...)
	return own
}

// Sources returns the sources of all observations of the case and of more, and those of its hit if
// they lie in our territory.
func (c *Case) Sources(more ...hotline.TrafficRow) (list []netip.Addr) {
	for _, row := range append(c.Rows(), more...) {
		list = append(list, Addr(row.Source))
	}
	if c.Hit != nil && c.Hit.Direction == hotline.HitOutbound {
		list = append(list, seq.Map(c.Hit.From, Addr)...)
	}
	return sortedAddresses(list)
}

// IsController reports whether an address is the target of an infected host. That is its
// controller, and no victim.
func (c *Case) IsController(addr netip.Addr) bool {
	return c.Hit != nil && c.Hit.Nature == hotline.HitInfected && slices.Contains(c.Hit.To, addr.String())
}

// NotifiesOthersThan reports whether an assessment names a party that is not among readers. A
// target that no party claims may then be that party's.
func (c *Case) NotifiesOthersThan(readers []hotline.Party) bool {
	return slices.ContainsFunc(c.Assessments(), func(e *Entry) bool { return !seq.Covers(readers, e.Statement.Header.Notify) })
}

// Shared returns the addresses that p may have: those that it has written or been sent in the case,
// and those that their victim allowed us to pass on.
func (c *Case) Shared(p hotline.Party) (list []netip.Addr) {
	for _, e := range c.Entries {
		q, asks := e.Body.(*hotline.Inquiry)
		if e.From == p || slices.Contains(e.To, p) || asks && q.PassOn && e.From != c.Self {
			addresses, _ := Mentions(e.Body)
			list = append(list, addresses...)
		}
	}
	return sortedAddresses(list)
}
