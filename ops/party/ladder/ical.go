package ladder

import (
	"fmt"
	"math"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// Calendar returns the watches of a ladder's rotas as an iCalendar file (RFC 5545), made at the
// time now. All times are in UTC, as they were signed, so no reader's time zone rules can move a
// watch. A watch keeps its UID in a later ladder as long as its start stays the same, and its
// SEQUENCE is the ladder's number, so that a reader can tell which version is newer. uidSuffix
// tells the ladders of different parties and seats apart. titlePrefix begins the title of each
// watch.
func Calendar(l *hotline.Ladder, uidSuffix, titlePrefix string, now hotline.Time) []byte {
	var b strings.Builder
	line := func(format string, args ...any) { b.WriteString(foldLine(fmt.Sprintf(format, args...))) }
	stamp := func(t hotline.Time) string { return t.Std().Format("20060102T150405Z") }
	line("BEGIN:VCALENDAR")
	line("VERSION:2.0")
	line("PRODID:-//Hotline//Ladder//EN")
	for _, r := range rota.Unpack(l, 0) {
		for _, w := range r.Watches {
			line("BEGIN:VEVENT")
			line("UID:%s", escapeText.Replace(fmt.Sprintf("%s-%s@%s.hotline", r.Name, stamp(w.From), uidSuffix)))
			line("SEQUENCE:%d", min(l.Number, math.MaxInt32))
			line("DTSTAMP:%s", stamp(now))
			line("DTSTART:%s", stamp(w.From))
			line("DTEND:%s", stamp(w.Until))
			onCall := strings.Join(l.OnCall([]string{r.Name}, w.From), ", ")
			line("SUMMARY:%s", escapeText.Replace(titlePrefix+onCall+" ("+r.Name+")"))
			line("TRANSP:TRANSPARENT") // The watches of others must not make the reader busy.
			line("END:VEVENT")
		}
	}
	line("END:VCALENDAR")
	return []byte(b.String())
}

var escapeText = strings.NewReplacer(`\`, `\\`, ",", `\,`, ";", `\;`, "\n", `\n`, "\r", "")

// foldLine ends a content line, and breaks it into parts of at most 75 bytes (RFC 5545 §3.1).
func foldLine(s string) (folded string) {
	const width = 75
	for len(s) > width {
		n := width
		for !utf8.RuneStart(s[n]) {
			n--
		}
		folded, s = folded+s[:n]+"\r\n", " "+s[n:]
	}
	return folded + s + "\r\n"
}
