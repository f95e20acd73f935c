package console

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/long"
)

// giveLog posts a file to "Report an attack", and returns the status of the answer.
func (b *farBrowser) giveLog(log string) int { return b.postLog("/flood/hotline/log", log) }

func (b *farBrowser) postLog(path, log string) int {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("log", "access.log")
	b.must(err)
	_, err = io.WriteString(file, log)
	b.must(errors.Join(err, form.Close()))
	r := httptest.NewRequest(http.MethodPost, "http://"+b.console.auth.Host+path, &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	r.SetBasicAuth(auth.LoginUser, b.console.auth.Password)
	got := httptest.NewRecorder()
	b.handler.ServeHTTP(got, r)
	return got.Code
}

// accessLog returns some requests to a web server from each of a range of hosts in a network.
func accessLog(network string, first, last, requests int) string {
	var log strings.Builder
	for host := first; host <= last; host++ {
		line := fmt.Sprintf("%s.%d - - [%s] \"GET / HTTP/1.1\" 200 5 \"-\" \"curl\"\n", network, host,
			time.Now().UTC().Format("02/Jan/2006:15:04:05 -0700"))
		log.WriteString(strings.Repeat(line, requests))
	}
	return log.String()
}

const floodTarget = "203.0.113.60"

// reviewLog gives a log, and goes through the choices to the review.
func (b *farBrowser) reviewLog(log string) element {
	b.Helper()
	if status := b.giveLog(log); status != http.StatusSeeOther {
		b.Fatalf("the log gets the status %d", status)
	}
	choices := b.press(b.open("/flood/hotline", nil).reviewButton(), url.Values{"server": {floodTarget}})
	if choices.first("name=min-count").Node == nil || choices.first("name=min-count", "checked=").Node != nil {
		b.Fatalf("the least count is not left to the officer: %s", choices.text())
	}
	return b.press(choices.reviewButton(), url.Values{"other-min-count": {"3"}, "status": {"EXERCISE"},
		"releaser": {"XB-R1"}, "title": {"The tax portal"}})
}

// signTable signs a table for some states.
func (b *farBrowser) signTable(review element, states ...string) element {
	b.Helper()
	defer time.Sleep(10 * time.Second)
	return b.press(review.signButton(), url.Values{"to": states})
}

// claim tells XB that a network of 256 addresses is ours.
func (b *farBrowser) claim(network string) {
	list := []netip.Prefix{netip.MustParsePrefix(network + ".0/24")}
	_, err := b.session().Signer().SendNetworks(b.Context(), list, []hotline.Party{"XB"})
	b.must(err)
	time.Sleep(10 * time.Second)
}

// requestTo returns the request that a state has got, or nil.
func requestTo(b *farBrowser) *hotline.Statement {
	status, err := b.session().Connection().Status(b.Context())
	b.must(err)
	for _, d := range status.Duties {
		if _, st, _, _ := b.session().Reader().Read(b.Context(), d.Subject.String()); st != nil && st.Header.Kind == hotline.KindInquiry {
			return st
		}
	}
	return nil
}

// Promise: from a log in the browser, each ticked state gets its own sources and no visitor, with
// one release. A fresh log and the ticked states of the card go to the same cases.
func TestFloodInTheBrowser(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 3, 1, func(t *testing.T, w *far.Network) {
		xa, xc := openFarConsole(t, w, 0, "O1"), openFarConsole(t, w, 2, "O1")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		networks := map[*farBrowser]string{xa: "100.20.0", xc: "100.30.0"}
		for state, network := range networks {
			state.claim(network)
		}
		if drafter.giveLog("PK\x03\x04"+strings.Repeat("\x00", 5000)) < http.StatusBadRequest {
			t.Error("a binary file is taken as a log")
		}
		log := accessLog("100.20.0", 1, 100, 4) + accessLog("100.30.0", 1, 5, 4) + accessLog("100.20.0", 200, 209, 1) +
			accessLog("100.40.0", 1, 2, 4)

		review := drafter.reviewLog(log)
		var wordings string
		for _, wording := range review.all("class=wording") {
			wordings += wording.text()
		}
		if !strings.Contains(wordings, "XA") || !strings.Contains(wordings, "XC") {
			t.Errorf("the review does not say which states read its words: %s", wordings)
		}
		drafter.fetch(review.first("id=not-sent").attr("href"), nil)
		if !strings.Contains(drafter.page, "100.40.0.2") {
			t.Errorf("the unlisted sources are not offered: %s", drafter.page)
		}
		narrowed := drafter.signTable(review, "XA")
		if narrowed.signButton().Node == nil || len(narrowed.all("name=to", "checked=")) != 1 {
			t.Fatalf("other ticks lead to no new review: %s", narrowed.text())
		}
		drafter.signTable(review, "XA", "XC")
		drafter.signTable(review, "XA", "XC") // a second click

		table := releaser.press(releaser.open("/", nil).first("href=/release/"), nil)
		request := releaser.press(table.first("href=/line/0"), nil)
		releaser.fetch(request.first("id=list").attr("href"), nil)
		if n := strings.Count(releaser.page, "100.20.0."); n != 100 || strings.Contains(releaser.page, "100.30.0.") {
			t.Errorf("the list of XA has %d of its sources: %s", n, releaser.page)
		}
		releaser.signTable(table, "XA", "XC")
		if drafts, err := releaser.session().Reader().Drafts(t.Context()); err != nil || len(drafts) > 0 {
			t.Fatalf("%d drafts wait after the release: %v", len(drafts), err)
		}

		time.Sleep(time.Minute)
		card := drafter.refreshed().open("/", nil).first("li", "id=flood-")
		for state, count := range map[string]string{"XA": "100", "XC": "5"} {
			if got := lineOf(card, state).first("td", "class=number").first("bdi").text(); got != count {
				t.Errorf("the table counts %q sources in %s: %s", got, state, card.text())
			}
		}
		// The officer gives only the least count and the releaser again.
		door := drafter.press(card.first("href=/report/"), nil)
		drafter.postLog(door.first("id=log-file").attr("action"),
			log+accessLog("100.30.0", 77, 77, 4)+accessLog("100.20.0", 1, 3, 1))
		choices := drafter.open("/flood/hotline", nil)
		if choices.first("name=title", "value=The tax portal").Node == nil {
			t.Errorf("a fresh log does not get the title: %s", choices.text())
		}
		// Since the requests, three sources have come once, and one four times.
		if text := choices.first("id=busiest").text(); !strings.Contains(text, "100.30.0.77") || strings.Count(text, "100.") != 4 {
			t.Errorf("the counts are not those of the later round: %s", text)
		}
		backwards := drafter.press(choices.reviewButton(), url.Values{"from": {"2200-01-01 00:00"}})
		if !strings.Contains(backwards.first("id=period").text(), "2200") {
			t.Errorf("a start after the end is not refused at its field: %s", backwards.text())
		}
		choices = drafter.press(backwards.reviewButton(), url.Values{"from": {""}})
		fresh := drafter.press(choices.reviewButton(), url.Values{"other-min-count": {"3"}, "releaser": {"XB-R1"}})
		if text := fresh.first("id=states").text(); !strings.Contains(text, "counted since") || !strings.Contains(text, "still seen: 3") {
			t.Errorf("XA looks as if it had stopped: %s", text)
		}
		if text := fresh.first("id=states").text(); regexp.MustCompile(`\dT\d\d:`).MatchString(text) {
			t.Errorf("the table has a time that is written for programs: %s", text)
		}
		mistyped := drafter.press(drafter.open("/flood/hotline", nil).reviewButton(), url.Values{"server": {"203.0.113.6"}})
		if !strings.Contains(mistyped.first("data-code=other-target").text(), floodTarget) || !strings.Contains(fresh.first("id=states").text(), floodTarget) {
			t.Errorf("a review does not name the target of the flood: %s\n%s", mistyped.text(), fresh.text())
		}
		drafter.signTable(fresh, "XC")
		// Now has one card, with a box for each state.
		now := drafter.refreshed().open("/", nil)
		var states []string
		for _, box := range now.first("li", "id=flood-").all("name=state") {
			states = append(states, box.attr("value"))
		}
		if rows := now.all("tr", "id=state-"); len(now.all("li", "class=situation")) != 1 || len(rows) != 2 || len(states) != 2 {
			t.Fatalf("Now has no card with the rows of two states: %s", now.text())
		}
		requests := map[*farBrowser]*hotline.Statement{}
		for state, network := range networks {
			q := requestTo(state)
			requests[state] = q
			sample := state.open("/case/hotline/"+q.InCase().Key(), nil).first("class=sample-note")
			if isSample := sample.first("href=/file/").Node != nil; isSample != (state == xa) {
				t.Errorf("%s is offered the list of all sources: %v", state.session().Party(), isSample)
			}
			var sources []string
			for _, l := range state.caseOf(q).Addresses {
				sources = append(sources, l.Row.Source)
				if host, ok := strings.CutPrefix(l.Row.Source, network+"."); !ok || len(host) == 3 && host >= "200" {
					t.Errorf("%s has got %s", state.session().Party(), l.Row.Source)
				}
			}
			if state == xc && (len(sources) != 6 || !slices.Contains(sources, "100.30.0.77")) {
				t.Errorf("XC has got %q", sources)
			}
			if state == xc {
				(&watch{state, openFarConsole(t, w, 2, "L1")}).acknowledge(q)
			}
			state.send(hotline.KindReply, q, "outcome=stop=done")
		}
		for _, word := range []string{"acknowledge", "continues", "ended"} {
			time.Sleep(10 * time.Second)
			victim := drafter
			if word == "acknowledge" {
				victim = openFarConsole(t, w, 1, "L1")
				alarms := victim.refreshed().open("/", nil).all("class=alarm")
				if len(alarms) != 1 || len(alarms[0].all("name=state")) != len(states) {
					t.Errorf("the answers are not one alarm with a line for each state: %s", victim.page)
				}
			}
			together := victim.open("/together/hotline", url.Values{"traffic": {word}, "state": states})
			if text := together.text(); !strings.Contains(text, "XA") || !strings.Contains(text, "XC") {
				t.Errorf("the review of %q lacks a state: %s", word, text)
			}
			victim.press(together.signButton(), nil)
			time.Sleep(10 * time.Second)
			row := drafter.refreshed().open("/", nil).first("id=flood-")
			isSilent := func(state string) bool {
				return strings.Contains(lineOf(row, state).text(), prose.English("situation.due-first"))
			}
			if word == "continues" && (!isSilent("XA") || isSilent("XC")) {
				t.Errorf("XA is not the only state that counts as silent: %s", row.text())
			}
			if word == "continues" && len(row.all("data-said=stopped")) != len(states) {
				t.Errorf("after our answer, the table hides what the states have said: %s", row.text())
			}
		}
		time.Sleep(10 * time.Second)
		for state := range networks {
			if attack := state.caseOf(requests[state]).File.Between("XB", state.session().Party()); attack.Traffic != casefile.Ended {
				t.Errorf("at %s the traffic is %v", state.session().Party(), attack.Traffic)
			}
		}
	})
}

// Promise: the desk takes back a source that is only in the list, and the asked state is told
// which. A mistyped address loses none of the others.
func TestListedSourceIsCorrectedInTheBrowser(t *testing.T) {
	long.Test(t, "a whole case between real groups")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		xa := openFarConsole(t, w, 0, "L1")
		openFarConsole(t, w, 0, "O1").claim("100.20.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		release := func() {
			review := releaser.press(releaser.refreshed().open("/", nil).first("href=/release/"), nil)
			releaser.signTable(review, "XA")
			time.Sleep(time.Minute)
		}
		drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 1, 99, 5)+accessLog("100.20.0", 200, 200, 4)), "XA")
		release()

		// A flood from one state has no card, but has later rounds too.
		door := drafter.press(drafter.refreshed().open("/", nil).first("href=?flood="), nil)
		drafter.postLog(door.first("id=log-file").attr("action"), accessLog("100.20.0", 1, 3, 5))
		if choices := drafter.open("/flood/hotline", nil); choices.first("name=server", "value="+floodTarget).Node == nil {
			t.Errorf("a fresh log does not get the target: %s", choices.text())
		}

		const inSample, inList, mistyped = "100.20.0.1", "100.20.0.200", "100.20.0.222"
		request := requestTo(xa)
		form := drafter.press(drafter.refreshed().open(casePathOf(request), nil).first("id=correct-address"), nil)
		if form.first("textarea", "name=wrong").Node == nil || form.first("name=wrong", "value="+inList).Node != nil {
			t.Fatalf("the form has no place for an address of the list: %s", form.text())
		}
		drafter.refusable = true
		refused := drafter.press(form.reviewButton(), url.Values{"wrong": {inSample, inList + "\r\n" + mistyped}})
		if len(refused.all("name=wrong", "checked=")) != 3 {
			t.Errorf("the refusal has lost an address: %s", refused.text())
		}
		review := drafter.press(refused.reviewButton(), url.Values{"wrong": {inSample, inList}, "releaser": {"XB-R1"}})
		drafter.press(review.signButton(), nil)
		time.Sleep(10 * time.Second)
		release()

		now := xa.refreshed().open("/", nil)
		if want := prose.English("attention.corrected-wrong", "values", inSample+", "+inList); !strings.Contains(now.text(), want) {
			t.Errorf("XA is not told both addresses: %s", now.text())
		}
		if !strings.Contains(now.text(), prose.English("attention.corrected-stands")) {
			t.Errorf("the sample is given as all that holds: %s", now.text())
		}
		cells := now.first("tr", "class=wrong").all("td")
		if len(cells) < 2 || cells[1].first("class=badge").Node == nil {
			t.Errorf("the mark is not beside the wrong source: %s", now.text())
		}
		if wrong := xa.session().Standing(request.InCase(), request.ID).Wrong; !slices.Equal(wrong, []string{inSample, inList}) {
			t.Errorf("the card of the corrected request names %v", wrong)
		}
		old := xa.open("/statement/hotline/"+request.ID.String(), nil)
		if old.first("tr", "class=wrong").Node == nil || !strings.Contains(old.text(), inSample+", "+inList) {
			t.Errorf("the page of the corrected request does not say what was wrong: %s", old.text())
		}
	})
}

// Promise: a list for which the drafts had no room can be signed later, without the log. The
// releaser can withdraw a whole act.
func TestUnsentListInTheBrowser(t *testing.T) {
	long.Test(t, "many drafts in a real group")
	t.Parallel()
	far.TestOf(t, 2, 1, func(t *testing.T, w *far.Network) {
		openFarConsole(t, w, 0, "O1").claim("100.20.0")
		drafter, releaser := openFarConsole(t, w, 1, "O1"), openFarConsole(t, w, 1, "R1")
		s := drafter.session()
		const roomOfLists = 48
		var other *words.Sent
		for n := range roomOfLists {
			m, err := s.Composer().Fill(t.Context(), form.Of(hotline.KindInquiry), "",
				answersOf("to=XA", "releaser=XB-R1", fmt.Sprint("question=Question ", n)))
			drafter.must(err)
			other, err = s.Signer().Deliver(t.Context(), m)
			drafter.must(err)
		}
		result := drafter.signTable(drafter.reviewLog(accessLog("100.20.0", 1, 100, 4)), "XA")
		release := strings.Replace(result.first("href=/statement/").attr("href"), "/statement/", "/release/", 1)
		releaser.press(releaser.open(release, nil).signButton(), nil)
		time.Sleep(10 * time.Second)
		_, err := s.Signer().WithdrawDraft(t.Context(), other.Statement.ID.String())
		drafter.must(err)

		unsent, err := flood.Unsent(t.Context(), s.Session)
		if err != nil || len(unsent) != 1 {
			t.Fatalf("unsent: %v, %v", unsent, err)
		}
		result = drafter.signTable(drafter.open("/flood/hotline/unsent/"+unsent[0].Name, nil), "XA")
		release = strings.Replace(result.first("href=/statement/").attr("href"), "/statement/", "/release/", 1)
		releaser.press(releaser.open(release, nil).first("id=withdraw").first("button"), nil)
		if drafts, err := s.Reader().Drafts(t.Context()); err != nil || len(drafts) != roomOfLists-1 {
			t.Errorf("%d drafts are left: %v", len(drafts), err)
		}
	})
}
