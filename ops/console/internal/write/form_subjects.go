package write

import (
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// subjects is the data of the page on which the officer picks the statement or hit that a form is
// about.
type subjects struct {
	Instrument string
	*officer.Form
	Hits []*web.HitRow // the sensor hits that a detection can adopt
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

func subjectPickerView(r *request, i *session.Session, f *officer.Form) (*web.Response, error) {
	d, p := &subjects{Instrument: i.Name, Form: f}, r.Formatter()
	v := &web.Response{Name: "subjects", Title: r.KindName(f.Kind), Data: d}
	if f.Kind == hotline.KindDetection {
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
