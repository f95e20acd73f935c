package export

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"

	"example.org/hotline/hotline"
)

const (
	// MaxDisclosure limits the file of a disclosed body, in bytes.
	MaxDisclosure = 256 << 10

	// disclosureFormat is the only version of the file.
	disclosureFormat = 1
)

// Disclosure is the file that shows one sealed body to a third person (SPEC §3.6): the signed
// statement, the body, and the blind that proves the body to fit the commitment in the header.
// Reading it needs no key. It proves only the content of this one statement.
type Disclosure struct {
	Format    uint64 `json:"format"`
	Statement []byte `json:"statement"`
	Blind     []byte `json:"blind"` // 32 bytes
	Body      []byte `json:"body"`
}

// Disclose returns the disclosure of a statement. The caller must have checked that blind and body
// fit its commitment.
func Disclose(statement, blind, body []byte) *Disclosure {
	return &Disclosure{Format: disclosureFormat, Statement: statement, Blind: blind, Body: body}
}

// Encode returns the file.
func (d *Disclosure) Encode() []byte { return IndentedJSON(d) }

// ParseDisclosure reads the file of a disclosed body and returns the statement and its body. It
// checks the commitment, not the statement's signatures. The errors have the codes of SPEC §10.1.
func ParseDisclosure(b []byte) (d *Disclosure, st *hotline.Statement, says hotline.Body, err error) {
	d = &Disclosure{}
	in := json.NewDecoder(bytes.NewReader(b))
	in.DisallowUnknownFields()
	if err := in.Decode(d); err != nil || d.Format != disclosureFormat || len(d.Blind) != len([32]byte{}) ||
		len(b) > MaxDisclosure {
		return nil, nil, nil, hotline.Refuse(hotline.CodeMalformed,
			"no disclosed statement; get the file again from its author")
	}
	if st, err = hotline.Parse(d.Statement); err != nil {
		return nil, nil, nil, err
	}
	says, err = st.Disclose([32]byte(d.Blind), d.Body)
	return d, st, says, err
}

// ReadDisclosure reads and parses a disclosure file. Every error wraps ErrUnusable.
func ReadDisclosure(name string) (*Disclosure, *hotline.Statement, hotline.Body, error) {
	b, err := ReadLimited(name, MaxDisclosure)
	if err != nil {
		return nil, nil, nil, Unusable(name, "", "%v", err)
	}
	d, st, says, err := ParseDisclosure(b)
	if err != nil {
		return nil, nil, nil, Unusable(name, "", "%v", err)
	}
	return d, st, says, nil
}

// ReadLimited returns the content of a regular file of at most limit bytes.
func ReadLimited(name string, limit int64) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > limit {
		return nil, fmt.Errorf("no regular file of at most %d bytes", limit)
	}
	return os.ReadFile(name)
}
