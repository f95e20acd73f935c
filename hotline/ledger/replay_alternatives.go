package ledger

import (
	"errors"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// A command that makes no entry is invisible to a replay, and so is an entry that a projection
// hides. Either can still end duties, if it is the first under a new version of the convention
// (endObsoleteDuties). Where that matters, the replay goes on both with and without such a command,
// and an entry differs only if it differs from every alternative (SPEC §7.4 rule 5).

// maxAlternatives limits the states that a replay keeps beside its own. If it needs more, no later
// difference is certain.
const maxAlternatives = 15

// addAlternatives adds an alternative for each unseen command that may have run before an entry at
// time t, and would have changed which duties are open.
func (r *Replay) addAlternatives(t hotline.Time) {
	for _, c := range r.s.conventions {
		if c.Version <= r.s.amendedTo && len(r.alternatives) == 0 || c.ValidFrom > t {
			continue
		}
		for _, from := range append([]*Replay{r}, r.alternatives...) {
			if at, ok := from.unseenCommandUnder(c, t); ok {
				from.branchedAt = c.Version
				r.addAlternative(from, at)
			}
		}
	}
}

// unseenCommandUnder returns the time of a command that the replay may have missed under version c
// before an entry at time next, if that command matters.
func (r *Replay) unseenCommandUnder(c *hotline.SignedConvention, next hotline.Time) (at hotline.Time, matters bool) {
	s := r.s
	at = max(c.ValidFrom, s.time, s.passed)
	if c.Version <= max(s.amendedTo, r.branchedAt) || s.Convention(at) != c || len(r.pending) > 0 ||
		r.clock != nil || s.part == nil && s.NeedsReadings(at) { // readings would have made an entry
		return 0, false
	}
	return at, slices.ContainsFunc(s.OpenDuties(), func(d *Duty) bool {
		switch {
		case !s.hasOtherPartyLeft(d, at):
			return false
		case d.Next == len(d.Clocks):
			return !s.hasOtherPartyLeft(d, next) // the command ends the duty, and the entry would not
		}
		// The entry would end the duty after its last clock, but not if the command came first. It
		// cannot have come first if it would have fired a clock.
		return d.Class == hotline.DutyAlert && at < d.Clocks[d.Next].Due && d.Clocks[len(d.Clocks)-1].Due <= next
	})
}

// dropAutomaticAlertEndedByAmendment runs after a projection has fired a clock of d at t. If that
// was the last one, and was due when the version in force began, then its command was the first
// under that version. So the ledger ended the duty, if its addressees are gone. The projection ends
// it only with the next command that it shows, and must accept no automatic alert until then.
func (s *State) dropAutomaticAlertEndedByAmendment(d *Duty, t hotline.Time) {
	if d.Class != hotline.DutyAlert || d.Next < len(d.Clocks) || s.part.hidesRota() {
		return
	}
	c := s.Convention(t)
	if c.Version > s.amendedTo && d.Clocks[d.Next-1].Due <= c.ValidFrom && s.hasOtherPartyLeft(d, t) {
		s.dropSigningRequestsAbout(hotline.KindAutomaticAlert, d.Subject)
	}
}

func (r *Replay) addAlternative(from *Replay, commandAt hotline.Time) {
	if len(r.alternatives) >= maxAlternatives {
		r.incomplete = true
		return
	}
	alt, err := from.clone()
	if err != nil {
		r.incomplete = true
		return
	}
	run := alt.newCommandRun(&Command{Type: Tick, Time: commandAt})
	run.t = commandAt
	run.endObsoleteDuties()
	alt.unreported = append(alt.unreported, alt.changes...)
	r.alternatives = append(r.alternatives, alt)
}

// clone returns a copy of a replay that waits for no entry, without its alternatives.
func (r *Replay) clone() (*Replay, error) {
	b, err := r.s.Snapshot()
	if err != nil {
		return nil, err
	}
	im, err := decodeSnapshot(b)
	if err != nil {
		return nil, err
	}
	s, err := im.toState()
	if err != nil {
		return nil, err
	}
	s.tree, s.size, s.part, s.appliedSince = nil, r.s.size, r.s.part, slices.Clone(r.s.appliedSince)
	c := &Replay{s: s, branchedAt: r.branchedAt, unreported: slices.Clone(r.unreported), hides: r.hides,
		guessed: maps.Clone(r.guessed)}
	s.changes = &c.changes
	return c, nil
}

// inEveryAlternative does one step in the replay and in its alternatives, and drops those that the
// step refutes. If it refutes the replay's own state, the first alternative that is left takes its
// place. The error is that of the replay's own state, if nothing is left.
func (r *Replay) inEveryAlternative(step func(*Replay) error) error {
	err := step(r)
	if err == nil && len(r.alternatives) == 0 {
		return nil
	}
	uncertain := isUncertain(err)
	left := slices.DeleteFunc(r.alternatives, func(alt *Replay) bool {
		err := step(alt)
		r.incomplete = r.incomplete || isUncertain(err)
		return err != nil
	})
	r.alternatives = left
	switch {
	case err == nil:
	case len(left) > 0:
		incomplete := r.incomplete || uncertain
		*r = *left[0]
		r.alternatives, r.incomplete, r.s.changes = left[1:], incomplete, &r.changes
		r.changes, r.unreported = append(r.unreported, r.changes...), nil
	default:
		if d, ok := errors.AsType[*Difference](err); ok && r.incomplete && !d.unverified {
			d.Uncertain = true
		}
		return err
	}
	return nil
}

func isUncertain(err error) bool {
	d, ok := errors.AsType[*Difference](err)
	return ok && d.Uncertain
}

// verifyOnce returns a function that asks verify about the first command only. The alternatives all
// make the same command of an entry, and know the same keys.
func verifyOnce(verify func(*Command) error) func(*Command) error {
	var err error
	asked := false
	return func(c *Command) error {
		if !asked && verify != nil {
			asked, err = true, verify(c)
		}
		return err
	}
}
