package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
)

// panel is the content of a watch's screen.
type panel uint8

const (
	panelAlarm  panel = iota // the chosen statement, and the newest events
	panelSign                // the statement that Enter signs
	panelUnlock              // the question for the passphrase, after the end of a sitting
	panelPages               // the whole case, or the help
	panelLeave               // the question whether to leave
)

const (
	leastHeight = 10 // of a screen in lines
	newestLines = 50 // kept events
	escape      = "\x1b"
	wholeScreen = escape + "[?1049h" // leaves the terminal's earlier lines as they are
	backAgain   = escape + "[?1049l"
)

// screen shows a watch on a whole terminal, and takes keys. Only its reader runs in another
// goroutine.
type screen struct {
	*watch
	out  *os.File
	tty  *os.File // the same terminal, opened again: its reads can be ended
	old  *term.State
	keys chan string
	stop context.CancelFunc // of the reader
	wait sync.WaitGroup

	panel  panel
	chosen *chosen
	mine   *officer.Message // the acknowledgement, or the detection, of panelSign and panelUnlock
	pass   []byte           // typed so far in panelUnlock
	pages  []string         // lines of panelPages
	from   int              // first shown line of pages
	said   string           // outcome of the last act
	newest []string         // events, the newest last

	readers []string        // who may read mine
	review  *officer.Review // shown by panelPages, then signed in place of mine; nil: none
	height  int             // lines of the panel in the last frame
}

// chosen is the statement that the screen shows.
type chosen struct {
	duty desk.DutyView
	view *desk.ShowView
	st   *hotline.Statement // nil: the group does not show the statement
	body hotline.Body
	why  error // st or body is missing
}

// openScreen takes over the terminal. close gives it back.
func openScreen(ctx context.Context, w *watch, out *os.File) (*screen, error) {
	s := &screen{watch: w, out: out, keys: make(chan string)}
	ctx, s.stop = context.WithCancel(ctx)
	var err error
	if s.tty, err = os.OpenFile("/dev/tty", os.O_RDWR, 0); err != nil {
		return nil, err
	}
	if s.old, err = term.MakeRaw(int(out.Fd())); err != nil {
		return nil, err
	}
	fmt.Fprint(out, wholeScreen)
	s.wait.Go(func() {
		for b := make([]byte, 64); ; {
			n, err := s.tty.Read(b)
			if err != nil {
				return
			}
			pass(ctx, s.keys, string(b[:n]))
		}
	})
	return s, nil
}

// firstKey returns the first key of a read. The rest is dropped, so that a pasted text signs
// nothing.
func firstKey(typed string) string {
	if strings.HasPrefix(typed, escape) {
		return typed
	}
	for _, r := range typed {
		return string(r)
	}
	return ""
}

func (s *screen) close() {
	s.stop()
	if s.tty.SetReadDeadline(time.Unix(1, 0)) == nil {
		// else the end of the program ends the reader
		s.wait.Wait()
	}
	_ = s.tty.Close()
	fmt.Fprint(s.out, backAgain)
	_ = term.Restore(int(s.out.Fd()), s.old)
}

// add keeps a line of the watch.
func (s *screen) add(line string) {
	s.newest = append(s.newest, strings.Split(line, "\n")...)
	s.newest = slices.Clone(s.newest[max(0, len(s.newest)-newestLines):])
}

// news adds a line for one event, with the officer's own time. The line of an acknowledgement names
// its officer.
func (s *screen) news(ctx context.Context, e *desk.Event) {
	p := officer.NewSheet(s.out, s.book())
	p.Zone = time.Local
	shown := *e
	if e.Type == desk.EventPage { // leaves room for the names of the woken officers
		shown.ID, shown.Peer, shown.Duty = hotline.ID{}, "", 0
	}
	line := p.EventLine(&shown)
	if e.Type == desk.EventAccepted && e.Kind == hotline.KindAcknowledgement {
		if _, st, err := s.Find(ctx, e.ID.String()); err == nil && st.Header.Re != nil && len(st.Header.To) > 0 {
			line = p.Isolate(p.Hour(e.Time)) + "  " + p.Text("console.answered", "officer",
				s.AuthorName(st), "id", st.Header.Re.Short(), "party", string(st.Header.To[0]))
		}
	}
	s.add(line)
}

// choose shows the most urgent statement, unless the officer is reading another one that still
// waits.
func (s *screen) choose(ctx context.Context) {
	if s.panel == panelSign && s.review == nil && s.duty(s.chosen.duty.Subject) < 0 {
		s.panel, s.mine = panelAlarm, nil // another officer was faster
	}
	if s.panel != panelAlarm {
		return
	}
	if len(s.open) == 0 {
		s.chosen = nil
		return
	}
	s.show(ctx, 0)
}

// duty returns the place of a statement among the open acknowledgements, or -1.
func (s *screen) duty(id hotline.ID) int {
	return slices.IndexFunc(s.open, func(d desk.DutyView) bool { return d.Subject == id })
}

// show reads an open statement.
func (s *screen) show(ctx context.Context, i int) {
	d := s.open[i]
	if s.chosen != nil && s.chosen.duty.Subject == d.Subject && s.chosen.st != nil {
		s.chosen.duty = d
		return
	}
	c := &chosen{duty: d}
	c.view, c.st, c.body, c.why = s.Read(ctx, d.Subject.String())
	s.chosen = c
}

// press acts on typed keys. It reports whether the watch goes on.
func (s *screen) press(ctx context.Context, typed string) bool {
	key := firstKey(typed)
	if key == "\x03" { // Ctrl-C
		return false
	}
	switch s.panel {
	case panelUnlock:
		s.unlock(ctx, typed)
	case panelSign:
		s.agree(ctx, key)
	case panelPages:
		s.turn(ctx, key)
	case panelLeave:
		if key == "\r" {
			return false
		}
		s.back(ctx)
	default:
		s.command(ctx, key)
	}
	return true
}

func (s *screen) back(ctx context.Context) {
	s.panel, s.review = panelAlarm, nil
	s.choose(ctx)
}

// command is a key of the first panel.
func (s *screen) command(ctx context.Context, key string) {
	s.said = ""
	switch key {
	case "a":
		if s.chosen == nil || s.chosen.st == nil {
			return
		}
		m, err := s.Acknowledge(s.chosen.view, s.chosen.st, new(hotline.Note))
		if err != nil {
			s.said = officer.Explain(err).Error()
			return
		}
		s.offer(ctx, m)
	case "d":
		if s.chosen == nil || s.chosen.st == nil || !s.Adoptable(s.chosen.st) {
			return
		}
		m, err := s.Fill(ctx, officer.FormOf(hotline.KindDetection), s.chosen.st.ID.String(), officer.Answers{})
		if err != nil {
			s.said = officer.Explain(err).Error()
			return
		}
		h := m.Header()
		if first := s.Reported(ctx, &h, m.Body); first != nil {
			s.said, _, _ = officer.Explain(first).In(s.book())
		}
		s.offer(ctx, m)
	case "o":
		if s.chosen != nil && s.chosen.st != nil {
			s.panel, s.from, s.pages = panelPages, 0, s.story(ctx)
		}
	case "m":
		s.openReview(ctx)
	case "n":
		if s.chosen != nil && len(s.open) > 0 {
			s.show(ctx, (s.duty(s.chosen.duty.Subject)+1)%len(s.open))
		}
	case "?", "h":
		s.panel, s.from, s.pages = panelPages, 0, s.help()
	case "q":
		s.panel = panelLeave
	}
}

// offer shows a message for the officer's signature.
func (s *screen) offer(ctx context.Context, m *officer.Message) {
	h := m.Header()
	s.panel, s.mine, s.readers = panelSign, m, s.Readers(ctx, s.book(), &h)
}

// agree signs and sends the statement after Enter. Any other key goes back.
func (s *screen) agree(ctx context.Context, key string) {
	if key != "\r" {
		s.back(ctx)
		return
	}
	s.send(ctx)
}

// send signs and sends the statement. A locked key needs the passphrase first.
func (s *screen) send(ctx context.Context) {
	if s.review != nil {
		s.sendReview(ctx)
		return
	}
	sent, err := s.Deliver(ctx, s.mine)
	switch {
	case err == nil && s.mine.Kind == hotline.KindDetection:
		s.said = s.book().Kind(s.mine.Kind) + " " + sent.Statement.ID.Short() + ": " +
			s.book().Text("console.step-logged", "index", strconv.FormatUint(sent.Place.Index, 10))
	case err == nil:
		s.said = s.book().Text("terminal.acknowledged", "id", s.chosen.duty.Subject.Short(), "party",
			string(s.chosen.duty.Peer), "index",
			strconv.FormatUint(sent.Place.Index, 10), "time", s.sheet(s.out).Clock(sent.Place.Time))
	case officer.Explain(err).Code == string(officer.CodeLocked):
		s.panel = panelUnlock
		return
	default:
		s.said = officer.Explain(err).Error()
	}
	s.mine, s.panel = nil, panelAlarm
	s.look(ctx)
}

// unlock takes the passphrase from the keys, and goes on with the statement.
func (s *screen) unlock(ctx context.Context, typed string) {
	for _, r := range typed {
		switch r {
		case '\r':
			err := s.CheckPassphrase(s.pass)
			clear(s.pass)
			if s.pass = nil; err != nil {
				s.said = officer.Explain(err).Error()
				return
			}
			s.said = ""
			s.send(ctx)
			return
		case '\x1b':
			clear(s.pass)
			s.pass, s.mine = nil, nil
			s.back(ctx)
			return
		case '\x7f', '\b':
			_, n := utf8.DecodeLastRune(s.pass)
			s.pass = s.pass[:len(s.pass)-n]
		default:
			if len(s.pass) < keys.MaxPassphrase {
				s.pass = utf8.AppendRune(s.pass, r)
			}
		}
	}
}

// turn is a key of the pages.
func (s *screen) turn(ctx context.Context, key string) {
	page := s.pageSize()
	if key == "a" && s.review != nil {
		if s.reviewed() {
			s.panel, s.readers = panelSign, nil
		}
		return
	}
	switch key {
	case " ", escape + "[6~":
		s.from += page
	case "b", escape + "[5~":
		s.from -= page
	case "j", "\r", escape + "[B":
		s.from++
	case "k", escape + "[A":
		s.from--
	default:
		s.back(ctx)
	}
	s.from = max(0, min(s.from, len(s.pages)-page))
}

// story returns the chosen statement with all that is provable of it, and the other statements of
// its case.
func (s *screen) story(ctx context.Context) []string {
	var out strings.Builder
	p := s.paper(&out)
	list, err := s.History(ctx, s.chosen.view)
	err = cmp.Or(err, s.MarkRetracted(ctx, append(pointers(list), &s.chosen.view.Item)...))
	s.WriteEntry(p, s.chosen.view, s.chosen.st, s.chosen.body)
	p.Line()
	for i := range list {
		p.Line(p.ItemLine(&list[i]))
	}
	if err != nil {
		p.Line(p.Text("console.story-missing"), officer.OneLine(err.Error()))
	}
	return officer.Wrap(strings.TrimRight(out.String(), "\n"), s.room())
}

// helpKeys lists the texts of the help, in order.
var helpKeys = []codebook.Key{"acknowledge", "review", "open", "next", "adopt", "leave", "elsewhere"}

func (s *screen) help() []string {
	var lines []string
	for _, k := range helpKeys {
		lines = append(lines, officer.Wrap(s.book().Text("terminal.help-"+k, "commands",
			"hotline inbox, hotline assess, hotline send, hotline lock"), s.room())...)
	}
	return append(lines, s.book().Notice()...)
}

// paper returns a sheet for the width of the screen.
func (s *screen) paper(to io.Writer) *officer.Sheet {
	p := s.sheet(s.out)
	p.Writer, p.Colour, p.Columns = to, false, s.room()
	return p
}

func (s *screen) size() (width, height int) {
	width, height, err := term.GetSize(int(s.out.Fd()))
	if err != nil || width < 1 {
		return 80, 24
	}
	return width, max(height, leastHeight)
}

func (s *screen) room() int {
	width, _ := s.size()
	return width - 1
}

// draw shows the panel on the whole terminal. It clears no line before the new one is there, so
// nothing flickers.
func (s *screen) draw() {
	width, height := s.size()
	lines := s.frame(width-1, height)
	var out strings.Builder
	out.WriteString(escape + "[H")
	for i, line := range lines {
		if i > 0 {
			out.WriteString("\r\n")
		}
		out.WriteString(line + escape + "[K")
	}
	out.WriteString(escape + "[J")
	fmt.Fprint(s.out, out.String())
}

// frame returns the lines of the screen: the time, the panel, and the keys that it takes.
func (s *screen) frame(width, height int) []string {
	b := s.book()
	say := func(name string) string { return b.Text(codebook.Key("terminal." + name)) }
	p := s.sheet(s.out)
	p.Columns = width
	head := []string{p.Short(b.Isolate(s.Settings.Officer)+"  "+b.Isolate(p.Clock(s.groupTime())), 0)}
	if s.lost != nil {
		head = append(head, p.Paint(hotline.Actual,
			p.Short(b.Say("line-lost", "why", officer.OneLine(s.lost.Error())), 0)))
	}
	if s.drift != 0 {
		head = append(head, officer.Wrap(b.Text("console.clock-wrong", "span",
			officer.Span(time.Duration(max(s.drift, -s.drift))*time.Millisecond)), width)...)
	}
	if s.panel != panelAlarm && len(s.open) > 0 && (s.chosen == nil || s.chosen.duty.Subject != s.open[0].Subject) {
		// it came while the officer reads or signs
		d := &s.open[0]
		head = append(head, p.Paint(d.Status,
			p.Short(s.sign()+"  "+b.Text("console.waits", "precedence", b.Precedence(d.Precedence),
				"party", string(d.Peer)), 0)))
	}
	if s.said != "" {
		head = append(head, officer.Wrap(s.said, width)...)
	}
	head = append(head, "")
	room := height - len(head) - 2
	s.height = room
	var lines []string
	help := say("keys-quiet")
	switch s.panel {
	case panelSign:
		lines, help = append(s.agreement(width), ""), say("keys-sign")
		lines = append(lines, officer.Wrap(strings.Join(s.readers, "\n"), width)...)
	case panelUnlock:
		lines, help = []string{b.Text("console.passphrase", "officer", s.Settings.Officer) + ": " +
			strings.Repeat("*", utf8.RuneCount(s.pass))}, say("keys-sign")
	case panelPages:
		lines, help = s.pages[min(s.from, len(s.pages)):], say("keys-pages")
		if s.reviewed() {
			help = say("keys-reviewed")
		}
	case panelLeave:
		lines, help = officer.Wrap(say("leave"), width), say("keys-leave")
	default:
		if s.chosen != nil {
			help = say("keys-alarm")
		}
		if s.chosen != nil && s.chosen.st != nil && s.Adoptable(s.chosen.st) {
			help = say("key-adopt") + "  " + help
		}
		if s.foldedRow() != nil {
			help = say("key-review") + "  " + help
		}
		lines = s.alarm(p, width, room)
	}
	lines = lines[:min(len(lines), room)]
	lines = append(lines, make([]string, room-len(lines))...)
	return append(append(head, lines...), "", p.Short(help, 0))
}

// agreement returns the sentence that the officer signs with an acknowledgement, and its limit; of
// a detection, the sentence and the hit.
func (s *screen) agreement(width int) []string {
	b := s.book()
	if s.review != nil {
		signs := s.Describe(s.paper(io.Discard), s.review).Signs
		return officer.Wrap(signs+"\n\n"+b.Fixed("acknowledgement"), width)
	}
	h := &s.chosen.st.Header
	if s.mine.Kind == hotline.KindDetection {
		lines := officer.Wrap(b.Text("write.sign-log", "officer", s.Settings.Officer, "kind",
			b.Kind(s.mine.Kind)), width)
		return append(append(lines, ""), officer.Wrap(officer.NewSheet(nil, b).HitLine(s.mine.Hit), width)...)
	}
	lines := officer.Wrap(b.Text("console.sign-acknowledgement", "officer", s.Settings.Officer, "kind",
		b.Kind(h.Kind), "id", s.chosen.st.ID.Short(), "party", string(h.From)), width)
	return append(append(lines, ""), officer.Wrap(b.Fixed("acknowledgement"), width)...)
}

// alarm returns the chosen statement in full words, and below it the newest events.
func (s *screen) alarm(p *officer.Sheet, width, room int) []string {
	newest := make([]string, 0, newestLines)
	for _, line := range s.newest {
		newest = append(newest, p.Short(line, 0))
	}
	if s.chosen == nil {
		lines := []string{p.Text("terminal.quiet"), ""}
		return append(lines, newest[max(0, len(newest)-room+len(lines)):]...)
	}
	c := s.chosen
	d := &c.duty
	title := p.Isolate(codebook.MarkOf(d.Status).Sign) + " " + p.Status(d.Status) + " " +
		p.Precedence(d.Precedence) + " " + p.Say("of", "party", string(d.Peer)) +
		"  " + p.Isolate(d.Subject.Short()) + "  " + p.Isolate(fmt.Sprintf("%d/%d", s.duty(d.Subject)+1, len(s.open)))
	lines := append([]string{p.Paint(d.Status, p.Short(title, 0))}, s.foldedLines(p)...)
	lines = append(append(lines,
		officer.Wrap(codebook.Sentence(p.Say("acknowledge-by", "time", p.Clock(d.Deadline)))+", "+s.left(d),
			width)...), "")
	lines = append(lines, s.words(p, width)...)
	const events = 4
	if keep := room - events - 1; len(lines) > keep {
		lines = append(lines[:keep-1], "…")
	}
	lines = append(lines, "")
	return append(lines, newest[max(0, len(newest)-room+len(lines)):]...)
}

// words returns the content of the chosen statement: its kind, its coded facts as a sentence, and
// the author's own words.
func (s *screen) words(p *officer.Sheet, width int) []string {
	c := s.chosen
	if c.st == nil {
		return officer.Wrap(officer.Explain(c.why).Error(), width)
	}
	lines := []string{strings.ToUpper(p.Kind(c.st.Header.Kind))}
	if f := officer.FactsOf(c.body); f != nil {
		lines = append(lines, officer.Wrap(p.Sentence(c.st.Header.From, f), width)...)
	}
	if text := officer.TextOf(c.body); text != "" {
		lines = append(lines, "")
		for _, line := range officer.Wrap(text, width-2) {
			// the first column is for lines of this program
			lines = append(lines, "  "+p.Isolate(line))
		}
	}
	if c.body == nil {
		lines = append(lines, officer.Wrap(p.Say("hidden", "why", officer.OneLine(c.view.Unreadable)), width)...)
	}
	return lines
}
