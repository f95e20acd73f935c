// Package strict parses hand-written TOML files and single values. Each error gives its line and
// the expected form. Untidy but unambiguous input is accepted: other encodings, line endings,
// spaces and letter case.
//
// [Read] decodes a file into a struct. The returned [File] knows the line of each key, so callers
// can add their own errors with [File.Fault]. [Duration], [Time], [ID], [Party] and [Network] parse
// single values, including command line options. [Shell] quotes a value for a command.
package strict

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"

	"example.org/hotline/hotline/lazy"
)

// Fault is one error in a file, with its 1-based line number.
type Fault struct {
	Line int
	Text string
}

// maxFaults limits the faults in one error text.
const maxFaults = 20

// Faults is the error of a refused file: all faults of one pass, in the order of their lines.
type Faults []Fault

func (f Faults) Error() string {
	var all []string
	for i, x := range f {
		if i == maxFaults {
			all = append(all, fmt.Sprintf("and %d more", len(f)-i))
			break
		}
		all = append(all, fmt.Sprintf("line %d: %s", x.Line, x.Text))
	}
	return strings.Join(all, "; ")
}

// File holds the line of each key of a file, and the faults found so far. A path names a key like
// rota[0].shift[1].from, in any letter case.
type File struct {
	values map[string]value // the TOML values, by lower-case key path
	faults Faults
}

// value is the value of a key in the file. For a table only the line is set.
type value struct {
	line int
	key  string
	kind unstable.Kind
	text string         // text of a single value, without quotes
	raw  unstable.Range // byte range in the file, including quotes
}

// wrongType matches the decoder's error for a value of the wrong type.
var wrongType = lazy.Regexp(`^cannot decode TOML ([\w ]+?) into .* of type (\S+)$`)

// strayLetter, strayKey and strayRest match the decoder's errors for an unexpected character.
var (
	strayLetter = lazy.Regexp(`^unexpected character U\+\w+ '(.+)' at start of value$`)
	strayKey    = lazy.Regexp(`^invalid character at start of key: U\+\w+ '(.+)'$`)
	strayRest   = lazy.Regexp(`^expected newline but got U\+\w+ '(.+)'$`)
)

// Read decodes a TOML text into a struct. maxBytes limits its size; its depth, keys and values have
// fixed limits. An unknown key is an error, since it may be a misspelt one. The error is of type
// Faults.
func Read(text []byte, maxBytes int, into any) (*File, error) {
	return ReadWith(text, maxBytes, into, func(string) string { return "remove it or correct its name" })
}

// ReadWith is Read with a function that returns the advice for an unknown key.
func ReadWith(text []byte, maxBytes int, into any, unknownKeyHint func(key string) string) (*File, error) {
	if len(text) > maxBytes {
		return nil, Faults{{1, fmt.Sprintf("the file is larger than %d bytes", maxBytes)}}
	}
	text, err := Text(text)
	if err == nil {
		text, err = normalizeSpaces(text)
	}
	if err != nil {
		return nil, err
	}
	unknown, err := checkKeys(text, reflect.TypeOf(into), unknownKeyHint)
	if err != nil {
		return nil, err
	}
	f := &File{values: map[string]value{}}
	broken := f.recordKeyLines(text)
	if broken == nil {
		text = f.rewriteTimesAndIntegers(text, reflect.TypeOf(into))
		if !f.Sound() {
			return nil, f.Err()
		}
	}
	d := toml.NewDecoder(bytes.NewReader(text))
	if unknown == nil {
		d.DisallowUnknownFields() // in case the decoder knows fewer keys than checkKeys
	}
	if err := tomlErrorToFaults(d.Decode(into), unknownKeyHint); err != nil {
		return nil, err
	}
	if unknown != nil {
		return nil, unknown
	}
	if broken != nil {
		return nil, Faults{{1, broken.Error()}}
	}
	return f, nil
}

// tomlErrorToFaults converts a TOML decoder error to Faults.
func tomlErrorToFaults(err error, unknownKeyHint func(key string) string) error {
	var unknown *toml.StrictMissingError
	var broken *toml.DecodeError
	switch {
	case errors.As(err, &unknown):
		var all Faults
		for i := range unknown.Errors {
			line, _ := unknown.Errors[i].Position()
			key := strings.Join(unknown.Errors[i].Key(), ".")
			all = append(all, Fault{line, unknownKeyText(key, unknownKeyHint)})
		}
		return all
	case errors.As(err, &broken):
		line, _ := broken.Position()
		text := strings.TrimPrefix(broken.Error(), "toml: ")
		if m := wrongType().FindStringSubmatch(text); m != nil {
			wanted := m[2] + " is wanted"
			switch {
			case m[2] == "string":
				wanted += ": write it in quotes"
			case strings.Contains(m[2], "int"):
				wanted = "a whole number is wanted"
			case m[2] == "bool":
				wanted = "true or false is wanted, without quotes"
			case m[2] == "toml.LocalDate":
				wanted = "a date is wanted: write it like 2026-11-30"
			case m[2] == "[]string":
				wanted = `a list is wanted: write it like ["one", "two"]`
			}
			text = fmt.Sprintf("%s is a %s, where %s", strings.Join(broken.Key(), "."), m[1], wanted)
		} else if m := strayLetter().FindStringSubmatch(text); m != nil {
			text = fmt.Sprintf("the value begins with %s: write text in quotes", m[1])
		} else if m := strayKey().FindStringSubmatch(text); m != nil {
			text = fmt.Sprintf("the line begins with %s, and no key does: remove the line, or write # before a remark", m[1])
		} else if m := strayRest().FindStringSubmatch(text); m != nil {
			text = fmt.Sprintf("%s stands behind the value: end the line before it, or write # before a remark", m[1])
		}
		return Faults{{line, text}}
	case err != nil:
		return Faults{{1, err.Error()}}
	}
	return nil
}

// recordKeyLines records the line of every key and table.
func (f *File) recordKeyLines(text []byte) error {
	p := new(unstable.Parser)
	p.Reset(text)
	lines := &lineCounter{text: text}
	last := map[string]int{} // newest index of each array of tables
	table := ""
	for p.NextExpression() {
		e := p.Expression()
		if e.Kind == unstable.KeyValue {
			f.recordValueLines(lines, table, e)
			continue
		}
		line := 0
		table = ""
		for keys := e.Key(); keys.Next(); {
			line = lines.lineAt(int(keys.Node().Raw.Offset))
			table = joinPath(table, string(keys.Node().Data))
			i, ok := last[table]
			if e.Kind == unstable.ArrayTable && keys.IsLast() {
				if ok {
					i++
				}
				last[table], ok = i, true
			}
			if ok {
				table = fmt.Sprintf("%s[%d]", table, i)
			}
		}
		f.values[table] = value{line: line}
	}
	return p.Error()
}

// recordValueLines records the line of a key and of the keys inside its value. The same key twice,
// in any letter case, is a fault.
func (f *File) recordValueLines(lines *lineCounter, table string, e *unstable.Node) {
	path, key, line := table, "", 0
	for keys := e.Key(); keys.Next(); {
		path = joinPath(path, string(keys.Node().Data))
		line = lines.lineAt(int(keys.Node().Raw.Offset))
		if keys.IsLast() {
			// The decoder refuses a repeated key only in the same letter case.
			if before, ok := f.values[path]; ok && before.key != string(keys.Node().Data) {
				f.faults = append(f.faults,
					Fault{line, fmt.Sprintf("%s stands on line %d already: remove one", keys.Node().Data, before.line)})
			}
			key = string(keys.Node().Data)
		} else if _, ok := f.values[path]; !ok {
			f.values[path] = value{line: line}
		}
	}
	v := e.Value()
	f.values[path] = value{line: line, key: key, kind: v.Kind, text: string(v.Data), raw: v.Raw}
	f.indexNestedKeyLines(lines, path, v)
}

func (f *File) indexNestedKeyLines(lines *lineCounter, tomlKey string, v *unstable.Node) {
	inside := v.Children()
	for i := 0; inside.Next(); i++ {
		switch v.Kind {
		case unstable.InlineTable:
			f.recordValueLines(lines, tomlKey, inside.Node())
		case unstable.Array:
			if inside.Node().Child() != nil {
				f.indexNestedKeyLines(lines, fmt.Sprintf("%s[%d]", tomlKey, i), inside.Node())
			}
		}
	}
}

func joinPath(path, key string) string {
	if key = strings.ToLower(key); path == "" {
		return key
	}
	return path + "." + key
}

// Line returns the line of a path, or of the nearest table around the path.
func (f *File) Line(path string) int {
	for path = strings.ToLower(path); path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		if v, ok := f.values[path]; ok {
			return v.line
		}
	}
	return 1
}

// Has reports whether the file has a value or table at a path.
func (f *File) Has(path string) bool {
	_, ok := f.values[strings.ToLower(path)]
	return ok
}

// Zoned reports whether the time at a key path has an offset from UTC.
func (f *File) Zoned(timeKeyPath string) (hasUTCOffset bool) {
	_, zoned, _ := Time(f.values[strings.ToLower(timeKeyPath)].text)
	return zoned
}

// Fault records an error at the line of a TOML key, given as a path such as "officer[0].name".
func (f *File) Fault(path, format string, args ...any) {
	f.faults = append(f.faults, Fault{f.Line(path), fmt.Sprintf(format, args...)})
}

// Err returns the faults found so far, in the order of their lines, or nil.
func (f *File) Err() error {
	if len(f.faults) == 0 {
		return nil
	}
	slices.SortStableFunc(f.faults, func(a, b Fault) int { return cmp.Compare(a.Line, b.Line) })
	return f.faults
}

// Sound reports whether no error has been recorded.
func (f *File) Sound() bool { return len(f.faults) == 0 }
