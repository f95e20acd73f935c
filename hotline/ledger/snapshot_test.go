package ledger_test

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Promise: a snapshot of another version is refused as such, and never half read.
func TestSnapshotOfAnotherVersionIsRefused(t *testing.T) {
	_, a := history(t)
	var image map[string]cbor.RawMessage
	if err := cbor.Unmarshal(snapshot(t, a.state), &image); err != nil {
		t.Fatal(err)
	}
	for _, version := range []uint64{0, 1, 99} {
		raw, err := cbor.Marshal(version)
		if err != nil {
			t.Fatal(err)
		}
		image["Version"] = raw
		image["Ladder"] = raw // of another type, in another version
		b, err := cbor.Marshal(image)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := ledger.RestoreState(b); err == nil || !strings.Contains(err.Error(), "use the version that wrote it") {
			t.Errorf("a snapshot of version %d: %v", version, err)
		}
	}
	// A snapshot of this version with an unknown field is refused too.
	var good map[string]cbor.RawMessage
	if err := cbor.Unmarshal(snapshot(t, a.state), &good); err != nil {
		t.Fatal(err)
	}
	good["Strange"] = good["Rules"]
	b, err := cbor.Marshal(good)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ledger.RestoreState(b); err == nil {
		t.Error("a snapshot with a field that nobody knows is read")
	}
}

// Promise: a snapshot in which any one value is gone or out of range is read or refused, and never
// causes a panic.
func TestSnapshotWithAWrongValueCausesNoPanic(t *testing.T) {
	snap, _ := prepared(t)
	var image any
	if err := cbor.Unmarshal(snap, &image); err != nil {
		t.Fatal(err)
	}
	// The documents have their own checks, and would take most of the time.
	delete(image.(map[any]any), "Conventions")
	delete(image.(map[any]any), "Directories")
	refused := 0
	var damage func(value any, set func(any))
	damage = func(value any, set func(any)) {
		for _, wrong := range []any{nil, -1, 99, []any{nil}} {
			set(wrong)
			b, err := cbor.Marshal(image)
			if err != nil {
				t.Fatal(err)
			}
			if s, err := ledger.RestoreState(b); err != nil {
				refused++
			} else {
				snapshot(t, s)
			}
		}
		set(value)
		switch v := value.(type) {
		case []any:
			for i := range v {
				damage(v[i], func(x any) { v[i] = x })
			}
		case map[any]any:
			for k := range v {
				damage(v[k], func(x any) { v[k] = x })
			}
		}
	}
	damage(image, func(x any) { image = x })
	if refused == 0 {
		t.Error("no damage was refused")
	}
}

// Promise: a node does not start from a snapshot with a document that its signers have not signed.
func TestSnapshotWithAForgedDocumentIsRefused(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	for _, name := range []string{"convention/1", "XB/1"} {
		forged := bytes.Replace(snapshot(t, a.state), w.documents[name], flipped(w.documents[name]), 1)
		_, err := ledger.RestoreState(forged)
		wantCode(t, name, hotline.CodeOf(err), hotline.CodeBadSignature)
	}
}

// Promise: a node does not start from a snapshot that is cut short, whose tree does not fit its
// size, or that owes an answer to nobody. Damage is not mistaken for another version.
func TestSnapshotThatCannotWorkIsRefused(t *testing.T) {
	_, a := acted(t, threeParties+"; XB line-test to=XA cause=9 as=l1; XA receive l1")
	good := snapshot(t, a.state)
	if _, err := ledger.RestoreState(good[:len(good)-1]); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a snapshot that is cut short: %v", err)
	}
	for field, value := range map[string]any{
		"Tree": tlog.Frontier{Size: a.state.Size()},
		"Asks": []ledger.Ask{{Kind: hotline.KindLineReply}},
	} {
		var image map[string]cbor.RawMessage
		if err := cbor.Unmarshal(good, &image); err != nil {
			t.Fatal(err)
		}
		image[field] = hotline.MustMarshal(value)
		if _, err := ledger.RestoreState(hotline.MustMarshal(image)); err == nil {
			t.Errorf("a snapshot with damaged %s is read", field)
		}
	}
}

// Promise: a restored ledger forgets answered asks when the running one does, also if they were
// answered out of order.
func TestRestoredLedgerForgetsAsksAlike(t *testing.T) {
	w, a := acted(t, threeParties+"; XA text to=XB prec=flash; 09:05 XB line-test to=XA cause=9 as=l1; XA receive l1"+
		"; XA compose line-reply; +2s XA compose non-delivery")
	w.twins = 0
	w.now += hotline.Time(hotline.SubmitWindow.Milliseconds()) - 1000
	w.must(a, &ledger.Command{Type: ledger.Members, Voters: a.nodes(2)})
	w.must(a, &ledger.Command{Type: ledger.Tick})
	if remembered, _ := a.state.Answered(); remembered != 1 {
		t.Errorf("%d answered asks are remembered, want the later one", remembered)
	}
}
