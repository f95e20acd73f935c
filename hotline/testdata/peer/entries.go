package main

import (
	"slices"

	"github.com/fxamacker/cbor/v2"
	"golang.org/x/mod/sumdb/tlog"
)

// The types of entries (CORE §7.2).
const (
	entryGenesis   = 1
	entrySent      = 2
	entryReceived  = 3
	entryReceipted = 4
	entryDocument  = 9
)

// This party has one node, and never begins a second log.
const (
	ourVoters     = 1
	ourGeneration = 1
)

type entry struct {
	_    struct{} `cbor:",toarray"`
	Type uint64
	entryHead
	Content cbor.RawMessage
}

type entryHead struct {
	Time  int64
	Salt  [16]byte
	Scope scope
	Cause uint64
}

func leaf(typ uint64, h entryHead, content any) hash {
	return tlog.RecordHash(encode(entry{Type: typ, entryHead: h, Content: encode(content)}))
}

// The zero scope is the common one (CORE §7.3).
type scope struct {
	_       struct{} `cbor:",toarray"`
	Type    uint64
	Case    *caseID
	Parties []string
}

func (s *statement) scope(parties ...string) scope {
	sc := scope{Type: 1, Case: s.inCase(), Parties: slices.Sorted(slices.Values(parties))}
	if sc.Case != nil {
		sc.Type = 2
	}
	return sc
}

type sent struct {
	Sequences []sequence `cbor:"1,keyasint,omitempty"`
	Directory uint64     `cbor:"2,keyasint"`
	Version   uint64     `cbor:"3,keyasint"`
	Marks     uint64     `cbor:"4,keyasint,omitempty"`
	Voters    uint64     `cbor:"5,keyasint"`
	Statement []byte     `cbor:"6,keyasint,omitempty"`
	Anchor    []byte     `cbor:"7,keyasint,omitempty"`
}

type sequence struct {
	_  struct{} `cbor:",toarray"`
	To string
	N  uint64
}

// A senderEntry is a sent entry without the statement, which travels beside it (CORE §8.2).
type senderEntry struct {
	_ struct{} `cbor:",toarray"`
	entryHead
	Sent sent
}

type received struct {
	delivery
	Code   string `cbor:"4,keyasint,omitempty"`
	Marks  uint64 `cbor:"5,keyasint,omitempty"`
	Voters uint64 `cbor:"6,keyasint"`
}

type receipted struct {
	Statement hash   `cbor:"1,keyasint"`
	Index     int64  `cbor:"2,keyasint"`
	Tender    []byte `cbor:"3,keyasint"`
	Receipt   []byte `cbor:"4,keyasint"`
}

type document struct {
	Statement []byte `cbor:"1,keyasint"`
}
