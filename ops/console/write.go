package console

import (
	"cmp"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// formListPage is the data of the view that lists the forms.
type formListPage struct {
	Open  []*unsentForm // forms that the officer began and has not sent
	Desks []formsOf
}

// formsOf lists the forms that the officer may sign under one convention.
type formsOf struct {
	Instrument string
	Groups     []formGroup
}

type formGroup struct {
	Heading string
	Forms   []*officer.Form
}

// formGroupOf returns the position of a kind's group: reports, questions, or the rest.
func formGroupOf(k hotline.Kind) int {
	switch k {
	case hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert, hotline.KindRatification,
		hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal, hotline.KindRetract:
		return 0
	case hotline.KindText, hotline.KindInformation, hotline.KindAdvanceNotice, hotline.KindThirdPartyReport,
		hotline.KindInquiry, hotline.KindReply, hotline.KindEvidence:
		return 1
	}
	return 2
}

// formListView lists the forms that the officer has begun and not sent, then the blank ones.
func formListView(r *request) (*response, error) {
	w := &formListPage{Open: r.console.unsent.savedNewestFirst()}
	for _, i := range r.console.conventionSessions() {
		of := formsOf{i.Name, []formGroup{{Heading: r.translateFormText("group-report")},
			{Heading: r.translateFormText("group-ask")},
			{Heading: r.translateFormText("group-other")}}}
		for n := range officer.Forms {
			if f := &officer.Forms[n]; i.Profile().MaySign(f) {
				g := &of.Groups[formGroupOf(f.Kind)]
				g.Forms = append(g.Forms, f)
			}
		}
		w.Desks = append(w.Desks, of)
	}
	return &response{Name: "write", Title: r.translateFormText("choose"), Data: w}, nil
}

// translateFormText returns a text from the codebook's group "write".
func (r *request) translateFormText(name string, args ...string) string {
	return r.Text(codebook.Key("write."+name), args...)
}

// formFromURL returns the form that the path names, for a subject in the field about.
func (r *request) formFromURL() (*conventionSession, *officer.Form, *unsentForm, error) {
	i, err := r.sessionFromURL()
	if err != nil {
		return nil, nil, nil, err
	}
	k, _ := hotline.KindByName(r.PathValue("kind"))
	f := officer.FormOf(k)
	if f == nil {
		return nil, nil, nil, officer.Say(hotline.CodeNotFound, "", "no-form", "name", r.PathValue("kind"))
	}
	u, err := r.newUnsentForm(i, k.String())
	return i, f, u, err
}

// newUnsentForm returns an empty form about the subject that the request names.
func (r *request) newUnsentForm(i *conventionSession, kind string) (*unsentForm, error) {
	about := officer.PlainID(cmp.Or(r.PostForm.Get("about"), r.URL.Query().Get("about")))
	if about != "" {
		if err := officer.CheckID(about); err != nil {
			return nil, err
		}
	}
	return &unsentForm{Instrument: i.Name, Kind: kind, About: about, At: r.now()}, nil
}

func (r *request) now() hotline.Time { return hotline.Time(r.console.Now().UnixMilli()) }

// formView shows a form as the officer has left it. A form that needs a subject offers the
// statements for it first.
func formView(r *request) (*response, error) {
	i, f, u, err := r.formFromURL()
	if err != nil {
		return nil, err
	}
	if f.About != "" && u.About == "" && (f.Kind != hotline.KindDetection || !r.URL.Query().Has("about")) {
		return subjectPickerView(r, i, f)
	}
	return r.renderForm(i, f, cmp.Or(r.console.unsent.findSavedVersion(u), u), nil)
}

// subjects is the data of the page on which the officer picks the statement or hit that a form is
// about.
type subjects struct {
	Instrument string
	*officer.Form
	Hits []*hitRow // the sensor hits that a detection can adopt
	List []subjectChoice
	Cut  bool // older statements may be missing from List
}

// subjectChoice is a statement that the officer can pick for a form to refer to, with the first
// words of its text.
type subjectChoice struct {
	officer.Subject
	Words string
}

// maxSubjects limits two things in the list of a form's subjects: the statements without an open
// duty, and the statements whose first words are read.
const maxSubjects = 20

func subjectPickerView(r *request, i *conventionSession, f *officer.Form) (*response, error) {
	d, p := &subjects{Instrument: i.Name, Form: f}, r.formatter()
	v := &response{Name: "subjects", Title: r.kindName(f.Kind), Data: d}
	if f.Kind == hotline.KindDetection {
		hits, _, err := i.Reader().Hits(r.Context())
		for _, h := range hits {
			d.Hits = append(d.Hits, r.newHitRow(&h))
		}
		return v, err
	}
	list, cut, err := i.Reader().NewestReferableStatements(r.Context(), f, maxSubjects)
	d.List, d.Cut = make([]subjectChoice, len(list)), cut
	read := make([]*decryptedStatement, len(list))
	var wg sync.WaitGroup
	for n, s := range list[:min(len(list), maxSubjects)] {
		wg.Go(func() { read[n] = i.cachedStatement(r.Context(), s.ID) })
	}
	wg.Wait()
	for n, s := range list {
		if d.List[n].Subject = s; read[n] != nil {
			d.List[n].Words = bodyExcerpt(p, read[n].Body)
		}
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

// saveForm stores the posted answers in u and on disk, or deletes the stored form if the officer
// cleared it. It reports whether the officer asked to review and sign.
func (r *request) saveForm(u *unsentForm, fields []officer.Field) (review bool, err error) {
	if r.PostForm.Get("do") == "clear" {
		return false, r.console.unsent.remove(u)
	}
	u.Answers = readAnswers(fields, r.PostForm)
	if u.Preview, _ = codebook.ParseLanguage(r.PostForm.Get("preview")); u.Preview == r.Language() ||
		!slices.Contains(codebook.Languages, u.Preview) {
		u.Preview = "" // the preview follows the language of the desk
	}
	err = r.console.unsent.put(u)
	return err == nil && (r.PostForm.Get("do") == "review" || r.PostForm.Has("sign")), err
}

// submitForm saves the answers of a form, and goes on to the confirmation page if the officer asks
// for it.
func submitForm(r *request) (*response, error) {
	if err := r.parseForm(); err != nil {
		return nil, err
	}
	i, f, u, err := r.formFromURL()
	if err == nil && isUpload(r.Request) {
		err = r.readUpload(u)
	}
	if err != nil {
		return nil, err
	}
	if review, err := r.saveForm(u, f.Fields()); !review {
		return redirect(u.URL()), err
	}
	m, err := i.Composer().Fill(r.Context(), f, u.About, u.Answers)
	if err == nil {
		var v *response
		if v, err = r.redirectToConfirmation(i, m, r.signingSummary(i, m),
			func() { r.console.deleteForm(u) }); err == nil {
			return v, nil
		}
	}
	return r.renderForm(i, f, u, officer.Explain(err))
}

// deleteForm deletes the stored form of a sent statement.
func (c *Console) deleteForm(u *unsentForm) {
	if err := c.unsent.remove(u); err != nil && c.Warn != nil {
		c.Warn(err)
	}
}

// signingSummary names the act of signing a message in one sentence.
func (r *request) signingSummary(i *conventionSession, m *officer.Message) string {
	args := []string{"officer", i.Self.Name, "kind", r.kindName(m.Kind), "parties", r.formatter().PartyNames(m.To)}
	switch {
	case len(m.To) == 0:
		return r.translateFormText("sign-log", args...)
	case m.Cosigner != nil:
		return r.translateFormText("sign-draft", append(args, "releaser", m.Cosigner.Name)...)
	}
	return r.translateFormText("sign-send", args...)
}
