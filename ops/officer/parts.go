package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/agenda"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/group"
	"example.org/hotline/ops/officer/needs"
	"example.org/hotline/ops/officer/picture"
	"example.org/hotline/ops/officer/profile"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/view"
)

// The parts of a session embed internal types through interfaces. These list what was released, so
// that a new method of an internal type is no new promise.

// Profile says who the officer is and what the documents allow. It has neither key nor network.
type Profile struct{ identity }

type identity = profile.Profile

// Profile returns the officer's identity and rights.
func (s *Session) Profile() *Profile {
	return &Profile{profile.New(s.Settings, s.Documents, s.Self, s.Now, s.reportNonFatalError)}
}

// Connection sends requests to our group. Package group documents its methods.
type Connection struct{ requests }

type requests interface {
	DismissHits(ctx context.Context, keys []string) (dismissed []string, err error)
	Events(ctx context.Context, r *desk.EventsRequest) (*desk.EventsView, error)
	FetchGroupDocuments(ctx context.Context) (list [][]byte, err error)
	Files(ctx context.Context) (list []desk.FileView, err error)
	Find(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, error)
	ForEachStatement(ctx context.Context, visit func(*desk.InboxItem) (more bool, err error)) error
	Inbox(ctx context.Context, limit, before uint64) (*desk.InboxView, error)
	Ladder(ctx context.Context) (*hotline.Ladder, error)
	LadderOf(ctx context.Context, seat hotline.Seats) (*hotline.Ladder, error)
	List(ctx context.Context, f *group.Filter, limit, before uint64) (*desk.InboxView, error)
	LogProof(ctx context.Context, id string) (*desk.ProofView, error)
	Status(ctx context.Context) (*desk.StatusView, error)
	Take(ctx context.Context, peer hotline.Party, seen hotline.Time) (*desk.TakeView, error)
	Watch(ctx context.Context, event func(*desk.Event), lost func(error))
}

// Connection returns the transport to our group.
func (s *Session) Connection() *Connection { return &Connection{s.connection()} }

func (s *Session) connection() *group.Connection {
	return &group.Connection{Client: s.Client, Warn: s.reportNonFatalError, FindNodes: s.findNodes}
}

// Log returns the reader of our log that the parts share. It is for the packages of this module;
// other programs use [Session.Reader].
func (s *Session) Log() *query.Log {
	return &query.Log{Profile: s.Profile().identity, Conn: s.connection(), Warn: s.reportNonFatalError,
		Register: s.register}
}

// Reader queries our log and builds view models from verified statements. It changes nothing.
type Reader struct {
	Profile
	queries     // package query
	lists       // package agenda
	casePages   // package cases
	pictures    // package picture
	attachments // package courier

	log   *query.Log
	cases *cases.Reader
}

// Reader returns the part that queries the log.
func (s *Session) Reader() *Reader {
	log := s.Log()
	now, pages := &agenda.Reader{Log: log}, &cases.Reader{Log: log}
	return &Reader{*s.Profile(), log, now, &cases.Reporter{Reader: pages, Now: now},
		&picture.Reader{Log: log}, s.courier(), log, pages}
}

type queries interface {
	Contacts(ctx context.Context) (map[hotline.Party]*hotline.Contacts, error)
	ContactsUpTo(ctx context.Context, ceiling hotline.TLP) (map[hotline.Party]*hotline.Contacts, error)
	CountPositions(ctx context.Context, question *hotline.Statement, questionBody *hotline.Question, relatedIDs []hotline.ID) (*hotline.Count, error)
	CountQuestion(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, *hotline.Question, *hotline.Count, error)
	Draft(ctx context.Context, id string) (*view.Draft, error)
	Drafts(ctx context.Context) ([]view.Draft, error)
	DraftsInCase(ctx context.Context, id string) (list []*view.Draft, err error)
	Expect(ctx context.Context, n needs.Needs)
	FindCase(ctx context.Context, name string) (*hotline.Statement, *hotline.CaseID, error)
	FindDraftInquiries(ctx context.Context, hits []hotline.Hit) (byHitKey map[string]*view.Draft)
	Hit(ctx context.Context, prefix string) (*hotline.Hit, error)
	Hits(ctx context.Context) (list []hotline.Hit, lost uint64, err error)
	Lost(ctx context.Context) ([]view.Lost, error)
	MarkRetracted(ctx context.Context, items ...*desk.InboxItem) error
	NameWhoHasIt(ctx context.Context, id hotline.ID, in *hotline.CaseID, refusal error) error
	Networks(ctx context.Context) (map[hotline.Party]*query.NetworkList, error)
	NewestNotes(ctx context.Context) ([]view.Notebook, error)
	Notebook(ctx context.Context, id hotline.CaseID) (view.Notebook, error)
	NotebookOf(ctx context.Context, statementID string) (view.Notebook, error)
	Read(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, hotline.Body, error)
	StoredDrafts(ctx context.Context) (list []view.Draft, bad []*query.BadDraft, err error)
}

type lists interface {
	AddFirstWords(ctx context.Context, p *view.Formatter, rows []view.InboxRow)
	AddTitles(ctx context.Context, items ...*desk.InboxItem)
	Agenda(ctx context.Context, status *desk.StatusView, last *view.Agenda) *view.Agenda
	InboxRows(ctx context.Context, inboxItems []desk.InboxItem, maxWaitingAdded uint64) ([]view.InboxRow, error)
	MarkedCases(ctx context.Context, status *desk.StatusView) *view.Overview
	OpenQuestions(ctx context.Context) ([]view.Task, error)
	Overview(ctx context.Context, status *desk.StatusView, last *view.Agenda) *view.Overview
	Questions(ctx context.Context, limit uint64) ([]view.Counted, error)
	StatusWithAllDuties(ctx context.Context) (*desk.StatusView, error)
	UrgentFirst(ctx context.Context, list []desk.InboxItem, limit uint64) ([]desk.InboxItem, error)
	Waiting(ctx context.Context) ([]desk.DutyView, error)
}

type casePages interface {
	CaseReport(ctx context.Context, id hotline.CaseID, notes bool) (*view.Report, error)
	CaseReports(ctx context.Context, id hotline.CaseID) ([]indicators.Report, error)
	CompleteReport(ctx context.Context, it *desk.InboxItem, st *hotline.Statement, r *indicators.Report) error
	ExportCase(ctx context.Context, id hotline.CaseID, format string) ([]byte, error)
	IndicatorReport(ctx context.Context, v *desk.ShowView, st *hotline.Statement) (*indicators.Report, error)
	InquiryRequestProgress(ctx context.Context, st *hotline.Statement) (*view.Requests, error)
	NewestReferableStatements(ctx context.Context, f *form.Form, limit int) (list []cases.Subject, truncated bool, err error)
	PeriodReport(ctx context.Context, since hotline.Time, notes bool) (*view.Report, error)
	StatementsInCase(ctx context.Context, v *desk.ShowView) (list []desk.InboxItem, err error)
	Subjects(ctx context.Context, f *form.Form) ([]cases.Subject, error)
	FileOfCase(ctx context.Context, id hotline.CaseID) (*casefile.File, error)
}

type pictures interface {
	Picture(ctx context.Context, week hotline.Time) (*hotline.Picture, error)
	Pictures(ctx context.Context, week hotline.Time) ([]view.PartyPicture, error)
}

type attachments interface {
	AttachmentDownloadProgress(ctx context.Context, body hotline.Body) *desk.FileView
	AwaitFile(ctx context.Context, id string) error
}

// Courier moves envelopes and sealed files. Package courier documents its methods.
type Courier struct {
	Profile
	carrying
}

type carrying interface {
	BackUpFiles(ctx context.Context, dir string, copyFiles bool) (copied, notCopied []desk.FileView, err error)
	BackUpNewFiles(ctx context.Context, dir, previousDir string, copyFiles bool) (copied, notCopied []desk.FileView, err error)
	ReadEnvelopes(ctx context.Context, paths []string, answers string) (list []view.EnvelopeOutcome, files []string, err error)
	SaveExactFile(ctx context.Context, id, path string) (*courier.SavedFile, error)
	SaveFile(ctx context.Context, id, path string) (*courier.SavedFile, error)
	SendFile(ctx context.Context, m *compose.Message) error
	WaitingFor(ctx context.Context, p hotline.Party) (list []view.WrittenEnvelope, err error)
	WriteEnvelopes(ctx context.Context, to hotline.Party, id, dir string) (list []view.WrittenEnvelope, err error)
}

// Courier returns the part that moves envelopes and files.
func (s *Session) Courier() *Courier { return &Courier{*s.Profile(), s.courier()} }

func (s *Session) courier() *courier.Courier {
	log := s.Log()
	return &courier.Courier{Log: log, Update: s.Update,
		MarkSpared: func(ctx context.Context, st *hotline.Statement, list []byte) ([]byte, error) {
			return cases.MarkSpared(ctx, &cases.Reader{Log: log}, st, list)
		}}
}

// Cases lists the cases in our log with their statements, without bodies. Read fills the list; it
// is safe for concurrent use. Package cases documents what is done with it.
type Cases struct {
	index cases.Index
}

// Read indexes new statements, then one page of older ones. Call it until done is true.
func (c *Cases) Read(ctx context.Context, s *Session) (done bool, err error) {
	return c.index.Read(ctx, s.connection(), s.Time())
}

// File returns a copy of the index of one case.
func (c *Cases) File(id hotline.CaseID) cases.CaseFile { return c.index.File(id) }

// Newest returns at most limit cases after the first skip ones, and the number of all cases.
func (c *Cases) Newest(skip, limit int) ([]cases.CaseFile, int) { return c.index.Newest(skip, limit) }

// Needs returns what [Reader.Case] reads for a case.
func (c *Cases) Needs(id hotline.CaseID, self hotline.Party) needs.Needs {
	return c.index.Needs(id, self)
}

// ListCases returns the newest cases that match a filter, at most limit. If a third state's report
// may have resumed after its end, it counts as open until [Reader.Attacks] has read it into c.
func (s *Profile) ListCases(c *Cases, f cases.CaseFilter, duties []desk.DutyView, limit int) cases.CaseList {
	return c.index.List(profile.Viewpoint(&s.identity), f, duties, limit)
}

// Peers summarizes our exchanges with each other party.
func (s *Profile) Peers(c *Cases, status *desk.StatusView) []view.Peer {
	return c.index.Peers(profile.Viewpoint(&s.identity), status)
}

// Case reads a case, with a page of its conversation that leaves out the newest skip statements.
func (s *Reader) Case(ctx context.Context, c *Cases, id hotline.CaseID, skip int) (*view.Case, error) {
	return s.cases.Case(ctx, &c.index, id, skip)
}

// Attacks returns the attacks that go on or whose end we must pass on, and the number of live cases
// that it did not read.
func (s *Reader) Attacks(ctx context.Context, c *Cases, status *desk.StatusView) (list []view.Attack, unread int, err error) {
	return s.cases.Attacks(ctx, &c.index, status)
}

// Business returns what is open between states without being an attack, and how many older
// statements of each party it did not read. The session remembers what it has read.
func (s *Reader) Business(ctx context.Context,
	status *desk.StatusView) (list []view.Task, older map[hotline.Party]int, err error) {
	return (&agenda.Reader{Log: s.log}).Business(ctx, status)
}

// Conversation reads a page of the texts exchanged with a party outside any case.
func (s *Reader) Conversation(ctx context.Context, c *Cases, p hotline.Party, skip int) (*view.Conversation, error) {
	return s.cases.Conversation(ctx, &c.index, p, skip)
}

// ContactsOf returns the newest contact points that a party has sent with a valid signature.
func (s *Reader) ContactsOf(ctx context.Context, c *Cases, p hotline.Party) ([]hotline.ContactPoint, error) {
	points, _, err := s.LabelledContactsOf(ctx, c, p)
	return points, err
}

// LabelledContactsOf is like ContactsOf, and also returns the label of the contact points.
func (s *Reader) LabelledContactsOf(ctx context.Context, c *Cases, p hotline.Party) ([]hotline.ContactPoint, hotline.TLP, error) {
	return s.cases.ContactsOf(ctx, &c.index, p)
}

// QuestionsOpenForVoting returns the newest questions on which parties can still take a position.
func (s *Reader) QuestionsOpenForVoting(ctx context.Context, c *Cases) ([]*view.Entry, error) {
	return s.cases.QuestionsOpenForVoting(ctx, &c.index)
}
