package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/quick"
)

// Promise: three states sign the terms that their drafter chose, and each has read them on its own
// screen before its root key signed.
func TestStatesSignWhatTheirScreensSay(t *testing.T) {
	quick.Omit(t, "founds a convention for each answer")
	for share, amend := range map[string]hotline.Share{"all": {Num: 1, Den: 1}, "Two thirds": {Num: 2, Den: 3}} {
		for answer, want := range map[string]struct{ automatic, oneOfficer bool }{"": {true, true},
			"no-automatic": {false, true}, "two-officers": {true, false}, "strict": {false, false}} {
			t.Run(share+" "+answer, func(t *testing.T) {
				w, all := newWorld(t, 3)
				all[0].share, all[0].warnings = share, answer
				all[0].run(w.mailKeys(all[0], all[1:]...))
				w.deliver()
				w.checkAgreed(1, all)
				for _, s := range all {
					c := must(ceremony.LoadDocuments(filepath.Join(s.dir, PublicDir), hotline.ID{})).Convention()
					if c.Amend != amend || c.Terms.Automatic != want.automatic || c.Terms.OneOfficer != want.oneOfficer {
						t.Errorf("%s has signed %+v", s.code, c.Convention)
					}
					for sentence, holds := range map[string]bool{
						"needs the signatures of all of XA, XB, XC": share == "all",
						"Any 2 of XA, XB, XC can amend":             share != "all",
						"An amendment can apply at once":            true,
						"A warning can leave by itself":             want.automatic,
						"No warning leaves by itself. A missed":     !want.automatic,
						"One officer alone can send a FLASH":        want.oneOfficer,
						"No officer can send a warning alone":       !want.oneOfficer,
						"A state cannot leave alone":                true,
						"WARNING":                                   false,
					} {
						if strings.Contains(s.beforeSigning, sentence) != holds {
							t.Errorf("%q should be %v on the screen of %s:\n%s", sentence, holds, s.code, s.beforeSigning)
						}
					}
				}
			})
		}
	}
}

// Promise: a drafter is asked for the share as soon as there are three parties, and no answer is
// proposed.
func TestThirdPartyBringsTheQuestionOfTheShare(t *testing.T) {
	w, all := newWorld(t, 3)
	a := all[0]
	a.share = ""
	a.run(w.mailKeys(a, all[1]))
	late := w.mailKeys(a, all[2])
	if err := a.try(late); err == nil {
		t.Error("setup has chosen a share by itself")
	}
	a.share = "all"
	a.run(late)
	if d := must(loadDraft(filepath.Join(a.dir, PublicDir, DraftFile))); d.Convention.Amend.Of(3) != 3 {
		t.Errorf("the draft has the share %v", d.Convention.Amend)
	}
}

// Promise: every signer reads what the drafter has changed in the file.
func TestEachSignerSeesAnEditedDraft(t *testing.T) {
	quick.Omit(t, "founds a convention")
	w, all := newWorld(t, 3)
	a := all[0]
	a.declines = "Does XA sign"
	if err := a.try(w.mailKeys(a, all[1:]...)); err == nil {
		t.Fatal("XA has signed")
	}
	file := filepath.Join(a.dir, PublicDir, DraftFile)
	edited := strings.NewReplacer("'2/3'", "'1/3'", "overlap = '24h0m0s'", "overlap = '7s'").Replace(string(must(os.ReadFile(file))))
	writeFiles(t, filepath.Dir(file), map[string]string{DraftFile: edited})
	a.declines = ""
	a.run()
	w.deliver()
	w.checkAgreed(1, all)
	for _, s := range all {
		for _, want := range []string{"WARNING: one party alone meets the share of 1/3", "comes into force: 7 s."} {
			if !strings.Contains(s.beforeSigning, want) {
				t.Errorf("%q is missing at %s:\n%s", want, s.code, s.beforeSigning)
			}
		}
	}
}
