package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/network"
)

// history describes a stopped network whose logs an auditor accepts. It is stored in the network's
// directory, so that a later run can use a copy of it.
type history struct {
	Dir     string // where it was made; the settings hold this path
	Entries uint64 // of XA's log

	Oldest  hotline.ID     // the alert of the first case
	Case    hotline.CaseID // of Oldest
	Request hotline.CaseID // the newest request that XA has made
	Open    hotline.ID     // the alert of the only open case
	Waiting []hotline.ID   // texts in that case, which XA has yet to acknowledge
}

const historyFile = "history.json"

// historyWriter plays cases between the real ledgers of all parties, with backdated commands. It
// needs no process, and verifies no signature, so a case costs milliseconds.
type historyWriter struct {
	history
	net  *network.Network
	logs map[*network.Party]*partyLog
	now  hotline.Time
	err  error // the first error; later steps then do nothing
}

// partyLog is the log of one party while its history is written.
type partyLog struct {
	logGrower
	key *keys.Private // signs tenders, receipts and checkpoints
}

// loadOrMakeHistory returns the history in dir, and makes it first if there is none.
func loadOrMakeHistory(ctx context.Context, dir string, s shape, scale int) (*history, error) {
	stored, err := os.ReadFile(filepath.Join(dir, historyFile))
	if err == nil {
		h := new(history)
		return h, json.Unmarshal(stored, h)
	}

	terms := TermsWithoutAutomaticTraffic()
	terms.WatchTest, terms.Contacts = 0, 0
	span := s.span(scale)
	net, err := network.New(network.Options{Dir: dir, Parties: s.parties, Nodes: 1, Terms: terms,
		Suite: hotline.MaxSuite, Age: span + 48*time.Hour, Territory: network.SampleTerritory,
		Reader: hotline.ReaderAmber, Tune: useProductionSettings})
	if err != nil {
		return nil, err
	}
	defer net.Close() // no process was started

	w := &historyWriter{net: net, logs: map[*network.Party]*partyLog{}}
	w.Dir = net.Dir
	w.now = network.Now() - hotline.Time((span + 24*time.Hour).Milliseconds())
	for _, p := range net.Parties {
		w.open(p)
	}
	w.play(ctx, s, scale)
	for p, log := range w.logs {
		w.err = errors.Join(w.err, w.finish(ctx, p, log))
	}
	if w.err != nil {
		return nil, w.err
	}

	if stored, err = json.Marshal(w.history); err != nil {
		return nil, err
	}
	return &w.history, os.WriteFile(filepath.Join(dir, historyFile), stored, 0o600)
}

// open begins a party's log with the documents and a ladder.
func (w *historyWriter) open(p *network.Party) {
	if w.err != nil {
		return
	}
	log := &partyLog{logGrower: logGrower{node: p.Nodes[0], author: p.Officer("A1"), at: w.now}}
	if log.key, w.err = loadLogKey(p); w.err != nil {
		return
	}
	log.store, w.err = store.Open(network.DataDir(log.node), slog.New(slog.DiscardHandler),
		func([]ledger.Effect) {}, func() {})
	if w.err != nil {
		return
	}
	w.logs[p] = log
	w.err = errors.Join(log.bootstrap(w.net.Documents), log.applyFillerStatement())
}

func loadLogKey(p *network.Party) (*keys.Private, error) {
	file := filepath.Join(network.FolderOf(p), ceremony.GroupDir, keys.PurposeLog+ceremony.KeyExt)
	return keys.Load(file, keys.PurposeLog, []byte(network.Passphrase))
}

// finish closes a party's log. XA's becomes the data of a node, and the others become exports.
func (w *historyWriter) finish(ctx context.Context, p *network.Party, log *partyLog) (err error) {
	var state []byte
	head := tlog.Checkpoint{Origin: tlog.Origin(string(p.Code), 1)}
	log.store.View(func(s *ledger.State) {
		head.Size, head.Root = s.Size(), s.Root()
		state, err = s.Snapshot()
	})
	if err := errors.Join(err, log.store.BuildIndex(ctx), log.store.Close()); err != nil {
		return err
	}
	if p == w.net.Parties[0] {
		w.Entries = head.Size
		return seedRaft(log.node, state, head.Size)
	}

	note, err := tlog.SignCheckpoint(head, log.key)
	if err != nil {
		return err
	}
	files, err := tlog.Open(filepath.Join(network.DataDir(log.node), "ledger"))
	if err != nil {
		return err
	}
	defer files.Close()
	exports := filepath.Join(w.Dir, "exports")
	if err := os.MkdirAll(exports, 0o700); err != nil {
		return err
	}
	return export.WriteFullExport(filepath.Join(exports, string(p.Code)), files, note, nil)
}

// apply gives a command to a party's ledger, a moment after the last one.
func (w *historyWriter) apply(p *network.Party, c *ledger.Command) (*ledger.Result, error) {
	w.now += 5
	log := w.logs[p]
	log.stampAt(c, w.now)
	result, err := log.apply(c)
	if err == nil && result.Reject != "" {
		err = fmt.Errorf("%s rejects it: %s", p.Code, result.Reject)
	}
	return result, err
}

// prove signs the tender or receipt of the statement that a command has logged.
func (w *historyWriter) prove(p *network.Party, r *ledger.Result, of *hotline.Of) ([]byte, error) {
	claims := hotline.Claims{Party: p.Code, Generation: 1, Statement: r.ID, Index: r.Index,
		Time: r.Entry.Time, Voters: 1, Of: of}
	return hotline.SignReceipt(claims, w.net.Documents.Convention().ID, r.Root, r.Path, w.logs[p].key)
}

// say signs a letter, and logs it at its author's party and at each addressee. After an error it
// returns an empty statement.
func (w *historyWriter) say(author *network.Officer, l network.Letter) *hotline.Statement {
	if w.err != nil {
		return new(hotline.Statement)
	}
	l.Issued, l.Precedence = w.now, hotline.Priority
	st, err := author.Sign(l)
	if err == nil && l.With != nil {
		st, err = network.Countersign(st.Raw, l.With)
	}
	if err == nil {
		err = w.deliver(author.Party, st)
	}
	if err != nil {
		w.err = fmt.Errorf("%s of %s: %w", l.Kind, author.Name, err)
		return new(hotline.Statement)
	}
	return st
}

// deliver does what the nodes do with a statement: submit, tender, receive and receipt.
func (w *historyWriter) deliver(from *network.Party, st *hotline.Statement) error {
	submitted, err := w.apply(from, &ledger.Command{Type: ledger.Submit, Statement: st.Raw})
	if err != nil || len(st.Header.To) == 0 {
		return err
	}
	sent := submitted.Content.(*hotline.Sent)
	sender := hotline.MustMarshal(hotline.SenderEntryOf(submitted.Entry, sent))
	tender, err := w.prove(from, submitted, nil)
	if err != nil {
		return err
	}

	for _, code := range st.Header.To {
		to := w.net.Party(code)
		received, err := w.apply(to,
			&ledger.Command{Type: ledger.Receive, Statement: st.Raw, Sender: sender, Tender: tender})
		if err != nil {
			return err
		}
		receipt, err := w.prove(to, received, &hotline.Of{Party: from.Code, Generation: 1,
			Index: submitted.Index, Sequence: sent.SequenceFor(code), Salt: received.Entry.Salt,
			Marks: received.Content.(*hotline.Received).Marks})
		if err != nil {
			return err
		}
		_, err = w.apply(from, &ledger.Command{Type: ledger.Receipt, Tender: tender, Receipt: receipt})
		if err != nil {
			return err
		}
	}
	return nil
}
