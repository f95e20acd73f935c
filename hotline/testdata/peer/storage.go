package main

import (
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/fxamacker/cbor/v2"
	"golang.org/x/mod/sumdb/tlog"
)

// All state is below the working directory.
const (
	stateFolder   = "peer-state"
	keysFile      = stateFolder + "/keys"
	entriesFile   = stateFolder + "/entries"
	witnessedFile = stateFolder + "/witnessed"
	outputFile    = stateFolder + "/node.log"
	socketFile    = stateFolder + "/socket"
)

// save replaces a file durably, and as a whole.
func save(file string, v any) error {
	if err := os.WriteFile(file+".new", encode(v), 0o600); err != nil {
		return err
	}
	if err := flush(file + ".new"); err != nil {
		return err
	}
	return errors.Join(os.Rename(file+".new", file), flush(stateFolder))
}

func flush(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

func load(file string, v any) error {
	raw, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return cbor.Unmarshal(raw, v)
}

// A merkleLog is the tree of CORE §7.1, in memory. Its file is one long bundle of entries.
type merkleLog struct {
	file    *os.File
	entries [][]byte
	hashes  []tlog.Hash
}

// bundle puts each entry after its length (CORE §7.6 rule 4).
func bundle(entries ...[]byte) (b []byte) {
	for _, e := range entries {
		b = append(binary.BigEndian.AppendUint16(b, uint16(len(e))), e...)
	}
	return b
}

func openLog() (*merkleLog, error) {
	f, err := os.OpenFile(entriesFile, os.O_RDWR|os.O_CREATE|os.O_APPEND|os.O_SYNC, 0o600)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(f)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	l, at := &merkleLog{file: f}, 0
	for at+2 <= len(data) {
		end := at + 2 + int(binary.BigEndian.Uint16(data[at:]))
		if end > len(data) {
			break
		}
		l.grow(data[at+2 : end])
		at = end
	}
	// Nothing was signed about an entry that a crash cut short, so it can go.
	return l, errors.Join(f.Truncate(int64(at)), flush(stateFolder))
}

// append returns when the entry is on disk, as a receipt promises (CORE §8.3).
func (l *merkleLog) append(entry []byte) error {
	if _, err := l.file.Write(bundle(entry)); err != nil {
		return err
	}
	l.grow(entry)
	return nil
}

func (l *merkleLog) grow(entry []byte) {
	l.hashes = append(l.hashes, must(tlog.StoredHashes(l.size(), entry, l))...)
	l.entries = append(l.entries, entry)
}

func (l *merkleLog) size() int64 { return int64(len(l.entries)) }

func (l *merkleLog) root(size int64) hash { return must(tlog.TreeHash(size, l)) }

// ReadHashes implements tlog.HashReader.
func (l *merkleLog) ReadHashes(indexes []int64) (hashes []tlog.Hash, err error) {
	for _, i := range indexes {
		hashes = append(hashes, l.hashes[i])
	}
	return hashes, nil
}
