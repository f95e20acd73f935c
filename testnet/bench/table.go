package bench

import (
	"errors"
	"fmt"
	"io"
	"math"
	"text/tabwriter"
)

// WriteTable writes the report as text: one line per result, then the baselines behind the ratios.
func (r *Report) WriteTable(out io.Writer) error {
	fmt.Fprintf(out, "%s, %s, %d cores, load %.1f when it began, %d repeats, %.0f s", r.System, r.Go,
		r.Cores, r.Load, r.Repeats, r.Seconds)
	if r.Statement > 0 {
		fmt.Fprintf(out, ", statements of %d bytes", r.Statement)
	}
	fmt.Fprint(out, "\n\n")
	if err := errors.Join(r.writeFigures(out), r.writeCommands(out)); err != nil {
		return err
	}
	if r.Quick {
		fmt.Fprint(out, "--quick: counts are far too small for any of these figures to mean something\n")
	}
	for _, note := range r.Notes {
		if _, err := fmt.Fprintf(out, "- %s\n", note); err != nil {
			return err
		}
	}
	return nil
}

func (r *Report) writeFigures(out io.Writer) error {
	if len(r.Figures) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(t, "figure\tmedian\tmin\tmax\tunit\tfloor\tratio\ton\n")
	for i := range r.Figures {
		f := &r.Figures[i]
		floor, ratio := "", ""
		if f.On != "" {
			floor, ratio = formatNumber(f.Floor), fmt.Sprintf("%.2f", f.Ratio)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", f.Name, formatNumber(f.Median), formatNumber(f.Min),
			formatNumber(f.Max), f.Unit, floor, ratio, f.On)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprint(out, "\nmedian, min and max are over the repeats; a ratio tells how many times worse a figure is than its floor\n")
	return nil
}

// formatNumber formats a value with about three significant digits.
func formatNumber(v float64) string {
	if v == 0 || math.Abs(v) >= 100 {
		return fmt.Sprintf("%.0f", v)
	}
	return fmt.Sprintf("%.3g", v)
}
