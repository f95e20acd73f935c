package seal

import "fmt"

// WithoutLastSignature undoes [AddSignature]. The message keeps its id.
func WithoutLastSignature(raw []byte) ([]byte, error) {
	m, err := Parse(raw, len(raw))
	if err != nil {
		return nil, err
	}
	if len(m.Signatures) < 2 {
		return nil, fmt.Errorf("%w: no signature would remain", ErrSigners)
	}
	return encodeMessage(m.Protected, m.Payload, m.Signatures[:len(m.Signatures)-1]), nil
}
