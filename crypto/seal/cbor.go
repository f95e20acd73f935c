package seal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unicode/utf8"
)

// This file decodes the CBOR of this package: the deterministic encoding of RFC 8949 section 4.2.1
// with 64-bit signed integers, byte and text strings, arrays, maps, false, true and null. There are
// no tags (except the COSE tag that opens a message), no floating point numbers, no undefined and
// no other simple values. It allocates nothing, because every statement passes through it.

// Limits of a CBOR map whose contents this package does not interpret.
const (
	MaxNesting  = 8    // maximum CBOR nesting depth, counting the outermost map
	MaxElements = 1024 // maximum elements in one CBOR array
	MaxPairs    = 64   // maximum key-value pairs in one CBOR map
)

// ErrMalformed means that the input is not the canonical encoding of the expected value.
var ErrMalformed = errors.New("malformed or not in deterministic encoding")

// CBOR major types (RFC 8949 section 3.1).
const (
	majorUint   = 0
	majorNint   = 1
	majorBytes  = 2
	majorText   = 3
	majorArray  = 4
	majorMap    = 5
	majorTag    = 6
	majorSimple = 7
)

const (
	simpleFalse = 20
	simpleNull  = 22
)

func malformedError(what string) error { return fmt.Errorf("%w: %s", ErrMalformed, what) }

// cborReader decodes CBOR items from the front of b. Each method refuses an item that is not in its
// shortest form. The reader keeps its first error and then has no input left, so a parser may read
// on and take the error from finish. Values read after an error are meaningless.
type cborReader struct {
	b   []byte
	err error
}

// keepFirstError records err, unless it is nil or there is an earlier error.
func (r *cborReader) keepFirstError(err error) {
	if err != nil && r.err == nil {
		r.b, r.err = nil, err
	}
}

// fail records that the input is malformed, unless there is an earlier error.
func (r *cborReader) fail(what string) {
	if r.err == nil {
		r.keepFirstError(malformedError(what))
	}
}

// readHead reads the head of an item: its major type and argument.
func (r *cborReader) readHead() (major byte, arg uint64) {
	if len(r.b) == 0 {
		r.fail("it ends too early")
		return 0, 0
	}
	major, info := r.b[0]>>5, r.b[0]&31
	r.b = r.b[1:]
	if info < 24 {
		return major, uint64(info)
	}
	if info > 27 {
		r.fail("indefinite length or reserved head")
		return 0, 0
	}
	size := uint64(1) << (info - 24)
	for _, c := range r.readBytes(size) {
		arg = arg<<8 | uint64(c)
	}
	shortest := arg >= 24
	if size > 1 {
		shortest = arg>>(4*size) != 0
	}
	if !shortest {
		r.fail("a head is not in its shortest form")
		return 0, 0
	}
	return major, arg
}

// expectHead reads a head that must have this type and argument.
func (r *cborReader) expectHead(major byte, arg uint64, what string) {
	if r.readArgument(major, what) != arg {
		r.fail("want " + what)
	}
}

// readArgument reads a head that must have this type, and returns its argument.
func (r *cborReader) readArgument(major byte, what string) uint64 {
	m, arg := r.readHead()
	if m != major {
		r.fail("want " + what)
	}
	return arg
}

// readString reads a byte or text string, and returns a part of the input.
func (r *cborReader) readString(major byte, what string) []byte {
	return r.readBytes(r.readArgument(major, what))
}

func (r *cborReader) readBytes(n uint64) []byte {
	if n > uint64(len(r.b)) {
		r.fail("it ends too early")
		return nil
	}
	s := r.b[:n:n]
	r.b = r.b[n:]
	return s
}

// readArrayLen reads the head of an array of at least low and at most high elements.
func (r *cborReader) readArrayLen(low, high uint64, what string) int {
	n := r.readArgument(majorArray, what)
	if r.err != nil || n < low || n > high {
		r.fail("want " + what)
		return 0
	}
	return int(n)
}

// finish refuses further input, and returns the reader's first error.
func (r *cborReader) finish() error {
	if len(r.b) != 0 {
		r.fail("bytes follow the end")
	}
	return r.err
}

// checkCanonicalMap checks that b is one non-empty CBOR map in deterministic encoding, within
// MaxNesting, MaxElements and MaxPairs. An empty map is refused because COSE allows two encodings
// for it (RFC 9052 section 3).
func checkCanonicalMap(b []byte, what string) error {
	r := cborReader{b: b}
	if len(b) == 0 || b[0]>>5 != majorMap || b[0] == majorMap<<5 {
		return malformedError(what + " is not a map with content")
	}
	r.validateAndSkipItem(MaxNesting)
	if r.err != nil {
		return fmt.Errorf("%s: %w", what, r.err)
	}
	return r.finish()
}

// validateAndSkipItem checks the encoding of one CBOR item and discards it. depth is the number of
// nesting levels still allowed.
func (r *cborReader) validateAndSkipItem(depth int) {
	switch major, arg := r.readHead(); major {
	case majorUint, majorNint:
		if arg > math.MaxInt64 {
			r.fail("integer does not fit 64 bits with sign")
		}
	case majorBytes:
		r.readBytes(arg)
	case majorText:
		if !utf8.Valid(r.readBytes(arg)) {
			r.fail("text is not UTF-8")
		}
	case majorArray:
		r.skipArray(arg, depth)
	case majorMap:
		r.skipMap(arg, depth)
	default:
		if major != majorSimple || arg < simpleFalse || arg > simpleNull {
			r.fail("tag, floating point number or unassigned value")
		}
	}
}

func (r *cborReader) skipArray(n uint64, depth int) {
	if depth == 0 || n > MaxElements {
		r.fail("too deep or too many elements")
		return
	}
	for range n {
		r.validateAndSkipItem(depth - 1)
	}
}

// skipMap demands keys in ascending bytewise order (RFC 8949 section 4.2.1), so no key is repeated.
// Keys are integers or text.
func (r *cborReader) skipMap(n uint64, depth int) {
	if depth == 0 || n > MaxPairs {
		r.fail("too deep or too many pairs")
		return
	}
	var last []byte
	for range n {
		start := r.b
		if len(start) > 0 && start[0]>>5 != majorUint && start[0]>>5 != majorNint && start[0]>>5 != majorText {
			r.fail("map key is neither integer nor text")
		}
		r.validateAndSkipItem(depth - 1)
		key := start[:len(start)-len(r.b)]
		if last != nil && bytes.Compare(last, key) >= 0 {
			r.fail("map keys are not in order or stand twice")
		}
		last = key
		r.validateAndSkipItem(depth - 1)
	}
}

// AppendHead appends the shortest head of an item: its major type and its argument (RFC 8949
// section 4.2.1).
func AppendHead(b []byte, major byte, arg uint64) []byte {
	m := major << 5
	switch {
	case arg < 24:
		return append(b, m|byte(arg))
	case arg <= math.MaxUint8:
		return append(b, m|24, byte(arg))
	case arg <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(b, m|25), uint16(arg))
	case arg <= math.MaxUint32:
		return binary.BigEndian.AppendUint32(append(b, m|26), uint32(arg))
	}
	return binary.BigEndian.AppendUint64(append(b, m|27), arg)
}

func appendBytes(b, s []byte) []byte {
	return append(AppendHead(b, majorBytes, uint64(len(s))), s...)
}

func appendText(b []byte, s string) []byte {
	return append(AppendHead(b, majorText, uint64(len(s))), s...)
}

func appendInt(b []byte, n int64) []byte {
	if n < 0 {
		return AppendHead(b, majorNint, uint64(-1-n))
	}
	return AppendHead(b, majorUint, uint64(n))
}

// headRoom is the most bytes that the head of a CBOR item takes.
const headRoom = 9
