package keys

import (
	"errors"

	"filippo.io/edwards25519"
)

// checkEdwards accepts the canonical encoding (RFC 8032 section 5.1.3) of a point, except points of
// order 1, 2, 4 and 8. The key is public, so this need not run in constant time.
func checkEdwards(raw []byte) error {
	p, err := new(edwards25519.Point).SetBytes(raw)
	if err != nil {
		return errors.New("not a point of the curve")
	}
	// SetBytes also accepts a y that is not reduced, and a sign for x = 0. The points with x = 0
	// have order 1 and 2.
	if !isReduced(raw) {
		return errors.New("y is not reduced")
	}
	if new(edwards25519.Point).MultByCofactor(p).Equal(edwards25519.NewIdentityPoint()) == 1 {
		return errors.New("point of small order")
	}
	return nil
}

// isReduced reports whether y is below 2^255 - 19. The highest bit is the sign of x, not part of y.
func isReduced(raw []byte) bool {
	if raw[31]|0x80 != 0xff || raw[0] < 0xed {
		return true
	}
	for _, b := range raw[1:31] {
		if b != 0xff {
			return true
		}
	}
	return false
}
