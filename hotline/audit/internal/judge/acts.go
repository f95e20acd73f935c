package judge

import (
	"bytes"
	"cmp"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/export"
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
	Objected        // a dispute that was not retracted
	Undelivered     // assistance was approved, and no statement says that it was delivered
	Denied          // assistance was denied
	DenialRetracted // assistance was denied, and that answer was retracted
	OnlyPending     // a request for assistance has only answers that put the decision off
)

// actRow is one statement to one addressee, as one log shows it.
type actRow struct {
	Key, ID, Re    hotline.ID // Key is the id of the case, or else of the statement
	Case           string
	Kind           hotline.Kind
	From, To       hotline.Party
	Status         hotline.Status
	Time, Detected hotline.Time // Time is that of the sender's entry
	Precedence     hotline.Precedence
	Verdict        hotline.Verdict
	Disposition    hotline.Disposition
	Aside          bool // the export may hide other statements between these two parties
}

func compareActRows(a, b *actRow) int { return bytes.Compare(a.Key[:], b.Key[:]) }

var actKinds = []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert,
	hotline.KindAutomaticAlert, hotline.KindReply, hotline.KindRetract, hotline.KindSuspension, hotline.KindDispute,
	hotline.KindInquiry, hotline.KindConsult, hotline.KindAssistanceRequest, hotline.KindAssistanceResponse,
	hotline.KindAssistanceDelivered, hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal}

// collectAct records the statement in a verified entry, if it is of one of actKinds.
func (j *logAudit) collectAct(it *decodedLeaf) error {
	st := it.preverified.st
	if st == nil || j.report.acts == nil || !slices.Contains(actKinds, st.Header.Kind) {
		return nil
	}
	h := &st.Header
	row := actRow{Key: st.ID, ID: st.ID, Case: export.CaseKey(st.InCase()), Kind: h.Kind, From: h.From, Status: h.Status,
		Time: it.entry.Time, Detected: h.Detected, Verdict: h.Verdict, Disposition: h.Disposition,
		Precedence: h.Precedence}
	if in := st.InCase(); in != nil {
		row.Key = in.ID
	}
	if h.Re != nil {
		row.Re = *h.Re
	}
	to := []hotline.Party{j.Party}
	switch c := it.content.(type) {
	case *hotline.Sent:
		if to = h.To; len(to) == 0 {
			to = []hotline.Party{""}
		}
	case *hotline.Received:
		if c.Code == hotline.CodeRevoked || c.Code == hotline.CodeExpired || it.preverified.sender == nil {
			return nil
		}
		row.Time = it.preverified.sender.Time
	case *hotline.Brought:
		row.Time = h.Issued
	}
	for _, row.To = range to {
		with := j.export.Head.With
		row.Aside = with != "" && with != row.From && with != row.To
		if err := j.report.acts.Add(&row); err != nil {
			return err
		}
	}
	return nil
}

// Acts yields each act that the exports show, once, however many logs hold it.
func (r *Report) Acts() iter.Seq2[Act, error] {
	all := func(yield func(Act, error) bool) {
		for rows, err := range r.acts.EqualRuns() {
			if err != nil {
				yield(Act{}, err)
				return
			}
			for _, a := range actsOfCase(rows) {
				if !yield(a, nil) {
					return
				}
			}
		}
	}
	return selected(r.selection, all, func(a *Act) (hotline.Time, string) { return a.Time, a.Case })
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
	return func(yield func(Retraction, error) bool) {
		for rows, err := range r.acts.EqualRuns() {
			if err != nil {
				yield(Retraction{}, err)
				return
			}
			told := map[hotline.ID]bool{}
			for _, x := range sortedByTime(rows) {
				if x.Kind != hotline.KindRetract || told[x.ID] {
					continue
				}
				if told[x.ID] = true; !yield(Retraction{x.ID, x.Re, x.From, x.Case, x.Time}, nil) {
					return
				}
			}
		}
	}
}

func sortedByTime(rows []*actRow) []*actRow {
	slices.SortStableFunc(rows, func(a, b *actRow) int { return cmp.Compare(a.Time, b.Time) })
	return rows
}

// caseFacts is what the rows of one case say about each other.
type caseFacts struct {
	detections  map[hotline.Party]*actRow
	assessments map[hotline.ID]*actRow
	alerts      map[hotline.ID]bool
	retracted   map[requestRowKey]bool
	concluded   map[requestRowKey]bool // requests with a final answer, in the direction of the answer
	delivered   map[requestRowKey]bool // the same for requests with delivered assistance
}

func readCaseFacts(rows []*actRow) caseFacts {
	f := caseFacts{map[hotline.Party]*actRow{}, map[hotline.ID]*actRow{}, map[hotline.ID]bool{},
		map[requestRowKey]bool{}, map[requestRowKey]bool{}, map[requestRowKey]bool{}}
	for _, x := range slices.Backward(rows) { // a retraction is later than its statement
		switch x.Kind {
		case hotline.KindDetection:
			f.detections[x.From] = x
		case hotline.KindAssessment:
			f.assessments[x.ID] = x
		case hotline.KindAlert, hotline.KindAutomaticAlert:
			f.alerts[x.ID] = true
		case hotline.KindRetract:
			f.retracted[requestRowKey{x.Re, x.From, x.To}] = true
		case hotline.KindAssistanceDelivered:
			if !f.retracted[requestRowKey{x.ID, x.From, x.To}] {
				f.delivered[requestRowKey{x.Re, x.From, x.To}] = true
			}
		case hotline.KindReply, hotline.KindAssistanceResponse:
			if x.Disposition.Concludes() && !f.retracted[requestRowKey{x.ID, x.From, x.To}] {
				f.concluded[requestRowKey{x.Re, x.From, x.To}] = true
			}
		}
	}
	return f
}

// mostUrgent returns the most urgent precedence among an alert, its detection and its assessment.
func (f caseFacts) mostUrgent(alert *actRow) hotline.Precedence {
	p := alert.Precedence
	for _, before := range []*actRow{f.detections[alert.From], f.assessments[alert.Re]} {
		if before != nil {
			p = min(p, before.Precedence)
		}
	}
	return p
}

// actOfAnswer returns what an answer to a request tells by its disposition, or 0. The outcomes in a
// reply are in RequestStates.
func (f caseFacts) actOfAnswer(x *actRow, stands bool) ActKind {
	request := requestRowKey{x.Re, x.From, x.To}
	switch {
	case x.Disposition == hotline.Denied && stands:
		return Denied
	case x.Disposition == hotline.Denied:
		return DenialRetracted
	case !stands || f.retracted[requestRowKey{x.Re, x.To, x.From}]:
		return 0
	case x.Disposition == hotline.Approved && !f.delivered[request]:
		return Undelivered
	case f.concluded[request]:
		return 0
	case x.Kind == hotline.KindAssistanceResponse:
		return OnlyPending
	}
	return OnlyInterim
}

func actsOfCase(rows []*actRow) (list []Act) {
	f := readCaseFacts(sortedByTime(rows))
	type once struct {
		kind ActKind
		requestRowKey
	}
	told := map[once]bool{}
	for _, x := range rows {
		a := Act{Party: x.From, To: x.To, Status: x.Status.String(), Case: x.Case, Time: x.Time}
		key, stands := requestRowKey{id: x.ID, from: x.From}, !f.retracted[requestRowKey{x.ID, x.From, x.To}]
		switch {
		case f.alerts[x.ID]:
			a.Kind, a.Detected, key = Warned, x.Detected, requestRowKey{from: x.From, to: x.To}
			a.Precedence, a.MostUrgent = x.Precedence, f.mostUrgent(x)
			if d := f.detections[x.From]; d != nil {
				a.Detected, a.Adopted = min(d.Detected, cmp.Or(x.Detected, d.Detected)), d.Time
			}
		case x.Kind == hotline.KindAssessment && x.Verdict == hotline.BelowThreshold:
			a.Kind = AssessedBelow
		case x.Kind == hotline.KindDispute && stands:
			a.Kind = Objected
		case x.Kind == hotline.KindReply || x.Kind == hotline.KindAssistanceResponse:
			a.Kind, key = f.actOfAnswer(x, stands), requestRowKey{x.Re, x.From, x.To}
		case x.Kind == hotline.KindRetract && f.alerts[x.Re]:
			a.Kind = RetractedAlert
		case x.Kind == hotline.KindRetract:
			a.Kind = RetractedOther
		case x.Kind == hotline.KindSuspension && x.Disposition == hotline.Suspended:
			a.Kind = Suspended
		}
		if a.Kind != 0 && !told[once{a.Kind, key}] {
			told[once{a.Kind, key}] = true
			list = append(list, a)
		}
	}
	return list
}
