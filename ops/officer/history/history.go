package history

import (
	"cmp"
	"math"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/seq"
)

// Entry is an accepted statement of a case.
type Entry struct {
	desk.InboxItem
	// Statement and Record are nil if the statement was not fetched. Body is also nil if this
	// officer cannot read it.
	Statement *hotline.Statement
	Record    *desk.ShowView
	Body      hotline.Body
	// Listed holds the rows of the lists that complete the statement's sample, if they were
	// fetched.
	Listed []hotline.TrafficRow
}

// Case is the history of one case, as one party's log has it.
type Case struct {
	ID      hotline.CaseID // zero for a case that is not open yet
	Self    hotline.Party
	Entries []*Entry // in the order of the log
	// Partial is set if statements that may hold addresses were not fetched or cannot be read.
	Partial bool

	// Hit, Traffic and Detected are those of our detection, or zero.
	Hit      *hotline.Hit
	Traffic  hotline.Traffic
	Detected hotline.Time

	File *casefile.File
	// Origins holds the case whose inquiry this one adopts or passes on, if that was fetched.
	Origins []*Case
}

// New returns the history of a case. entries are in the order of the log.
func New(id hotline.CaseID, self hotline.Party, entries []*Entry) *Case {
	c := &Case{ID: id, Self: self, Entries: entries}
	for _, e := range entries {
		c.Partial = c.Partial || e.Body == nil && Decides(e.Kind)
		if d, ok := e.Body.(*hotline.Detection); ok {
			c.Hit, c.Traffic, c.Detected = d.Hit, hotline.TrafficOf(d), e.Statement.Header.Detected
		}
	}
	c.File = casefile.New(id, seq.Map(entries, (*Entry).describe))
	return c
}

// OfHit returns the history of a case that a statement about hit is going to open. hit may be nil.
func OfHit(self hotline.Party, hit *hotline.Hit) *Case {
	c := &Case{Self: self, Hit: hit, File: new(casefile.File)}
	if hit != nil {
		c.Traffic, c.Detected = hit.Traffic(), hotline.Time(hit.First)
	}
	return c
}

// With returns the case as it will be once a planned statement of ours is logged. An id does not
// depend on signatures, so what is planned and reviewed is exactly what is signed.
func (c *Case) With(st *hotline.Statement, body hotline.Body) *Case {
	h := &st.Header
	it := desk.InboxItem{Index: math.MaxUint64, Time: h.Issued, ID: st.ID, Kind: h.Kind, From: h.From, To: h.To, Case: st.InCase(),
		Re: h.Re, Precedence: h.Precedence, Status: h.Status, Verdict: h.Verdict, Seats: h.Seats}
	next := New(*it.Case, c.Self, append(slices.Clip(c.Entries), &Entry{InboxItem: it, Statement: st, Record: &desk.ShowView{Item: it}, Body: body}))
	next.Origins = c.Origins
	return next
}

// Unread returns the history of a case that could not be fetched.
func Unread(id hotline.CaseID, self hotline.Party) *Case {
	return &Case{ID: id, Self: self, Partial: true, File: casefile.New(id, nil)}
}

// Decides reports whether statements of a kind shape a case's addresses or its next steps. These
// are fetched first if a case is too large to be fetched whole.
func Decides(k hotline.Kind) bool { return slices.Contains(DecidingKinds, k) }

// DecidingKinds holds the kinds of which Decides is true.
var DecidingKinds = []hotline.Kind{hotline.KindDetection, hotline.KindAssessment, hotline.KindInquiry,
	hotline.KindReply, hotline.KindInformation, hotline.KindThirdPartyReport, hotline.KindEvidence, hotline.KindAlert,
	hotline.KindAutomaticAlert, hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal}

// Find returns the statement with an id, or nil.
func (c *Case) Find(id hotline.ID) *Entry {
	if i := slices.IndexFunc(c.Entries, func(e *Entry) bool { return e.ID == id }); i >= 0 {
		return c.Entries[i]
	}
	return nil
}

// Retracted reports whether the author of a statement has retracted it.
func (c *Case) Retracted(e *Entry) bool { return c.File.Retraction(e.From, e.ID) != nil }

// Ours returns our statements of the given kinds that are not retracted, the oldest first.
func (c *Case) Ours(kinds ...hotline.Kind) (list []*Entry) {
	for _, e := range c.Entries {
		if e.From == c.Self && slices.Contains(kinds, e.Kind) && !c.Retracted(e) {
			list = append(list, e)
		}
	}
	return list
}

// ListsOf returns our standing lists of sources that complete the sample in a statement.
func (c *Case) ListsOf(id hotline.ID) []*Entry {
	return slices.DeleteFunc(c.Ours(hotline.KindEvidence), func(e *Entry) bool {
		return e.Statement == nil || !IsSourceList(&e.Statement.Header, e.Body) || *e.Re != id
	})
}

// Alerts returns our alerts that are not retracted, the oldest first.
func (c *Case) Alerts() []*Entry { return c.Ours(hotline.KindAlert, hotline.KindAutomaticAlert) }

// NothingPrecedes reports whether our log can have no earlier statement in the case of a statement.
func NothingPrecedes(it *desk.InboxItem) bool {
	return it.Case != nil && it.Case.ID == it.ID && it.Direction != desk.Received
}

// SortedParties returns the parties of a list once each, sorted.
func SortedParties(list []hotline.Party) []hotline.Party {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}

// describe returns what a list says about a statement.
func describe(it *desk.InboxItem) casefile.Statement {
	return casefile.Statement{ID: it.ID, Re: *cmp.Or(it.Re, new(hotline.ID)), Kind: it.Kind, From: it.From, To: it.To,
		Index: it.Index, Time: it.Time, Status: it.Status, Precedence: it.Precedence, Verdict: it.Verdict,
		Issued: it.Issued, Disposition: it.Disposition, Confirms: it.Confirms, Requests: it.Requests,
		Phrase: it.Phrase, Read: it.Read}
}

func (e *Entry) describe() casefile.Statement {
	if e.Statement == nil {
		return describe(&e.InboxItem)
	}
	x := casefile.Of(e.Statement, e.Time, e.Body)
	if b, ok := e.Body.(*CarriedBody); ok {
		x.Body = &hotline.Assessment{Facts: b.Facts, Note: b.Note, Traffic: b.Traffic}
	}
	x.ID, x.Index, x.TLP = e.ID, e.Index, e.Statement.Label()
	return x
}

// Files holds the cases of a list of statements.
type Files map[hotline.CaseID]*casefile.File

// FilesOf sorts the accepted statements of a list, which has the newest first, into their cases.
func FilesOf(items ...desk.InboxItem) Files {
	lists := map[hotline.CaseID][]casefile.Statement{}
	for _, it := range slices.Backward(items) {
		if it.Case != nil && it.Code == "" {
			lists[*it.Case] = append(lists[*it.Case], describe(&it))
		}
	}
	files := Files{}
	for id, list := range lists {
		files[id] = casefile.New(id, list)
	}
	return files
}

// Retracted reports whether the list has the retraction of a statement.
func (f Files) Retracted(it desk.InboxItem) bool {
	return it.Case != nil && f[*it.Case] != nil && f[*it.Case].Retraction(it.From, it.ID) != nil
}
