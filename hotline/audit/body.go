package audit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Field is one named value of a body, in English.
type Field struct{ Name, Value string }

// Fields returns the content of a body in the order of the specification: codes as words, texts
// unchanged.
func Fields(b hotline.Body) []Field {
	return fieldsOf(codebook.Open(codebook.English), b)
}

// fieldsOf returns the content of a body with the codes in the book's language.
func fieldsOf(book *codebook.Book, b hotline.Body) []Field {
	return fieldsIn(book, reflect.ValueOf(b).Elem())
}

func fieldsIn(book *codebook.Book, v reflect.Value) (list []Field) {
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		if v.Field(i).IsZero() || name == "" || name == "-" {
			continue
		}
		if part := reflect.Indirect(v.Field(i)); part.Type() == reflect.TypeFor[hotline.Facts]() {
			list = append(list, fieldsIn(book, part)...)
			continue
		}
		list = append(list, Field{name, valueOf(book, name, v.Field(i).Interface())})
	}
	return list
}

// codeTables holds the words of coded fields outside hotline.FactCodes.
var codeTables = map[string][]string{"activity": hotline.Activities, "forms": hotline.AssistanceForms}

func valueOf(book *codebook.Book, name string, value any) string {
	word := func(n int) string {
		if table := codeTables[name]; n >= 1 && n <= len(table) {
			return table[n-1]
		}
		return book.Fact(strings.TrimSuffix(name, "s"), n)
	}
	switch v := value.(type) {
	case string:
		return v
	case hotline.Time:
		return stamp(v)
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
	case hotline.Share:
		return fmt.Sprintf("%d/%d", v.Num, v.Den)
	case *hotline.File:
		return fmt.Sprintf("%s, SHA-256 %s, %d bytes, %s", v.Name, v.Hash, v.Size, v.TLP)
	case *hotline.Record:
		return recordLines(v)
	}
	text, err := json.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// recordLines returns a line for the period of a record, and one for each duty.
func recordLines(r *hotline.Record) string {
	lines := []string{stamp(r.From) + " to " + stamp(r.Until)}
	for i := range r.Duties {
		d := &r.Duties[i]
		line := fmt.Sprintf("%s %s: due %s", d.Duty, d.Subject.Short(), stamp(d.Due))
		switch late := d.LateBy(); {
		case d.Done == 0:
			line += ", not done"
		case late > 0:
			line += fmt.Sprintf(", done %s, %s late", stamp(d.Done), time.Duration(late)*time.Millisecond)
		default:
			line += ", done " + stamp(d.Done)
		}
		if d.Reason != "" {
			line += ", reason given: " + string(d.Reason)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// people holds the role names of officers, by their keys.
type people map[keys.ID]string

// meet adds the officers of the directory in an entry.
func (p people) meet(content any) {
	document, ok := content.(*hotline.Document)
	if !ok {
		return
	}
	st, err := hotline.Parse(document.Raw)
	if err != nil || st.Header.Kind != hotline.KindDirectory {
		return
	}
	if says, err := st.OpenBody(); err == nil {
		for _, o := range says.(*hotline.Directory).Officers {
			p[o.Key.ID()] = o.Name
		}
	}
}

// statements calls take for each statement of an export outside the common scope. For an automatic
// alert it also passes the embedded assessment, with the alert as carrier. It adds the officers of
// all directories in the export.
func (p people) statements(x *export, take func(st, carrier *hotline.Statement)) error {
	return x.src.each(func(l leaf) error {
		if l.raw == nil {
			return nil
		}
		e, content, err := hotline.DecodeEntry(l.raw)
		if err != nil { // the replay observes an unreadable entry
			return nil
		}
		if e.Scope.Class == hotline.ScopeCommon {
			p.meet(content)
			return nil
		}
		st := statementOf(content)
		if st == nil {
			return nil
		}
		take(st, nil)
		if in := st.Carried(); in != nil {
			take(in, st)
		}
		return nil
	})
}

// signers returns the role names of a statement's authors.
func (p people) signers(st *hotline.Statement) string {
	if st.Header.Kind.Rules().Class == hotline.ByGroup {
		return "the group itself"
	}
	var names []string
	for _, id := range st.Header.Authors {
		names = append(names, cmp.Or(p[id], "an unknown key"))
	}
	return strings.Join(names, ", ")
}

// sheetOf returns the text of a statement's body for people: the statement and its signers, then
// one line for each field.
func (p people) sheetOf(st *hotline.Statement, says hotline.Body) string {
	h := &st.Header
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s\nof %s (%s, %s), signed by %s\n\n", h.Kind, st.ID, h.From, h.Status,
		h.Precedence, p.signers(st))
	if in := st.Carried(); in != nil {
		fmt.Fprintf(&b, "No officer released this alert: the group sent it after the deadline. The facts are those of the assessment\n%s, signed by %s.\n",
			in.ID, p.signers(in))
		return b.String()
	}
	for _, f := range Fields(says) {
		fmt.Fprintf(&b, "%s: %s\n", f.Name, strings.ReplaceAll(hotline.Printable(f.Value), "\n", "\n  "))
	}
	return b.String()
}
