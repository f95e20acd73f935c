package reading

import (
	"regexp"
	"slices"
	"strings"
)

// This file takes out of a free line what the other end of the connection has chosen: requests,
// agents, paths and login names. The general rules would find counts, protocols and ports in them.
// Patterns with \x00 are for text in which fillers stand for the addresses.

var (
	// webLog matches the client in a web server's log of requests, or in nginx's log of errors.
	webLog    = regexp.MustCompile(`\x00 \S+ .+ \[[^\]]*\d\d:\d\d[^\]]*\] "|, client: \x00`)
	webUser   = regexp.MustCompile(`\x00 - ([^"]*?[^"-]) \[\d\d/\w+/\d{4}:`)
	quotation = regexp.MustCompile(`"(?:[^"\\]|\\.)*(?:"|\\?$)`)
	// clientsText has the client's text as its one group that matches: the rest of a line in
	// Apache's log of errors, and what sshd repeats. A name may imitate the words after it, so it
	// reaches to the last of them.
	clientsText = regexp.MustCompile(`\[client \x00+\] (.+)|` +
		`(?:Received disconnect from|Unable to negotiate with) \x00+(?: port \d+)?: ?(.+)|` +
		`Bad protocol version identification (.+) from \x00|` +
		`(?:by|from|Disconnecting) (?:invalid|authenticating) user (.+) \x00+ port \d|` +
		`(?:(?:Invalid|Illegal) user|(?:Failed|Accepted|Postponed) \S+ for|exceeded for) (.+) from \x00+(?: port \d|$)`)
	// path matches the target of a request, the path of a URL, and a path that stands alone.
	path = regexp.MustCompile(`\b(?:GET|HEAD|POST|PUT|DELETE|OPTIONS|PATCH) (/\S*)|://[^\s/"]+(/[^\s,;|"\x00]+)|` +
		`[^\d\s\x00] +(/\pL[^\s,;|"\x00]*)(?:\s|$)`)
	nameOfQuotation = regexp.MustCompile(`([\pL_@][\pL\d_.-]*)"?[\s:=]+$`)
)

// setAside keeps a part of the line that is not about the row, so that its addresses are named.
func (r *lineRecord) setAside(text string) string {
	r.aside, r.wordy = append(r.aside, text), true
	return " "
}

// withoutGroups replaces the group that has matched, in each match of a pattern.
func (r *lineRecord) withoutGroups(pattern *regexp.Regexp, line, with string) string {
	_, rest := findAddresses(line)
	var left strings.Builder
	done := 0
	for _, m := range pattern.FindAllStringSubmatchIndex(rest, -1) {
		i := 2 + slices.IndexFunc(m[2:], func(at int) bool { return at >= 0 })
		r.setAside(line[m[i]:m[i+1]])
		left.WriteString(line[done:m[i]] + with)
		done = m[i+1]
	}
	return left.String() + line[done:]
}

// withoutClientsText removes what the client has written in the logs of web servers and sshd.
func (r *lineRecord) withoutClientsText(line string) string {
	if !containsFold(line, `] "`, "client", "from", "user", "negotiate") { // Most lines need no search.
		return line
	}
	if _, rest := findAddresses(line); !webLog.MatchString(rest) {
		return r.withoutGroups(clientsText, line, "text")
	}
	return quotation.ReplaceAllStringFunc(r.withoutGroups(webUser, line, "-"), func(text string) string {
		r.setAside(text)
		return `""`
	})
}

// withoutQuotations removes paths and quoted text from a line of any kind. A quotation stays if it
// may be a part of the row: one with an address, a time, a name, a known field's value or a cell.
func (r *lineRecord) withoutQuotations(d *document, line string) string {
	const longestName = 64
	var left strings.Builder
	done := 0
	for _, m := range quotation.FindAllStringIndex(line, -1) {
		before, text := line[max(done, m[0]-longestName):m[0]], strings.Trim(line[m[0]:m[1]], `"`)
		name := nameOfQuotation.FindStringSubmatch(line[max(0, m[0]-longestName):m[0]])
		isCell := !strings.Contains(text, " ") && (m[0] == 0 || strings.TrimRight(before, ",;|\t") != before)
		if text == "" || isCell || name != nil && d.fieldNamed(name[1]) != otherField ||
			strings.HasPrefix(strings.TrimLeft(line[m[1]:], " "), ":") {
			continue
		}
		found, _ := findAddresses(text)
		if stamps, _ := stampsOfCell(text); len(found)+len(stamps) == 0 {
			r.setAside(text)
			left.WriteString(line[done:m[0]] + `""`)
			done = m[1]
		}
	}
	if line = left.String() + line[done:]; !strings.Contains(line, "/") {
		return line
	}
	return r.withoutGroups(path, line, "/")
}

// isName reports whether the word at index i names a user, or the host in a line of syslog.
func (r *lineRecord) isName(i int) bool {
	t, before := r.at(i), r.at(i-1)
	return hasWord("user username", before.text) || before.kind == stampToken && !hasWord("tcp udp icmp", t.text) &&
		syslogTag.MatchString(r.words[min(t.from+len(t.text), len(r.words)):])
}

var (
	// cymruLine matches a line of Team Cymru's reports: category, address, autonomous system, time,
	// details and the name of the system.
	cymruLine  = regexp.MustCompile(`^(\w+\|[\da-fA-F.:]+\|)\d+\|(\d{4}-\d\d-\d\d [\d:]+)\|([^|]*)\|(.*)$`)
	cymruNames = map[string]string{"port": "sport=", "destination_port_numbers": "dport=", "protocol": "proto="}
)

// withoutCymruExtras leaves of their line what describes the traffic, as named values.
func (r *lineRecord) withoutCymruExtras(line string) string {
	m := cymruLine.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	line = m[1] + m[2] + r.setAside(m[4])
	for detail := range strings.SplitSeq(m[3], ";") {
		name, value, _ := strings.Cut(strings.TrimSpace(detail), ": ")
		if field := cymruNames[name]; field == "" {
			r.setAside(detail)
		} else if strings.ContainsAny(value, ", ") { // a list of ports
			r.unusedValues = append(r.unusedValues, detail)
		} else {
			line += " " + field + value
		}
	}
	return line
}
