package home

import (
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
)

// PracticeFile marks a home as a desk for practice. It holds the id of the home's convention, and
// only the program testnet writes it, for the conventions that it makes up.
//
// On a real desk the mark would make a real FLASH look like practice. So it is in no signed
// document, which other states draft and amend, and it is no setting, which people copy from one
// home to the next. A copy of this file names another convention, and marks nothing.
const PracticeFile = "practice.txt"

// PracticeMark begins the name and the title of a file from a desk for practice. Like EXERCISE, it
// is the same in every language.
const PracticeMark = "PRACTICE"

// TitlePrefix returns what begins the title of a file for another program, or "" at a real desk.
func (s *Settings) TitlePrefix() string {
	if s.IsPractice {
		return PracticeMark + ": "
	}
	return ""
}

// isPractice reports whether a home is marked for this convention. In doubt, a desk is real.
func isPractice(home string, convention hotline.ID) bool {
	const maxSize = 256
	text, err := chain.ReadFile(filepath.Join(home, PracticeFile), maxSize)
	if err != nil {
		return false
	}
	id, err := strict.ID(string(text))
	return err == nil && id == convention
}
