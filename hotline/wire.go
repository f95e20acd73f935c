package hotline

import (
	"bytes"
	"fmt"
	"math"
	"sync"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/seal"
)

//go:generate go run ./cborgen Entry Scope CaseID SenderEntry Sequence Sent Received Receipted Due Claims Of protected Header PeerHead Outcome Delivery

// Nodes and auditors spend most of their time decoding and encoding a few types. These types have a
// Written method, which is faster than the reflection-based codec in codec.go (83 instead of 96
// microseconds per entry). Command cborgen generates the methods from the cbor tags. They accept
// and produce the same bytes as that codec, which fuzz tests check for each type. Encoding stays
// canonical because a Wire refuses a CBOR head that is not in its shortest form, a key out of
// order, and an optional field that is present but empty.

// Coded is a value with a generated codec. Written decodes the value from w or encodes it to w,
// depending on the direction of w. Unmarshal calls it on a zero value, whose byte strings then
// alias the input.
type Coded interface{ Written(w *Wire) }

// CBOR major types (RFC 8949 §3.1), and the simple values in use.
const (
	majorUint   = 0
	majorNint   = 1
	majorBytes  = 2
	majorText   = 3
	majorArray  = 4
	majorMap    = 5
	majorSimple = 7

	simpleFalse = 20
	simpleTrue  = 21
	cborNull    = 0xf6
)

// Wire is a CBOR cursor that either decodes from a buffer or appends to one, so that a single
// method describes both directions.
type Wire struct {
	b       []byte
	writing bool
	fault   string // first decoding error; "" if there is none
}

// recordDecodeFailure records the first error and discards the remaining input, so that every later
// read fails too.
func (w *Wire) recordDecodeFailure(fault string) {
	if w.fault == "" {
		w.fault = fault
	}
	w.b = nil
}

// decodeWholeCBOR decodes b with decodeValue, a Written method, and refuses trailing bytes.
func decodeWholeCBOR(b []byte, decodeValue func(*Wire)) error {
	w := Wire{b: b}
	decodeValue(&w)
	if w.fault == "" && len(w.b) > 0 {
		w.fault = "bytes follow the end"
	}
	if w.fault != "" {
		return Refuse(CodeMalformed, "not the one encoding of its value (SPEC §2): %s", w.fault)
	}
	return nil
}

// buffers pools the scratch space for encoding values that are then copied, hashed or compared.
var buffers = sync.Pool{New: func() any { return &Wire{writing: true} }}

// encodeToPooledBuffer runs encode on a pooled buffer and passes the bytes to consume, which must
// not retain them.
func encodeToPooledBuffer(encode func(*Wire), consume func([]byte)) {
	w := buffers.Get().(*Wire)
	w.b = w.b[:0]
	encode(w)
	consume(w.b)
	buffers.Put(w)
}

// readWriteCBORHead writes a CBOR head (major type and argument), or reads one of this major type
// and returns its argument.
func (w *Wire) readWriteCBORHead(major byte, n uint64) uint64 {
	if w.writing {
		w.b = seal.AppendHead(w.b, major, n)
		return n
	}
	if len(w.b) == 0 {
		w.recordDecodeFailure("it ends too early")
		return 0
	}
	if w.b[0]>>5 != major {
		w.recordDecodeFailure("an item of another type was expected")
		return 0
	}
	info := w.b[0] & 31
	if info < 24 {
		w.b = w.b[1:]
		return uint64(info)
	}
	return w.readMultiByteArgument(info)
}

func (w *Wire) readMultiByteArgument(info byte) (n uint64) {
	size := 1 << (info - 24)
	if info > 27 || len(w.b) < 1+size {
		w.recordDecodeFailure("it ends too early, or is of indefinite length")
		return 0
	}
	for _, c := range w.b[1 : 1+size] {
		n = n<<8 | uint64(c)
	}
	if size == 1 && n < 24 || size > 1 && n>>(4*size) == 0 {
		w.recordDecodeFailure("a head is not in its shortest form")
		return 0
	}
	w.b = w.b[1+size:]
	return n
}

// readWriteExactCBORHead writes a CBOR head, or reads one and fails unless its argument is n.
func (w *Wire) readWriteExactCBORHead(major byte, n uint64) {
	if w.readWriteCBORHead(major, n) != n {
		w.recordDecodeFailure("another length or number was expected")
	}
}

func readWriteUint[T ~uint8 | ~uint64](v *T, w *Wire) {
	n := w.readWriteCBORHead(majorUint, uint64(*v))
	if w.writing { // Encoding must not change *v, because other goroutines may be reading it.
		return
	}
	if *v = T(n); uint64(*v) != n {
		w.recordDecodeFailure("a number is too large")
	}
}

func readWriteInt[T ~int64](v *T, w *Wire) {
	if w.writing {
		if *v < 0 {
			w.readWriteCBORHead(majorNint, uint64(-1-*v))
		} else {
			w.readWriteCBORHead(majorUint, uint64(*v))
		}
		return
	}
	major := byte(majorUint)
	if len(w.b) > 0 && w.b[0]>>5 == majorNint {
		major = majorNint
	}
	n := w.readWriteCBORHead(major, 0)
	if n > math.MaxInt64 {
		w.recordDecodeFailure("an integer does not fit 64 bits with sign")
	}
	if *v = T(n); major == majorNint {
		*v = -1 - *v
	}
}

func readWriteBool(v *bool, w *Wire) {
	n := uint64(simpleFalse)
	if *v {
		n = simpleTrue
	}
	n = w.readWriteCBORHead(majorSimple, n)
	if w.writing {
		return
	}
	if n != simpleFalse && n != simpleTrue {
		w.recordDecodeFailure("true or false was expected")
	}
	*v = n == simpleTrue
}

// consumeInputBytes returns the next n bytes of the input.
func (w *Wire) consumeInputBytes(n uint64) []byte {
	if n > uint64(len(w.b)) {
		w.recordDecodeFailure("it ends too early")
		return nil
	}
	s := w.b[:n:n]
	w.b = w.b[n:]
	return s
}

// readWriteBytes reads or writes a byte string. After reading, *v aliases the input.
func readWriteBytes(v *[]byte, w *Wire) {
	n := w.readWriteCBORHead(majorBytes, uint64(len(*v)))
	if w.writing {
		w.b = append(w.b, *v...)
		return
	}
	*v = w.consumeInputBytes(n)
}

func readWriteText[T ~string](v *T, w *Wire) {
	n := w.readWriteCBORHead(majorText, uint64(len(*v)))
	if w.writing {
		w.b = append(w.b, *v...)
		return
	}
	s := w.consumeInputBytes(n)
	if !utf8.Valid(s) {
		w.recordDecodeFailure("text is not UTF-8")
	}
	*v = T(s)
}

// readWriteFixedBytes reads or writes a byte string of exactly len(v) bytes.
func (w *Wire) readWriteFixedBytes(v []byte) {
	w.readWriteExactCBORHead(majorBytes, uint64(len(v)))
	if w.writing {
		w.b = append(w.b, v...)
		return
	}
	copy(v, w.consumeInputBytes(uint64(len(v))))
}

func readWriteHash[T ~[32]byte](v *T, w *Wire) { w.readWriteFixedBytes((*v)[:]) }
func readWriteSalt(v *[16]byte, w *Wire)       { w.readWriteFixedBytes(v[:]) }

// Written implements Coded.
func (id *ID) Written(w *Wire) { w.readWriteFixedBytes(id[:]) }

// readWriteRawTail reads or writes the last item of a value as raw CBOR. Reading takes all
// remaining bytes unchecked, so whoever decodes them must refuse trailing data.
func readWriteRawTail(v *cbor.RawMessage, w *Wire) {
	if w.writing {
		w.b = append(w.b, *v...)
		return
	}
	*v, w.b = w.b, nil
}

// readWriteNullable reads or writes an item of an array that may be null.
func readWriteNullable[T any](v **T, w *Wire, item func(*T, *Wire)) {
	switch {
	case w.writing && *v == nil:
		w.b = append(w.b, cborNull)
	case !w.writing && len(w.b) > 0 && w.b[0] == cborNull:
		w.b = w.b[1:]
	default:
		if !w.writing {
			*v = new(T)
		}
		item(*v, w)
	}
}

func readWriteList[T any](v *[]T, w *Wire, item func(*T, *Wire)) {
	n := w.readWriteCBORHead(majorArray, uint64(len(*v)))
	if !w.writing {
		if n > MaxArrayItems || n > uint64(len(w.b)) {
			w.recordDecodeFailure("a list is too long")
			return
		}
		*v = make([]T, n)
	}
	for i := range *v {
		item(&(*v)[i], w)
	}
}

// Fields reads or writes the key-value pairs of a CBOR map. Fields must be visited in the order of
// their encoded keys.
type Fields struct {
	w     *Wire
	pairs uint64 // map pairs written so far, or still to be read
	start int    // offset of the CBOR head of the map being written
	key   int64  // of the field being read, for errors; 0 before the first
}

// Fields starts reading or writing a CBOR map. The caller must call End on the result.
func (w *Wire) Fields() Fields {
	if w.writing {
		w.b = append(w.b, majorMap<<5) // Fields.End fills in the map's length later.
		return Fields{w: w, start: len(w.b) - 1}
	}
	return Fields{w: w, pairs: w.readWriteCBORHead(majorMap, 0)}
}

// End writes the number of fields into the map's head. When reading, it fails if a field is left,
// and adds to an error the key of the field in which it arose.
func (f *Fields) End() {
	switch {
	case !f.w.writing:
		if f.pairs > 0 && f.w.fault == "" {
			var key int64
			_, _ = decoder.UnmarshalFirst(f.w.b, &key) // a key that is no integer goes unnamed
			f.key = key
			f.w.recordDecodeFailure("it is unknown or out of order")
		}
		if f.w.fault != "" && f.key != 0 {
			f.w.fault = fmt.Sprintf("field %d: %s", f.key, f.w.fault)
		}
	case f.pairs < 24:
		f.w.b[f.start] |= byte(f.pairs)
	default:
		body := bytes.Clone(f.w.b[f.start+1:])
		f.w.b = append(seal.AppendHead(f.w.b[:f.start], majorMap, f.pairs), body...)
	}
}

// readWriteOptionalKey writes the key of an optional field if the field is present, or reads the
// key if it comes next. It reports whether the field is present.
func (f *Fields) readWriteOptionalKey(key int64, present bool) bool {
	var space [9]byte
	name := seal.AppendHead(space[:0], majorUint, uint64(key))
	if key < 0 {
		name = seal.AppendHead(space[:0], majorNint, uint64(-1-key))
	}
	if f.w.writing {
		if present {
			f.w.b = append(f.w.b, name...)
			f.pairs++
		}
		return present
	}
	if f.pairs == 0 || !bytes.HasPrefix(f.w.b, name) {
		return false
	}
	f.w.b, f.key = f.w.b[len(name):], key
	f.pairs--
	return true
}

// readWriteRequiredKey writes or reads the key of a field that is always present.
func (f *Fields) readWriteRequiredKey(key int64) *Wire {
	if !f.readWriteOptionalKey(key, true) && f.w.fault == "" {
		f.key = key
		f.w.recordDecodeFailure("it is absent or out of order")
	}
	return f.w
}

// failUnlessNonEmpty fails the read of an optional field that is present but empty.
func (f *Fields) failUnlessNonEmpty(ok bool) {
	if !ok {
		f.w.recordDecodeFailure("it is present and empty")
	}
}

// Bytes reads or writes a byte string.
func (f *Fields) Bytes(key int64, v *[]byte) { readWriteBytes(v, f.readWriteRequiredKey(key)) }

// MayBytes reads or writes a byte string that is absent if it is empty.
func (f *Fields) MayBytes(key int64, v *[]byte) {
	if f.readWriteOptionalKey(key, len(*v) > 0) {
		readWriteBytes(v, f.w)
		f.failUnlessNonEmpty(len(*v) > 0)
	}
}

// MayTrue reads or writes a boolean that is absent if it is false.
func (f *Fields) MayTrue(key int64, v *bool) {
	if f.readWriteOptionalKey(key, *v) {
		readWriteBool(v, f.w)
		f.failUnlessNonEmpty(*v)
	}
}

// Number reads or writes a number.
func Number[T ~uint8 | ~uint64](f *Fields, key int64, v *T) {
	readWriteUint(v, f.readWriteRequiredKey(key))
}

// MayNumber reads or writes a number that is absent if it is 0.
func MayNumber[T ~uint8 | ~uint64](f *Fields, key int64, v *T) {
	if f.readWriteOptionalKey(key, *v != 0) {
		readWriteUint(v, f.w)
		f.failUnlessNonEmpty(*v != 0)
	}
}

// Integer reads or writes an integer.
func Integer[T ~int64](f *Fields, key int64, v *T) { readWriteInt(v, f.readWriteRequiredKey(key)) }

// MayInteger encodes or decodes an optional integer field of a CBOR map, according to the direction
// of f. The encoding omits the field if it is 0.
func MayInteger[T ~int64](f *Fields, key int64, v *T) {
	if f.readWriteOptionalKey(key, *v != 0) {
		readWriteInt(v, f.w)
		f.failUnlessNonEmpty(*v != 0)
	}
}

// MayText reads or writes a text that is absent if it is empty.
func MayText[T ~string](f *Fields, key int64, v *T) {
	if f.readWriteOptionalKey(key, *v != "") {
		readWriteText(v, f.w)
		f.failUnlessNonEmpty(*v != "")
	}
}

// MayHash encodes or decodes an optional 32-byte field of a CBOR map. The encoding omits the field
// if all bytes are 0.
func MayHash[T ~[32]byte](f *Fields, key int64, v *T) {
	if f.readWriteOptionalKey(key, *v != T{}) {
		readWriteHash(v, f.w)
		f.failUnlessNonEmpty(*v != T{})
	}
}

func readWriteOptionalList[T any](f *Fields, key int64, v *[]T, item func(*T, *Wire)) {
	if f.readWriteOptionalKey(key, len(*v) > 0) {
		readWriteList(v, f.w, item)
		f.failUnlessNonEmpty(len(*v) > 0)
	}
}

// MayTexts reads or writes a list of texts that is absent if it is empty.
func MayTexts[T ~string](f *Fields, key int64, v *[]T) {
	readWriteOptionalList(f, key, v, readWriteText)
}

// MayPart reads or writes a Coded value that is absent if it is nil.
func MayPart[T any, P interface {
	*T
	Coded
}](f *Fields, key int64, optionalField **T) {
	if f.readWriteOptionalKey(key, *optionalField != nil) {
		if !f.w.writing {
			*optionalField = new(T)
		}
		P(*optionalField).Written(f.w)
	}
}

// MayAny reads or writes a value of any type using reflection. The value is absent if it is nil.
func MayAny[T any](f *Fields, key int64, v **T) {
	if f.readWriteOptionalKey(key, *v != nil) {
		if !f.w.writing {
			*v = new(T)
		}
		readWriteByReflection(*v, f.w)
	}
}

// MayAnyList reads or writes a list of any type using reflection. The list is absent if it is
// empty.
func MayAnyList[T any](f *Fields, key int64, optionalList *[]T) {
	if f.readWriteOptionalKey(key, len(*optionalList) > 0) {
		readWriteByReflection(optionalList, f.w)
		f.failUnlessNonEmpty(len(*optionalList) > 0)
	}
}

// readWriteByReflection reads or writes one item with the reflection-based codec.
func readWriteByReflection(v any, w *Wire) {
	if w.writing {
		w.b = append(w.b, MustMarshal(v)...)
		return
	}
	rest, err := decoder.UnmarshalFirst(w.b, v)
	if err != nil {
		w.recordDecodeFailure(explainDecodeError(err, w.b, v))
		return
	}
	item := w.b[:len(w.b)-len(rest)]
	if again, err := encoder.Marshal(v); err != nil || !bytes.Equal(again, item) {
		w.recordDecodeFailure(describeDifference(item, again))
		return
	}
	w.b = rest
}
