package viewing

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/report"
)

// reportFlags are the options with which show and status write a report to print.
type reportFlags struct {
	file, summary string
	notes         bool
	upTo          hotline.TLP // 0 for the whole report
}

func (f *reportFlags) register(cmd *cobra.Command, about string) {
	cmd.Flags().StringVar(&f.file, "report", "", "write a report to print about "+about+" to this HTML file, in the language of --lang")
	cmd.Flags().StringVar(&f.summary, "summary", "", "with --report: your own words, printed first")
	cmd.Flags().BoolVar(&f.notes, "with-notes", false, "with --report: include our internal notes")
}

// check refuses wrong options. otherOutput is set if an option asks for something else to be
// written.
func (f *reportFlags) check(cmd *cobra.Command, otherOutput bool) error {
	switch {
	case f.file != "" && otherOutput:
		return cli.NewUsageError("--report writes only the page to print: ask for the other output separately")
	case f.file == "" && cmd.Flags().Changed("report"):
		return cli.NewUsageError("--report: name the file to write, as report.html")
	case f.file == "" && f.summary != "":
		return cli.NewUsageError("--summary applies only to --report FILE: leave it out")
	case f.file == "" && f.notes:
		return cli.NewUsageError("--with-notes applies only to --report FILE: leave it out")
	}
	return nil
}

// setCeiling reads the value of --up-to.
func (f *reportFlags) setCeiling(word string) error {
	name := "TLP:" + strings.TrimPrefix(strings.ToUpper(word), "TLP:")
	n := slices.IndexFunc(report.Ceilings, func(label hotline.TLP) bool { return label.String() == name })
	switch {
	case f.file == "":
		return cli.NewUsageError("--up-to applies only to --report FILE: leave it out")
	case n < 0:
		return cli.NewUsageError("--up-to: write AMBER or AMBER+STRICT")
	}
	f.upTo = report.Ceilings[n]
	return nil
}

// writeCaseReport writes the report of the case of a statement.
func writeCaseReport(ctx context.Context, s *cli.Session, statement string, f *reportFlags) error {
	_, in, err := s.Reader().FindCase(ctx, statement)
	if err != nil {
		return err
	}
	r, err := s.Reader().CaseReport(ctx, *in, f.notes)
	if err != nil {
		return err
	}
	return saveReport(s, r, f)
}

// writePeriodReport writes the report of the watch since a time.
func writePeriodReport(ctx context.Context, s *cli.Session, since hotline.Time, f *reportFlags) error {
	r, err := s.Reader().PeriodReport(ctx, since, f.notes)
	if err != nil {
		return err
	}
	s.Reader().ReadBoard(ctx, &r.Open, cases.BoardRequest{Parts: board.UnsentPart, Unsent: flood.UnsentOf(s.Session)})
	return saveReport(s, r, f)
}

func saveReport(s *cli.Session, r *board.Report, f *reportFlags) error {
	r.Summary = f.summary
	var page bytes.Buffer
	if err := report.WriteUpTo(&page, r, f.upTo, s.ReaderCodebook()); err != nil {
		return err
	}
	if err := keys.Write(f.file, page.Bytes()); err != nil {
		return err
	}
	label := max(r.TLP, f.upTo)
	return s.PrintJSONOrTextf(map[string]string{"file": f.file, "tlp": label.String()},
		"%s holds the report, under %s; print it from a browser\n", prose.OneLine(f.file), label)
}
