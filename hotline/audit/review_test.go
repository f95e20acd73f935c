package audit_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// reviewStory returns the exports of XA and XB for a review: XA assesses late with a signed reason,
// XB acknowledges late, and XC, without an export, never acknowledges. An exercise follows. Both
// logs reach over the end of the day.
func reviewStory(t *testing.T) (dirs []string, w *world) {
	w = newWorld(t, terms(), "XA", "XB", "XC")
	a, b := w.at("XA"), w.at("XB")
	for _, status := range []hotline.Status{hotline.Actual, hotline.Exercise} {
		of := hotlinetest.Status(status)
		d := a.submit(a.Detection(w.now, of))
		w.pass(70 * minute)
		a.tick()
		as := a.submit(a.Assessment(w.now, d, []hotline.Party{"XB", "XC"}, of))
		alert := a.submit(a.Alert(w.now, as, []hotline.Party{"XB", "XC"}, of))
		a.send(alert, "XB", "XC")
		w.pass(45 * minute)
		b.tick()
		a.tick()
		b.acknowledge(alert)
	}
	for _, o := range audited(t, a.export()).Observations {
		if o.Code == audit.AssessOverdue && o.Status == hotline.Actual.String() {
			a.entries = a.forge(a.entries, a.explain(o.Entry, "staff"))
		}
	}
	return []string{a.export(), b.export()}, w
}

func reviewOf(t *testing.T, from, until hotline.Time, dirs ...string) *tally.Review {
	t.Helper()
	s, err := tally.NewReview(audited(t, dirs...), []tally.Article{{Name: "Article 7: warning",
		Duties: []hotline.Duty{hotline.DutyAssess, hotline.DutyAlert}},
		{Name: "Article 8: answer", Duties: []hotline.Duty{hotline.DutyAcknowledge}}}, from, until)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Promise: a review counts each duty once, under the party that owed it, with its delay and its
// signed reason. Duties that the exports do not show are never called done, late or absent.
func TestReviewCountsDuties(t *testing.T) {
	t.Parallel()
	dirs, w := reviewStory(t)
	day := w.now - 24*60*minute
	s := reviewOf(t, day, w.now, dirs...)
	warning, answer := s.Articles[0], s.Articles[1]
	if g := warning.Counts[0]; g.Party != "XA" || g.Owed != 1 || g.Late != 1 || g.LongestDelay != 10*minute ||
		g.Reasons["staff"] != 1 || g.NoReason != 0 || *g.OnTimePermille != 0 {
		t.Errorf("XA assessed 10 minutes late for want of staff: %+v", g)
	}
	if g := answer.Counts[1]; g.Party != "XC" || g.Log != "XA" || g.Late != 0 || g.NotDone != 1 || g.NoReason != 0 {
		t.Errorf("by the log of XA, XC did not acknowledge, and its reasons are not shown: %+v", g)
	}
	if !slices.Equal(warning.Idle, []hotline.Party{"XB"}) || !slices.Equal(warning.Unseen, []hotline.Party{"XC"}) {
		t.Errorf("nothing was due of %v, not shown are %v", warning.Idle, warning.Unseen)
	}
	for name, s := range map[string]*tally.Review{"a later period": reviewOf(t, w.now+1, w.now+2, dirs...),
		"parts of the logs": reviewOf(t, day, w.now, w.at("XB").pair("XA"))} {
		if a := s.Articles[0]; len(a.Counts) != 0 || len(a.Idle) != 0 || len(a.Unseen) != 3 {
			t.Errorf("%s: %+v", name, a)
		}
	}
}

// Promise: two periods in a row count each duty once: a duty belongs to the period that holds its
// deadline.
func TestReviewsInARowCountEachDutyOnce(t *testing.T) {
	t.Parallel()
	dirs, w := reviewStory(t)
	r := audited(t, dirs...)
	owed := func(from, until hotline.Time) (n uint64) {
		s, err := tally.NewReview(r, tally.OneArticlePerDuty(), from, until)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range s.Articles {
			for _, g := range a.Counts {
				if n += g.Owed; g.Owed != g.InTime+g.Late+g.NotDone+g.Running+g.Cancelled+g.NotShown {
					t.Errorf("%+v does not add up", g)
				}
			}
		}
		return n
	}
	first, last := w.now-24*60*minute, w.now+24*60*minute
	total, checked := owed(first, last), 0
	for _, v := range all(t, r.Verdicts()) {
		if v.Due > first && v.Due < last && v.Role == audit.Owed {
			checked++
			if before, after := owed(first, v.Due), owed(v.Due, last); before+after != total || after == 0 {
				t.Errorf("%s: %d duties before the deadline and %d from there on, %d in all", v.Text, before, after, total)
			}
		}
	}
	if checked < 6 {
		t.Errorf("only %d duties", checked)
	}
}

// Promise: a review is free of content in each of its forms, and its table cannot run formulas.
func TestReviewHoldsNoContent(t *testing.T) {
	t.Parallel()
	dirs, w := reviewStory(t)
	r := audited(t, dirs...)
	s, err := tally.NewReview(r, []tally.Article{{Name: "=1+1 <b>", Duties: []hotline.Duty{hotline.DutyAssess, hotline.DutyAlert}}},
		w.now-24*60*minute, w.now)
	if err != nil {
		t.Fatal(err)
	}
	s.Convention = ""
	var text, table, machine, page bytes.Buffer
	for _, err := range []error{render.WriteReview(s, &text, render.TextOptions{}), render.WriteReviewCSV(s, &table), render.WriteCountsJSON(s, &machine),
		render.WriteHTMLReview(s, &page, codebook.English)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, out := range []string{text.String(), table.String(), machine.String(), page.String()} {
		if found := regexp.MustCompile(`words|[0-9a-f]{12}|X[A-C]-|X[A-C]/`).FindString(strings.ReplaceAll(out, "anywhere", "")); found != "" {
			t.Errorf("%q stands in\n%s", found, out)
		}
		if !strings.Contains(out, "XB") {
			t.Errorf("XB is missing in\n%s", out)
		}
	}
	if strings.Contains(page.String(), "<b>") {
		t.Error("the name of an article is markup")
	}
	lines, err := csv.NewReader(&table).ReadAll()
	if err != nil || !slices.ContainsFunc(lines, func(l []string) bool { return l[0] == "'=1+1 <b>" }) {
		t.Errorf("%v, %v", lines, err)
	}
	var again tally.Review
	d := json.NewDecoder(&machine)
	d.DisallowUnknownFields()
	if err := d.Decode(&again); err != nil || len(again.Articles) != len(s.Articles) {
		t.Error(err)
	}
}

// Promise: the page of a review equals the golden file, and is sound in every language.
func TestGoldenReview(t *testing.T) {
	t.Parallel()
	dirs, w := reviewStory(t)
	s := reviewOf(t, w.now-24*60*minute, w.now, dirs...)
	var page bytes.Buffer
	for _, l := range codebook.Languages {
		var b bytes.Buffer
		if err := render.WriteHTMLReview(s, &b, l); err != nil {
			t.Fatal(err)
		}
		if l == codebook.English {
			page = b
		}
		checkPage(t, l, strings.ReplaceAll(strings.ReplaceAll(b.String(), "Article 7: warning", "7"), "Article 8: answer", "8"))
	}
	golden(t, "review.html", normalizeIDs(page.String()))
}

// Promise: a full export is not called a part because the period still runs.
func TestReviewOfARunningPeriod(t *testing.T) {
	t.Parallel()
	dirs, w := reviewStory(t)
	from, until := w.now-24*60*minute, w.now+24*60*minute
	if got := render.DescribeLogCoverage(&reviewOf(t, from, until, dirs...).Parties[0]); !strings.HasPrefix(got, "every entry until") {
		t.Errorf("a full export: %s", got)
	}
	if got := render.DescribeLogCoverage(&reviewOf(t, from, until, w.at("XA").pair("XB")).Parties[0]); !strings.HasPrefix(got, "a part") {
		t.Errorf("a pair export: %s", got)
	}
}
