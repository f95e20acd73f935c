package desk

import "example.org/hotline/hotline"

// maxReferences limits how many references LabelOf follows, as from a reject to an escalation to an
// alert.
const maxReferences = 8

// LabelOf returns the TLP label that decides which readers may learn of a statement (SPEC §12.2
// rule 3). A group's statement or an acknowledgement reveals the id, case and precedence of the
// statement that it is about, so it takes that statement's label if that is stricter.
//
// find returns the statement with an id, or nil. A statement that it does not find may have had any
// label, and counts as TLP:RED.
func LabelOf(st *hotline.Statement, find func(hotline.ID) (*hotline.Statement, error)) (hotline.TLP, error) {
	label := hotline.TLPClear
	for range maxReferences {
		label = hotline.StrictestTLP(label, st.Label())
		subject := subjectOf(st)
		if subject == nil {
			return label, nil
		}
		var err error
		if st, err = find(*subject); st == nil {
			return hotline.TLPRed, err
		}
	}
	return hotline.TLPRed, nil
}

// subjectOf returns the id of the statement whose label st takes, or nil. An officer who writes a
// statement of any other kind has chosen its label.
func subjectOf(st *hotline.Statement) *hotline.ID {
	switch k := st.Header.Kind; {
	case k == hotline.KindAutomaticAlert:
		return nil // it carries its subject, and Label covers that
	case k == hotline.KindPassedOn:
		body, err := st.OpenBody()
		if err != nil {
			return new(hotline.ID) // a rejected statement; no log has this id
		}
		return &body.(*hotline.PassedOn).Statement
	case k == hotline.KindAcknowledgement, k.Rules().Class == hotline.ByGroup:
		return st.Header.Re
	}
	return nil
}
