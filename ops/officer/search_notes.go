package officer

import (
	"context"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/search"
)

// notebooksPerPage limits the cases whose notes one request brings.
const notebooksPerPage = 64

// indexNewNotes adds the notes that were written since the last call. The first call reads only
// the newest, and leaves the rest to indexOlderNotes.
func (x *Searcher) indexNewNotes(ctx context.Context, s *Session) error {
	var fresh search.Notes
	read := 0
	for limit := 1; ; limit = min(4*limit, notebooksPerPage) { // usually nothing is new
		joined, count, err := readNotebooks(ctx, s, limit, &fresh, &x.index.Notes)
		if err != nil {
			return err
		}
		read += count
		if joined || fresh.Complete || x.index.Notes.Last() == nil {
			break
		}
	}
	x.index.Notes = fresh
	if read > 1 {
		x.capAndSaveIndex(s, read, saveAfter)
	}
	return nil
}

// indexOlderNotes adds one more page of notebooks.
func (x *Searcher) indexOlderNotes(ctx context.Context, s *Session) error {
	_, count, err := readNotebooks(ctx, s, notebooksPerPage, &x.index.Notes, new(search.Notes))
	if err != nil {
		return err
	}
	if x.index.Notes.Complete && x.index.Notes.Last() != nil {
		x.capAndSaveIndex(s, count+1, 1)
	} else {
		x.capAndSaveIndex(s, count, saveEvery)
	}
	return nil
}

// readNotebooks adds the next page of the group's notebooks to list, as search.Notes.AddPage does.
func readNotebooks(ctx context.Context, s *Session, limit int,
	list, earlier *search.Notes) (joined bool, count int, err error) {
	page, err := s.Log().Notebooks(ctx, &desk.NotesRequest{All: true, Limit: uint64(limit), After: list.Last()})
	if err != nil {
		return false, 0, err
	}
	joined, ok := list.AddPage(page, len(page) < limit, earlier)
	if !ok {
		return false, 0, fault.BadAnswer("the list of notes has changed while it was read")
	}
	return joined, len(page), nil
}
