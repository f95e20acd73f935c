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
	case format != indicators.XARF:
		return indicators.Write(format, report)
	}
	if err := officer.CheckShareableWithISP(report); err != nil {
		return nil, err
	}
	if report.Reporter = i.Settings.Reporter; report.Reporter == "" {
		f := officer.Explain(officer.Say(officer.CodeFile, "", "no-reporter"))
		f.Text += ` (set reporter = "TEAM <MAIL ADDRESS>" in ` + officer.SettingsFile + ", then restart the console)"
		return nil, f
	}
	return indicators.Write(indicators.XARF, report)
}
