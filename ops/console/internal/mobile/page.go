package mobile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/card"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// maxRows limits each list on a telephone.
const maxRows = 8

// page is the data of the template "screen".
type page struct {
	Self, Instrument string
	Notice           string
	Failure          []string // cause, hint and technical detail
	Lost             bool
	Certificate      string // warns of its end

	Alarm      *row
	Statements []shownStatement
	IsTrial    bool
	Buttons    []button
	Share      hotline.TLP

	Rings, Owed []row
	More        uint64 // rows that are left out
	Incomplete  bool   // something may wait that the rows do not show
	Numbers     []partyNumbers
}

// row is a task. It holds none of a statement's words, so that only read decides about those.
type row struct {
	Key          string // opens it; "" if it needs a desk or a colleague
	Status       hotline.Status
	Precedence   hotline.Precedence
	Text, Advice string
	Case         string // its short id, which tells like rows apart
	Folded       string
	Left         string // until its deadline
	Late         bool
}

type shownStatement struct {
	Reading
	Withheld    string
	Label       hotline.TLP
	Translation string
}

type button struct {
	Kind             ActKind
	Label, Challenge string
	Says             []string
}

type partyNumbers struct {
	Party    string
	Open     bool // shown without a tap
	Contacts []card.Contact
}

// show renders the screen of a visit. Only the times on it, and the list, follow the group.
func (s *Site) show(c *call, v *visit) (*reply, error) {
	x, state, f := v.screen, &c.state, s.desk.Formatter(c.book.Language())
	p := &page{Self: state.Self.Name, Instrument: state.Settings.Instrument(), Lost: !state.hasGroup(),
		IsTrial: x.isTrial, Share: x.share, Numbers: s.numbersFor(f, state, x.call)}
	if x.notice != nil {
		p.Notice = x.notice(f)
	}
	if x.failure != nil {
		p.Failure = describeFailure(f, x.failure)
	}
	for _, o := range x.offers {
		p.Buttons = append(p.Buttons, newButton(f, state, o))
	}
	for _, st := range x.statements {
		p.Statements = append(p.Statements, s.layOut(f, &st))
	}
	if x.alarm != nil {
		p.Alarm = new(s.newRow(f, state, x.alarm))
	} else {
		s.addLists(p, f, state)
	}
	var html strings.Builder
	if err := templatesIn[c.book.Language()]().ExecuteTemplate(&html, "screen", p); err != nil {
		return nil, err
	}
	return &reply{HTML: s.desk.Escape(html.String(), c.book.Language()),
		Lasts: s.access.timeLeft(v).Milliseconds()}, nil
}

func describeFailure(f *view.Formatter, err error) []string {
	failure := officer.Explain(err)
	text, next, detail := failure.In(f.Book)
	if failure.Code == string(hotline.CodeUnknown) {
		next = f.Text("mobile.outcome-unknown") // the desk's hint is about its own screens
	}
	return []string{text, next, detail}
}

func (s *Site) layOut(f *view.Formatter, st *statement) shownStatement {
	if st.withheld != nil {
		return shownStatement{Withheld: st.withheld(f)}
	}
	r := s.desk.LayOut(f.Book, st.Statement, st.body)
	return shownStatement{Reading: r, Label: st.label,
		Translation: prose.Translate(f.Book, r.Words, r.Language)}
}

func newButton(f *view.Formatter, state *State, o *offer) button {
	b := button{Kind: o.kind, Challenge: o.challenge, Label: o.kind.Label(f, o.peer)}
	switch o.kind {
	case acknowledge:
		for _, st := range o.statements {
			b.Says = append(b.Says, f.Text("console.sign-acknowledgement", "officer", state.Self.Name,
				"kind", f.KindName(st.Header.Kind), "id", st.id.Short(), "party", f.PartyName(st.Header.From)))
		}
		b.Says = append(b.Says, f.Text("console.acknowledge-means"))
	case telephoned:
		b.Says = []string{f.Text("attention.take-means")}
	}
	return b
}

// Label returns the words on the button of an act.
func (k ActKind) Label(f *view.Formatter, peer hotline.Party) string {
	switch k {
	case acknowledge:
		return f.Text("console.acknowledge")
	case telephoned:
		return f.Text("attention.take", "party", f.PartyName(peer))
	case callDirector:
		return f.Text("notes.call")
	}
	return f.Text("mobile.trial")
}

// CertificateNotice warns of the end of a site's certificate.
func CertificateNotice(f *view.Formatter, ends hotline.Time) string {
	return f.Text("mobile.certificate-ends", "time", time.UnixMilli(int64(ends)).UTC().Format("2006-01-02 15:04 UTC"))
}

func (s *Site) addLists(p *page, f *view.Formatter, state *State) {
	if ends, _ := s.port.health(); ends != 0 {
		p.Certificate = CertificateNotice(f, ends)
	}
	a := state.Agenda
	if a == nil {
		return
	}
	p.More = a.More
	p.Incomplete = a.ForColleague || a.Named || a.Unread != nil
	rowsOf := func(tasks []view.Task) (rows []row) {
		for n := range tasks[:min(len(tasks), maxRows)] {
			rows = append(rows, s.newRow(f, state, &tasks[n]))
		}
		p.More += uint64(len(tasks) - len(rows))
		return rows
	}
	owed := slices.Clone(a.Tasks)
	slices.SortStableFunc(owed, func(x, y view.Task) int { return cmp.Or(x.Rank-y.Rank, view.CompareUrgency(&x, &y)) })
	p.Rings = rowsOf(a.Alarms)
	p.Owed = rowsOf(owed)
}

func (s *Site) newRow(f *view.Formatter, state *State, t *view.Task) row {
	r := row{Status: t.Status, Precedence: t.Precedence}
	if opens(t) {
		r.Key = keyOf(t)
	}
	if t.Deadline != 0 {
		now := state.Time() + state.Drift
		r.Left = f.TimeLeft(t.Deadline, now)
		r.Late = t.Deadline < now
	}
	if t.Count > 1 && t.Parts == nil {
		r.Folded = f.Say("folded", "count", fmt.Sprint(t.Count), "late", fmt.Sprint(t.Late))
	}
	// Whom to telephone and why is about the line, and tells nothing of the content.
	neutral := t.Action == view.Telephone || t.Item.Cause == desk.CauseDirector || t.Subject.IsZero()
	switch {
	case t.Class == hotline.DutyAcknowledge:
		r.Text = f.Text("mobile.waits", "party", f.PartyName(t.Peer))
		r.Advice = f.Advice(&t.Item)
		if t.Action == 0 {
			r.Advice = f.Text("console.not-yours")
		}
	case neutral || t.Header != nil && s.mayShow(t.Header.TLP):
		r.Text = f.TaskName(t)
		r.Advice = f.Advice(&t.Item)
		if t.Case != nil && t.Count <= 1 {
			r.Case = t.Case.ID.Short()
		}
	case t.Peer != "":
		r.Text = f.Text("mobile.at-desk-with", "party", f.PartyName(t.Peer))
	default:
		r.Text = f.Text("mobile.at-desk")
	}
	return r
}

// numbersFor returns the numbers of the party to call, if there is one. Without a group it adds
// all others, because nobody knows who is trying to reach us.
func (s *Site) numbersFor(f *view.Formatter, state *State, call hotline.Party) (list []partyNumbers) {
	if call == "" && state.hasGroup() {
		return nil
	}
	contacts := s.numbers.read(state.Session, s.warn)
	parties := []hotline.Party{call, state.Party()}
	if !state.hasGroup() {
		for _, c := range contacts {
			parties = append(parties, hotline.Party(c.Party))
		}
	}
	for n, party := range parties {
		if party == "" || slices.Contains(parties[:n], party) {
			continue
		}
		of := slices.DeleteFunc(slices.Clone(contacts), func(c card.Contact) bool { return c.Party != string(party) })
		if len(of) > 0 || party == call || len(contacts) == 0 && !state.hasGroup() {
			list = append(list, partyNumbers{f.PartyName(party), len(list) < 3, of})
		}
	}
	return list
}

// numberCache holds the numbers of the outage cards. They come from files, so they are there
// when the group is not.
type numberCache struct {
	mu       sync.Mutex
	contacts []card.Contact
	readAt   time.Time
	fault    string // the last one that was reported
}

func (c *numberCache) read(s *officer.Session, warn func(error)) []card.Contact {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.Now().Sub(c.readAt).Abs() < time.Minute {
		return c.contacts
	}
	c.readAt = s.Now()
	deck, err := card.Open(s.Settings.Home, s.Now())
	if err == nil {
		c.contacts = deck.Contacts
	} else if err.Error() != c.fault {
		c.fault = err.Error()
		warn(err)
	}
	return c.contacts
}
