package values

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
)

// This file alone writes and reads the notes in signed text that say what rows have no field for.
// Released versions wrote them, so their words are fixed. Add none: a new fact needs a field.

// The notes about all rows of a statement.
const (
	AnswerNote = "direction unconfirmed: the source answered a request of the target, so it may be the victim"
	SampleNote = "the rows are a sample: more of your addresses may be affected"
)

// IsRowNote reports whether a line is one of the notes about rows, and so no indicator.
func IsRowNote(line string) bool {
	return line == AnswerNote || line == SampleNote || IsUndatedNote(line)
}

func linesOf(texts []string) []string { return strings.Split(strings.Join(texts, "\n"), "\n") }

// HasNote reports whether a statement has a note in its indicators or its text. A note is a whole
// line: a sentence that quotes it is none.
func HasNote(note string, indicators []string, text string) bool {
	return slices.Contains(linesOf(append([]string{text}, indicators...)), note)
}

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
	return undatedPrefix + at.Std().Format("2006-01-02T15:04:05.000Z") + undatedSuffix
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

// Read adds those rows of one statement that the notes in its texts mean. If a note counts other
// rows than these, it means all with its time: a doubt is better than a guess given as fact.
func (u *Undated) Read(rows []hotline.TrafficRow, texts []string) {
	meant := map[string][]string{} // the numbers of the rows for each note; nil for all
	for _, line := range linesOf(texts) {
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

// noteFields returns the field of a body that has the notes about its rows: the one in which
// earlier suites have the rows themselves.
func noteFields(b hotline.Body) (list *[]string, text *string) {
	switch b := b.(type) {
	case *hotline.Detection:
		return nil, &b.Text
	case *hotline.Progress:
		return nil, &b.Text
	case *hotline.Inquiry:
		return &b.Indicators, nil
	case *hotline.Information:
		if b.Facts == nil {
			return nil, &b.Text
		}
		return &b.Facts.Indicators, nil
	case nil:
		return nil, nil
	}
	if facts := reflect.ValueOf(b).Elem().FieldByName("Facts"); facts.IsValid() && facts.Type() == reflect.TypeFor[hotline.Facts]() {
		return &facts.Addr().Interface().(*hotline.Facts).Indicators, nil
	}
	return nil, nil
}

// AddRowNote adds a note about its rows to a body, unless that has it already.
func AddRowNote(b hotline.Body, note string) {
	if list, text := noteFields(b); list != nil && !slices.Contains(*list, note) {
		*list = append(slices.Clone(*list), note)
	} else if text != nil && !HasNote(note, nil, *text) {
		*text = strings.TrimPrefix(*text+"\n"+note, "\n")
	}
}

// SetUndatedNotes replaces the notes of a body that say which of its rows' times were not observed.
func SetUndatedNotes(b hotline.Body, notes []string) {
	replace := func(lines []string) []string {
		return append(slices.DeleteFunc(slices.Clone(lines), IsUndatedNote), notes...)
	}
	if list, text := noteFields(b); list != nil {
		*list = replace(*list)
	} else if text != nil && *text == "" {
		*text = strings.Join(replace(nil), "\n")
	} else if text != nil {
		*text = strings.Join(replace(strings.Split(*text, "\n")), "\n")
	}
}
