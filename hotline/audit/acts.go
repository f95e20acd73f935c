package audit

import (
	"cmp"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Act is something that a party signed, and that tells of its conduct although no deadline judges
// it (SPEC §10.8). It comes from headers, in whichever log shows them.
type Act struct {
	Kind      ActKind
	Party, To hotline.Party // To is empty if the act has no addressee
	Status    string
	Case      string
	Time      hotline.Time
	// Of a warning: the first sight that the party signed, and when it adopted the detection. Each
	// is 0 if the exports do not show it.
	Detected, Adopted hotline.Time
	// Of a warning: its precedence, and the most urgent one of itself, its detection and its
	// assessment, as far as the exports show them.
	Precedence, MostUrgent hotline.Precedence
	// Of WarnedAgain: the time since the warning that could not be read.
	Gap hotline.Time
	// Of Warned and WarnedAgain: whether the alerts have receipts.
	Receipts Receipts
}

// ActKind says what an Act is.
type ActKind uint8

const (
	Warned         ActKind = iota + 1 // the first warning of a case to one party
	AssessedBelow                     // an assessment below the threshold
	OnlyInterim                       // an inquiry has interim replies, and no final one
	RetractedAlert                    // a retraction of a warning
	RetractedOther
	Suspended
	Objected         // a dispute that was not retracted
	Undelivered      // assistance was approved, and no statement says that it was delivered
	Denied           // assistance was denied
	DenialRetracted  // assistance was denied, and that answer was retracted
	OnlyPending      // a request for assistance has only answers that put the decision off
	WarnedUnreadably // the addressee says that it could not read a warning, and none replaces that
	WarnedAgain      // one does
	WarningRejected  // the addressee rejected every warning of the case
	Corrected        // a retraction of an alert while another stood
)

// Acts yields each act that the exports show, once, however many logs hold it.
func (r *Report) Acts() iter.Seq2[Act, error] {
	return selected(r.selection, fromCases(r, actsOfCase), func(a *Act) (hotline.Time, string) { return a.Time, a.Case })
}

// Retraction is a statement by which Party takes back its statement Of.
type Retraction struct {
	ID, Of hotline.ID
	Party  hotline.Party
	Case   string
	Time   hotline.Time
}

// Retractions yields each retraction that the exports show, once, whatever is selected.
func (r *Report) Retractions() iter.Seq2[Retraction, error] {
	return fromCases(r, func(rows caseRows) (list []Retraction) {
		for _, x := range rows.tendered().Retractions() {
			list = append(list, Retraction{x.ID, x.Re, x.From, rows[0].Case, x.Time})
		}
		return list
	})
}

func (rows caseRows) newAct(kind ActKind, x *casefile.Statement, to hotline.Party) Act {
	return Act{Kind: kind, Party: x.From, To: to, Status: x.Status.String(), Case: rows[0].Case, Time: x.Time}
}

func actsOfCase(rows caseRows) (list []Act) {
	rejected := rows.copiesWhere(func(x *caseRow) bool { return x.Undelivered })
	f := rows.file(func(x *caseRow) bool {
		return x.Tendered && !(casefile.IsAlert(x.Kind) && rejected[addressed{x.ID, x.To}])
	})
	accepted, arrived := f.Warnings(), rows.arrivedAlerts()
	receipts := receiptsOf(f, arrived)
	for _, sent := range rows.tendered().Warnings() {
		i := slices.IndexFunc(accepted, func(w casefile.Warning) bool { return w.First.From == sent.First.From && w.To == sent.To })
		if i < 0 {
			list = append(list, rows.newAct(WarningRejected, sent.First, sent.To))
			continue
		}
		w := accepted[i]
		if w.Unreadable() {
			list = append(list, rows.newAct(WarnedUnreadably, w.Unread, w.To))
		} else if w.Unread != nil {
			again := rows.newAct(WarnedAgain, w.Again, w.To)
			again.Gap = w.Again.Time - w.Unread.Time
			if !arrived[addressed{w.Again.ID, w.To}] {
				again.Receipts = NoReceipt
			}
			list = append(list, again)
		}
		if w.Read {
			warned := rows.actOfWarning(f, w)
			warned.Receipts = receipts[direction{w.First.From, w.To}]
			list = append(list, warned)
		}
	}
	for _, x := range f.Statements {
		if kind := actOfStatement(f, x); kind != 0 {
			list = append(list, rows.newAct(kind, x, x.To[0]))
		}
	}
	for _, q := range f.Requests() {
		if kind := actOfAnswer(q); kind != 0 {
			// A party that stalls has done so since its first answer.
			i := slices.IndexFunc(q.Answers, func(x *casefile.Statement) bool {
				return x.Disposition == q.Answer.Disposition && !f.Retracted(x)
			})
			list = append(list, rows.newAct(kind, q.Answers[i], q.From))
		}
		if i := slices.IndexFunc(q.Answers, func(x *casefile.Statement) bool {
			return x.Disposition == hotline.Denied && f.Retracted(x)
		}); i >= 0 {
			list = append(list, rows.newAct(DenialRetracted, q.Answers[i], q.From))
		}
	}
	return list
}

// actOfWarning compares the first alert to a party with its detection and its assessment.
func (rows caseRows) actOfWarning(f *casefile.File, w casefile.Warning) Act {
	x, a := w.First, rows.newAct(Warned, w.First, w.To)
	a.Detected, a.Precedence, a.MostUrgent = x.Detected, x.Precedence, x.Precedence
	if d := f.Opening(); d.Kind == hotline.KindDetection && d.From == x.From {
		a.Detected, a.Adopted = min(d.Detected, cmp.Or(x.Detected, d.Detected)), d.Time
		a.MostUrgent = min(a.MostUrgent, d.Precedence)
	}
	if assessment := f.Find(x.Re); assessment != nil && assessment.Kind == hotline.KindAssessment {
		a.MostUrgent = min(a.MostUrgent, assessment.Precedence)
	}
	return a
}

// actOfStatement returns what a statement tells by itself, or 0.
func actOfStatement(f *casefile.File, x *casefile.Statement) ActKind {
	switch retracts, subject := f.Retraction(x.From, x.Re) == x, f.Find(x.Re); {
	case retracts && subject != nil && casefile.IsAlert(subject.Kind):
		if !f.EndsWarning(x) {
			return Corrected
		}
		return RetractedAlert
	case retracts && f.Current(f.Find(x.Re)) == f.Find(x.Re): // or else it is a part of a correction
		return RetractedOther
	case x.Kind == hotline.KindAssessment && x.Verdict == hotline.BelowThreshold:
		return AssessedBelow
	case x.Kind == hotline.KindDispute && !f.Retracted(x):
		return Objected
	case x.Kind == hotline.KindSuspension && x.Disposition == hotline.Suspended:
		return Suspended
	}
	return 0
}

// actOfAnswer returns what the answer that counts tells by its disposition, or 0. The outcomes in a
// reply are in RequestStates.
func actOfAnswer(q *casefile.Request) ActKind {
	switch {
	case q.Answer == nil:
		return 0
	case q.Answer.Disposition == hotline.Denied:
		return Denied
	case q.Withdrawn():
		return 0
	case q.Answer.Disposition == hotline.Approved && !q.Delivered:
		return Undelivered
	case q.Concluded():
		return 0
	case q.Kind == hotline.KindAssistanceRequest:
		return OnlyPending
	}
	return OnlyInterim
}
