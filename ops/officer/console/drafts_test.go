package console

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/sensor"
	"example.org/hotline/testnet/quick"
)

// signWarningWithoutTargets signs a warning to XB, and returns its review and its case.
func (b *bed) signWarningWithoutTargets(place string, answers ...string) (review, inCase *shown) {
	answers = append(answers, "do", "review", "to", "XB", "text", "A worm spreads.", "target", "")
	review = b.Browser.Post(place, append(answers, allYes...)...)
	return review, b.Browser.Post(review.Link("/sheet/"))
}

// Promise: before a warning leaves, every page says truthfully what is signed, what was seen, and
// what a withdrawal does not stop.
func TestWithdrawnWarningSaysWhatStillLeaves(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	review, page := b.signWarningWithoutTargets("/warn/hotline", "observation", "198.51.100.1 -> 203.0.113.60")
	review.Has("no time for 1 of the rows", `</ol><details id="follows-rest">`)
	if said := wordsOf(review.Text, `no time for 1 of the rows[^<]*`); !strings.Contains(said, b.Time().Std().Format(" 15:04 UTC")) {
		t.Errorf("the caution has no short time: %s", said)
	}
	b.Browser.Get(review.Path).Has("already signed", page.Path).Lacks("Nothing is signed")
	b.Browser.Get(page.Path).Has("<h1><bdi>A worm spreads.", "<bdi>XB</bdi> · ", "203.0.113.60").
		Lacks("No addresses").Lacks(`id="unwarned"`)

	draft := b.Browser.Get("/statement/hotline/" + b.Group.Drafts()[0].ID.String()).Has("cannot be cancelled")
	page = b.Browser.Post(draft.Link("/withdraw/")).
		Has("The draft is withdrawn", "our group sends this assessment to XB", "cannot be cancelled", "Wrong state?",
			`<details id="leaves" open>`)
	_, leaves, _ := strings.Cut(page.Text, `id="leaves"`)
	if leaves, _, _ = strings.Cut(leaves, "</details>"); !strings.Contains(leaves, "A worm spreads.") {
		t.Errorf("the page lacks what will leave:\n%s", leaves)
	}
	b.Browser.Get(page.Link("/warn/hotline?about=")).Has("The case is open already")
	b.Until("/board", "Write the warning")
}

// Promise: the releaser is told that a warning goes to the wrong state, and can withdraw it there.
func TestReleaserSeesTheWrongAddressee(t *testing.T) {
	t.Parallel()
	b, hit := newBed(t, "O1"), outboundHit(1)
	hit.Source, hit.Sensor = sensor.SourceInquiry, "XC" // so the target belongs to XC
	b.Group.Report(hit)
	const notice = "XB will not get the targets. They belong to XC"
	review, _ := b.signWarningWithoutTargets("/warn/hotline?about=" + hit.Key)
	review.Has(notice)
	releaser := b.Colleague("R1").Browser
	sheet := releaser.Get("/release/hotline/" + b.Group.Drafts()[0].ID.String()).Has(notice)
	releaser.Post(sheet.Link("/withdraw/")).Has("The draft is withdrawn")
}

// changeOfficers publishes XA's second directory, in which change has edited the named officers.
func (b *bed) changeOfficers(change func(*hotline.Officer), names ...string) {
	d := oneNode(b.XA, b.socket())
	d.Number, d.Issued, d.Nodes = 2, b.Time(), b.Group.directory.Nodes
	for n := range d.Officers {
		if slices.Contains(names, d.Officers[n].Name) {
			change(&d.Officers[n])
		}
	}
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: b.XA.SignDirectory(d)}})
}

// Promise: whoever is paged for a draft that nobody can release is told so, and can withdraw it.
func TestDraftThatNobodyCanRelease(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	revoke := func(o *hotline.Officer) { o.Revoked = start }
	for name, c := range map[string]struct {
		change func(*hotline.Officer)
		of     []string
		paged  string
	}{
		"releaser removed":    {revoke, []string{"XA-R1"}, "O1"},
		"author removed":      {revoke, []string{"XA-O1"}, "R1"},
		"both removed":        {revoke, []string{"XA-O1", "XA-R1"}, "O2"},
		"releaser reassigned": {func(o *hotline.Officer) { o.Roles = []hotline.Role{hotline.Liaison} }, []string{"XA-R1"}, "O1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBed(t, "O1")
			b.signWarningWithoutTargets("/warn/hotline", "precedence", "FLASH")
			id := b.Group.Drafts()[0].ID
			b.changeOfficers(c.change, c.of...)
			b.Pass(time.Second)
			paged := b.Colleague(c.paged)
			why := c.of[len(c.of)-1] + " can no longer sign"
			now := paged.Until("/", why).Has(`data-ring="flash"`, "Withdraw this draft").Lacks("Read and release")
			draft := paged.Browser.Get(now.Link("/statement/hotline/" + id.String())).Has(why)
			paged.Browser.Post(draft.Link("/withdraw/")).Has("The draft is withdrawn")
		})
	}
}

// Promise: the author of a draft that a suspension has dropped is told to write it again.
func TestDraftOfASuspendedReleaser(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.signWarningWithoutTargets("/warn/hotline", "precedence", "FLASH")
	b.Until("/", "XA-R1", `id="colleagues"`)
	b.suspend("XA-R1")
	b.Until("/", "A draft was not sent").Lacks("Nothing needs you")
}

func (b *bed) suspend(name string) {
	authority := desk.Officer{Name: "XA-A1", Roles: []hotline.Role{hotline.Authority}}
	b.must(b.Group.node.Handle(b.Context(), authority, &desk.Request{Suspend: &desk.SuspendRequest{Officer: name}},
		func(*desk.Reply) error { return nil }))
}
