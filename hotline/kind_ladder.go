package hotline

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// KindLadder sets the party's own ladder (SPEC §4.7, §6.5). An authority signs it; it stays in the
// party's own ledger.
var KindLadder = registerKind(Rules{
	Kind: 7, Name: "ladder", Class: ByOfficers,
	Authors:    [][]Role{{Authority}},
	ActualOnly: true, Seats: May,
	Body: newBody[Ladder],
})

// Ladder is an escalation policy: whom to wake while a duty is not done. Rungs are placed at
// fractions of the duty's term, so one ladder serves every precedence.
//
// Rotas are expanded into UTC watches for a limited period. Only the program that signs a ladder
// deals with daylight saving time, never the programs that apply it.
type Ladder struct {
	Number uint64 `cbor:"1,keyasint" json:"number"`
	// rungs for the duties to assess, alert and ratify
	Owing []Rung `cbor:"2,keyasint" json:"owing"`
	// rungs climbed while a statement is unacknowledged, whether we or the peer owe the
	// acknowledgement
	Receiving []Rung `cbor:"3,keyasint" json:"receiving"`
	// start of the rotas, a whole minute; 0 without rotas
	From Time `cbor:"4,keyasint,omitempty" json:"from"`
	// end of the rotas, a whole minute; 0 without rotas
	Until Time   `cbor:"5,keyasint,omitempty" json:"until"`
	Rotas []Rota `cbor:"6,keyasint,omitempty" json:"rotas"` // the duty rotas, sorted by name
	// Contacts lists each officer's paging channels, sorted by officer. If it is empty, each daemon
	// uses its own order of channels.
	Contacts []Reach `cbor:"7,keyasint,omitempty" json:"contacts"`
}

// Rung is one step of a ladder.
type Rung struct {
	_        struct{} `cbor:",toarray"`
	Permille uint64   `json:"permille"` // thousandths of the duty's term; 1000 is the deadline
	// label that says whom the rung alerts: desk, deputy, second-site, director, authority, or
	// voice (a telephone call to the peer)
	Office string `json:"office"`
	// people to wake: role names of officers, and names of rotas
	Targets []string `json:"targets"`
	// interval of repeated pages until the next rung, in permille of the term; 0: one page
	Repeat uint64 `json:"repeat"`
}

// Rota lists the officers that take turns at one post.
type Rota struct {
	_    struct{} `cbor:",toarray"`
	Name string   `json:"name"`
	// IANA name of the zone in which the rota was written; only people read it
	Zone   string   `json:"zone"`
	People []string `json:"people"` // role names of officers
	// Watches cover the time from the ladder's From to its Until without a gap.
	Watches []Watch `json:"watches"`
}

// Watch is a shift: a period during which the same officers are on call.
type Watch struct {
	_       struct{} `cbor:",toarray"`
	Minutes uint64   `json:"minutes"`
	People  uint64   `json:"people"` // bit i is set if person i of the rota is on call; never 0
}

// Reach lists the channels that page an officer, in the order to try them. The ladder holds only
// their names; the addresses are in each daemon's configuration.
type Reach struct {
	_        struct{} `cbor:",toarray"`
	Officer  string   `json:"officer"`
	Channels []string `json:"channels"`
}

// Deadline is the position of a duty's deadline on a ladder, in thousandths of the duty's term.
const Deadline = 1000

// MaxPermille is the latest position of a rung on a ladder: ten times the duty's term.
const MaxPermille = 10000

// MinRepeat is the shortest interval between repeated pages of one rung, in thousandths of the
// term.
const MinRepeat = 10

const minuteTime = Time(60_000)

// Validate requires rungs in increasing order with targets on each, a rung at the deadline in both
// Owing and Receiving, and rotas without gaps. If the ladder lists page channels for any officer on
// a rung, it must list them for all.
func (l *Ladder) Validate() error {
	if l.Number == 0 {
		return Refuse(CodeLadder, "a ladder's number begins at 1")
	}
	if err := l.checkRotas(); err != nil {
		return err
	}
	if err := l.checkRungs("owing", l.Owing); err != nil {
		return err
	}
	if err := l.checkRungs("receiving", l.Receiving); err != nil {
		return err
	}
	return l.checkContacts()
}

func (l *Ladder) checkRungs(listName string, rungs []Rung) error {
	if len(rungs) == 0 || len(rungs) > MaxRungs {
		return Refuse(CodeLadder, "%s: %d rungs, 1 to %d are allowed", listName, len(rungs), MaxRungs)
	}
	atDeadline := false
	for i, r := range rungs {
		if i > 0 && rungs[i-1].Permille >= r.Permille {
			return Refuse(CodeLadder, "%s rung %d does not come later than rung %d: sort the rungs by permille",
				listName, i+1, i)
		}
		if r.Permille > MaxPermille {
			return Refuse(CodeLadder, "%s rung %d is at %d permille, at most %d",
				listName, i+1, r.Permille, MaxPermille)
		}
		if r.Repeat != 0 && (r.Repeat < MinRepeat || r.Repeat > MaxPermille) {
			return Refuse(CodeLadder, "%s rung %d repeats after %d permille, %d to %d are allowed",
				listName, i+1, r.Repeat, MinRepeat, MaxPermille)
		}
		if err := l.checkTargets(r.Targets); err != nil {
			return Refuse(CodeLadder, "%s rung %d (%s): %s", listName, i+1, r.Office, err.Error())
		}
		if err := checkText("office", r.Office, MaxRoleName); err != nil || r.Office == "" {
			return Refuse(CodeLadder, "%s rung %d needs an office of 1 to %d bytes", listName, i+1, MaxRoleName)
		}
		atDeadline = atDeadline || r.Permille == Deadline
	}
	if !atDeadline {
		return Refuse(CodeLadder, "%s has no rung at the deadline: add one at 1000 permille", listName)
	}
	return nil
}

func (l *Ladder) checkTargets(targets []string) error {
	if len(targets) == 0 || len(targets) > MaxTargets {
		return fmt.Errorf("%d targets, 1 to %d are allowed", len(targets), MaxTargets)
	}
	for _, t := range targets {
		if !isValidRoleName(t) && l.findRota(t) == nil {
			return fmt.Errorf("target %q is no officer's role name and no rota of this ladder", t)
		}
	}
	if n := len(l.People(targets)); n > MaxTargets {
		return fmt.Errorf("%d officers with those of its rotas, at most %d", n, MaxTargets)
	}
	return nil
}

func (l *Ladder) checkRotas() error {
	span := l.Until - l.From
	switch {
	case len(l.Rotas) == 0 && l.From == 0 && l.Until == 0:
		return nil
	case len(l.Rotas) == 0 || len(l.Rotas) > MaxRotas:
		return Refuse(CodeLadder, "%d rotas, 1 to %d are allowed in a ladder with a time for them",
			len(l.Rotas), MaxRotas)
	case l.From <= 0 || span <= 0 || l.From%minuteTime != 0 || span%minuteTime != 0 ||
		int64(span) > MaxRotaSpan.Milliseconds():
		return Refuse(CodeLadder, "the rotas' time must be whole minutes, and at most %d days",
			MaxRotaSpan/(24*time.Hour))
	}
	for i := range l.Rotas {
		r := &l.Rotas[i]
		if !isValidRotaOrChannelName(r.Name) {
			return Refuse(CodeLadder,
				"%q is no name for a rota: use 2 to 32 of a-z, 0-9 and hyphen, a letter first", r.Name)
		}
		if i > 0 && l.Rotas[i-1].Name >= r.Name {
			return Refuse(CodeLadder, "rota %s is out of order: sort the rotas by name, each once", r.Name)
		}
		if err := r.checkCoversPeriod(uint64(span / minuteTime)); err != nil {
			return Refuse(CodeLadder, "rota %s: %s", r.Name, err.Error())
		}
	}
	return nil
}

// checkCoversPeriod returns an error unless the watches together last exactly periodMinutes, each
// with at least one officer.
func (r *Rota) checkCoversPeriod(periodMinutes uint64) error {
	if err := checkText("zone", r.Zone, MaxZoneName); err != nil || r.Zone == "" {
		return fmt.Errorf("the name of its time zone must have 1 to %d bytes", MaxZoneName)
	}
	if len(r.People) == 0 || len(r.People) > MaxTargets || len(r.Watches) == 0 || len(r.Watches) > MaxWatches {
		return fmt.Errorf("%d people and %d watches, 1 to %d and 1 to %d are allowed", len(r.People),
			len(r.Watches), MaxTargets, MaxWatches)
	}
	for i, p := range r.People {
		if !isValidRoleName(p) || slices.Contains(r.People[:i], p) {
			return fmt.Errorf("%q is no officer's role name, or is listed twice", p)
		}
	}
	var sum uint64
	for i, w := range r.Watches {
		if w.Minutes == 0 || w.Minutes > periodMinutes || w.People == 0 || w.People >= 1<<len(r.People) {
			return fmt.Errorf("watch %d has a bad length, or no officer of the rota", i+1)
		}
		sum += w.Minutes
	}
	if sum != periodMinutes {
		return fmt.Errorf("its watches last %d minutes, the ladder's time %d: they must be equal", sum, periodMinutes)
	}
	return nil
}

func (l *Ladder) checkContacts() error {
	if len(l.Contacts) > MaxOfficers {
		return Refuse(CodeLadder, "%d contacts, at most %d", len(l.Contacts), MaxOfficers)
	}
	for i, c := range l.Contacts {
		if !isValidRoleName(c.Officer) || i > 0 && l.Contacts[i-1].Officer >= c.Officer {
			return Refuse(CodeLadder, "contact %d is no officer's role name, or is out of order", i+1)
		}
		if len(c.Channels) == 0 || len(c.Channels) > MaxChannels {
			return Refuse(CodeLadder, "%s has %d channels, 1 to %d are allowed", c.Officer,
				len(c.Channels), MaxChannels)
		}
		for j, name := range c.Channels {
			if !isValidRotaOrChannelName(name) || slices.Contains(c.Channels[:j], name) {
				return Refuse(CodeLadder, "%s: %q is no name for a channel, or is listed twice", c.Officer, name)
			}
		}
	}
	if len(l.Contacts) == 0 {
		return nil
	}
	for _, r := range slices.Concat(l.Owing, l.Receiving) {
		for _, name := range l.People(r.Targets) {
			if l.Channels(name) == nil {
				return Refuse(CodeLadder, "rung %s: %s has no channel: add a contact for this officer", r.Office, name)
			}
		}
	}
	return nil
}

func (l *Ladder) findRota(name string) *Rota {
	if i, ok := slices.BinarySearchFunc(l.Rotas, name,
		func(r Rota, n string) int { return strings.Compare(r.Name, n) }); ok {
		return &l.Rotas[i]
	}
	return nil
}

// Channels returns an officer's channels in the order to try them, or nil if the ladder has none.
func (l *Ladder) Channels(officer string) []string {
	i, ok := slices.BinarySearchFunc(l.Contacts, officer,
		func(r Reach, n string) int { return strings.Compare(r.Officer, n) })
	if !ok {
		return nil
	}
	return l.Contacts[i].Channels
}

// People expands the targets of a rung into every officer who could ever be paged for them, in
// order and without duplicates.
func (l *Ladder) People(targets []string) []string {
	var list []string
	for _, name := range targets {
		if r := l.findRota(name); r != nil {
			list = appendUnique(list, r.People...)
		} else {
			list = appendUnique(list, name)
		}
	}
	return list
}

// OnCall expands the targets of a rung into the officers on call at t. Outside the period that the
// ladder covers, a rota expands to all its officers, so that an expired ladder wakes too many
// people rather than none. An unknown rota expands to nobody.
func (l *Ladder) OnCall(targets []string, t Time) []string {
	var list []string
	for _, name := range targets {
		switch r := l.findRota(name); {
		case r != nil:
			list = appendUnique(list, r.officersOnWatchAt(t-l.From)...)
		case isValidRoleName(name):
			list = appendUnique(list, name)
		}
	}
	return list
}

// officersOnWatchAt returns the officers on watch at the given offset from the start of the rota.
func (r *Rota) officersOnWatchAt(since Time) []string {
	if since < 0 {
		return r.People
	}
	minute, i := uint64(since/minuteTime), 0
	for ; i < len(r.Watches) && minute >= r.Watches[i].Minutes; i++ {
		minute -= r.Watches[i].Minutes
	}
	if i == len(r.Watches) {
		return r.People
	}
	var list []string
	for j, p := range r.People {
		if r.Watches[i].People>>j&1 == 1 {
			list = append(list, p)
		}
	}
	return list
}

func appendUnique(list []string, names ...string) []string {
	for _, n := range names {
		if !slices.Contains(list, n) {
			list = append(list, n)
		}
	}
	return list
}

// isValidRotaOrChannelName accepts names of rotas and channels such as desk-east: 2 to 32 of a-z,
// 0-9 and hyphen, starting with a letter. They cannot collide with role names, which are upper
// case.
func isValidRotaOrChannelName(s string) bool {
	return len(s) >= 2 && len(s) <= MaxRoleName && s[0] >= 'a' && s[0] <= 'z' &&
		strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// isValidRoleName accepts names such as XA-L3: 3 to 32 of A-Z, 0-9 and hyphen.
func isValidRoleName(s string) bool {
	return len(s) >= 3 && len(s) <= MaxRoleName && strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") == ""
}
