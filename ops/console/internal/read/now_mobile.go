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
	"example.org/hotline/ops/internal/worklist"
	"example.org/hotline/ops/officer/situation"
	"example.org/hotline/ops/officer/view"
)

// MobileBoard returns the list of one convention for its telephones. Of the other conventions it
// tells only whether they ring, or are calm.
func MobileBoard(r *web.Request, own *atomic.Pointer[session.Session]) mobile.Board {
	b := mobile.Board{Calm: true}
	for _, current := range r.Site.Sessions {
		one, p := session.Set{current}, current.Load().CurrentStatus()
		sound := one.CurrentAlarmSoundState(r.Book)
		var l *worklist.List
		if p.Status != nil {
			l = p.OpenItems(r.Site.Now())
		}
		// A telephone words calm as "Nothing rings", so even a colleague's chime forbids it.
		calm := l != nil && l.IsCalm() && sound.Ring == ""
		b.Calm = b.Calm && calm
		if current != own {
			b.Elsewhere = b.Elsewhere || sound.Ring != ""
			b.Incomplete = b.Incomplete || !calm && sound.Ring == ""
			continue
		}
		b.Incomplete = b.Incomplete || p.IsUnknown(r.Site.Now()) || sound.Call != nil
		for _, a := range session.SortByDeadline(one.Alarms()) {
			b.Rings = append(b.Rings, a.Task)
		}
		if l != nil {
			addToBoard(&b, l)
			b.Broken = brokenFindings(newGroupStatus(r, current.Load(), &p).Findings)
		}
	}
	return b
}

// addToBoard adds the attacks and this officer's own tasks. A telephone is for what cannot wait
// until the officer is at a desk, so it omits the sections Colleague and Waiting. Of an item that
// only a desk can show, it says that more may wait.
func addToBoard(b *mobile.Board, l *worklist.List) {
	b.ForColleague = l.PressesColleague()
	b.More, b.UnreadCases = l.More, l.UnreadCases
	b.Incomplete = b.Incomplete || l.Pending || l.Named || len(l.Unread) > 0
	b.Attacks = situation.New(l).Attacks()
	for _, it := range l.Items {
		switch {
		case it.Kind == worklist.Attack, it.Rings, it.Follows, it.Section == worklist.Colleague, it.Section == worklist.Waiting:
		case it.Task != nil:
			b.Owed = append(b.Owed, *it.Task)
		case it.Section == worklist.Ours:
			b.Incomplete = true
		}
	}
}

func brokenFindings(findings []web.Finding) (titles []string) {
	for _, f := range findings {
		if f.Severity == ready.Broken && !slices.Contains(titles, f.Title) {
			titles = append(titles, f.Title)
		}
	}
	return titles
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
	for _, line := range t.Lines {
		c.Lines = append(c.Lines, line.Text)
	}
	c.Lines = append(c.Lines, t.Corrects...)
	return c
}
