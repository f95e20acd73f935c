package export

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// A bundle file holds the leaves of a pair or case export as a sequence of records. A record is a
// big-endian uint32 length followed by that many bytes of deterministic CBOR (CORE §2). The first
// record is the header; then comes one record per leaf, holding the entry or only its hash. Nothing
// follows the last record (SPEC §7.6).
const (
	pairMagic    = "hotline pair bundle/1"
	caseMagic    = "hotline case bundle/" // followed by the export's format
	maxRecord    = hotline.MaxEntry + 16
	bundleBuffer = 1 << 16
)

// BundleHeader returns the record with which the bundle of an export with this head must begin.
func BundleHeader(h Head) []byte {
	parts := []any{pairMagic, h.Party, h.With, h.Generation, h.Size}
	if h.Kind == Case {
		var with any
		if h.With != "" {
			with = h.With
		}
		id, _ := ParseCase(h.Case) // the case was parsed when the head was read or made
		parts = []any{caseMagic + strconv.Itoa(h.Format), h.Party, with, h.Generation, h.Size, id}
	}
	return hotline.MustMarshal(parts)
}

// bundleFileLeaf is the record of one leaf. Bytes is the entry if Shown, otherwise the leaf's hash.
type bundleFileLeaf struct {
	_     struct{} `cbor:",toarray"`
	Shown bool
	Bytes []byte
}

// NewBundleFileLeaf returns the record of a leaf.
func NewBundleFileLeaf(l Leaf) bundleFileLeaf {
	if l.Raw != nil {
		return bundleFileLeaf{Shown: true, Bytes: l.Raw}
	}
	return bundleFileLeaf{Bytes: l.Hash[:]}
}

// Write encodes the leaf as CBOR and writes it to w, prefixed with its length.
func (rec bundleFileLeaf) Write(w io.Writer) error {
	return WriteLengthPrefixed(w, hotline.MustMarshal(rec))
}

// WriteLengthPrefixed writes the length of b in four bytes, and then b.
func WriteLengthPrefixed(w io.Writer, b []byte) error {
	if _, err := w.Write(binary.BigEndian.AppendUint32(nil, uint32(len(b)))); err != nil {
		return err
	}
	_, err := w.Write(b)
	return err
}

// bundleReader reads a bundle strictly, one record at a time.
type bundleReader struct {
	r      *bufio.Reader
	offset int64 // file offset of the next record
	buf    []byte
}

func NewBundleReader(r io.Reader) *bundleReader {
	return &bundleReader{r: bufio.NewReaderSize(r, bundleBuffer)}
}

// ReadRecord returns the bytes of one record, valid until the next call. It returns io.EOF at the
// end, and io.ErrUnexpectedEOF within a record.
func (b *bundleReader) ReadRecord() ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(b.r, head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n == 0 || n > maxRecord {
		return nil, fmt.Errorf("record of %d bytes, 1 to %d are possible", n, maxRecord)
	}
	if cap(b.buf) < int(n) {
		b.buf = make([]byte, n)
	}
	b.buf = b.buf[:n]
	if _, err := io.ReadFull(b.r, b.buf); err != nil {
		return nil, io.ErrUnexpectedEOF
	}
	b.offset += int64(n) + 4
	return b.buf, nil
}

// ReadLeaf reads one leaf. The entry is a fresh slice.
func (b *bundleReader) ReadLeaf(index uint64) (Leaf, error) {
	l := Leaf{Index: index, Offset: b.offset}
	raw, err := b.ReadRecord()
	if err != nil {
		return l, err
	}
	rec, err := decodeBundleFileLeaf(raw)
	if err != nil {
		return l, err
	}
	if rec.Shown {
		l.Raw = rec.Bytes
	} else {
		l.Hash = tlog.Hash(rec.Bytes)
	}
	return l, nil
}

func decodeBundleFileLeaf(raw []byte) (rec bundleFileLeaf, err error) {
	if err := hotline.Unmarshal(raw, &rec, maxRecord); err != nil {
		return rec, err
	}
	switch {
	case rec.Shown && (len(rec.Bytes) == 0 || len(rec.Bytes) > hotline.MaxEntry):
		return rec, fmt.Errorf("an entry of %d bytes", len(rec.Bytes))
	case !rec.Shown && len(rec.Bytes) != len(tlog.Hash{}):
		return rec, fmt.Errorf("a leaf hash of %d bytes", len(rec.Bytes))
	}
	return rec, nil
}

// bundleFile is the LeafReader of a pair or case export.
type bundleFile struct {
	x *Dir
	f *os.File
}

func openBundle(x *Dir) (LeafReader, error) {
	f, err := x.openFile(LeavesFileName(&x.Head))
	if err != nil {
		return nil, err
	}
	return &bundleFile{x, f}, nil
}

func (b *bundleFile) Each(fn func(Leaf) error) error {
	size := b.x.Head.Size
	r := NewBundleReader(io.NewSectionReader(b.f, 0, 1<<62))
	name := LeavesFileName(&b.x.Head)
	h, err := r.ReadRecord()
	if err != nil {
		return UnusableErrorf(b.x.Path, name, "header: %v", err)
	}
	if !bytes.Equal(h, BundleHeader(b.x.Head)) {
		return UnusableErrorf(b.x.Path, name, "its header is of another export than %s", FileHead)
	}
	for index := range size {
		l, err := r.ReadLeaf(index)
		if err != nil {
			return UnusableErrorf(b.x.Path, name, "leaf %d: %v", index, err)
		}
		if err := fn(l); err != nil {
			return err
		}
	}
	if _, err := r.ReadRecord(); err != io.EOF {
		return UnusableErrorf(b.x.Path, name, "bytes after the last leaf")
	}
	return nil
}

func (b *bundleFile) Entry(index uint64, offset int64) ([]byte, error) {
	l, err := NewBundleReader(io.NewSectionReader(b.f, offset, maxRecord+4)).ReadLeaf(index)
	if err == nil && l.Raw == nil {
		err = fmt.Errorf("entry %d is not shown", index)
	}
	return l.Raw, err
}

func (b *bundleFile) close() { b.f.Close() }

// filter reports whether a partial export should show an entry. It is called once for each entry
// that the source shows, in order.
type filter func(*hotline.Entry, any) bool

// WriteFilteredExport writes a pair or case export of x, with head h, to the new directory outDir.
// Entries that the filter rejects, and those that x already hides, appear only as hashes.
func WriteFilteredExport(x *Dir, outDir string, h Head, showEntry filter) error {
	return CreateDir("export", outDir, func(tmp string) error {
		if err := writeBundleFile(filepath.Join(tmp, LeavesFileName(&h)), x, h, showEntry); err != nil {
			return err
		}
		return writeMetadata(tmp, h, x.Checkpoint, x.Cosigned)
	})
}

func writeBundleFile(name string, x *Dir, h Head, shows filter) (err error) {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	w := bufio.NewWriterSize(f, bundleBuffer)
	if err := WriteLengthPrefixed(w, BundleHeader(h)); err != nil {
		return err
	}
	err = x.scanLeavesAndCheckRoot(func(l Leaf, e *hotline.Entry, content any) error {
		if e != nil && !shows(e, content) {
			l.Raw = nil
		}
		return NewBundleFileLeaf(l).Write(w)
	})
	if err != nil {
		return err
	}
	return w.Flush()
}

// scanLeavesAndCheckRoot passes each leaf to the callback, with its decoded entry unless that is
// hidden, and then checks the leaves against the checkpoint's root. It does not verify the
// checkpoint's signature.
func (x *Dir) scanLeavesAndCheckRoot(look func(l Leaf, e *hotline.Entry, content any) error) error {
	var tree tlog.Frontier
	err := x.Reader.Each(func(l Leaf) error {
		tree.Append(l.Sum())
		if l.Raw == nil {
			return look(l, nil, nil)
		}
		e, content, err := hotline.DecodeEntry(l.Raw)
		if err != nil {
			return UnusableErrorf(x.Path, "", "entry %d: %v", l.Index, err)
		}
		return look(l, e, content)
	})
	if err == nil && tree.Root() != x.Claimed.Root {
		err = UnusableErrorf(x.Path, FileCheckpoint, "the entries do not lead to its root")
	}
	return err
}
