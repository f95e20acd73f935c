package exercise

import (
	"embed"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// A file in scenarios never changes, because old announcements name its digest. A new version is a
// new file, and the old one stays.
//
//go:embed scenarios/*.toml
var scenarios embed.FS

// BuiltIn names a scenario that every desk has.
type BuiltIn struct {
	Name    string
	Version int
}

// BuiltIns lists the scenarios that every desk has.
var BuiltIns = []BuiltIn{{"we-warn", 1}, {"we-ask", 1}, {"flood", 1}}

// Script returns the scenario as it is written: XA leads, and XB and XC stand for the others.
func (b BuiltIn) Script() *Script {
	text, err := scenarios.ReadFile(fmt.Sprintf("scenarios/%s.%d.toml", b.Name, b.Version))
	if err != nil {
		panic(err)
	}
	s, err := Read(text)
	if err != nil {
		panic(err) // a test reads each of them
	}
	s.Version = b.Version
	return s
}

// Between returns the scenario for some parties, who get the roles in the order of their codes. It
// returns nil unless there is one for each role.
func (b BuiltIn) Between(lead hotline.Party, with []hotline.Party) *Script {
	s := b.Script()
	with = slices.Compact(slices.Sorted(slices.Values(with)))
	if len(with) != len(s.With) || slices.Contains(with, lead) {
		return nil
	}
	roles := s.Parties()
	s.Lead, s.With = lead, with
	cast := func(p *hotline.Party) { *p = s.Parties()[slices.Index(roles, *p)] }
	for i := range s.Steps {
		cast(&s.Steps[i].Party)
		for k := range s.Steps[i].To {
			cast(&s.Steps[i].To[k])
		}
	}
	for i := range s.Expect {
		cast(&s.Expect[i].From)
	}
	return s
}

func builtInWith(digest [32]byte, lead hotline.Party, with []hotline.Party) *Script {
	for _, b := range BuiltIns {
		if s := b.Between(lead, with); s != nil && s.Digest == digest {
			return s
		}
	}
	return nil
}

// Title names the scenario, a built-in one in the reader's language.
func (s *Script) Title(b *codebook.Book) string { return s.Say(b, s.Name) }

// Say returns the scenario's summary or the text of a step: that of a built-in scenario in the
// reader's language, and any other as its author wrote it.
func (s *Script) Say(b *codebook.Book, text string) string {
	if s.Version == 0 || text == "" {
		return text
	}
	return b.Text(codebook.Key("exercise."+text), "lead", string(s.Lead), "first", string(s.With[0]),
		"second", string(s.With[len(s.With)-1]))
}
