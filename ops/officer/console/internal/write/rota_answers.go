package write

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

// rotaForm holds the answers to one way of changing a rota.
type rotaForm struct {
	*web.RotaPage
	Way     string // cover, successor, update, turns or table
	Form    url.Values
	Failure *fault.Failure
	NoOrder bool // the rota shows no order in which turns could go on
}

// proposeTurns fills in the form so that it continues the rota, with the officers in the same
// order. For a new rota it proposes the liaison officers, starting at the most recent 08:00.
func (f *rotaForm) proposeTurns() {
	next := planner.Proposal{Officers: f.Liaisons(f.Ladder.Seat)}
	if whole := rota.Find(rota.Unpack(f.Ladder.Ladder, 0), f.Rota.Name); whole != nil {
		next = planner.NextTurns(whole, f.Zone, f.Now)
	}
	f.Form["officer"] = next.Officers
	f.NoOrder = next.Officers == nil
	f.Form.Set("from", planner.Local(f.Now, f.Zone).Add(-8*time.Hour).Format(time.DateOnly)+"T08:00")
	if next.From != 0 {
		f.Form.Set("from", planner.Local(next.From, f.Zone).Format(web.LocalMinute))
	}
	if next.Each != 0 {
		f.Form.Set("hours", strconv.Itoa(int(next.Each/time.Hour)))
	}
}

// changes returns what the answers do to the ladders.
func (f *rotaForm) changes() ([]planner.Change, error) {
	a := planner.Answers{Replacement: f.Form.Get("replacement"), AddLiaisons: f.Form.Has("add"),
		Channels: map[string][]string{}, KeepCovers: f.Form.Get("covers") == "keep"}
	a.ReplaceCoversOf, _ = strconv.ParseUint(f.Form.Get("covers"), 10, 64) // no signed ladder has number 0
	for _, name := range f.Eligible() {
		a.Channels[name] = f.Form[planner.ChannelsField+name]
	}
	// The form names its zone, so that its times keep their meaning under a newer ladder.
	zone, ok := rota.LoadZone(strings.TrimSpace(f.Form.Get("zone")))
	if !ok {
		return nil, fault.SayWrong("zone", "rota-zone")
	}
	var watches []rota.Watch
	var err error
	switch f.Way {
	case "cover":
		return f.cover(zone, a)
	case "successor", "update":
		return f.Succeed(f.Ladder, a)
	case "turns":
		watches, err = f.turns(zone)
	default:
		watches, err = f.ReadTable(f.Form.Get("table"), zone, planner.TableAnswers{
			Order: planner.DateOrder(f.Form.Get("order")), Columns: f.Form["column"],
			Handover: strict.Plain(f.Form.Get("handover")),
			Times:    planner.TimeOrder(f.Form.Get("times")), Length: planner.RowLength(f.Form.Get("length"))})
	}
	if err != nil {
		return nil, err
	}
	return f.Plan(f.Ladder, f.Rota.Name, zone, watches, a)
}

func (f *rotaForm) cover(zone *time.Location, a planner.Answers) ([]planner.Change, error) {
	begins, errFrom := f.wallTime("from")
	ends, errUntil := f.wallTime("until")
	if err := cmp.Or(errFrom, errUntil); err != nil {
		return nil, err
	}
	// In an hour that comes twice the longer cover is the safe one. The review shows it in UTC.
	from, _, _ := rota.Resolve(begins, zone)
	_, until, _ := rota.Resolve(ends, zone)
	return f.Cover(f.Form.Get("absent"), f.Form.Get("by"), from, until, a)
}

func (f *rotaForm) turns(zone *time.Location) ([]rota.Watch, error) {
	officers := rota.Without(f.Form["officer"], "")
	hours, _ := strict.Number(f.Form.Get("hours"))
	weeks, _ := strict.Number(f.Form.Get("weeks"))
	start, err := f.wallTime("from")
	switch {
	case err != nil:
		return nil, err
	case len(officers) == 0 || len(rota.Without(officers, f.Eligible()...)) > 0:
		return nil, fault.SayWrong("officer", "choose")
	case hours < 8 || hours > 7*24:
		return nil, fault.SayWrong("hours", "choose")
	case weeks < 1 || weeks > 52:
		return nil, fault.SayWrong("weeks", "unfit")
	}
	return planner.Turns(officers, start, time.Duration(hours)*time.Hour, weeks, zone), nil
}

func (f *rotaForm) wallTime(field string) (time.Time, error) {
	t, err := time.Parse(web.LocalMinute, strict.Plain(f.Form.Get(field)))
	if err != nil {
		return t, fault.SayWrong(field, "needed")
	}
	return t, nil
}
