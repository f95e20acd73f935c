package node_test

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// receivedPage is a page as the webhook received it.
type receivedPage struct {
	ID, Key, Event, Status, Duty, Peer, Statement, Office, Node, Channel string
	Targets                                                              []string
	Due                                                                  time.Time
	Overdue                                                              bool
	Summary                                                              string
}

// webhook is a test server for the webhook channel. It records each page, and responds when its
// answer function returns.
type webhook struct {
	url    string
	got    chan receivedPage
	answer func(receivedPage) int
}

func newWebhook(t *testing.T, answer func(receivedPage) int) *webhook {
	t.Helper()
	b := &webhook{got: make(chan receivedPage, 256), answer: answer}
	s := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
		var x receivedPage
		body, err := io.ReadAll(r.Body)
		if err == nil {
			err = json.Unmarshal(body, &x)
		}
		if err != nil {
			t.Error(err)
		}
		status := http.StatusOK
		if b.answer != nil {
			status = b.answer(x)
		}
		if b.got != nil {
			b.got <- x
		}
		w.WriteHeader(status)
	})
	b.url = s.URL
	return b
}

func (b *webhook) channel(t *testing.T, name string) config.Page {
	t.Helper()
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 32))), 0o600); err != nil {
		t.Fatal(err)
	}
	return config.Page{Name: name, Kind: "webhook", URL: b.url, Secret: "file:" + secret,
		Timeout: config.Duration{Duration: 2 * time.Second}}
}

// next waits for the next page with this event.
func (b *webhook) next(t *testing.T, event string) receivedPage {
	t.Helper()
	limit := time.NewTimer(deadline)
	defer limit.Stop()
	for {
		select {
		case x := <-b.got:
			if x.Event == event {
				return x
			}
		case <-limit.C:
			t.Fatalf("no %s came", event)
		}
	}
}

// startWithChannels starts XA with one node and XB with size nodes and the given channels.
func startWithChannels(t *testing.T, size int, channels ...config.Page) *network {
	t.Helper()
	w := prepare(t, hotlinetest.Terms("crisis"), size, "XA", "XB")
	for _, c := range w.parties["XB"].cfgs {
		c.Pages = channels
	}
	for _, p := range w.parties {
		w.startAll(p)
	}
	w.ready()
	return w
}

// pageEntries returns the Page entries of a node's log, and the Due entries that they refer to.
func pageEntries(t *testing.T, n *node.Node, size uint64) (pages []*hotline.Page, at []uint64) {
	t.Helper()
	for i := range size {
		raw, err := n.Entry(i)
		if err != nil {
			t.Fatal(err)
		}
		_, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		if x, ok := content.(*hotline.Page); ok {
			pages, at = append(pages, x), append(at, i)
		}
	}
	return pages, at
}

// untilPages waits until the log of party p holds n page entries.
func untilPages(t *testing.T, p *party, i, n int) []*hotline.Page {
	t.Helper()
	for end := time.Now().Add(deadline); time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		re, err := p.ask(t, i, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if pages, _ := pageEntries(t, p.nodes[i], re.Status.Size); len(pages) >= n {
			return pages
		}
	}
	t.Fatalf("the log does not come to %d page entries", n)
	return nil
}

// Promise: an alert pages officers with a stable key, after the intent is committed. If the first
// channel fails the next is used, and the log records the outcome. After the acknowledgement,
// channels are told that the page is over and nobody is paged again.
func TestPageIsIntendedDeliveredAndOver(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		dead := newWebhook(t, func(x receivedPage) int {
			if x.Event == "page" {
				return http.StatusInternalServerError
			}
			return http.StatusOK
		})
		good := newWebhook(t, nil)
		w := startWithChannels(t, 1, dead.channel(t, "dead"), good.channel(t, "good"))
		b := w.parties["XB"]
		alert := w.warn("XA", "XB")
		first, got := dead.next(t, "page"), good.next(t, "page")
		if first.Key != got.Key || first.ID != got.ID {
			t.Errorf("the same page has the keys %s and %s", first.Key, got.Key)
		}
		if got.Status != "ACTUAL" || got.Duty != "acknowledge" || got.Peer != "XA" ||
			got.Statement != alert.ID.String() || got.Office != "desk" ||
			strings.Join(got.Targets, " ") != "XB-L1 XB-L2" {
			t.Errorf("the page says %+v", got)
		}
		pages := untilPages(t, b, 0, 2)
		if x := pages[0]; !x.Intent() || got.Key != hex.EncodeToString(x.Key) || strings.Join(x.Routes[0].Channels, " ") != "dead good" {
			t.Errorf("intended: %+v, the page has the key %s", x, got.Key)
		}
		x := pages[1]
		if x.End != hotline.PageDelivered || x.Node != "XB-1" || len(x.Attempts) != 2 || x.Attempts[0].Result != hotline.PageRefused ||
			x.Attempts[1].Result != hotline.PageTaken {
			t.Errorf("came of it: %+v", x)
		}
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		if over := good.next(t, "over"); over.Key != got.Key {
			t.Errorf("over is %s, the page was %s", over.Key, got.Key)
		}
		re, err := b.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if pages, _ := pageEntries(t, b.nodes[0], re.Status.Size); len(pages) != 2 {
			t.Errorf("after the acknowledgement there are %d page entries", len(pages))
		}
	})
}

// Promise: a channel that timed out may still have the page, so it is told that the page is over
// even if another channel accepted it. Otherwise it would keep calling people for a finished duty.
func TestTimedOutChannelIsResolved(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		end := make(chan struct{})
		slow := newWebhook(t, func(x receivedPage) int {
			if x.Event == "page" {
				<-end
			}
			return http.StatusOK
		})
		t.Cleanup(func() { close(end) }) // runs before the server's cleanup, which waits for handlers
		good := newWebhook(t, nil)
		w := startWithChannels(t, 1, slow.channel(t, "slow"), good.channel(t, "good"))
		b := w.parties["XB"]
		alert := w.warn("XA", "XB")
		got := good.next(t, "page")
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		for _, ring := range []*webhook{good, slow} {
			if over := ring.next(t, "over"); over.Key != got.Key {
				t.Errorf("over is %s, the page was %s", over.Key, got.Key)
			}
		}
	})
}

// Promise: a hanging channel blocks neither the next channel, nor the ledger, nor another page.
func TestHangingPageChannelHoldsUpNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		silent := serveHTTP(t, func(http.ResponseWriter, *http.Request) { <-t.Context().Done() })
		good := newWebhook(t, nil)
		hung := good.channel(t, "hung")
		hung.URL = silent.URL
		w := startWithChannels(t, 1, hung, good.channel(t, "good"))
		var alerts []*hotline.Statement
		for range 3 {
			alerts = append(alerts, w.warn("XA", "XB"))
		}
		b := w.parties["XB"]
		woken := map[string]bool{}
		for len(woken) < len(alerts) {
			woken[good.next(t, "page").Statement] = true
		}
		for _, st := range alerts {
			if !woken[st.ID.String()] {
				t.Errorf("nobody was woken for %s", st.ID.Short())
			}
			b.submit(t, 0, b.Acknowledgement(now(), st))
		}
	})
}

// Promise: if a leader dies before its page is accepted, the next leader sends it with the same
// key, and the log holds only one intent.
func TestNextLeaderTakesUpThePage(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var w *network
		dead := make(chan struct{})
		ring := newWebhook(t, nil)
		var first string // the node that tried first; the test reads it only after dead
		trying := make(chan receivedPage, 16)
		ring.answer = func(x receivedPage) int {
			if x.Event != "page" {
				return http.StatusOK
			}
			trying <- x
			select {
			case <-dead:
				if x.Node != first {
					return http.StatusOK
				}
			default:
			}
			return http.StatusInternalServerError
		}
		w = startWithChannels(t, 3, ring.channel(t, "ring"))
		b := w.parties["XB"]
		w.warn("XA", "XB")
		x := <-trying
		lead := b.leader(t)
		if b.cfgs[lead].Node != x.Node {
			t.Errorf("%s pages, the leader is %s", x.Node, b.cfgs[lead].Node)
		}
		first = x.Node
		close(dead)
		b.stop(t, lead)
		for {
			y := ring.next(t, "page")
			if y.Key != x.Key || y.ID != x.ID {
				t.Fatalf("the page was %s, then %s", x.ID, y.ID)
			}
			if y.Node != first {
				break
			}
		}
		rest := (lead + 1) % 3
		pages := untilPages(t, b, rest, 2)
		if !pages[0].Intent() || pages[1].Intent() || pages[1].End != hotline.PageDelivered || pages[1].Node == first {
			t.Errorf("the record says %+v, then %+v", pages[0], pages[1])
		}
	})
}

// Promise: every node, leader or not, tests its channels. A failure is reported over the other
// channels, in the metrics and in the status.
func TestFailingChannelIsAnAlarm(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		good := newWebhook(t, nil)
		broken := newWebhook(t, func(receivedPage) int { return http.StatusGone })
		w := startWithChannels(t, 1, good.channel(t, "good"), broken.channel(t, "broken"))
		b := w.parties["XB"]
		if x := good.next(t, "channel-test"); x.Status != "TEST" || x.Channel != "good" {
			t.Errorf("the test is %+v", x)
		}
		if x := good.next(t, "channel-fault"); x.Status != "ACTUAL" || x.Channel != "broken" || x.Node != "XB-1" {
			t.Errorf("the fault is %+v", x)
		}
		re, err := b.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		if list := strings.Join(re.Status.Alarms, "\n"); !strings.Contains(list, "the page channel broken of XB-1 fails") {
			t.Errorf("alarms: %s", list)
		}
		failing := failingChannels(t, b.nodes[0])
		if failing["broken"] != 1 || failing["good"] != 0 || len(failing) != 2 {
			t.Errorf("figures: %v", failing)
		}
		b.stop(t, 0)
		b.nodes[0] = w.start(b.cfgs[0])
		if x := good.next(t, "channel-fault"); x.Channel != "broken" {
			t.Errorf("after a restart the fault is %+v", x)
		}
	})
}

// failingChannels returns the values of hotline_page_channel_failing, by channel.
func failingChannels(t *testing.T, n *node.Node) map[string]float64 {
	t.Helper()
	families, err := n.Registry().Gather()
	if err != nil {
		t.Fatal(err)
	}
	failing := map[string]float64{}
	for _, f := range families {
		if f.GetName() == "hotline_page_channel_failing" {
			for _, m := range f.GetMetric() {
				failing[m.GetLabel()[0].GetValue()] = m.GetGauge().GetValue()
			}
		}
	}
	return failing
}

// Promise: a channel that refuses pages shows in the metrics before its daily test. A technician's
// test that passes makes the node test it at once, also if the node has no page to send. Only the
// node's own success ends the finding.
func TestChannelThatRefusesPagesFailsUntilItIsTested(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var down atomic.Bool
		ring := newWebhook(t, func(receivedPage) int {
			if down.Load() {
				return http.StatusServiceUnavailable
			}
			return http.StatusOK
		})
		w := startWithChannels(t, 1, ring.channel(t, "ring"))
		b := w.parties["XB"]
		expect := func(when string, want bool) {
			t.Helper()
			time.Sleep(20 * time.Second)
			metric := failingChannels(t, b.nodes[0])["ring"] == 1
			finding := slices.ContainsFunc(b.nodes[0].Ready().Findings,
				func(f ready.Finding) bool { return f.Code == ready.ChannelFails })
			if metric != want || finding != want {
				t.Errorf("%s: the metric says %t and the finding %t, want %t", when, metric, finding, want)
			}
		}
		expect("at the start", false)
		down.Store(true)
		alert := w.warn("XA", "XB")
		expect("pages are refused", true)
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		time.Sleep(17 * time.Minute) // the node's own tests are now a quarter of an hour apart
		b.nodes[0].RecordPageTest("ring", "", true)
		expect("the channel works only for the technician", true)
		down.Store(false)
		expect("the channel is repaired", true)
		b.nodes[0].RecordPageTest("ring", "", true)
		expect("the technician's test has passed", false)
	})
}

// Promise: if a duty ends before anyone was reached, the attempts stop and the log records that.
// Channels that may have the page are told that it is over, and nobody is paged afterwards.
func TestCancelledPageIsLoggedAndResolved(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		ring := newWebhook(t, func(x receivedPage) int {
			if x.Event == "page" {
				return http.StatusServiceUnavailable
			}
			return http.StatusOK
		})
		w := startWithChannels(t, 1, ring.channel(t, "ring"))
		b := w.parties["XB"]
		alert := w.warn("XA", "XB")
		first := ring.next(t, "page")
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		if over := ring.next(t, "over"); over.Key != first.Key {
			t.Errorf("over is %s, the page was %s", over.Key, first.Key)
		}
		pages := untilPages(t, b, 0, 2)
		if x := pages[1]; x.End != hotline.PageStopped || len(x.Attempts) != 1 || !brokenOff(x.Attempts[0].Result) {
			t.Errorf("came of it: %+v", x)
		}
		for len(ring.got) > 0 {
			if x := <-ring.got; x.Event == "page" {
				t.Errorf("after the end %s came", x.ID)
			}
		}
	})
}

// brokenOff reports whether r is a possible result of a cancelled attempt, which races with the
// channel's refusal.
func brokenOff(r hotline.PageResult) bool {
	return r == hotline.PageRefused || r == hotline.PageCancelled
}

// Promise: each officer is paged over their channels in the signed ladder, with a separate key per
// route. If this node has none of an officer's channels, it uses all of its own.
func TestEachOfficerIsWokenByTheirChannels(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		east, west := newWebhook(t, nil), newWebhook(t, nil)
		w := startWithChannels(t, 1, east.channel(t, "east"), west.channel(t, "west"))
		b := w.parties["XB"]
		ladder := b.Rungs(1)
		ladder.Receiving[0].Targets = []string{"XB-L1", "XB-L2", "XB-A1"}
		for _, c := range []struct{ post, channel string }{{"A1", "elsewhere"}, {"L1", "east"}, {"L2", "west"},
			{"O1", "east"}, {"R1", "east"}} {
			ladder.Contacts = append(ladder.Contacts, hotline.Reach{Officer: b.Name(c.post), Channels: []string{c.channel}})
		}
		b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
		w.warn("XA", "XB")
		woken := map[string]string{}
		keys := map[string]bool{}
		for range 2 {
			x := east.next(t, "page")
			woken[strings.Join(x.Targets, " ")] = "east"
			keys[x.Key] = true
		}
		x := west.next(t, "page")
		woken[strings.Join(x.Targets, " ")] = "west"
		keys[x.Key] = true
		if woken["XB-L1"] != "east" || woken["XB-L2"] != "west" || woken["XB-A1"] != "east" || len(woken) != 3 || len(keys) != 3 {
			t.Errorf("woken: %v, under %d keys", woken, len(keys))
		}
		pages := untilPages(t, b, 0, 2)
		if len(pages[0].Routes) != 3 || pages[1].End != hotline.PageDelivered {
			t.Errorf("the record says %+v, then %+v", pages[0], pages[1])
		}
	})
}

// Promise: without an acknowledgement, the rung pages again under the same key as a new message.
// The log records each repetition, and an exercise is marked as one.
func TestRepeatedPageRingsAgain(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		ring := newWebhook(t, nil)
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{ring.channel(t, "ring")}
		var ahead atomic.Int64 // offset of XB's clock
		w.startAll(a)
		b.nodes = append(b.nodes, w.startAt(b.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.ready()
		text := a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash), hotlinetest.Status(hotline.Exercise))
		a.submit(t, 0, text)
		first := ring.next(t, "page")
		if first.Status != "EXERCISE" || first.ID != first.Key {
			t.Errorf("the first alarm is %+v", first)
		}
		untilPages(t, b, 0, 2)
		ahead.Add(int64(61 * time.Second))
		again := ring.next(t, "page")
		if again.Key != first.Key || again.ID != first.Key+".1" || again.Status != "EXERCISE" {
			t.Errorf("the repeated alarm is %+v", again)
		}
		pages := untilPages(t, b, 0, 4)
		if pages[2].Repeat != 1 || !pages[2].Intent() || pages[3].Repeat != 1 || pages[3].End != hotline.PageDelivered {
			t.Errorf("the record says %+v, then %+v", pages[2], pages[3])
		}
		b.submit(t, 0, b.Acknowledgement(now(), text))
		if over := ring.next(t, "over"); over.Key != first.Key {
			t.Errorf("over is %s", over.Key)
		}
	})
}

// Promise: a page shows the duty's deadline, not the time of its rung, and every page after the
// deadline is marked overdue.
func TestPageSaysHowLateItIs(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		ring := newWebhook(t, nil)
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		b := w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{ring.channel(t, "ring")}
		var ahead atomic.Int64 // offset of XB's clock
		w.startAll(w.parties["XA"])
		b.nodes = append(b.nodes, w.startAt(b.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.ready()
		alert := w.warn("XA", "XB")
		first := ring.next(t, "page")
		re, err := b.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		var deadline time.Time
		for _, d := range re.Status.Duties {
			if d.Class == hotline.DutyAcknowledge && d.Subject == alert.ID {
				deadline = time.UnixMilli(int64(d.Deadline)).UTC()
			}
		}
		if !first.Due.Equal(deadline) || first.Overdue {
			t.Errorf("the first page says due %v and overdue %t, the deadline is %v", first.Due, first.Overdue, deadline)
		}
		ahead.Store(int64(time.Until(deadline) + 18*time.Minute))
		for x := first; x.Key == first.Key; {
			if x = ring.next(t, "page"); x.Key != first.Key && (!x.Due.Equal(deadline) || !x.Overdue) {
				t.Errorf("18 minutes late the page says due %v and overdue %t, the deadline was %v", x.Due, x.Overdue, deadline)
			}
		}
	})
}

// Promise: one unreachable officer does not block repeats to the others, because each repeat ends
// the retries of the previous delivery.
func TestDeadRouteHoldsBackNoRepeat(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		// Both channels refuse pages for XB-L2, since each is a spare for the other.
		ring, dead := &webhook{got: make(chan receivedPage, 256)}, &webhook{got: make(chan receivedPage, 256)}
		var rung sync.Map
		both := newWebhook(t, func(x receivedPage) int {
			if !slices.Contains(x.Targets, "XB-L2") {
				if _, again := rung.LoadOrStore(x.ID, true); !again { // the first repetition uses both
					ring.got <- x
				}
			} else if x.Event == "page" {
				dead.got <- x
				return http.StatusServiceUnavailable
			}
			return http.StatusOK
		})
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{both.channel(t, "ring"), both.channel(t, "dead")}
		var ahead atomic.Int64 // offset of XB's clock
		w.startAll(a)
		b.nodes = append(b.nodes, w.startAt(b.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.ready()
		ladder := b.Rungs(1)
		ladder.Receiving[0].Targets, ladder.Receiving[0].Repeat = []string{"XB-L1", "XB-L2"}, 100
		for _, c := range []struct{ post, channel string }{{"A1", "ring"}, {"L1", "ring"}, {"L2", "dead"}, {"O1", "ring"}, {"R1", "ring"}} {
			ladder.Contacts = append(ladder.Contacts, hotline.Reach{Officer: b.Name(c.post), Channels: []string{c.channel}})
		}
		b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
		text := a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash))
		a.submit(t, 0, text)
		first := ring.next(t, "page")
		dead.next(t, "page")
		for n := range 2 {
			ahead.Add(int64(61 * time.Second))
			if x := ring.next(t, "page"); x.ID != fmt.Sprintf("%s.%d", first.Key, n+1) {
				t.Errorf("%s rings as repetition %d of %s", x.ID, n+1, first.Key)
			}
			for x := dead.next(t, "page"); x.ID != fmt.Sprintf("%s.%d", x.Key, n+1); {
				// skip retries of the previous delivery
				x = dead.next(t, "page")
			}
		}
		pages := untilPages(t, b, 0, 4)
		if pages[1].End != hotline.PagePartly || pages[2].Repeat != 1 || !pages[2].Intent() || pages[3].End != hotline.PagePartly {
			t.Errorf("the record says %+v, then %+v, then %+v", pages[1], pages[2], pages[3])
		}
		b.submit(t, 0, b.Acknowledgement(now(), text))
		if over := ring.next(t, "over"); over.Key != first.Key {
			t.Errorf("over is %s", over.Key)
		}
	})
}

// Promise: a leader without channels at once closes a former leader's pages as failed, so that none
// stays open in the log.
func TestLeaderWithoutChannelsEndsPages(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		ring := newWebhook(t, func(receivedPage) int { return http.StatusServiceUnavailable })
		w := startWithChannels(t, 1, ring.channel(t, "ring"))
		b := w.parties["XB"]
		w.warn("XA", "XB")
		ring.next(t, "page")
		b.stop(t, 0)
		b.cfgs[0].Pages = nil
		b.nodes[0] = w.start(b.cfgs[0])
		w.ready()
		pages := untilPages(t, b, 0, 2)
		if x := pages[1]; x.End != hotline.PageFailed || len(x.Attempts) != 1 || x.Attempts[0].Result != hotline.PageAbsent {
			t.Errorf("came of it: %+v", x)
		}
	})
}

// logHook is a log handler that calls f before it writes a line containing these words.
type logHook struct {
	slog.Handler
	words string
	f     func()
}

func (h *logHook) Enabled(context.Context, slog.Level) bool { return true }

func (h *logHook) WithAttrs([]slog.Attr) slog.Handler { return h }

func (h *logHook) Handle(_ context.Context, r slog.Record) error {
	if r.Message == h.words {
		h.f()
	}
	return nil
}

// Promise: a channel that accepted a page is told that it is over, even if the duty ends between
// the acceptance and its log entry.
func TestPageIsResolvedIfDutyEndsDuringDelivery(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		taken, done := make(chan struct{}), make(chan struct{})
		ring := newWebhook(t, func(x receivedPage) int {
			if x.Event == "page" {
				close(taken)
				<-done
			}
			return http.StatusOK
		})
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		b := w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{ring.channel(t, "ring")}
		loops := w.startFreezable()[0]
		alert := w.warn("XA", "XB")
		<-taken
		thaw := loops.freeze(t, "pages of the ladders") // which would cancel the attempt
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		close(done)
		untilPages(t, b, 0, 2)
		thaw()
		page := ring.next(t, "page")
		if over := ring.next(t, "over"); over.Key != page.Key {
			t.Errorf("over is %s, the page was %s", over.Key, page.Key)
		}
		if pages := untilPages(t, b, 0, 2); pages[1].End != hotline.PageDelivered {
			t.Errorf("came of it: %+v", pages[1])
		}
	})
}
