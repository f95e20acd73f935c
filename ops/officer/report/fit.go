package report

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"unicode"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/ops/officer/view"
)

// The measures of report.css. The page has no script, so this file estimates what a browser will
// do, and errs towards a short page. Widths are in em, and heights in points.
const (
	pageWidth, pageHeight = 538.0, 785.0 // points within the margins
	pixel                 = 0.75         // points
	// The sizes of type in points. That of the lead is page.Points.
	titleSize, recordSize = 17.0, 10.0
	accountScale          = 1.1 // of the lead
	lineHeight            = 1.3 // em
	frame                 = 118 // the head without its title, the foot, and the heading of the table
	heading               = 23
	rowPadding            = 0.15 // lines
	timeColumn            = 10.0 // of a list
	otherColumns          = 18.0 // of the table, beside the text
	// leastForSayings is the room that lists must leave for the statements.
	leastForSayings = 4.5 * recordSize * lineHeight

	mostLinesOfItem        = 2
	mostLinesOfLastWords   = 3
	mostLinesOfTranslation = 8
)

// heightOf returns the height of a text across the page.
func heightOf(lead, text string, size float64) float64 {
	return (float64(linesOf(lead, text, pageWidth/size)) + rowPadding) * size * lineHeight
}

// fit shortens the page until it fits on one sheet.
func (p *page) fit(picture *timeline.Timeline) {
	size := float64(p.Points)
	p.Title = p.shorten("", p.Title, pageWidth/titleSize/boldWidth, 2)
	room := pageHeight - frame - heightOf(p.Title, "", titleSize) - heightOf("", p.About, recordSize) -
		float64(len(p.Warnings))*recordSize*lineHeight
	if p.Summary != "" {
		room -= heading + heightOf("", p.Summary, size)
	}
	if len(picture.Acts) > 0 {
		room -= pixel * picture.Height(p.Book, pageWidth/pixel,
			func(text string, em float64) int { return linesOf(text, "", em*boldWidth) })
	}
	all := slices.Concat(p.Lead, p.Record)
	if p.Addresses != nil {
		all = append(all, p.Addresses)
	}
	for n, s := range all {
		if n == len(p.Lead) {
			size = recordSize
		}
		room -= p.fitSection(s, size)
	}
	least := leastForSayings
	// Before the timeline goes, the table gives up what the reader has been told already.
	p.yields = len(picture.Acts) > 0 && p.Points == recordSize
	if len(p.Said) == 0 {
		least = -heading
	} else if p.yields {
		least = 0
	}
	for room < least { // the longest list loses its last line
		p.crowded = true
		s := slices.MaxFunc(all, func(a, b *section) int { return len(a.Lines) - len(b.Lines) })
		n := len(s.Lines) - 1
		if n < 1 {
			break
		}
		room, s.Lines, p.left.lines = room+s.Lines[n].height, s.Lines[:n], p.left.lines+1
	}
	for _, s := range p.Lead {
		if s.ID == "decide" || s.ID == "wait" { // the most urgent have stayed, and are read by their time
			slices.SortStableFunc(s.Lines, func(a, b *line) int { return cmp.Compare(a.Time, b.Time) })
		}
	}
	p.fitSayings(pageWidth/recordSize-otherColumns, room/recordSize/lineHeight)
}

// fitSection shortens a list, and returns the height of its section.
func (p *page) fitSection(s *section, size float64) (height float64) {
	if over := len(s.Lines) - s.most; over > 0 {
		s.Lines, p.left.lines = s.Lines[:s.most], p.left.lines+over
	}
	for _, x := range s.Account {
		height += heightOf(x.Lead, x.Text, size*accountScale)
	}
	width, most := pageWidth/size-timeColumn, mostLinesOfItem
	if s.ID == "last" || s.ID == "cases" {
		most = mostLinesOfLastWords
	}
	for _, l := range s.Lines {
		if s.ID == "last" { // it may hold a long translation
			l.Text = p.shorten(l.Lead, l.Text, width/boldWidth, most)
		}
		lead := l.Lead + " · " + l.Text
		l.Words = p.shorten(lead, l.Words, width, max(most, linesOf(lead, "", width)))
		l.height = (float64(linesOf(lead, l.Words, width)) + rowPadding) * size * lineHeight
		height += l.height
	}
	return heading + max(height, size*lineHeight)
}

// fitSayings first gives each statement a line. If that is too much, it drops the oldest of those
// that weigh least. Then it gives what room is left to the texts that weigh most, the newest first.
// room is in lines.
func (p *page) fitSayings(width, room float64) {
	byWeight := slices.Clone(p.Said)
	slices.Reverse(byWeight)
	slices.SortStableFunc(byWeight, func(a, b *saying) int { return cmp.Compare(b.weight, a.weight) })
	days := map[string]bool{}
	take := func(lines float64) bool {
		if lines > room {
			return false
		}
		room -= lines
		return true
	}
	for _, x := range byWeight {
		most := mostLinesOfItem
		if x.translated { // the reader may understand nothing else
			most = mostLinesOfTranslation
		}
		x.What = p.shorten("", x.What, width/boldWidth, most)
		day, rows := minute(x.at)[:10], max(linesOf(x.What, "", width), len(x.Read))
		if x.weight >= urgent { // an ultimatum comes last
			rows = max(rows, min(linesOf(x.What, x.Words, width), 3))
		}
		need := float64(rows) + rowPadding
		if !days[day] {
			need += 1 + rowPadding
		}
		if take(need) {
			x.rows, days[day] = rows, true
		} else if x.weight >= urgent && !(x.told && p.yields) {
			p.crowded = true
		}
	}
	// Each round adds a line to each text, so that one long text does not starve the others.
	for grown := true; grown; {
		grown = false
		for _, x := range byWeight {
			if x.rows > 0 && linesOf(x.What, x.Words, width) > x.rows && take(1) {
				x.rows, grown = x.rows+1, true
			}
		}
	}
	p.Said = slices.DeleteFunc(p.Said, func(x *saying) bool { return x.rows == 0 })
	p.left.statements = len(byWeight) - len(p.Said)
	for i, x := range p.Said {
		x.Words = p.shorten(x.What, x.Words, width, x.rows)
		if day := minute(x.at)[:10]; i == 0 || day != minute(p.Said[i-1].at)[:10] {
			x.Day = day
		}
	}
}

// shorten returns as much of a text as fits into some lines after a lead, with its addresses kept
// apart from right-to-left words. It counts a text that it cuts. It never cuts within a word that
// could be an address, because a part of an address is another address.
func (p *page) shorten(lead, text string, width float64, lines int) string {
	if text == "" || linesOf(lead, text, width) <= lines {
		return view.IsolateAddresses(text)
	}
	p.left.texts++
	runes := []rune(codebook.WithoutIsolates(text))
	n := sort.Search(len(runes)+1, func(n int) bool { return linesOf(lead, string(runes[:n])+" …", width) > lines })
	n = max(0, min(n, len(runes))-1)
	begin, end := n, n
	for begin > 0 && isASCIIWord(runes[begin-1]) {
		begin--
	}
	for end < len(runes) && isASCIIWord(runes[end]) {
		end++
	}
	if end > n && end-begin <= longestAddress {
		n = begin
	}
	return view.IsolateAddresses(strings.TrimSpace(string(runes[:n])) + " …")
}

// longestAddress is the length of an IPv6 network, written out and defanged.
const longestAddress = 60

func isASCIIWord(r rune) bool { return r > ' ' && r <= '~' }

// boldWidth is how much wider bold type is.
const boldWidth = 1.13

// linesOf estimates the lines that a lead in bold and a quoted text take.
func linesOf(lead, text string, width float64) int {
	lines, used := 1, 0.0
	add := func(text string, factor float64) {
		for word := range strings.FieldsSeq(text) {
			w := 0.0
			for _, r := range word {
				w += factor * emOf(r)
			}
			// Chinese breaks anywhere. Another word goes to the next line whole.
			if used > 0 && used+w > width && !strings.ContainsFunc(word, func(r rune) bool { return unicode.Is(unicode.Han, r) }) {
				lines, used = lines+1, 0
			}
			for used += w; used > width; used -= width - 1 {
				lines++
			}
			used += factor * emOf(' ')
		}
	}
	if add(lead, boldWidth); text != "" {
		add("“"+text+"”", 1)
	}
	return lines
}

// emOf estimates the width of a character in DejaVu Sans, the widest of the usual fonts.
func emOf(r rune) float64 {
	switch {
	case unicode.In(r, unicode.Mn, unicode.Cf):
		return 0
	case strings.ContainsRune(" iljI.,:;'’/", r):
		return 0.32
	case strings.ContainsRune("ftr-()[]!", r):
		return 0.41
	case strings.ContainsRune("mwMW@%…—жшщюыфмЖШЩЮЫФМ", r):
		return 1
	case unicode.IsUpper(r):
		return 0.74
	case unicode.Is(unicode.Arabic, r) && r < 0x700:
		return 0.58
	case r < 0x700:
		return 0.63
	}
	return 1.05
}
