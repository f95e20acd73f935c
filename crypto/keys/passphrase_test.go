package keys

import (
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeMode(t *testing.T, path, content string, mode os.FileMode) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

// Promise: each source gives its passphrase, less one newline where it is a file.
func TestPassphraseSources(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	writeMode(t, filepath.Join(dir, "p"), "two words\n\n", 0o400)
	writeMode(t, filepath.Join(dir, "cred"), "from systemd", 0o440)
	for source, want := range map[string]string{
		"prompt":                          "typed",
		"file:" + filepath.Join(dir, "p"): "two words\n",
		"credential:cred":                 "from systemd",
	} {
		got, err := Passphrase(source, func(string) ([]byte, error) { return []byte("typed"), nil })
		if err != nil || string(got) != want {
			t.Errorf("%s: %q, %v", source, got, err)
		}
	}
}

// Promise: a passphrase is refused if others could have read it, if it is empty or too long, or if
// its source is unclear.
func TestPassphraseRefused(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	file := func(name, content string, mode os.FileMode) string {
		writeMode(t, filepath.Join(dir, name), content, mode)
		return "file:" + filepath.Join(dir, name)
	}
	typed := func(s string) func(string) ([]byte, error) {
		return func(string) ([]byte, error) { return []byte(s), nil }
	}
	broken := errors.New("terminal is gone")
	for name, c := range map[string]struct {
		source string
		prompt func(string) ([]byte, error)
	}{
		"group":           {source: file("group", "x", 0o640)},
		"world":           {source: file("world", "x", 0o604)},
		"empty file":      {source: file("empty", "", 0o600)},
		"only newline":    {source: file("newline", "\n", 0o600)},
		"too long":        {source: file("long", strings.Repeat("x", MaxPassphrase+1), 0o600)},
		"far too long":    {source: file("longer", strings.Repeat("x", MaxPassphrase*3)+"\n", 0o600)},
		"directory":       {source: "file:" + dir},
		"missing":         {source: "file:" + filepath.Join(dir, "none")},
		"no path":         {source: "file:"},
		"credential path": {source: "credential:../" + filepath.Base(dir) + "/group"},
		"credential dots": {source: "credential:.."},
		"no credential":   {source: "credential:none"},
		"no name":         {source: "credential:"},
		"unknown":         {source: "env:X"},
		"nothing":         {source: ""},
		"prompt with arg": {source: "prompt:", prompt: typed("x")},
		"no prompt":       {source: "prompt"},
		"empty prompt":    {source: "prompt", prompt: typed("")},
		"broken prompt":   {source: "prompt", prompt: func(string) ([]byte, error) { return nil, broken }},
	} {
		if got, err := Passphrase(c.source, c.prompt); !errors.Is(err, ErrPassphraseSource) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	if _, err := Passphrase("credential:cred", nil); !errors.Is(err, ErrPassphraseSource) {
		t.Errorf("without CREDENTIALS_DIRECTORY: %v", err)
	}
}

// Promise: a key opens with the same passphrase whatever editor or keyboard produced it, and keys
// that an earlier release encrypted with a file's raw bytes still open with that file.
func TestSameWordsOpenTheKey(t *testing.T) {
	key, err := Generate(Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	read := func(text string) []byte {
		path := filepath.Join(dir, "p")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		pass, err := Passphrase("file:"+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		return pass
	}
	forms := []string{"caf\u00e9 noir", "caf\u00e9 noir\n", "caf\u00e9 noir\r\n", "\ufeffcaf\u00e9 noir\r\n",
		"caf\u00e9 noir\n\n", "cafe\u0301 noir",
		"\xff\xfec\x00a\x00f\x00\xe9\x00 \x00n\x00o\x00i\x00r\x00",
		"\xff\xfec\x00a\x00f\x00\xe9\x00 \x00n\x00o\x00i\x00r\x00\r\x00\n\x00",
		"\xfe\xff\x00c\x00a\x00f\x00\xe9\x00 \x00n\x00o\x00i\x00r\x00\r\x00\n"}
	const latin1 = "caf\xe9 noir\r\n" // opens keys, but locks no new one
	if _, err := key.Encrypt(PurposeOfficer, read(latin1), TestnetCost()); !errors.Is(err, ErrPassphraseSource) {
		t.Errorf("a new key is locked with a guess at the encoding: %v", err)
	}
	opening := append([]string{latin1}, forms...)
	for _, made := range forms {
		file, err := key.Encrypt(PurposeOfficer, read(made), TestnetCost())
		if err != nil {
			t.Fatal(err)
		}
		for _, form := range opening {
			if _, err := Decrypt(file, read(form)); err != nil {
				t.Errorf("made with %q, %q: %v", made, form, err)
			}
		}
		if _, err := Decrypt(file, []byte("caf\u00e9 noir ")); err != nil {
			t.Errorf("made with %q, with a blank at the end: %v", made, err)
		}
		if _, err := Decrypt(file, []byte("cafe noir")); !errors.Is(err, ErrDecrypt) {
			t.Errorf("other words open the key: %v", err)
		}
	}
	for _, old := range opening {
		file := lockedAsBefore(t, key, read(old))
		if _, err := Decrypt(file, read(old)); err != nil {
			t.Errorf("an old key that was made with %q: %v", old, err)
		}
	}
}

// lockedAsBefore returns a key file that is locked with the very bytes of the passphrase.
func lockedAsBefore(t *testing.T, key *Private, pass []byte) []byte {
	t.Helper()
	file, err := key.Encrypt(PurposeOfficer, []byte("x"), TestnetCost())
	if err != nil {
		t.Fatal(err)
	}
	h, c, err := parseKeyFile(file)
	if err != nil {
		t.Fatal(err)
	}
	aead, err := deriveFileCipher(pass, h)
	if err != nil {
		t.Fatal(err)
	}
	c.Ciphertext = aead.Seal(nil, h.Nonce, key.seed[:], c.Header)
	body, err := cborEncode.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: body})
}

// Promise: a passphrase given by mistake as the passphrase source is refused, and not echoed.
func TestPassphraseInPlaceOfItsSourceIsNotShown(t *testing.T) {
	_, err := Passphrase("correct horse", nil)
	if err == nil || strings.Contains(err.Error(), "horse") || !strings.Contains(err.Error(), "write prompt, file:PATH") {
		t.Error(err)
	}
}

// Promise: an empty file is no secret, and outside systemd no file of the working folder passes for
// a credential.
func TestSecretRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	writeMode(t, "empty", "\n", 0o600)
	writeMode(t, "token", "words", 0o600)
	for source, accepted := range map[string]bool{"file:token": true, "file:empty": false, "credential:token": false} {
		if _, err := ReadSecret(source); (err == nil) != accepted {
			t.Errorf("%s: %v", source, err)
		}
	}
}

// Promise: a key opens that 0.13 has locked with random bytes which begin like UTF-16.
func TestKeyLockedWithBrokenUTF16Opens(t *testing.T) {
	const random, asOf013 = "\xff\xfea\x00\x01\xdc\x02\xdcb\x00", "a\ufffd\ufffdb"
	file := lockedAsBefore(t, mustKey(t, algorithms[0], 1), []byte(asOf013))
	if _, err := Decrypt(file, []byte(random)); err != nil {
		t.Error(err)
	}
}
