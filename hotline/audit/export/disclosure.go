package export

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

const (
	// MaxDisclosure limits the file of a disclosed body, in bytes.
	MaxDisclosure = 256 << 10

	// These are the formats of a disclosure file. A complete body is still written in format 1,
	// which older releases can read.
	formatWhole = 1
	formatParts = 2
)

// Disclosure is the file that shows one sealed body to a third person (SPEC §3.6): the signed
// statement, the body, and the blind that proves the body to fit the commitment in the header.
// Reading it needs no key. It proves only the content of this one statement.
type Disclosure struct {
	Format    uint64 `json:"format"`
	Statement []byte `json:"statement"`
	// Blind is the 32 random bytes that were hashed with the body to make the commitment.
	Blind []byte `json:"blind,omitempty"`
	Body  []byte `json:"body,omitempty"`
	// Parts replaces Blind and Body if some parts of the body are withheld (SPEC §6.18).
	Parts []hotline.ShownPart `json:"parts,omitempty"`
}

func (d *Disclosure) asExcerpt() *hotline.Excerpt {
	return &hotline.Excerpt{Statement: d.Statement, Blind: d.Blind, Body: d.Body, Parts: d.Parts}
}

// Withheld lists the parts of the body that the disclosure does not reveal.
func (d *Disclosure) Withheld() []hotline.BodyPart { return d.asExcerpt().Withheld() }

// Without returns the disclosure without the given parts of the body. If the observations are
// withheld but the remaining text seems to hold a network address, it fails unless
// allowAddressInText is set.
func (d *Disclosure) Without(withheld []hotline.BodyPart, allowAddressInText bool) (*Disclosure, error) {
	e, err := d.asExcerpt().Without(withheld...)
	if err != nil {
		return nil, fmt.Errorf("%w: leave it sealed, or withhold nothing", err)
	}
	if address := e.Address(); address != "" && !allowAddressInText &&
		slices.Contains(withheld, hotline.PartObservations) {
		return nil, fmt.Errorf("the text holds %q, which looks like an address: "+
			"give --withhold observations,text, or --despite-addresses if it may be seen", address)
	}
	if e.Parts == nil {
		return d, nil
	}
	return &Disclosure{Format: formatParts, Statement: e.Statement, Parts: e.Parts}, nil
}

// JoinParts joins the names of body parts with "and", as in "observations and text".
func JoinParts(parts []hotline.BodyPart) string {
	var names []string
	for _, p := range parts {
		names = append(names, p.String())
	}
	return strings.Join(names, " and ")
}

// Disclose returns the disclosure of a statement. The caller must have checked that commitmentSalt
// and body fit its commitment.
func Disclose(statement, commitmentSalt, body []byte) *Disclosure {
	return &Disclosure{Format: formatWhole, Statement: statement, Blind: commitmentSalt, Body: body}
}

// Encode returns the content of the disclosure file.
func (d *Disclosure) Encode() []byte { return IndentedJSON(d) }

// ParseDisclosure reads the file of a disclosed body and returns the statement and its body. It
// checks the commitment, not the statement's signatures. The errors have the codes of CORE §10.1.
func ParseDisclosure(b []byte) (d *Disclosure, st *hotline.Statement, body hotline.Body, err error) {
	d = &Disclosure{}
	in := json.NewDecoder(bytes.NewReader(b))
	in.DisallowUnknownFields()
	err = in.Decode(d)
	known := d.Format == formatWhole && len(d.Blind) == len([32]byte{}) || d.Format == formatParts && d.Parts != nil
	if err != nil || !known || len(b) > MaxDisclosure {
		return nil, nil, nil, hotline.Refuse(hotline.CodeMalformed,
			"no disclosed statement; get the file again from its author")
	}
	if st, body, err = d.asExcerpt().Open(); st == nil {
		return nil, nil, nil, err
	}
	return d, st, body, err
}

// ReadDisclosure reads and parses a disclosure file. Every error wraps ErrUnusable.
func ReadDisclosure(name string) (*Disclosure, *hotline.Statement, hotline.Body, error) {
	b, err := ReadLimited(name, MaxDisclosure)
	if err != nil {
		return nil, nil, nil, UnusableErrorf(name, "", "%v", err)
	}
	d, st, says, err := ParseDisclosure(b)
	if err != nil {
		return nil, nil, nil, UnusableErrorf(name, "", "%v", err)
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
