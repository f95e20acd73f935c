package hotline

// Archived is a statement in the archive of a party without a log: a file on its officers' machine
// (SPEC §5.5 rule 9).
type Archived struct {
	At        Time   `cbor:"1,keyasint"` // when the statement came, or was signed there
	Statement []byte `cbor:"2,keyasint"`
	Tender    []byte `cbor:"3,keyasint,omitempty"` // of a statement from a party with a log
}

// MaxArchive bounds the statements of one archive.
const MaxArchive = 10_000
