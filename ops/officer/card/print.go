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

// cardLayout is the template data for one card on an A4 page: steps on one half, contacts on the
// other.
type cardLayout struct {
	Title, Headline string
	Steps           []step
	Terms           []timeLimitRow // the convention's time limits; an outage sheet has none
	People          []partyContacts
	Voices          []roleOfficers
	Voice           string // heading of the list of voice contacts
	// Never is the warning on the duty sheet about what an officer must never do.
	Never, Printed string
}

// step is one instruction on a card, with the commands that carry it out.
type step struct {
	Text     string
	Commands []string
}

// timeLimitRow is a row of the card's table of time limits: one duty, with a limit for each
// precedence.
type timeLimitRow struct {
	Duty   string
	Limits []string
}

// partyContacts holds the telephone numbers of one party.
type partyContacts struct {
	Title    string
	Contacts []numbered
}

type numbered struct {
	Contact
	Seat string // name of the seat, in the sheet's language
	Mark string // advice printed next to a number not tested recently
}

// roleOfficers is one row of a printed card: a role and the officers who hold it.
type roleOfficers struct{ Role, Officers string }

// WriteSheets writes cards as one printable HTML page in the language of b. Each sheet folds to
// pocket size.
func (d *Deck) WriteSheets(w io.Writer, cards []Card, b *codebook.Book) error {
	view := struct {
		Language    codebook.Language
		Direction   string
		Precedences []string
		Sheets      []*cardLayout
		Notice      []string
	}{Language: b.Language(), Direction: b.Language().Direction(), Notice: b.Notice()}
	for p := hotline.Flash; p <= hotline.Routine; p++ {
		view.Precedences = append(view.Precedences, b.Precedence(p))
	}
	for _, c := range cards {
		if c.about == "" {
			view.Sheets = append(view.Sheets, d.dutyOfficerCard(b))
		} else {
			view.Sheets = append(view.Sheets, d.lineOutageCard(b, c.about))
		}
	}
	for _, sheet := range view.Sheets {
		if d.Instrument != "" {
			sheet.Title += " · " + d.Instrument
		}
	}
	t, err := template.New("sheets").Funcs(template.FuncMap{"say": newTranslator(b)}).Parse(page)
	if err == nil {
		err = t.Execute(w, view)
	}
	if err != nil {
		return fmt.Errorf("sheets: %w", err)
	}
	return nil
}

func (d *Deck) dutyOfficerCard(b *codebook.Book) *cardLayout {
	t, say := d.terms(), newTranslator(b)
	limits := func(duty hotline.Duty, by hotline.Durations) timeLimitRow {
		row := timeLimitRow{Duty: b.Duty(duty)}
		for _, ms := range by {
			row.Limits = append(row.Limits, b.Length(time.Duration(ms)*time.Millisecond))
		}
		return row
	}
	return &cardLayout{
		Title: say("duty", "party", string(d.Self)), Headline: say("rings"), Never: say("never"),
		Printed: d.formatDateAndVersions(b),
		Steps: []step{
			{say("open"), []string{"hotline console"}},
			{say("read"), []string{d.command("ack")}},
			{say("wake"), nil},
			{say("own", "view", b.Text("write.title")), nil},
			{say("warn"), []string{d.command("release")}},
			{say("silent"), []string{d.command("retry"), d.command("status")}},
		},
		Terms: []timeLimitRow{
			limits(hotline.DutyAcknowledge, t.Acknowledge),
			limits(hotline.DutyAssess, hotline.Durations{t.Assess, t.Assess, t.Assess, t.Assess}),
			limits(hotline.DutyAlert, t.Alert),
		},
		People: []partyContacts{d.contactsOf(b, d.Self)},
	}
}

func (d *Deck) lineOutageCard(b *codebook.Book, p hotline.Party) *cardLayout {
	say, party := newTranslator(b), string(p)
	var fields []string
	for _, name := range []string{"nature", "category", "relation", "sectors", "networks", "state"} {
		fields = append(fields, b.Label(name))
	}
	s := &cardLayout{
		Title:    say("outage", "party", party) + " · " + b.Isolate(Label.String()),
		Headline: say("dead"), Printed: d.formatDateAndVersions(b),
		Voice: say("voices", "party", party),
		Steps: []step{
			{say("which"), []string{d.command("status"), d.command("line " + party)}},
			{say("dial", "party", party), nil},
			{say("speak", "actual", b.Status(hotline.Actual), "exercise", b.Status(hotline.Exercise),
				"fields", b.List(fields)), nil},
			{say("carry", "party", party), []string{d.command("envelope write " + party + " DIR")}},
			{say("enter"), []string{d.command("adopt --detected TIME --text TEXT"),
				d.command("send text --to " + party + " --case CASE --text TEXT")}},
		},
		People: []partyContacts{d.contactsOf(b, p), d.contactsOf(b, d.Self)},
	}
	seat := func(seat hotline.Seats) string { return b.Word(codebook.Seats, seat.String()) }
	for _, v := range d.officersSpeakingFor(p, seat) {
		if v.more > 0 {
			v.names = append(v.names, fmt.Sprintf("+%d", v.more))
		}
		s.Voices = append(s.Voices, roleOfficers{b.Word(codebook.Roles, string(v.role)), strings.Join(v.names, ", ")})
	}
	return s
}

// NeedsSmallFont reports whether the card has so many telephone numbers that they need a smaller
// font.
func (s *cardLayout) NeedsSmallFont() bool {
	n := 0
	for _, p := range s.People {
		n += len(p.Contacts)
	}
	return n > 3
}

// newTranslator returns a function that renders the codebook's "card" texts.
func newTranslator(b *codebook.Book) func(name string, slots ...string) string {
	return func(name string, slots ...string) string { return b.Text(codebook.Key("card."+name), slots...) }
}

func (d *Deck) formatDateAndVersions(b *codebook.Book) string {
	return newTranslator(b)("printed", "date", formatDate(d.Now.Std()), "party", string(d.Self),
		"directory", strconv.FormatUint(d.Docs.Directory(d.Self).Number, 10), "version",
		strconv.FormatUint(d.conventionInForce().Version, 10))
}

// contactsOf returns the telephone numbers of party p, in the order of d.Contacts.
func (d *Deck) contactsOf(b *codebook.Book, p hotline.Party) partyContacts {
	say := newTranslator(b)
	list := partyContacts{Title: say("call", "party", string(p))}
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
		case d.isPhoneTestOverdue(c):
			n.Mark = say("tried", "date", formatDate(c.Tried))
		}
		list.Contacts = append(list.Contacts, n)
	}
	return list
}

func formatDate(t time.Time) string { return t.UTC().Format(time.DateOnly) }
