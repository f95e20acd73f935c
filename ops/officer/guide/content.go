package guide

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/seq"
)

// A script fills a warning from what its sensor has seen, and an attacker shapes that. This file
// tells such content from the script's own choices, and finds what a detection can keep of it.

// MaxRowsText limits the observations of a command, in bytes. Larger exports are a sensor's feed.
const MaxRowsText = 1 << 20

// detailFields lists the content that only the assessment and the alert of a warning hold.
var detailFields = []string{schema.Note, schema.Title, schema.Ticket, schema.Indicator, schema.Network,
	schema.Measures, schema.HelpOffered, schema.Target}

// UnfitContent reports whether err refuses the content of a warning, and not a choice such as its
// addressee. field is the answer at fault, or "" if the whole is too large.
func UnfitContent(err error, given form.Answers) (field string, isUnfit bool) {
	if err == nil {
		return "", false
	}
	f := fault.Explain(err)
	if _, hasNote := given[schema.Note]; f.Field == schema.Note && !hasNote {
		return schema.Text, true // the note is a copy of the text
	}
	content := slices.Concat(detailFields, form.EndFields, []string{schema.Text, schema.Observation})
	return f.Field, slices.Contains(content, f.Field) || f.Field == "" && f.Code == string(hotline.CodeTooLarge)
}

// WithoutDetails returns the answers without the content that a detection does not hold, and with
// a text that fits into one.
func WithoutDetails(given form.Answers) form.Answers {
	a := without(given, detailFields...)
	if text := a.Text(schema.Text); text != "" {
		text = strings.Join(seq.Map(strings.Split(text, "\n"), hotline.Printable), "\n")
		const room = hotline.MaxText / 2 // under older suites the rows are part of the text
		if len(text) > room {
			text = strings.ToValidUTF8(text[:room], "") + "…"
		}
		a[schema.Text] = []string{text}
	}
	return a
}

// WithoutRows returns the answers without their observations, and with a text that says so. The
// label of the observations stays.
func (s *Asker) WithoutRows(given form.Answers) form.Answers {
	a := without(given, append([]string{schema.Observation}, form.EndFields...)...)
	leftOut := form.CodebookFor(a.Text(schema.Language)).Text("write.warn-rows-unread")
	a[schema.Text] = []string{strings.TrimSpace(a.Text(schema.Text) + "\n" + leftOut)}
	if read, err := s.ReadRows(hotline.KindDetection, given); err == nil && read.Marks.Label != 0 {
		a = form.WithDefault(a, schema.TLP, tlpAsFormAnswer(read.Marks.Label)[0])
	}
	return a
}

func without(given form.Answers, names ...string) form.Answers {
	a := maps.Clone(given)
	for _, name := range names {
		delete(a, name)
	}
	return a
}

// checkSizeOfRows refuses observations that a command has read only in part.
func (p *Planner) checkSizeOfRows() error {
	isTooLarge := func(text string) bool { return len(text) > MaxRowsText }
	if !p.Attended && slices.ContainsFunc(p.Given[schema.Observation], isTooLarge) {
		return fault.SayWrong(schema.Observation, "too-long")
	}
	return nil
}

// detectionLacksRows reports whether the detection was logged without the given observations, as
// that of a stopped warning is. The later steps must then read them, or they would be dropped.
func (p *Planner) detectionLacksRows() bool {
	if p.Source.In == nil || p.Given.Text(schema.Observation) == "" {
		return false
	}
	read, err := p.ReadRows(hotline.KindDetection, p.Given)
	if err != nil || read.Unassigned != nil || read.FirstOpen() != nil {
		return true
	}

	logged := map[string]bool{}
	for _, row := range p.From.Case.Traffic.Rows {
		logged[row.Source], logged[row.Target] = true, true
	}
	delete(logged, "")
	isLogged := func(row hotline.TrafficRow) bool { return logged[row.Source] || logged[row.Target] }
	return len(read.Rows) > 0 && !slices.ContainsFunc(read.Traffic().Rows, isLogged)
}
