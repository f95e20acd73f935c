package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

type direction struct{ from, to hotline.Party }

// line is what one party has sent another in a case.
type line struct {
	all    []*Statement
	alerts []*Statement
	alert  *Statement // the first that stands
	// ends holds the retractions that left no alert standing, by the time of signing. since is the
	// position of the last one that did so in the log.
	ends  []*Statement
	since int

	// The newest statements that stand. Reports count only after since.
	supplement, progress, final *Statement
	words                       *Statement // anything that officers wrote, except a retraction
}

func (f *File) line(from, to hotline.Party) *line {
	if l := f.lines[direction{from, to}]; l != nil {
		return l
	}
	return new(line)
}

func (f *File) indexLines() {
	for _, x := range f.Statements {
		for _, to := range x.To {
			l := f.line(x.From, to)
			f.lines[direction{x.From, to}] = l
			l.all = append(l.all, x)
			if IsAlert(x.Kind) {
				l.alerts = append(l.alerts, x)
			}
		}
	}
	for _, l := range f.lines {
		l.ends = f.endsOf(l.alerts, bySigning)
		if ends := f.endsOf(l.alerts, inLogOrder); len(ends) > 0 {
			l.since = ends[len(ends)-1].at
		}
	}
	for _, x := range f.Statements {
		for _, to := range x.To {
			if !f.Retracted(x) {
				f.line(x.From, to).add(x)
			}
		}
	}
}

// endsOf returns the retractions after which none of the alerts stood, in the given order.
func (f *File) endsOf(alerts []*Statement, order func(a, b *Statement) int) (ends []*Statement) {
	for _, x := range slices.SortedStableFunc(slices.Values(alerts), order) {
		end := f.Retraction(x.From, x.ID)
		if n := len(ends) - 1; n >= 0 && order(x, ends[n]) <= 0 {
			// The alert came before that end, and so puts it off.
			if end != nil && order(end, ends[n]) < 0 {
				end = ends[n]
			}
			ends = ends[:n]
		}
		if end == nil {
			break
		}
		ends = append(ends, end)
	}
	return ends
}

// isMessage reports whether officers write statements of a kind to tell the other side something.
func isMessage(k hotline.Kind) bool { return Retractable(k) && k.Rules().Class == hotline.ByOfficers }

func (l *line) add(x *Statement) {
	if isMessage(x.Kind) {
		l.words = x
	}
	switch {
	case IsAlert(x.Kind) && l.alert == nil:
		l.alert = x
	case x.at <= l.since:
	case x.Kind == hotline.KindSupplement:
		l.supplement = x
	case x.Kind == hotline.KindProgress:
		l.progress = x
	case x.Kind == hotline.KindFinal:
		l.final = x
	}
}

// newer returns the statement that was signed later. old may be nil.
func newer(old, x *Statement) *Statement {
	if old != nil && inIssuedOrder(x, old) < 0 {
		return old
	}
	return x
}

// Withdrawal returns the retraction that takes back what a statement lists, or nil. That is its
// own, or a later one that left its readers without an alert: it belonged to that alert
// (SPEC §6.9).
func (f *File) Withdrawal(x *Statement) (by *Statement) {
	if own := f.Retraction(x.From, x.ID); own != nil {
		return own
	}
	return f.endOfWarning(x)
}

// endOfWarning returns the retraction after x that left all its readers without an alert, or nil.
func (f *File) endOfWarning(x *Statement) (by *Statement) {
	for _, to := range x.To {
		l := f.line(x.From, to)
		if i := slices.IndexFunc(l.ends, func(end *Statement) bool { return bySigning(x, end) < 0 }); i >= 0 {
			by = newer(by, l.ends[i])
		} else if l.alerts != nil {
			return nil
		}
	}
	return by
}

// Alert returns the first alert of one party to another that stands, or nil.
func (f *File) Alert(from, to hotline.Party) *Statement { return f.line(from, to).alert }

// Warning is what became of the alerts of one party to another, retracted ones too. That an alert
// could not be read is only its addressee's word.
type Warning struct {
	First *Statement
	To    hotline.Party
	Read  bool // at least one of them could be read
	// Unread begins the last run of alerts that could not be read, and Again ends it. Each may be
	// nil.
	Unread, Again *Statement
}

// Unreadable reports whether an alert could not be read, and none has replaced it.
func (w *Warning) Unreadable() bool { return w.Unread != nil && w.Again == nil }

// Warnings returns one warning for each pair of parties with an alert.
func (f *File) Warnings() (list []Warning) {
	for _, x := range f.Statements {
		for _, to := range x.To {
			if alerts := f.line(x.From, to).alerts; alerts != nil && alerts[0] == x {
				list = append(list, f.warning(alerts, to))
			}
		}
	}
	return list
}

func (f *File) warning(alerts []*Statement, to hotline.Party) Warning {
	w := Warning{First: alerts[0], To: to}
	complains := func(y *Statement) bool { return y.Kind == hotline.KindUnreadable && y.From == to }
	for _, x := range alerts {
		switch read := !slices.ContainsFunc(f.about[x.ID], complains); {
		case read && w.Unreadable():
			w.Read, w.Again = true, x
		case read:
			w.Read = true
		case w.Unreadable(), w.Read && f.Retracted(x):
		default:
			w.Unread, w.Again = x, nil
		}
	}
	return w
}

// Notified returns the parties that a party's assessments in force name. A verdict below the
// threshold ends all earlier ones. A party drops out when its last alert is retracted; no other
// retraction changes who must be told (SPEC §6.9).
func (f *File) Notified(by hotline.Party) (parties []hotline.Party) {
	for _, x := range f.Standing(hotline.KindAssessment) {
		if x.From == by && x.Verdict == hotline.BelowThreshold {
			parties = nil
		}
		for _, p := range x.Notify {
			if x.From == by && f.line(by, p).since < x.at {
				parties = append(parties, p)
			}
		}
	}
	return sortedSet(parties)
}
