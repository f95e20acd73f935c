package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// course follows what a warner or a third state tells a victim, to find out whether an attack has
// come back after an end.
//
// A follow-up copies the state and the rows of the report before it, and its author may not have
// had the victim's word yet. So "ongoing" alone is no news.
type course struct {
	end     *Statement // the first since the attack last went on
	resumed *Statement // the newest news since end
	unread  bool       // a statement since the newest end may be news

	state   uint8 // the newest that was given
	sources map[string]bool
	seen    hotline.Time // of the newest observation or end
}

// reviewEnd takes back the end of an attack if its reporter has seen it again. If the reporter has
// then ended it once more, that is the end which counts.
func (f *File) reviewEnd(a *Attack, e *evidence) {
	if a.End != Ended && a.End != ReportedEnded {
		return
	}
	told := slices.DeleteFunc(slices.Clone(e.told), func(x *Statement) bool {
		// Beside a warning, an information may be about another attack, in which its author is the
		// victim.
		return e.direct && x.Kind == hotline.KindInformation || f.restates(x)
	})
	if a.End == Ended {
		told = append(told, a.EndedBy)
	}
	slices.SortStableFunc(told, inIssuedOrder)
	c := course{sources: map[string]bool{}}
	for _, x := range told {
		switch {
		case x.From == a.Victim:
			c.end = x
			c.noteEnd(x)
		case f.Stands(x):
			c.hear(x, f.corrects(x))
		case c.end == nil:
			c.learn(x.Body) // so that it is no news when it is said anew
		}
	}
	a.MayResume = c.unread && c.resumed == nil
	switch {
	case c.resumed != nil:
		a.End, a.EndedBy, a.State, a.Last = "", nil, Resumed, c.resumed
	case a.End == Ended && c.end != a.EndedBy:
		a.End, a.EndedBy = ReportedEnded, c.end
	}
}

func (f *File) restates(x *Statement) bool {
	return slices.ContainsFunc(f.corrections, func(c *Correction) bool { return slices.Contains(c.Restatements, x) })
}

func (f *File) corrects(x *Statement) bool {
	return slices.ContainsFunc(f.corrections, func(c *Correction) bool { return c.Supplement == x })
}

// hear notes a statement that stands. What a correction lists was meant from the beginning.
func (c *course) hear(x *Statement, corrects bool) {
	state := stateIn(x.Body)
	listsMore := c.learn(x.Body) && !corrects
	switch {
	case x.Kind == hotline.KindFinal || state == stateEnded:
		if c.end == nil || c.resumed != nil {
			c.end = x
		}
		c.noteEnd(x)
	case c.end == nil:
	case x.Body == nil:
		c.unread = true
	case listsMore || state == stateOngoing && c.state > stateOngoing:
		c.resumed = x
	}
	c.state = cmp.Or(state, c.state)
}

func (c *course) noteEnd(x *Statement) {
	c.resumed, c.unread, c.seen = nil, false, max(c.seen, x.Signed())
}

// learn reports whether a body has a new source, or an observation later than all before it and
// than every end.
func (c *course) learn(b hotline.Body) (news bool) {
	for _, s := range Listed(b) {
		news = news || !c.sources[s]
		c.sources[s] = true
	}
	for _, row := range hotline.TrafficOf(b).Rows {
		if at := max(row.First, row.Last); at > c.seen {
			news, c.seen = true, at
		}
	}
	return news
}
