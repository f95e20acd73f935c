package enclosed

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"

	"github.com/richardlehane/mscfb"

	"example.org/hotline/hotline/packed"
)

const (
	// the first bytes of an Outlook winmail.dat file
	tnefMagic = "\x78\x9f\x3e\x22"
	// compoundMagic begins a saved Outlook mail (.msg) or an old Office file.
	compoundMagic = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
)

// scanTNEF searches the attributes of a winmail.dat (MS-OXTNEF). After the signature and a key of
// two bytes, each attribute has a level, an id, a length, its data and a checksum.
func (s *envelopeFinder) scanTNEF(b []byte, at partPath) {
	const head, checksum = 9, 2
	const attachTitle, attachData = 0x00018010, 0x0006800f
	name := ""
	// A line end may follow the last attribute.
	for b = b[min(len(b), len(tnefMagic)+2):]; len(b) > len("\r\n") && !s.stopped; {
		if len(b) < head || int64(binary.LittleEndian.Uint32(b[5:])) > int64(len(b)-head) {
			s.addFault(at, "the winmail.dat is incomplete or damaged: ask the sender for it again")
			s.scanRawBytes(b, at)
			return
		}
		id, data := binary.LittleEndian.Uint32(b[1:]), b[head:head+int(binary.LittleEndian.Uint32(b[5:]))]
		b = b[min(len(b), head+len(data)+checksum):]
		switch nested := bytes.Index(data, []byte(tnefMagic)); {
		case id == attachTitle:
			name = strings.TrimRight(string(data), "\x00")
		case id == attachData:
			s.scanFile(data, name, at.child(name))
			name = ""
		case nested >= 0: // The property list holds an attached mail.
			s.scanByType(extractNestedTNEF(data, nested), at.child(name))
		default:
			s.scanByType(data, at.child(""))
		}
	}
}

// extractNestedTNEF returns the attached mail that starts at an offset in a TNEF property list. The
// mail is preceded by a length and an interface id; the length counts the id too.
func extractNestedTNEF(data []byte, offset int) []byte {
	const id = 16
	stream := data[offset:]
	if offset >= id+4 {
		if n := int64(binary.LittleEndian.Uint32(data[offset-id-4:])) - id; n > 0 && n < int64(len(stream)) {
			return stream[:n]
		}
	}
	return stream
}

// scanCompoundFile searches the streams of a compound file (MS-CFB), whose sectors may be in any
// order.
func (s *envelopeFinder) scanCompoundFile(b []byte, at partPath) {
	// An entry of the directory has 128 bytes. Only a loop of sectors makes it longer than the
	// file.
	const maxDirectory = 4 * 128 * maxParts
	file, err := packed.ReadIndex(bytes.NewReader(b), int64(min(maxDirectory, 2*len(b))), mscfb.New)
	if errors.Is(err, packed.ErrTooManyEntries) && len(b) > maxDirectory {
		s.stopWithLimitFault(maxParts, "parts")
		return
	} else if err != nil {
		s.addFault(at, "the Outlook or Office file is incomplete or damaged: save its attachments, and read those")
		return
	}
	for _, stream := range file.File {
		if stream.Size > 0 && !stream.FileInfo().IsDir() {
			s.scanArchiveMember(stream, "", at)
		}
	}
}
