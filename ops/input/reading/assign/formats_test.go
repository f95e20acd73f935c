package assign

import (
	"os"
	"strings"
	"testing"
)

// Promise: the manual names each format.
func TestManualListsTheFormats(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/SENSORS.md")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range namedFormats {
		names = append(names, f.name)
	}
	for _, f := range lineFormats {
		names = append(names, f.name)
	}
	for _, name := range names {
		if product, _, _ := strings.Cut(name, "'s "); !strings.Contains(string(manual), product) {
			t.Errorf("SENSORS.md does not list %s", product)
		}
	}
}
