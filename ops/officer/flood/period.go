package flood

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// This file helps the officer to choose the period of a log.

// End is one end of a period. The zero End leaves it open.
type End struct {
	Time hotline.Time
	// IsClock is set if Time is only a time of day. The log then gives the day.
	IsClock bool
}

// HasPeriod reports whether an end of the period is chosen.
func (r *Reading) HasPeriod() bool { return r.From != End{} || r.To != End{} }

// ParseClock parses a time of day without a date, such as 18:04.
func ParseClock(text string) (_ End, ok bool) {
	t, _, err := strict.Time("2000-01-01 " + strings.TrimSpace(text))
	return End{Time: hotline.TimeOf(t) % reading.Day, IsClock: true}, err == nil
}

// within returns an end with its day: the latest that the log covers, or else the nearest. The
// result is not before notBefore.
func (e End) within(l *reading.Flood, notBefore hotline.Time) End {
	if !e.IsClock {
		return e
	}
	t := l.Last - (l.Last-e.Time)%reading.Day
	if nextIsNearer := t+reading.Day-l.Last < l.First-t; nextIsNearer || t < notBefore {
		t += reading.Day
	}
	return End{Time: t}
}

// period returns the first and the last moment that count. The log gives an end that is open.
func (l *Log) period() (from, to hotline.Time) {
	return cmp.Or(l.reading.From.Time, l.First), cmp.Or(l.reading.To.Time, l.Last)
}

// checkPeriod refuses a period that ends before it begins, as when one end is in local time.
func (l *Log) checkPeriod() error {
	from, to := l.period()
	if from <= to || l.First == 0 || len(l.Doubts) > 0 {
		return nil
	}
	field := FieldFrom
	if l.reading.From.Time == 0 {
		field = FieldUntil
	}
	return fault.SayWrong(field, "flood-backwards", "first", prose.Clock(from), "last", prose.Clock(to))
}

func (l *Log) describePeriod(f *words.Formatter) string {
	text := codebook.Key("write.flood-whole")
	if l.reading.HasPeriod() {
		text = "write.flood-chosen"
	}
	from, to := l.period()
	exact := f.WithSeconds() // a flood may last less than a minute
	return f.Text(text, "first", exact.Clock(from), "last", exact.Clock(to))
}

// Picture shows the events of a log over time.
type Picture struct {
	Caption string
	Bars    []Bar
	Most    uint64 // the highest count of a bar
}

// Bar is a slot of time in a picture.
type Bar struct {
	Count    uint64
	Clock    string // when it begins, in UTC
	IsTick   bool   // that is a round time, with which the axis can be labelled
	InPeriod bool   // the officer has chosen a period, which includes some of the slot
}

// maxTicks is how many labels fit the axis of a picture on a narrow screen.
const maxTicks = 6

// Picture returns a picture with at most most bars, or nil if no line counts yet. It shows the
// period and as much again on each side, so a shorter period gives a finer picture.
func (l *Log) Picture(f *words.Formatter, most int) *Picture {
	if l.First == 0 {
		return nil
	}
	from, to := max(l.reading.From.Time, l.First), min(cmp.Or(l.reading.To.Time, l.Last), l.Last)
	first, last := l.First, l.Last
	if margin := to - from; margin > 0 {
		first, last = max(first, from-margin), min(last, to+margin)
	}
	c := l.Course(first, last, most)
	tick := c.Step
	for last/tick-c.From/tick >= maxTicks {
		tick = reading.StepAfter(tick)
	}
	layout := "15:04"
	switch {
	case c.Step < hotline.Time(time.Minute.Milliseconds()):
		layout = time.TimeOnly
	case last-first > reading.Day:
		layout = "01-02 15:04"
	}
	p := &Picture{Most: slices.Max(c.Counts)}
	hasPeriod := l.reading.HasPeriod() && from <= to
	for i, count := range c.Counts {
		at := c.From + hotline.Time(i)*c.Step
		p.Bars = append(p.Bars, Bar{Count: count, Clock: at.Std().Format(layout),
			IsTick: at%tick == 0, InPeriod: hasPeriod && at+c.Step > from && at <= to})
	}
	p.Caption = f.Text("write.flood-picture", "first", f.Clock(first), "last", f.Clock(last), "count", decimal(p.Most))
	if steepest := steepestRise(c.Counts); steepest > 0 {
		p.Caption += " " + f.Text("write.flood-rise", "time", f.Isolate(p.Bars[steepest].Clock+" UTC"))
	}
	return p
}

// steepestRise returns the index of the count that has grown most, or 0 if none has doubled. It
// skips the second count, because the log may cover only a part of the first slot.
func steepestRise(counts []uint64) (index int) {
	var most uint64
	for i := 2; i < len(counts); i++ {
		if before := max(counts[i-1], counts[i-2]); counts[i] >= 2*before && counts[i]-before > most {
			index, most = i, counts[i]-before
		}
	}
	return index
}

// Grid returns the picture as a table, whose bars are text.
func (p *Picture) Grid(b *codebook.Book) Grid {
	const longest = 40
	g := Grid{{"UTC", b.Label("count"), ""}}
	for _, bar := range p.Bars {
		g = append(g, []string{bar.Clock, decimal(bar.Count), strings.Repeat("#", Scale(bar.Count, p.Most, longest))})
	}
	return g
}

// Scale returns the length of the bar for a count, if that for most is longest. It rounds up, so
// that only 0 has no bar.
func Scale(count, most uint64, longest int) int {
	return int((count*uint64(longest) + max(most, 1) - 1) / max(most, 1))
}
