package home

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

const goodSettings = `party = "XA"
officer = "XA-O1"
key = "XA-O1.key"
convention = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
`

// TestSettingsIsStrict: a mistake in the settings is reported with its location, never guessed at.
func TestSettingsIsStrict(t *testing.T) {
	p, err := parseSettings([]byte(goodSettings + "node = [\"XA-1=127.0.0.1:4870\"]\nprefixes = [\"198.51.100.0/24\"]\n"))
	if err != nil {
		t.Fatal(err)
	}
	if p.Passphrase != "prompt" || p.Documents != "documents" || p.Pin[1] != 0x11 {
		t.Errorf("defaults: %+v", p)
	}
	if got := NodeAddress(p, &hotline.Node{Name: "XA-1", Addr: "192.0.2.1:1"}); got != "127.0.0.1:4870" {
		t.Errorf("address of XA-1: %s", got)
	}
	if got := NodeAddress(p, &hotline.Node{Name: "XA-2", Addr: "192.0.2.2:1"}); got != "192.0.2.2:1" {
		t.Errorf("address of XA-2: %s", got)
	}
	change := func(old, now string) string { return strings.Replace(goodSettings, old, now, 1) }
	for name, c := range map[string]struct{ text, want string }{
		"unknown key":     {goodSettings + "pasphrase = \"prompt\"\n", `line 5: unknown key "pasphrase"`},
		"not TOML":        {goodSettings + "x", "line 5"},
		"wrong type":      {change(`"XA-O1.key"`, "7"), "line 3"},
		"party":           {change(`party = "XA"`, `party = "X A"`), `party "X A"`},
		"no party":        {change(`party = "XA"`, ""), `party ""`},
		"other's officer": {change(`"XA-O1"`, `"XB-O1"`), `officer "XB-O1" is no role name of XA`},
		"no key":          {change(`key = "XA-O1.key"`, ""), "key is missing"},
		"no convention":   {change("00112233", ""), "write its 64 hexadecimal digits"},
		"no pin": {change("00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff", strings.Repeat("0", 64)),
			"no convention has that id"},
		"node without key": {goodSettings + "node = [\"127.0.0.1:4870\"]\n", "is not NAME=IP:port"},
		"node by name":     {goodSettings + "node = [\"XA-1=localhost:4870\"]\n", "is not NAME=IP:port"},
		"other's node":     {goodSettings + "node = [\"XB-1=127.0.0.1:4870\"]\n", "is not NAME=IP:port"},
		"prefix":           {goodSettings + "prefixes = [\"198.51.100.7/24\"]\n", "write 198.51.100.0/24"},
		"no documents":     {goodSettings + "documents = \"\"\n", "documents is empty"},
	} {
		if _, err := parseSettings([]byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// Promise: small and capital letters change nothing of codes and ids in the settings.
func TestSettingsReadsInAnyLetterCase(t *testing.T) {
	p, err := parseSettings([]byte(strings.NewReplacer(`"XA"`, `"xa"`, `"XA-O1"`, `"xa-o1"`, "aabb", "AABB").Replace(goodSettings)))
	if err != nil || p.Party != "XA" || p.Officer != "XA-O1" || p.Pin[10] != 0xaa {
		t.Errorf("%+v, %v", p, err)
	}
}

// TestSettingsPaths: paths are taken from the home directory, absolute ones as they are, and a
// missing file is named.
func TestSettingsPaths(t *testing.T) {
	home := t.TempDir()
	text := strings.Replace(goodSettings, `key = "XA-O1.key"`, "key = \"/keys/XA-O1.key\"\npassphrase = \"file:pass\"", 1)
	if err := os.WriteFile(filepath.Join(home, SettingsFile), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := LoadSettings(home)
	if err != nil {
		t.Fatal(err)
	}
	if p.Key != "/keys/XA-O1.key" || p.Documents != filepath.Join(home, "documents") ||
		p.Passphrase != "file:"+filepath.Join(home, "pass") {
		t.Errorf("%+v", p)
	}
	if _, err := LoadSettings(filepath.Join(home, "nowhere")); err == nil || !strings.Contains(err.Error(), SettingsFile) {
		t.Errorf("no settings: %v", err)
	}
}
