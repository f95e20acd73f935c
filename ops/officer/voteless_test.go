package officer

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/review"
)

// Promise: a member without a vote learns before it signs that its position will not count.
func TestMemberWithoutVoteIsToldBeforeSigning(t *testing.T) {
	s, _, _ := new(shortLog).session(t)
	h := &hotline.Header{Kind: hotline.KindPosition, Re: &hotline.ID{1}}
	if got := strings.Join(reviewOfHeader(t, s, h).Texts(review.NoVote), " "); got != "" {
		t.Errorf("a voter is told %q", got)
	}
	s.Convention().Member(s.Party()).Acceded = true
	if got := strings.Join(reviewOfHeader(t, s, h).Texts(review.NoVote), " "); !strings.Contains(got, "will not be counted") {
		t.Errorf("a member without a vote is told %q", got)
	}
}
