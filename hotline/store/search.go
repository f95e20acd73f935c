package store

import (
	"encoding/hex"
	"iter"
	"slices"
	"sort"

	"example.org/hotline/hotline"
)

// This file searches the stored log by statement id, by time and by position.

// FindByIDPrefix returns the log index of the statement whose hexadecimal id starts with prefix. It
// fails unless exactly one matches.
func FindByIDPrefix(s *Store, prefix string) (uint64, error) {
	b, err := hex.DecodeString(prefix[:len(prefix)&^1])
	if err != nil || len(prefix) > 2*len(hotline.ID{}) {
		return 0, hotline.Refuse(hotline.CodeMalformed,
			"%q is not the beginning of an id: hexadecimal digits, at most %d", prefix, 2*len(hotline.ID{}))
	}
	var found []hotline.ID
	list, all := s.FindPrefix(b, 64)
	for _, id := range list {
		if id.String()[:len(prefix)] == prefix {
			found = append(found, id)
		}
	}
	switch {
	case len(found) == 0 && !all:
		return 0, hotline.Refuse(hotline.CodeBusy,
			"no statement's id begins with %s in the part of the log that this node has read: "+
				"ask again, or another node", prefix)
	case len(found) == 0:
		return 0, hotline.Refuse(hotline.CodeNotFound, "no statement's id begins with %s", prefix)
	case len(found) > 1:
		return 0, hotline.Refuse(hotline.CodeReference, "%d statements' ids begin with %s; give more digits",
			len(found), prefix)
	}
	i, _, _ := s.Find(found[0])
	return i, nil
}

// ReadEntry reads and decodes entry i.
func ReadEntry(s *Store, i uint64) (e *hotline.Entry, content any, err error) {
	raw, err := s.Entry(i)
	if err != nil {
		return nil, nil, err
	}
	return hotline.DecodeEntry(raw)
}

// FirstIndexSince returns the index of the first entry at or after time t.
func FirstIndexSince(s *Store, t hotline.Time) uint64 {
	return uint64(sort.Search(int(s.Size()), func(i int) bool {
		e, _, err := ReadEntry(s, uint64(i))
		return err != nil || e.Time >= t
	}))
}

// answerSpan is the number of entries after a statement that are searched for answers to it.
const answerSpan = 4096

// StatementsOfKindAfter is like [Cursor.EntriesWithContentAfter], but yields only the entries that
// hold a statement of one kind. It finds them in the index, and reads no others.
func StatementsOfKindAfter(s *Store, kind hotline.Kind, i uint64) iter.Seq2[*hotline.Entry, any] {
	return func(yield func(*hotline.Entry, any) bool) {
		var found []uint64
		for before := i + 1 + answerSpan; before > i+1; {
			list, rest, err := s.NewestOfKinds([]hotline.Kind{kind}, false, before)
			if err != nil {
				return
			}
			found, before = append(found, list...), rest
		}
		log := &Cursor{Store: s}
		for _, at := range slices.Backward(found) {
			if at <= i {
				continue
			}
			if e, content, err := log.ReadEntry(at); err != nil || !yield(e, content) {
				return
			}
		}
	}
}
