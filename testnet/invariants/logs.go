// Package invariants checks what must hold in exported logs after any fault. It shares no code with
// the ledger: duties.go derives the duties a second time. Start at [Logs.Check].
package invariants

import (
	"bytes"
	"fmt"

	"example.org/hotline/hotline"
)

// Logged is one entry of an exported log.
type Logged struct {
	Index   uint64
	Raw     []byte
	Entry   *hotline.Entry
	Content any // the entry's content, as hotline.DecodeEntry returns it
	// Statement is the statement that was sent or received, or nil if the entry holds none.
	Statement *hotline.Statement
}

// Logs are the exported logs of all parties.
type Logs map[hotline.Party][]Logged

// ReadLog decodes the entries of one log.
func ReadLog(entries [][]byte) ([]Logged, error) {
	list := make([]Logged, len(entries))
	for i, raw := range entries {
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i, err)
		}
		list[i] = Logged{Index: uint64(i), Raw: raw, Entry: e, Content: content}
		switch c := content.(type) {
		case *hotline.Sent:
			list[i].Statement, err = hotline.Parse(c.Statement)
		case *hotline.Received:
			list[i].Statement, err = hotline.Parse(c.Statement)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i, err)
		}
	}
	return list, nil
}

// ContentsOf returns the contents of a log's entries of one type.
func ContentsOf[T any](log []Logged) (list []T) {
	for _, e := range log {
		if c, ok := e.Content.(T); ok {
			list = append(list, c)
		}
	}
	return list
}

// CheckAgreement returns an error unless one of a party's two logs is a prefix of the other.
func CheckAgreement(a, b []Logged) error {
	for i := range min(len(a), len(b)) {
		if !bytes.Equal(a[i].Raw, b[i].Raw) {
			return fmt.Errorf("entry %d is not what another node of the party has", i)
		}
	}
	return nil
}
