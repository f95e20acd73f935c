package field

import (
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

// This file reads the names that kind.go does not know. Their words give no role. They only tell
// whether a field competes for one, and what to propose.

// Lean is what the words of a name suggest about its value.
type Lean int8

const (
	ClaimsTarget Lean = -4
	nearEnd      Lean = -1 // the end that wrote the log, which is mostly the attacked one
	Neutral      Lean = 0
	FarEnd       Lean = 1
	ClaimsSource Lean = 4
	Bystander    Lean = -100 // a machine that only saw the traffic, or passed it on
)

// leanings is searched in order.
var leanings = []struct {
	lean  Lean
	words string
}{
	{Bystander, "sensor gateway gw device dev dvc agent observer reporter reporting collector exporter sampler router " +
		"hop nexthop relay proxy nat xlate xlated translated tran trans mapped firewall fw mask netmask version dns " +
		"resolver ident nas computer logsource assigned tunnel via helo ehlo edge answer answers rdata oid oids"},
	{ClaimsSource, "src source client cli attacker orig originator initiator caller actor offender from by sender " +
		"forwarded xff visitor"},
	{ClaimsTarget, "dst dest destination target victim attacked responder resp to against"},
	{FarEnd, "remote rem peer foreign external"},
	{nearEnd, "local loc server srv backend upstream listen on"},
}

// WordsOfName splits a name such as "data.remoteIpV4" or "dvchost" into its words in lower case,
// without those that only say that the value is an address or a port.
func WordsOfName(name string) (words []string) {
	var spaced strings.Builder
	previous := ' '
	for _, r := range name {
		if !values.IsLetter(r) || unicode.IsUpper(r) && unicode.IsLower(previous) {
			spaced.WriteByte(' ')
		}
		if previous = r; values.IsLetter(r) {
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

// LeanOf returns what the words of a name suggest.
func LeanOf(name string) Lean {
	words := WordsOfName(name)
	if values.HasWord("host hostname host.ip origin", strings.ToLower(name)) { // Logs call their own machine so.
		return Bystander
	}
	for _, l := range leanings {
		if values.HasAnyWord(l.words, words) {
			return l.lean
		}
	}
	return Neutral
}

var forwardedName = lazy.Regexp(`forwarded(?:for|ip)?$|xff|(?:connecting|real|trueclient|xclient|clusterclient|original)ip$`)

// NamesForwarded reports whether the key of a field names a header in which a proxy passes on the
// address of its client, such as X-Forwarded-For or CF-Connecting-IP.
func NamesForwarded(key string) bool { return forwardedName().MatchString(key) }

// NamesConnected reports whether a name says that its address is the other end of the socket.
func NamesConnected(name string) bool {
	return values.HasAnyWord("socket sock peer remote conn connection connected direct", WordsOfName(name)) &&
		!values.HasAnyWord("local server upstream backend dst dest destination", WordsOfName(name))
}

// NamesClient reports whether a name says that its address has begun the connection. A remote
// address, or one that something came from, may also be that of a server.
func NamesClient(name string) bool {
	isEither := values.HasWord("from by remoteaddr", values.LettersOf(strings.ToLower(name)))
	return !isEither && (Named(name) == Source || LeanOf(name) == ClaimsSource)
}

// NamesClaim reports whether the key of a field names a text that the client chooses.
func NamesClaim(key string) bool {
	return values.HasWord("helo ehlo user username ruser login logname qname rrname query question referer referrer "+
		"httpreferer useragent httpuseragent sni", key[strings.LastIndexByte(key, '.')+1:])
}

const (
	// IngestionWords name the time at which a collector got a record.
	IngestionWords = "generated received receive ingest ingested ingestion collected indexed index processed"
	// OtherTimeWords name a time that is not the start of the event.
	OtherTimeWords = "expires expire expiry expiration until valid modified updated build boot install last end next " +
		"before after password launch"
)

// NamesEventTime reports whether a name may be that of the time of the event.
func NamesEventTime(name string) bool {
	words := WordsOfName(name)
	return !values.HasAnyWord(OtherTimeWords, words) &&
		(values.IsAboutTime(name) || values.HasAnyWord("created published occurred logged detected seen at ts", words))
}
