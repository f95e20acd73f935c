package console

import (
	"example.org/hotline/hotline"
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
