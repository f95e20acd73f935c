package tally

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// statusPart is the part of a list with one status. Each part has its own table, so that no
// exercise appears among real events.
type statusPart[T any] struct {
	Status string
	List   []*T
}

// SplitByStatus divides a list by status and keeps the order within each part.
func SplitByStatus[T any](list []T, status func(*T) string) (all []statusPart[T]) {
	for _, word := range []string{hotline.Actual.String(), hotline.Exercise.String(), hotline.Test.String(), ""} {
		part := statusPart[T]{Status: word}
		for i := range list {
			if s := status(&list[i]); s == word || word == "" && hotline.StatusByName(s) == 0 {
				part.List = append(part.List, &list[i])
			}
		}
		if len(part.List) > 0 {
			all = append(all, part)
		}
	}
	return all
}

func CompareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

// IsNamedAfterDuty reports whether the article is a single duty under the duty's own name.
func IsNamedAfterDuty(a *ArticleReview) bool { return len(a.Duties) == 1 && a.Name == a.Duties[0] }

// Mixed reports whether the article's table needs a column for the duty, because the article is not
// one duty under its own name.
func (a ArticleReview) Mixed() bool { return !IsNamedAfterDuty(&a) }

// ByStatus returns the rows of an article, with a table for each status. If there are too many for
// the HTML report, those with a late duty come first.
func (a ArticleReview) ByStatus() []statusPart[ReviewCount] {
	rows := a.Counts
	if a.Left() > 0 {
		rows = slices.Clone(rows)
		slices.SortStableFunc(rows, func(a, b ReviewCount) int {
			return -CompareBool(a.Late+a.NotDone > 0, b.Late+b.NotDone > 0)
		})
		rows = rows[:MaxTableRows]
	}
	return SplitByStatus(rows, func(g *ReviewCount) string { return g.Status })
}

// Left returns how many rows of Counts the HTML report omits because its table is full.
func (a ArticleReview) Left() int { return max(0, len(a.Counts)-MaxTableRows) }

// Percent formats the share of duties done in time as a percentage, or returns "" if there is none.
func (g *ReviewCount) Percent() string {
	if g.OnTimePermille == nil {
		return ""
	}
	return audit.FormatPermille(*g.OnTimePermille)
}

// Name returns the duty's name for display, marked as provisional if only the waiting party's log
// shows it.
func (d *DutyCount) Name() string {
	if d.Role == audit.Provisional {
		return d.Duty + " (provisional)"
	}
	return d.Duty
}

// Tail returns the 95th percentile for display.
func (f *Figures) Tail() string {
	if f.Percentile95 == nil {
		return "-"
	}
	return audit.FormatDuration(*f.Percentile95)
}

// Words formats the share of answered line tests as a percentage, or returns "-" if there is none.
func (l *LineCount) Words() string {
	if l.Availability == nil {
		return "-"
	}
	return audit.FormatPermille(*l.Availability)
}

// StatusPart lets other packages name statusPart. That type keeps its unexported name because the
// released ArticleReview.ByStatus returns it.
type StatusPart[T any] = statusPart[T]
