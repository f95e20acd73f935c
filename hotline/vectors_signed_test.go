package hotline_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/crypto/keys"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// A change to a good statement also breaks its signatures, so a parser without any rule would
// refuse the result. The files NAME-signed.json hold such vectors again, validly signed.

// signedVectors returns the bad vectors of f that lack a valid signature without that being their
// fault, signed anew, and the good ones that they differ from.
func signedVectors(w *world, name string, f *vectorFile) *vectorFile {
	r := resigner{party: w.a, held: map[string]*keys.Private{}, published: maps.Clone(f.Keys)}
	for _, k := range append(slices.Collect(maps.Values(w.a.Officers)), w.a.Service, w.a.Root, w.b.Root, w.c.Root,
		newcomer.Root) {
		r.held[k.Public().ID().String()] = k
	}
	out := &vectorFile{Form: f.Form, Context: f.Context, Keys: r.published,
		About: "Bad vectors of " + name + ".json whose change broke a signature, signed anew (CORE §13)."}
	for _, v := range f.Vectors {
		if v.Code == "" || v.Code == CodeBadSignature {
			continue
		}
		isOrigin := func(x vector) bool { return x.Name == v.Of }
		origin := f.Vectors[slices.IndexFunc(f.Vectors, isOrigin)]
		signed := hex.EncodeToString(r.sign(v, &must(Parse(unhex(origin.Bytes))).Header))
		if signed == v.Bytes {
			continue
		}
		if !slices.ContainsFunc(out.Vectors, isOrigin) {
			out.Vectors = append(out.Vectors, origin)
		}
		v.Bytes = signed
		out.Vectors = append(out.Vectors, v)
	}
	return out
}

// resigner signs statements that our own encoder refuses to make.
type resigner struct {
	party     *hotlinetest.Party
	held      map[string]*keys.Private // by hexadecimal id
	published map[string]string
}

// sign returns the bytes of v with a valid signature by each author. What the fault makes
// unreadable is taken from the good header.
func (r *resigner) sign(v vector, good *Header) []byte {
	raw := unhex(v.Bytes)
	message, _ := lenient(bytes.TrimPrefix(raw, []byte{0xd8, 98}))
	parts, _ := message.([]any)
	if len(parts) != 4 {
		return raw // a fault of the framing, which no signature covers
	}
	protected, hasHeader := parts[0].([]byte)
	payload, hasPayload := parts[2].([]byte)
	if !hasHeader || !hasPayload || !bytes.Equal(raw[2:], anyway(parts)) {
		return raw
	}
	header := must(lenient(MustMarshal(good))).(map[any]any)
	decoded, _ := lenient(protected)
	labels, _ := decoded.(map[any]any)
	fields, _ := labels[int64(HeaderLabel)].(map[any]any)
	maps.Copy(header, fields)

	signers, protected := r.findSigners(header[uint64(7)].([]any), good, protected, v.Code != CodeUnknownKey)
	signatures := parts[3].([]any)
	if len(signers) != len(good.Authors) {
		for _, k := range signers[min(len(signatures), len(signers)):] {
			algorithm := anyway(map[int]int64{1: int64(k.Public().Algorithm())})
			signatures = append(signatures, []any{algorithm, map[any]any{}, make([]byte, 64)})
		}
		signatures = signatures[:len(signers)]
	}
	aad := anyway([]any{"hotline/statement", 1, header[uint64(8)], header[uint64(2)]})
	for i, k := range signers[:min(len(signers), len(signatures))] {
		s := signatures[i].([]any)
		signed := anyway([]any{"Signature", protected, s[0], aad, payload})
		if old, _ := s[2].([]byte); len(old) == 64 && k.Public().Verify(signed, old) != nil {
			s[2] = must(k.Sign(signed))
		}
	}
	return slices.Concat(raw[:2], anyway([]any{protected, parts[1], payload, signatures}))
}

// findSigners returns the key of each author, and the protected header with the ids of new keys in
// place of invented ones.
func (r *resigner) findSigners(authors []any, good *Header, protected []byte, publish bool) ([]*keys.Private, []byte) {
	var signers []*keys.Private
	for i, author := range authors {
		id := author.([]byte)
		k := r.held[hex.EncodeToString(id)]
		if len(id) != len(keys.ID{}) {
			k = r.held[good.Authors[i].String()]
		} else if k == nil {
			k = r.party.Key(keys.Ed25519, fmt.Sprintf("author %x", id))
			protected = bytes.Replace(protected, anyway(id), MustMarshal(k.Public().ID()), 1)
			if publish {
				r.published[k.Public().ID().String()] = hex.EncodeToString(k.Public().Bytes())
			}
		}
		signers = append(signers, k)
	}
	if len(signers) == 0 { // a message without signatures would have a second fault
		signers = append(signers, r.held[good.Authors[0].String()])
	}
	return signers, protected
}
