package tally

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/casefile"
)

// Stops answers what a review conference asks of each state: when attacks came from its territory,
// did they stop, and how soon? It counts only ACTUAL cases, and ranks nobody (SPEC §10.7 rule 7).
type Stops struct {
	// BeforeFrom is the first UTC day of the period before, which ends where the review's begins.
	BeforeFrom string       `json:"before_from"`
	Parties    []PartyStops `json:"parties"`
	// Bars divides the attacks of the period, for each party that was asked to stop one.
	Bars map[hotline.Party][]BarPart `json:"bars,omitempty"`
}

// PartyStops holds the counts of one party, for the period and for the one before.
type PartyStops struct {
	Party  hotline.Party `json:"party"`
	Period StopCount     `json:"period"`
	Before StopCount     `json:"before"`
}

// StopCount counts the requests to stop that were made to a party, once for each case and asker.
// CarriedOver and New add up to the six numbers from Ended to Open, which say how those requests
// stood when the period ended.
type StopCount struct {
	CarriedOver uint64 `json:"carried_over"`
	New         uint64 `json:"new"`

	Ended     uint64 `json:"confirmed_ended"` // by the victim, whatever was answered
	NotOurs   uint64 `json:"not_our_network"`
	LeadsOn   uint64 `json:"leads_on"`
	Declined  uint64 `json:"declined"`
	Withdrawn uint64 `json:"withdrawn"`
	Open      uint64 `json:"still_open"`

	// Continues counts those of which the asker last said that the traffic continues.
	Continues      uint64 `json:"traffic_continues"`
	Contradictions uint64 `json:"contradictions"` // see casefile.ChangeContradiction
	Relapses       uint64 `json:"relapses"`       // see casefile.ChangeRelapse
	Interim        uint64 `json:"interim_replies"`
	// The time from the first request to the last confirmed end in milliseconds: the median by
	// nearest rank, and the longest.
	MedianToEnd  hotline.Time `json:"median_to_end,omitempty"`
	LongestToEnd hotline.Time `json:"longest_to_end,omitempty"`

	// Warnings counts the attacks of which the party warned a victim, and Asked the requests to
	// stop that it had open as a victim. Neither counts against it.
	Warnings uint64 `json:"warnings_sent"`
	Asked    uint64 `json:"asked_as_victim"`

	// NotEnded counts those that stand without a confirmed end, whatever was answered. The next
	// period carries them over. OldestOpen is the age of the oldest, in milliseconds.
	NotEnded   uint64       `json:"not_ended"`
	OldestOpen hotline.Time `json:"oldest_open,omitempty"`
	// PassedBack counts the Contradictions whose "done" each further state had given first.
	PassedBack uint64 `json:"passed_back"`

	// AnsweredDeclined counts the requests whose last answer is a refusal, even if they have since
	// ended or been withdrawn. CannotTell counts those in which two states dispute the origin.
	AnsweredDeclined uint64 `json:"answered_declined"`
	CannotTell       uint64 `json:"cannot_tell"`

	// These four count the attacks that began in the period, by whether the party had warned the
	// victim before it was asked to stop. They leave out retracted warnings and requests.
	WarnedAndSeen uint64 `json:"warned_and_seen"` // the victim then reported traffic, or asked
	WarnedNoWord  uint64 `json:"warned_no_word"`
	AskedUnwarned uint64 `json:"asked_unwarned"`
	// AskedOnTrail is counted instead of AskedUnwarned if another state forwarded the request to
	// the party, or if two states dispute where the attack comes from.
	AskedOnTrail uint64 `json:"asked_on_trail"`

	// WarnedWhileAsked counts those of WarnedAndSeen and WarnedNoWord that left while a request of
	// that victim to the party was open in another case, at most one for each request.
	WarnedWhileAsked uint64 `json:"warned_while_asked"`
	// UnwarnedNotOurs counts those of AskedUnwarned whose last answer is "not our network", and
	// NotOursStillSeen those of them in which the victim then said that the traffic continues.
	UnwarnedNotOurs  uint64 `json:"unwarned_not_ours"`
	NotOursStillSeen uint64 `json:"not_ours_still_seen"`

	// SeenNoReceipt and NoWordNoReceipt count those of WarnedAndSeen and WarnedNoWord whose warning
	// no log shows as received or acknowledged.
	SeenNoReceipt   uint64 `json:"warned_and_seen_no_receipt,omitempty"`
	NoWordNoReceipt uint64 `json:"warned_no_word_no_receipt,omitempty"`
	// ToEndUncertain is set if a wrong clock may have changed MedianToEnd or LongestToEnd, and
	// OldestUncertain says the same of OldestOpen.
	ToEndUncertain  bool `json:"to_end_uncertain,omitempty"`
	OldestUncertain bool `json:"oldest_open_uncertain,omitempty"`
}

// WarningColumns names the counts that WarningNumbers returns.
var WarningColumns = []string{"warned_and_seen", "warned_no_word", "asked_unwarned", "asked_on_trail"}

// WarningNumbers returns the counts that say whether a party has warned.
func WarningNumbers(c StopCount) []uint64 {
	return []uint64{c.WarnedAndSeen, c.WarnedNoWord, c.AskedUnwarned, c.AskedOnTrail}
}

// StopColumns names the counts of a StopCount, in the order of Numbers.
var StopColumns = [...]string{"carried_over", "new", "confirmed_ended", "not_our_network", "leads_on", "declined",
	"withdrawn", "still_open", "traffic_continues", "contradictions", "relapses", "interim_replies", "warnings_sent",
	"asked_as_victim"}

// Numbers returns the counts without the times.
func (c StopCount) Numbers() [len(StopColumns)]uint64 {
	return [...]uint64{c.CarriedOver, c.New, c.Ended, c.NotOurs, c.LeadsOn, c.Declined, c.Withdrawn, c.Open,
		c.Continues, c.Contradictions, c.Relapses, c.Interim, c.Warnings, c.Asked}
}

// countStops returns a row for each of the parties, in their order.
func countStops(r *audit.Report, covered []Coverage, from, until hotline.Time) (*Stops, error) {
	var parties []hotline.Party
	for _, c := range covered {
		parties = append(parties, c.Party)
	}
	before := StartOfPeriodBefore(from, until)
	var periods [2]*Stops
	// An Until of 0 would select everything.
	for i, period := range []audit.Selection{{From: from, Until: until}, {From: before, Until: max(from, 1)}} {
		view, err := r.Selected(period)
		if err != nil {
			return nil, err
		}
		if periods[i], err = CountSelectedStops(view, parties); err != nil {
			return nil, err
		}
	}
	s := periods[0]
	s.BeforeFrom = audit.FormatDay(before)
	for i, earlier := range periods[1].Parties {
		s.Parties[i].Before = earlier.Period
	}
	return s, nil
}

// StartOfPeriodBefore goes back as many months as a period of whole months has, and otherwise as
// many days.
func StartOfPeriodBefore(from, until hotline.Time) hotline.Time {
	a, b := from.Std(), until.Std()
	if months := 12*(b.Year()-a.Year()) + int(b.Month()-a.Month()); months > 0 && a.Day() == 1 && b.Day() == 1 {
		return hotline.Time(max(0, a.AddDate(0, -months, 0).UnixMilli()))
	}
	return from - min(from, until-from)
}

// CountSelectedStops counts what a report selects, without a period before.
func CountSelectedStops(r *audit.Report, parties []hotline.Party) (*Stops, error) {
	s := &Stops{Parties: make([]PartyStops, len(parties)), Bars: map[hotline.Party][]BarPart{}}
	rowOf := map[hotline.Party]int{}
	for i, p := range parties {
		s.Parties[i].Party, rowOf[p] = p, i
	}
	delays, late := newDelays(r.TempDir()), newLateWarnings(r.TempDir())
	_, last := r.TimeSpan()
	end := min(last, cmp.Or(r.Selection().Until, last))
	for a, err := range r.AllAttacks() {
		if err != nil {
			return nil, err
		}
		if a.Status != hotline.Actual {
			continue
		}
		opensInPeriod := a.Selected && a.OpenedAt >= r.Selection().From
		if err := late.add(&a, opensInPeriod); err != nil {
			return nil, err
		}
		if i, ok := rowOf[a.Victim]; ok && a.Selected && a.Requested() && !a.PassedOn {
			s.Parties[i].Period.Asked++
		}
		i, ok := rowOf[a.To]
		if !ok || !a.Selected {
			continue
		}
		count := &s.Parties[i].Period
		if a.Warned {
			count.Warnings++
		}
		if opensInPeriod {
			count.addOpening(&a)
		}
		if !a.Requested() {
			continue
		}
		count.add(&a, end)
		s.Bars[a.To] = addToBar(s.Bars[a.To], barPartOf(r, &a))
		q := a.Request
		if q.Open() && r.ClocksDiffered(q.Since, end) { // end may be by any party's clock
			count.OldestUncertain = true
		}
		if q.Stands && q.Ended != 0 && r.EitherClockDiffered(q.Since, q.Ended, a.Victim, a.Speaker) {
			count.ToEndUncertain = true
		}
		if q.Stands && q.Ended > q.Since {
			if err := delays.Add(uint64(i), q.Ended-q.Since); err != nil {
				return nil, err
			}
		}
	}
	whileAsked, err := late.count()
	if err != nil {
		return nil, err
	}
	for i, p := range parties {
		s.Parties[i].Period.WarnedWhileAsked = whileAsked[p]
	}
	return s, delays.Visit(1, []uint64{50, 100}, func(i uint64, values []hotline.Time) {
		count := &s.Parties[i].Period
		count.MedianToEnd, count.LongestToEnd = values[0], values[1]
	})
}

func (c *StopCount) addOpening(a *audit.Attack) {
	switch {
	case a.Opening == audit.WarnedFirst && (a.Asked || a.Says != 0):
		c.WarnedAndSeen++
		if a.NoReceipt {
			c.SeenNoReceipt++
		}
	case a.Opening == audit.WarnedFirst:
		c.WarnedNoWord++
		if a.NoReceipt {
			c.NoWordNoReceipt++
		}
	case a.Opening != audit.AskedFirst || !a.Request.Stands:
	case a.PassedOn || cannotTell(a):
		c.AskedOnTrail++
	default:
		c.AskedUnwarned++
		if a.Reply == casefile.NotOurs {
			c.UnwarnedNotOurs++
		}
		if a.SeenAfterNotOurs {
			c.NotOursStillSeen++
		}
	}
}

func (c *StopCount) add(a *audit.Attack, end hotline.Time) {
	if a.Request.Open() {
		c.NotEnded++
		c.OldestOpen = max(c.OldestOpen, end-a.Request.Since)
	}
	if a.Before.Open() {
		c.CarriedOver++
	} else {
		c.New++
	}
	switch {
	case !a.Request.Stands:
		c.Withdrawn++
	case !a.Request.Open():
		c.Ended++
	case a.Reply == casefile.NotOurs:
		c.NotOurs++
	case a.Reply == casefile.LeadsOn:
		c.LeadsOn++
	case a.Reply == casefile.Declined:
		c.Declined++
	default:
		c.Open++
	}
	if isStillSeen(a) {
		c.Continues++
	}
	if a.Reply == casefile.Declined {
		c.AnsweredDeclined++
	}
	if cannotTell(a) {
		c.CannotTell++
	}
	c.Contradictions += a.Changes[casefile.ChangeContradiction]
	c.PassedBack += a.PassedBack
	c.Relapses += a.Changes[casefile.ChangeRelapse]
	c.Interim += a.Changes[casefile.ChangeInterim]
}
