package indicators

import (
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Of builds the report for a statement from its coded facts and its author's text. The title of an
// exercise starts by saying that it is one.
func Of(st *hotline.Statement, facts *hotline.Facts, text, language string) *Report {
	h := &st.Header
	r := &Report{ID: st.ID.String(), Party: string(h.From), Time: time.UnixMilli(int64(h.Issued)),
		TLP: h.TLP, Language: language,
		Title:    fmt.Sprintf("%s %s of %s", h.Kind, st.ID.Short(), h.From),
		Networks: facts.Networks, Ticket: facts.Ticket, Typed: facts.Typed}
	r.Traffic, r.Indicators = hotline.SplitTraffic(facts.Indicators)
	if facts.Title != "" {
		r.Title += ": " + facts.Title
	}
	if h.Status != hotline.Actual {
		r.Title = h.Status.String() + ": " + r.Title
	}
	r.Labels = []string{"status:" + strings.ToLower(h.Status.String()),
		"precedence:" + strings.ToLower(h.Precedence.String())}
	add := func(name string, code int) {
		if words := hotline.FactCodes[name]; code >= 1 && code <= len(words) {
			r.Labels = append(r.Labels, name+":"+words[code-1])
		}
	}
	add("nature", int(facts.Nature))
	add("category", int(facts.Category))
	add("relation", int(facts.Relation))
	add("actor", int(facts.Actor))
	add("state", int(facts.State))
	add("incident", int(facts.Incident))
	add("severity", int(facts.Severity))
	for _, s := range facts.Sectors {
		add("sector", int(s))
	}
	sentences := func(group string, codes []uint16) string {
		var list []string
		for _, code := range codes {
			add(group, int(code))
			list = append(list, codebook.Open(codebook.English).Fact(group, int(code)))
		}
		return strings.Join(list, " ")
	}
	for _, part := range []struct{ name, text string }{{"", text}, {"Measures: ", facts.Measures},
		{"Help: ", facts.Help}, {"Advice: ", sentences("advice", facts.Advice)},
		{"Already done: ", sentences("taken", facts.Taken)}} {
		if part.text != "" {
			r.Text = strings.TrimSpace(r.Text + "\n\n" + part.name + part.text)
		}
	}
	return r
}
