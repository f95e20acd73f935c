package reading

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/values"
)

// DoubtKind says why lines of a log are not counted until a person has answered.
type DoubtKind string

// The kinds of doubt.
const (
	DoubtRoles     DoubtKind = "roles"     // which field is the source, as with X-Forwarded-For?
	DoubtAnswers   DoubtKind = "answers"   // are these answers to our users, or a reflected attack?
	DoubtDirection DoubtKind = "direction" // is the first address the source?
	DoubtOutgoing  DoubtKind = "outgoing"  // the same, for lines that seem to leave our networks
	DoubtZone      DoubtKind = "zone"      // in which zone are the times?
	DoubtDayOrder  DoubtKind = "day-order" // does the day or the month come first?
	DoubtDay       DoubtKind = "day"       // is the day right that the lines do not state?
	DoubtUnlisted  DoubtKind = "like"      // has the address connected, or have we called it?
	DoubtNumbers   DoubtKind = "numbers"   // is the number before each line its count?
)

// streamJudge is [judgeRows] for a log that comes in batches. It never pairs an answer with its
// request, which may be in another batch. Each packet that may be an answer is in doubt instead.
type streamJudge struct{ judge }

// maxOpened limits the connections that a stream remembers. If it forgets one, that one's later
// packets may be taken for answers, and a person is asked.
const maxOpened = 1 << 14

// newStreamJudge returns a judge for the batches of one log.
func newStreamJudge(c Context) *streamJudge {
	return &streamJudge{judge{Context: c, opened: map[hotline.TrafficRow]bool{}}}
}

// Begin takes the next batch, and returns the records that [streamJudge.RowsOf] is to judge in
// their order. skipped has the lines of those that only repeat others, or are prose around them.
func (s *streamJudge) Begin(doc *assign.Document) (records []*assign.Record, skipped []int) {
	s.doc, s.verdict = doc, &verdict{Records: doc.Records}
	s.order |= doc.Corrections.Order
	s.daysLater = map[*assign.Record]int{s.lastClock: s.daysLater[s.lastClock]}
	s.years, s.zoned = nil, nil
	if len(s.opened) > maxOpened {
		clear(s.opened)
	}
	s.survey()
	has := contentOf(s.Records)
	s.Records = slices.DeleteFunc(s.Records, func(r *assign.Record) bool {
		if has.isAround(r) {
			s.Remarks.Skip(r.Line)
		}
		return has.isAround(r)
	})
	return s.Records, s.Remarks.Skipped
}

// RowsOf returns the rows of a record whose roles are certain.
func (s *streamJudge) RowsOf(r *assign.Record) ([]Row, *values.Problem) {
	rows, wrong := s.rowsOf(r)
	for i := range rows {
		// Without its request, only the ports show an answer of DNS, NTP or QUIC.
		row := &rows[i]
		fromServer := row.SourcePort != 0 && row.TargetPort != 0 &&
			(row.SourcePort < values.FirstUserPort || portRank(row.SourcePort) < portRank(row.TargetPort))
		if fromServer && r.Exact == nil && !r.Packet.Oriented && !s.opened[flowOf(row.TrafficRow)] {
			row.answer = true
		}
		// "to" may stand before a client too, and the question about the kind settles that.
		if row.Source == "" && r.Kind.Name != "" {
			turned := *row
			turned.TrafficRow, turned.Open = row.Reversed(), row.openTime
			turned.Guessed &^= values.AgainstBorder
			if turned.kind = s.kindOf(&turned, r); turned.kind.Name != "" {
				*row = turned
			}
		}
	}
	return rows, wrong
}

// IsOurAnswer reports whether a row is an answer that leaves our networks. Nobody need be asked
// about it, because its source would not be reported in any case.
func (r *Row) IsOurAnswer() bool { return r.answer && r.Guessed&values.AgainstBorder != 0 }

// Doubts returns what a person must settle before a row of a stream counts.
func (r *Row) Doubts() (list []DoubtKind) {
	switch {
	case r.answer:
		list = append(list, DoubtAnswers)
	case r.Open == nil || r.Open.Cause != values.Direction:
	case r.Guessed&values.AgainstBorder != 0:
		list = append(list, DoubtOutgoing)
	default:
		list = append(list, DoubtDirection)
	}
	has := func(cause values.Cause) bool {
		return r.openTime != nil && r.openTime.Cause == cause ||
			slices.ContainsFunc(r.Unread, func(p *values.Problem) bool { return p.Cause == cause })
	}
	if has(values.UnknownZone) || r.Guessed&values.GuessedZone != 0 {
		list = append(list, DoubtZone)
	}
	if has(values.DayOrMonth) {
		list = append(list, DoubtDayOrder)
	} else if has(values.TimeElsewhere) || r.Guessed&values.GuessedDay != 0 {
		list = append(list, DoubtDay)
	}
	if r.leading != 0 && (r.Guessed&values.NoTime == 0 || list != nil) {
		list = append(list, DoubtNumbers)
	}
	return list
}

// Reversed returns the row with its ends swapped.
func (r *Row) Reversed() hotline.TrafficRow { return reversed(r.TrafficRow) }
