package read

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/mobile"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

// MobileBoard returns the list of one convention for its telephones. Of the other conventions it
// tells only whether they ring, or are calm.
func MobileBoard(r *web.Request, own *atomic.Pointer[session.Session]) mobile.Board {
	b := mobile.Board{Calm: true}
	for _, current := range r.Site.Sessions {
		one, p := session.Set{current}, current.Load().CurrentStatus()
		sound := one.CurrentAlarmSoundState(r.Book)
		var l *board.List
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
		b.Incomplete = b.Incomplete || p.IsUnknown(r.Site.Now())
		for _, a := range session.SortByDeadline(one.Alarms()) {
			b.Rings = append(b.Rings, a.Task)
		}
		if l != nil {
			b.AddItems(l, &p)
			addFindings(&b, current.Load(), newGroupStatus(r, current.Load(), &p).Findings)
		}
	}
	return b
}

// addFindings adds those that keep a FLASH from working. All findings page the technicians, or the
// authorities of a party that has none, so these officers get the others too.
func addFindings(b *mobile.Board, i *session.Session, findings []web.Finding) {
	isSubstitute := i.Self.Has(hotline.Authority) && i.OfficersWith(hotline.Technician) == nil
	b.IsPagedForFindings = findings != nil && (i.Self.Has(hotline.Technician) || isSubstitute)
	for _, f := range findings {
		switch {
		case slices.Contains(b.Broken, f.Title) || slices.Contains(b.Faults, f.Title):
		case f.Severity == ready.Broken:
			b.Broken = append(b.Broken, f.Title)
		case b.IsPagedForFindings:
			b.Faults = append(b.Faults, f.Title)
		}
	}
}

// MobileCard returns the words that Now has for a task.
func MobileCard(r *web.Request, i *session.Session, of *board.Task) mobile.Card {
	t := newTask(r, i, *of)
	c := mobile.Card{Trouble: t.Trouble, Heading: cmp.Or(t.Trouble, t.Report, t.Headline), Words: t.Words,
		Advice: t.Remedy, Retracted: t.Retracted, Corrected: t.Corrected,
		Unhurried: !t.ShowsPrecedence() && !t.Item.Rings}
	if c.Heading != t.Headline {
		c.Headline = t.Headline
	}
	if of.Action != 0 { // Otherwise the telephone names the colleague, also above its label.
		c.Advice = strings.TrimSpace(t.Who + " " + t.Remedy)
	}
	if call := new(i.CurrentStatus()).DirectorCall(of); call != nil {
		c.Advice = strings.Join(r.Formatter().CallLines(call), " ")
	}
	for _, o := range t.Outcomes {
		c.Lines = append(c.Lines, strings.TrimSpace(o.Text+" "+codebook.Sentence(o.Result)))
	}
	c.Lines = append(c.Lines, t.Corrects...)
	for _, line := range t.Lines {
		if !line.IsDeadline { // the card shows that
			c.Business = append(c.Business, words.BusinessLine{Text: line.Text, Words: line.Words})
		}
	}
	return c
}

// MobileAddresses returns the lists of addresses that the page of a case has.
func MobileAddresses(r *web.Request, i *session.Session, listings []indicators.Listing) (lists []mobile.AddressList) {
	s := newAddressLists(r, i, listings)
	for _, list := range []*truncatedList{&s.Sources, &s.Indicators, &s.Targets} {
		shown := mobile.AddressList{Heading: list.Heading, AreTargets: list == &s.Targets}
		for _, v := range slices.Concat(list.First, list.Rest) {
			shown.Values = append(shown.Values, mobile.Address{Text: v.Text, Mark: v.Mark})
		}
		lists = append(lists, shown)
	}
	return lists
}
