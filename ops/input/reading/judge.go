package reading

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// The judge, in the files judge*.go, is the reader's last step. It makes rows of the records of a
// document.
//
// What a record lacks, it supplies from the other lines, the territory and the clock, and marks as
// a guess. What is there and was not understood, it leaves out (judge_unread.go). Where two
// readings remain, the row has a problem for a person to settle. Prose around records gives no row
// (judge_prose.go). What a mail only claims is a question (judge_mail.go), and so is a line that
// may be about a server which we called (judge_kinds.go).
//
// If the record does not state a value and the row has a wrong one, fix it here: judge_time.go for
// a day, a year or a zone, judge_ends.go for a direction or the side of a port, judge_replies.go
// for a victim's answer.
//
// # What is supplied
//
//   - The zone comes from a header, a column or a sentence, and is otherwise UTC.
//   - A day from another line needs a person's consent.
//   - The year is that of the same day elsewhere in the text. Otherwise it is the latest that puts
//     the day before now, or before the mail was sent.
//   - The direction follows from our networks, if the order or the ports of a typed row agree.
//     Addresses on one side of the border are a list.
//
// If there are more rows than a statement holds, each party with a target gets one before any gets
// a second. Several readers are told only that the rows are a sample.
//
// # Answers
//
// These packets are a victim's answers: a SYN-ACK, an ACK or RST from the server's port, an ICMP
// reply or error, the server's packet in a Suricata alert without a target, and TCP without flags
// from a server's port to a client's port, unless the row was typed in our own form. An answer
// beside its request is left out, as is Cisco ASA's Teardown beside its Built. If only the ports or
// the order suggest an answer, a person is asked, because the source may be a victim or a
// reflector.

// Context is what the judge knows besides the text.
type Context struct {
	// Now is the current time. A time without a day or a year is the latest such time up to Now.
	Now time.Time
	// Detected is the time of a row that has none. If it is zero, such a row gets the earliest time
	// of the other rows, or else Now.
	Detected time.Time
	// IsSource reports whether an address is on the side from which the traffic is expected. It is
	// nil if no territory is known.
	IsSource func(netip.Addr) bool
	// Inbound is set if the traffic is expected to enter the territory. An address by itself is
	// then a source, if IsSource is nil.
	Inbound bool
}

// Territory returns what the context says about the border.
func (c Context) Territory() assign.Territory {
	return assign.Territory{IsSource: c.IsSource, Inbound: c.Inbound}
}

func (c Context) side(addr netip.Addr) int { return c.Territory().Side(addr) }

// verdict is what the judge makes of a document.
type verdict struct {
	Rows    []Row
	Remarks values.Remarks // those of the document, and the judge's own
	// Unassigned asks about the first record that gave no row because its roles are not certain.
	Unassigned *assign.Question
	// Unzoned is set if a time has no certain zone but the one that a correction may give.
	Unzoned bool
	// Records has those that were judged. Around has the ones that are only prose around the
	// others.
	Records []*assign.Record
	Around  map[*assign.Record]bool
}

// judge makes rows of the records of one document.
type judge struct {
	Context
	*verdict
	doc   *assign.Document
	order values.DateOrder
	seen  map[string]int // how often each text has given a row; nil in a stream
	// opened holds the connections whose first packet the text has shown so far.
	opened    map[hotline.TrafficRow]bool
	undated   values.Undated         // the copied rows whose time was not observed
	daysLater map[*assign.Record]int // how often the log has passed midnight since the date above it
	lastClock *assign.Record         // the latest record that has a time of day and no date
	years     map[int]int            // see yearNear
	zoned     *values.Stamp          // see zoneBeside
	lastDate  values.Stamp           // the latest date that the text gives with its year
}

// judgeRows returns the rows of a document, and gives its records their public ends. A row without
// a time has none until [dateUndatedRows].
func judgeRows(c Context, doc *assign.Document) (*verdict, *values.Problem) {
	j := &judge{Context: c, doc: doc, order: doc.Corrections.Order, seen: map[string]int{},
		opened: map[hotline.TrafficRow]bool{}, daysLater: map[*assign.Record]int{},
		verdict: &verdict{Remarks: doc.Remarks, Records: slices.Clone(doc.Records), Around: map[*assign.Record]bool{}}}
	j.survey()
	rows, wrong := j.rowsOfRecords()
	if wrong != nil {
		return nil, wrong
	}
	used := map[string]bool{}
	for _, row := range j.settleKinds(j.withoutReplies(rows)) {
		if used[row.Source], used[row.Target] = true, true; !j.doc.Corrections.Dropped[row.Key] {
			j.Rows = append(j.Rows, row)
		}
	}
	j.noteAddressesOutside(used)
	j.Remarks.Unused = slices.DeleteFunc(j.Remarks.Unused, func(text string) bool { return used[text] })
	slices.Sort(j.Remarks.Skipped)
	j.Remarks.Skipped = slices.Compact(j.Remarks.Skipped)
	return j.verdict, nil
}

// survey notes what the records say about each other.
func (j *judge) survey() {
	j.countMidnights()
	j.readUndatedNotes()
	j.skipTeardowns()
	if j.doc.Corrections.Order == 0 {
		for _, r := range j.Records {
			j.order |= r.First.Order | r.Last.Order | r.Day.Order
		}
	}
}

// noteAddressesOutside names each address of the text that is in no row, whatever step has passed
// it over. A record that waits for its roles has given no rows yet.
func (j *judge) noteAddressesOutside(used map[string]bool) {
	if j.Unassigned != nil {
		return
	}
	for _, line := range j.doc.Lines {
		if strings.HasPrefix(strings.TrimSpace(line), correction.Prefix) {
			continue
		}
		found, _ := values.FindAddresses(line)
		for _, m := range found {
			if !m.Broken && m.Slash == "" && !used[m.Address()] {
				values.AddName(&j.Remarks.Unused, m.Address())
			}
		}
	}
}

// rowsOfRecords returns the rows of all records, and asks about the first without certain roles.
func (j *judge) rowsOfRecords() (rows []Row, wrong *values.Problem) {
	has := contentOf(j.Records)
	if j.doc.Prose.Unreadable != nil && !has.records {
		return nil, j.doc.Prose.Unreadable
	}
	var mentions []Row
	hasEvidence := false
	for _, r := range j.Records {
		if has.isAround(r) {
			j.Around[r] = true
			j.Remarks.Expect()
			j.Remarks.Skip(r.Line)
			j.Remarks.NoteUnusedAddresses(r.Text)
			continue
		}
		isClaim := j.isClaimOfMail(r)
		hasEvidence = hasEvidence || !isClaim
		if r.Unassigned {
			if j.Unassigned == nil {
				j.Unassigned = j.doc.Ask(r, j.Territory())
			}
			continue
		}
		list, wrong := j.rowsOf(r)
		if wrong != nil {
			wrong.Line = cmp.Or(wrong.Line, r.Line)
			return nil, wrong
		}
		if isClaim {
			j.doubtClaims(list, r)
		}
		if has.mayRepeat(r) {
			mentions = append(mentions, list...)
		} else {
			rows = append(rows, list...)
		}
	}
	return j.withMentions(append(rows, j.rowsOfSenders(hasEvidence)...), mentions), nil
}

func (j *judge) readUndatedNotes() {
	var copied []hotline.TrafficRow
	for _, r := range j.Records {
		if r.Exact != nil {
			copied = append(copied, *r.Exact)
		}
	}
	j.undated.Read(copied, j.doc.Undated)
}

// skipTeardowns leaves out the end of each connection whose start, which has the roles, is there.
func (j *judge) skipTeardowns() {
	type connection struct {
		number string
		a, b   netip.Addr
	}
	built := map[connection]bool{}
	for _, r := range j.Records {
		if r.Connection != "" && r.Has(field.Source) && r.Has(field.Target) {
			a, b := r.Sources[0].Addr, r.Targets[0].Addr
			built[connection{r.Connection, a, b}], built[connection{r.Connection, b, a}] = true, true
		}
	}
	j.Records = slices.DeleteFunc(j.Records, func(r *assign.Record) bool {
		ended := len(r.Plain) == 2 && built[connection{r.Connection, r.Plain[0].Addr, r.Plain[1].Addr}]
		if ended {
			j.Remarks.Skip(r.Line)
		}
		return ended
	})
}

// rowsOf returns the rows of one record.
func (j *judge) rowsOf(r *assign.Record) (rows []Row, wrong *values.Problem) {
	var openTime *values.Problem
	if r.Exact != nil {
		rows = []Row{{TrafficRow: *r.Exact}}
		if j.undated.Has(*r.Exact) {
			rows[0].Guessed = values.NoTime
		}
	} else {
		row := Row{TrafficRow: hotline.TrafficRow{Protocol: r.Protocol, Count: r.Count}, Guessed: r.Guessed}
		if openTime, wrong = j.setTimes(&row, r); wrong != nil {
			return nil, wrong
		}
		j.usePublicEnds(r)
		if rows, wrong = j.withEnds(row, r); wrong != nil {
			return nil, wrong
		}
	}
	text := r.Text
	if len(rows) > 16 { // a long line must not be hashed again for each of its rows
		text = values.Key(text)
	}
	for i := range rows {
		row := &rows[i]
		row.Line, row.openTime = r.Line, openTime
		if j.seen != nil {
			j.seen[text]++
			row.Key = values.Key(fmt.Sprint(j.seen[text], text))
		}
		// The sender of an answer is mostly the victim, but in a reflected attack it is the source.
		if row.answer = j.isAnswer(r, row); row.answer {
			row.Guessed, row.Open = row.Guessed|values.GuessedRoles, values.NewProblem(values.Direction, r.Text)
		}
		if r.Exact == nil && !j.confirms(cmp.Or(r.Way, j.doc.Prose.Way), row) {
			row.Guessed, row.Open = row.Guessed|values.GuessedRoles, values.NewProblem(values.Direction, r.Text)
		}
		j.checkDirection(row, r)
		if r.Exact == nil {
			j.placePort(row, r)
		}
		row.kind, row.leading = j.kindOf(row, r), r.Leading
		if row.Open = cmp.Or(row.Open, openTime); row.Open != nil {
			row.Open.Line = r.Line
		}
		check := row.TrafficRow
		if check.First = max(check.First, 1); check.Validate() != nil {
			return nil, values.NewProblem(values.Unreadable, r.Text)
		}
	}
	return rows, nil
}
