package viewing

import (
	"context"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/figures"
	"example.org/hotline/ops/officer/terminal"
)

// figuresFlags are the options of hotline figures.
type figuresFlags struct {
	month, from, to  string
	exercise, script string
	html, csv        bool
}

func newFiguresCmd(a *cli.App) *cobra.Command {
	var o figuresFlags
	cmd := &cobra.Command{
		Use: "figures", Short: "Show the response times of a period or of an exercise", Args: cobra.NoArgs,
		Long: "Shows how long your watch and the other states took to warn, release, acknowledge, answer and end an attack,\n" +
			"by week, urgency, day and night, and state. An authority also gets them by officer. The default is this month.\n\n" +
			"A wait counts in the period in which it began. One that is still open counts with its length so far.\n" +
			"Exercises and tests never count in a period. Days begin at 00:00 UTC; night is 20:00 to 08:00 on this machine.",
		Example: "  hotline figures\n  hotline figures --month 2026-12 --html > december.html\n" +
			"  hotline figures --from 2026-10-01 --to 2026-12-31 --csv > quarter.csv\n  hotline figures --exercise 3fa9c2d1",
	}
	flags := cmd.Flags()
	flags.StringVar(&o.month, "month", "", "the month, as 2026-12")
	flags.StringVar(&o.from, "from", "", "the first day, as 2026-12-01")
	flags.StringVar(&o.to, "to", "", "the last day, which counts too (default with --from: today)")
	flags.StringVar(&o.exercise, "exercise", "", "report on the exercise whose announcement has this id, instead of a period")
	flags.StringVar(&o.script, "script", "", "with --exercise: its scenario, if that is not built in and this desk lacks the file")
	flags.BoolVar(&o.html, "html", false, "write a page to print, in the language of --lang")
	flags.BoolVar(&o.csv, "csv", false, "write a table for a spreadsheet, with times in milliseconds")

	cmd.PreRunE = func(*cobra.Command, []string) error {
		if flags.Changed("exercise") && (o.exercise == "" || o.month+o.from+o.to != "") {
			return cli.NewUsageError("--exercise needs the id of an announcement, and no period")
		}
		if o.script != "" && o.exercise == "" {
			return cli.NewUsageError("--script applies only to --exercise ID: leave it out")
		}
		if o.html && o.csv || a.JSON && (o.html || o.csv) {
			return cli.NewUsageError("give only one of --html, --csv and --json")
		}
		return nil
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		f, err := o.read(ctx, s)
		if err != nil {
			return err
		}
		return o.write(s, f)
	})
	return cmd
}

func (o *figuresFlags) read(ctx context.Context, s *cli.Session) (*figures.Figures, error) {
	if o.exercise != "" {
		return o.readExercise(ctx, s)
	}
	period, err := figures.ParsePeriod(o.month, o.from, o.to, s.Time())
	if err != nil {
		return nil, err
	}
	return figures.Read(ctx, s.Reader(), period)
}

func (o *figuresFlags) readExercise(ctx context.Context, s *cli.Session) (*figures.Figures, error) {
	if o.script == "" {
		return figures.ReadExercise(ctx, s.Reader(), o.exercise)
	}
	text, err := chain.ReadFile(o.script, exercise.MaxFile)
	if err != nil {
		return nil, err
	}
	script, err := exercise.Read(text)
	if err != nil {
		return nil, cli.NewUsageError("%s: %v", o.script, err)
	}

	f, err := figures.ReadExercise(ctx, s.Reader(), o.exercise, script)
	if err == nil && f.Exercise.Name != script.Name {
		return nil, cli.NewUsageError("%s is not the script of this exercise: give the file that was announced", o.script)
	}
	return f, err
}

func (o *figuresFlags) write(s *cli.Session, f *figures.Figures) error {
	switch {
	case o.html:
		return figures.WriteHTML(s.Out, f, s.ReaderCodebook(), nil)
	case o.csv:
		return figures.WriteCSV(s.Out, f)
	}
	return s.PrintJSONOrSheet(f, func(p *terminal.Sheet) { p.WriteFigures(figures.NewPage(f, p.Book)) })
}
