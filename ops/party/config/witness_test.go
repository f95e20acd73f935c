package config

import (
	"strings"
	"testing"
)

// Promise: a witness that could never work is refused at the start, with its table and key.
func TestWitnessesAreChecked(t *testing.T) {
	const url, key = "https://witness.example.org", "witness.example.org+173386f4+BDtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdop"
	for want, list := range map[string][]Witness{
		"":                        {{URL: url + "/", Key: key}},
		"table 1: url: http is":   {{URL: "http://witness.example.org", Key: key}},
		"without /add-checkpoint": {{URL: url + "/add-checkpoint", Key: key}},
		"table 1: key: ":          {{URL: url}},
		"table 1: proxy: ":        {{URL: url, Key: key, Proxy: true}},
		"table 2: key: ":          {{URL: url, Key: key}, {URL: url, Key: key}},
		"at most 8":               make([]Witness, 9),
	} {
		if got := checkWitnesses(&Config{Witnesses: list}); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
