// Package settle asks an officer about what is uncertain in a pasted text, one question at a time.
package settle

import (
	"maps"
	"slices"
	"strconv"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/view"
)

// Option is an answer, and how the officer sees it.
type Option struct{ Answer, Words string }

// Dialogue is a conversation with one officer.
type Dialogue struct {
	Book    *codebook.Book
	Context reading.Context
	Memory  reading.Memory
	// Ask returns the answer of one of the options, or any text if there are none.
	Ask func(question string, options []Option) (string, error)
}

// Settle adds corrections to a text until no question is left. It leaves a text that cannot be read
// as it is, for the form to refuse.
func (d *Dialogue) Settle(text *string) (err error) {
	for err == nil {
		switch read, unread := reading.Read(d.Context, *text); {
		case unread == nil && read.Unassigned != nil:
			err = d.assign(text, read.Unassigned)
		case unread == nil && read.FirstOpen() != nil:
			err = d.correct(text, read.FirstOpen())
		default:
			return nil
		}
	}
	return err
}

func (d *Dialogue) assign(text *string, q *reading.Question) error {
	b := d.Book
	intro := b.Text("write.rows-assign", "line", strconv.Itoa(q.Line)) + " " + view.OneLine(q.Text) + "\n"
	if known := d.Memory.Recall(q); known != "" {
		answer, err := d.Ask(intro, []Option{{known, b.Text("write.rows-as-before") + " " + view.OneLine(known)}, {"", b.Text("write.pick")}})
		if err != nil || answer != "" {
			*text = reading.Correct(*text, answer)
			return err
		}
		intro = ""
	}
	a := reading.Assignment{}
	for _, role := range reading.Roles {
		var options []Option
		for _, x := range q.For(role) {
			if !slices.Contains(slices.Collect(maps.Values(a)), x.Name) {
				options = append(options, Option{x.Name, view.OneLine(x.String())})
			}
		}
		if options == nil {
			continue
		}
		answer, err := d.Ask(intro+b.Text(codebook.Key("write.role-"+role)), append(options, Option{"", b.Text("write.role-none")}))
		if err != nil {
			return err
		}
		a[role], intro = answer, ""
	}
	*text = d.Memory.Assign(d.Context, *text, q, a)
	return nil
}

func (d *Dialogue) correct(text *string, row *reading.Row) error {
	b, question := d.Book, codebook.Key("write.row-ask")
	var options []Option
	switch row.Open.Cause {
	case reading.Direction:
		options = []Option{{row.Confirm(), row.Direction(false)}, {row.Swap(), row.Direction(true)}, {row.Drop(), b.Text("write.row-drop")}}
	case reading.DayOrMonth:
		options = []Option{{reading.DayFirst, b.Text("write.row-day-first")}, {reading.MonthFirst, b.Text("write.row-month-first")}}
	case reading.TimeElsewhere:
		options = []Option{{row.Open.UseTime(), b.Text("write.row-use-time")}, {row.Open.IgnoreTime(), b.Text("write.row-ignore-time")}}
	default:
		question = "write.row-ask-zone"
	}
	answer, err := d.Ask(b.Text(question, "line", strconv.Itoa(row.Line), "text", view.OneLine(row.Open.Text)), options)
	if err == nil && options != nil {
		*text = reading.Correct(*text, answer)
	} else if err == nil && reading.IsZone(answer) {
		*text = reading.Correct(*text, reading.SetZone(answer))
	}
	return err
}
