package main

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hpke"
	"slices"
)

// sealedBody is the payload of a sealed kind (CORE §3.6).
type sealedBody struct {
	Ciphertext []byte      `cbor:"1,keyasint"`
	Keys       []sealedKey `cbor:"2,keyasint"`
}

type sealedKey struct {
	_      struct{} `cbor:",toarray"`
	Party  string
	Key    hash
	Sealed [1168]byte
}

const blindSize = 32

// zeroNonce is safe because each key encrypts once (CORE §3.6 rule 2).
var zeroNonce = make([]byte, 12)

func gcm(key []byte) cipher.AEAD { return must(cipher.NewGCM(must(aes.NewCipher(key)))) }

func (h *header) context() []byte {
	return array("hotline/body", 1, h.Convention, h.From, h.Status)
}

func (h *header) keyInfo(party string) []byte {
	return array("hotline sealed key/1", h.context(), party)
}

func (h *header) bodyAAD(list []sealedKey) []byte {
	return array("hotline sealed body/1", h.context(), list)
}

func padBody(content []byte) []byte {
	size := 512
	for size <= len(content) {
		size += min(size, 4096)
	}
	padded := make([]byte, size)
	padded[copy(padded, content)] = 0x80
	return padded
}

// seal returns the payload, and puts the commitment into h.
func seal(h *header, body []byte, readers []*directory) ([]byte, error) {
	content, key := append(random(blindSize), body...), random(32)
	h.Commitment = new(digest(content))
	var list []sealedKey
	for _, d := range readers {
		public, err := hpke.MLKEM768X25519().NewPublicKey(d.Sealing.Bytes)
		if err != nil {
			return nil, err
		}
		box, err := hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), h.keyInfo(d.Party), key)
		if err != nil {
			return nil, err
		}
		list = append(list, sealedKey{Party: d.Party, Key: d.Sealing.id(), Sealed: [1168]byte(box)})
	}
	ciphertext := gcm(key).Seal(nil, zeroNonce, padBody(content), h.bodyAAD(list))
	return encode(sealedBody{ciphertext, list}), nil
}

// read returns the body for people, if it opens and keeps the rules of its kind.
func (s *statement) read(seed kemSeed) ([]byte, error) {
	const unreadable = refusal("unreadable")
	if s.assessment != nil {
		return s.assessment.read(seed)
	}
	if !s.kind().is(sealed) {
		return s.Payload, nil
	}
	var b sealedBody
	if err := decode(s.Payload, &b); err != nil {
		return nil, err
	}
	ours := seed.public().id()
	i := slices.IndexFunc(b.Keys, func(k sealedKey) bool { return k.Key == ours })
	if i < 0 {
		return nil, unreadable
	}
	key, err := hpke.Open(seed.key(), hpke.HKDFSHA256(), hpke.AES256GCM(),
		s.keyInfo(b.Keys[i].Party), b.Keys[i].Sealed[:])
	if err != nil {
		return nil, unreadable
	}
	padded, err := gcm(key).Open(nil, zeroNonce, b.Ciphertext, s.bodyAAD(b.Keys))
	content := padded[:max(0, bytes.LastIndexByte(padded, 0x80))]
	if err != nil || len(content) < blindSize || !bytes.Equal(padBody(content), padded) ||
		digest(content) != *s.Commitment {
		return nil, unreadable
	}
	_, err = parseBody(&s.header, content[blindSize:])
	return content[blindSize:], err
}
