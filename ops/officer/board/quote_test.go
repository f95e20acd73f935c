package board

import (
	"strings"
	"testing"
)

// Promise: a shortened text never ends in a part of an address, which would be another address. In
// Arabic text, each address is isolated.
func TestNoAddressIsCut(t *testing.T) {
	const address = "198.51.100.177"
	for shift := range len(address) + 1 {
		got := Shorten(strings.Repeat("ن", 1+shift) + strings.Repeat(" "+address, 20))
		if rest := strings.ReplaceAll(got, "\u2068"+address+"\u2069", ""); strings.Trim(rest, " ن") != "…" {
			t.Errorf("after %d letters: %q", 1+shift, got)
		}
	}
}
