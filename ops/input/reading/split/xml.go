package split

import (
	"cmp"
	"encoding/xml"
	"io"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// xmlStart matches a start tag, perhaps after the dash with which viewers fold an element.
var xmlStart = lazy.Regexp(`(?:^[-+] *|^| )(<(?:\?xml |[A-Za-z][\w:.-]*(?:>|$|\s+[\w:.-]+ ?=)))`)

// xmlWrappers are left out of the names of fields, as Windows leaves them out of its other views.
const xmlWrappers = "Events Event System EventData UserData"

// element returns the element that starts in the first line, perhaps after a header of syslog, and
// how many lines it has. That is 0 if there is none with an address in a field.
func (s *Splitter) element(lines []string) (p Part, n int) {
	first := strings.TrimSpace(lines[0])
	if !strings.Contains(first, "<") || s.notXML > maxDepth {
		return p, 0
	}
	m := xmlStart().FindStringSubmatchIndex(first)
	if m == nil || !IsHeader(first[:m[2]]) {
		return p, 0
	}
	in := &lineReader{lines: lines, taken: 1, rest: first[m[2]:] + "\n"}
	dec := xml.NewDecoder(in)
	dec.Strict = false // Entities have been replaced, so an ampersand may stand alone.
	dec.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	var list []*Record
	for size, counted := len(in.rest), 1; ; {
		shared, records, err := s.flattenXML(dec, "", 0)
		if len(records) == 0 {
			shared, records = nil, [][]Field{shared}
		}
		list = append(list, s.recordsOf(shared, records, first[:m[0]])...)
		for ; counted < in.taken; counted++ {
			size += len(lines[counted]) + 1
		}
		last := lines[in.taken-1]
		if in.taken == 1 {
			last = first
		}
		unread := max(size-int(dec.InputOffset())-len("\n"), 0)
		rest := last[max(len(last)-unread, 0):]
		if err == nil && strings.HasPrefix(strings.TrimSpace(rest), "<") { // Windows exports events without a line between.
			continue
		}
		hasAddress := slices.ContainsFunc(list, func(v *Record) bool {
			return slices.ContainsFunc(v.Fields, func(m Field) bool { return m.Whole && m.Name != "" })
		})
		// Other markup may only be wrapped around lines of a log.
		if err != nil || !hasAddress && !strings.Contains(first, "<Event") || NewField("", rest, field.Other).HasAddress() {
			s.notXML += min(in.taken-1, 1) // Each attempt may read to the end of the text.
			return p, 0
		}
		p = s.tree(list, first)
		for _, line := range lines[1:in.taken] {
			p.Marks.ReadTitle(line)
		}
		return p, in.taken
	}
}

// flattenXML is flatten for the content of an element. At depth 0 it reads one whole element.
func (s *Splitter) flattenXML(dec *xml.Decoder, path string, depth int) (shared []Field, records [][]Field, err error) {
	var text strings.Builder
	var order []string
	children, leaf := map[string][][]Field{}, true
	for done := false; !done; {
		token, err := dec.Token()
		if err != nil || depth > maxDepth {
			return nil, nil, cmp.Or(err, io.ErrUnexpectedEOF)
		}
		switch token := token.(type) {
		case xml.CharData:
			text.Write(token)
		case xml.EndElement:
			done = true
		case xml.StartElement:
			name, own := s.nameOfElement(token, path, depth)
			content, inner, err := s.flattenXML(dec, name, depth+1)
			if own = append(own, content...); err != nil {
				return nil, nil, err
			} else if len(inner) > 0 {
				records = append(records, s.inherit(own, inner)...)
			} else if key := token.Name.Local + " " + name; len(own) > 1 && slices.ContainsFunc(own, Field.HasAddress) {
				if children[key] = append(children[key], own); len(children[key]) == 1 {
					order = append(order, key)
				}
			} else {
				shared = append(shared, own...)
			}
			leaf, done = false, depth == 0
		}
	}
	for _, key := range order { // As in a list of JSON, several alike are records.
		if alike := children[key]; len(alike) > 1 {
			records = append(records, alike...)
		} else {
			shared = append(shared, alike[0]...)
		}
	}
	if value := strings.TrimSpace(text.String()); leaf && value != "" {
		shared = append(shared, s.jsonMember(path, value))
	} else if len(records) > 0 && path == "" && depth == 1 {
		shared = nil // These are events without an address.
	}
	return shared, records, nil
}

// nameOfElement returns the path of an element, and its attributes as fields. Windows writes the
// name of a field as an attribute.
func (s *Splitter) nameOfElement(e xml.StartElement, path string, depth int) (name string, attributes []Field) {
	join := func(path, name string) string {
		name = strings.Trim(path+"."+name, ".")
		return name[:min(len(name), maxName)]
	}
	if len(e.Attr) == 1 && strings.EqualFold(e.Attr[0].Name.Local, "name") && e.Name.Local != "Provider" {
		return join(path, e.Attr[0].Value), nil
	}
	if name = join(path, e.Name.Local); values.HasWord(xmlWrappers, e.Name.Local) || depth == 0 && s.Names.Kind(name) == field.Other {
		name = path
	}
	for _, a := range e.Attr {
		if a.Name.Local != "xmlns" && a.Name.Space != "xmlns" {
			attributes = append(attributes, s.jsonMember(join(name, a.Name.Local), a.Value))
		}
	}
	return name, attributes
}
