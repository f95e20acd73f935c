package report

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"unicode"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

// The measures of report.css. The page has no script, so this file estimates what a browser will
// do, and errs towards a short page. Widths are in em, and heights in lines.
const (
	pageWidth, pageHeight  = 538.0, 785.0 // points within the margins
	lineHeight             = 1.3          // em
	frameLines             = 13.0         // the head, the foot, and the heading of the table
	headingLines           = 1.8
	rowPadding             = 0.15
	timeColumn             = 10.0 // of a list
	otherColumns           = 18.0 // of the table, beside the text
	mostLinesOfItem        = 2
	mostLinesOfTranslation = 8
)

// fit shortens the page until it fits on one sheet.
func (p *page) fit() {
	size := float64(p.Points)
	width, room := pageWidth/size, pageHeight/size/lineHeight-frameLines-float64(len(p.Warnings))
	p.Title = p.shorten("", p.Title, width/1.5, 1)
	if p.Summary != "" {
		room -= headingLines + float64(linesOf("", p.Summary, width))
	}
	for _, s := range p.Sections {
		if s.Account != "" {
			room -= float64(linesOf("", s.Account, width)) + rowPadding
		}
		room -= headingLines + p.fitSection(s, width-timeColumn)
	}
	p.fitSayings(width-otherColumns, room)
}

// fitSection shortens a list, and returns its height.
func (p *page) fitSection(s *section, width float64) (height float64) {
	if over := len(s.Lines) - s.most; over > 0 {
		s.Lines, p.left.lines = s.Lines[:s.most], p.left.lines+over
	}
	if s.ID == "decide" || s.ID == "wait" { // the most urgent have stayed, and are read by their time
		slices.SortStableFunc(s.Lines, func(a, b *line) int { return cmp.Compare(a.Time, b.Time) })
	}
	for _, l := range s.Lines {
		lead := l.Lead + " · " + l.Text
		l.Words = p.shorten(lead, l.Words, width, max(mostLinesOfItem, linesOf(lead, "", width)))
		height += float64(linesOf(lead, l.Words, width)) + rowPadding
	}
	return max(height, 1)
}

// fitSayings first gives each statement a line. If that is too much, it drops the oldest of those
// that weigh least. Then it gives what room is left to the texts that weigh most, the newest first.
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
