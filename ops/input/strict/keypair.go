package strict

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// KeyPair is like tls.X509KeyPair, but takes the certificates in any order, and its errors say what
// is wrong with the files.
func KeyPair(chain, key []byte) (*tls.Certificate, error) {
	certificates, err := certificatesIn(chain)
	if err != nil {
		return nil, err
	}
	private, err := keyIn(key)
	if err != nil {
		return nil, err
	}
	defer clear(private)
	for i := range certificates {
		ordered := slices.Concat(certificates[i:i+1], certificates[:i], certificates[i+1:])
		var pair tls.Certificate
		if pair, err = tls.X509KeyPair(bytes.Join(ordered, nil), private); err == nil {
			return &pair, nil
		}
	}
	return nil, fmt.Errorf("the key works with none of the certificates (%w)", err)
}

func certificatesIn(text []byte) (certificates [][]byte, err error) {
	var others []string
	for _, b := range blocksIn(text) {
		if b.Type == "CERTIFICATE" {
			certificates = append(certificates, pem.EncodeToMemory(b))
		} else {
			others = append(others, b.Type)
		}
	}
	switch {
	case len(certificates) > 0:
		return certificates, nil
	case len(others) > 0:
		return nil, fmt.Errorf("the certificate's file holds no CERTIFICATE, only %q", slices.Compact(others))
	}
	return nil, errors.New("the certificate's file holds no certificate in PEM form")
}

func keyIn(text []byte) ([]byte, error) {
	for _, b := range blocksIn(text) {
		switch {
		case b.Type == "ENCRYPTED PRIVATE KEY" || b.Headers["DEK-Info"] != "":
			return nil, errors.New("the key is encrypted")
		case strings.HasSuffix(b.Type, "PRIVATE KEY"):
			return pem.EncodeToMemory(b), nil
		}
	}
	return nil, errors.New("the key's file holds no private key in PEM form")
}

func blocksIn(text []byte) (blocks []*pem.Block) {
	// Two blocks share a line if files were joined, and the first had no final newline.
	text = bytes.ReplaceAll(text, []byte("-----BEGIN "), []byte("\n-----BEGIN "))
	defer clear(text)
	for b, rest := pem.Decode(text); b != nil; b, rest = pem.Decode(rest) {
		blocks = append(blocks, b)
	}
	return blocks
}
