package dossier

import (
	"bytes"
	"cmp"
	"path/filepath"
	"regexp"
	"strings"

	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
)

// pageName returns the file name of a dossier's page. It holds the language, so that a check can
// write the same page again.
func pageName(l codebook.Language) string { return "REPORT." + string(l) + ".html" }

// languageOfPage returns the language of the page that a manifest lists, or "" if it lists none.
func languageOfPage(manifest map[string]string) codebook.Language {
	for _, l := range codebook.Languages {
		if manifest[pageName(l)] != "" {
			return l
		}
	}
	return ""
}

// addBodiesToReport lets the dossier's disclosed bodies count in every text.
func (d *builder) addBodiesToReport() error {
	var bodies []string
	for _, st := range d.statements {
		if d.disclosed[st.ID] != nil {
			bodies = append(bodies, filepath.Join(d.dir, export.DirBodies, st.ID.String()+".json"))
		}
	}
	return d.report.AddDisclosedBodies(d.pathsOf(d.names), bodies)
}

// writePage writes the report on the dossier's exports.
func (d *builder) writePage() error {
	// The page must not depend on who made it, or where. That its maker knew the convention's id
	// proves nothing to its reader.
	d.report.Pinned = false
	for i := range d.report.Observations {
		o := &d.report.Observations[i]
		o.Text = d.withRelativePaths(o.Text)
	}
	for i, text := range d.report.NotJudged {
		d.report.NotJudged[i] = d.withRelativePaths(text)
	}
	language := cmp.Or(d.opt.Language, codebook.English)
	var b bytes.Buffer
	if err := render.WriteHTMLReport(d.report, &b, language); err != nil {
		return err
	}
	d.sum.Page = pageName(language)
	return export.WriteFile(d.dir, d.sum.Page, b.Bytes())
}

// withRelativePaths strips the temporary directory from all paths in a text, so that the text is
// the same in every run and on every system.
func (d *builder) withRelativePaths(text string) string {
	dir := d.dir + string(filepath.Separator)
	return regexp.MustCompile(regexp.QuoteMeta(dir)+`\S*`).ReplaceAllStringFunc(text, func(path string) string {
		return filepath.ToSlash(strings.ReplaceAll(path, dir, ""))
	})
}
