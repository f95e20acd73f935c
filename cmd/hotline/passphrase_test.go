package main

import (
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// Promise: a weak passphrase gets a caution when it is chosen, and is taken all the same.
func TestWeakPassphraseGetsACaution(t *testing.T) {
	for typed, weak := range map[string]bool{
		"a":                             true,
		"Winter2030!":                   true,
		"passwordpassword":              true,
		"11111111111111112":             true,
		"пароль-пароль":                 true,
		"lantern gravel oboe mint ford": false,
	} {
		var said strings.Builder
		a := &cli.App{Err: &said, AskSecret: func(string) ([]byte, error) { return []byte(typed), nil }}
		pass, err := a.ReadNewPassphrase("prompt", "passphrase of the root key")
		if err != nil || string(pass) != typed || strings.Contains(said.String(), "caution") != weak {
			t.Errorf("%q gives %q, %v, and says %q", typed, pass, err, &said)
		}
	}
}
