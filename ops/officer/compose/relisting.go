package compose

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// A victim's correction replaces several statements with one. That one may lack room for all their
// rows, or have a stricter label than some of them. The retractions would then unblock true
// attackers, so further messages list those again. They hold only what their readers already have
// under that label. So one officer signs them, and they leave before any retraction.

// UnsaidBy returns, for each label, the right values that the correction m retracts and that no
// other statement shows to the readers of that label.
func UnsaidBy(m *Message) (list []history.Told) {
	if !slices.Contains(casefile.SaidAnew, m.Kind) {
		return nil
	}
	for _, same := range seq.Group(m.correction.Retract, (*history.Entry).Label) {
		rest := history.Told{TLP: same[0].Label()}
		for _, e := range same {
			if !slices.Contains(m.correction.Earlier, e) {
				rest.Traffic.Rows = seq.Union(rest.Traffic.Rows, history.TrafficOf(e.Body).Rows)
			}
			if facts := history.IncidentFactsOf(e.Body); facts != nil {
				values := casefile.Listed(&hotline.Information{Facts: facts})
				rest.Facts.Indicators = seq.Union(rest.Facts.Indicators, seq.Without(values, facts.Networks...))
				rest.Facts.Networks = seq.Union(rest.Facts.Networks, facts.Networks)
			}
		}
		rest = *m.correction.wrong.TakeBack(rest)
		for _, body := range m.bodiesThatStay(rest.TLP) {
			dropListed(&rest, body)
		}
		if len(rest.Traffic.Rows)+len(rest.Facts.Indicators)+len(rest.Facts.Networks) > 0 {
			list = append(list, rest)
		}
	}
	return list
}

// bodiesThatStay returns what the addressees' readers of a label have from us after the correction.
func (m *Message) bodiesThatStay(label hotline.TLP) (list []hotline.Body) {
	if m.TLP >= label {
		list = append(list, m.Body)
	}
	for _, e := range m.known.Case.Standing() {
		if e.Label() >= label && seq.Covers(e.To, m.To) && !slices.Contains(m.correction.Retract, e) {
			list = append(list, e.Body)
		}
	}
	return list
}

func dropListed(t *history.Told, body hotline.Body) {
	t.Traffic.Rows = seq.Without(t.Traffic.Rows, history.TrafficOf(body).Rows...)
	listed := casefile.Listed(body)
	t.Facts.Indicators = seq.Without(t.Facts.Indicators, listed...)
	t.Facts.Networks = seq.Without(t.Facts.Networks, listed...)
}

// Relistings returns the messages that say what UnsaidBy returns, and the earlier rounds of a
// flood. They are ROUTINE, because they tell nothing new.
func (s *Composer) Relistings(m *Message) (list []*Message, err error) {
	for _, rest := range UnsaidBy(m) {
		bodies, err := s.bodiesFor(&rest, m.known.Case)
		if err != nil {
			return nil, err
		}
		for _, to := range m.To {
			for _, body := range bodies {
				list = append(list, &Message{Kind: hotline.KindInformation, Status: m.Status, Case: m.Case,
					To: []hotline.Party{to}, TLP: rest.TLP, Precedence: hotline.Routine, Body: body})
			}
		}
	}
	for _, e := range m.correction.Earlier {
		x := &Message{Kind: hotline.KindInformation, Status: m.Status, Case: m.Case, To: m.To, TLP: e.Label(),
			Precedence: hotline.Routine, Body: newRelisting(), undated: m.known.Case.Undated()}
		rows := m.correction.wrong.TakeBackFromList(e.Listed)
		x.correction.Relist, x.retractsWith = rows, ReleaserOfRelist(m)
		sample := x.correction.sampleOfRelist(m.correction.without(history.TrafficOf(e.Body)), hotline.Traffic{})
		if err := s.setTraffic(x, sample, nil, nil); err != nil {
			return nil, err
		}
		list = append(list, x)
	}
	return list, nil
}

func newRelisting() *hotline.Information {
	return &hotline.Information{Language: "en", Text: prose.English("write.lists-again")}
}

// bodiesFor divides values among as many bodies as they need.
func (s *Composer) bodiesFor(t *history.Told, c *history.Case) (list []hotline.Body, _ error) {
	if len(t.Facts.Indicators)+len(t.Facts.Networks) > 0 {
		body := newRelisting()
		body.Facts = &hotline.Facts{Indicators: t.Facts.Indicators, Networks: t.Facts.Networks}
		list = append(list, body)
	}
	most := hotline.MaxTrafficRows
	if s.Convention().Suite < hotline.Suite3 {
		most = maxRowsInText
	}
	for rows := range slices.Chunk(t.Traffic.Rows, most) {
		x := &Message{Kind: hotline.KindInformation, Body: newRelisting(), undated: c.Undated()}
		if err := s.setTraffic(x, hotline.Traffic{Rows: rows}, nil, nil); err != nil {
			return nil, err
		}
		list = append(list, x.Body)
	}
	return list, nil
}

// maxRowsInText is how many rows surely fit into a body before suite 3, where they are text.
const maxRowsInText = 16
