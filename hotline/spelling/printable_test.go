package spelling

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unicode"
)

// Promise: what is printable never changes, whichever Go compiles this. The digests are of all
// characters, in order, for which unicode.IsPrint holds in Go 1.26 and in Go 1.27.
func TestTablesAreThoseOfUnicode15And17(t *testing.T) {
	for version, c := range map[string]struct {
		holds  func(rune) bool
		digest string
	}{
		"15.0.0": {IsPortable, "092ac4a79b54597be48c18b81470e18e593c41fcb38b08c529c8f829ca01cc9a"},
		"17.0.0": {IsPrintable, "ce4cfd743500037af76a40450aef98e46d0269b84175794e396c3be7ba1e2ca8"},
	} {
		var all []rune
		for r := rune(-1); r <= unicode.MaxRune+1; r++ {
			if c.holds(r) {
				all = append(all, r)
			}
		}
		if got := fmt.Sprintf("%x", sha256.Sum256([]byte(string(all)))); got != c.digest {
			t.Errorf("Unicode %s: %d characters with the digest %s", version, len(all), got)
		}
	}
}
