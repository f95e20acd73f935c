package testnet_test

import (
	"path/filepath"
	"testing"

	"example.org/hotline/testnet/departures"
	"example.org/hotline/testnet/long"
)

// TestDepartures defends ops/docs/THREATS.md: the exports prove each of the ten protocol
// violations, and accuse no honest party. The same scenario without a violation gives no
// observation.
func TestDepartures(t *testing.T) {
	long.Test(t, "builds a modified daemon and starts three processes for each departure")
	program, err := departures.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range append([]departures.Departure{departures.Control}, departures.All...) {
		t.Run(d.Name, func(t *testing.T) {
			t.Parallel() // mostly waits for clocks and connections
			if err := d.Try(t.Context(),
				departures.Run{Dir: filepath.Join(t.TempDir(), "net"), Program: program, Tell: t.Logf}); err != nil {
				t.Error(err)
			}
		})
	}
}
