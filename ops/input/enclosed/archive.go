package enclosed

import (
	"bytes"
	"compress/bzip2"
	"errors"

	"example.org/hotline/hotline/packed"
)

const zipMagic = "PK\x03\x04"

// scanArchive searches b for envelopes if it is an archive or another binary container, and reports
// whether it is one.
func (s *envelopeFinder) scanArchive(b []byte, at partPath) (isArchive bool) {
	has := func(offset int, magic string) bool {
		return len(b) >= offset && bytes.HasPrefix(b[offset:], []byte(magic))
	}
	switch format := packed.FormatOf(b); {
	case format.CanWalk():
		s.scanEntries(b, format, at)
	case format == packed.Bzip2 && has(4, "1AY&SY"):
		s.scanArchiveMember(bzip2.NewReader(bytes.NewReader(b)), "", at)
	case has(0, tnefMagic):
		s.scanTNEF(b, at)
	case has(0, compoundMagic):
		s.scanCompoundFile(b, at)
	case has(0, "age-encryption.org/"):
		s.addFault(at, encrypted, "age")
	case format != packed.Plain && format != packed.Bzip2:
		// Such formats mostly store an envelope uncompressed, so their raw bytes may still rescue
		// an urgent one, though perhaps not all.
		s.addFault(at, "hotline cannot open %s archives: unpack it, and read its files", format)
		s.scanRawBytes(b, at)
	default:
		return s.scanCMS(b, at)
	}
	return true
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
	s.scanEntries(b, packed.ZIP, at)
	return true
}

// scanEntries searches the files of an archive. One that cannot be opened does not end the search.
func (s *envelopeFinder) scanEntries(b []byte, format packed.Format, at partPath) {
	for e, err := range packed.Walk(bytes.NewReader(b), format, packed.Limits{ZIPEntries: maxParts, ZIPWithBzip2: true}) {
		switch {
		case errors.Is(err, packed.ErrTooManyEntries):
			s.stopWithLimitFault(maxParts, "parts")
		case err != nil && format == packed.Gzip:
			s.addFault(at, "the gzip file is incomplete or damaged")
		case err != nil:
			s.addFault(at, "the %s archive is incomplete or damaged: ask the sender for it again", format)
		case format == packed.Gzip:
			s.scanArchiveMember(e.Content, "", at)
		case e.IsSparse && e.Size > MaxFile:
			s.addFault(at.child(e.Name), "cannot be unpacked: %v", errPartTooLarge)
		case e.Type.IsDir(), !e.IsFile && e.Size == 0: // Whatever else has content may hold an envelope.
		case errors.Is(e.Err, packed.ErrPassword):
			s.addFault(at.child(e.Name), "the ZIP archive has a password: unpack it, and read its files")
		case e.Err != nil:
			s.addFault(at.child(e.Name), "%v: unpack the archive with another program, and read its files", e.Err)
		default:
			s.scanArchiveMember(e.Content, e.Name, at)
		}
		if s.stopped {
			return
		}
	}
}
