package assign

import (
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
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
	if found, _ := values.FindAddresses(rest); len(found) == 0 && !strings.Contains(rest, `\x22`) {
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
			for _, chain := range chainsIn(text) {
				m := split.NewField("forwarded", chain, field.Forwarded)
				isUpstream := m.HasAddress() && m.Found[0].Port != 0 && word[0] != '"'
				if m.HasAddress() && !isUpstream {
					v.Fields = append(v.Fields, m)
				}
			}
		}
	}
}

// escapedQuotes removes the quotation marks within a quoted field, as servers log them.
var escapedQuotes = strings.NewReplacer(`\x22`, "", `\"`, "", `\`, "")

// chainsIn returns the chains of addresses in one field, which may be a list of named values.
func chainsIn(text string) (chains []string) {
	parts := split.NamedParts(text)
	if len(parts) < 2 {
		return []string{split.Chain(text)}
	}
	for _, part := range parts {
		value := escapedQuotes.Replace(part.Value)
		if isOfProxy := part.Name == "by"; isOfProxy || field.LeanOf(part.Name) < field.Neutral {
			// A client may have written this name, so what a proxy appends to it still counts.
			_, value, _ = strings.Cut(value, ",")
		}
		for _, word := range split.Words(value) {
			chains = append(chains, split.Chain(word))
		}
	}
	return chains
}

// hasForwarded reports whether a person must choose between the source of a pasted record and an
// address that it has forwarded. v has its forwarded fields marked.
func hasForwarded(v *split.Record) bool {
	source := slices.IndexFunc(v.Fields, func(m split.Field) bool { return m.Kind == field.Source })
	isOther := func(x values.Mention) bool {
		return ipaddr.IsPublic(x.Addr) && x.Address() != v.Fields[source].Value
	}
	return slices.ContainsFunc(v.Fields, func(m split.Field) bool {
		return m.Kind == field.Forwarded && slices.ContainsFunc(m.Found, isOther)
	})
}

// choosesForAll reports whether one choice settles all lines with a forwarded address. Otherwise a
// person gives roles to their fields.
func (d *reader) choosesForAll() bool { return d.isStream || d.forwarded != "" }

// Chain returns the forwarded addresses among which a person must choose, or nil if the record has
// only one candidate for its source. It leaves the record one source.
func (r *Record) Chain() []values.End {
	chain := r.Forwarded
	if r.SourceIsChain && len(r.Sources) > 1 {
		all := r.Sources
		chain = slices.DeleteFunc(slices.Clone(all), func(e values.End) bool { return !ipaddr.IsPublic(e.Addr) })
		r.Sources = all[len(all)-1:]
		if len(chain) > 0 {
			r.Sources = chain[len(chain)-1:]
		}
	}
	if len(r.Sources) != 1 || !slices.ContainsFunc(chain, func(e values.End) bool { return e.Addr != r.Sources[0].Addr }) {
		return nil
	}
	return chain
}

// Chosen returns the source that a choice gives to a record with a chain, and the addresses that it
// makes proxies. ok is false if it gives no source.
func (r *Record) Chosen(choice correction.Forwarded, chain []values.End) (source values.End, proxies []netip.Addr, ok bool) {
	last := len(chain) - 1
	if !r.SourceIsChain {
		proxies = []netip.Addr{r.Sources[0].Addr}
	}
	switch choice {
	case correction.Connected:
		return r.Sources[0], nil, true
	case correction.First:
		return chain[0], proxies, true
	case correction.Last:
		return chain[last], proxies, true
	case correction.SecondLast:
		// A request that went straight to the inner of two proxies has only its client in the chain.
		if last == 0 || chain[last-1].Addr == chain[last].Addr {
			return chain[last], proxies, true
		}
		return chain[last-1], append(proxies, chain[last].Addr), true
	}
	return values.End{}, proxies, false
}

// Choose gives a record the source of [Record.Chosen].
func (r *Record) Choose(choice correction.Forwarded, chain []values.End) (proxies []netip.Addr, ok bool) {
	source, proxies, ok := r.Chosen(choice, chain)
	if ok && choice != correction.Connected {
		r.Sources, r.SourcePort = []values.End{source}, 0 // The port is the proxy's.
	}
	return proxies, ok
}

// applyForwarded applies a person's choice to a pasted record. It returns false if that leaves the
// record out.
func (d *reader) applyForwarded(r *Record) bool {
	if d.forwarded == "" {
		return true
	}
	chain := r.Chain()
	if chain == nil {
		return true
	}
	proxies, ok := r.Choose(d.forwarded, chain)
	for _, addr := range proxies {
		d.proxies[addr] = true
	}
	return ok
}

// leavesChainOpen reports whether a mapping that was written without this record in view makes a
// whole chain the source. Its proxies, and what the client has made up, would all be accused.
func (d *reader) leavesChainOpen(m *mapping, v *split.Record) bool {
	i := m.find(v, "", field.Source)
	return !m.chosen && !d.choosesForAll() && i >= 0 && len(v.Fields[i].Found) > 1 && field.NamesForwarded(v.Fields[i].Key)
}

// noteMappedProxy notes the address that connected, if a mapping makes a forwarded one the source
// of a pasted record.
func (d *reader) noteMappedProxy(m *mapping, v *split.Record, isFormatted bool) {
	source := m.find(v, "", field.Source)
	if d.isStream || source < 0 || !v.Fields[source].HasAddress() {
		return
	}
	peer := -1
	if isFormatted {
		peer = slices.IndexFunc(v.Fields, split.Field.HasAddress)
	} else if field.NamesForwarded(strings.TrimRight(v.Fields[source].Key, ".0123456789")) {
		peer = slices.IndexFunc(v.Fields, func(x split.Field) bool { return x.Kind == field.Source && x.HasAddress() })
	}
	if peer >= 0 && v.Fields[peer].Found[0].Addr != v.Fields[source].Found[0].Addr {
		d.proxies[v.Fields[peer].Found[0].Addr] = true
	}
}

// skipProxies leaves out the requests that a proxy has made itself, such as its health checks.
func (d *reader) skipProxies() {
	d.Records = slices.DeleteFunc(d.Records, func(r *Record) bool {
		isProxy := r.Exact == nil && len(r.Sources) == 1 && d.proxies[r.Sources[0].Addr] && (r.Named || r.formatted)
		if isProxy {
			d.Skip(r.Line)
		}
		return isProxy
	})
}
