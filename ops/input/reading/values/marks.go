package values

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
)

// Marks is what a text says about the handling of its content.
type Marks struct {
	Label hotline.TLP // the strictest label, or 0
	// UnknownLabel is the first text that looks like a label and is none, such as "TLP:PURPLE".
	UnknownLabel string
	// Status is EXERCISE, TEST, RETRACTED or FALSE-POSITIVE if the text says that it describes no
	// real event.
	Status string
}

// Add adds the marks of a later part of the text.
func (m *Marks) Add(later Marks) {
	m.Label = hotline.StrictestTLP(m.Label, later.Label)
	m.UnknownLabel, m.Status = cmp.Or(m.UnknownLabel, later.UnknownLabel), cmp.Or(m.Status, later.Status)
}

// labelPattern matches a label of TLP 1.0 or 2.0 in a tag, a statement, a title or a field of JSON.
// The colours must not be translated, but some authors do.
var labelPattern = lazy.Regexp(`(?i)(?:^|[^a-z])(?:tlp|traffic[ -]light[ -]protocol)` +
	`(?:[ _v-]*[12](?:\.0)?)?(?:[ _-]*(?:level|label|marking|classification))?[\s:="*_\p{Pd}：\[]*` +
	`(?:(` + colourPattern + `)(?:\b|_)|(красн|红|أحمر))|\b(` + colourPattern + `) [(\[]tlp[)\]]`)

const colourPattern = `(?:amber|ambre|[aá]mbar)(?:[\s:+*_\p{Pd}(\[]*(?:strict|estricto|organi[sz]ation only))?|` +
	`red|green|clear|white|rot|rouge|rojo`

// anyLabel matches what is written like a label, whatever its colour.
var anyLabel = lazy.Regexp(`(?:^|[^A-Za-z])((?i:tlp):\pL+|TLP ?[:：] ?\p{Lu}{3,}\b)`)

// numberLabel matches a label as a number. Products count the colours differently, and so do the
// versions of one.
var numberLabel = lazy.Regexp(`(?i)(?:^|[^a-z])tlp"? ?[:=] ?"?(\d)(?:$|[^\w.])`)

var htmlTag = lazy.Regexp(`</?[A-Za-z][^<>]*>`)

var colours = map[string]hotline.TLP{
	"red": hotline.TLPRed, "amber": hotline.TLPAmber, "green": hotline.TLPGreen,
	"clear": hotline.TLPClear, "white": hotline.TLPClear,
	"ambre": hotline.TLPAmber, "ambar": hotline.TLPAmber, "ámbar": hotline.TLPAmber,
	"rot": hotline.TLPRed, "rouge": hotline.TLPRed, "rojo": hotline.TLPRed,
	"красн": hotline.TLPRed, "红": hotline.TLPRed, "أحمر": hotline.TLPRed,
}

// MayHaveLabel is a quick test that allocates nothing, since each record of a feed takes it.
func MayHaveLabel[T ~string | ~[]byte](text T) bool {
	for i := 0; i+2 < len(text); i++ {
		if text[i]|0x20 != 't' {
			continue
		}
		if b, c := text[i+1]|0x20, text[i+2]|0x20; b == 'l' && c == 'p' || c == 'p' && (b == ' ' || b == '-') {
			return true // "tlp", or the middle of "light protocol"
		}
	}
	return false
}

// Label returns the strictest label in the texts, or 0.
func Label(texts ...string) (tlp hotline.TLP) {
	for _, text := range texts {
		if !MayHaveLabel(text) {
			continue
		}
		if strings.Contains(text, "<") {
			text += "\n" + htmlTag().ReplaceAllString(text, "")
		}
		for _, match := range labelPattern().FindAllStringSubmatch(text, -1) {
			tlp = hotline.StrictestTLP(tlp, cmp.Or(colours[strings.ToLower(match[1]+match[2]+match[3])], hotline.TLPAmberStrict))
		}
	}
	return tlp
}

// jsonEscapes undoes the escapes that would hide a label, also in JSON within a string of JSON.
var jsonEscapes = strings.NewReplacer(`\n`, " ", `\r`, " ", `\t`, " ", `\u002b`, "+", `\u002B`, "+", `\u00a0`, " ",
	`\u003a`, ":", `\u003A`, ":", `\`, "")

// ReadRecord adds the labels anywhere in a record as its file has it, such as an object of JSON.
func (m *Marks) ReadRecord(raw []byte) {
	// Overlapping pieces keep the copies small, since a record may hold a whole file.
	const piece, overlap = 4 << 10, 128
	for from := 0; from < len(raw); from += piece {
		part := raw[from:min(from+piece+overlap, len(raw))]
		if !MayHaveLabel(part) {
			continue
		}
		text := jsonEscapes.Replace(string(part))
		m.Label = hotline.StrictestTLP(m.Label, Label(text))
		if from+len(part) < len(raw) { // The end of a known colour may be cut off.
			text = strings.TrimRightFunc(text, func(r rune) bool { return IsLetter(r) || r == utf8.RuneError })
		}
		m.readUnknownLabel(text)
	}
}

func (m *Marks) readUnknownLabel(text string) {
	if !MayHaveLabel(text) {
		return
	}
	for _, at := range anyLabel().FindAllStringSubmatchIndex(text, -1) {
		if label := text[at[2]:at[3]]; Label(label) == 0 {
			m.UnknownLabel = cmp.Or(m.UnknownLabel, Shorten(label))
		}
	}
	if found := numberLabel().FindStringSubmatch(text); found != nil {
		m.UnknownLabel = cmp.Or(m.UnknownLabel, "TLP:"+found[1])
	}
}

var (
	// In running text only capitals count, and TEST only as a heading: logs are full of that word.
	statusInText = lazy.Regexp(`\b(EXERCISE|RETRACTED)\b|^\W*(TEST|[Ee]xercise)\W*$|` +
		`(?i:this is (?:only )?an? (exercise|test)\b)`)
	statusValue = lazy.Regexp(`(?i)^(retracted|exercise|test)\b`)
)

// ReadLabels adds the labels in texts, of known and of unknown colours.
func (m *Marks) ReadLabels(texts ...string) {
	m.Label = hotline.StrictestTLP(m.Label, Label(texts...))
	for _, text := range texts {
		m.readUnknownLabel(text)
	}
}

// requestText matches the quoted fields of an access log, and the path of a request in any log.
var requestText = lazy.Regexp(`:\d\d [+-]\d{4}\] ".*"|\b(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) /[^\s"]*`)

// ReadTitle adds the marks in a title or in other text around the observations. A logged request
// gives no status, or any client could stop the script that reports it.
func (m *Marks) ReadTitle(text string) {
	if !MayHaveLabel(text) && !mayHaveStatus(text) {
		return
	}
	m.ReadLabels(text)
	if m.Status == "" && StatusOfTitle(text) != "" {
		m.Status = StatusOfTitle(requestText().ReplaceAllString(text, " request "))
	}
}

// StatusOfTitle returns the status that a title gives to what follows it, or "".
func StatusOfTitle(text string) string {
	if !mayHaveStatus(text) {
		return ""
	}
	if s := statusInText().FindStringSubmatch(text); s != nil {
		return strings.ToUpper(s[1] + s[2] + s[3])
	}
	return ""
}

// mayHaveStatus is a quick test that allocates nothing, since each line of a log takes it.
func mayHaveStatus(text string) bool {
	for i := 0; i+3 < len(text); i++ {
		start := uint32(text[i]) | uint32(text[i+1])<<8 | uint32(text[i+2])<<16 | uint32(text[i+3])<<24
		switch start | 0x20202020 { // in lower case
		case 'e' | 'x'<<8 | 'e'<<16 | 'r'<<24, 'r' | 'e'<<8 | 't'<<16 | 'r'<<24, 't' | 'e'<<8 | 's'<<16 | 't'<<24:
			if HasPrefixFold(text[i:], "exercise", "retracted", "test") {
				return true
			}
		}
	}
	return false
}

// ReadLabel adds the value of a field that holds a label, with or without "TLP:".
func (m *Marks) ReadLabel(value string) {
	if value != "" {
		if !HasPrefixFold(value, "tlp") {
			value = "TLP:" + value
		}
		m.ReadLabels(value)
	}
}

// ReadStatus adds the value of a field that holds a status. It reports whether the value is one of
// Hotline's, and not, say, that of an HTTP request.
func (m *Marks) ReadStatus(value string) bool {
	if value == "" {
		return false
	}
	found := strings.ToUpper(statusValue().FindString(value))
	m.Status = cmp.Or(m.Status, found)
	return found != "" || strings.EqualFold(value, hotline.Actual.String())
}

// These patterns match whole tags, so that "pentest" hides nothing.
var (
	exerciseTag = lazy.Regexp(`(?i)^(exercise:.*|((hotline:)?status[:=])?"?(exercise|test)"?)$`)
	benignTag   = lazy.Regexp(`(?i)^(benign|false[ _-]positive(:confirmed="?true"?)?)$`)
)

// IsExerciseTag reports whether a tag of a report says that it describes an exercise or a test.
func IsExerciseTag(tag string) bool { return exerciseTag().MatchString(tag) }

// IsBenignTag reports whether a tag of a report says that it describes no attack.
func IsBenignTag(tag string) bool { return benignTag().MatchString(tag) }
