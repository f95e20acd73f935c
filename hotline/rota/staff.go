package rota

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// MaxBody limits an encoded ladder, in bytes. It leaves 2 KiB of a statement for the header and the
// signature.
const MaxBody = hotline.MaxStatement - 2<<10

// Eligible returns the officers whom the ledger accepts on a ladder now (SPEC §6.5).
func Eligible(d *hotline.Directory, now hotline.Time) (names []string) {
	for _, o := range d.Officers {
		if o.Revoked == 0 && now < o.Until && !o.IsReader() && !o.Has(hotline.Reporter) {
			names = append(names, o.Name)
		}
	}
	return names
}

// Everybody returns the officers whom any rung of a ladder can wake, sorted.
func Everybody(l *hotline.Ladder) (names []string) {
	for _, rung := range slices.Concat(l.Owing, l.Receiving) {
		names = append(names, l.People(rung.Targets)...)
	}
	return Names(names)
}

// Signers returns those of the officers who have the role and the seat to sign a kind.
func Signers(d *hotline.Directory, officers []string, kind hotline.Kind, seat hotline.Seats) (names []string) {
	for _, name := range officers {
		if o := d.OfficerByName(name); o != nil && o.Has(kind.Rules().Authors[0]...) && o.Serves(seat) {
			names = append(names, name)
		}
	}
	return names
}

// AddsNobody reports whether rung i wakes only officers of the rung before it at t.
func AddsNobody(l *hotline.Ladder, rungs []hotline.Rung, i int, t hotline.Time) bool {
	return len(Without(l.OnCall(rungs[i].Targets, t), l.OnCall(rungs[i-1].Targets, t)...)) == 0
}

// Handovers returns the beginning of the ladder and of each watch, in order.
func Handovers(l *hotline.Ladder) []hotline.Time {
	list := []hotline.Time{l.From}
	for _, r := range Unpack(l, 0) {
		for _, w := range r.Watches {
			list = append(list, w.From)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// AddContact lists the channels of an officer who has none on the ladder yet.
func AddContact(l *hotline.Ladder, officer string, channels []string) {
	l.Contacts = append(l.Contacts, hotline.Reach{Officer: officer, Channels: channels})
	slices.SortFunc(l.Contacts, func(a, b hotline.Reach) int { return strings.Compare(a.Officer, b.Officer) })
}

// OnCallAmong returns those of the officers who have a planned watch at a time. A desk asks it
// about the colleagues who could sign second. Hours without a plan put nobody on call, and neither
// does a nil ladder.
func OnCallAmong(officers []string, l *hotline.Ladder, now hotline.Time) (names []string) {
	if l == nil {
		return nil
	}
	for _, r := range Unpack(l, now) {
		for _, w := range r.Between(now, now+1) {
			if !w.Unplanned {
				names = append(names, w.Officers...)
			}
		}
	}
	return slices.DeleteFunc(Names(names), func(name string) bool { return !slices.Contains(officers, name) })
}
