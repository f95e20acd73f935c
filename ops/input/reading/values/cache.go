package values

import (
	"slices"
	"time"
)

// StampCache spares the lines of a log the work of reading the same day, hour and zone again. A nil
// cache reads each text anew. A result is valid until the next call.
type StampCache struct {
	hours  map[string][]Stamp // by the text with zeros for minutes and seconds; nil if that is no help
	key    []byte
	result []Stamp
}

// OfCell is [StampsOfCell].
func (c *StampCache) OfCell(text string) ([]Stamp, *Problem) {
	// Seconds since 1970 have no hour to share, and are read faster than looked up.
	if s, isUnix := UnixStamp(text); isUnix && c != nil {
		c.result = append(c.result[:0], s)
		return c.result, nil
	}
	return c.read('c', text, StampsOfCell)
}

// In returns the stamps that [FindStamps] finds.
func (c *StampCache) In(text string) ([]Stamp, *Problem) {
	return c.read('t', text, func(text string) ([]Stamp, *Problem) {
		stamps, _, wrong := FindStamps(text)
		return stamps, wrong
	})
}

// read returns what parse does. tag keeps the results of different functions apart.
func (c *StampCache) read(tag byte, text string, parse func(string) ([]Stamp, *Problem)) ([]Stamp, *Problem) {
	const mostHours = 1024
	if c == nil || len(text) > MaxQuoted {
		return parse(text)
	}
	c.key = append(append(c.key[:0], tag), text...)
	sinceHour := cutMinutes(c.key)
	if sinceHour == 0 { // Zeros prove nothing about other texts, so this one gets a key of its own.
		c.key[0] = ^tag
	}
	hour, known := c.hours[string(c.key)]
	if hour != nil {
		return c.later(hour, sinceHour), nil
	}
	stamps, wrong := parse(text)
	if known || wrong != nil {
		return stamps, wrong
	}
	if c.hours == nil || len(c.hours) == mostHours {
		c.hours = map[string][]Stamp{}
	}
	// Equal results prove that the digits were the minutes and seconds.
	key := string(c.key)
	if hour, _ = parse(key[1:]); len(hour) != 1 || !sameTimes(c.later(hour, sinceHour), stamps) {
		hour = nil
	}
	c.hours[key] = hour
	return stamps, nil
}

func (c *StampCache) later(hour []Stamp, by time.Duration) []Stamp {
	c.result = append(c.result[:0], hour[0])
	c.result[0].Clock += by
	return c.result
}

// sameTimes compares stamps. Each has its own pointer to its zone, so the zone's text must do.
func sameTimes(a, b []Stamp) bool {
	return slices.EqualFunc(a, b, func(a, b Stamp) bool {
		a.Zone.At = b.Zone.At
		return a == b
	})
}

// cutMinutes writes zeros over the last ":mm:ss" of a text and its fraction, and returns their
// value.
func cutMinutes(text []byte) time.Duration {
	isSixtieth := func(i int) bool {
		return text[i] == ':' && '0' <= text[i+1] && text[i+1] <= '5' && IsDigit(text[i+2])
	}
	take := func(i int) time.Duration {
		digit := time.Duration(text[i] - '0')
		text[i] = '0'
		return digit
	}
	for i := len(text) - len(":mm:ss"); i > 0; i-- {
		if !isSixtieth(i) || !isSixtieth(i+3) {
			continue
		}
		since := (10*take(i+1)+take(i+2))*time.Minute + (10*take(i+4)+take(i+5))*time.Second
		if i += len(":mm:ss"); i < len(text) && text[i] == '.' {
			for unit := time.Second / 10; unit > 0 && i+1 < len(text) && IsDigit(text[i+1]); unit /= 10 {
				i++
				since += unit * take(i)
			}
		}
		return since
	}
	return 0
}
