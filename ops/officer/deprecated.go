package officer

import (
	"context"
	"io"
	"net/netip"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/view"
)

// Deprecated: Use [Composer.Choices].
func (s *Session) Choices(f *Form, answers Answers) []Question {
	return s.Composer().Choices(f, answers)
}

// Deprecated: Use [Composer.CheckChoices].
func (s *Session) CheckChoices(f *Form, answers Answers) error {
	return s.Composer().CheckChoices(f, answers)
}

// Deprecated: Use [Signer.SendContacts].
func (s *Session) SendContacts(ctx context.Context, points []hotline.ContactPoint,
	to []hotline.Party) (*view.Sent, error) {
	return s.Signer().SendContacts(ctx, points, to)
}

// Deprecated: Use [Reader.Contacts].
func (s *Session) Contacts(ctx context.Context) (map[hotline.Party]*hotline.Contacts, error) {
	return s.Reader().Contacts(ctx)
}

// Deprecated: Use [Reader.Questions].
func (s *Session) Questions(ctx context.Context, limit uint64) ([]view.Counted, error) {
	return s.Reader().Questions(ctx, limit)
}

// Deprecated: Use [Reader.CountQuestion].
func (s *Session) CountQuestion(ctx context.Context,
	id string) (*desk.ShowView, *hotline.Statement, *hotline.Question, *hotline.Count, error) {
	return s.Reader().CountQuestion(ctx, id)
}

// Deprecated: Use [Reader.CountPositions].
func (s *Session) Count(ctx context.Context, st *hotline.Statement, asks *hotline.Question,
	about []hotline.ID) (*hotline.Count, error) {
	return s.Reader().CountPositions(ctx, st, asks, about)
}

// Deprecated: Use [Profile.CountSaid].
func (s *Session) CountSaid(st *hotline.Statement, asks *hotline.Question,
	said []hotline.Said) (*hotline.Count, error) {
	return s.Profile().CountSaid(st, asks, said)
}

// Deprecated: Use [Profile.LocateStatementInLogs].
func (s *Session) Said(v *desk.ShowView, st *hotline.Statement, body hotline.Body) hotline.Said {
	return s.Profile().LocateStatementInLogs(v, st, body)
}

// Deprecated: Use [Profile.OnCall].
func (s *Session) OnCall(l *hotline.Ladder, p hotline.Precedence) []desk.RungView {
	return s.Profile().OnCall(l, p)
}

// Deprecated: Use [Profile.MayTriage].
func (s *Session) MayTriage() bool {
	return s.Profile().MayTriage()
}

// Deprecated: Use [Courier.WriteEnvelopes].
func (s *Session) WriteEnvelopes(ctx context.Context, to hotline.Party,
	id, dir string) (list []view.WrittenEnvelope, err error) {
	return s.Courier().WriteEnvelopes(ctx, to, id, dir)
}

// Deprecated: Use [Courier.WaitingFor].
func (s *Session) WaitingFor(ctx context.Context, p hotline.Party) (list []view.WrittenEnvelope, err error) {
	return s.Courier().WaitingFor(ctx, p)
}

// Deprecated: Use [Courier.ReadEnvelopes].
func (s *Session) ReadEnvelopes(ctx context.Context, paths []string,
	answers string) (list []view.EnvelopeOutcome, files []string, err error) {
	return s.Courier().ReadEnvelopes(ctx, paths, answers)
}

// Deprecated: Use [Courier.BackUpFiles].
func (s *Session) BackUpFiles(ctx context.Context, dir string, copyFiles bool) (kept, left []desk.FileView, err error) {
	return s.Courier().BackUpFiles(ctx, dir, copyFiles)
}

// Deprecated: Use [Courier.SendFile].
func (s *Session) SendFile(ctx context.Context, m *Message) error {
	return s.Courier().SendFile(ctx, m)
}

// Deprecated: Use [Connection.Files].
func (s *Session) Files(ctx context.Context) (list []desk.FileView, err error) {
	return s.Connection().Files(ctx)
}

// Deprecated: Use [Courier.SaveFile].
func (s *Session) SaveFile(ctx context.Context, id, path string) (*SavedFile, error) {
	return s.Courier().SaveFile(ctx, id, path)
}

// Deprecated: Use [Reader.AttachmentDownloadProgress].
func (s *Session) Arrived(ctx context.Context, body hotline.Body) *desk.FileView {
	return s.Reader().AttachmentDownloadProgress(ctx, body)
}

// Deprecated: Use [Reader.AwaitFile].
func (s *Session) AwaitFile(ctx context.Context, id string) error {
	return s.Reader().AwaitFile(ctx, id)
}

// Deprecated: Use [Composer.Fill].
func (s *Session) Fill(ctx context.Context, f *Form, subjectID string, a Answers) (*Message, error) {
	return s.Composer().Fill(ctx, f, subjectID, a)
}

// Deprecated: Use [Composer.Acknowledge].
func (s *Session) Acknowledge(v *desk.ShowView, st *hotline.Statement, note *hotline.Note) (*Message, error) {
	return s.Composer().Acknowledge(v, st, note)
}

// Deprecated: Use [Connection.Status].
func (s *Session) Status(ctx context.Context) (*desk.StatusView, error) {
	return s.Connection().Status(ctx)
}

// Deprecated: Use [Profile.Drift].
func (s *Session) Drift(v *desk.StatusView) hotline.Time {
	return s.Profile().Drift(v)
}

// Deprecated: Use [Connection.Ladder].
func (s *Session) Ladder(ctx context.Context) (*hotline.Ladder, error) {
	return s.Connection().Ladder(ctx)
}

// Deprecated: Use [Connection.LadderOf].
func (s *Session) LadderOf(ctx context.Context, seat hotline.Seats) (*hotline.Ladder, error) {
	return s.Connection().LadderOf(ctx, seat)
}

// Deprecated: Use [Connection.LogProof].
func (s *Session) LogProof(ctx context.Context, id string) (*desk.ProofView, error) {
	return s.Connection().LogProof(ctx, id)
}

// Deprecated: Use [Connection.Inbox].
func (s *Session) Inbox(ctx context.Context, limit, before uint64) (*desk.InboxView, error) {
	return s.Connection().Inbox(ctx, limit, before)
}

// Deprecated: Use [Connection.ForEachStatement].
func (s *Session) Search(ctx context.Context, visit func(*desk.InboxItem) (more bool, err error)) error {
	return s.Connection().ForEachStatement(ctx, visit)
}

// Deprecated: Use [Reader.Waiting].
func (s *Session) Waiting(ctx context.Context) ([]desk.DutyView, error) {
	return s.Reader().Waiting(ctx)
}

// Deprecated: Use [Profile.WaitingIn].
func (s *Session) WaitingIn(v *desk.StatusView) []desk.DutyView {
	return s.Profile().WaitingIn(v)
}

// Deprecated: Use [Profile.OwnSeatFirst].
func (s *Session) OwnSeatFirst(list []desk.DutyView) {
	s.Profile().OwnSeatFirst(list)
}

// Deprecated: Use [Profile.OwnSeatFirstRank].
func (s *Session) OthersOwe(d *desk.DutyView) int {
	return s.Profile().OwnSeatFirstRank(d)
}

// Deprecated: Use [Reader.UrgentFirst].
func (s *Session) UrgentFirst(ctx context.Context, list []desk.InboxItem, limit uint64) ([]desk.InboxItem, error) {
	return s.Reader().UrgentFirst(ctx, list, limit)
}

// Deprecated: Use [Connection.Find].
func (s *Session) Find(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, error) {
	return s.Connection().Find(ctx, id)
}

// Deprecated: Use [Reader.Read].
func (s *Session) Read(ctx context.Context, id string) (*desk.ShowView, *hotline.Statement, hotline.Body, error) {
	return s.Reader().Read(ctx, id)
}

// Deprecated: Use [Reader.FindCase].
func (s *Session) FindCase(ctx context.Context, name string) (*hotline.Statement, *hotline.CaseID, error) {
	return s.Reader().FindCase(ctx, name)
}

// Deprecated: Use [Reader.Hits].
func (s *Session) Hits(ctx context.Context) (list []hotline.Hit, lost uint64, err error) {
	return s.Reader().Hits(ctx)
}

// Deprecated: Use [Reader.Hit].
func (s *Session) Hit(ctx context.Context, prefix string) (*hotline.Hit, error) {
	return s.Reader().Hit(ctx, prefix)
}

// Deprecated: Use [Profile.MaySign].
func (s *Session) MaySign(f *Form) bool {
	return s.Profile().MaySign(f)
}

// Deprecated: Use [Composer.Guide].
func (s *Session) Guide(ctx context.Context, f *Form, subjectID string, answers Answers) (*Guide, error) {
	return s.Composer().Guide(ctx, f, subjectID, answers)
}

// Deprecated: Use [Profile.Successors].
func (s *Session) Successors() []Choice {
	return s.Profile().Successors()
}

// Deprecated: Use [Composer.FillDefaultAnswers].
func (s *Session) Propose(ctx context.Context, f *Form, subjectID string, answers Answers) (Answers, error) {
	return s.Composer().FillDefaultAnswers(ctx, f, subjectID, answers)
}

// Deprecated: Use [Profile.Adoptable].
func (s *Session) Adoptable(st *hotline.Statement) bool {
	return s.Profile().Adoptable(st)
}

// Deprecated: Use [Reader.FindDraftInquiries].
func (s *Session) Asked(ctx context.Context, hits []hotline.Hit) map[string]*view.Draft {
	return s.Reader().FindDraftInquiries(ctx, hits)
}

// Deprecated: Use [Connection.List].
func (s *Session) List(ctx context.Context, f *Filter, limit, before uint64) (*desk.InboxView, error) {
	return s.Connection().List(ctx, f, limit, before)
}

// Deprecated: Use [Signer.SignAll].
func (s *Session) SignAll(u *Unsigned) (signed [][]byte, err error) {
	return s.Signer().SignAll(u)
}

// Deprecated: Use [Signer.CountersignAll].
func (s *Session) CountersignAll(d *view.Draft) (signed [][]byte, err error) {
	return s.Signer().CountersignAll(d)
}

// Deprecated: Use [Signer.SendAll].
func (s *Session) SendAll(ctx context.Context, signed [][]byte, adoptedHitKey string) (first *view.Sent, err error) {
	return s.Signer().SendAll(ctx, signed, adoptedHitKey)
}

// Deprecated: Use [Signer.PrepareAndSign].
func (s *Session) Compose(ctx context.Context, m *Message) ([]byte, error) {
	return s.Signer().PrepareAndSign(ctx, m)
}

// Deprecated: Use [Signer.Deliver].
func (s *Session) Deliver(ctx context.Context, m *Message) (*view.Sent, error) {
	return s.Signer().Deliver(ctx, m)
}

// Deprecated: Use [Signer.Sign].
func (s *Session) Sign(u *Unsigned) ([]byte, error) {
	return s.Signer().Sign(u)
}

// Deprecated: Use [Composer.Prepare].
func (s *Session) Prepare(ctx context.Context, m *Message) (*Unsigned, error) {
	return s.Composer().Prepare(ctx, m)
}

// Deprecated: Use [Profile.FilterAddressable].
func (s *Session) Reachable(to []hotline.Party) []hotline.Party {
	return s.Profile().FilterAddressable(to)
}

// Deprecated: Use [Signer.SendNetworks].
func (s *Session) SendNetworks(ctx context.Context, list []netip.Prefix,
	to []hotline.Party) (all *view.Sent, err error) {
	return s.Signer().SendNetworks(ctx, list, to)
}

// Deprecated: Use [Reader.Networks].
func (s *Session) Networks(ctx context.Context) (map[hotline.Party]*NetworkList, error) {
	return s.Reader().Networks(ctx)
}

// Deprecated: Use [Reader.Picture].
func (s *Session) Picture(ctx context.Context, week hotline.Time) (*hotline.Picture, error) {
	return s.Reader().Picture(ctx, week)
}

// Deprecated: Use [Profile.HasPicture].
func (s *Session) HasPicture() bool {
	return s.Profile().HasPicture()
}

// Deprecated: Use [Profile.MayShare].
func (s *Session) MayShare() bool {
	return s.Profile().MayShare()
}

// Deprecated: Use [Composer.Share].
func (s *Session) Share(p *hotline.Picture, to ...hotline.Party) *Message {
	return s.Composer().Share(p, to...)
}

// Deprecated: Use [Reader.Pictures].
func (s *Session) Pictures(ctx context.Context, week hotline.Time) ([]view.PartyPicture, error) {
	return s.Reader().Pictures(ctx, week)
}

// Deprecated: Use [Composer.ReviewMessage].
func (s *Session) Reported(ctx context.Context, h *hotline.Header, body hotline.Body) error {
	return s.Reader().earlierReport(ctx, h, body)
}

// Deprecated: Use [Connection.FetchGroupDocuments].
func (s *Session) Published(ctx context.Context) (list [][]byte, err error) {
	return s.Connection().FetchGroupDocuments(ctx)
}

// Deprecated: Use [Profile.AuthorName].
func (s *Session) AuthorName(st *hotline.Statement) string {
	return s.Profile().AuthorName(st)
}

// Deprecated: Use [Profile.SignatureStatus].
func (s *Session) Proof(st *hotline.Statement) string {
	return s.Profile().SignatureStatus(st)
}

// Deprecated: Use [Reader.Subjects].
func (s *Session) Subjects(ctx context.Context, f *Form) ([]Subject, error) {
	return s.Reader().Subjects(ctx, f)
}

// Deprecated: Use [Signer.Send].
func (s *Session) Send(ctx context.Context, raw []byte, adoptedHitKey string) (*view.Sent, error) {
	return s.Signer().Send(ctx, raw, adoptedHitKey)
}

// Deprecated: Use [Signer.ResubmitPending].
func (s *Session) Retry(ctx context.Context) (places []*desk.SubmitView, tried int, err error) {
	return s.Signer().ResubmitPending(ctx)
}

// Deprecated: Use [Reader.Drafts].
func (s *Session) Drafts(ctx context.Context) ([]view.Draft, error) {
	return s.Reader().Drafts(ctx)
}

// Deprecated: Use [Reader.StoredDrafts].
func (s *Session) StoredDrafts(ctx context.Context) (list []view.Draft, bad []*BadDraft, err error) {
	return s.Reader().StoredDrafts(ctx)
}

// Deprecated: Use [Signer.WithdrawDraft].
func (s *Session) Withdraw(ctx context.Context, id string) (first hotline.ID, err error) {
	return s.Signer().WithdrawDraft(ctx, id)
}

// Deprecated: Use [Reader.Draft].
func (s *Session) Draft(ctx context.Context, id string) (*view.Draft, error) {
	return s.Reader().Draft(ctx, id)
}

// Deprecated: Use [Signer.Release].
func (s *Session) Release(ctx context.Context, d *view.Draft) (*view.Sent, error) {
	return s.Signer().Release(ctx, d)
}

// Deprecated: Use [Signer.TryLine].
func (s *Session) TryLine(ctx context.Context, to hotline.Party) (*Trial, error) {
	return s.Signer().TryLine(ctx, to)
}

// Deprecated: Use [Connection.Watch].
func (s *Session) Watch(ctx context.Context, event func(*desk.Event), lost func(error)) {
	s.Connection().Watch(ctx, event, lost)
}

// Deprecated: Use [Profile.Offline].
func (s *Session) Offline() bool {
	return s.Profile().Offline()
}

// Deprecated: Use [Profile.Verify].
func (s *Session) Verify(st *hotline.Statement) error {
	return s.Profile().Verify(st)
}

// Deprecated: Use [Profile.Author].
func (s *Session) Author(b *codebook.Book, from hotline.Party, id keys.ID) string {
	return s.Profile().Author(b, from, id)
}

// CarriedBody has moved.
//
// Deprecated: Use [view.CarriedBody].
type CarriedBody = view.CarriedBody

// Counted has moved.
//
// Deprecated: Use [view.Counted].
type Counted = view.Counted

// Draft has moved.
//
// Deprecated: Use [view.Draft].
type Draft = view.Draft

// EnvelopeOutcome has moved.
//
// Deprecated: Use [view.EnvelopeOutcome].
type EnvelopeOutcome = view.EnvelopeOutcome

// Lines has moved.
//
// Deprecated: Use [view.Lines].
type Lines = view.Lines

// PartyPicture has moved.
//
// Deprecated: Use [view.PartyPicture].
type PartyPicture = view.PartyPicture

// Row has moved.
//
// Deprecated: Use [view.Row].
type Row = view.Row

// Sent has moved.
//
// Deprecated: Use [view.Sent].
type Sent = view.Sent

// Side has moved.
//
// Deprecated: Use [view.Side].
type Side = view.Side

// WrittenEnvelope has moved.
//
// Deprecated: Use [view.WrittenEnvelope].
type WrittenEnvelope = view.WrittenEnvelope

// Sheet has moved.
//
// Deprecated: Use [terminal.Sheet].
type Sheet = terminal.Sheet

// These constants have moved.
//
// Deprecated: Use those of package view.
const (
	Ours              = view.Ours
	Theirs            = view.Theirs
	Line              = view.Line
	Verified          = view.Verified
	EnvelopeFile      = view.EnvelopeFile
	EnvelopeKnown     = view.EnvelopeKnown
	EnvelopeOther     = view.EnvelopeOther
	EnvelopeReceipted = view.EnvelopeReceipted
	EnvelopeRefused   = view.EnvelopeRefused
	EnvelopeRejected  = view.EnvelopeRejected
	EnvelopeTaken     = view.EnvelopeTaken
	EnvelopeUnknown   = view.EnvelopeUnknown
)

// Bytes has moved.
//
// Deprecated: Use [view.Bytes].
func Bytes(n uint64) string { return view.Bytes(n) }

// Clock has moved.
//
// Deprecated: Use [view.Clock].
func Clock(t hotline.Time) string { return view.Clock(t) }

// Cut has moved.
//
// Deprecated: Use [view.Cut].
func Cut(s string, n int) string { return view.Cut(s, n) }

// FactsOf has moved.
//
// Deprecated: Use [view.FactsOf].
func FactsOf(b hotline.Body) *hotline.Facts { return view.FactsOf(b) }

// HasID has moved.
//
// Deprecated: Use [view.HasID].
func HasID(st *hotline.Statement, digits string) bool { return view.HasID(st, digits) }

// JoinParties has moved.
//
// Deprecated: Use [view.JoinParties].
func JoinParties(list []hotline.Party) string { return view.JoinParties(list) }

// LanguageOf has moved.
//
// Deprecated: Use [view.LanguageOf].
func LanguageOf(b hotline.Body) string { return view.LanguageOf(b) }

// OneLine has moved.
//
// Deprecated: Use [view.OneLine].
func OneLine(s string) string { return view.OneLine(s) }

// OpenBody has moved.
//
// Deprecated: Use [view.OpenBody].
func OpenBody(st *hotline.Statement, plaintext, salt []byte) (hotline.Body, error) {
	return view.OpenBody(st, plaintext, salt)
}

// OpenWork has moved.
//
// Deprecated: Use [view.OpenWork].
func OpenWork(b *codebook.Book, v *desk.StatusView) string { return view.OpenWork(b, v) }

// Plain has moved.
//
// Deprecated: Use [view.JSONValue].
func Plain(v any) any { return view.JSONValue(v) }

// PlainBody has moved.
//
// Deprecated: Use [view.BodyJSONValue].
func PlainBody(b hotline.Body) any { return view.BodyJSONValue(b) }

// SideOf has moved.
//
// Deprecated: Use [view.WhoOwes].
func SideOf(d hotline.Duty) Side { return view.WhoOwes(d) }

// Span has moved.
//
// Deprecated: Use [view.FormatDuration].
func Span(d time.Duration) string { return view.FormatDuration(d) }

// TextOf has moved.
//
// Deprecated: Use [view.TextOf].
func TextOf(b hotline.Body) string { return view.TextOf(b) }

// Waiting has moved.
//
// Deprecated: Use [view.CountUnacknowledgedBy].
func Waiting(v *desk.StatusView, p hotline.Party) (count uint64, oldest hotline.Time) {
	return view.CountUnacknowledgedBy(v, p)
}

// Width has moved.
//
// Deprecated: Use [view.Width].
func Width(s string) int { return view.Width(s) }

// NewSheet has moved.
//
// Deprecated: Use [terminal.NewSheet].
func NewSheet(w io.Writer, b *codebook.Book) *terminal.Sheet { return terminal.NewSheet(w, b) }

// Pad has moved.
//
// Deprecated: Use [terminal.Pad].
func Pad(s string, n int) string { return terminal.Pad(s, n) }

// Wrap has moved.
//
// Deprecated: Use [terminal.Wrap].
func Wrap(text string, room int) (lines []string) { return terminal.Wrap(text, room) }

// Rows has moved.
//
// Deprecated: Use [view.Fields].
func Rows(b *codebook.Book, write func(*terminal.Sheet)) (rows []view.Row) {
	return terminal.Rows(b, write)
}

// WriteStatement prints a statement.
//
// Deprecated: Use [terminal.Sheet.WriteStatement].
func (s *Session) WriteStatement(p *Sheet, st *hotline.Statement, body hotline.Body) {
	p.WriteStatement(s.Documents, st, body)
}

// WriteEntry prints a logged statement.
//
// Deprecated: Use [terminal.Sheet.WriteEntry].
func (s *Session) WriteEntry(p *Sheet, v *desk.ShowView, st *hotline.Statement, body hotline.Body) {
	p.WriteEntry(s.Documents, v, st, body)
}

// WriteProofs prints the proofs of a statement.
//
// Deprecated: Use [view.Fields.AddProofs].
func (s *Session) WriteProofs(p *Sheet, v *desk.ShowView, st *hotline.Statement) {
	p.WriteRows(p.Formatter().Fields().AddProofs(s.Documents, v, st).Rows...)
}

// FactsLine returns the facts of a statement as one line.
//
// Deprecated: Use [view.Formatter.FactsLine].
func (s *Session) FactsLine(p *Sheet, st *hotline.Statement, body hotline.Body) string {
	return p.Formatter().FactsLine(s.Documents, st, body)
}

// TriageLine returns a hit as one line.
//
// Deprecated: Use [view.Formatter.TriageLine].
func (s *Session) TriageLine(p *Sheet, h *hotline.Hit, asked *Draft) string {
	return p.Formatter().TriageLine(s.Documents, h, asked)
}
