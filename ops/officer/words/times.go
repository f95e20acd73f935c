package words

import (
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/prose"
)

// TimeStyle is a screen's way of writing a time. A time is laid out once, where it is put into its
// phrase: a finished phrase may quote another party, whose words must stay as they are.
type TimeStyle uint8

// The styles. Each is in UTC.
const (
	ISOTimes   TimeStyle = iota // 2026-01-31T03:40:05Z
	ExactTimes                  // 2026-01-31 03:40:05 UTC
	ShortTimes                  // 03:40 UTC, after the date unless that is today's
)

// Unbroken keeps a time on one line. In Arabic, the halves of a broken date read as another date.
func Unbroken(time string) string { return unbroken.Replace(time) }

var unbroken = strings.NewReplacer("-", "\u2011", " ", "\u00a0")

// MinuteIn returns the hour and minute of a time in a zone, after the date unless now has the same.
func MinuteIn(zone *time.Location, t, now hotline.Time) string {
	at, today := t.Std().In(zone), now.Std().In(zone)
	if at.YearDay() == today.YearDay() && at.Year() == today.Year() {
		return at.Format("15:04")
	}
	return at.Format("2006-01-02 15:04")
}

// UTC returns a time in the style of the screen.
func (p *Formatter) UTC(t hotline.Time) string {
	switch {
	case t == 0, p.Times == ISOTimes:
		return prose.Clock(t)
	case p.Times == ExactTimes:
		return Unbroken(t.Std().Format(time.DateTime) + " UTC")
	}
	return strings.ReplaceAll(MinuteIn(time.UTC, t, p.Now)+" UTC", " ", "\u00a0")
}

// Clock returns a time in UTC, followed by the local time, and by the local date if that differs.
func (p *Formatter) Clock(t hotline.Time) (timestamp string) { return p.UTC(t) + p.localSuffix(t) }

// localSuffix returns the local time in brackets after a space, or "" if it says nothing new.
func (p *Formatter) localSuffix(t hotline.Time) string {
	if p.Zone == nil || t == 0 {
		return ""
	}
	local := t.Std().In(p.Zone)
	if _, offset := local.Zone(); offset == 0 {
		return ""
	}
	if local.Day() != local.UTC().Day() {
		return local.Format(" (2006-01-02 15:04 MST)")
	}
	return local.Format(" (15:04 MST)")
}

// WithSeconds returns a formatter for a phrase whose times no screen may shorten.
func (p *Formatter) WithSeconds() *Formatter {
	exact := *p
	if p.Times == ShortTimes {
		exact.Times = ExactTimes
	}
	return &exact
}
