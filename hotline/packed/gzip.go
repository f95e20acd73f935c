package packed

import (
	"bufio"
	"compress/gzip"
	"errors"
	"io"
)

// OpenGzip returns the one entry of a gzip file, which holds all its members. Like gunzip, it
// ignores zeros after them, with which tapes and some downloads fill a block, and the line break
// that some servers add. The error is a *DamageError.
func OpenGzip(r io.Reader) (Entry, error) {
	packed := bufio.NewReader(r)
	z, err := gzip.NewReader(packed)
	if err != nil {
		return Entry{}, &DamageError{err}
	}
	z.Multistream(false)
	return Entry{Name: z.Name, IsFile: true, Size: -1, Content: gzipMembers{z, packed}}, nil
}

type gzipMembers struct {
	z      *gzip.Reader
	packed *bufio.Reader
}

func (g gzipMembers) Read(p []byte) (int, error) {
	n, err := g.z.Read(p)
	for n == 0 && errors.Is(err, io.EOF) {
		var next byte
		for err = nil; err == nil && (next == 0 || next == '\r' || next == '\n'); {
			next, err = g.packed.ReadByte()
		}
		if err != nil {
			return 0, err
		}
		if err = errors.Join(g.packed.UnreadByte(), g.z.Reset(g.packed)); err != nil {
			return 0, err
		}
		g.z.Multistream(false)
		n, err = g.z.Read(p)
	}
	if n > 0 && errors.Is(err, io.EOF) {
		err = nil
	}
	return n, err
}
