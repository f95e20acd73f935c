package pager

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

// This file decides whom the node can wake, for the retries, the readiness check and the
// heartbeat.

// wakes reports whether a page over the channel would make a sound for the officer.
func (pg *Pager) wakes(channel, officer string) bool {
	return pg.Channels.Reaches(channel, officer) && !pg.Channels.Informs(channel)
}

// wakesInPerson is like wakes, for an address of the officer's own.
func (pg *Pager) wakesInPerson(channel, officer string) bool {
	return pg.wakes(channel, officer) && pg.Channels.HasAddress(channel, officer)
}

// reach is the best that this node's page can do for an officer.
type reach int

const (
	unreachable   reach = iota
	informed            // only chats or syslog get the page
	woken               // an own channel wakes its shared recipients
	wokenInPerson       // an own channel has the officer's address
)

func (pg *Pager) reachOf(officer string) reach {
	all := pg.Channels.Names()
	own := pg.ownChannels(hotline.PageRoute{Targets: []string{officer}, Channels: all})
	switch {
	case slices.ContainsFunc(own, func(channel string) bool { return pg.wakesInPerson(channel, officer) }):
		return wokenInPerson
	case len(own) > 0:
		return woken
	case slices.ContainsFunc(all, func(channel string) bool { return pg.Channels.Reaches(channel, officer) }):
		return informed
	}
	return unreachable
}

// channelUse says whether a channel of this node wakes an officer personally, and if so, whether it
// is a spare.
type channelUse int

const (
	notPersonal   channelUse = iota // it does not wake the officer at an address of their own
	personalSpare                   // it does, but is a spare
	personalOwn                     // it does, and is among ownChannels
)

func (pg *Pager) channelUse(channel, officer string) channelUse {
	all := hotline.PageRoute{Targets: []string{officer}, Channels: pg.Channels.Names()}
	switch {
	case !pg.wakesInPerson(channel, officer):
		return notPersonal
	case slices.Contains(pg.ownChannels(all), channel):
		return personalOwn
	}
	return personalSpare
}

// othersToWake returns more officers to page at the first rung of an urgent page, if no channel of
// this node is set up to wake any of that rung's officers. Otherwise nobody would be woken until
// the next rung, which may be minutes away.
func (pg *Pager) othersToWake(p *openPage) []string {
	canWake := func(officer string) bool {
		return slices.ContainsFunc(pg.Channels.Names(), func(channel string) bool { return pg.wakes(channel, officer) })
	}
	if p.notice.Rung != 1 || !isUrgent(&p.notice) || p.substitutes != nil ||
		slices.ContainsFunc(p.stillListed(p.Page.Targets), canWake) {
		return nil
	}
	return pg.Able(p.Page.Duty, canWake)
}

// wakingChannels returns the channels that would wake one of our officers, if they worked.
func (pg *Pager) wakingChannels() []string {
	officers := pg.Officers()
	return slices.DeleteFunc(pg.Channels.Names(), func(channel string) bool {
		return !slices.ContainsFunc(officers, func(o *hotline.Officer) bool { return pg.wakes(channel, o.Name) })
	})
}

// WakesAny reports whether a channel that is not dead wakes one of our officers.
func (pg *Pager) WakesAny() bool {
	dead := pg.DeadChannels()
	return slices.ContainsFunc(pg.wakingChannels(), func(channel string) bool { return !slices.Contains(dead, channel) })
}

// ReportReach adds to r the officers whom this node's channels reach badly or not at all.
func (pg *Pager) ReportReach(r *ready.Node, officers []*hotline.Officer) {
	channels := pg.Channels.Names()
	if len(channels) == 0 {
		return
	}
	present := func(channel string) bool { return slices.Contains(channels, channel) }
	// An address in a chat does not count, since the officer's telephone stays silent.
	isWokenInPerson := func(o *hotline.Officer) bool {
		return slices.ContainsFunc(channels, func(channel string) bool { return pg.wakesInPerson(channel, o.Name) })
	}
	personalChannels := slices.DeleteFunc(slices.Clone(channels), func(channel string) bool {
		return !slices.ContainsFunc(officers, func(o *hotline.Officer) bool { return pg.wakesInPerson(channel, o.Name) })
	})
	personal := len(personalChannels) > 0
	r.LeftOut = map[string][]string{}
	for _, o := range officers {
		reaches := func(channel string) bool { return pg.Channels.Reaches(channel, o.Name) }
		wakes := func(channel string) bool { return pg.wakes(channel, o.Name) }
		canWake := slices.ContainsFunc(channels, wakes)
		works := func(channel string) bool {
			return (wakes(channel) || !canWake && reaches(channel)) && !pg.Fails(channel, o.Name)
		}
		if !slices.ContainsFunc(channels, reaches) {
			r.Unreachable = append(r.Unreachable, o.Name)
			continue
		}
		if !slices.ContainsFunc(channels, works) {
			r.CutOff = append(r.CutOff, o.Name)
		}
		var named []string
		pg.Store.View(func(s *ledger.State) { named = s.Channels(o.Name) })
		if !canWake || personal && !isWokenInPerson(o) ||
			slices.ContainsFunc(named, present) && !slices.ContainsFunc(named, reaches) {
			r.Unaddressed = append(r.Unaddressed, o.Name)
			continue
		}
		for _, channel := range personalChannels {
			if !pg.wakesInPerson(channel, o.Name) {
				r.LeftOut[channel] = append(r.LeftOut[channel], o.Name)
			}
		}
	}
}
