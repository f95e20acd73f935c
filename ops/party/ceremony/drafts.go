package ceremony

import (
	"bytes"
	"fmt"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
)

// IsDraft reports whether data is the text of a draft. A signed document is CBOR and begins with
// the tag of COSE_Sign.
func IsDraft(data []byte) bool { return !bytes.HasPrefix(data, []byte{0xd8, 0x62}) }

// Values decodes a TOML draft into a map, for printing as JSON with the same keys.
func Values(text []byte) (map[string]any, error) {
	values := map[string]any{}
	if err := toml.Unmarshal(text, &values); err != nil {
		return nil, fmt.Errorf("draft: %w", err)
	}
	return values, nil
}

// WriteDraft writes the text of a new draft, mode 0644. It never replaces a file.
func WriteDraft(path string, text []byte) error { return keys.Create(path, text, 0o644) }

// ReplaceDraft atomically replaces a draft's file, usually by a version with one more signature.
func ReplaceDraft(path string, text []byte) error { return keys.Replace(path, text, 0o644) }
