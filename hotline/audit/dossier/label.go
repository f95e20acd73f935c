package dossier

import (
	"path"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// noteLabel makes the label of the dossier as strict as that of a disclosed statement.
func (d *builder) noteLabel(st *hotline.Statement) {
	own := st.Label()
	if !slices.Contains(d.authors[own], st.Header.From) {
		d.authors[own] = append(d.authors[own], st.Header.From)
	}
	d.label = hotline.StrictestTLP(d.label, own)
	d.sum.TLP, d.sum.LabelledBy = d.label.String(), strings.Join(hotline.Strings(d.authors[d.label]), " ")
}

// labelLine returns the head of a text with a label, or "" for none. It has no words of the
// codebook, because the text of a body must never change.
func labelLine(label hotline.TLP) string {
	if label == 0 {
		return ""
	}
	return label.String() + "\n\n"
}

// writeDerived writes a file that follows from the exports and bodies. A text for people begins
// with the dossier's label, since it may be passed on alone.
func (d *builder) writeDerived(name, content string) error {
	if path.Ext(name) == ".txt" {
		content = labelLine(d.label) + content
	}
	return export.WriteFile(d.dir, name, []byte(content))
}
