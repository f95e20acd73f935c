package ready

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// Preview describes what a new directory would change, and what Check would find once it is in
// force.
type Preview struct {
	Changes  []string  `json:"changes"`
	Findings []Finding `json:"findings"` // problems that the new directory causes or does not fix
	// LocksOut is set if the directory leaves no officer able to act.
	LocksOut bool `json:"locks_out"`
	// Warning says if the directory drops voters that the group or a desk still needs.
	Warning string `json:"warning,omitempty"`
	// Unreadable is set by a node if the directory orders a sealing key destroyed.
	Unreadable *Unreadable `json:"unreadable,omitempty"`
}

// Unreadable counts the cases of which texts, files or notes are lost with a sealing key.
type Unreadable struct {
	Cases   int  `json:"cases"`
	AtLeast bool `json:"at_least,omitempty"` // a part of the log was not searched
}

func (u *Unreadable) String() string {
	count := fmt.Sprint(u.Cases)
	if u.AtLeast {
		count = "at least " + count
	}
	return "cases whose texts, files or notes become unreadable: " + count
}

// Preview returns the changes and findings that would result if proposed replaced our current
// directory, which may be nil.
func (f Facts) Preview(proposed *hotline.Directory) Preview {
	p := Preview{Changes: diffDirectories(f.Directory, proposed), Findings: []Finding{},
		LocksOut: f.locksOutAllOfficers(proposed), Warning: f.warnOfDroppedVoters(proposed)}
	f.Directory, f.Nodes = proposed, nil
	for _, found := range Check(&f).Findings {
		if !slices.Contains(aboutOthers, found.Code) {
			p.Findings = append(p.Findings, found)
		}
	}
	return p
}

// aboutOthers lists the findings about other parties, which a change to our directory does not
// affect.
var aboutOthers = []Code{NoDirectory, PeerNoLiaison, ContactsOld}

// locksOutAllOfficers reports whether next leaves no officer able to act. A party that exchanges
// statements needs someone who can read and sign a warning. An observer has only auditors and
// technicians, and may never have had any.
func (f *Facts) locksOutAllOfficers(next *hotline.Directory) bool {
	if f.Directory == nil || len(f.Directory.Officers)+len(next.Officers) == 0 {
		return false // there is nobody to lock out
	}
	roles := []hotline.Role{hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority}
	if f.Convention != nil && !f.Convention.May(next.Party, hotline.ActSpeak) {
		roles = hotline.Roles
	}
	return !hasEnoughSigners(f.withSuspendedKeysRevoked(next).Officers, [][]hotline.Role{roles}, f.Now)
}

// Err returns the refusal of a directory that locks the party out, or nil.
func (p Preview) Err() error {
	if !p.LocksOut {
		return nil
	}
	return hotline.Refuse(hotline.CodeDocument, "the directory leaves no officer able to act: check its "+
		"officers, their dates and the clocks; if all keys are stolen, give --lock-out")
}

// String returns one line for each change and finding, each with a line break.
func (p Preview) String() string {
	var b strings.Builder
	for _, line := range p.Changes {
		fmt.Fprintf(&b, "    %s\n", printableSingleLine(line))
	}
	if p.Unreadable != nil {
		fmt.Fprintf(&b, "    %s\n", p.Unreadable)
	}
	for _, f := range p.Findings {
		fmt.Fprintf(&b, "    afterwards, %s: %s\n", f.Severity, printableSingleLine(f.Text))
		if f.Code == LadderStale {
			// Only a new ladder can replace officers who are on the ladder but can no longer act.
			// Editing the directory fixes every other finding.
			fmt.Fprintf(&b, "      fix: %s\n", printableSingleLine(f.Fix))
		}
	}
	if p.Warning != "" {
		fmt.Fprintf(&b, "    WARNING: %s\n", printableSingleLine(p.Warning))
	}
	return b.String()
}

// changeList collects the differences between two directories.
type changeList []string

func (l *changeList) add(format string, args ...any) { *l = append(*l, fmt.Sprintf(format, args...)) }

// addIfChanged adds a line if a value has changed.
func (l *changeList) addIfChanged(what, before, after string) {
	if before != after {
		l.add("%s: %s, was %s", what, after, before)
	}
}

func diffDirectories(old, next *hotline.Directory) []string {
	var l changeList
	if old == nil {
		old = new(hotline.Directory)
	} else {
		l.diffGroup(old, next)
	}
	l.diffNodes(old, next)
	l.diffOfficers(old, next)
	if len(l) == 0 {
		l.add("no node, officer or key changes")
	}
	return l
}

func (l *changeList) diffGroup(old, next *hotline.Directory) {
	l.addIfChanged("generation of the log", fmt.Sprint(old.Generation), fmt.Sprint(next.Generation))
	l.addIfChanged("address for envelopes", fmt.Sprintf("%q", old.Post), fmt.Sprintf("%q", next.Post))
	for _, k := range []struct {
		name    string
		changed bool
	}{
		{"log", old.Log != next.Log}, {"service", old.Service != next.Service},
		{"witness", old.Witness != next.Witness}, {"witness-pq", old.WitnessPQ != next.WitnessPQ},
		{"sealing", old.Sealing.ID() != next.Sealing.ID()},
	} {
		if k.changed {
			l.add("the group has a new %s key", k.name)
		}
	}
	if old.UTCOffset != next.UTCOffset {
		l.add("offset from UTC: %d minutes, was %d", next.UTCOffset/60_000, old.UTCOffset/60_000)
	}
	oldNetworks, oldMarks := old.SplitPrefixes()
	networks, marks := next.SplitPrefixes()
	for _, mark := range marks {
		if !slices.Contains(oldMarks, mark) {
			l.add("the retired sealing key %x will be destroyed once nothing needs it: our copies of its bodies "+
				"then become unreadable", mark[16:24])
		}
	}
	if !slices.Equal(oldNetworks, networks) {
		l.add("the list of network prefixes changes")
	}
	if old.Confirmed != next.Confirmed && next.Confirmed != 0 {
		l.add("contact data confirmed on %s", formatDate(next.Confirmed))
	}
}

func (l *changeList) diffNodes(old, next *hotline.Directory) {
	for _, n := range next.Nodes {
		was := old.Node(n.Name)
		if was == nil {
			l.add("node %s is added at %s", n.Name, n.Addr)
			continue
		}
		if was.Key != n.Key {
			l.add("node %s has a new key", n.Name)
		}
		l.addIfChanged("address of node "+n.Name, was.Addr, n.Addr)
	}
	for _, n := range old.Nodes {
		if next.Node(n.Name) == nil {
			l.add("node %s is removed", n.Name)
		}
	}
}

func (l *changeList) diffOfficers(old, next *hotline.Directory) {
	for _, o := range next.Officers {
		was := old.OfficerByName(o.Name)
		if was == nil {
			l.add("officer %s is added (%s), valid until %s", o.Name, describeOfficerRoles(&o), formatDate(o.Until))
			continue
		}
		if was.Key != o.Key {
			l.add("officer %s has a new key, valid until %s", o.Name, formatDate(o.Until))
		} else {
			l.addIfChanged("officer "+o.Name+" is valid from", formatDate(was.From), formatDate(o.From))
			l.addIfChanged("officer "+o.Name+" is valid until", formatDate(was.Until), formatDate(o.Until))
		}
		l.addIfChanged("roles of officer "+o.Name, joinRoles(was), joinRoles(&o))
		l.addIfChanged("seat of officer "+o.Name, cmp.Or(was.Seat, hotline.BothSeats).InWords(),
			cmp.Or(o.Seat, hotline.BothSeats).InWords())
		switch {
		case o.Revoked != 0 && o.Revoked != was.Revoked:
			l.add("the key of officer %s is revoked as of %s", o.Name, formatDate(o.Revoked))
		case o.Revoked == 0 && was.Revoked != 0 && was.Key == o.Key:
			l.add("the key of officer %s is no longer revoked", o.Name)
		}
	}
	for _, o := range old.Officers {
		if next.OfficerByName(o.Name) == nil {
			l.add("officer %s is removed", o.Name)
		}
	}
}

func joinRoles(o *hotline.Officer) string { return strings.Join(hotline.Strings(o.Roles), ", ") }

func describeOfficerRoles(o *hotline.Officer) string {
	text := joinRoles(o)
	if o.Seat != 0 {
		text += "; " + o.Seat.InWords()
	}
	return text
}
