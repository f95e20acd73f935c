package exercise

import (
	"encoding/hex"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/chain"
)

func pathOfKept(home string, digest [32]byte) string {
	return filepath.Join(home, "scenarios", hex.EncodeToString(digest[:])+".toml")
}

// Keep reads a script and copies it into an officer's folder. The log has only its digest, so the
// desk needs the copy to show the injects and to judge the exercise.
func Keep(home string, text []byte) (*Script, error) {
	s, err := Read(text)
	if err != nil {
		return nil, err
	}
	path := pathOfKept(home, s.Digest)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	return s, keys.Replace(path, text, 0o600)
}

// Kept returns the script with a digest from an officer's folder. It returns nil if that is missing
// or damaged: the desk then asks for the file.
func Kept(home string, digest [32]byte) *Script {
	text, err := chain.ReadFile(pathOfKept(home, digest), MaxFile)
	if err != nil {
		return nil
	}
	s, _ := Read(text)
	return s
}
