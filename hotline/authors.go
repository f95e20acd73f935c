package hotline

import "slices"

// CheckAuthors checks that the authors of a statement were allowed to sign it at a time, by this
// directory (CORE §3.5). Verify checks the signatures.
func (d *SignedDirectory) CheckAuthors(st *Statement, t Time) error {
	h := &st.Header
	rules := h.Kind.Rules()
	switch rules.Class {
	case ByGroup:
		if h.Authors[0] != d.ServiceID() {
			return Refuse(CodeUnknownKey, "%s lacks the signature of the service key in directory %d",
				rules.Name, d.Number)
		}
		return nil
	case ByOfficers:
		return d.checkOfficerAuthors(h, rules, t)
	}
	return Refuse(CodeHeader, "%s is a document: publish it instead", rules.Name)
}

func (d *SignedDirectory) checkOfficerAuthors(h *Header, rules *Rules, t Time) error {
	var people []*Officer
	for i, key := range h.Authors {
		o := d.Officer(key)
		if o == nil {
			return Refuse(CodeUnknownKey, "author %d (key %s) is no officer of directory %d", i+1, key, d.Number)
		}
		roles := rules.Authors[i]
		if len(h.Authors) < len(rules.Authors) && h.Status == Actual {
			// An officer who signs alone must have the role of the last author, the one who
			// releases the statement.
			roles = rules.Authors[len(rules.Authors)-1]
		}
		switch {
		case !o.Has(roles...):
			return Refuse(CodeRole, "%s lacks the role for author %d of %s: one of %v", o.Name, i+1, rules.Name, roles)
		case o.Revoked != 0 && t >= o.Revoked:
			return Refuse(CodeRevoked, "the key of %s is revoked", o.Name)
		case t < o.From || t >= o.Until:
			return Refuse(CodeExpired, "the key of %s is not valid at this time", o.Name)
		}
		for _, other := range people {
			if o.IsSamePerson(other) {
				return Refuse(CodeSameOfficer, "%s and %s are the same person: another person must sign as well",
					other.Name, o.Name)
			}
		}
		people = append(people, o)
	}
	if err := d.checkSeats(h, people[len(people)-1], t); err != nil {
		return err
	}
	if rules.SameRole && !slices.ContainsFunc(rules.Authors[0], func(role Role) bool {
		return !slices.ContainsFunc(people, func(o *Officer) bool { return !o.Has(role) })
	}) {
		return Refuse(CodeRole, "the authors of %s share no role of %v", rules.Name, rules.Authors[0])
	}
	return nil
}

// IsSamePerson reports whether two entries of a directory belong to one person, who cannot give
// both signatures of a statement.
func (o *Officer) IsSamePerson(other *Officer) bool {
	return o.Name == other.Name || !o.Person.IsZero() && o.Person == other.Person
}
