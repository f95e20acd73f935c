package officer

import (
	"net/netip"
	"reflect"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict"
)

// This file reads the observations that an officer enters.

// noRows is the value of the field "observation" that omits the observations of the hit or the
// case.
const noRows = "none"

func hasTrafficField(k hotline.Kind) bool {
	_, ok := reflect.TypeOf(k.Rules().Body()).Elem().FieldByName("Traffic")
	return ok
}

// observationFormFields returns the form fields about observations for a kind of statement.
func observationFormFields(k hotline.Kind) []Field {
	if !hasTrafficField(k) {
		return nil
	}
	list := []Field{{Name: "observation", Many: true, Body: true,
		Help: "traffic, as '2026-01-31 03:31:07 TCP 198.51.100.77:51877 -> 203.0.113.60:443', an address, log lines or a table; " +
			"may be given again; default: the addressee's rows of the hit or case; none: no rows"}}
	if k != hotline.KindDetection {
		list = append(list, Field{Name: "target", Many: true, Commas: true,
			Help: "address or network of targets that is the addressee's, whatever the lists of networks say"})
	}
	return append(list, followUpFields(k)...)
}

// checkTraffic refuses observations and target addresses that cannot be parsed.
func (a Answers) checkTraffic() error {
	// Use a leap year, so that a date without a year is valid even on 29 February.
	now := time.Date(2096, time.December, 31, 0, 0, 0, 0, time.UTC)
	if _, err := a.readObservations(reading.Context{Now: now}); err != nil {
		return err
	}
	_, err := a.parseTargets()
	return err
}

// parseTargets parses the values of the field "target" as networks.
func (a Answers) parseTargets() (list []netip.Prefix, err error) {
	for _, text := range a.nonEmptyValues("target") {
		networks, err := strict.Networks(text)
		if err != nil {
			return nil, SayWrong("target", "target-unread", "text", view.Cut(view.OneLine(text), 50))
		}
		list = append(list, networks...)
	}
	return list, nil
}

// enteredTraffic returns the observations that the officer has entered, and whether any answer
// gives them. It also notes which times, of these or of inherited observations, were not observed.
func (s *Composer) enteredTraffic(m *Message, a Answers) (_ hotline.Traffic, given bool, _ error) {
	c := m.known.Case
	p, err := s.readCertainObservations(m.Kind, a, c.Detected)
	if err != nil {
		return hotline.Traffic{}, false, err
	}
	if err := m.applyPastedMarks(p.Marks, a); err != nil {
		return hotline.Traffic{}, false, err
	}
	m.addPastedRowsRemarks(p)
	m.addFutureRowsRemark(plan.Merge(p.Traffic(), c.Traffic), s.Time())
	m.undated = c.Undated()
	for _, row := range p.With(reading.NoTime) {
		m.undated.Add(row.TrafficRow)
	}
	history.ReadUndated(&m.undated, m.asked)
	if a.Text("body") != "" || len(c.Entries) == 0 { // else its notes are inherited, and count other rows
		history.ReadUndated(&m.undated, m.Body)
	}
	if len(a.nonEmptyValues("observation")) > 0 {
		return p.Traffic(), true, nil
	}
	// The body may hold observations already, if it came from a file or has them among its
	// indicators.
	t := hotline.TrafficOf(m.Body)
	return t, len(t.Rows) > 0 || a.Text("body") != "", nil
}

func anyNetworkContains(networks []netip.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(addr) })
}
