package audit

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/casefile"
)

// DisclosedBody is the revealed body of a sealed statement.
type DisclosedBody struct {
	Statement string
	Kind      string
	Party     hotline.Party
	Signers   string
	Issued    hotline.Time
	Automatic string             // id of the automatic alert that embeds the statement, if any
	Withheld  []hotline.BodyPart // parts that Body lacks

	st   *hotline.Statement
	Body hotline.Body
}

// Label returns the label that the author gave the body.
func (b DisclosedBody) Label() hotline.TLP { return b.st.Label() }

// Label returns the strictest label of the disclosed bodies, or 0. Any of them can shape the
// conclusion, whether it is quoted or not.
func (r *Report) Label() (label hotline.TLP) {
	for _, bodies := range r.said {
		for _, b := range bodies {
			label = hotline.StrictestTLP(label, b.Label())
		}
	}
	return label
}

// readBodies adds to the rows of a case what its disclosed bodies say.
func (rows caseRows) readBodies(bodies []DisclosedBody) {
	if len(bodies) == 0 {
		return
	}
	byID := map[hotline.ID]*DisclosedBody{}
	for i := range bodies {
		byID[bodies[i].st.ID] = &bodies[i]
	}
	for _, x := range rows {
		if b := byID[x.ID]; b != nil {
			x.Read = !slices.Contains(b.Withheld, hotline.PartText)
			x.Phrase = casefile.PhraseIn(x.Kind, b.Body)
			x.Ground = hotline.AsReply(b.Body).Ground
		}
	}
}

// AddDisclosedBodies adds disclosed bodies (SPEC §3.6). dirs are the report's exports, and files
// come from `hotline show --disclose`. A body that belongs to no case in these exports is refused
// with its file name.
func (r *Report) AddDisclosedBodies(dirs, files []string) error {
	if len(files) == 0 {
		return nil
	}
	given, names := map[hotline.ID]*DisclosedBody{}, map[hotline.ID]string{}
	for _, name := range files {
		d, st, body, err := export.ReadDisclosure(name)
		if err != nil {
			return err
		}
		given[st.ID], names[st.ID] = &DisclosedBody{st: st, Body: body, Withheld: d.Withheld(), Issued: st.Header.Issued}, name
	}
	officers, found := export.OfficerNames{}, map[hotline.ID]bool{}
	for _, dir := range dirs {
		x, err := export.Open(dir)
		if err != nil {
			return err
		}
		err = officers.ScanStatements(x, func(st, carrier *hotline.Statement) {
			s := given[st.ID]
			if s == nil {
				return
			}
			found[st.ID] = true
			if carrier != nil {
				s.Automatic = carrier.ID.String()
			}
		})
		x.Close()
		if err != nil {
			return err
		}
	}
	r.said = map[string][]DisclosedBody{}
	for id, name := range names {
		s := given[id]
		in := s.st.InCase()
		if !found[id] || in == nil {
			err := export.UnusableErrorf(name, "", "statement %s is of no case in these exports", id.Short())
			if r.skipDisclosure != nil && r.skipDisclosure(name, err) {
				continue
			}
			return err
		}
		s.Statement, s.Kind, s.Party, s.Signers = id.String(), s.st.Header.Kind.String(),
			s.st.Header.From, officers.Signers(s.st)
		r.said[in.Key()] = append(r.said[in.Key()], *s)
	}
	return nil
}
