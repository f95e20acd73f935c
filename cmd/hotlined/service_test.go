package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Promise: check and restore work in a shell on a node whose secrets are credentials of its
// service, and check names secrets that other users can read.
func TestCredentialsOutsideTheService(t *testing.T) {
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	path := prepared(t)
	cfg, err := config.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	folder := filepath.Dir(path)
	writeFile(t, filepath.Join(folder, "passphrase"), readFile(t, strings.TrimPrefix(cfg.Keys.Passphrase, "file:")))
	text := regexp.MustCompile(`(?m)^passphrase = .*`).ReplaceAllString(readFile(t, path),
		"passphrase = 'credential:passphrase'")
	writeFile(t, path, strings.Replace(text, "page = []", "", 1)+
		"\n[[page]]\nname = 'hook'\nkind = 'webhook'\nurl = 'https://127.0.0.1:1/'\nsecret = 'credential:hook'\n")
	expect := func(want string, args ...string) {
		t.Helper()
		out, _ := daemonCommand(append(args, "--config", path)...).CombinedOutput()
		if !strings.Contains(string(out), want) {
			t.Errorf("%s does not say %q:\n%s", args[0], want, out)
		}
	}
	expect(filepath.Join(folder, "hook")+", which does not exist", "check")
	expect("manifest", "restore", "--from", t.TempDir()) // the keys are open by then
	writeFile(t, filepath.Join(folder, "hook"), "whsec_"+strings.Repeat("A", 32))
	expect("page channels: hook", "check")
	for _, secret := range []string{filepath.Join(folder, "hook"), filepath.Join(cfg.Keys.Dir, "log.key")} {
		if err := os.Chmod(secret, 0o755); err != nil {
			t.Fatal(err)
		}
		expect(secret, "check")
		expect("open to other users", "check")
		if err := os.Chmod(secret, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	expect("start the service with systemctl", "run") // root's files would stop the service later
}

// Promise: without --config, a command finds the only packaged node, and never guesses among
// several.
func TestOnlyNodeIsFound(t *testing.T) {
	text, etc := readFile(t, prepared(t)), t.TempDir()
	l := systemdLayout{config: filepath.Join(etc, "hotlined.toml")}
	if _, _, err := l.findAndLoadConfig(l.config); err == nil || !strings.Contains(err.Error(), "--config") {
		t.Errorf("no node: %v", err)
	}
	first := filepath.Join(etc, "XA-1", "hotlined.toml")
	writeFile(t, first, text)
	if _, path, err := l.findAndLoadConfig(l.config); err != nil || path != first {
		t.Errorf("one node: %s, %v", path, err)
	}
	writeFile(t, filepath.Join(etc, "XA-2", "hotlined.toml"), text)
	if _, _, err := l.findAndLoadConfig(l.config); err == nil || !strings.Contains(err.Error(), "several nodes") {
		t.Errorf("two nodes: %v", err)
	}
}

// Promise: what root writes for a node belongs to the node's user, no other directory of root is
// given away, and check names a file that the service cannot use.
func TestRootWritesForTheService(t *testing.T) {
	l := systemdLayout{data: t.TempDir(), user: "nobody"}
	cfg := &config.Config{Data: filepath.Join(l.data, "XA-1")}
	service, ok := l.serviceUser(cfg)
	if os.Geteuid() != 0 {
		t.Skip("only root gives files away")
	} else if !ok {
		t.Fatal("this machine has no user nobody")
	}
	home := t.TempDir()
	if err := os.Chown(home, service.uid, service.gid); err != nil {
		t.Fatal(err)
	}
	for data, want := range map[string]int{
		cfg.Data:                           service.uid,
		filepath.Join(home, "new", "data"): service.uid,
		filepath.Join(t.TempDir(), "data"): 0,
	} {
		if err := l.writeDataAndChown(&config.Config{Data: data}, node.Found); err != nil {
			t.Fatal(err)
		}
		marks, _ := filepath.Glob(filepath.Join(data, "*"))
		for _, name := range []string{data, marks[0]} {
			if info, err := os.Stat(name); err != nil || ownerOf(info).uid != want {
				t.Errorf("%s does not belong to user %d: %v", name, want, err)
			}
		}
	}
	if name := firstInaccessibleFile(home, service, 6); name != "" {
		t.Errorf("the node's user cannot use %s", name)
	}
	stray := filepath.Join(cfg.Data, "stray")
	writeFile(t, stray, "")
	var out strings.Builder
	l.warnAboutServiceAccess(&out, cfg, filepath.Join(home, "hotlined.toml"))
	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, stray+" belongs to root") {
		t.Errorf("check says:\n%s", got)
	}
}

// Promise: ready needs no --config on a machine with one packaged node.
func TestReadyFindsTheOnlyNode(t *testing.T) {
	text, etc, usual := readFile(t, prepared(t)), t.TempDir(), packaged
	t.Cleanup(func() { packaged = usual })
	packaged.config = filepath.Join(etc, "hotlined.toml")
	writeFile(t, filepath.Join(etc, "XA-1", "hotlined.toml"), text)
	cfg, path, err := packaged.findAndLoadConfig(packaged.config)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := fetchReadiness(t.Context(), cfg, path); err != nil || r.Party != "XA" {
		t.Errorf("%v, %v", r, err)
	}
}
