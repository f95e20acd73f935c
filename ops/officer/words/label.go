package words

import "example.org/hotline/hotline"

// A screen's label covers all that it shows. A row of a list therefore names its label, and a
// screen about one statement marks what it takes from a stricter one.

// Labelled puts the label of a text before it, if that is stricter than the label of the heading.
func (p *Formatter) Labelled(label hotline.TLP, text string) string {
	if label == 0 || label >= p.Heading {
		return text
	}
	return p.Isolate(label.String()) + "  " + text
}
