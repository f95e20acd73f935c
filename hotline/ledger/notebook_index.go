package ledger

import (
	"container/list"
	"iter"
	"slices"

	"example.org/hotline/hotline"
)

// noteIndex holds the notebooks of all cases. They pile up for years, so neither a new note nor a
// question about the present may walk through them.
type noteIndex struct {
	order   list.List // of *Notebook, the one with the newest note last
	byCase  map[hotline.CaseID]*list.Element
	called  []*Notebook               // those with an open call, in the same order
	written map[string][]hotline.Time // the sorted times of each author's notes
	count   int                       // of notes
}

func newNoteIndex(notebooks []Notebook) *noteIndex {
	x := &noteIndex{byCase: map[hotline.CaseID]*list.Element{}, written: map[string][]hotline.Time{}}
	for _, b := range notebooks {
		x.putLast(b)
		x.count += len(b.Notes)
		for _, n := range b.Notes {
			x.written[n.By] = append(x.written[n.By], n.At)
		}
	}
	for _, times := range x.written {
		slices.Sort(times)
	}
	return x
}

func notebookAt(e *list.Element) *Notebook { return e.Value.(*Notebook) }

// add appends a note to b, and stores b in place of the case's notebook.
func (x *noteIndex) add(b Notebook, n KeptNote) {
	b.Notes = append(b.Notes, n)
	x.putLast(b)
	x.count++

	// A new leader's clock may be behind the last one's.
	i, _ := slices.BinarySearch(x.written[n.By], n.At)
	x.written[n.By] = slices.Insert(x.written[n.By], i, n.At)
}

// drop removes a notebook with all its notes.
func (x *noteIndex) drop(b Notebook) {
	x.unlink(b.Case)
	x.count -= len(b.Notes)
	for _, n := range b.Notes {
		i, _ := slices.BinarySearch(x.written[n.By], n.At)
		x.written[n.By] = slices.Delete(x.written[n.By], i, i+1)
	}
}

func (x *noteIndex) putLast(b Notebook) {
	x.unlink(b.Case)
	x.byCase[b.Case] = x.order.PushBack(&b)
	if b.Call != nil {
		x.called = append(x.called, &b)
	}
}

func (x *noteIndex) unlink(id hotline.CaseID) {
	e := x.byCase[id]
	if e == nil {
		return
	}
	x.called = slices.DeleteFunc(x.called, func(b *Notebook) bool { return b == notebookAt(e) })
	x.order.Remove(e)
	delete(x.byCase, id)
}

// countWrittenAfter counts the notes that an officer has written later than t.
func (x *noteIndex) countWrittenAfter(officer string, t hotline.Time) int {
	earlier, _ := slices.BinarySearch(x.written[officer], t+1)
	return len(x.written[officer]) - earlier
}

// oldestFirst yields the notebooks in the order of their newest notes.
func (x *noteIndex) oldestFirst() iter.Seq[Notebook] {
	return func(yield func(Notebook) bool) {
		for e := x.order.Front(); e != nil && yield(*notebookAt(e)); e = e.Next() {
		}
	}
}

// Notebooks yields the notebooks, the one with the newest note first. If after is set, it begins
// with the one that follows that case's, and yields none if the case has no notes.
func (s *State) Notebooks(after *hotline.CaseID) iter.Seq[Notebook] {
	return func(yield func(Notebook) bool) {
		e := s.notes.order.Back()
		if after != nil {
			if e = s.notes.byCase[*after]; e != nil {
				e = e.Prev()
			}
		}
		for ; e != nil && yield(*notebookAt(e)); e = e.Prev() {
		}
	}
}

// Notebook returns the notebook of a case. It is empty if the case has no notes.
func (s *State) Notebook(id hotline.CaseID) Notebook {
	if e := s.notes.byCase[id]; e != nil {
		return *notebookAt(e)
	}
	return Notebook{Case: id}
}

// CalledCases returns the notebooks that have an open call.
func (s *State) CalledCases() (list []Notebook) {
	for _, b := range s.notes.called {
		list = append(list, *b)
	}
	return list
}

// NoteCount returns the number of notes in all cases.
func (s *State) NoteCount() int { return s.notes.count }
