package values

import (
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file completes a period that names AM or PM only once, as in "2:00-2:30 PM".

var clockOnDial = lazy.Regexp(`(?i)^(\d\d?):(\d\d)(?::\d\d)? ?(?:([ap])\.? ?m\.?)?$`)

// WithBothHalves returns the two times of a period. If only one names its half of the day, the
// other gets the half that makes the period last at most twelve hours.
func WithBothHalves(from, until string) (string, string) {
	a, b := clockOnDial().FindStringSubmatch(from), clockOnDial().FindStringSubmatch(until)
	isOnDial := func(m []string) bool { return m != nil && 1 <= Number(m[1]) && Number(m[1]) <= 12 }
	if !isOnDial(a) || !isOnDial(b) || (a[3] == "") == (b[3] == "") {
		return from, until
	}

	minutes := func(m []string) int { return Number(m[1])%12*60 + Number(m[2]) }
	passesTwelve := minutes(b) < minutes(a) || minutes(b) == minutes(a) && strings.Count(from, ":") == 1
	half := "AM"
	if strings.EqualFold(a[3]+b[3], "p") != passesTwelve {
		half = "PM"
	}
	if a[3] == "" {
		return from + half, until
	}
	return from, until + half
}

const timeOnDial = `(\d\d?:\d\d(?::\d\d)?(?: ?[ap]\.? ?m\b\.?)?)`

// periodOnDial has these groups: what precedes a period, its start, the joint, its end, what
// follows.
var periodOnDial = lazy.Regexp(`(?i)(^|[^\d:+])` + timeOnDial + `( ?(?:[-–—~]|to|until|till|and) ?)` + timeOnDial + `([^\d:]|$)`)

// completePeriod rewrites a match of periodOnDial.
func completePeriod(m []string) string {
	// After "3:04:05 PM", "-07:00" is an offset.
	mayBeOffset := strings.HasSuffix(m[3], "-") && len(m[4]) == len("07:00") && (m[4][0] == '0' || m[3] != "-")
	if mayBeOffset {
		return m[0]
	}
	from, until := WithBothHalves(m[2], m[4])
	return m[1] + from + m[3] + until + m[5]
}
