package world

import (
	"context"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Promise: an attached text log gives no party's victim to another, unless both of its officers
// allow that address. They are told if a file is no text.
func TestAttachedLogIsSearchedForVictims(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := startStory(t, dir, 1)
		defer s.end()
		ctx, x, reader := context.Background(), s.ours(), s.Parties[1]
		source := s.newAddress(s.us, false)
		theirs, third := s.newAddress(reader, false), s.newAddress(s.Parties[2], false)
		x.last(x.warn("", form.Answers{"observation": {s.logLine(source, third)}}))
		alert := x.last(x.warn("", form.Answers{"observation": {s.logLine(source, theirs)}}))

		attach := func(content string) *officer.Act {
			a := with(evidence, form.Answers{"attached": {s.writeFile(content)}, "releaser": {"XA-R1"}})
			act, err := s.desk(s.us, "O1").Prepare(ctx, form.Of(hotline.KindEvidence), alert.ID.String(), a)
			s.Must(err)
			return act
		}
		says := func(act *officer.Act, code review.Code) bool {
			r, err := act.Review(ctx, &words.Formatter{Book: codebook.Open(codebook.English)})
			s.Must(err)
			return slices.ContainsFunc(r.Cautions, func(c review.Caution) bool { return c.Code == code })
		}
		needsTheAddress := func(who string, act *officer.Act) {
			err := act.Sign(ctx, review.Consent{Despite: allDoubts()})
			if err == nil || act.Sent() != nil || !says(act, "victim-address") {
				t.Fatalf("the %s is not stopped for the victim: %v", who, err)
			}
			s.Must(act.Sign(ctx, review.Consent{Addresses: []netip.Addr{addrOf(third)}}))
		}

		own := attach(s.logLine(source, theirs))
		if says(own, "unchecked") || says(own, "victim-address") {
			t.Error("a log with only the reader's victim gets a caution")
		}
		s.Must(own.Sign(ctx, review.Consent{}))

		mixed := attach(s.logLine(source, theirs) + s.logLine(source, third))
		needsTheAddress("author", mixed)
		releaser := s.desk(s.us, "R1")
		draft, err := releaser.Reader().Draft(ctx, mixed.Sent().Statement.ID.String())
		s.Must(err)
		needsTheAddress("releaser", releaser.PrepareRelease(draft))

		for name, content := range map[string]string{
			"a capture":                         "\xd4\xc3\xb2\xa1\x02\x00\x04\x00" + string(addrOf(third).AsSlice()),
			"a binary that is also valid UTF-8": "\x00\x00\x00\x01\x0a\x01\x02\x03",
		} {
			binary := attach(content)
			if !says(binary, "unchecked") {
				t.Errorf("%s passes as checked", name)
			}
			s.Must(binary.Sign(ctx, review.Consent{}))
		}
	})
}
