package instrument

import "testing"

// Promise: only our own commands that choose no convention get the name of one.
func TestNameGoesOnlyIntoOurOwnCommands(t *testing.T) {
	for text, want := range map[string]string{
		"run hotline ready":                       "run hotline --instrument nuclear ready",
		"(hotlined check)":                        "(hotlined --instrument nuclear check)",
		"hotline --instrument nuclear ready":      "",
		"hotline --home /a/.config/hotline watch": "",
		`hotline --home C:\Users\a\hotline warn`:  "",
		"hotline --home /a/first-hotline inquire": "",
		"hotline --home '/a b/hotline' watch":     "",
	} {
		if want == "" {
			want = text
		}
		if got := InCommands(text, "nuclear"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
