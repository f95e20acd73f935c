package store

import (
	"bytes"
	"errors"
	"iter"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
)

// Entries reads a range of entries from the log files, in order. It stops at the end of the files.
func (s *Store) Entries(from, to uint64) iter.Seq2[[]byte, error] {
	entries := s.files.Entries(from, min(to, s.Size()))
	return func(yield func([]byte, error) bool) {
		entries(func(raw []byte, err error) bool { return yield(raw, s.requestScrubIfCorrupt(err)) })
	}
}

// Entry reads one entry from the files and checks its hash.
func (s *Store) Entry(i uint64) ([]byte, error) {
	if i >= s.Size() {
		return nil, hotline.Refuse(hotline.CodeNotFound, "entry %d is not on this node", i)
	}
	raw, err := s.files.Entry(i)
	return raw, s.requestScrubIfCorrupt(err)
}

// DamageSuspected receives a value after a read found wrong content in the files. Only Scrub can
// tell whether they are damaged, because a truncation under a reader looks the same.
func (s *Store) DamageSuspected() <-chan struct{} { return s.suspect }

func (s *Store) requestScrubIfCorrupt(err error) error {
	if errors.Is(err, tlog.ErrCorrupt) {
		timing.Wake(s.suspect)
	}
	return err
}

// readBatch is the number of entries read or written at once: one entry bundle of the log. Apply is
// blocked for at most one batch.
const readBatch = 256

// Committed reads a batch of entries, starting at index from, and returns a judge that can verify
// them. The list is empty while history is being fetched.
func (s *Store) Committed(from uint64) (j *ledger.Judge, list [][]byte, err error) {
	s.mu.RLock() // the read lock keeps the log files from being truncated
	defer s.mu.RUnlock()
	if s.behind {
		return nil, nil, nil
	}
	list, err = s.readEntries(from, s.state.Size())
	return s.state.Judge(), list, err
}

// readEntries reads at most readBatch entries below end. Unless the caller holds mu, it can fail
// because the files are truncated concurrently.
func (s *Store) readEntries(from, end uint64) (list [][]byte, err error) {
	if from >= min(end, s.Size()) {
		return nil, nil
	}
	for raw, err := range s.Entries(from, min(end, from+readBatch)) {
		if err != nil {
			return nil, err
		}
		list = append(list, raw)
	}
	return list, nil
}

// Own returns our statement at entry i, as needed to verify a receipt for it.
func (s *Store) Own(i uint64) (*ledger.Own, error) {
	if a := s.Recent(i); a != nil {
		return a.localStatementAt(i)
	}
	raw, err := s.Entry(i)
	if err != nil {
		return nil, err
	}
	return ledger.ReadOwn(raw)
}

// Leaf is a log entry with its inclusion proof in the tree that ends with it. Tenders and receipts
// sign that tree's root.
type Leaf struct {
	Entry   *hotline.Entry
	Content any
	Carried *ledger.Command // the statement and proofs in the entry, as a command
	Root    tlog.Hash
	Path    []tlog.Hash
}

// Leaf reads entry i from the files and computes the root from the bytes read, so that a node signs
// only entries that are on its disk. If the bytes match the copy in memory, decoding is skipped.
func (s *Store) Leaf(i uint64) (*Leaf, error) {
	raw, err := s.Entry(i)
	if err != nil {
		return nil, err
	}
	l := &Leaf{Carried: new(ledger.Command)}
	if a := s.Recent(i); a != nil && a.isStatementEntry(i) && bytes.Equal(raw, a.entryAt(i)) {
		l.Entry, l.Content, l.Carried, l.Path = a.Result.Entry, a.Result.Content, a.Command, a.Result.Path
	} else {
		if l.Entry, l.Content, err = hotline.DecodeEntry(raw); err != nil {
			return nil, err
		}
		switch c := l.Content.(type) {
		case *hotline.Sent:
			l.Carried.Statement = c.Statement
		case *hotline.Received:
			l.Carried.Statement, l.Carried.Sender, l.Carried.Tender = c.Statement, c.Sender, c.Tender
		case *hotline.Brought:
			l.Carried.Statement = c.Statement
		}
		if l.Path, err = s.Inclusion(i, i+1); err != nil {
			return nil, err
		}
	}
	l.Root, err = tlog.RootFromInclusion(i+1, i, tlog.LeafHash(raw), l.Path)
	return l, err
}

// Statement reads the statement of entry i, with its entry and the entry's content.
func (s *Store) Statement(i uint64) (st *hotline.Statement, e *hotline.Entry, content any, err error) {
	raw, err := s.Entry(i)
	if err != nil {
		return nil, nil, nil, err
	}
	if e, content, err = hotline.DecodeEntry(raw); err != nil {
		return nil, nil, nil, err
	}
	switch c := content.(type) {
	case *hotline.Sent:
		st, err = hotline.Parse(c.Statement)
	case *hotline.Received:
		st, err = hotline.Parse(c.Statement)
	case *hotline.Brought:
		st, err = hotline.Parse(c.Statement)
	default:
		err = hotline.Refuse(hotline.CodeNotFound, "entry %d is no statement", i)
	}
	return st, e, content, err
}

// Received reads the received statement of entry i, accepted or rejected.
func (s *Store) Received(i uint64) (*hotline.Received, error) {
	raw, err := s.Entry(i)
	if err != nil {
		return nil, err
	}
	_, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil, err
	}
	rec, ok := content.(*hotline.Received)
	if !ok {
		return nil, hotline.Refuse(hotline.CodeNotFound, "entry %d is no statement of a peer", i)
	}
	return rec, nil
}

// Accepted returns the accepted statement of a peer at entry i.
func (s *Store) Accepted(i uint64) (*hotline.Statement, error) {
	none := hotline.Refuse(hotline.CodeNotFound, "entry %d is no accepted statement of a peer", i)
	if a := s.Recent(i); a != nil {
		if a.Command.Type != ledger.Receive && a.Command.Type != ledger.Bring || a.Result.Reject != "" ||
			!a.isStatementEntry(i) {
			return nil, none
		}
		// Parsing costs nothing here, because Apply has already parsed the statement and cached the
		// result.
		return a.Command.ParseStatement()
	}
	st, _, content, err := s.Statement(i)
	if err != nil {
		return nil, err
	}
	switch c := content.(type) {
	case *hotline.Brought:
		return st, nil
	case *hotline.Received:
		if c.Code == "" {
			return st, nil
		}
	}
	return nil, none
}
