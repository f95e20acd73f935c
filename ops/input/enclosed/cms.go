package enclosed

// encrypted is the error text for a part that only the recipient's own tools can decrypt.
const encrypted = "encrypted with %s: decrypt it, and read the result"

// Object identifiers of CMS content types (RFC 5652, RFC 5083), as encoded in BER.
const (
	oidPKCS7         = "\x2a\x86\x48\x86\xf7\x0d\x01\x07"
	oidSigned        = oidPKCS7 + "\x02"
	oidData          = oidPKCS7 + "\x01"
	oidEnveloped     = oidPKCS7 + "\x03"
	oidEncrypted     = oidPKCS7 + "\x06"
	oidAuthEnveloped = "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x17"
	oidCompressed    = "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x09"
)

// BER tags.
const (
	tagEnd         = 0x00
	tagOctets      = 0x04
	tagOID         = 0x06
	tagSequence    = 0x30
	tagExplicit    = 0xa0
	tagConstructed = 0x20 // the tag bit that marks a constructed BER value
)

// scanCMS searches b if it is an S/MIME body, and reports whether it is one. The signature is not
// checked, because an envelope's content has its own.
//
// The CMS libraries for Go parse BER recursively and without a depth limit, so one mail could
// overflow the stack of a node. Finding the content takes only a flat pass.
func (s *envelopeFinder) scanCMS(b []byte, at partPath) (isCMS bool) {
	outer, _, rest := nextBERElement(b)
	tag, oid, rest := nextBERElement(rest)
	if outer != tagSequence || tag != tagOID {
		return false
	}
	switch string(oid) {
	case oidSigned:
		content, complete := extractSignedContent(rest)
		before := len(s.Faults)
		s.scanDecoded(content, "", at)
		if !complete && len(s.Faults) == before {
			s.addFault(at, "the signed mail is incomplete or damaged: ask the sender for it again")
		}
	case oidEnveloped, oidEncrypted, oidAuthEnveloped:
		s.addFault(at, encrypted, "S/MIME")
	case oidCompressed:
		s.addFault(at, "compressed with S/MIME: save its attachments with a mail program, and read those")
	default:
		return false
	}
	return true
}

// extractSignedContent joins the pieces of the content of a SignedData. A detached signature has
// none.
func extractSignedContent(b []byte) (content []byte, complete bool) {
	inContent := false
	content = make([]byte, 0, len(b))
	for len(b) > 0 {
		var tag byte
		var value []byte
		switch tag, value, b = nextBERElement(b); {
		case !inContent:
			inContent = tag == tagOID && string(value) == oidData
		case tag == tagOctets:
			content = append(content, value...)
		case tag != tagExplicit && tag != tagOctets|tagConstructed && tag != tagEnd:
			return content, true
		}
	}
	return content, false
}

// nextBERElement splits off the first BER element of b. For a constructed element, rest starts at
// its first child. For a truncated element, value holds the bytes that are present.
func nextBERElement(b []byte) (tag byte, value, rest []byte) {
	if len(b) < 2 {
		return 0, nil, nil
	}
	tag, length, b := b[0], int64(b[1]), b[2:]
	if length >= 0x80 {
		digits := int(length - 0x80)
		if digits > min(4, len(b)) {
			return 0, nil, nil
		}
		length = 0
		for _, digit := range b[:digits] {
			length = length<<8 | int64(digit)
		}
		b = b[digits:]
	}
	if tag&tagConstructed != 0 {
		return tag, nil, b
	}
	length = min(length, int64(len(b)))
	return tag, b[:length], b[length:]
}
