package ready_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: the review of a directory has a line of its own for a seat that changes, so that a lost
// seat cannot be read as one that stays.
func TestReviewNamesALostSeat(t *testing.T) {
	f, next := sound(), sound().Directory
	f.Directory.Officers[1].Seat = hotline.Technical
	next.Officers[1].Roles = []hotline.Role{hotline.Operator, hotline.Liaison}
	want := []string{"roles of officer XA-L1: operator, liaison, was liaison",
		"seat of officer XA-L1: both seats, was the technical seat"}
	if got := f.Preview(next).Changes; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
