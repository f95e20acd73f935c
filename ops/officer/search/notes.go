package search

import (
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/words"
)

// Notes holds the texts of the notebooks that were written in last, without gaps.
//
// Notes are only ever added, and the group lists notebooks by their newest note. So if the group
// lists one that is here and has not changed, none that follows it has changed either.
type Notes struct {
	notebooks []notebookRecord // the one with the newest note first
	Complete  bool             // the group has no older ones
}

// notebookRecord holds the texts of a case's notes. A new field also goes in
// codec.readOrWriteNotebook.
type notebookRecord struct {
	Case   hotline.CaseID
	Newest hotline.ID // the id of its newest note
	// Texts has only Text, Normalized and Networks. Unreadable is set if a text that still exists
	// is missing.
	Texts Record
}

func newestNoteID(b *words.Notebook) hotline.ID {
	if len(b.Notes) == 0 {
		return hotline.ID{}
	}
	return b.Notes[len(b.Notes)-1].ID
}

func newNotebookRecord(b *words.Notebook) notebookRecord {
	r := notebookRecord{Case: b.Case, Newest: newestNoteID(b)}
	var texts []string
	for _, n := range b.Notes {
		texts = append(texts, n.Text)
		r.Texts.Unreadable = r.Texts.Unreadable || n.Unread == words.NotOpened
	}
	r.Texts.setTexts(reflect.ValueOf(texts))
	return r
}

// Last returns the case after which the next page of the group's list begins, or nil for its first
// page.
func (x *Notes) Last() *hotline.CaseID {
	if len(x.notebooks) == 0 {
		return nil
	}
	return new(x.notebooks[len(x.notebooks)-1].Case)
}

// AddPage adds the page that follows Last. If the page reaches a notebook that earlier holds
// unchanged, the rest comes from there, and joined is true. earlier is emptied if it turns out to
// describe another list, as after a restore.
//
// It adds nothing, and ok is false, if the page repeats a case: a colleague has written in the
// case Last, which has thereby moved to the top.
func (x *Notes) AddPage(page []words.Notebook, isLast bool, earlier *Notes) (joined, ok bool) {
	has := map[hotline.CaseID]bool{}
	for i := range x.notebooks {
		has[x.notebooks[i].Case] = true
	}
	if slices.ContainsFunc(page, func(b words.Notebook) bool { return has[b.Case] }) {
		return false, false
	}
	isRead := func(r notebookRecord) bool { return has[r.Case] }
	isUnread := func(r notebookRecord) bool { return !has[r.Case] }

	x.Complete = isLast
	for i := range page {
		b := &page[i]
		at := slices.IndexFunc(earlier.notebooks, func(r notebookRecord) bool { return r.Case == b.Case })
		switch {
		case at < 0 || earlier.notebooks[at].Newest != newestNoteID(b):
		case slices.ContainsFunc(earlier.notebooks[:at], isUnread):
			*earlier = Notes{}
		default:
			x.notebooks = append(x.notebooks, slices.DeleteFunc(slices.Clone(earlier.notebooks[at:]), isRead)...)
			x.Complete = earlier.Complete
			return true, true
		}
		x.notebooks = append(x.notebooks, newNotebookRecord(b))
		has[b.Case] = true
	}
	return false, true
}

// byCase returns the texts of each case, and whether a text that still exists is missing.
func (x *Notes) byCase() (records map[string]*Record, unread bool) {
	records = make(map[string]*Record, len(x.notebooks))
	for i := range x.notebooks {
		r := &x.notebooks[i]
		records[r.Case.Key()] = &r.Texts
		unread = unread || r.Texts.Unreadable
	}
	return records, unread || !x.Complete
}
