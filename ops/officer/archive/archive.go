// Package archive serves desk requests from files on the officers' machine, for a party that has no
// nodes (SPEC §5.5). It answers as a node would, so the commands and the console need no second way
// to read and send statements. Start at [Open].
package archive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/party/ceremony"
)

// Config describes an archive.
type Config struct {
	// folder with one numbered file per statement, and the subfolders for drafts and documents
	Dir     string
	Party   hotline.Party
	Sealing *keys.SealingPrivate
	Rotated *ceremony.Keyring // the sealing keys that replaced Sealing
	Now     func() hotline.Time
	// Refuse makes a refusal that carries a hint for the officer.
	Refuse func(code hotline.Code, hint, format string, args ...any) error
}

// Open creates the archive's directories if needed. It adds the documents that arrived in envelopes
// to docs.
func Open(c Config, docs *ceremony.Documents) (desk.Host, error) {
	for _, dir := range []string{draftDir, newsDir} {
		if err := keys.MkdirAll(filepath.Join(c.Dir, dir), 0o700); err != nil {
			return nil, err
		}
	}
	a := &archive{Config: c, docs: docs, files: files.Open(filepath.Join(c.Dir, fileDir))}
	return a, a.loadDocuments()
}

// archive keeps the statements of a party without a log as files on its officers' machine, and
// answers the requests that a group answers elsewhere (SPEC §5.5). Several officers may use the
// same files.
type archive struct {
	Config
	files *files.Folder

	mu   sync.Mutex
	docs *ceremony.Documents
	list []archivedStatement // the archived statements in order of their numbers, from 1

	damaged []string // files that cannot be read
}

// archivedStatement is a stored statement, parsed.
type archivedStatement struct {
	hotline.Archived
	st *hotline.Statement
}

const (
	draftDir = "drafts"
	newsDir  = "documents" // documents that came in envelopes, for every officer of the machine
)

// loadDocuments loads the documents that other officers on this machine have received.
func (a *archive) loadDocuments() error {
	files, err := os.ReadDir(filepath.Join(a.Dir, newsDir))
	if err != nil {
		return err
	}
	for range 2 { // twice: a directory may need a convention that sorts after it
		for _, f := range files[:min(len(files), chain.MaxFiles)] {
			if raw, err := chain.ReadFile(filepath.Join(a.Dir, newsDir, f.Name()), hotline.MaxDocument); err == nil {
				_ = a.docs.Add(raw) // Add refuses a known document, which is harmless
			}
		}
	}
	return nil
}

// Handle answers a request from the files. It implements desk.Host.
func (a *archive) Handle(ctx context.Context, who desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	if r.Watch != nil { // Without nodes there are no events, so a watch gets only the initial one.
		if err := send(&desk.Reply{Event: &desk.Event{Type: desk.EventBegin, Time: a.Now()}}); err != nil {
			return err
		}
		<-ctx.Done()
		return ctx.Err()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.loadNewStatements(); err != nil {
		return err
	}
	one := func(reply *desk.Reply, err error) error {
		if err != nil {
			return err
		}
		return send(reply)
	}
	switch {
	case r.Status != nil:
		return one(a.buildStatus(&who))
	case r.Documents != nil:
		return a.sendDocuments(r.Documents, send)
	case r.Publish != nil:
		return one(&desk.Reply{}, a.publishDocument(r.Publish.Document))
	case r.Submit != nil:
		return one(a.submitStatement(r.Submit.Statement))
	case r.Draft != nil:
		return one(&desk.Reply{}, a.storeDraft(r.Draft.Statement))
	case r.Drafts != nil:
		return a.sendDrafts(send)
	case r.Withdraw != nil:
		return one(&desk.Reply{}, os.Remove(a.draftPath(r.Withdraw.ID)))
	case r.Inbox != nil:
		return send(&desk.Reply{Inbox: a.listInbox(r.Inbox)})
	case r.Show != nil:
		return one(a.showStatement(r.Show.ID))
	case r.Triage != nil:
		return send(&desk.Reply{Triage: &desk.TriageView{}})
	case r.Outgoing != nil:
		return a.sendEnvelopes(r.Outgoing, send)
	case r.Incoming != nil:
		return one(a.acceptEnvelope(r.Incoming.Envelope))
	case r.Keep != nil:
		return one(a.storeFilePiece(r.Keep))
	case r.Piece != nil:
		return one(a.readFilePiece(r.Piece))
	case r.Files != nil:
		return a.listFiles(send)
	case r.Duties != nil:
		return r.Duties.Answer(a.openDuties(), send)
	case r.CacheKey != nil && who.MayRead():
		// Whoever has opened the archive holds the sealing key, so any officer's key may be named.
		id := cmp.Or(r.CacheKey.Earlier, &who.Key)
		key := sha256.Sum256(a.Sealing.Derive(append([]byte("hotline/search-cache/1"), id[:]...)))
		return send(&desk.Reply{CacheKey: &desk.CacheKeyView{Key: key[:]}})
	case r.Ready != nil:
		return send(&desk.Reply{Ready: a.checkReadiness()})
	case r.Build != nil:
		b := hotline.ThisBuild()
		return send(&desk.Reply{Build: &b})
	}
	return hotline.Refuse(hotline.CodeNotFound, "%s keeps no log and has no nodes, so nothing here answers this",
		a.Party)
}

// loadNewStatements loads the statements that other officers have added. A damaged file keeps its
// number and does not hide later ones.
func (a *archive) loadNewStatements() error {
	for len(a.list) < hotline.MaxArchive {
		path := a.statementPath(len(a.list) + 1)
		x, err := readArchivedStatement(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			x = archivedStatement{st: &hotline.Statement{Header: hotline.Header{From: a.Party}}}
			a.damaged = append(a.damaged, path)
		}
		a.list = append(a.list, x)
	}
	return nil
}

func readArchivedStatement(path string) (x archivedStatement, err error) {
	b, err := chain.ReadFile(path, hotline.MaxDeskMessage)
	if err != nil {
		return x, err
	}
	if err := hotline.Unmarshal(b, &x.Archived, hotline.MaxDeskMessage); err != nil {
		return x, err
	}
	x.st, err = hotline.Parse(x.Statement)
	return x, err
}

func (a *archive) statementPath(number int) string {
	return filepath.Join(a.Dir, fmt.Sprintf("%08d", number))
}

// storeStatement writes a statement to the next free number.
func (a *archive) storeStatement(x archivedStatement) (number int, err error) {
	for {
		if len(a.list) >= hotline.MaxArchive {
			return 0, hotline.Refuse(hotline.CodeTooLarge,
				"%s holds %d statements: name another archive in the settings", a.Dir, hotline.MaxArchive)
		}
		number = len(a.list) + 1
		err := keys.Write(a.statementPath(number), hotline.MustMarshal(&x.Archived))
		if errors.Is(err, fs.ErrExist) { // another officer wrote this file first
			if err := a.loadNewStatements(); err != nil {
				return 0, err
			}
			continue
		}
		if err == nil {
			a.list = append(a.list, x)
		}
		return number, err
	}
}

// findStatementPosition returns the 1-based position in the archive of the statement with an id, or
// 0.
func (a *archive) findStatementPosition(id hotline.ID) (oneBased int) {
	return 1 + slices.IndexFunc(a.list, func(x archivedStatement) bool { return x.st.ID == id })
}

// isAcknowledgedBy reports whether every addressed seat of p has acknowledged a statement, and
// returns the seats that have not.
func (a *archive) isAcknowledgedBy(p hotline.Party, st *hotline.Statement) (done bool, pendingSeats hotline.Seats) {
	pendingSeats = st.Header.Seats
	for i := range a.list {
		if h := &a.list[i].st.Header; h.Kind == hotline.KindAcknowledgement && h.From == p && *h.Re == st.ID {
			done, pendingSeats = true, pendingSeats&^h.Seats
		}
	}
	return done && pendingSeats == 0, pendingSeats
}

// buildStatus reports what we owe, and our statements that wait for an acknowledgement.
func (a *archive) buildStatus(who *desk.Officer) (*desk.Reply, error) {
	now, drafts := a.Now(), 0
	if err := a.forEachDraft(func(x *archivedStatement) error {
		if !x.isExpired(now) {
			drafts++
		}
		return nil
	}); err != nil {
		return nil, err
	}
	c := a.docs.ConventionAt(now)
	alarms := seq.Map(a.checkReadiness().Findings, ready.Finding.String)
	v := &desk.StatusView{Alarms: alarms, Party: a.Party, Node: who.Name, Role: "leader", Leader: who.Name,
		Size: uint64(len(a.list)), Drafts: uint64(drafts), Time: now, Clock: now, Convention: c.ID,
		ConventionVersion: c.Version, Directory: a.docs.Directory(a.Party).Number, Parties: uint64(len(c.Parties))}
	for _, p := range a.docs.Parties() {
		if p != a.Party {
			v.Peers = append(v.Peers,
				desk.PeerView{Party: p, Link: desk.LinkNone, Outbox: uint64(len(a.awaitingAcknowledgementFrom(p))),
					Directory: a.docs.Directory(p).Number})
		}
	}
	v.SetDuties(a.openDuties())
	return &desk.Reply{Status: v}, nil
}

func (a *archive) openDuties() (list []desk.DutyView) {
	now := a.Now()
	for _, x := range a.list {
		if h := &x.st.Header; a.awaitsAcknowledgement(&x) && a.docs.ConventionAt(now).Member(h.From) != nil {
			_, left := a.isAcknowledgedBy(a.Party, x.st)
			list = append(list, desk.DutyView{Class: hotline.DutyAcknowledge, Subject: x.st.ID,
				Case: x.st.InCase(), Peer: h.From, Precedence: h.Precedence,
				Status: h.Status, Opened: x.At, Deadline: a.acknowledgementDeadline(&x),
				Overdue: now > a.acknowledgementDeadline(&x), Seat: left})
		}
	}
	return append(list, a.answerDuties(now)...)
}

// awaitsAcknowledgement reports whether a person here still has to acknowledge a statement.
func (a *archive) awaitsAcknowledgement(x *archivedStatement) bool {
	done, _ := a.isAcknowledgedBy(a.Party, x.st)
	return x.st.Header.From != a.Party && x.st.Header.Kind.Rules().OpensAck && !done
}

func (a *archive) acknowledgementDeadline(x *archivedStatement) hotline.Time {
	return x.At + hotline.Time(a.docs.ConventionAt(x.At).Terms.Acknowledge.At(x.st.Header.Precedence))
}

func (a *archive) sendDocuments(r *desk.DocumentsRequest, send func(*desk.Reply) error) error {
	have := map[hotline.Party]uint64{}
	for _, d := range r.Have {
		have[d.Party] = d.Number
	}
	var list [][]byte
	for _, c := range a.docs.Conventions {
		if c.Version > r.Convention {
			list = append(list, c.Raw)
		}
	}
	for _, p := range a.docs.Parties() {
		if d := a.docs.Directory(p); d.Number > have[p] {
			list = append(list, d.Raw)
		}
	}
	return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: list}})
}

func (a *archive) publishDocument(raw []byte) error {
	// Refuse our own new directory if this machine lacks its sealing key: we could not read our own
	// statements.
	d, err := hotline.ProveDirectory(raw, a.docs.Conventions)
	if err == nil && d.Party == a.Party && !d.KeepsLog() && d.Number > a.docs.Newest(a.Party) &&
		d.Sealing != a.Sealing.Public() {
		if _, err := a.Rotated.Key(keys.PurposeSealing, d.Sealing.ID()); err != nil {
			return hotline.Refuse(hotline.CodeDocument,
				"directory %d names a new sealing key, and %v: copy it there as hotline key rotate says, then import again",
				d.Number, err)
		}
	}
	if err := a.docs.Add(raw); err != nil {
		return err
	}
	_, err = ceremony.StoreDocument(filepath.Join(a.Dir, newsDir), raw)
	return err
}

// submitStatement stores a statement of ours. The addressees validate it again when its envelope
// arrives.
func (a *archive) submitStatement(raw []byte) (*desk.Reply, error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil, err
	}
	now := a.Now()
	number := a.findStatementPosition(st.ID)
	v := &desk.SubmitView{ID: st.ID, Index: uint64(number), Time: now, Existing: number > 0}
	if v.Existing {
		v.Time = a.list[number-1].At
		return &desk.Reply{Submit: v}, nil
	}
	if !st.Complete() {
		return nil, hotline.Refuse(hotline.CodeMissingAuthor, "%d of %d authors have signed", st.Signed,
			len(st.Header.Authors))
	}
	if err := cmp.Or(a.verifyStatement(st), a.checkJoined(&st.Header)); err != nil {
		return nil, err
	}
	if number, err = a.storeStatement(archivedStatement{hotline.Archived{At: now, Statement: raw}, st}); err != nil {
		return nil, err
	}
	v.Index = uint64(number)
	if err := os.Remove(a.draftPath(st.ID)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return &desk.Reply{Submit: v}, nil
}

// checkJoined refuses a new statement that no party could acknowledge yet, as a group's leader
// does.
func (a *archive) checkJoined(h *hotline.Header) error {
	from := hotline.JoinsAt(a.Party, a.docs.Conventions, a.Now())
	if from == 0 || h.From != a.Party || h.Case != nil || h.Re != nil {
		return nil
	}
	return a.Refuse(hotline.CodeConvention, "telephone if it is urgent",
		"%s takes part only from %s, and no party can acknowledge its statements before", a.Party,
		from.Std().Format("2006-01-02 15:04Z"))
}

// verifyStatement checks the signatures of a statement, and the right of its officers to sign it
// now.
func (a *archive) verifyStatement(st *hotline.Statement) error {
	h := &st.Header
	if h.Convention != a.docs.Convention().ID {
		return hotline.Refuse(hotline.CodeConvention, "the statement belongs to another convention")
	}
	d := a.docs.Directory(h.From)
	if d == nil {
		return hotline.Refuse(hotline.CodeNeed, "no directory of %s is here", h.From)
	}
	if err := d.CheckAuthors(st, a.Now()); err != nil {
		return err
	}
	if h.Kind == hotline.KindAcknowledgement && h.From == a.Party {
		if n := a.findStatementPosition(*h.Re); n == 0 || !a.awaitsAcknowledgement(&a.list[n-1]) {
			return a.Refuse(hotline.CodeNotOwed,
				fmt.Sprintf("hotline envelope write %s DIR writes the file again", h.To[0]),
				"statement %s is acknowledged already", h.Re.Short())
		}
	}
	return st.Verify(home.KeyFinder(a.docs, h.From))
}

func (a *archive) draftPath(id hotline.ID) string { return filepath.Join(a.Dir, draftDir, id.String()) }

// isExpired reports whether a draft is too old at t to be released.
func (x *archivedStatement) isExpired(t hotline.Time) bool {
	return (&history.Draft{Statement: x.st}).Expired(t)
}

// storeDraft keeps a statement that another officer still has to sign, and removes the drafts that
// are too old.
func (a *archive) storeDraft(raw []byte) error {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	if err := a.forEachDraft(func(x *archivedStatement) error {
		if x.isExpired(a.Now()) {
			return os.Remove(a.draftPath(x.st.ID))
		}
		return nil
	}); err != nil {
		return err
	}
	return keys.Replace(a.draftPath(st.ID), hotline.MustMarshal(&hotline.Archived{At: a.Now(), Statement: raw}), 0o600)
}

// forEachDraft calls visit for each draft, at most hotline.MaxDrafts. It skips a damaged one.
func (a *archive) forEachDraft(visit func(*archivedStatement) error) error {
	files, err := os.ReadDir(filepath.Join(a.Dir, draftDir))
	// a temporary file left by an interrupted write
	files = slices.DeleteFunc(files, func(f fs.DirEntry) bool { return strings.HasPrefix(f.Name(), ".") })
	for _, f := range files[:min(len(files), hotline.MaxDrafts)] {
		path := filepath.Join(a.Dir, draftDir, f.Name())
		x, err := readArchivedStatement(path)
		if errors.Is(err, fs.ErrNotExist) { // another officer has just released this draft
			continue
		}
		if err != nil {
			if !slices.Contains(a.damaged, path) {
				a.damaged = append(a.damaged, path)
			}
			continue
		}
		if err := visit(&x); err != nil {
			return err
		}
	}
	return err
}

func (a *archive) sendDrafts(send func(*desk.Reply) error) error {
	return a.forEachDraft(func(x *archivedStatement) error {
		v := &desk.DraftView{ID: x.st.ID, Raw: x.st.Raw, Since: x.At}
		v.Body, v.Blind, _ = a.decryptBody(x.st)
		return send(&desk.Reply{Draft: v})
	})
}

// decryptBody decrypts a statement's sealed body. It returns nil if the statement has none.
func (a *archive) decryptBody(st *hotline.Statement) (body, blind []byte, err error) {
	sealed := st.SealedPart()
	if sealed == nil {
		return nil, nil, nil
	}
	b, body, err := a.Rotated.OpenSealed(sealed)
	if err != nil {
		b, body, err = sealed.OpenSealed(a.Sealing)
	}
	return body, b[:], err
}

func (a *archive) listInbox(r *desk.InboxRequest) *desk.InboxView {
	v := &desk.InboxView{}
	i := len(a.list)
	if r.Before > 0 {
		i = min(i, int(r.Before)-1) // numbers begin at 1
	}
	for ; i > 0; i-- {
		if uint64(len(v.Items)) == r.Limit {
			v.More = true
			break
		}
		st := a.list[i-1].st
		if st.Raw != nil && r.TakesLabel(st.Label()) { // without Raw, its file is damaged
			v.Items = append(v.Items, a.inboxItem(i))
		}
	}
	return v
}

func (a *archive) inboxItem(number int) desk.InboxItem {
	x := &a.list[number-1]
	h := &x.st.Header
	it := desk.InboxItem{Index: uint64(number), Time: x.At, ID: x.st.ID, Kind: h.Kind, From: h.From,
		To: h.To, Case: x.st.InCase(), Re: h.Re,
		Precedence: h.Precedence, Status: h.Status, Direction: desk.Kept, Verdict: h.Verdict, Issued: h.Issued,
		Disposition: h.Disposition, Confirms: h.Confirms, Requests: h.Requests}
	if it.Case != nil && casefile.MayHoldPhrase(h.Kind) {
		plain, blind, _ := a.decryptBody(x.st) // what cannot be opened stays unread
		body, _ := history.OpenBody(x.st, plain, blind)
		it.Phrase, it.Read = casefile.PhraseIn(h.Kind, body), body != nil
	}
	switch {
	case h.From != a.Party:
		it.Direction = desk.Received
		if h.Kind.Rules().OpensAck {
			it.Ack = &desk.AckView{Acknowledged: !a.awaitsAcknowledgement(x)}
			if !it.Ack.Acknowledged {
				it.Ack.Deadline = a.acknowledgementDeadline(x)
				it.Ack.Overdue = a.Now() > it.Ack.Deadline
				_, it.Ack.Seats = a.isAcknowledgedBy(a.Party, x.st)
			}
		}
	case len(h.To) > 0:
		it.Direction = desk.Sent
		for _, p := range h.To {
			if done, _ := a.isAcknowledgedBy(p, x.st); done {
				it.Addressees = append(it.Addressees, desk.AddresseeView{Party: p, Stage: desk.StageAcknowledged})
			}
		}
	}
	return it
}

// findByIDPrefix returns the number of the one statement with an id that begins with these digits.
func (a *archive) findByIDPrefix(digits string) (number int, err error) {
	for i := range a.list {
		if !history.HasID(a.list[i].st, digits) {
			continue
		}
		if number > 0 {
			return 0, hotline.Refuse(hotline.CodeReference,
				"several statements' ids begin with %s; give more digits", digits)
		}
		number = i + 1
	}
	if number == 0 {
		return 0, hotline.Refuse(hotline.CodeNotFound, "no statement's id begins with %s", digits)
	}
	return number, nil
}

func (a *archive) showStatement(idPrefix string) (*desk.Reply, error) {
	number, err := a.findByIDPrefix(idPrefix)
	if err != nil {
		return nil, err
	}
	x := &a.list[number-1]
	v := &desk.ShowView{Item: a.inboxItem(number), Raw: x.st.Raw, Scope: statementScope(x.st)}
	if t, err := hotline.ParseReceipt(x.Tender); err == nil {
		v.Tender = &t.Claims
	}
	if v.Body, v.Blind, err = a.decryptBody(x.st); err != nil {
		v.Body, v.Blind, v.Unreadable = nil, nil, err.Error()
	}
	return &desk.Reply{Show: v}, nil
}

func statementScope(st *hotline.Statement) hotline.Scope {
	parties := append(slices.Clone(st.Header.To), st.Header.From)
	if in := st.InCase(); in != nil {
		return hotline.CaseScope(*in, parties...)
	}
	if len(parties) == 2 {
		return hotline.PairScope(parties[0], parties[1])
	}
	return hotline.Common()
}

// checkReadiness checks a party without nodes, which has only its documents and its archive.
func (a *archive) checkReadiness() *ready.Report {
	facts := a.docs.Facts(a.Party, a.Now())
	facts.JoinsAt = hotline.JoinsAt(a.Party, a.docs.Conventions, a.Now())
	facts.LeftAt = hotline.LeavesAt(a.Party, a.docs.Conventions, a.Now())
	report := ready.Check(facts)
	if n := len(a.damaged); n > 0 {
		f := ready.BadDocument.Finding(fmt.Sprintf("%d files of the archive are damaged; the first is %s",
			n, a.damaged[0]))
		f.Fix = "bring them back from a copy"
		after := slices.IndexFunc(report.Findings, func(f ready.Finding) bool { return f.Severity != ready.Broken })
		if after < 0 {
			after = len(report.Findings)
		}
		report.Ready, report.Findings = false, slices.Insert(report.Findings, after, f)
	}
	return &report
}
