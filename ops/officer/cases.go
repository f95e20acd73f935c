package officer

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// Cases lists the cases in our log with their statements, and the texts exchanged outside any case,
// without bodies. Read fills the list; it is safe for concurrent use.
type Cases struct {
	mu    sync.Mutex
	files map[hotline.CaseID]*CaseFile
	peers map[hotline.Party]*peerFile
	begun bool   // the group has answered once
	size  int    // number of indexed statements
	from  uint64 // the log is indexed from this entry up to until
	until uint64
}

// CaseFile indexes the statements of one case.
type CaseFile struct {
	ID       hotline.CaseID
	Entries  []CaseEntry // the case's statements, oldest first
	Complete bool        // no older statement is missing

	retractions []desk.InboxItem
	reports     []report        // alerts, supplements and final reports
	parties     []hotline.Party // authors and addressees, sorted
	state       view.CaseState  // the result of stateByStatements; "" after a change
}

// Retracted reports whether a statement of the case was retracted by its author.
func (f *CaseFile) Retracted(author hotline.Party, id hotline.ID) bool {
	it := &desk.InboxItem{ID: id, From: author, Case: &f.ID}
	return slices.ContainsFunc(f.retractions, func(by desk.InboxItem) bool { return isRetractionOf(&by, it) })
}

// AllRetracted reports whether each alert of the case was retracted. In a case without alerts, the
// first statement decides.
func (f *CaseFile) AllRetracted() bool {
	alerts := slices.DeleteFunc(slices.Clone(f.Entries), func(e CaseEntry) bool {
		return !isAlert(e.Kind)
	})
	if len(alerts) == 0 {
		alerts = f.Entries[:min(1, len(f.Entries))]
	}
	return len(alerts) > 0 && !slices.ContainsFunc(alerts, func(e CaseEntry) bool { return !f.Retracted(e.from, e.ID) })
}

// CaseEntry locates one statement of a case in the log.
type CaseEntry struct {
	Index      uint64
	Time       hotline.Time // when the statement was committed to the log
	ID         hotline.ID
	Kind       hotline.Kind
	Precedence hotline.Precedence
	Status     hotline.Status

	from    hotline.Party
	re      hotline.ID
	verdict hotline.Verdict
}

// insertEntry adds a statement to a list in the order of the log, and reports whether it was new.
func insertEntry(list *[]CaseEntry, it *desk.InboxItem) bool {
	n, found := slices.BinarySearchFunc(*list, it.Index,
		func(e CaseEntry, index uint64) int { return cmp.Compare(e.Index, index) })
	if found {
		return false
	}
	e := CaseEntry{Index: it.Index, Time: it.Time, ID: it.ID, Kind: it.Kind, Precedence: it.Precedence,
		Status: it.Status, from: it.From, verdict: it.Verdict}
	if it.Re != nil {
		e.re = *it.Re
	}
	*list = slices.Insert(*list, n, e)
	return true
}

// maxCaseEntries limits the index in memory. In a longer log the oldest cases are left out.
const maxCaseEntries = 250_000

// Read indexes new statements, then one page of older ones, so that the newest cases appear at
// once. Call it until done is true.
func (c *Cases) Read(ctx context.Context, s *Session) (done bool, err error) {
	c.mu.Lock()
	from, until := c.from, c.until
	c.mu.Unlock()
	top, err := c.readRange(ctx, s.Connection(), 0, until)
	if err != nil {
		return false, err
	}
	if until == 0 {
		return top.from == 0, nil
	}
	if from == 0 || c.count() >= maxCaseEntries {
		return true, nil
	}
	rest, err := c.readRange(ctx, s.Connection(), from, max(from, 1)-1)
	return err == nil && rest.from == 0, err
}

// catchUp indexes the statements that were logged since the last call of Read.
func (c *Cases) catchUp(ctx context.Context, conn *Connection) error {
	c.mu.Lock()
	until := c.until
	c.mu.Unlock()
	_, err := c.readRange(ctx, conn, 0, until)
	return err
}

// readCase indexes one case at once, so that an old case opens before Read has reached it. It does
// nothing if the node is too old to list a single case.
func (c *Cases) readCase(ctx context.Context, conn *Connection, id hotline.CaseID) error {
	r := &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Case: &id}
	for c.count() < maxCaseEntries {
		v, err := conn.inbox(ctx, r)
		if err != nil || r.Case == nil { // inbox has dropped the filter
			return err
		}
		c.add(v.Items)
		next := v.Before
		if n := len(v.Items); next == 0 && n > 0 {
			next = v.Items[n-1].Index
		}
		if !v.More || next == 0 || r.Before != 0 && next >= r.Before {
			c.mu.Lock()
			defer c.mu.Unlock()
			if f := c.files[id]; f != nil && !v.More {
				f.Complete = true
			}
			return nil
		}
		r.Before = next
	}
	return nil
}

// newStatementsPage is the size of the first request for new statements. Usually there are few.
const newStatementsPage = 8

// logRange is a range of log indexes.
type logRange struct{ from, until uint64 }

// readRange indexes statements backwards from before (0 for the end of the log) until it passes
// index down. If down is 0 it reads one page.
func (c *Cases) readRange(ctx context.Context, conn *Connection, before, down uint64) (logRange, error) {
	read := logRange{from: before, until: before}
	for {
		r := &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Before: read.from, NoLineTests: true}
		if read.from == 0 && down > 0 {
			r.Limit = newStatementsPage
		}
		v, err := conn.inbox(ctx, r)
		if err != nil {
			return read, err
		}
		if n := len(v.Items); n > 0 {
			read.from, read.until = v.Items[n-1].Index, max(read.until, v.Items[0].Index+1)
		}
		switch {
		case v.More && v.Before > 0:
			read.from, read.until = v.Before, max(read.until, v.Before)
		case !v.More || len(v.Items) == 0:
			read.from = 0
		}
		c.add(v.Items)
		if read.from <= down || down == 0 {
			c.mu.Lock()
			defer c.mu.Unlock()
			if down == 0 && c.until != 0 && read.from > c.until {
				return read, nil // a concurrent first read ended earlier in the log: leave no gap
			}
			if c.begun = true; c.until == 0 || read.from < c.from {
				c.from = read.from
			}
			c.until = max(c.until, read.until)
			return read, nil
		}
	}
}

func (c *Cases) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.size
}

func (c *Cases) add(items []desk.InboxItem) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files == nil {
		c.files = map[hotline.CaseID]*CaseFile{}
	}
	for i := range items {
		it := &items[i]
		if it.Code != "" {
			continue
		}
		if it.Case == nil {
			c.addToPeer(it)
			continue
		}
		f := c.files[*it.Case]
		if f == nil {
			f = &CaseFile{ID: *it.Case}
			c.files[f.ID] = f
		}
		if insertEntry(&f.Entries, it) {
			c.size++
			f.note(it)
		}
	}
}

// note updates a file for a new statement. Copies of the file share its slices, so they are only
// appended to or replaced.
func (f *CaseFile) note(it *desk.InboxItem) {
	f.state, f.Complete = "", f.Complete || it.ID == f.ID.ID
	f.parties = uniqueSortedParties(slices.Concat(f.parties, it.To, []hotline.Party{it.From}))
	switch {
	case it.Kind == hotline.KindRetract:
		f.retractions = append(f.retractions, *it)
	case isAlert(it.Kind), it.Kind == hotline.KindSupplement, it.Kind == hotline.KindFinal:
		f.reports = append(f.reports, report{it.Index, it.ID, it.Kind, it.From, it.To})
	}
}

func isAlert(k hotline.Kind) bool { return k == hotline.KindAlert || k == hotline.KindAutomaticAlert }

// File returns the statements of a case; they may be none.
func (c *Cases) File(id hotline.CaseID) CaseFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.files[id]
	if f == nil {
		return CaseFile{ID: id}
	}
	copied := *f
	copied.Entries, copied.Complete = slices.Clone(f.Entries), f.Complete || c.from == 0
	return copied
}

// Newest returns at most limit cases after the first skip ones, those with the newest statement
// first, and the number of all cases.
func (c *Cases) Newest(skip, limit int) (list []CaseFile, total int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := make([]*CaseFile, 0, len(c.files))
	for _, f := range c.files {
		all = append(all, f)
	}
	slices.SortFunc(all, func(x, y *CaseFile) int { return int(int64(y.lastIndex()) - int64(x.lastIndex())) })
	for _, f := range all[min(skip, len(all)):min(skip+limit, len(all))] {
		copied := *f
		copied.Entries = slices.Clone(f.Entries)
		list = append(list, copied)
	}
	return list, len(all)
}

func (f *CaseFile) lastIndex() uint64 { return f.Entries[len(f.Entries)-1].Index }
