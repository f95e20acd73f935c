// Package codebook translates the protocol's codes and the desk's fixed texts into the six official
// languages of the United Nations (SPEC §10.4). Statements carry signed codes rather than prose, so
// an officer can read another party's alert without a translator.
//
// Start with [Open], which returns the [Book], or message catalogue, of a language. [Book.Word],
// [Book.Fixed] and [Book.Say] render codes, fixed texts and sentences; [MarkOf] returns the symbol
// and colour of a status. [Articles] puts a whole convention into sentences. The texts are embedded
// from text/LANGUAGE.toml, one line per code. The package's tests fail if a language lacks a text
// or uses different placeholders.
package codebook

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/pelletier/go-toml/v2/unstable"

	"example.org/hotline/hotline"
)

//go:embed text/*.toml
var files embed.FS

// Language is the BCP 47 tag of a supported language.
type Language string

const (
	Arabic  Language = "ar"
	Chinese Language = "zh" // Chinese in simplified characters
	English Language = "en"
	French  Language = "fr"
	Russian Language = "ru"
	Spanish Language = "es"
)

// Languages lists the languages in the order of the United Nations.
var Languages = []Language{Arabic, Chinese, English, French, Russian, Spanish}

// ParseLanguage returns the language with a tag, in any letter case.
func ParseLanguage(tag string) (Language, bool) {
	l := Language(strings.ToLower(tag))
	return l, slices.Contains(Languages, l)
}

// Direction returns the direction in which the language is written, as the dir attribute of HTML:
// ltr or rtl.
func (l Language) Direction() string {
	if l == Arabic {
		return "rtl"
	}
	return "ltr"
}

// Key is the name of one text: group and code, like kind.alert.
type Key string

// Book is the message catalogue of one language. It is immutable and safe for concurrent use.
type Book struct {
	language Language
	texts    map[Key]string
	keys     func() []Key // sorted
	reviewed string       // digest that a reviewer recorded in the translation file

	names    map[hotline.Party]string // see WithNames
	commands func(string) string      // see WithCommands
}

var books = func() map[Language]func() *Book {
	m := map[Language]func() *Book{}
	for _, l := range Languages {
		m[l] = sync.OnceValue(func() *Book { return loadBook(l) })
	}
	return m
}()

// Open returns the book for one of Languages. It panics if the language is unknown or its embedded
// file is malformed, since either is a bug.
func Open(l Language) *Book {
	open, ok := books[l]
	if !ok {
		panic(fmt.Sprintf("codebook: no book in %q", string(l)))
	}
	return open()
}

func loadBook(l Language) *Book {
	b, err := files.ReadFile("text/" + string(l) + ".toml")
	if err != nil {
		panic("codebook: " + err.Error())
	}
	book, err := parseBook(l, b)
	if err != nil {
		panic(fmt.Sprintf("codebook: %s: %v", l, err))
	}
	return book
}

// parseBook reads one text file: the digest of the reviewed texts, and one table for each group.
// Every command reads one, and toml.Unmarshal would build each table a second time.
func parseBook(l Language, b []byte) (*Book, error) {
	book := &Book{language: l, texts: make(map[Key]string, bytes.Count(b, []byte("\n")))}
	book.keys = sync.OnceValue(func() []Key { return slices.Sorted(maps.Keys(book.texts)) })
	var p unstable.Parser
	group := ""
	for p.Reset(b); p.NextExpression(); {
		line := p.Expression()
		parts := line.Key()
		parts.Next()
		name := parts.Node().Data
		key := Key(group + string(name))
		switch _, taken := book.texts[key]; {
		case !parts.IsLast() || line.Kind == unstable.ArrayTable:
			return nil, fmt.Errorf("%s is neither a group nor a text", name)
		case line.Kind == unstable.Table:
			group = string(name) + "."
		case line.Value().Kind != unstable.String:
			return nil, fmt.Errorf("%s is no text", key)
		case key == "reviewed":
			book.reviewed = string(line.Value().Data)
		case group == "":
			return nil, fmt.Errorf("%s is not in a group", key)
		case taken:
			return nil, fmt.Errorf("%s has two texts", key)
		default:
			book.texts[key] = string(line.Value().Data)
		}
	}
	return book, p.Error()
}

// Language returns the language of the book.
func (b *Book) Language() Language { return b.language }

// Keys returns the keys of all texts, sorted.
func (b *Book) Keys() []Key { return slices.Clone(b.keys()) }

// Digest returns the SHA-256, in hexadecimal, of every key and text in the order of Keys, with a
// zero byte after each. After a review by a native legal reader, the digest is entered as reviewed
// in the book's file.
func (b *Book) Digest() string {
	h := sha256.New()
	for _, k := range slices.Sorted(maps.Keys(b.texts)) {
		h.Write([]byte(string(k) + "\x00" + b.texts[k] + "\x00"))
	}
	return hex.EncodeToString(h.Sum(nil))
}

// Reviewed reports whether a native legal reader has confirmed these texts. A changed, added or
// removed text ends the review.
func (b *Book) Reviewed() bool { return b.reviewed != "" && b.reviewed == b.Digest() }

// Notice returns the disclaimer to show with texts from an unreviewed book: one line in its
// language, and the same in English. A reviewed book has none.
func (b *Book) Notice() []string {
	if b.Reviewed() {
		return nil
	}
	lines := []string{b.Text("fixed.unreviewed", "language", string(b.language))}
	if b.language != English {
		lines = append(lines, Open(English).Text("fixed.unreviewed", "language", string(b.language)))
	}
	return lines
}

// Text renders one text. args alternates placeholder names and values, as in Text("say.by", "time",
// "2026-01-31"). Each value is wrapped with Isolate. A missing key is rendered as the key, and a
// placeholder without a value is left as it is, because in an emergency partial output is better
// than an error.
func (b *Book) Text(k Key, args ...string) string {
	text, ok := b.texts[k]
	if !ok {
		return string(k)
	}
	if len(args) == 0 {
		return text
	}
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(text, "{")
		out.WriteString(before)
		name, after, closed := strings.Cut(rest, "}")
		if !found || !closed {
			out.WriteString(text[len(before):])
			return out.String()
		}
		value := b.placeholderValue(name, args)
		if name == "command" {
			value = Command(b, value)
		}
		out.WriteString(value)
		text = after
	}
}

// copiedSlots lists the placeholders whose values a reader copies. A terminal copies an isolate
// with the character before it, so a space stands between the two.
var copiedSlots = []string{"command", "url", "user", "password"}

func (b *Book) placeholderValue(name string, args []string) string {
	for i := 0; i+1 < len(args); i += 2 {
		if args[i] != name {
			continue
		}
		if slices.Contains(partySlots, name) {
			return b.Isolate(b.Named(args[i+1]))
		}
		value := b.Isolate(args[i+1])
		if slices.Contains(copiedSlots, name) && value != args[i+1] {
			return b.Isolate(" " + args[i+1] + " ")
		}
		return value
	}
	return "{" + name + "}"
}

// The bidirectional isolates of Unicode UAX #9. Protocol text may not contain them (CORE §1), so
// text between them cannot reorder its surroundings.
const (
	isolate    = "\u2068" // FSI: the following text has a direction of its own
	endIsolate = "\u2069" // Unicode POP DIRECTIONAL ISOLATE
)

// Isolate wraps each line of an inserted value in bidirectional isolates, so that a terminal does
// not reorder the surrounding text. A right-to-left book wraps every value, other books only
// right-to-left values.
func (b *Book) Isolate(s string) string {
	if s == "" || b.language != Arabic && !strings.ContainsFunc(s, isRightToLeft) {
		return s
	}
	return isolate + strings.ReplaceAll(s, "\n", endIsolate+"\n"+isolate) + endIsolate
}

// WithoutIsolates strips the isolates from a rendered text, so that it can be put in a statement.
func WithoutIsolates(s string) string {
	return strings.NewReplacer(isolate, "", endIsolate, "").Replace(s)
}

// List joins rendered texts with the language's list separator.
func (b *Book) List(texts []string) string {
	switch b.language {
	case Arabic:
		return strings.Join(texts, "، ")
	case Chinese:
		return strings.Join(texts, "、")
	}
	return strings.Join(texts, ", ")
}

// isRightToLeft reports whether r is in a block of a right-to-left script (Unicode 16,
// DerivedBidiClass: the defaults R and AL).
func isRightToLeft(r rune) bool {
	return r >= 0x0590 && r <= 0x08ff || r >= 0xfb1d && r <= 0xfdff || r >= 0xfe70 && r <= 0xfeff ||
		r >= 0x10800 && r <= 0x10fff || r >= 0x1e800 && r <= 0x1efff
}
