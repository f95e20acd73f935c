package words

import (
	"slices"

	"example.org/hotline/hotline"
)

// A screen's label covers all that it shows. A row of a list therefore names its label, and a
// screen about one statement marks what it takes from a stricter one.

// Labelled puts the label of a text before it, if that is stricter than the label of the heading.
func (p *Formatter) Labelled(label hotline.TLP, text string) string {
	if label == 0 || label >= p.Heading {
		return text
	}
	return p.Isolate(label.String()) + "  " + text
}

// TLP returns the strictest label of what a task quotes, or 0 if its statement was not read.
func (t *Task) TLP() (label hotline.TLP) {
	if label = t.Quoted; t.Header != nil {
		label = hotline.StrictestTLP(label, t.Header.TLP)
	}
	if t.Correction != nil {
		label = hotline.StrictestTLP(label, t.Correction.Label())
	}
	for _, part := range slices.Concat(t.Parts, t.Together) {
		label = hotline.StrictestTLP(label, part.TLP())
	}
	return label
}
