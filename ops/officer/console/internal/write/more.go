package write

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
)

var formListTemplate = web.NewTemplate[*formListPage]("write")

// formListPage lists the forms.
type formListPage struct {
	Open  []openForm // forms that the officer began and has not sent
	Desks []formsOf
}

// formsOf lists the forms that the officer may sign under one convention.
type formsOf struct {
	Instrument  string
	Restriction *fault.Failure // of our party, or nil
	Jobs        []jobLink
	Groups      []formGroup
}

type formGroup struct {
	Heading string
	Forms   []blankForm
}

// blankForm says what the form of a kind is for.
type blankForm struct {
	Kind          hotline.Kind
	Path, Purpose string
}

func (r *request) newBlankForm(i *session.Session, k hotline.Kind) blankForm {
	return blankForm{k, "/write/" + i.Name + "/" + k.String(), r.TranslateFormText("does-" + k.String())}
}

// job is something that an officer sets out to do outside a case.
type job struct {
	kind  hotline.Kind // the officer must be able to sign it
	label codebook.Key
	path  string // "" for the form of the kind; {desk} stands for the name of the convention
}

// jobLink leads to a job. If the job needs a role that this officer lacks, Who says so instead.
type jobLink struct {
	web.Link
	Who string
}

var jobs = []job{
	{hotline.KindDetection, "write.does-detection", ""},
	{hotline.KindAssessment, "console.job-accident", "/warn/{desk}?nature=accident"},
	{hotline.KindText, "console.job-write", "/states"},
	{hotline.KindInquiry, "console.job-ask", ""},
	{hotline.KindInformation, "write.does-information", ""},
	{hotline.KindAdvanceNotice, "write.does-advance-notice", ""},
	{hotline.KindAssistanceRequest, "write.does-assistance-request", ""},
	{hotline.KindConsult, "write.does-consult", ""},
	{hotline.KindQuestion, "write.does-question", ""},
	{hotline.KindAdmission, "write.does-admission", ""},
	{hotline.KindSuspension, "write.does-suspension", ""},
}

// jobsOf returns the jobs of this officer's roles, and then those that a colleague could do.
// If our party can warn, each officer is offered the door: it tells the others whom to call.
func (r *request) jobsOf(i *session.Session) []jobLink {
	var list, ofColleagues []jobLink
	if i.Profile().Exchanges(hotline.KindAlert, 0) {
		list = []jobLink{{Link: web.Link{ID: "job-attack", Path: "/report/" + i.Name, Label: r.Translate("nav-attack")}}}
	}
	for _, j := range jobs {
		x := jobLink{Link: web.Link{Label: r.Text(j.label)}}
		role := j.kind.Rules().Authors[0][0]
		colleague := *i.Profile()
		colleague.Self = &hotline.Officer{Roles: []hotline.Role{role}}
		switch {
		case i.MayBegin(j.kind):
			x.ID = "job-" + j.kind.String()
			x.Path = strings.Replace(cmp.Or(j.path, "/write/{desk}/"+j.kind.String()), "{desk}", i.Name, 1)
			list = append(list, x)
		case colleague.MayBegin(form.Of(j.kind)):
			x.Who = r.Translate("step-role", "role", r.Word(codebook.Roles, string(role)))
			ofColleagues = append(ofColleagues, x)
		}
	}
	if len(r.Site.Sessions) > 1 {
		for n := range list {
			list[n].ID += "-" + i.Name
		}
	}
	return append(list, ofColleagues...)
}

// formGroupOf returns the position of a kind's group: reports, questions, or the rest.
func formGroupOf(k hotline.Kind) int {
	if slices.Contains(web.ShortForms, k) {
		return 0
	}
	switch k {
	case hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert, hotline.KindRatification:
		return 0
	case hotline.KindText, hotline.KindInformation, hotline.KindAdvanceNotice, hotline.KindThirdPartyReport,
		hotline.KindInquiry, hotline.KindReply, hotline.KindEvidence:
		return 1
	}
	return 2
}

// formListView lists the forms that the officer has begun and not sent, then the jobs. All
// blank forms are one click further.
func formListView(r *request) (*web.Response, error) {
	w := &formListPage{Open: r.openForms(func(*session.UnsentForm) bool { return true })}
	for _, i := range r.Sessions() {
		of := formsOf{i.Name, i.Restriction(i.Party()), r.jobsOf(i), []formGroup{{Heading: r.TranslateFormText("group-report")},
			{Heading: r.TranslateFormText("group-ask")},
			{Heading: r.TranslateFormText("group-other")}}}
		for n := range form.Forms {
			if f := &form.Forms[n]; i.Profile().MayBegin(f) {
				g := &of.Groups[formGroupOf(f.Kind)]
				g.Forms = append(g.Forms, r.newBlankForm(i, f.Kind))
			}
		}
		w.Desks = append(w.Desks, of)
	}
	return formListTemplate.Show(r.Translate("jobs"), w), nil
}
