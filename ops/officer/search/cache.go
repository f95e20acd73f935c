package search

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"net/netip"
	"os"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// cacheFormat is authenticated with the file. Change it when Record, IndexedKinds or foldAndRefang
// changes: an older cache then fails to open, and is rebuilt from the log.
const cacheFormat = "hotline/search-cache/7"

func newAEAD(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// Save seals the index under key, and atomically replaces the file at path.
func (x *Index) Save(path string, key []byte) error {
	aead, err := newAEAD(key)
	if err != nil {
		return err
	}
	return keys.Replace(path, aead.Seal(nil, nil, x.encode(), []byte(cacheFormat)), 0o600)
}

// Load opens the index at path. It returns an empty index if there is no file. It removes a file
// that key does not open, because that may hold bodies which the group has since destroyed.
func Load(path string, key []byte) (Index, error) {
	aead, err := newAEAD(key)
	if err != nil {
		return Index{}, err
	}
	sealed, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return Index{}, nil
	} else if err != nil {
		return Index{}, err
	}
	var x Index
	plain, err := aead.Open(sealed[:0], nil, sealed, []byte(cacheFormat))
	if err != nil || !x.decode(plain) {
		return Index{}, os.Remove(path)
	}
	return x, nil
}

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
	c.readOrWriteIndex(x)
	return c.data
}

// decode reports whether data is a whole index.
func (x *Index) decode(data []byte) bool {
	c := &codec{reading: true, data: data, input: string(data)}
	c.readOrWriteIndex(x)
	return !c.failed && len(c.data) == 0
}

func (c *codec) readOrWriteIndex(x *Index) {
	readOrWriteNumber(c, &x.Before)
	readOrWriteList(c, &x.Records, (*codec).readOrWriteRecord)
	readOrWriteList(c, &x.Notes.notebooks, (*codec).readOrWriteNotebook)
	c.readOrWriteFlag(&x.Notes.Complete)
}

func (c *codec) readOrWriteNotebook(r *notebookRecord) {
	readOrWriteText(c, &r.Case.Party)
	for _, id := range []*hotline.ID{&r.Case.ID, &r.Newest} {
		text := string(id[:])
		readOrWriteText(c, &text)
		copy(id[:], text)
	}
	c.readOrWriteRecord(&r.Texts)
}

func (c *codec) readOrWriteRecord(r *Record) {
	readOrWriteNumber(c, &r.Index)
	readOrWriteNumber(c, &r.Time)
	readOrWriteNumber(c, &r.Kind)
	readOrWriteNumber(c, &r.Precedence)
	readOrWriteNumber(c, &r.Status)
	readOrWriteNumber(c, &r.TLP)
	for _, n := range []*uint8{&r.Nature, &r.Incident, &r.State} {
		readOrWriteNumber(c, n)
	}
	for _, s := range []*string{&r.ID, &r.Case, &r.Re, &r.Title, &r.Opening, &r.Text, &r.Normalized} {
		readOrWriteText(c, s)
	}
	readOrWriteText(c, &r.From)
	readOrWriteList(c, &r.To, readOrWriteText)
	readOrWriteList(c, &r.Observed, readOrWriteNumber)
	readOrWriteList(c, &r.Sectors, readOrWriteNumber)
	readOrWriteList(c, &r.Networks, (*codec).readOrWriteNetwork)
	c.readOrWriteFlag(&r.Unreadable)

	readOrWriteNumber(c, &r.Round)
	c.readOrWriteFlag(&r.IsSample)
	readOrWriteNumber(c, &r.List.state)
	readOrWriteNumber(c, &r.List.tlp)
	for _, s := range []*string{&r.List.File, &r.List.v4, &r.List.v6} {
		readOrWriteText(c, s)
	}
}

func (c *codec) readOrWriteFlag(flag *bool) {
	var n uint8
	if *flag {
		n = 1
	}
	readOrWriteNumber(c, &n)
	*flag = n == 1
}

func (c *codec) readOrWriteNetwork(p *netip.Prefix) {
	if !c.reading {
		raw, _ := p.MarshalBinary() // it cannot fail
		c.readOrWriteLength(len(raw))
		c.data = append(c.data, raw...)
		return
	}
	n := c.readOrWriteLength(0)
	c.failed = p.UnmarshalBinary(c.data[:n]) != nil || c.failed
	c.data = c.data[n:]
}

// readOrWriteLength writes n, or reads a length that does not exceed the input that is left.
func (c *codec) readOrWriteLength(n int) int {
	if readOrWriteNumber(c, &n); c.reading && (n < 0 || n > len(c.data)) {
		c.failed = true
		return 0
	}
	return n
}

func readOrWriteNumber[T ~int | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64](c *codec, v *T) {
	if !c.reading {
		c.data = binary.AppendUvarint(c.data, uint64(*v))
	} else if n, size := binary.Uvarint(c.data); size > 0 {
		*v, c.data = T(n), c.data[size:]
	} else {
		c.failed = true
	}
}

func readOrWriteText[T ~string](c *codec, v *T) {
	if n := c.readOrWriteLength(len(*v)); c.reading {
		*v, c.data = T(c.input[len(c.input)-len(c.data):][:n]), c.data[n:]
	} else {
		c.data = append(c.data, *v...)
	}
}

func readOrWriteList[T any](c *codec, list *[]T, item func(*codec, *T)) {
	if n := c.readOrWriteLength(len(*list)); c.reading && n > 0 {
		*list = make([]T, n)
	}
	for i := range *list {
		item(c, &(*list)[i])
	}
}
