package page

import (
	"bufio"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/party/config"
)

type seenRequest struct {
	*http.Request
	body string
}

// recordRequests returns the URL of a server that accepts every request, and the requests.
func recordRequests(t *testing.T) (string, <-chan seenRequest) {
	got := make(chan seenRequest, 16)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch first, _, _ := strings.Cut(r.URL.Path[1:], "/"); first {
		case "hooks", "services":
			_, _ = io.WriteString(w, "ok")
		case "_matrix":
			_, _ = io.WriteString(w, `{"event_id":"$1"}`)
		case "v2", "1":
			_, _ = io.WriteString(w, map[string]string{"/v2/enqueue": `{"status":"success","dedup_key":"k"}`,
				"/v2/alerts": `{"took":0.3,"requestId":"r"}`, "/1/messages.json": `{"status":1,"request":"r"}`}[r.URL.Path])
		default:
			_, _ = fmt.Fprintf(w, `{"topic":%q}`, first) // as ntfy does
		}
		got <- seenRequest{r, string(body)}
	}))
	t.Cleanup(s.Close)
	return s.URL, got
}

// openForOfficers returns a pager with one channel. Its addresses belong to XB-L1, who reads
// French, and XB-L2, who reads Russian.
func openForOfficers(t *testing.T, c config.Page, addresses ...string) *Pager {
	t.Helper()
	c.Name = "one"
	cfg := config.Default()
	cfg.Party, cfg.Node, cfg.Documents, cfg.Keys.Dir, cfg.Pages = "XB", "XB-1", "documents", "keys", []config.Page{c}
	for i, address := range addresses {
		cfg.Officers = append(cfg.Officers, config.Officer{Name: fmt.Sprint("XB-L", i+1),
			Language: []string{"fr", "ru"}[i], Addresses: map[string]string{"one": address}})
	}
	if err := cfg.Validate(); err != nil {
		t.Fatal(err)
	}
	p, err := Open(&config.Config{Pages: cfg.Pages, Officers: cfg.Officers})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

// alarmFor returns a notice whose sentences are inFrench for XB-L1 and inRussian for XB-L2.
func alarmFor(officers ...string) Notice {
	n := alarm()
	n.Targets, n.Due = officers, time.Date(2001, 2, 3, 3, 50, 0, 0, time.UTC)
	return n
}

const (
	inFrench = "RÉEL FLASH, Hotline pour XB-L1 : accusez réception de la déclaration de XA (n° abcd), " +
		"en retard depuis 2001-02-03 03:50 UTC."
	inRussian = "РЕАЛЬНО МОЛНИЯ, Hotline для XB-L2: подтвердите получение заявления от XA (номер abcd), " +
		"срок истёк 2001-02-03 03:50 UTC."
)

// Promise: each chat preset sends the request that its service documents, and mentions the person
// whom the address names.
func TestChatPresets(t *testing.T) {
	server, got := recordRequests(t)
	for _, c := range []struct{ preset, secret, address, request, authorization, body string }{
		{"mattermost", "key\r\n", "@l1", "POST /hooks/key", "", `{"channel": "@l1", "text": "` + inFrench + `"}`},
		{"slack", server + "/services/T1/B2/key", "U01", "POST /services/T1/B2/key", "", `{"text": "` + inFrench + ` <@U01>"}`},
		{"matrix", "key", "!a/b:xb.test", "PUT /_matrix/client/v3/rooms/%21a%2Fb%3Axb.test/send/m.room.message/",
			"Bearer key", `{"msgtype": "m.text", "body": "` + inFrench + `"}`},
		{"mattermost", "key", "duty  @l1", "POST /hooks/key", "", `{"channel": "duty", "text": "` + inFrench + ` @l1"}`},
		{"matrix", "key", "!a:xb.test @l1:xb.test", "PUT /_matrix/client/v3/rooms/%21a%3Axb.test/send/", "Bearer key",
			`{"msgtype": "m.text", "body": "` + inFrench + ` @l1:xb.test", "m.mentions": {"user_ids": ["@l1:xb.test"]}}`},
	} {
		p := openForOfficers(t, config.Page{Kind: "http", Preset: c.preset, URL: server + "/",
			Secret: "file:" + write(t, "secret", []byte(c.secret))}, c.address)
		try(t, p, alarmFor("XB-L1"), hotline.PageTaken)
		try(t, p, alarmFor("XB-L1"), hotline.PageTaken)
		r, retry := <-got, <-got
		if line := r.Method + " " + r.RequestURI; !strings.HasPrefix(line, c.request) || r.body != c.body ||
			r.Header.Get("Authorization") != c.authorization || retry.RequestURI != r.RequestURI {
			t.Errorf("%s: %s, then %s, %v, %s", c.preset, line, retry.RequestURI, r.Header, r.body)
		}
	}
}

const pushoverUser = "u12345678901234567890123456789"

// Promise: an on-call service gets a FLASH at the top of its own scale and the daily test at the
// bottom, and is told when a page is over.
func TestOnCallPresets(t *testing.T) {
	server, got := recordRequests(t)
	for _, c := range []struct{ preset, address, flash, daily, over string }{
		{"opsgenie", "", `^/v2/alerts GenieKey key {"message": "ACTUAL FLASH[^"]{117}…", .*"alias": "k", "priority": "P1"`,
			`"P5"`, `^/v2/alerts/k/close\?identifierType=alias GenieKey key {`},
		{"pagerduty", "", `^/v2/enqueue  {"routing_key": "key", "event_action": "trigger", "dedup_key": "k".*"critical"`,
			`"info"`, `^/v2/enqueue  {"routing_key": "key", "event_action": "resolve", "dedup_key": "k"}`},
		{"pushover", pushoverUser, `^/1/messages.json  token=key&user=u1.*&priority=2&retry=\d+&expire=\d+&tags=k$`,
			`&priority=-2&`, `^/1/receipts/cancel_by_tag/k.json  token=key$`},
	} {
		p := openForOfficers(t, config.Page{Kind: "http", Preset: c.preset, URL: server,
			Secret: "file:" + write(t, "secret", []byte("key"))}, strings.Fields(c.address)...)
		n := alarmFor("XB-L1", "XB-L2", "XB-L3", "XB-L4", "XB-L5")
		n.Key = "k"
		try(t, p, n, hotline.PageTaken)
		try(t, p, Notice{Key: "k", Event: Test}, hotline.PageTaken)
		for _, want := range []string{c.flash, c.daily, c.over} {
			r := <-got
			text := r.RequestURI + " " + r.Header.Get("Authorization") + " " + r.body
			if !regexp.MustCompile(want).MatchString(text) {
				t.Errorf("got %s, want %s", text, want)
			}
		}
	}
}

// Promise: with every preset, a page has failed if something else than the service answers with
// success, as the login page of a reverse proxy does.
func TestOnlyTheServiceTakesAPage(t *testing.T) {
	secret := "file:" + write(t, "secret", []byte("key"))
	addresses := map[string]string{"ntfy": "topic", "kannel": "+9995550101", "mattermost": "@l1", "slack": "U01",
		"matrix": "!a:xb.test", "pushover": pushoverUser}
	for _, answer := range []string{"", "<!doctype html><title>Log in</title>", "okta", "{}", `{"event_id":null}`} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, answer)
		}))
		defer s.Close()
		for _, preset := range config.Presets() {
			c := config.Page{Kind: "http", Preset: preset, URL: s.URL, Secret: secret}
			if preset == "kannel" {
				c.User, c.Password, c.Secret = "u", secret, ""
			}
			a := openForOfficers(t, c, strings.Fields(addresses[preset])...).Try(t.Context(), alarmFor("XB-L1"), "one")
			if a.Result != hotline.PageRefused {
				t.Errorf("%s, answered with %q: %v, %v", preset, answer, a.Result, a.Err)
			}
		}
	}
}

// Promise: the URL of a webhook, saved as the secret, never goes to another server.
func TestWebhookOfAnotherServerIsRefused(t *testing.T) {
	_, err := Open(&config.Config{Pages: []config.Page{{Name: "one", Kind: "http", Preset: "mattermost", URL: "http://127.0.0.1:1",
		Secret: "file:" + write(t, "secret", []byte("http://127.0.0.1:2/hooks/tr0ub4dor"))}}})
	if err == nil || !strings.Contains(err.Error(), "does not match url") || strings.Contains(err.Error(), "tr0ub4dor") {
		t.Errorf("got %v", err)
	}
}

// Promise: a saved URL of the right server with a wrong path is not blamed on the server.
func TestWebhookWithAnotherPathIsRefused(t *testing.T) {
	_, err := Open(&config.Config{Pages: []config.Page{{Name: "one", Kind: "http", Preset: "slack", URL: "https://slack.example.org",
		Secret: "file:" + write(t, "secret", []byte("https://slack.example.org/triggers/tr0ub4dor"))}}})
	if err == nil || !strings.Contains(err.Error(), "not followed by /services/") ||
		strings.Contains(err.Error(), "tr0ub4dor") {
		t.Errorf("got %v", err)
	}
}

// Promise: a template drives an on-call service: the repetitions of a page have one key, by which
// the page is ended. The daily test leaves no incident, but a test for an officer rings on.
func TestTemplateOpensAndEndsAnIncident(t *testing.T) {
	server, got := recordRequests(t)
	c := config.Page{Kind: "http", URL: server + "/open/{key}", Body: "{text}",
		Headers: map[string]string{"Content-Type": "text/plain"}}
	if lasting, _ := openForOfficers(t, c).Lasting("one"); lasting {
		t.Error("a template without an end would get the end as another page")
	}
	c.OverMethod, c.OverURL = "put", server+"/end/{key}"
	p := openForOfficers(t, c)
	if lasting, again := p.Lasting("one"); !lasting || again != 0 {
		t.Errorf("lasting is %t, every %v", lasting, again)
	}
	for _, n := range []Notice{{Key: "a", Event: Due}, {Key: "a", Event: Due, Repeat: 1}, {Key: "a", Event: Over},
		{Key: "daily", Event: Test}, {Key: "named", Event: Test, Targets: []string{"XB-L1"}}} {
		try(t, p, n, hotline.PageTaken)
	}
	var seen []string
	for len(got) > 0 {
		r := <-got
		seen = append(seen, r.Method+" "+r.RequestURI)
	}
	const want = "POST /open/a, POST /open/a, PUT /end/a, POST /open/daily, PUT /end/daily, POST /open/named"
	if strings.Join(seen, ", ") != want {
		t.Errorf("the service saw %q", seen)
	}
}

// Promise: a daily test ends its incident even if the node stops, or reloads its channels, while
// the service is opening it.
func TestCancelledTestLeavesNoIncident(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var open atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		open.Store(r.URL.Path == "/open/daily")
		cancel()
	}))
	defer s.Close()
	p := openForOfficers(t, config.Page{Kind: "http", URL: s.URL + "/open/{key}", Body: "{text}",
		Headers: map[string]string{"Content-Type": "text/plain"}, OverURL: s.URL + "/end/{key}"})
	p.Try(ctx, Notice{Key: "daily", Event: Test}, "one")
	p.Close()
	if ctx.Err() == nil || open.Load() {
		t.Errorf("the incident is open: %t; the test was cancelled: %v", open.Load(), ctx.Err())
	}
}

// Promise: a value arrives unchanged, and changes nothing else, in the path, the query, a header
// and every type of body.
func TestValuesStayText(t *testing.T) {
	const odd = `a/../b?c=d&e#f "g" \h <i>+%41 {secret} é`
	server, got := recordRequests(t)
	for mediaType, c := range map[string]struct {
		body string
		read func(string) string
	}{
		"text/plain":       {"{address}", func(s string) string { return s }},
		"application/json": {`"{address}"`, func(s string) (v string) { _ = json.Unmarshal([]byte(s), &v); return v }},
		"text/xml":         {"<a>{address}</a>", func(s string) (v string) { _ = xml.Unmarshal([]byte(s), &v); return v }},
		"application/x-www-form-urlencoded": {"a={address}",
			func(s string) string { v, _ := url.ParseQuery(s); return v.Get("a") }},
	} {
		p := openForOfficers(t, config.Page{Kind: "http", URL: server + "/{address}?to={address}", Body: c.body,
			Headers: map[string]string{"content-type": mediaType, "X-Text": "{text}"}}, odd)
		try(t, p, alarmFor("XB-L1"), hotline.PageTaken)
		r := <-got
		text, _ := new(mime.WordDecoder).DecodeHeader(r.Header.Get("X-Text"))
		if q := r.URL.Query(); r.URL.Path != "/"+odd || strings.Count(r.RequestURI, "/") != 1 || len(q) != 1 ||
			q.Get("to") != odd || text != inFrench || c.read(r.body) != odd {
			t.Errorf("%s: %s, %q, %s", mediaType, r.RequestURI, text, r.body)
		}
	}
}

// Promise: no error holds a secret or an address, even if the server repeats the request.
func TestErrorsHoldNoSecret(t *testing.T) {
	echo := func(format string) string {
		return listening(t, func(c net.Conn) {
			if r, err := http.ReadRequest(bufio.NewReader(c)); err == nil {
				fmt.Fprintf(c, format, r.RequestURI)
			}
			_ = c.Close()
		})
	}
	for _, addr := range []string{freeAddr(t), echo("%s\r\n\r\n"), echo("HTTP/1.0 403 %s\r\n\r\n%[1]s"),
		echo("HTTP/1.0 200 OK\r\n\r\n%s"), echo("HTTP/1.0 302 Found\r\nLocation: http://[%s\r\n\r\n")} {
		p := openForOfficers(t, config.Page{Kind: "http", Preset: "kannel", URL: "http://" + addr, User: "u",
			Password: "file:" + write(t, "password", []byte("tr0ub4dor"))}, "+9995550101")
		if text := try(t, p, alarmFor("XB-L1"), hotline.PageRefused).Err.Error(); strings.Contains(text, "tr0ub4dor") ||
			strings.Contains(text, "9995550101") {
			t.Error(text)
		}
	}
}

// Promise: a refused token of Matrix comes with the usual cause.
func TestExpiredMatrixTokenIsExplained(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"errcode":"M_UNKNOWN_TOKEN"}`, http.StatusUnauthorized)
	}))
	defer s.Close()
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "matrix", URL: s.URL,
		Secret: "file:" + write(t, "secret", []byte("key"))}, "!a:xb.test")
	if err := try(t, p, alarmFor("XB-L1"), hotline.PageRefused).Err; !strings.Contains(err.Error(), "compatibility-token") {
		t.Error(err)
	}
}

// Promise: an officer without an address gets the shared one. Without that, the channel is skipped
// at once, and does not count as failing.
func TestOfficerWithoutAddress(t *testing.T) {
	server, got := recordRequests(t)
	c := config.Page{Kind: "http", Preset: "ntfy", URL: server}
	p := openForOfficers(t, c, "own")
	if by := p.Deliver(t.Context(), nil, alarmFor("XB-A1"), []string{"one"}, func(Attempt) {}); by != "" ||
		len(p.Last()) > 0 || p.Reaches("one", "XB-A1") {
		t.Errorf("delivered by %q, attempts %v", by, p.Last())
	}
	c.To = []string{"shared"}
	try(t, openForOfficers(t, c, "own"), alarmFor("XB-A1", "XB-L1", "XB-A2"), hotline.PageTaken)
	if first, second := <-got, <-got; first.URL.Path != "/shared" || !strings.Contains(first.body, "for XB-A1, XB-A2:") ||
		second.URL.Path != "/own" || second.body != inFrench {
		t.Errorf("%s %s, %s %s", first.URL, first.body, second.URL, second.body)
	}
}

// Promise: every page is one complete sentence in every language. It begins with the status, fits
// into four parts of an SMS, and holds the statement's short id, but no free text of an office.
func TestEveryPageIsOneSentence(t *testing.T) {
	var notices []Notice
	n := alarmFor("XB-L1")
	n.Status, n.Waiting, n.Office = hotline.Exercise, 12, "@everyone"
	id := hotline.ID{1, 2, 3, 4, 5, 6, 7}
	n.Statement = id.String()
	for _, n.Event = range []Event{Over, Test, Fault, NotReady, Suspended, SensorHit, Telephone} {
		notices = append(notices, n)
	}
	for d := hotline.DutyAssess; d <= hotline.DutyContacts; d++ {
		n.Event, n.Duty = Due, d.String()
		notices = append(notices, n)
	}
	for _, l := range codebook.Languages {
		for _, n := range notices {
			s := n.formatSentence(recipient{officers: n.Targets, language: l})
			if !strings.HasPrefix(s, codebook.Open(l).Status(hotline.Exercise)) || len([]rune(s)) > 4*67 ||
				strings.ContainsAny(s, "{}@\n\u2068") || strings.Contains(s, "page.") ||
				!strings.Contains(s, id.Short()) || strings.Contains(s, n.Statement) {
				t.Errorf("%s: %s", l, s)
			}
		}
	}
}

// startNtfy returns the address of a real ntfy server, and a function that reads a topic.
func startNtfy(t *testing.T) (addr string, poll func(topic string) (string, error)) {
	t.Helper()
	addr = freeAddr(t)
	serve(t, need(t, "ntfy"), "serve", "--config", write(t, "server.yml", []byte("listen-http: "+addr+"\n")))
	poll = func(topic string) (string, error) { return get("http://" + addr + "/" + topic + "/json?poll=1") }
	await(t, func() bool { _, err := poll("first"); return err == nil })
	return addr, poll
}

// Promise: a page that ntfy publishes to a topic in the url, instead of the officer's, has failed.
// The path of a reverse proxy is no such topic.
func TestTopicInTheURLOfNtfyFails(t *testing.T) {
	addr, _ := startNtfy(t)
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "ntfy", URL: "http://" + addr + "/pasted"}, "first")
	if text := try(t, p, alarmFor("XB-L1"), hotline.PageRefused).Err.Error(); !strings.Contains(text, "another topic") ||
		strings.Contains(text, "pasted") || strings.Contains(text, "first") {
		t.Error(text)
	}
	p = openForOfficers(t, config.Page{Kind: "http", Preset: "ntfy", URL: "http://" + addr, Method: "GET"}, "first")
	try(t, p, alarmFor("XB-L1"), hotline.PageRefused) // ntfy answers with its web page
	proxy := httptest.NewServer(http.StripPrefix("/push",
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addr})))
	defer proxy.Close()
	p = openForOfficers(t, config.Page{Kind: "http", Preset: "ntfy", URL: proxy.URL + "/push"}, "first")
	try(t, p, alarmFor("XB-L1"), hotline.PageTaken)
}

// Promise: a real ntfy server has the page in the topic of the right officer, in that officer's
// language, at the priority that rings loudest.
func TestPageReachesARealNtfy(t *testing.T) {
	addr, poll := startNtfy(t)
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "ntfy", URL: "http://" + addr}, "first", "second")
	try(t, p, alarmFor("XB-L2"), hotline.PageTaken)
	try(t, p, alarmFor("XB-L1"), hotline.PageTaken)
	for topic, want := range map[string]string{"first": inFrench, "second": inRussian} {
		var text string
		await(t, func() bool { text, _ = poll(topic); return text != "" })
		var got struct {
			Message  string
			Priority int
		}
		// Unmarshal fails if the topic has a second message.
		if err := json.Unmarshal([]byte(text), &got); err != nil || got.Message != want || got.Priority != 5 {
			t.Errorf("%s: %s, %v", topic, text, err)
		}
	}
}

func get(url string) (string, error) {
	r, err := httpClient(new(certificates)).Get(url)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	return string(body), err
}

// await polls another program until it is in the wanted state.
func await(t *testing.T, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !done(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the program does not reach the wanted state")
		}
	}
}

// Promise: a page that Pushover accepts for a user without a device is a refused address.
func TestPushoverWithoutADevice(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"info":"no active devices to send to","status":1,"request":"r"}`)
	}))
	defer s.Close()
	c := config.Page{Kind: "http", Preset: "pushover", URL: s.URL, Secret: "file:" + write(t, "secret", []byte("key"))}
	if a := openForOfficers(t, c, pushoverUser).Try(t.Context(), alarmFor("XB-L1"), "one"); !errors.As(a.Err, new(addressError)) {
		t.Errorf("%v: %v", a.Result, a.Err)
	}
}

// Promise: the notices of one page for several officers are one incident at a service that chooses
// whom to wake. Its end also ends what an older node has opened for a single officer.
func TestOnCallServiceGetsOneIncidentForAPage(t *testing.T) {
	server, got := recordRequests(t)
	p := openForOfficers(t, config.Page{Kind: "http", Preset: "pagerduty", URL: server,
		Secret: "file:" + write(t, "secret", []byte("key"))})
	n := alarmFor("XB-L2")
	n.Key, n.SharedKey = "k-1", "k-0"
	try(t, p, n, hotline.PageTaken)
	n.Event = Over
	try(t, p, n, hotline.PageTaken)
	for _, want := range []string{`"trigger", "dedup_key": "k-0"`, `"resolve", "dedup_key": "k-1"`, `"resolve", "dedup_key": "k-0"`} {
		if r := <-got; !strings.Contains(r.body, want) {
			t.Fatalf("got %s, want %s", r.body, want)
		}
	}
}

// Promise: Pushover gets at most two requests at once, and none again that it has refused, until a
// technician's test has passed.
func TestPushoverIsNotProvoked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := openForOfficers(t, config.Page{Kind: "http", Preset: "pushover", URL: "https://pushover.example.org",
			Secret: "file:" + write(t, "secret", []byte("key"))}, pushoverUser)
		var running, requests atomic.Int64
		p.channels[0].channel.(*httpChannel).client = &http.Client{Transport: roundTripFunc(func() int {
			defer running.Add(-1)
			if requests.Add(1); running.Add(1) > 2 {
				t.Error("more than two requests at once")
			}
			time.Sleep(100 * time.Millisecond)
			return http.StatusBadRequest
		})}
		var wg sync.WaitGroup
		for range 6 {
			wg.Go(func() { p.Try(t.Context(), alarmFor("XB-L1"), "one") })
		}
		wg.Wait()
		before := requests.Load()
		a := p.Try(t.Context(), alarmFor("XB-L1"), "one")
		paused, ok := errors.AsType[pausedError](a.Err)
		if !ok || !errors.As(a.Err, new(addressError)) || requests.Load() != before {
			t.Fatalf("%d further requests after a refusal: %v", requests.Load()-before, a.Err)
		}
		paused.EndPause()
		if p.Try(t.Context(), alarmFor("XB-L1"), "one"); requests.Load() == before {
			t.Error("the pause outlasts a test that has passed")
		}
	})
}

// roundTripFunc answers every request with a status.
type roundTripFunc func() int

func (f roundTripFunc) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: f(), Body: http.NoBody}, nil
}
