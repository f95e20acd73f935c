package render

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
)

// Field is one named value of a body, in English.
type Field struct{ Name, Value string }

// Fields returns the content of a body in the order of the specification: codes as words, texts
// unchanged.
func Fields(b hotline.Body) []Field {
	return translatedFields(codebook.Open(codebook.English), b)
}

// translatedFields returns the content of a body with the codes in the book's language.
func translatedFields(book *codebook.Book, b hotline.Body) []Field {
	return fieldsOfStruct(book, reflect.ValueOf(b).Elem(), formatReadably)
}

// disclosedFields returns the content of a disclosed body, and names its withheld parts.
func disclosedFields(book *codebook.Book, s *audit.DisclosedBody) []Field {
	list := translatedFields(book, s.Body)
	for _, p := range s.Withheld {
		list = append(list, Field{"withheld", book.Label(p.String())})
	}
	return list
}

// valueFormat returns the text of the value of a named field.
type valueFormat func(book *codebook.Book, name string, value any) string

func fieldsOfStruct(book *codebook.Book, v reflect.Value, format valueFormat) (list []Field) {
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		if v.Field(i).IsZero() || name == "" || name == "-" {
			continue
		}
		if part := reflect.Indirect(v.Field(i)); part.Type() == reflect.TypeFor[hotline.Facts]() {
			list = append(list, fieldsOfStruct(book, part, format)...)
			continue
		}
		list = append(list, Field{name, format(book, name, v.Field(i).Interface())})
	}
	return list
}

// formatReadably is formatValue, with lines of words for the rows that formatValue gives as JSON.
func formatReadably(book *codebook.Book, name string, value any) string {
	var lines []string
	switch v := value.(type) {
	case *hotline.Traffic:
		for _, row := range v.Rows {
			var cells []string
			for _, f := range fieldsOfStruct(book, reflect.ValueOf(row), formatValue) {
				cells = append(cells, book.Label(f.Name)+": "+f.Value)
			}
			lines = append(lines, book.List(cells))
		}
		if v.Omitted > 0 {
			lines = append(lines, fmt.Sprintf("%s: %d", book.Label("omitted"), v.Omitted))
		}
	case *hotline.Hit:
		lines = hitLines(book, v)
	case []hotline.Indicator:
		for _, indicator := range v {
			lines = append(lines, indicator.String())
		}
	default:
		return formatValue(book, name, value)
	}
	return strings.Join(lines, "\n")
}

// hitLines returns a line for each field of a sensor's hit, or of its hint, under the field's name
// in the specification.
func hitLines(book *codebook.Book, hitOrHint any) (lines []string) {
	for _, f := range fieldsOfStruct(book, reflect.ValueOf(hitOrHint).Elem(), formatHitValue) {
		lines = append(lines, strings.ReplaceAll(f.Name, "_", " ")+": "+f.Value)
	}
	return lines
}

func formatHitValue(book *codebook.Book, name string, value any) string {
	switch v := value.(type) {
	case int64: // only the times have this type
		return audit.FormatTime(hotline.Time(v))
	case fmt.Stringer:
		return v.String()
	case *hotline.HitHint:
		return strings.Join(hitLines(book, v), ", ")
	}
	return formatValue(book, name, value)
}

func formatValue(book *codebook.Book, name string, value any) string {
	word := func(n int) string {
		f := schema.ByName(name)
		if name == "activity" || name == "forms" { // released reports have these words untranslated
			return f.Word(n)
		}
		return book.Fact(f.Group, n)
	}
	switch v := value.(type) {
	case string:
		return v
	case hotline.Time:
		return audit.FormatTime(v)
	case uint8:
		return word(int(v))
	case []uint16:
		var words []string
		for _, n := range v {
			words = append(words, word(int(n)))
		}
		return strings.Join(words, ", ")
	case []string:
		return strings.Join(v, ", ")
	case hotline.Party:
		return string(v)
	case []hotline.Excerpt:
		return formatExcerpts(v)
	case hotline.Share:
		return fmt.Sprintf("%d/%d", v.Num, v.Den)
	case *hotline.File:
		return fmt.Sprintf("%s, SHA-256 %s, %d bytes, %s", v.Name, v.Hash, v.Size, v.TLP)
	case *hotline.Record:
		return formatDutyHistory(v)
	}
	text, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// formatExcerpts returns a line for each statement that the admission of an adviser shows to that
// adviser.
func formatExcerpts(list []hotline.Excerpt) string {
	var lines []string
	for _, e := range list {
		if st, err := hotline.Parse(e.Statement); err == nil {
			line := fmt.Sprintf("%s %s", st.Header.Kind, st.ID.Short())
			if parts := e.Withheld(); parts != nil {
				line += " without its " + export.JoinParts(parts)
			}
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// formatDutyHistory formats the record of a party's duties that comes with a question: one line for
// the period, and one for each duty.
func formatDutyHistory(r *hotline.Record) string {
	lines := []string{audit.FormatTime(r.From) + " to " + audit.FormatTime(r.Until)}
	for i := range r.Duties {
		d := &r.Duties[i]
		line := fmt.Sprintf("%s %s: due %s", d.Duty, d.Subject.Short(), audit.FormatTime(d.Due))
		switch late := d.LateBy(); {
		case d.Done == 0:
			line += ", not done"
		case late > 0:
			line += fmt.Sprintf(", done %s, %s late", audit.FormatTime(d.Done), time.Duration(late)*time.Millisecond)
		default:
			line += ", done " + audit.FormatTime(d.Done)
		}
		if d.Reason != "" {
			line += ", reason given: " + string(d.Reason)
		}
		lines = append(lines, line)
	}
	lines = append(lines, formatRequestOutcomeCounts(r.Requests)...)
	return strings.Join(lines, "\n")
}

// BodyText returns the text of a statement's body for display: the statement and its signers, then
// one line for each field.
func BodyText(p export.OfficerNames, st *hotline.Statement, body hotline.Body) string {
	return bodyText(p, st, body, formatReadably)
}

// BodyTextWithJSONRows returns BodyText as earlier releases wrote it.
func BodyTextWithJSONRows(p export.OfficerNames, st *hotline.Statement, body hotline.Body) string {
	return bodyText(p, st, body, formatValue)
}

func bodyText(p export.OfficerNames, st *hotline.Statement, body hotline.Body, format valueFormat) string {
	h := &st.Header
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s\nof %s (%s, %s), signed by %s\n\n", h.Kind, st.ID, h.From, h.Status,
		h.Precedence, p.Signers(st))
	if in := st.Carried(); in != nil {
		fmt.Fprintf(&b, "No officer released this alert: the group sent it after the deadline. The facts are those of the assessment\n%s, signed by %s.\n",
			in.ID, p.Signers(in))
		return b.String()
	}
	for _, f := range fieldsOfStruct(codebook.Open(codebook.English), reflect.ValueOf(body).Elem(), format) {
		fmt.Fprintf(&b, "%s: %s\n", f.Name, strings.ReplaceAll(hotline.Printable(f.Value), "\n", "\n  "))
	}
	return b.String()
}
