package pager

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a configured address is in doubt only from the return of a removed name until somebody
// sets that address.
func TestOnlyAReturningNameIsUnconfirmed(t *testing.T) {
	set := func(channel string, directory uint64) settings {
		return settings{{Officer: "XA-L2", Channel: channel, Directory: directory}}
	}
	for name, c := range map[string]struct {
		listed   string // a letter for each directory: yes, no or revoked
		settings settings
		want     int
	}{
		"never removed":          {"yyy", nil, 0},
		"added later":            {"nny", nil, 0},
		"a lost key is replaced": {"yry", nil, 0},
		"removed":                {"yyn", nil, 0},
		"returned":               {"ynyy", nil, 1},
		"confirmed":              {"ynyy", set("app", 3), 0},
		"set before the removal": {"yny", set("app", 1), 1},
		"only the language":      {"yny", set("", 3), 1},
		"only another channel":   {"yny", set("sms", 3), 1},
		"returned once more":     {"ynyny", set("app", 3), 1},
	} {
		var directories []*hotline.SignedDirectory
		for i, letter := range c.listed {
			officers := map[rune][]hotline.Officer{'y': {{Name: "XA-L2"}}, 'r': {{Name: "XA-L2", Revoked: 1}}}
			directories = append(directories,
				&hotline.SignedDirectory{Directory: hotline.Directory{Number: uint64(i + 1), Officers: officers[letter]}})
		}
		written := []config.Officer{{Name: "XA-L2", Addresses: map[string]string{"app": "topic"}}}
		if got := c.settings.unconfirmed(withoutRemoved(written, directories), directories); len(got) != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
