package assign

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file takes out the addresses that a client has only named: in its greeting, in a mail
// address, as a login, in a web request, or in a question to DNS. It can name any address there,
// so such an address is neither end of a row, and is not offered as one. The remarks still list it.

// claimed takes the place of such an address. It is a word, so the others keep their numbers.
const claimed = "_"

// claimContext has the texts around an address that show it to be a claim. after may be nil.
type claimContext struct{ before, after lazy.Pattern }

var (
	// inRequest matches what precedes an address in a link, in a request's path, or in its Host.
	inRequest = lazy.Regexp(`(?i)://\[?$|"[A-Z]+ [^" ]*$|\bhost[:=] ?"?$`)
	// ftpClient matches the start of "(user@client)", as some servers of FTP write it.
	ftpClient = lazy.Regexp(`\([^\s()]*@$`)
)

var claimContexts = []claimContext{
	{lazy.Regexp(`(?i)\b(?:helo|ehlo)(?:[=: ] ?| name )[<("']?\[?(?:IPv6:)?$`), nil},
	{lazy.Regexp(`(?i)\b(?:invalid|illegal|unknown) user ['"<]?$|\buser(?:name)?[ =]['<]$`), nil},
	{lazy.Regexp(`(?i)@\[(?:IPv6:)?$`), nil},
	{lazy.Regexp(`(?:<[^<>\s]*@|\bsips?:(?:[^<>\s@]*@)?)$`), nil},
	// Exim writes the greeting in parentheses, and then the address that connected.
	{lazy.Regexp(`\(\[?(?:IPv6:)?$`), lazy.Regexp(`^\]?\) \[[\da-fA-F]*[.:]`)},
	// To RADIUS, the client is the access point or gateway that passes a login on.
	{lazy.Regexp(`\(from client $`), lazy.Regexp(`^ port \d`)},
	{lazy.Regexp(`(?i)\bquery(?:\[\w+\] |: |(?: \(cache\))? ')$`), nil},
	{lazy.Regexp(`\($`), lazy.Regexp(`^\.?\): (?:query|view)\b`)},
}

// withoutClaims returns a text without the addresses that a client has only named.
func (d *reader) withoutClaims(text string) string {
	const longestBefore = 80
	found, _ := values.FindAddresses(text)
	isRequest := strings.Contains(text, " HTTP/")
	var own strings.Builder
	done := 0
	for _, m := range found {
		before, after := text[max(m.From-longestBefore, 0):m.From], text[m.To:]
		fits := func(c claimContext) bool {
			return c.before().MatchString(before) && (c.after == nil || c.after().MatchString(after))
		}
		isInID := len(found) > 1 && strings.HasSuffix(before, "@") && !ftpClient().MatchString(before)
		if isInID || isRequest && inRequest().MatchString(before) || slices.ContainsFunc(claimContexts, fits) {
			values.AddName(&d.Unused, m.Address())
			own.WriteString(text[done:m.From] + claimed)
			done = m.To
		}
	}
	return own.String() + text[done:]
}

// removeClaims is withoutClaims for the values of fields. It leaves the columns of a table, which a
// person may have named, and a field to which a person has given a role.
func (d *reader) removeClaims(v *split.Record) {
	for i, m := range v.Fields {
		if !m.HasAddress() || m.Kind.IsAddress() && m.Whole {
			continue
		}
		value := m.Value
		if !m.Whole {
			value = d.withoutClaims(value)
		} else if !v.Table && field.NamesClaim(m.Key) && !d.isMapped(m.Key) {
			d.NoteUnusedAddresses(value)
			value = claimed
		}
		if value != m.Value {
			v.Fields[i].Value = value
			v.Fields[i].Found = split.NewField("", value, m.Kind).Found
			v.Fields[i].Whole = false
		}
	}
}

// isMapped reports whether one of a person's mappings makes a field an end.
func (d *reader) isMapped(key string) bool {
	return slices.ContainsFunc(d.mappings, func(m *mapping) bool {
		return slices.Contains(m.keys[field.Source], key) || slices.Contains(m.keys[field.Target], key)
	})
}

// preferConnected makes the address that connected the source, if a record also has another one
// that it calls the client. Servers copy that one from X-Forwarded-For, so it counts as forwarded.
func preferConnected(v *split.Record) {
	i := v.First(field.Source)
	if i < 0 || !strings.Contains(v.Fields[i].Key, "client") {
		return
	}
	ends := addressSet{}
	for _, m := range v.Fields {
		if m.Kind.IsEnd() && m.Whole {
			ends[m.Found[0].Addr] = true
		}
	}
	peer := slices.IndexFunc(v.Fields, func(m split.Field) bool {
		return m.Whole && len(m.Found) == 1 && !m.Kind.IsEnd() && field.NamesConnected(m.Name) && ends.lacksAny(m.Found)
	})
	if peer < 0 {
		return
	}

	v.Fields[i].Kind, v.Fields[peer].Kind = field.Forwarded, field.Source
	for n, m := range v.Fields {
		if m.Kind == field.SourcePort && strings.Contains(m.Key, "client") {
			v.Fields[n].Kind = field.Other // Nothing says to which of the two it belongs.
		}
	}
}

// preferClientPort reports whether a record has two candidates for the port of its source, as in
// "spt" beside "cpt". The letter s then likely stands for the server, so it proposes that.
func preferClientPort(v *split.Record) (inDoubt bool) {
	server := slices.IndexFunc(v.Fields, func(m split.Field) bool {
		return m.Kind == field.SourcePort && m.Value != "" && values.HasWord("sp spt sport", m.Key)
	})
	client := slices.IndexFunc(v.Fields, func(m split.Field) bool {
		_, isPort := values.Port(m.Value)
		return isPort && values.HasWord("cp cpt cport cliport clientport", m.Key)
	})
	if server < 0 || client < 0 {
		return false
	}

	v.Fields[server].Kind = field.Other
	if v.First(field.TargetPort) < 0 {
		v.Fields[server].Kind = field.TargetPort
	}
	v.Fields[client].Kind = field.SourcePort
	return true
}
