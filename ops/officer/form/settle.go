package form

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// PasteDialogue asks one officer about what is uncertain in a pasted text, one question at a time.
type PasteDialogue struct {
	Book    *codebook.Book
	Context reading.Context
	Memory  reading.Memory
	// Ask returns the answer of one of the options, or any text if there are none.
	Ask func(question string, options []Choice) (string, error)
}

// Settle adds corrections to a text until no question is left. It leaves a text that cannot be read
// as it is, for the form to refuse.
func (d *PasteDialogue) Settle(text *string) (err error) {
	for err == nil {
		switch read, unread := reading.Read(d.Context, *text); {
		case unread == nil && read.Unassigned != nil:
			err = d.assign(text, read.Unassigned)
		case unread == nil && read.FirstOpen() != nil && read.FirstOpen().Open.Cause == values.InMail:
			err = d.confirmClaim(text, read.FirstOpen())
		case unread == nil && read.FirstOpen() != nil:
			err = d.correct(text, read.FirstOpen())
		case unread == nil && reading.Unread(read) != nil:
			err = d.complete(text, reading.Unread(read)[0])
		default:
			return nil
		}
	}
	return err
}

func (d *PasteDialogue) assign(text *string, q *assign.Question) error {
	b := d.Book
	why := codebook.Key("write.rows-assign")
	if q.MayBeProxied() {
		why = "write.rows-forwarded"
	}
	intro := b.Text(why, "line", strconv.Itoa(q.Line)) + " " + prose.OneLine(q.Text) + "\n"
	if ready := d.readyAnswers(*text, q); ready != nil {
		answer, err := d.Ask(intro, append(ready, option("", b.Text("write.pick"))))
		if err != nil || answer != "" {
			*text = d.Memory.Correct(d.Context, *text, answer)
			return err
		}
		intro = ""
	}
	a := assign.Assignment{}
	for _, role := range assign.Roles {
		var options []Choice
		for _, x := range q.For(role) {
			if !slices.Contains(slices.Collect(maps.Values(a)), x.Name) {
				options = append(options, option(x.Name, prose.OneLine(x.String())))
			}
		}
		if options == nil {
			continue
		}
		answer, err := d.Ask(intro+b.Text(codebook.Key("write.role-"+role)), append(options, option("", b.Text("write.role-none"))))
		if err != nil {
			return err
		}
		a[role], intro = answer, ""
	}
	*text = d.Memory.Correct(d.Context, *text, q.Answer(a))
	return nil
}

// readyAnswers returns the officer's earlier answer about the same fields, or else the likely one.
func (d *PasteDialogue) readyAnswers(text string, q *assign.Question) (list []Choice) {
	if known := d.Memory.Recall(q); known != "" {
		return []Choice{option(known, d.Book.Text("write.rows-as-before")+" "+prose.OneLine(known))}
	} else if !q.IsLikely() {
		return nil
	}
	for _, offer := range reading.Offers(d.Context, text) {
		var rows []string
		for _, row := range offer.Rows {
			rows = append(rows, row.Summary())
		}
		if rows != nil {
			list = append(list, option(offer.Correction, strings.Join(rows, ", ")))
		}
	}
	return list
}

// complete asks for a value that the rows lack, although the text may have it.
func (d *PasteDialogue) complete(text *string, p *values.Problem) error {
	b, args := d.Book, []string{"line", strconv.Itoa(p.Line), "text", prose.OneLine(p.Text)}
	if p.Cause == values.PortSide {
		answer, err := d.Ask(b.Text("write.row-ask-port", args...), []Choice{
			option(correction.PortOfTarget, b.Text("write.role-target")), option(correction.PortOfSource, b.Text("write.role-source")),
			option(correction.WithoutPort, b.Text("write.role-none"))})
		if err == nil {
			*text = correction.Correct(*text, answer)
		}
		return err
	}
	question, isValid, correct := codebook.Key("write.row-ask-zone"), values.IsZone, correction.SetZone
	if p.Cause == values.UnknownDate {
		question, isValid, correct = "write.row-ask-date", correction.IsDate, correction.SetDate
	}
	answer, err := d.Ask(b.Text(question, args...)+"\n"+b.Text("write.row-no-time"), nil)
	if err == nil && answer == "" {
		*text = correction.Correct(*text, correction.WithoutTime)
	} else if err == nil && isValid(answer) {
		*text = correction.Correct(*text, correct(answer))
	}
	return err
}

func (d *PasteDialogue) correct(text *string, row *reading.Row) error {
	b, question := d.Book, codebook.Key("write.row-ask")
	var options []Choice
	switch row.Open.Cause {
	case values.Direction:
		options = []Choice{option(row.Confirm(), row.Direction(false)), option(row.Swap(), row.Direction(true)),
			option(row.Drop(), b.Text("write.row-drop"))}
	case values.MayBeCalled:
		question = "write.row-ask-called"
		options = []Choice{option(row.KeepKind(), b.Text("write.row-keep-kind")),
			option(row.DropKind(), b.Text("write.row-drop-kind"))}
	case values.DayOrMonth:
		options = []Choice{option(correction.DayFirst, b.Text("write.row-day-first")),
			option(correction.MonthFirst, b.Text("write.row-month-first"))}
	case values.TimeElsewhere:
		options = []Choice{option(row.Open.UseTime(), b.Text("write.row-use-time")),
			option(row.Open.IgnoreTime(), b.Text("write.row-ignore-time"))}
	default:
		question = "write.row-ask-zone"
	}
	answer, err := d.Ask(b.Text(question, "line", strconv.Itoa(row.Line), "text", prose.OneLine(row.Open.Text)), options)
	if err == nil && options != nil {
		*text = correction.Correct(*text, answer)
	} else if err == nil && values.IsZone(answer) {
		*text = correction.Correct(*text, correction.SetZone(answer))
	}
	return err
}

// confirmClaim asks what an address in a mail is.
func (d *PasteDialogue) confirmClaim(text *string, row *reading.Row) error {
	b := d.Book
	words := func(source, target string) string {
		switch {
		case target == "":
			return b.Text("write.role-source") + ": " + source
		case source == "":
			return b.Text("write.role-target") + ": " + target
		}
		return source + " -> " + target
	}
	line := b.Text("write.flood-line", "line", strconv.Itoa(row.Line), "text", prose.OneLine(row.Open.Text))
	answer, err := d.Ask(b.Text("write.rows-mail")+"\n"+line, []Choice{
		option(row.Confirm(), words(row.Source, row.Target)), option(row.Swap(), words(row.Target, row.Source)),
		option(row.Drop(), b.Text("write.row-drop"))})
	if err == nil {
		*text = correction.Correct(*text, answer)
	}
	return err
}

// ChooseLinks offers the links of a text and their hosts once, and returns those that the officer
// wants to send as indicators.
func (d *PasteDialogue) ChooseLinks(text *string) (chosen []string, _ error) {
	plain, err := strict.Text([]byte(*text))
	if err != nil || strings.Contains(string(plain), "\n"+correction.LinksOffered) {
		return nil, nil
	}
	read, err := reading.Read(d.Context, *text)
	if err != nil || len(read.Rows) == 0 {
		return nil, nil // The form says why.
	}
	left := reading.Links(read)
	left = seq.Without(left, indicators.FilterUnrecognised(left)...)
	if len(left) > 0 {
		*text = correction.Correct(string(plain), correction.LinksOffered)
	}
	for len(left) > 0 {
		options := []Choice{option("", d.Book.Text("write.rows-links-done"))}
		for _, link := range left {
			options = append(options, option(link, link))
		}
		answer, err := d.Ask(d.Book.Text("write.rows-links"), options)
		if err != nil || answer == "" {
			return chosen, err
		}
		chosen = append(chosen, answer)
		left = seq.Without(left, answer)
	}
	return chosen, nil
}

// option returns an answer with the words in which the officer sees it.
func option(answer, words string) Choice { return Choice{Answer: answer, Words: words} }
