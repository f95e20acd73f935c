package board

import (
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

const (
	// quotationColumns is the length at which a list or a brief cuts a quotation: about two
	// printed lines.
	quotationColumns = 200
	// longestAddress is the length of an IPv6 network, written out and defanged.
	longestAddress = 60
)

// Shorten makes one short line of a printable quotation. It never cuts within a word that could be
// an address, because a part of an address is another address.
func Shorten(quoted string) string {
	quoted = strings.Join(strings.Fields(quoted), " ")
	text := codebook.WithoutIsolates(quoted)
	cut := len(prose.Cut(text, quotationColumns))
	if cut == len(text) {
		return quoted
	}
	begin := len(strings.TrimRightFunc(text[:cut], isASCIIWord))
	end := len(text) - len(strings.TrimLeftFunc(text[cut:], isASCIIWord))
	if end > cut && end-begin <= longestAddress {
		cut = begin
	}
	return words.IsolateAddresses(strings.TrimSpace(text[:cut]) + " …")
}

func isASCIIWord(r rune) bool { return r > ' ' && r <= '~' }
