package reading

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/reading/internal/values"
)

// Promise: a label is found in the emphasis and punctuation of a plain mail.
func TestLabelWithEmphasis(t *testing.T) {
	for _, text := range []string{"TLP: *RED*", "*TLP:* *RED*", "*TLP:*RED", "_TLP:RED_", "TLP–RED", "TLP Level: RED"} {
		if got := values.Label(text); got != hotline.TLPRed {
			t.Errorf("%s: %v", text, got)
		}
	}
}
