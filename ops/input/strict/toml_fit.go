package strict

import (
	"bytes"
	"encoding"
	"reflect"
	"time"

	"github.com/pelletier/go-toml/v2/unstable"

	"example.org/hotline/hotline/lazy"
)

// kindNames are the kinds of TOML values in a person's words.
var kindNames = map[unstable.Kind]string{
	unstable.String: "a string", unstable.Bool: "true or false", unstable.Integer: "a number",
	unstable.Float: "a number with a fraction", unstable.Array: "a list", unstable.InlineTable: "a table",
	unstable.LocalDate: "a date", unstable.LocalTime: "a local time",
	unstable.LocalDateTime: "a time", unstable.DateTime: "a time",
}

// wholeNumber matches an integer without separators, which are ambiguous: 1.000 may be one or a
// thousand.
var wholeNumber = lazy.Regexp(`^(0|[1-9][0-9]{0,17})$`)

// fit reports whether the field of s takes the value v, and records a fault if not. It rewrites the
// values that the decoder would refuse or misread.
func (w *walker) fit(s scope, v *unstable.Node) bool {
	isSingle := v.Kind != unstable.Array && v.Kind != unstable.InlineTable
	kind, advice := kindFor(s.t)
	switch {
	case s.t == reflect.TypeFor[time.Time]():
		return w.fitTime(s, v)
	case isSingle && readsText(s.t):
		// Only a string is sure to reach UnmarshalText. The decoder refuses a bare date, and would
		// store the 3600 of a duration without asking for its unit.
		if v.Kind != unstable.String {
			w.replace(v, `"`+string(v.Data)+`"`)
		}
	case kind == unstable.Integer && v.Kind == unstable.String && wholeNumber().Match(bytes.TrimSpace(v.Data)):
		w.replace(v, string(bytes.TrimSpace(v.Data)))
	case kind != unstable.Invalid && kind != v.Kind:
		w.fault(s, "%s is %s, where %s", s.name, kindNames[v.Kind], advice)
		return false
	}
	return true
}

// fitTime rewrites a time in UTC. The decoder would read one without an offset in the machine's
// zone, and in quotes it takes only RFC 3339.
func (w *walker) fitTime(s scope, v *unstable.Node) bool {
	at, zoned, err := Time(string(v.Data))
	if err != nil {
		w.fault(s, "%s: %v", s.path, err)
		return false
	}

	recorded := w.file.values[s.path]
	recorded.zoned = zoned
	w.file.values[s.path] = recorded
	w.replace(v, at.Format(time.RFC3339Nano))
	return true
}

// replace gives the decoder another text for a single value.
func (w *walker) replace(v *unstable.Node, text string) {
	w.fitted = append(w.fitted, w.lines.text[w.copied:v.Raw.Offset]...)
	w.fitted = append(w.fitted, text...)
	w.copied = int(v.Raw.Offset + v.Raw.Length)
}

// kindFor returns the kind of value that a field takes, or Invalid to leave that to the decoder.
// The decoder's own error names types of Go, and gives no advice.
func kindFor(t reflect.Type) (_ unstable.Kind, advice string) {
	switch k := t.Kind(); {
	case k == reflect.String || readsText(t):
		return unstable.String, "string is wanted: write it in quotes"
	case k == reflect.Bool:
		return unstable.Bool, "true or false is wanted, without quotes"
	case k >= reflect.Int && k <= reflect.Uint64:
		return unstable.Integer, "a whole number is wanted"
	case k == reflect.Slice && t.Elem().Kind() == reflect.Struct:
		return unstable.Array, "tables are wanted: begin each with its name in [[double brackets]]"
	case k == reflect.Slice:
		return unstable.Array, `a list is wanted: write it like ["one", "two"]`
	case k == reflect.Struct || k == reflect.Map:
		return unstable.InlineTable, "a table is wanted: write its name in [brackets], and its keys below"
	}
	return unstable.Invalid, ""
}

func readsText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}
