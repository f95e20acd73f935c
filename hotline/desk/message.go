package desk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"example.org/hotline/hotline"
)

// prefixSize is the number of bytes for the length before a message.
const prefixSize = 4

// maxText limits Reply.Text in bytes.
const maxText = 2000

// errEnd means that the stream ended cleanly between two messages.
var errEnd = errors.New("end of stream")

// errCut means that the stream was cut or timed out inside a message: no answer is possible.
var errCut = errors.New("stream was cut inside a message")

// readMessage reads one message of at most hotline.MaxDeskMessage bytes.
func readMessage(r io.Reader) ([]byte, error) {
	var prefix [prefixSize]byte
	if n, err := io.ReadFull(r, prefix[:]); err != nil {
		switch {
		case errors.Is(err, io.EOF) && n == 0:
			return nil, errEnd
		case errors.Is(err, io.ErrUnexpectedEOF):
			return nil, hotline.Refuse(hotline.CodeMalformed, "the message ends inside its length")
		}
		return nil, fmt.Errorf("%w: %w", errCut, err)
	}
	n := binary.BigEndian.Uint32(prefix[:])
	if n > hotline.MaxDeskMessage {
		return nil, hotline.Refuse(hotline.CodeTooLarge, "message of %d bytes, at most %d", n, hotline.MaxDeskMessage)
	}
	// Grow the buffer as bytes arrive, because the sender could claim any length.
	var b bytes.Buffer
	b.Grow(min(int(n), 4<<10) + bytes.MinRead)
	if _, err := b.ReadFrom(io.LimitReader(r, int64(n))); err != nil {
		return nil, fmt.Errorf("%w: %w", errCut, err)
	}
	if b.Len() < int(n) {
		return nil, hotline.Refuse(hotline.CodeMalformed, "the message ends after %d of %d bytes", b.Len(), n)
	}
	return b.Bytes(), nil
}

// encodeFrame encodes a message with its length.
func encodeFrame(v any) ([]byte, error) {
	b, err := hotline.Marshal(v)
	if err != nil {
		return nil, err
	}
	if len(b) > hotline.MaxDeskMessage {
		return nil, hotline.Refuse(hotline.CodeTooLarge, "message of %d bytes, at most %d", len(b),
			hotline.MaxDeskMessage)
	}
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, prefixSize+len(b)), uint32(len(b))), b...), nil
}

// decodeRequest decodes b and returns the right that the request needs. It refuses unknown fields
// and values over their limits.
func decodeRequest(b []byte) (*Request, *accessRule, error) {
	if hasOtherProtocolVersion(b) {
		return nil, nil, hotline.Refuse(hotline.CodeVersion, "this node speaks version %d", hotline.Protocol)
	}
	r := new(Request)
	if err := hotline.Unmarshal(b, r, hotline.MaxDeskMessage); err != nil {
		return nil, nil, err
	}
	if r.Version != hotline.Protocol {
		return nil, nil, hotline.Refuse(hotline.CodeVersion, "this node speaks version %d", hotline.Protocol)
	}
	right, err := accessRuleFor(r)
	if err != nil {
		return nil, nil, err
	}
	return r, right, r.check()
}

// decodeReply returns the reply in b. Unknown fields are refused.
func decodeReply(b []byte) (*Reply, error) {
	if hasOtherProtocolVersion(b) {
		return nil, hotline.Refuse(hotline.CodeVersion,
			"the node speaks another version than %d: bring one of the two up to date", hotline.Protocol)
	}
	r := new(Reply)
	if err := hotline.Unmarshal(b, r, hotline.MaxDeskMessage); err != nil {
		return nil, err
	}
	switch {
	case r.Version != hotline.Protocol:
		return nil, hotline.Refuse(hotline.CodeVersion, "the node speaks version %d", r.Version)
	case len(r.Code) > 32 || strings.Trim(string(r.Code), "abcdefghijklmnopqrstuvwxyz0123456789-") != "":
		return nil, hotline.Refuse(hotline.CodeMalformed, "reply: code is not up to 32 of a-z, 0-9 and -")
	case len(r.Text) > maxText:
		return nil, hotline.Refuse(hotline.CodeTooLarge, "reply: text of %d bytes, at most %d", len(r.Text), maxText)
	}
	return r, nil
}

// check enforces the limits that the request's types cannot express.
func (r *Request) check() error {
	switch {
	case r.Documents != nil:
		return r.Documents.check()
	case r.Gather != nil:
		return r.Gather.check()
	case r.Notes != nil:
		return r.Notes.check()
	case r.Note != nil:
		return checkByteLength("note", r.Note.Note, hotline.MaxCaseNote)
	case r.Publish != nil:
		return checkByteLength("document", r.Publish.Document, hotline.MaxDocument)
	case r.Suspend != nil:
		return checkByteLength("name", []byte(r.Suspend.Officer), maxText/10)
	case r.Take != nil && !r.Take.Peer.Valid():
		return hotline.Refuse(hotline.CodeMalformed, "name the party that was telephoned")
	case r.Events != nil && len(r.Events.After) > maxText/10:
		return hotline.Refuse(hotline.CodeMalformed, "a text of %d bytes is no cursor", len(r.Events.After))
	case r.Submit != nil && r.Submit.Once && r.Submit.Adopts != "":
		return hotline.Refuse(hotline.CodeMalformed, "a detection has a ticket or adopts a hit, not both")
	case r.Submit != nil:
		if r.Submit.Adopts != "" && !isHex(r.Submit.Adopts, hotline.HitKeyLength, hotline.HitKeyLength) {
			return hotline.Refuse(hotline.CodeMalformed, "adopts is no key of a hit")
		}
		return checkByteLength("statement", r.Submit.Statement, hotline.MaxStatement)
	case r.Draft != nil:
		return checkByteLength("statement", r.Draft.Statement, hotline.MaxStatement)
	case r.Hits != nil:
		return r.Hits.check()
	case r.Dismiss != nil && !isHex(r.Dismiss.Key, hotline.HitKeyLength, hotline.HitKeyLength):
		return hotline.Refuse(hotline.CodeMalformed, "a hit is named by %d lower-case hexadecimal digits",
			hotline.HitKeyLength)
	case r.Keep != nil && (r.Keep.Size == 0 || r.Keep.Size > hotline.MaxSealedFile || r.Keep.From > r.Keep.Size):
		return hotline.Refuse(hotline.CodeTooLarge, "a sealed file has 1 to %d bytes", hotline.MaxSealedFile)
	case r.Keep != nil:
		return checkByteLength("piece", r.Keep.Piece, hotline.DeskPiece)
	case r.Incoming != nil:
		return checkByteLength("envelope", r.Incoming.Envelope, hotline.MaxEnvelope)
	case r.Outgoing != nil && (!r.Outgoing.To.Valid() || (r.Outgoing.ID != "" || r.Outgoing.Left) &&
		!isHex(r.Outgoing.ID, hotline.MinIDDigits, 2*len(hotline.ID{}))):
		return hotline.Refuse(hotline.CodeMalformed,
			"envelopes are for a party, and for a statement named by %d to %d lower-case hexadecimal digits",
			hotline.MinIDDigits, 2*len(hotline.ID{}))
	case r.Bodies != nil && len(r.Bodies.Kinds) > hotline.MaxDeskInbox:
		return hotline.Refuse(hotline.CodeTooLarge, "%d kinds, at most %d", len(r.Bodies.Kinds), hotline.MaxDeskInbox)
	case r.Inbox != nil && len(r.Inbox.Kinds) > hotline.MaxDeskInbox:
		return hotline.Refuse(hotline.CodeTooLarge, "%d kinds, at most %d", len(r.Inbox.Kinds), hotline.MaxDeskInbox)
	case r.Inbox != nil && (r.Inbox.Limit == 0 || r.Inbox.Limit > hotline.MaxDeskInbox):
		return hotline.Refuse(hotline.CodeMalformed, "a page has 1 to %d items, not %d", hotline.MaxDeskInbox,
			r.Inbox.Limit)
	case r.Show != nil && !isHex(r.Show.ID, hotline.MinIDDigits, 2*len(hotline.ID{})),
		r.Proof != nil && !isHex(r.Proof.ID, hotline.MinIDDigits, 2*len(hotline.ID{})):
		return hotline.Refuse(hotline.CodeMalformed, "a statement is named by %d to %d lower-case hexadecimal digits",
			hotline.MinIDDigits, 2*len(hotline.ID{}))
	}
	return nil
}

func (d *DocumentsRequest) check() error {
	if len(d.Have) > hotline.MaxParties {
		return hotline.Refuse(hotline.CodeTooLarge, "%d directories, at most %d", len(d.Have), hotline.MaxParties)
	}
	for i, h := range d.Have {
		if !h.Party.Valid() || (i > 0 && d.Have[i-1].Party >= h.Party) {
			return hotline.Refuse(hotline.CodeMalformed, "directories are not sorted by party or have duplicates")
		}
	}
	return nil
}

func (h *HitsRequest) check() error {
	if len(h.Hits) == 0 {
		return hotline.Refuse(hotline.CodeMalformed, "no hits")
	}
	if len(h.Hits) > hotline.MaxHitsAtOnce {
		return hotline.Refuse(hotline.CodeTooLarge, "%d hits at once, at most %d", len(h.Hits), hotline.MaxHitsAtOnce)
	}
	for i := range h.Hits {
		if err := h.Hits[i].Validate(); err != nil {
			return hotline.Refuse(hotline.CodeMalformed, "hit %d: %v", i+1, err)
		}
	}
	return nil
}

func checkByteLength(what string, b []byte, most int) error {
	if len(b) == 0 {
		return hotline.Refuse(hotline.CodeMalformed, "the %s is empty", what)
	}
	if len(b) > most {
		return hotline.Refuse(hotline.CodeTooLarge, "%s of %d bytes, at most %d", what, len(b), most)
	}
	return nil
}

func isHex(s string, low, high int) bool {
	return len(s) >= low && len(s) <= high && strings.Trim(s, "0123456789abcdef") == ""
}

// hasOtherProtocolVersion reports whether b begins with a protocol version other than
// hotline.Protocol. Deterministic CBOR puts key 1, the version, first, and writes a small version
// as one byte. So a later version gets the right refusal even if its fields are unknown here.
func hasOtherProtocolVersion(b []byte) bool {
	const mapOf, mapEnd, uintEnd = 0xa0, 0xb8, 0x18
	return len(b) > 2 && b[0] >= mapOf && b[0] < mapEnd && b[1] == 1 && b[2] < uintEnd && b[2] != hotline.Protocol
}
