package figures

import (
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

const (
	day = hotline.Time(24 * time.Hour / time.Millisecond)
	// maxDays limits a period, and with it what the desk reads.
	maxDays     = 366
	monthLayout = "2006-01"
)

// Period is the time in [From, Until).
type Period struct {
	From  hotline.Time `json:"from"`
	Until hotline.Time `json:"until"`
}

// ParsePeriod reads a month, as 2026-12, or else a first and a last day in UTC. Without a last day
// the period ends today. Without a first day it begins with the month of the last.
func ParsePeriod(month, first, last string, now hotline.Time) (p Period, err error) {
	switch {
	case month == "":
		p, err = parseDays(first, last, now)
	case first != "" || last != "":
		err = fault.SayWrong("month", "month-or-days")
	default:
		p, err = parseMonth(month)
	}

	switch {
	case err != nil:
		return p, err
	case p.From > now:
		return p, fault.SayWrong("", "future", "time", prose.Clock(p.From))
	case p.Until <= p.From || p.Until-p.From > maxDays*day:
		return p, fault.SayWrong("", "no-period", "most", maxDays)
	}
	return p, nil
}

func parseMonth(month string) (Period, error) {
	t, err := time.Parse(monthLayout, strict.Plain(month))
	if err != nil || t.Year() <= 1970 {
		return Period{}, fault.SayWrong("month", "no-month", "answer", month)
	}
	return monthOf(hotline.TimeOf(t)), nil
}

func parseDays(first, last string, now hotline.Time) (Period, error) {
	if first == "" && last == "" {
		return monthOf(now), nil
	}
	end, err := parseDay("to", last, now)
	if err != nil {
		return Period{}, err
	}
	from, err := parseDay("from", first, monthOf(end).From)
	return Period{from, end + day}, err
}

// parseDay returns the start of the day that text names, or of the day of fallback.
func parseDay(field, text string, fallback hotline.Time) (hotline.Time, error) {
	if text == "" {
		return fallback - fallback%day, nil
	}
	t, _, err := strict.Time(text)
	if err != nil || t.Year() <= 1970 || hotline.TimeOf(t)%day != 0 {
		return 0, fault.SayWrong(field, "no-whole-day", "answer", text)
	}
	return hotline.TimeOf(t), nil
}

func monthOf(t hotline.Time) Period {
	year, month, _ := t.Std().Date()
	first := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	return Period{hotline.TimeOf(first), hotline.TimeOf(first.AddDate(0, 1, 0))}
}

// before returns the period with which p is compared, by the rule of an audit's review.
func (p Period) before() Period { return Period{tally.StartOfPeriodBefore(p.From, p.Until), p.From} }

// weeksUntil divides the period at each Monday, and leaves out the weeks after now.
func (p Period) weeksUntil(now hotline.Time) (weeks []Period) {
	for from := p.From; from < p.Until && from <= now; from = weeks[len(weeks)-1].Until {
		weeks = append(weeks, Period{from, min(hotline.WeekOf(from)+7*day, p.Until)})
	}
	return weeks
}

// Days returns the first and the last day of the period, as [ParsePeriod] reads them.
func (p Period) Days() (first, last string) { return dayOf(p.From), dayOf(p.Until - 1) }

// MonthsAround returns the month before the period, and the one after it unless that is to come.
func (p Period) MonthsAround(now hotline.Time) []string {
	months := []string{(p.From - 1).Std().Format(monthLayout)}
	if p.Until <= now {
		months = append(months, p.Until.Std().Format(monthLayout))
	}
	return months
}

func dayOf(t hotline.Time) string { return t.Std().Format(time.DateOnly) }
