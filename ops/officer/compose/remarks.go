package compose

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// remark is a sentence of the codebook that tells the author what happened to their input.
type remark struct {
	name string
	args []string
	at   hotline.Time // fills the slot "time", if the sentence has one
}

// slots returns the names and values of the sentence's slots. clock writes its time.
func (r remark) slots(clock func(hotline.Time) string) []string {
	return append(slices.Clone(r.args), "time", clock(r.at))
}

// in words the remark. The option of a question may be in another language than the reader's.
func (r remark) in(b *codebook.Book) string {
	args := r.slots(prose.Clock)
	if args[0] == "option" {
		args[1] = prose.OneLine(prose.Option(b, args[1]))
	}
	return b.Say(r.name, args...)
}

func (m *Message) addRemark(name string, args ...string) {
	m.addTimedRemark(name, 0, args...)
}

func (m *Message) addTimedRemark(name string, at hotline.Time, args ...string) {
	m.remarks = append(m.remarks, remark{name, args, at})
}

// ObservationCautions returns what the author must know about the message's observations before
// signing: what was assumed, who gets which targets, and what goes to nobody.
func (m *Message) ObservationCautions(b *codebook.Book) []string { return remarks(m, b, true) }

// remarks is ObservationCautions. Unless listed is set, it leaves out which targets a list of
// networks gives to a reader.
func remarks(m *Message, b *codebook.Book, listed bool) (list []string) {
	for _, r := range m.allRemarks() {
		if listed || r.name != "rows-listed" {
			list = append(list, r.in(b))
		}
	}
	return list
}

// addPastedRowsRemarks tells the author what was guessed in their text, and what was not used.
func (m *Message) addPastedRowsRemarks(p *reading.Result) {
	for _, x := range reading.Unread(p) {
		switch where := []string{"line", strconv.Itoa(x.Line), "text", prose.OneLine(x.Text)}; x.Cause {
		case values.PortSide:
			m.addRemark("rows-unread-port", append(where, "target", correction.PortOfTarget, "source", correction.PortOfSource)...)
		case values.UnknownDate:
			m.addRemark("rows-unread-time", append(where, "correction", correction.SetDate("2026-01-31"))...)
		default:
			zone := "+03:00"
			if values.IsZone(x.Text) {
				zone = x.Text
			}
			m.addRemark("rows-unread-time", append(where, "correction", correction.SetZone(zone))...)
		}
	}
	isUnread := func(row reading.Row) bool { return row.Unread != nil && row.Unread[0].Cause != values.PortSide }
	if rows := slices.DeleteFunc(p.With(values.NoTime), isUnread); len(rows) > 0 {
		m.addTimedRemark("rows-undated", rows[0].First, "count", strconv.Itoa(len(rows)))
	}
	if len(p.With(values.GuessedZone)) > 0 {
		m.addRemark("rows-unzoned")
	}
	m.addListRemark("rows-places", p.Places)
	m.addListRemark("rows-hour-twice", p.HourTwice)
	direction := func(row reading.Row) string { return row.Direction(false) }
	for _, x := range []struct {
		name  string
		guess values.Guess
		show  func(reading.Row) string
	}{
		{"rows-day", values.GuessedDay, func(row reading.Row) string {
			return row.First.Std().Format(time.DateOnly)
		}},
		{"rows-roles", values.GuessedRoles, direction},
		{"rows-against", values.AgainstBorder, direction},
		{"rows-port", values.GuessedPort, func(row reading.Row) string {
			return strconv.Itoa(int(cmp.Or(row.TargetPort, row.SourcePort)))
		}},
	} {
		m.addListRemark(x.name, seq.Map(p.With(x.guess), x.show))
	}
	m.addListRemark("rows-private", p.PrivateSources())
	m.addListRemark("rows-attached", p.Attached)
	m.addListRemark("rows-columns", p.Fields)
	m.addListRemark("rows-unused", p.Unused)
	m.addListRemark("rows-skipped", seq.Map(p.Skipped, strconv.Itoa))
}

// addListRemark adds a remark with the first distinct items of a list, unless that is empty.
func (m *Message) addListRemark(name string, items []string) {
	const most = 24
	if list := seq.Abridge(seq.Unique(items), most); list != nil {
		m.addRemark(name, "list", prose.OneLine(strings.Join(list, ", ")))
	}
}

// addFutureRowsRemark tells the author how many observations are dated in the future. They are not
// refused, because a wrong clock must not hold up a warning.
func (m *Message) addFutureRowsRemark(t hotline.Traffic, now hotline.Time) {
	count, latest := 0, hotline.Time(0)
	for _, row := range t.Rows {
		if at := max(row.First, row.Last); at > now+hotline.Time(hotline.SkewMark.Milliseconds()) {
			count, latest = count+1, max(latest, at)
		}
	}
	if count > 0 {
		m.addTimedRemark("rows-future", latest, "count", strconv.Itoa(count))
	}
}

// addWithheldTargetsRemarks tells the author which targets a list of networks assigns to a reader,
// and which go to no reader.
func (m *Message) addWithheldTargetsRemarks(r *Audience, kept hotline.Traffic) {
	type cause struct{ name, parties string }
	var order []cause
	targets := map[cause][]string{}
	for _, row := range r.Traffic.Rows {
		addr := history.Addr(row.Target)
		owners := r.Owners.Of(addr)
		settled := r.Owners.Settled(addr)
		c := cause{"rows-other", prose.JoinParties(owners)}
		switch isKept := slices.Contains(kept.Rows, row); {
		case isKept && !settled && len(owners) == 1 && owners[0] != r.Case.Self:
			c.name = "rows-listed"
		case isKept, row.Target == "":
			continue
		case len(owners) == 0 && r.Owners.ClaimsElsewhere(addr) != nil:
			c.parties = prose.JoinParties(seq.Unique(seq.Map(r.Owners.ClaimsElsewhere(addr),
				func(x history.Claim) hotline.Party { return x.Party })))
		case len(owners) == 0:
			c.name = "rows-unlisted"
		case len(owners) > 1:
			c.name = "rows-contested"
		}
		if targets[c] == nil {
			order = append(order, c)
		}
		targets[c] = append(targets[c], row.Target)
	}
	for _, c := range order {
		list := seq.Abridge(seq.Unique(targets[c]), hotline.MaxTrafficRows)
		m.addRemark(c.name, "list", strings.Join(list, ", "), "parties", c.parties)
	}
}

// addDoubtRemark tells the author if the facts contradict who attacks in our own rows. Rows that a
// statement only repeats were doubted when they were first signed. An assessment adds new facts.
func (m *Message) addDoubtRemark(in *form.Input, entered, all hotline.Traffic) {
	rows := entered.Rows
	if m.Hit != nil {
		rows = slices.Concat(rows, form.RowsOfHit(m.Hit))
	} else if m.Kind == hotline.KindAssessment && m.known.Case.Adopts() == "" {
		rows = all.Rows
	}
	switch d := in.Refers.Ends.Doubt(rows, slices.Concat(in.Observations, in.Pasted), m.Hit, form.Networks{}); {
	case d == nil || !d.Suggested:
	case d.Harmless:
		m.addRemark("ends-harmless", d.Slots()...)
	default:
		m.addRemark("ends-doubt", d.Slots()...)
	}
}

// sawAnswer reports whether the source of a hit, which may be nil, only answered its target.
func sawAnswer(h *hotline.Hit) bool { return h != nil && slices.Contains(h.Notes, values.AnswerNote) }

// TargetsWithoutRow returns how many victims of a hit, which may be nil, are in none of its rows.
// No list of networks is asked about those. The targets of an inquiry are all the asker's.
func TargetsWithoutRow(h *hotline.Hit) int {
	if h == nil || h.Source == sensor.SourceInquiry || h.Direction == hotline.HitInbound || h.Nature == hotline.HitInfected {
		return 0
	}
	return max(0, int(h.ToTotal)-len(history.Targets(nil, h.Traffic().Rows)))
}

// addHitRemarks tells the author how the rows of a hit, which may be nil, could mislead.
func (m *Message) addHitRemarks(h *hotline.Hit) {
	if sawAnswer(h) {
		m.addRemark("rows-answer")
	}
	if n := TargetsWithoutRow(h); n > 0 {
		m.addRemark("targets-cut", "count", strconv.Itoa(n))
	}
}

// addCutTargetsRemark counts the targets of cut rows whose party is unknown, or has kept no row.
func (m *Message) addCutTargetsRemark(kept, cut []hotline.TrafficRow, partyOf func(hotline.TrafficRow) string) {
	parties, targets, lost := map[string]bool{}, map[string]bool{"": true}, 0
	for _, row := range kept {
		party := partyOf(row)
		parties[party], targets[row.Target] = party != "", true
	}
	for _, row := range cut {
		if !targets[row.Target] && !parties[partyOf(row)] {
			targets[row.Target] = true
			lost++
		}
	}
	if lost > 0 {
		m.addRemark("targets-cut", "count", strconv.Itoa(lost))
	}
}

// allRemarks returns the remarks, with those on typed marks that the header contradicts. They are
// made last, because the check before signing may narrow the label.
func (m *Message) allRemarks() []remark {
	list := slices.Clone(m.remarks)
	add := func(name string, args ...string) {
		if !slices.ContainsFunc(list, func(r remark) bool { return r.name == name && slices.Equal(r.args, args) }) {
			list = append(list, remark{name: name, args: args})
		}
	}
	if label := m.typedMarks.Label; label != 0 && label < cmp.Or(m.TLP, hotline.TLPAmber) {
		add("rows-label-wider", schema.TLP, label.String())
	}
	// Authors write RETRACTED when they correct an actual statement.
	if status := m.typedMarks.Status; status != "" && status != "RETRACTED" && m.Status == hotline.Actual {
		add("rows-status-other", schema.Status, status, "own", m.Status.String())
	}
	return list
}
