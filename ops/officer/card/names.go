package card

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// namesFile holds what our party calls the states. It is a file of its own because released desks
// refuse unknown keys in ContactsFile, and because nothing in it may ever be sent.
const namesFile = "names.toml"

// maxNameWidth limits a name in columns, so that it fits a button and the title of a card.
const maxNameWidth = 40

// NamedBook returns the texts of a language with the names of states from an officer's home
// directory. With an error it returns the texts without names: a bad file must stop no warning.
func NamedBook(home string, l codebook.Language) (*codebook.Book, error) {
	b, path := codebook.Open(l), filepath.Join(home, namesFile)
	text, err := chain.ReadFile(path, maxContacts)
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	var names map[hotline.Party]string
	if err == nil {
		names, err = parseNames(text, l)
	}
	if err != nil {
		return b, fault.Refuse(fault.CodeFile, "correct the file: hotline card --help shows its form",
			"states have no names: %s: %v", path, err)
	}
	return b.WithNames(names), nil
}

// parseNames checks the whole file, and returns the names for one language.
func parseNames(text []byte, l codebook.Language) (map[hotline.Party]string, error) {
	var file struct {
		Names map[string]string            `toml:"names"`
		In    map[string]map[string]string `toml:"in"`
	}
	if _, err := strict.Read(text, maxContacts, &file); err != nil {
		return nil, err
	}
	names, err := checkNames(file.Names)
	if err != nil {
		return nil, err
	}
	for _, tag := range slices.Sorted(maps.Keys(file.In)) {
		language, known := codebook.ParseLanguage(tag)
		if !known {
			return nil, fmt.Errorf("%q is not one of %s", tag, strings.Join(hotline.Strings(codebook.Languages), ", "))
		}
		translated, err := checkNames(file.In[tag])
		if err != nil {
			return nil, err
		}
		if language == l {
			maps.Copy(names, translated)
		}
	}
	return names, nil
}

func checkNames(table map[string]string) (map[hotline.Party]string, error) {
	names := map[hotline.Party]string{}
	for _, code := range slices.Sorted(maps.Keys(table)) {
		party, name := hotline.Party(strict.Party(code)), strict.Bare(table[code])
		switch {
		case !party.Valid():
			return nil, fmt.Errorf("%q is not a party's code", code)
		case names[party] != "":
			return nil, fmt.Errorf("%s has two names in one table", party)
		case name == "" || name != prose.OneLine(name) || prose.Width(name) > maxNameWidth:
			return nil, fmt.Errorf("the name of %s must be one line of 1 to %d characters", party, maxNameWidth)
		}
		names[party] = name
	}
	return names, nil
}
