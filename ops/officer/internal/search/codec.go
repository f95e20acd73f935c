package search

import (
	"encoding/binary"
	"net/netip"
)

// codec writes or reads the plaintext of the cache. One list of fields serves both directions.
//
// Every run of hotline search loads the whole cache, and encoding/gob spent most of that time
// allocating. Here all texts of a loaded index share one allocation.
type codec struct {
	reading bool
	data    []byte // the output so far, or the input that is left
	input   string // a copy of the whole input, of which the texts are substrings
	failed  bool
}

func (x *Index) encode() []byte {
	c := new(codec)
	c.index(x)
	return c.data
}

// decode reports whether data is a whole index.
func (x *Index) decode(data []byte) bool {
	c := &codec{reading: true, data: data, input: string(data)}
	c.index(x)
	return !c.failed && len(c.data) == 0
}

func (c *codec) index(x *Index) {
	codeNumber(c, &x.Before)
	codeList(c, &x.Records, (*codec).record)
}

func (c *codec) record(r *Record) {
	codeNumber(c, &r.Index)
	codeNumber(c, &r.Time)
	codeNumber(c, &r.Kind)
	codeNumber(c, &r.Precedence)
	codeNumber(c, &r.Status)
	for _, n := range []*uint8{&r.Nature, &r.Incident, &r.State} {
		codeNumber(c, n)
	}
	for _, s := range []*string{&r.ID, &r.Case, &r.Retracts, &r.Title, &r.Opening, &r.Text, &r.Normalized} {
		codeText(c, s)
	}
	codeText(c, &r.From)
	codeList(c, &r.To, codeText)
	codeList(c, &r.Sectors, codeNumber)
	codeList(c, &r.Networks, (*codec).network)
	var unreadable uint8
	if r.Unreadable {
		unreadable = 1
	}
	codeNumber(c, &unreadable)
	r.Unreadable = unreadable == 1
}

func (c *codec) network(p *netip.Prefix) {
	if !c.reading {
		raw, _ := p.MarshalBinary() // it cannot fail
		c.length(len(raw))
		c.data = append(c.data, raw...)
		return
	}
	n := c.length(0)
	c.failed = p.UnmarshalBinary(c.data[:n]) != nil || c.failed
	c.data = c.data[n:]
}

// length writes n, or reads a length that does not exceed the input that is left.
func (c *codec) length(n int) int {
	if codeNumber(c, &n); c.reading && (n < 0 || n > len(c.data)) {
		c.failed = true
		return 0
	}
	return n
}

func codeNumber[T ~int | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64](c *codec, v *T) {
	if !c.reading {
		c.data = binary.AppendUvarint(c.data, uint64(*v))
	} else if n, size := binary.Uvarint(c.data); size > 0 {
		*v, c.data = T(n), c.data[size:]
	} else {
		c.failed = true
	}
}

func codeText[T ~string](c *codec, v *T) {
	if n := c.length(len(*v)); c.reading {
		*v, c.data = T(c.input[len(c.input)-len(c.data):][:n]), c.data[n:]
	} else {
		c.data = append(c.data, *v...)
	}
}

func codeList[T any](c *codec, list *[]T, item func(*codec, *T)) {
	if n := c.length(len(*list)); c.reading && n > 0 {
		*list = make([]T, n)
	}
	for i := range *list {
		item(c, &(*list)[i])
	}
}
