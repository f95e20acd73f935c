package keys

import (
	"encoding/hex"
	"fmt"
	"log/slog"
)

// Keys and IDs have one text form in JSON and configuration: the lower-case hexadecimal of their
// bytes. A zero key has none, so give its field the option omitzero. Logs show algorithm and ID
// instead.

// MarshalText returns the 64 hexadecimal digits of the ID.
func (id ID) MarshalText() ([]byte, error) { return encodeHex(id[:]), nil }

// UnmarshalText reads 64 lower-case hexadecimal digits.
func (id *ID) UnmarshalText(text []byte) error {
	b, err := parseHex(text)
	if err != nil || len(b) != len(id) {
		return fmt.Errorf("%w: a key id is 64 lower-case hexadecimal digits", ErrKey)
	}
	*id = ID(b)
	return nil
}

// MarshalText returns Bytes in hexadecimal. The zero value is refused.
func (p Public) MarshalText() ([]byte, error) {
	b, err := p.MarshalCBOR()
	return encodeHex(b), err
}

// UnmarshalText decodes the result of MarshalText.
func (p *Public) UnmarshalText(text []byte) error {
	b, err := parseHex(text)
	if err != nil {
		return err
	}
	return p.UnmarshalCBOR(b)
}

// LogValue shows the key in logs as String does.
func (p Public) LogValue() slog.Value { return slog.StringValue(p.String()) }

// MarshalText returns Bytes in hexadecimal. The zero value is refused.
func (p SealingPublic) MarshalText() ([]byte, error) {
	b, err := p.MarshalCBOR()
	return encodeHex(b), err
}

// UnmarshalText decodes the result of MarshalText.
func (p *SealingPublic) UnmarshalText(text []byte) error {
	b, err := parseHex(text)
	if err != nil {
		return err
	}
	return p.UnmarshalCBOR(b)
}

// LogValue shows the key in logs as String does.
func (p SealingPublic) LogValue() slog.Value { return slog.StringValue(p.String()) }

func encodeHex(b []byte) []byte { return hex.AppendEncode(nil, b) }

func parseHex(text []byte) ([]byte, error) {
	b, err := hex.AppendDecode(nil, text)
	if err != nil || string(encodeHex(b)) != string(text) {
		return nil, fmt.Errorf("%w: not lower-case hexadecimal", ErrKey)
	}
	return b, nil
}
