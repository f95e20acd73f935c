package cases

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// IndicatorReport prepares an inquiry, or a statement with facts, for export to another tool. It
// refuses a statement that does not verify or that our group rejected. It sets v.Item.Retracted,
// also for a statement that was taken back with its alert.
func (s *Reader) IndicatorReport(ctx context.Context, v *desk.ShowView, st *hotline.Statement) (*indicators.Report, error) {
	if proof := s.SignatureStatus(st); proof != home.Verified {
		return nil, fault.Say(hotline.CodeBadSignature, "settle that first: hotline show "+st.ID.Short(),
			"unproven", "why", proof)
	}
	if v.Item.Code != "" {
		return nil, fault.Say(v.Item.Code, "hotline send text asks its author to send it again",
			"was-rejected", "kind", st.Header.Kind, "id", st.ID.Short())
	}
	if err := s.MarkRetracted(ctx, &v.Item); err != nil {
		return nil, err
	}
	body, err := history.OpenBody(st, v.Body, v.Blind)
	if err != nil {
		return nil, err
	}
	if history.IncidentFactsOf(body) == nil {
		return nil, fault.Say(hotline.CodeUnreadable,
			"hotline inbox --kind alert,assessment,supplement lists statements with facts",
			"no-facts", "kind", st.Header.Kind, "id", st.ID.Short())
	}
	r := history.ReportOf(st, body)
	r.TitlePrefix = s.Settings.TitlePrefix()
	if v.Item.Retracted == nil && st.InCase() != nil {
		c, err := s.historyWithOrigins(ctx, *st.InCase())
		if err != nil {
			return nil, err
		}
		x := casefile.Of(st, v.Item.Time, nil)
		if by := c.File.Withdrawal(&x); by != nil && !casefile.IsAlert(x.Kind) {
			v.Item.Retracted = &desk.Retraction{ID: by.ID, Issued: by.Signed()}
		}
		r.Background = c.Background()
	}
	if by := v.Item.Retracted; by != nil {
		r.Retracted = by.Issued.Std()
	}
	err = s.CompleteReport(ctx, &v.Item, st, r)
	warnOfSkipped(s, r.Spared)
	return r, err
}

func (s *Reader) historyWithOrigins(ctx context.Context, id hotline.CaseID) (*history.Case, error) {
	c, err := s.History(ctx, id)
	if err != nil {
		return nil, err
	}
	return c, s.AddOrigins(ctx, c)
}

// FileOfCase returns the state of a case.
func (s *Reader) FileOfCase(ctx context.Context, id hotline.CaseID) (*casefile.File, error) {
	c, err := s.History(ctx, id)
	if err != nil {
		return nil, err
	}
	return c.File, nil
}

// CaseReports returns the reports of a case for [indicators.WriteCase] and [indicators.Listings].
// It warns of each statement that it leaves out because its signatures do not verify.
func (s *Reader) CaseReports(ctx context.Context, id hotline.CaseID) ([]indicators.Report, error) {
	c, err := s.historyWithOrigins(ctx, id)
	if err != nil {
		return nil, err
	}
	if c.Partial {
		s.Warn(fault.Say(hotline.CodeUnreadable, "", "case-partial"))
	}
	return s.reportsOf(ctx, c, func(st *hotline.Statement) bool {
		err := s.Verify(st)
		s.Warn(fault.Skipped(st.Header.Kind, st.ID, st.Header.From, err))
		return err == nil
	})
}

// ExportCase returns all addresses of a case in a format of [indicators.WriteCase].
func (s *Reader) ExportCase(ctx context.Context, id hotline.CaseID, format string) ([]byte, error) {
	reports, err := s.CaseReports(ctx, id)
	if err != nil {
		return nil, err
	}
	if len(reports) == 0 {
		return nil, fault.Say(hotline.CodeUnreadable, "hotline show "+id.ID.Short()+" shows what the case holds", "no-addresses")
	}
	warnOfSkipped(s, reports[0].Spared)
	return indicators.WriteCase(format, id.Key(), reports)
}

// CheckShareableWithISP refuses to send an abuse report to a network provider if the report is
// retracted, its TLP label forbids that, or it has no source address.
func CheckShareableWithISP(r *indicators.Report) error {
	switch {
	case !r.Retracted.IsZero():
		return fault.Say(hotline.CodeReference, "tell the provider, if it has a report already",
			"was-retracted", "party", r.Party)
	case r.TLP == hotline.TLPRed || r.TLP == hotline.TLPAmberStrict:
		return fault.Say(hotline.CodeRole, "ask the sender with hotline send text for the observations under TLP:AMBER",
			"not-for-provider", "tlp", r.TLP.String())
	case !slices.ContainsFunc(r.Traffic.Rows, func(row hotline.TrafficRow) bool { return row.Source != "" }):
		return fault.Say(hotline.CodeNotFound,
			"ask the sender with hotline send text for source address, source port and time",
			"no-source-row")
	}
	return nil
}
