package officer_test

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
)

// warnOfVictim has XB list the attacked address, and warns it of that attack.
func (d *memoryDesk) warnOfVictim() {
	const list = "203.0.113.0/24\n"
	d.say("XB", "XA", hotline.KindNetworks, &hotline.Networks{List: sha256.Sum256([]byte(list)), Part: 1, Parts: 1, Networks: list})
	d.warnInCase(0, "XB", trafficFrom(firstSource))
}

func (d *memoryDesk) warnInCase(n byte, to hotline.Party, rows *hotline.Traffic) *hotline.Statement {
	id := hotline.ID{1, n}
	return d.say("XA", to, hotline.KindAlert, &hotline.Alert{Facts: hotlinetest.Facts(), Traffic: rows},
		hotlinetest.In(hotline.CaseID{Party: "XA", ID: id}), hotlinetest.Re(id), hotlinetest.Detected(d.now))
}

// Promise: a busy month does not make the desk forget whose victim an address is.
func TestVictimIsKnownAfterManyOtherReports(t *testing.T) {
	d := newMemoryDesk(t)
	d.warnOfVictim()
	for n := range byte(70) {
		d.warnInCase(n+1, "XB", nil)
	}

	m := d.fillForm(hotline.KindText, nil, form.Answers{"to": {"XC"}, "text": {"It hit " + attacked + "."}})
	if got := fmt.Sprint(d.review(m).Consent); got != "["+attacked+"]" {
		t.Errorf("consent is needed for %s", got)
	}
}

// Promise: a packed log gives away no more victims than a plain one.
func TestPackedLogIsSearched(t *testing.T) {
	d := newMemoryDesk(t)
	d.warnOfVictim()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	for range 100 { // or gzip would store the line as it is
		fmt.Fprintf(w, "DROP SRC=%s DST=%s\n", firstSource, attacked)
	}
	d.must(w.Close())
	path := filepath.Join(t.TempDir(), "firewall.log.gz")
	d.must(os.WriteFile(path, packed.Bytes(), 0o600))

	found := d.session.Log().ReadAttachment(t.Context(), &hotline.File{Size: uint64(packed.Len())}, path)
	if !found.Words[attacked] || found.Partial {
		t.Errorf("the search finds %v, in part: %v", found.Words, found.Partial)
	}
}
