package assign

import (
	"slices"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file sorts the lines of unknown logs into kinds. A program logs the clients that connected
// to it and the servers that it called, and only its words tell them apart. We do not know those
// words, so a person says for each kind of line whether its address is an attacker's.

// LineKind describes a record that does not prove that its source has connected. It is zero for
// any other.
type LineKind struct {
	// Name is the program, the first words of its message, and those next to the address, with
	// commas between them. It leaves out what varies, such as numbers, hosts and users.
	Name string
	// IsTyped is set if nothing shows that a program has written the line.
	IsTyped bool
	// SeemsCalled is set if the word before the address is one like "to", or if a web request
	// precedes it. SeemsClient is set if that word is one like "from", or the line speaks of an
	// attack. Both only decide whether a pasted line needs a question.
	SeemsCalled, SeemsClient bool
}

// programTag matches the name of a program in a header of syslog.
var programTag = lazy.Regexp(`^([A-Za-z][\w./-]*)(?:\[\d+\])?:$`)

// kindOfLine returns the kind of a line without named fields.
func kindOfLine(r *Record, line string) LineKind {
	ends := slices.Concat(r.Sources, r.Targets, r.Plain)
	hasPort := r.SourcePort|r.TargetPort != 0 || slices.ContainsFunc(ends, func(e values.End) bool { return e.Port != 0 })
	isPacket := len(ends) > 1 && (hasPort || r.Protocol != "") // The judge knows the answers among those.
	if !r.Wordy || isPacket || len(ends) == 0 {
		return LineKind{}
	}
	beforeRequest, _, isRequest := strings.Cut(line, " HTTP/")
	if found, _ := values.FindAddresses(beforeRequest); isRequest && len(found) > 0 {
		return LineKind{} // An access log begins with its client.
	}

	kind := kindOfText(line, ends[0])
	kind.SeemsCalled = kind.SeemsCalled || isRequest
	return kind
}

// kindOfFields returns the kind of a record in an unknown format. The fields have their final
// roles.
func kindOfFields(r *Record, v *split.Record) LineKind {
	i := slices.IndexFunc(v.Fields, func(m split.Field) bool {
		return m.Whole && m.Found[0].Addr == slices.Concat(r.Sources, r.Plain, []values.End{{}})[0].Addr
	})
	switch {
	case i < 0, r.Has(field.Target), r.formatted, slices.ContainsFunc(v.Fields, isOfRequest):
		return LineKind{}
	case isPosition(v.Fields[i].Key):
		return kindOfLine(&Record{Facts: r.Facts, Wordy: true}, v.Text)
	case field.NamesClient(v.Fields[i].Name):
		return LineKind{}
	}

	source := v.Fields[i]
	message := v.Get("msg", "message", "event", "action", "type")
	if v.Table && message == "" {
		return LineKind{} // It is a list of addresses.
	}
	if message == "" && strings.Contains(v.Text, source.Name+"=") {
		return kindOfText(v.Text, source.Found[0].End)
	}
	program, _, _ := wordsOfKind(v.Around, values.End{})
	_, words, _ := wordsOfKind(message, values.End{})
	name := plainWord(strings.ReplaceAll(source.Name, ".", "-"))
	kind := newKind(program, append(words[:min(len(words), firstWords)], name))
	kind.SeemsClient = message == "" || values.ContainsFold(message, attackWords...)
	return kind
}

// isOfRequest reports whether a field shows that its record is one of an access log.
func isOfRequest(m split.Field) bool {
	name := m.Key[strings.LastIndexByte(m.Key, '.')+1:]
	return values.HasWord("request requesturi requestmethod uri path useragent httpuseragent", name)
}

// attackWords are parts of the words with which logs describe an attack or its refusal.
var attackWords = strings.Fields("auth login logon password passwd denied reject invalid illegal ban block drop " +
	"attack scan brute abuse flood exploit intrusion malicious")

// firstWords is how many words at the start of a message belong to its kind.
const firstWords = 2

func kindOfText(text string, source values.End) LineKind {
	program, words, at := wordsOfKind(text, source)
	before := ""
	if at > 0 {
		before = words[at-1]
	}
	saysTo := before == "to" || strings.HasSuffix(before, "_to")
	if strings.HasPrefix(program, "sshd") && !saysTo {
		return LineKind{} // It calls a server only to forward a port, and then says "to".
	}
	var kept []string
	for i, word := range words {
		if i < firstWords || i == at-1 || i == at {
			kept = append(kept, word)
		}
	}

	kind := newKind(program, kept)
	kind.SeemsCalled = saysTo || program != "" && values.HasWord("relay upstream", before)
	kind.SeemsClient = values.HasWord("from by client", before) ||
		!values.HasWord("host server", before) && values.ContainsFold(strings.Join(words, " "), attackWords...)
	kind.IsTyped = program == "" && !strings.ContainsAny(text, "=[")
	return kind
}

func newKind(program string, words []string) LineKind {
	words = slices.DeleteFunc(append([]string{program}, words...), func(word string) bool { return word == "" })
	if len(words) == 0 {
		return LineKind{Name: "-"}
	}
	return LineKind{Name: strings.Join(words, ",")}
}

// wordsOfKind returns the program that has written a text, and the words of its message that are
// the same in each such line. at is how many of them come before an address.
func wordsOfKind(text string, address values.End) (program string, words []string, at int) {
	const mostBeforeProgram, longestProgram = 3, 32
	found, rest := values.FindAddresses(text)
	_, rest, _ = values.FindStamps(rest)
	if i := slices.IndexFunc(found, func(m values.Mention) bool { return m.Addr == address.Addr }); i >= 0 {
		rest = rest[:found[i].From] + "\x01" + rest[found[i].From+1:]
	}

	isName := false // of a user, after a word that announces one
	for n, token := range strings.Fields(split.Quotation().ReplaceAllStringFunc(rest, keepIfMarked)) {
		if m := programTag().FindStringSubmatch(token); m != nil && program == "" && n < mostBeforeProgram && at == 0 {
			program, words = strings.ToLower(m[1][:min(len(m[1]), longestProgram)]), nil
			continue
		}
		name, value, _ := strings.Cut(token, "=")
		word := plainWord(name)
		if word != "" && len(words) == 0 && plainWord(value) != "" && !field.NamesClaim(word) {
			word += "_" + plainWord(value) // as in STARTTLS=client
		}
		if word != "" && (!isName || values.HasWord(beforeUser, word)) {
			words = append(words, word)
		}
		isName = name == token && values.HasWord(beforeUser, word)
		if strings.Contains(token, "\x01") {
			at = len(words)
		}
	}
	return program, words, at
}

const beforeUser = "user for account invalid"

// keepIfMarked empties a quotation, unless it holds the address.
func keepIfMarked(quotation string) string {
	if strings.Contains(quotation, "\x01") {
		return quotation
	}
	return `""`
}

// plainWord returns a word in lower case and without the signs around it, or "" for a number, a
// name with dots, and the like.
func plainWord(token string) string {
	const longest = 24
	word := strings.Trim(token, `.,:;!?()"`)
	isOdd := func(r rune) bool { return !unicode.IsLetter(r) && r != '_' && r != '-' }
	if len(word) > longest || strings.ContainsFunc(word, isOdd) || !strings.ContainsFunc(word, unicode.IsLetter) {
		return ""
	}
	return strings.ToLower(word)
}
