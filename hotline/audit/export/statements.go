package export

import (
	"cmp"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// OfficerNames holds the role names of officers, by their keys.
type OfficerNames map[keys.ID]string

// addOfficersFromDirectoryEntry adds the officers of a directory, if the entry holds one.
func (p OfficerNames) addOfficersFromDirectoryEntry(content any) {
	document, ok := content.(*hotline.Document)
	if !ok {
		return
	}
	st, err := hotline.Parse(document.Raw)
	if err != nil || st.Header.Kind != hotline.KindDirectory {
		return
	}
	if says, err := st.OpenBody(); err == nil {
		for _, o := range says.(*hotline.Directory).Officers {
			p[o.Key.ID()] = o.Name
		}
	}
}

// ScanStatements passes each statement of an export, except those in the common scope, to visit.
// For an automatic alert it also passes the embedded assessment, with the alert as enclosingAlert.
// On the way it learns the officers' names from the export's directories.
func (p OfficerNames) ScanStatements(x *Dir, visit func(st, enclosingAlert *hotline.Statement)) error {
	return x.Reader.Each(func(l Leaf) error {
		if l.Raw == nil {
			return nil
		}
		e, content, err := hotline.DecodeEntry(l.Raw)
		if err != nil { // the replay reports an unreadable entry
			return nil
		}
		if e.Scope.Class == hotline.ScopeCommon {
			p.addOfficersFromDirectoryEntry(content)
			return nil
		}
		st := StatementOf(content)
		if st == nil {
			return nil
		}
		visit(st, nil)
		if in := st.Carried(); in != nil {
			visit(in, st)
		}
		return nil
	})
}

// Signers returns the role names of a statement's authors.
func (p OfficerNames) Signers(st *hotline.Statement) string {
	if st.Header.Kind.Rules().Class == hotline.ByGroup {
		return "the group itself"
	}
	var names []string
	for _, id := range st.Header.Authors {
		names = append(names, cmp.Or(p[id], "an unknown key"))
	}
	return strings.Join(names, ", ")
}
