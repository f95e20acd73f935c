package write

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// "Add" is the form of a follow-up that begins as "Report an attack" does, with the box for what
// was seen. An officer comes to it from a case, or from the door with a pasted text.

// addButton names the door's button whose value is the statement of an open attack to add to.
const addButton = "add"

// addition names the case to which a form adds.
type addition struct {
	Case     *web.Quotation
	Subjects []web.Tab // one for each statement that the addition could follow, if there are several
}

// subjectsOfAddition returns the statements of a case that an addition of ours can follow.
func subjectsOfAddition(f *casefile.File, self hotline.Party) []*casefile.Statement {
	subjects := f.Beginnings(self)
	for _, alert := range f.Standing(hotline.KindAlert, hotline.KindAutomaticAlert) {
		if alert.From == self {
			subjects = append(subjects, alert)
		}
	}
	return subjects
}

func (r *request) newAddition(i *session.Session, g *guide.Guide, u *session.UnsentForm) (*addition, error) {
	in := g.Subject.InCase()
	f, err := i.Reader().FileOfCase(r.Context(), *in)
	if err != nil {
		return nil, err
	}
	subject := &session.DecryptedStatement{Statement: g.Subject, Body: g.Body}
	x := &addition{Case: &web.Quotation{Words: r.CaseTitle(i, subject), Path: i.CaseURL(*in), TLP: subject.Label()}}
	subjects := subjectsOfAddition(f, i.Party())
	if len(subjects) < 2 {
		return x, nil
	}
	for _, s := range subjects {
		others := s.To
		if s.From != i.Party() {
			others = []hotline.Party{s.From}
		}
		x.Subjects = append(x.Subjects, web.Tab{Path: i.FormURL(hotline.KindSupplement, s.ID) + "&change=add",
			Label: r.Formatter().PartyNames(others) + ", " + r.Isolate(web.UTCTime(s.Time, r.Now())), Current: s.ID.String() == u.About})
	}
	return x, nil
}

// addToAttack carries the door's answers over to the form Add. They replace what was saved there.
func (r *request) addToAttack(i *session.Session, from *session.UnsentForm) (*web.Response, error) {
	st, _, err := i.Reader().FindCase(r.Context(), r.PostForm.Get(addButton))
	if err != nil {
		return nil, err
	}
	a, err := i.Composer().ReadAttack(r.Context(), 0, from.About, from.Answers)
	if err != nil {
		return nil, err
	}
	to := &session.UnsentForm{Instrument: i.Name, Kind: hotline.KindSupplement.String(), About: st.ID.String(), Change: session.AddForm,
		At: r.Now(), Answers: copyAnswers(from.Answers)}
	maps.DeleteFunc(to.Answers, func(_ string, values []string) bool { return len(values) == 0 })
	if a.Hit != nil { // A follow-up has no hit, and the rows have their ends turned already.
		to.Answers = form.Answers{schema.Observation: {strings.Join(a.AsText(from.Answers), "\n")}}
	}
	if err := cmp.Or(r.keepListedIndicators(i, to), r.keepRolesOfCase(i, to)); err != nil {
		return nil, err
	}
	keepStricterLabel(to, r.Site.Unsent.FindSavedVersion(to))
	if err := r.Site.Unsent.Put(to); err != nil {
		return nil, err
	}
	r.deleteForm(from)
	return web.Redirect(to.URL()), nil
}

// kindOfRows returns the kind of statement for which the pasted text of a form of kind k is read.
// A victim adds traffic into our networks, as in a request. Only a victim is asked whether that
// goes on.
func (r *request) kindOfRows(i *session.Session, k hotline.Kind, u *session.UnsentForm) hotline.Kind {
	if k != hotline.KindSupplement || u.Answers.Text(schema.Observation) == "" {
		return k
	}
	g, err := i.GuideTo(r.Context(), form.Of(k), u.About, form.Answers{}) // The form reports an error itself.
	if err == nil && slices.ContainsFunc(g.Questions, func(q guide.Question) bool { return q.Name == schema.Traffic }) {
		return hotline.KindInquiry
	}
	return k
}

// keepListedIndicators puts the indicators that a follow-up would repeat before the new ones, which
// would otherwise replace them.
func (r *request) keepListedIndicators(i *session.Session, u *session.UnsentForm) error {
	added := u.Answers[schema.Indicator]
	if added == nil {
		return nil
	}
	g, err := i.GuideTo(r.Context(), form.Of(hotline.KindSupplement), u.About, form.Answers{})
	if err != nil {
		return err
	}
	for _, q := range g.Questions {
		if q.Name == schema.Indicator {
			added = slices.DeleteFunc(added, func(x string) bool { return slices.Contains(q.Usual, x) })
			u.Answers[q.Name] = slices.Concat(q.Usual, added)
		}
	}
	return nil
}

// keepRolesOfCase shows the attackers that the case already knows among the answers, where the
// officer can take them back.
func (r *request) keepRolesOfCase(i *session.Session, u *session.UnsentForm) error {
	k := r.kindOfRows(i, hotline.KindSupplement, u)
	read, err := i.Composer().ReadObservations(k, form.Answers{schema.Observation: u.Answers[schema.Observation]})
	if err != nil {
		return nil // The form says why it cannot read the text.
	}
	// An earlier text may have had other servers and victims.
	rows := read.Traffic().Rows
	for _, name := range []string{schema.Attacker, schema.Victim} {
		u.Answers[name] = slices.DeleteFunc(u.Answers[name], func(addr string) bool {
			return !slices.ContainsFunc(rows, func(row hotline.TrafficRow) bool { return row.Source == addr || row.Target == addr })
		})
	}
	u.Answers, err = i.Composer().RolesOfCase(r.Context(), k, u.About, u.Answers)
	return err
}

// saveAddition is saveForm for a form that shows the roles of its case. Only a new text gets them,
// so that the officer can decide otherwise.
func (r *request) saveAddition(i *session.Session, u *session.UnsentForm, fields []form.Field) (review bool, err error) {
	before := cmp.Or(r.Site.Unsent.FindSavedVersion(u), new(session.UnsentForm)).Answers[schema.Observation]
	review, err = r.saveForm(i, u, fields)
	if err != nil || u.Answers == nil || r.PostForm.Has("rows-correction") || slices.Equal(before, u.Answers[schema.Observation]) {
		return review, err
	}
	if err := r.keepRolesOfCase(i, u); err != nil {
		return false, err
	}
	return review, r.Site.Unsent.Put(u)
}

// cancelAddition discards the form Add, and goes back to its case.
func (r *request) cancelAddition(i *session.Session, u *session.UnsentForm) (*web.Response, error) {
	if err := r.Site.Unsent.Remove(u); err != nil {
		return nil, err
	}
	_, in, err := i.Reader().FindCase(r.Context(), u.About)
	if err != nil {
		return nil, err
	}
	return web.Redirect(i.CaseURL(*in)), nil
}
