package audit

import (
	"bufio"
	"io"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
)

// Text holds the options of text output: All includes routine events, Colour is for terminals.
type Text = render.TextOptions

// Tables lists the tables that Report.WriteCSV can write.
var Tables = render.Tables

// WriteText writes the whole report as text.
func (r *Report) WriteText(w io.Writer, options Text) error {
	b := bufio.NewWriter(w)
	if err := render.WriteOverview(r.asJudgeReport(), b, options); err != nil {
		return err
	}
	for e, err := range r.Chronology() {
		if err != nil {
			return err
		}
		render.WriteEvent(b, &e, options)
	}
	return b.Flush()
}

// WriteConclusion writes the report's result and each party's conduct as text in a language.
func (r *Report) WriteConclusion(w io.Writer, language codebook.Language) error {
	return render.WriteConclusion(r.asJudgeReport(), w, language)
}

// WriteTerms writes the articles of each version of the convention that is in force in the selected
// period, as text in a language. Without an end to the period, that includes versions still to
// come.
func (r *Report) WriteTerms(w io.Writer, language codebook.Language) error {
	return render.WriteTerms(r.asJudgeReport(), w, language)
}

// WriteVerdicts writes the verdicts on duties as text. If keep is not nil, it selects the verdicts.
// Line timers that never expired are left out unless options.All is set.
func (r *Report) WriteVerdicts(w io.Writer, options Text, keep func(*Verdict) bool) error {
	list := render.NewVerdictList(w, options)
	for v, err := range render.Filter(r.asJudgeReport().VerdictsAnnotatedWithFloods(), keep) {
		if err != nil {
			return err
		}
		list.Add(&v)
	}
	return list.WriteFooterAndFloods(r.asJudgeReport())
}

// WriteVerdictsJSON writes the report's fields and its verdicts as one JSON object. If keep is not
// nil, it selects the verdicts.
func (r *Report) WriteVerdictsJSON(w io.Writer, keep func(*Verdict) bool) error {
	return render.WriteVerdictsJSON(r.asJudgeReport(), w, keep)
}

// WriteJSON writes the report's fields, conduct, statements and chronology as one JSON object.
func (r *Report) WriteJSON(w io.Writer) error {
	return render.WriteJSON(r.asJudgeReport(), w)
}

// WriteCross writes the exchanges and gaps as text.
func (r *Report) WriteCross(w io.Writer, options Text) error {
	return render.WriteCrossCheck(r.asJudgeReport(), w, options)
}

// WriteCrossJSON writes the cross-check of the logs as one JSON object: the fields of the report,
// and each Gap (a statement or receipt that only one side shows).
func (r *Report) WriteCrossJSON(w io.Writer) error {
	return render.WriteCrossCheckJSON(r.asJudgeReport(), w)
}

// WriteProtocol writes the observations of class Protocol as text, or nothing if there are none.
func (r *Report) WriteProtocol(w io.Writer) error {
	return render.WriteProtocolObservations(r.asJudgeReport(), w)
}

// WriteCSV writes one of Tables as CSV (RFC 4180), with cells that look like formulas escaped.
func (r *Report) WriteCSV(w io.Writer, tableName string) error {
	return render.WriteCSV(r.asJudgeReport(), w, tableName)
}

// WritePage writes the report as one self-contained HTML file. After an error nothing is written.
func (r *Report) WritePage(w io.Writer, language codebook.Language) error {
	return render.WriteHTMLReport(r.asJudgeReport(), w, language)
}

// WriteQuestions writes the result of Report.Questions as text.
func WriteQuestions(w io.Writer, counts []*hotline.Count, unread []*hotline.Statement) error {
	return render.WriteQuestions(w, counts, unread)
}

// WriteQuestionsJSON writes the result of Report.Questions as one JSON object.
func WriteQuestionsJSON(w io.Writer, counts []*hotline.Count, unread []*hotline.Statement) error {
	return render.WriteQuestionsJSON(w, counts, unread)
}
