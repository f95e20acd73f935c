package console

import (
	"strings"
	"testing"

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
