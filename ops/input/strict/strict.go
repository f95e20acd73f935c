// Package strict reads what people write by hand: TOML files, and single values such as those of
// command line options. Untidy but unambiguous input reads like clean input. Anything else is
// refused with its line and the expected form.
//
// Start with [Read], which decodes a file into a struct. It first passes the text through [Text],
// toml_scan.go and toml_walk.go. The returned [File] knows the line of each key, so callers can add
// their own errors with [File.Fault].
//
// [Duration], [Time], [ID], [Party], [Networks] and [KeyPair] read single values.
// [FormatDuration] and [Shell] write values that a person may copy.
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

// value is what the file says of a key. For a table only the line is set.
type value struct {
	line  int
	key   string // the last part of the key, as it is written
	zoned bool   // set for a time with an offset from UTC
}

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
		text, err = scanPunctuation(text)
	}
	if err != nil {
		return nil, err
	}

	f, text, err := walk(text, reflect.TypeOf(into), unknownKeyHint)
	if err != nil {
		return nil, err
	}

	if err := toml.NewDecoder(bytes.NewReader(text)).DisallowUnknownFields().Decode(into); err != nil {
		line := 1
		if at, ok := errors.AsType[*toml.DecodeError](err); ok {
			line, _ = at.Position()
			err = at
		}
		return nil, Faults{{line, strings.TrimPrefix(err.Error(), "toml: ")}}
	}
	return f, nil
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
	return f.values[strings.ToLower(timeKeyPath)].zoned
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
