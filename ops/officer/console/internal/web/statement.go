package web

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// StatementLayout is a statement laid out for forms and confirmation pages. The template "reading"
// renders it.
type StatementLayout struct {
	Wording
	Header   *hotline.Header
	Headline string
	Traffic  words.TrafficTable
	Rows     []words.Row // the rest of the content
	Protocol []words.Row // ids, signers, times of issue, and facts that say nothing
	Meaning  []string    // what the statement does not imply

	RowsAreBeside bool // a form shows Traffic already, so its preview only points there
}

// Urgency returns the status and the precedence of the statement.
func (x *StatementLayout) Urgency() hotline.Urgency { return UrgencyOf(x.Header) }

// NewStatementLayout lays out a statement as an officer of the party reader will see it. No row is
// lost: each is either kept or already shown by another field of the result.
func (r *Request) NewStatementLayout(b *codebook.Book, h *hotline.Header, body hotline.Body, rows []words.Row,
	reader hotline.Party) *StatementLayout {
	format := &words.Formatter{Book: b}
	x := &StatementLayout{Header: h, Headline: format.Headline(h, body, reader), Wording: NewWording(format, body)}
	// A statement that is split by victim has rows for each part, and body is only the first part.
	split := len(slices.DeleteFunc(slices.Clone(rows), func(row words.Row) bool { return row.Label != "from" })) > 1
	if split {
		x.Words = ""
	} else {
		x.Traffic = r.NewTrafficTable(b, body)
	}
	for _, row := range rows {
		text := strings.TrimSpace(codebook.WithoutIsolates(row.Value))
		switch {
		case row.Name == "":
			x.Meaning = append(x.Meaning, row.Value)
		case row.Label == "root-key":
			x.Notes = append(x.Notes, row.Value)
		case slices.Contains(protocolLabels, row.Label), row.Neutral,
			(row.Label == "observations" || row.Label == "undated") && !split:
			x.Protocol = append(x.Protocol, row)
		case row.Label == "acknowledge":
			// This row shows a terminal command, which is of no use in a browser.
		case row.Label == "title" && text == x.Title, row.Label == "advice" && x.Advice != nil:
		case repeatsWords(row, x.Words):
		default:
			if row.At != 0 {
				row.Value, row.At = b.Isolate(r.FormatterWith(words.ShortTimes).UTC(row.At)+row.Local), 0
			}
			x.Rows = append(x.Rows, row)
		}
	}
	return x
}

// ContentCard is the content of one or more equal statements, in a review of several.
type ContentCard struct {
	words.ContentText
	Urgency  hotline.Urgency
	Headline string
	Said     []words.Row // the title, the author's words and their translation
	Rows     []words.Row // the rest of the content
	Protocol []words.Row
	Lists    []*ContentCard // of a sample: its list of all sources, and the retraction of the one before

	// These are set by AddStanding.
	session.StatementStanding
	Corrects, Notes []string
	Traffic         words.TrafficTable
}

// AddStanding adds what has been taken back of a statement in a case, and strikes those values in
// its rows. The rows as they are signed go under the details.
func (x *ContentCard) AddStanding(r *Request, i *session.Session, in hotline.CaseID) {
	x.StatementStanding = i.Standing(&in, x.First)
	x.Corrects = x.Changes(r.Book)
	o := i.CachedStatement(r.Context(), x.First)
	if o == nil || o.Body == nil {
		return
	}
	x.Notes = NewWording(r.Formatter(), o.Body).Notes
	n := slices.IndexFunc(x.Rows, func(row words.Row) bool { return row.Label == "observations" })
	if n >= 0 {
		x.Traffic = StrikeWrong(r.NewTrafficTable(r.Book, o.Body), x.Wrong)
		x.Protocol = append(x.Protocol, x.Rows[n])
		x.Rows = slices.Delete(x.Rows, n, n+1)
	}
}

// NewContentCard lays out a content for an officer of the party reader.
func (r *Request) NewContentCard(c words.ContentText, reader hotline.Party) *ContentCard {
	format := &words.Formatter{Book: r.Book}
	x := &ContentCard{ContentText: c, Urgency: UrgencyOf(c.Header), Headline: format.Headline(c.Header, nil, reader)}
	for _, row := range c.Fields {
		switch {
		case row.Label == "title", row.Label == "translation", slices.Contains(wordsLabels, row.Label):
			x.Said = append(x.Said, row)
		case slices.Contains(protocolLabels, row.Label):
			x.Protocol = append(x.Protocol, row)
		case !row.Neutral && row.Label != "tlp":
			x.Rows = append(x.Rows, row)
		}
	}
	return x
}

// TakenBackIn returns the values that a request or an information repeats, and that their first
// reporter has taken back. If the case cannot be read, it goes by what the desk last knew.
func (r *Request) TakenBackIn(i *session.Session, st *hotline.Statement) []string {
	h := &st.Header
	if h.Case == nil || h.Kind != hotline.KindInquiry && h.Kind != hotline.KindInformation {
		return nil
	}
	f, err := i.Reader().FileOfCase(r.Context(), *h.Case)
	if err != nil || f.Find(st.ID) == nil {
		return i.Standing(h.Case, st.ID).Wrong
	}
	return f.WrongIn(f.Find(st.ID))
}

// SaysOnlyEnded reports whether a statement confirms the end of an attack, and holds nothing else.
func SaysOnlyEnded(h *hotline.Header, body hotline.Body) bool {
	b, ok := body.(*hotline.Information)
	return ok && h.Confirms == hotline.TrafficEnded && b.Facts == nil && b.Traffic == nil && prose.RepeatsCodes(h, b.Text, b.Language)
}

// UrgencyOf returns the status and the precedence of a statement, for the part "urgency".
func UrgencyOf(h *hotline.Header) hotline.Urgency {
	return hotline.Urgency{Status: h.Status, Precedence: h.Precedence}
}
