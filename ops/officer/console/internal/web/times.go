package web

import (
	"regexp"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// piece is either a time or the words between times. Templates keep a time on one line, and left to
// right in every language.
type piece struct {
	Text   string
	IsTime bool
}

// Day returns the date of a time, such as 2026-01-31.
func (p piece) Day() string { return p.Text[:len(time.DateOnly)] }

// Hour returns the time of day, such as 15:04:05.
func (p piece) Hour() string { return strings.TrimSuffix(p.Text[len("2006-01-02T"):], "Z") }

var timeInText = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)

func splitTextAtTimestamps(text string) (list []piece) {
	end := 0
	for _, at := range timeInText.FindAllStringIndex(text, -1) {
		list = append(list, piece{Text: text[end:at[0]]}, piece{text[at[0]:at[1]], true})
		end = at[1]
	}
	return append(list, piece{Text: text[end:]})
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
func LocalTime(t, now hotline.Time) string { return formatTime(t, now, time.Local) }

// UTCTime returns a time in UTC.
func UTCTime(t, now hotline.Time) string { return formatTime(t, now, time.UTC) }

func formatTime(t, now hotline.Time, zone *time.Location) string {
	at, today := t.Std().In(zone), now.Std().In(zone)
	if at.YearDay() == today.YearDay() && at.Year() == today.Year() {
		return at.Format("15:04")
	}
	return at.Format("2006-01-02 15:04")
}

// ShortenTimes replaces the ISO 8601 times in a codebook sentence with short ones, such as 03:40
// UTC.
func (r *Request) ShortenTimes(text string) string {
	return timeInText.ReplaceAllStringFunc(text, func(exact string) string {
		t, err := time.Parse(time.RFC3339, exact)
		if err != nil {
			return exact
		}
		return strings.ReplaceAll(UTCTime(hotline.TimeOf(t), r.Now())+" UTC", " ", "\u00a0")
	})
}

// CapitalizeAndShortenTimes capitalises codebook sentences and shortens the times in them. It drops
// empty sentences.
func (r *Request) CapitalizeAndShortenTimes(texts []string) (list []string) {
	for _, text := range texts {
		if text != "" {
			list = append(list, codebook.Sentence(r.ShortenTimes(text)))
		}
	}
	return list
}

// FormatDeadline formats a deadline with its date, because a handover is read on later days too.
func (r *Request) FormatDeadline(t hotline.Time) string {
	return r.Say("by", "time", strings.Replace(prose.Clock(t)[:len("2006-01-02T15:04")], "T", " ", 1)+" UTC")
}
