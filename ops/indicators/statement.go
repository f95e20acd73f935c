package indicators

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
)

// Of builds the report for a statement from its coded facts and its author's text. The title of an
// exercise starts by saying that it is one.
func Of(st *hotline.Statement, facts *hotline.Facts, text, language string) *Report {
	h := &st.Header
	r := &Report{ID: st.ID.String(), Party: string(h.From), Time: h.Issued.Std(),
		TLP: h.TLP, Language: language, Kind: h.Kind, To: h.To,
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
	r.Labels, r.Text = append(r.Labels, schema.Labels(facts)...), strings.TrimSpace(text)
	for _, v := range schema.InTableOrder(facts) {
		if v.Heading != "" && !v.Empty() {
			r.Text = strings.TrimSpace(r.Text + "\n\n" + v.Heading + ": " + englishText(&v))
		}
	}
	return r
}

// englishText returns a text field as it is, and a coded one as the codebook's sentences.
func englishText(v *schema.Value) string {
	if !v.Coded() {
		return v.Value.String()
	}
	var list []string
	for _, code := range v.Numbers() {
		list = append(list, codebook.Open(codebook.English).Fact(v.Group, int(code)))
	}
	return strings.Join(list, " ")
}
