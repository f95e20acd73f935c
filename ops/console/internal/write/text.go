package write

import (
	"crypto/rand"
	"crypto/sha256"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/unsent"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer"
)

// handleSendText signs and sends the text of a compose box.
func handleSendText(r *request, i *session.Session) (*web.Response, error) {
	a := officer.Answers{schema.Text: {officer.Typed(r.PostFormValue(schema.Text))}}
	for _, name := range []string{schema.To, schema.Case, schema.Re, schema.Precedence, schema.Status} {
		if value := r.PostFormValue(name); value != "" {
			a[name] = []string{value}
		}
	}
	s, err := r.prepareText(i, a)
	if err != nil {
		return r.renderRefusedText(i, officer.Explain(err)), nil
	}
	return r.signAtOnce(i, statementsOf(s), r.digestOfPost(i))
}

// handleLineTest sends a TEST text, and returns to the table of lines, which follows its delivery.
func handleLineTest(r *request, i *session.Session) (*web.Response, error) {
	s, err := r.prepareText(i, officer.Answers{schema.To: {r.PostFormValue(schema.To)}, schema.Status: {"TEST"},
		schema.Precedence: {"ROUTINE"}, schema.Text: {"Test of the line. Please acknowledge."}})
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

func (r *request) prepareText(i *session.Session, a officer.Answers) (*newStatement, error) {
	f := officer.FormOf(hotline.KindText)
	i.Reader().Expect(r.Context(), f.Needs("", a))
	m, err := i.Composer().Fill(r.Context(), f, "", a)
	if err != nil {
		return nil, err
	}
	m, err = r.sayAsButtonDoes(i, m, a)
	if err == nil && prose.AsksForAction(a.Text(schema.Text)) {
		err = r.makeAsUrgentAsAttack(i, m)
	}
	if err != nil {
		return nil, err
	}
	// The box showed the strictest label of the whole case, which the officer relies on.
	m.TLP = hotline.StrictestTLP(m.TLP, r.TLPFromForm(schema.TLP))
	return r.prepareStatement(i, m)
}

// sayAsButtonDoes turns a victim's message with a phrase about the traffic into what the button for
// that phrase signs, so that auditors see it where they can. Other messages stay as they are.
func (r *request) sayAsButtonDoes(i *session.Session, text *officer.Message, a officer.Answers) (*officer.Message, error) {
	says := casefile.PhraseIn(text.Kind, text.Body)
	if says == 0 || text.Case == nil || i.Convention().Suite < hotline.Suite3 || !i.MaySignKind(hotline.KindInformation) {
		return text, nil
	}
	f, err := i.Reader().FileOfCase(r.Context(), *text.Case)
	if err != nil {
		return nil, err
	}
	words := f.Words(i.Party())
	n := slices.IndexFunc(words, func(w casefile.Attack) bool { return w.Victim == i.Party() && slices.Contains(text.To, w.Other) })
	if n < 0 {
		return text, nil
	}
	word := officer.Answers{schema.To: {string(words[n].Other)}, schema.Case: {words[n].About.ID.String()}, schema.Traffic: {says.String()}}
	rest := slices.DeleteFunc(strings.Split(a.Text(schema.Text), "\n"), func(line string) bool {
		return strings.TrimSpace(line) == casefile.Phrase(says)
	})
	if others := strings.TrimSpace(strings.Join(rest, "\n")); others != "" {
		word[schema.Text] = []string{others}
	}
	m, err := i.Composer().Fill(r.Context(), officer.FormOf(hotline.KindInformation), "", word)
	if err != nil {
		return nil, err
	}
	m.Precedence = min(m.Precedence, text.Precedence)
	m.TLP = hotline.StrictestTLP(m.TLP, text.TLP)
	return m, nil
}

var refusedTextTemplate = web.NewTemplate[*web.ComposeBox]("talk")

// renderRefusedText shows a refused message in a compose box on a page of its own, so that the text
// survives even if our group is unreachable.
func (r *request) renderRefusedText(i *session.Session, failure *officer.Failure) *web.Response {
	c := &web.ComposeBox{Instrument: i.Name, Path: "/states", Form: rand.Text(), To: hotline.Party(r.PostFormValue(schema.To)),
		Case: r.PostFormValue(schema.Case), Re: r.PostFormValue(schema.Re), TLP: r.TLPFromForm(schema.TLP),
		Precedence: r.PostFormValue(schema.Precedence), Text: r.PostFormValue(schema.Text), Focus: true, Failure: failure}
	c.Parties, c.Phrases, c.Status = []hotline.Party{c.To}, r.Phrases(), unsent.StatusNamed(r.PostFormValue(schema.Status))
	if back := r.PostFormValue("back"); strings.HasPrefix(back, "/case/") || strings.HasPrefix(back, "/state/") {
		c.Path = back
	}
	v := refusedTextTemplate.Show(r.Translate("refused"), c)
	v.Refused = true
	return v
}
