package audit

import (
	"bytes"
	"cmp"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/casefile"
)

// This file gathers the headers of each case from all logs. Package casefile says what they mean.

// caseRow is one statement to one addressee, as one entry shows it.
type caseRow struct {
	Key, ID, Re            hotline.ID // Key is the id of the case, or else of the statement
	Case                   string
	Kind                   hotline.Kind
	From, To               hotline.Party
	Status                 hotline.Status
	Time, Issued, Detected hotline.Time // Time is that of the sender's entry, if Tendered
	Precedence             hotline.Precedence
	Verdict                hotline.Verdict
	Disposition            hotline.Disposition
	Confirms               hotline.Confirmation
	// Asked and Results are indexed by request, because a temporary file holds no lists.
	Asked, Results [hotline.RequestInformOwner + 1]byte

	Tendered bool // the entry shows that the sender stands behind the statement, and since when
	Received bool // the addressee logged the statement, or signed a receipt
	Rejected bool
	Aside    bool // the export may hide other statements between these two parties
	// Undelivered marks a row that holds no statement, and only says that this copy was rejected.
	Undelivered bool
	RejectedAs  hotline.Code // the reason, in such a row
	// Arrived marks a row that holds no statement, and only says that this copy has a receipt or an
	// acknowledgement.
	Arrived bool

	// What a disclosed body adds; see readBodies.
	Read   bool
	Phrase hotline.Confirmation
	Ground uint8
}

func compareCaseRows(a, b *caseRow) int {
	if order := bytes.Compare(a.Key[:], b.Key[:]); order != 0 {
		return order
	}
	return cmp.Compare(a.Case, b.Case) // a party can give a case of its own the id of another
}

var caseKinds = casefile.KindsFor(hotline.KindDetection, hotline.KindAssessment, hotline.KindAlert,
	hotline.KindAutomaticAlert, hotline.KindUnreadable, hotline.KindReply, hotline.KindSuspension, hotline.KindDispute,
	hotline.KindInquiry, hotline.KindConsult, hotline.KindAssistanceRequest, hotline.KindAssistanceResponse,
	hotline.KindAssistanceDelivered, hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal)

// collectCaseRows records the statement in a verified entry, if it is of one of caseKinds or officers
// wrote it in a case, and the receipt of a request.
func (j *logAudit) collectCaseRows(it *decodedLeaf) error {
	st := it.preverified.st
	_, isReceipt := it.content.(*hotline.Receipted)
	if isReceipt {
		st = it.preverified.own
	}
	if st == nil || j.report.cases == nil || isReceipt && len(st.Header.Requests) == 0 ||
		!slices.Contains(caseKinds, st.Header.Kind) && !isWrittenInCase(st) {
		return nil
	}
	row, to := newCaseRow(st, it.entry.Time), []hotline.Party{j.Party}
	switch c := it.content.(type) {
	case *hotline.Sent:
		if row.Tendered, to = true, st.Header.To; len(to) == 0 {
			to = []hotline.Party{""}
		}
	case *hotline.Receipted:
		row.Received, to[0] = true, it.preverified.proof.Party
	case *hotline.Brought:
		row.Tendered, row.Received, row.Time = true, true, row.Issued
	case *hotline.Received:
		// A party that has lost the inquiry with its log rejects the confirmation, which still is
		// the asker's word.
		lost := row.Confirms != 0 && (c.Code == hotline.CodeReference || c.Code == hotline.CodeNotOwed)
		row.Received, row.Rejected = true, c.Code != "" && !lost
		if sent := it.preverified.sender; sent != nil && c.Code != hotline.CodeRevoked && c.Code != hotline.CodeExpired {
			row.Tendered, row.Time = true, sent.Time
		}
	}
	j.report.hasTrails = j.report.hasTrails || row.passesOn()
	for _, row.To = range to {
		with := j.export.Head.With
		row.Aside = with != "" && with != row.From && with != row.To
		if err := j.report.cases.Add(&row); err != nil {
			return err
		}
	}
	return nil
}

func isWrittenInCase(st *hotline.Statement) bool {
	k := st.Header.Kind
	return st.InCase() != nil && k.Rules().Class == hotline.ByOfficers && k != hotline.KindAcknowledgement
}

// collectRejections marks what was rejected by the log of either side. A reject need not name the
// case, so this comes from the record of deliveries.
func (r *Report) collectRejections() error {
	for s, err := range r.Statements() {
		if err == nil && s.Rejected != "" && s.Rejected != hotline.CodeDuplicate && s.Case != "" {
			in, _ := export.ParseCase(s.Case) // the audit wrote both
			id, _ := export.ParseID(s.ID)
			err = r.cases.Add(&caseRow{Key: in.ID, Case: s.Case, ID: id, To: s.To, Aside: true, Undelivered: true,
				RejectedAs: s.Rejected})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func newCaseRow(st *hotline.Statement, logged hotline.Time) caseRow {
	h := &st.Header
	row := caseRow{Key: st.ID, ID: st.ID, Case: export.CaseKey(st.InCase()), Kind: h.Kind, From: h.From,
		Status: h.Status, Time: logged, Issued: h.Issued, Detected: h.Detected, Precedence: h.Precedence,
		Verdict: h.Verdict, Disposition: h.Disposition, Confirms: h.Confirms}
	if in := st.InCase(); in != nil {
		row.Key = in.ID
	}
	if h.Re != nil {
		row.Re = *h.Re
	}
	for _, r := range h.Requests {
		row.Asked[r] = 1
	}
	for _, o := range h.Outcomes {
		row.Results[o.Request] = byte(o.Result)
	}
	return row
}

func (x *caseRow) statement() casefile.Statement {
	st := casefile.Statement{ID: x.ID, Re: x.Re, Kind: x.Kind, From: x.From, To: []hotline.Party{x.To},
		Status: x.Status, Time: x.Time, Issued: x.Issued, Detected: x.Detected, Precedence: x.Precedence,
		Verdict: x.Verdict, Disposition: x.Disposition, Confirms: x.Confirms, Read: x.Read}
	// Whoever discloses chooses, and could keep a later word back. So a phrase never ends an
	// attack.
	if x.Phrase == hotline.TrafficContinues {
		st.Phrase = x.Phrase
	}
	if x.Ground != 0 {
		st.Body = &hotline.Reply{Ground: x.Ground}
	}
	for r := range hotline.Request(len(x.Asked)) {
		if x.Asked[r] != 0 {
			st.Requests = append(st.Requests, r)
		}
		if x.Results[r] != 0 {
			st.Outcomes = append(st.Outcomes, hotline.Outcome{Request: r, Result: hotline.Result(x.Results[r])})
		}
	}
	return st
}

// caseRows holds the rows of one case, oldest first.
type caseRows []*caseRow

// fromCases yields what read finds in each case.
func fromCases[T any](r *Report, read func(caseRows) []T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for rows, err := range spill.Runs(r.cases) {
			if err != nil {
				yield(*new(T), err)
				return
			}
			slices.SortStableFunc(rows, func(a, b *caseRow) int { return cmp.Compare(a.Time, b.Time) })
			caseRows(rows).readBodies(r.said[rows[0].Case])
			for _, x := range read(rows) {
				if !yield(x, nil) {
					return
				}
			}
		}
	}
}

func (rows caseRows) file(counts func(*caseRow) bool) *casefile.File {
	var list []casefile.Statement
	for _, x := range rows {
		if counts(x) {
			list = append(list, x.statement())
		}
	}
	return casefile.New(hotline.CaseID{ID: rows[0].Key}, list)
}

// tendered returns the file of what the parties sent, whatever its addressees made of it.
func (rows caseRows) tendered() *casefile.File {
	return rows.file(func(x *caseRow) bool { return x.Tendered })
}

// accepted returns the file of what no addressee rejected. It leaves out the pairs of parties whose
// answers an export may hide, because their requests would seem unanswered.
func (rows caseRows) accepted() *casefile.File {
	rejected := rows.copiesWhere(func(x *caseRow) bool { return x.Rejected })
	return rows.file(func(x *caseRow) bool { return !x.Aside && !rejected[addressed{x.ID, x.To}] })
}

// addressed identifies the copy of a statement for one addressee.
type addressed struct {
	id hotline.ID
	to hotline.Party
}

// copiesWhere returns the copies of which any log says something.
func (rows caseRows) copiesWhere(says func(*caseRow) bool) map[addressed]bool {
	copies := map[addressed]bool{}
	for _, x := range rows {
		if says(x) {
			copies[addressed{x.ID, x.To}] = true
		}
	}
	return copies
}
