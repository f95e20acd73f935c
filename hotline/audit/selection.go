package audit

import (
	"iter"

	"example.org/hotline/hotline"
)

// Selection limits a report to one case, a period, or both. The zero value selects everything.
type Selection struct {
	Case string `json:"case,omitempty"` // as PARTY/ID, with the whole id
	// From and Until are the period's first moment and the first after it. 0 leaves that end open.
	// A duty belongs to the period that holds its deadline.
	From  hotline.Time `json:"from,omitempty"`
	Until hotline.Time `json:"until,omitempty"`
}

// Covers reports whether something at time t, in a case or in none (""), is selected.
func (s Selection) Covers(t hotline.Time, inCase string) bool {
	return s.Overlaps(t, t) && (s.Case == "" || s.Case == inCase)
}

// Overlaps reports whether the period has a moment from first to last.
func (s Selection) Overlaps(first, last hotline.Time) bool {
	return last >= s.From && (s.Until == 0 || first < s.Until)
}

// Selection returns what the report's streams are limited to.
func (r *Report) Selection() Selection { return r.selection }

// Selected returns a view of the whole report whose streams yield only what s selects. Its
// observations and exit code stay those of the whole audit. It may be used until r is closed.
func (r *Report) Selected(s Selection) (*Report, error) {
	if err := r.ComputeVerdicts(); err != nil {
		return nil, err
	}
	view := *r
	view.selection, view.Floods = s, nil
	for _, f := range r.Floods {
		ended := f.Ended
		if ended == 0 {
			ended = hotline.LastTime
		}
		if s.Overlaps(f.Began, ended) {
			view.Floods = append(view.Floods, f)
		}
	}
	return &view, nil
}

// selected yields the rows that s selects. where returns a row's time and case.
func selected[T any](s Selection, all iter.Seq2[T, error], where func(*T) (hotline.Time, string)) iter.Seq2[T, error] {
	if s == (Selection{}) {
		return all
	}
	return func(yield func(T, error) bool) {
		for row, err := range all {
			if (err != nil || s.Covers(where(&row))) && !yield(row, err) {
				return
			}
		}
	}
}
