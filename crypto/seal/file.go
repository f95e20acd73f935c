package seal

import (
	"fmt"
	"io"

	"filippo.io/age"
)

// Files are encrypted in the age format (age-encryption.org/v1), so any age implementation can open
// them with the key.

// NewFileKey generates the key that encrypts one file.
func NewFileKey() (string, error) {
	id, err := age.GenerateHybridIdentity()
	if err != nil {
		return "", fmt.Errorf("key of a file: %w", err)
	}
	return id.String(), nil
}

// SealFile writes the sealed form of src to dst.
func SealFile(dst io.Writer, src io.Reader, key string) error {
	id, err := age.ParseHybridIdentity(key)
	if err != nil {
		return fmt.Errorf("key of a file: %w", err)
	}
	w, err := age.Encrypt(dst, id.Recipient())
	if err != nil {
		return fmt.Errorf("seal file: %w", err)
	}
	if _, err := io.Copy(w, src); err != nil {
		return fmt.Errorf("seal file: %w", err)
	}
	return w.Close()
}

// OpenFile returns a reader that decrypts a sealed file. Reading fails at the first changed or
// missing byte. The error wraps ErrUnreadable.
func OpenFile(src io.Reader, key string) (io.Reader, error) {
	id, err := age.ParseHybridIdentity(key)
	if err != nil {
		return nil, fmt.Errorf("%w: key of a file: %w", ErrUnreadable, err)
	}
	r, err := age.Decrypt(src, id)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	return r, nil
}
