package officer

import (
	"io"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/ceremony"
)

// CheckPassphrase refuses a passphrase, or PIN, that does not open the officer's key. After the end
// of a sitting, the right one unlocks this session again.
func (s *Session) CheckPassphrase(pass []byte) error {
	key, err := ceremony.OpenKey(s.Settings.Key, keys.PurposeOfficer, pass)
	if err != nil {
		return ExplainFile(err)
	}
	if inToken, ok := key.(io.Closer); ok {
		defer inToken.Close()
	}
	if key.Public().ID() != s.Key.Public().ID() {
		return Say(CodeKey, "start again", "other-key", "file", s.Settings.Key)
	}
	held, byAgent := s.Key.(*agentKey)
	if own, inFile := key.(*keys.Private); byAgent && inFile {
		held.own.Store(own)
	}
	return nil
}
