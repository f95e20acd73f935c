package hotline

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/lazy"
)

// Delivery carries one statement, the sender's entry without the statement, and the tender (CORE
// §9.4).
type Delivery struct {
	Statement []byte `cbor:"1,keyasint"` // the signed statement, at most MaxStatement bytes
	Sender    []byte `cbor:"2,keyasint"` // the encoded SenderEntry, at most MaxReceipt bytes
	Tender    []byte `cbor:"3,keyasint"` // the statement's tender, at most MaxReceipt bytes
}

// Check returns an error if the statement, the sender's entry or the tender is missing or too long.
func (d *Delivery) Check() error {
	for _, part := range []struct {
		name  string
		bytes []byte
		max   int
	}{{"statement", d.Statement, MaxStatement}, {"sender's entry", d.Sender, MaxReceipt},
		{"tender", d.Tender, MaxReceipt}} {
		if len(part.bytes) == 0 {
			return Refuse(CodeMalformed, "delivery without %s", part.name)
		}
		if len(part.bytes) > part.max {
			return Refuse(CodeTooLarge, "%s of %d bytes, at most %d", part.name, len(part.bytes), part.max)
		}
	}
	return nil
}

// Envelope carries one delivery, receipts, or the statement of a party without a log (SPEC §9.7).
// It is not signed, because everything in it is.
type Envelope struct {
	_      struct{} `cbor:",toarray"`
	Format string   // the fixed string that identifies an envelope file
	Head   EnvelopeHead
	Sealed []byte // encrypted EnvelopeContent
}

// EnvelopeHead is the unencrypted part of an envelope.
type EnvelopeHead struct {
	_          struct{} `cbor:",toarray"`
	From       Party
	To         Party
	Convention ID
	Precedence Precedence // the highest precedence of anything inside
}

// EnvelopeContent holds a delivery, receipts or a statement, and the documents needed to verify
// them.
type EnvelopeContent struct {
	// the convention version, then the directory; at most two
	Documents [][]byte  `cbor:"1,keyasint,omitempty"`
	Delivery  *Delivery `cbor:"2,keyasint,omitempty"`
	Receipts  [][]byte  `cbor:"3,keyasint,omitempty"` // up to EnvelopeReceipts encoded receipts
	// a statement from a party without a log (SPEC §5.5)
	Statement []byte `cbor:"4,keyasint,omitempty"`
}

const (
	envelopeFormat = "hotline-envelope/1"
	domainEnvelope = "hotline sealed envelope/1"
	envelopeStep   = 16 << 10 // an envelope's content is padded to a multiple of this size
	maxEnvelope    = 12 * envelopeStep
	paddingMark    = 0x80

	envelopeDocuments = 2
)

// EnvelopeSuffix ends the name of a file that holds an envelope.
const EnvelopeSuffix = ".envelope"

// ByLineAlone reports whether statements of this kind must never travel in an envelope, because
// they test the line or the officers on watch, or report on an envelope.
func (k Kind) ByLineAlone() bool {
	return k == KindLineTest || k == KindLineReply || k == KindWatchTest || k == KindPassedOn
}

// SealEnvelope returns an envelope for the party with this sealing key.
func SealEnvelope(h EnvelopeHead, c *EnvelopeContent, to keys.SealingPublic) ([]byte, error) {
	if err := c.checkAgainstHead(&h); err != nil {
		return nil, err
	}
	padded := append(MustMarshal(c), paddingMark)
	padded = append(padded, make([]byte, -len(padded)&(envelopeStep-1))...)
	if len(padded) > maxEnvelope {
		return nil, Refuse(CodeTooLarge, "content of an envelope: %d bytes, at most %d", len(padded), maxEnvelope)
	}
	sealed, err := to.Seal(h.hpkeInfo(), padded)
	if err != nil {
		return nil, prefixError(err, "envelope to %s", h.To)
	}
	return Marshal(&Envelope{Format: envelopeFormat, Head: h, Sealed: sealed})
}

// hpkeInfo returns the HPKE info string, which binds the sealed content to its head.
func (h *EnvelopeHead) hpkeInfo() []byte { return MustMarshal([]any{domainEnvelope, *h}) }

// ParseEnvelope decodes an envelope without decrypting it. The head is not authenticated until Open
// succeeds.
func ParseEnvelope(raw []byte) (*Envelope, error) {
	e := new(Envelope)
	if err := Unmarshal(raw, e, MaxEnvelope); err != nil {
		return nil, Refuse(CodeOf(err), "this is no envelope, or a damaged one: %v", err)
	}
	h := &e.Head
	padded := len(e.Sealed) - keys.SealOverhead
	if e.Format != envelopeFormat || !h.From.Valid() || !h.To.Valid() || h.From == h.To ||
		h.Precedence < Flash || h.Precedence > Routine ||
		padded < envelopeStep || padded > maxEnvelope || padded%envelopeStep != 0 {
		return nil, Refuse(CodeMalformed, "envelope: a field is out of range")
	}
	return e, nil
}

// EnvelopesIn finds the envelopes in b, ignoring surrounding bytes such as those that a mail
// program adds. err describes the last damaged envelope.
func EnvelopesIn(b []byte) (list [][]byte, err error) {
	start := append([]byte{0x83}, MustMarshal(envelopeFormat)...)
	for i := bytes.Index(b, start); i >= 0; i = bytes.Index(b, start) {
		b = b[i:]
		rest, bad := decoder.UnmarshalFirst(b, new(Envelope))
		raw := b[:len(b)-len(rest)]
		if bad == nil {
			_, bad = ParseEnvelope(raw)
		}
		if bad != nil {
			err, b = Refuse(CodeMalformed, "an envelope is incomplete or damaged: %v", bad), b[1:]
			continue
		}
		list, b = append(list, raw), rest
	}
	return list, err
}

// Open decrypts an envelope. The error has CodeUnreadable if the key is wrong or the envelope was
// modified.
func (e *Envelope) Open(key *keys.SealingPrivate) (*EnvelopeContent, error) {
	padded, err := key.Open(e.Head.hpkeInfo(), e.Sealed)
	if err != nil {
		return nil, Refuse(CodeUnreadable,
			"envelope: a byte was changed on its way, or it is sealed to another key than that of the group")
	}
	end := len(bytes.TrimRight(padded, "\x00")) - 1
	if end < 0 || padded[end] != paddingMark || len(padded)-end > envelopeStep {
		return nil, Refuse(CodeUnreadable, "envelope: the padding is not that of its size")
	}
	c := new(EnvelopeContent)
	if err := Unmarshal(padded[:end], c, maxEnvelope); err != nil {
		return nil, Refuse(CodeOf(err), "envelope: %v", err)
	}
	return c, c.checkAgainstHead(&e.Head)
}

// checkAgainstHead returns an error unless the content has the form of SPEC §9.7 and fits the head.
func (c *EnvelopeContent) checkAgainstHead(h *EnvelopeHead) error {
	parts := 0
	for _, there := range []bool{c.Delivery != nil, len(c.Receipts) > 0, len(c.Statement) > 0} {
		if there {
			parts++
		}
	}
	if parts != 1 || len(c.Documents) > envelopeDocuments || len(c.Receipts) > EnvelopeReceipts {
		return Refuse(CodeMalformed,
			"envelope: it holds either one delivery, or 1 to %d receipts, or one statement, and at most %d documents",
			EnvelopeReceipts, envelopeDocuments)
	}
	for _, raw := range c.Documents {
		if len(raw) == 0 || len(raw) > MaxDocument {
			return Refuse(CodeMalformed, "envelope: a document of %d bytes", len(raw))
		}
	}
	for _, raw := range c.Receipts {
		r, err := ParseReceipt(raw)
		if err != nil {
			return prefixError(err, "envelope")
		}
		if r.Of == nil || r.Of.Party != h.To || r.Party != h.From {
			return Refuse(CodeWrongSender, "envelope from %s to %s: a receipt is of another pair", h.From, h.To)
		}
	}
	if c.Delivery != nil {
		if err := c.Delivery.Check(); err != nil {
			return err
		}
		return h.checkStatement(c.Delivery.Statement)
	}
	if len(c.Statement) > 0 {
		return h.checkStatement(c.Statement)
	}
	return nil
}

// checkStatement returns an error unless the statement may travel in an envelope with this head.
func (h *EnvelopeHead) checkStatement(statement []byte) error {
	st, err := Parse(statement)
	switch {
	case err != nil:
		return prefixError(err, "envelope")
	case st.Header.From != h.From:
		return Refuse(CodeWrongSender, "envelope from %s: its statement is of %s", h.From, st.Header.From)
	case !slices.Contains(st.Header.To, h.To):
		return Refuse(CodeWrongAddressee, "envelope to %s: its statement is not addressed to %s", h.To, h.To)
	case st.Header.Kind.ByLineAlone():
		return Refuse(CodeMalformed, "envelope: a %s goes by the line alone", st.Header.Kind)
	}
	return nil
}

// EnvelopeFile is an encoded envelope and the file name to save it under.
type EnvelopeFile struct {
	Name string
	Raw  []byte
}

// FileOf pairs an envelope with a file name. nameLabel describes the content and becomes part of
// the name.
func (h *EnvelopeHead) FileOf(nameLabel string, raw []byte) EnvelopeFile {
	return EnvelopeFile{Name: strings.Join([]string{string(h.From), "to", string(h.To), h.Precedence.String(),
		nameLabel}, "-") + EnvelopeSuffix, Raw: raw}
}

// WithAddressInName returns the file with the address of a party without a log at the end of its
// name, before the extension, so that whoever finds the file knows where it goes. Characters that
// file systems or shells treat specially become underscores. An empty address changes nothing.
func (f EnvelopeFile) WithAddressInName(address string) EnvelopeFile {
	// Limit the address, so that the name fits the length limit of every file system.
	const most = 128
	if dot := strings.LastIndexByte(f.Name, '.'); dot >= 0 && address != "" {
		address = unsafeInName().ReplaceAllString(address, "_")
		f.Name = f.Name[:dot] + "=" + address[:min(len(address), most)] + f.Name[dot:]
	}
	return f
}

var unsafeInName = lazy.Regexp(`[^\w@.+-]`)

// SealReceipts returns envelopes with receipts of one party for another, at most EnvelopeReceipts
// in each. The same receipts get the same names.
func SealReceipts(from, to *SignedDirectory, convention ID, p Precedence,
	receipts [][]byte) (files []EnvelopeFile, err error) {
	h := EnvelopeHead{From: from.Party, To: to.Party, Convention: convention, Precedence: p}
	for part := range slices.Chunk(receipts, EnvelopeReceipts) {
		raw, err := SealEnvelope(h, &EnvelopeContent{Documents: [][]byte{from.Raw}, Receipts: part}, to.Sealing)
		if err != nil {
			return nil, err
		}
		files = append(files, h.FileOf("receipts-"+ID(sha256.Sum256(slices.Concat(part...))).Short(), raw))
	}
	return files, nil
}
