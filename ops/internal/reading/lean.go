package reading

import (
	"strings"
	"unicode"
)

// This file reads the names that field.go does not know. Their words give no role. They only tell
// whether a field competes for one, and what to propose.

// lean is what the words of a name suggest about its value.
type lean int8

const (
	claimsTarget lean = -4
	nearEnd      lean = -1 // the end that wrote the log, which is mostly the attacked one
	neutral      lean = 0
	farEnd       lean = 1
	claimsSource lean = 4
	bystander    lean = -100 // a machine that only saw the traffic, or passed it on
)

// leanings is searched in order.
var leanings = []struct {
	lean  lean
	words string
}{
	{bystander, "sensor gateway gw device dev dvc agent observer reporter reporting collector exporter sampler router " +
		"hop nexthop relay proxy nat xlate xlated translated tran trans mapped firewall fw mask netmask version dns " +
		"resolver ident nas computer logsource assigned tunnel via helo ehlo edge answer answers rdata"},
	{claimsSource, "src source client cli attacker orig originator initiator caller actor offender from by sender " +
		"forwarded xff visitor"},
	{claimsTarget, "dst dest destination target victim attacked responder resp to against"},
	{farEnd, "remote rem peer foreign external"},
	{nearEnd, "local loc server srv backend upstream listen on"},
}

// wordsOfName splits a name such as "data.remoteIpV4" or "dvchost" into its words in lower case,
// without those that only say that the value is an address or a port.
func wordsOfName(name string) (words []string) {
	var spaced strings.Builder
	previous := ' '
	for _, r := range name {
		if !isLetter(r) || unicode.IsUpper(r) && unicode.IsLower(previous) {
			spaced.WriteByte(' ')
		}
		if previous = r; isLetter(r) {
			spaced.WriteRune(unicode.ToLower(r))
		}
	}
	for word := range strings.FieldsSeq(spaced.String()) {
		for _, kind := range []string{"address", "addr", "ipv", "ip", "port", "hostname", "host"} {
			word = strings.TrimSuffix(word, kind)
		}
		if word != "" && word != "v" {
			words = append(words, word)
		}
	}
	return words
}

func hasAnyWord(list string, words []string) bool {
	for _, word := range words {
		if hasWord(list, word) {
			return true
		}
	}
	return false
}

func leanOf(name string) lean {
	words := wordsOfName(name)
	if hasWord("host hostname host.ip origin", strings.ToLower(name)) { // Logs call their own machine so.
		return bystander
	}
	for _, l := range leanings {
		if hasAnyWord(l.words, words) {
			return l.lean
		}
	}
	return neutral
}

// label returns the name of the field at index i. For a position, that is the word before it.
func (v *fields) label(i int) string {
	if !isPosition(v.list[i].key) {
		return v.list[i].name
	}
	for before := i - 1; before >= max(i-2, 0); before-- {
		switch word := v.list[before].value; {
		case forwardArrow().MatchString(word):
			return "to"
		case word == "" || isDigit(word[0]) || v.list[before].hasAddress():
			return ""
		case leanOf(word) == bystander && !hasWord("via helo ehlo nat", strings.ToLower(word)):
			return "" // It may be the name of the machine that wrote the line.
		case !hasWord(between, strings.ToLower(word)):
			return word
		}
	}
	return ""
}

const (
	// ingestionWords name the time at which a collector got a record.
	ingestionWords = "generated received receive ingest ingested ingestion collected indexed index processed"
	// otherTimeWords name a time that is not the start of the event.
	otherTimeWords = "expires expire expiry expiration until valid modified updated build boot install last end next " +
		"before after password launch"
)

// namesEventTime reports whether a name may be that of the time of the event.
func namesEventTime(name string) bool {
	words := wordsOfName(name)
	return !hasAnyWord(otherTimeWords, words) &&
		(isAboutTime(name) || hasAnyWord("created published occurred logged detected seen at ts", words))
}
