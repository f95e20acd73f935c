package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Limits on the memory of a chronology.
const (
	// maxOpenRows limits the statements being tracked. Beyond it, the oldest half is written out
	// unfinished.
	maxOpenRows = 1 << 16
	// maxRungs limits the combinations of duty and office for which reached rungs are counted.
	// Further offices are counted as "others".
	maxRungs = 256
)

// chronology turns the entries of one log into events, and tracks each statement from tender to
// acknowledgement.
type chronology struct {
	docs       *documents
	self       hotline.Party
	generation uint64
	isExported entryExportedFunc // tells which entries the other parties' exports show
	events     *spill.Spool[Event]
	rows       *spill.Spool[Statement]
	open       map[deliveryKey]*openDelivery
	rungCount  map[RungCount]uint64
	ladder     rungTracker
	lines      lineTestTracker
	// withoutRota is set if only the rungs at deadlines are shown. They are then neither listed nor
	// counted as rungs, and no text names whom they woke.
	withoutRota bool
}

// entryExportedFunc reports whether the audit has an export that must show an entry of p's log; see
// export.Set.CoversEntry.
type entryExportedFunc func(p hotline.Party, generation, index uint64, with hotline.Party, inCase string) bool

// deliveryKey identifies the delivery of one statement to one addressee.
type deliveryKey struct {
	id hotline.ID
	to hotline.Party
}

type openDelivery struct {
	Statement
	id   hotline.ID
	kind hotline.Kind
	// seats holds the seats that have yet to acknowledge. It is 0 if none is left, or if the party
	// acknowledges as a whole.
	seats hotline.Seats
}

func newChronology(docs *documents, h *export.Head, tempDir string, isExported entryExportedFunc) *chronology {
	return &chronology{docs: docs, self: h.Party, generation: h.Generation, isExported: isExported,
		withoutRota: h.WithoutRota(),
		open:        map[deliveryKey]*openDelivery{},
		rungCount:   map[RungCount]uint64{},
		events:      spill.NewSpool[Event](tempDir, "events"), rows: spill.NewSpool[Statement](tempDir, "statements"),
		ladder: rungTracker{open: map[uint64]*Rung{}, rungs: spill.NewSpool[Rung](tempDir, "rungs")},
		lines:  lineTestTracker{open: map[hotline.ID]*openTest{}, tests: spill.NewSpool[LineTest](tempDir, "tests")}}
}

// processEntry records the chronology's event for one entry. If the entry's signatures are not
// verified, the event says so. alreadyInChronology means that another export of this log has
// produced the event already; then only the progress of statements is updated.
func (t *chronology) processEntry(it *decodedLeaf, status hotline.Status,
	signaturesValid, alreadyInChronology bool) error {
	e := t.newEvent(it, status)
	if !signaturesValid && e.Type != "" && holdsSignature(it.content) {
		e.Passage = nil
		e.Text += "; not verified: the signatures within do not hold, or their keys are not known here"
	}
	if err := t.trackDelivery(it, signaturesValid); err != nil || alreadyInChronology {
		return err
	}
	if !t.withoutRota {
		if err := t.ladder.processEntry(it, &e); err != nil {
			return err
		}
	}
	if _, received := it.content.(*hotline.Received); signaturesValid || !received {
		if err := t.lines.processEntry(it, &e); err != nil {
			return err
		}
	}
	return t.events.Add(&e)
}

// newEvent returns the event of an entry, as if its signatures were valid.
func (t *chronology) newEvent(it *decodedLeaf, status hotline.Status) Event {
	e := Event{Time: it.entry.Time, Party: t.self, Generation: t.generation, Entry: it.Index,
		Case: export.CaseKey(it.entry.Scope.Case)}
	if status != 0 {
		e.Status = status.String()
	}
	switch c := it.content.(type) {
	case *hotline.Genesis:
		e.Type, e.Text = "genesis", fmt.Sprintf("%s opens generation %d of its log", c.Party, c.Generation)
	case *hotline.Document:
		e.Type, e.Text = "document", t.describeDocument(c)
	case *hotline.Clock:
		e.Type, e.Text, e.Routine = "clock", fmt.Sprintf("%s: the clocks of a majority let time step", t.self), true
	case *hotline.Members:
		e.Type, e.Text, e.Routine = "members",
			fmt.Sprintf("%s: the voters are %s", t.self, strings.Join(c.Voters, ", ")), true
	case *hotline.RulesVersion:
		e.Type, e.Text = "rules", fmt.Sprintf("%s: rules version %d is in force", t.self, c.Version)
	case *hotline.Sent:
		t.fillSentEvent(&e, it, c)
	case *hotline.Received:
		t.fillReceivedEvent(&e, it, c)
	case *hotline.Receipted:
		t.fillReceiptedEvent(&e, it)
	case *hotline.Brought:
		t.describeEnvelopeStatement(&e, it, c)
	case *hotline.Handed:
		e.Type, e.Statement, e.Peer = "handed", c.Statement.String(), c.To
		e.Text = fmt.Sprintf("%s hands statement %s over for %s, by %s; no receipt: %s keeps no log",
			t.self, c.Statement.Short(), c.To, c.By, c.To)
	case *hotline.Due:
		t.describeDueEntry(&e, c)
	case *hotline.Page:
		t.describePage(&e, c)
	case *hotline.Witnessed:
		e.Type, e.Text, e.Routine = "witnessed",
			fmt.Sprintf("%s has cosigned the logs of %s", t.self, describeHeads(c)), true
	}
	return e
}

// holdsSignature reports whether an entry holds a signature that the audit verifies.
func holdsSignature(entryContent any) bool {
	switch entryContent.(type) {
	case *hotline.Sent, *hotline.Received, *hotline.Receipted, *hotline.Witnessed, *hotline.Brought:
		return true
	}
	return false
}

func (t *chronology) describeDocument(c *hotline.Document) string {
	st, err := hotline.Parse(c.Raw)
	if err != nil {
		return string(t.self) + " logs a document that cannot be read"
	}
	if st.Header.Kind == hotline.KindConvention {
		return fmt.Sprintf("%s: version %d of the convention stands in the ledger", t.self, st.Header.ConventionVersion)
	}
	return fmt.Sprintf("%s: directory %d of %s stands in the ledger", t.self, st.Header.Directory, st.Header.From)
}

// statementTitle returns a short title of a statement for display.
func statementTitle(st *hotline.Statement) string {
	h := &st.Header
	text := fmt.Sprintf("%s %s %s (%s)", h.Precedence, h.Kind, st.ID.Short(), h.Status)
	if h.Disposition != 0 {
		text += ", " + h.Disposition.String()
	}
	if h.Re != nil && h.Kind.Rules().Class == hotline.ByOfficers {
		text += ", about " + h.Re.Short()
	}
	return text + requestTitleSuffix(h)
}

// formatNamedSeats returns the seats that a statement names, as the end of a sentence, or "" if it
// concerns the party as a whole.
func formatNamedSeats(h *hotline.Header) string {
	switch {
	case h.Seats == 0:
		return ""
	case h.Kind == hotline.KindEscalation:
		return " about " + h.Seats.InWords()
	}
	return " for " + h.Seats.InWords()
}

func (t *chronology) fillSentEvent(e *Event, it *decodedLeaf, c *hotline.Sent) {
	e.Type = "sent"
	st := it.preverified.st
	if st == nil {
		e.Text = fmt.Sprintf("%s logs a statement that cannot be read", t.self)
		return
	}
	h := &st.Header
	e.Statement, e.Kind, e.Routine = st.ID.String(), h.Kind.String(), isLineTest(h.Kind)
	who := t.signerNames(st)
	switch h.Kind {
	case hotline.KindDetection:
		e.Detected = h.Detected
		e.Text = fmt.Sprintf("%s adopts a detection, case %s/%s (%s), detected at %s: it must be assessed",
			who, t.self, st.ID.Short(), h.Status, FormatTime(h.Detected))
	case hotline.KindAssessment:
		e.Verdict = h.Verdict
		e.Text = fmt.Sprintf("%s assesses case %s: %s", who, h.Case, h.Verdict)
		if len(h.Notify) > 0 {
			e.Text += ", " + partyList(h.Notify) + " must be told"
		}
	case hotline.KindAcknowledgement:
		e.Text = fmt.Sprintf("%s acknowledges statement %s of %s%s: this person has it, which means neither agreement nor admission",
			who, h.Re.Short(), partyList(h.To), formatNamedSeats(h))
	case hotline.KindHandover:
		e.Text = fmt.Sprintf("%s: the desk passes from the first of them to the second", who)
		if h.Case != nil {
			e.Text = fmt.Sprintf("%s: the first of them passes case %s to the second, for %s", who,
				h.Case, h.Seats.AsOne().InWords())
		}
	case hotline.KindLateReason:
		e.Text = fmt.Sprintf("%s gives the reason for the lapse of entry %d about %s: %s; the duty stays overdue",
			who, h.Cause-1, h.Re.Short(), h.Reason)
	case hotline.KindAutomaticAlert:
		e.Text = fmt.Sprintf("%s's group sends an automatic alert to %s, since no officer released one in time; it is no officer's word",
			t.self, partyList(h.To))
	case hotline.KindNonDelivery:
		e.Text = fmt.Sprintf("%s's group records that no receipt came for statement %s", t.self, h.Re.Short())
	default:
		e.Text = fmt.Sprintf("%s: %s", who, statementTitle(st))
		if len(h.To) > 0 {
			var to []string
			for _, q := range c.Sequences {
				to = append(to, fmt.Sprintf("%s (sequence %d)", q.To, q.N))
			}
			e.Text += " is tendered to " + strings.Join(to, ", ")
		}
		e.Text += formatNamedSeats(h)
	}
	if len(h.To) == 1 {
		e.Peer = h.To[0]
	}
}

func (t *chronology) fillReceivedEvent(e *Event, it *decodedLeaf, c *hotline.Received) {
	e.Type = "received"
	st := it.preverified.st
	if st == nil || it.preverified.sender == nil {
		e.Text = fmt.Sprintf("%s logs a received statement that cannot be read", t.self)
		return
	}
	h := &st.Header
	e.Statement, e.Kind, e.Routine, e.Peer = st.ID.String(), h.Kind.String(), isLineTest(h.Kind), h.From
	e.Text = fmt.Sprintf("%s receives %s of %s, tendered at %s, sequence %d%s", t.self, statementTitle(st), h.From,
		FormatTime(it.preverified.sender.Time), it.preverified.sender.Sent.SequenceFor(t.self), formatNamedSeats(h))
	switch {
	case c.Code != "":
		e.Type = "rejected"
		e.Text = fmt.Sprintf("%s verifies but does not accept %s of %s: %s", t.self, statementTitle(st), h.From, c.Code)
	case h.Kind == hotline.KindAcknowledgement:
		e.Text = fmt.Sprintf("%s holds the acknowledgement of statement %s by %s%s", t.self, h.Re.Short(),
			t.signerNames(st), formatNamedSeats(h))
	case h.Kind == hotline.KindPassedOn:
		if body, err := st.OpenBody(); err == nil {
			p := body.(*hotline.PassedOn)
			e.Passage = &Passage{p.Statement.String(), p.To, h.Issued}
			e.Text = fmt.Sprintf("%s holds the word of %s that it passed statement %s on to %s at %s",
				t.self, h.From, p.Statement.Short(), p.To, FormatTime(h.Issued))
		}
	case h.Kind == hotline.KindReject:
		e.Text = fmt.Sprintf("%s learns that %s does not accept statement %s: %s", t.self, h.From,
			h.Re.Short(), h.Reason)
	}
	if c.Marks&hotline.MarkTimeUnproven != 0 {
		e.Text += "; no majority of clocks backed the time"
	}
	if c.Marks&hotline.MarkRevokedSince != 0 {
		e.Text += "; a key of its authors was revoked since"
	}
}

// describeEnvelopeStatement describes a statement that arrived by envelope from a party without a
// log. The time of issue comes from the officer's machine, the time of arrival from this log.
func (t *chronology) describeEnvelopeStatement(e *Event, it *decodedLeaf, c *hotline.Brought) {
	e.Type = "brought"
	st := it.preverified.st
	if st == nil {
		e.Text = fmt.Sprintf("%s logs a brought statement that cannot be read", t.self)
		return
	}
	h := &st.Header
	e.Statement, e.Kind, e.Peer = st.ID.String(), h.Kind.String(), h.From
	e.Text = fmt.Sprintf("%s gets %s of %s, issued at %s, by %s%s", t.self, statementTitle(st), h.From,
		FormatTime(h.Issued), c.By, formatNamedSeats(h))
	if h.Kind == hotline.KindAcknowledgement {
		e.Text = fmt.Sprintf("%s gets the acknowledgement of statement %s by %s%s, issued at %s, by %s",
			t.self, h.Re.Short(), t.signerNames(st), formatNamedSeats(h), FormatTime(h.Issued), c.By)
	}
	if isTimeUnproven(c.Marks) {
		e.Text += "; no majority of clocks backed the time"
	}
}

func (t *chronology) fillReceiptedEvent(e *Event, it *decodedLeaf) {
	e.Type, e.Text = "receipted", fmt.Sprintf("%s logs a receipt that cannot be read", t.self)
	r := it.preverified.proof
	if r == nil {
		return
	}
	e.Statement, e.Peer = r.Statement.String(), r.Party
	if row := t.open[deliveryKey{r.Statement, r.Party}]; row != nil {
		e.Kind, e.Routine = row.kind.String(), isLineTest(row.kind)
	}
	e.Text = fmt.Sprintf("%s holds the receipt of %s for statement %s: stored at %s as entry %d, %d voters",
		t.self, r.Party, r.Statement.Short(), FormatTime(r.Time), r.Index, r.Voters)
}

func (t *chronology) describeDueEntry(e *Event, d *hotline.Due) {
	e.Type, e.Kind, e.Peer = "rung", d.Duty.String(), d.Peer
	if !d.Subject.IsZero() {
		e.Statement = d.Subject.String()
	}
	subject, due := d.Subject.Short(), FormatTime(d.Due)
	switch {
	case t.fillRecurringDutyEvent(e, d):
	case d.Overdue && d.Duty == hotline.DutyDeliver:
		e.Type = "undelivered"
		e.Text = fmt.Sprintf("%s holds no receipt of %s for statement %s by %s: the other channel is to be used",
			t.self, d.Peer, subject, due)
	case d.Overdue && d.Duty == hotline.DutyAwait:
		e.Type = "waiting"
		e.Text = fmt.Sprintf("no acknowledgement of statement %s by %s%s had reached %s by %s (provisional: the log of %s says whether it was late)",
			subject, formatSeat("the %s seat of ", d.Seat), d.Peer, t.self, due, d.Peer)
	case d.Overdue && d.Duty.Provisional():
		e.Type = "waiting"
		e.Text = fmt.Sprintf("%s waits for %s: %s about statement %s was due at %s (provisional: the log of %s says whether it was late)",
			t.self, d.Peer, d.Duty, subject, due, d.Peer)
	case d.Overdue:
		e.Type = "overdue"
		e.Text = fmt.Sprintf("OVERDUE: the duty of %s%s to %s statement %s was due at %s",
			formatSeat("the %s seat of ", d.Seat), t.self, d.Duty, subject, due)
	default:
		owner, awaited := formatSeat("the %s seat of ", d.Seat)+string(t.self), ""
		if d.Duty.Provisional() {
			owner, awaited = string(t.self), formatSeat(" by the %s seat of "+string(d.Peer), d.Seat)
		}
		e.Text = fmt.Sprintf("%s: the ladder climbs for the duty to %s statement %s%s", owner, d.Duty, subject, awaited)
	}
	if len(d.Targets) > 0 && !t.withoutRota {
		t.countReachedRung(d)
		e.Text += fmt.Sprintf("; rung %s: %s", d.Office, strings.Join(d.Targets, ", "))
	}
}

// fillRecurringDutyEvent describes a timer of the line or of the contact data, which no statement
// opened. It returns false for other duties.
func (t *chronology) fillRecurringDutyEvent(e *Event, d *hotline.Due) (isRecurring bool) {
	due := FormatTime(d.Due)
	switch d.Duty {
	case hotline.DutyLineTest:
		e.Type, e.Routine, e.Text = "line-test", true,
			fmt.Sprintf("%s: the next line test with %s is due", t.self, d.Peer)
	case hotline.DutyWatchTest:
		e.Type, e.Routine, e.Text = "line-test", true,
			fmt.Sprintf("%s: the next test of the watch of %s is due", t.self, d.Peer)
	case hotline.DutyLineReply:
		e.Type, e.Routine = "line-reply", true
		e.Text = fmt.Sprintf("%s: line test %s was not answered by %s until %s", t.self, d.Subject.Short(), d.Peer, due)
	case hotline.DutyLineAnswered:
		e.Type, e.Text = "line-alarm",
			fmt.Sprintf("ALARM: no line test of %s to %s was answered any more by %s", t.self, d.Peer, due)
	case hotline.DutyLineHeard:
		e.Type, e.Text = "line-alarm",
			fmt.Sprintf("ALARM: no line test of %s reached %s any more by %s", d.Peer, t.self, due)
	case hotline.DutyContacts:
		e.Type, e.Text = "contacts", fmt.Sprintf("%s: its contact data have to be confirmed again", t.self)
		if d.Overdue {
			e.Text = fmt.Sprintf("OVERDUE: %s did not confirm its contact data again by %s", t.self, due)
		}
	default:
		return false
	}
	return true
}

func (t *chronology) countReachedRung(d *hotline.Due) {
	k := RungCount{Duty: d.Duty.String(), Office: d.Office}
	if _, ok := t.rungCount[k]; !ok && len(t.rungCount) >= maxRungs {
		k.Office = "others"
	}
	t.rungCount[k]++
}

func (t *chronology) rungCounts() []RungCount {
	list := []RungCount{}
	for k, n := range t.rungCount {
		k.Count = n
		list = append(list, k)
	}
	slices.SortFunc(list, func(a, b RungCount) int {
		return cmp.Or(cmp.Compare(a.Duty, b.Duty), cmp.Compare(a.Office, b.Office))
	})
	return list
}

// signerNames returns the role names of a statement's signers, or "XA's group" if no officer signs
// this kind.
func (t *chronology) signerNames(st *hotline.Statement) string {
	h := &st.Header
	if h.Kind.Rules().Class == hotline.ByGroup {
		return string(h.From) + "'s group"
	}
	var names []string
	for _, id := range h.Authors {
		names = append(names, t.officerName(h.From, id))
	}
	return strings.Join(names, " and ")
}

func (t *chronology) officerName(p hotline.Party, id keys.ID) string {
	for _, d := range slices.Backward(t.docs.directories[p]) {
		if o := d.Officer(id); o != nil {
			return o.Name
		}
	}
	return "an unknown key of " + string(p)
}

// isLineTest reports whether statements of this kind only show that the line is alive.
func isLineTest(k hotline.Kind) bool { return k == hotline.KindLineTest || k == hotline.KindLineReply }

func partyList(list []hotline.Party) string { return strings.Join(hotline.Strings(list), ", ") }

// describePage describes the paging of an officer. The channels' results are only the claim of the
// log's owner; no other party can confirm them.
func (t *chronology) describePage(e *Event, x *hotline.Page) {
	e.Type = "page"
	alarm := fmt.Sprintf("the rung of entry %d", x.Due)
	if x.Repeat > 0 {
		alarm += fmt.Sprintf(", repeat %d", x.Repeat)
	}
	if x.Intent() {
		var ways []string
		for i := range x.Routes {
			ways = append(ways, fmt.Sprintf("%s by %s", strings.Join(x.Routes[i].Targets, ", "),
				strings.Join(x.Routes[i].Channels, ", then ")))
		}
		e.Text = fmt.Sprintf("%s intends to page for %s: %s", t.self, alarm, strings.Join(ways, "; "))
		return
	}
	e.Text = fmt.Sprintf("%s: the page for %s was %s by %s", t.self, alarm, x.End, x.Node)
	for _, a := range x.Attempts {
		e.Text += fmt.Sprintf("; %s %s at %s", a.Channel, a.Result, FormatTime(a.Last))
		if a.Tries > 1 {
			e.Text += fmt.Sprintf(", the last of %d tries", a.Tries)
		}
	}
}
