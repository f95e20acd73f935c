package prose

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// The phrases with which a reply says whether its author comes to consultations. No code of a reply
// can say that. Like the crisis phrases, they are signed in English, and their wording is fixed.
const (
	TakesPart     codebook.Key = "phrase.take-part"
	DoesNotAttend codebook.Key = "phrase.not-take-part"
	AnotherTime   codebook.Key = "phrase.another-time"
)

// OtherTime is the line after AnotherTime that names the time, for which a reply has no field. It
// too is signed in English. To an earlier desk it is a part of the author's words.
const OtherTime codebook.Key = "write.other-time"

// OtherTimeLine returns that line as it is signed.
func OtherTimeLine(t hotline.Time) string {
	return English(OtherTime, "time", t.Std().Format("2006-01-02 15:04 UTC"))
}

// Attendances lists those phrases, in the order in which a form offers them.
var Attendances = []codebook.Key{TakesPart, DoesNotAttend, AnotherTime}

// AttendanceIn returns the phrase about consultations that a reply has as a line of its own, and
// the rest of its text. A reply with none, or with two different ones, has only its text.
func AttendanceIn(body hotline.Body) (phrase codebook.Key, rest string) {
	text := hotline.AsReply(body).Text
	var others []string
	for line := range strings.Lines(text) {
		n := slices.IndexFunc(Attendances, func(k codebook.Key) bool { return English(k) == strings.TrimSpace(line) })
		switch {
		case n < 0:
			others = append(others, line)
		case phrase != "" && phrase != Attendances[n]:
			return "", text
		default:
			phrase = Attendances[n]
		}
	}
	return phrase, strings.TrimSpace(strings.Join(others, ""))
}

// AttendanceField names the answer with which a form chooses one of Attendances.
const AttendanceField = "attendance"

// OtherTimeField names the answer that gives the time for AnotherTime. A call has a field of the
// same name.
const OtherTimeField = "proposed"
