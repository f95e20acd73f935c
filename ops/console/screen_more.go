package console

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
)

// formListPage is the data of the view that lists the forms.
type formListPage struct {
	Open  []*unsentForm // forms that the officer began and has not sent
	Desks []formsOf
}

// formsOf lists the forms that the officer may sign under one convention.
type formsOf struct {
	Instrument string
	Jobs       []link
	Groups     []formGroup
}

type formGroup struct {
	Heading string
	Forms   []*officer.Form
}

// job is something that an officer sets out to do outside a case.
type job struct {
	kind  hotline.Kind // the officer must be able to sign it
	label codebook.Key
	path  string // "" for the form of the kind
}

var jobs = []job{
	{hotline.KindDetection, "write.does-detection", ""},
	{hotline.KindText, "console.job-write", "/states"},
	{hotline.KindInquiry, "console.job-ask", ""},
	{hotline.KindInformation, "write.does-information", ""},
	{hotline.KindAdvanceNotice, "write.does-advance-notice", ""},
	{hotline.KindAssistanceRequest, "write.does-assistance-request", ""},
	{hotline.KindConsult, "write.does-consult", ""},
	{hotline.KindQuestion, "write.does-question", ""},
	{hotline.KindSuspension, "write.does-suspension", ""},
}

// jobsOf returns the jobs of this officer's roles. Everybody is offered the door, because that page
// tells the others whom to call.
func (r *request) jobsOf(i *conventionSession) []link {
	list := []link{{"job-attack", "/report/" + i.Name, r.translate("nav-attack")}}
	for _, j := range jobs {
		if i.maySign(j.kind) {
			list = append(list, link{"job-" + j.kind.String(), cmp.Or(j.path, "/write/"+i.Name+"/"+j.kind.String()),
				r.Text(j.label)})
		}
	}
	return list
}

// formGroupOf returns the position of a kind's group: reports, questions, or the rest.
func formGroupOf(k hotline.Kind) int {
	if slices.Contains(shortForms, k) {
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
func formListView(r *request) (*response, error) {
	w := &formListPage{Open: r.console.unsent.savedNewestFirst()}
	for _, i := range r.console.conventionSessions() {
		of := formsOf{i.Name, r.jobsOf(i), []formGroup{{Heading: r.translateFormText("group-report")},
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
	return &response{Name: "write", Title: r.translate("jobs"), Data: w}, nil
}
