package ledger

import (
	"cmp"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Suspension bars an officer's key in our own group until a directory revokes or drops the key.
// It is working state: no decision that makes an entry reads it (SPEC §12.1).
type Suspension struct {
	Officer string
	Key     keys.ID
	By      string // role name of the authority that suspended the key
	Since   hotline.Time
}

// Suspensions returns the suspensions in force, oldest first.
func (s *State) Suspensions() []Suspension { return slices.Clone(s.working.Suspensions) }

// Submitted reports whether a local statement with this id was logged recently.
func (s *State) Submitted(id hotline.ID) bool {
	_, ok := s.ownRecent.find(id, s.time)
	return ok
}

// Authorities returns the authorities in our current directory. It includes suspended ones, who
// must be told in case the suspension is an abuse.
func (s *State) Authorities() (officerNames []string) {
	if d := s.Directory(s.self); d != nil {
		for i := range d.Officers {
			if o := &d.Officers[i]; o.Revoked == 0 && o.Has(hotline.Authority) {
				officerNames = append(officerNames, o.Name)
			}
		}
	}
	return officerNames
}

// canOfficerAct reports whether an officer's key is in force and not suspended.
func (r *commandRun) canOfficerAct(o *hotline.Officer) bool {
	return o != nil && o.Revoked == 0 && o.InForce(r.t) && !r.s.isSuspended(o)
}

func (s *State) isSuspended(o *hotline.Officer) bool {
	return slices.ContainsFunc(s.working.Suspensions, func(x Suspension) bool { return x.Officer == o.Name })
}

// suspendOfficer suspends the officer c.Key for the authority c.By.
func (r *commandRun) suspendOfficer() error {
	s := r.s
	d := s.Directory(s.self)
	if d == nil {
		return hotline.Refuse(hotline.CodeNeed, "the ledger does not have our directory yet")
	}
	o, by := d.OfficerByName(r.c.Key), d.OfficerByName(r.c.By)
	switch {
	case !r.canOfficerAct(by) || !by.Has(hotline.Authority):
		return hotline.Refuse(hotline.CodeDenied, "%s is no authority in force", r.c.By)
	case o == nil:
		return hotline.Refuse(hotline.CodeNotFound, "directory %d has no officer %q", d.Number, r.c.Key)
	case o.Revoked != 0:
		return hotline.Refuse(hotline.CodeDuplicate, "directory %d has revoked the key of %s already", d.Number, o.Name)
	case s.isSuspended(o):
		return nil
	}
	if role := r.roleHeldOnlyBy(d, o); role != "" {
		return hotline.Refuse(hotline.CodeDenied, "%s is the last %s, and a suspension never leaves a role empty",
			o.Name, role)
	}
	if o == by { // the authority's own desk would be disconnected before it got the answer
		return hotline.Refuse(hotline.CodeDenied, "%s cannot suspend the key in use: ask another authority", o.Name)
	}
	key := o.Key.ID()
	s.working.Suspensions = append(s.working.Suspensions,
		Suspension{Officer: o.Name, Key: key, By: by.Name, Since: r.t})
	for _, id := range s.dropDraftsBy(key) {
		r.addEffect(Effect{Type: Wake, ID: id, Time: r.c.Time,
			Text: "draft dropped: the key of " + o.Name + " is suspended"})
	}
	r.addEffect(Effect{Type: Suspended, Time: r.c.Time})
	r.addEffect(Effect{Type: Wake, Time: r.c.Time, Office: "authority", Targets: s.Authorities(),
		Text: by.Name + " has suspended the key of " + o.Name})
	return nil
}

// dropDraftsBy drops the drafts that name a key among their authors, and returns their ids.
func (s *State) dropDraftsBy(key keys.ID) (ids []hotline.ID) {
	for _, draft := range s.Drafts() {
		if st, err := hotline.Parse(draft.Raw); err == nil && slices.Contains(st.Header.Authors, key) {
			s.dropDraft(draft.ID)
			ids = append(ids, draft.ID)
		}
	}
	return ids
}

// WithSuspensions returns a snapshot that also has the given suspensions. A recovery starts a group
// from it, so that no key works again because its suspension was in another copy of the log.
func WithSuspensions(snapshot []byte, list []Suspension) ([]byte, error) {
	s, err := RestoreState(snapshot)
	if err != nil {
		return nil, err
	}
	for _, x := range list {
		if !slices.ContainsFunc(s.working.Suspensions, func(had Suspension) bool { return had.Key == x.Key }) {
			s.working.Suspensions = append(s.working.Suspensions, x)
			s.dropDraftsBy(x.Key)
		}
	}
	return s.Snapshot()
}

// roleHeldOnlyBy returns a role that would be left without an officer if o were suspended, or "".
// It checks each seat separately, because the ledger's rules ignore suspensions and so would not
// let the other seat step in.
func (r *commandRun) roleHeldOnlyBy(d *hotline.SignedDirectory, o *hotline.Officer) string {
	if !r.canOfficerAct(o) || o.IsReader() {
		return ""
	}
	for _, role := range o.Roles {
		var covered hotline.Seats
		for i := range d.Officers {
			if other := &d.Officers[i]; other != o && other.Has(role) && r.canOfficerAct(other) {
				covered |= cmp.Or(other.Seat, hotline.BothSeats)
			}
		}
		switch empty := cmp.Or(o.Seat, hotline.BothSeats) &^ covered; {
		case covered == 0:
			return string(role)
		case empty != 0:
			return string(role) + " of " + empty.InWords()
		}
	}
	return ""
}

// pruneSuspensions ends the suspensions of keys that the current directory revokes or no longer
// lists. A directory that merely renews a lost key must not reinstate it.
func (s *State) pruneSuspensions() {
	d := s.Directory(s.self)
	s.working.Suspensions = slices.DeleteFunc(s.working.Suspensions, func(x Suspension) bool {
		o := d.Officer(x.Key)
		return o == nil || o.Revoked != 0
	})
}
