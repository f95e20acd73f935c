// Package enclosed extracts Hotline envelopes from the files that they arrive in: bare, attached to
// mails, inside archives, or among other bytes. Start with [Find].
//
// Containers are recognised by content, never by name, and are unpacked before any byte scan, since
// most store an envelope in pieces with framing between them. Anything that may hold an envelope
// but cannot be read is reported.
package enclosed

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

const (
	// MaxFile limits a file, and each unpacked part of it, in bytes.
	MaxFile = 32 << 20

	maxBytes     = 4 * MaxFile // size limit of all unpacked parts together
	maxEnvelopes = 256
	maxParts     = 4096
	// maxDepth limits the nesting of containers. A forwarded mail takes two levels.
	maxDepth  = 16
	maxFaults = 32
	// maxFields limits the header fields of all mails and parts together.
	maxFields = 200_000
)

var errPartTooLarge = fmt.Errorf("larger than %d MiB", MaxFile>>20)

// Content is the result of searching a file for envelopes.
type Content struct {
	// Envelopes holds each complete envelope once, in the order of the file.
	Envelopes [][]byte
	// Faults names each damaged envelope, and each part that may hold one but cannot be read.
	Faults []error
	// None is an error that describes the file if it has neither envelopes nor faults, and nil
	// otherwise.
	None error
	// Skipped names the attachments and the files of archives in which nothing was found.
	Skipped []error
}

// Read returns the content of a file. A file that cannot be read has that error as its fault.
func Read(name string) Content {
	raw, err := chain.ReadFile(name, MaxFile)
	if err != nil {
		return Content{Faults: []error{err}}
	}
	return Find(raw)
}

// Find returns the content of a file that has been read.
func Find(raw []byte) Content {
	s := envelopeFinder{left: maxBytes}
	s.scanByType(raw, partPath{})
	if s.results == 0 {
		s.None = hotline.Refuse(hotline.CodeMalformed, "no envelope in %s", describeMail(raw, s.others))
	}
	return s.Content
}

// envelopeFinder searches one file, with its attachments and archives, for envelopes.
type envelopeFinder struct {
	Content
	results int      // envelopes and faults so far, including repeated ones
	others  []string // names of attachments without an envelope
	parts   int
	fields  int
	buffer  []byte // receives each part, so that only a copy of the exact size stays in memory
	left    int64  // bytes that may still be unpacked
	stopped bool   // whether the search has ended at a limit on total size, parts or envelopes
}

// partPath is the path to a part through the nested containers of a file.
type partPath struct {
	// names holds the names of the part and of the containers around it, where they have any.
	names []string
	depth int
}

// child returns the path of a part within p. name may be empty.
func (p partPath) child(name string) partPath {
	if p.depth++; name != "" {
		p.names = append(slices.Clip(p.names), name)
	}
	return p
}

// String returns the innermost three names of the path. They are quoted, because the sender chose
// them.
func (p partPath) String() string {
	var quoted []string
	for _, name := range slices.Backward(p.names[max(0, len(p.names)-3):]) {
		quoted = append(quoted, fmt.Sprintf("%.80q", name))
	}
	return strings.Join(quoted, " in ")
}

// addFault reports a part that cannot be read.
func (s *envelopeFinder) addFault(at partPath, format string, args ...any) {
	s.results++
	text := fmt.Sprintf(format, args...)
	if len(at.names) > 0 {
		text = at.String() + ": " + text
	}
	if len(s.Faults) == maxFaults {
		text = "further parts cannot be read either"
	}
	if len(s.Faults) <= maxFaults {
		s.Faults = append(s.Faults, hotline.Refuse(hotline.CodeMalformed, "%s", text))
	}
}

// stopWithLimitFault ends the search, and reports that the file as a whole exceeds a limit.
func (s *envelopeFinder) stopWithLimitFault(limit int, unit string) {
	if !s.stopped {
		s.stopped = true
		s.results++
		s.Faults = append(s.Faults, hotline.Refuse(hotline.CodeTooLarge,
			"the file holds more than %d %s, and the rest was not read: unpack it, and read its files",
			limit, unit))
	}
}

// scanByType searches a file or a part according to its type.
func (s *envelopeFinder) scanByType(b []byte, at partPath) {
	if s.parts++; s.parts > maxParts {
		s.stopWithLimitFault(maxParts, "parts")
	}
	switch {
	case s.stopped:
	case at.depth > maxDepth:
		s.addFault(at, "packed more than %d levels deep: unpack it, and read its files", maxDepth)
	case bytes.HasPrefix(b[min(1, len(b)):], marker):
		s.scanRawBytes(b, at)
	case looksLikeDamagedEnvelope(b):
		s.addFault(at, "an envelope is incomplete or damaged")
		s.scanRawBytes(b, at)
	case s.scanArchive(b, at), s.scanMail(b, at), s.scanTrailingZip(b, at):
	default:
		s.scanText(b, at)
	}
}

// readWithinLimits reads one part of a container, up to the size limits. On an error it also
// returns the bytes read so far.
func (s *envelopeFinder) readWithinLimits(r io.Reader) ([]byte, error) {
	if s.stopped {
		return nil, nil
	}
	limit, n := int(min(s.left, MaxFile))+1, 0
	var err error
	for n < limit && err == nil {
		if n == len(s.buffer) {
			grown := make([]byte, min(max(8*n, 64<<10+1), MaxFile+1))
			copy(grown, s.buffer)
			s.buffer = grown
		}
		// Reads are short, because mscfb needs time by the square of their length.
		var more int
		more, err = r.Read(s.buffer[n:min(n+32<<10, len(s.buffer), limit)])
		n += more
	}
	if err == io.EOF {
		err = nil
	}
	if err = cmp.Or(s.countUnpacked(n), err); s.stopped {
		return nil, err
	}
	return bytes.Clone(s.buffer[:n]), err
}

// countUnpacked counts a part of n bytes, and fails if that part is too large.
func (s *envelopeFinder) countUnpacked(n int) error {
	if s.left -= int64(n); s.left < 0 {
		s.stopWithLimitFault(maxBytes>>20, "MiB")
	} else if n > MaxFile {
		return errPartTooLarge
	}
	return nil
}

// scanArchiveMember searches one file of a container.
func (s *envelopeFinder) scanArchiveMember(r io.Reader, name string, container partPath) {
	b, err := s.readWithinLimits(r)
	s.scanUnpacked(b, err, name, container)
}

// scanDecoded searches a file that was decoded from a part.
func (s *envelopeFinder) scanDecoded(b []byte, name string, container partPath) {
	s.scanUnpacked(b, s.countUnpacked(len(b)), name, container)
}

// scanUnpacked searches the bytes of a file that could be unpacked before err, which may be nil.
func (s *envelopeFinder) scanUnpacked(b []byte, err error, name string, container partPath) {
	at := container.child(name)
	before := len(s.Faults)
	s.scanFile(b, name, at)
	if err != nil && len(s.Faults) == before {
		s.addFault(at, "cannot be unpacked to its end: %v", err)
	}
}

// scanFile searches an unpacked file, and reports it if it is named like an envelope but holds
// none.
func (s *envelopeFinder) scanFile(b []byte, name string, at partPath) {
	if bytes.HasPrefix(b, []byte("\x00\x05\x16\x07")) {
		return // Skip AppleDouble metadata, which macOS stores under the name of the real file.
	}
	before := s.results
	s.scanByType(b, at)
	switch name = strings.ToLower(name); {
	case s.results > before || s.stopped:
	case strings.HasSuffix(name, ".sealed"):
		s.addFault(at, "a sealed file is taken only by itself: save it, and read it with hotline envelope read")
	case path.Ext(name) == ".gpg" || path.Ext(name) == ".pgp":
		s.addFault(at, encrypted, "OpenPGP")
	case strings.Contains(path.Base(name), hotline.EnvelopeSuffix) && !slices.Contains(companions, path.Ext(name)):
		s.addFault(at, "named like an envelope, but holds none: ask the sender for it again")
	case name != "" && !strings.HasSuffix(name, "/"):
		s.notePartWithoutEnvelope(at)
	}
}

// notePartWithoutEnvelope notes a part in which no envelope was found, because the part may be an
// envelope that is damaged beyond recognition.
func (s *envelopeFinder) notePartWithoutEnvelope(at partPath) {
	switch n := len(s.Skipped); {
	case n < maxFaults:
		s.Skipped = append(s.Skipped, hotline.Refuse(hotline.CodeMalformed, "%s holds no envelope", at))
	case n == maxFaults:
		s.Skipped = append(s.Skipped, hotline.Refuse(hotline.CodeMalformed, "further parts hold no envelope either"))
	}
}

// looksLikeDamagedEnvelope reports whether b begins like an envelope, but for a few changed bytes.
func looksLikeDamagedEnvelope(b []byte) bool {
	const mostChanged = 3
	if len(b) <= len(marker) {
		return false
	}
	changed := 0
	for i, c := range marker {
		if b[1+i] != c {
			changed++
		}
	}
	// The first byte must not be ASCII, because plain text may mention the name of the envelope
	// format.
	return changed <= mostChanged && b[0] >= utf8.RuneSelf
}

// companions are the extensions of signatures and checksums that travel next to a file.
var companions = []string{".asc", ".sig", ".p7s", ".md5", ".sha1", ".sha256", ".sha512"}

// marker is the format name that follows the first byte of every envelope (SPEC §9.7). It omits
// that first byte, so that an envelope damaged by a character set conversion is still found.
var marker = hotline.MustMarshal("hotline-envelope/1")

// scanRawBytes finds envelopes among other bytes. It cuts at each marker first: an incomplete
// envelope would otherwise swallow the start of the next one.
func (s *envelopeFinder) scanRawBytes(b []byte, at partPath) {
	for i := bytes.Index(b, marker); i >= 0 && !s.stopped; {
		start, end, next := max(i-1, 0), len(b), -1
		if n := bytes.Index(b[i+len(marker):], marker); n >= 0 {
			next = i + len(marker) + n
			end = next - 1
		}
		if list, _ := hotline.EnvelopesIn(b[start:end]); len(list) > 0 {
			s.addEnvelope(list[0])
		} else {
			s.addFault(at, "an envelope is incomplete or damaged")
		}
		if s.parts++; s.parts > maxParts {
			s.stopWithLimitFault(maxParts, "parts")
		}
		i = next
	}
}

func (s *envelopeFinder) addEnvelope(raw []byte) {
	s.results++
	switch {
	case slices.ContainsFunc(s.Envelopes, func(e []byte) bool { return bytes.Equal(e, raw) }):
	case len(s.Envelopes) == maxEnvelopes:
		s.stopWithLimitFault(maxEnvelopes, "envelopes")
	default:
		// The envelope is copied, because a slice would keep the whole file in memory.
		s.Envelopes = append(s.Envelopes, bytes.Clone(raw))
	}
}
