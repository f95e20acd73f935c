package enclosed

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/emersion/go-message"
	"github.com/emersion/go-message/textproto"
)

// Size limits of the header of a mail and of a MIME part, in bytes.
const (
	maxHeader     = 1 << 20
	maxPartHeader = 256 << 10
)

// mboxStart matches the line that starts a mail in an mbox file (RFC 4155). It requires a header
// field after it, because not every program escapes "From " in a body.
var mboxStart = regexp.MustCompile(`\AFrom [^\n]*\n[!-9;-~]+:`)

// scanMail searches b for envelopes if it is a mail or an mbox file, and reports whether it is one.
func (s *envelopeFinder) scanMail(b []byte, at partPath) (isMail bool) {
	b = trimBOMAndNewlines(b)
	if mboxStart.Match(b) {
		s.scanMbox(b, at)
		return true
	}
	h, body, ok := s.splitHeaderAndBody(b)
	if ok {
		s.scanMIMEEntity(h, body, at)
	}
	return ok
}

func trimBOMAndNewlines(b []byte) []byte { return bytes.TrimLeft(b, "\ufeff\r\n") }

func (s *envelopeFinder) scanMbox(b []byte, at partPath) {
	for number := 1; len(b) > 0 && !s.stopped; number++ {
		_, b, _ = bytes.Cut(b, []byte("\n"))
		end := 0
		for line := range bytes.Lines(b) {
			if bytes.HasPrefix(line, []byte("From ")) && mboxStart.Match(b[end:]) {
				break
			}
			end += len(line)
		}
		s.scanByType(b[:end], at.child(fmt.Sprintf("mail %d", number)))
		b = b[end:]
	}
}

// splitHeaderAndBody returns the header and the body of a mail. ok is false for other bytes.
func (s *envelopeFinder) splitHeaderAndBody(b []byte) (h message.Header, body []byte, ok bool) {
	start := b[:min(len(b), maxHeader)]
	if !hasMailField(start) {
		return h, nil, false
	}
	head := bytes.NewReader(start)
	r := bufio.NewReader(head)
	fields, err := textproto.ReadHeader(r)
	if s.countFields(fields); err != nil || s.stopped {
		return h, nil, false
	}
	return message.Header{Header: fields}, b[int(head.Size())-head.Len()-r.Buffered():], true
}

// hasMailField reports whether a field that marks a mail precedes the first empty line. The lines
// of many logs are valid fields too, and must not count towards maxFields.
func hasMailField(b []byte) bool {
	known := []string{"From", "Subject", "Content-Type", "Content-Transfer-Encoding"}
	for line := range bytes.Lines(b) {
		if len(bytes.TrimRight(line, "\r\n")) == 0 {
			break
		}
		name, _, isField := bytes.Cut(line, []byte(":"))
		name = bytes.TrimRight(name, " \t")
		if isField && slices.ContainsFunc(known, func(k string) bool { return bytes.EqualFold(name, []byte(k)) }) {
			return true
		}
	}
	return false
}

func (s *envelopeFinder) countFields(h textproto.Header) {
	if s.fields += h.Len(); s.fields > maxFields {
		s.stopWithLimitFault(maxFields, "header fields")
	}
}

// scanMIMEEntity searches a mail or one of its MIME parts.
func (s *envelopeFinder) scanMIMEEntity(h message.Header, body []byte, at partPath) {
	kind, params, _ := h.ContentType()
	_, disposition, _ := h.ContentDisposition()
	name := cmp.Or(disposition["filename"], params["name"])
	switch {
	case kind == "message/partial":
		s.addFault(at, "the mail was split into several: join them with a mail program, and read the result")
		return
	case strings.HasPrefix(kind, "multipart/") && params["boundary"] != "":
		s.scanMultipart(body, params["boundary"], at.child(""))
		return
	}
	// The error is ignored: for an unknown charset or encoding, message.New still returns the
	// undecoded body.
	e, _ := message.New(h, bytes.NewReader(body))
	before, faults := s.results, len(s.Faults)
	b, err := s.readWithinLimits(e.Body)
	at = at.child(name)
	s.scanFile(b, name, at)
	if err != nil && len(s.Faults) == faults {
		// A list server's footer or another mail follows the encoded body, or the body is damaged.
		s.scanByType(body, at)
		if s.results == before && (name != "" || !strings.HasPrefix(kind, "text/")) {
			s.addFault(at, "a part of the mail cannot be decoded: %v", err)
		}
	}
	if s.results == before && kind != "" && !strings.HasPrefix(kind, "text/") {
		s.others = append(s.others, fmt.Sprintf("%.60q", cmp.Or(name, kind)))
		if name == "" {
			s.notePartWithoutEnvelope(at.child(kind))
		}
	}
}

// scanMultipart searches the parts of a MIME body, and also the text around them, which a MIME
// reader discards. That text holds the next of several concatenated mails, or the whole body if the
// boundary is wrong.
func (s *envelopeFinder) scanMultipart(body []byte, boundary string, at partPath) {
	if at.depth > maxDepth {
		s.scanByType(body, at) // scanByType reports that the nesting is too deep.
		return
	}
	first := bytes.Index(body, []byte("--"+boundary))
	if first < 0 {
		s.scanByType(body, at)
		return
	}
	s.scanByType(body[:first], at)
	faults := len(s.Faults)
	in := &io.LimitedReader{R: bytes.NewReader(body)}
	parts := textproto.NewMultipartReader(in, boundary)
	var err error
	for preamble := first; err == nil && !s.stopped; preamble = 0 {
		var part *textproto.Part
		in.N = int64(preamble + maxPartHeader) // The library sets no limit on a part's header.
		if part, err = parts.NextPart(); in.N == 0 {
			err = io.ErrUnexpectedEOF
		} else if err == nil {
			in.N = math.MaxInt64
			s.countFields(part.Header)
			var b []byte
			b, err = s.readWithinLimits(part)
			s.scanMIMEEntity(message.Header{Header: part.Header}, b, at)
		}
	}
	_, epilogue, closed := bytes.Cut(body, []byte("\n--"+boundary+"--"))
	// A truncated part has already been reported.
	if err != io.EOF && !s.stopped && (closed || len(s.Faults) == faults) {
		s.addFault(at, "the mail is incomplete or damaged, and envelopes may be missing: ask the sender for it again")
	}
	s.scanByType(epilogue, at)
}

// describeMail names a mail by its sender and subject, and the files attached to it.
func describeMail(raw []byte, attachmentNames []string) (senderAndSubject string) {
	if raw = trimBOMAndNewlines(raw); mboxStart.Match(raw) {
		_, raw, _ = bytes.Cut(raw, []byte("\n"))
	}
	h, _, ok := new(envelopeFinder).splitHeaderAndBody(raw)
	if !ok || !h.Has("From") {
		return "the file"
	}
	from, _ := h.Text("From") // the sender stays undecoded if the charset is unknown
	subject, _ := h.Text("Subject")
	text := fmt.Sprintf("the mail from %.80q, %.80q", from, subject)
	if len(attachmentNames) > 0 {
		text += ", but " + strings.Join(attachmentNames[:min(len(attachmentNames), 4)], ", ")
	}
	return text
}
