package view

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"

	"example.org/hotline/hotline"
)

// Plain returns any value of the protocol as JSON knows it: maps, lists, numbers and texts. Ids and
// bytes become hexadecimal, a code with a name becomes the name, and times stay Unix milliseconds.
// The json tag of a field, or its name in snake case, is the name in the map.
//
// A code that a statement lacks has a text such as "verdict(0)", on which programs may rely. The
// list absent names these fields.
func Plain(v any) any { return plainValue(reflect.ValueOf(v)) }

func plainValue(v reflect.Value) any {
	if !v.IsValid() {
		return nil
	}
	if text, ok := named(v); ok {
		return text
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return nil
		}
		return plainValue(v.Elem())
	case reflect.Struct:
		return plainStruct(v)
	case reflect.Map:
		out := map[string]any{}
		for _, k := range v.MapKeys() {
			out[fmt.Sprint(plainValue(k))] = plainValue(v.MapIndex(k))
		}
		return out
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 && v.Type().Elem().PkgPath() == "" {
			return plainBytes(v)
		}
		out := make([]any, v.Len())
		for i := range out {
			out[i] = plainValue(v.Index(i))
		}
		return out
	}
	return v.Interface()
}

// named returns the word of a coded value. Structures and ids are no codes.
func named(v reflect.Value) (string, bool) {
	switch v.Kind() {
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		if s, ok := v.Interface().(fmt.Stringer); ok {
			return s.String(), true
		}
	case reflect.String:
		return v.String(), true
	}
	return "", false
}

func plainBytes(v reflect.Value) string {
	b := make([]byte, v.Len())
	reflect.Copy(reflect.ValueOf(b), v)
	return hex.EncodeToString(b)
}

func plainStruct(v reflect.Value) any {
	if c, ok := v.Interface().(hotline.CaseID); ok { // as commands take a case
		return c.Key()
	}
	out := map[string]any{}
	var absent []string
	for i := range v.NumField() {
		f := v.Type().Field(i)
		if !f.IsExported() {
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || options != "" && v.Field(i).IsZero() {
			continue
		}
		if name == "" {
			name = snake(f.Name)
		}
		out[name] = plainValue(v.Field(i))
		if text, ok := out[name].(string); ok && v.Field(i).IsZero() && strings.HasSuffix(text, "(0)") {
			absent = append(absent, name)
		}
	}
	if absent != nil {
		out["absent"] = absent
	}
	return out
}

// snake makes peer_head of PeerHead, and id of ID.
func snake(name string) string {
	var b strings.Builder
	for i, r := range name {
		upper := r >= 'A' && r <= 'Z'
		if upper && i > 0 && name[i-1] >= 'a' && name[i-1] <= 'z' {
			b.WriteByte('_')
		}
		b.WriteString(strings.ToLower(string(r)))
	}
	return b.String()
}

// PlainBody returns a body as Plain does, with the words of coded facts.
func PlainBody(b hotline.Body) any {
	m, ok := Plain(b).(map[string]any)
	if !ok {
		return nil
	}
	if facts := FactsOf(b); facts != nil {
		m["facts"] = factWords(facts)
	}
	return m
}

// factWords returns coded facts by their words.
func factWords(f *hotline.Facts) map[string]any {
	word := func(name string, n int) string {
		if words := hotline.FactCodes[name]; n >= 1 && n <= len(words) {
			return words[n-1]
		}
		return fmt.Sprint(n)
	}
	out := Plain(f).(map[string]any)
	for name, n := range map[string]uint8{"nature": f.Nature, "category": f.Category, "relation": f.Relation,
		"actor": f.Actor, "state": f.State} {
		out[name] = word(name, int(n))
	}
	var sectors []string
	for _, n := range f.Sectors {
		sectors = append(sectors, word("sector", int(n)))
	}
	if sectors != nil {
		out["sectors"] = sectors
	}
	return out
}
