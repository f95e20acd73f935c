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

// jsonMember is one member of a JSON object: its unescaped name and its raw value. Both are valid
// only as long as the record is.
type jsonMember struct {
	name []byte
	kind jsontext.Kind // the JSON value's kind; 0 if the member is absent
	raw  jsontext.Value
}

// memberTargets maps the names of the wanted members of a JSON object to the variables that receive
// them.
type memberTargets map[string]*jsonMember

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
func (o *objectReader) read(data []byte, wanted memberTargets) error {
	for _, m := range wanted {
		*m = jsonMember{}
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
func (o *objectReader) readMember(data []byte, wanted memberTargets) error {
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
		return fmt.Errorf("the name %q stands twice", sanitizeForDisplay(string(plain), 40))
	}
	raw, err := o.readValue(data)
	if err == nil {
		*m = jsonMember{plain, raw.Kind(), raw}
	}
	return err
}

// readValue returns the next JSON value as a slice of data, because the decoder's own slice is
// valid only until its next call.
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
func (m *jsonMember) readObject(wanted memberTargets) error {
	return new(objectReader).readObject(m, wanted)
}

func (o *objectReader) readObject(parent *jsonMember, wanted memberTargets) error {
	switch parent.kind {
	case '{':
		return o.read(parent.raw, wanted)
	case 'n', 0:
		for _, w := range wanted {
			*w = jsonMember{}
		}
		return nil
	}
	return fmt.Errorf("%s is not an object", sanitizeForDisplay(string(parent.name), 40))
}

// stringValue returns the member's value, which must be a string. Null and an absent member give
// "".
func (m *jsonMember) stringValue() (string, error) {
	switch m.kind {
	case '"':
		return unquote(m.raw), nil
	case 'n', 0:
		return "", nil
	}
	return "", fmt.Errorf("%s is not a string", sanitizeForDisplay(string(m.name), 40))
}

// unquote returns the text of a string that the decoder has accepted, in well-formed UTF-8.
func unquote(raw jsontext.Value) string {
	if bytes.IndexByte(raw, '\\') < 0 && utf8.Valid(raw) {
		return string(raw[1 : len(raw)-1])
	}
	text, _ := jsontext.AppendUnquote(nil, raw) // the error only reports replaced bytes
	return string(text)
}

// uintValue returns the member's value as an integer of at most limit. Null and an absent member
// give 0. Log shippers may write 22 as "22" or 22.0.
func (m *jsonMember) uintValue(limit uint64) (uint64, error) {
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
			return 0, fmt.Errorf("%s %s is not a whole number up to %d",
				sanitizeForDisplay(string(m.name), hotline.MaxHitName),
				sanitizeForDisplay(string(m.raw), hotline.MaxHitName), limit)
		}
		v = v*10 + uint64(c-'0')
	}
	return v, nil
}

// memberReader converts several members in a row and keeps the first error.
type memberReader struct{ err error }

func (r *memberReader) stringValue(m *jsonMember) string {
	text, err := m.stringValue()
	if r.err == nil {
		r.err = err
	}
	return text
}

func (r *memberReader) uintValue(m *jsonMember, most uint64) uint64 {
	v, err := m.uintValue(most)
	if r.err == nil {
		r.err = err
	}
	return v
}
