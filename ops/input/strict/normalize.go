package strict

import (
	"encoding"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2/unstable"

	"example.org/hotline/hotline/lazy"
)

var (
	timeType   = reflect.TypeFor[time.Time]()
	readerType = reflect.TypeFor[encoding.TextUnmarshaler]()
	dateKinds  = []unstable.Kind{unstable.LocalDate, unstable.LocalTime, unstable.LocalDateTime, unstable.DateTime}
)

// rewriteTimesAndIntegers rewrites the TOML text before decoding: times become UTC, so that they
// mean the same on every machine, and quoted integers are unquoted. A duration without a unit is an
// error.
func (f *File) rewriteTimesAndIntegers(tomlText []byte, into reflect.Type) (rewrittenTOML []byte) {
	var edits []value
	fields := fieldCache{}
	for path, v := range f.values {
		t := fields.typeAt(into, path)
		switch {
		case t == nil || v.kind == unstable.Invalid:
		case t == timeType:
			at, _, err := Time(v.text)
			if err != nil {
				f.Fault(path, "%s: %v", path, err)
				continue
			}
			v.text = at.Format(time.RFC3339Nano)
			edits = append(edits, v)
		case reflect.PointerTo(t).Implements(readerType):
			if (v.kind == unstable.Integer || v.kind == unstable.Float) && v.text != "0" {
				f.Fault(path, "%s is the number %s without a unit: write it in quotes with its unit, like \"20s\" or \"1h30m\"",
					path, v.text)
			}
			if slices.Contains(dateKinds, v.kind) {
				// Quote a bare date, because the decoder passes only strings to a type that parses
				// its own text.
				v.text = `"` + v.text + `"`
				edits = append(edits, v)
			}
		case v.kind == unstable.String && isInteger(t.Kind()) && wholeNumber().MatchString(strings.TrimSpace(v.text)):
			v.text = strings.TrimSpace(v.text)
			edits = append(edits, v)
		}
	}
	slices.SortFunc(edits, func(a, b value) int { return int(a.raw.Offset) - int(b.raw.Offset) })
	rewrittenTOML, done := make([]byte, 0, len(tomlText)), uint32(0)
	for _, v := range edits {
		rewrittenTOML = append(append(rewrittenTOML, tomlText[done:v.raw.Offset]...), v.text...)
		done = v.raw.Offset + v.raw.Length
	}
	return append(rewrittenTOML, tomlText[done:]...)
}

// wholeNumber matches an integer without separators, which are ambiguous: 1.000 may be one or a
// thousand.
var wholeNumber = lazy.Regexp(`^(0|[1-9][0-9]{0,17})$`)

func isInteger(k reflect.Kind) bool { return k >= reflect.Int && k <= reflect.Uint64 }

// typeAt returns the type of a structure's field at a path, nil for an unknown path.
func (c fieldCache) typeAt(t reflect.Type, path string) reflect.Type {
	for _, key := range strings.Split(path, ".") {
		key, index, _ := strings.Cut(key, "[")
		if t = c.fieldType(derefType(t), key); t == nil {
			return nil
		}
		for range strings.Count(index, "]") {
			if t = derefType(t); t.Kind() != reflect.Slice {
				return nil
			}
			t = t.Elem()
		}
	}
	return derefType(t)
}

// derefType returns the type that t points to, through any number of pointers.
func derefType(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

func (c fieldCache) fieldType(t reflect.Type, key string) reflect.Type {
	switch t.Kind() {
	case reflect.Map:
		return t.Elem()
	case reflect.Struct:
		if f := c.of(t)[key]; f.Tag.Get("toml") != "" {
			return f.Type
		}
	}
	return nil
}
