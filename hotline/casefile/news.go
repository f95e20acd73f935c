package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// GoesOn reports whether an attack by or on a party goes on, by the word of those concerned. The
// victim's word decides. Without one, an attack goes on while a request to stop it is open, here or
// further along its trail, or while a warning stands whose author has not called it ended. After
// [Silence] nothing is known any more.
func (f *File) GoesOn(v Viewpoint) bool {
	if len(f.Statements) == 0 || f.Opening().Status == hotline.Test || v.Now > f.Statements[len(f.Statements)-1].Time+Silence {
		return false
	}
	return slices.ContainsFunc(f.Words(v.Self), func(w Word) bool {
		switch {
		case w.Known():
			return w.Says == hotline.TrafficContinues
		case w.Stop != nil && (!w.Stop.Concluded() || f.Further(v) != nil):
			return true
		}
		return f.warnsOfMore(w.To, w.Victim)
	})
}

// warnsOfMore reports whether a warning stands, and no report has called its event ended.
func (f *File) warnsOfMore(from, to hotline.Party) bool {
	l := f.line(from, to)
	if l.alert == nil || l.final != nil {
		return false
	}
	var newest *Statement
	for _, x := range f.Statements {
		if x.From == from && slices.Contains(x.To, to) && stateIn(x.Body) != 0 && IsReport(x.Kind) && f.Withdrawal(x) == nil {
			newest = newer(newest, x)
		}
	}
	return newest == nil || stateIn(newest.Body) != stateEnded
}

// News is what says best how a case stands: a warning, a final report, a request to stop, its
// answer, or a victim's word.
type News struct {
	*Statement                 // nil if the case has none of these
	Word       *Word           // set if Statement is a victim's word
	Stop       *Request        // set if Statement is a request to stop, or its answer
	Warned     []hotline.Party // if Statement is an alert: all whom the case has warned
}

// News returns a victim's word that the traffic continues, which outweighs all else, and otherwise
// the newest news.
func (f *File) News(self hotline.Party) (news News) {
	words := f.Words(self)
	if len(words) > 0 && words[0].Says == hotline.TrafficContinues {
		return News{Statement: words[0].Statement, Word: &words[0]}
	}
	hear := func(n News) {
		if n.position() > news.position() {
			news = n
		}
	}
	var warned []hotline.Party
	for _, a := range f.Acts() {
		switch {
		case a.Stands && IsAlert(a.Kind):
			warned = sortedSet(append(warned, a.To...))
			hear(News{Statement: a.Statement, Warned: warned})
		case a.Stands && a.Kind == hotline.KindFinal:
			hear(News{Statement: a.Statement})
		}
	}
	for _, w := range words {
		if w.Known() {
			hear(News{Statement: w.Statement, Word: &w})
		}
		if w.Stop != nil {
			_, reply := w.Stop.Result(hotline.RequestStop)
			hear(News{Statement: w.Stop.Statement, Stop: w.Stop})
			hear(News{Statement: reply, Stop: w.Stop})
		}
	}
	return news
}
