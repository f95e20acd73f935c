package viewing

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
)

var formats = []string{indicators.STIX, indicators.MISP, indicators.XARF, indicators.CSV}

// writeInExportFormat prints an inquiry or a statement with facts in the format of another tool.
func writeInExportFormat(ctx context.Context, s *cli.Session, v *desk.ShowView, st *hotline.Statement, format string,
	abuse abuseOptions) error {
	report, err := s.Reader().IndicatorReport(ctx, v, st)
	if err != nil {
		return err
	}
	if v.Item.Retracted == nil && allAlertsToAPartyRetracted(v) {
		fmt.Fprintf(s.Err, "hotline: %s retracted its alert in this case, but not this %s: ask before you block\n",
			v.Item.From, v.Item.Kind)
	}
	if v.Item.Retracted == nil { // but the owner of a value that it repeats may have taken that back
		p, list := s.NewPrinter(s.Err), indicators.Listings([]indicators.Report{*report})
		if format == indicators.XARF { // abuse reports are only about observed traffic
			list = slices.DeleteFunc(list, func(l indicators.Listing) bool { return l.Indicator+l.Network != "" })
		}
		cli.WriteWrappedText(p, fetchElsewhere(ctx, s, st, list).Advice(p.Formatter(), list)...)
	}
	if report.Traffic.Omitted > 0 {
		stands := fetchStanding(ctx, s, st)
		p := s.NewPrinter(s.Err)
		if f := stands.file; f != nil && !stands.hasListOf(st.ID) {
			writeSampleNote(p, f, f.Find(st.ID))
		}
		stands.writeLists(p, st.ID)
		stands.writeTakenOffLists(p)
	}
	if format == indicators.XARF {
		return writeAbuseReports(s, report, abuse)
	}
	if r := v.Item.Retracted; r != nil {
		fmt.Fprintf(s.Err, "hotline: %s retracted this in %s: import this version to end the detection. "+
			"Then import what still stands, which --case gives\n", v.Item.From, r.ID.Short())
	}
	data, err := indicators.Write(format, report)
	if err == nil {
		_, err = s.Out.Write(data)
	}
	return err
}

// allAlertsToAPartyRetracted reports whether a statement's author retracted all its alerts to some
// party in the statement's case.
func allAlertsToAPartyRetracted(v *desk.ShowView) bool {
	return v.Case != nil && slices.ContainsFunc(v.Case.Lives, func(l desk.LifeView) bool {
		return l.Teller == v.Item.From && slices.Contains(l.Marks, "RETRACTED")
	})
}
