package hotline

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/fxamacker/cbor/v2"
)

// Signed, logged and sent data is deterministic CBOR (RFC 8949 §4.2.1) with exactly one encoding
// for each value (CORE §2). These options still accept some non-canonical input, so Unmarshal also
// re-encodes and compares.
var (
	encoder = mustMode(cbor.EncOptions{
		Sort:          cbor.SortBytewiseLexical,
		ShortestFloat: cbor.ShortestFloatNone,
		NaNConvert:    cbor.NaNConvertReject,
		InfConvert:    cbor.InfConvertReject,
		BigIntConvert: cbor.BigIntConvertReject,
		IndefLength:   cbor.IndefLengthForbidden,
		TagsMd:        cbor.TagsForbidden,
		// Encoding a nil list as null would give the empty list two encodings.
		NilContainers: cbor.NilContainerAsEmpty,
	}.UserBufferEncMode())
	decoder = mustMode(cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		IntDec:            cbor.IntDecConvertSignedOrFail,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		UTF8:              cbor.UTF8RejectInvalid,
		FieldNameMatching: cbor.FieldNameMatchingCaseSensitive,
		NaN:               cbor.NaNDecodeForbidden,
		Inf:               cbor.InfDecodeForbidden,
		BignumTag:         cbor.BignumTagForbidden,
		MaxNestedLevels:   MaxNesting,
		MaxArrayElements:  MaxArrayItems,
		MaxMapPairs:       MaxMapPairs,
	}.DecMode())
)

func mustMode[M any](mode M, err error) M {
	if err != nil {
		panic("hotline: cbor options: " + err.Error())
	}
	return mode
}

// Marshal returns the canonical encoding of v.
func Marshal(v any) ([]byte, error) { return encoder.Marshal(v) }

// MustMarshal is like Marshal but panics on error. Use it for values that this program built, where
// an error is a bug.
func MustMarshal(v any) []byte {
	b, err := Marshal(v)
	if err != nil {
		panic("hotline: cannot encode a value: " + err.Error())
	}
	return b
}

// scratchBuffers holds the buffers of Encodes. Unmarshal encodes every value again to compare it
// with the input, so allocating a buffer each time would double the garbage of decoding.
var scratchBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Encodes reports whether b is the encoding of v.
func Encodes(v any, b []byte) bool {
	own := scratchBuffers.Get().(*bytes.Buffer)
	defer scratchBuffers.Put(own)
	own.Reset()
	return encoder.MarshalToBuffer(v, own) == nil && bytes.Equal(own.Bytes(), b)
}

// Unmarshal decodes b into v, a pointer to a zero value. It refuses more than max bytes,
// non-canonical encodings and unknown fields. The error has CodeMalformed or CodeTooLarge.
func Unmarshal(b []byte, v any, max int) error {
	if len(b) > max {
		return Refuse(CodeTooLarge, "%d bytes, at most %d are allowed", len(b), max)
	}
	if err := decoder.Unmarshal(b, v); err != nil {
		return Refuse(CodeMalformed, "not strict cbor: %s", explainDecodeError(err, b, v))
	}
	if Encodes(v, b) {
		return nil
	}
	again, err := encoder.Marshal(v)
	if err != nil {
		return Refuse(CodeMalformed, "cannot encode again: %v", err)
	}
	return Refuse(CodeMalformed, "not the one encoding of its value (CORE §2): %s", describeDifference(b, again))
}

// unmarshalPart is like Unmarshal, but the refusal's own text begins with the name of the part. A
// desk takes a text that begins with "not strict cbor" to mean that the node is too old for its
// request, which would be wrong if the request only carries another party's malformed bytes.
func unmarshalPart(name string, b []byte, v any, max int) error {
	err := Unmarshal(b, v, max)
	if r, ok := errors.AsType[*Refusal](err); ok {
		return Refuse(r.Code, "%s: %s", name, r.Text)
	}
	return err
}

// explainDecodeError returns the text of an error from decoding b into v. It names the field by its
// keys. The decoder gives only the position of an unknown field in some map, and only the outermost
// key of a field with the wrong type.
func explainDecodeError(err error, b []byte, v any) string {
	unknown := errors.As(err, new(*cbor.UnknownFieldError))
	if !unknown && !errors.As(err, new(*cbor.UnmarshalTypeError)) {
		return err.Error()
	}
	decoded, encodeErr := encoder.Marshal(v)
	if encodeErr != nil {
		return err.Error()
	}
	if unknown {
		return describeDifference(b, decoded)
	}
	path, _ := findDifference(b, decoded)
	return path + err.Error()
}

// describeDifference names the first field in which an input differs from its canonical encoding.
func describeDifference(input, canonical []byte) string {
	path, fault := findDifference(input, canonical)
	return path + fault
}

// findDifference returns the two parts of describeDifference. The path is empty, or has the form
// "field 2: element 0: ".
func findDifference(input, canonical []byte) (path, fault string) {
	switch {
	case input == nil:
		return "", "it is absent"
	case canonical == nil:
		return "", "it is unknown, or present and empty"
	}
	got, noun := splitMembers(input)
	want, _ := splitMembers(canonical)
	all := slices.AppendSeq(slices.Collect(maps.Keys(got)), maps.Keys(want))
	slices.Sort(all)
	for _, key := range all {
		if !bytes.Equal(got[key], want[key]) {
			path, fault = findDifference(got[key], want[key])
			return fmt.Sprintf("%s %d: %s", noun, key, path), fault
		}
	}
	return "", "its length, order or form is wrong"
}

// splitMembers returns the members of the map or array at the start of b, and what they are called.
func splitMembers(b []byte) (members map[int]cbor.RawMessage, noun string) {
	if _, err := decoder.UnmarshalFirst(b, &members); err == nil {
		return members, "field"
	}
	var list []cbor.RawMessage
	_, _ = decoder.UnmarshalFirst(b, &list) // any other value has no members
	return maps.Collect(slices.All(list)), "element"
}

// prefixError prefixes an error with context and preserves its code.
func prefixError(err error, format string, args ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), err)
}
