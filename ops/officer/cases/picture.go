package cases

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// The weekly situation picture is counted on the officer's machine, from triage and our log:
// nothing leaves before an officer has read the counts, and no node needs a counter that outlives a
// hit.

// WeekOf returns the start of the week that contains day, or of the last full week if day is "".
func WeekOf(day string, now hotline.Time) (hotline.Time, error) {
	if day == "" {
		return hotline.LastWeek(now), nil
	}
	t, _, err := strict.Time(day)
	if err != nil || t.Year() <= 1970 {
		return 0, fault.SayWrong("week", "no-time", "answer", day)
	}
	return hotline.WeekOf(hotline.TimeOf(t)), nil
}

// Picture counts our events in a week (SPEC §4.42): those of the hits in triage, and of our ACTUAL
// detections and inquiries. It refuses a week that is not over.
func (s *Reader) Picture(ctx context.Context, week hotline.Time) (*hotline.Picture, error) {
	if err := s.checkSuiteAllowsPicture(); err != nil {
		return nil, err
	}
	of := &hotline.Picture{Week: week}
	if of.End() > s.Time() {
		return nil, fault.SayWrong("week", "future", "time", prose.Clock(of.End()))
	}
	hits, lost, err := s.Hits(ctx)
	if err != nil {
		return nil, err
	}
	if lost > 0 {
		s.Warn(fmt.Errorf("the counts may be too low: times that a full triage queue turned hits away: %d", lost))
	}
	list, asked, err := s.readLoggedHitSummaries(ctx, week)
	if err != nil {
		return nil, err
	}
	for i := range hits {
		list = append(list, summarizeHit(&hits[i]))
	}
	for _, x := range asked { // a hit can be asked about twice, or be adopted as well
		if !slices.ContainsFunc(list, x.summarizesSameHit) {
			list = append(list, x)
		}
	}
	var seen []hotline.SeenCount
	for _, x := range list {
		if x.First < week || x.First >= of.End() {
			continue
		}
		count := hotline.SeenCount{Nature: x.Nature, Count: min(x.Count, hotline.MaxSeen)}
		if len(x.sectors) == 1 {
			count.Sector = x.sectors[0]
		}
		seen = append(seen, count)
	}
	return hotline.PictureOf(week, seen), nil
}

// readLoggedHitSummaries summarises the sensor hits behind the ACTUAL detections and inquiries that
// we have logged since the given time. It reads on to the end of the log, because an officer may
// adopt a hit or assess a case long after its week.
func (s *Reader) readLoggedHitSummaries(ctx context.Context,
	since hotline.Time) (detected, asked []hitSummary, err error) {
	assessed := map[hotline.CaseID][]uint16{}
	kinds := []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindInquiry}
	err = s.Conn.ForEachInPeriod(ctx, kinds, query.Period{Since: since}, func(logged query.Logged) error {
		st, body := logged.Statement, logged.Body
		if st.Header.From != s.Party() || st.Header.Status != hotline.Actual {
			return nil
		}
		if body == nil {
			return s.explainUncountable(ctx, st.ID)
		}
		switch b := body.(type) {
		case *hotline.Assessment:
			if _, newer := assessed[*st.InCase()]; !newer {
				assessed[*st.InCase()] = b.Facts.Sectors
			}
		case *hotline.Detection:
			x := hitSummary{EventCount: compose.EventCount{Count: 1, First: st.Header.Detected}}
			if b.Hit != nil {
				x = summarizeHit(b.Hit)
			}
			x.sectors = assessed[*st.InCase()]
			detected = append(detected, x)
		case *hotline.Inquiry:
			if t, ok := compose.EventCountInInquiry(b); ok {
				asked = append(asked, hitSummary{EventCount: t, sources: b.Networks})
			}
		}
		return nil
	})
	return detected, asked, err
}

// explainUncountable asks the group why a body of ours cannot be read, and returns the failure.
func (s *Reader) explainUncountable(ctx context.Context, id hotline.ID) error {
	v, _, _, err := s.Read(ctx, id.String())
	if err != nil {
		return err
	}
	return fault.Say(hotline.CodeUnreadable, "hotline documents lists the roles: ask an officer who reads bodies",
		"not-countable", "id", id.Short(), "why", prose.OneLine(v.Unreadable))
}

// Pictures returns the newest picture of each party about a week, with our party. Picture is nil
// for a party without a readable one. A member that cannot send us its counts is not silent, and
// is left out. Pictures verifies the signature of each statement.
func (s *Reader) Pictures(ctx context.Context, week hotline.Time) ([]words.PartyPicture, error) {
	if err := s.checkSuiteAllowsPicture(); err != nil {
		return nil, err
	}
	list := []words.PartyPicture{{Party: s.Party()}}
	for _, c := range s.AddresseeChoices(hotline.KindPicture, hotline.Actual) {
		list = append(list, words.PartyPicture{Party: hotline.Party(c.Answer)})
	}
	at := map[hotline.Party]*words.PartyPicture{}
	for i := range list {
		at[list[i].Party] = &list[i]
	}
	skip := func(it *desk.InboxItem, why error) {
		if of := at[it.From]; of != nil && of.Picture == nil && of.Unreadable == "" &&
			it.Time >= (&hotline.Picture{Week: week}).End() {
			of.Unreadable = prose.OneLine(why.Error())
		}
	}
	err := s.ForEachRecent(ctx, hotline.KindPicture, week, skip,
		func(it *desk.InboxItem, body hotline.Body) bool {
			of, p := at[it.From], body.(*hotline.Picture)
			if of == nil || p.Week != week {
				return false
			}
			of.Sent, of.Picture, of.Unreadable = it.Time, p, ""
			return true
		})
	return slices.DeleteFunc(list, func(x words.PartyPicture) bool {
		return x.Picture == nil && !s.Convention().Carries(hotline.KindPicture, hotline.Actual, x.Party, s.Party())
	}), err
}

// checkSuiteAllowsPicture refuses a convention without the shared situation picture, whose parties
// would wrongly appear to have reported nothing.
func (s *Reader) checkSuiteAllowsPicture() error {
	if s.HasPicture() {
		return nil
	}
	return fault.Say(hotline.CodeUnknownKind, "hotline convention new --output FILE drafts a version; choose suite 2",
		"no-picture", "version", s.Convention().Version)
}

// hitSummary is an EventCount with the source addresses, which distinguish hits that began in the
// same second.
type hitSummary struct {
	compose.EventCount
	sources []string // source networks, in CIDR notation
	sectors []uint16
}

func summarizeHit(h *hotline.Hit) hitSummary {
	return hitSummary{EventCount: compose.SensorEventsInHit(h), sources: compose.HostPrefixes(h.From)}
}

// summarizesSameHit reports whether two summaries are of one hit. Its count may have grown in
// between.
func (a hitSummary) summarizesSameHit(b hitSummary) bool {
	return a.First == b.First && a.Nature == b.Nature && (len(a.sources) == 0 || seq.Overlap(a.sources, b.sources))
}
