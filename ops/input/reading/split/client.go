package split

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// This file finds what the client of a web server has written into a line of a log. That text
// differs from line to line, so it must not decide how a line is read.

// Quotation matches a text in quotes, also one that is cut off.
var Quotation = lazy.Regexp(`"(?:[^"\\]|\\.)*(?:"|\\?$)`)

// Columns is [Positions] for the line of a log. If the line may hold a web request, only spaces
// separate its fields. So a path, a quoted text and a chain of proxies are one field each.
func Columns(line string) *Record {
	unquoted := Quotation().ReplaceAllString(line, `""`)
	if !values.ContainsFold(line, `"`, " /", "://") || Cells(line) != nil && hasSeparators(unquoted) {
		return Positions(line)
	}
	v := &Record{Text: line, Words: true, OwnText: unquoted}
	for i, word := range Words(line) {
		m := NewField(strconv.Itoa(i+1), strings.Trim(word, "()"), field.Other)
		if values.IsProtocol(m.Value) && word[0] != '"' {
			m.Kind = field.Protocol
		}
		v.Add(m)
	}
	return v
}

// hasSeparators reports whether a text has the separators of a table's row. The commas in a chain
// of addresses are none.
func hasSeparators(text string) bool {
	_, rest := values.FindAddresses(text)
	rest = strings.ReplaceAll(rest, "\x00, \x00", "")
	return slices.ContainsFunc([]string{"\t", ",", "|", ";"}, func(s string) bool { return strings.Count(rest, s) > 3 })
}

// Words cuts a line at its spaces, except within a time, a quoted text or a chain of addresses.
func Words(line string) (words []string) {
	found, rest := values.FindAddresses(line)
	_, rest, _ = values.FindStamps(rest)
	masked := []byte(rest)
	for _, at := range Quotation().FindAllStringIndex(line, -1) {
		values.Blank(masked, at[0], at[1])
	}
	for _, m := range found {
		if strings.HasSuffix(line[:m.From], ", ") {
			values.Blank(masked, m.From-1, m.From)
		}
	}
	for _, at := range nonSpace().FindAllIndex(masked, -1) {
		words = append(words, line[at[0]:at[1]])
	}
	return words
}

// Chain returns the addresses with which a text ends, with the commas between them, or "". Each
// proxy appends one to X-Forwarded-For, but the client may begin that header with anything.
func Chain(text string) (chain string) {
	for end := len(text); end >= 0; {
		comma := strings.LastIndexByte(text[:end], ',')
		item := strings.TrimLeft(text[comma+1:end], " +") // IIS writes a plus for a space.
		if !mayBeginAddress(item) || !values.MayBeAddress(item) || !isWholeAddress(item) {
			break
		}
		chain = text[end-len(item):]
		end = comma
	}
	return chain
}

// Named is a part of a field that holds several values, such as "for=192.0.2.1;proto=https".
type Named struct{ Name, Value string }

// nameOfPart matches a name with what follows it. After the first, a colon needs a space, since it
// may be that of IPv6.
var nameOfPart = lazy.Regexp(`^([A-Za-z][\w-]*)[=:] *|[ ;,]([A-Za-z][\w-]*)(?:=|: +)`)

// NamedParts cuts a text at the names in it. The first part has no name. It returns nil unless the
// text is such a list, and so for a request, a URL and a user agent.
func NamedParts(text string) (parts []Named) {
	if !hasNamedParts(text) {
		return nil
	}
	name, from := "", 0
	for _, m := range nameOfPart().FindAllStringSubmatchIndex(text, -1) {
		if m[2] >= 0 && text[m[3]] == ':' && mayBeginAddress(text) {
			continue
		}
		parts = append(parts, Named{name, strings.TrimRight(text[from:m[0]], " ;,")})
		name, from = text[max(m[2], m[4]):max(m[3], m[5])], m[1]
	}
	return append(parts, Named{name, strings.TrimRight(text[from:], " ;,")})
}

// hasNamedParts reports whether a text begins with a name or an address. A client may begin the
// header Forwarded with anything, but the proxy appends its own element.
func hasNamedParts(text string) bool {
	i := 0
	for i < len(text) && (values.IsLetter(rune(text[i])) || values.IsDigit(text[i]) || text[i] == '-' || text[i] == '_') {
		i++
	}
	beginsWithName := i > 0 && i < len(text) && (text[i] == '=' || text[i] == ':' && !strings.HasPrefix(text[i:], ":/"))
	return beginsWithName || mayBeginAddress(text) || strings.Contains(text, ", for=")
}

// clientNames end the names of the members in JSON that hold a client's text, or an id of the
// request.
var clientNames = strings.Fields("uri url path query query_string querystring args request referer referrer agent " +
	".ua cookie .host http_host requesthost uid rayid request_id requestid req_id trace_id traceid")

// isClientMember reports whether a text in JSON says nothing about a row. One that begins with an
// address may do so, whatever its name.
func isClientMember(path, text string) bool {
	if mayBeginAddress(text) && values.MayBeAddress(text) {
		return false
	}
	return slices.ContainsFunc(clientNames, func(end string) bool {
		if len(path) < len(end) {
			return end[0] == '.' && strings.EqualFold(path, end[1:])
		}
		return strings.EqualFold(path[len(path)-len(end):], end)
	})
}

// clientText matches the start of a request, a path, a URL and a user agent.
var clientText = lazy.Regexp(`^(?:[A-Z]+ )?(?:/|\w+://)|^[A-Za-z][\w.-]*/\d+\.\d+(?:$|[ +]|\.\d+(?:$|[ +]))`)

// IsClientText reports whether a client has written the value of a field.
func (m Field) IsClientText() bool { return clientText().MatchString(m.Value) }
