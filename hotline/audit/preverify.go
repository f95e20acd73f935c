package audit

import (
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/ledger"
)

// Limits on the memory used while a log is read.
const (
	maxKeyring   = 1 << 16 // cached public keys; the cache is cleared when it grows beyond this
	maxSentBytes = 8 << 20 // limits the cache of sent entries, which later receipts refer to
)

// decodedLeaf is one leaf of an export. A worker decodes it and checks its signatures before the
// replay takes it in log order.
type decodedLeaf struct {
	export.Leaf
	entry       *hotline.Entry
	content     any
	err         error // err is set if the entry cannot be decoded.
	preverified preverification
}

// preverification holds what workers can find out about an entry without the ledger's state. A
// key's ID is its hash, so they can verify a signature before the state confirms the key. The state
// is consulted later, in log order, so the result equals that of a sequential run.
type preverification struct {
	st     *hotline.Statement // the statement in a sent, received or brought entry
	sender *hotline.SenderEntry
	proof  *hotline.Receipt // the tender of a received entry, or the receipt of a receipted one
	// place is the leaf in the other party's log that the tender or receipt signs.
	place    *signedLeaf
	sent     *hotline.Sent      // received and receipted entries: the numbers and marks of the sender
	sentTime hotline.Time       // receipted entries only: when the statement was sent
	own      *hotline.Statement // receipted entries only: the statement that was sent
	log      keys.Public        // log key under which the proof verifies
	// receipted entries only: root of the audited log's tree according to the tender
	tendered tlog.Hash
	verified bool // all signatures are valid; the state has yet to confirm the keys
}

// signedLeaf is one leaf in another party's log, as that party signed it.
type signedLeaf struct {
	party      hotline.Party
	generation uint64
	index      uint64
	time       hotline.Time
	leaf, root tlog.Hash
}

// keyring caches the public keys of every directory read so far, verified or not.
type keyring struct {
	mu   sync.RWMutex
	keys map[keys.ID]keys.Public
	logs map[hotline.Party][]directoryLogKey
}

type directoryLogKey struct {
	number uint64
	key    keys.Public
}

func newKeyring() *keyring {
	return &keyring{keys: map[keys.ID]keys.Public{}, logs: map[hotline.Party][]directoryLogKey{}}
}

// addDirectoryKeys caches the keys of a directory, and ignores any other document.
func (r *keyring) addDirectoryKeys(document []byte) {
	st, err := hotline.Parse(document)
	if err != nil || st.Header.Kind != hotline.KindDirectory {
		return
	}
	body, err := st.OpenBody()
	if err != nil {
		return
	}
	d := body.(*hotline.Directory)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.keys) > maxKeyring {
		clear(r.keys)
		clear(r.logs)
	}
	r.keys[d.Service.ID()] = d.Service
	for _, o := range d.Officers {
		r.keys[o.Key.ID()] = o.Key
	}
	list := append(r.logs[d.Party], directoryLogKey{d.Number, d.Log})
	if len(list) > hotline.DirectoryMemory {
		list = list[1:]
	}
	r.logs[d.Party] = list
}

func (r *keyring) find(id keys.ID) (keys.Public, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	k, ok := r.keys[id]
	return k, ok
}

// logKeys returns the log keys of p in the order in which they were read. The slice is never
// changed.
func (r *keyring) logKeys(p hotline.Party) []directoryLogKey {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.logs[p]
}

// sentEntry is the entry of a statement that the log's owner sent. The first worker that needs it
// decodes it.
type sentEntry struct {
	raw     []byte
	once    sync.Once
	entry   *hotline.Entry
	content any
	err     error // err is set if the entry cannot be decoded.
	st      *hotline.Statement
	bad     error // set if the entry holds no valid statement
}

// decodeOnce parses the entry on the first call, and returns o.
func (o *sentEntry) decodeOnce() *sentEntry {
	o.once.Do(func() {
		if o.entry, o.content, o.err = hotline.DecodeEntry(o.raw); o.err != nil {
			o.bad = o.err
			return
		}
		if sent, ok := o.content.(*hotline.Sent); ok {
			o.st, o.bad = hotline.Parse(sent.Statement)
			return
		}
		o.bad = hotline.Refuse(hotline.CodeReceipt, "the local entry is not a statement")
	})
	return o
}

// sentEntryOverhead estimates the memory of a decoded sentEntry, apart from its raw bytes.
const sentEntryOverhead = 2 << 10

// sentCache caches the newest sent entries by index.
type sentCache struct {
	mu    sync.Mutex
	at    map[uint64]*sentEntry
	queue []uint64
	bytes int
}

func (c *sentCache) add(index uint64, raw []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at[index] = &sentEntry{raw: raw}
	c.queue = append(c.queue, index)
	c.bytes += len(raw) + sentEntryOverhead
	for c.bytes > maxSentBytes && len(c.queue) > 1 {
		c.bytes -= len(c.at[c.queue[0]].raw) + sentEntryOverhead
		delete(c.at, c.queue[0])
		c.queue = c.queue[1:]
	}
}

func (c *sentCache) find(index uint64) *sentEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at[index]
}

// preverifier decodes entries and verifies their signatures ahead of the replay. It is safe for
// concurrent use.
type preverifier struct {
	generation uint64
	convention hotline.ID
	keyring    *keyring
	sent       sentCache
	// reread loads a sent entry from the export again after the cache has evicted it.
	reread func(index uint64) ([]byte, error)
}

// mayBeEntryType reports, without decoding, whether an entry may be of type t. An entry is a CBOR
// array whose first element, one byte long, is the type.
func mayBeEntryType(raw []byte, t hotline.EntryType) bool {
	return len(raw) > 1 && raw[1] == byte(t)
}

// cacheKeysAndSentEntries caches the keys and sent entries that later leaves need. It must be
// called in log order, before a worker gets the leaf.
func (x *preverifier) cacheKeysAndSentEntries(l export.Leaf) {
	switch {
	case mayBeEntryType(l.Raw, hotline.EntrySent):
		x.sent.add(l.Index, l.Raw)
	case mayBeEntryType(l.Raw, hotline.EntryDocument):
		if _, content, err := hotline.DecodeEntry(l.Raw); err == nil {
			if d, ok := content.(*hotline.Document); ok {
				x.keyring.addDirectoryKeys(d.Raw)
			}
		}
	}
}

// loadSentEntry returns the decoded sent entry at index, from the cache or the export.
func (x *preverifier) loadSentEntry(index uint64) (*sentEntry, error) {
	o := x.sent.find(index)
	if o == nil {
		raw, err := x.reread(index)
		if err != nil {
			return nil, err
		}
		o = &sentEntry{raw: raw}
	}
	return o, o.decodeOnce().bad
}

// sentEntryLookup returns the function with which the ledger looks up sent entries while it judges
// the entry at currentIndex. The function refuses that index and later ones, although workers may
// already have cached them.
func (x *preverifier) sentEntryLookup(currentIndex uint64) func(sentIndex uint64) (*ledger.Own, error) {
	return func(sentIndex uint64) (*ledger.Own, error) {
		if sentIndex >= currentIndex {
			return nil, hotline.Refuse(hotline.CodeReceipt, "entry %d does not stand before it", sentIndex)
		}
		o, err := x.loadSentEntry(sentIndex)
		if err != nil {
			return nil, err
		}
		return ledger.OwnOf(o.st, o.entry, o.content.(*hotline.Sent)), nil
	}
}

// preverify decodes a leaf and fills in its preverification. It reports no failure, because the
// replay verifies every unverified leaf again and reports it then.
func (x *preverifier) preverify(it *decodedLeaf) {
	if it.Raw == nil {
		return
	}
	it.Sum()
	if mayBeEntryType(it.Raw, hotline.EntrySent) {
		o := x.sent.find(it.Index)
		if o == nil {
			o = &sentEntry{raw: it.Raw} // the sent entry was evicted from the cache
		}
		o.decodeOnce()
		it.entry, it.content, it.err, it.preverified.st = o.entry, o.content, o.err, o.st
		it.preverified.verified = x.verifyStatement(o.st) && len(o.content.(*hotline.Sent).Anchor) == 0
		return
	}
	it.entry, it.content, it.err = hotline.DecodeEntry(it.Raw)
	switch c := it.content.(type) {
	case *hotline.Received:
		x.preverifyReceived(&it.preverified, it.entry, c)
	case *hotline.Brought:
		if st, err := hotline.Parse(c.Statement); err == nil {
			it.preverified.st, it.preverified.verified = st, x.verifyStatement(st)
		}
	case *hotline.Receipted:
		x.preverifyReceipted(&it.preverified, it.Index, it.entry, c)
	}
}

// verifyStatement reports whether a statement's signatures are valid. Automatic alerts embed a
// second statement, so they are left to the replay.
func (x *preverifier) verifyStatement(st *hotline.Statement) bool {
	return st != nil && st.Header.Kind != hotline.KindAutomaticAlert && st.Verify(x.keyring.find) == nil
}

func (x *preverifier) preverifyReceived(f *preverification, e *hotline.Entry, c *hotline.Received) {
	var err error
	f.sender, f.sent, f.proof = e.Parts.Sender, &e.Parts.Sender.Sent, e.Parts.Tender
	if f.st, err = hotline.Parse(c.Statement); err != nil {
		return
	}
	leaf, err := hotline.TenderedLeaf(f.proof, f.st, f.sender)
	if err != nil {
		return
	}
	f.verified = x.verifyProof(f, leaf, x.keyring.logKeys(f.st.Header.From), f.sender.Sent.Directory) &&
		x.verifyStatement(f.st) && len(f.sender.Sent.Anchor) == 0
}

func (x *preverifier) preverifyReceipted(f *preverification, index uint64, e *hotline.Entry, c *hotline.Receipted) {
	f.proof = e.Parts.Receipt
	if f.proof.Of == nil || f.proof.Of.Index >= index {
		return
	}
	o, err := x.loadSentEntry(f.proof.Of.Index)
	if err != nil {
		return
	}
	f.sentTime, f.own, f.sent = o.entry.Time, o.st, o.content.(*hotline.Sent)
	// The error is ignored: the root is then zero, which matches no tree.
	f.tendered, _ = e.Parts.Tender.Root(tlog.LeafHash(o.raw))
	r, s := f.proof, hotline.SenderEntryOf(o.entry, f.sent)
	leaf, err := hotline.ReceiptedLeaf(r, r.Party, o.st, r.Of.Index, x.generation, s, hotline.MustMarshal(s), c.Tender)
	if err != nil {
		return
	}
	f.verified = x.verifyProof(f, leaf, x.keyring.logKeys(r.Party), 0)
}

// verifyProof reports whether one of the listed log keys signed the tender or receipt for this
// leaf, and stores that key in f.log. It tries only keys of the directory with the given number; 0
// means all directories, newest first.
func (x *preverifier) verifyProof(f *preverification, leaf tlog.Hash, logKeys []directoryLogKey,
	directoryNumber uint64) bool {
	root, err := f.proof.Root(leaf)
	if err != nil {
		return false
	}
	f.place = &signedLeaf{f.proof.Party, f.proof.Generation, f.proof.Index, f.proof.Time, leaf, root}
	for i := len(logKeys) - 1; i >= 0; i-- {
		if directoryNumber != 0 && logKeys[i].number != directoryNumber ||
			directoryNumber == 0 && i < len(logKeys)-1 && logKeys[i].key == logKeys[i+1].key {
			continue
		}
		if f.proof.VerifyRoot(root, x.convention, logKeys[i].key) == nil {
			f.log = logKeys[i].key
			return true
		}
	}
	return false
}
