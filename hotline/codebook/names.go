package codebook

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// partySlots lists the placeholders that take party codes. A text with one of them gets the names
// of its book without any help from its caller.
var partySlots = []string{"party", "parties", "peer", "asker", "from", "to", "other", "others", "owners", "further"}

// WithNames returns a book that shows each of these parties by its name, with its code beside it.
// The books of [Open] have no names, because naming a state is a political act. Text that is signed
// or audited must come from one of those.
func (b *Book) WithNames(names map[hotline.Party]string) *Book {
	if len(names) == 0 {
		return Open(b.language)
	}
	named := *b
	named.names = maps.Clone(names)
	return &named
}

// Named takes a party's code, or a list of codes, and adds the names that the book has. It returns
// any other text as it is, such as one that has its names already.
func (b *Book) Named(codes string) string {
	if b.names == nil {
		return codes
	}
	list := strings.FieldsFunc(WithoutIsolates(codes), func(r rune) bool { return strings.ContainsRune(",،、 ", r) })
	isOther := func(code string) bool { return !hotline.Party(code).Valid() }
	hasName := func(code string) bool { return b.names[hotline.Party(code)] != "" }
	if slices.ContainsFunc(list, isOther) || !slices.ContainsFunc(list, hasName) {
		return codes
	}
	for i, code := range list {
		if hasName(code) {
			list[i] = b.names[hotline.Party(code)] + " (" + code + ")"
		}
	}
	return b.List(list)
}

// WithCommands returns a book whose commands pass through complete, which adds the options that
// the reader needs. That holds for [Command], and for the placeholder {command} of every text.
func WithCommands(b *Book, complete func(string) string) *Book {
	with := *b
	with.commands = complete
	return &with
}

// Command returns a command, or a hint with commands, as the reader of b must type it. Never give
// it another party's text.
func Command(b *Book, text string) string {
	if b == nil || b.commands == nil {
		return text
	}
	return b.commands(text)
}
