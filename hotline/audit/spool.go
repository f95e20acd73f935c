package audit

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

// spool is a temporary file of values that is written once and then read in order. It is created
// with the first value.
type spool[T any] struct {
	dir, name string
	buffer    int // bytes, for writing and for reading
	path      string
	f         *os.File // nil: no value was added, or the file is finished
	w         *bufio.Writer
	count     uint64
}

func newSpool[T any](dir, name string) *spool[T] {
	return &spool[T]{dir: dir, name: name, buffer: bundleBuffer}
}

func (s *spool[T]) add(v *T) error {
	if s.path == "" {
		f, err := os.CreateTemp(s.dir, s.name+"-*")
		if err != nil {
			return fmt.Errorf("temporary file: %w", err)
		}
		s.path, s.f, s.w = f.Name(), f, bufio.NewWriterSize(f, s.buffer)
	}
	s.count++
	r := record{w: s.w}
	if r.value(reflect.ValueOf(v).Elem()); r.err != nil {
		return fmt.Errorf("temporary file: %w", r.err)
	}
	return nil
}

// finish closes the file. No value may be added after it.
func (s *spool[T]) finish() error {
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

// all finishes the file and yields the values in order.
func (s *spool[T]) all() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var v T
		if err := s.finish(); err != nil {
			yield(v, err)
			return
		}
		if s.count == 0 {
			return
		}
		f, err := os.Open(s.path)
		if err != nil {
			yield(v, fmt.Errorf("temporary file: %w", err))
			return
		}
		defer f.Close()
		r := record{r: bufio.NewReaderSize(f, s.buffer)}
		for range s.count {
			var v T
			if r.value(reflect.ValueOf(&v).Elem()); r.err != nil {
				yield(v, fmt.Errorf("temporary file: %w", r.err))
				return
			}
			if !yield(v, nil) {
				return
			}
		}
	}
}

// fill adds values and finishes the file.
func (s *spool[T]) fill(values iter.Seq2[T, error]) error {
	for v, err := range values {
		if err == nil {
			err = s.add(&v)
		}
		if err != nil {
			return errors.Join(err, s.finish())
		}
	}
	return s.finish()
}

// record writes a value to a temporary file, or reads one: the parts of a struct in order, numbers
// as varints, text after its length. All fields must be exported. The general CBOR codec would cost
// a replay 15 % more processor time.
type record struct {
	w   *bufio.Writer // nil: the value is read
	r   *bufio.Reader
	err error // after an error nothing more is written or read
}

// maxRecordText bounds one text of a record, in bytes.
const maxRecordText = 1 << 20

// value writes v, or sets it.
func (r *record) value(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			r.value(v.Field(i))
		}
	case reflect.Pointer:
		if !r.flag(!v.IsNil()) {
			return
		}
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		r.value(v.Elem())
	case reflect.Bool:
		v.SetBool(r.flag(v.Bool()))
	case reflect.Int64:
		v.SetInt(int64(r.number(uint64(v.Int()))))
	case reflect.Uint8, reflect.Uint64:
		v.SetUint(r.number(v.Uint()))
	case reflect.Array:
		r.bytes(v.Bytes())
	case reflect.String:
		r.text(v)
	default:
		panic("audit: a record holds no " + v.Type().String())
	}
}

func (r *record) number(n uint64) uint64 {
	switch {
	case r.err != nil:
	case r.w != nil:
		_, r.err = r.w.Write(binary.AppendUvarint(r.w.AvailableBuffer(), n))
	default:
		n, r.err = binary.ReadUvarint(r.r)
	}
	return n
}

func (r *record) flag(is bool) bool {
	n := uint64(0)
	if is {
		n = 1
	}
	return r.number(n) == 1
}

func (r *record) bytes(b []byte) {
	switch {
	case r.err != nil:
	case r.w != nil:
		_, r.err = r.w.Write(b)
	default:
		_, r.err = io.ReadFull(r.r, b)
	}
}

func (r *record) text(v reflect.Value) {
	n := r.number(uint64(v.Len()))
	switch {
	case r.err != nil:
	case r.w != nil:
		_, r.err = r.w.WriteString(v.String())
	case n > maxRecordText:
		r.err = fmt.Errorf("a text of %d bytes, at most %d are possible", n, maxRecordText)
	case n > 0:
		b := make([]byte, n)
		r.bytes(b)
		v.SetString(string(b))
	}
}
