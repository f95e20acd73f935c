package officer

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/sensor"
)

// fillSuite3IncidentFields fills in the facts that suite 3 added: it normalizes the title and
// ticket number, and derives typed indicators from the indicator texts, which stay unchanged. Under
// an older suite it refuses answers to these fields.
func (s *Composer) fillSuite3IncidentFields(m *Message, a Answers) error {
	if view.IncidentFactsOf(m.Body) == nil || a.Text("body") != "" {
		return nil
	}
	c := s.Convention()
	for _, name := range flagsWhere(func(f *schema.Field) bool { return f.Suite > c.Suite }) {
		if len(a.nonEmptyValues(name)) > 0 {
			return SayWrong(name, "fact-needs-suite", "version", c.Version)
		}
	}
	if c.Suite < hotline.Suite3 {
		return nil
	}
	_, replaced := a["indicator"]
	complete := func(title, ticket *string, texts []string, typed *[]hotline.Indicator) {
		*title, *ticket = strings.Join(strings.Fields(*title), " "), strings.Join(strings.Fields(*ticket), " ")
		if replaced || len(*typed) == 0 {
			*typed = indicators.ExtractTyped(texts)
		}
	}
	if q, ok := m.Body.(*hotline.Inquiry); ok {
		complete(&q.Title, &q.Ticket, q.Indicators, &q.Typed)
		return nil
	}
	f := reflect.Indirect(factsField(m.Body)).Addr().Interface().(*hotline.Facts)
	complete(&f.Title, &f.Ticket, f.Indicators, &f.Typed)
	return nil
}

// addClassificationDefaults adds the incident type and severity that the hit's source reports, as
// default answers.
func (a Answers) addClassificationDefaults(h *hotline.Hit) {
	incident, severity := sensor.Classify(h)
	a.setUnlessEmpty("incident", incident)
	a.setUnlessEmpty("severity", severity)
}

// mayHaveTitle reports whether the body of this kind of statement can hold a title.
func mayHaveTitle(k hotline.Kind) bool {
	f := FormOf(k)
	return k == hotline.KindAutomaticAlert ||
		f != nil && slices.ContainsFunc(f.Fields(), func(x Field) bool { return x.Name == "title" })
}

// AddTitles sets the title of each item whose body has one that this officer may read. If the
// lookup fails, it warns and leaves the remaining items without a title.
func (s *Reader) AddTitles(ctx context.Context, items ...*desk.InboxItem) {
	if s.Convention().Suite < hotline.Suite3 {
		return
	}
	s.expectListed(ctx, items)
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	for _, it := range items {
		if it.Code != "" || !mayHaveTitle(it.Kind) {
			continue
		}
		_, _, body, err := s.Read(ctx, it.ID.String())
		if err == nil {
			it.Title = view.TitleOf(body)
		} else if !isSingleStatementError(err) {
			s.warn(err)
			return
		}
	}
}

// AddFirstWords gives each row without a title the first words of its statement, for people to
// read. If the lookup fails, it warns and leaves the remaining rows as they are.
func (s *Reader) AddFirstWords(ctx context.Context, p *view.Formatter, rows []view.InboxRow) {
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	for _, r := range rows {
		if r.Item.Title != "" || !mayHaveWords(r.Item) {
			continue
		}
		_, _, body, err := s.Read(ctx, r.Item.ID.String())
		if err == nil {
			r.Item.Title = cmp.Or(view.TitleOf(body), codebook.WithoutIsolates(p.FirstWords(body)))
		} else if !isSingleStatementError(err) {
			s.warn(err)
			return
		}
	}
}

func mayHaveWords(it *desk.InboxItem) bool {
	return it.Code == "" && it.Kind != hotline.KindAcknowledgement && (FormOf(it.Kind) != nil || mayHaveTitle(it.Kind))
}
