package mobile

import (
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/review"
)

const draftWords = "words of the draft"

func (b *bed) draftInquiry(options ...hotlinetest.Option) board.Task {
	return b.draft(hotline.KindInquiry, &hotline.Inquiry{Language: "en", Questions: []string{"What do you see?"}}, options...)
}

func (b *bed) draftEvidence(file *hotline.File, options ...hotlinetest.Option) board.Task {
	return b.draft(hotline.KindEvidence, &hotline.Evidence{Obtained: 1, Language: "en", Text: draftWords, File: file},
		append(options, hotlinetest.In(someCase))...)
}

// Promise: only a releaser can let a telephone release, and only where the ministry offers that.
func TestWhoMayAllowRelease(t *testing.T) {
	for _, c := range []struct {
		name, post, telephone string
		offered, want         bool
	}{
		{"releaser", "R1", phoneID, true, true},
		{"not offered", "R1", phoneID, false, false},
		{"liaison", "L1", phoneID, true, false},
		{"telephone that is not paired", "R1", "other", true, false},
	} {
		b := newBed(t, c.post)
		b.site.config.release = c.offered
		b.must(b.site.ForbidRelease(phoneID))
		b.must(b.site.ForbidRelease("other"))
		err := b.site.AllowRelease(c.telephone)
		if s := b.site.Status(); (err == nil) != c.want || s.Telephones[0].Releases != c.want || s.Releases() != c.want {
			t.Errorf("%s: %+v, %v; want allowed: %v", c.name, s.Telephones, err, c.want)
		}
	}
}

// Promise: a telephone shows a draft and its button together, or neither. Each reason for a desk
// is enough by itself, and the screen names it.
func TestWhichDraftsATelephoneReleases(t *testing.T) {
	for _, c := range []struct {
		name   string
		why    codebook.Key // "" if the telephone releases
		change func(*bed, *board.Task)
	}{
		{"at the label", "", func(*bed, *board.Task) {}},
		{"with a caution", "", func(b *bed, _ *board.Task) { b.desk.review.Cautions = []review.Caution{{Code: "repeated"}} }},
		{"not offered", "mobile.needs-desk", func(b *bed, _ *board.Task) { b.site.config.release = false }},
		{"not allowed", "mobile.release-not-allowed", func(b *bed, _ *board.Task) { b.must(b.site.ForbidRelease(phoneID)) }},
		{"handover", "mobile.needs-desk", func(_ *bed, d *board.Task) { d.Header.Kind = hotline.KindHandover }},
		{"above the label", "mobile.draft-above-label", func(b *bed, _ *board.Task) { b.site.config.label = hotline.TLPGreen }},
		{"cautions quote RED", "mobile.draft-above-label", func(b *bed, _ *board.Task) { b.desk.review.Label = hotline.TLPRed }},
		{"refused at a desk too", "mobile.needs-desk", func(b *bed, _ *board.Task) {
			b.desk.review.Cautions = []review.Caution{{Code: "not-releasable"}}
		}},
		{"in parts", "mobile.draft-in-parts", func(b *bed, d *board.Task) {
			*d = b.draftInquiry(hotlinetest.In(someCase))
			b.draft(hotline.KindRetract, &hotline.Note{Text: "Wrong."}, hotlinetest.In(someCase), hotlinetest.Re(hotline.ID{1}),
				hotlinetest.Reason("mistaken"))
		}},
		{"with a file", "mobile.draft-has-file", func(b *bed, d *board.Task) {
			*d = b.draftEvidence(&hotline.File{Name: "a.log", Hash: hotline.ID{1}, Size: 1, TLP: hotline.TLPAmber})
		}},
		{"needs consent", "mobile.draft-needs-consent", func(b *bed, _ *board.Task) { b.desk.review.Consent = []netip.Addr{phoneAddress} }},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBed(t, "R1")
			draft := b.draftEvidence(nil)
			c.change(b, &draft)
			x := b.open(draft)
			if !says(x.needsDesk, c.why) {
				t.Errorf("want the reason %q:\n%s", c.why, b.html(x))
			}
			releases := c.why == ""
			b.shows(x, map[string]bool{draftWords: releases, `id="release"`: releases, `id="needs-desk"`: !releases})
		})
	}
}

// Promise: the button releases only what could still be released, and only with the cautions that
// the officer has read.
func TestReleaseChecksAgain(t *testing.T) {
	refusal := hotline.Refuse(hotline.CodeRole, "refused")
	for _, c := range []struct {
		name      string
		notice    codebook.Key
		fails     bool
		meanwhile func(*bed)
	}{
		{"no change", "mobile.released", false, func(*bed) {}},
		{"a caution has gone", "mobile.released", false, func(b *bed) { b.desk.review.Cautions = nil }},
		{"another caution", "mobile.old-page", false, func(b *bed) { b.desk.review.Cautions = []review.Caution{{Code: "new"}} }},
		{"forbidden", "", false, func(b *bed) { b.must(b.site.ForbidRelease(phoneID)) }},
		{"stricter label", "", false, func(b *bed) { b.desk.review.Label = hotline.TLPRed }},
		{"withdrawn", "mobile.draft-gone", false, func(b *bed) { b.node.drafts = nil }},
		{"drafts are unknown", "", true, func(b *bed) { b.node.draftsFault = refusal }},
		{"the group refuses", "", true, func(b *bed) { b.node.submitFault = refusal }},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBed(t, "R1")
			b.desk.review.Cautions = []review.Caution{{Code: "read"}}
			draft := b.draftInquiry()
			shown := b.open(draft)
			c.meanwhile(b)
			d := &deed{offer: shown.offers[0], state: &b.desk.state}
			next, err := b.site.release(t.Context(), b.call(), shown, d)
			if err != nil {
				next = &screen{failure: err}
			}
			if !says(next.notice, c.notice) || (next.failure != nil) != c.fails {
				t.Fatalf("want the notice %q, and a failure: %v\n%s", c.notice, c.fails, b.html(next))
			}
			var want []Act
			if c.notice == "mobile.released" {
				want = []Act{{Kind: release, Peer: "XB", Subject: draft.Subject.String()}}
			}
			if len(b.node.signed) != len(want) || !slices.Equal(d.done, want) {
				t.Errorf("%d statements are signed, and the desk lists %v; want %v", len(b.node.signed), d.done, want)
			}
			b.shows(next, map[string]bool{`id="director"`: want != nil})
		})
	}
}
