package officer

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
)

// Promise: an officer whose key is refused learns the cause, or the possible ones, and the remedy.
func TestRefusedKeyNamesCauseAndRemedy(t *testing.T) {
	f := fault.Explain(fmt.Errorf("XA-1: %w", desk.ErrKeyRefused))
	for _, want := range []string{"denied: ", "suspended", "node's clock", "hotlined ready", "hotline officer renew"} {
		if !strings.Contains(f.Error(), want) {
			t.Errorf("no %q in %q", want, f)
		}
	}
	for at, want := range map[hotline.Time]string{999: "is not valid before", 1000: "", 2000: "ended at"} {
		got := whyKeyUnusable(&hotline.Officer{From: 1000, Until: 2000}, at)
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("at %d: %q, want %q", at, got, want)
		}
	}
}
