package render

import (
	"cmp"
	"html/template"
	"math"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/human"
	"example.org/hotline/hotline/audit/internal/judge"
)

const (
	// A case's timeline would be illegible with more acts or duties than these. The tables list the
	// rest.
	maxDrawnActs, maxDrawnDuties = 24, 16
	// laneHeight is in pixels, and must match ".lanes li" in the style sheet.
	laneHeight  = 40
	margin      = 3  // percent of the width that stays free at each end
	tickSpacing = 15 // least percent of the width between two labels of the axis
)

// timeline is the drawing of a case: a lane for each party with its acts, and below them a bar for
// each duty. Horizontal positions are percentages, so the drawing fits any width without scaling
// its text.
type timeline struct {
	Height int // Height is the total height of all lanes, in pixels.
	Lanes  []int
	Acts   []drawnAct
	Duties []drawnDuty
	Ticks  []tick
	More   int // More counts the acts and duties that are not drawn.
}

// drawnAct is the numbered mark in the timeline for one row of a case's table, with its delivery to
// each addressee.
type drawnAct struct {
	Number int
	X      percent
	Y      int
	Ways   []drawnWay
}

// drawnWay marks in an addressee's lane of the timeline when a statement was received and
// acknowledged. A position is empty if that has not happened.
type drawnWay struct {
	Y                      int
	Received, Acknowledged percent
}

// drawnDuty is a bar from the opening of a duty to its end. It is red after the deadline.
type drawnDuty struct {
	Party              hotline.Party
	Duty               string
	Result             template.HTML
	Class              string // Class is the CSS class of the bar: good, bad or open.
	Opened, Due, Until percent
	// Late is where the overdue part of the bar ends. It is empty if the duty was never overdue.
	Late  percent
	Ended percent // Ended is where the duty ended. It is empty while the duty is open.
}

type tick struct {
	X      percent
	Time   hotline.Time
	NewDay bool
	Anchor string
}

type percent string

// timeScale maps the times of a case to positions. The distance between two neighbours grows with
// the logarithm of their interval, because one case has intervals of milliseconds and of weeks.
type timeScale map[hotline.Time]float64

// newTimeScale assigns a horizontal position to each of the sorted times. The times in
// numberedTimes get enough room for a numbered mark.
func newTimeScale(times, numberedTimes []hotline.Time) timeScale {
	// free is the first position at which the next numbered mark does not overlap the previous one.
	scale, width, free := timeScale{}, 0.0, 0.0
	for i, t := range times {
		if i > 0 {
			width += 0.1 + math.Log10(1+float64(t-times[i-1])/1000)
		}
		if slices.Contains(numberedTimes, t) {
			width = max(width, free)
			free = width + 0.8
		}
		scale[t] = width
	}
	for t := range scale {
		scale[t] = margin + (100-2*margin)*scale[t]/max(width, 1)
	}
	return scale
}

// positionOf returns the position of a time, or "" for the zero time.
func (s timeScale) positionOf(t hotline.Time) percent {
	if t == 0 {
		return ""
	}
	return percent(strconv.FormatFloat(s[t], 'f', 2, 64) + "%")
}

// addDuty remembers a duty of the case for the drawing. If there are too many, late ones are kept.
func (c *caseTable) addDuty(v *judge.Verdict) {
	if v.Role != judge.Owed || v.Opened == 0 {
		return
	}
	if len(c.duties) < maxDrawnDuties {
		c.duties = append(c.duties, *v)
		return
	}
	c.dutiesMore++
	if i := slices.IndexFunc(c.duties, func(d judge.Verdict) bool { return !d.Overdue }); i >= 0 && v.Overdue {
		c.duties[i] = *v
	}
}

// drawTimeline lays out the timeline. The rows must be sorted and numbered.
func (c *caseTable) drawTimeline(tr translator) *timeline {
	acts := slices.DeleteFunc(slices.Clone(c.Rows), func(r *caseRow) bool {
		return r.Number == 0 || !slices.Contains(c.Lanes, r.by)
	})
	if len(acts) == 0 {
		return nil
	}
	d := &timeline{Height: laneHeight * len(c.Lanes), More: max(0, len(acts)-maxDrawnActs) + c.dutiesMore}
	acts = acts[:min(len(acts), maxDrawnActs)]
	slices.SortFunc(c.duties, func(a, b judge.Verdict) int {
		return cmp.Or(cmp.Compare(a.Opened, b.Opened), cmp.Compare(a.Due, b.Due), cmp.Compare(a.Party, b.Party))
	})
	var times, marked []hotline.Time
	for _, r := range acts {
		marked = append(marked, r.Time)
		for _, s := range r.ways {
			times = append(times, s.Received, s.Acknowledged)
		}
	}
	for _, v := range c.duties {
		times = append(times, v.Opened, v.Due, v.Ended)
	}
	times = slices.Compact(slices.Sorted(slices.Values(append(times, marked...))))
	times = slices.DeleteFunc(times, func(t hotline.Time) bool { return t == 0 })
	scale := newTimeScale(times, marked)
	middle := func(p hotline.Party) int { return slices.Index(c.Lanes, p)*laneHeight + laneHeight/2 }
	for _, p := range c.Lanes {
		d.Lanes = append(d.Lanes, middle(p))
	}
	for _, r := range acts {
		act := drawnAct{Number: r.Number, X: scale.positionOf(r.Time), Y: middle(r.by)}
		for _, s := range r.ways {
			if slices.Contains(c.Lanes, s.To) {
				act.Ways = append(act.Ways,
					drawnWay{middle(s.To), scale.positionOf(s.Received), scale.positionOf(s.Acknowledged)})
			}
		}
		d.Acts = append(d.Acts, act)
	}
	for _, v := range c.duties {
		d.Duties = append(d.Duties, drawDutyBar(&v, scale, tr))
	}
	d.Ticks = scale.axisLabels(times)
	return d
}

func drawDutyBar(v *judge.Verdict, scale timeScale, tr translator) drawnDuty {
	d := drawnDuty{Party: v.Party, Duty: v.Duty, Class: "open", Result: tr.translateCode("outcome", v.Outcome),
		Opened: scale.positionOf(v.Opened), Due: scale.positionOf(v.Due), Ended: scale.positionOf(v.Ended)}
	switch {
	case v.Overdue:
		d.Class, d.Until, d.Late = "bad", d.Due, cmp.Or(d.Ended, "100%")
		if v.Automatic {
			d.Result = tr.translateAuditText("unreleased")
		} else if v.Late != 0 {
			d.Result = tr.joinAsList(tr.renderCode("outcome", v.Outcome), tr.renderDuration(v.Late))
		}
	case v.Unreadable != "":
		d.Until, d.Result = d.Ended, tr.translateAuditText("lead-unreadable", "others", v.Unreadable, "parties", v.Party)
	case v.Outcome == judge.InTime:
		d.Class, d.Until = "good", d.Ended
	default:
		d.Until = d.Ended
	}
	return d
}

// axisLabels returns labels for the time axis, for as many of the sorted times as fit without
// overlapping.
func (s timeScale) axisLabels(times []hotline.Time) (list []tick) {
	for _, t := range times {
		n := len(list)
		if n > 0 && (s[t]-s[list[n-1].Time] < tickSpacing || t/1000 == list[n-1].Time/1000) {
			continue
		}
		x := tick{X: s.positionOf(t), Time: t, NewDay: n == 0 ||
			human.Day(t) != human.Day(list[n-1].Time), Anchor: "middle"}
		if n == 0 {
			x.Anchor = "start"
		} else if s[t] > 100-2*margin {
			x.Anchor = "end"
		}
		list = append(list, x)
	}
	return list
}
