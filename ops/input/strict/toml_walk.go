package strict

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

// Limits on the keys of one TOML file. The decoder needs time by the square of their number.
const (
	maxDepth   = 16     // keys and lists around a value
	maxKeyName = 512    // bytes of a key, with those of its tables
	maxKeys    = 20_000 // each part of a dotted key counts
)

// walker goes once through the syntax tree of a file, beside the type that the file is decoded
// into. It does what the decoder cannot: it enforces the limits, records the line of each key, and
// fits each value to its field. It also finds the unknown keys, because the decoder would copy the
// whole file for each one.
type walker struct {
	file   *File
	lines  lineCounter
	fields fieldCache
	hint   func(key string) string
	newest map[string]int // the index of the newest table in each array of tables
	keys   int
	excess error // the first limit that the file exceeds

	fitted []byte // the text for the decoder, up to the offset copied
	copied int
}

// scope is a table or a value, as the keys inside it see it.
type scope struct {
	name  string // as a person reads it: Rota.shift
	path  string // as a File knows it: rota[0].shift[1]
	line  int
	depth int
	t     reflect.Type // nil if anything may follow
}

// walk returns the lines of a text's keys, and the text that the decoder is to read.
func walk(text []byte, into reflect.Type, hint func(key string) string) (_ *File, fitted []byte, err error) {
	w := walker{file: &File{values: map[string]value{}}, lines: lineCounter{text: text},
		fields: fieldCache{}, hint: hint, newest: map[string]int{}}
	p := new(unstable.Parser)
	p.Reset(text)
	for table := (scope{t: into}); w.excess == nil && p.NextExpression(); {
		if e := p.Expression(); e.Kind == unstable.KeyValue {
			w.visitValue(w.enter(table, e), e.Value())
		} else {
			table = w.enter(scope{t: into}, e)
		}
	}

	if w.excess != nil {
		return nil, nil, w.excess
	}
	if p.Error() != nil {
		return nil, nil, syntaxFault(p)
	}
	return w.file, append(w.fitted, text[w.copied:]...), w.file.Err()
}

// syntaxFault returns the parser's error with its line.
func syntaxFault(p *unstable.Parser) Faults {
	fault := Fault{1, p.Error().Error()}
	if broken, ok := errors.AsType[*unstable.ParserError](p.Error()); ok {
		fault.Line = lineNumberAt(p.Data(), int(p.Range(broken.Highlight).Offset))
		if endsEarly := bytes.HasPrefix(broken.Highlight, []byte("\n")); !endsEarly {
			fault.Text += `: write a setting like key = "text", and # before a remark`
		}
	}
	return Faults{fault}
}

func (w *walker) refuse(s scope, format string, limit int) {
	if w.excess == nil {
		w.excess = Faults{{s.line, fmt.Sprintf(format, limit)}}
	}
}

func (w *walker) fault(s scope, format string, args ...any) {
	w.file.faults = append(w.file.faults, Fault{s.line, fmt.Sprintf(format, args...)})
}

const tooDeep = "keys and lists are nested more than %d levels deep: correct the file, or ask for it again"

// enter returns the scope that the key of e names within s.
func (w *walker) enter(s scope, e *unstable.Node) scope {
	known := true
	for keys := e.Key(); w.excess == nil && keys.Next(); {
		key := string(keys.Node().Data)
		s.name, s.path = joinKeys(s.name, key), joinKeys(s.path, strings.ToLower(key))
		s.line = w.lines.lineAt(int(keys.Node().Raw.Offset))
		s.depth++
		w.keys++

		switch {
		case s.depth > maxDepth:
			w.refuse(s, tooDeep, maxDepth)
		case len(s.name) > maxKeyName:
			w.refuse(s, "a key is longer than %d bytes: correct the file, or ask for it again", maxKeyName)
		case w.keys > maxKeys:
			w.refuse(s, "the file has more than %d keys: shorten it", maxKeys)
		case s.t != nil:
			s.t, known = w.fields.typeOfKey(s.t, key)
			if e.Kind != unstable.KeyValue && known && s.t != nil && s.t.Kind() == reflect.Slice {
				// The decoder would begin the list anew at each other spelling of its name.
				w.replace(keys.Node(), strconv.Quote(strings.ToLower(key)))
			}
		}

		if e.Kind == unstable.KeyValue {
			w.recordKey(s, key, keys.IsLast())
		} else {
			s.path = w.indexed(s.path, e.Kind == unstable.ArrayTable && keys.IsLast())
		}
	}
	if e.Kind != unstable.KeyValue {
		w.file.values[s.path] = value{line: s.line}
	}

	switch {
	case known:
	case len(w.file.faults) < maxFaults:
		w.fault(s, "unknown key %q: %s", s.name, w.hint(s.name))
	default: // The others are only counted, and a hint may be costly.
		w.fault(s, "unknown key")
	}
	return s
}

func joinKeys(outer, key string) string {
	if outer == "" {
		return key
	}
	return outer + "." + key
}

// recordKey records the line of one part of a value's key.
func (w *walker) recordKey(s scope, key string, isLast bool) {
	before, seen := w.file.values[s.path]
	switch {
	case isLast && seen && before.key != key: // The decoder refuses it only in the same letter case.
		w.fault(s, "%s stands on line %d already: remove one", key, before.line)
	case isLast:
		w.file.values[s.path] = value{line: s.line, key: key}
	case !seen:
		w.file.values[s.path] = value{line: s.line}
	}
}

// indexed adds the index of the newest table to a path that names an array of tables.
func (w *walker) indexed(path string, addsTable bool) string {
	i, isArray := w.newest[path]
	if addsTable {
		if isArray {
			i++
		}
		w.newest[path], isArray = i, true
	}
	if !isArray {
		return path
	}
	return fmt.Sprintf("%s[%d]", path, i)
}

// visitValue walks a value and those inside it, and reports whether its field takes it.
func (w *walker) visitValue(s scope, v *unstable.Node) (fits bool) {
	for s.t != nil && s.t.Kind() == reflect.Pointer {
		s.t = s.t.Elem()
	}
	if s.t != nil && !w.fit(s, v) {
		return false
	}

	if v.Kind == unstable.Array {
		w.visitList(s, v)
		return true
	}
	for inside := v.Children(); w.excess == nil && inside.Next(); {
		w.visitValue(w.enter(s, inside.Node()), inside.Node().Value())
	}
	return true
}

// visitList stops at the first wrong element, because a list may have a million.
func (w *walker) visitList(s scope, list *unstable.Node) {
	if s.depth++; s.depth > maxDepth {
		w.refuse(s, tooDeep, maxDepth)
	}

	element := s
	if element.t = nil; s.t != nil && s.t.Kind() == reflect.Slice {
		element.t = s.t.Elem()
	}
	inside := list.Children()
	for i := 0; w.excess == nil && inside.Next(); i++ {
		if v := inside.Node(); v.Child() != nil {
			element.path = fmt.Sprintf("%s[%d]", s.path, i)
		} else if v.Raw.Length > 0 {
			element.line = w.lines.lineAt(int(v.Raw.Offset))
		}
		if !w.visitValue(element, inside.Node()) {
			return
		}
	}
}

// fieldCache holds the fields of structs by their key in lower case.
type fieldCache map[reflect.Type]map[string]reflect.StructField

func (c fieldCache) of(t reflect.Type) map[string]reflect.StructField {
	if c[t] == nil {
		c[t] = map[string]reflect.StructField{}
		for _, f := range reflect.VisibleFields(t) {
			name, _, _ := strings.Cut(f.Tag.Get("toml"), ",")
			if name == "" && !f.Anonymous {
				name = f.Name
			}
			if _, taken := c[t][strings.ToLower(name)]; !taken && f.IsExported() && name != "" && name != "-" {
				c[t][strings.ToLower(name)] = f
			}
		}
	}
	return c[t]
}

// typeOfKey returns the type of a key in a table that is decoded into t, or nil if that is open.
func (c fieldCache) typeOfKey(t reflect.Type, key string) (_ reflect.Type, known bool) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Array {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Map:
		return t.Elem(), true
	case reflect.Struct:
		f, known := c.of(t)[strings.ToLower(key)]
		return f.Type, known
	}
	return nil, t.Kind() == reflect.Interface
}
