package view

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/internal/options"
)

// AddContent adds the body of a statement. A position shows the words of the chosen option.
func (p *Fields) AddContent(h *hotline.Header, body hotline.Body) *Fields {
	if x, ok := body.(*hotline.Position); ok {
		if list := options.Of(h.Re); x.Choice > 0 && int(x.Choice) <= len(list) {
			p.add("choice", strconv.Itoa(int(x.Choice))+": "+p.Isolate(OneLine(list[x.Choice-1])))
			rest := *x
			rest.Choice = 0
			body = &rest
		}
	}
	if body != nil {
		p.AddBody(body)
	}
	return p
}

// AddBody adds the fields of a body in the order of the specification. A new kind needs no line
// here: the json tag of a field names its label in the book.
func (p *Fields) AddBody(b hotline.Body) *Fields {
	switch b := b.(type) {
	case *hotline.AutomaticAlert: // without the facts: addCarried adds the rest
	case *CarriedBody:
		p.fields(reflect.ValueOf(&hotline.Assessment{Facts: b.Facts, Note: b.Note}).Elem(), "")
	default:
		p.fields(reflect.ValueOf(b).Elem(), "")
	}
	return p
}

// fields adds every field that is set. A structure with a field Language has free text in that
// language, others in language.
func (p *Fields) fields(v reflect.Value, language string) {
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

func (p *Fields) bodyField(name, language string, value any) {
	switch v := value.(type) {
	case hotline.Facts:
		p.fields(reflect.ValueOf(v), language)
	case *hotline.Facts:
		p.fields(reflect.ValueOf(*v), language)
	case *hotline.Hit:
		p.add(name, p.HitLine(v))
		if len(v.Notes) > 0 {
			p.given("notes", strings.Join(v.Notes, "\n"))
		}
	case hotline.Time:
		p.given(name, p.Clock(v))
	case hotline.Party:
		p.given(name, string(v))
	case []hotline.Party:
		p.add(name, p.Parties(v))
	case uint8:
		p.add(name, p.coded(name, int(v)))
	case []uint16:
		p.add(name, p.codedList(name, v))
	case *hotline.Traffic:
		p.given(name, v.String())
	case []hotline.Indicator:
		var lines []string
		for _, i := range v {
			lines = append(lines, p.Fact("indicator", int(i.Type))+": "+p.Isolate(OneLine(i.Value)))
		}
		p.add(name, strings.Join(lines, "\n"))
	case hotline.Share:
		p.given(name, fmt.Sprintf("%d/%d", v.Num, v.Den))
	case *hotline.Record:
		p.add(name, p.record(v))
	case *hotline.File:
		text := fmt.Sprintf("%s\nSHA-256 %s\n%s, %s", p.Isolate(OneLine(v.Name)), v.Hash, Bytes(v.Size),
			p.Isolate(v.TLP.String()))
		if v.Sealed != nil {
			text += "\n" + p.Say("file-follows")
		}
		p.add(name, text)
	case hotline.NetworkText:
		p.given(name, p.networks(v))
	case []hotline.ContactPoint:
		p.given(name, p.points(v))
	case []hotline.SeenCount:
		p.add(name, strings.Join(p.SeenLines(v), "\n"))
	case []hotline.Rung:
		p.add(name, p.rungs(v))
	case []hotline.Rota:
		p.given(name, rotas(v))
	case []hotline.Reach:
		p.given(name, contacts(v))
	case []string:
		p.quote(name, p.Label(name), joinStrings(name, v))
	case string:
		if name == "office" {
			p.add(name, p.Word(codebook.Offices, v))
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
func (p *Formatter) coded(name string, n int) string {
	if name == "activity" && n <= len(hotline.Activities) {
		return p.Word(codebook.Activities, hotline.Activities[n-1])
	}
	return p.Fact(name, n)
}

func (p *Formatter) codedList(name string, list []uint16) string {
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
func (p *Fields) record(r *hotline.Record) string {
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
func (p *Fields) networks(text hotline.NetworkText) string {
	list := strings.Fields(string(text))
	if len(list) <= maxListed {
		return strings.Join(list, "\n")
	}
	return p.Say("network-count", "count", strconv.Itoa(len(list)), "first", list[0], "last", list[len(list)-1])
}

// points returns a line for each contact point.
func (p *Fields) points(list []hotline.ContactPoint) string {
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

func (p *Fields) rungs(list []hotline.Rung) string {
	var lines []string
	for _, r := range list {
		lines = append(lines, p.Say("rung", "office", p.Word(codebook.Offices, r.Office), "targets",
			strings.Join(r.Targets, " "),
			"permille", strconv.FormatUint(r.Permille, 10)))
	}
	return strings.Join(lines, "\n")
}
