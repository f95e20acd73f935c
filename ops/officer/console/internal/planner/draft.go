package planner

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
)

// ChannelsField, followed by an officer's name, is the field of a refusal that asks for channels.
const ChannelsField = "channels-"

// draft is the next ladder while it is changed.
type draft struct {
	party     *Party
	old, next Ladder
	rotas     []*rota.Rota // finish packs them into next
	cautionList
}

// newDraft returns a copy of a ladder that begins now, and lasts at least until a time.
func (p *Party) newDraft(l Ladder, until hotline.Time) *draft {
	next := &hotline.Ladder{Number: l.Number + 1, From: p.Now, Until: max(l.Until, until),
		Owing: slices.Clone(l.Owing), Receiving: slices.Clone(l.Receiving)}
	d := &draft{party: p, old: l, next: Ladder{next, l.Seat}, rotas: rota.Unpack(l.Ladder, p.Now)}
	for _, r := range d.rotas {
		r.Extend(next.From, next.Until)
	}
	return d
}

// newRungsDraft returns a draft for a change that plans no watch. The new ladder must last for some
// time, so it gets an hour even if its rotas have run out.
func (p *Party) newRungsDraft(l Ladder) *draft { return p.newDraft(l, p.Now+60*rota.Minute) }

// cover replaces one name in each watch of a period, and reports whether any had that name. It
// also marks the other watches in the period as Covered, so that a later plan cannot change them
// without asking.
//
// It fails if the absent officer has a watch in a rota that runs out before the period ends. Other
// rotas may run out earlier, so that a neglected rota does not block an urgent change.
func (d *draft) cover(absent, by string, from, until hotline.Time) (found bool, err error) {
	for _, r := range d.rotas {
		if !slices.Contains(r.People, absent) {
			continue
		}
		end := max(d.party.Now, r.RunsOut(hotline.LastTime))
		for _, w := range r.Between(from, min(until, end)) {
			if slices.Contains(w.Officers, absent) {
				if end < until {
					return false, pastTheEnd(r, end)
				}
				w.Officers = rota.Names(append(rota.Without(w.Officers, absent), by))
				found = true
			}
			w.Covered = true
			r.Set(w)
		}
	}
	return found, nil
}

// pastTheEnd returns the error for an absence that lasts beyond the planned watches. The ladder
// does not record who is absent, so watches that are planned later could not allow for it.
func pastTheEnd(r *rota.Rota, end hotline.Time) error {
	zone, _ := rota.LoadZone(r.Zone)
	return fault.SayWrong("until", "rota-past-end", "time", formatCell(end, zone))
}

// plan puts watches into a rota. If they would change a period in which one officer covers for
// another, it fails unless a says whether to keep or replace that arrangement.
func (d *draft) plan(r *rota.Rota, watches []rota.Watch, a Answers) error {
	var from, until hotline.Time // the period in which covered watches change
	for _, planned := range watches {
		for _, w := range r.Between(planned.From, planned.Until) {
			if w.LosesCoverTo(planned) {
				if a.KeepCovers {
					continue
				}
				from, until = cmp.Or(from, w.From), w.Until
				w.Covered = false
			}
			w.Officers = planned.Officers
			w.Unplanned = false
			r.Set(w)
		}
	}
	if until != 0 && a.ReplaceCoversOf != d.old.Number {
		zone, _ := rota.LoadZone(r.Zone)
		return fault.SayWrong("covers", "rota-covers", "from", formatCell(from, zone), "until", formatCell(until, zone))
	}
	return nil
}

// finish completes the ladder, or says which answer it still needs.
func (d *draft) finish(a Answers) (Change, error) {
	if added := d.party.OnNoRung(d.old); a.AddLiaisons {
		rung := &d.next.Receiving[min(1, len(d.next.Receiving)-1)]
		rung.Targets = slices.Concat(rung.Targets, added)
		d.note("added", added, rung.Office)
	}
	if err := d.removeLeavers(a.Replacement); err != nil {
		return Change{}, err
	}
	for _, r := range d.rotas {
		d.next.Rotas = append(d.next.Rotas, rota.Pack(r))
	}
	d.addJoiners()
	if err := d.listChannels(a.Channels); err != nil {
		return Change{}, err
	}
	if d.next.Validate() != nil || len(hotline.MustMarshal(d.next.Ladder)) > rota.MaxBody {
		return Change{}, tooLarge()
	}
	differences := rota.Compare(d.old.Ladder, d.next.Ladder, d.party.Now)
	if err := d.checkChangedWatches(differences); err != nil {
		return Change{}, err
	}
	d.noteNewcomers()
	d.noteBackOnCall(differences)
	return Change{d.next, differences, append(d.party.Cautions(d.next), d.cautionList...)}, nil
}

func tooLarge() error {
	return fault.SayWrong("", "rota-limit", "days", int(hotline.MaxRotaSpan/(24*time.Hour)),
		"watches", hotline.MaxWatches, "officers", hotline.MaxTargets, "channels", hotline.MaxChannels)
}

// removeLeavers drops the officers whom the ledger would refuse. A replacement takes all their
// watches and rungs, and must be named if one of those would be empty.
func (d *draft) removeLeavers(replacement string) error {
	gone := d.party.Leavers(d.old)
	d.note("dropped", gone)
	instead, needed := []string{replacement}, false
	for _, r := range d.rotas {
		for _, w := range slices.Clone(r.Watches) {
			staying := rota.Without(w.Officers, gone...)
			if len(staying) == 0 || replacement != "" && len(staying) < len(w.Officers) {
				w.Officers = rota.Names(append(staying, replacement))
				r.Set(w)
				needed = true
			}
		}
		r.Remove(gone)
	}
	for _, rungs := range [][]hotline.Rung{d.next.Owing, d.next.Receiving} {
		for i := range rungs {
			rung := &rungs[i]
			succeeds := replacement != "" && len(among(rung.Targets, gone)) > 0 && !slices.Contains(rung.Targets, replacement)
			rung.Targets = rota.Without(rung.Targets, gone...)
			if len(rung.Targets) == 0 || succeeds {
				rung.Targets = append(rung.Targets, replacement)
				d.note("added", instead, rung.Office)
				needed = true
			}
		}
	}
	if needed && !slices.Contains(d.party.Eligible(), replacement) {
		return fault.SayWrong("replacement", "rota-replacement", "officers", strings.Join(gone, ", "))
	}
	return nil
}

// addJoiners puts officers on the rungs of their roles. The default ladder does that by itself, but
// a signed ladder holds only names.
func (d *draft) addJoiners() {
	if !rota.FollowsRoles(d.old.Ladder) {
		return // The next ladder has no channels yet, so only the old one shows that it was a file.
	}
	p, l := d.party, d.next
	for i, names := range rota.Joiners(l.Ladder, p.Directory, l.Seat, p.Now) {
		var rung *hotline.Rung
		if i < len(l.Owing) {
			rung = &l.Owing[i]
		} else {
			rung = &l.Receiving[i-len(l.Owing)]
		}
		rung.Targets = slices.Concat(rung.Targets, names)
		d.note("added", names, rung.Office)
	}
}

// listChannels gives each officer channels, if the old ladder lists any.
func (d *draft) listChannels(answers map[string][]string) error {
	if len(d.old.Contacts) == 0 {
		return nil
	}
	for _, name := range rota.Everybody(d.next.Ladder) {
		channels := d.old.Channels(name)
		if channels == nil {
			channels = answers[name]
		}
		if channels == nil {
			return fault.SayWrong(ChannelsField+name, "rota-channels", "officer", name)
		}
		rota.AddContact(d.next.Ladder, name, channels)
	}
	return nil
}

// checkChangedWatches refuses a watch in which nobody on the first receiving rung can acknowledge.
// The other faults for which a ladder's file is refused become cautions.
func (d *draft) checkChangedWatches(differences []rota.Difference) error {
	l, handovers := d.next.Ladder, rota.Handovers(d.next.Ladder)
	liaisons := d.party.Liaisons(d.next.Seat)
	for _, x := range differences {
		for _, t := range timesWithin(handovers, x.From, x.Until) {
			first := l.OnCall(l.Receiving[0].Targets, t)
			if slices.Contains(l.Receiving[0].Targets, x.Rota) && len(among(first, liaisons)) == 0 {
				zone, _ := rota.LoadZone(x.Zone)
				return fault.SayWrong("", "rota-nobody", "officers", strings.Join(first, ", "),
					"time", formatCell(t, zone))
			}
			if owing := l.OnCall(l.Owing[0].Targets, t); rota.Signers(d.party.Directory, owing, hotline.KindAssessment, 0) == nil {
				d.note("cannot-assess", owing)
			}
			d.noteIdleRungs(d.old.Owing, l.Owing, t)
			d.noteIdleRungs(d.old.Receiving, l.Receiving, t)
		}
	}
	return nil
}

// noteIdleRungs notes the rungs up to the deadline that no longer wake a further officer at t.
func (d *draft) noteIdleRungs(old, next []hotline.Rung, t hotline.Time) {
	for i := 1; i < len(next) && next[i].Permille <= hotline.Deadline; i++ {
		if rota.AddsNobody(d.next.Ladder, next, i, t) && !rota.AddsNobody(d.old.Ladder, old, i, t) {
			d.note("adds-nobody", d.next.OnCall(next[i].Targets, t), next[i].Office)
		}
	}
}

// noteBackOnCall notes each officer who gets a watch in the time of an earlier cover, from the
// first such watch to the last. The ladder does not record who is absent: it may be any of them.
func (d *draft) noteBackOnCall(differences []rota.Difference) {
	noted := map[string]int{} // the index of each officer's caution
	for _, x := range differences {
		if !x.UndoesCover {
			continue
		}
		zone, _ := rota.LoadZone(x.Zone)
		for _, name := range rota.Without(x.Officers, x.Replaces...) {
			if _, ok := noted[name]; !ok {
				noted[name] = len(d.cautionList)
				d.cautionList = append(d.cautionList,
					Caution{Code: "back-on-call", Officers: []string{name}, From: Local(x.From, zone)})
			}
			c := &d.cautionList[noted[name]]
			if until := Local(x.Until, c.From.Location()); until.After(c.Until) {
				c.Until = until
			}
		}
	}
}

// noteNewcomers notes the officers whose addresses no node has reported on. A node checks only
// those of the party's ladder and of signed ladders.
func (d *draft) noteNewcomers() {
	unchecked := rota.Everybody(d.next.Ladder)
	for _, l := range d.party.Ladders {
		if d.party.Readiness != nil && (l.Seat == 0 || l.Number > 0) {
			unchecked = rota.Without(unchecked, rota.Everybody(l.Ladder)...)
		}
	}
	d.note("unchecked", unchecked)
}
