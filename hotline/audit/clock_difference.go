package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// A clock that ran ahead and one that was set back look the same. So a difference is explained, and
// changes no outcome, observation or exit code (SPEC §10.6 rule 9).

// ClockDifference is a period in which the signed times of two parties contradict each other.
type ClockDifference struct {
	Ahead  hotline.Party `json:"ahead"`
	Behind hotline.Party `json:"behind"`
	By     hotline.Time  `json:"by"` // the largest proven difference, in milliseconds
	// From is the first such time of Behind, and Until the last one of Ahead.
	From  hotline.Time `json:"from"`
	Until hotline.Time `json:"until"`
	// OfficersEarlier is the most by which officers of Ahead dated a statement before its entry in
	// this period, or 0.
	OfficersEarlier hotline.Time `json:"officers_earlier,omitempty"`
}

const (
	// clockPause is the longest time without a contradiction within one ClockDifference.
	clockPause hotline.Time = 3_600_000
	// maxClockPeriods limits the periods of two parties. The last one takes in all further ones.
	maxClockPeriods = 32
)

// clockPeriods holds the differences by their parties, ahead and behind.
type clockPeriods map[[2]hotline.Party][]ClockDifference

func (all clockPeriods) add(behind, ahead timedEntry) {
	key := [2]hotline.Party{ahead.party, behind.party}
	d := ClockDifference{Ahead: ahead.party, Behind: behind.party, By: ahead.time - behind.time, From: behind.time,
		Until: ahead.time}
	var others []ClockDifference
	for _, x := range all[key] {
		if x.overlaps(d.From-clockPause, d.Until+clockPause) || len(others) == maxClockPeriods-1 {
			d.By, d.From, d.Until = max(d.By, x.By), min(d.From, x.From), max(d.Until, x.Until)
		} else {
			others = append(others, x)
		}
	}
	all[key] = append(others, d)
}

func (d *ClockDifference) overlaps(first, last hotline.Time) bool {
	return first <= d.Until && last >= d.From
}

func (d *ClockDifference) concerns(p hotline.Party) bool { return p == d.Ahead || p == d.Behind }

// ClocksDiffered reports whether clocks provably differed at some time between a and b, which may
// be in either order. If parties are given, only a difference that involves each of them counts.
func (r *Report) ClocksDiffered(a, b hotline.Time, parties ...hotline.Party) bool {
	return slices.ContainsFunc(r.Clocks, func(d ClockDifference) bool {
		isOutsider := func(p hotline.Party) bool { return !d.concerns(p) }
		return d.overlaps(min(a, b), max(a, b)) && !slices.ContainsFunc(parties, isOutsider)
	})
}

// EitherClockDiffered is like ClocksDiffered, for a time that begins by the clock of p and ends by
// that of q. The two need not have compared their clocks with each other.
func (r *Report) EitherClockDiffered(a, b hotline.Time, p, q hotline.Party) bool {
	return r.ClocksDiffered(a, b, p) || r.ClocksDiffered(a, b, q)
}

// earlySignature is a statement that an officer dated well before its party logged it.
type earlySignature struct {
	Party          hotline.Party
	Issued, Logged hotline.Time
}

// collectEarlySignature leaves out statements of two officers, which may have waited as drafts.
func (j *logAudit) collectEarlySignature(it *decodedLeaf) error {
	f, logged := &it.preverified, it.entry.Time
	if f.st == nil {
		return nil
	}
	if f.sender != nil {
		logged = f.sender.Time
	}
	h := &f.st.Header
	if !isMisorderedBeyondSkew(h.Issued, logged) || h.Kind.Rules().Class != hotline.ByOfficers || len(h.Authors) > 1 {
		return nil
	}
	return j.early.Add(&earlySignature{h.From, h.Issued, logged})
}

// listClockDifferences fills Report.Clocks.
func (c *crossCheck) listClockDifferences() error {
	r := c.report
	for _, list := range r.clockPeriods {
		r.Clocks = append(r.Clocks, list...)
	}
	slices.SortFunc(r.Clocks, func(a, b ClockDifference) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Ahead, b.Ahead), cmp.Compare(a.Behind, b.Behind))
	})
	for _, j := range c.logs {
		for s, err := range j.early.All() {
			if err != nil {
				return err
			}
			for i := range r.Clocks {
				if d := &r.Clocks[i]; d.Ahead == s.Party && d.overlaps(s.Logged, s.Logged) {
					d.OfficersEarlier = max(d.OfficersEarlier, s.Logged-s.Issued)
				}
			}
		}
	}
	return nil
}

// addClockDifference marks a duty that ran while its party's clock differed from another,
// preferably from that of its peer. It must see the verdict as the logs tell it.
func (r *Report) addClockDifference(v *Verdict) {
	for i := range r.Clocks {
		d := &r.Clocks[i]
		if d.concerns(v.Party) && d.overlaps(cmp.Or(v.Opened, v.Due), cmp.Or(v.Ended, v.Due)) &&
			(v.Clocks == nil || d.concerns(v.Peer)) {
			v.Clocks = d
		}
	}
	if v.Clocks == nil {
		return
	}
	if v.ByOtherClock = v.Awaited; v.Class.Provisional() && !v.isOnlyAdmitted() {
		v.ByOtherClock = v.asAwaited()
	}
}
