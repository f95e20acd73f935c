package enclosed

import (
	"archive/tar"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"io"

	"example.org/hotline/hotline/packed"
)

// unsupported lists the archive formats that this package recognises by their first bytes but
// cannot unpack.
var unsupported = []struct{ magic, name string }{
	{"7z\xbc\xaf\x27\x1c", "7z"},
	{"Rar!\x1a\x07", "RAR"},
	{"\xfd7zXZ\x00", "xz"},
	{"\x28\xb5\x2f\xfd", "Zstandard"},
	{"\x04\x22\x4d\x18", "LZ4"},
	{"LZIP\x01", "lzip"},
	{"MSCF\x00\x00\x00\x00", "CAB"},
}

const zipMagic = "PK\x03\x04"

// scanArchive searches b for envelopes if it is an archive or another binary container, and reports
// whether it is one.
func (s *envelopeFinder) scanArchive(b []byte, at partPath) (isArchive bool) {
	has := func(offset int, magic string) bool {
		return len(b) >= offset && bytes.HasPrefix(b[offset:], []byte(magic))
	}
	switch {
	case has(0, zipMagic):
		s.scanZip(b, at)
	case has(257, "ustar"):
		s.scanTar(b, at)
	case has(0, "\x1f\x8b\x08"):
		if r, err := gzip.NewReader(bytes.NewReader(b)); err != nil {
			s.addFault(at, "the gzip file is incomplete or damaged")
		} else {
			s.scanArchiveMember(r, "", at)
		}
	case has(0, "BZh") && has(4, "1AY&SY"):
		s.scanArchiveMember(bzip2.NewReader(bytes.NewReader(b)), "", at)
	case has(0, tnefMagic):
		s.scanTNEF(b, at)
	case has(0, compoundMagic):
		s.scanCompoundFile(b, at)
	case has(0, "age-encryption.org/"):
		s.addFault(at, encrypted, "age")
	default:
		return s.scanCMS(b, at) || s.scanUnsupportedArchive(b, at)
	}
	return true
}

// scanUnsupportedArchive reports an archive that cannot be opened, and scans its raw bytes. Such
// formats mostly store an envelope uncompressed, so this may still rescue an urgent one, though it
// cannot be sure to find all.
func (s *envelopeFinder) scanUnsupportedArchive(b []byte, at partPath) (isUnsupportedArchive bool) {
	for _, format := range unsupported {
		if bytes.HasPrefix(b, []byte(format.magic)) {
			s.addFault(at, "hotline cannot open %s archives: unpack it, and read its files", format.name)
			s.scanRawBytes(b, at)
			return true
		}
	}
	return false
}

// scanTrailingZip searches b for envelopes if it ends with a ZIP archive, as a self-extracting
// program does, and reports whether it does.
func (s *envelopeFinder) scanTrailingZip(b []byte, at partPath) bool {
	i := bytes.Index(b, []byte(zipMagic))
	if i < 0 {
		return false
	}
	_, err := packed.OpenZIP(bytes.NewReader(b), int64(len(b)), maxParts)
	if err != nil && !errors.Is(err, packed.ErrTooManyEntries) {
		return false
	}
	s.scanRawBytes(b[:i], at)
	s.scanZip(b, at)
	return true
}

func (s *envelopeFinder) scanZip(b []byte, at partPath) {
	archive, err := packed.OpenZIP(bytes.NewReader(b), int64(len(b)), maxParts)
	if errors.Is(err, packed.ErrTooManyEntries) {
		s.stopWithLimitFault(maxParts, "parts")
		return
	} else if err != nil {
		s.addFault(at, "the ZIP archive is incomplete or damaged: ask the sender for it again")
		return
	}
	const flagEncrypted, methodBzip2 = 1, 12
	archive.RegisterDecompressor(methodBzip2, func(r io.Reader) io.ReadCloser {
		return io.NopCloser(bzip2.NewReader(r))
	})
	for _, f := range archive.File {
		if s.stopped {
			return
		}
		if f.FileInfo().IsDir() {
			continue
		}
		if f.Flags&flagEncrypted != 0 {
			s.addFault(at.child(f.Name), "the ZIP archive has a password: unpack it, and read its files")
			continue
		}
		r, err := f.Open()
		if err != nil {
			s.addFault(at.child(f.Name), "%v: unpack the archive with another program, and read its files", err)
			continue
		}
		s.scanArchiveMember(r, f.Name, at)
		_ = r.Close() // the file was only read, so a close error does not matter
	}
}

func (s *envelopeFinder) scanTar(b []byte, at partPath) {
	archive := tar.NewReader(bytes.NewReader(b))
	for !s.stopped {
		h, err := archive.Next()
		switch {
		case err == io.EOF:
			return
		case err != nil && !errors.Is(err, tar.ErrInsecurePath):
			s.addFault(at, "the tar archive is incomplete or damaged: ask the sender for it again")
			return
		case packed.IsSparse(h) && h.Size > MaxFile:
			s.addFault(at.child(h.Name), "cannot be unpacked: %v", errPartTooLarge)
		case h.Typeflag != tar.TypeLink && h.FileInfo().Mode().IsRegular():
			s.scanArchiveMember(archive, h.Name, at)
		}
	}
}
