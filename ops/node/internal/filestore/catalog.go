package filestore

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

const (
	// maxMentions limits the statements in a catalog, and maxMentionsOfPeer those of one peer. Ten
	// busy years have about 50,000.
	maxMentions       = 1 << 19
	maxMentionsOfPeer = 1 << 17
	// maxMentionsOfFile limits those of one file, which are all read for each piece that a reader
	// gets. It allows two for each party.
	maxMentionsOfFile = 2 * hotline.MaxParties
	// maxKeys limits the sealing keys that a catalog remembers.
	maxKeys = 1024
	// unlistedBits is the size of the filter of the files whose statements found no room.
	unlistedBits = 1 << 23
)

// mention is a logged statement that names a file.
type mention struct {
	_     struct{} `cbor:",toarray"`
	Entry uint64
	At    hotline.Time
	From  hotline.Party
	Case  hotline.CaseID
	Size  uint64      // of the sealed file, as the statement has it
	Label hotline.TLP // that the statement gives the file
}

// catalog lists the statements of the whole log that name each file. Unlike fileRefIndex, it knows
// no quota and merges nothing, because each statement may keep the file from a reader, or on the
// disk. It holds neither the name nor the key of a file.
type catalog struct {
	mu sync.Mutex
	catalogData
	byParty  map[hotline.Party]int
	count    int
	complete bool // it has reached the end of the log since it was loaded or reset
	unsaved  bool
}

// catalogData is the part of a catalog that is saved, so that a start need not decrypt years of
// statements again.
type catalogData struct {
	Scanned uint64     `cbor:"1,keyasint"` // log entries below this index have been searched
	Last    hotline.ID `cbor:"2,keyasint"` // SHA-256 of the last of them
	// Files holds each file's statements in log order. A slice is only ever appended to.
	Files map[hotline.ID][]mention `cbor:"3,keyasint"`
	// Keys says for our sealing keys whether they opened the statements that were sealed to them.
	Keys map[keys.ID]bool `cbor:"4,keyasint"`
	// Unlisted is a Bloom filter of the files that a statement names for which there was no room.
	Unlisted []byte `cbor:"5,keyasint"`
	Full     bool   `cbor:"6,keyasint"` // the limit of the whole catalog, or of a peer, was reached
}

// reset replaces the content of the catalog.
func (c *catalog) reset(data catalogData) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if data.Files == nil || data.Keys == nil {
		data = catalogData{Files: map[hotline.ID][]mention{}, Keys: map[keys.ID]bool{}}
	}
	c.catalogData = data
	c.byParty = map[hotline.Party]int{}
	c.count = 0
	c.complete = false
	for _, list := range c.Files {
		for _, m := range list {
			c.byParty[m.From]++
			c.count++
		}
	}
}

// add records a statement. No peer can use up the room for ours.
func (c *catalog) add(file hotline.ID, m mention, ours bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsaved = true
	full := c.count >= maxMentions || !ours && (c.byParty[m.From] >= maxMentionsOfPeer || c.count >= maxMentions/4*3)
	namedTooOften := len(c.Files[file]) >= maxMentionsOfFile
	if full || namedTooOften {
		if c.Unlisted == nil {
			c.Unlisted = make([]byte, unlistedBits/8)
		}
		bit := unlistedBit(file)
		c.Unlisted[bit/8] |= 1 << (bit % 8)
	}
	c.Full = c.Full || full
	if full || namedTooOften && !ours {
		return
	}
	c.Files[file] = append(c.Files[file], m)
	c.byParty[m.From]++
	c.count++
}

func unlistedBit(file hotline.ID) uint32 { return binary.LittleEndian.Uint32(file[:]) % unlistedBits }

// lookup returns the statements that name a file. mayBeMore is set if the log may have others that
// this node can open.
func (c *catalog) lookup(file hotline.ID) (list []mention, mayBeMore bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	bit := unlistedBit(file)
	unlisted := int(bit/8) < len(c.Unlisted) && c.Unlisted[bit/8]&(1<<(bit%8)) != 0
	return c.Files[file], unlisted || !c.complete
}

// all returns the statements of every file.
func (c *catalog) all() map[hotline.ID][]mention {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.Files)
}

// noteKey records whether a key has opened a statement. A failure is never overwritten, since the
// statement is still missing.
func (c *catalog) noteKey(id keys.ID, opens bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	opened, known := c.Keys[id]
	if known && (opens || !opened) {
		return
	}
	if !known && len(c.Keys) >= maxKeys {
		id = keys.ID{} // stands for all that do not fit, and opens nothing
		opens = false
	}
	c.Keys[id] = opens
	c.unsaved = true
}

// lacksKey reports whether a statement could not be read for lack of a key. It may name any file.
func (c *catalog) lacksKey() bool {
	return slices.Contains(slices.Collect(maps.Values(c.usedKeys())), false)
}

func (c *catalog) usedKeys() map[keys.ID]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.Keys)
}

func (c *catalog) isComplete() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.complete
}

func (c *catalog) isFull() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Full
}

// position returns how many entries have been searched, and the hash of the last.
func (c *catalog) position() (scanned uint64, last hotline.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Scanned, c.Last
}

func (c *catalog) advance(scanned uint64, last hotline.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Scanned = scanned
	c.Last = last
}

func (c *catalog) markComplete() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.complete = true
}

// save writes the catalog after its SHA-256. Nobody may change it meanwhile.
func (c *catalog) save(path string) error {
	raw, err := cbor.Marshal(c.catalogData)
	if err != nil {
		return err
	}
	sum := sha256.Sum256(raw)
	if err := keys.Replace(path, append(sum[:], raw...), 0o600); err != nil {
		return err
	}
	c.unsaved = false
	return nil
}

// readCatalog reads what save has written.
func readCatalog(path string) (data catalogData, _ error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return data, err
	}
	sum, raw := raw[:min(len(raw), sha256.Size)], raw[min(len(raw), sha256.Size):]
	if actual := sha256.Sum256(raw); !bytes.Equal(sum, actual[:]) {
		return data, errors.New("it differs from its hash")
	}
	mode, err := cbor.DecOptions{MaxArrayElements: maxMentions, MaxMapPairs: maxMentions}.DecMode()
	if err != nil {
		return data, err
	}
	if err := mode.Unmarshal(raw, &data); err != nil {
		return catalogData{}, err
	}
	return data, nil
}
