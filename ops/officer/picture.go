package officer

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/strict"
)

// PartyPicture is the newest picture of a party about a week.
type PartyPicture struct {
	Party   hotline.Party
	Sent    hotline.Time // when it was logged here
	Picture *hotline.Picture
	// Unreadable is set if Picture is nil although the party sent a picture after the week. It
	// holds the reason why that picture, and so its week, cannot be read.
	Unreadable string
}

// WeekOf returns the begin of the week that holds a day, or of the last week that is over if day is
// "".
func WeekOf(day string, now hotline.Time) (hotline.Time, error) {
	if day == "" {
		return hotline.LastWeek(now), nil
	}
	t, _, err := strict.Time(day)
	if err != nil || t.Year() <= 1970 {
		return 0, SayWrong("week", "no-time", "answer", day)
	}
	return hotline.WeekOf(hotline.Time(t.UnixMilli())), nil
}

// Picture counts our events in a week (SPEC §4.42): those of the hits in triage, and of our ACTUAL
// detections and inquiries. It refuses a week that is not over.
func (s *Session) Picture(ctx context.Context, week hotline.Time) (*hotline.Picture, error) {
	if err := s.needsPicture(); err != nil {
		return nil, err
	}
	of := &hotline.Picture{Week: week}
	if of.End() > s.Time() {
		return nil, SayWrong("week", "future", "time", Clock(of.End()))
	}
	hits, lost, err := s.Hits(ctx)
	if err != nil {
		return nil, err
	}
	if lost > 0 {
		s.warn(fmt.Errorf("the counts may be too low: %d hits did not fit into triage", lost))
	}
	list, asked, err := s.loggedSightings(ctx, week)
	if err != nil {
		return nil, err
	}
	for i := range hits {
		list = append(list, sightingOf(&hits[i]))
	}
	for _, x := range asked { // a hit can be asked about twice, or be adopted as well
		if !slices.ContainsFunc(list, x.sameHit) {
			list = append(list, x)
		}
	}
	var seen []hotline.SeenCount
	for _, x := range list {
		if x.first < week || x.first >= of.End() {
			continue
		}
		count := hotline.SeenCount{Nature: x.nature, Count: min(x.count, hotline.MaxSeen)}
		if len(x.sectors) == 1 {
			count.Sector = x.sectors[0]
		}
		seen = append(seen, count)
	}
	return hotline.PictureOf(week, seen), nil
}

// loggedSightings returns what our ACTUAL detections and inquiries since a time report.
func (s *Session) loggedSightings(ctx context.Context, since hotline.Time) (detected, asked []sighting, err error) {
	assessed := map[hotline.CaseID][]uint16{}
	kinds := []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindInquiry}
	err = s.search(ctx, desk.InboxRequest{Kinds: kinds, Since: since}, func(it *desk.InboxItem) (bool, error) {
		if it.Time < since || it.From != s.Party() || it.Status != hotline.Actual || !slices.Contains(kinds, it.Kind) {
			return it.Time >= since, nil
		}
		v, st, body, err := s.Read(ctx, it.ID.String())
		if err != nil {
			return false, err
		}
		switch b := body.(type) {
		case nil:
			return false, Say(hotline.CodeUnreadable,
				"hotline documents lists the roles: ask an officer who reads bodies",
				"not-countable", "id", it.ID.Short(), "why", OneLine(v.Unreadable))
		case *hotline.Assessment:
			if _, newer := assessed[*st.InCase()]; !newer {
				assessed[*st.InCase()] = b.Facts.Sectors
			}
		case *hotline.Detection:
			x := sighting{tally: tally{count: 1, first: st.Header.Detected}}
			if b.Hit != nil {
				x = sightingOf(b.Hit)
			}
			x.sectors = assessed[*st.InCase()]
			detected = append(detected, x)
		case *hotline.Inquiry:
			if t, ok := tallyIn(b); ok {
				asked = append(asked, sighting{tally: t, sources: b.Networks})
			}
		}
		return true, nil
	})
	return detected, asked, err
}

// HasPicture reports whether the convention in force has the shared picture.
func (s *Session) HasPicture() bool { return s.Convention().Suite >= hotline.KindPicture.Rules().Suite }

// needsPicture refuses a convention without the shared picture: its parties would wrongly seem
// silent.
func (s *Session) needsPicture() error {
	if s.HasPicture() {
		return nil
	}
	return Say(hotline.CodeUnknownKind, "hotline convention new --output FILE drafts a version; choose suite 2",
		"no-picture", "version", s.Convention().Version)
}

// MayShare reports whether this officer can sign a picture under the convention in force.
func (s *Session) MayShare() bool { return s.MaySign(&Form{Kind: hotline.KindPicture}) }

// Share returns the message that tells parties a picture. to may be Everybody.
func (s *Session) Share(p *hotline.Picture, to ...hotline.Party) *Message {
	m := &Message{Kind: hotline.KindPicture, Status: hotline.Actual, Precedence: hotline.Routine, To: to, Body: p}
	s.everybody(m)
	return m
}

// Pictures returns the newest picture of each party about a week, with the own party. Picture is
// nil for a party without a readable one. It verifies the signature of each statement.
func (s *Session) Pictures(ctx context.Context, week hotline.Time) ([]PartyPicture, error) {
	if err := s.needsPicture(); err != nil {
		return nil, err
	}
	list := []PartyPicture{{Party: s.Party()}}
	for _, c := range s.parties(hotline.KindPicture) {
		list = append(list, PartyPicture{Party: hotline.Party(c.Answer)})
	}
	at := map[hotline.Party]*PartyPicture{}
	for i := range list {
		at[list[i].Party] = &list[i]
	}
	skip := func(it *desk.InboxItem, why error) {
		if of := at[it.From]; of != nil && of.Picture == nil && of.Unreadable == "" &&
			it.Time >= (&hotline.Picture{Week: week}).End() {
			of.Unreadable = OneLine(why.Error())
		}
	}
	err := s.latestOrSkipped(ctx, hotline.KindPicture, week, skip, func(it *desk.InboxItem, body hotline.Body) bool {
		of, p := at[it.From], body.(*hotline.Picture)
		if of == nil || p.Week != week {
			return false
		}
		of.Sent, of.Picture, of.Unreadable = it.Time, p, ""
		return true
	})
	return list, err
}

// WritePicture prints a picture as its readers see it.
func (p *Sheet) WritePicture(of *hotline.Picture) { p.WriteBody(of) }

// SeenLines returns a line for each count of a picture, and one for the natures without a count.
func (p *Sheet) SeenLines(list []hotline.SeenCount) (lines []string) {
	rest := "seen-few"
	for _, x := range list {
		sector := p.Say("seen-mixed")
		if x.Sector != 0 {
			sector = p.Fact("sector", int(x.Sector))
		}
		words := p.List([]string{p.Word(codebook.HitNatures, x.Nature.String()), sector})
		lines, rest = append(lines, words+": "+strconv.FormatUint(x.Count, 10)), "seen-rest"
	}
	return append(lines, p.Say(rest, "least", strconv.Itoa(hotline.LeastSeen)))
}

// PictureLine returns the picture of one party as a line.
func (p *Sheet) PictureLine(x *PartyPicture) string {
	if x.Unreadable != "" {
		return p.Isolate(string(x.Party)) + "  " + p.Say("seen-unread", "why", x.Unreadable)
	}
	if x.Picture == nil {
		return p.Isolate(string(x.Party)) + "  " + p.Say("seen-unsent")
	}
	return p.Isolate(string(x.Party)) + "  " + strings.Join(p.SeenLines(x.Picture.Seen), "; ")
}
