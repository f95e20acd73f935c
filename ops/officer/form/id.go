package form

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
)

// IsLowerHex reports whether s has only the digits of an id.
func IsLowerHex(s string) bool { return strings.Trim(s, "0123456789abcdef") == "" }

// StripPartyPrefix returns the id in PARTY/ID, or name itself.
func StripPartyPrefix(name string) string {
	if _, id, ok := strings.Cut(name, "/"); ok {
		return id
	}
	return name
}

// PlainID normalises a typed id or PARTY/ID: it removes spaces and a trailing ellipsis, and
// lowercases the digits.
func PlainID(typedID string) string {
	s := strings.ReplaceAll(strict.Plain(typedID), " ", "")
	s = strings.TrimRight(s, "….")
	party, id, ok := strings.Cut(s, "/")
	if !ok {
		return strings.ToLower(s)
	}
	return strict.Party(party) + "/" + strings.ToLower(id)
}

// CheckID refuses a text that is not an id, a long enough prefix of one, or PARTY/ID.
func CheckID(text string) error {
	id := StripPartyPrefix(text)
	if n := len(id); n < hotline.MinIDDigits || n > 2*len(hotline.ID{}) || !IsLowerHex(id) {
		return fault.WithHint(fault.SayWrong("", "no-id", "answer", id, "least", hotline.MinIDDigits, "most", 2*len(hotline.ID{})),
			"hotline inbox lists the ids")
	}
	return nil
}
