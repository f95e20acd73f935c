package keys

import (
	"errors"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
)

// checkEd25519Point accepts the canonical encoding (RFC 8032 section 5.1.3) of a point, except
// points of order 1, 2, 4 and 8. The key is public, so this need not run in constant time.
func checkEd25519Point(raw []byte) error {
	p, err := new(edwards25519.Point).SetBytes(raw)
	if err != nil {
		return errors.New("not a point of the curve")
	}
	// SetBytes accepts two non-canonical encodings: an unreduced y, refused here, and x = 0 with
	// the sign bit set, refused below because those points have order 1 or 2.
	if !isCanonicalYCoordinate(raw) {
		return errors.New("y is not reduced")
	}
	if new(edwards25519.Point).MultByCofactor(p).Equal(edwards25519.NewIdentityPoint()) == 1 {
		return errors.New("point of small order")
	}
	return nil
}

// isLowOrderX25519 reports whether three doublings take a point of Curve25519 or its twist to
// infinity. X25519 then gives zero for every scalar (RFC 7748 section 6.1).
func isLowOrderX25519(u [32]byte) bool {
	x, _ := new(field.Element).SetBytes(u[:]) // it fails only for another length
	z := new(field.Element).One()
	for range 3 { // x' = (x² - z²)², z' = 4xz(x² + 486662xz + z²)
		var xx, zz, xz field.Element
		xx.Square(x)
		zz.Square(z)
		xz.Multiply(x, z)
		x.Subtract(&xx, &zz).Square(x)
		z.Mult32(&xz, 486662).Add(z, &xx).Add(z, &zz).Multiply(z, &xz).Mult32(z, 4)
	}
	return z.Equal(new(field.Element)) == 1
}

// isCanonicalYCoordinate reports whether y is below 2^255 - 19. The highest bit is the sign of x,
// not part of y.
func isCanonicalYCoordinate(raw []byte) bool {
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
