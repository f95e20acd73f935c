package client

import (
	"context"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/party/ceremony"
)

// Statement is a statement whose signatures and content this machine has verified.
type Statement struct {
	*hotline.Statement // ID, Header and the signed bytes

	// the content; its type follows from Header.Kind, such as *hotline.Alert
	Body         hotline.Body
	Text         string          // the author's own words, if any
	Facts        *hotline.Facts  // the coded facts and indicators, or nil
	Observations hotline.Traffic // the observed traffic
	Retracted    time.Time       // when the author retracted the statement, or zero
	// Stale says how old the answer is, if [Client.Read] has failed with the code "old-answer".
	Stale *desk.Stale

	documents *ceremony.Documents
	known     indicators.Report // what the export needs beside the statement
}

// Read returns the statement with an id, or with at least its first 8 digits. It does not trust the
// node: the error has the code "bad-signature" if the signatures do not verify under the signed
// directories, and "unreadable" if the content is missing or is not what the author signed.
//
// If no node within reach is current, a retraction may be missing. Read then returns the statement
// together with an error of the code "old-answer".
func (c *Client) Read(ctx context.Context, id string) (*Statement, error) {
	return readCurrent(ctx, func(ctx context.Context) (*Statement, error) {
		v, st, err := c.currentSession().Connection().Find(ctx, form.PlainID(id))
		if err != nil {
			return nil, err
		}
		read, err := c.verifyAndOpen(ctx, v, st)
		if err != nil {
			return nil, err
		}
		if err := c.currentSession().Reader().MarkRetracted(ctx, &v.Item); err != nil {
			return nil, err
		}
		if r := v.Item.Retracted; r != nil {
			read.Retracted = r.Issued.Std()
		}
		return read, c.completeReport(ctx, &v.Item, read)
	})
}

// readCurrent calls read, and adds the error "old-answer" if that has used a stale answer.
func readCurrent(ctx context.Context, read func(context.Context) (*Statement, error)) (*Statement, error) {
	ctx = desk.TrackStale(ctx)
	st, err := read(ctx)
	if err != nil {
		return nil, toClientError(ctx, query.DoubtIfStale(ctx, err))
	}
	st.Stale = desk.StaleAnswer(ctx)
	return st, officer.CheckAge(ctx)
}

// verifyAndOpen checks the signatures and the body of a statement that a node has shown.
func (c *Client) verifyAndOpen(ctx context.Context, v *desk.ShowView, st *hotline.Statement) (_ *Statement, err error) {
	s := c.currentSession()
	show := "hotline show " + st.ID.Short()
	if s.Profile().Verify(st) != nil {
		// The author may be listed only in a newer directory, so fetch documents and verify again.
		if s, err = c.refreshDocuments(ctx, 0); err != nil {
			return nil, err
		}
		if err := s.Profile().Verify(st); err != nil {
			return nil, fault.Refuse(hotline.CodeBadSignature, "settle that first: "+show,
				"the statement is not proven: %v", err)
		}
	}
	if v.Item.Code != "" {
		return nil, fault.Refuse(v.Item.Code, "hotline send text asks its author to send it again",
			"our group rejected %s %s", st.Header.Kind, st.ID.Short())
	}
	body, err := history.OpenBody(st, v.Body, v.Blind)
	if why := v.Unreadable; err != nil || body == nil || why != "" {
		if err != nil {
			why = err.Error()
		}
		return nil, fault.Refuse(hotline.CodeUnreadable, show+" shows its header",
			"the content of %s %s cannot be read: %s", st.Header.Kind, st.ID.Short(), prose.OneLine(why))
	}
	return &Statement{Statement: st, Body: body, Text: history.TextOf(body), Facts: history.IncidentFactsOf(body),
		Observations: history.TrafficOf(body), documents: s.Documents}, nil
}

// completeReport looks up what the export of a statement needs from our log and our settings.
func (c *Client) completeReport(ctx context.Context, it *desk.InboxItem, st *Statement) error {
	report := st.Report()
	err := c.currentSession().Reader().CompleteReport(ctx, it, st.Statement, report)
	st.known = indicators.Report{Nodes: report.Nodes, Spared: report.Spared, Foreign: report.Foreign, Case: report.Case}
	return err
}

// Export returns the statement in the format of another tool: "stix" for a STIX 2.1 bundle, or
// "misp" for a MISP event. A retracted statement gives a newer version that detects nothing. It
// fails if profile.toml names a list of spared values that cannot be read.
func (s *Statement) Export(format string) ([]byte, error) {
	data, err := indicators.Write(format, s.Report())
	if err != nil {
		return nil, fault.Wrong("", "%v", err)
	}
	return data, nil
}

// Report returns the statement's indicators and incident description as [Statement.Export] would
// encode them, for programs that adjust them first.
func (s *Statement) Report() *indicators.Report {
	r := history.ReportOf(s.Statement, s.Body)
	r.Retracted = s.Retracted
	r.Nodes, r.Spared, r.Foreign, r.Case = s.known.Nodes, s.known.Spared, s.known.Foreign, s.known.Case
	return r
}

// Render returns the statement as text for people. Codes and labels are in a language: ar, en, es,
// fr, ru or zh, and in English for any other.
func (s *Statement) Render(language string) string {
	l, ok := codebook.ParseLanguage(language)
	if !ok {
		l = codebook.English
	}
	var text strings.Builder
	p := terminal.NewSheet(&text, codebook.Open(l))
	p.WriteStatement(s.documents, s.Statement, s.Body)
	p.WriteMeaning(&s.Header, s.Body, new(desk.ShowView))
	return text.String()
}
