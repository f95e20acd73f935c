package write

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// This file shows what was understood of pasted observations, and takes the officer's corrections.
// A correction is a line at the end of the pasted text, so it is stored and sent with that answer.

// zoneOffsets has the offsets from UTC that are in use.
var zoneOffsets = strings.Fields(`-12:00 -11:00 -10:00 -09:30 -09:00 -08:00 -07:00 -06:00 -05:00 -04:00
	-03:30 -03:00 -02:30 -02:00 -01:00 +00:00 +01:00 +02:00 +03:00 +03:30 +04:00 +04:30 +05:00 +05:30 +05:45
	+06:00 +06:30 +07:00 +08:00 +08:45 +09:00 +09:30 +10:00 +10:30 +11:00 +12:00 +12:45 +13:00 +13:45 +14:00`)

// pastedTable is the data of the template "pasted".
type pastedTable struct {
	Rows      []pastedRow
	More      int      // rows that are not shown
	Zones     []string // offsets to choose from, if a time has no certain zone
	Corrected bool
	Folds     bool           // the means to correct the rows are folded away while the text is settled
	Question  string         // set if the officer must give the fields their roles
	Likely    *reading.Offer // the answer that one action confirms, or nil
	Samples   []pastedSample
	Unread    []pastedQuestion
	Unused    string // names what the text has and no row
	Attached  string // names the parts of a mail that were not read
	Columns   string // names the columns that are not sent
	Skipped   string // names the lines that gave no row

	Indicators     []web.Option
	MoreIndicators bool
	names          []string
}

// HasGuess reports whether a row has a value that the text does not give.
func (t *pastedTable) HasGuess() bool {
	return slices.ContainsFunc(t.Rows, func(row pastedRow) bool {
		return row.Open || row.Time.Guessed || row.Source.Guessed || row.Target.Guessed
	})
}

// IsSettled reports whether all of the text was read without a guess or a correction. t may be nil.
func (t *pastedTable) IsSettled() bool {
	if t == nil || t.Corrected || t.HasGuess() {
		return false
	}
	isDoubtful := func(s pastedSample) bool { return !s.Certain }
	isAllRead := t.Unused == "" && t.Attached == "" && t.Unread == nil
	return t.Question == "" && isAllRead && t.Zones == nil && !slices.ContainsFunc(t.Samples, isDoubtful)
}

// pastedSample is one line of the text, in pieces.
type pastedSample struct {
	assign.Sample
	ID     string
	Pieces []pastedPiece
}

// pastedPiece is a value of a sample with the other roles that it can have, or the text between.
type pastedPiece struct {
	Text           string
	Name           string // of its field, or ""
	Role, RoleName string
	Choices        []web.Option
}

// pastedQuestion asks for a value that the rows lack.
type pastedQuestion struct {
	Text    string
	Answers []web.Option
	Date    bool // the answer is a day
}

type pastedRow struct {
	ID                   string
	Time, Source, Target pastedCell
	Protocol             string
	Count                uint64
	Open                 bool   // the row cannot be signed without a correction
	Claim                string // the line that the officer must judge, or ""
	Corrections          []web.Option
}

type pastedCell struct {
	Text    string
	Guessed bool
}

// pastedText returns the value of the field "observation". A tab at its start or end stays, since
// it marks an empty cell. Invisible characters go, since the next page would spell them out.
func pastedText(value string) string {
	if strings.TrimSpace(value) == "" {
		return ""
	}
	return strings.Trim(strings.Map(func(r rune) rune {
		if r == '\r' || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, split.WithoutColours(value)), " \n")
}

// newPastedTable returns the rows in a field of a form of this kind. It returns nil for other
// fields than "observation". A text that cannot be read has no rows: the form reports it itself.
func (r *request) newPastedTable(i *session.Session, k hotline.Kind, name string, typed form.Answers) *pastedTable {
	if name != schema.Observation {
		return nil
	}
	read, err := i.Composer().ReadObservations(k, typed)
	if err != nil {
		return r.newTableOfNames(strings.Join(typed[name], "\n"))
	}
	if len(read.Rows) == 0 && read.Unassigned == nil {
		return nil
	}
	t := &pastedTable{Corrected: read.Corrected}
	r.addPastedBox(t, read, strings.Join(typed[name], "\n"))
	for _, p := range reading.Unread(read) {
		t.Unread = append(t.Unread, r.newPastedQuestion(p))
	}
	r.addUnreadParts(t, read)
	if read.Unzoned {
		t.Zones = zoneOffsets
	}
	open := read.FirstOpen()
	if t.Question == "" && open != nil && open.Open.Cause == values.InMail {
		t.Question = r.TranslateFormText("rows-mail")
	}
	if t.Question == "" && open != nil && open.Open.Cause == values.MayBeCalled {
		t.Question = r.TranslateFormText("flood-ask-like")
	}
	for n := range read.Rows {
		// The row that keeps the form from being signed is shown wherever it is.
		if row := &read.Rows[n]; n < hotline.MaxTrafficRows || row == open {
			t.Rows = append(t.Rows, r.newPastedRow(row))
		}
	}
	t.More = len(read.Rows) - len(t.Rows)
	return t
}

// addUnreadParts names what is in no row. The review does so too, but the officer chooses the act
// and the addressees before it.
func (r *request) addUnreadParts(t *pastedTable, read *reading.Result) {
	const mostLines = 24
	join := func(list []string) string { return prose.OneLine(strings.Join(list, ", ")) }
	if len(read.Attached) > 0 {
		t.Attached = codebook.Sentence(r.Say("rows-attached", "list", join(read.Attached)))
	}
	if read.Unassigned != nil {
		return // The answer changes the rest.
	}
	var lines []string
	for _, line := range slices.Compact(slices.Clone(read.Skipped)) {
		if len(lines) == mostLines {
			lines = append(lines, "…")
			break
		}
		lines = append(lines, strconv.Itoa(line))
	}
	if len(read.Unused) > 0 {
		t.Unused = codebook.Sentence(r.Say("rows-unused", "list", join(read.Unused)))
	}
	if len(read.Fields) > 0 {
		t.Columns = codebook.Sentence(r.Say("rows-columns", "list", join(read.Fields)))
	}
	if len(lines) > 0 {
		t.Skipped = codebook.Sentence(r.Say("rows-skipped", "list", join(lines)))
	}
}

// newTableOfNames offers the links and names of a text that has no row yet, or returns nil.
func (r *request) newTableOfNames(text string) *pastedTable {
	read, err := reading.Read(reading.Context{Now: r.Now().Std()}, text)
	if err != nil || len(read.Rows) > 0 || reading.Links(read) == nil {
		return nil
	}
	t := &pastedTable{Corrected: read.Corrected}
	r.addPastedBox(t, read, text)
	return t
}

// addPastedBox adds the marked samples of a text, and the likely reading of those in doubt.
func (r *request) addPastedBox(t *pastedTable, read *reading.Result, text string) {
	box := reading.NewBox(read, text)
	unknown := indicators.FilterUnrecognised(box.Names)
	t.names = slices.DeleteFunc(box.Names, func(name string) bool { return slices.Contains(unknown, name) })
	// A browser keeps a menu open as long as its element stays, so each text has its own.
	version := crc32.ChecksumIEEE([]byte(text))
	for n, sample := range box.Samples {
		t.Samples = append(t.Samples, r.newPastedSample(sample, fmt.Sprintf("sample-%d-%d", n, version)))
	}
	t.Likely = box.Likely
	switch q := read.Unassigned; {
	case q != nil && q.MayBeProxied():
		t.Question = r.TranslateFormText("rows-forwarded", "line", strconv.Itoa(q.Line))
	case box.Likely != nil:
		t.Question = r.TranslateFormText("rows-likely", "line", strconv.Itoa(q.Line))
	case q != nil:
		t.Question = r.TranslateFormText("rows-assign", "line", strconv.Itoa(q.Line))
	}
}

func (r *request) newPastedSample(sample assign.Sample, id string) pastedSample {
	x := pastedSample{Sample: sample, ID: id}
	for _, piece := range sample.Pieces {
		p := pastedPiece{Text: piece.Text, Name: piece.Name, Role: string(piece.Role)}
		p.RoleName = r.TranslateFormText("role-" + cmp.Or(p.Role, "none"))
		for _, c := range piece.Choices {
			p.Choices = append(p.Choices,
				web.Option{Value: c.Correction, Text: r.TranslateFormText("role-" + cmp.Or(string(c.Role), "none"))})
		}
		x.Pieces = append(x.Pieces, p)
	}
	return x
}

func (r *request) newPastedQuestion(p *values.Problem) pastedQuestion {
	ask := func(key codebook.Key) string {
		return r.Text(key, "line", strconv.Itoa(p.Line), "text", prose.OneLine(p.Text))
	}
	switch p.Cause {
	case values.PortSide:
		return pastedQuestion{Text: ask("write.row-ask-port"), Answers: []web.Option{
			{Value: correction.PortOfTarget, Text: r.TranslateFormText("role-target")},
			{Value: correction.PortOfSource, Text: r.TranslateFormText("role-source")},
			{Value: correction.WithoutPort, Text: r.TranslateFormText("role-none")}}}
	case values.UnknownDate:
		return pastedQuestion{Text: ask("write.row-ask-date") + " " + r.TranslateFormText("row-no-time"), Date: true}
	}
	q := pastedQuestion{Text: ask("write.row-ask-zone") + " " + r.TranslateFormText("row-no-time")}
	if values.IsZone(p.Text) { // Another time of the text has it.
		q.Answers = []web.Option{{Value: correction.SetZone(p.Text), Text: p.Text}}
	}
	return q
}

// offerIndicators offers the links, domains and hashes of the text in a form that takes indicators.
// None is ticked at first, because every complaint has the victim's own. t may be nil.
func (t *pastedTable) offerIndicators(a form.Answers) {
	const most = 16
	if t == nil {
		return
	}
	for _, name := range t.names[:min(len(t.names), most)] {
		t.Indicators = append(t.Indicators, web.Option{Value: name, Chosen: slices.Contains(a[schema.Indicator], name)})
	}
	t.MoreIndicators = len(t.names) > most
}

func postedCorrections(sent url.Values) (list []string) {
	if zone := sent.Get("rows-zone"); zone != "" {
		list = append(list, correction.SetZone(zone))
	}
	if day := strings.TrimSpace(sent.Get("rows-date")); correction.IsDate(day) {
		list = append(list, correction.SetDate(day))
	}
	if correction := sent.Get("rows-correction"); correction != "" {
		list = append(list, correction)
	}
	return list
}

// withTickedIndicators returns a posted form whose indicators follow the ticks that have changed.
// The others change nothing, so that an indicator can also be deleted from its own field.
func withTickedIndicators(sent url.Values) url.Values {
	before, now := sent["rows-ticked"], sent["rows-indicator"]
	if slices.Equal(before, now) {
		return sent
	}
	list := slices.DeleteFunc(strings.Split(officer.Typed(strings.Join(sent[schema.Indicator], "\n")), "\n"), func(line string) bool {
		return slices.Contains(before, line) && !slices.Contains(now, line)
	})
	for _, name := range now {
		if !slices.Contains(before, name) && !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	sent = maps.Clone(sent)
	sent[schema.Indicator] = []string{strings.Join(list, "\n")}
	return sent
}

func (r *request) newPastedRow(row *reading.Row) pastedRow {
	const (
		ofTime  = values.GuessedZone | values.GuessedDay | values.NoTime
		ofRoles = values.GuessedRoles | values.AgainstBorder
	)
	has := func(g values.Guess) bool { return row.Guessed&g != 0 }
	// No time is today's for a clock at 0, so each keeps its date, which may be the guess.
	start := row.TrafficRow
	start.Last = 0 // the author sees the end of every period, the table only that of a long one
	cells := words.NewTrafficTable(hotline.Traffic{Rows: []hotline.TrafficRow{start}}, 1, 0).Rows[0]
	if has(values.NoTime) {
		cells.Seen = r.TranslateFormText("row-undated")
	} else if row.Last != 0 {
		cells.Seen += " – " + web.UTCTime(row.Last, row.First)
	}
	x := pastedRow{ID: "row-" + row.Key, Protocol: cells.Protocol, Count: cells.Count, Open: row.Open != nil,
		Time:   pastedCell{cells.Seen, has(ofTime)},
		Source: pastedCell{cells.Source, has(ofRoles) || has(values.GuessedPort) && row.SourcePort != 0},
		Target: pastedCell{cells.Target, has(ofRoles) || has(values.GuessedPort) && row.TargetPort != 0}}
	offer := func(correction string, text codebook.Key) {
		x.Corrections = append(x.Corrections, web.Option{Value: correction, Text: r.Text(text)})
	}
	if row.Open != nil && row.Open.Cause == values.DayOrMonth {
		offer(correction.DayFirst, "write.row-day-first")
		offer(correction.MonthFirst, "write.row-month-first")
	}
	if row.Open != nil && row.Open.Cause == values.TimeElsewhere {
		x.Time.Guessed = true
		offer(row.Open.UseTime(), "write.row-use-time")
		offer(row.Open.IgnoreTime(), "write.row-ignore-time")
	}
	if row.IsUnproven() {
		x.Claim = prose.OneLine(row.Open.Text)
	}
	if row.Open != nil && row.Open.Cause == values.MayBeCalled {
		offer(row.KeepKind(), "write.row-keep-kind")
		offer(row.DropKind(), "write.row-drop-kind")
		return x
	}
	if has(ofRoles) || row.Open != nil && row.Open.Cause == values.Direction {
		offer(row.Confirm(), "write.row-confirm")
	}
	offer(row.Swap(), "write.row-swap")
	offer(row.Drop(), "write.row-drop")
	return x
}
