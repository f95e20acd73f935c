package console

import (
	"mime"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
)

// download returns the name and the content of the file behind a link.
func (b *farBrowser) download(link element) (name, content string) {
	b.Helper()
	r := httptest.NewRequest(http.MethodGet, "http://"+b.console.auth.Host+link.attr("href"), nil)
	r.SetBasicAuth(auth.LoginUser, b.console.auth.Password)
	got := httptest.NewRecorder()
	b.handler.ServeHTTP(got, r)
	_, parameters, err := mime.ParseMediaType(got.Header().Get("Content-Disposition"))
	b.must(err)
	return parameters["filename"], got.Body.String()
}

// Promise: a list is shown as a part of its sample, and says when it waits for its release. The
// main list has the newest traffic, also after a correction of an earlier round.
func TestListBelongsToItsSample(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa, liaison := openFarConsole(t, w, 0, "O1"), openFarConsole(t, w, 0, "L1")
		xa.claim("100.20.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		release := func() {
			releaser.signTable(releaser.press(releaser.refreshed().open("/", nil).first("href=/release/"), nil), "XA")
			time.Sleep(time.Minute)
		}
		wantSize := func(where string, page element, count string) {
			t.Helper()
			if !strings.Contains(page.text(), prose.English("say.sample-sources", "count", count)) {
				t.Errorf("%s does not count %s sources: %s", where, count, page.text())
			}
		}
		drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 1, 100, 4)), "XA")
		release()
		request := requestTo(xa)

		now := liaison.refreshed().open("/", nil)
		wantSize("Now", now, "100")
		if now.first("class=also").Node != nil {
			t.Errorf("the list is a message of its own: %s", now.text())
		}
		wantSize("the handover", liaison.open("/shift", nil), "100")
		review := liaison.press(now.first("id=act"), nil)
		wantSize("the acknowledgement", review, "100")
		if review.first("details", "class=sample").first("table").Node == nil || review.first("details", "class=list").Node == nil {
			t.Errorf("the acknowledgement does not fold the sample and its list: %s", review.text())
		}
		liaison.press(review.signButton(), nil)
		time.Sleep(10 * time.Second)
		wantSize("the reply", xa.refreshed().open("/write/hotline/reply?about="+request.ID.String(), nil), "100")
		retract := drafter.refreshed().open(casePathOf(request), nil).first("href=retract")
		if !strings.Contains(retract.attr("href"), request.ID.String()) {
			t.Errorf("Retract does not propose the request: %s", retract.attr("href"))
		}

		result := drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 101, 220, 4)), "XA")
		if !strings.Contains(result.text(), prose.English("write.flood-list-is-draft")) {
			t.Errorf("the result does not say that the list waits: %s", result.text())
		}
		release()
		wantSize("the second round", liaison.refreshed().open("/", nil), "120")
		form := drafter.open(casePathOf(request)+"?write=supplement&change=correct&about="+request.ID.String(), nil)
		correction := drafter.press(form.reviewButton(), url.Values{"wrong": {"100.20.0.1"}, "releaser": {"XB-R1"}})
		drafter.press(correction.signButton(), nil)
		time.Sleep(10 * time.Second)
		release()

		page := xa.refreshed().open(casePathOf(request), nil)
		wantSize("the corrected case", page.first("class=sample-note"), "120")
		wantSize("the last handover", liaison.refreshed().open("/shift", nil), "120")
		wantSize("what was seen", page.first("id=seen").first("dt"), "120")
		links := page.first("class=sample-note").all("href=/file/")
		name, newest := xa.download(links[0])
		if !strings.Contains(newest, "100.20.0.220,") {
			t.Errorf("the main list lacks the current sources: %s", newest)
		}
		if !regexp.MustCompile(`^XB-\d{8}T\d{6}Z-TLP-[A-Z+]+-EXERCISE-\w+-hotline-sources\.csv$`).MatchString(name) {
			t.Errorf("the list is called %s", name)
		}
		if earlier, _ := xa.download(links[len(links)-1]); earlier >= name {
			t.Errorf("the name %s of the earlier list does not sort before %s", earlier, name)
		}
		list := xa.open(strings.Replace(links[0].attr("href"), "/file/", "/statement/", 1), nil)
		_, exact := xa.download(list.first("id=exact-file"))
		if !strings.Contains(newest, ",count,spared\n") || !strings.Contains(exact, ",count\n") {
			t.Errorf("the list begins with %.80q, and the exact one with %.80q", newest, exact)
		}
		if list.first("id=before-blocking").Node == nil {
			t.Errorf("the page of a list has no caution about blocking: %s", list.text())
		}
	})
}

// Promise: the asked state gets exactly the sources of the newest round first, also after a
// correction of several rounds, and if that round needs no list. Earlier lists stay at hand.
func TestNewestRoundComesFirst(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa := openFarConsole(t, w, 0, "O1")
		xa.claim("100.20.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		releaseAll := func() {
			for range 4 {
				time.Sleep(time.Minute)
				if link := releaser.refreshed().open("/", nil).first("href=/release/"); link.Node != nil {
					releaser.signTable(releaser.press(link, nil), "XA")
				}
			}
		}
		report := func(log string) {
			drafter.signTable(drafter.reviewLog(log), "XA")
			releaseAll()
		}
		report(accessLog("100.20.0", 1, 100, 4))
		request := requestTo(xa)
		// wantLists checks the size at the top of the case, and the rows of each list that it
		// offers.
		wantLists := func(size string, rows ...int) element {
			t.Helper()
			note := xa.refreshed().open(casePathOf(request), nil).first("class=sample-note")
			if !strings.HasPrefix(strings.TrimSpace(note.text()), prose.English("say.sample-sources", "count", size)) {
				t.Errorf("the case does not lead with %s sources: %s", size, note.text())
			}
			var got []int
			for _, link := range note.all("href=/file/") {
				_, list := xa.download(link)
				got = append(got, strings.Count(list, "\n")-1)
			}
			if !slices.Equal(got, rows) {
				t.Errorf("the lists have %v rows, want %v", got, rows)
			}
			return note
		}
		correct := func(wrong string) {
			t.Helper()
			form := drafter.refreshed().open(casePathOf(request)+"?write=supplement&change=correct&about="+request.ID.String(), nil)
			review := drafter.press(form.reviewButton(), url.Values{"wrong": {wrong}, "releaser": {"XB-R1"}})
			if !strings.Contains(review.text(), prose.English("attention.corrected-wrong", "values", wrong)) {
				t.Errorf("the review does not name %s: %s", wrong, review.text())
			}
			drafter.press(review.signButton(), nil)
			releaseAll()
		}
		report(accessLog("100.20.0", 91, 170, 4))
		correct("100.20.0.95")
		wantLists("79", 79, 99)
		if newest := xa.open(casePathOf(request), nil).first("id=standing"); !strings.Contains(newest.text(), "100.20.0.95") {
			t.Errorf("the top of the case does not tell the correction: %s", newest.text())
		}

		report(accessLog("100.20.0", 96, 96, 4) + accessLog("100.20.0", 201, 207, 4))
		note := wantLists("8", 79, 99)
		if !strings.Contains(note.text(), "100.20.0.207") || strings.Contains(note.text(), prose.English("console.save-list")) {
			t.Errorf("the case lacks the newest sources, or offers an earlier list as theirs: %s", note.text())
		}
		seen := xa.open(casePathOf(request), nil).first("id=seen")
		part := seen.first("id=seen-part")
		if part.Node == nil || len(part.all("href=/file/")) != 2 {
			t.Fatalf("the exports do not lead to both lists: %s", seen.text())
		}
		if said := part.first("b").text(); !strings.Contains(seen.first("id=copy").attr("data-copy"), strings.TrimSpace(said)) {
			t.Errorf("the copied text lacks %q", said)
		}
		handover := openFarConsole(t, w, 0, "L1").refreshed().open("/shift", nil)
		if text := handover.text(); !strings.Contains(text, "100.20.0.201") || strings.Contains(text, "100.20.0.100") {
			t.Errorf("the handover does not keep to the newest round: %s", text)
		}
		correct("100.20.0.96")
		wantLists("7", 78, 98)
	})
}

// Promise: one release sends a correction across two rounds, and one more takes the flood back.
// Both officers see each statement that is retracted with the request.
func TestOneReleaseCoversAllRounds(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa := openFarConsole(t, w, 0, "O1")
		xa.claim("100.20.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		release := func(kind hotline.Kind) (review element) {
			t.Helper()
			drafts, err := releaser.session().Reader().Drafts(t.Context())
			releaser.must(err)
			i := slices.IndexFunc(drafts, func(d history.Draft) bool { return d.Statement.Header.Kind == kind })
			review = releaser.refreshed().open("/release/hotline/"+drafts[i].Statement.ID.String(), nil)
			releaser.signTable(review, "XA")
			time.Sleep(time.Minute)
			if drafts, err = releaser.session().Reader().Drafts(t.Context()); err != nil || len(drafts) > 0 {
				t.Fatalf("%d drafts wait after the release of the %s, error %v", len(drafts), kind, err)
			}
			return review
		}
		drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 1, 100, 4)), "XA")
		release(hotline.KindInquiry)
		request := requestTo(xa)
		drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 91, 170, 4)), "XA")
		release(hotline.KindEvidence)
		form := drafter.refreshed().open(casePathOf(request)+"?write=supplement&change=correct&about="+request.ID.String(), nil)
		review := drafter.press(form.reviewButton(), url.Values{"wrong": {"100.20.0.95"}, "releaser": {"XB-R1"}})
		drafter.signTable(review)
		release(hotline.KindInquiry)

		standing := func(kinds ...hotline.Kind) []*casefile.Statement {
			f, err := xa.session().Reader().FileOfCase(t.Context(), *request.InCase())
			xa.must(err)
			return f.Standing(kinds...)
		}
		rest := standing(hotline.KindInformation, hotline.KindEvidence)
		if len(rest) != 3 {
			t.Fatalf("%d statements stand with the request, want one round and two lists", len(rest))
		}
		form = drafter.refreshed().open(casePathOf(request)+"?write=retract&about="+standing(hotline.KindInquiry)[0].ID.String(), nil)
		review = drafter.press(form.reviewButton(), url.Values{"text": {"Wrong."}, "reason": {"mistaken"}, "releaser": {"XB-R1"}})
		drafter.signTable(review)
		for _, page := range []element{review, release(hotline.KindRetract)} {
			for _, x := range rest {
				if !strings.Contains(page.text(), x.ID.Short()) {
					t.Errorf("the review does not name the %s: %s", x.Kind, page.text())
				}
			}
		}
		if left := standing(hotline.KindInquiry, hotline.KindInformation, hotline.KindEvidence); len(left) > 0 {
			t.Errorf("%d statements of the flood still stand", len(left))
		}
	})
}

// Promise: after several rounds the asked state sees which sources the newest one names, and can
// save just those, also if no round has a list. The export of the case keeps all rounds.
func TestNewestRoundCanBeSavedAlone(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa := openFarConsole(t, w, 0, "O1")
		xa.claim("100.20.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		report := func(first, last int) {
			drafter.signTable(drafter.reviewLog(accessLog("100.20.0", first, last, 4)), "XA")
			if link := releaser.refreshed().open("/", nil).first("href=/release/"); link.Node != nil {
				releaser.signTable(releaser.press(link, nil), "XA")
			}
			time.Sleep(time.Minute)
		}
		wantHosts := func(where, text string, want ...string) {
			t.Helper()
			var got []string
			for _, match := range regexp.MustCompile(`100\.20\.0\.(\d+)`).FindAllStringSubmatch(text, -1) {
				got = append(got, match[1])
			}
			if slices.Sort(got); !slices.Equal(slices.Compact(got), want) {
				t.Errorf("%s lacks some of the hosts %v, or has others: %s", where, want, text)
			}
		}
		report(1, 3)
		request := requestTo(xa)
		wantNewest := func(hosts ...string) element {
			t.Helper()
			page := xa.refreshed().open(casePathOf(request), nil)
			wantHosts("the first list of what was seen", page.first("id=seen").first("dd").text(), hosts...)
			link := page.first("id=save-round")
			if link.Node == nil {
				t.Fatalf("the newest round cannot be saved: %s", page.text())
			}
			wantHosts("the top of the case", page.first("class=sample-note").text(), hosts...)
			_, table := xa.download(link)
			wantHosts("the saved round", table, hosts...)
			return page
		}

		report(3, 5) // our word that the traffic goes on
		wantNewest("3", "4", "5")

		(&watch{xa, openFarConsole(t, w, 0, "L1")}).acknowledge(request)
		xa.send(hotline.KindReply, request, "outcome=stop=done")
		time.Sleep(time.Minute)
		report(5, 7) // a new request
		_, whole := xa.download(wantNewest("5", "6", "7").first("id=export-csv"))
		wantHosts("the export of the case", whole, "1", "2", "3", "4", "5", "6", "7")

		drafter.send(hotline.KindSupplement, request, "wrong=100.20.0.5")
		time.Sleep(time.Minute)
		wantNewest("6", "7")
	})
}
