package write

import (
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
)

var subjectsTemplate = web.NewTemplate[*subjects]("subjects")

// subjects is the page on which the officer picks the statement or hit that a form is about.
type subjects struct {
	blankForm
	OwnSight      bool   // the form needs no subject
	Nothing       string // the heading of an empty list
	MayBeOutdated bool
	Hits          []*web.HitRow // the sensor hits that a detection can adopt
	List          []subjectChoice
	Cut           bool // older statements may be missing from List
}

// subjectChoice is a statement that the officer can pick for a form to refer to, with the first
// words of its text.
type subjectChoice struct {
	cases.Subject
	Urgency hotline.Urgency
	Words   string
	TLP     hotline.TLP // of Words
}

// maxSubjects limits two things in the list of a form's subjects: the statements without an open
// duty, and the statements whose first words are read.
const maxSubjects = 20

func subjectPickerView(r *request, i *session.Session, f *form.Form) (*web.Response, error) {
	d := &subjects{blankForm: r.newBlankForm(i, f.Kind), OwnSight: f.Kind == hotline.KindDetection,
		Nothing: strings.TrimRight(r.TranslateFormText("no-subject"), ".。")}
	v := subjectsTemplate.Show(r.KindName(f.Kind), d)
	if d.OwnSight {
		hits, _, err := i.Reader().Hits(r.Context())
		for _, h := range hits {
			d.Hits = append(d.Hits, r.NewHitRow(&h))
		}
		return v, err
	}
	list, cut, err := i.Reader().NewestReferableStatements(r.Context(), f, maxSubjects)
	d.List, d.Cut = make([]subjectChoice, len(list)), cut
	read := make([]*session.DecryptedStatement, len(list))
	var wg sync.WaitGroup
	for n, s := range list[:min(len(list), maxSubjects)] {
		wg.Go(func() { read[n] = i.CachedStatement(r.Context(), s.ID) })
	}
	wg.Wait()
	for n, s := range list {
		d.List[n] = subjectChoice{Subject: s, Urgency: hotline.Urgency{Status: s.Status, Precedence: s.Precedence}}
		if read[n] != nil {
			d.List[n].Words, d.List[n].TLP = bodyExcerpt(r.Formatter(), read[n].Body), read[n].Label()
		}
	}
	d.MayBeOutdated = r.MayBeOutdated()
	return v, err
}

// bodyExcerpt returns the beginning of a body, or the hit of a detection without words.
func bodyExcerpt(p *words.Formatter, body hotline.Body) string {
	if d, ok := body.(*hotline.Detection); ok && d.Text == "" && d.Hit != nil {
		return p.HitLine(d.Hit)
	}
	return p.FirstWords(body)
}
