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
	c.transcodeIndex(x)
	return c.data
}

// decode reports whether data is a whole index.
func (x *Index) decode(data []byte) bool {
	c := &codec{reading: true, data: data, input: string(data)}
	c.transcodeIndex(x)
	return !c.failed && len(c.data) == 0
}

func (c *codec) transcodeIndex(x *Index) {
	transcodeNumber(c, &x.Before)
	transcodeList(c, &x.Records, (*codec).transcodeRecord)
}

func (c *codec) transcodeRecord(r *Record) {
	transcodeNumber(c, &r.Index)
	transcodeNumber(c, &r.Time)
	transcodeNumber(c, &r.Kind)
	transcodeNumber(c, &r.Precedence)
	transcodeNumber(c, &r.Status)
	for _, n := range []*uint8{&r.Nature, &r.Incident, &r.State} {
		transcodeNumber(c, n)
	}
	for _, s := range []*string{&r.ID, &r.Case, &r.Retracts, &r.Title, &r.Opening, &r.Text, &r.Normalized} {
		transcodeText(c, s)
	}
	transcodeText(c, &r.From)
	transcodeList(c, &r.To, transcodeText)
	transcodeList(c, &r.Sectors, transcodeNumber)
	transcodeList(c, &r.Networks, (*codec).transcodeNetwork)
	var unreadable uint8
	if r.Unreadable {
		unreadable = 1
	}
	transcodeNumber(c, &unreadable)
	r.Unreadable = unreadable == 1
}

func (c *codec) transcodeNetwork(p *netip.Prefix) {
	if !c.reading {
		raw, _ := p.MarshalBinary() // it cannot fail
		c.transcodeLength(len(raw))
		c.data = append(c.data, raw...)
		return
	}
	n := c.transcodeLength(0)
	c.failed = p.UnmarshalBinary(c.data[:n]) != nil || c.failed
	c.data = c.data[n:]
}

// transcodeLength writes n, or reads a length that does not exceed the input that is left.
func (c *codec) transcodeLength(n int) int {
	if transcodeNumber(c, &n); c.reading && (n < 0 || n > len(c.data)) {
		c.failed = true
		return 0
	}
	return n
}

func transcodeNumber[T ~int | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64](c *codec, v *T) {
	if !c.reading {
		c.data = binary.AppendUvarint(c.data, uint64(*v))
	} else if n, size := binary.Uvarint(c.data); size > 0 {
		*v, c.data = T(n), c.data[size:]
	} else {
		c.failed = true
	}
}

func transcodeText[T ~string](c *codec, v *T) {
	if n := c.transcodeLength(len(*v)); c.reading {
		*v, c.data = T(c.input[len(c.input)-len(c.data):][:n]), c.data[n:]
	} else {
		c.data = append(c.data, *v...)
	}
}

func transcodeList[T any](c *codec, list *[]T, item func(*codec, *T)) {
	if n := c.transcodeLength(len(*list)); c.reading && n > 0 {
		*list = make([]T, n)
	}
	for i := range *list {
		item(c, &(*list)[i])
	}
}
