package link

import (
	"encoding/binary"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/spelling"
)

// Question is the request sent on a stream. It asks for exactly one thing (CORE §9.4).
type Question struct {
	// the protocol version, which EncodeQuestion sets to hotline.Protocol
	Version uint64            `cbor:"1,keyasint"`
	Hello   *Hello            `cbor:"2,keyasint,omitempty"`
	Deliver *hotline.Delivery `cbor:"3,keyasint,omitempty"`
	// a convention version or a directory, at most hotline.MaxDocument
	Document []byte `cbor:"4,keyasint,omitempty"`
	// Flash asks for one of the slots reserved for FLASH. The receiver can check the claim only
	// after verifying the statement, but a false claim uses up only the sender's own slots.
	Flash bool `cbor:"5,keyasint,omitempty"`
	// Checkpoint asks a witness for cosignatures: the body of add-checkpoint of
	// C2SP tlog-witness, at most MaxCheckpoint.
	Checkpoint []byte `cbor:"6,keyasint,omitempty"`
	// Envelope is addressed to the answering party, or to a third party that it should relay the
	// envelope to. It needs an ALPN2 connection.
	Envelope []byte `cbor:"7,keyasint,omitempty"` // an envelope of at most MaxEnvelope bytes
	// Statement is the id of the statement in the envelope, for the relaying party to record. If it
	// is nil, nothing is recorded.
	Statement *hotline.ID `cbor:"8,keyasint,omitempty"`
	// File asks for the next bytes of a sealed file. It needs an ALPN2 connection.
	File *FilePart `cbor:"9,keyasint,omitempty"`
}

// FilePart names a sealed file, and the number of bytes that the asker already has.
type FilePart struct {
	_    struct{} `cbor:",toarray"`
	Name hotline.ID
	From uint64
}

// Hello holds its sender's name and the newest log heads that the sender knows. It is the first
// question of each side on each connection, and is repeated every HelloInterval.
type Hello struct {
	Party      hotline.Party `cbor:"1,keyasint"`
	Node       string        `cbor:"2,keyasint"`
	Convention hotline.ID    `cbor:"3,keyasint"`
	// Directory is the number of the directory in force at the hello's sender.
	Directory         uint64 `cbor:"4,keyasint"`
	ConventionVersion uint64 `cbor:"5,keyasint"`
	// Head is the newest head of the receiver's log that the hello's sender holds. A receiver whose
	// log is older must not sign.
	Head *hotline.PeerHead `cbor:"6,keyasint,omitempty"`
	// Nonce is chosen at random when the sender's process starts, so a new value shows a restart.
	Nonce [16]byte `cbor:"7,keyasint"`
	// Proof shows that the receiver signed Head. An unproven Head is ignored, since otherwise any
	// peer could stop a party from signing.
	Proof *HeadProof `cbor:"8,keyasint,omitempty"`
	// Unsure means that the sender may not know its group's newest state, or cannot prove its
	// newest Head. The receiver then draws no conclusion from an old or missing Head.
	Unsure bool `cbor:"9,keyasint,omitempty"`
	// Checkpoint proves Head in place of Proof. It is a checkpoint of the receiver's log, signed by
	// its log key and cosigned by the sender's group, of at most hotline.MaxOwnCheckpoint bytes.
	Checkpoint []byte `cbor:"10,keyasint,omitempty"`
}

// HeadProof holds a tender or receipt that the hello's receiver has signed, and the hash of its
// leaf. The receiver verifies its own signature with its log key.
type HeadProof struct {
	Leaf    [32]byte `cbor:"1,keyasint"`
	Receipt []byte   `cbor:"2,keyasint"` // a receipt of at most hotline.MaxReceipt bytes
}

// Answer is the one message from the answering side of a stream. The answer is unsigned: only its
// receipt proves anything. An empty Code means acceptance.
type Answer struct {
	// refusal code: at most MaxCode characters of a-z, 0-9 and -
	Code hotline.Code `cbor:"1,keyasint,omitempty"`
	// printable explanation for people, at most MaxAnswerText bytes
	Text    string `cbor:"2,keyasint,omitempty"`
	Receipt []byte `cbor:"3,keyasint,omitempty"` // a receipt of at most hotline.MaxReceipt bytes
	// set if and only if Code is hotline.CodeNeed
	Need *Need `cbor:"4,keyasint,omitempty"`
	// the answering node's clock, for information only
	Time hotline.Time `cbor:"5,keyasint,omitempty"`
	// Head, in the answer to a hello, is the newest head of the asker's log that the answering node
	// holds.
	Head *hotline.PeerHead `cbor:"6,keyasint,omitempty"`
	// Cosignature answers a checkpoint: signature lines of a C2SP signed note, at most
	// MaxCheckpoint.
	Cosignature []byte `cbor:"7,keyasint,omitempty"`
	// Leader names the leader of the answering party, as a hint that this node accepts deliveries
	// fastest. It is printable and has at most hotline.MaxRoleName bytes.
	Leader string `cbor:"8,keyasint,omitempty"`
	// Envelope is set in the reply to an envelope. It holds the addressee's receipt, sealed to the
	// sender.
	Envelope []byte `cbor:"9,keyasint,omitempty"` // an envelope of at most MaxEnvelope bytes
	// Piece holds the requested bytes of a sealed file.
	Piece []byte `cbor:"10,keyasint,omitempty"` // part of a file, at most hotline.MaxPiece bytes
}

// Need names the newest documents of the asker that the answerer holds. The asker sends the later
// ones, then the same question again.
type Need struct {
	Directory  uint64 `cbor:"1,keyasint"`
	Convention uint64 `cbor:"2,keyasint"`
}

// EncodeQuestion returns the frame for q. An invalid question is the caller's bug, and gives
// CodeMalformed or CodeTooLarge.
func EncodeQuestion(q *Question) ([]byte, error) {
	out := *q
	out.Version = hotline.Protocol
	if err := out.check(); err != nil {
		return nil, err
	}
	return encodeFrame(&out)
}

// DecodeQuestion returns the question in a frame. The refusal's code is CodeTooLarge, CodeMalformed
// or CodeVersion. Another protocol version is recognized even if the rest of the question is
// unknown here.
func DecodeQuestion(frame []byte) (*Question, error) {
	content, err := unpadFrame(frame)
	if err != nil {
		return nil, err
	}
	if hasOtherProtocolVersion(content) {
		return nil, hotline.Refuse(hotline.CodeVersion, "protocol version %d is spoken here", hotline.Protocol)
	}
	q := new(Question)
	if err := hotline.Unmarshal(content, q, hotline.MaxFrame-prefixSize); err != nil {
		return nil, err
	}
	if err := q.check(); err != nil {
		return nil, err
	}
	return q, nil
}

// EncodeAnswer returns the frame for a. A long or unprintable text is truncated and sanitized; any
// other invalid field is an error.
func EncodeAnswer(a *Answer) ([]byte, error) {
	out := *a
	out.Text = Sanitize(a.Text)
	if err := out.check(); err != nil {
		return nil, err
	}
	return encodeFrame(&out)
}

// DecodeAnswer returns the answer in a frame.
func DecodeAnswer(frame []byte) (*Answer, error) {
	content, err := unpadFrame(frame)
	if err != nil {
		return nil, err
	}
	a := new(Answer)
	if err := hotline.Unmarshal(content, a, hotline.MaxFrame-prefixSize); err != nil {
		return nil, err
	}
	if err := a.check(); err != nil {
		return nil, err
	}
	return a, nil
}

// Sanitize makes text safe to put in an answer: valid UTF-8, only plain spaces and characters that
// are printable in Unicode 15, at most MaxAnswerText bytes.
func Sanitize(text string) string {
	clean := strings.Map(func(r rune) rune {
		if r == utf8.RuneError {
			return '?'
		}
		if !spelling.IsPortable(r) {
			return ' '
		}
		return r
	}, text)
	for len(clean) > MaxAnswerText {
		_, last := utf8.DecodeLastRuneInString(clean)
		clean = clean[:len(clean)-last]
	}
	return clean
}

// isPrintableText reports whether a text in a frame is safe to show. It accepts more than Sanitize
// leaves, because a peer's program may know a newer version of Unicode.
func isPrintableText(text string) bool {
	isRefused := func(r rune) bool { return r == utf8.RuneError || !spelling.IsPrintable(r) }
	return len(text) <= MaxAnswerText && !strings.ContainsFunc(text, isRefused)
}

func (q *Question) check() error {
	set := 0
	for _, is := range []bool{q.Hello != nil, q.Deliver != nil, len(q.Document) != 0, len(q.Checkpoint) != 0,
		len(q.Envelope) != 0, q.File != nil} {
		if is {
			set++
		}
	}
	switch {
	case set != 1:
		return hotline.Refuse(hotline.CodeMalformed, "a question asks exactly one thing, this one %d", set)
	case q.Flash && (q.Hello != nil || len(q.Checkpoint) != 0 || q.File != nil):
		return hotline.Refuse(hotline.CodeMalformed, "only deliveries, documents and envelopes have a lane")
	case q.Statement != nil && len(q.Envelope) == 0:
		return hotline.Refuse(hotline.CodeMalformed, "only an envelope has a statement to name")
	case len(q.Checkpoint) > MaxCheckpoint:
		return tooLargeError("checkpoint", len(q.Checkpoint), MaxCheckpoint)
	case len(q.Envelope) > MaxEnvelope:
		return tooLargeError("envelope", len(q.Envelope), MaxEnvelope)
	case len(q.Document) > hotline.MaxDocument:
		return tooLargeError("document", len(q.Document), hotline.MaxDocument)
	case q.Hello != nil:
		return q.Hello.check()
	case q.Deliver != nil:
		return q.Deliver.Check()
	}
	return nil
}

func (h *Hello) check() error {
	switch {
	case !h.Party.Valid():
		return hotline.Refuse(hotline.CodeMalformed, "hello: %q is no party code", Sanitize(string(h.Party)))
	case h.Node == "" || len(h.Node) > hotline.MaxRoleName || !isPrintableText(h.Node):
		return hotline.Refuse(hotline.CodeMalformed, "hello: node name is not 1 to %d printable bytes",
			hotline.MaxRoleName)
	case h.Convention.IsZero() || h.Directory == 0 || h.ConventionVersion == 0:
		return hotline.Refuse(hotline.CodeMalformed, "hello: convention, its version and the directory must be set")
	case h.Proof != nil && (h.Head == nil || len(h.Proof.Receipt) == 0):
		return hotline.Refuse(hotline.CodeMalformed, "hello: a proof without head or receipt")
	case h.Proof != nil && len(h.Proof.Receipt) > hotline.MaxReceipt:
		return tooLargeError("proof of a head", len(h.Proof.Receipt), hotline.MaxReceipt)
	case len(h.Checkpoint) > 0 && (h.Head == nil || h.Proof != nil):
		return hotline.Refuse(hotline.CodeMalformed, "hello: a checkpoint without head, or together with another proof")
	case len(h.Checkpoint) > hotline.MaxOwnCheckpoint:
		return tooLargeError("checkpoint of a head", len(h.Checkpoint), hotline.MaxOwnCheckpoint)
	}
	return checkPeerHeadOrigin(h.Head)
}

func (a *Answer) check() error {
	switch {
	case len(a.Code) > MaxCode || strings.Trim(string(a.Code), "abcdefghijklmnopqrstuvwxyz0123456789-") != "":
		return hotline.Refuse(hotline.CodeMalformed, "answer: code is not up to %d of a-z, 0-9 and -", MaxCode)
	case !isPrintableText(a.Text):
		return hotline.Refuse(hotline.CodeMalformed, "answer: text is not up to %d printable bytes", MaxAnswerText)
	case len(a.Receipt) > hotline.MaxReceipt:
		return tooLargeError("receipt", len(a.Receipt), hotline.MaxReceipt)
	case len(a.Cosignature) > MaxCheckpoint:
		return tooLargeError("cosignature", len(a.Cosignature), MaxCheckpoint)
	case len(a.Envelope) > MaxEnvelope:
		return tooLargeError("envelope", len(a.Envelope), MaxEnvelope)
	case len(a.Piece) > hotline.MaxPiece:
		return tooLargeError("piece of a file", len(a.Piece), hotline.MaxPiece)
	case len(a.Leader) > hotline.MaxRoleName || !isPrintableText(a.Leader):
		return hotline.Refuse(hotline.CodeMalformed, "answer: leader is not up to %d printable bytes",
			hotline.MaxRoleName)
	case (a.Need != nil) != (a.Code == hotline.CodeNeed):
		return hotline.Refuse(hotline.CodeMalformed, "answer: need must be set if and only if the code is need")
	case a.Time < 0:
		return hotline.Refuse(hotline.CodeMalformed, "answer: time before 1970")
	}
	return checkPeerHeadOrigin(a.Head)
}

func checkPeerHeadOrigin(h *hotline.PeerHead) error {
	if h != nil && (h.Origin == "" || len(h.Origin) > MaxOrigin || !isPrintableText(h.Origin)) {
		return hotline.Refuse(hotline.CodeMalformed, "head: origin is not 1 to %d printable bytes", MaxOrigin)
	}
	return nil
}

func tooLargeError(what string, n, max int) error {
	return hotline.Refuse(hotline.CodeTooLarge, "%s of %d bytes, at most %d", what, n, max)
}

// hasOtherProtocolVersion reports whether content begins with a protocol version other than
// hotline.Protocol. Deterministic CBOR puts key 1, the version, first, and writes a small version
// as one byte.
func hasOtherProtocolVersion(content []byte) bool {
	const mapOf, mapEnd, uintEnd = 0xa0, 0xb8, 0x1c
	return len(content) > 2 && content[0] >= mapOf && content[0] < mapEnd &&
		content[1] == 1 && content[2] < uintEnd && content[2] != hotline.Protocol
}

func encodeFrame(v any) ([]byte, error) {
	content, err := hotline.Marshal(v)
	if err != nil {
		return nil, err
	}
	return padFrame(content)
}

// padFrame returns a frame of the smallest fitting size class: the length of content in four bytes,
// big endian, then content, then zeros.
func padFrame(content []byte) ([]byte, error) {
	n := sizeClassFor(prefixSize + len(content))
	if n == 0 {
		return nil, tooLargeError("frame", prefixSize+len(content), hotline.MaxFrame)
	}
	frame := make([]byte, n)
	binary.BigEndian.PutUint32(frame, uint32(len(content)))
	copy(frame[prefixSize:], content)
	return frame, nil
}

// unpadFrame returns the content of a frame. It refuses a larger size class than necessary and
// non-zero padding, so that each content has exactly one frame.
func unpadFrame(frame []byte) ([]byte, error) {
	if len(frame) > hotline.MaxFrame {
		return nil, tooLargeError("frame", len(frame), hotline.MaxFrame)
	}
	if len(frame) < sizeClasses[0] {
		return nil, hotline.Refuse(hotline.CodeMalformed, "frame of %d bytes is of no size class", len(frame))
	}
	n := binary.BigEndian.Uint32(frame)
	if n > hotline.MaxFrame-prefixSize {
		return nil, tooLargeError("content", int(n), hotline.MaxFrame-prefixSize)
	}
	if sizeClassFor(prefixSize+int(n)) != len(frame) {
		return nil, hotline.Refuse(hotline.CodeMalformed, "frame of %d bytes does not fit its content of %d",
			len(frame), n)
	}
	content, padding := frame[prefixSize:prefixSize+n], frame[prefixSize+n:]
	for _, b := range padding {
		if b != 0 {
			return nil, hotline.Refuse(hotline.CodeMalformed, "padding is not zero")
		}
	}
	return content, nil
}

// sizeClassFor returns the smallest size class of at least n bytes, or 0.
func sizeClassFor(n int) int {
	for _, c := range sizeClasses {
		if n <= c {
			return c
		}
	}
	return 0
}
