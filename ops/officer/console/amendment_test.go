package console

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: Now shows a new version of the convention with what it changes.
func TestNowShowsAnAmendment(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	before := b.XA.Convention
	next := before.Convention
	next.Version, next.Previous, next.ValidFrom, next.Terms.Assess = 2, before.Hash, b.Time()+86_400_000, 90_000
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: hotlinetest.SignConvention(before, &next, b.XA, b.XB)}})
	b.Until("/", "in the log: 1 min 30 s.").Has("The convention is amended: version 2, in force from")
}

// Promise: a long amendment is not cut, least of all between an old article and the new one.
func TestNowShowsALongAmendmentWhole(t *testing.T) {
	t.Parallel()
	const maxChanges = 8 // sentences that Now shows unasked
	b := newBed(t, "A1")
	before := b.XA.Convention
	next := before.Convention
	next.Version, next.Previous, next.ValidFrom = 2, before.Hash, b.Time()+86_400_000
	terms := &next.Terms
	for _, term := range []*int64{&terms.Assess, &terms.Ratify, &terms.Consult, &terms.Supplement, &terms.Final,
		&terms.AlertCap, &terms.Acknowledge[3], &terms.Reply[3]} {
		*term += 60_000
	}
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: hotlinetest.SignConvention(before, &next, b.XA, b.XB)}})
	page := b.Until("/", " becomes: ").Text
	if was, becomes := strings.Count(page, " was: "), strings.Count(page, " becomes: "); was != becomes || was <= maxChanges/2 {
		t.Errorf("%d old articles, and %d new ones", was, becomes)
	}
}

// amendAtOnce publishes version 2 of the convention, in force at once.
func (b *bed) amendAtOnce(edit func(*hotline.Convention), signers ...*hotlinetest.Party) {
	before := b.XA.Convention
	next := before.Convention
	next.Version, next.Previous, next.ValidFrom = 2, before.Hash, b.Time()
	next.Parties = slices.Clone(next.Parties)
	edit(&next)
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: hotlinetest.Amend(before, &next, signers...).Raw}})
}

// Promise: Now is not calm after the others have changed our rights.
func TestNowIsNotCalmAfterWeAreOutvoted(t *testing.T) {
	t.Parallel()
	xc := hotlinetest.NewParty("XC", "console")
	b := newParties(t, hotline.Suite2, xc).open("A1", false, "hotline")
	b.Until("/", `id="calm"`)
	b.amendAtOnce(func(c *hotline.Convention) { c.Amend.Num = 1 }, b.XB, xc)
	b.Until("/", "We have not signed it").Lacks(`id="calm"`)
}

// Promise: whoever reads a statement under a root key that others have named is told who did so.
func TestStatementSaysWhoNamedItsRootKey(t *testing.T) {
	t.Parallel()
	xc := hotlinetest.NewParty("XC", "console")
	b := newParties(t, hotline.Suite2, xc).open("L1", false, "hotline")
	b.XB.Root = hotlinetest.NewParty("XB", "another root").Root
	b.amendAtOnce(func(c *hotline.Convention) { c.Member("XB").Root = b.XB.Root.Public() }, b.XA, xc, b.XB)
	b.XB.Number = 2
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: b.XB.Directory(2).Raw}})
	st := b.XB.Text(b.Time(), "XA", "An attack.", hotlinetest.Precedence(hotline.Flash))
	b.Group.Take(st)
	for _, path := range []string{"/", "/statement/hotline/" + st.ID.String(), "/acknowledge/hotline/" + st.ID.String(),
		"/state/hotline/XB"} {
		b.Until(path, "root key that XA, XC named for XB").Has("An attack.")
	}
}
