package reading

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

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
	opened   map[hotline.TrafficRow]bool
	undated  Undated     // the copied rows whose time was not observed
	years    map[int]int // see yearNear
	zoned    *stamp      // see zoneBeside
	lastDate stamp       // the latest date that the text gives with its year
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
	rows, wrong := j.rowsOfRecords()
	if wrong != nil {
		return wrong
	}
	rows = j.withoutReplies(rows)
	if j.assigned != nil {
		j.Assigned = j.questionAbout(j.assigned)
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

// rowsOfRecords returns the rows of all records, and asks about the first without certain roles.
func (j *judge) rowsOfRecords() (rows []Row, wrong *Problem) {
	has := contentOf(j.records)
	if j.unreadProse != nil && !has.records {
		return nil, j.unreadProse
	}
	var mentions []Row
	for _, r := range j.records {
		if has.isAround(r) {
			j.newest, j.Skipped = nil, append(j.Skipped, r.line)
			j.noteUnusedAddresses(r.text)
			continue
		} else if r.unassigned {
			if j.Unassigned == nil {
				j.Unassigned = j.questionAbout(r)
			}
			continue
		}
		list, wrong := j.rowsOf(r)
		if wrong != nil {
			wrong.Line = cmp.Or(wrong.Line, r.line)
			return nil, wrong
		}
		if has.mayRepeat(r) {
			mentions = append(mentions, list...)
		} else {
			rows = append(rows, list...)
		}
	}
	return j.withMentions(rows, mentions), nil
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

func (j *judge) skip(line int) { j.Skipped = append(j.Skipped, line) }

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
	var openTime *Problem
	if r.exact != nil {
		rows = []Row{{TrafficRow: *r.exact}}
		if j.undated.Has(*r.exact) {
			rows[0].Guessed = NoTime
		}
	} else {
		row := Row{TrafficRow: hotline.TrafficRow{Protocol: r.protocol, Count: r.count}, Guessed: r.guessed}
		if openTime, wrong = j.setTimes(&row, r); wrong != nil {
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
			j.placePort(row, r)
		}
		if row.Open = cmp.Or(row.Open, openTime); row.Open != nil {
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
		switch { // placePort deals with the other cases.
		case r.port == 0:
		case row.TargetPort == 0 && (row.Source == "" || row.SourcePort != 0 || row.Target != "" && !r.portAfterSource):
			row.TargetPort = r.port
		case r.targetPort != 0 && r.port != r.targetPort && row.SourcePort == 0:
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
			// A log names its client more often than itself.
			one, source := row, j.side(e.addr) > 0 || j.IsSource == nil && j.Inbound || r.logged
			if one.Guessed |= GuessedRoles; r.twoWay {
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
