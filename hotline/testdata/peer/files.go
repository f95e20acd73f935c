package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"filippo.io/age"
)

const (
	kindEvidence  = 38
	filesProtocol = "hotline-link/2" // CORE §9.9
	maxPiece      = 49152            // CORE §11

	// fetchWait ends before the command gives up, so that no file appears after a failure.
	fetchWait = commandWait - 2*time.Second
)

// The body of CORE §4.38.
var (
	aSealedFile = record(fields{1: anID, 2: upTo(1074790400), 3: text(1, 200)}, nil)
	aFile       = both(
		record(fields{1: text(1, 200), 2: anID, 3: upTo(1 << 30), 4: upTo(5)},
			fields{5: aSealedFile}),
		func(v any) bool {
			sealedSize, ok := field(field(v, 5), 2).(uint64)
			return !ok || sealedSize > field(v, 3).(uint64)
		})
	evidenceBody = record(fields{2: upTo(6), 4: aText}, fields{1: facts, 3: aLanguage, 5: aFile})
)

// A place is the content of a file question (CORE §9.4).
type place struct {
	_      struct{} `cbor:",toarray"`
	Sealed hash
	Offset uint64
}

// A measure is what a statement says about some bytes.
type measure struct {
	sum  hash
	size int64
}

// matches reads one byte more than it expects, to notice a longer input.
func (m measure) matches(r io.Reader) (bool, error) {
	h := sha256.New()
	size, err := io.Copy(h, io.LimitReader(r, m.size+1))
	return err == nil && measure{hash(h.Sum(nil)), size} == m, err
}

// An attachment is the file that evidence names.
type attachment struct {
	plain, sealed measure
	key           age.Identity
	holders       []string // the author first (CORE §9.9 rule 3)
}

func (n *node) attachment(id hash) (*attachment, error) {
	in := n.accepted[id]
	if in == nil || in.Kind != kindEvidence {
		return nil, errors.New("no evidence was received under this id")
	}
	if in.unreadable != nil {
		return nil, refusal("unreadable")
	}
	file := field(in.opened(), 5)
	box := field(file, 5)
	if box == nil {
		return nil, errors.New("the evidence names no file that can be fetched")
	}
	key, err := age.ParseHybridIdentity(field(box, 3).(string))
	return &attachment{
		plain:  measure{hash(field(file, 2).([]byte)), int64(field(file, 3).(uint64))},
		sealed: measure{hash(field(box, 1).([]byte)), int64(field(box, 2).(uint64))},
		key:    key, holders: append([]string{in.From}, in.To...),
	}, err
}

func (k *link) carriesFiles() bool {
	return k.conn.ConnectionState().TLS.NegotiatedProtocol == filesProtocol
}

// refuseFile answers every file question, since this party gives no files.
func (k *link) refuseFile() answer {
	if !k.carriesFiles() {
		return answerTo(malformed)
	}
	return answer{Code: "not-found"}
}

// A source is a node that can be asked for a file.
type source func(question) (answer, error)

func (n *node) sources(parties []string) (all []source) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, party := range parties {
		if l := n.lines[party]; l != nil {
			for _, k := range l.links {
				if k.carriesFiles() {
					all = append(all, k.ask)
				}
			}
		}
	}
	return all
}

// fetch gives up the lock while it waits, so that statements pass meanwhile.
func (n *node) fetch(digits, file string) error {
	var id hexHash
	if err := id.UnmarshalText([]byte(digits)); err != nil {
		return err
	}
	a, err := n.attachment(id)
	if err != nil {
		return err
	}
	n.mu.Unlock()
	defer n.mu.Lock()
	return a.fetch(file, time.Now().Add(fetchWait), func() []source { return n.sources(a.holders) })
}

// fetch keeps the sealed bytes, so that a later command goes on where this one ends.
func (a *attachment) fetch(file string, deadline time.Time, sources func() []source) error {
	if _, err := os.Lstat(file); err == nil {
		return fmt.Errorf("%s exists already", file)
	}
	name := fmt.Sprintf("%s/sealed-%x", stateFolder, a.sealed.sum)
	box, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer box.Close()
	if err := exclude(box); err != nil {
		return fmt.Errorf("another command is fetching this file: %w", err)
	}
	// With no node to ask, bytes from an earlier command may still be the whole file.
	nobody := func(question) (answer, error) { return answer{}, errors.New("no connection") }
	for err = a.download(box, nobody, deadline); err != nil; {
		for _, ask := range sources() {
			if time.Now().After(deadline) {
				break
			}
			if err = a.download(box, ask, deadline); err == nil {
				return a.open(box, file, deadline)
			}
		}
		if time.Until(deadline) < time.Second {
			return fmt.Errorf("the file did not arrive: %w", err)
		}
		time.Sleep(time.Second)
	}
	return a.open(box, file, deadline)
}

// download asks one node for the bytes that box lacks (CORE §9.9 rules 3 and 8).
func (a *attachment) download(box *os.File, ask source, deadline time.Time) error {
	have, err := box.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	for have < a.sealed.size {
		if time.Now().After(deadline) {
			return os.ErrDeadlineExceeded
		}
		got, err := ask(question{File: &place{Sealed: a.sealed.sum, Offset: uint64(have)}})
		if err != nil {
			return err
		}
		if len(got.Piece) == 0 || len(got.Piece) > maxPiece {
			return malformed
		}
		if _, err := box.Write(got.Piece); err != nil {
			return err
		}
		have += int64(len(got.Piece))
	}
	if good, err := a.sealed.matches(io.NewSectionReader(box, 0, have)); good || err != nil {
		return err
	}
	return errors.Join(errors.New("the sealed file has another hash"), box.Truncate(0))
}

// open gives the file its name only after checking it (CORE §9.9 rule 8).
func (a *attachment) open(box *os.File, file string, deadline time.Time) error {
	plain, err := age.Decrypt(io.NewSectionReader(box, 0, a.sealed.size), a.key)
	if err != nil {
		return err
	}
	unchecked, err := os.CreateTemp(filepath.Dir(file), ".unchecked-")
	if err != nil {
		return err
	}
	defer os.Remove(unchecked.Name())
	good, err := a.plain.matches(io.TeeReader(plain, unchecked))
	switch err = errors.Join(err, unchecked.Close()); {
	case err != nil:
		return err
	case !good:
		return errors.New("the file is not the one that the statement names")
	case time.Now().After(deadline):
		return os.ErrDeadlineExceeded
	}
	return os.Link(unchecked.Name(), file) // Unlike a rename, it replaces nothing.
}
