package hotline

// Archived is a statement kept by a party without a log. Such a party's archive is a file on its
// officers' machine (SPEC §5.5 rule 9).
type Archived struct {
	At        Time   `cbor:"1,keyasint"` // when the statement was received or signed
	Statement []byte `cbor:"2,keyasint"`
	// Tender is the statement's tender, if the sender keeps a log.
	Tender []byte `cbor:"3,keyasint,omitempty"`
}

// MaxArchive limits the statements of one archive.
const MaxArchive = 10_000
