package officer

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// Promise: the count shows each position that a party signed, and who logged it first, even if the
// party changed it, denies it, or signed two positions for one log index.
func TestCountShowsEachSignedPosition(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "count"), hotlinetest.NewParty("XB", "count")
	c := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	at := hotlinetest.Epoch
	asks := &hotline.Question{Matter: 1, Text: "Is it the same attack?", Options: []string{"Yes", "No"},
		Closes: at + 1000, Share: hotline.Share{Num: 1, Den: 1}}
	question := b.By(b.Header(hotline.KindQuestion, at, hotlinetest.To("XA")), asks, "A1")
	position := func(choice uint8, index uint64) hotline.Said {
		body := &hotline.Position{Choice: choice, Confidence: 3}
		st := a.By(a.Header(hotline.KindPosition, at, hotlinetest.To("XB"), hotlinetest.In(*question.InCase()),
			hotlinetest.Re(question.ID)),
			body, "A1")
		return hotline.Said{Statement: st, Body: body, Generation: 1, Index: index,
			Seen: []hotline.Sighting{{Party: "XB", Generation: 1, Index: index + 10, Time: at}}}
	}
	for name, x := range map[string]struct {
		said []hotline.Said
		want []string
	}{
		"changed": {[]hotline.Said{position(1, 4), position(2, 5)},
			[]string{"option 1, confidence: high\nlogged by XB", "REPLACED by a later position", "option 2, confidence: high\nlogged by XB"}},
		"two": {[]hotline.Said{position(1, 4), position(2, 4)},
			[]string{"option 1, confidence: high\nlogged by XB", "the party logged two positions at one place"}},
		// XB holds the tender, and XA denies the position
		"denied": {[]hotline.Said{position(1, 4)}, []string{"option 1, confidence: high\nlogged by XB"}},
	} {
		var shown strings.Builder
		p := terminal.NewSheet(&shown, codebook.Open(codebook.English))
		p.Verbose = true
		p.WriteCount(hotline.CountPositions(question, asks, &c.Convention, x.said), at+2000)
		all := regexp.MustCompile(`\n +`).ReplaceAllString(shown.String(), "\n")
		for _, part := range x.want {
			if !strings.Contains(all, part) {
				t.Errorf("%s: no word of %q in\n%s", name, part, all)
			}
		}
	}
}

// resultOf returns the rows of a result as "name: value" lines.
func resultOf(n *hotline.Count) string {
	var lines []string
	p := &words.Formatter{Book: codebook.Open(codebook.English)}
	for _, row := range p.Fields().AddVoteResult(n, n.Closes).Rows {
		lines = append(lines, row.Name+": "+row.Value+"\n")
	}
	return strings.Join(lines, "")
}

// Promise: the short result, which is all that the console shows above a case, names the option of
// a member without a vote and doesn't count it.
func TestResultShowsMemberWithoutVote(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "vote"), hotlinetest.NewParty("XB", "vote")
	c := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b).Convention
	c.Parties = slices.Clone(c.Parties)
	c.Member("XA").Acceded = true
	at := hotlinetest.Epoch
	asks := &hotline.Question{Matter: 1, Text: "Is it one worm?", Options: []string{"Yes", "No"}, Closes: at + 1000,
		Share: hotline.Share{Num: 1, Den: 1}}
	question := b.By(b.Header(hotline.KindQuestion, at, hotlinetest.To("XA")), asks, "A1")
	body := &hotline.Position{Choice: 1, Confidence: 3}
	h := a.Header(hotline.KindPosition, at, hotlinetest.To("XB"), hotlinetest.In(*question.InCase()), hotlinetest.Re(question.ID))
	got := resultOf(hotline.CountPositions(question, asks, &c, []hotline.Said{
		{Statement: a.By(h, body, "A1"), Body: body, Generation: 1, Seen: []hotline.Sighting{{Party: "XB", Time: at}}}}))
	for _, part := range []string{"0 for “", "could change it: XB", "no vote: XA: option 1"} {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing in\n%s", part, got)
		}
	}
}

// Promise: the desk calls a party silent only if our log proves that the party had the question.
func TestDeskCallsNoPartySilentThatWasNotReached(t *testing.T) {
	l := new(shortLog)
	s, b, _ := l.session(t)
	a, at := l.of, hotlinetest.Epoch
	asks := &hotline.Question{Matter: 1, Text: "Is it one worm?", Options: []string{"Yes", "No"}, Closes: at + 1e6,
		Share: hotline.Share{Num: 1, Den: 3}}
	question := a.By(a.Header(hotline.KindQuestion, at, hotlinetest.To("XB", "XC")), asks, "A1")
	l.take(at, "", question)
	l.list[0].Item.Direction = desk.Sent
	want := func(parts ...string) {
		t.Helper()
		_, _, _, n, err := s.Reader().CountQuestion(t.Context(), question.ID.String())
		if err != nil {
			t.Fatal(err)
		}
		got := resultOf(n)
		if strings.Contains(got, "no position: ") != (len(n.Silent) > 0) {
			t.Errorf("%v are silent:\n%s", n.Silent, got)
		}
		for _, part := range parts {
			if !strings.Contains(got, part) {
				t.Errorf("%q is missing in\n%s", part, got)
			}
		}
	}
	want("unconfirmed: XB, XC\n")
	l.take(at+1, "", b.Acknowledgement(at, question))
	want("no position: XB\n", "unconfirmed: XC\n")
	l.list[0].Receipts = []hotline.Claims{{Party: "XC", Time: at + 2}}
	want("no position: XB, XC\n")
}

// Promise: the desk gives no result that a position which it cannot read could change.
func TestUnreadablePositionGivesNoResult(t *testing.T) {
	a, b := hotlinetest.NewParty("XA", "vote"), hotlinetest.NewParty("XB", "vote")
	c := hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b).Convention
	at := hotlinetest.Epoch
	asks := &hotline.Question{Matter: 1, Text: "Is it one worm?", Options: []string{"Yes", "No"}, Closes: at + 1000,
		Share: hotline.Share{Num: 1, Den: 2}}
	question := b.By(b.Header(hotline.KindQuestion, at, hotlinetest.To("XA")), asks, "A1")
	h := a.Header(hotline.KindPosition, at, hotlinetest.To("XB"), hotlinetest.In(*question.InCase()), hotlinetest.Re(question.ID))
	st := a.By(h, &hotline.Position{Choice: 1, Confidence: 3}, "A1")
	got := resultOf(hotline.CountPositions(question, asks, &c, []hotline.Said{
		{Statement: st, Generation: 1, Seen: []hotline.Sighting{{Party: "XB", Time: at}}}}))
	if !strings.Contains(got, "cannot be counted") || strings.Contains(got, "not reached") {
		t.Error(got)
	}
}
