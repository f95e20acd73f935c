package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Label returns the label that binds whoever builds on a statement, or zero. On a statement that
// stays in our log, AMBER is only the default and restricts nothing.
func (e *Entry) Label() (label hotline.TLP) {
	if e == nil || e.Statement == nil {
		return 0
	}
	own := e.Statement.Label()
	if e.Statement.Header.Kind.Rules().Delivered || !cmp.Or(own, hotline.TLPAmber).MayPassOn() {
		label = own
	}
	if d, ok := e.Body.(*hotline.Detection); ok {
		label = hotline.StrictestTLP(label, HitLabel(d.Hit))
	}
	return label
}

// Label returns the label of the case, or zero: that of the statement that opened it. Where that
// stays in another party's log, the newest statement with content by that party tells it.
func (c *Case) Label() hotline.TLP {
	if first := c.Find(c.ID.ID); first != nil {
		return first.Label()
	}
	for _, e := range slices.Backward(c.Entries) {
		r := e.Kind.Rules()
		if e.From == c.ID.Party && r.OpensAck && (r.Sealed || e.Kind == hotline.KindAutomaticAlert) {
			return e.Label()
		}
	}
	return HitLabel(c.Hit)
}

// SourceLabel returns the strictest label of the material behind a new statement: its case, its
// hit, and the statement that it refers to. Both may be nil. Zero means that none has a label.
func (c *Case) SourceLabel(hit *hotline.Hit, re *Entry) hotline.TLP {
	return hotline.StrictestTLP(c.Label(), HitLabel(hit), re.Label())
}

// StrictestLabel returns the label of whatever speaks of the case as a whole, which is at least
// AMBER.
func (c *Case) StrictestLabel() hotline.TLP {
	label := hotline.TLPAmber
	for _, e := range c.Entries {
		label = hotline.StrictestTLP(label, e.Label())
	}
	return label
}

// Labels returns the strictest label under which the case has each address, indicator, name or
// sentence. Its keys are spelled as by Words. Once a report has named a value, repeating or quoting
// it under a stricter label makes no secret of it.
func (c *Case) Labels() map[string]hotline.TLP {
	return c.labelsExcept(func(string) bool { return false })
}

// labelsExcept ignores the labels that other parties give to the words for which isSeen is true.
func (c *Case) labelsExcept(isSeen func(word string) bool) map[string]hotline.TLP {
	labels, reported := map[string]hotline.TLP{}, map[string]bool{}
	for _, e := range c.Entries {
		label := e.Label()
		if label == 0 || e.Body == nil {
			continue
		}
		visitWords(e.Body, func(word string, telling bool) {
			if telling && !reported[word] && (e.From == c.Self || !isSeen(word)) {
				labels[word], reported[word] = hotline.StrictestTLP(labels[word], label), casefile.IsReport(e.Kind)
			}
		})
	}
	return labels
}
