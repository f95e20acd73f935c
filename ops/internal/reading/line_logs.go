package reading

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// This file reads the lines of the few logs that need rules of their own.

var (
	// accessLog matches the start of a web server's line, where the client comes first.
	accessLog = regexp.MustCompile(`(?:^|[ :])(\x00+) [^\s\x00]+ \S+ \[\x00+\]? "`)
	// syslogTag matches the program's name that follows the host in a line of syslog.
	syslogTag   = regexp.MustCompile(`^ +(?:: )?[%A-Za-z][\w./()-]*(?:\[\d+\])?: `)
	windowsLog  = regexp.MustCompile(`\x00 (?:ALLOW|DROP) \w+ \x00+ \x00+ `)
	ciscoBuilt  = regexp.MustCompile(`(?i)\b(built inbound|built outbound|teardown) \w+ connection \d+ for `)
	ciscoCount  = regexp.MustCompile(`%\w+-\d-\w*ACCESSLOG.*, (\d+) packets?\b`)
	tcpdumpFlag = regexp.MustCompile(`\x00:? Flags(?: \[|\.)`)
)

// readKnownLogs knows the few logs in which the general rules find no roles, or the wrong ones.
func (r *lineRecord) readKnownLogs(line string) {
	var ends []*token
	for i, t := range r.tokens {
		if t.kind == addressToken && !t.nested {
			ends = append(ends, &r.tokens[i])
		}
	}
	setRoles := func(after int, roles ...field) {
		for _, t := range ends {
			if t.from >= after && len(roles) > 0 {
				t.role, t.weak, roles = roles[0], false, roles[1:]
			}
		}
	}
	if m := windowsLog.FindStringIndex(r.words); m != nil {
		setRoles(m[0], sourceField, targetField)
		r.guessed &^= GuessedPort
	} else if m := accessLog.FindStringSubmatchIndex(r.words); m != nil {
		for i := range r.tokens { // The client has written the rest.
			r.tokens[i].role, r.tokens[i].nested = otherField, true
		}
		setRoles(m[2], sourceField)
	} else if m := ciscoBuilt.FindStringSubmatchIndex(r.words); m != nil {
		// Cisco's ASA writes "for OUTSIDE to INSIDE", whichever end began the connection.
		switch strings.ToLower(line[m[2]:m[3]]) {
		case "built inbound":
			setRoles(m[1], sourceField, targetField)
		case "built outbound":
			setRoles(m[1], targetField, sourceField)
		default:
			setRoles(m[1], otherField, otherField)
			for _, t := range ends {
				t.glued, t.nested = false, t.from < m[1]
			}
		}
	} else if tcpdumpFlag.MatchString(r.words) {
		r.protocol = cmp.Or(r.protocol, "TCP")
	} else if m := ciscoCount.FindStringSubmatch(r.words); m != nil {
		r.count, _ = parseWholeNumber(m[1], 53)
	}
}

// readSyslogHost keeps the machine that wrote a line of syslog from becoming its source. It is the
// target if the line names only one other host, and not as the target.
func (r *lineRecord) readSyslogHost() {
	i := slices.IndexFunc(r.tokens, func(t token) bool { return t.kind == addressToken })
	host := r.at(i)
	if i < 0 || r.at(i-1).kind != stampToken || host.role != otherField || host.port != 0 ||
		!syslogTag.MatchString(r.words[host.mention.to:]) {
		return
	}
	var others []*token
	for j := i + 1; j < len(r.tokens); j++ {
		t := &r.tokens[j]
		if t.kind == addressToken && t.address() != "" && (t.role != otherField || !t.nested && !t.glued) {
			others = append(others, t)
		}
	}
	switch {
	case r.has(sourceField) && !r.has(targetField) && len(others) == 0:
	case !r.hasAddress() && len(others) == 1 && others[0].role != targetField:
		others[0].role = sourceField
	default:
		host.kind, r.spare = usedToken, append(r.spare, host.end)
	}
}
