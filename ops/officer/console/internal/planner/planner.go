// Package planner turns what an authority asks for at the desk into the next ladders. It reads no
// clock and asks no node.
//
//	planner.go       a cover, a successor, and any other watches
//	draft.go         makes a changed ladder one that the ledger accepts
//	cautions.go      what the authority should know before signing
//	turns.go         makes turns, and finds their order again in a signed rota
//	shifts.go        the shifts that the calendar shows
//	table.go         watches to and from a spreadsheet
//	table_layout.go  a table's headings, rows and columns
//	table_values.go  the dates, times and names in a row
//	table_zones.go   the time zone that a heading names
package planner

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
)

// firstRota is the name of a rota that the desk creates.
const firstRota = "desk"

// Ladder is the ladder of a seat, or with seat 0 that of the party as a whole.
type Ladder struct {
	*hotline.Ladder
	Seat hotline.Seats
}

// Party holds the facts on which a change is planned.
type Party struct {
	Now       hotline.Time // a whole minute
	Directory *hotline.Directory
	Self      string
	Ladders   []Ladder      // those in force, the party's first
	Readiness *ready.Report // nil if unknown
}

// Answers settle what a change cannot decide by itself.
type Answers struct {
	Replacement string              // takes the leavers' rungs and watches
	Channels    map[string][]string // of officers who are new to a ladder that lists channels
	AddLiaisons bool                // puts the liaisons who are on no rung on the second

	KeepCovers bool // leaves the watches in the time of a cover as they are
	// ReplaceCoversOf is the number of the ladder whose covers may be undone. The answer does not
	// hold for a colleague's newer ladder, which may have another cover.
	ReplaceCoversOf uint64
}

// Change is what happens to one ladder.
type Change struct {
	Ladder      // to be signed; holds nil if the ladder stays, and has only cautions
	Differences []rota.Difference
	Cautions    []Caution
}

// Listed returns the differences that a review shows at once: the first ones, and each that takes a
// watch from an officer, since it may undo a cover.
func (c Change) Listed() []rota.Difference {
	n := min(len(c.Differences), 6)
	for i, d := range c.Differences {
		if d.Replaces != nil {
			n = max(n, i+1)
		}
	}
	return c.Differences[:n]
}

// Folded returns the other differences.
func (c Change) Folded() []rota.Difference { return c.Differences[len(c.Listed()):] }

// Eligible returns the officers who can be put on call.
func (p *Party) Eligible() []string { return rota.Eligible(p.Directory, p.Now) }

// Liaisons returns the officers who can acknowledge for a seat.
func (p *Party) Liaisons(seat hotline.Seats) []string {
	return p.signers(hotline.KindAcknowledgement, seat)
}

// Authorities returns the officers who can sign the ladder of a seat.
func (p *Party) Authorities(seat hotline.Seats) []string { return p.signers(hotline.KindLadder, seat) }

func (p *Party) signers(kind hotline.Kind, seat hotline.Seats) []string {
	return rota.Without(rota.Signers(p.Directory, p.Eligible(), kind, seat), p.namedBy(ready.KeySuspended)...)
}

// namedBy returns whom the findings with a code are about.
func (p *Party) namedBy(code ready.Code) (names []string) {
	if p.Readiness == nil {
		return nil
	}
	for _, f := range p.Readiness.Findings {
		if f.Code == code {
			names = append(names, f.About...)
		}
	}
	return names
}

// MayChange reports whether the officer at this desk can sign the ladder of a seat.
func (p *Party) MayChange(seat hotline.Seats) bool {
	return slices.Contains(p.Authorities(seat), p.Self)
}

// OnNoRung returns the liaisons whom a ladder never wakes, and whom no change adds by itself.
func (p *Party) OnNoRung(l Ladder) []string {
	return rota.Without(p.Liaisons(l.Seat), slices.Concat(rota.Everybody(l.Ladder), p.Joiners(l))...)
}

// Joiners returns the officers whom the next change of a ladder adds to the rungs of their roles.
func (p *Party) Joiners(l Ladder) []string {
	return rota.Names(slices.Concat(rota.Joiners(l.Ladder, p.Directory, l.Seat, p.Now)...))
}

// Leavers returns the officers of a ladder whom the ledger would now refuse.
func (p *Party) Leavers(l Ladder) []string {
	return rota.Without(rota.Everybody(l.Ladder), p.Eligible()...)
}

// Cover gives an absent officer's watches in a period to a stand-in, in each rota of each ladder.
// Like any change, it adds the [Party.Joiners], so the stand-in is also woken for the duties of
// their roles.
func (p *Party) Cover(absent, by string, from, until hotline.Time, a Answers) (list []Change, err error) {
	from = max(from, p.Now)
	switch {
	case by == absent || !slices.Contains(p.Eligible(), by):
		return nil, fault.SayWrong("by", "rota-stand-in")
	case until <= from:
		return nil, fault.SayWrong("until", "rota-period")
	}
	for _, l := range p.Ladders {
		c := Change{Ladder: Ladder{Seat: l.Seat}}
		if p.MayChange(l.Seat) {
			d := p.newDraft(l, l.Until)
			found, err := d.cover(absent, by, from, until)
			if !found && err == nil && p.lacksStandIn(l, absent, by) {
				d = p.newRungsDraft(l)
				found = true
			}
			if found {
				c, err = d.finish(a)
				l = c.Ladder
			}
			if err != nil {
				return nil, err
			}
		}
		if offices := officesWaking(l.Ladder, absent, from, until); offices != nil {
			c.Cautions = append(c.Cautions, Caution{Code: "still-woken", Officers: []string{absent}, Offices: offices})
		}
		if offices := officesWithoutStandIn(l.Ladder, absent, by, from, until); offices != nil {
			c.Cautions = append(c.Cautions, Caution{Code: "stand-in-not-woken", Officers: []string{by}, Offices: offices})
		}
		list = append(list, c)
	}
	if !slices.ContainsFunc(list, func(c Change) bool { return c.Ladder.Ladder != nil }) {
		return nil, p.nothingToCover(absent, until)
	}
	return list, nil
}

// lacksStandIn reports whether a ladder wakes the absent officer, and does not yet wake the
// stand-in for all their roles.
func (p *Party) lacksStandIn(l Ladder, absent, by string) bool {
	return slices.Contains(rota.Everybody(l.Ladder), absent) && slices.Contains(p.Joiners(l), by)
}

// nothingToCover says why a cover has found no watch of an officer.
func (p *Party) nothingToCover(absent string, until hotline.Time) error {
	for _, l := range p.Ladders {
		for _, r := range rota.Unpack(l.Ladder, p.Now) {
			end := max(p.Now, r.RunsOut(hotline.LastTime))
			if end < until && p.MayChange(l.Seat) && slices.Contains(r.People, absent) {
				return pastTheEnd(r, end)
			}
		}
	}
	return fault.SayWrong("absent", "rota-no-watch", "officer", absent)
}

// Succeed gives the watches and rungs of the officers who have left to the replacement, adds the
// [Party.Joiners], and changes no other watch. The ladder must have a rota.
func (p *Party) Succeed(l Ladder, a Answers) ([]Change, error) {
	c, err := p.newRungsDraft(l).finish(a)
	return []Change{c}, err
}

// Plan puts watches, which are in order, into the rota with a name. If the ladder has no rota, it
// gets its first, in the given zone, in place of the targets of its first receiving rung.
func (p *Party) Plan(l Ladder, name string, zone *time.Location, watches []rota.Watch, a Answers) ([]Change, error) {
	if len(watches) == 0 || watches[len(watches)-1].Until <= p.Now {
		return nil, fault.SayWrong("from", "rota-period")
	}
	until := watches[len(watches)-1].Until
	d := p.newDraft(l, until)
	r := rota.Find(d.rotas, name)
	if d.rotas == nil {
		r = &rota.Rota{Name: firstRota, Zone: zone.String(), People: l.Receiving[0].Targets}
		r.Extend(p.Now, until)
		d.rotas = []*rota.Rota{r}
		d.next.Receiving[0].Targets = []string{r.Name}
	}
	if err := d.plan(r, watches, a); err != nil {
		return nil, err
	}
	if until >= l.Until {
		r.People = nil // Whoever has no watch up to the new end has left the rota.
	}
	c, err := d.finish(a)
	return []Change{c}, err
}

// Local returns a time by the clocks of a zone.
func Local(t hotline.Time, zone *time.Location) time.Time { return t.Std().In(zone) }

// wallClock returns what the clocks of a zone show at a time, held as if it were UTC.
func wallClock(t hotline.Time, zone *time.Location) time.Time {
	local := Local(t, zone)
	_, offset := local.Zone()
	return local.UTC().Add(time.Duration(offset) * time.Second)
}
