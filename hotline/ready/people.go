package ready

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// officerTask is something that a party must always have officers for.
type officerTask struct {
	act  hotline.Act // member types without this permission do not need the task
	what string
	// signers lists the allowed roles for each signature that the task needs. Each must come from a
	// different officer.
	signers  [][]hotline.Role
	severity Severity
}

var officerTasks = []officerTask{
	{hotline.ActSpeak, "acknowledge a warning (liaison)", hotline.KindAcknowledgement.Rules().Authors, Broken},
	{hotline.ActAlert, "report an attack (operator)", hotline.KindDetection.Rules().Authors, Broken},
	{hotline.ActAlert, "release an alert (a releaser, and a second officer)", hotline.KindAlert.Rules().Authors,
		Broken},
	{hotline.ActAlert, "set the ladder or ratify an alert (authority)", hotline.KindLadder.Rules().Authors, Degraded},
}

// adviserTask, giving a finding, is the only task that an advisory party must have officers for.
var adviserTask = officerTask{hotline.ActInform, "give a finding (authority)", hotline.KindFinding.Rules().Authors, Degraded}

// isOfficerActive reports whether an officer can work at t. Nodes disconnect a key as soon as a
// directory revokes it, whatever the date of the revocation.
func isOfficerActive(o *hotline.Officer, t hotline.Time) bool { return o.Revoked == 0 && o.InForce(t) }

// hasEnoughSigners reports whether each required signature can come from a different person who is
// active at t, besides those already chosen.
func hasEnoughSigners(officers []hotline.Officer, rolesPerSignature [][]hotline.Role, t hotline.Time,
	chosen ...*hotline.Officer) bool {
	if len(rolesPerSignature) == 0 {
		return true
	}
	for i := range officers {
		if o := &officers[i]; isOfficerActive(o, t) && o.Has(rolesPerSignature[0]...) &&
			!slices.ContainsFunc(chosen, o.IsSamePerson) &&
			hasEnoughSigners(officers, rolesPerSignature[1:], t, append(chosen, o)...) {
			return true
		}
	}
	return false
}

// tasksLackingOfficers returns the tasks of our party that these officers cannot do at t.
func (c *readinessChecker) tasksLackingOfficers(officers []hotline.Officer, t hotline.Time) (list []officerTask) {
	if c.Convention.IsAdviser(c.Directory.Party) {
		if !hasEnoughSigners(officers, adviserTask.signers, t) {
			return []officerTask{adviserTask}
		}
		return nil
	}
	for _, j := range officerTasks {
		if c.Convention.May(c.Directory.Party, j.act) && !hasEnoughSigners(officers, j.signers, t) {
			list = append(list, j)
		}
	}
	return append(list, c.seatsLackingLiaison(officers, t)...)
}

// urgentTasksLostWithOnly returns the tasks of a warning that our officers can do now, but these
// few of them cannot.
func (c *readinessChecker) urgentTasksLostWithOnly(few []hotline.Officer) []officerTask {
	lostAnyway := c.tasksLackingOfficers(c.Directory.Officers, c.Now)
	return slices.DeleteFunc(c.tasksLackingOfficers(few, c.Now), func(task officerTask) bool {
		return task.severity != Broken ||
			slices.ContainsFunc(lostAnyway, func(other officerTask) bool { return other.what == task.what })
	})
}

// seatsLackingLiaison returns the seats for which nobody can acknowledge at t, although the party
// has a liaison. The other seat acts only for a vacant seat, and a key with a future revocation
// keeps its seat filled while the nodes already disconnect it.
func (c *readinessChecker) seatsLackingLiaison(officers []hotline.Officer, t hotline.Time) (list []officerTask) {
	var served hotline.Seats
	for i := range officers {
		if o := &officers[i]; o.Has(hotline.Liaison) && isOfficerActive(o, t) {
			served |= o.Among(hotline.BothSeats)
		}
	}
	if left := hotline.BothSeats &^ served &^ c.Directory.VacantSeats(t); served != 0 && left != 0 {
		list = append(list, officerTask{what: "acknowledge a warning for " + left.InWords(),
			signers: officerTasks[0].signers, severity: Broken})
	}
	return list
}

// checkSuspensions reports the suspended keys that the directory still lists. Later checks treat
// them as revoked.
func (c *readinessChecker) checkSuspensions() {
	for _, x := range c.Suspended {
		if o := c.Directory.Officer(x.Key); o != nil && o.Revoked == 0 {
			c.addFinding(KeySuspended, []string{x.Officer}, "%s suspended the key of %s on %s", x.By,
				x.Officer, formatDate(x.Since))
		}
	}
	facts := *c.Facts
	facts.Directory, c.Facts = c.withSuspendedKeysRevoked(c.Directory), &facts
}

// withSuspendedKeysRevoked returns a copy of d in which the suspended keys are revoked.
func (f *Facts) withSuspendedKeysRevoked(d *hotline.Directory) *hotline.Directory {
	out := *d
	out.Officers = slices.Clone(d.Officers)
	for _, x := range f.Suspended {
		if o := out.Officer(x.Key); o != nil {
			o.Revoked = x.Since
		}
	}
	return &out
}

func (c *readinessChecker) checkOfficers() {
	var ended, early []string
	// first is the earliest time at which a key that is not yet valid becomes valid.
	var first hotline.Time
	ending := map[hotline.Time][]string{} // officers whose keys expire, by day
	ends := map[hotline.Time]hotline.Time{}
	for i := range c.Directory.Officers {
		switch o := &c.Directory.Officers[i]; {
		case o.Revoked != 0 || o.Until <= c.Now-horizon:
		case o.Until <= c.Now:
			ended = append(ended, o.Name)
		case o.From > c.Now:
			if early = append(early, o.Name); first == 0 || o.From < first {
				first = o.From
			}
		case o.Until <= c.Now+horizon:
			ending[o.Until/day] = append(ending[o.Until/day], o.Name)
			ends[o.Until/day] = max(ends[o.Until/day], o.Until)
		}
	}
	lost := c.tasksLackingOfficers(c.Directory.Officers, c.Now)
	for _, j := range lost {
		f := c.addFinding(NoOfficer, nil, "no officer of %s can %s", c.Directory.Party, j.what)
		if f.Severity = j.severity; len(early) > 0 {
			f.Text += ": the keys of " + joinNames(early) + " are not valid before " + formatDate(first)
			f.About = early
		}
	}
	if len(ended) > 0 {
		c.addFinding(KeysEnded, ended, "the keys of %s have ended", joinNames(ended))
	}
	for _, d := range slices.Sorted(maps.Keys(ending)) {
		f := c.addFinding(KeysEnd, ending[d], "the keys of %s end on %s", joinNames(ending[d]), formatDate(ends[d]))
		f.Date = ends[d]
		if then := c.tasksLackingOfficers(c.Directory.Officers, f.Date); len(then) > len(lost) {
			f.Text += ", and then no officer can " + then[0].what
		}
	}
}

// rotaWarning is how long before a rota ends that it becomes a finding. It is shorter than the 90
// days for keys, because rotas are planned only weeks ahead, and an expired one wakes too many
// people rather than none.
const rotaWarning = 14 * day

func (c *readinessChecker) checkLadders() {
	var gone []string
	var until hotline.Time
	for _, l := range c.Ladders {
		if l.Number == 0 {
			continue // the default ladder always matches the directory
		}
		if l.Until != 0 && (until == 0 || l.Until < until) {
			until = l.Until
		}
		for _, r := range slices.Concat(l.Owing, l.Receiving) {
			for _, name := range l.People(r.Targets) {
				o := c.Directory.OfficerByName(name)
				if o == nil || o.Revoked != 0 || o.Until <= c.Now {
					gone = append(gone, name)
				}
			}
		}
	}
	if gone = uniqueNames(gone); len(gone) > 0 {
		f := c.addFinding(LadderStale, gone, "the ladder names %s, who can no longer act", joinNames(gone))
		f.Fix = "if they stay, give them valid keys; otherwise " + f.Fix
	}
	for _, seat := range hotline.BothSeats.Each() {
		c.checkSeatLadder(seat)
	}
	switch {
	case until == 0 || until > c.Now+rotaWarning:
	case until <= c.Now:
		f := c.addFinding(RotasEnd, nil, "the ladder's rotas ended at %s and everybody in them is woken",
			formatDate(until))
		f.Severity = Degraded
	default:
		f := c.addFinding(RotasEnd, nil, "the ladder's rotas end at %s, in %d days", formatDate(until),
			(until-c.Now)/day)
		f.Date = until
	}
}

// adviceOnJoiners names the officers whom a rota from the desk does not yet page for their roles.
// That is no finding, because each of those rungs wakes somebody else.
func (c *readinessChecker) adviceOnJoiners() []string {
	if c.Directory == nil || len(c.Ladders) == 0 {
		return nil
	}
	ofParty := c.Ladders[0]
	byRung := rota.Joiners(ofParty, c.Directory, 0, c.Now)
	for seat, l := range c.SeatLadders {
		if l != nil && l != ofParty {
			byRung = append(byRung, rota.Joiners(l, c.Directory, seat, c.Now)...)
		}
	}
	names := uniqueNames(slices.Concat(byRung...))
	if len(names) == 0 {
		return nil
	}
	return []string{"the ladder does not page " + joinNames(names) + " for all duties of their roles: " +
		"an authority opens the rota at the desk, and chooses Add new officers"}
}

// checkSeatLadder reports a seat's ladder that, in some watch, first wakes liaisons of the other
// seat and none of its own. A new directory can move officers between seats, but changes no ladder.
func (c *readinessChecker) checkSeatLadder(seat hotline.Seats) {
	l := c.SeatLadders[seat]
	if l == nil || l.Number == 0 || len(l.Receiving) == 0 || c.Directory.VacantSeats(c.Now)&seat != 0 {
		return
	}
	var misplaced []string
	isMissed := false // no rung before the deadline makes up for the first
	for _, t := range watchStarts(l, c.Now) {
		own, others := c.liaisonsBySeat(l.OnCall(l.Receiving[0].Targets, t), seat)
		if len(own) > 0 || len(others) == 0 {
			continue
		}
		misplaced = append(misplaced, others...)
		isMissed = isMissed || !slices.ContainsFunc(l.Receiving, func(r hotline.Rung) bool {
			own, _ := c.liaisonsBySeat(l.OnCall(r.Targets, t), seat)
			return r.Permille < hotline.Deadline && len(own) > 0
		})
	}
	if misplaced = uniqueNames(misplaced); len(misplaced) == 0 {
		return
	}
	f := c.addFinding(LadderStale, misplaced, "the ladder of %s first wakes %s, who can acknowledge only for %s",
		seat.InWords(), joinNames(misplaced), (hotline.BothSeats &^ seat).InWords())
	f.Fix += " --seat " + seat.String()
	if isMissed {
		f.Severity = Broken
	}
}

// liaisonsBySeat returns the active liaisons among names who serve a seat, and those who do not.
func (c *readinessChecker) liaisonsBySeat(names []string, seat hotline.Seats) (own, others []string) {
	for _, name := range names {
		switch o := c.Directory.OfficerByName(name); {
		case o == nil || !o.Has(hotline.Liaison) || !isOfficerActive(o, c.Now):
		case o.Serves(seat):
			own = append(own, name)
		default:
			others = append(others, name)
		}
	}
	return own, others
}

// watchStarts returns now, and the start of each later watch of a ladder's rotas.
func watchStarts(l *hotline.Ladder, now hotline.Time) []hotline.Time {
	const minute = day / (24 * 60)
	starts := []hotline.Time{now}
	for _, r := range l.Rotas {
		t := l.From
		for _, w := range r.Watches {
			if t > now {
				starts = append(starts, t)
			}
			t += hotline.Time(w.Minutes) * minute
		}
	}
	slices.Sort(starts)
	return slices.Compact(starts)
}

// adviseOnLiaisons advises if acknowledging depends on one person, or if a ladder wakes officers
// whose acknowledgement would be refused.
func (c *readinessChecker) adviseOnLiaisons() {
	d, one := c.Directory, hotline.KindAcknowledgement.Rules().Authors
	if !c.Convention.May(d.Party, hotline.ActSpeak) || c.Convention.IsAdviser(d.Party) ||
		!hasEnoughSigners(d.Officers, one, c.Now) { // that is a finding
		return
	}
	alone := !hasEnoughSigners(d.Officers, slices.Repeat(one, 2), c.Now)
	if alone {
		c.advice = append(c.advice, "only one person can acknowledge a warning: "+
			"give a second officer the role liaison (KEYS.md, Change the directory)")
	}
	var refused []string
	for _, l := range c.Ladders {
		for _, r := range l.Receiving {
			// From the deadline on, a ladder wakes directors, whose job is to find another liaison.
			if r.Permille >= hotline.Deadline && !alone {
				break
			}
			for _, name := range l.People(r.Targets) {
				if o := d.OfficerByName(name); o != nil && isOfficerActive(o, c.Now) && !o.Has(one[0]...) {
					refused = append(refused, name)
				}
			}
		}
	}
	if len(refused) > 0 {
		c.advice = append(c.advice, "for a warning the ladder wakes "+joinNames(uniqueNames(refused))+
			", who cannot acknowledge it: give them the role liaison, or change the ladder")
	}
}

// checkOtherPartiesStaffing checks the staffing of the other parties, as far as their directories
// show it.
func (c *readinessChecker) checkOtherPartiesStaffing() {
	var missing, deaf, old []string
	known := map[hotline.Party]bool{c.Directory.Party: true}
	term := hotline.Time(c.Convention.Terms.Contacts)
	for _, d := range append([]*hotline.Directory{c.Directory}, c.Others...) {
		known[d.Party] = true
		if !c.Convention.May(d.Party, hotline.ActSpeak) || c.Convention.IsAdviser(d.Party) ||
			c.Convention.IsAdviser(c.Directory.Party) {
			continue
		}
		if d != c.Directory && !hasEnoughSigners(d.Officers, officerTasks[0].signers, c.Now) {
			deaf = append(deaf, string(d.Party))
		}
		if term > 0 && cmp.Or(d.Confirmed, d.Issued)+term <= c.Now {
			old = append(old, string(d.Party))
		}
	}
	for _, m := range c.Convention.Parties {
		if !known[m.Party] {
			missing = append(missing, string(m.Party))
		}
	}
	if len(missing) > 0 {
		c.addFinding(NoDirectory, missing, "the directory of %s is missing", joinNames(missing))
	}
	if len(deaf) > 0 {
		c.addPartyFinding(PeerNoLiaison, deaf, "no officer of %s has a valid key to acknowledge our warnings",
			joinNames(deaf))
	}
	if joined := hotline.Strings(c.Joined); len(joined) > 0 {
		c.addPartyFinding(ListsUnsent, joined, "%s joined after we last sent our contacts or networks", joinNames(joined))
	}
	for _, p := range c.Recovered {
		c.advice = append(c.advice, fmt.Sprintf("%s has lost its log, and with it our telephone numbers and networks: "+
			"have a liaison or an authority run hotline resend %[1]s", p))
	}
	if len(old) > 0 {
		c.addFinding(ContactsOld, old, "the contact data of %s were not confirmed in the last %d days",
			joinNames(old), term/day)
	}
}

// checkList reports the parties of which our log lacks a list. Only ours can be a finding: another
// party may decline to send one, or have given it to our desks on paper.
func (c *readinessChecker) checkList(kind hotline.Kind, lacking []hotline.Party, what, purpose string) {
	own, fix := c.Directory.Party, fmt.Sprintf("run hotline %s send", kind)
	others := slices.DeleteFunc(hotline.Strings(lacking), func(p string) bool { return p == string(own) })
	switch {
	case len(others) == len(lacking):
	case c.Directory.Generation > 1: // no finding, because a script for a recovery ends when we are ready
		c.advice = append(c.advice, fmt.Sprintf("we can read no %s of ours since the recovery: %s again", what, fix))
	case slices.Contains(c.MustSend, kind.String()):
		f := c.addFinding(noLists, nil, "we have not sent our %s, which other parties need %s, or have destroyed their key",
			what, purpose)
		f.Fix = fix + " at a technician's or liaison's desk (INSTALL.md, Numbers and networks)"
	default:
		c.advice = append(c.advice, fmt.Sprintf("we can read no %s of ours, which other parties need %s: %s",
			what, purpose, fix))
	}
	if len(others) > 0 {
		c.advice = append(c.advice, fmt.Sprintf("we can read no %s of %s, which we need %s: "+
			"ask them to send those, if their program can (with Hotline, they %s)", what, joinNames(others), purpose, fix))
	}
}

func uniqueNames(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
