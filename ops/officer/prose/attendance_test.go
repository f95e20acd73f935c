package prose

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Promise: a reply says whether its author attends only by a fixed English line of its own. The
// lines are written out here, because other states' desks keep sending them.
func TestAttendanceNeedsALineOfItsOwn(t *testing.T) {
	const yes, no = "We will take part in the consultations.", "We will not take part in the consultations."
	for _, c := range []struct {
		text, rest string
		want       codebook.Key
	}{
		{yes, "", TakesPart},
		{"Noted.\r\n " + no + " \r\nSorry.", "Noted.\r\nSorry.", DoesNotAttend},
		{"We propose another time for the consultations.\n14:00 UTC", "14:00 UTC", AnotherTime},
		{"You wrote: " + yes, "You wrote: " + yes, ""},
		{yes + "\n" + no, yes + "\n" + no, ""},
	} {
		got, rest := AttendanceIn(&hotline.Reply{Text: c.text})
		if got != c.want || rest != c.rest {
			t.Errorf("%q is read as %q with the words %q, want %q and %q", c.text, got, rest, c.want, c.rest)
		}
	}
}
