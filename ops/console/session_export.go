package console

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
)

func (i *conventionSession) exportStatement(ctx context.Context, v *desk.ShowView, st *hotline.Statement,
	format string) ([]byte, error) {
	report, err := i.Reader().IndicatorReport(ctx, v, st)
	switch {
	case err != nil:
		return nil, err
	case format == indicators.XARF:
		return i.encodeXARF(report)
	}
	return indicators.Write(format, report)
}

// encodeXARF returns a report as a file for a provider, or the reason why there can be none.
func (i *conventionSession) encodeXARF(report *indicators.Report) ([]byte, error) {
	if err := officer.CheckShareableWithISP(report); err != nil {
		return nil, err
	}
	if report.Reporter = i.Settings.Reporter; report.Reporter == "" {
		return nil, officer.Say(officer.CodeFile, "", "no-reporter")
	}
	return indicators.Write(indicators.XARF, report)
}
