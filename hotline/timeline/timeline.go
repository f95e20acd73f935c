// Package timeline draws the one picture of a case: a lane for each party, an arrow for each act,
// and a band for what a victim says of the traffic. [Of] makes plain data from a case file, a
// caller adds what only it knows, and [Timeline.Draw] returns HTML for a page that includes
// [Style]. The package is pure.
//
// Each act is a column with a drawing of its own and the same facts as text below it. So the
// picture wraps on a telephone and on paper, runs from right to left in Arabic, and needs no script
// and no key to numbers. Columns are equally wide, because one case has intervals of milliseconds
// and of weeks; a long silence is marked and labelled. Only a missed deadline has a colour: all
// else is a party's word.
package timeline

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Timeline is the acts of one case, in any order.
type Timeline struct {
	Acts []Act
	// Most limits the columns, for a page with little room. 0 stands for the usual limit.
	Most int
	// KindName names the kinds as the page around the picture does. If nil, the codebook does.
	KindName func(hotline.Kind) string
	// ClockDiffered reports whether a wrong clock may have changed the pause between an act of p at
	// time a, and one of q at time b. It may be nil.
	ClockDiffered func(a, b hotline.Time, p, q hotline.Party) bool
}

// Act is a statement, or else a missed deadline.
type Act struct {
	ID   hotline.ID
	Time hotline.Time
	By   hotline.Party
	Kind hotline.Kind
	To   []Way

	Verdict     hotline.Verdict
	Disposition hotline.Disposition
	Requests    []hotline.Request
	Results     []hotline.Result     // each once, that of a request to stop first
	Says        hotline.Confirmation // what By says of the traffic, or 0
	Correction  bool                 // the act stands for all statements of a correction
	Retracted   bool

	Missed hotline.Duty // the duty whose deadline passed at Time; only for what the logs prove

	// fellWithRequest is set if Retracted is, but By has retracted only the request that the act is
	// about.
	fellWithRequest bool
	// outdatedBy holds, by addressee, the request after which Says no longer counts.
	outdatedBy map[hotline.Party]hotline.ID
}

// Way is what became of a statement at one addressee.
type Way struct {
	To    hotline.Party
	State State
}

// State says whether an addressee has acknowledged a statement.
type State uint8

// The states of a way.
const (
	Sent    State = iota // no acknowledgement is owed
	Waiting              // none is known
	Acknowledged
	Rejected
	NoReceipt // nothing shows that it arrived
)

// Of returns the acts between states in a case, or in the cases of one trail. The phrases about the
// traffic are sealed, so the timeline of an auditor has only the confirmations.
func Of(files ...*casefile.File) *Timeline {
	type receipt struct {
		of hotline.ID
		by hotline.Party
	}
	t := new(Timeline)
	for _, f := range files {
		acknowledged := map[receipt]bool{}
		for _, x := range f.Standing(hotline.KindAcknowledgement) {
			acknowledged[receipt{x.Re, x.From}] = true
		}
		for _, x := range f.Acts() {
			a := newAct(x.Statement)
			if !isDrawn(x.Kind) || a.To == nil {
				continue
			}
			a.Correction = x.Correction != nil
			a.Retracted = !x.Stands
			a.fellWithRequest = a.Retracted && x.Confirms != 0 && !f.Retracted(x.Statement)
			a.Says = f.Says(x.Statement)
			a.outdatedBy = outdatedBy(f, x.Statement)
			for i := range a.To {
				if acknowledged[receipt{x.ID, a.To[i].To}] {
					a.To[i].State = Acknowledged
				}
			}
			t.Acts = append(t.Acts, a)
		}
	}
	return t
}

func outdatedBy(f *casefile.File, x *casefile.Statement) map[hotline.Party]hotline.ID {
	requests := map[hotline.Party]hotline.ID{}
	for _, to := range x.To {
		if q := f.OutdatedBy(x, to); q != nil {
			requests[to] = q.ID
		}
	}
	return requests
}

// AddRecords adds what a party has only put into its own log, such as a detection. An auditor
// needs that, because deadlines run from it.
func (t *Timeline) AddRecords(f *casefile.File) {
	for _, x := range f.Statements {
		if a := newAct(x); isDrawn(x.Kind) && a.To == nil {
			a.Retracted = !f.Stands(x)
			t.Acts = append(t.Acts, a)
		}
	}
}

// isDrawn leaves out acknowledgements, which are marks, and the bookkeeping of groups.
func isDrawn(k hotline.Kind) bool {
	return casefile.IsAlert(k) || k == hotline.KindUnreadable ||
		k.Rules() != nil && k.Rules().Class == hotline.ByOfficers && k != hotline.KindAcknowledgement
}

func newAct(x *casefile.Statement) Act {
	a := Act{ID: x.ID, Time: x.Time, By: x.From, Kind: x.Kind, Verdict: x.Verdict, Disposition: x.Disposition,
		Requests: x.Requests}
	for _, o := range x.Outcomes {
		if !slices.Contains(a.Results, o.Result) {
			a.Results = append(a.Results, o.Result)
		}
	}
	state := Sent
	if x.Kind.Rules().OpensAck {
		state = Waiting
	}
	for _, to := range x.To {
		if to != "" {
			a.To = append(a.To, Way{to, state})
		}
	}
	return a
}

// Mark sets what became of a statement at one addressee, for a caller whose case file lacks that.
func (t *Timeline) Mark(id hotline.ID, to hotline.Party, s State) {
	for _, a := range t.Acts {
		for i := range a.To {
			if a.ID == id && a.To[i].To == to {
				a.To[i].State = s
			}
		}
	}
}
