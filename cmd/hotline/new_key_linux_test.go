package main

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

func contentsOf(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	must(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		files[path] = string(data)
		return err
	}))
	return files
}

// atDesk opens the console of a home, and sends a form's fields to it until done accepts the page.
func atDesk(t *testing.T, home, passphrase string, fields url.Values, done func(s *officer.Session, page string) bool) {
	t.Helper()
	s, err := officer.Open(t.Context(), officer.Options{Home: home,
		Ask: func(string) ([]byte, error) { return []byte(passphrase), nil }})
	must(t, err)
	defer s.Close()
	c, err := console.Open(console.Options{Home: home, Sessions: []*officer.Session{s}, Language: codebook.English,
		Lock: time.Hour, Now: time.Now, Warn: func(err error) { t.Error(err) }, ByAddress: true})
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	ended := make(chan error)
	go func() { ended <- c.Run(ctx) }()
	defer func() {
		cancel()
		<-ended
	}()
	address, user, password := c.Login()
	address = strings.TrimSuffix(address, "/")
	method := http.MethodGet
	if fields != nil {
		method = http.MethodPost
	}
	for !t.Failed() {
		r, err := http.NewRequestWithContext(ctx, method, address+"/write/hotline/text", strings.NewReader(fields.Encode()))
		must(t, err)
		r.SetBasicAuth(user, password)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Origin", address)
		answer, err := http.DefaultClient.Do(r)
		must(t, err)
		page, err := io.ReadAll(answer.Body)
		must(t, err)
		must(t, answer.Body.Close())
		if answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s", answer.Status, page)
		}
		if done(s, string(page)) {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// leaveUnsentList stores an act about a flood whose list is not drafted yet, as 0.11 did.
func leaveUnsentList(t *testing.T, s *officer.Session) {
	reply, err := s.Client.Do(t.Context(), &desk.Request{CacheKey: &desk.CacheKeyRequest{}})
	must(t, err)
	key := sha256.Sum256(append([]byte("hotline/floods/1"), reply.CacheKey.Key...))
	block, err := aes.NewCipher(key[:])
	must(t, err)
	aead, err := cipher.NewGCMWithRandomNonce(block)
	must(t, err)
	dir, name := filepath.Join(s.Settings.Home, "floods"), strings.Repeat("0", 64)
	must(t, os.MkdirAll(dir, 0o700))
	sealed := aead.Seal(nil, nil, []byte(`{"jobs":[{"party":"XB"}]}`), []byte(name))
	must(t, os.WriteFile(filepath.Join(dir, name+".unsent"), sealed, 0o600))
}

// Promise: the folder with an officer's new key installs over the old one, and the home loses
// nothing. That holds before the import, after an interruption, twice, and with the old folder.
func TestNewKeyKeepsTheHome(t *testing.T) {
	quick.Omit(t, "passphrases at their full cost")
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	xa := startParties(t, 2).Party("XA")
	liaison, authority := xa.Officer("L1"), xa.Officer("A1")
	party := filepath.Dir(liaison.Home)
	run := func(args ...string) {
		t.Helper()
		args = append(args, "--home", authority.Home, "--passphrase", "file:"+filepath.Join(party, "../passphrase"))
		if exit, _, said := runUnattended(t, args...); exit != exitOK {
			t.Fatalf("%v: %s", args, said)
		}
	}
	const second, no = "five other words than before", "n\nn\nn\n"
	oldFolder, homeDir := onStick(t, liaison), t.TempDir()
	must(t, playFirstDay(t, oldFolder, homeDir, no, network.Passphrase, chosenPassphrase, chosenPassphrase))
	form := url.Values{"do": {"keep"}, "to": {"XB"}, "text": {"Half a sent"}}
	var keyOfCopies [32]byte // seals the statements that wait for a receipt
	atDesk(t, homeDir, chosenPassphrase, form, func(s *officer.Session, _ string) bool {
		candidates, err := s.Log().KeysOfKept(t.Context())
		must(t, err)
		keyOfCopies = candidates[0]
		leaveUnsentList(t, s)
		sealed, _ := filepath.Glob(filepath.Join(homeDir, "unsent", "*.json"))
		return len(sealed) > 0
	})
	profile := filepath.Join(homeDir, home.SettingsFile)
	settings := contentsOf(t, homeDir)[profile] + "[mobile] # mine\nkey = 'site.key'\n"
	must(t, os.WriteFile(profile, []byte(settings), 0o600))
	before := contentsOf(t, homeDir)
	wantRefusal := func(folder string, code hotline.Code, secrets ...string) {
		t.Helper()
		was := contentsOf(t, homeDir)
		if err := playFirstDay(t, folder, homeDir, no, secrets...); err == nil || code != "" && fault.Explain(err).Code != string(code) {
			t.Errorf("%v, want %s", err, code)
		}
		if !maps.Equal(was, contentsOf(t, homeDir)) {
			t.Error("a refusal has changed the home")
		}
	}

	run("officer", "renew", "XA-L1", "--new-key", "--dir", party, "--yes", "--kdf", "testnet")
	directory := filepath.Join(party, "public", "directory-XA-2.cbor")
	newFolder := onStick(t, liaison)
	must(t, os.WriteFile(filepath.Join(newFolder, "documents", filepath.Base(directory)),
		[]byte(contentsOf(t, filepath.Dir(directory))[directory]), 0o600))
	secrets := []string{network.Passphrase, second, second}
	wantRefusal(newFolder, hotline.CodeUnknownKey, secrets...)
	run("documents", "import", directory)
	wantRefusal(newFolder, "", secrets[:2]...)

	must(t, playFirstDay(t, newFolder, homeDir, no, secrets...))
	must(t, os.WriteFile(profile, []byte(settings), 0o600)) // as if the power had failed before the last step
	must(t, playFirstDay(t, newFolder, homeDir, no, secrets...))
	must(t, playFirstDay(t, newFolder, homeDir, no, second))
	wantRefusal(oldFolder, hotline.CodeDuplicate, secrets...)

	after := contentsOf(t, homeDir)
	for path, content := range before {
		isNote := filepath.Base(path) == "documents.accepted" // it names the newest directory
		if path != profile && !isNote && after[path] != content {
			t.Errorf("%s has changed", path)
		}
	}
	if !strings.HasSuffix(after[profile], "[mobile] # mine\nkey = 'site.key'\n") {
		t.Errorf("the settings have become:\n%s", after[profile])
	}
	must(t, os.WriteFile(profile, []byte(strings.Split(after[profile], "[mobile]")[0]), 0o600))
	atDesk(t, homeDir, second, nil, func(s *officer.Session, page string) bool {
		lists, err := flood.Unsent(t.Context(), s)
		if err != nil || len(lists) != 1 || lists[0].Err != nil {
			t.Errorf("the unsent lists are %+v: %v", lists, err)
		}
		if candidates, err := s.Log().KeysOfKept(t.Context()); len(candidates) != 2 || candidates[0] != keyOfCopies {
			t.Errorf("the copies of statements no longer open: %v", err)
		}
		return strings.Contains(page, "Half a sent")
	})

	// Only the same officer gets the secret that went with the old key.
	old, err := officer.Local(oldFolder, nil)
	must(t, err)
	_, err = openSession(t, authority).Client.Do(t.Context(),
		&desk.Request{CacheKey: &desk.CacheKeyRequest{Earlier: new(old.Self.Key.ID())}})
	if hotline.CodeOf(err) != hotline.CodeNotFound {
		t.Errorf("a colleague asks: %v", err)
	}
}
