package timeline

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Style is the style sheet of the picture. It takes the page's colour of text, and its variables
// --card (the ground), --soft and --danger if it has them.
//
//go:embed timeline.css
var Style string

//go:embed timeline.html
var source string

var figure = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{"text": escape}).Parse(source))
})

const (
	// Of a longer case, the first acts take a third of the columns and the newest the rest.
	maxActs  = 24
	maxLanes = 24
	maxNames = 4 // in a list of addressees
	// A lane is so many pixels high, or less among more than fewLanes. The style sheet must agree.
	pitch, densePitch, fewLanes = 36, 20, 6

	silence = hotline.Time(time.Hour / time.Millisecond)
)

// drawing is the data of the template.
type drawing struct {
	Title, Class    string
	Lanes           []lane
	Height          int
	Columns         []column
	Legend          legend
	Scale, Laneless string
}

type lane struct {
	Party hotline.Party
	Name  string
	Y     int
}

// legend holds the text for each sign that occurs.
type legend struct{ Acknowledged, Continues, Ended string }

// column is one act, or a run of acts that are not drawn.
type column struct {
	Class          string
	Instant        string
	Day, Clock     string // Day is empty after the first column of a day
	Pause          string
	From           int // the y of the party that acts; 0 if it has no lane
	Top, Bottom    int // of the arrow's shaft
	Heads          []head
	Before, After  []band
	Who, What      string
	Words, Remarks []string
}

type head struct {
	Y, Turn                int // Turn is 1 for an arrow that points down, and -1 for up
	Acknowledged, Rejected bool
	Hollow                 bool // an addressee has given no receipt
}

type band struct {
	Y     int
	Class string
}

// Draw returns the picture in the language of a book, or "" if there are no acts.
func (t *Timeline) Draw(book *codebook.Book) (template.HTML, error) {
	if len(t.Acts) == 0 {
		return "", nil
	}
	var b strings.Builder
	if err := figure().Execute(&b, t.layOut(book)); err != nil {
		return "", fmt.Errorf("timeline: %w", err)
	}
	return template.HTML(b.String()), nil //nolint:gosec // the template has escaped it
}

func (t *Timeline) layOut(book *codebook.Book) *drawing {
	acts, most := t.inOrder(), cmp.Or(t.Most, maxActs)
	firstActs := most / 3
	p := &painter{book: book, y: map[hotline.Party]int{}, said: map[pair]*Act{}, heard: map[hotline.ID]bool{}}
	p.Title, p.Scale, p.Class = book.Text("timeline.title"), p.text("timeline.scale"), book.Language().Direction()
	if p.kindName = t.KindName; p.kindName == nil {
		p.kindName = book.Kind
	}
	p.clockDiffered = t.ClockDiffered
	skipped := 0
	if len(acts) > most {
		skipped = len(acts) - most + 1
	}
	p.layLanes(acts)
	for i := range acts {
		switch a := &acts[i]; {
		case i < firstActs || i >= firstActs+skipped:
			p.addColumn(a, &acts[max(i-1, 0)])
		case i == firstActs+skipped-1:
			p.hear(a)
			p.Columns = append(p.Columns, column{Class: "skipped", Before: p.bands(), After: p.bands(),
				What: p.text("timeline.skipped", "count", strconv.Itoa(skipped))})
		default:
			p.hear(a)
		}
	}
	return &p.drawing
}

// inOrder returns the acts by time, and of one moment those first that have no addressee. A deadline
// that a party missed towards many others is one act.
func (t *Timeline) inOrder() []Act {
	acts := slices.SortedStableFunc(slices.Values(t.Acts), func(a, b Act) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(b.Missed, a.Missed),
			cmp.Compare(min(len(a.To), 1), min(len(b.To), 1)))
	})
	return slices.CompactFunc(acts, func(a, b Act) bool {
		return a.Missed != 0 && a.Missed == b.Missed && a.By == b.By && a.Time == b.Time
	})
}

// painter fills a drawing from left to right.
type painter struct {
	drawing
	book  *codebook.Book
	y     map[hotline.Party]int
	said  map[pair]*Act       // the last word on the traffic so far
	heard map[hotline.ID]bool // the acts so far
	day   string

	kindName      func(hotline.Kind) string
	clockDiffered func(a, b hotline.Time, p, q hotline.Party) bool
}

type pair struct{ from, to hotline.Party }

// layLanes gives the parties their lanes in alphabetical order. Among many, those that only receive
// share the last lane. If the others are still too many, those that speak of the traffic come
// first.
func (p *painter) layLanes(acts []Act) {
	rank := map[hotline.Party]int{}
	sharedNote := codebook.Key("timeline.shared")
	for _, a := range acts {
		for _, w := range a.To {
			rank[w.To] = max(rank[w.To], 0)
			if w.State == NoReceipt {
				sharedNote = "timeline.shared-addressed"
			}
		}
		rank[a.By] = max(rank[a.By], 1+min(int(a.Says), 1))
	}
	parties := slices.SortedFunc(maps.Keys(rank), func(a, b hotline.Party) int {
		return cmp.Or(cmp.Compare(rank[b], rank[a]), cmp.Compare(a, b))
	})
	var silent []hotline.Party
	if n := slices.IndexFunc(parties, func(party hotline.Party) bool { return rank[party] == 0 }); len(parties) > fewLanes &&
		n >= 0 && n < min(len(parties)-1, maxLanes) {
		parties, silent = parties[:n:n], parties[n:]
	}
	if more := len(parties) - maxLanes; more > 0 {
		parties, p.Laneless = parties[:maxLanes], p.text("timeline.laneless", "count", strconv.Itoa(more))
	}
	if slices.Sort(parties); silent != nil {
		shared := "+" + strconv.Itoa(len(silent))
		parties = append(parties, hotline.Party(shared))
		p.Laneless = p.text(sharedNote, "lane", shared, "parties", strings.Join(hotline.Strings(silent), ", "))
	}
	height := pitch
	if len(parties) > fewLanes {
		height, p.Class = densePitch, p.Class+" dense"
	}
	if slices.ContainsFunc(parties, func(party hotline.Party) bool { return len(party) > 3 }) {
		p.Class += " long-names"
	}
	for i, party := range parties {
		p.y[party] = i*height + height/2
		p.Lanes = append(p.Lanes, lane{party, hotline.Printable(string(party)), p.y[party]})
	}
	for _, party := range silent {
		p.y[party] = p.Lanes[len(p.Lanes)-1].Y
	}
	p.Height = len(parties) * height
}

func (p *painter) addColumn(a, previous *Act) {
	at := a.Time.Std()
	c := column{Instant: at.Format(time.RFC3339), Clock: at.Format(time.TimeOnly), From: p.y[a.By], Before: p.bands()}
	if day := at.Format(time.DateOnly); day != p.day {
		c.Day, p.day = day, day
	}
	if gap := a.Time - previous.Time; gap >= silence {
		c.Pause = p.text("timeline.later", "span", codebook.WithoutIsolates(p.book.Length(time.Duration(gap)*time.Millisecond)))
		if p.clockDiffered != nil && p.clockDiffered(previous.Time, a.Time, previous.By, a.By) {
			c.Remarks = append(c.Remarks, p.text("audit.clocks-differed", "span", codebook.WithoutIsolates(c.Pause)))
			c.Pause += "?" // the heading of a column has no room for more
		}
	}
	p.hear(a)
	c.After, c.Top, c.Bottom = p.bands(), c.From, c.From
	for _, w := range a.To {
		if y := p.y[w.To]; y != 0 && c.From != 0 {
			n := slices.IndexFunc(c.Heads, func(h head) bool { return h.Y == y })
			if n < 0 {
				n, c.Heads = len(c.Heads), append(c.Heads, head{Y: y, Turn: cmp.Compare(y, c.From), Acknowledged: true})
			}
			h := &c.Heads[n] // a shared lane is ticked only if all in it have acknowledged
			h.Acknowledged, h.Rejected = h.Acknowledged && w.State == Acknowledged, h.Rejected || w.State == Rejected
			h.Hollow = h.Hollow || w.State == NoReceipt
			c.Top, c.Bottom = min(c.Top, y), max(c.Bottom, y)
		}
		if w.State == Acknowledged {
			p.Legend.Acknowledged = p.text("audit.person")
		}
	}
	p.caption(&c, a)
	p.Columns = append(p.Columns, c)
}

// hear takes note of what an act says of the traffic.
func (p *painter) hear(a *Act) {
	p.heard[a.ID] = true
	for _, w := range a.To {
		if a.Says != 0 && !a.Retracted {
			p.said[pair{a.By, w.To}] = a
		}
	}
}

// bands returns a band for each party that has spoken of the traffic. It continues as long as that
// is the party's last word to anybody. It has ended only while none of those words is outdated.
func (p *painter) bands() (list []band) {
	says, resumed := map[hotline.Party]hotline.Confirmation{}, map[hotline.Party]bool{}
	for between, word := range p.said {
		if says[between.from] != hotline.TrafficContinues {
			says[between.from] = word.Says
		}
		if request, ok := word.outdatedBy[between.to]; ok && p.heard[request] {
			resumed[between.from] = true
		}
	}
	for _, l := range p.Lanes {
		switch word := says[l.Party]; {
		case word == hotline.TrafficContinues:
			list, p.Legend.Continues = append(list, band{l.Y, "continues"}), p.text("timeline.continues")
		case word == hotline.TrafficEnded && !resumed[l.Party]:
			list, p.Legend.Ended = append(list, band{l.Y, "ended"}), p.text("timeline.ended")
		}
	}
	return list
}

// caption says in words what the column shows.
func (p *painter) caption(c *column, a *Act) {
	c.Who, c.What = p.book.Isolate(hotline.Printable(string(a.By))), p.kindName(a.Kind)
	if len(a.To) > 0 {
		c.Who = p.text("timeline.to", "from", string(a.By), "to", addressees(a, func(State) bool { return true }))
	}
	switch {
	case a.Missed != 0:
		c.Class, c.What = "missed", p.text("timeline.missed", "duty", p.book.Duty(a.Missed))
	case a.Correction:
		c.What = p.text("timeline.correction")
	case a.Verdict != 0:
		c.Remarks = append(c.Remarks, p.book.Verdict(a.Verdict))
	case a.Disposition != 0 && (a.Results == nil || !a.Disposition.Concludes()):
		c.Remarks = append(c.Remarks, p.book.Disposition(a.Disposition))
	}
	for _, r := range a.Requests {
		c.Words = append(c.Words, p.book.Word("request", r.String()))
	}
	for _, r := range a.Results {
		c.Words = append(c.Words, p.book.Word("result", r.String()))
	}
	if a.Says != 0 {
		c.Words = append(c.Words, p.book.Word("confirmation", a.Says.String()))
	}
	if c.Words != nil && !a.Correction {
		c.What = "" // the words say what happened, and the kind only how it was sent
	}
	if a.fellWithRequest {
		c.Remarks = append(c.Remarks, p.text("timeline.request-retracted"))
	} else if a.Retracted {
		c.Class, c.Remarks = "retracted", append(c.Remarks, p.text("timeline.retracted"))
	}
	remark := func(k codebook.Key, state State) {
		if parties := addressees(a, func(s State) bool { return s == state }); parties != "" {
			c.Remarks = append(c.Remarks, p.text(k, "parties", parties))
		}
	}
	remark("timeline.rejected", Rejected)
	remark("timeline.no-receipt", NoReceipt)
	remark("timeline.unacknowledged", Waiting)
}

// addressees lists some of an act's addressees. Their codes are Latin in every language.
func addressees(a *Act, keep func(State) bool) string {
	var names []string
	for _, w := range a.To {
		if keep(w.State) {
			names = append(names, string(w.To))
		}
	}
	if over := len(names) - maxNames; over > 1 {
		return strings.Join(names[:maxNames], ", ") + " +" + strconv.Itoa(over)
	}
	return strings.Join(names, ", ")
}

func (p *painter) text(k codebook.Key, slots ...string) string {
	for i := range slots {
		slots[i] = hotline.Printable(slots[i])
	}
	return p.book.Text(k, slots...)
}

var isolates = strings.NewReplacer("\u2068", "<bdi>", "\u2069", "</bdi>")

// escape returns a text of the codebook as HTML, with elements in place of its direction isolates.
func escape(text string) template.HTML {
	return template.HTML(isolates.Replace(template.HTMLEscapeString(text))) //nolint:gosec // the text is escaped
}
