package officer_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

const secretHost = "pump.example.org"

func (d *memoryDesk) receiveText(from hotline.Party, label hotline.TLP, text string) {
	d.say(from, "XA", hotline.KindText, &hotline.Note{Text: text}, withLabel(label))
}

func (d *memoryDesk) receiveMany(from hotline.Party, label hotline.TLP, count int) {
	for i := range count {
		d.receiveText(from, label, fmt.Sprint("Notice ", i))
	}
}

// expectOfSecret checks which cautions about labels a message to XC gets that names secretHost.
func (d *memoryDesk) expectOfSecret(when string, want ...review.Code) {
	d.Helper()
	m := d.fillForm(hotline.KindText, nil, form.Answers{schema.To: {"XC"}, schema.Text: {"Do you know " + secretHost + "?"}})
	var got []review.Code
	for _, c := range d.review(m).Cautions {
		if c.Code == review.PassedOn || c.Code == review.Unchecked {
			got = append(got, c.Code)
		}
	}
	if isRed := m.TLP == hotline.TLPRed; !slices.Equal(got, want) || isRed != slices.Contains(want, review.PassedOn) {
		d.Errorf("%s: %s with %v, want %v", when, m.TLP, got, want)
	}
}

// actAsNodeOf013 makes the node refuse the filter for strict statements, as any unknown field.
func (d *memoryDesk) actAsNodeOf013() {
	d.fail = func(r *desk.Request) error {
		if r.Inbox != nil && r.Inbox.Strict {
			return hotline.Refuse(hotline.CodeMalformed, "not strict cbor")
		}
		return nil
	}
}

// mostPerParty is how many statements of one party the look-up reads.
const mostPerParty = 200

// Promise: a value keeps its label for 30 days, also at a node that cannot choose by the label.
func TestLabelIsLookedUpFor30Days(t *testing.T) {
	const day = 24 * 3600_000
	for _, isOld := range []bool{false, true} {
		d := newMemoryDesk(t)
		if isOld {
			d.actAsNodeOf013()
		}
		d.receiveText("XB", hotline.TLPRed, "Watch "+secretHost)
		d.now += 30 * day
		d.expectOfSecret(fmt.Sprint("after 30 days; old node: ", isOld), review.PassedOn)
		d.now++
		d.expectOfSecret(fmt.Sprint("later; old node: ", isOld))
	}
}

// Promise: only a party's own strict statements can push one of its values out of the look-up, and
// then the signer is told.
func TestLookUpHasALimitForEachParty(t *testing.T) {
	d := newMemoryDesk(t)
	d.receiveText("XB", hotline.TLPRed, "Watch "+secretHost)
	d.receiveMany("XB", hotline.TLPAmber, 5)
	d.receiveMany("XB", hotline.TLPAmberStrict, mostPerParty-1)
	d.expectOfSecret("at the limit", review.PassedOn)
	d.receiveMany("XC", hotline.TLPRed, mostPerParty+1)
	d.expectOfSecret("another party is over the limit", review.PassedOn, review.Unchecked)
	d.receiveMany("XB", hotline.TLPRed, 1)
	d.expectOfSecret("its own party is over the limit", review.Unchecked)
}

// Promise: at a node of 0.13 the desk chooses the strict statements itself. There every statement
// counts against the limit, and the signer is told when it is passed.
func TestLookUpAtANodeWithoutTheFilter(t *testing.T) {
	d := newMemoryDesk(t)
	d.actAsNodeOf013()
	d.receiveText("XB", hotline.TLPRed, "Watch "+secretHost)
	d.receiveMany("XB", hotline.TLPAmber, mostPerParty-1)
	d.expectOfSecret("at the limit", review.PassedOn)
	d.receiveMany("XB", hotline.TLPAmber, 1)
	d.expectOfSecret("over the limit", review.Unchecked)
}

// Promise: a look-up that fails is not taken for one that has found nothing.
func TestFailedLookUpIsUnchecked(t *testing.T) {
	d := newMemoryDesk(t)
	d.receiveText("XB", hotline.TLPRed, "Watch "+secretHost)
	d.fail = func(r *desk.Request) error {
		if r.Inbox != nil && r.Inbox.Strict {
			return context.DeadlineExceeded
		}
		return nil
	}
	d.expectOfSecret("without an answer", review.Unchecked)
}

// Promise: of a text that is too large, the beginning is searched, and the rest counts as unread.
func TestLargeAttachmentIsSearchedInPart(t *testing.T) {
	const searched = 64 << 20
	d, path := newMemoryDesk(t), filepath.Join(t.TempDir(), "large.log")
	content := firstSource + strings.Repeat(" ", searched) + secondSource
	d.must(os.WriteFile(path, []byte(content), 0o600))
	file := &hotline.File{Size: uint64(len(content))}

	a := d.session.Log().ReadAttachment(t.Context(), file, path)
	if !a.Partial || !a.Words[firstSource] || a.Words[secondSource] {
		t.Errorf("the author's desk has read %+v", a)
	}
	if a := d.session.Log().ReadAttachment(t.Context(), file, ""); !a.Partial {
		t.Error("the releaser's desk takes it for read")
	}
}
