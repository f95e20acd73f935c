package hotline

import (
	"fmt"

	"example.org/hotline/crypto/keys"
)

// DomainKey separates a proof of possession from all other signatures of a key (SPEC §5.3 rule 11).
const DomainKey = "hotline/key"

func possessionMessage(p Party, k keys.Public) []byte {
	return MustMarshal([]any{DomainKey, uint64(Protocol), p, k})
}

// ProvePossession returns a signed proof that p holds the key. Every directory of p must list the
// proof with the key (CORE §5.3 rule 10). The proof is not tied to a directory or convention, so it
// is made once, when the key is generated.
func ProvePossession(p Party, key keys.Signer) ([]byte, error) {
	proof, err := key.Sign(possessionMessage(p, key.Public()))
	if err != nil {
		return nil, fmt.Errorf("proof of possession: %w", err)
	}
	return proof, nil
}

// VerifyPossession reports whether the proof shows that party p holds the private key. It is always
// false for the zero key.
func VerifyPossession(p Party, key keys.Public, proof []byte) bool {
	return !key.IsZero() && key.Verify(possessionMessage(p, key), proof) == nil
}
