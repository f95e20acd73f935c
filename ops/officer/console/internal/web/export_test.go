package web

import (
	"html/template"

	"example.org/hotline/hotline/codebook"
)

// TextTables is for the test that checks the keys of texts.
var TextTables = textTables

// ParseTemplates returns a new set of all templates, in English.
func ParseTemplates() (*template.Template, error) {
	return parseTemplates(new(Site).templateFuncs(codebook.Open(codebook.English)))
}

// DataOfTemplates returns a zero value of the data of each template that Go executes.
func DataOfTemplates() map[string]any {
	all := map[string]any{"layout.html": new(layout)}
	for name, data := range declared {
		all["views/"+name+".html"] = data
	}
	return all
}
