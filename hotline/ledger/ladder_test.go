package ledger_test

import (
	"slices"
	"testing"
)

// Promise: the ladders in force are the party's and those set for a seat. An officer has the
// channels of the first that names any.
func TestChannelsComeFromTheLaddersInForce(t *testing.T) {
	s := &story{t: t}
	s.block([]string{"world parties=XA,XB rogue=XB suite-2", "XA ladder number=1",
		"XA ladder number=2 watches seats=technical"})
	state := s.w.members["XA"].state
	if list := state.Ladders(); len(list) != 2 || list[0].Number != 1 || list[1].Number != 2 {
		t.Fatalf("the ladders in force are %v, want 1 and 2", list)
	}
	for officer, want := range map[string][]string{"XA-L1": {"sms", "mail"}, "XA-T1": nil} {
		if got := state.Channels(officer); !slices.Equal(got, want) {
			t.Errorf("%s has the channels %v, want %v", officer, got, want)
		}
	}
}
