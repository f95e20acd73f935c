package read

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
)

var pictureTemplate = web.NewTemplate[*weeklyCountsPage]("picture")

// weeklyCountsPage holds the counts of all parties for one week.
type weeklyCountsPage struct {
	First, Last string // first and last day of the week shown
	// first days of the adjacent weeks; Newer is "" if the week shown is the last complete one
	Newer, Older string
	Least        int // smallest count that may be shared
	Instruments  []conventionIncidentCounts
}

// conventionIncidentCounts holds the weekly numbers of incidents that the parties of one convention
// have shared.
type conventionIncidentCounts struct {
	Instrument string
	Rows       []incidentCountRow // a row for each party, and a last row with the sum
	Share      bool               // this officer can send our counts
	IsBarred   bool               // our party is a member that gets no counts
	Failure    *fault.Failure     // why the counts are unavailable; nil if Rows holds them
}

// incidentCountRow holds the counts of one party.
type incidentCountRow struct {
	Party hotline.Party
	Lines []string // empty if the party sent nothing
	Sum   uint64
	Width uint64 // width of the row's bar, in percent of the longest bar
}

// weeklyCountsView shows how many incidents each party reported for a week.
func weeklyCountsView(r *web.Request) (*web.Response, error) {
	now := r.Now()
	week, err := cases.WeekOf(r.FormValue("week"), now)
	if err != nil {
		return nil, err
	}
	of := &hotline.Picture{Week: week}
	p := &weeklyCountsPage{First: utcDay(week), Last: utcDay(of.End() - 1), Older: utcDay(week - 1),
		Least: hotline.LeastSeen}
	if of.End() <= hotline.LastWeek(now) {
		p.Newer = utcDay(of.End())
	}
	for _, i := range r.Sessions() {
		if !i.Profile().HasPicture() {
			continue
		}
		shared := conventionIncidentCounts{Instrument: i.Name, Share: i.Profile().MayShare(),
			IsBarred: !i.Profile().Exchanges(hotline.KindPicture, hotline.Actual)}
		if list, err := fetchWeeklyIncidentCounts(i, r.Context(), week); err != nil {
			shared.Failure = fault.Explain(err)
		} else {
			shared.Rows = incidentCountRows(r.Formatter(), list)
		}
		p.Instruments = append(p.Instruments, shared)
	}
	return pictureTemplate.Show(r.Translate("picture"), p), nil
}

// fetchWeeklyIncidentCounts asks the group for each party's picture (its shared incident counts) of
// a week. It does not wait for a group that is known to be silent.
func fetchWeeklyIncidentCounts(i *session.Session, ctx context.Context,
	weekStart hotline.Time) ([]words.PartyPicture, error) {
	if lost := i.CurrentStatus().Lost; lost != nil {
		return nil, lost
	}
	return i.Reader().Pictures(ctx, weekStart)
}

// incidentCountRows returns a row for each party, and the sum of all.
func incidentCountRows(p *words.Formatter, list []words.PartyPicture) (rows []incidentCountRow) {
	var all []hotline.SeenCount
	var longest uint64
	for _, x := range list {
		row := incidentCountRow{Party: x.Party}
		if x.Unreadable != "" {
			row.Lines = []string{p.Say("seen-unread", "why", x.Unreadable)}
		}
		if x.Picture != nil {
			row.Lines, row.Sum = p.FormatEventCounts(x.Picture.Seen), x.Picture.Sum()
			all = append(all, x.Picture.Seen...)
		}
		longest = max(longest, row.Sum)
		rows = append(rows, row)
	}
	if longest == 0 {
		return rows
	}
	for i := range rows {
		rows[i].Width = (rows[i].Sum*100 + longest - 1) / longest
	}
	sum := hotline.PictureOf(0, all)
	lines := p.FormatEventCounts(sum.Seen)
	// Drop the closing remark that all other counts are small: it holds for each party, but not for
	// their sum.
	return append(rows, incidentCountRow{Lines: lines[:len(lines)-1], Sum: sum.Sum()})
}

// utcDay returns the UTC day of a time.
func utcDay(t hotline.Time) string { return t.Std().Format(time.DateOnly) }
