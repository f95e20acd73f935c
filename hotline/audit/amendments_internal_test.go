package audit

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: the audit knows the term of every duty that people owe, so that none can be shortened
// unseen.
func TestEveryOwedDutyHasATerm(t *testing.T) {
	terms, _ := hotline.Profile("crisis")
	for d := hotline.DutyAssess; d <= hotline.DutyContacts; d++ {
		if d.Owned() && terms.Term(d, hotline.Flash) == 0 {
			t.Errorf("termOf lacks the duty %s", d)
		}
	}
}
