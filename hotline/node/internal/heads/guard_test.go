package heads

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: if a restored node waits for a party without nodes, its error names that party and the
// command that ends the wait.
func TestRestoredNodeNamesPartiesThatCannotAnswer(t *testing.T) {
	silent := []hotline.Party{"XB", "XD"}
	if err := waitingForPeersError(silent, silent[1:]); !strings.Contains(err.Error(), "[XD] have no nodes") ||
		!strings.Contains(err.Error(), "--confirm-without-peers") {
		t.Error(err)
	}
	if err := waitingForPeersError(silent, nil); strings.Contains(err.Error(), "--confirm-without-peers") {
		t.Errorf("parties with nodes are to be waited for: %v", err)
	}
}
