package token

import (
	"errors"
	"strings"
	"testing"
)

// Promise: the address of a key is read and written in one form; an unknown attribute is refused,
// since it could choose another key.
func TestAddress(t *testing.T) {
	for text, want := range map[string]Address{
		"pkcs11:token=XA;object=root?module-path=/usr/lib/x.so":        {"XA", "root", "/usr/lib/x.so"},
		"pkcs11:object=key%20of%20XA-O1;token=a%3Bb?module-path=/x%3F": {"a;b", "key of XA-O1", "/x?"},
	} {
		a, err := ParseAddress(text)
		if err != nil || a != want {
			t.Errorf("%s: %+v, %v", text, a, err)
		}
		if again, err := ParseAddress(a.String()); err != nil || again != a {
			t.Errorf("%s: written as %s, %v", text, a, err)
		}
	}
	for _, text := range []string{"", "root.key", "pkcs11:", "pkcs11:token=XA;object=root",
		"pkcs11:token=XA;token=XB;object=root?module-path=/x",
		"pkcs11:token=XA;serial=1;object=root?module-path=/x", "pkcs11:token=%zz;object=root?module-path=/x"} {
		if _, err := ParseAddress(text); !errors.Is(err, ErrAddress) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// Promise: the refusal of an address from another tool gives the address to use, and shows no PIN.
func TestLongerAddressIsRefusedWithTheRightOne(t *testing.T) {
	const printed = "pkcs11:model=SoftHSM%20v2;manufacturer=SoftHSM;serial=1f;token=XA;id=%01;object=root;type=private"
	for query, module := range map[string]string{"": "FILE", "?pin-value=4711&module-path=/x.so": "/x.so"} {
		_, err := ParseAddress(printed + query)
		if !errors.Is(err, ErrAddress) || strings.Contains(err.Error(), "4711") ||
			!strings.HasSuffix(err.Error(), " pkcs11:token=XA;object=root?module-path="+module) {
			t.Errorf("%q: %v", query, err)
		}
	}
}
