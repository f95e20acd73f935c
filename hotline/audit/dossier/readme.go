package dossier

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/codebook"
)

// readme collects README.txt in the language of the dossier's page.
type readme struct {
	strings.Builder
	book *codebook.Book
}

const readmeWidth = 100

func (r *readme) text(name string, slots ...string) string {
	return r.book.Text(codebook.Key("dossier."+name), slots...)
}

// paragraph writes a text, broken at spaces. Its first line begins with prefix.
func (r *readme) paragraph(prefix, text string) {
	line, indent := prefix, strings.Repeat(" ", len(prefix))
	for i, word := range strings.Split(text, " ") {
		switch {
		case i == 0:
		case utf8.RuneCountInString(line+word) >= readmeWidth:
			r.WriteString(line + "\n")
			line = indent
		default:
			line += " "
		}
		line += word
	}
	r.WriteString(line + "\n")
}

func (r *readme) heading(name string) { r.WriteString("\n" + r.text(name) + "\n\n") }

func (r *readme) command(format string, args ...any) { fmt.Fprintf(r, "      "+format+"\n", args...) }

// writeReadme writes README.txt. It never gives the convention's id: a reader who pasted that into
// the check would prove nothing, and be told that all is proven.
func (d *builder) writeReadme() error {
	r := &readme{book: codebook.Open(cmp.Or(d.opt.Language, codebook.English))}
	r.WriteString(r.text("title") + "\n\n")
	r.paragraph("", r.text("about", "page", d.sum.Page))
	r.WriteString("  " + d.sum.Case + "\n\n")
	r.paragraph("", r.book.Fixed("procedure"))
	for _, p := range slices.Sorted(maps.Keys(d.rotas)) {
		r.WriteString("\n")
		r.paragraph("", r.text("rota", "party", string(p), "day", audit.FormatDay(d.rotas[p])))
	}
	if parties := strings.Fields(d.sum.WithoutRota); len(parties) > 0 {
		r.WriteString("\n")
		r.paragraph("", r.book.Text("audit.lead-without-rota", "parties", r.book.List(parties)))
		r.paragraph("", r.text("named-officers"))
	}
	r.WriteString("\n")
	r.paragraph("", r.text("directories"))
	d.describeCheck(r)
	d.describeFiles(r)
	r.heading("limits")
	r.paragraph("  - ", r.text("limit-unlogged"))
	r.paragraph("  - ", r.text("limit-sealed", "total", fmt.Sprint(d.sum.Sealed+d.sum.Disclosed), "count", fmt.Sprint(d.sum.Sealed)))
	if d.sum.InPart > 0 {
		r.paragraph("  - ", r.text("limit-withheld"))
	}
	r.paragraph("  - ", r.text("limit-times"))
	r.paragraph("  - ", r.book.Text("audit.acknowledgement"))
	r.WriteString("\n" + strings.Join(r.book.Notice(), "\n") + "\n")
	return d.writeDerived("README.txt", r.String())
}

func (d *builder) describeCheck(r *readme) {
	var own []string
	options := "--convention ID"
	for _, l := range d.report.Logs {
		if p := string(l.Party); l.OwnProgram && !slices.Contains(own, p) {
			own, options = append(own, p), options+" --own-program "+p
		}
	}
	r.heading("check")
	r.paragraph("1. ", r.book.Text("audit.id-source"))
	r.paragraph("2. ", r.text("step-program"))
	r.command("hotline-audit dossier --check . %s --lang %s --html ../verified.html", options, r.book.Language())
	if own != nil {
		r.paragraph("   ", r.text("step-own-program", "parties", r.book.List(own)))
	}
	r.paragraph("3. ", r.text("step-second"))
	r.command("sha256sum --quiet --check %s", export.FileManifest)
	r.command("npm ci --ignore-scripts --prefix $HOTLINE/hotline/testdata/verifier")
	for _, name := range d.names {
		r.command("node $HOTLINE/hotline/testdata/verifier/verify.mjs export exports/%s --convention ID", name)
	}
	r.WriteString("\n")
	r.paragraph("", r.text("exit-codes"))
}

func (d *builder) describeFiles(r *readme) {
	r.heading("files")
	file := func(name, text string) { r.paragraph(fmt.Sprintf("  %-22s ", name), text) }
	for i, x := range d.exports {
		text := r.text("file-export", "party", string(x.Head.Party))
		if x.Head.With != "" {
			text = r.text("file-pair", "party", string(x.Head.Party), "other", string(x.Head.With))
		}
		file(export.DirExports+"/"+d.names[i], text)
	}
	for _, f := range []struct {
		names, text string
		there       bool
	}{
		{"bodies.txt, bodies/", "bodies", true},
		{"chronology.txt, .json", "chronology", true},
		{"verdicts.txt, .json", "verdicts", true},
		{"questions.txt, .json", "questions", d.earlierCounts != nil},
		{"observations.txt", "observations", true},
		{"proofs/", "proofs", true},
		{"forks/", "forks", d.hasForkProof()},
		{"forks/*.left-out.txt", "forks-left-out", len(d.report.ForksLeftOut()) > 0},
		{"longer/", "longer", d.provesOldExport},
		{export.FileManifest, "manifest", true},
	} {
		if f.there {
			file(f.names, r.text("file-"+f.text))
		}
	}
}
