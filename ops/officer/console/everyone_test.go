package console

import (
	"fmt"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/quick"
)

// Promise: a warning that needs several statements takes one choice of addressee and one signature
// of each officer, like a warning to one party.
func TestWarningToEveryoneTakesTwoSignatures(t *testing.T) {
	quick.Omit(t, "many parties")
	t.Parallel()
	var further []*hotlinetest.Party
	for i := range 2 * hotline.MaxAddressees {
		further = append(further, hotlinetest.NewParty(hotline.Party(fmt.Sprintf("Y%02d", i)), "console"))
	}
	b := newParties(t, hotline.Suite2, further...).open("O1", false, "hotline")
	b.Browser.Get("/warn/hotline").Has(`value="all"`)
	review := b.Browser.Post("/warn/hotline",
		append([]string{"do", "review", "to", form.Everybody, "text", "A worm spreads."}, allYes...)...)
	b.Browser.Post(review.Link("/sheet/"))
	drafts := b.Group.Drafts()
	if len(drafts) != 3 {
		t.Fatalf("%d drafts after the operator's signature, want 3", len(drafts))
	}
	releaser := b.Colleague("R1").Browser
	releaser.Post(releaser.Get("/release/hotline/" + drafts[0].ID.String()).Link("/sheet/"))
	warned := 0
	for _, d := range drafts {
		warned += len(b.Group.Show(d.ID).Item.Addressees)
	}
	if warned != 1+len(further) {
		t.Errorf("the releaser's signature has warned %d parties", warned)
	}
}
