package prose

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Phrases lists the crisis phrases, in the order in which a desk offers them. An officer signs the
// English wording, which therefore never changes. No phrase admits or denies responsibility.
var Phrases = []codebook.Key{
	"phrase.investigating", "phrase.need-time", "phrase.within-hour", "phrase.leadership-informed",
	"phrase.acting", "phrase.nothing-found", "phrase.late",
	"phrase.continues", "phrase.stopped", "phrase.lives",
	"phrase.ask-continues", "phrase.ask-details", "phrase.ask-logs", "phrase.ask-simpler",
	"phrase.ask-call", "phrase.call-now", "phrase.no-countermeasures", "phrase.not-public",
	"phrase.disagree", "phrase.thanks", "phrase.we-stopped",
}

// AsksForAction reports whether a line of a text is a phrase on which its reader must act at once.
func AsksForAction(text string) bool {
	for line := range strings.Lines(text) {
		for _, k := range []codebook.Key{"phrase.continues", "phrase.lives", "phrase.ask-logs"} {
			if strings.TrimSpace(line) == English(k) {
				return true
			}
		}
	}
	return false
}

// English returns the signed wording of a phrase, or of another text that is always signed in
// English. args are those of [codebook.Book.Text].
func English(k codebook.Key, args ...string) string {
	return codebook.WithoutIsolates(codebook.Open(codebook.English).Text(k, args...))
}

// written lists the texts that the program puts into statements in the language of its desk.
var written = []codebook.Key{"write.seen-question", "write.seen-some", "write.onward-question",
	"write.restatement", "write.wrongly-lists", "write.refused-further", "write.stop-question",
	"write.adds-traffic", "write.passes-sources", "write.final-words", "write.refused-by", "write.asks-permission",
	"write.disowned-further", "write.passes-back", "console.word-source", "console.word-traffic", "console.word-ongoing",
	"console.word-contained", "console.word-marks-ended", "console.word-leads-to", "write.reason-not-passed",
	"write.not-found-further", "write.flood-forged", "write.flood-sample", "write.flood-list",
	"write.lists-again"}

// IsStock reports whether a text is one of the sentences that a desk proposes, and that say nothing
// of their own.
func IsStock(text, tag string) bool {
	b := codebook.Open(cmp.Or(deskLanguage(tag), codebook.English))
	stock := []codebook.Key{"write.stop-question", "write.onward-question", "write.adds-traffic", "write.passes-sources",
		"write.replaces-ours", "write.final-words", "write.flood-forged", "write.flood-sample", "write.flood-list",
		"write.lists-again"}
	return slices.ContainsFunc(stock, func(k codebook.Key) bool { return text == codebook.WithoutIsolates(b.Text(k)) })
}

// pattern matches a text of the codebook with any values in its slots.
type pattern struct {
	key codebook.Key
	*regexp.Regexp
}

var slot = regexp.MustCompile(`\\\{([a-z]+)\\\}`)

func expression(b *codebook.Book, k codebook.Key) string {
	return slot.ReplaceAllString(regexp.QuoteMeta(b.Text(k)), `(?P<$1>.+?)`)
}

var patternsIn = func() map[codebook.Language]func() []pattern {
	m := map[codebook.Language]func() []pattern{}
	for _, l := range codebook.Languages {
		m[l] = sync.OnceValue(func() (list []pattern) {
			for _, k := range written {
				list = append(list, pattern{k, regexp.MustCompile("^" + expression(codebook.Open(l), k) + "$")})
			}
			return list
		})
	}
	return m
}()

// Translate returns a signed text in the reader's language, if each of its lines is a phrase or was
// written by the program. Otherwise it returns "": beside an author's own words, a translation of
// the rest would pass for the whole. It also returns "" if the reader needs no translation.
func Translate(reader *codebook.Book, text, tag string) string {
	from := cmp.Or(deskLanguage(tag), codebook.English)
	var lines []string
	differs := false
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		translated := translateLine(reader, from, line)
		if translated == "" {
			return ""
		}
		lines, differs = append(lines, translated), differs || codebook.WithoutIsolates(translated) != line
	}
	if !differs {
		return ""
	}
	return strings.Join(lines, "\n")
}

func translateLine(reader *codebook.Book, from codebook.Language, line string) string {
	for _, k := range slices.Concat(Phrases, Attendances) {
		if English(k) == line {
			return reader.Text(k)
		}
	}
	if text := translateCode(reader, codebook.Open(from), line); text != "" {
		return text
	}
	for _, p := range patternsIn[from]() {
		values := p.FindStringSubmatch(line)
		if values == nil {
			continue
		}
		var args []string
		for n, name := range p.SubexpNames()[1:] {
			args = append(args, name, translatePort(reader, from, values[n+1]))
		}
		return reader.Text(p.key, args...)
	}
	return ""
}

// translateCode translates a line that gives an outcome or a ground in words, or returns "".
func translateCode(reader, from *codebook.Book, line string) string {
	for n := range hotline.FactCodes["ground"] {
		if line == from.Fact("ground", n+1) {
			return reader.Fact("ground", n+1)
		}
	}
	for request := range hotline.FactCodes["request"] {
		if !strings.Contains(line, from.Fact("request", request+1)) {
			continue
		}
		for result := range hotline.FactCodes["result"] {
			outcome := []hotline.Outcome{{Request: hotline.Request(request + 1), Result: hotline.Result(result + 1)}}
			if line == OutcomesAsText(from, outcome, 0) {
				return OutcomesAsText(reader, outcome, 0)
			}
		}
	}
	return ""
}

// PassesRefusalBack reports whether a reply has the fixed sentence by which its author says that
// the refusal is a further state's.
func PassesRefusalBack(r hotline.Reply) bool { return hasSentence(r, "write.refused-further") }

// PassesNotFoundBack is like [PassesRefusalBack], for the outcome "not found".
func PassesNotFoundBack(r hotline.Reply) bool {
	return hasSentence(r, "write.not-found-further") || hasSentence(r, "write.disowned-further")
}

// hasSentence reports whether a reply has a fixed sentence. Like a phrase, that counts only as a
// line of its own.
func hasSentence(r hotline.Reply, sentence codebook.Key) bool {
	b := codebook.Open(cmp.Or(deskLanguage(r.Language), codebook.English))
	for line := range strings.Lines(r.Text) {
		if strings.TrimSpace(line) == b.Text(sentence) {
			return true
		}
	}
	return false
}

// translatePort translates the only words that the program puts into a slot, as in "tcp port 22".
func translatePort(reader *codebook.Book, from codebook.Language, value string) string {
	_, rest, _ := strings.Cut(value, " ")
	port := digits.FindString(rest)
	words := codebook.WithoutIsolates(codebook.Open(from).Say("hit-port", "port", port))
	if protocol, found := strings.CutSuffix(value, " "+words); found {
		return protocol + " " + reader.Say("hit-port", "port", port)
	}
	return value
}

var digits = regexp.MustCompile(`\d+`)

// OutcomesAsText returns outcomes and a confirmation in words. It is the text of a statement to
// which the officer added no words.
func OutcomesAsText(b *codebook.Book, outcomes []hotline.Outcome, confirmationCode hotline.Confirmation) string {
	var lines []string
	for _, o := range outcomes {
		lines = append(lines, b.Say("outcome", "request", b.Fact("request", int(o.Request)),
			"result", b.Fact("result", int(o.Result))))
	}
	if confirmationCode != 0 {
		lines = append(lines, b.Fact("confirmation", int(confirmationCode)))
	}
	return codebook.WithoutIsolates(strings.Join(lines, "\n"))
}

// RepeatsCodes reports whether a text only says what the codes of its header say, in the words that
// the author's desk has proposed.
func RepeatsCodes(h *hotline.Header, text, language string) bool {
	l, ok := codebook.ParseLanguage(language)
	if !ok {
		return false
	}
	b := codebook.Open(l)
	return slices.Contains(h.Requests, hotline.RequestStop) && text == codebook.WithoutIsolates(b.Text("write.stop-question")) ||
		(len(h.Outcomes) > 0 || h.Confirms != 0) && text == OutcomesAsText(b, h.Outcomes, h.Confirms)
}
