package console

import (
	"cmp"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// alarm is the most urgent statement that waits for an acknowledgement.
type alarm struct {
	Instrument string
	Duty       desk.DutyView
	Letter     *statementCard // nil means the group does not show the statement
	More       int            // number of further waiting statements
	Mine       bool           // this officer may acknowledge the statement
	Row        desk.DutyRow   // the group of similar duties that Duty heads
}

// Class returns the status for the style sheet.
func (a *alarm) Class() string { return strings.ToLower(a.Duty.Status.String()) }

// Flash reports whether the alarm rings without a pause.
func (a *alarm) Flash() bool {
	return a.Duty.Status == hotline.Actual && a.Duty.Precedence == hotline.Flash
}

// mostUrgentAlarm returns the most urgent statement of all instruments, or nil. Those that a seat
// of other officers owes come last, as on the board.
func (c *Console) mostUrgentAlarm(b *codebook.Book) *alarm {
	var first *received
	var of *conventionDesk
	var row desk.DutyRow
	var count uint64
	for _, i := range c.conventionDesks() {
		p := i.currentSnapshot()
		if p.Status == nil || p.Urgent == nil {
			continue
		}
		rows, n := view.WaitingRows(p.Status)
		count += n
		if first == nil || cmp.Or(cmp.Compare(i.Profile().OthersOwe(&p.Urgent.Duty),
			of.Profile().OthersOwe(&first.Duty)),
			compareRows(&rows[0], &row)) < 0 {
			first, of, row = p.Urgent, i, rows[0]
		}
	}
	if first == nil {
		return nil
	}
	a := &alarm{Instrument: of.Name, Duty: first.Duty, Row: row, More: int(count - row.Count),
		Mine: of.mayAcknowledge(first.Duty.Seat)}
	if first.Statement != nil {
		a.Letter = newStatementCard(first.ID, &first.Header, first.Body,
			newFields(b).AddEntry(of.Documents, first.Show, first.Statement, first.Body).
				AddMeaning(&first.Header, first.Body, first.Show))
		a.Letter.Retracted = of.isRetracted(first.Statement.InCase(), first.Header.From, first.ID)
	}
	return a
}

// compareRows orders duty rows across conventions by urgency. At equal status and precedence, a row
// of many duties comes last.
func compareRows(a, b *desk.DutyRow) int {
	x, y := a.Duty.Urgency(), b.Duty.Urgency()
	x.Since, y.Since = 0, 0
	return cmp.Or(x.Compare(y), cmp.Compare(a.Count, b.Count), cmp.Compare(b.Duty.Opened, a.Duty.Opened))
}

// alarmView shows the most urgent statement that waits, or else the board.
func alarmView(r *request) (*response, error) {
	if r.console.mostUrgentAlarm(r.Book) == nil {
		return redirect("/board"), nil
	}
	return &response{Name: "alarm", Title: r.translate("alarm")}, nil
}

// acknowledgeView prepares the acknowledgement of a statement.
func acknowledgeView(r *request) (*response, error) {
	i, err := r.instrument()
	if err != nil {
		return nil, err
	}
	v, st, _, err := i.Reader().Read(r.Context(), r.PathValue("id"))
	if st == nil { // an unreadable body does not prevent an acknowledgement
		return nil, err
	}
	m, err := i.Composer().Acknowledge(v, st, new(hotline.Note))
	if err != nil {
		return nil, err
	}
	return r.redirectToConfirmation(i, m, r.translate("sign-acknowledgement", "officer", i.Self.Name, "kind",
		r.Kind(st.Header.Kind), "id", st.ID.Short(), "party", string(st.Header.From)), nil)
}
