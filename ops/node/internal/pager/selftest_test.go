package pager

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: a new password or token counts as a change of its channel, so the next start tests it.
func TestNewSecretChangesTheSettings(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	channels := []config.Page{{Name: "mail", Password: "file:" + path}, {Name: "push", Secret: "file:" + path},
		{Name: "open"}}
	digestsWith := func(secret string) map[string]uint64 {
		if err := os.WriteFile(path, []byte(secret), 0o600); err != nil {
			t.Fatal(err)
		}
		return digestSettings(channels)
	}
	old, same, changed := digestsWith("old"), digestsWith("old\n"), digestsWith("new")
	for _, c := range channels {
		if name := c.Name; same[name] != old[name] || (changed[name] == old[name]) != (name == "open") {
			t.Errorf("%s: %d, with the same secret %d, with a new one %d", name, old[name], same[name], changed[name])
		}
	}
}
