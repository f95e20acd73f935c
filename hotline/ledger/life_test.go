package ledger_test

import (
	"testing"

	"example.org/hotline/hotline/ledger"
)

// Promise: a stage that this program does not know can be printed, and passes for no known one.
func TestUnknownLifeStageHasItsOwnName(t *testing.T) {
	unknown := (ledger.LifeClosed + 1).String()
	for stage := range ledger.LifeClosed + 1 {
		if stage.String() == unknown {
			t.Errorf("an unknown stage is called %s", unknown)
		}
	}
}
