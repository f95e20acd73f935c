package main

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"
)

type hash = [32]byte

// A refusal is a code of CORE §10.1.
type refusal string

func (r refusal) Error() string { return string(r) }

const malformed = refusal("malformed")

func codeOf(err error) string {
	if err == nil {
		return ""
	}
	if r, ok := errors.AsType[refusal](err); ok {
		return string(r)
	}
	return "internal"
}

var (
	encoder = must(cbor.EncOptions{
		Sort: cbor.SortCoreDeterministic, NilContainers: cbor.NilContainerAsEmpty,
	}.EncMode())
	decoder = must(cbor.DecOptions{
		MaxNestedLevels: 8, MaxArrayElements: 1024, MaxMapPairs: 64, TagsMd: cbor.TagsForbidden,
	}.DecMode())
)

func encode(v any) []byte { return must(encoder.Marshal(v)) }

func array(elements ...any) []byte { return encode(elements) }

// decode encodes the result again (CORE §2 rule 2). That one comparison also refuses unknown,
// missing and empty fields, and byte strings of a wrong length.
func decode(raw []byte, v any) error {
	if decoder.Unmarshal(raw, v) != nil {
		return malformed
	}
	if again, err := encoder.Marshal(v); err != nil || !bytes.Equal(raw, again) {
		return malformed
	}
	return nil
}

// unpack undoes array. Structs in optional fields need it: the library never omits a zero struct
// with the option toarray.
func unpack(raw []byte, targets ...any) error {
	var elements []cbor.RawMessage
	if decoder.Unmarshal(raw, &elements) != nil || len(elements) != len(targets) {
		return malformed
	}
	for i, element := range elements {
		if err := decode(element, targets[i]); err != nil {
			return err
		}
	}
	return nil
}

// The heads of the only two tags (CORE §2 rule 3).
const (
	tagSign  = "\xd8\x62"
	tagSign1 = "\xd2"
)

func encodeTagged(tag string, v any) []byte { return append([]byte(tag), encode(v)...) }

func decodeTagged(tag string, raw []byte, v any) error {
	content, ok := bytes.CutPrefix(raw, []byte(tag))
	if !ok {
		return malformed
	}
	return decode(content, v)
}

func digest(parts ...[]byte) hash { return sha256.Sum256(slices.Concat(parts...)) }

func random(size int) []byte {
	b := make([]byte, size)
	rand.Read(b)
	return b
}

func now() int64 { return time.Now().UnixMilli() }

// must is for calls that no input from outside can make fail.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
