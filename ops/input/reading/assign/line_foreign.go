package assign

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file takes out of a free line what the other end of the connection has chosen: requests,
// agents, paths and login names. The general rules would find counts, protocols and ports in them.
// Patterns with \x00 are for text in which fillers stand for the addresses.

var (
	// syslogTag matches the program's name that follows the host in a line of syslog, or a router's
	// list of topics.
	syslogTag = lazy.Regexp(`^ +(?:(?:: )?[%A-Za-z][\w.,/()-]*(?:\[\d+\])?:|[a-z,]+,(?:info|warning|error|critical|debug)[a-z,]*) `)
	// path matches the target of a request, the path of a URL, and a path that stands alone.
	path = lazy.Regexp(`\b(?:GET|HEAD|POST|PUT|DELETE|OPTIONS|PATCH) (/\S*)|://[^\s/"]+(/[^\s,;|"\x00]+)|` +
		`[^\d\s\x00] +(/\pL[^\s,;|"\x00]*)(?:\s|$)`)
)

// setAside keeps a part of the line that is not about the row, so that its addresses are named.
func (r *lineRecord) setAside(text string) {
	r.aside, r.Wordy = append(r.aside, text), true
}

// withoutPaths replaces each path with a slash.
func (r *lineRecord) withoutPaths(line string) string {
	_, rest := values.FindAddresses(line)
	var left strings.Builder
	done := 0
	for _, m := range path().FindAllStringSubmatchIndex(rest, -1) {
		i := 2 + slices.IndexFunc(m[2:], func(at int) bool { return at >= 0 })
		r.setAside(line[m[i]:m[i+1]])
		left.WriteString(line[done:m[i]] + "/")
		done = m[i+1]
	}
	return left.String() + line[done:]
}

// withoutQuotations removes paths and quoted text from a line of any kind. A quotation stays if it
// may be a part of the row: one with an address, a time, a name, a known field's value or a cell.
func (r *lineRecord) withoutQuotations(line string) string {
	const longestName = 64
	var left strings.Builder
	done := 0
	for _, m := range split.Quotation().FindAllStringIndex(line, -1) {
		before, text := line[max(done, m[0]-longestName):m[0]], strings.Trim(line[m[0]:m[1]], `"`)
		name := strings.TrimRight(line[max(0, m[0]-longestName):m[0]], " \t:=\"")
		name = name[strings.LastIndexAny(name, " \t,;|([{\"")+1:]
		isCell := !strings.Contains(text, " ") && (m[0] == 0 || strings.TrimRight(before, ",;|\t") != before)
		if text == "" || isCell || r.names.Kind(name) != field.Other ||
			strings.HasPrefix(strings.TrimLeft(line[m[1]:], " "), ":") {
			continue
		}
		found, _ := values.FindAddresses(text)
		if len(found) == 0 && !values.IsTime(text) {
			r.setAside(text)
			left.WriteString(line[done:m[0]] + `""`)
			done = m[1]
		}
	}
	if line = left.String() + line[done:]; !strings.Contains(line, " /") && !strings.Contains(line, "://") {
		return line
	}
	return r.withoutPaths(line)
}

// isName reports whether the word at index i names a user, or the host in a line of syslog.
func (r *lineRecord) isName(i int) bool {
	t, before := r.at(i), r.at(i-1)
	return values.HasWord("user username", before.text) || before.kind == stampToken && !values.HasWord("tcp udp icmp", t.text) &&
		syslogTag().MatchString(r.words[min(t.from+len(t.text), len(r.words)):])
}
