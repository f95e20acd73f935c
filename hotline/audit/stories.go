package audit

import (
	"cmp"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Story is what the headers and the disclosed bodies of one case tell of an attack.
type Story struct {
	Case      string // as PARTY/ID
	Warnings  []Act  // the first to each party, and what became of them
	Inquiries []*Inquiry
	Attacks   []Attack
}

// Inquiry is an inquiry to one party, with what the two say about its first request. That is the
// one to stop the traffic, if it has one; before suite 3 it has none.
type Inquiry struct {
	RequestState
	Time      hotline.Time // when it was logged
	Final     bool         // a last reply stands
	Confirmed hotline.Time // when the asker's newest word on the traffic was logged, or 0
	Word      Word         // the asker's last one to this party, about any request of the case
}

// Stories yields the story of each case with an attack, a warning or an inquiry, until the selected
// period ends. It yields those that are not selected too, since a trail may lead through them.
func (r *Report) Stories() iter.Seq2[Story, error] {
	return withOrigins(r, func(all caseRows, o origins) []Story {
		p := all.inPeriod(r.selection)
		if p == nil {
			return nil
		}
		rows, f, attacks := p.rows, p.file, o.attacksIn(all, r.selection)
		s := Story{Case: rows[0].Case, Attacks: attacks, Warnings: slices.DeleteFunc(actsOfCase(rows), func(a Act) bool {
			return a.Kind != Warned && a.Kind != WarnedUnreadably && a.Kind != WarningRejected && a.Kind != RetractedAlert
		})}
		received := rows.copiesWhere(func(x *caseRow) bool { return x.Received })
		for _, q := range f.Requests() {
			if q.Kind != hotline.KindInquiry || f.Current(q.Statement) != q.Statement {
				continue
			}
			state := rows.stateOf(f, q, cmp.Or(askedIn(q)...), received, o)
			x := &Inquiry{RequestState: state, Time: q.Versions()[0].Time, Final: q.Concluded(),
				Word: p.word(q.Attack())}
			if x.Withdrawn = q.Withdrawn(); q.Confirmation != nil {
				x.Confirmed = q.Confirmation.Time
			}
			s.Inquiries = append(s.Inquiries, x)
		}
		if len(s.Warnings)+len(s.Inquiries)+len(s.Attacks) == 0 {
			return nil
		}
		return []Story{s}
	})
}

// CaseFiles returns what the parties sent in some cases, which are given as PARTY/ID.
func (r *Report) CaseFiles(wanted func(string) bool) (map[string]*casefile.File, error) {
	files := map[string]*casefile.File{}
	for rows, err := range fromCases(r, func(rows caseRows) []caseRows { return []caseRows{rows} }) {
		if err != nil {
			return nil, err
		}
		if wanted(rows[0].Case) {
			files[rows[0].Case] = rows.tendered()
		}
	}
	return files, nil
}
