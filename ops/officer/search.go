package officer

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/search"
	"example.org/hotline/ops/officer/words"
)

const (
	// cacheFile is the name of the sealed search index in an officer's home directory.
	cacheFile = "search.cache"
	// The cache is rewritten after saveEvery new records while the log is first being indexed, and
	// after saveAfter new records once the index is complete.
	saveEvery, saveAfter = 10_000, 100
)

// Searcher searches the bodies in our log on this machine, so that no node learns a query or keeps
// an index. It caches its index on disk, sealed under a key that it must get from the group before
// each search. The zero value is ready to use, and is safe for concurrent use.
type Searcher struct {
	mu    sync.Mutex
	index search.Index
	// key seals the cache. It is nil if the group gives none, and then nothing is stored.
	key       []byte
	directory uint64 // the number of our directory when the index was begun
	full      bool   // the index has reached its size limit
	unsaved   int    // records that the cache lacks

	notesFailed bool // the last request for notes has failed; the next search tries again
}

// Query is a parsed search.
type Query struct{ terms search.Query }

// ParseQuery reads what an officer typed: addresses, networks, words, quoted phrases, states,
// dates, tickets and ids, in any order. Coded facts match by their words in the language of b.
func (s *Session) ParseQuery(b *codebook.Book, text string) (Query, error) {
	names := map[hotline.Party]string{}
	for _, p := range s.Documents.Parties() {
		names[p] = (&words.Formatter{Book: b}).PartyName(p)
	}
	terms := search.Parse(text, b, names)
	if len(terms) == 0 || len(terms) > search.MaxTerms {
		return Query{}, fault.SayWrong("", "search-words", "most", search.MaxTerms)
	}
	return Query{terms}, nil
}

// Find indexes the statements logged since the last call, and returns at most limit matches after
// the first skip. The result covers the whole log only after IndexOlderStatements has reported that
// it is done.
func (x *Searcher) Find(ctx context.Context, s *Session, q Query, skip, limit int) (*words.Found, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := x.updateIndex(ctx, s); err != nil {
		return nil, err
	}
	if q.terms.HasAddress() {
		x.readLists(ctx, s)
	}

	// Statements matter more than notes, so a failure here only shows in the result.
	err := x.indexNewNotes(ctx, s)
	if err == nil && !x.index.Notes.Complete {
		err = x.indexOlderNotes(ctx, s)
	}
	x.notesFailed = err != nil
	x.index.Self = s.Party()
	found := x.index.Find(q.terms, skip, limit)
	if x.joinRounds(ctx, s, found.Matches) {
		found = x.index.Find(q.terms, skip, limit)
	}
	found.NotesUnread = found.NotesUnread || x.notesFailed
	for i := range found.Matches {
		if m := &found.Matches[i]; m.Retracts != nil && len(m.Excerpts) > 0 {
			c, err := s.Log().History(ctx, *m.Retracts)
			if err != nil {
				return nil, err
			}
			search.MarkTakenBack(m, c.File)
		}
	}
	return found, nil
}

// IndexOlderStatements indexes one more page of old statements, or then of old notes. Call it
// until done is true.
func (x *Searcher) IndexOlderStatements(ctx context.Context, s *Session) (done bool, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch {
	case len(x.index.Records) == 0 && x.index.Before == 0:
		if err = x.updateIndex(ctx, s); err == nil {
			x.notesFailed = x.indexNewNotes(ctx, s) != nil
		}
	case x.lacksStatements():
		err = x.indexPrecedingBatch(ctx, s)
	case x.lacksNotes():
		x.notesFailed = x.indexOlderNotes(ctx, s) != nil
	}
	return err == nil && !x.lacksStatements() && !x.lacksNotes(), err
}

func (x *Searcher) lacksStatements() bool { return x.index.Before != 0 && !x.full }

// lacksNotes reports whether notebooks are left to read. A log without statements has none.
func (x *Searcher) lacksNotes() bool {
	return !x.index.Notes.Complete && !x.notesFailed && len(x.index.Records) > 0
}

// updateIndex drops the index if the group's keys or log have changed, and adds the newest
// statements.
func (x *Searcher) updateIndex(ctx context.Context, s *Session) error {
	key, err := s.Connection().FetchSearchCacheKey(ctx)
	if err != nil {
		return err
	}
	if s.Profile().Offline() {
		key = nil // an archive's key stays when a later sealing key is destroyed
	}
	// Without a key, a new directory is the only sign that bodies may have been destroyed.
	if number := s.Directory().Number; !bytes.Equal(key, x.key) || key == nil && number != x.directory {
		x.index, x.key, x.directory, x.full, x.unsaved = search.Index{}, key, number, false, 0
		if key != nil {
			x.index, err = search.Load(filepath.Join(s.Settings.Home, cacheFile), key)
			s.reportNonFatalError(err)
		}
	}
	if len(x.index.Records) == 0 {
		x.index.Before = 0
		return x.indexPrecedingBatch(ctx, s)
	}
	top := x.index.Records[0]
	var newer []search.Record
	for before, more := uint64(0), true; more; more = before != 0 {
		var page []search.Record
		if page, before, err = x.readPage(ctx, s.Connection(), top.Index, before); err != nil {
			return err
		}
		newer = append(newer, page...)
	}
	if n := len(newer); n == 0 || newer[n-1].ID != top.ID || newer[n-1].Index != top.Index {
		// The log was restored or begun anew, so the index describes another history.
		x.index, x.full = search.Index{}, false
		return x.indexPrecedingBatch(ctx, s)
	}
	x.index.Records = slices.Insert(x.index.Records, 0, newer[:len(newer)-1]...)
	x.capAndSaveIndex(s, len(newer)-1, saveAfter)
	return nil
}

// indexPrecedingBatch indexes the page below the indexed part of the log, or the newest page if
// nothing is indexed yet.
func (x *Searcher) indexPrecedingBatch(ctx context.Context, s *Session) error {
	page, before, err := x.readPage(ctx, s.Connection(), 0, x.index.Before)
	if err != nil {
		return err
	}
	x.index.Records, x.index.Before = append(x.index.Records, page...), before
	if before == 0 {
		x.capAndSaveIndex(s, len(page), 1)
	} else {
		x.capAndSaveIndex(s, len(page), saveEvery)
	}
	return nil
}

// capAndSaveIndex keeps the index within its size limit, and saves it once minUnsavedRecords are
// unsaved. A search works without the cache, so a failure to save is only a warning.
func (x *Searcher) capAndSaveIndex(s *Session, newRecords, minUnsavedRecords int) {
	x.full = newRecords > 0 && x.index.DropOldestOverLimit() || x.full
	if x.unsaved += newRecords; x.key == nil || x.unsaved < minUnsavedRecords {
		return
	}
	x.unsaved = 0
	if err := x.index.Save(filepath.Join(s.Settings.Home, cacheFile), x.key); err != nil {
		s.reportNonFatalError(fmt.Errorf("the search index was not saved, so the next start reads the log again: %w", err))
	}
}

// readPage returns one page of search records for the log indexes in [from, before), newest first.
// It also returns the value of before for the next page, which is 0 after the last.
func (x *Searcher) readPage(ctx context.Context, c *query.Connection, from, before uint64) ([]search.Record, uint64, error) {
	read := c.FetchBodies
	if x.key == nil {
		read = c.FetchBodiesOneByOne
	}
	page, err := read(ctx, &desk.BodiesRequest{Kinds: search.IndexedKinds(), From: from, Before: before})
	if err != nil {
		return nil, 0, err
	}
	if before != 0 && page.Before >= before {
		return nil, 0, fault.BadAnswer("the list of statements does not advance")
	}
	records := make([]search.Record, len(page.Items))
	for i, item := range page.Items {
		st, err := hotline.Parse(item.Raw)
		if err != nil {
			return nil, 0, fault.BadAnswer("%w", err)
		}
		body, err := history.OpenBody(st, item.Body, item.Blind)
		if err != nil || st.SealedPart() != nil && item.Body == nil {
			body = nil
		}
		records[i] = search.NewRecord(item.Index, item.Time, st, body)
	}
	return records, page.Before, nil
}
