package hotline

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"example.org/hotline/crypto/seal"
)

// This file serves programs that gave their own types a Written method, or that call one of ours.
// Nodes, desks and auditors encode and decode with codec.go alone.

// Deep does nothing.
//
// Deprecated: remove the call.
func Deep() {}

// Coded is a value with a codec of its own, which Marshal, Encodes and Unmarshal use. Written
// decodes the value from w or encodes it to w, depending on the direction of w. Unmarshal calls it
// on a zero value.
//
// Deprecated: give the type cbor tags instead of a Written method.
type Coded interface{ Written(w *Wire) }

// taggedPackages are the packages of this module that have Written methods. Those methods only
// follow the cbor tags, so Marshal and Unmarshal need not call them.
var taggedPackages = []string{
	"example.org/hotline/hotline",
	"example.org/hotline/hotline/ledger",
	"example.org/hotline/hotline/link",
}

// asCustomCoded returns v if its Written method may differ from its cbor tags.
func asCustomCoded(v any) (Coded, bool) {
	c, ok := v.(Coded)
	if !ok {
		return nil, false
	}
	if _, ok := v.(*Receipt); ok {
		return c, true // It inherits the method of Claims, and so is encoded as its claims.
	}
	t := reflect.TypeOf(v)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return c, !slices.Contains(taggedPackages, t.PkgPath())
}

func marshalCoded(c Coded) []byte {
	w := Wire{writing: true}
	c.Written(&w)
	return w.b
}

func unmarshalCoded(b []byte, c Coded) error {
	w := Wire{b: b}
	c.Written(&w)
	if len(w.b) > 0 {
		w.fail("bytes follow the end")
	}
	if w.fault != "" {
		return Refuse(CodeMalformed, "not the one encoding of its value (SPEC §2): %s", w.fault)
	}
	return nil
}

// Wire is a CBOR cursor that either decodes from a buffer or appends to one, so that a single
// method describes both directions.
//
// Deprecated: see Coded.
type Wire struct {
	b       []byte
	writing bool
	fault   string // first decoding error; "" if there is none
}

// fail records the first error and discards the remaining input, so that every later read fails
// too.
func (w *Wire) fail(fault string) {
	if w.fault == "" {
		w.fault = fault
	}
	w.b = nil
}

// ByTags reads or writes the value that v points to, by its cbor tags. It calls no Written method.
//
// Deprecated: see Coded.
func (w *Wire) ByTags(v any) {
	if w.writing {
		b, err := encoder.Marshal(v)
		if err != nil {
			panic("hotline: cannot encode a value: " + err.Error())
		}
		w.b = append(w.b, b...)
		return
	}
	rest, err := decoder.UnmarshalFirst(w.b, v)
	if err != nil {
		w.fail(explainDecodeError(err, w.b, v))
		return
	}
	item := w.b[:len(w.b)-len(rest)]
	again, err := encoder.Marshal(v)
	if err != nil || !bytes.Equal(again, item) {
		w.fail(describeDifference(item, again))
		return
	}
	w.b = rest
}

// Fields reads or writes the key-value pairs of a CBOR map. Fields must be visited in the order of
// their encoded keys.
//
// Deprecated: see Coded.
type Fields struct {
	w     *Wire
	pairs uint64 // map pairs written so far, or still to be read
	start int    // offset of the map being written
	key   int64  // of the field being read, for errors; 0 before the first
}

// majorMap is the CBOR major type of a map (RFC 8949 §3.1).
const majorMap = 5

// Fields starts reading or writing a CBOR map. The caller must call End on the result.
//
// Deprecated: see Coded.
func (w *Wire) Fields() Fields {
	if w.writing {
		return Fields{w: w, start: len(w.b)}
	}
	// The library cannot decode just the header of a map, so try the header for each possible
	// number of pairs. Each pair takes at least two bytes.
	var space [9]byte
	for pairs := range uint64(len(w.b)/2 + 1) {
		if w.skip(seal.AppendHead(space[:0], majorMap, pairs)) {
			return Fields{w: w, pairs: pairs}
		}
	}
	w.fail("a map was expected")
	return Fields{w: w}
}

// skip reports whether the input begins with prefix, and if so reads it.
func (w *Wire) skip(prefix []byte) (found bool) {
	w.b, found = bytes.CutPrefix(w.b, prefix)
	return found
}

// End writes the map's head before its fields. When reading, it fails if a field is left, and adds
// to an error the key of the field in which it arose.
func (f *Fields) End() {
	w := f.w
	if w.writing {
		w.b = slices.Insert(w.b, f.start, seal.AppendHead(nil, majorMap, f.pairs)...)
		return
	}
	if f.pairs > 0 && w.fault == "" {
		f.key = 0
		_, _ = decoder.UnmarshalFirst(w.b, &f.key) // a key that is no integer goes unnamed
		w.fail("it is unknown or out of order")
	}
	if w.fault != "" && f.key != 0 {
		w.fault = fmt.Sprintf("field %d: %s", f.key, w.fault)
	}
}

// optionalKey writes the key of a field if the field is present, or reads the key if it comes next.
// It reports whether the field is present.
func (f *Fields) optionalKey(key int64, present bool) bool {
	if f.w.writing {
		if present {
			f.w.ByTags(&key)
			f.pairs++
		}
		return present
	}
	if f.pairs == 0 || !f.w.skip(MustMarshal(key)) {
		return false
	}
	f.key = key
	f.pairs--
	return true
}

// requiredKey writes or reads the key of a field that is always present.
func (f *Fields) requiredKey(key int64) {
	if !f.optionalKey(key, true) && f.w.fault == "" {
		f.key = key
		f.w.fail("it is absent or out of order")
	}
}

// optionalField reads or writes a field by calling value. The field is absent unless filled reports
// true.
func (f *Fields) optionalField(key int64, filled func() bool, value func()) {
	if !f.optionalKey(key, filled()) {
		return
	}
	value()
	if !filled() {
		f.w.fail("it is present and empty")
	}
}

// readWriteAs reads or writes *v by way of plain, its value in a predeclared type. The library
// would otherwise call a method of the caller's type, such as MarshalBinary.
func readWriteAs[T, P any](w *Wire, v *T, plain P, convert func(P) T) {
	w.ByTags(&plain)
	if !w.writing { // Encoding must not change *v, because other goroutines may be reading it.
		*v = convert(plain)
	}
}

func readWriteUint[T ~uint8 | ~uint64](w *Wire, v *T) {
	readWriteAs(w, v, uint64(*v), func(n uint64) T {
		if uint64(T(n)) != n {
			w.fail("a number is too large")
		}
		return T(n)
	})
}

func readWriteInt[T ~int64](w *Wire, v *T) {
	readWriteAs(w, v, int64(*v), func(n int64) T { return T(n) })
}

func convertTexts[To, From ~string](texts []From) []To {
	converted := make([]To, len(texts))
	for i, text := range texts {
		converted[i] = To(text)
	}
	return converted
}

// Bytes reads or writes a byte string.
func (f *Fields) Bytes(key int64, v *[]byte) {
	f.requiredKey(key)
	f.w.ByTags(v)
}

// MayBytes reads or writes a byte string that is absent if it is empty.
func (f *Fields) MayBytes(key int64, v *[]byte) {
	f.optionalField(key, func() bool { return len(*v) > 0 }, func() { f.w.ByTags(v) })
}

// MayTrue reads or writes a boolean that is absent if it is false.
func (f *Fields) MayTrue(key int64, v *bool) {
	f.optionalField(key, func() bool { return *v }, func() { f.w.ByTags(v) })
}

// Number reads or writes a number.
//
// Deprecated: see Coded.
func Number[T ~uint8 | ~uint64](f *Fields, key int64, v *T) {
	f.requiredKey(key)
	readWriteUint(f.w, v)
}

// MayNumber reads or writes a number that is absent if it is 0.
//
// Deprecated: see Coded.
func MayNumber[T ~uint8 | ~uint64](f *Fields, key int64, v *T) {
	f.optionalField(key, func() bool { return *v != 0 }, func() { readWriteUint(f.w, v) })
}

// Integer reads or writes an integer.
//
// Deprecated: see Coded.
func Integer[T ~int64](f *Fields, key int64, v *T) {
	f.requiredKey(key)
	readWriteInt(f.w, v)
}

// MayInteger reads or writes an integer that is absent if it is 0.
//
// Deprecated: see Coded.
func MayInteger[T ~int64](f *Fields, key int64, v *T) {
	f.optionalField(key, func() bool { return *v != 0 }, func() { readWriteInt(f.w, v) })
}

// MayText reads or writes a text that is absent if it is empty.
//
// Deprecated: see Coded.
func MayText[T ~string](f *Fields, key int64, v *T) {
	f.optionalField(key, func() bool { return *v != "" }, func() {
		readWriteAs(f.w, v, string(*v), func(text string) T { return T(text) })
	})
}

// MayHash reads or writes 32 bytes that are absent if all of them are 0.
//
// Deprecated: see Coded.
func MayHash[T ~[32]byte](f *Fields, key int64, v *T) {
	f.optionalField(key, func() bool { return *v != T{} }, func() {
		readWriteAs(f.w, v, [32]byte(*v), func(hash [32]byte) T { return T(hash) })
	})
}

// MayTexts reads or writes a list of texts that is absent if it is empty.
//
// Deprecated: see Coded.
func MayTexts[T ~string](f *Fields, key int64, v *[]T) {
	f.optionalField(key, func() bool { return len(*v) > 0 }, func() {
		readWriteAs(f.w, v, convertTexts[string](*v), convertTexts[T, string])
	})
}

// MayPart reads or writes a Coded value that is absent if it is nil.
//
// Deprecated: see Coded.
func MayPart[T any, P interface {
	*T
	Coded
}](f *Fields, key int64, v **T) {
	if !f.optionalKey(key, *v != nil) {
		return
	}
	if !f.w.writing {
		*v = new(T)
	}
	P(*v).Written(f.w)
}

// MayAny reads or writes a value of any type. The value is absent if it is nil.
//
// Deprecated: see Coded.
func MayAny[T any](f *Fields, key int64, v **T) {
	if !f.optionalKey(key, *v != nil) {
		return
	}
	if f.w.writing {
		f.w.b = append(f.w.b, MustMarshal(*v)...)
		return
	}
	*v = new(T)
	f.w.ByTags(*v)
}

// MayAnyList reads or writes a list of any type. The list is absent if it is empty.
//
// Deprecated: see Coded.
func MayAnyList[T any](f *Fields, key int64, v *[]T) {
	f.optionalField(key, func() bool { return len(*v) > 0 }, func() { f.w.ByTags(v) })
}

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (c *CaseID) Written(w *Wire) { w.ByTags(c) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (c *Claims) Written(w *Wire) { w.ByTags(c) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (d *Delivery) Written(w *Wire) { w.ByTags(d) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (d *Due) Written(w *Wire) { w.ByTags(d) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (e *Entry) Written(w *Wire) { w.ByTags(e) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (h *Header) Written(w *Wire) { w.ByTags(h) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (id *ID) Written(w *Wire) { w.ByTags(id) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (o *Of) Written(w *Wire) { w.ByTags(o) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (o *Outcome) Written(w *Wire) { w.ByTags(o) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (p *PeerHead) Written(w *Wire) { w.ByTags(p) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (r *Receipted) Written(w *Wire) { w.ByTags(r) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (r *Received) Written(w *Wire) { w.ByTags(r) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (s *Scope) Written(w *Wire) { w.ByTags(s) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (s *SenderEntry) Written(w *Wire) { w.ByTags(s) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (s *Sent) Written(w *Wire) { w.ByTags(s) }

// Written implements Coded.
//
// Deprecated: use Marshal and Unmarshal.
func (s *Sequence) Written(w *Wire) { w.ByTags(s) }
