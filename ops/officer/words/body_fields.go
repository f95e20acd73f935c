package words

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/party/ceremony"
)

// AddContent adds the body of a statement. A position shows the words of the chosen option.
func (p *Fields) AddContent(h *hotline.Header, body hotline.Body) *Fields {
	if x, ok := body.(*hotline.Position); ok {
		if list := history.CachedVotingOptions(h.Re); x.Choice > 0 && int(x.Choice) <= len(list) {
			p.addLabelledRow("choice", strconv.Itoa(int(x.Choice))+": "+QuoteOption(p.Formatter, list[x.Choice-1]))
			rest := *x
			rest.Choice = 0
			body = &rest
		}
	}
	if phrase, _ := prose.AttendanceIn(body); phrase != "" && h.Kind == hotline.KindReply {
		p.addLabelledRow(prose.AttendanceField, p.Text(phrase))
	}
	if body != nil {
		p.AddBody(body)
	}
	if a, ok := body.(*hotline.Admission); ok {
		p.addLabelledRow("selection", prose.Selection(p.Book, a))
	}
	return p
}

// AddBody adds the fields of a body in the order of the specification. A field's json tag names its
// label in the codebook.
func (p *Fields) AddBody(b hotline.Body) *Fields {
	switch b := history.CopyWithoutObservations(b).(type) {
	case *hotline.AutomaticAlert:
		// Only an automatic alert's facts could be shown here, and they could not be decrypted.
	case *history.CarriedBody:
		p.addStruct(reflect.ValueOf(b.AsAssessment()).Elem(), "")
	case *hotline.Final:
		final := *b
		if final.Facts.Measures == final.Measures {
			final.Facts.Measures = ""
		}
		p.addStruct(reflect.ValueOf(final), "")
	case *hotline.Question:
		if b.Salt != nil {
			p.addLabelledRow("to", p.Say("asked-all"))
		}
		p.addStruct(reflect.ValueOf(b).Elem(), "")
	default:
		p.addStruct(reflect.ValueOf(b).Elem(), "")
	}
	return p.addTraffic(b)
}

// addStruct adds a row for each non-zero field of a struct. language is that of its free text,
// unless the struct has a Language field.
func (p *Fields) addStruct(v reflect.Value, language string) {
	if own := v.FieldByName("Language"); own.IsValid() {
		language = own.String()
	}
	for field, x := range v.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if x.IsZero() || name == "language" || name == "-" {
			continue
		}
		if name == "from" {
			name = "begins"
		}
		value := x.Interface()
		if texts, ok := value.([]string); ok && name == "indicators" {
			if texts = dropDuplicatesOfTyped(v, p.addUndatedNotes(texts)); len(texts) == 0 {
				continue
			}
			value = texts
		}
		p.addValue(name, language, value)
	}
}

// addUndatedNotes gives the notes on times that were not observed a row of their own, and returns
// the other indicators. Its label lets a screen whose table marks those times fold it away.
func (p *Fields) addUndatedNotes(indicators []string) (others []string) {
	var notes []string
	for _, text := range indicators {
		if values.IsUndatedNote(text) {
			notes = append(notes, prose.AsRead(p.Book, text))
		} else {
			others = append(others, text)
		}
	}
	if notes != nil {
		p.addQuote("undated", p.Label("notes"), strings.Join(notes, "\n"))
	}
	return others
}

func (p *Fields) addValue(name, language string, value any) {
	switch v := value.(type) {
	case hotline.Facts, *hotline.Facts:
		p.addStruct(reflect.Indirect(reflect.ValueOf(v)), language)
	case *hotline.Hit:
		p.addLabelledRow(name, p.HitLine(v))
		if _, notes := hotline.SplitTraffic(v.Notes); len(notes) > 0 {
			p.addLabelledRow("notes", p.Isolate(prose.AsRead(p.Book, strings.Join(notes, "\n"))))
		}
	case hotline.Time:
		p.addTime(name, v)
	case bool: // A false value gets no row.
		p.addLabelledRow(name, p.Say("yes"))
	case hotline.Party:
		p.addUntranslatedValue(name, string(v))
	case []hotline.Party:
		p.addLabelledRow(name, p.Parties(v))
	case uint8:
		if neutral := prose.SaysNothing(name, v); !p.Brief || !neutral {
			p.addLabelledRow(name, p.codeText(name, int(v)))
			p.Rows[len(p.Rows)-1].Neutral = neutral
		}
	case []uint16:
		p.addLabelledRow(name, p.codeListText(name, v))
	case []hotline.Indicator:
		p.addLabelledRow(name, joinLines(v, p.formatIndicator))
	case []hotline.Excerpt: // AddExcerpts adds these, because verifying them needs the documents.
	case []hotline.TallyRow:
		p.addLabelledRow(name, p.formatTally(v))
	case hotline.Share:
		p.addUntranslatedValue(name, fmt.Sprintf("%d/%d", v.Num, v.Den))
	case *hotline.Record:
		p.addLabelledRow(name, p.formatComplianceHistory(v))
	case *hotline.File:
		text := fmt.Sprintf("%s\nSHA-256 %s\n%s, %s", p.Isolate(prose.OneLine(v.Name)), v.Hash, prose.Bytes(v.Size),
			p.Isolate(v.TLP.String()))
		if v.Sealed != nil {
			text += "\n" + p.Say("file-follows")
		}
		p.addLabelledRow(name, text)
	case hotline.NetworkText:
		p.addUntranslatedValue(name, p.formatNetworks(v))
	case []hotline.ContactPoint:
		p.addUntranslatedValue(name, joinLines(v, p.formatContactPoint))
	case []hotline.SeenCount:
		p.addLabelledRow(name, strings.Join(p.FormatEventCounts(v), "\n"))
	case []hotline.Rung:
		p.addLabelledRow(name, joinLines(v, p.formatRung))
	case []hotline.Rota:
		p.addUntranslatedValue(name, joinLines(v, formatRota))
	case []hotline.Reach:
		p.addUntranslatedValue(name, joinLines(v, formatOfficerContact))
	case []string:
		p.addQuote(name, p.Label(name), p.joinFieldValues(name, v))
		if name == "questions" {
			p.addTranslation(strings.Join(v, "\n"))
		}
	case string:
		if name == "office" {
			p.addLabelledRow(name, p.Word(codebook.Offices, v))
			return
		}
		if name == "ticket" {
			language = "" // A number needs no language tag.
		}
		p.addFreeText(name, language, v)
	default:
		p.addUntranslatedValue(name, fmt.Sprint(JSONValue(v)))
	}
}

// joinLines formats each element of a list as a line.
func joinLines[E any](list []E, format func(E) string) string {
	return strings.Join(seq.Map(list, format), "\n")
}

func (p *Fields) formatIndicator(i hotline.Indicator) string {
	return p.Fact("indicator", int(i.Type)) + ": " + p.Isolate(prose.OneLine(i.Value))
}

// formatRota lists the officers of a rota, without their shifts, which the command "hotline ladder"
// shows.
func formatRota(r hotline.Rota) string {
	return fmt.Sprintf("%s (%s): %s", r.Name, r.Zone, strings.Join(r.People, " "))
}

func formatOfficerContact(contact hotline.Reach) string {
	return contact.Officer + ": " + strings.Join(contact.Channels, " ")
}

// joinFieldValues puts questions and options on a line each, and identifiers on one line. It
// translates the desk's notes among indicators, and a usual option, whose signed word follows in
// brackets.
func (p *Fields) joinFieldValues(fieldName string, values []string) string {
	switch fieldName {
	case "questions":
		return strings.Join(values, "\n")
	case "options":
		var lines []string
		for i, o := range values {
			if read := prose.Option(p.Book, o); read != o {
				o = read + " (" + o + ")"
			}
			lines = append(lines, fmt.Sprintf("%d  %s", i+1, prose.OneLine(o)))
		}
		return strings.Join(lines, "\n")
	}
	return strings.Join(seq.Map(values, func(v string) string { return prose.AsRead(p.Book, v) }), ", ")
}

// codeText returns the text of a coded field, by its JSON name. Codes count from 1.
func (p *Formatter) codeText(name string, n int) string { return p.Fact(schema.ByName(name).Group, n) }

func (p *Formatter) codeListText(name string, list []uint16) string {
	f := schema.ByName(name)
	texts := p.TranslateCodes(f.Group, list)
	if f.Heading != "" { // such codes are whole sentences
		return strings.Join(texts, "\n")
	}
	return p.List(texts)
}

// formatComplianceHistory formats a party's record of fulfilled duties: a line for the period, and
// one for each class of duty.
func (p *Fields) formatComplianceHistory(r *hotline.Record) string {
	lines := []string{p.Clock(r.From) + " – " + p.Clock(r.Until)}
	for i := range r.Duties {
		d := &r.Duties[i]
		text, args := "recorded",
			[]string{"duty", p.Duty(d.Duty) + " " + d.Subject.Short(), "due", p.Clock(d.Due), "done", p.Clock(d.Done)}
		switch late := d.LateBy(); {
		case d.Done == 0:
			text = "recorded-undone"
		case late > 0:
			text, args = "recorded-late", append(args, "span", p.Length(time.Duration(late)*time.Millisecond))
		}
		line := p.Say(text, args...)
		if d.Reason != "" {
			line += ", " + p.Word(codebook.Reasons, string(d.Reason))
		}
		lines = append(lines, line)
	}
	return strings.Join(append(lines, p.formatRequestHistory(r.Requests)...), "\n")
}

// maxListed limits the networks that are listed in full.
const maxListed = 8

// formatNetworks formats a party's list of networks. For a long list it gives only the count, the
// first network and the last.
func (p *Fields) formatNetworks(text hotline.NetworkText) string {
	list := strings.Fields(string(text))
	if len(list) <= maxListed {
		return strings.Join(list, "\n")
	}
	return p.Say("network-count", "count", strconv.Itoa(len(list)), "first", list[0], "last", list[len(list)-1])
}

func (p *Fields) formatContactPoint(c hotline.ContactPoint) string {
	parts := []string{prose.OneLine(c.Office) + ": " + prose.OneLine(c.Number)}
	if c.Hours != "" {
		parts = append(parts, prose.OneLine(c.Hours))
	}
	parts = append(parts, c.Languages...)
	if c.Tried == 0 {
		parts = append(parts, p.Say("point-unreached"))
	} else {
		parts = append(parts, p.Say("point-reached", "time", p.Clock(c.Tried)))
	}
	return strings.Join(parts, ", ")
}

func (p *Fields) formatRung(r hotline.Rung) string {
	return p.Say("rung", "office", p.Word(codebook.Offices, r.Office), "targets", strings.Join(r.Targets, " "),
		"permille", decimal(r.Permille))
}

// AddExcerpts adds a row for each statement that an admission passes on, with the result of
// verifying its signatures. It adds nothing for any other body.
func (p *Fields) AddExcerpts(docs *ceremony.Documents, body hotline.Body) *Fields {
	a, ok := body.(*hotline.Admission)
	for i := 0; ok && i < len(a.Excerpts); i++ {
		st, shown, err := a.Excerpts[i].Open()
		if err != nil {
			p.addUntranslatedValue("excerpts", prose.OneLine(err.Error()))
			continue
		}
		lines := []string{p.Kind(st.Header.Kind) + " " + p.Isolate(st.ID.Short())}
		inner := p.Formatter.Fields().AddProof(home.VerificationText(docs, st)).AddWithheld(a.Excerpts[i].Withheld())
		for _, row := range inner.AddStatement(docs, st, shown).Rows {
			if row.Label != "case" {
				// Prefix each quoted line with a bar, so that another party's text cannot imitate a
				// labelled field.
				lines = append(lines, row.Name+": "+strings.ReplaceAll(row.Value, "\n", "\n| "))
			}
		}
		p.addLabelledRow("excerpts", strings.Join(lines, "\n"))
	}
	return p
}

// AddWithheld names the parts of a body that are not shown, if there are any.
func (p *Fields) AddWithheld(parts []hotline.BodyPart) *Fields {
	var words []string
	for _, part := range parts {
		words = append(words, p.Label(part.String()))
	}
	if words != nil {
		p.addLabelledRow("withheld", p.List(words))
	}
	return p
}

// openExcerptsForJSON returns the statements that an admission passes on, opened.
func openExcerptsForJSON(a *hotline.Admission) []any {
	list := []any{}
	for _, e := range a.Excerpts {
		st, body, err := e.Open()
		if err != nil {
			list = append(list, map[string]any{"unreadable": err.Error()})
			continue
		}
		list = append(list, map[string]any{"id": st.ID.String(), "header": JSONValue(st.Header),
			"body":     BodyJSONValue(body),
			"withheld": JSONValue(e.Withheld())})
	}
	return list
}
