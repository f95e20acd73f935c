package hotline_test

import (
	"bytes"
	"encoding/json"
	"hash/crc32"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"example.org/hotline/crypto/seal"
	. "example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// codedTypes are the types with a generated Written method, except the entry: agreeOn compares it
// by DecodeEntry.
var codedTypes = []func() any{
	func() any { return new(Sent) },
	func() any { return new(Received) },
	func() any { return new(Receipted) },
	func() any { return new(Due) },
	func() any { return new(SenderEntry) },
	func() any { return new(Claims) },
	func() any { return new(Protected) },
	func() any { return new(Header) },
	func() any { return new(Scope) },
	func() any { return new(CaseID) },
	func() any { return new(Sequence) },
	func() any { return new(Of) },
	func() any { return new(PeerHead) },
}

// decodeAny decodes an entry as DecodeEntry does, but by the reflection-based codec alone and
// without the checks of the content.
func decodeAny(raw []byte) (*Entry, any, error) {
	var e Entry
	if len(raw) > MaxEntry {
		return nil, nil, Refuse(CodeTooLarge, "too large")
	}
	if err := UnmarshalAny(raw, &e); err != nil {
		return nil, nil, err
	}
	content := map[EntryType]any{EntryGenesis: new(Genesis), EntrySent: new(Sent), EntryReceived: new(Received),
		EntryReceipted: new(Receipted),
		EntryDue:       new(Due), EntryClock: new(Clock), EntryMembers: new(Members),
		EntryRules: new(RulesVersion), EntryDocument: new(Document),
		EntryPage: new(Page), EntryWitnessed: new(Witnessed), EntryBrought: new(Brought), EntryHanded: new(Handed)}[e.Type]
	if content == nil {
		return nil, nil, Refuse(CodeMalformed, "unknown type")
	}
	if err := UnmarshalAny(e.Content, content); err != nil {
		return nil, nil, err
	}
	return &e, content, nil
}

// agreeOn decodes b as each coded type, by the Written method and by the reflection-based codec. It
// fails if the two differ in the refusal's code, in the value, or in the value's encoding.
func agreeOn(t *testing.T, b []byte) {
	t.Helper()
	for _, make := range codedTypes {
		v, any := make(), make()
		err, anyErr := Unmarshal(b, v, MaxEntry), UnmarshalAny(b, any)
		if CodeOf(err) != CodeOf(anyErr) {
			t.Fatalf("%T %x: %v; the general codec says %v", v, b, err, anyErr)
		}
		if err == nil {
			sameValue(t, b, v, any)
		}
	}
	e, content, err := DecodeEntry(b)
	anyEntry, anyContent, anyErr := decodeAny(b)
	if err == nil && anyErr != nil {
		t.Fatalf("entry %x is accepted; the general codec says %v", b, anyErr)
	}
	if anyErr == nil && err != nil {
		// DecodeEntry also checks the entry, and may refuse a well-formed one.
		scope, sound := anyEntry.Scope, anyContent.(interface{ Validate() error }).Validate() == nil
		if sound && validEntry(anyEntry.Time, scope, anyEntry.Cause) {
			t.Fatalf("entry %x is refused (%v); the general codec accepts it", b, err)
		}
	}
	if err == nil {
		e.Parts = Parts{} // not encoded
		if !reflect.DeepEqual(e, anyEntry) {
			t.Fatalf("entry %x: %+v; by the general codec %+v", b, e, anyEntry)
		}
		sameContent(t, e, content, anyContent)
	}
}

// validEntry reports whether the checks of an entry accept its outer parts. It tries them with a
// good content.
func validEntry(time Time, scope Scope, cause Cause) bool {
	b, err := EncodeEntry(EntryRules, time, [16]byte{}, scope, cause, &RulesVersion{Version: 1})
	if err != nil {
		return false
	}
	_, _, err = DecodeEntry(b)
	return err == nil
}

func sameValue(t *testing.T, b []byte, v, any any) {
	t.Helper()
	if !reflect.DeepEqual(v, any) {
		t.Fatalf("%x is %+v; by the general codec %+v", b, v, any)
	}
	again, err := MarshalAny(v)
	if err != nil || !bytes.Equal(again, b) || !bytes.Equal(MustMarshal(v), b) {
		t.Fatalf("%T %x encodes to %x, and to %x by the general codec (%v)", v, b, MustMarshal(v), again, err)
	}
}

func sameContent(t *testing.T, e *Entry, content, any any) {
	t.Helper()
	sameValue(t, e.Content, content, any)
	b, err := EncodeEntry(e.Type, e.Time, e.Salt, e.Scope, e.Cause, content)
	again, anyErr := MarshalAny(e)
	if err != nil || anyErr != nil || !bytes.Equal(b, again) {
		t.Fatalf("an entry encodes to %x (%v), and to %x by the general codec (%v)", b, err, again, anyErr)
	}
}

// encodings returns good encodings of every coded type.
func encodings(t testing.TB) (list [][]byte) {
	w, x := newWorld(), newExchange(t)
	for typ, samples := range contents(t, w) {
		for i, content := range samples {
			list = append(list, MustMarshal(content), must(EncodeEntry(typ, at, [16]byte{1}, scopes[i%len(scopes)], Derived, content)))
		}
	}
	for _, r := range Kinds() {
		for _, full := range []bool{false, true} {
			st := w.statement(t, r.Kind, full)
			message := must(seal.Parse(st.Raw, MaxStatement))
			list = append(list, MustMarshal(&st.Header), message.Protected)
		}
	}
	for i := range scopes {
		list = append(list, MustMarshal(&scopes[i]))
	}
	for _, raw := range [][]byte{x.sent.Tender, x.receipt} {
		list = append(list, must(seal.ParseReceipt(raw, MaxReceipt)).Claims)
	}
	return append(list, x.sent.Sender)
}

// vectorBytes returns all vectors, and the headers and claims in them.
func vectorBytes(t testing.TB) (list [][]byte) {
	names, err := filepath.Glob(filepath.Join("testdata", "vectors", "*.json"))
	if err != nil || len(names) == 0 {
		t.Fatalf("no vectors: %v", err)
	}
	for _, name := range names {
		var f vectorFile
		if err := json.Unmarshal(must(os.ReadFile(name)), &f); err != nil {
			t.Fatal(err)
		}
		for _, v := range f.Vectors {
			raw := unhex(v.Bytes)
			list = append(list, raw)
			if m, err := seal.Parse(raw, MaxStatement); err == nil {
				list = append(list, m.Protected)
			}
			if r, err := seal.ParseReceipt(raw, MaxReceipt); err == nil {
				list = append(list, r.Claims)
			}
		}
	}
	return list
}

// TestCodedTypesAgreeWithTheGeneralCodec: a generated method and the reflection-based codec accept
// the same bytes, also after changes to a good encoding.
func TestCodedTypesAgreeWithTheGeneralCodec(t *testing.T) {
	quick.Omit(t, "changes each encoding in many ways")
	t.Parallel()
	oneIn := uint32(5)
	if long.Asked() {
		oneIn = 1
	}
	for _, good := range vectorBytes(t) {
		agreeOn(t, good)
	}
	for _, good := range encodings(t) {
		agreeOn(t, good)
		v, err := lenient(good)
		if err != nil || len(good) > 1<<8 {
			continue // not an encoding, or a long one: its parts are also tried alone
		}
		variants(v, func(changed any) {
			// A checksum picks the sample, so that it does not depend on the order of maps.
			if b, err := Marshal(changed); err == nil && crc32.ChecksumIEEE(b)%oneIn == 0 {
				agreeOn(t, b)
			}
		})
		for i := len(good) % 4; i < len(good); i += 4 { // FuzzCodedTypes tries the other offsets
			for _, bit := range []byte{1, 0x20} {
				b := bytes.Clone(good)
				b[i] ^= bit
				agreeOn(t, b)
			}
			agreeOn(t, good[:i])
		}
	}
}

// FuzzCodedTypes searches for bytes on which the two codecs differ.
func FuzzCodedTypes(f *testing.F) {
	for _, b := range encodings(f) {
		f.Add(b)
	}
	f.Fuzz(agreeOn)
}
