package tlog

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"io"
)

// bundleReader reads entries one at a time from a bundle or, if isTailFile is set, from a tail
// file, where each entry is followed by its leaf hash.
type bundleReader struct {
	r          *bufio.Reader
	isTailFile bool
}

func newBundleReader(r io.Reader, isTailFile bool) *bundleReader {
	return &bundleReader{r: bufio.NewReaderSize(r, 1<<16), isTailFile: isTailFile}
}

// next returns the next entry in a new slice and, for a tail file, the unverified leaf hash stored
// with it. The error is io.EOF at the end, and io.ErrUnexpectedEOF within an entry.
func (b *bundleReader) next() (entry []byte, leaf Hash, err error) {
	n, err := b.readEntryLength()
	if err != nil {
		return nil, leaf, err
	}
	entry = make([]byte, n)
	if err := b.readFull(entry); err != nil {
		return nil, leaf, err
	}
	if b.isTailFile {
		err = b.readFull(leaf[:])
	}
	return entry, leaf, err
}

// skipEntry reads one entry and drops it.
func (b *bundleReader) skipEntry() error {
	n, err := b.readEntryLength()
	if err != nil {
		return err
	}
	if b.isTailFile {
		n += sha256.Size
	}
	if _, err := b.r.Discard(n); err == io.EOF {
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return err
	}
	return nil
}

// atEnd reports whether the reader is at the end.
func (b *bundleReader) atEnd() (bool, error) {
	_, err := b.r.Peek(1)
	if err == io.EOF {
		return true, nil
	}
	return false, err
}

// expectEnd refuses further bytes in the bundle file name. index is that of the next entry.
func (b *bundleReader) expectEnd(name string, index uint64) error {
	if end, err := b.atEnd(); err != nil {
		return wrapReadError(name, index, err)
	} else if !end {
		return corruptionError(name, "bytes after the last entry of the bundle")
	}
	return nil
}

func (b *bundleReader) readEntryLength() (int, error) {
	var head [2]byte
	if _, err := io.ReadFull(b.r, head[:]); err != nil {
		return 0, err
	}
	return int(binary.BigEndian.Uint16(head[:])), nil
}

func (b *bundleReader) readFull(p []byte) error {
	_, err := io.ReadFull(b.r, p)
	if err == io.EOF && len(p) > 0 {
		return io.ErrUnexpectedEOF
	}
	return err
}

// appendEntry appends an entry in the form of a bundle (C2SP tlog-tiles, log entries).
func appendEntry(b, entry []byte) []byte {
	b = binary.BigEndian.AppendUint16(b, uint16(len(entry)))
	return append(b, entry...)
}
