// Package token signs with keys held in PKCS#11 hardware: smart cards, USB tokens and HSMs. The
// private key never leaves the device.
//
// [Open] returns a [Key], which is a keys.Signer, and [Create] generates one. An [Address] names a
// key in settings and options. PKCS#11 modules are C libraries, so tokens work only in builds with
// cgo and the tag pkcs11; other builds return [ErrBuild].
package token

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Scheme is the URI scheme that begins every token address.
const Scheme = "pkcs11:"

// Token errors. They are returned wrapped, with the token's name and a hint.
var (
	ErrAddress = errors.New("no address of a key in a token")
	ErrGone    = errors.New("the token is not connected")
	ErrPIN     = errors.New("the token refuses the PIN")
	ErrTouch   = errors.New("the token did not sign in time")
	ErrNoKey   = errors.New("the token holds no such key")
	ErrExists  = errors.New("the token holds a key with this label already")
	ErrBuild   = errors.New("this build opens no tokens")

	errTooLarge = errors.New("the token cannot sign a message of this size")
)

// Caused reports whether err concerns a token, its address or its PIN. The text of such an error
// ends with a hint for the user.
func Caused(err error) bool {
	causes := []error{ErrAddress, ErrGone, ErrPIN, ErrTouch, ErrNoKey, ErrExists, ErrBuild,
		errTooLarge}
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

// SecretName returns how a prompt names the secret of the key at place: the PIN of its token, or
// ofFile if place is no address of a token.
func SecretName(place, ofFile string) string {
	a, err := ParseAddress(place)
	if err != nil {
		return ofFile
	}
	return fmt.Sprintf("PIN of the token %q", a.Token)
}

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
	var surplus []string
	for _, part := range parts {
		name, value, _ := strings.Cut(part, "=")
		field := fields[name]
		if field == nil || *field != "" {
			surplus = append(surplus, name)
			continue
		}
		if *field, err = url.PathUnescape(value); err != nil {
			return a, fmt.Errorf("%w: %s: %w", ErrAddress, part, err)
		}
	}
	if ok && len(surplus) > 0 { // the text is not repeated, because it may hold a pin-value
		usable := Address{cmp.Or(a.Token, "LABEL"), cmp.Or(a.Object, "LABEL"), cmp.Or(a.Module, "FILE")}
		return a, fmt.Errorf("%w: the attributes %q are unsupported or repeated: write %s", ErrAddress, surplus, usable)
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
