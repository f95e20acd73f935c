package hotline_test

import (
	"reflect"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: a time converts to UTC and back, whatever the machine's zone.
func TestTimeConvertsToUTC(t *testing.T) {
	at := time.Date(2026, 1, 1, 9, 0, 0, 1_999_999, time.FixedZone("", 9*3600))
	const want hotline.Time = 1_767_225_600_001
	if got := hotline.TimeOf(at); got != want {
		t.Errorf("TimeOf gives %d", got)
	}
	if got := want.Std(); got.Location() != time.UTC || !got.Equal(at.Truncate(time.Millisecond)) {
		t.Errorf("Std gives %v", got)
	}
}

// Promise: no method of Time changes how it is encoded or printed.
func TestTimeHasNoMethodThatEncodersCall(t *testing.T) {
	for method := range reflect.TypeFor[*hotline.Time]().Methods() {
		if method.Name != "Std" {
			t.Errorf("Time has the method %s: check that no encoder or printer calls it", method.Name)
		}
	}
}
