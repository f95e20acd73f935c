package network

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/desk"
)

// Signers returns the names of a statement's authors, from the officer's directories.
func (o *Officer) Signers(st *hotline.Statement) string {
	directory := o.documents.Directory(st.Header.From)
	var names []string
	for _, id := range st.Header.Authors {
		name := "an unknown key"
		if directory.Service.ID() == id {
			name = string(st.Header.From) + "'s group"
		} else if found := directory.Officer(id); found != nil {
			name = found.Name
		}
		names = append(names, name)
	}
	return strings.Join(names, " and ")
}

// Read returns a warning as the officer's own group shows it: the signers, and each field of the
// body. The officer's machine has compared the body with the sender's commitment. For an automatic
// alert Read returns the facts of the embedded assessment.
func (o *Officer) Read(view *desk.ShowView, st *hotline.Statement) (string, error) {
	sealed := st.SealedPart()
	if sealed == nil || len(view.Blind) != len([32]byte{}) {
		return "", fmt.Errorf("%s cannot read %s %s: %s", o.Name, st.Header.Kind, st.ID.Short(), view.Unreadable)
	}
	body, err := sealed.Disclose([32]byte(view.Blind), view.Body)
	if err != nil {
		return "", err
	}
	said := []string{fmt.Sprintf("%s %s of %s, signed by %s", st.Header.Precedence, st.Header.Kind,
		st.Header.From, o.Signers(st))}
	if sealed != st {
		said = append(said, fmt.Sprintf("assessed %s by %s", sealed.Header.Verdict, o.Signers(sealed)))
	}
	for _, f := range render.Fields(body) {
		said = append(said, f.Name+": "+f.Value)
	}
	return strings.Join(said, "; "), nil
}
