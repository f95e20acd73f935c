package pager

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// leader holds open pages, and delivers each that is started.
type leader struct {
	*testing.T
	MergedPages
	open []ledger.Paging
	next uint64
}

func (l *leader) add(n int, peer hotline.Party, precedence hotline.Precedence, office string) {
	for range n {
		l.next++
		l.open = append(l.open, ledger.Paging{Stage: ledger.PageIntend, Page: ledger.Effect{Index: l.next, Peer: peer,
			Duty: hotline.DutyAcknowledge, Status: hotline.Actual, Precedence: precedence, Office: office}})
	}
}

// want checks the pages of one look, each as PEER#ENTRY/WAITING.
func (l *leader) want(now hotline.Time, want string) {
	l.Helper()
	var got []string
	l.StartDuePages(l.open, now, func(p *ledger.Paging) bool {
		got = append(got, fmt.Sprintf("%s#%d/%d", p.Page.Peer, p.Page.Index, l.MergedCount(p)))
		p.Stage, p.Taken = ledger.PageRest, make([]hotline.PageAttempt, 1)
		return true
	})
	if strings.Join(got, " ") != want {
		l.Errorf("at %d: got %q, want %q", now, got, want)
	}
}

// Promise: a flood pages once a minute with its size. Another party, precedence or rung goes at
// once.
func TestFloodPagesOnceAMinute(t *testing.T) {
	l := &leader{T: t}
	l.add(2, "XB", hotline.Flash, "desk")
	l.want(0, "XB#1/0 XB#2/0")
	l.add(98, "XB", hotline.Flash, "desk")
	l.want(1, "XB#3/100")
	l.add(1300, "XB", hotline.Flash, "desk")
	l.want(2, "")
	l.add(1, "XC", hotline.Flash, "desk")
	l.add(1, "XB", hotline.Immediate, "desk")
	l.add(1, "XB", hotline.Flash, "director")
	l.want(3, "XC#1401/0 XB#1402/0 XB#1403/1401")
	l.want(mergePause, "")
	l.want(mergePause+1, "XB#101/1401")
	l.want(10*mergePause, "") // the ladder asks for no repetition
	for i := range 3 {
		l.open[i].Stage, l.open[i].Repeat = ledger.PageIntend, 1
	}
	l.want(11*mergePause, "XB#1/1401")
	l.want(12*mergePause, "")
}

// Promise: no duty is left without an alarm when the page that stood for it fails or is over.
func TestMergedPagesOutliveTheirCarrier(t *testing.T) {
	l := &leader{T: t}
	l.add(10, "XB", hotline.Flash, "desk")
	l.want(5*mergePause, "XB#1/10")
	l.open[0].Taken = nil
	l.want(6*mergePause, "XB#2/10")
	l.open = slices.Delete(l.open, 0, 8)
	l.want(6*mergePause+1, "") // an officer works through them
	l.want(0, "XB#9/2")        // a clock that was set back holds nothing up
	l.open = nil
	l.add(1, "XB", hotline.Flash, "desk")
	l.want(1, "XB#11/0")
}

// Promise: a new leader does not page a flood again, and still pages what has come since.
func TestNewLeaderGoesOnWithAFlood(t *testing.T) {
	l := &leader{T: t}
	l.add(10, "XB", hotline.Flash, "desk")
	l.want(mergePause, "XB#1/10")
	l.open[0].Taken[0].First = mergePause
	l.MergedPages = MergedPages{}
	l.want(mergePause+1, "")

	l.add(1, "XB", hotline.Flash, "desk")
	l.open[10].Page.Time = mergePause + 2
	l.MergedPages = MergedPages{}
	l.want(mergePause+3, "")
	l.want(2*mergePause, "XB#11/11")
	l.open[10].Taken[0].First = 2 * mergePause
	l.MergedPages = MergedPages{}
	l.want(5*mergePause, "")

	l.open = l.open[1:10] // both pages that went out are acknowledged
	l.want(5*mergePause+1, "XB#2/9")
}
