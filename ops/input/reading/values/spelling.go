package values

import (
	"cmp"
	"fmt"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file rewrites the loose spellings of offsets and of the halves of the day, and ports with
// a thousands comma, so that the readers need to know only one.

var (
	// looseOffset has these groups: the time before it, its seconds, the name, the sign with its
	// spaces, hours, minutes, a decimal fraction, and what follows.
	looseOffset = lazy.Regexp(`(?i)(\d:\d\d(:\d\d[.,\d]*)?(?: ?[ap]m)? *)?(utc|gmt)` +
		`( *(?:[-+−–—‐‑]|plus|minus) *)(\d\d?)(?:[:h.]?(00|15|30|45)|[.,](5|75))?h?\b([-:./]\d| \pL+|)`)
	// bareOffset matches an offset without a name, after a time with seconds.
	bareOffset = lazy.Regexp(`(\d:\d\d:\d\d[.,\d]*) *(?:(\+) +(\d\d:?\d\d)|[–‐‑](\d{4}))\b([-:./]\d|)`)
	halfAfter  = lazy.Regexp(`(?i)(\d:\d\d(?:[.,]\d+)?)[ \x{a0}\x{202f}]?(?:([ap])\.?[ \x{a0}\x{202f}]?m\b\.?|(ص|م)(\PL|$))`)
	halfBefore = lazy.Regexp(` ?(?:(上午|早上|凌晨|午前|오전)|下午|晚上|午後|오후) ?(\d\d?)(:\d\d(?::\d\d(?:\.\d+)?)?)`)
)

// WithPlainTimes returns text with offsets such as "UTC+2", and "AM" or "PM" after their times.
func WithPlainTimes(text string) string {
	if !strings.ContainsAny(text, "0123456789") {
		return text
	}
	// Each match of a pattern holds one of its signs.
	lower := strings.ToLower(text)
	replace := func(p lazy.Pattern, signs string, with func(m []string) string) {
		for sign := range strings.SplitSeq(signs, " ") {
			// Each line of a log may have a plus in its offset, but only a loose one has a space.
			if strings.Contains(lower, sign) && (sign != "+" || strings.Contains(lower, "+ ")) {
				text = p().ReplaceAllStringFunc(text, func(s string) string { return with(p().FindStringSubmatch(s)) })
				return
			}
		}
	}
	replace(halfBefore, "午 上 晨 오", func(m []string) string {
		switch hour := cmp.Or(Number(m[2]), 12); {
		case hour > 12:
			return " " + m[2] + m[3]
		case m[1] != "", hour == 12 && strings.Contains(m[0], "晚上"):
			return fmt.Sprintf(" %d%s AM", hour, m[3])
		default:
			return fmt.Sprintf(" %d%s PM", hour, m[3])
		}
	})
	replace(halfAfter, "ص م \u00a0 \u202f", func(m []string) string {
		if strings.EqualFold(m[2], "a") || m[3] == "ص" {
			return m[1] + " AM" + m[4]
		}
		return m[1] + " PM" + m[4]
	})
	replace(periodOnDial, "am pm a.m p.m", completePeriod)
	replace(bareOffset, "+ – ‐ ‑", func(m []string) string {
		if m[5] != "" { // a date or another time
			return m[0]
		}
		return m[1] + " " + cmp.Or(m[2], "-") + m[3] + m[4]
	})
	replace(looseOffset, "utc gmt", plainOffset)
	return text
}

// plainOffset rewrites a match of looseOffset. After a time, a dash may also begin the end of a
// period, or the next part of the line.
func plainOffset(m []string) string {
	clock, seconds, name, joint, hours, after := m[1], m[2], m[3], strings.ToLower(m[4]), m[5], m[8]
	minutes := cmp.Or(m[6], map[string]string{"5": "30", "75": "45"}[m[7]])
	sign := "-"
	if strings.Contains(joint, "+") || strings.Contains(joint, "plus") {
		sign = "+"
	}
	if after != "" && after[0] != ' ' {
		return m[0] // an address, a date or a time
	}
	if clock != "" && sign == "-" && !HasWord("- −", strings.TrimLeft(joint, " ")) && !strings.Contains(joint, "minus") {
		switch unit := strings.ToLower(strings.TrimSpace(after)); {
		case minutes != "" && seconds == "", HasWord(CountUnits, unit):
			return m[0]
		case minutes == "" && strings.HasSuffix(joint, " "):
			return clock + name + " - " + hours + after // ZoneAtStart doubts this form
		}
	}
	if minutes != "" {
		hours += ":" + minutes
	}
	return clock + name + sign + hours + after
}

var (
	// groupedPort has these groups: what announces a port, its digits around the comma, and the
	// next word.
	groupedPort = lazy.Regexp(`(?i)(port:? +|port:|\.\d+\.\d+(?:[:/]| +)|\]:|\t)([1-9]\d?),(\d{3})\b(,\S|\.\d| \pL+\b|)`)
	thousands   = lazy.Regexp(`,\d{3}\b`)
	kibanaText  = lazy.Regexp(`\d @ \d|\b(?:source|destination|client|server)\.port\b`)
)

// WithWholePorts removes the thousands comma from ports. "22,443" may also be a list of two, so it
// is refused unless it is Kibana's, a cell of its own, or has a zero after the comma.
func WithWholePorts(line string) (_ string, wrong *Problem) {
	if !strings.Contains(line, ",") || !thousands().MatchString(line) {
		return line, nil
	}
	kibana := kibanaText().MatchString(line)
	var whole strings.Builder
	done := 0
	for from := 0; ; {
		m := groupedPort().FindStringSubmatchIndex(line[from:])
		if m == nil {
			return whole.String() + line[done:], nil
		}
		rest := line[from:]
		port, after := rest[m[4]:m[7]], strings.ToLower(rest[m[8]:m[9]])
		_, isPort := Port(port)
		switch {
		case !isPort, after != "" && (after[0] != ' ' || HasWord(CountUnits+" "+OtherUnits, after[1:])):
		case kibana, rest[m[2]] == '\t', rest[m[6]] == '0':
			whole.WriteString(line[done : from+m[5]])
			done = from + m[6]
		default:
			return "", NewProblem(Unreadable, port)
		}
		from += m[7]
	}
}
