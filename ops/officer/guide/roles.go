package guide

import (
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// doubtAbout returns the next question about the ends of an attack, or nil, and the ends that the
// answers name. k is zero while the act is open.
func (s *Asker) doubtAbout(k hotline.Kind, a *Attack, answers form.Answers) (_ *form.EndsDoubt, named []string) {
	owners := s.From.Owners
	if owners == nil {
		owners = new(history.Owners)
		owners.AddList(s.Party(), s.OurNetworks())
	}

	said, _ := form.ParseEnds(answers) // the form refuses a bad address
	switch {
	case k == 0 && a.ByUs:
		said.Ours = a.Sources.Addresses
	case k == 0 && slices.Contains(a.Targets.Parties, s.Party()):
		said.Ours = slices.DeleteFunc(slices.Clone(a.Sources.Addresses), func(addr string) bool {
			return !owners.Only(history.Addr(addr), s.Party())
		})
	}
	networks := form.Networks{Self: s.Party(), Of: owners.Of}
	return said.Doubt(a.Rows, answers[schema.Observation], a.Hit, networks), said.Named()
}

// KeepRoles returns the answers with the called ends as attackers that the case already blames,
// as in one more call to a control server. Otherwise exports would block its victim.
func (s *Asker) KeepRoles(k hotline.Kind, given form.Answers) form.Answers {
	var servers []string
	for _, row := range s.RowsToBlamed(k, given) {
		if s.isCall(k, row) {
			servers = append(servers, row.Target)
		}
	}
	if servers == nil {
		return given
	}
	a := maps.Clone(given)
	a[schema.Attacker] = seq.Union(a[schema.Attacker], servers)
	return a
}

// RowsToBlamed returns the new rows that go to an address which the case blames, and about whose
// ends the officer has said nothing. If there are any, KeepRoles needs the lists of networks.
func (s *Asker) RowsToBlamed(k hotline.Kind, given form.Answers) (rows []hotline.TrafficRow) {
	c := s.From.Case
	if c == nil || len(c.Entries) == 0 || given.Text(schema.Observation) == "" || given.Text(schema.RolesShown) != "" {
		return nil
	}
	read, err := s.ReadRows(k, form.Answers{schema.Observation: given[schema.Observation]})
	said, unread := form.ParseEnds(given)
	if err != nil || unread != nil {
		return nil // the form says what it cannot read
	}

	blamed := blamedIn(c)
	for _, row := range read.Rows {
		isOpen := !slices.Contains(said.Named(), row.Source) && !slices.Contains(said.Named(), row.Target)
		if isOpen && blamed.IsTargetOf(row.TrafficRow) {
			rows = append(rows, row.TrafficRow)
		}
	}
	return rows
}

// isCall reports whether a row to a blamed address comes from a victim. The other possibility is
// that the blamed address is a relay, and that the row shows who steers it.
func (s *Asker) isCall(k hotline.Kind, row hotline.TrafficRow) bool {
	blamed := blamedIn(s.From.Case)
	from := AttackIn(&s.Profile, s.From.Owners, []hotline.TrafficRow{row}, nil).Sources
	switch {
	case seq.Overlap(from.Parties, s.askedInCase()):
		return false
	case blamed.IsCalledIn(row):
		return true
	case k == hotline.KindInquiry: // it may follow the trail
		return false
	}
	// Without the victims' networks, take the reading that accuses nobody new.
	victims := AttackIn(&s.Profile, s.From.Owners, blamed.Rows, nil).Targets
	return len(victims.Parties) == 0 || seq.Overlap(from.Parties, victims.Parties)
}

// askedInCase returns the parties that we have asked about the sources of the case.
func (s *Asker) askedInCase() (parties []hotline.Party) {
	for _, e := range s.From.Case.Ours(hotline.KindInquiry) {
		if e.Statement != nil && e.Statement.Header.Case == nil { // in a warning's case we ask the victim
			parties = append(parties, e.To...)
		}
	}
	return parties
}

func blamedIn(c *history.Case) (b form.Blamed) {
	for _, x := range c.File.Statements {
		if x.Body == nil || c.File.Retracted(x) {
			continue
		}
		b.Values = append(b.Values, casefile.Listed(x.Body)...)
		b.Rows = append(b.Rows, history.TrafficOf(x.Body).Rows...)
		if facts := history.IncidentFactsOf(x.Body); facts != nil {
			b.Incidents = append(b.Incidents, form.AnswersFromFacts(facts).Text(schema.Incident))
		}
	}
	return b
}
