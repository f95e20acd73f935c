package rota

import (
	"time"
	_ "time/tzdata" // for machines without a zone database

	"example.org/hotline/hotline"
)

// LoadZone returns the zone with an IANA name, or UTC and false. "Local" is refused, because it
// would be another zone on another machine.
func LoadZone(name string) (zone *time.Location, ok bool) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" || name == "Local" || len(name) > hotline.MaxZoneName {
		return time.UTC, false
	}
	return zone, true
}

// Resolve returns when the clocks of a zone first and last show a time, which wall holds as if it
// were UTC. The two differ in the hour that comes twice. For a time that the clocks skip, both are
// when they would have shown it.
func Resolve(wall time.Time, zone *time.Location) (first, last hotline.Time, exists bool) {
	byOffsetAt := func(near time.Duration) (hotline.Time, bool) {
		_, offset := wall.Add(near).In(zone).Zone()
		t := wall.Add(-time.Duration(offset) * time.Second)
		_, actual := t.In(zone).Zone()
		return hotline.TimeOf(t), actual == offset
	}
	first, fitsBefore := byOffsetAt(-26 * time.Hour)
	last, fitsAfter := byOffsetAt(26 * time.Hour)
	switch {
	case !fitsAfter:
		return first, first, fitsBefore
	case !fitsBefore:
		return last, last, true
	}
	return first, last, true
}
