package spill

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"reflect"
)

// Concat yields the values of one source after the other.
func Concat[T any](sources []Source[T]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for _, s := range sources {
			for v, err := range s.All() {
				if !yield(v, err) || err != nil {
					return
				}
			}
		}
	}
}

// Spool is a temporary file of values that is written once and then read in order. It is created
// with the first value.
type Spool[T any] struct {
	dir, name string
	buffer    int // size of the read and write buffers, in bytes
	path      string
	f         *os.File // f is nil before the first value is added and after Finish.
	w         *bufio.Writer
	Length    uint64
}

func NewSpool[T any](dir, name string) *Spool[T] {
	return &Spool[T]{dir: dir, name: name, buffer: 1 << 16}
}

func (s *Spool[T]) Add(v *T) error {
	if s.path == "" {
		f, err := os.CreateTemp(s.dir, s.name+"-*")
		if err != nil {
			return fmt.Errorf("temporary file: %w", err)
		}
		s.path, s.f, s.w = f.Name(), f, bufio.NewWriterSize(f, s.buffer)
	}
	s.Length++
	r := codec{w: s.w}
	if r.encodeOrDecode(reflect.ValueOf(v).Elem()); r.err != nil {
		return fmt.Errorf("temporary file: %w", r.err)
	}
	return nil
}

// Finish closes the file. No value may be added after it.
func (s *Spool[T]) Finish() error {
	if s.f == nil {
		return nil
	}
	err := errors.Join(s.w.Flush(), s.f.Close())
	s.f, s.w = nil, nil
	if err != nil {
		return fmt.Errorf("temporary file: %w", err)
	}
	return nil
}

// All finishes the file and yields the values in order.
func (s *Spool[T]) All() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var v T
		if err := s.Finish(); err != nil {
			yield(v, err)
			return
		}
		if s.Length == 0 {
			return
		}
		f, err := os.Open(s.path)
		if err != nil {
			yield(v, fmt.Errorf("temporary file: %w", err))
			return
		}
		defer f.Close()
		r := codec{r: bufio.NewReaderSize(f, s.buffer)}
		for range s.Length {
			var v T
			if r.encodeOrDecode(reflect.ValueOf(&v).Elem()); r.err != nil {
				yield(v, fmt.Errorf("temporary file: %w", r.err))
				return
			}
			if !yield(v, nil) {
				return
			}
		}
	}
}

// AddAll adds values and finishes the file.
func (s *Spool[T]) AddAll(values iter.Seq2[T, error]) error {
	for v, err := range values {
		if err == nil {
			err = s.Add(&v)
		}
		if err != nil {
			return errors.Join(err, s.Finish())
		}
	}
	return s.Finish()
}

// codec encodes a value to a temporary file or decodes one: struct fields in order, numbers as
// varints, strings with a length prefix. All fields must be exported. Using CBOR instead would cost
// a replay 15 % more processor time.
type codec struct {
	w   *bufio.Writer // nil once the spool is being read
	r   *bufio.Reader
	err error // after an error nothing more is written or read
}

// maxRecordText limits one text of a record, in bytes.
const maxRecordText = 1 << 20

// encodeOrDecode encodes v or decodes into it.
func (r *codec) encodeOrDecode(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			r.encodeOrDecode(v.Field(i))
		}
	case reflect.Pointer:
		if !r.encodeOrDecodeBool(!v.IsNil()) {
			return
		}
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		r.encodeOrDecode(v.Elem())
	case reflect.Bool:
		v.SetBool(r.encodeOrDecodeBool(v.Bool()))
	case reflect.Int64:
		v.SetInt(int64(r.encodeOrDecodeUint(uint64(v.Int()))))
	case reflect.Uint8, reflect.Uint64:
		v.SetUint(r.encodeOrDecodeUint(v.Uint()))
	case reflect.Array:
		r.encodeOrDecodeBytes(v.Bytes())
	case reflect.String:
		r.encodeOrDecodeString(v)
	default:
		panic("audit: a record holds no " + v.Type().String())
	}
}

func (r *codec) encodeOrDecodeUint(n uint64) uint64 {
	switch {
	case r.err != nil:
	case r.w != nil:
		_, r.err = r.w.Write(binary.AppendUvarint(r.w.AvailableBuffer(), n))
	default:
		n, r.err = binary.ReadUvarint(r.r)
	}
	return n
}

func (r *codec) encodeOrDecodeBool(is bool) bool {
	n := uint64(0)
	if is {
		n = 1
	}
	return r.encodeOrDecodeUint(n) == 1
}

func (r *codec) encodeOrDecodeBytes(b []byte) {
	switch {
	case r.err != nil:
	case r.w != nil:
		_, r.err = r.w.Write(b)
	default:
		_, r.err = io.ReadFull(r.r, b)
	}
}

func (r *codec) encodeOrDecodeString(v reflect.Value) {
	n := r.encodeOrDecodeUint(uint64(v.Len()))
	switch {
	case r.err != nil:
	case r.w != nil:
		_, r.err = r.w.WriteString(v.String())
	case n > maxRecordText:
		r.err = fmt.Errorf("a text of %d bytes, at most %d are possible", n, maxRecordText)
	case n > 0:
		b := make([]byte, n)
		r.encodeOrDecodeBytes(b)
		v.SetString(string(b))
	}
}
