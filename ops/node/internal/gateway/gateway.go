// Package gateway exchanges envelopes as files or mail where there is no direct line, for example
// across a one-way link (SPEC §9.7). Start with [Gateway].
//
// An external program collects files from the directory "out" and drops files from other parties
// into "in". The gateway deletes a file from "in" once the ledger has its content and the receipt
// is in "out"; any other file stays. For parties without a log, the gateway can also send envelopes
// through a mail server and read the replies from a Maildir (SPEC §5.5).
//
// The file mails-read lists the mails that the node has read. If a person opens a mail with a
// refused envelope before its alarm, the node marks the mail as unread again.
package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/confine"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

const (
	pollInterval = 2 * time.Second
	maxFiles     = 1024 // limits the files in "out", and those read per poll
	batchSize    = 64   // limits the envelopes imported or sent per poll
	// gracePeriod is how long an unreadable file may still be arriving and raises no alarm. It is
	// also the backoff after a mail failure.
	gracePeriod = time.Minute
)

// Envelopes seals outgoing statements and passes incoming envelopes to the group.
type Envelopes interface {
	// Import commits the content of an envelope. by names who brought it.
	Import(ctx context.Context, by string, raw []byte) (*desk.IncomingView, error)
	// Pending returns the statements that await a party's receipt.
	Pending(to hotline.Party) ([]ledger.Sent, error)
	// Seal returns the envelope for our statement at a log index.
	Seal(to hotline.Party, index uint64, withDocuments bool) ([]byte, error)
	// RecordEnvelopeExport logs that an envelope has left for a party without a log.
	RecordEnvelopeExport(ctx context.Context, to hotline.Party, sent *ledger.Sent, exporterName string) error
}

// Config holds what a Gateway needs.
type Config struct {
	Settings  config.Envelopes
	Channels  []config.Page // the paging channels; Settings.Mail names the one for envelopes
	Pager     *page.Pager   // limits the connections that envelopes and pages open together
	Party     hotline.Party
	Node      string
	Envelopes Envelopes
	Store     *store.Store
	Log       *slog.Logger
	Now       func() time.Time
	// Confine starts a child for the files that arrive. If it is nil, they are parsed in this
	// process.
	Confine func(parser string) *confine.Child
}

// Gateway imports and exports envelopes by polling directories.
type Gateway struct {
	Config
	out  string
	post atomic.Pointer[page.Post] // nil if mail is off

	// Only Poll uses these fields.
	parser  *fileParser
	sources []*fileTracker
	written map[addressedID]hotline.Time // when each pending statement was last sent
	// retry backoff by mail address; the key "" suspends all mail
	backoff       map[string]mailBackoff
	sentDocuments []string // names of the documents already sent

	mu    sync.Mutex
	fault string // text of the current alarm, if any
}

func (g *Gateway) nowMillis() hotline.Time { return hotline.TimeOf(g.Now()) }

// addressedID identifies a statement on its way to one of its addressees.
type addressedID struct {
	to hotline.Party
	id hotline.ID
}

// Open creates the gateway's directories. It returns nil if the configuration has no gateway.
func Open(cfg Config) (*Gateway, error) {
	c := cfg.Settings
	if c.Dir == "" {
		return nil, nil
	}
	g := &Gateway{Config: cfg, out: filepath.Join(c.Dir, "out"), written: map[addressedID]hotline.Time{},
		backoff: map[string]mailBackoff{}, parser: newFileParser(cfg.Confine)}
	use, err := g.OpenMail(cfg.Channels)
	if err != nil {
		return nil, err
	}
	use()
	in := filepath.Join(c.Dir, "in")
	g.sources = append(g.sources, &fileTracker{dropBox: inboundDir(in), dir: in, alarmPrefix: "files are not taken",
		parser: g.parser, advice: "remove each when its cause is settled, from"})
	if c.Maildir != "" {
		g.sources = append(g.sources,
			&fileTracker{dropBox: &maildir{dir: c.Maildir, record: filepath.Join(c.Dir, "mails-read")},
				parser: g.parser, dir: c.Maildir, alarmPrefix: "mails wait for a person", advice: "open each with a mail program:"})
	}
	for _, dir := range []string{in, g.out} {
		// Group-writable, umask permitting: the external program may run as another user.
		if err := os.MkdirAll(dir, 0o770); err != nil {
			return nil, fmt.Errorf("directory of envelopes: %w", err)
		}
	}
	return g, g.loadSentDocumentList()
}

// Run polls until ctx ends.
func (g *Gateway) Run(ctx context.Context) {
	defer g.parser.wait()
	for ctx.Err() == nil {
		if more := g.Poll(ctx); !more {
			timing.Sleep(ctx, pollInterval)
		}
	}
}

// Poll imports the envelopes that have arrived and sends those that are due. It reports whether
// work is left for the next poll.
func (g *Gateway) Poll(ctx context.Context) (workLeft bool) {
	var errs []error
	for _, d := range g.sources {
		left, err := g.importNextFiles(ctx, d)
		workLeft = workLeft || left
		errs = append(errs, err, d.stuckFilesError(g.Now()))
	}
	left, err := g.sendDueEnvelopes(ctx)
	err = errors.Join(append(errs, err, g.sendNewDocuments(ctx), g.joinedMailErrors())...)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.fault = ""
	if err != nil {
		g.fault = "gateway: " + strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	return workLeft || left
}

// Alarms returns what failed in the last poll, if anything. g may be nil.
func (g *Gateway) Alarms() []string {
	if g == nil {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.fault == "" {
		return nil
	}
	return []string{g.fault}
}

// importNextFiles imports the next batch of files from a drop box, most urgent first. It writes the
// receipts to "out" before it marks the files as imported.
func (g *Gateway) importNextFiles(ctx context.Context, d *fileTracker) (more bool, err error) {
	list, more, err := d.readNextImportBatch(ctx, g.Now())
	slices.SortStableFunc(list, func(a, b *fileImport) int {
		return cmp.Compare(a.mostUrgentPrecedence(), b.mostUrgentPrecedence())
	})
	receipts := map[hotline.Party][][]byte{}
	for _, a := range list {
		failures := append(g.importFile(ctx, a.content.Envelopes, receipts), a.content.Faults...)
		a.err = preferRetryableError(failures, a.content.None)
	}
	var unanswered error
	for from, list := range receipts {
		unanswered = errors.Join(unanswered, g.writeReceipts(from, list))
	}
	for _, a := range list {
		if len(a.content.Envelopes) > 0 {
			// import the file again later, to regenerate its receipts
			a.err = cmp.Or(unanswered, a.err)
		}
		if news := d.recordResult(a, g.Now()); news {
			g.Log.Warn("a file is not taken", "file", filepath.Join(d.dir, a.name), "why", a.err)
		}
	}
	return more, errors.Join(err, unanswered, d.saveProcessedFileKeys())
}

// importFile imports the envelopes in one file and returns the failures. An envelope that we sent
// ourselves is no failure if the file also holds its addressee's answer, because a mail reply may
// have the original attached.
func (g *Gateway) importFile(ctx context.Context, envelopes [][]byte,
	receipts map[hotline.Party][][]byte) (failures []error) {
	answered := map[hotline.Party]bool{}
	returned := map[hotline.Party]error{}
	for _, raw := range envelopes {
		e, err := hotline.ParseEnvelope(raw)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		switch err := g.importEnvelope(ctx, raw, receipts); {
		case err == nil:
			answered[e.Head.From] = true
		case e.Head.From == g.Party:
			returned[e.Head.To] = err
		default:
			failures = append(failures, err)
		}
	}
	for _, to := range slices.Sorted(maps.Keys(returned)) {
		if !answered[to] {
			failures = append(failures, returned[to])
		}
	}
	return failures
}

// preferRetryableError picks the failure that decides what happens to a file, preferring one that a
// retry may fix. If there are no failures, it returns ifEmpty.
func preferRetryableError(failures []error, ifEmpty error) error {
	if len(failures) == 0 {
		return ifEmpty
	}
	err := failures[max(0, slices.IndexFunc(failures, func(err error) bool { return !isPermanentFailure(err) }))]
	if len(failures) > 1 {
		return fmt.Errorf("%w (and %d more: hotline envelope read FILE lists them)", err, len(failures)-1)
	}
	return err
}

// importEnvelope passes an envelope to the group. If it held a statement, the receipt is added to
// receipts.
func (g *Gateway) importEnvelope(ctx context.Context, raw []byte, receipts map[hotline.Party][][]byte) error {
	v, err := g.Envelopes.Import(ctx, g.Node, raw)
	if err != nil {
		return err
	}
	for _, r := range v.Receipted {
		if r.Code != "" {
			return hotline.Refuse(r.Code, "receipt for %s: %s", r.ID.Short(), r.Text)
		}
	}
	if len(v.Receipt) > 0 {
		receipts[v.From] = append(receipts[v.From], v.Receipt)
	}
	return nil
}

// writeReceipts seals receipts for a party into envelopes and writes them to "out".
func (g *Gateway) writeReceipts(to hotline.Party, receipts [][]byte) error {
	if files, err := os.ReadDir(g.out); err != nil || len(files) >= maxFiles {
		return errors.Join(err, g.outboxFullError())
	}
	var own, peer *hotline.SignedDirectory
	var convention hotline.ID
	g.Store.View(func(s *ledger.State) {
		own, peer, convention = s.Directory(s.Self()), s.Directory(to), s.ConventionID()
	})
	files, err := hotline.SealReceipts(own, peer, convention, hotline.Flash, receipts)
	if err != nil {
		return err
	}
	for _, f := range files {
		if err := g.writeOutgoingFile(to, f); err != nil {
			return err
		}
	}
	return nil
}

// pendingStatement is a statement that awaits a party's receipt, or the export of its envelope to a
// party without a log.
type pendingStatement struct {
	*ledger.Sent
	addressedID
	noLog bool // the addressee keeps no log
}

// sendDueEnvelopes writes or mails an envelope for each statement whose receipt is overdue, most
// urgent first. A statement that cannot be sent does not block the others. more reports whether
// some are left for the next poll.
func (g *Gateway) sendDueEnvelopes(ctx context.Context) (more bool, err error) {
	files, err := os.ReadDir(g.out)
	if err != nil {
		return false, err
	}
	list, err := g.pendingStatements()
	if err != nil {
		return false, err
	}
	maps.DeleteFunc(g.backoff, func(_ string, h mailBackoff) bool { return !g.Now().Before(h.until) })
	var failed, full error
	sent := 0
	for i := range list {
		x := &list[i]
		address := g.partyMailAddress(x.to)
		if !g.isDueToSend(x) || g.isMailSuspended(address) {
			continue
		}
		if more = sent == batchSize; more {
			break
		}
		if address == "" && len(files)+sent >= maxFiles {
			full = g.outboxFullError()
			continue
		}
		if err := g.sendEnvelope(ctx, x, address); err == nil {
			sent++
			g.written[x.addressedID] = g.nowMillis()
		} else if !g.isMailSuspended(address) {
			failed = err
		}
	}
	return more, errors.Join(full, failed, g.recordEnvelopeExports(ctx, list))
}

// pendingStatements returns the statements that await a receipt or export, for all parties, most
// urgent first. It also forgets the send times of statements that no longer wait.
func (g *Gateway) pendingStatements() (list []pendingStatement, err error) {
	written := map[addressedID]hotline.Time{}
	for _, p := range g.configuredPeers() {
		noLog := false
		g.Store.View(func(s *ledger.State) { noLog = !s.KeepsLog(p) })
		waiting, err := g.Envelopes.Pending(p)
		if err != nil {
			return nil, err
		}
		for i := range waiting {
			x := pendingStatement{&waiting[i], addressedID{p, waiting[i].ID}, noLog}
			if at, ok := g.written[x.addressedID]; ok {
				written[x.addressedID] = at
			}
			list = append(list, x)
		}
	}
	g.written = written
	slices.SortStableFunc(list, func(a, b pendingStatement) int { return a.Urgency().Compare(b.Urgency()) })
	return list, nil
}

// isDueToSend reports whether it is time to send the statement, for the first time or again.
func (g *Gateway) isDueToSend(x *pendingStatement) bool {
	now, due := g.nowMillis(), x.Time
	if !x.noLog { // give the direct line time to bring the receipt
		due += hotline.Time(g.Settings.After.Milliseconds())
	}
	last, before := g.written[x.addressedID]
	again := !before || now < last || now-last >= hotline.Time(g.Settings.Again.Milliseconds())
	return !x.Receipted && now >= due && again
}

// recordEnvelopeExports logs which envelopes have left for parties without a log. If the group
// cannot commit that now, a later poll retries.
func (g *Gateway) recordEnvelopeExports(ctx context.Context, list []pendingStatement) error {
	for i := range list {
		x := &list[i]
		if _, written := g.written[x.addressedID]; !x.noLog || x.Receipted || !written {
			continue
		}
		head := hotline.EnvelopeHead{From: g.Party, To: x.to, Precedence: x.Precedence}
		if _, err := os.Lstat(g.outgoingFilePath(x.to, head.FileOf(x.ID.Short(), nil))); err == nil {
			continue // the external program has not collected the file yet
		}
		if err := g.Envelopes.RecordEnvelopeExport(ctx, x.to, x.Sent, g.Node); err != nil {
			return err
		}
	}
	return nil
}

func (g *Gateway) outboxFullError() error {
	return fmt.Errorf("%s holds %d files: the gateway must take them away", g.out, maxFiles)
}

// configuredPeers returns the parties that this gateway is configured to serve.
func (g *Gateway) configuredPeers() (list []hotline.Party) {
	g.Store.View(func(s *ledger.State) {
		for _, p := range s.Peers() {
			if len(g.Settings.Parties) == 0 || slices.Contains(g.Settings.Parties, string(p)) {
				list = append(list, p)
			}
		}
	})
	if g.Settings.OnlyMail {
		return slices.DeleteFunc(list, func(p hotline.Party) bool { return g.partyMailAddress(p) == "" })
	}
	return list
}

// outgoingFilePath returns the path in "out" of a file for a party.
func (g *Gateway) outgoingFilePath(to hotline.Party, f hotline.EnvelopeFile) string {
	g.Store.View(func(s *ledger.State) {
		if d := s.Directory(to); d != nil {
			f = f.WithAddressInName(d.Post)
		}
	})
	return filepath.Join(g.out, f.Name)
}

func (g *Gateway) writeOutgoingFile(to hotline.Party, f hotline.EnvelopeFile) error {
	return keys.Replace(g.outgoingFilePath(to, f), f.Raw, 0o660)
}

// sendEnvelope seals a statement into an envelope and mails it to address or, if that is empty,
// writes it to "out".
func (g *Gateway) sendEnvelope(ctx context.Context, x *pendingStatement, address string) error {
	raw, err := g.Envelopes.Seal(x.to, x.Index, true)
	if err != nil {
		return err
	}
	e, err := hotline.ParseEnvelope(raw)
	if err != nil {
		return err
	}
	f := e.Head.FileOf(x.ID.Short(), raw)
	if address != "" {
		return g.sendFileByMail(ctx, address, g.mailSubject(x), envelopeMailBody, &f)
	}
	return g.writeOutgoingFile(x.to, f)
}
