package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
)

// Promise: a new password of the proxy or of a page channel is a finding, as a new setting
// is, because the node goes on with the old one. A lost file is noticed before the next start.
func TestChangedSecretIsNoticed(t *testing.T) {
	dir := t.TempDir()
	secrets := []string{"proxy", "password", "token"}
	for _, name := range secrets {
		writeFile(t, filepath.Join(dir, name), "old")
	}
	path := filepath.Join(dir, "hotlined.toml")
	writeFile(t, path, `party = "XA"
node = "XA-1"
documents = "documents"
keys.dir = "keys"
proxy = {url = "http://127.0.0.1:3128", user = "u", password = "file:proxy"}
page = [
  {name = "alarms", kind = "alertmanager", url = "http://127.0.0.1:9093", user = "u", password = "file:password"},
  {name = "push", kind = "http", preset = "ntfy", url = "http://127.0.0.1:8080", to = ["t"], secret = "file:token"},
]
`)
	changed := watchFile(t, path).changed
	for _, name := range secrets {
		if err := os.Remove(filepath.Join(dir, name)); err != nil || !changed() {
			t.Errorf("the loss of %s is not noticed: %v", name, err)
		}
		for _, secret := range []string{"new", "old\n"} {
			writeFile(t, filepath.Join(dir, name), secret)
			if got := changed(); got != (secret == "new") {
				t.Errorf("%s holds %q: changed is %t", name, secret, got)
			}
		}
	}
}

// Promise: a disabled unit and a lost passphrase are found before the reboot.
func TestRestartFaults(t *testing.T) {
	t.Setenv("CREDENTIALS_DIRECTORY", "/run/credentials/hotlined@XA-1.service")
	dir := t.TempDir()
	secret, link := filepath.Join(dir, "passphrase"), filepath.Join(dir, "hotlined@XA-1.service")
	for _, source := range []string{"file:" + secret, "credential:passphrase"} {
		writeFile(t, secret, "words")
		writeFile(t, link, "")
		cfg := &config.Config{Keys: config.Keys{Passphrase: source}, Proxy: config.Proxy{Password: "credential:elsewhere"}}
		faults := watchRestart(cfg, filepath.Join(dir, "hotlined.toml"), filepath.Dir(dir))
		for i, file := range []string{secret, link} {
			if err := os.Remove(file); err != nil || len(faults()) != i+1 || !strings.Contains(faults()[i], filepath.Base(file)) {
				t.Errorf("%s, without %s: %q, %v", source, file, faults(), err)
			}
		}
	}
}
