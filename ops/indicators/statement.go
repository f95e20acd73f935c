package indicators

import (
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// Of builds the report for a statement from its coded facts and its author's text. The title of an
// exercise starts by saying that it is one.
func Of(st *hotline.Statement, facts *hotline.Facts, text, language string) *Report {
	h := &st.Header
	r := &Report{ID: st.ID.String(), Party: string(h.From), Time: time.UnixMilli(int64(h.Issued)),
		TLP: h.TLP, Language: language,
		Title:    fmt.Sprintf("%s %s of %s", h.Kind, st.ID.Short(), h.From),
		Networks: facts.Networks}
	r.Traffic, r.Indicators = hotline.SplitTraffic(facts.Indicators)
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
	for _, part := range []struct{ name, text string }{{"", text}, {"Measures: ", facts.Measures},
		{"Help: ", facts.Help}} {
		if part.text != "" {
			r.Text = strings.TrimSpace(r.Text + "\n\n" + part.name + part.text)
		}
	}
	return r
}
