package flood

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/netip"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// The names of the choices, as [fault.Failure.Field] gives them.
const (
	FieldFrom    = "from"
	FieldUntil   = "until"
	FieldTargets = schema.Victim
	FieldServer  = "server"
	FieldLeast   = "min-count"
	FieldLines   = "lines"
	FieldIgnore  = "ignore-list"
)

// MaxBytes is the size of the largest log.
const MaxBytes = split.MaxLogBytes

// Reading says where a log is, and how to read it.
type Reading struct {
	// Open returns the log from its beginning. It may be called again, also by [Prepare].
	Open     func() (io.ReadCloser, error)
	From, To End      // the period
	Answers  []string // to the Questions of an earlier reading
	// Progress, unless it is nil, is told the lines and bytes that have been read.
	Progress func(lines int, bytes int64)

	marks values.Marks // of a pasted text, whose rows may be read without it
}

// Log holds the counts of a log, and none of its lines.
type Log struct {
	*reading.Flood
	reading Reading          // with the days of its period
	aside   []*reading.Doubt // see SetDoubtsAside
	recount *recount         // the last that Spread has needed, or nil
}

// Read counts the sources of a log. It needs no network.
func Read(ctx context.Context, s *officer.Session, r Reading) (*Log, error) {
	if err := CheckSuite(s); err != nil {
		return nil, err
	}
	l, err := read(ctx, s, r, nil)
	if err != nil {
		return nil, err
	}
	if (r.From.IsClock || r.To.IsClock) && l.First != 0 {
		r.From = r.From.within(l.Flood, 0)
		r.To = r.To.within(l.Flood, r.From.Time)
		if l, err = read(ctx, s, r, nil); err != nil {
			return nil, err
		}
	}
	if err := l.checkPeriod(); err != nil {
		return nil, err
	}
	return l, nil
}

// CheckSuite refuses under a convention in which the states send no lists of networks.
func CheckSuite(s *officer.Session) error {
	if s.Convention().Suite < hotline.Suite2 {
		return fault.Say(hotline.CodeConvention, "hotline inquire --to PARTY asks one state", "flood-suite")
	}
	return nil
}

// read leaves an end of the period open if it lacks its day.
func read(ctx context.Context, s *officer.Session, r Reading, after func(netip.Addr) hotline.Time) (*Log, error) {
	file, err := r.Open()
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if r.From.IsClock {
		r.From = End{}
	}
	if r.To.IsClock {
		r.To = End{}
	}
	c := compose.Composer{Profile: s.Log().Profile}
	how := reading.StreamOptions{Context: c.ReadingContext(hotline.KindInquiry, 0), Answers: r.Answers, Progress: r.Progress}
	counts, err := reading.ReadFlood(ctx, file, reading.FloodOptions{StreamOptions: how, From: r.From.Time, To: r.To.Time, After: after})
	if err != nil {
		return nil, explainReading(err)
	}
	counts.Marks.Add(r.marks)
	return &Log{Flood: counts, reading: r}, nil
}

var readingFailures = map[error]string{split.ErrTooManyLines: "flood-too-long", split.ErrTooLarge: "flood-too-long",
	split.ErrNotText: "flood-not-text", split.ErrDamaged: "flood-damaged", reading.ErrTooManySources: "flood-sources"}

func explainReading(err error) error {
	for cause, text := range readingFailures {
		if errors.Is(err, cause) {
			return fault.SayWrong(schema.Observation, text)
		}
	}
	if p, ok := errors.AsType[*values.Problem](err); ok {
		wrong := fault.Explain(form.PasteFailure(p))
		wrong.Field = FieldLines
		if p.Cause == values.WrongMapping {
			wrong.Next = "run the command without that answer, and give the --" + FieldLines + " that it then shows"
		}
		return wrong
	}
	return err
}

// Describe says what became of the lines of the log. It quotes some, which an attacker may have
// written.
func (l *Log) Describe(f *words.Formatter) []string {
	texts := []string{f.Text("write.flood-lines", "count", strconv.Itoa(l.Lines), "counted", strconv.Itoa(l.Counted))}
	if l.First != 0 {
		texts = append(texts, f.Text("write.flood-period", "first", f.Clock(l.First), "last", f.Clock(l.Last)))
	}
	if l.First != 0 && l.reading.HasPeriod() {
		texts = append(texts, l.describePeriod(f))
	}
	if l.Places != nil {
		texts = append(texts, codebook.Sentence(f.Say("rows-places", "list", prose.OneLine(strings.Join(l.Places, ", ")))))
	}
	if l.HourTwice != nil {
		texts = append(texts, codebook.Sentence(f.Say("rows-hour-twice", "list", prose.OneLine(strings.Join(l.HourTwice, ", ")))))
	}
	texts = appendCount(texts, f.Book, "write.flood-outside", l.Outside)
	texts = appendCount(texts, f.Book, "write.flood-left-out", l.LeftOut)
	texts = appendCount(texts, f.Book, "write.flood-repeating", l.Repeating)
	if l.OwnOfProxies != nil {
		texts = append(texts, f.Text("write.flood-proxies", "list", joinTargets(seq.Map(l.OwnOfProxies, netip.Addr.String))))
	}
	texts = appendCount(texts, f.Book, "write.flood-unread", l.Unread)
	for _, x := range l.Samples {
		texts = append(texts, quoteLine(f.Book, x.Line, x.Text))
	}
	for _, d := range l.aside {
		texts = append(texts, f.Text("write.flood-aside", "count", strconv.Itoa(d.Lines))+" "+quoteLine(f.Book, d.Line, d.Text))
	}
	return texts
}

func appendCount(texts []string, b *codebook.Book, text codebook.Key, n int) []string {
	if n == 0 {
		return texts
	}
	return append(texts, b.Text(text, "count", strconv.Itoa(n)))
}

func quoteLine(b *codebook.Book, n int, text string) string {
	return b.Text("write.flood-line", "line", strconv.Itoa(n), "text", prose.OneLine(text))
}

// Question is about a kind of line that is not counted until the officer has answered.
type Question struct {
	Text, Example string
	// Ways holds an Answer for [Reading], with its Words. None is a default.
	Ways []form.Choice
	// Typed, unless it is nil, returns the answer for a zone or a day that the officer has typed,
	// or "" if the text is none.
	Typed func(text string) string
}

var (
	doubtTexts = map[reading.DoubtKind]codebook.Key{
		reading.DoubtRoles: "write.flood-ask-roles", reading.DoubtAnswers: "write.flood-ask-answers",
		reading.DoubtDirection: "write.flood-ask-direction", reading.DoubtOutgoing: "write.flood-ask-outgoing",
		reading.DoubtZone: "write.flood-ask-zone", reading.DoubtDayOrder: "write.flood-ask-order",
		reading.DoubtDay: "write.flood-ask-day", reading.DoubtUnlisted: "write.flood-ask-like",
		reading.DoubtNumbers: "write.flood-ask-numbers"}
	actionTexts = map[reading.Action]codebook.Key{reading.LeaveOut: "write.flood-leave-out", reading.Multiply: "write.flood-multiply",
		reading.UseDayFirst: "write.row-day-first", reading.UseMonthFirst: "write.row-month-first"}
)

// Questions returns what the officer must answer before [Prepare]. Read the log again with the
// answers, which may bring further questions.
func (l *Log) Questions(f *words.Formatter) (list []Question) {
	for _, d := range l.Doubts {
		q := Question{Example: quoteLine(f.Book, d.Line, d.Text), Ways: waysOf(f, d),
			Text: f.Text(doubtTexts[d.Kind]) + " " + f.Text("write.flood-held", "count", strconv.Itoa(d.Lines))}
		switch d.Kind {
		case reading.DoubtZone:
			q.Typed = typedAnswer(values.IsZone, correction.SetZone)
		case reading.DoubtDay:
			q.Typed = typedAnswer(correction.IsDate, correction.SetDate)
		}
		list = append(list, q)
	}
	return list
}

func waysOf(f *words.Formatter, d *reading.Doubt) (ways []form.Choice) {
	for _, way := range d.Ways {
		ways = append(ways, form.Choice{Answer: strings.TrimPrefix(way.Answer, "#! "), Words: describeWay(f, d, way)})
	}
	return ways
}

// hintOfWays tells a script's author how to answer a doubt.
func hintOfWays(d *reading.Doubt) string {
	var options []string
	for _, way := range waysOf(&words.Formatter{Book: codebook.Open(codebook.English)}, d) {
		options = append(options, "--"+FieldLines+" "+strict.Shell(way.Answer)+" ("+way.Words+")")
	}
	return "give " + strings.Join(options, " or ")
}

func typedAnswer(isValid func(string) bool, correction func(string) string) func(string) string {
	return func(text string) string {
		if !isValid(text) {
			return ""
		}
		return correction(text)
	}
}

func describeWay(f *words.Formatter, d *reading.Doubt, way reading.Way) string {
	source := d.Row.Source
	switch way.Action {
	case reading.UseUTC:
		return "UTC"
	case reading.UseRoles:
		if len(way.Chain) > 1 {
			return f.Text("write.flood-count-chain", "list", strings.Join(way.Chain, ", "))
		}
		source = way.Source
	case reading.UseLast:
		return f.Text("write.flood-count-last", "source", way.Source)
	case reading.UseSecondLast:
		return f.Text("write.flood-count-second-last", "source", way.Source)
	case reading.UseFirst:
		return f.Text("write.flood-count-first", "source", way.Source)
	case reading.Swap:
		source = d.Row.Target
	case reading.CountThem:
		if d.Kind == reading.DoubtDay {
			return f.Text("write.flood-count-day", "time", f.Clock(d.Row.First))
		}
		if d.Kind == reading.DoubtNumbers {
			return f.Text("write.flood-count-once")
		}
		source = cmp.Or(way.Source, source)
	default:
		return f.Text(actionTexts[way.Action])
	}
	return f.Text("write.flood-count-from", "source", source)
}

// checkDoubts returns the refusal that says how to answer the first of some doubts, or nil.
func checkDoubts(doubts []*reading.Doubt) error {
	if len(doubts) == 0 {
		return nil
	}
	d := doubts[0]
	err := fault.SayWrong(FieldLines, "flood-open", "line", d.Line, "text", prose.OneLine(d.Text), "cause", doubtTexts[d.Kind])

	// A log may have many unknown kinds, and a script's author should not need a run for each.
	hint := hintOfWays(d)
	for _, other := range doubts[1:] {
		if other.Kind == reading.DoubtUnlisted {
			hint += "; for line " + strconv.Itoa(other.Line) + ", " + hintOfWays(other)
		}
	}
	return fault.WithHint(err, hint)
}

// Targets is the officer's choice of what is attacked, as it was typed.
type Targets struct {
	Chosen []string // addresses or networks
	// Server is the target of the lines that name none, as in the log of a web server. If no line
	// names one, a single chosen address serves too. It also renames chosen targets that are
	// private.
	Server string
}

func (l *Log) chosen(t Targets) (chosen reading.TargetChoice, _ error) {
	for _, text := range t.Chosen {
		networks, err := strict.Networks(text)
		if err != nil {
			return chosen, fault.SayWrong(FieldTargets, "target-unread", "text", prose.Cut(prose.OneLine(text), 50))
		}
		chosen.Chosen = append(chosen.Chosen, networks...)
	}
	if t.Server != "" {
		server, err := strict.Networks(t.Server)
		if err != nil || len(server) != 1 || !server[0].IsSingleIP() {
			return chosen, fault.SayWrong(FieldServer, "end-unread", "text", prose.Cut(prose.OneLine(t.Server), 50))
		}
		chosen.Server, chosen.Chosen = server[0].Addr(), append(chosen.Chosen, server[0])
	} else if len(l.Targets) == 0 && len(chosen.Chosen) == 1 && chosen.Chosen[0].IsSingleIP() {
		chosen.Server = chosen.Chosen[0].Addr()
	}
	lacksServer := len(l.Targets) == 0 && l.Untargeted > 0 && !chosen.Server.IsValid()
	if len(chosen.Chosen) == 0 || lacksServer {
		return chosen, fault.SayWrong(FieldTargets, "flood-no-target")
	}
	return chosen, nil
}

// CheckTargets refuses targets that cannot be read, or that have no traffic.
func (l *Log) CheckTargets(t Targets) error {
	_, err := l.tally(t)
	return err
}

func (l *Log) tally(t Targets) (*reading.Tally, error) {
	if l.Counted == 0 {
		return nil, fault.SayWrong(schema.Observation, "flood-no-lines")
	}
	chosen, err := l.chosen(t)
	if err != nil {
		return nil, err
	}
	tally, err := l.Tally(chosen)
	if err == nil && len(tally.Sources) == 0 {
		return nil, cmp.Or(checkDoubts(l.aside), l.errNoTraffic())
	}
	return tally, err
}

// errNoTraffic says that the chosen targets are not in the log. Often the officer has given the
// public address of a server that logs its private one.
func (l *Log) errNoTraffic() error {
	if len(l.Targets) == 0 || !ipaddr.IsPrivate(l.Targets[0].Addr) {
		return fault.SayWrong(FieldTargets, "flood-no-traffic")
	}
	logged := l.Targets[0].Addr.String()
	return fault.WithHint(fault.SayWrong(FieldTargets, "flood-logs-private", "address", logged),
		"give --"+FieldTargets+" "+logged+" --"+FieldServer+" PUBLIC-ADDRESS")
}

// Grid is a table of texts. Its first row has the headings.
type Grid [][]string

// maxTargetsShown limits the targets that a desk offers. The officer can type others.
const maxTargetsShown = 10

// BusiestTargets returns the targets to offer, with the address first. It is nil if the log names
// none.
func (l *Log) BusiestTargets(b *codebook.Book) Grid {
	if len(l.Targets) == 0 {
		return nil
	}
	g := Grid{{b.Label("target"), b.Text("write.flood-sources"), b.Label("count")}}
	for _, t := range l.Targets[:min(len(l.Targets), maxTargetsShown)] {
		g = append(g, []string{t.Addr.String(), strconv.Itoa(t.Sources), decimal(t.Count)})
	}
	return g
}

func decimal(n uint64) string { return strconv.FormatUint(n, 10) }
