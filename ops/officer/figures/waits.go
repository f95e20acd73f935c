package figures

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// wait is the time from one event to the response that it needed.
type wait struct {
	measure    Measure
	peer       hotline.Party // "" if it concerns no single state
	precedence hotline.Precedence
	officer    string       // ours, who ended it; "" if that is not known
	began      hotline.Time // by our clock
	took       hotline.Time // so far, if it is open
	isOpen     bool
	isLate     bool
}

// waitFinder finds the waits in accepted statements of one status.
type waitFinder struct {
	*home.Profile
	now     hotline.Time
	entries map[hotline.ID]*history.Entry
	// acknowledgements holds each party's last one: a statement to two seats needs both.
	acknowledgements map[addressed]*history.Entry
	waits            []wait
}

// addressed names a statement with one of its addressees.
type addressed struct {
	id hotline.ID
	to hotline.Party
}

// findWaits takes entries in the order of the log, and the drafts that wait for a releaser.
func findWaits(p *home.Profile, now hotline.Time, entries []*history.Entry, drafts []history.Draft) []wait {
	f := &waitFinder{Profile: p, now: now, entries: map[hotline.ID]*history.Entry{},
		acknowledgements: map[addressed]*history.Entry{}}
	var newestFirst []desk.InboxItem
	for _, e := range slices.Backward(entries) {
		f.entries[e.ID] = e
		newestFirst = append(newestFirst, e.InboxItem)
		if e.Kind == hotline.KindAcknowledgement && e.Re != nil {
			of := addressed{*e.Re, e.From}
			f.acknowledgements[of] = cmp.Or(f.acknowledgements[of], e)
		}
	}

	for _, e := range entries {
		f.addAcknowledgements(e)
		if isOursToRelease(p, e) && e.Statement != nil {
			f.addRelease(&e.Statement.Header, e.Time)
		}
	}
	for _, d := range drafts {
		f.addRelease(&d.Statement.Header, 0)
	}
	for _, file := range history.FilesOf(newestFirst...) {
		f.addWarnings(file)
		f.addAnswers(file)
		f.addEnds(file)
	}
	return f.waits
}

// add records a wait from start to end, which is 0 if it is open. Both are by the same clock. term
// is 0 if there is no deadline.
func (f *waitFinder) add(w wait, start, end, term hotline.Time) {
	w.isOpen = end == 0
	hasLeft := w.peer != "" && !f.Convention().May(w.peer, hotline.ActSpeak)
	if w.isOpen && hasLeft {
		return // nothing is owed by or to that state any more
	}
	w.took = max(0, cmp.Or(end, f.now)-start)
	w.isLate = w.isLate || term > 0 && w.took >= term
	f.waits = append(f.waits, w)
}

func (f *waitFinder) termOf(d hotline.Duty, p hotline.Precedence, opened hotline.Time) hotline.Time {
	return f.Documents.ConventionAt(opened).Terms.Term(d, p)
}

// officerOf returns the author of a statement of ours that was opened, or "".
func (f *waitFinder) officerOf(e *history.Entry) string {
	if e.Statement == nil || e.From != f.Party() || e.Kind.Rules().Class != hotline.ByOfficers {
		return ""
	}
	return f.AuthorName(e.Statement)
}

// addResponse times the response of a party to a statement. response is nil if there is none yet.
// Another party is timed by its own signed times, so that a broken line does not count against it.
func (f *waitFinder) addResponse(m Measure, duty hotline.Duty, to *history.Entry, by hotline.Party,
	response *history.Entry) {
	w := wait{measure: m, peer: to.From, precedence: to.Precedence, began: to.Time}
	start, term := to.Time, f.termOf(duty, to.Precedence, to.Time)
	var end hotline.Time
	if response != nil {
		end, w.officer = response.Time, f.officerOf(response)
	}

	if by != f.Party() {
		w.peer = by
		switch received := receiptTime(to, by); {
		case received == 0:
			term = 0 // a deadline begins with the receipt
		case response == nil:
			start = received
		case response.Record != nil && response.Record.Tender != nil:
			start, end = received, response.Record.Tender.Time
		}
	}
	f.add(w, start, end, term)
}

// receiptTime returns when a party has logged our statement, by its own clock, or 0.
func receiptTime(e *history.Entry, by hotline.Party) hotline.Time {
	if e.Record == nil {
		return 0
	}
	for _, receipt := range e.Record.Receipts {
		if receipt.Party == by {
			return receipt.Time
		}
	}
	return 0
}

func (f *waitFinder) addAcknowledgements(e *history.Entry) {
	for _, p := range acknowledgersOf(f.Party(), &e.InboxItem) {
		m := TheirAcknowledgement
		if p.party == f.Party() {
			m = OurAcknowledgement
		}
		// One that has come after the end of an exercise is not among the entries.
		ack := f.acknowledgements[addressed{e.ID, p.party}]
		if !p.isDone || ack == nil && e.Status == hotline.Exercise {
			f.addResponse(m, hotline.DutyAcknowledge, e, p.party, nil)
		} else if ack != nil {
			f.addResponse(m, hotline.DutyAcknowledge, e, p.party, ack)
		}
	}
}

// acknowledger is a party that must acknowledge a statement, or has done so.
type acknowledger struct {
	party  hotline.Party
	isDone bool
}

// acknowledgersOf takes the node's word for who is done, since the node knows each party's seats.
func acknowledgersOf(self hotline.Party, it *desk.InboxItem) (list []acknowledger) {
	if it.Ack != nil {
		return []acknowledger{{self, it.Ack.Acknowledged}}
	}
	for _, a := range it.Addressees {
		if it.Kind.Rules().OpensAck && a.Stage != desk.StageRejected {
			isOpen := slices.Contains(beforeAcknowledgement, a.Stage) || a.Awaited != 0
			list = append(list, acknowledger{a.Party, !isOpen})
		}
	}
	return list
}

var beforeAcknowledgement = []desk.Stage{desk.StageTendered, desk.StageUndelivered, desk.StageHanded,
	desk.StageReceived}

// isOursToRelease reports whether a statement is ours, and of a kind that two officers can sign.
func isOursToRelease(p *home.Profile, e *history.Entry) bool {
	return e.From == p.Party() && len(e.Kind.Rules().Authors) > 1
}

// addRelease times a statement that a second officer has signed, or must sign if logged is 0. The
// log does not say when the first officer signed, so the wait includes that officer's review.
func (f *waitFinder) addRelease(h *hotline.Header, logged hotline.Time) {
	if len(h.Authors) < 2 {
		return
	}
	w := wait{measure: Release, precedence: h.Precedence, began: min(h.Issued, cmp.Or(logged, f.now))}
	if len(h.To) == 1 {
		w.peer = h.To[0]
	}
	if logged != 0 {
		w.officer = f.OfficerName(h.From, h.Authors[1])
	}
	f.add(w, w.began, logged, 0)
}

// addWarnings times a detection of ours, once for each state that was or is to be warned.
func (f *waitFinder) addWarnings(file *casefile.File) {
	detection := file.Find(file.ID.ID)
	if detection == nil || detection.Kind != hotline.KindDetection {
		return
	}
	w := wait{measure: Warning, precedence: detection.Precedence, began: detection.Time}
	// Deadlines run from our log's entry, but the victim has waited since the detection itself.
	var earlier hotline.Time
	if st := f.entries[detection.ID].Statement; st != nil && st.Header.Detected != 0 {
		earlier = max(0, w.began-st.Header.Detected)
	}

	assessBy := f.termOf(hotline.DutyAssess, w.precedence, w.began)
	assessments := file.Standing(hotline.KindAssessment)
	if assessments == nil {
		f.add(w, w.began-earlier, 0, assessBy+earlier)
		return
	}
	wasAssessedLate := assessments[0].Time-w.began >= assessBy

	alerts := map[hotline.Party]*casefile.Statement{}
	for _, p := range f.toBeWarned(assessments[len(assessments)-1]) {
		alerts[p] = nil
	}
	for _, x := range file.Statements {
		for _, p := range x.To {
			if casefile.IsAlert(x.Kind) && x.From == f.Party() {
				alerts[p] = cmp.Or(alerts[p], x)
			}
		}
	}

	for p, alert := range alerts {
		names := func(x *casefile.Statement) bool { return slices.Contains(f.toBeWarned(x), p) }
		assessed := assessments[max(0, slices.IndexFunc(assessments, names))]
		term := assessed.Time - w.began + f.termOf(hotline.DutyAlert, assessed.Precedence, assessed.Time)
		term = min(term, hotline.Time(f.Documents.ConventionAt(assessed.Time).Terms.AlertCap))

		w := wait{measure: Warning, peer: p, precedence: assessed.Precedence, began: w.began, isLate: wasAssessedLate}
		var end hotline.Time
		if alert != nil {
			end, w.officer = alert.Time, f.officerOf(f.entries[alert.ID])
		}
		f.add(w, w.began-earlier, end, term+earlier)
	}
}

func (f *waitFinder) toBeWarned(assessment *casefile.Statement) []hotline.Party {
	if st := f.entries[assessment.ID].Statement; st != nil && assessment.Verdict == hotline.Notifiable {
		return st.Header.Notify
	}
	return nil
}

// addAnswers times each request to its first answer that stands. A corrected request counts once.
func (f *waitFinder) addAnswers(file *casefile.File) {
	for _, q := range file.Requests() {
		m := OurAnswer
		if q.From == f.Party() {
			m = TheirAnswer
		}
		versions := q.Versions()
		request := f.entries[q.ID]
		if versions[0] != q || isRejectedBy(request, q.Asked) || m == OurAnswer && q.Asked != f.Party() {
			continue
		}

		var first *history.Entry
		for _, v := range versions {
			for _, x := range v.Answers {
				if file.Stands(x) && (first == nil || x.Time < first.Time) {
					first = f.entries[x.ID]
				}
			}
		}
		withdrawal := file.Retraction(q.From, versions[len(versions)-1].ID)
		if first != nil || withdrawal == nil {
			f.addResponse(m, q.Duty(), request, q.Asked, first)
		} else {
			f.addIfWithdrawnLate(m, q, withdrawal)
		}
	}
}

// addIfWithdrawnLate keeps a missed deadline on the record when the asker has given up waiting.
func (f *waitFinder) addIfWithdrawnLate(m Measure, q *casefile.Request, withdrawal *casefile.Statement) {
	w := wait{measure: m, peer: q.Attack().Peer(f.Party()), precedence: q.Precedence, began: q.Time}
	start := q.Time
	if m == TheirAnswer {
		start = receiptTime(f.entries[q.ID], q.Asked)
	}
	term := f.termOf(q.Duty(), q.Precedence, q.Time)
	if start != 0 && term > 0 && withdrawal.Time-start >= term {
		f.add(w, start, withdrawal.Time, term)
	}
}

func isRejectedBy(e *history.Entry, p hotline.Party) bool {
	return slices.ContainsFunc(e.Addressees, func(a desk.AddresseeView) bool {
		return a.Party == p && a.Stage == desk.StageRejected
	})
}

// addEnds times each attack from the first request to stop it to the last confirmed end.
func (f *waitFinder) addEnds(file *casefile.File) {
	for _, a := range file.Attacks() {
		m := OurEnd
		if a.Victim == f.Party() {
			m = TheirEnd
		}
		// A request that we only pass on is timed in the case in which we were asked.
		if a.Stop == nil || m == TheirEnd && a.PassedOn || m == OurEnd && a.Other != f.Party() {
			continue
		}

		var end hotline.Time
		if confirmation := a.ConfirmedEnd(); confirmation != nil {
			end = confirmation.Time
		}
		w := wait{measure: m, peer: a.Peer(f.Party()), precedence: a.Stop.Precedence, began: a.Since}
		f.add(w, a.Since, end, 0)
	}
}
