package write

import (
	"cmp"
	"html/template"
	"maps"
	"net/http"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
)

// commonFormData is what every form shows besides its questions.
type commonFormData struct {
	Unsent  *session.UnsentForm
	Saved   savedForm
	Traffic words.TrafficTable // the rows that the form shows beside its questions, if any
	Preview preview
	Failure *fault.Failure // why the last attempt failed; nil if the error is shown at a field
}

// savedForm is the data of the parts "form-left-open" and "form-kept".
type savedForm struct {
	Path     string
	Time     string // of the last change
	Status   hotline.Status
	Stored   bool // the form is on disk
	LeftOpen bool // its answers could be taken for those of a new, ACTUAL event
}

func (r *request) newCommonFormData(u *session.UnsentForm) commonFormData {
	saved := savedForm{Path: u.URL(), Time: web.UTCTime(u.At, r.Site.GroupTime()) + " UTC", Status: u.Status(),
		Stored:   r.Site.Unsent.FindSavedVersion(u) != nil,
		LeftOpen: r.Method == http.MethodGet && (u.Status() != hotline.Actual || r.Now()-u.At > session.AbandonedAfter)}
	return commonFormData{Unsent: u, Saved: saved,
		Preview: preview{Heading: r.TranslateFormText("preview"), Language: cmp.Or(u.Preview, r.Language())}}
}

// openForm is a link to a form that the officer has begun and not sent.
type openForm struct {
	Path, Name, Excerpt string
	At                  hotline.Time
}

// openForms returns the begun forms that are wanted, the newest first.
func (r *request) openForms(wanted func(*session.UnsentForm) bool) (list []openForm) {
	for _, u := range r.Site.Unsent.SavedNewestFirst() {
		if !wanted(u) {
			continue
		}
		x := openForm{Path: u.URL(), Excerpt: u.Excerpt(), At: u.At}
		switch u.Kind {
		case session.WarningForm:
			x.Name = r.Translate("nav-warn")
		case session.DoorForm:
			x.Name = r.Translate("nav-attack")
		default:
			k, _ := hotline.KindByName(u.Kind)
			x.Name = codebook.Sentence(r.KindName(k))
		}
		list = append(list, x)
	}
	return list
}

// conventionTabs links a form without a subject to the same form under each convention in which
// the officer can warn. It returns nil if there is no choice.
func (r *request) conventionTabs(u *session.UnsentForm) (tabs []web.Tab) {
	names := r.conventionsOpenToWarnings()
	if len(names) < 2 || u.About != "" {
		return nil
	}
	for _, name := range names {
		other := session.UnsentForm{Instrument: name, Kind: u.Kind}
		tabs = append(tabs, web.Tab{Path: other.URL(), Label: name, Current: name == u.Instrument})
	}
	return tabs
}

// pasteFold is the data of the part "pasted-fold": the pasted text within a form that shows the
// rows by itself.
type pasteFold struct {
	Field     *field
	Ends      *endsPart // who attacks whom, if that is as the form expects; or nil
	BesideHit bool      // the form needs no text
}

// Open reports whether the officer has to paste a text, or to check one.
func (p *pasteFold) Open() bool {
	if p.Field.Value == "" {
		return !p.BesideHit || p.Field.Failure != nil
	}
	return p.Field.Failure != nil || !p.Field.Pasted.IsSettled()
}

// showsRows reports whether the rows of the text are in view. p may be nil.
func (p *pasteFold) showsRows() bool {
	return p != nil && !p.BesideHit && p.Open() && p.Field.Pasted != nil
}

// collapsibleSection is a group of questions that is collapsed unless one of them needs the
// officer's attention.
type collapsibleSection struct {
	ID, Heading string
	Fields      []*field
}

// Open reports whether the group has an unanswered or wrong question, or pasted rows to check.
func (f collapsibleSection) Open() bool {
	return slices.ContainsFunc(f.Fields, func(x *field) bool {
		return x.Failure != nil || x.Pasted != nil || x.isUnanswered()
	})
}

// SelectionSummary returns the values selected in the section's fields, which are shown while the
// section is collapsed.
func (f collapsibleSection) SelectionSummary() string {
	var list []string
	for _, x := range f.Fields {
		if x.Name == schema.TLP {
			list = append(list, "TLP:"+x.Value)
		} else if x.summary != "" && x.Value != schema.ByFlag(x.Name).Neutral {
			list = append(list, x.summary)
		}
	}
	return strings.Join(list, " · ")
}

// newUnsentForm returns an empty form about the subject that the request names.
func (r *request) newUnsentForm(i *session.Session, kind string) (*session.UnsentForm, error) {
	about := form.PlainID(cmp.Or(r.PostForm.Get("about"), r.URL.Query().Get("about")))
	if about != "" {
		if err := form.CheckID(about); err != nil {
			return nil, err
		}
	}
	return &session.UnsentForm{Instrument: i.Name, Kind: kind, About: about, At: r.Now(),
		Change: session.ChangeNamed(r.URL.Query().Get("change"))}, nil
}

// conventionsOpenToWarnings returns the names of the conventions under which the officer can begin
// a warning.
func (r *request) conventionsOpenToWarnings() (names []string) {
	for _, i := range r.Sessions() {
		if i.MayWarn() {
			names = append(names, i.Name)
		}
	}
	return names
}

// formOfDesk returns the session that a URL names, and an empty form. Without a convention
// in the path, it is the first under which the officer can warn.
func (r *request) formOfDesk(kind string) (*session.Session, *session.UnsentForm, error) {
	if r.PathValue("instrument") == "" {
		names := append(r.conventionsOpenToWarnings(), r.Sessions()[0].Name)
		r.SetPathValue("instrument", cmp.Or(r.URL.Query().Get("instrument"), names[0]))
	}
	i, err := r.SessionFromURL()
	if err != nil {
		return nil, nil, err
	}
	u, err := r.newUnsentForm(i, kind)
	return i, u, err
}

// maxFormRows limits the observations that the door shows of a hit. The next form shows all that
// are sent.
const maxFormRows = 8

// saveForm stores the posted answers in u and on disk, or deletes the stored form if the officer
// cleared it. It reports whether the officer asked to review and sign.
func (r *request) saveForm(i *session.Session, u *session.UnsentForm, fields []form.Field) (review bool, err error) {
	if r.PostForm.Get("do") == "clear" {
		return false, r.Site.Unsent.Remove(u)
	}
	u.Answers = r.postedAnswers(i, fields)
	dropAnswersOfOtherChoices(u.Answers, r.PostForm.Has("awaits-further"))
	if u.Preview, _ = codebook.ParseLanguage(r.PostForm.Get("preview")); u.Preview == r.Language() ||
		!slices.Contains(codebook.Languages, u.Preview) {
		u.Preview = "" // the preview follows the language of the desk
	}
	err = r.Site.Unsent.Put(u)
	return err == nil && (r.PostForm.Get("do") == "review" || r.PostForm.Has("sign")), err
}

// rememberedHit returns the hit of a warning form as it was last shown or stored, or nil.
func (r *request) rememberedHit(i *session.Session, u *session.UnsentForm) *hotline.Hit {
	if u.About == "" {
		return nil
	}
	if h := i.ShownHits.Find(u.About); h != nil {
		return h
	}
	stored, h := r.Site.Unsent.FindSavedVersion(u), new(hotline.Hit)
	if stored == nil || hotline.Unmarshal(stored.Hit, h, session.MaxFormFile) != nil || h.Validate() != nil {
		return nil
	}
	return h
}

// withLanguage returns answers whose language is no guess. The language of the desk says nothing
// about the officer's own words; it is that of a text which the program writes from outcomes.
func (r *request) withLanguage(k hotline.Kind, answers form.Answers) form.Answers {
	a := copyAnswers(answers)
	isWrittenByProgram := a.Text(schema.Text) == "" && (k == hotline.KindReply || k == hotline.KindInformation)
	if isWrittenByProgram && a.Text(schema.Language) == "" {
		a[schema.Language] = []string{string(r.Language())}
	}
	return a
}

// answersToSign returns the answers of a form with what the desk knows about them.
func (r *request) answersToSign(k hotline.Kind, u *session.UnsentForm, answers form.Answers) form.Answers {
	a := r.withLanguage(k, answers)
	if showsRolesOfCase(k, u) {
		a[schema.RolesShown] = []string{"yes"} // see keepRolesOfCase
	}
	return a
}

// showsRolesOfCase reports whether a form adds its rows to a case that may know their attackers.
func showsRolesOfCase(k hotline.Kind, u *session.UnsentForm) bool {
	return u.Change == session.AddForm || k == hotline.KindSupplement || k == hotline.KindProgress || k == hotline.KindFinal
}

// copyAnswers returns a copy that can be added to, even if answers is nil.
func copyAnswers(answers form.Answers) form.Answers { return maps.Collect(maps.All(answers)) }

// preview is a statement as its addressee will see it, in a language of the officer's choice.
type preview struct {
	Heading  string
	Language codebook.Language
	HTML     template.HTML // empty while answers are missing
}

// Languages returns the choices of the preview's menu.
func (p preview) Languages() (list []web.Option) {
	for _, l := range codebook.Languages {
		list = append(list, web.Option{Value: string(l), Text: web.LanguageNames[l], Chosen: l == p.Language})
	}
	return list
}

// renderPreview renders a statement in the language of the preview. It does not repeat the rows
// that the form shows.
func (r *request) renderPreview(d *commonFormData, h *hotline.Header, body hotline.Body, rows []words.Row) (err error) {
	p, reader := &d.Preview, h.From
	if len(h.To) > 0 {
		reader, p.Heading = h.To[0], r.TranslateFormText("will-read", "parties", r.Formatter().PartyNames(h.To))
	}
	book := r.Site.Book(p.Language)
	x := r.NewStatementLayout(book, h, body, rows, reader)
	x.RowsAreBeside = len(x.Traffic.Rows) > 0 && slices.Equal(x.Traffic.Rows, d.Traffic.Rows) && x.Traffic.Omitted == d.Traffic.Omitted
	p.HTML, err = r.Site.RenderReading(book, x)
	return err
}

// deleteForm deletes the stored form of a sent statement.
func (r *request) deleteForm(u *session.UnsentForm) {
	if err := r.Site.Unsent.Remove(u); err != nil {
		r.Site.Warn(err)
	}
}

// isAutosave reports whether write.js has posted a form while the officer types.
func (r *request) isAutosave() bool { return r.PostForm.Get("do") == "autosave" }
