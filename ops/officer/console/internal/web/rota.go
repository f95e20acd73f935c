package web

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
)

// RotaChoice is one rota of one ladder, or a ladder without rotas.
type RotaChoice struct {
	Ladder planner.Ladder
	Rota   *rota.Rota // from now on; has no name if the ladder has none
	Zone   *time.Location
}

// Key names the choice in the field "rota".
func (c RotaChoice) Key() string { return fmt.Sprintf("%d%s", c.Ladder.Seat, c.Rota.Name) }

// RotaPage is what the calendar and its forms have in common.
type RotaPage struct {
	*planner.Party
	RotaChoice
	Instrument string
	Choices    []RotaChoice
}

// NewRotaPage returns the rota that a key names. The key of a ladder without rotas names its first,
// once it has one.
func (r *Request) NewRotaPage(i *session.Session, key string) (*RotaPage, error) {
	party, err := i.Planner(r.Context())
	if err != nil {
		return nil, err
	}
	p := &RotaPage{Party: party, Instrument: i.Name}
	for _, l := range party.Ladders {
		rotas := rota.Unpack(l.Ladder, party.Now)
		if rotas == nil {
			rotas = []*rota.Rota{{}}
		}
		first := cmp.Or(rota.Find(rotas, l.Receiving[0].Targets[0]), rotas[0])
		for _, x := range rotas {
			zone, _ := rota.LoadZone(x.Zone)
			c := RotaChoice{l, x, zone}
			p.Choices = append(p.Choices, c)
			if key == c.Key() || x == first && cmp.Or(key, "0")+x.Name == c.Key() {
				p.RotaChoice = c
			}
		}
	}
	if p.Rota == nil {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	return p, nil
}

// HasSeveral reports whether the party has more than one rota or ladder to choose from.
func (p *RotaPage) HasSeveral() bool { return len(p.Choices) > 1 }

// Path returns the address of the calendar.
func (p *RotaPage) Path() string {
	return "/rota/" + p.Instrument + "?rota=" + url.QueryEscape(p.Key())
}

// FormPath returns the address of the form for one way to change the rota.
func (p *RotaPage) FormPath(way string) string {
	return "/rota/" + p.Instrument + "/" + way + "?rota=" + url.QueryEscape(p.Key())
}

// LocalMinute is the layout of a field for a date and a time.
const LocalMinute = "2006-01-02T15:04"

// Watch is a watch with its times in the rota's zone.
type Watch struct {
	rota.Watch
	From, Until time.Time
	AtOnce      bool // it has begun, or begins with the signature
}

// NewWatch lays out a watch of a rota in a zone.
func (p *RotaPage) NewWatch(w rota.Watch, zone *time.Location) *Watch {
	return &Watch{w, planner.Local(w.From, zone), planner.Local(w.Until, zone), w.From == p.Now}
}

// formatDay writes a day with the names of its weekday and month, so that no reader can swap day
// and month.
func formatDay(b *codebook.Book, t time.Time) string {
	key := func(name string) codebook.Key { return codebook.Key("rota." + strings.ToLower(name)) }
	return b.Text(key(t.Month().String()), "weekday", b.Text(key(t.Weekday().String())), "day", strconv.Itoa(t.Day()))
}

func formatRotaCaution(b *codebook.Book, c planner.Caution) string {
	var offices []string
	for _, office := range c.Offices {
		offices = append(offices, b.Word("office", office))
	}
	return b.Text(codebook.Key("rota."+c.Code), "officers", b.List(c.Officers), "rungs", b.List(offices),
		"time", formatDay(b, c.From)+c.From.Format(" 15:04"),
		"until", formatDay(b, c.Until)+c.Until.Format(" 15:04"))
}
