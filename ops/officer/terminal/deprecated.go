package terminal

import (
	"io"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// WriteContent prints the body of a statement.
//
// Deprecated: Use view.Fields.AddContent.
func (p *Sheet) WriteContent(h *hotline.Header, body hotline.Body) {
	p.WriteRows(p.newFields().AddContent(h, body).Rows...)
}

// WriteResult prints the result of a question.
//
// Deprecated: Use view.Fields.AddVoteResult.
func (p *Sheet) WriteResult(n *hotline.Count, now hotline.Time) {
	p.WriteRows(p.newFields().AddVoteResult(n, now).Rows...)
}

// WritePicture prints a picture.
//
// Deprecated: Use WriteBody.
func (p *Sheet) WritePicture(of *hotline.Picture) { p.WriteRows(p.newFields().AddBody(of).Rows...) }

// FirstWords forwards to the formatter.
//
// Deprecated: Use Formatter().FirstWords.
func (p *Sheet) FirstWords(body hotline.Body) string {
	return p.Formatter().FirstWords(body)
}

// HitLine forwards to the formatter.
//
// Deprecated: Use Formatter().HitLine.
func (p *Sheet) HitLine(h *hotline.Hit) string {
	return p.Formatter().HitLine(h)
}

// Part forwards to the formatter.
//
// Deprecated: Use Formatter().FormatDownloadProgress.
func (p *Sheet) Part(f *desk.FileView) string {
	return p.Formatter().FormatDownloadProgress(f)
}

// SeenLines forwards to the formatter.
//
// Deprecated: Use Formatter().FormatEventCounts.
func (p *Sheet) SeenLines(list []hotline.SeenCount) []string {
	return p.Formatter().FormatEventCounts(list)
}

// Sentence forwards to the formatter.
//
// Deprecated: Use Formatter().IncidentSentence.
func (p *Sheet) Sentence(from hotline.Party, f *hotline.Facts) string {
	return p.Formatter().IncidentSentence(from, f)
}

// Rows returns the fields that write prints.
//
// Deprecated: Use view.Fields.
func Rows(b *codebook.Book, write func(*Sheet)) (rows []view.Row) {
	p := NewSheet(io.Discard, b)
	p.capture, p.Zone = &rows, time.Local
	write(p)
	return rows
}
