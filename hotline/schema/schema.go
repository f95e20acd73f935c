// Package schema describes the fields of statement bodies, in one table.
//
// A row of [Table] describes all fields with one JSON name, in whichever kind of body they occur.
// Validation, command-line flags, forms and exports all visit the fields of a body with [Values].
// So none of them needs its own list of fields, and a new field needs only a new row.
package schema

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Field is a row of [Table].
type Field struct {
	Name string // the name in the json tag
	Flag string // the name of the flag and of the form's question; default: Name
	// Help is the flag's help, to which the words of a coded field are appended. No form asks for a
	// field without Help and Codes.
	Help string

	// Codes holds the words of a coded field, by number from 1. The Go type of such a field is
	// uint8, or []uint16 for a sorted list.
	Codes []string
	Group string // the codebook's table for Codes; default: Flag
	// Neutral is the code that asserts the least. It fills a required field that has no answer.
	Neutral string
	// Decisive is set if a NOTIFIABLE assessment needs an answer, which no neutral code replaces.
	Decisive bool

	Suite   uint64 // the first suite that has the field; 0 if that is the suite of its kind
	Feature string // what a refusal under an earlier suite calls the field

	When    When   // for a time, on which side of now it lies
	IsEnd   bool   // a date alone includes that day
	Phrases bool   // the values of a list may contain commas
	Heading string // in STIX and MISP, the field is a paragraph with this heading
}

// When says on which side of the present a time must lie.
type When uint8

// The values of When. The zero value belongs to a field that is no time.
const (
	Past When = iota + 1
	Coming
	AnyTime
)

// Asked reports whether forms ask for the field.
func (f *Field) Asked() bool { return f.Help != "" || f.Codes != nil }

// Word returns the word of a code, or its number if it has none.
func (f *Field) Word(code int) string {
	if code < 1 || code > len(f.Codes) {
		return strconv.Itoa(code)
	}
	return f.Codes[code-1]
}

// ByName returns the row with a JSON name, or an empty row.
func ByName(name string) *Field { return find(func(f *Field) bool { return f.Name == name }) }

// ByFlag returns the first row with a flag's name, or an empty row.
func ByFlag(flag string) *Field { return find(func(f *Field) bool { return f.Flag == flag }) }

func find(matches func(*Field) bool) *Field {
	if i := slices.IndexFunc(Table, matches); i >= 0 {
		return Table[i]
	}
	return new(Field)
}

func withDefaults(table []*Field) []*Field {
	for _, f := range table {
		f.Flag = cmp.Or(f.Flag, f.Name)
		f.Group = cmp.Or(f.Group, f.Flag)
	}
	return table
}

// Value is one field of a body.
type Value struct {
	*Field
	Value    reflect.Value // can be set
	Key      uint64        // the field's key in CBOR
	Required bool          // the encoding always has the field
	// Numeric is set for the few coded fields that JSON shows as numbers and exports leave out.
	Numeric bool

	index int // of the field in its struct
}

// Coded reports whether the value is a code or a list of codes.
func (v *Value) Coded() bool {
	t := v.Value.Type()
	return v.Codes != nil && (t == reflect.TypeFor[uint8]() || t == reflect.TypeFor[[]uint16]())
}

// Many reports whether the value is a list.
func (v *Value) Many() bool { return v.Value.Kind() == reflect.Slice }

// Empty reports whether the value is zero, or a list without elements.
func (v *Value) Empty() bool { return v.Value.IsZero() || v.Many() && v.Value.Len() == 0 }

// Numbers returns the codes of a coded value. It returns nil for any other, and for an empty one.
func (v *Value) Numbers() []uint16 {
	switch {
	case !v.Coded() || v.Empty():
		return nil
	case v.Many():
		return v.Value.Interface().([]uint16)
	}
	return []uint16{uint16(v.Value.Uint())}
}

// Words returns the words of the codes that Numbers returns.
func (v *Value) Words() (words []string) {
	for _, n := range v.Numbers() {
		words = append(words, v.Word(int(n)))
	}
	return words
}

// layouts caches, by struct type, the result of Values without the field Value.
var layouts sync.Map

// Values returns the fields that have a row, in the order of the struct that p points to. It does
// not descend into a body's facts. For a nil pointer it returns nil.
func Values(p any) []Value {
	s := reflect.Indirect(reflect.ValueOf(p))
	if s.Kind() != reflect.Struct {
		return nil
	}
	layout, ok := layouts.Load(s.Type())
	if !ok {
		layout, _ = layouts.LoadOrStore(s.Type(), layoutOf(s.Type()))
	}
	list := slices.Clone(layout.([]Value))
	for i := range list {
		list[i].Value = s.Field(list[i].index)
	}
	return list
}

func layoutOf(t reflect.Type) (list []Value) {
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if row := ByName(name); row.Name != "" && !slices.Contains(namesakes, t.Name()+"."+f.Name) {
			key, options, _ := strings.Cut(f.Tag.Get("cbor"), ",")
			n, _ := strconv.ParseUint(key, 10, 64) // 0 for a struct that is never encoded
			list = append(list, Value{Field: row, Key: n, Required: !strings.Contains(options, "omitempty"),
				Numeric: slices.Contains(numeric, t.Name()+"."+f.Name), index: f.Index[0]})
		}
	}
	return list
}

// Copy sets each field of the struct at to that the struct at from has too, with the same type.
func Copy(to, from any) {
	source := Values(from)
	for _, v := range Values(to) {
		for _, w := range source {
			if v.Field == w.Field && v.Value.Type() == w.Value.Type() {
				v.Value.Set(w.Value)
			}
		}
	}
}

// InTableOrder is like Values, in the order of [Table].
func InTableOrder(p any) []Value {
	list := Values(p)
	slices.SortFunc(list, func(a, b Value) int { return slices.Index(Table, a.Field) - slices.Index(Table, b.Field) })
	return list
}

// Labels returns the codes in the struct at p as exports show them, such as "category:cybercrime".
func Labels(p any) (labels []string) {
	for _, v := range InTableOrder(p) {
		for _, n := range v.Numbers() {
			if !v.Numeric && n >= 1 && int(n) <= len(v.Codes) {
				labels = append(labels, v.Flag+":"+v.Word(int(n)))
			}
		}
	}
	return labels
}
