package main

import (
	"bytes"
	"encoding/binary"
	"io"

	"github.com/fxamacker/cbor/v2"
)

const maxFrame = 57344 // CORE §9.2

// A question and an answer are all that a stream carries (CORE §9.4).
type question struct {
	Version    uint64    `cbor:"1,keyasint"`
	Hello      *hello    `cbor:"2,keyasint,omitempty"`
	Delivery   *delivery `cbor:"3,keyasint,omitempty"`
	Document   []byte    `cbor:"4,keyasint,omitempty"`
	Flash      bool      `cbor:"5,keyasint,omitempty"`
	Checkpoint []byte    `cbor:"6,keyasint,omitempty"`
	File       *place    `cbor:"9,keyasint,omitempty"`
}

type hello struct {
	Party      string     `cbor:"1,keyasint"`
	Node       string     `cbor:"2,keyasint"`
	Convention hash       `cbor:"3,keyasint"`
	Directory  uint64     `cbor:"4,keyasint"`
	Version    uint64     `cbor:"5,keyasint"`
	Head       *head      `cbor:"6,keyasint,omitempty"`
	Process    [16]byte   `cbor:"7,keyasint"`
	Proof      *headProof `cbor:"8,keyasint,omitempty"`
	Unsure     bool       `cbor:"9,keyasint,omitempty"`
	Checkpoint []byte     `cbor:"10,keyasint,omitempty"`
}

type headProof struct {
	Leaf    hash   `cbor:"1,keyasint"`
	Receipt []byte `cbor:"2,keyasint"`
}

type delivery struct {
	Statement []byte `cbor:"1,keyasint"`
	Entry     []byte `cbor:"2,keyasint"`
	Tender    []byte `cbor:"3,keyasint"`
}

type answer struct {
	Code         string `cbor:"1,keyasint,omitempty"`
	Text         string `cbor:"2,keyasint,omitempty"`
	Receipt      []byte `cbor:"3,keyasint,omitempty"`
	Need         *need  `cbor:"4,keyasint,omitempty"`
	Clock        uint64 `cbor:"5,keyasint,omitempty"`
	Head         *head  `cbor:"6,keyasint,omitempty"`
	Cosignatures []byte `cbor:"7,keyasint,omitempty"`
	Leader       string `cbor:"8,keyasint,omitempty"`
	Piece        []byte `cbor:"10,keyasint,omitempty"`
}

type need struct {
	Directory uint64 `cbor:"1,keyasint"`
	Version   uint64 `cbor:"2,keyasint"`
}

func answerTo(err error) answer { return answer{Code: codeOf(err)} }

var aQuestion = either(
	record(fields{1: anything, 2: ranges(fields{4: aNumber, 5: aNumber, 10: octets(1, 512)})}, nil),
	record(fields{1: anything, 3: ranges(fields{2: octets(1, 4096), 3: octets(1, 4096)})},
		fields{5: anything}),
	record(fields{1: anything, 4: anything}, fields{5: anything}),
	record(fields{1: anything, 6: octets(1, 8192)}, nil),
	record(fields{1: anything, 9: anything}, nil),
)

// frame pads to a size class, which is all that an observer learns (CORE §9.2).
func frame(content []byte) []byte {
	size := 512
	for size < 4+len(content) {
		size *= 2
	}
	f := make([]byte, min(size, maxFrame))
	binary.BigEndian.PutUint32(f, uint32(len(content)))
	copy(f[4:], content)
	return f
}

func readFrame(r io.Reader) ([]byte, error) {
	f, err := io.ReadAll(io.LimitReader(r, maxFrame+1))
	switch {
	case err != nil:
		return nil, err
	case len(f) > maxFrame:
		return nil, refusal("too-large")
	case len(f) < 4 || binary.BigEndian.Uint32(f) > uint32(len(f)-4):
		return nil, malformed
	}
	content := f[4:][:binary.BigEndian.Uint32(f)]
	if !bytes.Equal(frame(content), f) {
		return nil, malformed
	}
	return content, nil
}

func readQuestion(r io.Reader) (q question, err error) {
	content, err := readFrame(r)
	if err != nil {
		return q, err
	}
	// Another version is named as such, even if the rest is unknown (CORE §9.4).
	var loose struct {
		Version *uint64 `cbor:"1,keyasint"`
	}
	if cbor.Unmarshal(content, &loose) == nil && loose.Version != nil && *loose.Version != 1 {
		return q, refusal("version")
	}
	if decode(content, &q) != nil || !aQuestion.fits(content) {
		return question{}, malformed
	}
	return q, nil
}
