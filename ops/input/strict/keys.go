package strict

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

// Limits on the work for one TOML file. The decoder needs time by the square of the keys, and
// memory for every value.
const (
	maxDepth   = 16        // keys and lists around a value
	maxKeyName = 512       // bytes of a key, with those of its tables
	maxKeys    = 20_000    // each part of a dotted key counts
	maxValues  = 1_000_000 // a list of networks may be long
)

// lineCounter finds the lines of ascending offsets in one pass over a text.
type lineCounter struct {
	text           []byte
	offset, breaks int
}

func (c *lineCounter) lineAt(offset int) int {
	if offset > c.offset {
		c.breaks += bytes.Count(c.text[c.offset:offset], []byte("\n"))
		c.offset = offset
	}
	return c.breaks + 1
}

// checkValueCount counts the marks that begin a value or a part of a key. It runs before the
// parser, which holds a whole list in memory.
func checkValueCount(text []byte) error {
	for at, values := 0, 0; at < len(text); at += max(1, stringOrCommentLen(text[at:])) {
		if strings.IndexByte(",.=[", text[at]) >= 0 {
			if values++; values > maxValues {
				return Faults{{lineNumberAt(text, at), fmt.Sprintf("the file has more than %d values: shorten it", maxValues)}}
			}
		}
	}
	return nil
}

// keyChecker enforces the limits on keys, and finds those that the target type lacks. The decoder
// would find them too, but copies the whole file for each one.
type keyChecker struct {
	lines   lineCounter
	fields  fieldCache
	hint    func(key string) string
	keys    int
	unknown Faults
	excess  error // the first limit that the file exceeds
}

// scope is a table or a value, as the keys inside it see it.
type scope struct {
	name  string
	depth int
	t     reflect.Type // nil if any key may follow
}

// checkKeys returns the unknown keys of a text, or an error if it exceeds a limit. It leaves errors
// of syntax to the decoder.
func checkKeys(text []byte, into reflect.Type, hint func(key string) string) (unknown Faults, err error) {
	if err := checkValueCount(text); err != nil {
		return nil, err
	}
	c := keyChecker{lines: lineCounter{text: text}, fields: fieldCache{}, hint: hint}
	p := new(unstable.Parser)
	p.Reset(text)
	for table := (scope{t: into}); c.excess == nil && p.NextExpression(); {
		if e := p.Expression(); e.Kind == unstable.KeyValue {
			c.checkValue(c.enter(table, e), e.Value())
		} else {
			table = c.enter(scope{t: into}, e)
		}
	}
	return c.unknown, c.excess
}

func (c *keyChecker) refuse(format string, limit int) {
	if c.excess == nil {
		c.excess = Faults{{c.lines.breaks + 1, fmt.Sprintf(format, limit)}}
	}
}

const tooDeep = "keys and lists are nested more than %d levels deep: correct the file, or ask for it again"

// enter returns the scope that the key of e names within s.
func (c *keyChecker) enter(s scope, e *unstable.Node) scope {
	known, line := true, 0
	for keys := e.Key(); c.excess == nil && keys.Next(); {
		key := string(keys.Node().Data)
		line = c.lines.lineAt(int(keys.Node().Raw.Offset))
		if s.depth++; s.name != "" {
			s.name += "."
		}
		s.name += key
		switch c.keys++; {
		case s.depth > maxDepth:
			c.refuse(tooDeep, maxDepth)
		case len(s.name) > maxKeyName:
			c.refuse("a key is longer than %d bytes: correct the file, or ask for it again", maxKeyName)
		case c.keys > maxKeys:
			c.refuse("the file has more than %d keys: shorten it", maxKeys)
		case s.t != nil:
			s.t, known = c.typeOfKey(s.t, key)
		}
	}
	if !known && c.excess == nil {
		text := "unknown key"
		if len(c.unknown) < maxFaults { // The others are only counted, and a hint may be costly.
			text = unknownKeyText(s.name, c.hint)
		}
		c.unknown = append(c.unknown, Fault{line, text})
	}
	return s
}

func unknownKeyText(key string, hint func(key string) string) string {
	return fmt.Sprintf("unknown key %q: %s", key, hint(key))
}

// typeOfKey returns the type of a key in a table that is decoded into t, or nil if that is open.
func (c *keyChecker) typeOfKey(t reflect.Type, key string) (_ reflect.Type, known bool) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Array {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.Map:
		return t.Elem(), true
	case reflect.Struct:
		f, known := c.fields.of(t)[strings.ToLower(key)]
		return f.Type, known
	}
	return nil, true
}

func (c *keyChecker) checkValue(s scope, v *unstable.Node) {
	if v.Kind == unstable.Array {
		if s.depth++; s.depth > maxDepth {
			c.refuse(tooDeep, maxDepth)
		}
	}
	for inside := v.Children(); c.excess == nil && inside.Next(); {
		switch e := inside.Node(); v.Kind {
		case unstable.InlineTable:
			c.checkValue(c.enter(s, e), e.Value())
		case unstable.Array:
			c.checkValue(s, e)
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
