package audit_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// Promise: an attack that comes back is timed from its first request, and not by its last wave.
func TestTimeToTheEndCoversEveryWave(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	began := w.now
	q := a.askToStop("XB")
	w.pass(30 * minute)
	b.replyWith(q, hotline.ResultDone)
	a.confirm(q, hotline.TrafficEnded)
	a.confirm(q, hotline.TrafficContinues)

	open := reviewSince(t, audited(t, w.exports()...), w, began).Stops.Parties[1].Period
	if open.OldestOpen < 30*minute {
		t.Errorf("the attack that came back is %d ms old", open.OldestOpen)
	}

	want := a.confirm(q, hotline.TrafficEnded).Header.Issued - q.Header.Issued
	got := stopsOf(t, audited(t, w.exports()...), began, w.now+1, "XB").Period
	if got.MedianToEnd != want || got.LongestToEnd != want {
		t.Errorf("median %d and longest %d, want %d", got.MedianToEnd, got.LongestToEnd, want)
	}
}

// Promise: a review times each party's acknowledgements and first answers. An interim reply cannot
// add a short time, and what is never done counts as the longest, also if its party gives no
// export.
func TestReviewTimesEachParty(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	began := w.now
	for _, wait := range []hotline.Time{minute, 3 * minute, 8 * minute} {
		q := a.say(a.requestToStop(b.Code))
		w.pass(wait)
		b.acknowledge(q)
		w.pass(wait)
		b.replyWith(q, 0)
		b.replyWith(q, hotline.ResultDone)
	}
	a.say(a.requestToStop(c.Code))
	w.pass(40 * oneDay)
	for _, p := range []*peer{b, c} {
		a.acknowledge(p.say(p.Text(w.now, "XA", "Words")))
	}

	for name, exports := range map[string][]string{"all logs": w.exports(), "the asker's log": {a.export()}} {
		s := reviewSince(t, audited(t, exports...), w, began)
		inMinutes := func(p hotline.Party) (list []hotline.Time) {
			row := s.Responses[slices.IndexFunc(s.Responses, func(r tally.PartyResponses) bool { return r.Party == p })]
			for _, x := range []tally.ResponseTime{row.Acknowledge, row.Answer} {
				list = append(list, hotline.Time(x.Count), hotline.Time(x.Open), x.Median/minute, x.Longest/minute)
			}
			return list
		}
		const never = 40 * oneDay / minute
		for p, want := range map[hotline.Party][]hotline.Time{
			"XB": {3, 0, 3, 8, 3, 0, 6, 16},
			"XC": {1, 1, never, never, 1, 1, never, never},
		} {
			if got := inMinutes(p); !slices.Equal(got, want) {
				t.Errorf("%s: %s has %v, want %v", name, p, got, want)
			}
		}

		var text, page, table bytes.Buffer
		for _, err := range []error{render.WriteReview(s, &text, render.TextOptions{}),
			render.WriteHTMLReview(s, &page, codebook.English), render.WriteReviewCSV(s, &table)} {
			if err != nil {
				t.Fatal(err)
			}
		}
		for _, out := range []string{text.String(), page.String()} {
			wantText(t, out, codebook.Open(codebook.English).Text("audit.responses"), "16 min")
		}
		if got := strings.Count(table.String(), "\nResponse times,"); got != 6 {
			t.Errorf("%s: the CSV has %d lines of times, want two for each party", name, got)
		}
	}
}
