package planner

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/fault"
)

// This file settles what one row cannot: which of its times is the beginning, and whether it stands
// for a day or for a week. Either mistake gives watches that look right.

// headingWords match the words by which headings name the beginning or the end of a watch, in the
// languages of the desk and in German. A preposition may also be part of another phrase, as in
// "heure de fin", so it counts only where nouns are lacking.
var headingWords = []struct {
	means             TimeOrder
	noun, preposition func() *regexp.Regexp
}{
	{StartFirst, lazy.Regexp(`^(?:start|begin|anfang|d[ée]but|inicio|comienzo|начал)|开始|起始|بداية|بدء`),
		lazy.Regexp(`^(?:from|since|von|ab|de|du|desde|с|от|من|自|从|起)$`)},
	{EndFirst, lazy.Regexp(`^(?:end|fin|stop|t[ée]rmin[oa]|конец|окончан)|结束|截止|نهاية|انتهاء`),
		lazy.Regexp(`^(?:to|until|till|bis|à|au|jusqu|hasta|до|по|إلى|الى|حتى|至|到|止)$`)},
}

// namedInHeading returns, for each of the times below a heading, the order that holds if that time
// comes first. It is "" where the heading does not tell.
func namedInHeading(heading string, times int) []TimeOrder {
	var nouns, all []TimeOrder
	for word := range strings.FieldsFuncSeq(strings.ToLower(heading), func(r rune) bool { return !unicode.IsLetter(r) }) {
		for _, x := range headingWords {
			if x.noun().MatchString(word) {
				nouns, all = append(nouns, x.means), append(all, x.means)
			} else if x.preposition().MatchString(word) {
				all = append(all, x.means)
			}
		}
	}
	switch {
	case len(nouns) == times:
		return nouns
	case len(all) == times:
		return all
	}
	return make([]TimeOrder, times)
}

// namedByHeadings is namedInHeading for the first and the second time of the rows.
func (t *table) namedByHeadings(rows []row) (first, second TimeOrder) {
	n := slices.IndexFunc(rows, func(r row) bool { return r.times() == 2 })
	headings := t.headings().cells
	if n < 0 || rows[n].timeCells[1] >= len(headings) {
		return "", ""
	}
	left, right := rows[n].timeCells[0], rows[n].timeCells[1]
	if left == right {
		both := namedInHeading(headings[left], 2)
		return both[0], both[1]
	}
	return namedInHeading(headings[left], 1)[0], namedInHeading(headings[right], 1)[0]
}

// startFirst returns the rows with the beginning of each before its end. Clear headings decide.
// Without them a person is asked, if a heading or the sequence of the rows suggests that the end
// comes first.
func (t *table) startFirst(rows []row, zone *time.Location, a TableAnswers) ([]row, error) {
	swapped := make([]row, len(rows))
	for n, r := range rows {
		swapped[n] = r.withTimesSwapped()
	}
	first, second := t.namedByHeadings(rows)
	suggestsEnd := first == EndFirst || second == StartFirst
	suggestsStart := first == StartFirst || second == EndFirst
	switch {
	case first == EndFirst && second == StartFirst:
		return swapped, nil
	case !suggestsEnd && (suggestsStart || countHandovers(swapped, zone, a) <= countHandovers(rows, zone, a)):
		return rows, nil
	case a.Times == StartFirst:
		return rows, nil
	case a.Times == EndFirst:
		return swapped, nil
	}
	return nil, fault.SayWrong("times", "rota-times")
}

func (r row) withTimesSwapped() row {
	r.exact, r.dates, r.clocks = reversed(r.exact), reversed(r.dates), reversed(r.clocks)
	r.timeCells = reversed(r.timeCells)
	r.exactFirst = !r.exactFirst && r.exact != nil
	return r
}

func reversed[T any](list []T) []T {
	list = slices.Clone(list)
	slices.Reverse(list)
	return list
}

// countHandovers counts the rows that begin when the row above them ends.
func countHandovers(rows []row, zone *time.Location, a TableAnswers) (n int) {
	var above rota.Watch
	for _, r := range rows {
		w, err := r.watch(zone, a)
		if err == nil && w.From == above.Until {
			n++
		}
		above = w
	}
	return n
}

// turnsOfRows returns the sorted beginnings of the rows if each lasts until the next begins, and
// otherwise nil. A person is asked if the rows name one day each, and at most half of them are
// followed by the next day. Read as days, rows for weeks would silently leave the other six days to
// their old officers.
func turnsOfRows(rows []row, read func(row) (rota.Watch, error), zone *time.Location, a TableAnswers) ([]hotline.Time, error) {
	const day = 24 * time.Hour
	var starts []hotline.Time
	hasWholeDay := false
	for _, r := range rows {
		w, err := read(r)
		if err != nil {
			continue // It is refused later, with its cause.
		}
		if len(r.dates) != 1 || r.exact != nil {
			return nil, nil
		}
		starts = append(starts, w.From)
		hasWholeDay = hasWholeDay || wallClock(w.Until, zone).Sub(wallClock(w.From, zone)) == day
	}
	slices.Sort(starts)
	adjacent, apart := 0, 0
	for n := 1; n < len(starts); n++ {
		step := wallClock(starts[n], zone).Truncate(day).Sub(wallClock(starts[n-1], zone).Truncate(day))
		if step == day {
			adjacent++
		} else if step > day {
			apart++
		}
	}
	switch {
	case !hasWholeDay || apart == 0 || apart < adjacent || a.Length == OneDay:
		return nil, nil
	case a.Length == UntilNext:
		return starts, nil
	}
	return nil, fault.SayWrong("length", "rota-length")
}

// endOfTurn returns the first of the sorted starts after from, or else the same time a week later.
func endOfTurn(from hotline.Time, starts []hotline.Time, zone *time.Location) hotline.Time {
	if n, _ := slices.BinarySearch(starts, from+1); n < len(starts) {
		return starts[n]
	}
	until, _, _ := rota.Resolve(wallClock(from, zone).AddDate(0, 0, 7), zone)
	return until
}
