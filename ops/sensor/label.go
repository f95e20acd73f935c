package sensor

import (
	"cmp"
	"strings"

	"example.org/hotline/hotline"
)

// cutLabel returns the TLP label that is the first word of a text, or 0, and the rest of the text.
func cutLabel(text string) (_ hotline.TLP, rest string) {
	if strings.HasPrefix(text, "TLP:") {
		word, rest, _ := strings.Cut(text, " ")
		for label := hotline.TLPRed; label <= hotline.TLPClear; label++ {
			if word == label.String() {
				return label, rest
			}
		}
	}
	return 0, text
}

// stricterLabel returns the label with fewer readers; "" is no label.
func stricterLabel(a, b string) string {
	first, _ := cutLabel(a)
	if second, _ := cutLabel(b); hotline.StrictestTLP(first, second) != first {
		return b
	}
	return a
}

// showLabel makes a hit's rules bear the strictest label of its events. The rule that brought it
// may not be listed, and a hit has no field for it, because older nodes refuse a new one. A hit
// without any label counts as TLP:AMBER.
func showLabel(h *hotline.Hit, strictest string) {
	label, _ := cutLabel(strictest)
	if label == 0 || len(h.Signatures) == 0 {
		return
	}
	var shown hotline.TLP
	for _, rule := range h.Signatures {
		own, _ := cutLabel(rule)
		shown = hotline.StrictestTLP(shown, own)
	}
	if label < cmp.Or(shown, hotline.TLPAmber) {
		_, rule := cutLabel(h.Signatures[0])
		h.Signatures[0] = sanitizeForDisplay(strictest+" "+rule, hotline.MaxHitText)
	}
}
