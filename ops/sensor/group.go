package sensor

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"net/netip"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
)

// eventGroupID holds the values by which events are grouped into one hit. A hit about reflectors
// has the victim's address and no source, because each reflector sent one reply. A hit about
// attacks from other parties has their codes in Family, and no address. The JSON names are stored
// in the state file.
type eventGroupID struct {
	Sensor    string               `json:"sensor"`
	Family    string               `json:"family"`
	Protocol  string               `json:"protocol"`
	From      netip.Addr           `json:"from"`
	Dest      netip.Addr           `json:"dest"`
	Port      uint16               `json:"port"`
	Direction hotline.HitDirection `json:"direction"`
	Evidence  hotline.HitEvidence  `json:"evidence"`
	Nature    hotline.HitNature    `json:"nature"`
	Measure   measure              `json:"measure"`
	Named     bool                 `json:"named"` // the sensor names attacker and target
	// Known is false if the destination is missing, or is a private address outside the territory.
	// Such events form separate hits, so that one private address does not cast doubt on a clear
	// sweep.
	Known bool `json:"known"`
}

// groupForEvent returns the group of an event, and adds note flags about the limits of the event.
func (g *aggregator) groupForEvent(e *event) eventGroupID {
	id := eventGroupID{
		Sensor: e.sensor, Protocol: e.protocol, From: e.from, Named: e.named, Evidence: hotline.HitObserved,
		Nature: e.nature, Measure: e.measure,
	}
	if e.named || e.nature != hotline.HitAttack {
		e.notes &^= noteAnswer // A rule has named the attacker, or the hit names none.
	}
	if e.nature == hotline.HitReflector {
		id.From, id.Dest = netip.Addr{}, e.to
	}
	for _, key := range g.opt.Merge {
		switch key {
		case MergeFamily:
			id.Family = e.family
		case MergePort:
			id.Port = e.port
		case MergeDestination:
			id.Dest = e.to
		}
	}
	switch {
	case e.listed:
		id.Evidence = hotline.HitListed
		if id.Family != "" {
			// A hit replaces a queued one with the same key, so a less strict label needs a
			// different key.
			id.Family = "listed" + e.label
		}
		e.notes |= noteListed
	case len(e.lists) > 0:
		e.notes |= noteAlsoListed
	}
	g.setInboundOrOutbound(e, &id)
	g.rekeyBySourceParty(e, &id)
	return id
}

// setInboundOrOutbound sets the direction of an event's group, from whether its source and
// destination are inside the party's territory.
func (g *aggregator) setInboundOrOutbound(e *event, id *eventGroupID) {
	from, to := g.territorySideOf(e.from), g.territorySideOf(e.to)
	id.Known = ipaddr.IsPublic(e.to) || to == sideInside
	id.Direction = trafficDirection(from, to)
	switch {
	case e.nature == hotline.HitExposure && from == sideInside:
		// A report that one of our services is reachable from the internet describes no attack
		// across the border, so it counts as internal.
		id.Direction = hotline.HitInternal
	case !e.to.IsValid() && from == sideOutside:
		id.Direction = hotline.HitForeign
	}
	if g.territory.Len() == 0 {
		e.notes |= noteNoTerritory
	}
	if from == sideUnknown && e.from.IsValid() && !ipaddr.IsPublic(e.from) {
		e.notes |= notePrivateFrom
	}
	switch {
	case !e.to.IsValid():
		e.notes |= noteNobody
	case to == sideUnknown && !ipaddr.IsPublic(e.to):
		e.notes |= notePrivateTo
	}
}

// side says whether an address is inside or outside the party's territory.
type side int

const (
	sideUnknown side = iota
	sideInside
	sideOutside
)

// territorySideOf returns whether an address is inside or outside the party's territory.
// The party's prefixes take precedence; for other private addresses, Options.Place decides.
func (g *aggregator) territorySideOf(addr netip.Addr) side {
	switch {
	case !addr.IsValid():
		return sideUnknown
	case addr.IsUnspecified():
		// An unspecified address stands for an unknown attacker, who is taken to be outside.
		return sideOutside
	case g.territory.Contains(addr):
		return sideInside
	case ipaddr.IsPublic(addr) && g.territory.Len() == 0:
		return sideUnknown
	case ipaddr.IsPublic(addr) || g.opt.Place == PlaceOutside:
		return sideOutside
	case g.opt.Place == PlaceInside:
		return sideInside
	}
	return sideUnknown
}

// trafficDirection returns the direction between two sides. Traffic from inside to an unknown side
// counts as outbound: a needless warning costs less than a missing one.
func trafficDirection(from, to side) hotline.HitDirection {
	switch {
	case from == sideInside && to == sideInside:
		return hotline.HitInternal
	case from == sideInside:
		return hotline.HitOutbound
	case from == sideOutside && to == sideInside:
		return hotline.HitInbound
	case from == sideOutside && to == sideOutside:
		return hotline.HitForeign
	}
	return hotline.HitUnconfirmed
}

// key returns the SHA-256 of the group and the time of its first event. Strings are
// length-prefixed.
func (id eventGroupID) key(feedName string, firstEventMillis int64) string {
	h := sha256.New()
	for _, part := range []string{"hotline/hit/1", feedName, id.Sensor, id.Family, id.Protocol,
		id.From.String(), id.Dest.String()} {
		h.Write(binary.BigEndian.AppendUint32(nil, uint32(len(part))))
		h.Write([]byte(part))
	}
	var flags uint64
	if id.Named {
		flags |= 1
	}
	if id.Known {
		flags |= 2
	}
	for _, number := range []uint64{uint64(id.Direction), uint64(id.Evidence), uint64(id.Nature),
		uint64(id.Measure), uint64(id.Port), flags, uint64(firstEventMillis)} {
		h.Write(binary.BigEndian.AppendUint64(nil, number))
	}
	return hex.EncodeToString(h.Sum(nil))
}
