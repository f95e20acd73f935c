package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

var formats = []string{indicators.STIX, indicators.MISP, indicators.XARF}

// writeFormat prints an inquiry or a statement with facts in the format of another tool.
func (s *session) writeFormat(ctx context.Context, v *desk.ShowView, st *hotline.Statement, format string,
	abuse abuseOptions) error {
	if proof := s.Profile().Proof(st); proof != view.Verified {
		return officer.Refuse(hotline.CodeBadSignature, "settle that first: hotline show "+st.ID.Short(),
			"the statement is not proven: %s", proof)
	}
	if v.Item.Code != "" {
		return officer.Refuse(v.Item.Code, "hotline send text asks its author to send it again",
			"our group rejected %s %s", st.Header.Kind, st.ID.Short())
	}
	if err := s.Reader().MarkRetracted(ctx, &v.Item); err != nil {
		return err
	}
	body, err := view.OpenBody(st, v.Body, v.Blind)
	if err != nil {
		return err
	}
	facts := view.Described(body)
	if facts == nil {
		return officer.Refuse(hotline.CodeUnreadable,
			"hotline inbox --kind alert,assessment,supplement lists statements with facts",
			"%s %s shows no facts", st.Header.Kind, st.ID.Short())
	}
	report := reportOf(st, body, facts)
	if r := v.Item.Retracted; r != nil {
		report.Retracted = time.UnixMilli(int64(r.Issued))
	} else if allAlertsRetracted(v) {
		fmt.Fprintf(s.err, "hotline: %s retracted its alert in this case, but not this %s: ask before you block\n",
			v.Item.From, v.Item.Kind)
	}
	if format == indicators.XARF {
		return s.writeAbuseReports(report, abuse)
	}
	if r := v.Item.Retracted; r != nil {
		fmt.Fprintf(s.err, "hotline: %s retracted this in %s: import this version to end the detection\n",
			v.Item.From, r.ID.Short())
	}
	for _, text := range indicators.Untyped(slices.Concat(report.Indicators, report.Networks)) {
		fmt.Fprintf(s.err, "hotline: tools will see only text, and detect nothing, for %q\n", text)
	}
	for _, text := range report.Withheld() {
		fmt.Fprintf(s.err, "hotline: %q covers an observed target, so tools will see only text\n", text)
	}
	data, err := indicators.Write(format, report)
	if err == nil {
		_, err = s.out.Write(data)
	}
	return err
}

// reportOf prepares a statement for export.
func reportOf(st *hotline.Statement, body hotline.Body, facts *hotline.Facts) *indicators.Report {
	said, _ := view.PlainBody(body).(map[string]any)
	text, _ := said["text"].(string)
	if note, ok := said["note"].(string); ok {
		text = note
	}
	language, _ := said["language"].(string)
	q, asks := body.(*hotline.Inquiry)
	if asks {
		text = strings.Join(q.Questions, "\n\n")
	}
	r := indicators.Of(st, facts, text, language)
	r.Traffic, r.PassOn = view.TrafficOf(body), asks && q.PassOn
	return r
}

// allAlertsRetracted reports whether a statement's author retracted all its alerts to some party in
// the statement's case.
func allAlertsRetracted(v *desk.ShowView) bool {
	return v.Case != nil && slices.ContainsFunc(v.Case.Lives, func(l desk.LifeView) bool {
		return l.Teller == v.Item.From && slices.Contains(l.Marks, "RETRACTED")
	})
}
