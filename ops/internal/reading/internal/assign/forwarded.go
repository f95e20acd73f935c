package assign

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/internal/ipscope"
	"example.org/hotline/ops/internal/reading/internal/field"
	"example.org/hotline/ops/internal/reading/internal/split"
	"example.org/hotline/ops/internal/reading/internal/values"
)

// This file finds the addresses that a proxy has forwarded. They get no role here: only a person
// knows whether the source is a proxy, or a client has made them up.

// markForwarded marks the named fields that hold a forwarded address beside a source.
func markForwarded(v *split.Record) {
	if v.First(field.Source) < 0 {
		return
	}
	for i := range v.Fields {
		if m := &v.Fields[i]; m.Kind == field.Other && m.HasAddress() && field.NamesForwarded(m.Key) {
			m.Kind = field.Forwarded
		}
	}
}

var namedWord = lazy.Regexp(`^([\w-]+)=`)

// combinedLog matches a line of the combined log format, up to the end of its Referer and its
// User-Agent.
var combinedLog = lazy.Regexp(`^[^"]*\] "(?:[^"\\]|\\.)*" (?:\d+|-) (?:\d+|-)(?: "(?:[^"\\]|\\.)*"){2}`)

// endOfUserAgent returns the index after the User-Agent of a line in the combined log format, or 0.
// A client chooses that field and the Referer before it, so neither holds a forwarded address.
func endOfUserAgent(line string) int { return len(combinedLog().FindString(line)) }

// addForwarded adds the addresses that follow the source of a line in one of lineFormats. Each
// site appends them in its own way: bare, in quotes, with a name, or in HAProxy's braces.
func addForwarded(v *split.Record) {
	source := slices.IndexFunc(v.Fields, func(m split.Field) bool { return m.Kind == field.Source })
	for i := source + 1; i < len(v.Fields); i++ {
		if v.Fields[i].Kind == field.Source {
			v.Fields[i].Kind = field.Other // It is found again below, with the rest of its chain.
		}
	}
	_, rest, _ := strings.Cut(v.Text[len(v.Around):], v.Fields[source].Value)
	if found, _ := values.FindAddresses(rest); len(found) == 0 {
		return
	}
	if end := endOfUserAgent(v.Text); end > 0 {
		rest = v.Text[end:]
	}
	for _, word := range split.Words(rest) {
		if name := namedWord().FindStringSubmatch(word); name != nil {
			if field.LeanOf(name[1]) < field.Neutral {
				continue
			}
			word = word[len(name[0]):]
		}
		for text := range strings.SplitSeq(strings.Trim(word, `"{}`), "|") {
			m := split.NewField("forwarded", split.Chain(text), field.Forwarded)
			isUpstream := m.HasAddress() && m.Found[0].Port != 0 && word[0] != '"'
			if m.HasAddress() && !isUpstream {
				v.Fields = append(v.Fields, m)
			}
		}
	}
}

// asksAboutForwarded reports whether a person must choose between the source of a pasted record and
// an address that it has forwarded. v has its forwarded fields marked.
func (d *reader) asksAboutForwarded(v *split.Record) bool {
	source := slices.IndexFunc(v.Fields, func(m split.Field) bool { return m.Kind == field.Source })
	for _, m := range v.Fields {
		isOther := func(x values.Mention) bool {
			return ipscope.IsPublic(x.Addr) && x.Address() != v.Fields[source].Value
		}
		if m.Kind == field.Forwarded && slices.ContainsFunc(m.Found, isOther) {
			d.MayAsk = true
			return d.Asks
		}
	}
	return false
}
