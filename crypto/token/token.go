// Package token holds signing keys in hardware: smart cards, sticks and modules with PKCS#11. Such
// a key never leaves its token; the token signs.
//
// Start with Open, which returns a Key: a keys.Signer. Create makes a new one. An Address names a
// key, as people write it in settings and options. PKCS#11 modules are C libraries, so only a build
// with the tag pkcs11 and cgo opens tokens. Every other build explains that.
package token

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Scheme begins the text of every address.
const Scheme = "pkcs11:"

// Errors of tokens. Each is wrapped in a text with the name of the token and the next move.
var (
	ErrAddress = errors.New("no address of a key in a token")
	ErrGone    = errors.New("the token is not connected")
	ErrPIN     = errors.New("the token refuses the PIN")
	ErrNoKey   = errors.New("the token holds no such key")
	ErrExists  = errors.New("the token holds a key with this label already")
	ErrBuild   = errors.New("this build opens no tokens")

	errTooLarge = errors.New("the token cannot sign a message of this size")
)

// Caused reports whether an address, a token or its PIN caused an error. The text of such an error
// ends with the next move.
func Caused(err error) bool {
	causes := []error{ErrAddress, ErrGone, ErrPIN, ErrNoKey, ErrExists, ErrBuild, errTooLarge}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

// Address names a key in a token: the attributes token, object and module-path of a PKCS#11 URI
// (RFC 7512).
type Address struct {
	Token  string // label of the token
	Object string // label of the public key, or else of the private key
	Module string // path of the PKCS#11 module, a library of the token's maker
}

// IsAddress reports whether a text names a key in a token, not a file.
func IsAddress(text string) bool { return strings.HasPrefix(text, Scheme) }

// ParseAddress reads pkcs11:token=LABEL;object=LABEL?module-path=FILE. It refuses every other
// attribute: ignoring one could choose another key.
func ParseAddress(text string) (a Address, err error) {
	rest, ok := strings.CutPrefix(text, Scheme)
	path, query, _ := strings.Cut(rest, "?")
	fields := map[string]*string{"token": &a.Token, "object": &a.Object, "module-path": &a.Module}
	parts := strings.Split(path, ";")
	if query != "" {
		parts = append(parts, strings.Split(query, "&")...)
	}
	for _, part := range parts {
		name, value, _ := strings.Cut(part, "=")
		field := fields[name]
		if field == nil || *field != "" {
			return a, fmt.Errorf("%w: attribute %q of %s: %s", ErrAddress, name, text, form)
		}
		if *field, err = url.PathUnescape(value); err != nil {
			return a, fmt.Errorf("%w: %s: %w", ErrAddress, text, err)
		}
	}
	if !ok || a.Token == "" || a.Object == "" || a.Module == "" {
		return a, fmt.Errorf("%w: %s: %s", ErrAddress, text, form)
	}
	return a, nil
}

const form = "write pkcs11:token=LABEL;object=LABEL?module-path=FILE"

// String returns the text that ParseAddress reads.
func (a Address) String() string {
	return Scheme + "token=" + url.PathEscape(a.Token) + ";object=" + url.PathEscape(a.Object) +
		"?module-path=" + strings.ReplaceAll(url.PathEscape(a.Module), "%2F", "/")
}
