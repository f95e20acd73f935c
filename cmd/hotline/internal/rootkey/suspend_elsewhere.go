package rootkey

import (
	"fmt"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
)

// suspensionsElsewhere says which of the authority's other conventions list a suspended officer, by
// name or by key, and how to suspend the officer there.
func suspensionsElsewhere(s *cli.Session, name string) string {
	suspended := s.Directory().OfficerByName(name)
	var text strings.Builder
	for _, home := range home.OthersOfParty(s.Settings.Home) {
		_, docs, err := officer.Load(home.Dir)
		if err != nil || docs.Directory(s.Party()) == nil {
			continue
		}
		for _, o := range docs.Directory(s.Party()).Officers {
			isSameKey := suspended != nil && o.Key == suspended.Key
			if o.Revoked != 0 || o.Name != name && !isSameKey {
				continue
			}
			key, advice := "another key", "If that key is lost too, run"
			if isSameKey {
				key, advice = "the same key", "Run"
			}
			fmt.Fprintf(&text, "\nWARNING: the convention %s lists %s with %s.\n"+
				"It still works there, unless it is suspended there too. %s:\n\n"+
				"    hotline --home %s officer suspend %s\n",
				home.Label(), o.Name, key, advice, strict.Shell(home.Dir), o.Name)
		}
	}
	return text.String()
}
