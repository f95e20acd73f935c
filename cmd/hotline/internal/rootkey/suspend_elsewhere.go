package rootkey

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/instrument"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/strict"
)

// suspensionsElsewhere says which of the authority's other conventions list a suspended officer, by
// name or by key, and how to suspend the officer there. Their homes lie in the session's home,
// beside it, or in its parent.
func suspensionsElsewhere(s *cli.Session, name string, homeIsGiven bool) string {
	own, err := filepath.Abs(s.Settings.Home)
	if err != nil {
		return ""
	}
	inside, _ := officer.Homes(own) // a console would open none either
	around, _ := officer.Homes(filepath.Dir(own))
	suspended := s.Directory().OfficerByName(name)
	seen := map[hotline.ID]bool{s.Settings.Pin: true} // the folders of colleagues may lie there too
	var text strings.Builder
	for _, home := range append(inside, around...) {
		settings, docs, err := officer.Load(home)
		if err != nil || seen[settings.Pin] || docs.Directory(s.Party()) == nil ||
			settings.Party != s.Settings.Party {
			continue
		}
		seen[settings.Pin] = true
		label := cmp.Or(settings.Name, instrument.OfFolder(home))
		option := "--home " + strict.Shell(home)
		// --instrument looks only into the default home.
		ownIsDefault := !homeIsGiven && s.App.Instrument == ""
		if ownIsDefault && filepath.Dir(home) == own {
			option = "--instrument " + label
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
				"    hotline %s officer suspend %s\n",
				label, o.Name, key, advice, option, o.Name)
		}
	}
	return text.String()
}
