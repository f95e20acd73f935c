package hotline

// The entries for statements to and from a party without a log (SPEC §5.5).
const (
	EntryBrought EntryType = 12 // records a statement from a party without a log
	// EntryHanded records that a local statement was dispatched to a party without a log, which
	// sends no receipt.
	EntryHanded EntryType = 13
)

// Brought is the content of EntryBrought. Directory and Convention identify the documents against
// which our ledger checked the statement.
type Brought struct {
	Statement  []byte `cbor:"1,keyasint"`
	By         string `cbor:"2,keyasint"` // our officer or node that imported the envelope
	Directory  uint64 `cbor:"3,keyasint"` // number of the sender's directory
	Convention uint64 `cbor:"4,keyasint"`
	Marks      Marks  `cbor:"5,keyasint,omitempty"`
}

// Handed is the content of EntryHanded: our own, unconfirmed record that an envelope was
// dispatched.
type Handed struct {
	Statement ID     `cbor:"1,keyasint"`
	Index     uint64 `cbor:"2,keyasint"` // index of the EntrySent in our log
	To        Party  `cbor:"3,keyasint"`
	// our officer or node that dispatched the envelope
	By string `cbor:"4,keyasint"`
}

// Validate checks that each field of the entry is well-formed.
func (b *Brought) Validate() error {
	switch {
	case len(b.Statement) == 0:
		return Refuse(CodeMalformed, "a brought entry needs its statement")
	case !isValidRoleName(b.By):
		return Refuse(CodeMalformed, "%q is no name of an officer or a node", b.By)
	case b.Directory == 0 || b.Convention == 0:
		return Refuse(CodeMalformed, "a brought entry names a directory and a version of the convention")
	case !b.Marks.hasOnlyDefinedBits():
		return Refuse(CodeMalformed, "marks %d are not known", uint64(b.Marks))
	}
	return nil
}

// Validate checks that each field of the entry is well-formed.
func (h *Handed) Validate() error {
	switch {
	case h.Statement.IsZero():
		return Refuse(CodeMalformed, "a handed entry needs the id of its statement")
	case !h.To.Valid():
		return Refuse(CodeMalformed, "addressee %q is no party code", h.To)
	case !isValidRoleName(h.By):
		return Refuse(CodeMalformed, "%q is no name of an officer or a node", h.By)
	}
	return nil
}
