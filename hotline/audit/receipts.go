package audit

import (
	"iter"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/casefile"
)

// The duty to warn is done when the sender logs its alert. Whether the alert arrived is another
// fact, which only its addressee can sign. An export may end before that signature, or hide it, so
// an alert with no receipt is never called lost (SPEC §10.8 rule 13).

// Receipts says how many of one party's alerts to another in a case have a receipt. An entry in the
// addressee's log and an acknowledgement count as one.
type Receipts uint8

const (
	AllReceipts Receipts = iota
	SomeReceipts
	NoReceipt
)

// collectArrival records an entry that holds the receipt of an alert, or an acknowledgement. An
// acknowledgement does not say of which kind its subject is.
func (j *logAudit) collectArrival(it *decodedLeaf) error {
	f := &it.preverified
	_, isReceipt := it.content.(*hotline.Receipted)
	var in *hotline.CaseID
	var arrived addressed
	switch {
	case isReceipt && f.own != nil && casefile.IsAlert(f.own.Header.Kind):
		in, arrived = f.own.InCase(), addressed{f.own.ID, f.proof.Party}
	case !isReceipt && f.st != nil && f.st.Header.Kind == hotline.KindAcknowledgement:
		in, arrived = f.st.InCase(), addressed{*f.st.Header.Re, f.st.Header.From}
	}
	if in == nil || j.report.cases == nil {
		return nil
	}
	return j.report.cases.Add(&caseRow{Key: in.ID, Case: export.CaseKey(in), ID: arrived.id, To: arrived.to,
		Aside: true, Arrived: true})
}

// arrivedAlerts returns a set that holds each copy of an alert with a receipt.
func (rows caseRows) arrivedAlerts() map[addressed]bool {
	return rows.copiesWhere(func(x *caseRow) bool { return x.Received || x.Arrived })
}

// direction names a sender and one of its addressees.
type direction struct{ from, to hotline.Party }

// receiptsOf sums up the alerts of each direction in f. It leaves out an alert that its addressee
// could not read, because that receipt would hide that the replacement has none.
func receiptsOf(f *casefile.File, arrived map[addressed]bool) map[direction]Receipts {
	unreadable := map[addressed]bool{}
	for _, x := range f.Statements {
		if x.Kind == hotline.KindUnreadable {
			unreadable[addressed{x.Re, x.From}] = true
		}
	}
	all := map[direction]Receipts{}
	for _, x := range f.Statements {
		for _, to := range x.To {
			if !casefile.IsAlert(x.Kind) || unreadable[addressed{x.ID, to}] {
				continue
			}
			state := NoReceipt
			if arrived[addressed{x.ID, to}] {
				state = AllReceipts
			}
			if earlier, ok := all[direction{x.From, to}]; ok && earlier != state {
				state = SomeReceipts
			}
			all[direction{x.From, to}] = state
		}
	}
	return all
}

// SentAlert is the copy of an alert for one addressee.
type SentAlert struct {
	Case string // as PARTY/ID
	ID   hotline.ID
	To   hotline.Party
}

// AlertsWithNoReceipt yields those of all cases, whatever is selected. An alert may come once for
// each export that shows it.
func (r *Report) AlertsWithNoReceipt() iter.Seq2[SentAlert, error] {
	return fromCases(r, func(rows caseRows) (list []SentAlert) {
		arrived := rows.arrivedAlerts()
		for _, x := range rows {
			if casefile.IsAlert(x.Kind) && !arrived[addressed{x.ID, x.To}] {
				list = append(list, SentAlert{x.Case, x.ID, x.To})
			}
		}
		return list
	})
}
