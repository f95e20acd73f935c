package ladder

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/config"
)

// ChannelTypes lists the types that a ladder file may give a page channel. A node's configuration
// calls them kinds.
var ChannelTypes = config.PageKinds()

var (
	plainName = lazy.Regexp(`^[a-z][a-z0-9-]{1,31}$`)
	roleName  = lazy.Regexp(`^[A-Z0-9-]{3,32}$`)
	wallTime  = lazy.Regexp(`^([01][0-9]|2[0-3]):[0-5][0-9]$|^24:00$`)
)

// weekdays lists the day names that a shift in a ladder file may use.
var weekdays = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// checkEachTOMLTable validates each table of the file on its own, before the ladder is
// assembled.
func (r *ladderReader) checkEachTOMLTable() {
	r.checkChannels()
	r.checkOfficers()
	r.checkRotaPeriod()
	for i := range r.Rotas {
		r.checkRota(i)
	}
	r.checkUnusedEntries()
}

func (r *ladderReader) checkChannels() {
	used := map[string]bool{}
	for _, o := range r.Officers {
		for _, c := range o.Channels {
			used[c] = true
		}
	}
	for name, c := range r.Channels {
		path := "channels." + name
		switch {
		case !plainName().MatchString(name):
			r.Fault(path, "channel %q: a name is 2 to 32 of a-z, 0-9 and hyphen, a letter first", name)
		case c.Type == "":
			r.Fault(path, "channel %s has no type: write one of %s", name, strings.Join(ChannelTypes, ", "))
		case !slices.Contains(ChannelTypes, c.Type):
			r.Fault(path+".type", "channel %s: %q is none of %s", name, c.Type, strings.Join(ChannelTypes, ", "))
		case !used[name]:
			r.Fault(path, "no officer has channel %s: give it to an officer or remove it", name)
		}
	}
}

func (r *ladderReader) checkOfficers() {
	for i, o := range r.Officers {
		path := fmt.Sprintf("officer[%d]", i)
		if !r.checkOfficerName(path+".name", o.Name) {
			continue
		}
		if j := slices.IndexFunc(r.Officers[:i], func(x officerFile) bool { return x.Name == o.Name }); j >= 0 {
			r.Fault(path+".name", "%s stands on line %d already", o.Name, r.Line(fmt.Sprintf("officer[%d].name", j)))
		}
		if len(o.Channels) == 0 || len(o.Channels) > hotline.MaxChannels {
			r.Fault(path+".channels",
				"%s has %d channels: give 1 to %d in the order of use, or no page reaches this officer",
				o.Name, len(o.Channels), hotline.MaxChannels)
		}
		for j, c := range o.Channels {
			if _, ok := r.Channels[c]; !ok {
				r.Fault(path+".channels", "%s: there is no [channels.%s]", o.Name, c)
			} else if slices.Contains(o.Channels[:j], c) {
				r.Fault(path+".channels", "%s: channel %s stands there twice", o.Name, c)
			}
		}
	}
}

// checkOfficerName reports whether name is one of this party's officers, and records an error if
// not.
func (r *ladderReader) checkOfficerName(path, name string) (ours bool) {
	switch {
	case !roleName().MatchString(name):
		r.Fault(path, "%q is no officer's role name, as %s-L1", name, r.Party)
	case !strings.HasPrefix(name, r.Party+"-"):
		r.Fault(path, "%s is no officer of %s", name, r.Party)
	default:
		return true
	}
	return false
}

// checkOfficerPageable records an error unless name is one of this party's officers and has a
// paging channel.
func (r *ladderReader) checkOfficerPageable(path, name string) {
	if r.checkOfficerName(path, name) &&
		!slices.ContainsFunc(r.Officers, func(o officerFile) bool { return o.Name == name }) {
		r.Fault(path, "%s has no channel: add an [[officer]]", name)
	}
}

func (r *ladderReader) checkRotaPeriod() {
	if r.Days == 0 && !r.Has("days") {
		r.Days = DefaultDays
	}
	most := int64(hotline.MaxRotaSpan / (24 * time.Hour))
	switch {
	case len(r.Rotas) == 0 && (r.Has("days") || r.Has("from")):
		path := "days"
		if r.Has("from") {
			path = "from"
		}
		r.Fault(path, "there is no rota to write out: remove from and days, or add a [[rota]]")
	case r.Days < 1 || r.Days > most:
		r.Fault("days", "days is %d, 1 to %d", r.Days, most)
	case r.Has("from") && !r.Zoned("from"):
		r.Fault("from", "from names no zone, and would be another moment on another machine: write it with Z, as 2026-11-30T00:00:00Z")
	case r.From.Second() != 0 || r.From.Nanosecond() != 0:
		r.Fault("from", "from is not a whole minute")
	}
	if len(r.Rotas) > hotline.MaxRotas {
		r.Fault("rota[0]", "%d rotas, at most %d", len(r.Rotas), hotline.MaxRotas)
	}
}

func (r *ladderReader) checkRota(i int) {
	x, path := &r.Rotas[i], fmt.Sprintf("rota[%d]", i)
	if x.Weeks == 0 && !r.Has(path+".weeks") {
		x.Weeks = 1
	}
	if !plainName().MatchString(x.Name) {
		r.Fault(path+".name", "rota %q: a name is 2 to 32 of a-z, 0-9 and hyphen, a letter first", x.Name)
	} else if j := slices.IndexFunc(r.Rotas[:i], func(y rotaFile) bool { return y.Name == x.Name }); j >= 0 {
		r.Fault(path+".name", "rota %s stands on line %d already", x.Name, r.Line(fmt.Sprintf("rota[%d]", j)))
	}
	if zone, ok := rota.LoadZone(x.Zone); !ok {
		r.Fault(path+".zone", "rota %s: zone %q is no time zone: write an IANA name, as Europe/Zurich or Etc/UTC",
			x.Name, x.Zone)
	} else if x.Weeks > 1 {
		first := x.Begins.AsTime(zone)
		if x.Begins.Year == 0 || first.Weekday() != time.Monday {
			r.Fault(path+".begins", "rota %s: begins is to be the Monday on which week 1 of %d began", x.Name, x.Weeks)
		}
	}
	if x.Weeks < 1 || x.Weeks > MaxWeeks {
		r.Fault(path+".weeks", "rota %s: weeks is %d, 1 to %d", x.Name, x.Weeks, MaxWeeks)
	}
	if len(x.Shifts) == 0 {
		r.Fault(path, "rota %s has no shift: no officer would be on call", x.Name)
	}
	shortest := 24 * time.Hour
	for j := range x.Shifts {
		if length := r.checkAndMeasureShift(x, fmt.Sprintf("%s.shift[%d]", path, j), &x.Shifts[j]); length > 0 {
			shortest = min(shortest, length)
		}
	}
	if d, err := parseDuration(x.Overlap); err != nil || d%time.Minute != 0 {
		r.Fault(path+".overlap", "rota %s: overlap %q is to be whole minutes, as 15m", x.Name, x.Overlap)
	} else if d > shortest {
		r.Fault(path+".overlap", "rota %s: the overlap of %s is longer than a shift of %s", x.Name,
			strict.FormatDuration(d), strict.FormatDuration(shortest))
	}
	for j := range x.Covers {
		r.checkSubstitution(x, fmt.Sprintf("%s.cover[%d]", path, j), &x.Covers[j])
	}
	if n := len(x.officerNames()); n > hotline.MaxTargets {
		r.Fault(path, "rota %s has %d people, at most %d", x.Name, n, hotline.MaxTargets)
	}
}

// checkAndMeasureShift returns the length of the shift, 0 for a shift with a faulty time.
func (r *ladderReader) checkAndMeasureShift(x *rotaFile, tomlKey string, s *shiftFile) (length time.Duration) {
	if s.Week < 0 || s.Week > x.Weeks {
		r.Fault(tomlKey+".week", "week is %d, but rota %s has %d", s.Week, x.Name, x.Weeks)
	}
	if len(s.Days) == 0 {
		r.Fault(tomlKey+".days", "the shift has no days: write those on which it begins, as [\"mon\", \"tue\"]")
	}
	for i, d := range s.Days {
		if !slices.Contains(weekdays, d) {
			r.Fault(tomlKey+".days", "%q is none of %s", d, strings.Join(weekdays, ", "))
		} else if slices.Contains(s.Days[:i], d) {
			r.Fault(tomlKey+".days", "%s stands there twice", d)
		}
	}
	good := true
	for _, t := range []struct{ key, text string }{{"from", s.From}, {"until", s.Until}} {
		if !wallTime().MatchString(t.text) || t.key == "from" && t.text == "24:00" {
			r.Fault(tomlKey+"."+t.key, "%s is %q: write hours and minutes, as 06:30", t.key, t.text)
			good = false
		}
	}
	if len(s.Officers) == 0 {
		r.Fault(tomlKey+".officers", "the shift has no officers: give them by role name")
	}
	for i, name := range s.Officers {
		r.checkOfficerPageable(tomlKey+".officers", name)
		if slices.Contains(s.Officers[:i], name) {
			r.Fault(tomlKey+".officers", "%s stands there twice", name)
		}
	}
	if !good {
		return 0
	}
	from, until := s.minuteRange()
	return time.Duration(until-from) * time.Minute
}

// minuteRange returns the beginning and end of a shift in minutes after midnight of its first day.
// An end on the next day is above 24 hours.
func (s *shiftFile) minuteRange() (from, until int) {
	of := func(t string) int {
		var h, m int
		_, _ = fmt.Sscanf(t, "%d:%d", &h, &m) // the shift's time was validated earlier
		return h*60 + m
	}
	if from, until = of(s.From), of(s.Until); until <= from {
		until += 24 * 60
	}
	return from, until
}

// officerNames returns the officers of the rota's shifts and covers, in the order of the file.
func (x *rotaFile) officerNames() []string {
	var list []string
	add := func(name string) {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	for _, s := range x.Shifts {
		for _, name := range s.Officers {
			add(name)
		}
	}
	for _, c := range x.Covers {
		if !c.over {
			add(c.By)
		}
	}
	return list
}

// checkUnusedEntries records an error for each rota and officer that no rung uses.
func (r *ladderReader) checkUnusedEntries() {
	used := map[string]bool{}
	for _, rung := range slices.Concat(r.Owing, r.Receiving) {
		for _, t := range rung.Targets {
			used[t] = true
		}
	}
	for i := range r.Rotas {
		x := &r.Rotas[i]
		if !used[x.Name] {
			r.Fault(fmt.Sprintf("rota[%d].name", i),
				"rota %s stands on no rung: name it in targets or remove it", x.Name)
		}
		for _, name := range x.officerNames() {
			used[name] = true
		}
		for _, c := range x.Covers {
			// Past covers count as a use too, because the officer may be needed for the next
			// absence.
			used[c.By] = true
		}
	}
	for i, o := range r.Officers {
		if !used[o.Name] {
			r.Fault(fmt.Sprintf("officer[%d].name", i),
				"%s stands on no rung and in no rota: no page would reach this officer", o.Name)
		}
	}
}

// parseDuration returns a length of time such as 90s or 1h30m, and 0 for an empty text.
func parseDuration(s string) (time.Duration, error) {
	if s == "" {
		return 0, nil
	}
	d, err := strict.Duration(s)
	if err != nil || d < 0 || d%time.Millisecond != 0 {
		return 0, fmt.Errorf("%q is no length of time", s)
	}
	return d, nil
}
