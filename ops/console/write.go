package console

import (
	"html/template"
	"net/url"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// formListPage is the data of the view that lists the forms.
type formListPage struct {
	Open  []*unsent // forms that the officer began and has not sent
	Desks []formsOf
}

// formsOf lists the forms that the officer of an instrument may sign.
type formsOf struct {
	Instrument string
	Forms      []*officer.Form
}

// writeView lists the forms: those left open, then all others.
func writeView(r *request) (*response, error) {
	w := &formListPage{Open: r.console.unsent.list()}
	for _, i := range r.console.conventionDesks() {
		of := formsOf{Instrument: i.Name}
		for n := range officer.Forms {
			if f := &officer.Forms[n]; i.Profile().MaySign(f) {
				of.Forms = append(of.Forms, f)
			}
		}
		w.Desks = append(w.Desks, of)
	}
	return &response{Name: "write", Title: r.formText("choose"), Data: w}, nil
}

// formText returns a text from the codebook's group "write".
func (r *request) formText(name string, args ...string) string {
	return r.Text(codebook.Key("write."+name), args...)
}

// form returns the form that the path names, for a subject in the field about.
func (r *request) form() (*conventionDesk, *officer.Form, *unsent, error) {
	i, err := r.instrument()
	if err != nil {
		return nil, nil, nil, err
	}
	k, _ := hotline.KindByName(r.PathValue("kind"))
	f := officer.FormOf(k)
	if f == nil {
		return nil, nil, nil, officer.Say(hotline.CodeNotFound, "", "no-form", "name", r.PathValue("kind"))
	}
	about := officer.PlainID(r.FormValue("about"))
	if about != "" {
		if err := officer.CheckID(about); err != nil {
			return nil, nil, nil, err
		}
	}
	return i, f, &unsent{Instrument: i.Name, Kind: k.String(), About: about, At: r.now()}, nil
}

func (r *request) now() hotline.Time { return hotline.Time(r.console.Now().UnixMilli()) }

// formView shows a form as the officer has left it. A form that needs a subject offers the
// statements for it first.
func formView(r *request) (*response, error) {
	i, f, u, err := r.form()
	if err != nil {
		return nil, err
	}
	if f.About != "" && u.About == "" && (f.Kind != hotline.KindDetection || !r.URL.Query().Has("about")) {
		return subjectsView(r, i, f)
	}
	if found := r.console.unsent.find(u); found != nil {
		u = found
	}
	return r.renderForm(i, f, u, nil)
}

// subjects is the data of the view that offers the subjects of a form.
type subjects struct {
	Instrument string
	*officer.Form
	Hits []hit // the sensor hits that a detection can adopt
	List []subject
}

// hit is a sensor's hit as one line.
type hit struct{ Key, Line string }

// subject is a statement with the beginning of its content.
type subject struct {
	officer.Subject
	Words string
}

// maxSubjects limits the statements that a list of subjects opens to show their first words.
const maxSubjects = 20

func subjectsView(r *request, i *conventionDesk, f *officer.Form) (*response, error) {
	d, p := &subjects{Instrument: i.Name, Form: f}, r.formatter()
	v := &response{Name: "subjects", Title: r.Kind(f.Kind), Data: d}
	if f.Kind == hotline.KindDetection {
		hits, _, err := i.Reader().Hits(r.Context())
		for _, h := range hits {
			d.Hits = append(d.Hits, hit{h.Key, p.HitLine(&h)})
		}
		return v, err
	}
	list, err := i.Reader().Subjects(r.Context(), f)
	for n, s := range list {
		x := subject{Subject: s}
		if n < maxSubjects {
			if _, _, body, err := i.Reader().Read(r.Context(), s.ID.String()); err == nil {
				x.Words = bodyExcerpt(p, body)
			}
		}
		d.List = append(d.List, x)
	}
	return v, err
}

// bodyExcerpt returns the beginning of a body, or the hit of a detection without words.
func bodyExcerpt(p *view.Formatter, body hotline.Body) string {
	if d, ok := body.(*hotline.Detection); ok && d.Text == "" && d.Hit != nil {
		return p.HitLine(d.Hit)
	}
	return p.FirstWords(body)
}

// submitForm saves the answers of a form, and goes on to the confirmation page if the officer asks
// for it.
func submitForm(r *request) (*response, error) {
	i, f, u, err := r.form()
	if err != nil {
		return nil, err
	}
	if r.PostForm.Get("do") == "clear" {
		return redirect(u.Place()), r.console.unsent.remove(u)
	}
	u.Answers = readAnswers(f, r.PostForm)
	u.Preview, _ = codebook.ParseLanguage(r.PostForm.Get("preview"))
	if err := r.console.unsent.put(u); err != nil {
		return nil, err
	}
	if r.PostForm.Get("do") != "review" {
		return redirect(u.Place()), nil
	}
	m, err := i.Composer().Fill(r.Context(), f, u.About, u.Answers)
	if err == nil {
		var v *response
		if v, err = r.redirectToConfirmation(i, m, r.describeSigning(i, m), func() { r.console.deleteForm(u) }); err == nil {
			return v, nil
		}
	}
	return r.renderForm(i, f, u, officer.Explain(err))
}

// deleteForm deletes the stored form of a sent statement.
func (c *Console) deleteForm(u *unsent) {
	if err := c.unsent.remove(u); err != nil && c.Warn != nil {
		c.Warn(err)
	}
}

// describeSigning names the act of signing a message in one sentence.
func (r *request) describeSigning(i *conventionDesk, m *officer.Message) string {
	args := []string{"officer", i.Self.Name, "kind", r.Kind(m.Kind), "parties", view.JoinParties(m.To)}
	switch {
	case len(m.To) == 0:
		return r.formText("sign-log", args...)
	case m.Cosigner != nil:
		return r.formText("sign-draft", append(args, "releaser", m.Cosigner.Name)...)
	}
	return r.formText("sign-send", args...)
}

// readAnswers reads the answers of a form. An answer that the officer has emptied stays, with no
// values.
func readAnswers(f *officer.Form, sent url.Values) officer.Answers {
	a := officer.Answers{}
	for _, q := range f.Fields() {
		if !sent.Has(q.Name) {
			continue
		}
		if q.Name == "answer" { // keep empty values: the position identifies the question
			a[q.Name] = sent[q.Name]
			continue
		}
		a[q.Name] = []string{}
		for _, value := range sent[q.Name] {
			value = strings.TrimSpace(strings.ReplaceAll(value, "\r\n", "\n"))
			if q.Many && q.Name != "observation" && value != "" { // a pasted table stays one text
				a[q.Name] = append(a[q.Name], splitLines(value)...)
			} else if value != "" {
				a[q.Name] = append(a[q.Name], value)
			}
		}
	}
	return a
}

// splitLines returns the lines of a text without blank ones.
func splitLines(text string) []string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return slices.DeleteFunc(lines, func(s string) bool { return s == "" })
}

// nonEmptyAnswers returns the answers that have a value, in the form of officer.Answers.
func nonEmptyAnswers(a officer.Answers) officer.Answers {
	list := officer.Answers{}
	for name, values := range a {
		if len(values) > 0 {
			list[name] = values
		}
	}
	return list
}

// preview shows a message as its reader will see it, in a language of the officer's choice.
func (r *request) preview(i *conventionDesk, m *officer.Message, l codebook.Language) (template.HTML, error) {
	u, err := i.Composer().Prepare(r.Context(), m)
	if err != nil {
		return "", err
	}
	st := &hotline.Statement{Header: u.Header, Signed: 1}
	letter := newStatementCard(st.ID, &st.Header, u.Body,
		u.AddTo(newFields(codebook.Open(l)), i.Documents))
	var b strings.Builder
	err = r.console.books[l].views["form"].ExecuteTemplate(&b, "preview", letter)
	return template.HTML(b.String()), err
}
