// Package kept stores what a desk has submitted, until it has seen every receipt. Nodes that go
// back to a snapshot or a backup lose what came after it, and then only the desks know. Start at
// [Store].
//
// Package officer adds the records, and package query compares them with the log. Several processes
// may share a store: each record is a file, and is replaced atomically.
package kept

import (
	"cmp"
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
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/seq"
)

const (
	// dir is the subdirectory of home that holds the records.
	dir = "submitted"
	// MaxRecords limits a store. A request with its list to each of 192 states needs 384.
	MaxRecords = 1024
	// maxFile has room for a warning, its detection and its assessment, and for their bodies.
	maxFile = 8 * hotline.MaxStatement
)

// Keeps reports whether a desk keeps a statement. One without an addressee gets no receipt. A lost
// acknowledgement needs no record, because its duty is open again, and rings.
func Keeps(h *hotline.Header) bool {
	return len(h.To) > 0 && h.Kind != hotline.KindAcknowledgement
}

// Record is a statement or a draft that our group has taken from this desk.
type Record struct {
	Raw []byte `cbor:"1,keyasint"`
	// Index is the statement's entry in the log, or 0 for a draft that was not seen released.
	Index uint64       `cbor:"2,keyasint,omitempty"`
	Taken hotline.Time `cbor:"3,keyasint"` // when the group took it
	// Before is the newest statement of the log when a draft was taken. A withdrawal leaves no
	// entry, so a draft counts as lost only if that statement is gone too.
	Before hotline.ID `cbor:"4,keyasint,omitzero"`
	// Received lists the addressees whose receipt this desk has seen.
	Received []hotline.Party `cbor:"5,keyasint,omitempty"`
	// Lost is when this desk found that the nodes lack it, or 0.
	Lost hotline.Time `cbor:"6,keyasint,omitempty"`
	// Basis holds the detection and the assessment of a warning, without which no ledger takes it.
	Basis [][]byte `cbor:"7,keyasint,omitempty"`
	// Bodies holds the bodies of the statement and its basis; see [Record.SealBodies].
	Bodies []byte `cbor:"8,keyasint,omitempty"`

	Statement *hotline.Statement `cbor:"-"` // Raw, parsed
}

// IsDraft reports whether this desk has never seen the statement in the log.
func (r *Record) IsDraft() bool { return r.Index == 0 }

// Awaited returns the addressees whose receipt this desk has not seen.
func (r *Record) Awaited() []hotline.Party {
	return seq.Without(r.Statement.Header.To, r.Received...)
}

// FirstID returns the id under which a statement was first signed. One that is written anew names
// that id in Supersedes, so all attempts to send one content have the same.
func FirstID(st *hotline.Statement) hotline.ID { return *cmp.Or(st.Header.Supersedes, &st.ID) }

// Bodies holds encoded bodies by the id of their statement, in hexadecimal.
type Bodies map[string][]byte

// Add adds the body of a statement, unless it is nil.
func (b Bodies) Add(id hotline.ID, body hotline.Body) {
	if body != nil {
		b[id.String()] = hotline.MustMarshal(body)
	}
}

// Of returns the body of a statement, or nil if it is sealed and b lacks it.
func (b Bodies) Of(st *hotline.Statement) hotline.Body {
	encoded := st.Payload
	if st.Header.Kind.Rules().Sealed {
		encoded = b[st.ID.String()]
	}
	body, err := hotline.DecodeBody(st.Header.Kind, encoded)
	if err != nil {
		return nil
	}
	return body
}

// SealBodies stores bodies in the record. A desk cannot open the statement itself: only nodes can,
// and they open only what they hold.
func (r *Record) SealBodies(key *home.SealingKey, b Bodies) {
	r.Bodies = key.Seal(r.Statement.ID.String(), hotline.MustMarshal(b))
}

// OpenBodies returns the bodies, or nil if none of the keys has sealed them.
func (r *Record) OpenBodies(candidates ...home.SealingKey) (b Bodies) {
	plain := home.Unseal(r.Statement.ID.String(), r.Bodies, candidates...)
	if hotline.Unmarshal(plain, &b, maxFile) != nil {
		return nil
	}
	return b
}

// Store is the folder of records in an officer's home.
type Store struct{ dir string }

// In returns the store of a home directory.
func In(home string) Store { return Store{filepath.Join(home, dir)} }

// changing keeps a check from overwriting what a submission of the same process has just stored.
var changing sync.Mutex

func (s Store) path(id hotline.ID) string { return filepath.Join(s.dir, id.String()) }

func (s Store) names() (names []string, _ error) {
	entries, err := os.ReadDir(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") { // not a temporary file of an interrupted write
			names = append(names, e.Name())
		}
	}
	return names, err
}

// Count returns the number of records.
func (s Store) Count() int {
	names, _ := s.names() // List reports the error
	return len(names)
}

// List returns the records in the order of signing. A damaged file is an error, and hides no other.
func (s Store) List() (list []*Record, failed error) {
	names, failed := s.names()
	for _, name := range names {
		path := filepath.Join(s.dir, name)
		switch r, err := read(path); {
		case err == nil:
			list = append(list, r)
		case !errors.Is(err, fs.ErrNotExist):
			failed = errors.Join(failed,
				fmt.Errorf("the copy of a statement cannot be read (%w): check that it has arrived, and remove %s", err, path))
		}
	}
	slices.SortStableFunc(list, func(a, b *Record) int {
		return cmp.Compare(a.Statement.Header.Issued, b.Statement.Header.Issued)
	})
	return list, failed
}

func read(path string) (*Record, error) {
	b, err := chain.ReadFile(path, maxFile)
	if err != nil {
		return nil, err
	}
	r := new(Record)
	if err := hotline.Unmarshal(b, r, maxFile); err != nil {
		return nil, err
	}
	r.Statement, err = hotline.Parse(r.Raw)
	return r, err
}

func (s Store) write(r *Record) error {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return err
	}
	return keys.Replace(s.path(r.Statement.ID), hotline.MustMarshal(r), 0o600)
}

// Add stores the record of a submission, and removes those that it replaces. In a full store it
// drops the least urgent record, and returns an error that names it.
func (s Store) Add(r *Record) error {
	changing.Lock()
	defer changing.Unlock()
	if old, err := read(s.path(r.Statement.ID)); err == nil {
		r.Received = old.Received
		if r.Bodies == nil || len(r.Basis) < len(old.Basis) {
			r.Basis, r.Bodies = old.Basis, old.Bodies
		}
	}
	if err := s.write(r); err != nil {
		return err
	}

	h := &r.Statement.Header
	if h.Supersedes == nil && !isList(h.Kind) && s.Count() <= MaxRecords {
		return nil
	}
	list, _ := s.List() // each check reports a damaged file
	var others []*Record
	for _, old := range list {
		if old.Statement.ID == r.Statement.ID {
			continue
		}
		if !old.IsOutdatedBy(r.Statement) || !seq.Covers(h.To, old.Awaited()) {
			others = append(others, old)
		} else if err := s.Remove(old.Statement.ID); err != nil {
			return err
		}
	}
	if len(others) < MaxRecords {
		return nil
	}

	dropped := slices.MinFunc(others, compareWorth).Statement.ID
	return errors.Join(s.Remove(dropped), fmt.Errorf("%d statements of this desk wait for a receipt, so it keeps no copy of %s any more: "+
		"hotline status shows which line is down", MaxRecords, dropped.Short()))
}

// isList reports whether only the newest statement of a kind counts.
func isList(k hotline.Kind) bool { return k == hotline.KindContacts || k == hotline.KindNetworks }

// IsOutdatedBy reports whether st is the statement of r, was written in its place, or is
// a newer list of the same kind.
func (r *Record) IsOutdatedBy(st *hotline.Statement) bool {
	h, before := &st.Header, &r.Statement.Header
	isNewerList := isList(h.Kind) && h.Kind == before.Kind && h.Status == before.Status && h.Issued >= before.Issued
	return isNewerList || FirstID(st) == FirstID(r.Statement)
}

// compareWorth puts first what a full store can best do without. An alarm goes last.
func compareWorth(a, b *Record) int {
	x, y := &a.Statement.Header, &b.Statement.Header
	return cmp.Or(cmp.Compare(min(a.Lost, 1), min(b.Lost, 1)), cmp.Compare(y.Status, x.Status),
		cmp.Compare(y.Precedence, x.Precedence))
}

// Update stores what a check has learnt about a record that List returned, or removes the record if
// nothing is awaited. It does nothing if that was dismissed or submitted again meanwhile.
func (s Store) Update(listed, next *Record) error {
	changing.Lock()
	defer changing.Unlock()
	now, err := read(s.path(listed.Statement.ID))
	if err != nil || now.Taken != listed.Taken || now.Index != listed.Index {
		return nil
	}
	if len(next.Awaited()) == 0 {
		return s.Remove(listed.Statement.ID)
	}
	return s.write(next)
}

// Remove removes a record, if there is one.
func (s Store) Remove(id hotline.ID) error {
	if err := os.Remove(s.path(id)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
