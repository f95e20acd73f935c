package web

import (
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// exactTime is a time as the part "exact-time" shows it.
type exactTime struct{ ISO, UTC string }

func newExactTime(t hotline.Time) exactTime {
	return exactTime{ISO: prose.Clock(t), UTC: t.Std().Format(time.DateTime)}
}

// clockTime is a time as the part "clock" shows it.
type clockTime struct {
	ISO   string
	Local string // by this machine's zone; "" if that is the same as UTC
	UTC   string
}

func newClockTime(t, now hotline.Time) clockTime {
	c := clockTime{ISO: prose.Clock(t), Local: LocalTime(t, now), UTC: UTCTime(t, now)}
	if c.Local == c.UTC {
		c.Local = ""
	}
	return c
}

// countdown is a deadline as the part "deadline" shows it.
type countdown struct {
	Until int64 // in milliseconds since 1970, for the script
	Late  bool
	Span  string // the time that is left, or that has passed since the deadline
}

func newCountdown(format *words.Formatter, deadline, now hotline.Time) countdown {
	left := time.Duration(deadline-now) * time.Millisecond
	return countdown{Until: int64(deadline), Late: left < 0, Span: format.Remaining(left)}
}

// LocalTime returns a time by this machine's clock: the hour alone if the day is today.
func LocalTime(t, now hotline.Time) string { return words.MinuteIn(time.Local, t, now) }

// UTCTime returns a time in UTC.
func UTCTime(t, now hotline.Time) string { return words.MinuteIn(time.UTC, t, now) }

// FormatDeadline formats a deadline with its date, because a handover is read on later days too.
func (r *Request) FormatDeadline(t hotline.Time) string {
	return r.Say("by", "time", words.Minute(t))
}
