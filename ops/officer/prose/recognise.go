package prose

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/seq"
)

// This file recognises the lines that a desk has put into a signed text, and says them in the
// reader's language. It ignores the text's language tag: that names the language of the officer's
// own words, if any, and one text can have lines in several.

// written lists the texts that a desk signs in its own language. None of them may ever change.
var written = append([]codebook.Key{"write.seen-question", "write.seen-some", "write.onward-question",
	"write.restatement", "write.wrongly-lists", "write.refused-further", "write.stop-question",
	"write.adds-traffic", "write.passes-sources", "write.final-words", "write.refused-by", "write.asks-permission",
	"write.disowned-further", "write.passes-back", "console.word-leads-to", "write.reason-not-passed",
	"write.not-found-further", "write.flood-forged", "write.flood-sample", "write.flood-list",
	"write.lists-again", "write.replaces-ours", "write.onward-goes-on", "write.warn-rows-unread", "write.passes-part"},
	seq.Map(slices.Collect(maps.Values(wordCodes)), WordCode.key)...)

// LineTest is the text of a test of the line. It is signed in English.
const LineTest codebook.Key = "write.line-test"

// writtenInEnglish lists the texts that every desk signs in English. Their translations may change.
var writtenInEnglish = slices.Concat(Phrases, Attendances, []codebook.Key{OtherTime, NotAllFit, LineTest,
	"write.note-undated", "write.note-undated-rows", "write.note-answer", "write.note-sample", "write.note-events",
	"exercise.says-join", "exercise.says-stop", "exercise.says-end", "exercise.closes"})

// ownWordsMark stands in a translation for lines that the author has worded.
const ownWordsMark = "[…]"

// Translate returns what stands beside a signed text: the lines that a desk has written, in the
// reader's language. A mark takes the place of the author's own words, or the translation would
// pass for the whole. It returns "" if no line needs a translation.
func Translate(reader *codebook.Book, text string) string {
	var lines []string
	differs := false
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		translated, isKnown := translateLine(reader, line)
		switch {
		case isKnown:
			lines, differs = append(lines, translated), differs || codebook.WithoutIsolates(translated) != line
		case len(lines) == 0 || lines[len(lines)-1] != ownWordsMark:
			lines = append(lines, ownWordsMark)
		}
	}
	if !differs {
		return ""
	}
	return strings.Join(lines, "\n")
}

// AsRead returns a signed text for a place that has no room for both it and its translation. The
// lines that a desk has written are in the reader's language, and the others are as signed. The
// result is still another party's text.
func AsRead(reader *codebook.Book, text string) string {
	lines := strings.Split(text, "\n")
	for n, line := range lines {
		if translated, isKnown := translateLine(reader, strings.TrimSpace(line)); isKnown {
			lines[n] = codebook.WithoutIsolates(translated)
		}
	}
	return strings.Join(lines, "\n")
}

func translateLine(reader *codebook.Book, line string) (translated string, isKnown bool) {
	for _, from := range possibleLanguages(line) {
		if say := phrasebooks[from]().find(line); say != nil && from == reader.Language() {
			return OneLine(line), true
		} else if say != nil {
			return say(reader), true
		}
	}
	return "", false
}

// possibleLanguages returns the languages whose script a line has, so that few codebooks are read.
func possibleLanguages(line string) []codebook.Language {
	list := []codebook.Language{codebook.English}
	for _, l := range codebook.Languages {
		if l != codebook.English && strings.ContainsFunc(line, func(r rune) bool { return unicode.Is(scripts[l], r) }) {
			list = append(list, l)
		}
	}
	return list
}

// meaning says a recognised line in any language.
type meaning func(*codebook.Book) string

// phrasebook has all lines that a desk writes in one language.
type phrasebook struct {
	book     *codebook.Book
	fixed    map[string]meaning
	patterns []pattern
}

// pattern matches a text of the codebook with any values in its slots.
type pattern struct {
	key codebook.Key
	*regexp.Regexp
}

var phrasebooks = func() map[codebook.Language]func() *phrasebook {
	m := map[codebook.Language]func() *phrasebook{}
	for _, l := range codebook.Languages {
		m[l] = sync.OnceValue(func() *phrasebook { return newPhrasebook(codebook.Open(l)) })
	}
	return m
}()

var slot = regexp.MustCompile(`\\\{([a-z]+)\\\}`)

func newPhrasebook(b *codebook.Book) *phrasebook {
	p := &phrasebook{book: b, fixed: map[string]meaning{}}
	add := func(say meaning) { p.fixed[codebook.WithoutIsolates(say(b))] = say }

	for _, group := range []string{"ground", "confirmation"} {
		for n := range hotline.FactCodes[group] {
			add(func(b *codebook.Book) string { return b.Fact(group, n+1) })
		}
	}
	for request := range hotline.FactCodes["request"] {
		for result := range hotline.FactCodes["result"] {
			outcome := []hotline.Outcome{{Request: hotline.Request(request + 1), Result: hotline.Result(result + 1)}}
			add(func(b *codebook.Book) string { return OutcomesAsText(b, outcome, 0) })
		}
	}

	keys := written
	if b.Language() == codebook.English {
		keys = slices.Concat(written, writtenInEnglish)
	}
	for _, k := range keys {
		if text := regexp.QuoteMeta(b.Text(k)); slot.MatchString(text) {
			p.patterns = append(p.patterns, pattern{k, regexp.MustCompile("^" + slot.ReplaceAllString(text, `(?P<$1>.+?)`) + "$")})
		} else {
			add(func(b *codebook.Book) string { return b.Text(k) })
		}
	}
	return p
}

// find returns nil for a line that no desk writes.
func (p *phrasebook) find(line string) meaning {
	if say := p.fixed[line]; say != nil {
		return say
	}
	for _, x := range p.patterns {
		values := x.FindStringSubmatch(line)
		if values == nil {
			continue
		}
		return func(reader *codebook.Book) string {
			var args []string
			for n, name := range x.SubexpNames()[1:] {
				args = append(args, name, p.translateValue(reader, name, OneLine(values[n+1])))
			}
			return reader.Text(x.key, args...)
		}
	}
	return nil
}

var digits = regexp.MustCompile(`\d+`)

// translateValue translates the only words that a desk puts into a slot: the nature of a hit, and
// the port in "tcp port 22".
func (p *phrasebook) translateValue(reader *codebook.Book, name, value string) string {
	if _, isNature := hotline.HitNatureByName(value); isNature && name == "nature" {
		return reader.Word(codebook.HitNatures, value)
	}
	_, rest, _ := strings.Cut(value, " ")
	port := digits.FindString(rest)
	words := codebook.WithoutIsolates(p.book.Say("hit-port", "port", port))
	if protocol, found := strings.CutSuffix(value, " "+words); found {
		return protocol + " " + reader.Say("hit-port", "port", port)
	}
	return value
}
