package officer

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// Promise: a courier carries the sealed file next to the envelope of its evidence, also from and to
// officers without nodes. The file that an officer saves is the one that the statement names, and
// replaces no other.
func TestCourierCarriesTheFile(t *testing.T) {
	a, _, homes := offline(t, 0)
	for _, home := range homes {
		if _, err := ceremony.StoreDocument(filepath.Join(home, "documents"), a.Directory(1).Raw); err != nil {
			t.Fatal(err)
		}
	}
	ctx, dir := t.Context(), t.TempDir()
	path := filepath.Join(dir, "trace.pcap")
	if err := os.WriteFile(path, []byte("packets"), 0o600); err != nil {
		t.Fatal(err)
	}
	operator := openHome(t, homes[0])
	in := hotlinetest.CaseOf(a.Detection(hotlinetest.Epoch))
	m := &compose.Message{Kind: hotline.KindEvidence, Status: hotline.Exercise, Precedence: hotline.Routine,
		To: []hotline.Party{"XA"}, Case: &in, File: path,
		Body: &hotline.Evidence{Obtained: 1, Text: "Packets"}}
	var err error
	if m.Body.(*hotline.Evidence).File, err = form.HashLocalFile("attached", path); err != nil {
		t.Fatal(err)
	}
	m.Body.(*hotline.Evidence).File.TLP = hotline.TLPRed
	sent, err := operator.Signer().Deliver(ctx, m)
	if err != nil || len(sent.Files) != 1 || sent.Files[0].Sealed == "" {
		t.Fatalf("%+v, %v", sent, err)
	}
	if err := os.RemoveAll(filepath.Join(operator.Settings.Archive, "files")); err != nil {
		t.Fatal(err)
	}
	liaison, id := openHome(t, homes[1]), sent.Statement.ID.String()
	if f, err := liaison.Courier().SaveFile(ctx, id, dir); err == nil {
		t.Fatalf("%+v is saved without the courier", f)
	}
	list, _, err := liaison.Courier().ReadEnvelopes(ctx, []string{sent.Files[0].Sealed}, dir)
	if err != nil || len(list) != 1 || list[0].Result != words.EnvelopeFile {
		t.Fatalf("%+v, %v", list, err)
	}
	f, err := liaison.Courier().SaveFile(ctx, id, dir)
	if err != nil || filepath.Base(f.Path) != sent.Statement.ID.Short()+"-trace.pcap" {
		t.Fatalf("%+v, %v", f, err)
	}
	if got, err := os.ReadFile(f.Path); err != nil || string(got) != "packets" {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := liaison.Courier().SaveFile(ctx, id, dir); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a second time: %v", err)
	}
}
