package audit_test

import (
	"bytes"
	"encoding/csv"
	"html"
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

func inEnglish(key codebook.Key, slots ...string) string {
	return codebook.Open(codebook.English).Text(key, slots...)
}

func sentWithNoReceipt(from, to string) string {
	return inEnglish("audit.conduct-warned-no-receipt", "party", from, "others", to)
}

func wantNoText(t *testing.T, text string, unwanted ...string) {
	t.Helper()
	for _, s := range unwanted {
		if i := strings.Index(text, s); i >= 0 {
			t.Errorf("%q stands in:\n%s", s, text[max(0, i-300):min(len(text), i+300)])
		}
	}
}

// everyText returns the report, a review and the statistics, in each form that has sentences.
func everyText(t *testing.T, r *audit.Report) []string {
	t.Helper()
	review, err := tally.NewReview(r, tally.OneArticlePerDuty(), 0, hotline.LastTime)
	stats, err2 := tally.NewStatistics(r)
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	var a, b, c bytes.Buffer
	for _, err := range []error{render.WriteReview(review, &a, render.TextOptions{}), render.WriteHTMLReview(review, &b, codebook.English),
		render.WriteStatistics(stats, &c, render.TextOptions{})} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return []string{conclusionOf(t, r), html.UnescapeString(pageOf(t, r)), a.String(),
		html.UnescapeString(b.String()), c.String()}
}

// reviewCell returns a cell of a party's requests to stop in the CSV of a review.
func reviewCell(t *testing.T, r *audit.Report, p hotline.Party, column string) string {
	t.Helper()
	var b bytes.Buffer
	review, err := tally.NewReview(r, tally.OneArticlePerDuty(), 0, hotline.LastTime)
	if err != nil || render.WriteReviewCSV(review, &b) != nil {
		t.Fatal("no review: ", err)
	}
	lines, err := csv.NewReader(&b).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	party, at := slices.Index(lines[0], "party"), slices.Index(lines[0], column)
	i := slices.IndexFunc(lines, func(cells []string) bool { return cells[party] == string(p) })
	if at < 0 || i < 0 {
		t.Fatalf("no %s of %s in %v", column, p, lines[0])
	}
	return lines[i][at]
}

// Promise: no text says that a party was warned until a log shows a receipt, and none says that the
// warning was lost. The counts, the all-clear and the exit code are the same before and after.
func TestWarningWithoutReceiptIsOnlySent(t *testing.T) {
	t.Parallel()
	w, a, _, _ := newTrio(t, terms())
	alert := a.submit(a.warn("XB", w.now))
	before := audited(t, w.exports()...)
	wantConduct(t, before, audit.ExitClean, "warned:1", "", "")
	for _, text := range everyText(t, before) {
		wantText(t, text, sentWithNoReceipt("XA", "XB"), inEnglish("audit.note-no-receipt"),
			inEnglish("audit.kept"))
		wantNoText(t, text, "XA warned", "it warned", "Who warned", "XA sent XB a warning", "<td>no</td>")
	}
	wantText(t, pageOf(t, before), inEnglish("timeline.no-receipt", "parties", "XB"))
	var asJSON bytes.Buffer
	if err := render.WriteJSON(before, &asJSON); err != nil {
		t.Fatal(err)
	}
	wantText(t, asJSON.String(), `"no_receipt":1,"no_receipt_from":["XB"]`)

	w.pass(second)
	a.send(alert, "XB")
	after := audited(t, a.export(), w.at("XB").export(), w.at("XC").export())
	wantConduct(t, after, audit.ExitClean, "warned:1", "", "")
	for _, text := range everyText(t, after) {
		wantText(t, text, "XA warned XB.")
		wantNoText(t, text, "no receipt")
	}
	for r, want := range map[*audit.Report]string{before: "1 1", after: "1 0"} {
		got := reviewCell(t, r, "XA", "stop_warned_no_word") + " " +
			reviewCell(t, r, "XA", "stop_warned_no_word_no_receipt")
		if got != want {
			t.Errorf("warnings, and those with no receipt: %s, want %s", got, want)
		}
	}
}

// Promise: each addressee of a warning is judged by itself, by any log that was given. What a
// partial export hides counts as no receipt.
func TestReceiptCountsFromAnyLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t, terms(), "XA", "XB", "XC", "XD", "XE")
	a, to := w.at("XA"), []hotline.Party{"XB", "XC", "XD", "XE"}
	alert := w.alertTo("XA", to, to)
	a.send(alert, "XB")
	a.deliver(alert, "XC") // the receipt is lost
	a.deliver(alert, "XD") // so is this one, but the acknowledgement arrives
	w.at("XD").acknowledge(alert)
	for name, c := range map[string]struct {
		dirs            []string
		warned, unknown string
	}{
		"all":       {w.exports(), "XB, XC and XD", "XE"},
		"sender":    {[]string{a.export()}, "XB and XD", "XC and XE"},
		"case":      {[]string{caseOf(t, a.export(), alert)}, "XB and XD", "XC and XE"},
		"pair":      {[]string{a.pair("XB")}, "XB", "XC, XD and XE"},
		"addressee": {[]string{w.at("XC").export()}, "XC", ""},
	} {
		t.Run(name, func(t *testing.T) {
			text := conclusionOf(t, audited(t, c.dirs...))
			wantText(t, text, "XA warned "+c.warned+".",
				inEnglish("audit.warned-of", "party", "XA", "others", c.warned))
			if c.unknown == "" {
				wantNoText(t, text, "no receipt")
			} else if strings.Count(text, sentWithNoReceipt("XA", c.unknown)) != 2 {
				t.Errorf("the attack and XA's section must name %s:\n%s", c.unknown, text)
			}
		})
	}
}

// Promise: an automatic alert, and each remark about a warning, need a receipt too.
func TestNoRemarkSaysWarnedWithoutReceipt(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	w.pass(30 * oneDay)
	toB := []hotline.Party{"XB"}
	c.submit(c.Assessment(w.now, c.submit(c.Detection(w.now)), toB))
	w.pass(oneDay)
	c.tickAndTell("XB")
	early := hotlinetest.Detected(w.now - 20*oneDay)
	assessment := a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now, early)), toB))
	a.submit(a.Alert(w.now, assessment, toB, early, hotlinetest.Precedence(hotline.Routine)))
	r := audited(t, a.export(), b.export(), c.export())
	conduct := conductIn(t, r, audit.Selection{})
	wantText(t, findingsOf(conduct, "XA"), "slow-warning:1", "less-urgent:1", "warned:1")
	wantText(t, findingsOf(conduct, "XC"), "automatic-alert", "warned:1")
	for _, text := range everyText(t, r) {
		wantText(t, text, sentWithNoReceipt("XA", "XB"), sentWithNoReceipt("XC", "XB"))
		wantNoText(t, text, "XA warned", "XC warned", "audit.conduct-")
	}
}

// Promise: the receipt of a warning that could not be read does not count for its replacement.
func TestReplacementNeedsItsOwnReceipt(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	toB := []hotline.Party{"XB"}
	assessment := a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now)), toB))
	first := a.say(a.Alert(w.now, assessment, toB))
	complaint := b.about(hotline.KindUnreadable, first, "XA")
	complaint.Reason, complaint.Cause = hotline.CodeUnreadable, newestOf(t, b, hotline.EntryReceived)+1
	b.say(b.ByGroup(complaint, &hotline.Service{}))
	w.pass(second)
	a.submit(a.Alert(w.now, assessment, toB))
	text := conclusionOf(t, audited(t, w.exports()...))
	wantText(t, text, sentWithNoReceipt("XA", "XB"),
		inEnglish("audit.conduct-warned-again-no-receipt", "party", "XA", "others", "XB"))
	wantNoText(t, text, "XA warned")
}

// Promise: warnings that were lost with a log are counted as before, and told apart from the one
// that arrived. So is a later warning in the case of that one.
func TestWarningsAroundALostLog(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	toB := []hotline.Party{"XB"}
	assessment := a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now)), toB))
	b.acknowledge(a.say(a.Alert(w.now, assessment, toB)))
	w.pass(second)
	a.submit(a.Alert(w.now, assessment, toB))
	for range 2 {
		w.pass(second)
		a.submit(a.warn("XB", w.now))
	}
	lost := a.loseLog(b, c)
	r := audited(t, lost, a.exportSecond(), b.export(), c.export())
	wantText(t, findingsOf(conductIn(t, r, audit.Selection{}), "XA"), "warned:3")
	wantText(t, conclusionOf(t, r), "3 (2)   "+inEnglish("audit.stops-sent-no-word"),
		"XA warned XB. "+inEnglish("audit.count-with-receipt", "count", "1")+" "+
			sentWithNoReceipt("XA", "XB")+" "+inEnglish("audit.count-no-receipt", "count", "2"),
		inEnglish("audit.warned-partly", "party", "XA", "others", "XB"))
}

// Promise: a dossier says that a warning has no receipt, but its JSON files gain no field, so every
// release finds the same facts in them.
func TestDossierOfWarningWithoutReceipt(t *testing.T) {
	t.Parallel()
	w, a, _, _ := newTrio(t, terms())
	alert := a.submit(a.warn("XB", w.now))
	dir, _ := dossierOf(t, *alert.InCase(), w.exports())
	wantText(t, string(mustRead(t, dir, "REPORT.en.html")), sentWithNoReceipt("XA", "XB"))
	wantText(t, string(mustRead(t, dir, "observations.txt")), inEnglish("audit.note-no-receipt"))
	for _, name := range []string{"chronology.json", "verdicts.json"} {
		wantNoText(t, string(mustRead(t, dir, name)), "no_receipt")
	}
}

// Promise: the lane that many addressees share in a timeline does not say that they all received.
func TestSharedLaneNeedsEveryReceipt(t *testing.T) {
	t.Parallel()
	all := []hotline.Party{"XA", "XB", "XC", "XD", "XE", "XF", "XG"}
	w := newWorld(t, terms(), all...)
	w.at("XA").send(w.alertTo("XA", all[1:], all[1:]), all[2:]...)
	page := pageOf(t, audited(t, w.at("XA").export()))
	lane := []string{"lane", "+6", "parties", "XB, XC, XD, XE, XF, XG"}
	wantText(t, page, inEnglish("timeline.shared-addressed", lane...))
	wantNoText(t, page, inEnglish("timeline.shared", lane...))
}
