package assign

import (
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

type tokenKind uint8

const (
	wordToken tokenKind = iota
	numberToken
	addressToken
	stampToken
	arrowToken
	usedToken
)

type token struct {
	kind   tokenKind
	text   string // in lower case
	from   int
	nested bool // it is within brackets or quotes

	values.Mention
	role        field.Kind
	portInDoubt bool // only in a typed row is the port surely this address's own
}

func (r *lineRecord) tokenize(found []values.Mention, stamps []values.Stamp) {
	r.tokens = make([]token, 0, strings.Count(r.words, " ")+4)
	depth, quoted := 0, false
	angles, counted := 0, 0 // how many more "<" than ">" come before the byte at counted
	for from, to := range values.TokensOf(r.words) {
		t := token{text: strings.ToLower(r.words[from:to]), from: from, nested: depth > 0 || quoted}
		switch {
		case t.text == "(":
			depth++
		case t.text == ")":
			depth = max(depth-1, 0)
		case t.text == `"`:
			quoted = !quoted
		case t.text[0] == values.Filler:
			t.kind = stampToken
			for ; len(found) > 0 && found[0].From < to; found = found[1:] {
				t.kind, t.Mention = addressToken, found[0]
			}
			for len(stamps) > 0 && stamps[0].From < from {
				stamps = stamps[1:]
			}
			if t.kind == stampToken && (len(stamps) == 0 || stamps[0].From != from) {
				t.kind = usedToken
			}
			r.tokens = append(r.tokens, t)
		default:
			before := r.words[counted:t.from]
			angles, counted = angles+strings.Count(before, "<")-strings.Count(before, ">"), t.from
			if t.text == ">" && angles > 0 {
				t.kind = usedToken // It closes a syslog priority or a mail address.
			} else if !values.IsAlphanumeric(t.text[0]) && values.LengthOfArrow(t.text) > 0 {
				t.kind = arrowToken
			} else if strings.Trim(t.text, "0123456789.") == "" {
				t.kind = numberToken
			}
			r.tokens = append(r.tokens, t)
		}
	}
}

// at returns the token at index i, or a used one beyond the ends of the line.
func (r *lineRecord) at(i int) *token {
	if i < 0 || i >= len(r.tokens) {
		r.beyond = token{kind: usedToken}
		return &r.beyond
	}
	return &r.tokens[i]
}
