package hotline

import (
	"bytes"
	"slices"
)

// This file handles accession. If the convention names a depositary, a state joins with only its
// own signature and the depositary's (CORE §5.1 rule 13).

// addsMemberByAccession reports whether c lists an acceded member that the previous version lacks.
func (c *Convention) addsMemberByAccession(before *SignedConvention) bool {
	return before != nil && slices.ContainsFunc(c.Parties, func(m Member) bool {
		return m.Acceded && before.Member(m.Party) == nil
	})
}

// Deciders returns the parties whose signatures count towards adopting next, the version after c,
// and how many of them must sign. That is the agreed share of the voters, or only the depositary if
// next is an accession.
func (c *SignedConvention) Deciders(next *Convention) (list []Party, need int) {
	if next.addsMemberByAccession(c) {
		return []Party{c.Depositary}, 1
	}
	list = c.Voters()
	return list, c.Amend.Of(len(list))
}

// checkAccession refuses an accession that changes anything but the member list, and any version
// that takes away a member's vote.
func (c *Convention) checkAccession(before *SignedConvention) error {
	for _, m := range c.Parties {
		if old := before.Member(m.Party); old != nil && m.Acceded && !old.Acceded {
			return Refuse(CodeDocument, "%s is a member already (%s): only a new member can accede",
				m.Party, old.Type())
		}
	}
	if !c.addsMemberByAccession(before) {
		return nil
	}
	if before.Depositary == "" {
		return Refuse(CodeDocument, "version %d names no depositary, so a party joins by an amendment alone",
			before.Version)
	}
	same := *c
	same.Version, same.Previous, same.ValidFrom = before.Version, before.Previous, before.ValidFrom
	same.Parties = slices.DeleteFunc(slices.Clone(c.Parties), func(m Member) bool {
		return m.Acceded && before.Member(m.Party) == nil
	})
	now, err := Marshal(&same)
	if err != nil {
		return err
	}
	then, err := Marshal(&before.Convention)
	if err != nil {
		return err
	}
	if !bytes.Equal(now, then) {
		return Refuse(CodeDocument,
			"an accession changes the list of members alone: put other changes into an amendment")
	}
	return nil
}
