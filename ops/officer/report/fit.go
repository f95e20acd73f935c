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
	dayHeight       = (1 + rowPadding) * recordSize * lineHeight

	// The lines that a text gets before the page shares out what room is left.
	leastLinesOfWarning    = 4
	mostLinesOfItem        = 2
	mostLinesOfLastWords   = 3
	mostLinesOfTranslation = 8

	// leastLinesOfList is what a list keeps, as long as a case can leave the page instead.
	leastLinesOfList = 3
)

// heightOf returns the height of a text across the page.
func heightOf(lead, text string, size float64) float64 {
	return (float64(linesOf(lead, text, pageWidth/size)) + rowPadding) * size * lineHeight
}

// fit chooses what the one sheet shows. The account, the first lines of each list and the warning's
// words come first. What room is left goes to the statements, to further lines of the lists, to the
// ends of texts, and last to routine deadlines.
func (p *page) fit(picture *timeline.Timeline) {
	size := float64(p.Points)
	p.Title = p.shorten("", p.Title, pageWidth/titleSize/boldWidth, 2)
	p.room = pageHeight - frame - heightOf(p.Title, "", titleSize) - heightOf("", p.About, recordSize) -
		float64(len(p.Warnings))*recordSize*lineHeight
	if p.Summary != "" {
		p.room -= heading + heightOf("", p.Summary, size)
	}
	if p.Attacks != nil {
		p.room -= p.Attacks.height()
	}
	if len(picture.Acts) > 0 {
		p.room -= pixel * picture.Height(p.Book, pageWidth/pixel,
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
		p.beginSection(s, size)
	}
	// Before the timeline goes, the table gives up what the reader has been told already.
	p.yields = len(picture.Acts) > 0 && p.Points == recordSize
	byWeight := p.measureSayings()
	p.makeRoomForSayings(all, byWeight)
	p.addSayings(byWeight)
	p.addLines(all, false)
	p.lengthen(all, byWeight)
	p.addLines(all, true)
	p.dropTheRest(all)
}

// passage is the room of a line of a list, or of a statement in the table.
type passage struct {
	width, size  float64
	least, whole int // its rows when it is first shown, and without any cut
	rows         int // 0 while the page does not show it
}

func (x *passage) leastHeight() float64 { return (float64(x.least) + rowPadding) * x.size * lineHeight }

// take uses some of the page's room, if there is that much.
func (p *page) take(height float64) bool {
	if height > p.room {
		return false
	}
	p.room -= height
	return true
}

// beginSection measures a section, and shows its first lines whether they fit or not.
func (p *page) beginSection(s *section, size float64) {
	for _, x := range s.Account {
		p.room -= heightOf(x.Lead, x.Text, size*accountScale)
	}
	width, most := pageWidth/size-timeColumn, mostLinesOfItem
	if s.ID == "last" {
		most = mostLinesOfLastWords
	}
	for n, l := range s.Lines {
		l.passage = passage{width: width, size: size, whole: linesOf(l.lead(), l.Words, width)}
		l.least = min(l.whole, most)
		if s.ID != "last" { // only there may the lead be cut, since it can hold a long translation
			l.least = max(l.least, linesOf(l.lead(), "", width))
		}
		if s.ID == "cases" { // only its title tells a case from the others
			l.least = min(l.whole, linesOf(l.lead(), "", width)+1)
		}
		// Without a line, the page would seem to say that we have nothing to do.
		if l.stays || s.shown() < s.most && (!l.routine || n == 0 && s.ID == "decide") {
			l.rows = l.least
			p.room -= l.leastHeight()
		}
	}
	if !s.isEmpty() {
		p.room -= heading
	}
}

// measureSayings returns the statements that weigh most first, and of those the newest.
func (p *page) measureSayings() []*saying {
	const width = pageWidth/recordSize - otherColumns
	for _, x := range p.Said {
		x.passage = passage{width: width, size: recordSize, whole: linesOf(x.What, x.Words, width)}
		x.least = min(linesOf(x.What, "", width), x.mostLinesOfWhat())
		switch {
		case x.weight == essential:
			x.least = min(x.whole, x.least+leastLinesOfWarning)
		case x.weight >= urgent: // an ultimatum comes last
			x.least = max(x.least, min(x.whole, mostLinesOfLastWords))
		}
		x.least = max(x.least, len(x.Read))
	}
	byWeight := slices.Clone(p.Said)
	slices.Reverse(byWeight)
	slices.SortStableFunc(byWeight, func(a, b *saying) int { return cmp.Compare(b.weight, a.weight) })
	return byWeight
}

// makeRoomForSayings takes the last line from the longest list, until the table has its least room.
// The list of cases stays whole, because the others refer to it. So do the reader's decisions.
func (p *page) makeRoomForSayings(all []*section, byWeight []*saying) {
	if len(byWeight) == 0 {
		p.room += heading
	}
	least := 0.0
	if len(byWeight) > 0 && !p.yields {
		least = leastForSayings
	}
	if len(byWeight) > 0 && byWeight[0].weight == essential {
		least = max(least, dayHeight+byWeight[0].leastHeight())
	}
	lists := slices.DeleteFunc(slices.Clone(all), func(s *section) bool { return s.ID == "cases" })
	for p.room < least {
		spare := slices.MaxFunc(lists, func(a, b *section) int { return len(a.spare()) - len(b.spare()) }).spare()
		p.crowded = true
		p.squeezed = len(spare) <= leastLinesOfList
		if len(spare) <= 1 {
			return
		}
		last := spare[len(spare)-1]
		last.rows = 0
		p.room += last.leastHeight()
	}
}

// addSayings gives each statement its first rows, as far as the room goes.
func (p *page) addSayings(byWeight []*saying) {
	days := map[string]bool{}
	for _, x := range byWeight {
		day, need := minute(x.at)[:10], x.leastHeight()
		if !days[day] {
			need += dayHeight
		}
		if x.weight == essential || need <= p.room {
			p.room -= need
			x.rows, days[day] = x.least, true
		} else if x.weight >= urgent && !(x.told && p.yields) {
			p.crowded = true
		}
	}
}

// addLines shows further lines of the lists, either the routine ones or the others.
func (p *page) addLines(all []*section, routine bool) {
	for _, s := range all {
		for _, l := range s.Lines {
			if l.rows > 0 || l.routine != routine {
				continue
			}
			need := l.leastHeight()
			if s.isEmpty() {
				need += heading
			}
			if !p.take(need) {
				break // the later lines matter less
			}
			l.rows = l.least
		}
	}
}

// lengthen adds a row to each cut text in turn, so that one long text does not starve the others.
func (p *page) lengthen(all []*section, byWeight []*saying) {
	var texts []*passage
	for _, x := range byWeight {
		texts = append(texts, &x.passage)
	}
	for _, s := range all {
		for _, l := range s.Lines {
			texts = append(texts, &l.passage)
		}
	}
	for grown := true; grown; {
		grown = false
		for _, x := range texts {
			if x.rows > 0 && x.rows < x.whole && p.take(x.size*lineHeight) {
				x.rows++
				grown = true
			}
		}
	}
}

// dropTheRest removes and counts what has got no room, and cuts each text to its rows.
func (p *page) dropTheRest(all []*section) {
	for _, s := range all {
		p.left.lines += len(s.Lines) - s.shown()
		s.Lines = slices.DeleteFunc(s.Lines, func(l *line) bool { return l.rows == 0 })
		for _, l := range s.Lines {
			if s.ID == "last" && l.rows < l.whole {
				l.Text = p.shorten(l.Lead, l.Text, l.width/boldWidth, l.rows)
			} else if s.ID == "last" {
				l.Text = view.IsolateAddresses(l.Text)
			}
			l.Words = p.shorten(l.lead(), l.Words, l.width, l.rows)
		}
		if s.ID == "decide" || s.ID == "wait" { // the most urgent have stayed, and are read by their time
			slices.SortStableFunc(s.Lines, func(a, b *line) int { return cmp.Compare(a.Time, b.Time) })
		}
	}
	p.Lead = slices.DeleteFunc(p.Lead, (*section).isEmpty)
	count := len(p.Said)
	p.Said = slices.DeleteFunc(p.Said, func(x *saying) bool { return x.rows == 0 })
	p.left.statements = count - len(p.Said)
	for i, x := range p.Said {
		if x.rows < x.whole {
			x.What = p.shorten("", x.What, x.width/boldWidth, max(x.mostLinesOfWhat(), x.rows-linesOf("", x.Words, x.width)))
		} else {
			x.What = view.IsolateAddresses(x.What)
		}
		x.Words = p.shorten(x.What, x.Words, x.width, x.rows)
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
