package glean

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/ops/indicators"
)

// IsSeparator reports whether a character ends a word.
func IsSeparator(r rune) bool {
	if r < utf8.RuneSelf {
		c := byte(r)
		return !isDigit(c) && !isLetter(c) && c != '.' && c != '-' && c != '_' && c != '@'
	}
	return !unicode.IsLetter(r) && !unicode.IsDigit(r)
}

// visitWords calls visit for the words of a plain line, and for the values inside them.
func visitWords(line string, visit func(word string)) {
	visitLower := func(word string) { visit(strings.ToLower(word)) }
	for word := range strings.FieldsFuncSeq(line, IsSeparator) {
		word = strings.Trim(word, ".-")
		visitLower(word)
		visitHashes(word, visitLower)
		if strings.Contains(word, ".") && strings.Trim(word, "0123456789.") != "" {
			visitHosts(word, visitLower)
		}
		if strings.ContainsFunc(word, needsNoSpace) {
			for inner := range strings.FieldsFuncSeq(word, needsNoSpace) {
				visitWords(inner, visit)
			}
		}
	}
}

// needsNoSpace reports whether a letter is of a script that may touch any word. Chinese has no
// spaces, and Arabic joins "and" and "to" to the next word, also with a tatweel.
func needsNoSpace(r rune) bool {
	const tatweel = '\u0640'
	return r == tatweel || r > unicode.MaxLatin1 &&
		unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Arabic)
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

func isNotHex(r rune) bool { return !('0' <= r && r <= '9' || 'a' <= r|0x20 && r|0x20 <= 'f') }

// isHash reports whether a word is an MD5, SHA-1, SHA-256 or SHA-512 in hexadecimal.
func isHash(word string) bool {
	n := len(word)
	return (n == 32 || n == 40 || n == 64 || n == 128) && !strings.ContainsFunc(word, isNotHex)
}

func visitHashes(word string, visit func(string)) {
	const shortest = 32
	if len(word) <= shortest {
		return
	}
	for run := range strings.FieldsFuncSeq(word, isNotHex) {
		if isHash(run) {
			visit(run)
		}
	}
}

// visitHosts finds the host names and mail addresses at the start of a word, and after anything in
// it that is no ordinary part of a name: an underscore, an ellipsis, or another script.
func visitHosts(word string, visit func(string)) {
	visitLeadingHost(strings.TrimLeft(word, "_"), visit)

	mailbox := strings.LastIndexByte(word, '@') // which may well have an underscore
	start := 0
	endPiece := func(end int) {
		// What follows a single dot is only the domain of a longer name.
		if piece := word[start:end]; start > 0 && !strings.HasPrefix(piece, ".") {
			visitLeadingHost(strings.TrimLeft(piece, "-"), visit)
		}
	}
	for i, r := range word {
		isEllipsis := r == '.' && i > 0 && word[i-1] == '.'
		if isEllipsis || r == '_' && i > mailbox || isOfOtherScript(r) {
			endPiece(i)
			start = i + utf8.RuneLen(r)
		}
	}
	endPiece(len(word))
	if end := strings.IndexFunc(word, isOfOtherScript); end > 0 {
		visitLeadingHost(word[:end], visit)
	}
}

func isOfOtherScript(r rune) bool { return r > unicode.MaxLatin1 && !unicode.Is(unicode.Latin, r) }

// visitLeadingHost drops endings from a word until it ends in a top-level domain. It goes on if
// that may just as well be a file's extension, or the first word of the next sentence.
func visitLeadingHost(word string, visit func(string)) {
	const longestName = 320 // of a mail address
	for name := word; ; {
		dot := strings.LastIndexByte(name[:min(len(name), longestName)], '.')
		if dot <= 0 {
			return
		}
		if len(name) <= longestName {
			if isDomain, isExtension := indicators.TopLevelDomain(name[dot+1:]); isDomain {
				visit(name)
				if !isExtension && !beginsSentence(name[:dot], name[dot+1:]) {
					return
				}
			}
		}
		name = name[:strings.LastIndexAny(name[:min(len(name), longestName)], ".-_")]
	}
}

// beginsSentence reports whether only the last label of a name has a capital.
func beginsSentence(before, last string) bool {
	hasCapital := func(label string) bool { return strings.IndexFunc(label, unicode.IsUpper) == 0 }
	return hasCapital(last) && !hasCapital(before[strings.LastIndexByte(before, '.')+1:])
}
