package search

import (
	"net/netip"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"example.org/hotline/ops/input/ipaddr"
)

// variants maps letters that people interchange, and that Unicode does not decompose, to one form.
var variants = map[rune]string{
	'ı': "i", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d",
	'ـ': "", 'ٱ': "ا", 'ى': "ي", 'ی': "ي", 'ک': "ك", 'ة': "ه", '٫': ".", '。': ".",
	'’': "'", '‘': "'", 'ʼ': "'", '“': `"`, '”': `"`, '„': `"`, '«': `"`, '»': `"`,
}

// foldCaseAndAccents returns text in the form in which it is compared: without letter case,
// accents, vowel marks and invisible characters, and with ASCII digits, hyphens and spaces. Each
// character is folded alone, so that findFoldedWordRange can find a match in the original.
func foldCaseAndAccents(text string) string {
	var b strings.Builder
	b.Grow(len(text))
	for _, r := range text {
		foldRune(&b, r)
	}
	return b.String()
}

func foldRune(b *strings.Builder, r rune) {
	if r < utf8.RuneSelf {
		if unicode.IsSpace(r) {
			r = ' '
		}
		b.WriteRune(unicode.ToLower(r))
		return
	}
	for _, r := range cases.Fold().String(norm.NFKD.String(string(r))) {
		switch variant, ok := variants[r]; {
		case ok:
			b.WriteString(variant)
		case unicode.In(r, unicode.Mn, unicode.Cf):
		case unicode.IsSpace(r):
			b.WriteByte(' ')
		case unicode.Is(unicode.Pd, r):
			b.WriteByte('-')
		case r >= '٠' && r <= '٩':
			b.WriteRune('0' + r - '٠')
		case r >= '۰' && r <= '۹':
			b.WriteRune('0' + r - '۰')
		default:
			b.WriteRune(r)
		}
	}
}

// foldAndRefang folds text and undoes defanging, so that 198.51.100[.]7 reads as an address.
func foldAndRefang(text string) string {
	return ipaddr.Refang(strings.Join(strings.Fields(foldCaseAndAccents(text)), " "))
}

// findFoldedWordRange returns the byte range of line that equals word after folding, or an empty
// range.
func findFoldedWordRange(line, word string) (start, end int) {
	at := strings.Index(foldCaseAndAccents(line), word)
	if at < 0 {
		return 0, 0
	}
	var b strings.Builder
	for i, r := range line {
		before := b.Len()
		foldRune(&b, r)
		if before <= at {
			start = i
		}
		if before >= at+len(word) && b.Len() > before {
			// Combining marks, such as accents, on the last matched character belong to the match.
			return start, i
		}
	}
	return start, len(line)
}

// visitNetworks calls visit with each address and network in normalized text, and with its
// spelling. An address is a network of one.
func visitNetworks(text string, visit func(network netip.Prefix, spelling string)) {
	notWord := func(r rune) bool { return !strings.ContainsRune("0123456789abcdefghijklmnopqrstuvwxyz.:/", r) }
	notIPv4 := func(r rune) bool { return r != '.' && (r < '0' || r > '9') }
	for word := range strings.FieldsFuncSeq(text, notWord) {
		if strings.Count(word, ".") < 3 && strings.Count(word, ":") < 2 {
			continue
		}
		_, unlabelled, _ := strings.Cut(word, ":") // as in "source:2001:db8::1"
		if p, ok := parseNetwork(word); ok {
			visit(p, strings.TrimRight(word, "."))
		} else if p, ok := parseNetwork(unlabelled); ok {
			visit(p, unlabelled)
		} else {
			// An IPv4 address may be inside a URL or a host name.
			for part := range strings.FieldsFuncSeq(word, notIPv4) {
				if p, ok := parseNetwork(part); ok {
					visit(p, strings.Trim(part, "."))
				}
			}
		}
	}
}

// parseNetwork reads a network or an address. It ignores a port, the dot that ends a sentence, and
// the zeros with which some devices pad IPv4 addresses.
func parseNetwork(word string) (netip.Prefix, bool) {
	word = strings.Trim(word, ".")
	// tcpdump prints the port as a fifth part.
	if parts := strings.Split(word, "."); (len(parts) == 4 || len(parts) == 5) && !strings.ContainsAny(word, ":/") {
		for i, part := range parts {
			for len(part) > 1 && part[0] == '0' {
				part = part[1:]
			}
			parts[i] = part
		}
		if len(parts) == 4 || strings.Trim(parts[4], "0123456789") == "" {
			word = strings.Join(parts[:4], ".")
		}
	}
	p, _ := ipaddr.Parse(word)
	return p, p.IsValid()
}
