package ceremony

import (
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a draft that could never become a document is refused before anybody signs it.
func TestDraftIsCheckedBeforeItsFirstSignature(t *testing.T) {
	a, b, c := three()
	first := hotlinetest.Draft(hotlinetest.Terms("crisis"), a, b, c)
	first.Suite = hotline.Suite3
	founding, err := DraftConvention(*first, nil, nil, hotlinetest.Epoch)
	if err != nil {
		t.Fatal(err)
	}
	docs, err := new(Documents).IfSigned(founding)
	if err != nil {
		t.Fatal(err)
	}
	if docs.Store(t.TempDir()) == nil {
		t.Error("an unsigned version can be stored")
	}
	for name, test := range map[string]struct {
		edit func(*ConventionDraft)
		want hotline.Code
	}{
		"two of three sign":   {func(d *ConventionDraft) { d.Signers = d.Signers[1:] }, ""},
		"one signs":           {func(d *ConventionDraft) { d.Signers = d.Signers[2:] }, hotline.CodeMissingAuthor},
		"a false name":        {func(d *ConventionDraft) { d.Signers[2].Party = "XA" }, hotline.CodeExtraAuthor},
		"a lower suite":       {func(d *ConventionDraft) { d.Convention.Suite-- }, hotline.CodeDocument},
		"an earlier day":      {func(d *ConventionDraft) { d.Convention.ValidFrom-- }, hotline.CodeDocument},
		"another predecessor": {func(d *ConventionDraft) { d.Convention.Previous[0]++ }, hotline.CodeDocument},
		"a new key that does not sign": {func(d *ConventionDraft) {
			d.Convention.Parties[0].Root = a.Key(keys.Ed25519, "root 2").Public()
		}, hotline.CodeMissingAuthor},
		"the key of a party that leaves": {func(d *ConventionDraft) {
			d.Convention.Parties[2].Party, d.Signers[2].Party = "XD", "XD"
		}, hotline.CodeDocument},
	} {
		d, err := DraftConvention(*first, docs.Convention(), nil, hotlinetest.Epoch)
		if err != nil {
			t.Fatal(err)
		}
		test.edit(d)
		if _, err := docs.IfSigned(d); hotline.CodeOf(err) != test.want {
			t.Errorf("%s: got %v, want %q", name, err, test.want)
		}
	}
	first.Suite--
	if _, err := DraftConvention(*first, docs.Convention(), nil, hotlinetest.Epoch); hotline.CodeOf(err) != hotline.CodeDocument {
		t.Errorf("a lower suite is drafted: %v", err)
	}
}
