package bench

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/testnet/network"
)

const (
	// In a convention of AgedParties idle parties, each log grows by agedDay entries a day.
	AgedParties, agedDay = 20, 1600
	// AgedSpan is the period that the log covers. It is less than ten years because officers' keys
	// expire.
	AgedSpan = 4 * 365 * 24 * time.Hour
	// agedTail is how many of the newest entries are left out of the search index, to imitate the
	// worst case after a crash.
	agedTail = 16_000
	// watchRounds is the number of line tests in each direction between two watch tests.
	watchRounds = 4 * (AgedParties - 1)
)

// syntheticLog appends synthetic entries of an idle party to a log, bypassing the ledger, since
// real signatures and decisions would take hours. The entries have the real form, mix and size.
// Line tests are copies with a new time that share one tender and receipt per party, so an audit
// would reject them.
type syntheticLog struct {
	Net      *network.Network
	Self     *network.Party
	log      *tlog.Store
	batch    [][]byte
	At, step hotline.Time
	Rounds   int
	proofs   map[hotline.Party][]byte
	copies   map[copyKey][]byte
	err      error // the first error while generating entries
}

type copyKey struct {
	kind     hotline.Kind
	from, to hotline.Party
}

// copyTime is the placeholder for the timestamp in a statement template.
const copyTime hotline.Time = 0x0123456789ab

func (a *syntheticLog) keepFirstError(err error) {
	if a.err == nil {
		a.err = err
	}
}

func (a *syntheticLog) size() uint64 { return a.log.Size() + uint64(len(a.batch)) }

func (a *syntheticLog) addEntry(t hotline.EntryType, peer *network.Party, content any) {
	var salt [16]byte
	_, _ = rand.Read(salt[:]) // crypto/rand.Read never returns an error
	a.At += a.step
	raw, err := hotline.EncodeEntry(t, a.At, salt, hotline.PairScope(a.Self.Code, peer.Code), hotline.Outside, content)
	a.keepFirstError(err)
	a.batch = append(a.batch, raw)
}

// placeholderProof returns a signed proof of realistic size, which is reused for all tenders and
// receipts of a party.
func (a *syntheticLog) placeholderProof(p *network.Party) []byte {
	if a.proofs[p.Code] == nil {
		c := hotline.Claims{Party: p.Code, Generation: 1, Statement: hotline.ID{1}, Index: 0x155555,
			Time: a.At, Voters: 1}
		raw, err := hotline.SignReceipt(c, a.Net.Documents.Convention().ID, tlog.Hash{}, make([]tlog.Hash, 11),
			network.RootKeyOf(p))
		a.keepFirstError(err)
		a.proofs[p.Code] = raw
	}
	return a.proofs[p.Code]
}

// sign returns a signed statement with the status TEST. re is the statement that it answers, or
// nil.
func (a *syntheticLog) sign(kind hotline.Kind, from, to *network.Party, at hotline.Time, re *hotline.ID) []byte {
	c, key := a.Net.Documents.Convention(), network.KeyOf(from.Officer("L1"))
	h := hotline.Header{Kind: kind, Status: hotline.Test, Precedence: hotline.Immediate, TLP: hotline.TLPAmber,
		From: from.Code, To: []hotline.Party{to.Code}, Authors: []keys.ID{key.Public().ID()}, Re: re,
		Convention: c.ID, ConventionVersion: c.Version, Directory: 1, Issued: at}
	var payload []byte
	var err error
	if kind.Rules().Sealed {
		var readers []seal.Recipient
		for _, p := range []*network.Party{from, to} {
			readers = append(readers,
				seal.Recipient{Party: string(p.Code), Key: a.Net.Documents.Directory(p.Code).Sealing})
		}
		payload, h.Commitment, err = seal.SealBody(hotline.MustMarshal(&hotline.Note{}),
			hotline.BodyContext(c.ID, h.From, h.Status), readers)
		a.keepFirstError(err)
	} else {
		h.Cause, payload = a.size(), hotline.MustMarshal(&hotline.LineTest{Serial: 1, Node: from.Nodes[0].Name})
	}
	raw, err := hotline.Sign(h, payload, key)
	a.keepFirstError(err)
	return raw
}

// copyWithCurrentTime returns a line test or reply with the log's current time, and so with a new
// id. It patches a cached statement, because signing each one would be too slow.
func (a *syntheticLog) copyWithCurrentTime(kind hotline.Kind, from, to *network.Party, re *hotline.ID) []byte {
	key := copyKey{kind, from.Code, to.Code}
	if a.copies[key] == nil {
		a.copies[key] = a.sign(kind, from, to, copyTime, re)
	}
	bigEndian := func(t hotline.Time) []byte { return binary.BigEndian.AppendUint64(nil, uint64(t)) }
	return bytes.Replace(a.copies[key], bigEndian(copyTime), bigEndian(a.At), 1)
}

// addDeliveryEntries logs a statement as sent and receipted, or as received.
func (a *syntheticLog) addDeliveryEntries(raw []byte, from, to *network.Party) {
	sent := hotline.Sent{Sequences: []hotline.Sequence{{To: to.Code, N: a.size()}}, Directory: 1,
		Convention: 1, Voters: 1}
	if from != a.Self {
		sender := hotline.SenderEntry{Time: a.At, Scope: hotline.PairScope(from.Code, to.Code), Sent: sent}
		a.addEntry(hotline.EntryReceived, from, &hotline.Received{Statement: raw, Sender: hotline.MustMarshal(&sender),
			Tender: a.placeholderProof(from), Voters: 1})
		return
	}
	sent.Statement = raw
	a.addEntry(hotline.EntrySent, to, &sent)
	a.addEntry(hotline.EntryReceipted, to, &hotline.Receipted{Statement: hotline.ID{1}, Index: a.size() - 1,
		Tender: a.placeholderProof(from), Receipt: a.placeholderProof(to)})
}

// addLineTests logs a line test in each direction, and now and then two acknowledged watch tests.
func (a *syntheticLog) addLineTests() {
	a.Rounds++
	peer := a.Net.Parties[1+a.Rounds%(len(a.Net.Parties)-1)]
	a.addEntry(hotline.EntryDue, peer, &hotline.Due{Duty: hotline.DutyLineTest, Peer: peer.Code, Due: a.At,
		Clock: a.size(), Permille: hotline.Deadline, Office: "line"})
	for _, ends := range [][2]*network.Party{{a.Self, peer}, {peer, a.Self}} {
		from, to := ends[0], ends[1]
		a.addDeliveryEntries(a.copyWithCurrentTime(hotline.KindLineTest, from, to, nil), from, to)
		a.addDeliveryEntries(a.copyWithCurrentTime(hotline.KindLineReply, to, from, &hotline.ID{1}), to, from)
		if a.Rounds%(watchRounds+1) != 0 {
			continue
		}
		test, err := hotline.Parse(a.sign(hotline.KindWatchTest, from, to, a.At, nil))
		if a.keepFirstError(err); err == nil {
			a.addDeliveryEntries(test.Raw, from, to)
			a.addDeliveryEntries(a.sign(hotline.KindAcknowledgement, to, from, a.At, &test.ID), to, from)
		}
	}
}

// fillToSize appends synthetic entries until the log has entryCount entries. It returns the tree's
// frontier, and a checkpoint of the log as it was a day earlier.
func (a *syntheticLog) fillToSize(ctx context.Context,
	entryCount uint64) (tree tlog.Frontier, dayBeforeEnd tlog.Checkpoint, err error) {
	if a.log, err = tlog.Open(filepath.Join(network.DataDir(a.Self.Nodes[0]), "ledger")); err != nil {
		return tree, dayBeforeEnd, err
	}
	for a.log.Size() < entryCount && a.err == nil {
		for a.batch = a.batch[:0]; len(a.batch) < 1024 && a.size() < entryCount; {
			a.addLineTests()
		}
		a.batch = a.batch[:min(uint64(len(a.batch)), entryCount-a.log.Size())]
		a.keepFirstError(ctx.Err())
		a.keepFirstError(a.log.Append(a.batch...))
	}
	dayBeforeEnd = tlog.Checkpoint{Origin: tlog.Origin(string(a.Self.Code), 1),
		Size: entryCount - min(agedDay, entryCount/2)}
	dayBeforeEnd.Root, err = a.log.RootAt(dayBeforeEnd.Size)
	return a.log.Frontier(), dayBeforeEnd, errors.Join(a.err, err, a.log.Sync(), a.log.Close())
}

// agedLog is the data directory of a node with a long log.
type agedLog struct {
	oldest    hotline.ID    // a real statement at the start of the log
	yesterday string        // directory with the log as it was a day before
	indexing  time.Duration // time taken to build the index from scratch
}

// withStore calls f with the store of a stopped node.
func withStore(n *network.Node, f func(*store.Store) error) error {
	s, err := store.Open(network.DataDir(n), slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {})
	if err != nil {
		return err
	}
	return errors.Join(f(s), s.Close())
}

// writeBackdatedLog writes a log of entryCount entries for the first party's only node: documents
// and a ladder through the real ledger, then synthetic entries.
func writeBackdatedLog(ctx context.Context, w *network.Network, entryCount uint64) (*agedLog, error) {
	p := w.Parties[0]
	n, result := p.Nodes[0], new(agedLog)
	g := &logGrower{node: n, author: p.Officer("A1"), at: network.Now() - hotline.Time(AgedSpan.Milliseconds())}
	var state []byte
	err := withStore(n, func(s *store.Store) error {
		g.store = s
		if err := g.bootstrap(w.Documents); err != nil {
			return err
		}
		err := g.applyFillerStatement()
		if err == nil {
			s.View(func(s *ledger.State) { state, err = s.Snapshot() })
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	a := &syntheticLog{Net: w, Self: p, At: g.at, step: (network.Now() - g.at) / hotline.Time(entryCount+32),
		proofs: map[hotline.Party][]byte{}, copies: map[copyKey][]byte{}}
	if _, _, err := a.fillToSize(ctx, entryCount-min(agedTail, entryCount/2)); err != nil {
		return nil, err
	}
	began := time.Now()
	if err := withStore(n, func(s *store.Store) error { return s.BuildIndex(ctx) }); err != nil {
		return nil, err
	}
	result.oldest, result.indexing = g.last, time.Since(began)
	tree, yesterday, err := a.fillToSize(ctx, entryCount)
	if err != nil {
		return nil, err
	}
	result.yesterday = filepath.Join(w.Dir, "yesterday")
	return result, errors.Join(seedRaftState(n, state, tree, a.At), symlinkExport(n, result.yesterday, yesterday))
}

// seedRaftState initialises the node's Raft group with a ledger state, after replacing its tree and
// time by those of the synthetic log.
func seedRaftState(n *network.Node, state []byte, tree tlog.Frontier, at hotline.Time) error {
	var fields map[string]cbor.RawMessage
	err := cbor.Unmarshal(state, &fields)
	if err != nil {
		return err
	}
	fields["Time"], fields["Backed"] = hotline.MustMarshal(at), hotline.MustMarshal(at)
	if fields["Tree"], err = cbor.Marshal(tree); err != nil {
		return err
	}
	if state, err = cbor.Marshal(fields); err != nil {
		return err
	}
	return seedRaft(n, state, tree.Size)
}

// seedRaft initialises the node's Raft group with a ledger state. All entries count as verified, as
// on a node that had been running all along.
func seedRaft(n *network.Node, state []byte, entries uint64) error {
	verified := store.OpenNumber(filepath.Join(network.DataDir(n), "verified"))
	verified.Store(entries)
	return errors.Join(verified.Save(), replica.Seed(filepath.Join(network.DataDir(n), "raft"),
		replica.Server{ID: n.Name, Address: n.Addr}, bytes.NewReader(state), slog.New(slog.DiscardHandler)))
}

// symlinkExport makes a directory that serves as an earlier export, without a second copy of the
// log.
func symlinkExport(n *network.Node, dir string, c tlog.Checkpoint) error {
	key, err := loadLogKey(network.PartyOf(n))
	if err != nil {
		return err
	}
	note, err := tlog.SignCheckpoint(c, key)
	if err != nil {
		return err
	}
	return errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "checkpoint"), note, 0o600),
		os.Symlink(filepath.Join(network.DataDir(n), "ledger", "tile"), filepath.Join(dir, "tile")))
}
