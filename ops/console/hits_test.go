package console

import "testing"

// Promise: every view of a hit names all its rules, and a hit with a further rule is not folded
// into the group of its first.
func TestEveryRuleOfAHitIsShown(t *testing.T) {
	t.Parallel()
	b, grave := newBed(t, "O1"), outboundHit(0)
	grave.Signatures = append(grave.Signatures, "Modbus write")
	b.Group.Report(grave)
	for _, path := range []string{"/", "/write/hotline/detection", "/warn/hotline?about=" + grave.Key} {
		b.Until(path, "Modbus write")
	}
	for n := range 6 {
		b.Group.Report(outboundHit(n + 1))
	}
	b.Browser.Get("/hits").hasNoMarkup().Has("Modbus write", "Show all (6)")
	b.Browser.Post("/hits", "key", grave.Key).Has("Dismiss the selected hits (1)?", "Modbus write")
}
