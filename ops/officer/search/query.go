package search

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
)

// MaxTerms limits the words of a query, since each one scans the whole index.
const MaxTerms = 16

// Query is a list of terms. A case matches if each term matches one of its statements.
type Query []searchTerm

// searchTerm is one word or quoted phrase with everything that it may mean. Nobody has to say what
// kind of thing they typed: any of the meanings may match.
type searchTerm struct {
	// words must all occur in the text. There is only one, unless a long run of Chinese characters
	// was split.
	words    []string
	whole    bool // the word is a party's code, which must not match inside another word
	id       string
	networks []netip.Prefix
	periods  []period
	parties  []hotline.Party
	kinds    []hotline.Kind
	urgency  hotline.Precedence
	status   hotline.Status
	// The codes of the facts whose names match the term, each with that name.
	natures, incidents, sectors map[uint16]string
}

// period is the time from its start until just before its end.
type period struct{ start, end hotline.Time }

// Parse reads a query. Coded facts match by their words in the language of b, and parties by their
// code or name. The result is empty if text has no word.
func Parse(text string, b *codebook.Book, names map[hotline.Party]string) (q Query) {
	text = foldAndRefang(text)
	if networks, err := strict.Networks(text); err == nil {
		// a netmask or a range may contain spaces
		return Query{{networks: networks}}
	}
	for i, part := range strings.Split(text, `"`) {
		words := []string{strings.TrimSpace(part)}
		quoted := i%2 == 1
		if !quoted {
			words = splitWords(part)
		}
		for _, word := range words {
			if word != "" {
				q = append(q, newTerm(word, quoted, b, names))
			}
		}
	}
	return q
}

// splitWords splits at spaces and list separators, and where Chinese meets another script.
func splitWords(text string) (words []string) {
	var spaced strings.Builder
	wasHan := false
	for _, r := range text {
		if han := unicode.Is(unicode.Han, r); han != wasHan {
			spaced.WriteByte(' ')
			wasHan = han
		}
		spaced.WriteRune(r)
	}
	for word := range strings.FieldsFuncSeq(spaced.String(), func(r rune) bool { return strings.ContainsRune(" ,;،、", r) }) {
		words = append(words, strings.Trim(word, ".!?¿¡؟()<>'"))
	}
	return words
}

func newTerm(word string, quoted bool, b *codebook.Book, names map[hotline.Party]string) searchTerm {
	// An address never matches as text, or 198.51.100.7 would find 198.51.100.77.
	if p, ok := parseNetwork(word); ok {
		return searchTerm{networks: []netip.Prefix{p}}
	}
	if networks, err := strict.Networks(word); err == nil {
		return searchTerm{networks: networks}
	}
	t := searchTerm{words: []string{word}, periods: parseDateRanges(word)}
	if !quoted {
		t.words = wordStems(word)
	}
	if id := word[strings.IndexByte(word, '/')+1:]; len(id) >= hotline.MinIDDigits &&
		strings.Trim(id, "0123456789abcdef") == "" {
		t.id = id
	}
	for p, name := range names {
		if foldCaseAndAccents(string(p)) == word {
			t.parties, t.whole = []hotline.Party{p}, true
			return t
		}
		if t.matchesName(name) {
			t.parties = append(t.parties, p)
		}
	}
	t.resolveCodeNames(b)
	return t
}

// wordStems returns what a text must contain to match a word. Arabic joins the article to its noun,
// so the article is dropped. Chinese has no spaces and mostly words of two characters, so a run
// that may be several such words is split.
func wordStems(word string) []string {
	if noun, ok := strings.CutPrefix(word, "ال"); ok && utf8.RuneCountInString(noun) >= 3 {
		return []string{noun}
	}
	runes := []rune(word)
	if !unicode.Is(unicode.Han, runes[0]) || len(runes)%2 == 1 {
		return []string{word}
	}
	var pairs []string
	for pair := range slices.Chunk(runes, 2) {
		pairs = append(pairs, string(pair))
	}
	return pairs
}

// resolveCodeNames stores in t the kinds, precedences and other codes whose names match the search
// term, so that records can be matched by code.
func (t *searchTerm) resolveCodeNames(b *codebook.Book) {
	for _, kind := range IndexedKinds() {
		if t.matchesName(b.Kind(kind)) {
			t.kinds = append(t.kinds, kind)
		}
	}
	for _, p := range []hotline.Precedence{hotline.Flash, hotline.Immediate, hotline.Priority, hotline.Routine} {
		if t.matchesName(b.Precedence(p)) || t.matchesName(p.String()) {
			t.urgency = p
		}
	}
	for _, s := range []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test} {
		if t.matchesName(b.Status(s)) || t.matchesName(s.String()) {
			t.status = s
		}
	}
	t.natures, t.incidents, t.sectors = t.matchingFactCodes(b, "nature"), t.matchingFactCodes(b, "incident"),
		t.matchingFactCodes(b, "sector")
}

func (t *searchTerm) matchingFactCodes(b *codebook.Book, group string) map[uint16]string {
	words := map[uint16]string{}
	for i := range hotline.FactCodes[group] {
		if word := b.Fact(group, i+1); t.matchesName(word) {
			words[uint16(i+1)] = word
		}
	}
	return words
}

// matchesName reports whether the term is a word of a name. In Chinese and Arabic, where words are
// joined, any part will do.
func (t *searchTerm) matchesName(name string) bool {
	first, _ := utf8.DecodeRuneInString(t.words[0])
	return containsAll(foldCaseAndAccents(name), t.words, !unicode.In(first, unicode.Han, unicode.Arabic))
}

// dateLayouts are the accepted forms of a day or a month. A date with slashes is read both ways.
var dateLayouts = []struct {
	layout       string
	months, days int
}{
	{"2006-1-2", 0, 1}, {"2006/1/2", 0, 1}, {"2.1.2006", 0, 1}, {"2/1/2006", 0, 1}, {"1/2/2006", 0, 1},
	{"2006-1", 1, 0}, {"1/2006", 1, 0}, {"1.2006", 1, 0}, {"2006", 12, 0},
}

// parseDateRanges reads a day, a month, a year, or a range FIRST..LAST of them, in UTC.
func parseDateRanges(queryWord string) (interpretations []period) {
	if first, last, ok := strings.Cut(queryWord, ".."); ok {
		for _, from := range parseDateRanges(first) {
			for _, to := range parseDateRanges(last) {
				interpretations = append(interpretations, period{min(from.start, to.start), max(from.end, to.end)})
			}
		}
		return interpretations
	}
	for _, d := range dateLayouts {
		if start, err := time.Parse(d.layout, queryWord); err == nil {
			end := start.AddDate(0, d.months, d.days)
			interpretations = append(interpretations, period{hotline.TimeOf(start), hotline.TimeOf(end)})
		}
	}
	return interpretations
}

func (t *searchTerm) matches(r *Record) bool {
	_, isListed := t.listedSource(r)
	return isListed || t.matchesHeader(r) || t.matchesText(r.Normalized) ||
		slices.ContainsFunc(r.Networks, t.overlapsNetwork) || t.matchingIncidentLabel(r) != ""
}

func (t *searchTerm) matchesHeader(r *Record) bool {
	if t.id != "" && (strings.HasPrefix(r.ID, t.id) ||
		strings.HasPrefix(r.Case[strings.IndexByte(r.Case, '/')+1:], t.id)) {
		return true
	}
	return t.urgency != 0 && r.Precedence == t.urgency || t.status != 0 && r.Status == t.status ||
		slices.Contains(t.kinds, r.Kind) ||
		slices.ContainsFunc(t.periods, func(p period) bool { return p.start <= r.Time && r.Time < p.end }) ||
		slices.ContainsFunc(t.periods, r.wasObserved) ||
		slices.ContainsFunc(t.parties, func(p hotline.Party) bool { return p == r.From || slices.Contains(r.To, p) })
}

func (t *searchTerm) matchesText(normalized string) bool {
	return len(t.words) > 0 && containsAll(normalized, t.words, t.whole)
}

func (t *searchTerm) overlapsNetwork(p netip.Prefix) bool {
	return slices.ContainsFunc(t.networks, p.Overlaps)
}

// matchingIncidentLabel returns the name of r's incident type, nature or sector that the search
// term matches, or "".
func (t *searchTerm) matchingIncidentLabel(r *Record) string {
	word := cmp.Or(t.incidents[uint16(r.Incident)], t.natures[uint16(r.Nature)])
	for _, sector := range r.Sectors {
		word = cmp.Or(word, t.sectors[sector])
	}
	return word
}

func containsAll(text string, words []string, whole bool) bool {
	for _, word := range words {
		if !strings.Contains(text, word) || whole && !containsWord(text, word) {
			return false
		}
	}
	return true
}

// containsWord reports whether word occurs in text with no letter or digit next to it.
func containsWord(text, word string) bool {
	joins := func(r rune) bool { return (unicode.IsLetter(r) || unicode.IsDigit(r)) && !unicode.Is(unicode.Han, r) }
	for from := 0; ; from++ {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return false
		}
		from += i
		before, _ := utf8.DecodeLastRuneInString(text[:from])
		after, _ := utf8.DecodeRuneInString(text[from+len(word):])
		if !joins(before) && !joins(after) {
			return true
		}
	}
}
