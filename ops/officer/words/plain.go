package words

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/history"
)

// JSONValue converts a protocol value to maps, lists, numbers and strings for JSON output. Ids and
// bytes become hexadecimal, codes become their names, and times stay Unix milliseconds. A field's
// key is the name in its json tag, also for an embedded struct. A test in cmd/hotline checks that
// each printed field has one.
//
// An unset code prints as, for example, "verdict(0)", which programs may rely on. The key "absent"
// lists such fields.
func JSONValue(v any) any { return jsonValue(reflect.ValueOf(v)) }

func jsonValue(v reflect.Value) any {
	if !v.IsValid() {
		return nil
	}
	if text, ok := codeName(v); ok {
		return text
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return jsonValue(v.Elem())
	case reflect.Struct:
		return structToJSONValue(v)
	case reflect.Map:
		out := map[string]any{}
		for _, k := range v.MapKeys() {
			out[fmt.Sprint(jsonValue(k))] = jsonValue(v.MapIndex(k))
		}
		return out
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 && v.Type().Elem().PkgPath() == "" {
			return bytesAsHex(v)
		}
		out := make([]any, v.Len())
		for i := range out {
			out[i] = jsonValue(v.Index(i))
		}
		return out
	}
	return v.Interface()
}

// codeName returns the name of a value of an enumerated type, such as a kind. It does not name
// structs and ids.
func codeName(v reflect.Value) (string, bool) {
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

func bytesAsHex(v reflect.Value) string {
	b := make([]byte, v.Len())
	reflect.Copy(reflect.ValueOf(b), v)
	return hex.EncodeToString(b)
}

func structToJSONValue(v reflect.Value) any {
	if c, ok := v.Interface().(hotline.CaseID); ok { // PARTY/ID, the form that commands accept
		return c.Key()
	}
	out := map[string]any{}
	var absent []string
	for f, value := range v.Fields() {
		if !f.IsExported() {
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || options != "" && value.IsZero() {
			continue
		}
		name = cmp.Or(name, f.Name)
		out[name] = jsonValue(value)
		if text, ok := out[name].(string); ok && value.IsZero() && strings.HasSuffix(text, "(0)") {
			absent = append(absent, name)
		}
	}
	if absent != nil {
		out["absent"] = absent
	}
	return out
}

// BodyJSONValue returns a body as JSONValue does, but with names in place of the numeric codes that
// describe the incident.
func BodyJSONValue(b hotline.Body) any {
	m, ok := JSONValue(history.CopyWithoutObservations(b)).(map[string]any)
	if !ok {
		return nil
	}
	if a, ok := b.(*hotline.Admission); ok {
		m["excerpts"] = openExcerptsForJSON(a)
	}
	if t := history.TrafficOf(b); len(t.Rows) > 0 || t.Omitted > 0 {
		// JSON shows observations under this key, whichever way the suite encodes them.
		m["observations"] = JSONValue(t)
	}
	replaceCodesWithWords(m, b)
	if facts := history.FactsOf(b); facts != nil {
		m["facts"] = replaceCodesWithWords(JSONValue(facts).(map[string]any), facts)
	}
	return m
}

// replaceCodesWithWords puts the untranslated word of each code into object, the JSON form of a
// body or of facts, and returns object.
func replaceCodesWithWords(object map[string]any, b hotline.Body) map[string]any {
	for _, v := range schema.Values(b) {
		switch typed, _ := v.Value.Interface().([]hotline.Indicator); {
		case len(typed) > 0:
			for i, x := range typed {
				object[v.Name].([]any)[i] = map[string]any{"type": factCodeName("indicator", int(x.Type)),
					"value": x.Value}
			}
		case !v.Coded() || v.Numeric || v.Empty() && !v.Required:
		case v.Many():
			object[v.Name] = v.Words()
		default:
			object[v.Name] = v.Word(int(v.Value.Uint()))
		}
	}
	return object
}
