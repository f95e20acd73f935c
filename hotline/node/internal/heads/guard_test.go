package heads

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a restored node does not wait in silence for a party that has no nodes: the refusal
// names the party and the command of a person.
func TestRestoredNodeNamesPartiesThatCannotAnswer(t *testing.T) {
	silent := []hotline.Party{"XB", "XD"}
	if err := waitingError(silent, silent[1:]); !strings.Contains(err.Error(), "[XD] have no nodes") ||
		!strings.Contains(err.Error(), "--confirm-without-peers") {
		t.Error(err)
	}
	if err := waitingError(silent, nil); strings.Contains(err.Error(), "--confirm-without-peers") {
		t.Errorf("parties with nodes are to be waited for: %v", err)
	}
}
