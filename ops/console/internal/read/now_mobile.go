package read

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/console/internal/mobile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// MobileBoard returns what Now lists under one convention, for its telephones. Of the other
// conventions it tells only whether they ring, or are calm.
func MobileBoard(r *web.Request, own *atomic.Pointer[session.Session]) mobile.Board {
	b := mobile.Board{Calm: true}
	for _, current := range r.Site.Sessions {
		one := session.Set{current}
		n, sound, p := newNowPage(r, one), one.CurrentAlarmSoundState(r.Book), current.Load().CurrentStatus()
		unlisted := n.hasUnlisted() || p.Agenda != nil && p.Agenda.Named || sound.Call != nil
		calm := n.IsCalm() && !unlisted && sound.Ring == ""
		b.Calm = b.Calm && calm
		if current != own {
			b.Elsewhere = b.Elsewhere || sound.Ring != ""
			b.Incomplete = b.Incomplete || !calm && sound.Ring == ""
			continue
		}
		b.Incomplete = b.Incomplete || unlisted
		b.ForColleague = n.ForColleague
		b.More = n.More
		b.UnreadCases = n.Attacks.UnreadCases
		for _, f := range n.Findings {
			if f.Severity == ready.Broken && !slices.Contains(b.Broken, f.Title) {
				b.Broken = append(b.Broken, f.Title)
			}
		}
		for _, a := range session.SortByDeadline(one.Alarms()) {
			b.Rings = append(b.Rings, a.Task)
		}
		for _, t := range slices.Concat(n.Tasks.Rows, n.Later.Rows) {
			b.Owed = append(b.Owed, t.Task)
		}
		for _, a := range n.Attacks.Rows {
			b.Attacks = append(b.Attacks, a.goingOn()...)
		}
	}
	return b
}

// MobileCard returns the words that Now has for a task.
func MobileCard(r *web.Request, i *session.Session, of *view.Task) mobile.Card {
	t := newTask(r, i, *of)
	c := mobile.Card{Trouble: t.Trouble, Heading: cmp.Or(t.Trouble, t.Report, t.Headline), Words: t.Words,
		Advice: strings.TrimSpace(t.Who + " " + t.Remedy), Retracted: t.Retracted, Corrected: t.Corrected,
		Unhurried: !t.ShowsPrecedence() && !t.Item.Rings}
	if c.Heading != t.Headline {
		c.Headline = t.Headline
	}
	for _, o := range t.Outcomes {
		c.Lines = append(c.Lines, strings.TrimSpace(o.Text+" "+codebook.Sentence(o.Result)))
	}
	c.Lines = append(c.Lines, t.Corrects...)
	return c
}
