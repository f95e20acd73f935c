package history

import (
	"regexp"
	"slices"

	"example.org/hotline/hotline"
)

// Composing and display must agree on these rules about TLP labels, addressees and references.

// TLPWords lists the labels, the strictest first.
var TLPWords = []string{"RED", "AMBER+STRICT", "AMBER", "GREEN", "CLEAR"}

// labelPattern matches a TLP label. A hit has no field for the label of its report, because
// released nodes refuse unknown fields: the label is part of the hit's texts.
var labelPattern = regexp.MustCompile(`\bTLP:(RED|AMBER\+STRICT|AMBER|GREEN|CLEAR)\b`)

// HitLabel returns the strictest label in a hit, or zero. h may be nil.
func HitLabel(h *hotline.Hit) (label hotline.TLP) {
	if h == nil {
		return 0
	}
	for _, text := range slices.Concat(h.Signatures, h.Notes) {
		for _, m := range labelPattern.FindAllStringSubmatch(text, -1) {
			label = hotline.StrictestTLP(label, hotline.TLP(slices.Index(TLPWords, m[1])+1))
		}
	}
	return label
}

// StricterNote is the prefix of a hit's note about a stricter TLP label in another report. The
// label follows it.
const StricterNote = "another report labels this source "

// AddresseeLimit returns how many addressees one statement can have. Outside a case the limit is
// one, unless the statement opens a case.
func AddresseeLimit(k hotline.Kind, caseOrNil *hotline.CaseID) int {
	if caseOrNil == nil && !k.Rules().Opens {
		return 1
	}
	return hotline.MaxAddressees
}

// ToAnswer returns what a statement of kind k refers to if the statement id, with header h, gives
// rise to it. That is id, unless id is itself such an answer: the duty that an interim answer renews
// has that answer as its subject (SPEC §6.3), but the next one refers to the request again. h may be
// nil.
func ToAnswer(k hotline.Kind, id hotline.ID, h *hotline.Header) hotline.ID {
	if h != nil && h.Kind == k && h.Disposition != 0 && h.Re != nil {
		return *h.Re
	}
	return id
}
