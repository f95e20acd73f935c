package reading

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

const (
	firstUserPort      = 1024  // lower ports are reserved for services
	firstClientPort    = 10000 // from here on, a port is more likely a client's than a service's
	firstEphemeralPort = 32768 // from here on, systems give ports to their clients
)

// judge makes rows of the records of one document.
type judge struct {
	Context
	*document
	order dateOrder
	seen  map[string]int // how often each text has given a row
	// opened holds the connections whose first packet the text has shown so far.
	opened  map[hotline.TrafficRow]bool
	undated Undated // the copied rows whose time was not observed
}

func (j *judge) addRows() *Problem {
	j.seen, j.opened, j.order = map[string]int{}, map[hotline.TrafficRow]bool{}, j.corrections.order
	j.countMidnights()
	j.readUndatedNotes()
	j.skipTeardowns()
	if j.order == 0 {
		for _, r := range j.records {
			j.order |= r.first.order | r.last.order | r.day.order
		}
	}
	hasData := slices.ContainsFunc(j.records, func(r *record) bool { return !r.isSentence() })
	var rows, mentions []Row
	for _, r := range j.records {
		if hasData && r.isSentence() && len(r.sources)+len(r.targets) == 0 {
			j.skip(r.line, r.plain...)
			continue
		}
		if r.unassigned != nil {
			j.ask(r)
			continue
		}
		list, wrong := j.rowsOf(r)
		if wrong != nil {
			wrong.Line = cmp.Or(wrong.Line, r.line)
			return wrong
		}
		if r.isSentence() && (hasData || !r.logged && r.day.month == 0) {
			mentions = append(mentions, list...)
		} else {
			rows = append(rows, list...)
		}
	}
	rows = j.withoutReplies(j.withMentions(rows, mentions))
	if j.assigned != nil {
		j.Assigned = newQuestion(j.assigned, j.assignedLine)
	}
	used := map[string]bool{}
	for _, row := range rows {
		if used[row.Source], used[row.Target] = true, true; !j.corrections.dropped[row.Key] {
			j.Rows = append(j.Rows, row)
		}
	}
	j.Unused = slices.DeleteFunc(j.Unused, func(text string) bool { return used[text] })
	slices.Sort(j.Skipped)
	j.Skipped = slices.Compact(j.Skipped)
	return nil
}

// ask makes the question about the first record whose fields have no certain roles.
func (j *judge) ask(r *record) {
	if v := r.unassigned; j.Unassigned == nil {
		if v.list == nil {
			v = splitPositions(v.text)
		}
		j.Unassigned = newQuestion(j.withParts(v), r.line)
	}
}

func (j *judge) readUndatedNotes() {
	var copied []hotline.TrafficRow
	for _, r := range j.records {
		if r.exact != nil {
			copied = append(copied, *r.exact)
		}
	}
	j.undated.Read(copied, j.corrections.undated)
}

// skipTeardowns leaves out the end of each connection whose start, which has the roles, is there.
func (j *judge) skipTeardowns() {
	type connection struct {
		number string
		a, b   netip.Addr
	}
	built := map[connection]bool{}
	for _, r := range j.records {
		if r.connection != "" && r.has(sourceField) && r.has(targetField) {
			a, b := r.sources[0].addr, r.targets[0].addr
			built[connection{r.connection, a, b}], built[connection{r.connection, b, a}] = true, true
		}
	}
	j.records = slices.DeleteFunc(j.records, func(r *record) bool {
		ended := len(r.plain) == 2 && built[connection{r.connection, r.plain[0].addr, r.plain[1].addr}]
		if ended {
			j.skip(r.line)
		}
		return ended
	})
}

// isSentence reports whether a record comes from running text, such as a mail's first paragraph.
func (r *record) isSentence() bool {
	hasPort := func(e end) bool { return e.port != 0 }
	return r.wordy && !r.named && !r.first.hasClock && r.sourcePort == 0 && !slices.ContainsFunc(r.sources, hasPort) &&
		!slices.ContainsFunc(r.plain, hasPort) && len(strings.Fields(r.text)) > len(r.plain)+2
}

func (j *judge) skip(line int, ends ...end) {
	j.Skipped = append(j.Skipped, line)
	for _, e := range ends {
		addName(&j.Unused, e.address())
	}
}

// withMentions adds the rows of sentences, unless they only announce the other rows.
func (j *judge) withMentions(rows, mentions []Row) []Row {
	known := map[string]bool{}
	for _, row := range rows {
		known[direction(row.Source, row.Target)], known[direction(row.Source, "")], known[direction("", row.Target)] = true, true, true
	}
	for _, m := range mentions {
		if known[direction(m.Source, m.Target)] || m.Guessed&GuessedRoles != 0 && known[direction(m.Target, m.Source)] {
			j.skip(m.Line)
		} else {
			rows, known[direction(m.Source, m.Target)] = append(rows, m), m.TargetPort == 0
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return a.Line - b.Line })
	return rows
}

// withoutReplies removes the victim's answers from a capture of both directions.
func (j *judge) withoutReplies(rows []Row) []Row {
	requests := map[hotline.TrafficRow]bool{}
	// An answer shows which end began, whatever the territory suggests.
	answered := map[hotline.TrafficRow]bool{}
	// An ICMP error answers a packet of any protocol and port.
	sent := map[string]bool{}
	// firstLine has the flows as the text writes them.
	firstLine := map[hotline.TrafficRow]int{}
	for _, row := range slices.Backward(rows) {
		if !row.swapped {
			firstLine[flowOf(row.TrafficRow)] = row.Line
		}
		if row.answer {
			answered[reversed(flowOf(row.TrafficRow))] = true
		} else {
			sent[direction(row.Source, row.Target)] = true
		}
	}
	for _, row := range rows {
		if f := flowOf(row.TrafficRow); !row.answer && answered[f] && !requests[reversed(f)] && f != reversed(f) {
			requests[f] = true
		}
	}
	for _, against := range []Guess{0, AgainstBorder} {
		for _, row := range rows {
			if !row.answer && row.Guessed&AgainstBorder == against && row.Source != row.Target && !requests[reversed(flowOf(row.TrafficRow))] &&
				row.Source != "" && row.Target != "" && (row.SourcePort != 0 || strings.Contains(row.Protocol, "ICMP")) {
				requests[flowOf(row.TrafficRow)] = true
			}
		}
	}
	// If the ports, or else the order, make the chosen row the reply, its source is a victim or a
	// reflector. Only a person knows which.
	for i, row := range rows {
		f := flowOf(row.TrafficRow)
		if back := firstLine[reversed(f)]; back > 0 && requests[f] && !answered[f] && !j.opened[f] && !j.isExact(row.Line) &&
			cmp.Or(portRank(f.SourcePort)-portRank(f.TargetPort), back-firstLine[f]) < 0 {
			rows[i].Guessed |= GuessedRoles
			rows[i].Open = &Problem{Line: row.Line, Text: row.Direction(false), Cause: Direction}
		}
	}
	return slices.DeleteFunc(rows, func(row Row) bool {
		f := flowOf(row.TrafficRow)
		reply := requests[reversed(f)] || row.swapped && requests[f] && firstLine[f] > 0 ||
			row.answer && strings.Contains(row.Protocol, "ICMP") && sent[direction(row.Target, row.Source)]
		if reply = reply && !j.isExact(row.Line); reply {
			j.skip(row.Line)
		}
		return reply
	})
}

// isExact reports whether a line is a row in Hotline's own form, which is taken as it is.
func (j *judge) isExact(line int) bool {
	i, ok := slices.BinarySearchFunc(j.records, line, func(r *record, line int) int { return r.line - line })
	return ok && j.records[i].exact != nil
}

func flowOf(r hotline.TrafficRow) hotline.TrafficRow {
	return hotline.TrafficRow{Source: r.Source, SourcePort: r.SourcePort, Target: r.Target, TargetPort: r.TargetPort}
}

func reversed(r hotline.TrafficRow) hotline.TrafficRow {
	r.Source, r.SourcePort, r.Target, r.TargetPort = r.Target, r.TargetPort, r.Source, r.SourcePort
	return r
}

// rowsOf returns the rows of one record.
func (j *judge) rowsOf(r *record) (rows []Row, wrong *Problem) {
	if r.exact != nil {
		rows = []Row{{TrafficRow: *r.exact}}
		if j.undated.Has(*r.exact) {
			rows[0].Guessed = NoTime
		}
	} else {
		row := Row{TrafficRow: hotline.TrafficRow{Protocol: r.protocol, Count: r.count}, Guessed: r.guessed}
		if wrong := j.setTimes(&row, r); wrong != nil {
			return nil, wrong
		}
		j.usePublicEnds(r)
		if rows, wrong = j.withEnds(row, r); wrong != nil {
			return nil, wrong
		}
	}
	text := r.text
	if len(rows) > 16 { // a long line must not be hashed again for each of its rows
		text = rowKey(text)
	}
	for i := range rows {
		row := &rows[i]
		j.seen[text]++
		row.Line, row.Key = r.line, rowKey(fmt.Sprint(j.seen[text], text))
		// The sender of an answer is mostly the victim, but in a reflected attack it is the source.
		if row.answer = j.isAnswer(r, row); row.answer {
			row.Guessed, row.Open = row.Guessed|GuessedRoles, problem(Direction, r.text)
		}
		if r.exact == nil && !j.confirms(cmp.Or(r.way, j.way), row) {
			row.Guessed, row.Open = row.Guessed|GuessedRoles, problem(Direction, r.text)
		}
		j.checkDirection(row, r)
		if r.exact == nil {
			row.Open = cmp.Or(row.Open, j.openTime(r))
		}
		if row.Open != nil {
			row.Open.Line = r.line
		}
		check := row.TrafficRow
		if check.First = max(check.First, 1); check.Validate() != nil {
			return nil, problem(Unreadable, r.text)
		}
	}
	return rows, nil
}

// checkDirection applies a person's correction, or else compares the roles with the territory.
func (j *judge) checkDirection(row *Row, r *record) {
	if keep, corrected := j.corrections.directions[direction(row.Source, row.Target)]; corrected {
		if row.Guessed, row.Open, row.answer = row.Guessed&^GuessedRoles, nil, false; !keep {
			row.TrafficRow, row.swapped = reversed(row.TrafficRow), true
		}
		return
	}
	source, _ := netip.ParseAddr(row.Source)
	target, _ := netip.ParseAddr(row.Target)
	if j.side(source) < 0 && j.side(target) >= 0 || j.side(target) > 0 && j.side(source) == 0 {
		// In an unknown log, "to" and arrows may describe the answer to an attack.
		if row.Guessed |= AgainstBorder; row.Guessed&GuessedRoles != 0 || r.logged && r.packet.flags != syn {
			row.Open = problem(Direction, direction(row.Source, row.Target))
		}
	}
}

// side returns 1 for an address where sources are expected, -1 for another, and 0 if that is not
// known.
func (j *judge) side(addr netip.Addr) int {
	switch {
	case j.IsSource == nil || !addr.IsValid():
		return 0
	case j.IsSource(addr):
		return 1
	}
	return -1
}

// withEnds returns a copy of row for each pair of source and target in a record.
func (j *judge) withEnds(row Row, r *record) (rows []Row, wrong *Problem) {
	sources, targets, plain := slices.Compact(r.sources), slices.Compact(r.targets), slices.Compact(r.plain)
	add := func(row Row, source, target end) {
		row.Source, row.SourcePort = source.address(), cmp.Or(source.port, r.sourcePort)
		row.Target, row.TargetPort = target.address(), cmp.Or(target.port, r.targetPort)
		if r.port != 0 && row.TargetPort == 0 {
			if row.TargetPort = r.port; row.Target == "" && row.SourcePort == 0 {
				row.Guessed |= GuessedPort
			}
		} else if r.port != 0 && r.targetPort != 0 && r.port != r.targetPort && row.SourcePort == 0 {
			row.SourcePort, row.Guessed = r.port, row.Guessed|GuessedPort
		}
		if strings.Contains(row.Protocol, "ICMP") { // Logs put its type and code where ports would be.
			row.SourcePort, row.TargetPort = 0, 0
		}
		if row.Source+row.Target != "" {
			rows = append(rows, row)
		} else {
			j.skip(r.line)
		}
	}
	switch stated := len(sources) + len(targets); {
	case len(plain) == 0:
	case stated == 0 && !j.isConnection(r, plain):
		for _, e := range plain {
			one, source := row, j.side(e.addr) > 0 || j.IsSource == nil && j.Inbound
			// A log names its client more often than itself, so its one address may be the source.
			if one.Guessed |= GuessedRoles; !source && r.logged || r.twoWay {
				one.Open = problem(Direction, r.text)
			}
			if source {
				add(one, e, end{})
			} else {
				add(one, end{}, e)
			}
		}
		return rows, nil
	case stated == 0:
		sources, targets = j.orderPair(&row, r, plain[0], plain[1])
	case len(sources) > 0 && len(targets) > 0:
		j.noteUnused(plain...)
	default:
		if row.Guessed |= GuessedRoles; len(sources) == 0 {
			sources = plain
		} else {
			targets = plain
		}
		if r.wordy || r.named { // Only in a typed row is the rest surely the other end.
			row.Open = problem(Direction, r.text)
		}
	}
	if len(sources) > 1 && len(targets) > 1 {
		return nil, problem(Unreadable, r.text) // The line does not say which belong together.
	}
	at := func(list []end, i int) end {
		if len(list) == 0 {
			return end{}
		}
		return list[min(i, len(list)-1)]
	}
	for i := range max(len(sources), len(targets)) {
		add(row, at(sources, i), at(targets, i))
	}
	return rows, nil
}

// isConnection reports whether addresses without roles are the two ends of one connection, and not
// a list.
func (j *judge) isConnection(r *record, list []end) bool {
	if len(list) != 2 {
		return false
	}
	if r.connection != "" {
		return true
	}
	a, b := list[0], list[1]
	if across := j.side(a.addr) != j.side(b.addr); across {
		return r.twoWay || r.wordy || r.first.hasClock || r.protocol != "" || a.port|b.port|r.sourcePort|r.targetPort != 0
	}
	return r.twoWay || r.sourcePort != 0 || (a.port >= firstClientPort) != (b.port >= firstClientPort) ||
		(r.wordy || j.IsSource == nil) && (r.first.hasClock || r.protocol != "")
}

// orderPair decides which end of a connection is the source. Order, territory and ports each give a
// hint. Two must agree, and only the order may be against them; otherwise a person decides.
func (j *judge) orderPair(row *Row, r *record, a, b end) (sources, targets []end) {
	border, ports := cmp.Compare(j.side(a.addr), j.side(b.addr)), 0
	if a.port != 0 && b.port != 0 && (a.port >= firstClientPort) != (b.port >= firstClientPort) {
		ports = cmp.Compare(a.port, b.port)
	}
	sure := border > 0 && ports >= 0 || border < 0 && ports < 0 || j.IsSource == nil && ports > 0
	if row.Guessed |= GuessedRoles; !sure || r.wordy || r.named || r.twoWay && ports == 0 {
		row.Open = problem(Direction, r.text)
	}
	if sure && border < 0 {
		a, b = b, a
	}
	return []end{a}, []end{b}
}

// stampsAbove returns how many lines with a date or a time come before a record.
func (j *judge) stampsAbove(r *record) int {
	i, _ := slices.BinarySearchFunc(j.stamps, r.line, func(s lineStamp, line int) int { return s.line - line })
	return i
}

// countMidnights follows the times of day below each date. A step from late evening to early
// morning passes midnight; a longer way round is more likely a list in another order.
func (j *judge) countMidnights() {
	const step = 18 * time.Hour
	var before *record
	for _, r := range j.records {
		if !r.first.hasClock || r.first.month != 0 || r.day.month != 0 {
			continue
		}
		if before != nil && j.stampsAbove(before) == j.stampsAbove(r) {
			switch r.daysLater = before.daysLater; {
			case before.first.clock-r.first.clock >= step:
				r.daysLater++
			case r.first.clock-before.first.clock >= step && r.daysLater > 0: // lines out of order
				r.daysLater--
			}
		}
		before = r
	}
}

// stampsOf returns the start and the end of a record, and the time in another line that has
// completed them, if any. That is only a proposal until a person accepts it.
func (j *judge) stampsOf(r *record) (first, last stamp, from *lineStamp) {
	first, last = r.first, r.last
	if !first.hasClock && last.hasClock {
		first, last = last, stamp{}
	}
	first.date = cmp.Or(first.date, r.day)
	// The nearest line above counts, or the only one of the text.
	if i := j.stampsAbove(r); first.month == 0 && (i > 0 || len(j.stamps) == 1) && j.stamps[max(i-1, 0)].line != r.line {
		around := &j.stamps[max(i-1, 0)]
		switch use, decided := j.corrections.times[around.String()]; {
		case decided && !use:
		case first.isZero() && around.first.hasClock:
			first, last, from = around.first, around.last, around
			first.date = around.day.date
		case around.day.month != 0 && (first.hasClock || !around.ofRow):
			first.date, from = around.day.date, around
		}
	}
	if !first.hasClock && first.month != 0 { // A day by itself is the whole day.
		last.date, last.clock, last.hasClock = cmp.Or(last.date, first.date), 24*time.Hour-time.Second, true
	}
	first.zone = cmp.Or(first.zone, last.zone, r.zone)
	last.zone = cmp.Or(last.zone, first.zone)
	return first, last, from
}

// zoneAround returns the zone that a person chose, or that the text states for a line.
func (j *judge) zoneAround(line int) zone {
	if j.corrections.zone.at != nil || len(j.zones) == 0 {
		return j.corrections.zone
	}
	i, _ := slices.BinarySearchFunc(j.zones, line+1, func(z lineZone, line int) int { return z.line - line })
	return j.zones[max(i-1, 0)].zone
}

// latest returns the time after which nothing in the text can have happened.
func (j *judge) latest() time.Time {
	now := j.Now.Add(hotline.SkewMark)
	if !j.sent.isZero() {
		if sent, _, wrong := j.sent.resolve(0, zone{}, now); wrong == nil && sent.Before(now) {
			return sent.Add(hotline.SkewMark)
		}
	}
	return now
}

// openTime returns what a person must settle about the time of a record, or nil.
func (j *judge) openTime(r *record) *Problem {
	first, last, from := j.stampsOf(r)
	if from != nil && !j.corrections.times[from.String()] {
		return problem(TimeElsewhere, from.String())
	}
	for _, s := range []stamp{first, last} {
		if !s.isZero() {
			if _, _, open := s.resolve(j.order, j.zoneAround(r.line), j.latest()); open != nil {
				return open
			}
		}
	}
	return nil
}

func (j *judge) setTimes(row *Row, r *record) *Problem {
	first, last, from := j.stampsOf(r)
	if first.month == 0 && j.unreadDate != nil {
		return j.unreadDate
	} else if first.isZero() {
		row.Guessed |= NoTime
		return nil
	}
	around := j.zoneAround(r.line)
	start, guessed, open := first.resolve(j.order, around, j.latest())
	if open != nil && open.Cause == Unreadable {
		return open
	}
	if later := start.AddDate(0, 0, r.daysLater); from != nil && !later.After(j.latest().Add(maxOffset*time.Second)) {
		start = later
	}
	j.Unzoned = j.Unzoned || guessed&GuessedZone != 0 || first.zone.at == nil && j.corrections.zone.at != nil
	row.First, row.Guessed = hotline.Time(start.UnixMilli()), row.Guessed|guessed
	if !last.hasClock {
		return nil
	}
	// An end without a day is the next such time.
	latest := start.Add(24*time.Hour - time.Millisecond)
	if last.month != 0 {
		latest = start.AddDate(0, 6, 0)
	}
	end, _, unread := last.resolve(j.order, around, latest)
	switch {
	case unread != nil && unread.Cause == Unreadable:
		return unread
	case open == nil && unread == nil && (end.Before(start) || last.month == 0 && last.clock < first.clock && end.Sub(start) > 12*time.Hour):
		return problem(EndBeforeStart, r.text)
	case end.UnixMilli() > start.UnixMilli():
		row.Last = hotline.Time(end.UnixMilli())
	}
	return nil
}

// dateUndatedRows gives the time of detection to the rows that have none.
func (r *Result) dateUndatedRows(c Context) {
	at := hotline.Time(c.Detected.UnixMilli())
	if c.Detected.IsZero() {
		at = hotline.Time(c.Now.Truncate(time.Second).UnixMilli())
		for _, row := range r.Rows {
			at = min(at, cmp.Or(row.First, at))
		}
	}
	for i := range r.Rows {
		r.Rows[i].First = cmp.Or(r.Rows[i].First, at)
	}
}
