package read

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/party/ladder"
)

const (
	calendarWeeks = 5 // on one screen or sheet
	calendarHues  = 6 // the colours that rota.css has for officers
)

var calendarTemplate = web.NewTemplate[*calendar]("rota")

// calendar shows who is on call, day by day.
type calendar struct {
	*web.RotaPage
	MayPlan        bool
	Days           []calendarDay // whole weeks, from a Monday
	Earlier, Later string        // paths of the neighbouring pages; "" if there is none
	OnCall, Next   *web.Watch    // or nil
	Mine           *web.Watch    // the officer's present or next watch, or nil
	Ends           hotline.Time  // 0 if the rota has run out
	LocalEnd       time.Time
	EndsSoon       bool
	shifts         []rota.Watch
	leavers        []string
}

// FirstRung returns who is woken first while the ladder has no rota.
func (c *calendar) FirstRung() []string { return c.Ladder.Receiving[0].Targets }

// calendarDay has the watches that begin on a day. The watch that goes on from the day before is
// listed only if none begins, or on the first day of a page.
type calendarDay struct {
	Date    time.Time
	Today   bool
	Watches []calendarWatch
}

// calendarWatch is a watch within a day.
type calendarWatch struct {
	*web.Watch
	People      []calendarOfficer
	Hue         int // the number of its first officer's colour
	Mine        bool
	Continues   bool // it began on an earlier day
	EndsThatDay bool
}

type calendarOfficer struct {
	Name            string
	CoverPath       string // of the form that covers the whole shift; "" if the reader may not plan
	HasLeft, IsSelf bool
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
		file = ladder.Calendar(p.Ladder.Ladder, owner, i.Settings.TitlePrefix(), p.Now)
	default:
		return calendarTemplate.Show(r.Text("rota.title"), newCalendar(p, r.PaginationOffset())), nil
	}
	return r.Attachment("rota-"+owner+"."+format, file), nil
}

func newCalendar(p *web.RotaPage, skippedWeeks int) *calendar {
	c := &calendar{RotaPage: p, MayPlan: p.MayChange(p.Ladder.Seat), Ends: p.Rota.RunsOut(p.Now), leavers: p.Leavers(p.Ladder)}
	if skippedWeeks >= calendarWeeks {
		c.Earlier = p.Path() + "&skip=" + strconv.Itoa(skippedWeeks-calendarWeeks)
	}
	now := planner.Local(p.Now, p.Zone)
	c.LocalEnd = planner.Local(c.Ends, p.Zone)
	c.EndsSoon = c.LocalEnd.Before(now.AddDate(0, 0, 14))
	watches := p.Rota.Watches
	if len(watches) > 0 {
		c.OnCall = p.NewWatch(watches[0], p.Zone)
	}
	if len(watches) > 1 {
		c.Next = p.NewWatch(watches[1], p.Zone)
	}
	if n := slices.IndexFunc(watches, func(w rota.Watch) bool { return slices.Contains(w.Officers, p.Self) }); n >= 0 {
		c.Mine = p.NewWatch(watches[n], p.Zone)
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
			c.Later = p.Path() + "&skip=" + strconv.Itoa(skippedWeeks+calendarWeeks)
			return c
		}
		day := calendarDay{Date: date, Today: from <= p.Now && p.Now < until}
		for _, w := range c.shifts {
			if w.From >= until || w.Until <= from {
				continue
			}
			continues := w.From < from
			if continues && n > 0 && w.Until < min(until, p.Ladder.Until) {
				continue
			}
			w.From = max(w.From, from)
			x := c.newWatch(w)
			x.Continues, x.EndsThatDay = continues, w.Until < until
			day.Watches = append(day.Watches, x)
		}
		c.Days = append(c.Days, day)
	}
}

func (c *calendar) newWatch(w rota.Watch) calendarWatch {
	x := calendarWatch{Watch: c.NewWatch(w, c.Zone), Mine: slices.Contains(w.Officers, c.Self)}
	for n, name := range w.Officers {
		if n == 0 {
			x.Hue = slices.Index(rota.Names(c.Rota.People), name) % calendarHues
		}
		o := calendarOfficer{Name: name, HasLeft: slices.Contains(c.leavers, name), IsSelf: name == c.Self}
		if c.MayPlan {
			shift := c.NewWatch(planner.WholeShift(c.shifts, name, w.From), c.Zone)
			o.CoverPath = c.FormPath("cover") + "&" + url.Values{"absent": {name},
				"from": {shift.From.Format(web.LocalMinute)}, "until": {shift.Until.Format(web.LocalMinute)}}.Encode()
		}
		x.People = append(x.People, o)
	}
	return x
}
