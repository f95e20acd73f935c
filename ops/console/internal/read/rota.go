package read

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/console/internal/planner"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/ladder"
)

const (
	calendarWeeks = 5 // on one screen or sheet
	calendarHues  = 6 // the colours that rota.css has for officers
)

// calendar is the data of rota.html.
type calendar struct {
	*web.RotaPage
	Days           []calendarDay // whole weeks, from a Monday
	Earlier, Later int           // weeks to skip for the neighbouring pages; negative if there is none
	Mine           *rota.Watch   // the officer's present or next watch, or nil
	Ends           hotline.Time  // 0 if the rota has run out
	EndsSoon       bool
	shifts         []rota.Watch
}

// calendarDay has the watches that begin on a day. The watch that goes on from the day before is
// listed only if none begins, or on the first day of a page.
type calendarDay struct {
	Date      time.Time
	Today     bool
	Watches   []rota.Watch
	Continues bool // the first watch began earlier, and is cut
}

// rotaView shows a rota as a calendar, or sends it as a file.
func rotaView(r *web.Request, i *session.Session) (*web.Response, error) {
	p, err := r.NewRotaPage(i, r.FormValue("rota"))
	if err != nil {
		return nil, err
	}
	// The calendar's events have the same ids as those of hotline ladder show --ical.
	owner := strings.ToLower(string(i.Party()))
	if p.Ladder.Seat != 0 {
		owner += "." + p.Ladder.Seat.String()
	}
	var file []byte
	format := r.FormValue("save")
	switch format {
	case "csv":
		file = planner.WriteTable(p.Rota)
	case "ics":
		file = ladder.Calendar(p.Ladder.Ladder, owner, p.Now)
	default:
		return &web.Response{Name: "rota", Title: r.Text("rota.title"), Data: newCalendar(p, r.PaginationOffset())}, nil
	}
	return &web.Response{Download: func(w http.ResponseWriter, r *http.Request) {
		web.SendAttachment(w, r, "rota-"+owner+"."+format, bytes.NewReader(file))
	}}, nil
}

func newCalendar(p *web.RotaPage, skippedWeeks int) *calendar {
	c := &calendar{RotaPage: p, Earlier: skippedWeeks - calendarWeeks, Later: -1, Ends: p.Rota.RunsOut(p.Now)}
	now := planner.Local(p.Now, p.Zone)
	c.EndsSoon = planner.Local(c.Ends, p.Zone).Before(now.AddDate(0, 0, 14))
	watches := p.Rota.Watches
	if n := slices.IndexFunc(watches, func(w rota.Watch) bool { return slices.Contains(w.Officers, p.Self) }); n >= 0 {
		c.Mine = &watches[n]
	}
	c.shifts = planner.Shifts(p.Rota, p.Zone)
	sinceMonday := int(now.Weekday()+6) % 7
	monday := time.Date(now.Year(), now.Month(), now.Day()-sinceMonday+7*skippedWeeks, 0, 0, 0, 0, time.UTC)
	for n := 0; ; n++ {
		date := monday.AddDate(0, 0, n)
		from, _, _ := rota.Resolve(date, p.Zone)
		until, _, _ := rota.Resolve(date.AddDate(0, 0, 1), p.Zone)
		if n%7 == 0 && from >= p.Ladder.Until {
			return c
		}
		if n == 7*calendarWeeks {
			c.Later = skippedWeeks + calendarWeeks
			return c
		}
		day := calendarDay{Date: date, Today: from <= p.Now && p.Now < until}
		for _, w := range c.shifts {
			if w.From >= until || w.Until <= from {
				continue
			}
			if w.From < from {
				if n > 0 && w.Until < min(until, p.Ladder.Until) {
					continue
				}
				w.From = from
				day.Continues = true
			}
			day.Watches = append(day.Watches, w)
		}
		c.Days = append(c.Days, day)
	}
}

// ShiftOf returns the time that a click on an officer's name in a watch offers to cover.
func (c *calendar) ShiftOf(officer string, w rota.Watch) rota.Watch {
	return planner.WholeShift(c.shifts, officer, w.From)
}

// Hue returns the number of an officer's colour.
func (c *calendar) Hue(officer string) int {
	return slices.Index(rota.Names(c.Rota.People), officer) % calendarHues
}
