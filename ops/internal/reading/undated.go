package reading

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
)

// A row has no field to say that its time was not observed, and released readers refuse new fields.
// So a signed statement says it in a note for each such time. If observed rows have that time too,
// the note goes on to count the rows that it means: "in row 3, 5 of 7". It names no address, since
// tools would take that for an indicator.

const (
	undatedPrefix = "time not observed: "
	undatedSuffix = " is only the time of detection"
	undatedRows   = " in row "
)

// UndatedNote returns the note that says that the rows with this time had none.
func UndatedNote(at hotline.Time) string {
	return undatedPrefix + utc(at).Format("2006-01-02T15:04:05.000Z") + undatedSuffix
}

// IsUndatedNote reports whether a line is one of [Undated.Notes].
func IsUndatedNote(line string) bool {
	note, which, _ := strings.Cut(line, undatedRows)
	return strings.HasPrefix(note, undatedPrefix) && strings.HasSuffix(note, undatedSuffix) &&
		strings.Trim(which, "0123456789, of") == ""
}

// Undated is a set of rows whose time was not observed. The zero value is empty.
type Undated struct {
	rows map[hotline.TrafficRow]bool // false for a member without its target
}

// Add adds a row.
func (u *Undated) Add(row hotline.TrafficRow) {
	if u.rows == nil {
		u.rows = map[hotline.TrafficRow]bool{}
	}
	u.rows[row] = true
	if row.Target = ""; !u.rows[row] {
		u.rows[row] = false
	}
}

// Has reports whether a row is in the set. A row without its target is the same observation.
func (u Undated) Has(row hotline.TrafficRow) bool {
	_, has := u.rows[row]
	row.Target = ""
	return has || u.rows[row]
}

// Read adds those rows of one statement that the notes among its lines mean. If a note counts other
// rows than these, it means all with its time: a doubt is better than a guess given as fact.
func (u *Undated) Read(rows []hotline.TrafficRow, lines []string) {
	meant := map[string][]string{} // the numbers of the rows for each note; nil for all
	for _, line := range lines {
		if !IsUndatedNote(line) {
			continue
		}
		note, which, _ := strings.Cut(line, undatedRows)
		numbers, fits := strings.CutSuffix(which, " of "+strconv.Itoa(len(rows)))
		if _, twice := meant[note]; fits && !twice && len(rows) <= hotline.MaxTrafficRows {
			meant[note] = strings.Split(numbers, ", ")
		} else {
			meant[note] = nil
		}
	}
	for i := 0; i < len(rows) && len(meant) > 0; i++ {
		if numbers, ok := meant[UndatedNote(rows[i].First)]; ok && (numbers == nil || slices.Contains(numbers, strconv.Itoa(i+1))) {
			u.Add(rows[i])
		}
	}
}

// Notes returns the notes of a statement with just these rows, in this order.
func (u Undated) Notes(rows []hotline.TrafficRow) (notes []string) {
	numbers, observed := map[hotline.Time][]string{}, map[hotline.Time]bool{}
	for i, row := range rows {
		if u.Has(row) {
			numbers[row.First] = append(numbers[row.First], strconv.Itoa(i+1))
		} else {
			observed[row.First] = true
		}
	}
	for at, list := range numbers {
		note := UndatedNote(at)
		if observed[at] {
			note += fmt.Sprintf("%s%s of %d", undatedRows, strings.Join(list, ", "), len(rows))
		}
		notes = append(notes, note)
	}
	slices.Sort(notes)
	return notes
}
