package officer

import (
	"io"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/terminal"
)

const oneWeek = 7 * 24 * 3600_000

// Promise: the picture counts each event of a hit once, whether the hit waits, was inquired about,
// or was adopted.
func TestPictureCountsEachEventOnce(t *testing.T) {
	l := new(shortLog)
	s, _, _ := l.session(t)
	at := hotlinetest.Epoch + 1234
	s.Now = func() time.Time { return time.UnixMilli(int64(at + oneWeek)) }
	hit := hotline.Hit{Key: strings.Repeat("ab", 32), Source: "suricata", First: int64(at), Last: int64(at), Count: 150,
		Direction: hotline.HitInbound, From: []string{"203.0.113.7"}, FromTotal: 1, To: []string{"198.51.100.7"}, ToTotal: 1,
		Protocol: "TCP", Signatures: []string{"scan"}, Evidence: hotline.HitObserved, Nature: hotline.HitAttack}
	check := func(when string, want uint64) {
		t.Helper()
		p, err := s.Reader().Picture(t.Context(), hotline.WeekOf(at))
		if err != nil || len(p.Seen) != 1 || p.Seen[0] != (hotline.SeenCount{Nature: hotline.HitAttack, Count: want}) {
			t.Errorf("%s: %+v, %v; want %d attacks", when, p, err, want)
		}
	}
	inquire := func(to hotline.Party) {
		a := form.Answers{}
		guide.AddInquiryDefaults(a, &hit, "")
		body := &hotline.Inquiry{Questions: []string{"Is this yours?"}, Indicators: a["indicator"], Networks: a["network"]}
		l.take(at, "", l.of.By(l.of.Header(hotline.KindInquiry, at, hotlinetest.To(to)), body, "O1", "R1"))
	}
	l.hits = []hotline.Hit{hit}
	check("in triage", 150)
	inquire("XB")
	check("asked about, and still in triage", 150)
	l.hits = nil
	check("asked about", 150)
	inquire("XC")
	check("asked about twice", 150)
	l.take(at, "", l.of.By(l.of.Detection(at).Header, &hotline.Detection{Hit: &hit}, "O1"))
	check("adopted too", 150)
	hit.From, hit.Count = []string{"203.0.113.8"}, 7
	inquire("XB")
	check("another hit of the same second", 157)

	l.list[0].Body, l.list[0].Blind, l.list[0].Unreadable = nil, nil, "no key"
	if p, err := s.Reader().Picture(t.Context(), hotline.WeekOf(at)); err == nil {
		t.Errorf("a count without the unreadable inquiry: %+v", p)
	}
}

// Promise: "sent nothing" is said only of a party that sent nothing.
func TestUnreadablePictureIsNoSilence(t *testing.T) {
	l := new(shortLog)
	s, b, c := l.session(t)
	of := hotline.PictureOf(hotline.WeekOf(hotlinetest.Epoch), nil)
	at := of.End() + 1000
	l.take(at, "", b.By(b.Header(hotline.KindPicture, at, hotlinetest.To("XA")), of, "R1"))
	l.list[0].Body, l.list[0].Blind, l.list[0].Unreadable = nil, nil, "this role does not read bodies"
	l.take(at, hotline.CodeRole, c.By(c.Header(hotline.KindPicture, at, hotlinetest.To("XA")), of, "R1"))
	list, err := s.Reader().Pictures(t.Context(), of.Week)
	if err != nil {
		t.Fatal(err)
	}
	p := terminal.NewSheet(io.Discard, codebook.Open(codebook.English))
	for i, want := range []string{"XA  sent nothing", "this role does not read bodies", "rejected"} {
		if line := p.PictureLine(&list[i]); !strings.Contains(line, want) {
			t.Errorf("%q lacks %q", line, want)
		}
	}
}
