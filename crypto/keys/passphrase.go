package keys

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// MaxPassphrase is the longest passphrase accepted, in bytes.
const MaxPassphrase = 1024

// ErrPassphraseSource means that a passphrase could not be read from its source.
var ErrPassphraseSource = errors.New("no passphrase")

// Passphrase returns the passphrase that source names:
//
//	prompt           the result of prompt for the label "passphrase"
//	file:PATH        the content of a file that only its owner can use
//	credential:NAME  the systemd credential $CREDENTIALS_DIRECTORY/NAME
//
// One newline at the end of a file or credential is removed. An empty
// passphrase, one longer than MaxPassphrase, and a file that group or others
// have any right to are refused with ErrPassphraseSource.
func Passphrase(source string, prompt func(label string) ([]byte, error)) ([]byte, error) {
	kind, name, named := strings.Cut(source, ":")
	var pass []byte
	var err error
	switch {
	case kind == "prompt" && !named:
		if prompt == nil {
			return nil, fmt.Errorf("%w: no person can be asked here: use file:PATH or credential:NAME",
				ErrPassphraseSource)
		}
		pass, err = prompt("passphrase")
	case kind == "file" && name != "":
		pass, err = readSecretFile(name, true, MaxPassphrase)
	case kind == "credential" && name != "":
		pass, err = readCredential(name, MaxPassphrase)
	default:
		// Someone may have typed the passphrase itself as the source, so the error does not quote
		// it.
		return nil, fmt.Errorf("%w: this is no source of a passphrase: write prompt, file:PATH or credential:NAME",
			ErrPassphraseSource)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrPassphraseSource, err)
	}
	if err := checkPassphrase(pass); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrPassphraseSource, err)
	}
	return pass, nil
}

// maxSecret limits a secret in bytes. It leaves room for an RSA key with a chain of certificates.
const maxSecret = 32 << 10

// ReadSecret returns a token, password or key for another service from file:PATH or
// credential:NAME. The rules are those of [Passphrase], but the secret may be longer.
func ReadSecret(source string) (secret []byte, err error) {
	switch kind, name, _ := strings.Cut(source, ":"); {
	case kind == "file" && name != "":
		secret, err = readSecretFile(name, true, maxSecret)
	case kind == "credential" && name != "":
		secret, err = readCredential(name, maxSecret)
	default:
		// The source may be the secret itself, so the error does not quote it.
		return nil, errors.New("this is no source of a secret: write file:PATH or credential:NAME")
	}
	switch {
	case err != nil:
		return nil, err
	case len(secret) == 0:
		return nil, errors.New("the file is empty")
	case len(secret) > maxSecret:
		return nil, fmt.Errorf("the file is longer than %d bytes", maxSecret)
	}
	return secret, nil
}

func checkPassphrase(pass []byte) error {
	if len(pass) == 0 {
		return errors.New("the passphrase is empty")
	}
	if len(pass) > MaxPassphrase {
		return fmt.Errorf("the passphrase is longer than %d bytes", MaxPassphrase)
	}
	return nil
}

func readCredential(name string, limit int64) ([]byte, error) {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	if dir == "" {
		return nil, fmt.Errorf("only a service of systemd gets the credential %q (CREDENTIALS_DIRECTORY "+
			"is not set): start the service with systemctl, or use file:PATH", name)
	}
	if name != filepath.Base(name) || name == "." || name == ".." {
		return nil, fmt.Errorf("credential name %q contains a path", name)
	}
	// Skip the mode check: systemd protects the directory, and grants access through an ACL that
	// shows up as group permissions.
	return readSecretFile(filepath.Join(dir, name), false, limit)
}

func readSecretFile(path string, requireOwnerOnly bool, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	if requireOwnerOnly {
		if err := checkOwnerOnlyAccess(path, info); err != nil {
			return nil, err
		}
	}
	// Read a little beyond the limit, to leave room for a trailing newline.
	data, err := io.ReadAll(io.LimitReader(f, limit+2))
	if err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(data, []byte("\n")), nil
}
