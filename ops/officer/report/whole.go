package report

import (
	"io"
	"regexp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// The names that the page of a whole case mentions.
const (
	SumsFile   = "SHA256SUMS" // lists the hashes, as sha256sum reads them
	FileEnding = ".txt"       // ends the name of each file of a statement
)

// wholePage is the data of whole.html.
type wholePage struct {
	*page
	Case       string
	IsPart     bool
	Missing    *section
	Files      []fileLine
	FilesHow   string
	Check      string
	Statements []wholeSaying
}

// fileLine is a file in the list of a whole case.
type fileLine struct {
	line
	Statement string
	Path      string
	Absent    string // why there is no Path
}

// wholeSaying is a statement with every field.
type wholeSaying struct {
	*saying
	ID, Label string
	Remarks   []string
	Content   []words.Row
	Procedure []words.Row // who signed it, and what became of it
}

// WriteWhole writes the page of a saved case. It is the report of that case without the lists of
// what is open, and has every statement on its own, with all its fields.
func WriteWhole(out io.Writer, w *board.WholeCase, b *codebook.Book) error {
	r := withOpenCasesFirst(&w.Report)
	c := &r.Cases[0]
	p := &wholePage{page: newHead(r, b), Case: c.ID.Key(), IsPart: w.IsPart(), Check: "sha256sum -c " + SumsFile}
	p.NoAck = true
	p.nameCase(c)
	p.Kind = p.Text("report.saved")
	p.Made = p.Text("report.saved-by", "officer", r.Officer, "party", p.PartyName(r.Party), "time", minute(r.Made))
	p.FilesHow = p.Text("report.saved-files-how", "ending", FileEnding)
	p.Missing = &section{ID: "missing", Heading: p.Text("report.saved-missing"), Lines: p.gapLines(w.Gaps)}

	happened := &section{ID: "happened", Heading: p.Text("report.happened")}
	if w.IsJudged {
		happened.Account, happened.Lines = p.account(c), p.questionLines(c)
	} else {
		p.About = ""
	}
	marked := &section{ID: "marked", Heading: p.Say("marked"), Lines: p.markLines(c)}
	p.Brief = slices.DeleteFunc([]*section{happened, marked, p.related(w)}, (*section).isEmpty)

	p.Files = p.fileLines(w.Files)
	p.Statements = p.wholeSayings(w, c)
	// The list of files says all that this section would.
	p.Appendix = slices.DeleteFunc(p.appendix(), func(s *section) bool { return s.ID == "evidence" })
	var err error
	if p.Timeline, err = p.picture().Draw(b); err != nil {
		return err
	}
	return pageTemplate().ExecuteTemplate(out, "whole", p)
}

func (p *page) gapLines(gaps []board.Gap) (lines []line) {
	for _, g := range gaps {
		l := line{Lead: g.Subject(p.Formatter), Text: g.Cause.Sentence(p.Book)}
		if g.Time != 0 {
			l.Time = minute(g.Time)
		}
		lines = append(lines, l)
	}
	return lines
}

// related names the cases of the same trail or flood.
func (p *page) related(w *board.WholeCase) *section {
	s := &section{ID: "linked", Heading: p.Text("console.linked")}
	add := func(key codebook.Key, l words.LinkedCase) {
		s.Lines = append(s.Lines, line{Lead: p.Text(key, "parties", p.PartyNames(l.Parties)), Text: p.Isolate(l.ID.Key())})
	}
	for _, l := range w.Cases[0].Linked {
		add(codebook.Key("console.linked-"+l.How), l)
	}
	for _, l := range w.SameAttack {
		add("report.saved-same-attack", l)
	}
	if s.Lines != nil {
		s.Account = []paragraph{{Text: p.Text("report.saved-linked")}}
	}
	return s
}

func (p *page) fileLines(files []board.CaseFile) (lines []fileLine) {
	for _, f := range files {
		e := f.NamedBy
		l := fileLine{line: p.exhibitLine(e, f.IsRetracted), Statement: e.ID.String(), Path: f.Path}
		switch {
		case f.Missing != "":
			l.Absent = f.Missing.Sentence(p.Book)
		case f.Path == "":
			l.Absent = p.Text("failure.file-stays", "id", e.ID.Short(), "party", p.PartyName(e.Header.From))
		}
		lines = append(lines, l)
	}
	return lines
}

func (p *page) wholeSayings(w *board.WholeCase, c *board.ReportCase) (list []wholeSaying) {
	acts := map[hotline.ID]act{}
	for _, a := range p.allActsOf(c) {
		acts[a.ID] = a
	}
	day := ""
	for _, e := range w.Statements {
		a, isAct := acts[e.ID]
		if !isAct { // the report folds it into another statement
			by := e.Record.Item.Retracted
			a = act{Entry: e, corrected: by != nil && by.Corrected, retracted: by != nil && !by.Corrected}
		}

		x := wholeSaying{saying: p.saying(a), ID: e.ID.String(), Label: e.Label().String()}
		if own := minute(x.at)[:len("2006-01-02")]; own != day {
			x.Day = own
			day = own
		}
		if code := e.Record.Item.Code; code != "" {
			x.Remarks = append(x.Remarks, p.Text("attention.refused", "party", p.PartyName(x.from))+": "+p.Refusal(code))
		}
		for _, row := range p.Fields().AddRetraction(e.Record.Item.Retracted).Rows {
			x.Remarks = append(x.Remarks, legible(row.Value))
		}

		content := p.Fields().AddContent(&e.Header, e.Body).AddExcerpts(w.Documents, e.Body)
		x.Content = legibleRows(append(content.Rows, p.hitRows(e.Body)...))
		procedure := p.Fields().AddStatement(w.Documents, e.Statement, nil).AddProofs(w.Documents, e.Record, e.Statement)
		x.Procedure = legibleRows(slices.DeleteFunc(procedure.Rows, func(row words.Row) bool {
			return slices.Contains([]string{"case", "from", "to", "tlp"}, row.Label) // the headings have these
		}))
		list = append(list, x)
	}
	return list
}

// hitRows lists the addresses of a detection's sensor hit, whose own row has only the first ones.
func (p *page) hitRows(body hotline.Body) (rows []words.Row) {
	d, ok := body.(*hotline.Detection)
	if !ok || d.Hit == nil {
		return nil
	}
	add := func(label string, addresses []string) {
		if len(addresses) > 1 {
			rows = append(rows, words.Row{Name: p.Formatter.Label(label), Value: p.Isolate(strings.Join(addresses, ", "))})
		}
	}
	add("source", d.Hit.From)
	add("target", d.Hit.To)
	return rows
}

func legibleRows(rows []words.Row) []words.Row {
	for i := range rows {
		row := &rows[i]
		row.Value = legible(row.Value)
		if row.Label == "observations" {
			headings, rest, _ := strings.Cut(prose.Legible(row.Quote), "\n")
			// Without a left-to-right mark between them, Arabic headings would change places, and
			// the target's would stand above the source.
			row.Quote = betweenColumns.ReplaceAllString(headings, "\u200e$0") + "\n" + rest
		} else {
			row.Quote = quoteLines(row.Quote)
		}
	}
	return rows
}

var (
	betweenColumns  = regexp.MustCompile(` +→ +|  +`)
	betweenIsolates = regexp.MustCompile("[^\u2068\u2069]+")
)

// legible is [prose.Legible] for a worded row. Its isolates are ours: no statement may have any.
func legible(value string) string {
	return betweenIsolates.ReplaceAllStringFunc(strings.ReplaceAll(value, "\t", "    "), prose.Legible)
}
