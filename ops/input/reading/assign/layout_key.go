package assign

import (
	"strings"

	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
)

// This file chooses what the skeleton of a line omits. The more it omits, the more lines share one
// layout, but it must omit nothing that could change their records.

// findLayout takes the skeleton of a line, and returns its layout or nil. It tries only the
// omissions that some layout has, the widest first.
func (s *Stream) findLayout(line string) *layout {
	for i := range s.omissions {
		omit := split.OmitAll - split.Omission(i)
		if !s.omissions[omit] || omit&split.OmitQuotations != 0 && !hidesQuotations(line) {
			continue
		}
		if !s.skeleton.Read(line, omit) {
			return nil
		}
		if l := s.layouts[string(s.skeleton.Key)]; l != nil {
			return l
		}
	}
	return nil
}

// takeSkeleton takes the skeleton under which the layout of a record's line is to be kept, and
// reports whether the line has one.
func (s *Stream) takeSkeleton(r *Record, line string, withoutQuotations bool) bool {
	omit := split.OmitWords
	if withoutQuotations {
		omit |= split.OmitQuotations
	}
	if !s.skeleton.Read(line, omit) {
		return false
	}

	for _, word := range s.skeleton.Words {
		if !s.hasNoRole(word, r, line) {
			return s.skeleton.Read(line, omit&^split.OmitWords)
		}
	}
	return true
}

// hasNoRole reports whether a word of a record's line lies only where the reader takes nothing:
// outside the values of a known format of lines, or in named fields without a role.
func (s *Stream) hasNoRole(word string, r *Record, line string) bool {
	v := r.fields
	if r == s.filled.record {
		v = &s.filled.fields
	}
	if v == nil {
		return false
	}

	inFields, withoutRole := 0, 0
	for _, m := range v.Fields {
		n := strings.Count(m.Value, word)
		inFields += n
		if m.Kind == field.Other && !m.HasAddress() && !isPosition(m.Key) {
			withoutRole += n
		}
	}

	if r.Named {
		return withoutRole == inFields && inFields == strings.Count(line, word)
	}
	return r.formatted && !r.Unassigned && inFields == 0
}
