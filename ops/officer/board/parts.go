package board

import (
	"math/bits"
	"reflect"
)

// Parts is a set of the parts of an [Overview]. They are read apart, since some are slow.
type Parts uint8

// The parts, with the fields that each fills.
const (
	StatusPart   Parts = 1 << iota // Status, At and Drift
	AgendaPart                     // Agenda, which has the alarms
	MarksPart                      // Marked and MarkedCut
	AttacksPart                    // Attacks and UnreadCases
	BusinessPart                   // Business, OlderBusiness and Exercises
	UnsentPart                     // Unsent

	numParts = iota

	// SlowParts are those for which no alarm may wait.
	SlowParts = AttacksPart | BusinessPart | UnsentPart
	AllParts  = StatusPart | AgendaPart | MarksPart | SlowParts
)

// Has reports whether the set holds any of some parts.
func (p Parts) Has(some Parts) bool { return p&some != 0 }

// reading is the outcome of the last attempt to read a part.
type reading struct {
	wasTried bool
	logSize  uint64 // in the status for which the part was read
	err      error
}

func (o *Overview) readingOf(part Parts) *reading {
	return &o.readings[bits.TrailingZeros8(uint8(part))]
}

// NoteRead records that a part was read for the present Status, or why it was not. Different parts
// may be noted at the same time.
func (o *Overview) NoteRead(part Parts, err error) {
	*o.readingOf(part) = reading{wasTried: true, logSize: o.Status.Size, err: err}
}

// IsRead reports whether the last attempt to read a part has succeeded.
func (o *Overview) IsRead(part Parts) bool {
	r := o.readingOf(part)
	return r.wasTried && r.err == nil
}

// LogSizeAt returns the size that the log had when a part was last read, or 0.
func (o *Overview) LogSizeAt(part Parts) uint64 { return o.readingOf(part).logSize }

// Failures returns why some parts are missing, incomplete or old.
func (o *Overview) Failures(parts Parts) (list []error) {
	if parts.Has(AgendaPart) {
		list = append(list, o.Unread...)
	}
	for n, r := range o.readings {
		if parts.Has(1<<n) && r.err != nil {
			list = append(list, r.err)
		}
	}
	return list
}

// Take replaces some parts by those of another overview.
func (o *Overview) Take(from *Overview, parts Parts) {
	if parts.Has(StatusPart) {
		o.Status, o.At, o.Drift = from.Status, from.At, from.Drift
	}
	if parts.Has(AgendaPart) {
		o.Agenda = from.Agenda
	}
	if parts.Has(MarksPart) {
		o.Marked, o.MarkedCut = from.Marked, from.MarkedCut
	}
	if parts.Has(AttacksPart) {
		o.Attacks, o.UnreadCases = from.Attacks, from.UnreadCases
	}
	if parts.Has(BusinessPart) {
		o.Business, o.OlderBusiness = from.Business, from.OlderBusiness
		o.Exercises = from.Exercises
	}
	if parts.Has(UnsentPart) {
		o.Unsent = from.Unsent
	}

	for n := range o.readings {
		if parts.Has(1 << n) {
			o.readings[n] = from.readings[n]
		}
	}
}

// Differs reports whether a screen could show some parts otherwise than those of another overview.
func (o *Overview) Differs(other *Overview, parts Parts) bool {
	shown := func(whole *Overview) (some Overview) {
		some.Take(whole, parts)
		for n := range some.readings {
			some.readings[n].logSize = 0
		}
		return some
	}
	return !reflect.DeepEqual(shown(o), shown(other))
}
