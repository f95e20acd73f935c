package officer

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// WriteStatement prints the header and the body of a statement: coded facts in the reader's
// language, free text as its author wrote it. WriteMeaning ends the sheet.
func (s *Session) WriteStatement(p *Sheet, st *hotline.Statement, body hotline.Body) {
	h := &st.Header
	title := []string{p.Sign(h.Status) + " " + strings.ToUpper(p.Kind(h.Kind)), p.Status(h.Status),
		p.Precedence(h.Precedence), p.Isolate(h.TLP.String())}
	if !st.ID.IsZero() { // a statement without a signature has none
		title = append(title, p.Isolate(st.ID.String()))
	}
	p.Line(title...)
	if p.Language() != codebook.English {
		p.given("codes", fmt.Sprintf("%s %s %s %s", h.Kind, h.Status, h.Precedence, h.TLP))
	}
	p.given("from", string(h.From))
	if len(h.To) > 0 {
		p.Field("to", p.parties(h.To))
	}
	if h.Seats != 0 {
		p.Field("seat", p.Word(codebook.Seats, h.Seats.String()))
	}
	for i, id := range h.Authors {
		label := "signed-by"
		if i >= st.Signed {
			label = "waits-for"
		}
		p.Field(label, s.Author(p.Book, h.From, id))
	}
	p.references(h)
	s.decisions(p, h)
	for _, t := range []struct {
		label string
		at    hotline.Time
	}{{"detected", h.Detected}, {"assessed", h.Assessed}, {"issued", h.Issued}} {
		if t.at != 0 {
			p.given(t.label, p.Clock(t.at))
		}
	}
	p.Field("tlp", p.TLP(h.TLP))
	if in := st.Carried(); in != nil {
		s.writeCarried(p, h, in)
	}
	p.WriteContent(h, body)
}

// WriteContent prints the body of a statement. A position shows the words of the chosen option.
func (p *Sheet) WriteContent(h *hotline.Header, body hotline.Body) {
	if x, ok := body.(*hotline.Position); ok {
		if list := options.of(h.Re); x.Choice > 0 && int(x.Choice) <= len(list) {
			p.Field("choice", strconv.Itoa(int(x.Choice))+": "+p.Isolate(OneLine(list[x.Choice-1])))
			rest := *x
			rest.Choice = 0
			body = &rest
		}
	}
	if body != nil {
		p.WriteBody(body)
	}
}

// references prints the ids that a header names.
func (p *Sheet) references(h *hotline.Header) {
	if h.Case != nil {
		p.given("case", h.Case.Key())
	}
	if h.Re != nil {
		p.given("re", h.Re.String())
	}
	if h.Supersedes != nil {
		p.given("supersedes", h.Supersedes.String())
	}
}

// decisions prints the author's decisions in a header.
func (s *Session) decisions(p *Sheet, h *hotline.Header) {
	if h.Verdict != 0 {
		p.Field("verdict", p.Verdict(h.Verdict))
	}
	if len(h.Notify) > 0 {
		p.Field("notify", p.parties(h.Notify))
	}
	if len(h.Answers) > 0 {
		p.Field("answers", p.yesNo(h.Answers))
	}
	if h.Always != 0 {
		p.given("always", s.alwaysNotifiable(h))
	}
	if h.Disposition != 0 {
		p.Field("disposition", p.Disposition(h.Disposition))
	}
	switch {
	case h.Reason == "":
	case h.Kind == hotline.KindRetract || h.Kind == hotline.KindLateReason:
		p.Field("reason", p.Word(codebook.Reasons, string(h.Reason)))
	default:
		p.Field("reason", p.refusal(h.Reason))
	}
}

// refusal returns a code with its meaning.
func (p *Sheet) refusal(c hotline.Code) string {
	if text := p.Refusal(c); text != p.Isolate(string(c)) {
		return p.Isolate(string(c)) + ": " + text
	}
	return p.Isolate(string(c))
}

// alwaysNotifiable returns an always-notifiable item, or its number where the documents lack that
// version of the convention.
func (s *Session) alwaysNotifiable(h *hotline.Header) string {
	if s.Documents != nil {
		for _, c := range s.Documents.Conventions {
			if c.Version == h.ConventionVersion && h.Always <= uint64(len(c.Always)) {
				return c.Always[h.Always-1]
			}
		}
	}
	return strconv.FormatUint(h.Always, 10)
}

// WriteBody prints the fields of a body in the order of the specification. A new kind needs no line
// here: the json tag of a field names its label in the book.
func (p *Sheet) WriteBody(b hotline.Body) {
	switch b := b.(type) {
	case *hotline.AutomaticAlert: // without the facts: writeCarried prints the rest
	case *CarriedBody:
		p.fields(reflect.ValueOf(&hotline.Assessment{Facts: b.Facts, Note: b.Note}).Elem(), "")
	default:
		p.fields(reflect.ValueOf(b).Elem(), "")
	}
}

// fields prints every field that is set. A structure with a field Language has free text in that
// language, others in language.
func (p *Sheet) fields(v reflect.Value, language string) {
	if own := v.FieldByName("Language"); own.IsValid() {
		language = own.String()
	}
	for i := range v.NumField() {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		if v.Field(i).IsZero() || name == "language" {
			continue
		}
		if name == "from" {
			name = "begins"
		}
		p.bodyField(name, language, v.Field(i).Interface())
	}
}

func (p *Sheet) bodyField(name, language string, value any) {
	switch v := value.(type) {
	case hotline.Facts:
		p.fields(reflect.ValueOf(v), language)
	case *hotline.Facts:
		p.fields(reflect.ValueOf(*v), language)
	case *hotline.Hit:
		p.Field(name, p.HitLine(v))
		if len(v.Notes) > 0 {
			p.given("notes", strings.Join(v.Notes, "\n"))
		}
	case hotline.Time:
		p.given(name, p.Clock(v))
	case hotline.Party:
		p.given(name, string(v))
	case []hotline.Party:
		p.Field(name, p.parties(v))
	case uint8:
		p.Field(name, p.coded(name, int(v)))
	case []uint16:
		p.Field(name, p.codedList(name, v))
	case *hotline.Traffic:
		p.given(name, v.String())
	case []hotline.Indicator:
		var lines []string
		for _, i := range v {
			lines = append(lines, p.Fact("indicator", int(i.Type))+": "+p.Isolate(OneLine(i.Value)))
		}
		p.Field(name, strings.Join(lines, "\n"))
	case hotline.Share:
		p.given(name, fmt.Sprintf("%d/%d", v.Num, v.Den))
	case *hotline.Record:
		p.Field(name, p.record(v))
	case *hotline.File:
		text := fmt.Sprintf("%s\nSHA-256 %s\n%s, %s", p.Isolate(OneLine(v.Name)), v.Hash, Bytes(v.Size),
			p.Isolate(v.TLP.String()))
		if v.Sealed != nil {
			text += "\n" + p.Say("file-follows")
		}
		p.Field(name, text)
	case hotline.NetworkText:
		p.given(name, p.networks(v))
	case []hotline.ContactPoint:
		p.given(name, p.points(v))
	case []hotline.SeenCount:
		p.Field(name, strings.Join(p.SeenLines(v), "\n"))
	case []hotline.Rung:
		p.Field(name, p.rungs(v))
	case []hotline.Rota:
		p.given(name, rotas(v))
	case []hotline.Reach:
		p.given(name, contacts(v))
	case []string:
		p.Field(name, p.quoted(p.Label(name), joinStrings(name, v)))
	case string:
		if name == "office" {
			p.Field(name, p.Word(codebook.Offices, v))
			return
		}
		p.words(name, language, v)
	default:
		p.given(name, fmt.Sprint(Plain(v)))
	}
}

// rotas returns the people of each rota. hotline ladder shows the watches.
func rotas(list []hotline.Rota) string {
	var lines []string
	for _, r := range list {
		lines = append(lines, fmt.Sprintf("%s (%s): %s", r.Name, r.Zone, strings.Join(r.People, " ")))
	}
	return strings.Join(lines, "\n")
}

func contacts(list []hotline.Reach) string {
	var lines []string
	for _, c := range list {
		lines = append(lines, c.Officer+": "+strings.Join(c.Channels, " "))
	}
	return strings.Join(lines, "\n")
}

// joinStrings puts questions and options on a line each, and identifiers on one line.
func joinStrings(name string, list []string) string {
	switch name {
	case "questions":
		return strings.Join(list, "\n")
	case "options":
		var lines []string
		for i, o := range list {
			lines = append(lines, fmt.Sprintf("%d  %s", i+1, strings.ReplaceAll(o, "\n", " ")))
		}
		return strings.Join(lines, "\n")
	}
	return strings.Join(list, ", ")
}

// coded returns the text of a coded field. Codes count from 1.
func (p *Sheet) coded(name string, n int) string {
	if name == "activity" && n <= len(hotline.Activities) {
		return p.Word(codebook.Activities, hotline.Activities[n-1])
	}
	return p.Fact(name, n)
}

func (p *Sheet) codedList(name string, list []uint16) string {
	var words []string
	for _, n := range list {
		if name == "forms" && int(n) <= len(hotline.AssistanceForms) {
			words = append(words, p.Word(codebook.Assistance, hotline.AssistanceForms[n-1]))
			continue
		}
		words = append(words, p.Fact(strings.TrimSuffix(name, "s"), int(n)))
	}
	return p.List(words)
}

// record returns a line for the period, and one for each duty.
func (p *Sheet) record(r *hotline.Record) string {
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
	return strings.Join(lines, "\n")
}

// maxListed bounds the networks that a sheet lists.
const maxListed = 8

// networks returns the networks of a text. Of a long list it returns the number, the first and the
// last.
func (p *Sheet) networks(text hotline.NetworkText) string {
	list := strings.Fields(string(text))
	if len(list) <= maxListed {
		return strings.Join(list, "\n")
	}
	return p.Say("network-count", "count", strconv.Itoa(len(list)), "first", list[0], "last", list[len(list)-1])
}

// points returns a line for each contact point.
func (p *Sheet) points(list []hotline.ContactPoint) string {
	var lines []string
	for _, c := range list {
		parts := []string{OneLine(c.Office) + ": " + OneLine(c.Number)}
		if c.Hours != "" {
			parts = append(parts, OneLine(c.Hours))
		}
		parts = append(parts, c.Languages...)
		if c.Tried == 0 {
			parts = append(parts, p.Say("point-unreached"))
		} else {
			parts = append(parts, p.Say("point-reached", "time", p.Clock(c.Tried)))
		}
		lines = append(lines, strings.Join(parts, ", "))
	}
	return strings.Join(lines, "\n")
}

func (p *Sheet) rungs(list []hotline.Rung) string {
	var lines []string
	for _, r := range list {
		lines = append(lines, p.Say("rung", "office", p.Word(codebook.Offices, r.Office), "targets",
			strings.Join(r.Targets, " "),
			"permille", strconv.FormatUint(r.Permille, 10)))
	}
	return strings.Join(lines, "\n")
}
