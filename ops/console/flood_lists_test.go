package console

import (
	"mime"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/ops/console/internal/auth"
	"example.org/hotline/ops/internal/prose"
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
		if list.first("id=before-blocking").Node == nil {
			t.Errorf("the page of a list has no caution about blocking: %s", list.text())
		}
	})
}
