package keyring

import (
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// OpenNote decrypts the text of a note with whichever of our sealing keys it was sealed to. The
// blind is nil if that fails. A note delays no destruction of a key: erasing is what that is for.
func (k *Keyring) OpenNote(n *hotline.CaseNote) (blind, text []byte, destroyed bool) {
	id, ok := n.SealedTo()
	if !ok {
		return nil, nil, false
	}
	if key, err := k.Group.Key(keys.PurposeSealing, id); err == nil {
		if blind, text, err := n.Open(key.Sealing); err == nil {
			return blind[:], text, false
		}
	}
	return nil, nil, k.docs.OwnDirectory().Destroys(id)
}
