package audit

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/casefile"
)

// trail holds the rows of some cases. Statement n has the id n, and is logged at the time n.
type trail struct {
	spill.Sorted[caseRow]
	cases    map[hotline.ID]caseRows
	readings int
	failing  int // the number of the reading that fails, or 0
}

// newTrail returns a request of XA to XB at 10, which XB passes on to XC at 20.
func newTrail() (t *trail, first, onward *caseRow) {
	t = &trail{cases: map[hotline.ID]caseRows{}}
	first = t.ask(10, "XA", "XB", hotline.ID{})
	return t, first, t.ask(20, "XB", "XC", first.ID)
}

func (t *trail) EqualRuns() iter.Seq2[[]*caseRow, error] {
	t.readings++
	return func(yield func([]*caseRow, error) bool) {
		if t.readings == t.failing {
			yield(nil, io.ErrUnexpectedEOF)
			return
		}
		for _, rows := range slices.SortedFunc(maps.Values(t.cases), func(a, b caseRows) int { return cmp.Compare(a[0].Case, b[0].Case) }) {
			if !yield(slices.Clone(rows), nil) {
				return
			}
		}
	}
}

// add logs a statement about another, from the same author.
func (t *trail) add(n byte, k hotline.Kind, about *caseRow) *caseRow {
	x := &caseRow{Key: about.Key, Case: about.Case, ID: hotline.ID{n}, Re: about.ID, Kind: k, From: about.From, To: about.To,
		Status: hotline.Actual, Time: hotline.Time(n), Issued: hotline.Time(n), Tendered: true, Received: true}
	t.cases[x.Key] = append(t.cases[x.Key], x)
	return x
}

// ask opens a case with a request to stop.
func (t *trail) ask(n byte, from, to hotline.Party, passesOn hotline.ID) *caseRow {
	return t.askAgain(n, &caseRow{Key: hotline.ID{n}, Case: fmt.Sprint(n), ID: passesOn, From: from, To: to})
}

func (t *trail) askAgain(n byte, q *caseRow) *caseRow {
	x := t.add(n, hotline.KindInquiry, q)
	x.Asked[hotline.RequestStop] = 1
	return x
}

func (t *trail) done(n byte, q *caseRow) *caseRow {
	x := t.add(n, hotline.KindReply, q)
	x.From, x.To = q.To, q.From
	x.Disposition = hotline.Conclusive
	x.Results[hotline.RequestStop] = byte(hotline.ResultDone)
	return x
}

func (t *trail) confirm(n byte, q *caseRow, says hotline.Confirmation) *caseRow {
	x := t.add(n, hotline.KindInformation, q)
	x.Confirms = says
	return x
}

// attacksFrom returns the selected attacks that a party was asked to stop.
func attacksFrom(t *testing.T, cases *trail, asked hotline.Party, s Selection) (list []Attack) {
	t.Helper()
	for a, err := range (&Report{cases: cases, hasTrails: true, selection: s}).Attacks() {
		if err != nil {
			t.Fatal(err)
		}
		if a.To == asked {
			list = append(list, a)
		}
	}
	return list
}

// Promise: the first victim's word counts at the end of a trail. The state in the middle can
// complain for itself, but cannot end the attack.
func TestWhoseWordCountsOnATrail(t *testing.T) {
	const continues, ended = hotline.TrafficContinues, hotline.TrafficEnded
	for _, c := range []struct {
		victim, middle hotline.Confirmation
		middleAt       hotline.Time // the victim speaks at 30
		speaker        hotline.Party
		open           bool
	}{
		{continues, ended, 40, "XA", true},
		{ended, continues, 40, "XB", true},
		{ended, continues, 30, "XA", false},
	} {
		cases, first, onward := newTrail()
		cases.confirm(30, first, c.victim)
		word := cases.confirm(29, onward, c.middle)
		word.Time = c.middleAt
		if a := attacksFrom(t, cases, "XC", Selection{})[0]; a.Speaker != c.speaker || a.Request.Open() != c.open {
			t.Errorf("%+v: %+v", c, a)
		}
	}
}

// Promise: a request that was passed on falls with the victim's, and has no part in a relapse.
func TestTrailEndsWithItsRequest(t *testing.T) {
	cases, first, _ := newTrail()
	cases.add(30, hotline.KindRetract, first)
	if a := attacksFrom(t, cases, "XC", Selection{})[0]; a.Request.Stands {
		t.Errorf("after the victim's retraction: %+v", a)
	}

	cases, first, onward := newTrail()
	cases.confirm(30, first, hotline.TrafficEnded)
	cases.askAgain(40, first)
	cases.done(50, onward)
	for until, passedOn := range map[hotline.Time]bool{20: false, 21: true, 40: true, 41: false} {
		if a := attacksFrom(t, cases, "XB", Selection{From: 10, Until: until})[0]; (a.PassedOnTo != nil) != passedOn ||
			a.Changes[casefile.ChangeAsked] == 0 {
			t.Errorf("until %d: %+v", until, a)
		}
	}
	if a := attacksFrom(t, cases, "XC", Selection{Until: 45})[0]; a.Request.Ended != 30 {
		t.Errorf("the further state: %+v", a)
	}
	if list := attacksFrom(t, cases, "XC", Selection{From: 31}); list != nil {
		t.Errorf("after its end: %+v", list)
	}
}

// Promise: a false "done" is excused only if the further state's own stood at that moment.
func TestWhenADoneWasPassedBack(t *testing.T) {
	for at, want := range map[hotline.Time]bool{29: false, 30: true, 39: true, 40: false} {
		cases, first, onward := newTrail()
		cases.add(40, hotline.KindRetract, cases.done(30, onward))
		cases.done(35, first).Time = at
		cases.confirm(50, first, hotline.TrafficContinues)
		if a := attacksFrom(t, cases, "XB", Selection{})[0]; a.LastPassedBack != want || (a.PassedBack == 1) != want {
			t.Errorf("done at %d: %+v", at, a)
		}
	}
}

// Promise: a request that is retracted and passed on again counts once, from its first day, unless
// a period has ended in between.
func TestRequestPassedOnAgain(t *testing.T) {
	cases, first, onward := newTrail()
	cases.add(30, hotline.KindRetract, onward)
	cases.ask(40, "XB", "XC", first.ID)
	cases.done(50, onward)
	for period, want := range map[Selection]struct {
		name  string
		since hotline.Time
		reply casefile.Answer
	}{
		{}:          {"40", 20, casefile.SaidStopped},
		{From: 30}:  {"40", 20, casefile.SaidStopped},
		{From: 40}:  {"40", 40, ""},
		{Until: 40}: {"20", 20, ""},
		{Until: 45}: {"40", 20, ""},
	} {
		list := attacksFrom(t, cases, "XC", period)
		if len(list) != 1 || list[0].Case != want.name || list[0].Request.Since != want.since || list[0].Reply != want.reply ||
			list[0].Changes[casefile.ChangeAsked] > 1 {
			t.Errorf("%+v: %+v, want %+v", period, list, want)
		}
	}
}

// Promise: whichever reading of the temporary file fails, the audit fails, and shows no trail that
// is cut short.
func TestFailedReadingCutsNoTrail(t *testing.T) {
	for failing := 1; ; failing++ {
		cases, _, _ := newTrail()
		cases.failing = failing
		err := (&Report{cases: cases, hasTrails: true, streams: Streams{Dir: t.TempDir()}}).Trails(func(*RequestState, []*RequestState) {})
		if cases.readings < failing {
			break
		}
		if !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("reading %d: %v", failing, err)
		}
	}
}
