package audit_test

import (
	"bytes"
	"html"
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

// unacknowledgedStory returns a world in which XA has sent a text and the time to acknowledge it
// has passed.
func unacknowledgedStory(t *testing.T, delivered bool) *world {
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	text := a.submit(a.Text(w.now, "XB", "Is this yours?"))
	if delivered {
		a.send(text, "XB")
	}
	w.pass(4 * 60 * minute)
	a.tick()
	w.at("XB").tick()
	return w
}

// Promise: the headline of the page and of the text can be quoted alone. It says that deadlines were
// missed, by status and without a name, and gives the all-clear only if none has passed.
func TestHeadlineIsSafeToQuote(t *testing.T) {
	t.Parallel()
	both, unanswered := mixedStory(t), unacknowledgedStory(t, true)
	quiet := newWorld(t, terms(), "XA", "XB")
	for name, x := range map[string]struct {
		dirs []string
		want string
	}{
		"lapses": {[]string{both.at("XA").export(), both.at("XB").export()},
			"In an exercise: Not every deadline was met"},
		"both logs": {[]string{unanswered.at("XA").export(), unanswered.at("XB").export()},
			"That is no all-clear. Not every deadline was met"},
		"waiting party": {[]string{unanswered.at("XA").export()},
			"That is no all-clear. One party's log says that another missed a deadline. A log is missing"},
		"undelivered": {[]string{unacknowledgedStory(t, false).at("XA").export()},
			"Time limits for delivery, line tests or contact data ran out; by itself that is no party's lapse."},
		"nothing": {[]string{quiet.at("XA").export(), quiet.at("XB").export()},
			"The entries given here show no missed deadline and no broken rule."},
	} {
		r := audited(t, x.dirs...)
		var page, text bytes.Buffer
		if err := render.WriteHTMLReport(r, &page, codebook.English); err != nil {
			t.Fatal(err)
		}
		if err := render.WriteReport(r, &text, render.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		bold := regexp.MustCompile(`<p class="lead">(.*?)</p>`).FindStringSubmatch(page.String())
		for where, got := range map[string]string{
			"page": html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(bold[1], "")),
			"text": strings.Split(text.String(), "\n\n")[1],
		} {
			got = strings.ReplaceAll(got, "\n", " ")
			if !strings.Contains(got, x.want) || partyCode.MatchString(got) || name != "nothing" && strings.Contains(got, "no broken rule") {
				t.Errorf("%s: the %s leads with %q, want %q", name, where, got, x.want)
			}
		}
		if name != "nothing" && strings.Contains(text.String(), "Nothing to observe") {
			t.Errorf("%s: the text gives the all-clear", name)
		}
	}
}

// Promise: review and stats put each duty into exactly one column, and into the same one.
func TestReviewAddsUpAndAgreesWithStats(t *testing.T) {
	t.Parallel()
	dirs, _ := reviewStory(t)
	w := newWorld(t, terms(), "XA", "XB")
	a := w.at("XA")
	// XB misses the deadlines of an inquiry, which XA then retracts.
	h := a.Header(hotline.KindInquiry, w.now, hotlinetest.To("XB"))
	inquiry := a.submit(a.By(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1"))
	a.send(inquiry, "XB")
	w.pass(20 * 24 * 60 * minute)
	a.tick()
	w.at("XB").tick()
	h = a.Header(hotline.KindRetract, w.now, hotlinetest.To("XB"), hotlinetest.In(*inquiry.InCase()),
		hotlinetest.Re(inquiry.ID), hotlinetest.Reason("mistaken"))
	a.send(a.submit(a.By(h, &hotline.Words{Text: "A mistake."}, "O1", "R1")), "XB")
	retracted := []string{a.export(), w.at("XB").export()}
	if !slices.ContainsFunc(all(t, audited(t, retracted...).Verdicts()), func(v audit.Verdict) bool {
		return v.Overdue && v.Outcome == audit.Withdrawn
	}) {
		t.Fatal("no duty was withdrawn after its deadline")
	}

	type key struct{ party, duty, status string }
	type columns struct{ all, inTime, late, notDone, running, other uint64 }
	for _, dirs := range [][]string{dirs, retracted, {a.pair("XB")}} {
		r := audited(t, dirs...)
		review, err := tally.NewReview(r, tally.OneArticlePerDuty(), 0, hotline.LastTime)
		if err != nil {
			t.Fatal(err)
		}
		stats, err := tally.NewStatistics(r)
		if err != nil {
			t.Fatal(err)
		}
		rest := map[key]columns{}
		for _, article := range review.Articles {
			for _, g := range article.Counts {
				if g.Owed != g.InTime+g.Late+g.NotDone+g.Running+g.Cancelled+g.NotShown {
					t.Errorf("%+v does not add up", g)
				}
				if g.Duty == hotline.DutyContacts.String() {
					continue // stats has no row for it
				}
				k := key{string(g.Party), g.Duty, g.Status}
				c := rest[k]
				rest[k] = columns{c.all + g.Owed, c.inTime + g.InTime, c.late + g.Late, c.notDone + g.NotDone,
					c.running + g.Running, c.other + g.Cancelled + g.NotShown}
			}
		}
		for _, g := range stats.Duties {
			k := key{string(g.Party), g.Duty, g.Status}
			c := rest[k]
			rest[k] = columns{c.all - g.Count, c.inTime - g.InTime, c.late - g.Late, c.notDone - g.NotDone,
				c.running - g.Running, c.other - g.Other}
		}
		for k, c := range rest {
			if c != (columns{}) {
				t.Errorf("%v: review minus stats is %+v", k, c)
			}
		}
	}
}

// headlineOf returns the sentences of the headline, without the last, which dates it.
func headlineOf(t *testing.T, r *audit.Report) string {
	t.Helper()
	headline, _, _ := strings.Cut(strings.Split(conclusionOf(t, r), "\n\n")[1], "The entries end")
	return strings.TrimSpace(headline)
}

// Promise: the headline says that a request was refused or stalled, even beside the all-clear. It
// names no party for a claim, an outage or a true old date of detection.
func TestHeadlineNamesNobodyForAClaim(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	w.pass(30 * oneDay)
	about := func(p, to *peer, k hotline.Kind, of *hotline.Statement) hotline.Header {
		w.pass(1000)
		return p.Header(k, w.now, hotlinetest.To(to.Code), hotlinetest.In(hotlinetest.CaseOf(of)), hotlinetest.Re(of.ID))
	}
	askToStop := func(asker, asked *peer, result hotline.Result) *hotline.Statement {
		h := asker.Header(hotline.KindInquiry, w.now, hotlinetest.To(asked.Code))
		h.Requests = []hotline.Request{hotline.RequestStop}
		q := asker.say(asker.By(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1"))
		asked.acknowledge(q)
		h = about(asked, asker, hotline.KindReply, q)
		if h.Disposition = hotline.Interim; result != 0 {
			h.Disposition, h.Outcomes = hotline.Conclusive, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
		}
		asker.acknowledge(asked.say(asked.By(h, &hotline.Words{Text: "Our answer."}, "O1", "R1")))
		return q
	}
	askToStop(a, b, hotline.ResultRefused)
	askToStop(a, b, 0)
	const refused, stalled = "A request was declined.", "A final answer or report is still missing."
	wantText(t, headlineOf(t, audited(t, a.export(), b.export(), c.export())),
		"That is no all-clear. A request to stop has no confirmed end. "+refused+" "+stalled)

	h := about(b, c, hotline.KindInformation, askToStop(b, c, hotline.ResultDone))
	h.Confirms = hotline.TrafficContinues
	c.acknowledge(b.say(b.By(h, &hotline.Information{Text: "It goes on."}, "O1")))
	a.acknowledge(c.say(c.warn("XA", w.now-10*oneDay)))
	r := audited(t, a.export(), b.export(), c.export())
	wantText(t, wantConduct(t, r, audit.ExitClean, "", "end-unconfirmed:2 refused:1 no-outcome:1 only-interim:1",
		"slow-warning:1 traffic-continues:1 done-but-continues:1 warned:1"), "XC warned XA more than seven days after")
	headline := headlineOf(t, r)
	if wantText(t, headline, "A victim says that an attack continues.", refused, stalled); partyCode.MatchString(headline) {
		t.Errorf("the headline names a party: %s", headline)
	}

	powerCut := lineStory(t, func(from, _ hotline.Party) bool { return from == "XC" })
	wantText(t, headlineOf(t, audited(t, powerCut...)),
		"For a time a party was not reached, which can be a technical fault.")
}

// Promise: a warning that its addressee could not read is not reported as a warning in time, by
// either log. A second warning ends that, and the delay stays on record.
func TestUnreadableWarningIsNoWarningInTime(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	cause := uint64(len(b.entries)) + 1
	alert := a.say(a.warn("XB", w.now))
	b.say(b.Unreadable(w.now, alert, cause))
	b.acknowledge(alert)
	const claim = "XB says that it could not read a warning by XA"
	r := audited(t, a.export(), b.export(), c.export())
	wantText(t, wantConduct(t, r, audit.ExitClean, "unreadable-warning:1", "", ""), "1         1         0   deadlines met")
	for _, r := range []*audit.Report{r, audited(t, a.export()), audited(t, b.export())} {
		wantText(t, headlineOf(t, r), "its addressee says that it could not read it")
		wantText(t, conclusionOf(t, r), "A warning that XA sent could not be read, by the word of XB")
	}
	var verdicts strings.Builder
	if err := render.WriteVerdicts(r, &verdicts, render.TextOptions{}, nil); err != nil {
		t.Fatal(err)
	}
	wantText(t, verdicts.String(), claim)

	w.pass(20 * minute)
	h := alert.Header
	h.Issued = w.now
	b.acknowledge(a.say(a.By(h, hotlinetest.AlertBody(), "O1", "R1")))
	wantText(t, wantConduct(t, audited(t, a.export(), b.export(), c.export()), audit.ExitClean, "warned-again:1 warned:1", "", ""),
		"no broken rule", "The longest gap was 20 min.")
}
