package signing

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// reportKeptRows names the earlier rows that a follow-up holds beside the given ones. A script sees
// no review, and may come from a release in which its rows replaced them.
func reportKeptRows(ctx context.Context, s *cli.Session, f *officer.Form, subjectID string, answers officer.Answers,
	body hotline.Body) {
	if f.Kind != hotline.KindSupplement && f.Kind != hotline.KindFinal || answers.Text("observation") == "" ||
		answers.Text("body") != "" {
		return
	}
	answers = maps.Clone(answers)
	delete(answers, "observation")
	delete(answers, "target")
	earlier, err := s.Composer().Fill(ctx, f, subjectID, answers)
	if err != nil {
		fmt.Fprintf(s.Err, "hotline: any earlier rows are kept, but cannot be listed: %v\n", err)
		return
	}
	rows := view.TrafficOf(body).Rows
	heading := "hotline: these earlier rows are kept; to drop one, give its address with --remove:\n"
	for _, row := range view.TrafficOf(earlier.Body).Rows {
		if slices.Contains(rows, row) {
			fmt.Fprintf(s.Err, "%s  %s\n", heading, view.OneLine(row.String()))
			heading = ""
		}
	}
}
