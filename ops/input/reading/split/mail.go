package split

import (
	"cmp"
	"errors"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"slices"
	"strings"

	"github.com/emersion/go-message"
	"golang.org/x/text/encoding/htmlindex"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
)

// This file turns the saved mails in a text into what a mail program shows. People paste a mail
// with notes around it, or with only some of its head, so the head is searched for. Libraries
// decode what is found.

// The limits for all mails of one text.
const (
	maxMailDepth = 8
	maxMailParts = 100
)

var (
	headerLine  = lazy.Regexp(`^([A-Za-z][\w-]*):(?:\s|$|=\?)`)
	encodedWord = lazy.Regexp(`=\?[\w*:.-]+\?[BbQq]\?[^?]*\?=`)
	quotedHead  = lazy.Regexp(`(?im)^>[> ]*(?:content-transfer-encoding:|subject:.*=\?)`)
	quoteMarks  = lazy.Regexp(`(?m)^(?: {0,3}>)+ ?`)
	nextMail    = lazy.Regexp(`(?m)^From \S+ +\w{3} \w{3} [ \d]\d \d\d:`) // in an mbox file
	base64Lines = lazy.Regexp(`^\s*(?:[A-Za-z0-9+/]+[ \t]*(?:\n|$))*(?:[A-Za-z0-9+/]*={1,2}[ \t]*(?:\n|$))?`)
	longBase64  = lazy.Regexp(`(?m)^[A-Za-z0-9+/=]{16,}[ \t]*$`)
	plainWords  = lazy.Regexp(`^\s*\S+ \S+ \S`)
	// plainField matches a field such as SRC=203.0.113.9, of which decoding would make 3.0.113.9.
	plainField = lazy.Regexp(`[A-Za-z]=(?:[0-7]\d[\d.:]|[13-7]\d|2[1-9])`)
	// softBreak matches an address that quoted-printable has cut in two.
	softBreak = lazy.Regexp(`[\d.]*\d[.:][\da-f]*=\n[\d.:]`)
)

type mailDecoder struct {
	*values.Remarks
	links []string
	parts int
}

// decodeMail returns text with its mails and its HTML decoded.
func decodeMail(text string, into *Text) (string, *values.Problem) {
	// Corrections follow the mail, and are not in its encoding.
	end := len(text)
	for end > 0 {
		start := strings.LastIndexByte(strings.TrimRight(text[:end], " \n"), '\n') + 1
		if !strings.HasPrefix(text[start:], correction.Prefix) {
			break
		}
		end = start
	}
	m := &mailDecoder{Remarks: &into.Remarks}
	decoded, wrong := m.text(text[:end], 0)
	if wrong != nil {
		return "", wrong
	}
	into.Links = m.links
	var at []int
	if strings.Contains(decoded, "=\n") {
		at = softBreak().FindStringIndex(decoded)
	}
	if at != nil {
		return "", &values.Problem{Line: strings.Count(decoded[:at[0]], "\n") + 1, Text: values.Shorten(decoded[at[0] : at[1]-2]),
			Cause: values.MailEncoding}
	} else if end < len(text) {
		decoded = strings.TrimSuffix(decoded, "\n") + "\n" + text[end:]
	}
	return decoded, nil
}

// text decodes each mail in a text, and keeps what is around them.
func (m *mailDecoder) text(text string, depth int) (string, *values.Problem) {
	if htmlStart().MatchString(text) && strings.HasSuffix(strings.TrimSpace(text), ">") {
		return m.html(text), nil
	}
	var out strings.Builder
	for rest := text; rest != ""; {
		header, after := readHead(rest)
		if !isMIME(header, len(rest) == len(text)) {
			if header.Len() == 0 {
				if line, _, _ := strings.Cut(rest, "\n"); strings.HasPrefix(line, ">") && quotedHead().MatchString(line) {
					before := text[:len(text)-len(rest)]
					return m.unquoted(before, rest, depth)
				}
				_, after, _ = strings.Cut(rest, "\n")
			}
			out.WriteString(rest[:len(rest)-len(after)])
			rest = after
			continue
		}
		line := strings.Count(text[:len(text)-len(rest)], "\n") + 1
		body := after
		if rest = ""; nextMail().MatchString(after) {
			at := nextMail().FindStringIndex(after)[0]
			body, rest = after[:at], "X-Mailbox: "+after[at:]
			text = text[:len(text)-len(after)+at] + rest
		}
		decoded, wrong := m.entity(header, body, depth)
		if wrong != nil {
			wrong.Line = line
			return "", wrong
		}
		out.WriteString(decoded)
	}
	return out.String(), nil
}

// unquoted decodes a text in which a reply quotes an encoded mail.
func (m *mailDecoder) unquoted(before, rest string, depth int) (string, *values.Problem) {
	if depth > maxMailDepth {
		return "", &values.Problem{Line: strings.Count(before, "\n") + 1, Text: ">", Cause: values.MailParts}
	}
	return m.text(quoteMarks().ReplaceAllString(before+rest, ""), depth+1)
}

// readHead returns the headers at the start of a text, and what follows. Unlike message.Read, it
// needs no empty line after them, and drops the no-break spaces of a text copied from a web page.
func readHead(text string) (header message.Header, rest string) {
	var fields [][2]string
	for rest = text; ; {
		line, after, _ := strings.Cut(rest, "\n")
		found := headerLine().FindStringSubmatch(line)
		if found == nil {
			break
		}
		parts := []string{strings.TrimSpace(line[len(found[1])+1:])}
		for rest = after; strings.HasPrefix(rest, " ") || strings.HasPrefix(rest, "\t"); rest = after {
			if line, after, _ = strings.Cut(rest, "\n"); strings.TrimSpace(line) == "" {
				break
			}
			parts = append(parts, strings.TrimSpace(line))
		}
		fields = append(fields, [2]string{found[1], strings.Join(parts, " ")})
	}
	for _, f := range slices.Backward(fields) { // Add puts a field at the top.
		header.Add(f[0], f[1])
	}
	return header, rest
}

// isMIME reports whether headers are those of an encoded mail. Content-Type alone may also be part
// of an HTTP request in a log.
func isMIME(h message.Header, atStart bool) bool {
	return h.Get("Content-Transfer-Encoding")+h.Get("Mime-Version") != "" || strings.Contains(h.Get("Subject"), "=?") ||
		h.Get("Content-Type") != "" && (atStart || h.Get("Subject")+h.Get("Received") != "")
}

// words knows the character sets of browsers, which read Outlook's "iso-8859-1" as Windows-1252.
// message.CharsetReader stays unset: it holds for the whole program, and would also convert the
// envelopes that travel in parts of type text.
var words = mime.WordDecoder{CharsetReader: func(charset string, in io.Reader) (io.Reader, error) {
	charset, _, _ = strings.Cut(charset, "*") // a language may follow
	encoding, err := htmlindex.Get(charset)
	if err != nil {
		return nil, err
	}
	return encoding.NewDecoder().Reader(in), nil
}}

// showHead returns decoded headers, one on each line and in a form that gives no row.
func showHead(header message.Header) (string, *values.Problem) {
	var out strings.Builder
	for fields := header.Fields(); fields.Next(); {
		name, raw := fields.Key(), fields.Value()
		value, err := words.DecodeHeader(raw)
		if err != nil {
			value = raw
		}
		if name == "Subject" && encodedWord().MatchString(value) { // It may hide a label.
			return "", values.NewProblem(values.MailEncoding, name+": "+raw)
		}
		// A form such as "Source: 198.51.100.77" may follow the head without an empty line.
		if name != "Subject" && (field.Named(name) == field.Other || values.HasWord("From To Date", name)) {
			name = "X-" + name
		}
		out.WriteString(name + ": " + cmp.Or(strings.Join(strings.Fields(value), " "), "-") + "\n")
	}
	return out.String(), nil
}

// entity returns the head and the content of a mail or of one of its parts.
func (m *mailDecoder) entity(header message.Header, body string, depth int) (string, *values.Problem) {
	kind, params, err := header.ContentType()
	if err != nil {
		kind, _, _ = strings.Cut(strings.ToLower(kind), ";")
	}
	_, disposition, _ := header.ContentDisposition()
	name := cmp.Or(disposition["filename"], params["name"], kind, "text/plain")
	if decoded, err := words.DecodeHeader(name); err == nil {
		name = decoded
	}
	m.ReadTitle(name)
	if m.parts++; m.parts > maxMailParts || depth > maxMailDepth {
		return "", values.NewProblem(values.MailParts, name)
	}
	head, wrong := showHead(header)
	if wrong != nil {
		return "", wrong
	}
	if strings.HasPrefix(kind, "multipart/") {
		body, wrong = m.multipart(kind, params["boundary"], body, depth+1)
		return head + body, wrong
	}
	transfer := strings.ToLower(header.Get("Content-Transfer-Encoding"))
	if transfer == "base64" && plainWords().MatchString(body) && !longBase64().MatchString(body) {
		transfer, kind = "", "" // Somebody has quoted a head above the text that they saw.
	}
	content, after, err := decodeBody(transfer, params["charset"], body)
	if err != nil {
		return "", values.NewProblem(values.MailEncoding, name+" ("+strings.TrimSpace(transfer+" "+params["charset"])+")")
	}
	plain, err := strict.Text(content)
	isText := kind == "" || strings.HasPrefix(kind, "text/")
	switch content := string(plain); {
	case err != nil && isText:
		return "", values.NewProblem(values.MailEncoding, name+" ("+cmp.Or(params["charset"], "UTF-8")+")")
	case err != nil, !isText && strings.Contains(content, "\x00"), notText().MatchString(kind), notText().MatchString(content):
		values.AddName(&m.Attached, name)
		body = ""
	case kind == "text/html":
		body = m.html(content)
	default:
		if body, wrong = m.text(content, depth+1); wrong != nil {
			return "", wrong
		}
	}
	after, wrong = m.text(after, depth+1)
	return head + strings.TrimSuffix(body, "\n") + "\n" + after, wrong
}

// notText matches the types and the beginnings of files that may be valid UTF-8 and yet no text.
var notText = lazy.Regexp(`^(?:(?:image|audio|video)/|application/(?:pdf|pgp-|(?:x-)?pkcs7)|%PDF-|\{\\rtf|\s*-----BEGIN PGP MESSAGE)`)

// decodeBody undoes the transfer encoding and the character set. It also returns the text that
// follows base64, such as a mailing list's footer.
func decodeBody(transfer, charset, body string) (content []byte, after string, err error) {
	switch transfer {
	case "", "7bit", "8bit", "binary":
		return []byte(body), "", nil // The whole text is UTF-8 already.
	case "quoted-printable":
		if !strings.Contains(body, "=3D") && plainField().MatchString(body) {
			return nil, "", errors.New("decoded already")
		}
	case "base64":
		encoded := base64Lines().FindString(body)
		if after = body[len(encoded):]; strings.TrimSpace(after) != "" &&
			(strings.TrimSpace(encoded) == "" || after[0] != '\n' && !strings.Contains(encoded, "=")) {
			return nil, "", errors.New("not base64")
		}
		body = encoded
	}

	// With a Content-Type, New would report a character set in place of an unknown encoding.
	var header message.Header
	header.Set("Content-Transfer-Encoding", transfer)
	entity, err := message.New(header, strings.NewReader(body))
	if err != nil {
		return nil, "", err
	}
	in := entity.Body
	if charset != "" && !values.HasWord("utf-8 utf8 us-ascii utf-16", strings.ToLower(charset)) {
		if in, err = words.CharsetReader(charset, in); err != nil {
			return nil, "", err
		}
	}
	content, err = io.ReadAll(in)
	return content, after, err
}

// multipart returns the parts of a body with the text before and after them.
func (m *mailDecoder) multipart(kind, boundary, body string, depth int) (string, *values.Problem) {
	before, _, opens := strings.Cut(body, "\n--"+boundary)
	if strings.HasPrefix(body, "--"+boundary) {
		before, opens = "", true
	}
	_, after, closes := strings.Cut(body, "\n--"+boundary+"--")
	if boundary == "" || !opens || !closes {
		return "", values.NewProblem(values.MailEncoding, kind)
	}
	// The reader of go-message sets no limit on a part's head, and takes an inner boundary such as
	// "b-1" for the outer one, "b".
	var parts []string
	for reader := multipart.NewReader(strings.NewReader(body), boundary); ; {
		part, err := reader.NextRawPart()
		if err == io.EOF {
			break
		} else if err != nil {
			return "", values.NewProblem(values.MailEncoding, kind)
		}
		raw, err := io.ReadAll(part)
		if err != nil {
			return "", values.NewProblem(values.MailEncoding, kind)
		}
		text, wrong := m.entity(message.HeaderFromMap(part.Header), string(raw), depth)
		if wrong != nil {
			return "", wrong
		}
		parts = append(parts, text)
	}
	if kind == "multipart/alternative" {
		parts = []string{m.fullest(parts)}
	}
	after, wrong := m.text(after, depth)
	return before + "\n" + strings.Join(parts, "\n") + after, wrong
}

// fullest returns the first version of a text that has the most addresses. The marks of all
// versions count, and their addresses are named if no row has them.
func (m *mailDecoder) fullest(versions []string) (best string) {
	most := -1
	var all []map[string]bool
	var kept map[string]bool
	for _, text := range versions {
		addresses := map[string]bool{}
		for line := range strings.Lines(normalize(text)) {
			m.ReadTitle(line)
			found, _ := values.FindAddresses(line)
			for _, a := range found {
				addresses[a.Address()] = true
			}
		}
		if all = append(all, addresses); len(addresses) > most {
			best, kept, most = text, addresses, len(addresses)
		}
	}
	for _, addresses := range all {
		for _, a := range slices.Sorted(maps.Keys(addresses)) {
			if !kept[a] {
				values.AddName(&m.Unused, a)
			}
		}
	}
	return best
}

func (m *mailDecoder) html(source string) string {
	text, links := textOfHTML(source)
	m.links = append(m.links, links...)
	m.Label = hotline.StrictestTLP(m.Label, values.Label(normalize(text))) // Its words may be in two paragraphs.
	return text
}
