package hotline

import "testing"

// Promise: each duty that we only time waits for exactly one duty that the peer owes, the same in
// both directions, and no other duty waits or is waited for.
func TestDutiesWaitForEachOther(t *testing.T) {
	awaitedAs := map[Duty]Duty{5: 6, 9: 15, 10: 16, 11: 17, 12: 18, 13: 19, 14: 20} // numbers of the log
	for n := range 256 {
		d := Duty(n)
		if got := d.AwaitedAs(); got != awaitedAs[d] || d.Recorded() != (got != 0) {
			t.Errorf("%s is awaited as %s, want %s", d, got, awaitedAs[d])
		}
		owed := d.Awaits()
		if d.Provisional() != (owed != 0) || owed != 0 && awaitedAs[owed] != d {
			t.Errorf("%s awaits %s", d, owed)
		}
	}
}
