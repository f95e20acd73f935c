package viewing

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// fetchAddresses returns all addresses of a statement's case. If the lookup fails it only warns,
// because the statement itself can still be shown.
func fetchAddresses(ctx context.Context, s *cli.Session, st *hotline.Statement) []indicators.Listing {
	if st.InCase() == nil {
		return nil
	}
	reports, err := s.Reader().CaseReports(ctx, *st.InCase())
	if err != nil {
		fmt.Fprintf(s.Err, "hotline: the addresses of the case are not shown: %s\n", fault.Explain(err).Text)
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
			x["observation"] = words.JSONValue(l.Row)
		}
		result = append(result, x)
	}
	return result
}

func isRetracted(l indicators.Listing) bool { return l.State == indicators.Retracted }

// writeAddresses prints the addresses of a case, unless the statement above has said it all, and
// the advice on blocking them. Of a sample whose list has arrived, only --verbose prints the rows
// that stand.
func writeAddresses(p *terminal.Sheet, shown hotline.ID, list []indicators.Listing, stands *Standing) {
	others := stands.elsewhere
	unfolded := slices.DeleteFunc(slices.Clone(list), func(l indicators.Listing) bool {
		isSampled := slices.ContainsFunc(stands.samples, func(s words.Sample) bool { return s.Of.String() == l.Report.ID })
		return isSampled && l.State == indicators.Added && l.Row.Source != "" && !p.Verbose
	})
	doubtful := !slices.ContainsFunc(list, isRetracted) && len(p.Formatter().ListingAdvice(list)) > 0
	saysMore := len(others.Attacks) > 0 || slices.ContainsFunc(unfolded, func(l indicators.Listing) bool {
		return l.Report.ID != shown.String() || l.State == indicators.NoLongerListed || l.RetractedBy != ""
	})
	if doubtful || saysMore {
		fmt.Fprintln(p)
		var rows []words.Row
		if saysMore {
			rows = slices.DeleteFunc(p.Formatter().Fields().AddListings(unfolded).Rows, func(r words.Row) bool { return r.Label == "mark" })
		}
		var label hotline.TLP // advice may name any of the values
		for _, l := range list {
			label = hotline.StrictestTLP(label, l.TLP)
		}
		for _, text := range others.Advice(p.Formatter(), list) {
			rows = append(rows, words.Row{Label: "mark", Name: p.Label("mark"), Value: p.Formatter().Labelled(label, text)})
		}
		p.WriteRows(rows...)
	}
	for _, a := range others.Attacks {
		fmt.Fprintf(p, "  %s %s\n", codebook.Command(p.Book, "hotline show"), a.Subject.Short())
	}
}

// fetchElsewhere returns the other open attacks that list a value of a statement's case. Reading
// them all is slow, so it does that only where the officer would be advised to unblock something.
func fetchElsewhere(ctx context.Context, s *cli.Session, st *hotline.Statement, list []indicators.Listing) cases.Elsewhere {
	if !slices.ContainsFunc(list, isRetracted) {
		return cases.Elsewhere{}
	}
	o := new(board.Overview)
	err := s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.StatusPart | board.AttacksPart})
	if err != nil || !o.IsRead(board.AttacksPart) {
		return cases.Elsewhere{Incomplete: true}
	}
	return cases.ElsewhereOf(*st.InCase(), st.Header.Status, list, o.Attacks, o.UnreadCases)
}

// writeCaseExport prints all addresses of a statement's case in the format of another tool.
func writeCaseExport(ctx context.Context, s *cli.Session, st *hotline.Statement, format string) error {
	_, in, err := s.Reader().FindCase(ctx, st.ID.String())
	if err != nil {
		return err
	}
	p, standing := s.NewPrinter(s.Err), slices.DeleteFunc(fetchAddresses(ctx, s, st), isRetracted)
	cli.WriteWrappedText(p, p.Formatter().ListingAdvice(standing)...)
	stands := fetchStanding(ctx, s, st)
	if f := stands.file; f != nil {
		writeSampleNote(p, f, f.Statements...)
	}
	stands.writeLists(p, hotline.ID{})
	stands.writeTakenOffLists(p)
	data, err := s.Reader().ExportCase(ctx, *in, format)
	if err == nil {
		_, err = s.Out.Write(data)
	}
	return err
}
