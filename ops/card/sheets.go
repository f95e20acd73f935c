package card

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

//go:embed sheets.html
var page string

// sheet is one card as an A4 sheet with two halves: the steps, and the people to call.
type sheet struct {
	Title, Headline string
	Steps           []step
	Terms           []term // time limits; none on an outage sheet
	People          []people
	Voices          []voice
	Voice           string // title of Voices
	Never, Printed  string // Never: the warning of the duty sheet
}

// step is one step, with the commands that carry it out.
type step struct {
	Text     string
	Commands []string
}

// term holds the time limits of one duty, by precedence.
type term struct {
	Duty   string
	Limits []string
}

// people are the ways to reach one party.
type people struct {
	Title    string
	Contacts []numbered
}

type numbered struct {
	Contact
	Seat string // in the language of the sheet
	Mark string // what to do about an old number
}

// voice holds the officers with one role.
type voice struct{ Role, Officers string }

// WriteSheets writes cards as one HTML page to print, in the language of a book. Each sheet folds
// to pocket size.
func (d *Deck) WriteSheets(w io.Writer, cards []Card, b *codebook.Book) error {
	view := struct {
		Language    codebook.Language
		Direction   string
		Precedences []string
		Sheets      []*sheet
		Notice      []string
	}{Language: b.Language(), Direction: b.Language().Direction(), Notice: b.Notice()}
	for p := hotline.Flash; p <= hotline.Routine; p++ {
		view.Precedences = append(view.Precedences, b.Precedence(p))
	}
	for _, c := range cards {
		if c.about == "" {
			view.Sheets = append(view.Sheets, d.dutySheet(b))
		} else {
			view.Sheets = append(view.Sheets, d.outageSheet(b, c.about))
		}
	}
	say := func(name string) string { return b.Text(codebook.Key("card." + name)) }
	t, err := template.New("sheets").Funcs(template.FuncMap{"say": say}).Parse(page)
	if err == nil {
		err = t.Execute(w, view)
	}
	if err != nil {
		return fmt.Errorf("sheets: %w", err)
	}
	return nil
}

func (d *Deck) dutySheet(b *codebook.Book) *sheet {
	t, say := d.terms(), sayer(b)
	limits := func(duty hotline.Duty, by hotline.Durations) term {
		row := term{Duty: b.Duty(duty)}
		for _, ms := range by {
			row.Limits = append(row.Limits, b.Length(time.Duration(ms)*time.Millisecond))
		}
		return row
	}
	return &sheet{
		Title: say("duty", "party", string(d.Self)), Headline: say("rings"), Never: say("never"), Printed: d.printed(b),
		Steps: []step{
			{say("open"), []string{"hotline console"}},
			{say("read"), []string{"hotline ack"}},
			{say("wake"), nil},
			{say("own", "view", b.Text("write.title")), nil},
			{say("warn"), []string{"hotline release"}},
			{say("silent"), []string{"hotline retry", "hotline status"}},
		},
		Terms: []term{
			limits(hotline.DutyAcknowledge, t.Acknowledge),
			limits(hotline.DutyAssess, hotline.Durations{t.Assess, t.Assess, t.Assess, t.Assess}),
			limits(hotline.DutyAlert, t.Alert),
		},
		People: []people{d.people(b, d.Self)},
	}
}

func (d *Deck) outageSheet(b *codebook.Book, p hotline.Party) *sheet {
	say, party := sayer(b), string(p)
	var fields []string
	for _, name := range []string{"nature", "category", "relation", "sectors", "networks", "state"} {
		fields = append(fields, b.Label(name))
	}
	s := &sheet{
		Title: say("outage", "party", party), Headline: say("dead"), Printed: d.printed(b),
		Voice: say("voices", "party", party),
		Steps: []step{
			{say("which"), []string{"hotline status", "hotline line " + party}},
			{say("dial", "party", party), nil},
			{say("speak", "actual", b.Status(hotline.Actual), "exercise", b.Status(hotline.Exercise),
				"fields", b.List(fields)), nil},
			{say("carry", "party", party), []string{fmt.Sprintf("hotline envelope write %s DIR", p)}},
			{say("enter"), []string{"hotline adopt --detected TIME --text TEXT",
				fmt.Sprintf("hotline send text --to %s --case CASE --text TEXT", p)}},
		},
		People: []people{d.people(b, p), d.people(b, d.Self)},
	}
	seat := func(seat hotline.Seats) string { return b.Word(codebook.Seats, seat.String()) }
	for _, v := range d.voices(p, seat) {
		if v.more > 0 {
			v.names = append(v.names, fmt.Sprintf("+%d", v.more))
		}
		s.Voices = append(s.Voices, voice{b.Word(codebook.Roles, string(v.role)), strings.Join(v.names, ", ")})
	}
	return s
}

// Full reports whether the sheet needs a smaller type for its numbers.
func (s *sheet) Full() bool {
	n := 0
	for _, p := range s.People {
		n += len(p.Contacts)
	}
	return n > 3
}

// sayer returns a function that renders texts of the group card.
func sayer(b *codebook.Book) func(name string, slots ...string) string {
	return func(name string, slots ...string) string { return b.Text(codebook.Key("card."+name), slots...) }
}

func (d *Deck) printed(b *codebook.Book) string {
	return sayer(b)("printed", "date", date(time.UnixMilli(int64(d.Now))), "party", string(d.Self),
		"directory", strconv.FormatUint(d.Docs.Directory(d.Self).Number, 10), "version",
		strconv.FormatUint(d.convention().Version, 10))
}

// people returns the numbers of a party in the order of the file.
func (d *Deck) people(b *codebook.Book, p hotline.Party) people {
	say := sayer(b)
	list := people{Title: say("call", "party", string(p))}
	for _, c := range d.Contacts {
		if c.Party != string(p) {
			continue
		}
		n := numbered{Contact: c}
		if c.Seat != 0 {
			n.Seat = b.Word(codebook.Seats, c.Seat.String())
		}
		switch {
		case c.Tried.IsZero():
			n.Mark = say("untried")
		case d.old(c):
			n.Mark = say("tried", "date", date(c.Tried))
		}
		list.Contacts = append(list.Contacts, n)
	}
	return list
}

func date(t time.Time) string { return t.UTC().Format(time.DateOnly) }
