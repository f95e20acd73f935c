package console

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"example.org/hotline/ops/officer/console/internal/web"
)

// Promise: typed words reach the next page, but not the address that a browser stores. The same
// words take no second place.
func TestTypedWordsStayOutOfTheAddress(t *testing.T) {
	site := new(web.Site)
	post := func(form string) (*web.Response, error) {
		r := &web.Request{Request: httptest.NewRequest(http.MethodPost, "/", strings.NewReader(form)), Site: site}
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		return r.KeepAndShow("/search", "q")
	}
	answer, err := post("q=reactor&party=XB")
	if err != nil {
		t.Fatal(err)
	}
	next := &web.Request{Request: httptest.NewRequest(http.MethodGet, answer.Location, nil), Site: site}
	if strings.Contains(answer.Location, "reactor") || next.TypedWords("q") != "reactor" || next.FormValue("party") != "XB" ||
		site.Kept.Keep("reactor") != next.FormValue("kept") {
		t.Errorf("%s has the words %q", answer.Location, next.TypedWords("q"))
	}
	if _, err := post("q=%"); err == nil {
		t.Error("a damaged form reads as empty")
	}
}
