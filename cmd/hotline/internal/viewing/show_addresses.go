package viewing

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

// fetchAddresses returns all addresses of a statement's case. If the lookup fails it only warns,
// because the statement itself can still be shown.
func fetchAddresses(ctx context.Context, s *cli.Session, st *hotline.Statement) []indicators.Listing {
	if st.InCase() == nil {
		return nil
	}
	reports, err := s.Reader().CaseReports(ctx, *st.InCase())
	if err != nil {
		fmt.Fprintf(s.Err, "hotline: the addresses of the case are not shown: %s\n", officer.Explain(err).Text)
	}
	return indicators.Listings(reports)
}

func addressesJSON(list []indicators.Listing) (result []map[string]any) {
	for _, l := range list {
		x := map[string]any{"listing": string(l.State), "statement": l.Report.ID, "from": l.Report.Party,
			"tlp": l.TLP.String(), "owner": l.Owner}
		if l.RetractedBy != "" && l.State != indicators.Retracted {
			x["disputed"] = true
		}
		switch {
		case l.Indicator != "":
			x["indicator"] = l.Indicator
		case l.Network != "":
			x["network"] = l.Network
		default:
			x["observation"] = view.JSONValue(l.Row)
		}
		result = append(result, x)
	}
	return result
}

// writeAddresses prints the addresses of a case, unless the statement above has said it all.
func writeAddresses(p *terminal.Sheet, shown hotline.ID, list []indicators.Listing) {
	if slices.ContainsFunc(list, func(l indicators.Listing) bool {
		return l.Report.ID != shown.String() || l.State == indicators.NoLongerListed || l.RetractedBy != ""
	}) {
		fmt.Fprintln(p)
		p.WriteRows(p.Formatter().Fields().AddListings(list).Rows...)
	}
}

// writeCaseExport prints all addresses of a statement's case in the format of another tool.
func writeCaseExport(ctx context.Context, s *cli.Session, st *hotline.Statement, format string) error {
	_, in, err := s.Reader().FindCase(ctx, st.ID.String())
	if err != nil {
		return err
	}
	data, err := s.Reader().ExportCase(ctx, *in, format)
	if err == nil {
		_, err = s.Out.Write(data)
	}
	return err
}
