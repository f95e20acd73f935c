package page

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// amAlert is an alert as Alertmanager gives it back.
type amAlert struct {
	Labels, Annotations map[string]string
	EndsAt              time.Time
	Status              struct{ State string }
}

// hasty is an Alertmanager route that notifies of each change at once.
const hasty = "route: {receiver: duty, group_by: [key], group_wait: 1ms, group_interval: 1ms, repeat_interval: 1h}"

// alertmanagerServer runs Debian's Alertmanager on loopback with TLS and a password. Its
// notifications go to a web server of this test.
func alertmanagerServer(t *testing.T, id identity, route, user, password string) (url string, notified chan received) {
	t.Helper()
	program := need(t, "/usr/bin/prometheus-alertmanager")
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	web := write(t, "web.yml",
		fmt.Appendf(nil, "tls_server_config: {cert_file: %q, key_file: %q}\nbasic_auth_users: {%s: %q}\n", id.cert, id.key, user, hash))
	target, notified := receiver(t, id, http.StatusOK)
	conf := write(t, "alertmanager.yml", fmt.Appendf(nil, `
%s
receivers: [{name: duty, webhook_configs: [{url: %q, send_resolved: true, http_config: {tls_config: {ca_file: %q}}}]}]
`, route, target, id.cert))
	addr := freeAddr(t)
	serve(t, program, "--config.file="+conf, "--web.config.file="+web, "--web.listen-address="+addr, "--cluster.listen-address=",
		"--storage.path="+filepath.Join(t.TempDir(), "data"), "--log.level=warn")
	return "https://" + addr, notified
}

// Promise: Alertmanager merges repeated posts of a page, notifies its receivers, and closes the
// page when the duty is done.
func TestAlertmanagerMergesAndCloses(t *testing.T) {
	id := newIdentity(t)
	url, notified := alertmanagerServer(t, id, hasty, "hotline", "a long word")
	p := openOne(t, config.Page{Kind: "alertmanager", URL: url + "/", CA: id.cert, User: "hotline",
		Password: "file:" + write(t, "word", []byte("a long word"))})
	n := alarm()
	untilTaken(t, p, n)
	first := <-notified
	try(t, p, n, hotline.PageTaken)
	repeat := n
	repeat.Repeat = 3
	try(t, p, repeat, hotline.PageTaken)

	alerts := fetchAlerts(t, p, url)
	if len(alerts) != 1 || alerts[0].Status.State != "active" {
		t.Fatalf("three messages of one key are %d alerts: %+v", len(alerts), alerts)
	}
	a := alerts[0]
	if a.Labels["alertname"] != "Hotline" || a.Labels["key"] != n.Key || a.Labels["status"] != "ACTUAL" ||
		a.Labels["precedence"] != "FLASH" ||
		a.Labels["office"] != "director" || a.Annotations["targets"] != "XB-A1 XB-A2" ||
		!strings.HasPrefix(a.Annotations["summary"], "ACTUAL [!] FLASH") {
		t.Errorf("the alert is %+v", a)
	}
	if left := time.Until(a.EndsAt); left > alertLife || left < alertLife-patience {
		t.Errorf("it lives for %v", left)
	}
	over := repeat
	over.Event = Over
	try(t, p, over, hotline.PageTaken)
	if alerts := fetchAlerts(t, p, url); len(alerts) != 0 {
		t.Errorf("the page is still open after its end: %+v", alerts)
	}
	if status := statusOf(t, first); status != "firing" {
		t.Errorf("the receiver was told %q first, want firing", status)
	}
	for late := time.After(patience); ; {
		select {
		case r := <-notified:
			if statusOf(t, r) == "resolved" {
				return
			}
		case <-late:
			t.Fatal("the receiver was not told that the page is over")
		}
	}
}

// statusOf returns the status in a notification: firing or resolved.
func statusOf(t *testing.T, r received) string {
	t.Helper()
	var w struct{ Status string }
	if err := json.Unmarshal(r.body, &w); err != nil {
		t.Fatal(err)
	}
	return w.Status
}

// Promise: with the route in PAGING.md, people hear each rung and repetition. An on-call service,
// which names an incident by Alertmanager's group, has one incident for each rung, and is told that
// it is resolved only when the duty is done.
func TestAlertmanagerKeepsOneIncidentForARung(t *testing.T) {
	id := newIdentity(t)
	book, err := os.ReadFile("../../docs/PAGING.md")
	if err != nil {
		t.Fatal(err)
	}
	_, route, _ := strings.Cut(string(book), "```yaml\nroute:")
	route, _, found := strings.Cut(route, "```")
	if !found {
		t.Fatal("PAGING.md shows no route")
	}
	route = regexp.MustCompile(`group_interval: \w+`).ReplaceAllString(route, "group_interval: 20ms")
	url, notified := alertmanagerServer(t, id, "route:"+route, "hotline", "a long word")
	p := openOne(t, config.Page{Kind: "alertmanager", URL: url, CA: id.cert, User: "hotline",
		Password: "file:" + write(t, "word", []byte("a long word"))})
	// send returns the incident in which the receiver hears of the notice.
	send := func(n Notice, wantStatus string) (incident string) {
		t.Helper()
		untilTaken(t, p, n)
		for {
			var w struct {
				Status, GroupKey string
				Alerts           []struct {
					Status string
					Labels map[string]string
				}
			}
			select {
			case r := <-notified:
				if err := json.Unmarshal(r.body, &w); err != nil || w.Status == "resolved" && wantStatus != "resolved" {
					t.Fatalf("while the duty is open, the receiver is told %s (%v)", r.body, err)
				}
			case <-time.After(patience):
				t.Fatalf("%s is not heard", n.ID())
			}
			for _, a := range w.Alerts {
				if w.Status == wantStatus && (a.Status == "resolved") == (n.Event == Over) &&
					a.Labels["key"] == n.Key && cmp.Or(a.Labels["repeat"], "0") == strconv.FormatUint(n.Repeat, 10) {
					return w.GroupKey
				}
			}
		}
	}
	first, next, other := alarm(), alarm(), alarm()
	first.Rung, next.Key, next.Office, next.Rung = 1, "next-rung", "minister", 2
	other.Key, other.Statement = "other-duty", "ef01"
	incidents := []string{send(first, "firing")}
	for first.Repeat < 2 {
		first.Repeat++
		incidents = append(incidents, send(first, "firing"))
	}
	if alerts := fetchAlerts(t, p, url); len(alerts) != 1 || alerts[0].Labels["repeat"] != "2" {
		t.Errorf("after two repetitions these are open: %+v", alerts)
	}
	nextRung := send(next, "firing")
	if nextRung == incidents[0] {
		t.Error("the next rung joins an incident for which the service has rung already")
	}
	if send(other, "firing") == incidents[0] {
		t.Error("another statement joins an incident that somebody may have acknowledged")
	}
	first.Event, next.Event = Over, Over
	incidents = append(incidents, send(first, "resolved"))
	if len(slices.Compact(incidents)) != 1 || send(next, "resolved") != nextRung {
		t.Errorf("one rung has the incidents %q", incidents)
	}
}

// Promise: a page closes at an Alertmanager with a clock slightly behind. Otherwise the page would
// ring until alertLife ends, for a duty that is done.
func TestAlertmanagerClosesThoughItsClockIsBehind(t *testing.T) {
	id := newIdentity(t)
	url, notified := alertmanagerServer(t, id, hasty, "hotline", "a long word")
	p := openOne(t, config.Page{Kind: "alertmanager", URL: url, CA: id.cert, User: "hotline",
		Password: "file:" + write(t, "word", []byte("a long word"))})
	for key, open := range map[string]time.Duration{"new": 0, "old": time.Hour} {
		n := alarm()
		n.Key, n.Since = key, time.Now().Add(-open)
		untilTaken(t, p, n)
		<-notified
		over := n
		over.Event, over.At = Over, time.Now().Add(20*time.Second) // by our clock
		if err := p.channels[0].channel.Send(t.Context(), &over); err != nil {
			t.Fatal(err)
		}
		if alerts := fetchAlerts(t, p, url); len(alerts) != 0 {
			t.Fatalf("the page is still open after its end: %+v", alerts)
		}
		var w struct{ Status string }
		if err := json.Unmarshal((<-notified).body, &w); err != nil || w.Status != "resolved" {
			t.Errorf("the receiver was told %q, want resolved (%v)", w.Status, err)
		}
	}
}

// Promise: Alertmanager refuses a post without the password, and the attempt counts as failed.
func TestAlertmanagerThatRefusesHasFailed(t *testing.T) {
	id := newIdentity(t)
	url, _ := alertmanagerServer(t, id, hasty, "hotline", "right")
	good := config.Page{Kind: "alertmanager", URL: url, CA: id.cert, User: "hotline", Password: "file:" + write(t, "word", []byte("right"))}
	untilTaken(t, openOne(t, good), alarm())
	bad := good
	bad.Password = "file:" + write(t, "word", []byte("wrong"))
	try(t, openOne(t, bad), alarm(), hotline.PageRefused)
}

// untilTaken repeats the notice until the server is up and accepts it.
func untilTaken(t *testing.T, p *Pager, n Notice) {
	t.Helper()
	end := time.Now().Add(patience)
	for {
		a := p.Try(t.Context(), n, "one")
		if a.Result == hotline.PageTaken {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the server does not come up: %v", a.Err)
		}
		<-time.After(20 * time.Millisecond)
	}
}

func fetchAlerts(t *testing.T, p *Pager, url string) (list []amAlert) {
	t.Helper()
	channel := p.channels[0].channel.(*alertmanager)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+"/api/v2/alerts", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.SetBasicAuth(channel.user, channel.password)
	answer, err := channel.client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if err := json.NewDecoder(answer.Body).Decode(&list); err != nil {
		t.Fatal(err)
	}
	return list
}

// Promise: a resolved alert says what it said while it fired, whatever the page was about.
func TestResolvedAlertKeepsItsSummary(t *testing.T) {
	url, requests := recordRequests(t)
	p := openForOfficers(t, config.Page{Kind: "alertmanager", URL: url})
	n, summaries := alarm(), map[string]bool{}
	for _, n.Event = range []Event{"draft", Over} {
		try(t, p, n, hotline.PageTaken)
		var alerts []alert
		if err := json.Unmarshal([]byte((<-requests).body), &alerts); err != nil {
			t.Fatal(err)
		}
		summaries[alerts[0].Annotations["summary"]] = true
	}
	if len(summaries) != 1 {
		t.Errorf("the summaries differ: %v", summaries)
	}
}

// Promise: a login page in front of Alertmanager takes no page.
func TestLoginPageIsNoAlertmanager(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, "<!doctype html><title>Log in</title>")
	}))
	defer s.Close()
	failsWith(t, openOne(t, config.Page{Kind: "alertmanager", URL: s.URL}), alarm(), hotline.PageRefused,
		"other than Alertmanager")
}

// Promise: a channel that gets only some repetitions of a page resolves the last one that it got.
func TestSkippedRepetitionsLeaveNoAlert(t *testing.T) {
	a, n := &alertmanager{firing: map[string]firingAlert{}}, alarm()
	n.Repeat = 1
	a.withFiredEvent(n)
	n.Repeat = 11
	if !slices.ContainsFunc(alertsForNotice(a.withFiredEvent(n))[1:], func(x alert) bool { return x.Labels["repeat"] == "1" }) {
		t.Error("the first repetition stays open")
	}
}
