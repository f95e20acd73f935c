package ed25519fast

import (
	"bytes"
	"crypto/sha512"
	"sync"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
)

// table holds j·256^i·P of a point P, for i in 0..31 and j in 1..128.
type table [32][128]affinePoint

// affinePoint is a point (x, y) in the form that add needs: y+x, y-x and 2dxy.
type affinePoint struct{ plus, minus, twist field.Element }

// extendedPoint is a point in the extended coordinates of RFC 8032 section 5.1.4.
type extendedPoint struct{ x, y, z, t field.Element }

// twiceD is 2d, where d is the curve constant (RFC 8032 section 5.1).
var twiceD = func() *field.Element {
	one := new(field.Element).One()
	d := new(field.Element).Invert(new(field.Element).Mult32(one, 121666))
	d.Mult32(d, 121665).Negate(d)
	return d.Add(d, d)
}()

// add adds q to p, or subtracts q: -q has y+x and y-x exchanged, and the other sign of 2dxy. The
// formulas are those of RFC 8032 section 5.1.4 for a second point with z = 1.
func (p *extendedPoint) add(q *affinePoint, subtract bool) {
	var a, b, c, d, e, f, g, h field.Element
	right, left := &q.minus, &q.plus
	if subtract {
		right, left = left, right
	}
	a.Multiply(a.Subtract(&p.y, &p.x), right)
	b.Multiply(b.Add(&p.y, &p.x), left)
	c.Multiply(&p.t, &q.twist)
	d.Add(&p.z, &p.z)
	e.Subtract(&b, &a)
	h.Add(&b, &a)
	f.Subtract(&d, &c)
	g.Add(&d, &c)
	if subtract {
		f, g = g, f
	}
	p.x.Multiply(&e, &f)
	p.y.Multiply(&g, &h)
	p.z.Multiply(&f, &g)
	p.t.Multiply(&e, &h)
}

// toAffine converts p, given 1/z.
func (p *extendedPoint) toAffine(inverse *field.Element) (q affinePoint) {
	var x, y field.Element
	x.Multiply(&p.x, inverse)
	y.Multiply(&p.y, inverse)
	q.plus.Add(&y, &x)
	q.minus.Subtract(&y, &x)
	q.twist.Multiply(q.twist.Multiply(&x, &y), twiceD)
	return q
}

// encode returns the encoding of RFC 8032 section 5.1.2.
func (p *extendedPoint) encode() []byte {
	var x, y, z field.Element
	z.Invert(&p.z)
	x.Multiply(&p.x, &z)
	y.Multiply(&p.y, &z)
	b := y.Bytes()
	b[31] |= byte(x.IsNegative() << 7)
	return b
}

// identityPoint returns the neutral element of the group.
func identityPoint() *extendedPoint {
	p := new(extendedPoint)
	p.y.One()
	p.z.One()
	return p
}

// tableBuilder computes a table of multiples one row at a time.
type tableBuilder struct {
	table *table
	rows  int
	next  *extendedPoint // the table's point multiplied by 256^rows: the base of the next row
}

func newTableForPoint(p *edwards25519.Point) *tableBuilder {
	x, y, z, t := p.ExtendedCoordinates()
	return &tableBuilder{table: new(table), next: &extendedPoint{*x, *y, *z, *t}}
}

// newTableForKey starts a table of multiples of -A, where A is the public key, because verification
// computes [s]B - [k]A.
func newTableForKey(key string) (*tableBuilder, error) {
	p, err := new(edwards25519.Point).SetBytes([]byte(key))
	if err != nil {
		return nil, err
	}
	return newTableForPoint(p.Negate(p)), nil
}

// addRow adds one row, and reports whether the table is complete.
func (b *tableBuilder) addRow() (complete bool) {
	base := b.next.toAffine(new(field.Element).Invert(&b.next.z))
	var row [128]extendedPoint
	p := identityPoint()
	for j := range row {
		p.add(&base, false)
		row[j] = *p
	}
	to := &b.table[b.rows]
	batchToAffine(to, &row)
	p.add(&to[127], false) // doubling 128·base gives 256·base, the base of the next row
	b.next = p
	b.rows++
	return b.rows == len(b.table)
}

// addRemainingRows adds the missing rows.
func (b *tableBuilder) addRemainingRows() *table {
	for !b.addRow() {
	}
	return b.table
}

// batchToAffine converts a row of points to affine form with one field inversion instead of 128
// (Montgomery's trick): it inverts the product of all z coordinates and recovers each 1/z from it.
func batchToAffine(to *[128]affinePoint, row *[128]extendedPoint) {
	var before [128]field.Element // product of the z coordinates of all earlier points
	var all field.Element
	all.One()
	for j := range row {
		before[j].Set(&all)
		all.Multiply(&all, &row[j].z)
	}
	all.Invert(&all)
	for j := len(row) - 1; j >= 0; j-- {
		var z field.Element
		z.Multiply(&all, &before[j])
		to[j] = row[j].toAffine(&z)
		all.Multiply(&all, &row[j].z)
	}
}

// addScalarMult adds k·P to p. k is below 2^253 and little-endian. A byte above 128 becomes a
// negative digit and a carry, so every digit is from -127 to 128; the last byte is below 32 and
// leaves no carry.
func (t *table) addScalarMult(p *extendedPoint, k []byte) {
	carry := 0
	for i := range t {
		digit := int(k[i]) + carry
		carry = 0
		if digit > 128 {
			digit, carry = digit-256, 1
		}
		switch {
		case digit > 0:
			p.add(&t[i][digit-1], false)
		case digit < 0:
			p.add(&t[i][-digit-1], true)
		}
	}
}

// verifySignature checks a 64-byte signature. All inputs are public, so it need not run in constant
// time.
func (t *table) verifySignature(key string, msg, sig []byte) bool {
	s, err := new(edwards25519.Scalar).SetCanonicalBytes(sig[32:])
	if err != nil {
		return false
	}
	h := sha512.New()
	h.Write(sig[:32])
	h.Write([]byte(key))
	h.Write(msg)
	k, err := new(edwards25519.Scalar).SetUniformBytes(h.Sum(make([]byte, 0, sha512.Size)))
	if err != nil {
		return false
	}
	r := identityPoint()
	baseTable().addScalarMult(r, s.Bytes())
	t.addScalarMult(r, k.Bytes())
	return bytes.Equal(r.encode(), sig[:32])
}

var baseTable = sync.OnceValue(func() *table {
	return newTableForPoint(edwards25519.NewGeneratorPoint()).addRemainingRows()
})
