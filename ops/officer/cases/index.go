package cases

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// Index lists the cases in our log with their statements, and the texts exchanged outside any case,
// without bodies. Read fills the list; it is safe for concurrent use.
type Index struct {
	mu    sync.Mutex
	files map[hotline.CaseID]*CaseFile
	peers map[hotline.Party]*peerFile
	begun bool   // set once the first page of the log has been indexed
	size  int    // number of indexed statements
	from  uint64 // first log index of the indexed range, which ends before until
	until uint64
	live  []*history.Case // what Attacks has read last
	// reports holds the reports that Read has still to open; see index_reports.go.
	reports []*history.Entry
}

// CaseFile indexes the statements of one case.
type CaseFile struct {
	ID       hotline.CaseID
	Entries  []CaseEntry // the case's statements, oldest first
	Complete bool        // no older statement is missing
	Subject  hotline.ID  // the statement that names the case; set by [Index.File]

	parties []hotline.Party // authors and addressees, sorted; copies share it
	stage   casefile.Stage  // while no duty runs; "" if it is not known, see isOpen
}

// Retracted reports whether a statement of the case was retracted by its author.
func (f *CaseFile) Retracted(author hotline.Party, id hotline.ID) bool {
	var about CaseFile
	for _, e := range f.Entries {
		if e.re == id {
			about.Entries = append(about.Entries, e)
		}
	}
	return about.Read().Retraction(author, id) != nil
}

// Read returns the state of the case, as far as it follows without bodies.
func (f *CaseFile) Read() *casefile.File {
	list := make([]casefile.Statement, len(f.Entries))
	for i, e := range f.Entries {
		list[i] = casefile.Statement{ID: e.ID, Re: e.re, Kind: e.Kind, From: e.from, To: *cmp.Or(e.to, new([]hotline.Party)),
			Time: e.Time, Status: e.Status, Precedence: e.Precedence, Verdict: e.verdict, Issued: e.issued,
			Disposition: e.disposition, Confirms: e.confirms, Requests: *cmp.Or(e.requests, new([]hotline.Request)),
			Phrase: e.phrase, Read: e.opened, Body: e.mark}
	}
	return casefile.New(f.ID, list)
}

// withPhrases adds to a history the phrases in the statements that it has not fetched, so that no
// flood of messages pushes out a victim's word.
func (f *CaseFile) withPhrases(past *history.Case) *history.Case {
	whole := past
	for _, x := range f.Entries {
		if !x.opened {
			continue
		}
		n, found := slices.BinarySearchFunc(past.Entries, x.Index,
			func(e *history.Entry, index uint64) int { return cmp.Compare(e.Index, index) })
		if found && past.Entries[n].Statement == nil {
			e := past.Entries[n]
			e.Issued, e.Phrase, e.Read, whole = x.issued, x.phrase, true, nil
		}
	}
	if whole == nil {
		whole = history.New(past.ID, past.Self, past.Entries)
		whole.Origins = past.Origins
	}
	return whole
}

// CaseEntry locates one statement of a case in the log.
type CaseEntry struct {
	Index      uint64
	Time       hotline.Time // when the statement was committed to the log
	ID         hotline.ID
	Kind       hotline.Kind
	Precedence hotline.Precedence
	Status     hotline.Status

	from        hotline.Party
	re          hotline.ID
	to          *[]hotline.Party // a pointer, so that entries stay comparable
	verdict     hotline.Verdict
	issued      hotline.Time
	disposition hotline.Disposition
	confirms    hotline.Confirmation
	requests    *[]hotline.Request
	phrase      hotline.Confirmation
	opened      bool         // phrase is known
	mark        hotline.Body // nil, or a report's body with nothing but the attack's state
}

// insertEntry adds a statement to a list in the order of the log, and reports whether it was new.
func insertEntry(list *[]CaseEntry, it *desk.InboxItem) (isNew bool) {
	n, found := slices.BinarySearchFunc(*list, it.Index,
		func(e CaseEntry, index uint64) int { return cmp.Compare(e.Index, index) })
	if !found {
		*list = slices.Insert(*list, n, CaseEntry{Index: it.Index, Time: it.Time, ID: it.ID, Kind: it.Kind,
			Precedence: it.Precedence, Status: it.Status, from: it.From, re: *cmp.Or(it.Re, new(hotline.ID)),
			to: new(it.To), verdict: it.Verdict})
	}
	if e := &(*list)[n]; it.Issued != 0 { // not every list has these
		e.issued, e.disposition, e.confirms = it.Issued, it.Disposition, it.Confirms
	}
	if e := &(*list)[n]; it.Read {
		if e.phrase, e.opened = it.Phrase, true; it.Requests != nil {
			e.requests = new(it.Requests)
		}
	}
	return !found
}

// maxCaseEntries limits the index in memory. In a longer log the oldest cases are left out.
const maxCaseEntries = 250_000

// Read indexes new statements, then one page of older ones, so that the newest cases appear at
// once. Call it until done is true.
func (c *Index) Read(ctx context.Context, conn *query.Connection, now hotline.Time) (done bool, err error) {
	c.mu.Lock()
	from, until := c.from, c.until
	c.mu.Unlock()
	top, err := c.indexStatementsBackwards(ctx, conn, 0, until)
	if err != nil {
		return false, err
	}
	defer c.openReports(ctx, conn, now)
	if until == 0 {
		return top.from == 0, nil
	}
	if from == 0 || c.statementCount() >= maxCaseEntries {
		return true, nil
	}
	rest, err := c.indexStatementsBackwards(ctx, conn, from, from-1)
	return err == nil && rest.from == 0, err
}

// indexNewStatements indexes the statements that were logged since the last call of Read.
func (c *Index) indexNewStatements(ctx context.Context, conn *query.Connection) error {
	c.mu.Lock()
	until := c.until
	c.mu.Unlock()
	_, err := c.indexStatementsBackwards(ctx, conn, 0, until)
	return err
}

// indexCase indexes one case at once, so that an old case opens before Read has reached it. It does
// nothing if the node is too old to list a single case.
func (c *Index) indexCase(ctx context.Context, conn *query.Connection, id hotline.CaseID) error {
	r := &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Case: &id}
	for c.statementCount() < maxCaseEntries {
		v, err := conn.FetchInboxPage(ctx, r)
		if err != nil || r.Case == nil {
			// FetchInboxPage clears r.Case if the node is too old to filter by case.
			return err
		}
		c.indexStatements(v.Items)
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

// logRange is a range of log indexes.
type logRange struct{ from, until uint64 }

// indexStatementsBackwards indexes statements backwards, from log index before (0 for the end of
// the log) until it passes index downTo. If downTo is 0, it reads one page.
func (c *Index) indexStatementsBackwards(ctx context.Context, conn *query.Connection, before,
	downTo uint64) (logRange, error) {
	read := logRange{from: before, until: before}
	for {
		r := query.IndexRequest(hotline.MaxDeskInbox, read.from)
		if read.from == 0 && downTo > 0 {
			r.Limit = query.NewStatementsPage
		}
		v, err := conn.FetchInboxPage(ctx, r)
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
		c.indexStatements(v.Items)
		if read.from <= downTo || downTo == 0 {
			c.mu.Lock()
			defer c.mu.Unlock()
			if downTo == 0 && c.until != 0 && read.from > c.until {
				// A concurrent first read ended lower in the log, so recording this range would
				// leave a gap.
				return read, nil
			}
			if c.begun = true; c.until == 0 || read.from < c.from {
				c.from = read.from
			}
			c.until = max(c.until, read.until)
			return read, nil
		}
	}
}

func (c *Index) statementCount() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.size
}

func (c *Index) indexStatements(items []desk.InboxItem) {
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
			c.indexCaselessStatement(it)
			continue
		}
		f := c.files[*it.Case]
		if f == nil {
			f = &CaseFile{ID: *it.Case}
			c.files[f.ID] = f
		}
		if insertEntry(&f.Entries, it) {
			c.size++
			c.queueReport(it)
		}
		f.stage, f.Subject, f.Complete = "", hotline.ID{}, f.Complete || history.NothingPrecedes(it)
		f.parties = history.SortedParties(slices.Concat(f.parties, it.To, []hotline.Party{it.From}))
	}
}

// learn copies into the index what the statements of a case say. The list of a single case lacks
// that, so the list of cases would differ from the case until Read has reached it.
func (c *Index) learn(f *casefile.File) {
	c.mu.Lock()
	defer c.mu.Unlock()
	file := c.files[f.ID]
	if file == nil {
		return
	}
	for i := range file.Entries {
		e := &file.Entries[i]
		if x := f.Find(e.ID); x != nil && x.Read && !e.opened {
			e.issued, e.disposition, e.confirms, e.requests = x.Issued, x.Disposition, x.Confirms, new(x.Requests)
			e.phrase, e.opened = x.Phrase, true
			file.stage = ""
		}
	}
}

// File returns a copy of the index of one case. It has no entries if the case is unknown.
func (c *Index) File(id hotline.CaseID) CaseFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.files[id]
	if f == nil {
		return CaseFile{ID: id}
	}
	if f.Subject.IsZero() {
		f.Subject = f.Read().Subject().ID
	}
	copied := *f
	copied.Entries, copied.Complete = slices.Clone(f.Entries), f.Complete || c.from == 0
	return copied
}

// ChangedSince returns copies of the cases with a statement since a time, those with the newest
// statement first. complete is false if they are more than limit.
func (c *Index) ChangedSince(since hotline.Time, limit int) (list []CaseFile, complete bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var changed []*CaseFile
	for _, f := range c.files {
		if f.lastTime() >= since {
			changed = append(changed, f)
		}
	}
	slices.SortFunc(changed, compareNewestFirst)

	for _, f := range changed[:min(limit, len(changed))] {
		copied := *f
		copied.Entries, copied.Complete = slices.Clone(f.Entries), f.Complete || c.from == 0
		list = append(list, copied)
	}
	return list, len(changed) <= limit
}

func (f *CaseFile) lastTime() hotline.Time { return f.Entries[len(f.Entries)-1].Time }

func (f *CaseFile) lastIndex() uint64 { return f.Entries[len(f.Entries)-1].Index }

func compareNewestFirst(x, y *CaseFile) int { return cmp.Compare(y.lastIndex(), x.lastIndex()) }

// CaseFilter selects cases. Its zero value selects all.
type CaseFilter struct {
	Open   bool // only open cases
	Ended  bool // only cases that are not open
	Party  hotline.Party
	Status hotline.Status
	// Running holds the cases that are open because of a vote or a notice. The index has no bodies,
	// and cannot tell.
	Running []hotline.CaseID
	// MarkedSince, unless it is 0, selects only the cases in Also, and those that have changed
	// since then and may be disputed or late.
	MarkedSince hotline.Time
	Also        map[hotline.CaseID]bool
}

// CaseList is one page of the cases that match a filter.
type CaseList struct {
	Cases []words.CaseSummary
	Total int  // number of matching cases on all pages
	Whole bool // the whole log is indexed, so no case is missing from Total
}

// List returns the newest cases that match a filter, at most limit. duties are the open duties
// of our group. It reads only the in-memory index.
func (c *Index) List(v casefile.Viewpoint, f CaseFilter, duties []desk.DutyView, limit int) CaseList {
	owed := dutiesByCase(duties)
	c.mu.Lock()
	defer c.mu.Unlock()
	var chosen []*CaseFile
	for _, file := range c.files {
		if f.Party != "" && !slices.Contains(file.parties, f.Party) ||
			f.Status != 0 && file.Entries[0].Status != f.Status {
			continue
		}
		if f.MarkedSince != 0 && !f.Also[file.ID] && !c.mayBeMarkedSince(file, f.MarkedSince, owed[file.ID]) {
			continue
		}
		open := slices.Contains(f.Running, file.ID) || c.isOpen(file, v, owed[file.ID])
		if f.Open && !open || f.Ended && open {
			continue
		}
		chosen = append(chosen, file)
	}
	list := CaseList{Total: len(chosen), Whole: c.begun && c.from == 0}
	if limit == 0 {
		return list
	}

	slices.SortFunc(chosen, compareNewestFirst)
	for _, file := range chosen[:min(limit, len(chosen))] {
		x := summarize(c.bestFile(file), v, owed[file.ID])
		if slices.Contains(f.Running, file.ID) {
			x.State = words.CaseOpen
		}
		list.Cases = append(list.Cases, x)
	}
	return list
}

// mayBeMarkedSince reports false if a case has not changed since a time, or cannot have a mark. It
// is much cheaper than a summary.
func (c *Index) mayBeMarkedSince(f *CaseFile, since hotline.Time, owed []desk.DutyView) bool {
	if c.keptLocked(f.ID) != nil {
		return true // it may have statements that the index lacks
	}
	isMark := func(e CaseEntry) bool { return slices.Contains(markKinds, e.Kind) }
	return f.lastTime() >= since && (owed != nil || slices.ContainsFunc(f.Entries, isMark))
}

var markKinds = history.MarkKinds()

// summarize describes a case that has at least one statement. owed holds its open duties.
func summarize(f *casefile.File, v casefile.Viewpoint, owed []desk.DutyView) words.CaseSummary {
	first := f.Statements[0]
	x := words.CaseSummary{ID: f.ID, File: f, State: words.CaseState(f.Stage(v, classesOf(owed))), Status: first.Status,
		Precedence: first.Precedence, Subject: f.Subject().ID, Opened: first.Time, Owed: owed,
		Marks: history.Marks(v.Self, f, owed), Attacks: f.AttacksFor(v, len(owed) > 0), Words: f.Words(v.Self)}
	for _, a := range x.Attacks {
		if a.Says == hotline.TrafficContinues {
			x.Continues = history.SortedParties(append(x.Continues, a.Victim))
		}
	}
	for _, e := range f.Statements {
		x.Precedence, x.Changed = min(x.Precedence, e.Precedence), e.Time
		x.Parties = append(append(x.Parties, e.From), e.To...)
	}
	x.Parties = slices.DeleteFunc(history.SortedParties(x.Parties), func(p hotline.Party) bool { return p == v.Self })
	return x
}

func classesOf(owed []desk.DutyView) (list []hotline.Duty) {
	for _, d := range owed {
		list = append(list, d.Class)
	}
	return list
}

// bestFile returns a case with its bodies, if the list of attacks has read them.
func (c *Index) bestFile(f *CaseFile) *casefile.File {
	if past := c.keptLocked(f.ID); past != nil {
		return past.File
	}
	return f.Read()
}

// isOpen reports whether the case is open. Most cases have no duty and do not change, so it
// remembers their stage. Only silence can end one of those.
func (c *Index) isOpen(f *CaseFile, v casefile.Viewpoint, owed []desk.DutyView) bool {
	if owed != nil || c.keptLocked(f.ID) != nil {
		return c.bestFile(f).Stage(v, classesOf(owed)) == casefile.Open
	}
	silent := v.Now > f.lastTime()+casefile.Silence
	if f.stage == "" || f.stage == casefile.Open && silent {
		f.stage = f.Read().Stage(v, nil)
	}
	return f.stage == casefile.Open
}

// Needs returns what a case's page reads, as far as the index can tell.
func (c *Index) Needs(id hotline.CaseID, self hotline.Party) query.Needs {
	entries, retracted := c.File(id).Entries, false
	for _, e := range entries {
		if e.Kind == hotline.KindInquiry && e.from != self {
			return query.NeedsOfCase(id, e.Time)
		}
		retracted = retracted || e.Kind == hotline.KindRetract && e.from == id.Party
	}
	if retracted && id.Party != self {
		return query.NeedsOfCorrectedCase(id, entries[0].Time)
	}
	return query.NeedsOfCase(id, 0)
}
