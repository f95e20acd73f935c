package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// A state that passes a request on opens a case of its own, but is no victim. The word of the
// victim at the beginning of the trail counts at every step, its "continues" as much as its end.

// Limits on trails. Beyond them, a request that was passed on has no confirmed end.
const (
	maxOrigins    = 1 << 14
	maxTrailSteps = 16
	maxTrailItems = 64 // the newest words of a victim, and the further requests for one inquiry
)

// origin is an inquiry that its addressee has passed on. Only further is set if no export shows it.
type origin struct {
	further []furtherRequest

	first           hotline.ID // see RequestState.First
	asker           hotline.Party
	before, request Stand
	asksToStop      bool
	words           []spoken  // of the asker
	passesOn        addressed // if it is itself a step of a trail
}

// spoken is a word on the traffic.
type spoken struct {
	id   hotline.ID
	at   hotline.Time
	says hotline.Confirmation
}

// furtherRequest is a request to stop that passes another on. See whenDone for its "done".
type furtherRequest struct {
	to                     hotline.Party
	status                 hotline.Status
	answer                 casefile.Answer // when the selected period ended
	asked, done, doneUntil hotline.Time
}

// origins holds each inquiry that was passed on.
type origins map[addressed]*origin

// findOrigins follows the trails, and finds the requests on them that were passed on again.
func (r *Report) findOrigins() (origins, replacedCases, error) {
	if !r.hasTrails {
		return nil, nil, nil
	}
	onward := onwardCases{byName: map[string]*onwardCase{}}
	found, err := r.readOrigins(func(rows caseRows) caseRows {
		onward.add(rows)
		return rows
	})
	if err != nil {
		return nil, nil, err
	}
	// Only the trails show which cases belong together, and joining those changes the trails.
	replaced := onward.findReplaced(found, r.selection)
	if len(replaced) > 0 {
		found, err = r.readOrigins(replaced.join)
	}
	return found, replaced, err
}

// readOrigins reads each case twice, as prepare returns it.
func (r *Report) readOrigins(prepare func(caseRows) caseRows) (origins, error) {
	found := origins{}
	for _, read := range []func(caseRows, Selection){found.readFurther, found.read} {
		for rows, err := range fromCases(r, func(rows caseRows) []caseRows { return []caseRows{prepare(rows)} }) {
			if err != nil {
				return nil, err
			}
			read(rows, r.selection)
		}
	}
	return found, nil
}

// passesOn reports whether a row opens a case with an inquiry about another one.
func (x *caseRow) passesOn() bool {
	return x.ID == x.Key && x.Kind == hotline.KindInquiry && !x.Re.IsZero()
}

// passesOn returns the inquiry that a case passes on, or zero.
func (rows caseRows) passesOn() addressed {
	if i := slices.IndexFunc(rows, (*caseRow).passesOn); i >= 0 {
		return addressed{rows[i].Re, rows[i].From}
	}
	return addressed{}
}

func (o origins) readFurther(rows caseRows, s Selection) {
	key := rows.passesOn()
	if key.id.IsZero() || len(o) == maxOrigins {
		return
	}
	o[key] = cmp.Or(o[key], new(origin))
	f, p := rows.accepted(), rows.inPeriod(s)
	for _, a := range f.Attacks() {
		if !a.PassedOn || a.Stop == nil || len(o[key].further) == maxTrailItems {
			continue
		}
		x := furtherRequest{to: a.Other, status: a.Stop.Status, asked: a.Began.Time}
		if p != nil {
			x.answer = readWord(p.file.Between(a.Victim, a.Other)).Reply
		}
		x.done, x.doneUntil = whenDone(f, a.Stop)
		o[key].further = append(o[key].further, x)
	}
}

// whenDone returns the times between which a "done" stood for any version of a request: the first
// that still stands, or else the last. Both are 0 without one.
func whenDone(f *casefile.File, q *casefile.Request) (from, until hotline.Time) {
	for _, version := range q.Versions() {
		for _, done := range version.Stating(hotline.RequestStop, hotline.ResultDone) {
			by := f.Retraction(done.From, done.ID)
			if by == nil {
				return done.Time, hotline.LastTime
			}
			from, until = done.Time, by.Time
		}
	}
	return from, until
}

func (o origins) read(rows caseRows, s Selection) {
	if !slices.ContainsFunc(rows, func(x *caseRow) bool { return o[addressed{x.ID, x.To}] != nil }) {
		return
	}
	f, p := rows.accepted(), rows.inPeriod(s)
	for _, q := range f.Requests() {
		x := o[addressed{q.ID, q.Asked}]
		if x == nil {
			continue
		}
		x.first, x.asker, x.asksToStop = q.Versions()[0].ID, q.From, q.Attack().Changes != nil
		x.passesOn = addressed{f.Origin(q.From), q.From}
		if p != nil {
			x.before, x.request = standOf(p.atStart.Between(q.From, q.Asked)), standOf(p.file.Between(q.From, q.Asked))
		}
		for _, c := range q.Attack().Changes {
			if replaces(c, q) {
				break
			}
			if says := c.Kind.Says(); says != 0 {
				x.words = append(x.words, spoken{c.Statement.ID, c.Statement.Time, says})
			}
		}
		x.words = x.words[max(0, len(x.words)-maxTrailItems):]
	}
}

// replaces reports whether a change is a new request after the traffic of q has ended. The trail of
// q has no part in that one.
func replaces(c casefile.Change, q *casefile.Request) bool {
	return c.Kind == casefile.ChangeRelapse && c.Statement.Kind == hotline.KindInquiry && c.Statement.Issued > q.Issued
}

// beginning returns the victim's request at the beginning of a trail, or nil if no export shows it.
// A request to stop is a state's own if what it passes on asks for something else.
func (o origins) beginning(from addressed) (first *origin, isOwn bool) {
	for range maxTrailSteps {
		switch x := o[from]; {
		case x == nil || x.asker == "":
			return nil, false
		case !x.asksToStop:
			return first, first == nil
		case x.passesOn.id.IsZero():
			return x, false
		default:
			first, from = x, x.passesOn
		}
	}
	return nil, false
}

// withVictimsWords returns the rows of a case that passes a request on, as if the first victim had
// spoken in it. The state in the middle cannot end the attack, but its own complaints count too.
func (o origins) withVictimsWords(rows caseRows) caseRows {
	from := rows.passesOn()
	first, _ := o.beginning(from)
	if first == nil {
		return rows
	}
	all := slices.DeleteFunc(slices.Clone(rows), func(x *caseRow) bool {
		return x.From == from.to && x.Confirms == hotline.TrafficEnded
	})
	for _, a := range rows.accepted().Attacks() {
		for i, w := range first.words {
			// Of the words before the request, only the last is about the same traffic.
			isOld := i+1 < len(first.words) && first.words[i+1].at < a.Began.Time
			// The state in the middle may have shielded the victim, and still be attacked itself.
			isDenied := i+1 == len(first.words) && w.says == hotline.TrafficEnded &&
				a.Says == hotline.TrafficContinues && a.Word.Time > w.at
			if !a.PassedOn || a.Stop == nil || isOld || isDenied {
				continue
			}
			all = append(all, &caseRow{Key: rows[0].Key, Case: rows[0].Case, ID: w.id, Re: a.Stop.ID,
				Kind: hotline.KindInformation, From: a.Victim, To: a.Other, Status: a.Stop.Status, Confirms: w.says,
				Time: max(w.at, a.Began.Time), Issued: max(w.at, a.Began.Issued+1), Received: true, Tendered: true})
		}
	}
	slices.SortStableFunc(all, func(a, b *caseRow) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

// speaker returns whose word a statement of the asker is: the first victim's, if withVictimsWords
// has added it. word may be nil.
func (o origins) speaker(f *casefile.File, asker hotline.Party, word *casefile.Statement) hotline.Party {
	first, _ := o.beginning(addressed{f.Origin(asker), asker})
	if first != nil && word != nil && slices.ContainsFunc(first.words, func(w spoken) bool { return w.id == word.ID }) {
		return first.asker
	}
	return asker
}

// follow lets a request that was passed on fall with the victim's. It has no end if the exports do
// not show the victim.
func (o origins) follow(a *Attack, from addressed) {
	first, isOwn := o.beginning(from)
	switch {
	case isOwn:
		a.PassedOn = false
		return
	case first == nil:
		a.Before.Ended, a.Request.Ended = 0, 0
		a.VictimUnseen = true
	case a.Says != hotline.TrafficContinues || a.Speaker != a.Victim:
		a.Before.Stands = a.Before.Stands && first.before.Stands
		if !first.request.Stands {
			a.Request.Stands, a.Says, a.ContinuesWithdrawn = false, 0, a.Says == hotline.TrafficContinues
		}
	}
	a.Selected = a.Requested() || a.Says == hotline.TrafficContinues
}

// furtherOf returns the requests by which the asked state had passed on an attack before a time.
func (o origins) furtherOf(f *casefile.File, a *casefile.Attack, before hotline.Time) (list []furtherRequest) {
	for _, q := range f.Requests() {
		x := o[addressed{q.ID, q.Asked}]
		if x != nil && q.From == a.Victim && q.Asked == a.Other &&
			!slices.ContainsFunc(a.Changes, func(c casefile.Change) bool { return replaces(c, q) && c.Statement.Time < before }) {
			list = append(list, x.further...)
		}
	}
	return slices.DeleteFunc(list, func(x furtherRequest) bool { return x.status != a.Began.Status || x.asked >= before })
}

// passedBack reports whether a change denies a "done" that each further state had given before.
func (o origins) passedBack(f *casefile.File, a *casefile.Attack, c casefile.Change) bool {
	if c.Kind != casefile.ChangeContradiction {
		return false
	}
	at := c.Denies.Time
	further := o.furtherOf(f, a, at)
	return len(further) > 0 && !slices.ContainsFunc(further, func(x furtherRequest) bool { return at < x.done || x.doneUntil <= at })
}
