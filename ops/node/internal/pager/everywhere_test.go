package pager

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/page"
)

// Promise: a page goes over every channel only if it is real and urgent, and an earlier page has
// brought no answer.
func TestWhichPagesGoOverEveryChannel(t *testing.T) {
	for name, c := range map[string]struct {
		status     hotline.Status
		precedence hotline.Precedence
		repeat     uint64
		rung       int
		want       bool
	}{
		"the first page":      {hotline.Actual, hotline.Flash, 0, 1, false},
		"a repetition":        {hotline.Actual, hotline.Flash, 1, 1, true},
		"the second rung":     {hotline.Actual, hotline.Immediate, 0, 2, true},
		"a routine statement": {hotline.Actual, hotline.Routine, 1, 2, false},
		"an exercise":         {hotline.Exercise, hotline.Flash, 1, 2, false},
	} {
		p := &openPage{Paging: ledger.Paging{Repeat: c.repeat},
			notice: page.Notice{Status: c.status, Precedence: c.precedence, Rung: c.rung}}
		if got := p.isUrgentAgain(); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// Promise: such a page goes over every channel at least once in each term for acknowledging, but
// not with every repetition. A clock that is set back does not put that off.
func TestEveryChannelIsUsedOnceATerm(t *testing.T) {
	const minute hotline.Time = 60_000
	const term = 10 * minute
	e := everywhereTimes{}
	for _, c := range []struct {
		minute hotline.Time
		want   bool
	}{
		{100, true},
		{104, false},
		{108, true}, // the next repetition would come after the term
		{112, false},
		{50, true},
	} {
		if got := e.isDue(7, c.minute*minute, term); got != c.want {
			t.Errorf("in minute %d: %t", c.minute, got)
		}
	}
}
