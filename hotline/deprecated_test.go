package hotline_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// custom is a type that a program defined against a released version. It has no cbor tags.
type custom struct {
	Small    uint8
	Number   uint64
	Time     Time
	Offset   int64
	Raw      []byte
	More     []byte
	Flag     bool
	Party    Party
	Hash     [32]byte
	Parties  []Party
	Inner    *custom
	Rules    *RulesVersion
	Readings []Reading
	Sequence *Sequence
}

func (c *custom) Written(w *Wire) {
	f := w.Fields()
	Number(&f, 1, &c.Small)
	MayNumber(&f, 2, &c.Number)
	Integer(&f, 3, &c.Time)
	MayInteger(&f, 4, &c.Offset)
	f.Bytes(5, &c.Raw)
	f.MayBytes(6, &c.More)
	f.MayTrue(7, &c.Flag)
	MayText(&f, 8, &c.Party)
	MayHash(&f, 9, &c.Hash)
	MayTexts(&f, 10, &c.Parties)
	MayPart(&f, 11, &c.Inner)
	MayAny(&f, 12, &c.Rules)
	MayAnyList(&f, 24, &c.Readings)
	MayPart(&f, -1, &c.Sequence)
	f.End()
}

// TestCustomCodedTypesKeepTheirBytes: a program's own Written method gives the released bytes, and
// accepts no other encoding of them.
func TestCustomCodedTypesKeepTheirBytes(t *testing.T) {
	full := &custom{Small: 24, Number: 256, Time: -2, Offset: 1, Raw: []byte{0xaa}, More: []byte{0xbb}, Flag: true,
		Party: "XA", Hash: [32]byte{1}, Parties: []Party{"XB"}, Inner: &custom{Raw: []byte{}},
		Rules: &RulesVersion{Version: 2}, Readings: []Reading{{Node: "n", Time: 3}}, Sequence: &Sequence{To: "XB", N: 4}}
	want := unhex("ae" + "011818" + "02190100" + "0321" + "0401" + "0541aa" + "0641bb" + "07f5" + "08625841" +
		"09582001" + strings.Repeat("00", 31) + "0a81625842" + "0ba3010003000540" + "0ca10102" + "18188182616e03" +
		"208262584204")
	if got := MustMarshal(full); !bytes.Equal(got, want) || !Encodes(full, want) {
		t.Errorf("written as %x, want %x", got, want)
	}
	read := new(custom)
	if err := Unmarshal(want, read, len(want)); err != nil || !reflect.DeepEqual(read, full) {
		t.Errorf("read as %+v, %v", read, err)
	}
	for name, b := range map[string]string{
		"no map":                "83000040",
		"a long head":           "b803010003000540",
		"a long number":         "a301180003000540",
		"too large a number":    "a30119010003000540",
		"a missing field":       "a201000300",
		"an empty option":       "a40100020003000540",
		"an unknown field":      "a40100030005400d00",
		"fields out of order":   "a3030001000540",
		"null for a string":     "a30100030005f6",
		"a missing end":         "a30100030005",
		"bytes after the end":   "a301000300054000",
		"more pairs than given": "a4010003000540",
	} {
		if err := Unmarshal(unhex(b), new(custom), MaxEntry); CodeOf(err) != CodeMalformed {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// forwarding calls the Written method of one of our types, as a program's own type may.
type forwarding struct{ Coded }

// TestWrittenMethodsAgreeWithMarshal: a program that calls a released Written method gets the same
// bytes and values as from Marshal and Unmarshal.
func TestWrittenMethodsAgreeWithMarshal(t *testing.T) {
	x := newExchange(t)
	receipt := must(ParseReceipt(x.receipt))
	sender := must(ParseSenderEntry(x.sent.Sender))
	for _, v := range []Coded{&x.st.Header, &x.st.ID, sender, &sender.Scope, &sender.Sent, &receipt.Claims, receipt.Of,
		&ledger.Command{Type: ledger.Tick, Time: at}, &link.Question{Version: 1, Flash: true}, &link.Answer{Text: "t"},
		x.st.InCase(), &Delivery{Statement: x.st.Raw}, &Due{Duty: DutyLineTest, Due: at},
		&Entry{Type: EntrySent, Time: at, Scope: sender.Scope, Content: MustMarshal(&sender.Sent)},
		&Outcome{Request: 1, Result: 1}, &PeerHead{Origin: "origin", Size: 1}, &Receipted{Index: 1},
		&Received{Statement: x.st.Raw}, &Sequence{To: "XB", N: 1},
	} {
		want := MustMarshal(v)
		if got := MustMarshal(forwarding{v}); !bytes.Equal(got, want) {
			t.Errorf("%T is written as %x, want %x", v, got, want)
		}
		read := reflect.New(reflect.TypeOf(v).Elem()).Interface().(Coded)
		if err := Unmarshal(want, forwarding{read}, len(want)); err != nil || !Encodes(read, want) {
			t.Errorf("%T is read as %+v, %v", v, read, err)
		}
	}
	if !Encodes(receipt, MustMarshal(&receipt.Claims)) {
		t.Error("a receipt is no longer encoded as its claims")
	}
}
