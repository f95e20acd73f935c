package write

import (
	"crypto/rand"
	"crypto/sha256"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
)

// handleSendText signs and sends the text of a compose box.
func handleSendText(r *request, i *session.Session) (*web.Response, error) {
	a := form.Answers{schema.Text: {officer.Typed(r.PostFormValue(schema.Text))}}
	for _, name := range []string{schema.To, schema.Case, schema.Re, schema.Precedence, schema.Status} {
		if value := r.PostFormValue(name); value != "" {
			a[name] = []string{value}
		}
	}
	if a.Text(schema.Precedence) == hotline.Priority.String() {
		delete(a, schema.Precedence) // The box begins with it, and a phrase has its own urgency.
	}
	s, err := r.prepareText(i, a)
	if err != nil {
		return r.renderRefusedText(i, fault.Explain(err)), nil
	}
	return r.signAtOnce(i, statementsOf(s), r.digestOfPost(i))
}

// handleLineTest sends a TEST text, and returns to the table of lines, which follows its delivery.
func handleLineTest(r *request, i *session.Session) (*web.Response, error) {
	s, err := r.prepareText(i, form.Answers{schema.To: {r.PostFormValue(schema.To)}, schema.Status: {"TEST"},
		schema.Precedence: {"ROUTINE"}, schema.Text: {prose.English(prose.LineTest)}})
	if err != nil {
		return nil, err
	}
	a := statementsOf(s)
	a.back = "/system"
	return r.signAtOnce(i, a, r.digestOfPost(i))
}

func (r *request) digestOfPost(i *session.Session) string {
	sum := sha256.Sum256([]byte(i.Name + "?" + r.PostForm.Encode()))
	return string(sum[:])
}

func (r *request) prepareText(i *session.Session, a form.Answers) (*newStatement, error) {
	// The box showed the strictest label of the whole case, which the officer relies on.
	a[schema.Quoted] = []string{r.TLPFromForm(schema.TLP).String()}
	return r.prepareForm(i, hotline.KindText, "", a)
}

var refusedTextTemplate = web.NewTemplate[*web.ComposeBox]("talk")

// renderRefusedText shows a refused message in a compose box on a page of its own, so that the text
// survives even if our group is unreachable.
func (r *request) renderRefusedText(i *session.Session, failure *fault.Failure) *web.Response {
	c := &web.ComposeBox{Instrument: i.Name, Path: "/states", Form: rand.Text(), To: hotline.Party(r.PostFormValue(schema.To)),
		Case: r.PostFormValue(schema.Case), Re: r.PostFormValue(schema.Re), TLP: r.TLPFromForm(schema.TLP),
		Precedence: r.PostFormValue(schema.Precedence), Text: r.PostFormValue(schema.Text), Focus: true, Failure: failure}
	c.Parties, c.Phrases, c.Status = []hotline.Party{c.To}, r.Phrases(), session.StatusNamed(r.PostFormValue(schema.Status))
	if back := r.PostFormValue("back"); strings.HasPrefix(back, "/case/") || strings.HasPrefix(back, "/state/") {
		c.Path = back
	}
	v := refusedTextTemplate.Show(r.Translate("refused"), c)
	v.Refused = true
	return v
}
