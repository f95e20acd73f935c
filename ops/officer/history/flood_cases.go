package history

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// FloodSpan is how long after the first round of a flood a further state can join it.
const FloodSpan hotline.Time = 30 * 24 * 3600_000

// FloodTopic is what all rounds of a flood have in common, beside a target.
type FloodTopic struct {
	Status hotline.Status
	Title  string
}

// OpenedCase is a case that we have opened with a request.
type OpenedCase struct {
	File *casefile.File
	// Body and Title are those of that request. If Body is nil, the other requests of its act
	// decide.
	Body  hotline.Body
	Title string
}

// flood holds the cases of one act, and then those of the later acts that join it.
type flood struct {
	FloodTopic
	issued  hotline.Time // of the first act
	targets map[string]bool
	cases   []*casefile.File
}

// Floods finds the floods whose cases were opened in several rounds. It gives each of their cases
// the time at which the first round was issued.
func Floods(all []OpenedCase, self hotline.Party) map[hotline.CaseID]hotline.Time {
	var floods []*flood
	began := map[hotline.CaseID]hotline.Time{}
	for _, act := range actsOf(all, self) {
		// Like the desk that reads a fresh log, it takes the newest attack on these targets.
		var newest *flood
		for _, f := range floods {
			if f.hasMatterOf(act) {
				newest = f
			}
		}
		if newest == nil || newest.hasStateOf(act) || !newest.wentOnAt(act.issued, self) {
			floods = append(floods, act)
			continue
		}
		newest.cases = append(newest.cases, act.cases...)
		maps.Copy(newest.targets, act.targets)
		for _, c := range newest.cases {
			began[c.ID] = newest.issued
		}
	}
	return began
}

// actsOf groups the cases that rounds have opened by their time of issue, the oldest first.
func actsOf(all []OpenedCase, self hotline.Party) (acts []*flood) {
	byTime := map[hotline.Time]*flood{}
	for _, c := range all {
		issued := c.File.Batch(self).Issued
		if issued == 0 || c.Body != nil && !IsRound(c.Body) {
			continue
		}
		if byTime[issued] == nil {
			byTime[issued] = &flood{issued: issued, targets: map[string]bool{}}
		}
		act := byTime[issued]
		act.cases = append(act.cases, c.File)
		if c.Body == nil {
			continue
		}
		act.FloodTopic = FloodTopic{c.File.Opening().Status, c.Title}
		for _, row := range hotline.TrafficOf(c.Body).Rows {
			act.targets[row.Target] = true
		}
	}
	for _, issued := range slices.Sorted(maps.Keys(byTime)) {
		acts = append(acts, byTime[issued])
	}
	return acts
}

func (f *flood) hasMatterOf(act *flood) bool {
	if f.FloodTopic != act.FloodTopic || act.issued-f.issued > FloodSpan {
		return false
	}
	for target := range act.targets {
		if target != "" && f.targets[target] {
			return true
		}
	}
	return false
}

// hasStateOf reports whether an act opens a second case with a state of the flood. A later round
// uses the old case, so the officer has then called it another attack.
func (f *flood) hasStateOf(act *flood) bool {
	return slices.ContainsFunc(act.cases, func(x *casefile.File) bool {
		return slices.ContainsFunc(f.cases, func(y *casefile.File) bool { return slices.Equal(x.Opening().To, y.Opening().To) })
	})
}

// wentOnAt reports whether the flood goes on, or did so until at least t.
func (f *flood) wentOnAt(t hotline.Time, self hotline.Party) bool {
	wentOn := func(a casefile.Attack) bool {
		return a.Victim == self && (a.GoesOn() || a.Last != nil && a.Last.Time >= t)
	}
	return slices.ContainsFunc(f.cases, func(c *casefile.File) bool { return slices.ContainsFunc(c.Attacks(), wentOn) })
}
