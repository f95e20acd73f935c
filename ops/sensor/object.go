package sensor

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/hotline"
)

// member is one member of a JSON object: its unescaped name and its raw value. Both are valid only
// as long as the record is.
type member struct {
	name []byte
	kind jsontext.Kind // the JSON value's kind; 0 if the member is absent
	raw  jsontext.Value
}

// fields are the wanted members of an object by name.
type fields map[string]*member

// objectReader extracts selected members from JSON objects (RFC 8259). Invalid UTF-8 is displayed
// as "?", so a label in a legacy encoding does not lose the alert. A duplicate of a selected name
// is refused, because parsers would disagree about its value. Other duplicates are allowed: sensors
// log packet contents under names that the attacker chooses, and refusing them would hide the
// alert.
type objectReader struct {
	in  bytes.Buffer
	dec jsontext.Decoder
}

var errNotObject = errors.New("not a JSON object")

// read sets the wanted members from data, which holds one object and nothing else. Missing ones get
// the zero value.
func (o *objectReader) read(data []byte, wanted fields) error {
	for _, m := range wanted {
		*m = member{}
	}
	o.in = *bytes.NewBuffer(data)
	o.dec.Reset(&o.in, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if o.dec.PeekKind() != '{' {
		return errNotObject
	}
	if _, err := o.dec.ReadToken(); err != nil {
		return err
	}
	for o.dec.PeekKind() == '"' {
		if err := o.readMember(data, wanted); err != nil {
			return err
		}
	}
	if _, err := o.dec.ReadToken(); err != nil {
		return err
	}
	if _, err := o.dec.ReadToken(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("byte %d: text stands behind the object", o.dec.InputOffset()+1)
	}
	return nil
}

// readMember reads the next member, and keeps a wanted one.
func (o *objectReader) readMember(data []byte, wanted fields) error {
	name, err := o.readValue(data)
	if err != nil {
		return err
	}
	plain := []byte(name[1 : len(name)-1])
	if bytes.IndexByte(plain, '\\') >= 0 {
		plain = []byte(unquote(name))
	}
	m := wanted[string(plain)]
	if m == nil {
		return o.dec.SkipValue()
	}
	if m.kind != 0 {
		return fmt.Errorf("the name %q stands twice", sanitize(string(plain), 40))
	}
	raw, err := o.readValue(data)
	if err == nil {
		*m = member{plain, raw.Kind(), raw}
	}
	return err
}

// readValue reads the next value and returns its bytes in data, which outlive the decoder's.
func (o *objectReader) readValue(data []byte) (jsontext.Value, error) {
	v, err := o.dec.ReadValue()
	if err != nil {
		return nil, err
	}
	end := int(o.dec.InputOffset())
	return data[end-len(v) : end], nil
}

// readObject sets the wanted members from the object in a member. An absent member and null give
// none; any other value is refused.
func (m *member) readObject(wanted fields) error { return new(objectReader).readObject(m, wanted) }

func (o *objectReader) readObject(m *member, wanted fields) error {
	switch m.kind {
	case '{':
		return o.read(m.raw, wanted)
	case 'n', 0:
		for _, w := range wanted {
			*w = member{}
		}
		return nil
	}
	return fmt.Errorf("%s is not an object", sanitize(string(m.name), 40))
}

// text returns the string of m; null and an absent member are "".
func (m *member) text() (string, error) {
	switch m.kind {
	case '"':
		return unquote(m.raw), nil
	case 'n', 0:
		return "", nil
	}
	return "", fmt.Errorf("%s is not a string", sanitize(string(m.name), 40))
}

// unquote returns the text of a string that the decoder has accepted, in well-formed UTF-8.
func unquote(raw jsontext.Value) string {
	if bytes.IndexByte(raw, '\\') < 0 && utf8.Valid(raw) {
		return string(raw[1 : len(raw)-1])
	}
	text, _ := jsontext.AppendUnquote(nil, raw) // the error only reports replaced bytes
	return string(text)
}

// uint returns m as an integer of at most limit; null and an absent member are 0. Log shippers may
// write 22 as "22" or 22.0.
func (m *member) uint(limit uint64) (uint64, error) {
	digits := m.raw
	switch m.kind {
	case 'n', 0:
		return 0, nil
	case '"':
		digits = bytes.Trim(digits, `" `)
	}
	if whole, fraction, ok := bytes.Cut(digits, []byte{'.'}); ok && len(whole) > 0 &&
		len(bytes.Trim(fraction, "0")) == 0 {
		digits = whole
	}
	var v uint64
	for _, c := range digits {
		if m.kind != '0' && m.kind != '"' || c < '0' || c > '9' || v > (limit-uint64(c-'0'))/10 {
			return 0, fmt.Errorf("%s %s is not a whole number up to %d", sanitize(string(m.name), hotline.MaxHitName),
				sanitize(string(m.raw), hotline.MaxHitName), limit)
		}
		v = v*10 + uint64(c-'0')
	}
	return v, nil
}

// memberReader converts several members in a row and keeps the first error.
type memberReader struct{ err error }

func (r *memberReader) text(m *member) string {
	text, err := m.text()
	if r.err == nil {
		r.err = err
	}
	return text
}

func (r *memberReader) number(m *member, most uint64) uint64 {
	v, err := m.uint(most)
	if r.err == nil {
		r.err = err
	}
	return v
}
