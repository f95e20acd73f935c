package node_test

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// nextPage returns the first of the pages that holds want.
func nextPage(t *testing.T, pages <-chan string, want string) string {
	t.Helper()
	for limit := time.After(deadline); ; {
		select {
		case text := <-pages:
			if strings.Contains(text, want) {
				return text
			}
		case <-limit:
			t.Fatalf("no page says %q", want)
		}
	}
}

// Promise: a node pages each officer at their own address and in their language, for statements,
// sensor hits and calls to a party without nodes, and reports whom it cannot reach.
func TestOfficersArePagedInPerson(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		pages := make(chan string, 256)
		var toOperator atomic.Int32
		phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); r.URL.Path == "/off" {
				w.WriteHeader(http.StatusBadGateway)
			} else {
				if strings.Contains(string(body), "a sensor") {
					toOperator.Add(1)
				}
				confirmTopic(w, r)
				pages <- r.URL.Path + " " + string(body)
			}
		})
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge[0] = (2 * time.Second).Milliseconds()
		w := prepareWithoutLog(t, terms, "XA", "XD")
		a, d := w.parties["XA"], w.parties["XD"]
		c := a.cfgs[0]
		c.Hits.PageEvery.Duration = time.Hour
		c.Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL},
			{Name: "spare", Kind: "http", Preset: "ntfy", URL: phones.URL}}
		c.Officers = []config.Officer{{Name: "XA-O1", Addresses: map[string]string{"app": "off", "spare": "o1"}},
			{Name: "XA-L1", Language: "es", Addresses: map[string]string{"app": "l1"}},
			{Name: "XA-L2", Language: "zh", Addresses: map[string]string{"spare": "l2"}}}
		w.startAll(a)
		w.ready()

		step(t, "an officer without an address is a finding", func(t *testing.T) {
			if r := a.nodes[0].Ready(); !slices.ContainsFunc(r.Findings, func(f ready.Finding) bool {
				return f.Code == ready.NoAddress && slices.Contains(f.About, "XA-A1") && !slices.Contains(f.About, "XA-L2")
			}) {
				t.Errorf("findings: %v", r.Findings)
			}
		})
		step(t, "one officer's success does not end the attempts for another", func(t *testing.T) {
			text := d.Text(now(), "XA", "not for a provider", hotlinetest.Precedence(hotline.Immediate))
			head := hotline.EnvelopeHead{From: "XD", To: "XA", Convention: a.Convention.ID, Precedence: hotline.Immediate}
			raw, err := hotline.SealEnvelope(head, &hotline.EnvelopeContent{Statement: text.Raw}, a.Sealing.Public())
			if err == nil {
				_, err = a.take(t, raw)
			}
			if err != nil {
				t.Fatal(err)
			}
			got := []string{nextPage(t, pages, "XD"), nextPage(t, pages, "XD")}
			if slices.Sort(got); !strings.HasPrefix(got[0], "/l1 REAL INMEDIATO, Hotline para XA-L1: acuse recibo") ||
				!strings.HasPrefix(got[1], "/l2 真实 特急，Hotline 致 XA-L2：请确认收到 XD") {
				t.Errorf("pages: %q", got)
			}
		})
		step(t, "a strong hit pages the operator", func(t *testing.T) {
			hit := &hotline.Hit{Key: strings.Repeat("0", hotline.HitKeyLength), Source: "suricata", First: 1, Last: 1, Count: 1,
				Direction: hotline.HitOutbound, Evidence: hotline.HitObserved, Nature: hotline.HitAttack,
				From: []string{"192.0.2.1"}, FromTotal: 1, Protocol: "TCP", Signatures: []string{"scan"}}
			if _, err := a.nodes[0].ProposeUnverified(t.Context(), &ledger.Command{Type: ledger.Hit, Hit: hit}); err != nil {
				t.Fatal(err)
			}
			nextPage(t, pages, "/o1 ACTUAL IMMEDIATE, Hotline for XA-O1: a sensor has seen an attack")
			second := *hit
			second.Key = strings.Repeat("1", hotline.HitKeyLength)
			if _, err := a.nodes[0].ProposeUnverified(t.Context(), &ledger.Command{Type: ledger.Hit, Hit: &second}); err != nil {
				t.Fatal(err)
			}
		})
		step(t, "a new directory leaves once for a party without nodes", func(t *testing.T) {
			next := a.Page(2)
			next.Nodes = a.page.Nodes
			second := a.SignDirectory(next)
			if _, err := a.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: second}}); err != nil {
				t.Fatal(err)
			}
			s := a.gateway(t)
			s.look(t.Context())
			path := filepath.Join(s.dir, "out", "XA-to-XD-directory-2-of-XA=hotline@XD.example.cbor")
			if raw, err := os.ReadFile(path); err != nil || !slices.Equal(raw, second) || os.Remove(path) != nil {
				t.Fatalf("out holds %v: %v", s.files("out"), err)
			}
			restarted, err := a.nodes[0].OpenGateway(config.Envelopes{Dir: s.dir})
			if err != nil || len(restarted(t.Context())) > 0 || len(s.files("out")) > 0 {
				t.Errorf("after a restart out holds %v: %v", s.files("out"), err)
			}
		})
		step(t, "the sender is reminded to telephone", func(t *testing.T) {
			events := a.watch(t, 0)
			text := a.Text(now(), "XD", "urgent", hotlinetest.Precedence(hotline.Flash))
			a.submit(t, 0, text)
			a.envelopes(t, desk.OutgoingRequest{To: "XD", ID: text.ID.String(), Left: true})
			nextPage(t, pages, "/l1 REAL RELÁMPAGO, Hotline para XA-L1: llame por teléfono a XD")
			wait(t, events, func(e desk.Event) bool { return e.Type == desk.EventPage && e.ID == text.ID })
		})
		if n := toOperator.Load(); n != 1 {
			t.Errorf("two hits within page_every made %d pages", n)
		}
	})
}

// Promise: if the ladder's channel fails, the node's other channels are tried at once. Readiness
// names an officer whose address is missing, and is broken if a rung would reach nobody. The
// ladder's channel gets the page when it works again, also after a restart, and the spare does not
// get it twice.
func TestSpareChannelTakesOver(t *testing.T) {
	t.Parallel()
	t.Run("one leader", func(t *testing.T) {
		t.Parallel()
		simulate(t, func(t *testing.T) { testSpareChannel(t, false) })
	})
	t.Run("restart", func(t *testing.T) {
		t.Parallel()
		simulate(t, func(t *testing.T) { testSpareChannel(t, true) })
	})
}

func testSpareChannel(t *testing.T, restart bool) {
	refused := make(chan string, 256)
	pages := make(chan string, 256)
	var repaired atomic.Bool
	var overSpare atomic.Int32
	phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.URL.Path == "/off" && !repaired.Load() {
			w.WriteHeader(http.StatusBadGateway)
			refused <- string(body)
		} else {
			if r.URL.Path == "/l1" && strings.Contains(string(body), "FLASH") {
				overSpare.Add(1)
			}
			confirmTopic(w, r)
			pages <- r.URL.Path + " " + string(body)
		}
	})
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	a, b := w.parties["XA"], w.parties["XB"]
	b.cfgs[0].Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL},
		{Name: "spare", Kind: "http", Preset: "ntfy", URL: phones.URL}}
	b.cfgs[0].Officers = []config.Officer{
		{Name: "XB-L1", Addresses: map[string]string{"app": "off", "spare": "l1"}},
		{Name: "XB-L2", Addresses: map[string]string{"spare": "l2"}},
		{Name: "XB-A1", Addresses: map[string]string{"app": "off"}},
		{Name: "XB-O1", Addresses: map[string]string{"app": "off"}},
		{Name: "XB-R1", Addresses: map[string]string{"app": "off"}}}
	w.startAll(a)
	w.startAll(b)
	w.ready()
	ladder := b.Rungs(1)
	ladder.Receiving[0].Targets = []string{"XB-L1", "XB-L2"}
	for _, post := range []string{"A1", "L1", "L2", "O1", "R1"} {
		ladder.Contacts = append(ladder.Contacts, hotline.Reach{Officer: b.Name(post), Channels: []string{"app"}})
	}
	b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
	a.submit(t, 0, a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash)))
	nextPage(t, pages, "/l1 ACTUAL FLASH")
	r := b.nodes[0].Ready()
	for _, want := range []struct {
		severity ready.Severity
		text     string
	}{
		{ready.Broken, "app of XB-1 fails, and no other channel reaches XB-A1"},
		{ready.Degraded, "XB-1 lacks an address for XB-L2:"},
	} {
		if !slices.ContainsFunc(r.Findings, func(f ready.Finding) bool {
			return f.Severity == want.severity && strings.Contains(f.Text, want.text)
		}) {
			t.Errorf("no finding %v in:\n%s", want, r)
		}
	}
	if restart {
		for range 2 { // the second attempt comes after the outcome is logged
			nextPage(t, refused, "ACTUAL FLASH, Hotline for XB-L1")
		}
		if err := b.nodes[0].Close(); err != nil {
			t.Fatal(err)
		}
		b.nodes[0] = w.startOne(b.cfgs[0], nil, func(o *node.Options) {
			o.Logger = slog.New(&logHook{slog.DiscardHandler, "page", func() { t.Error("an old page is logged as new") }})
		})
	}
	repaired.Store(true)
	nextPage(t, pages, "/off ACTUAL FLASH, Hotline for XB-L1")
	if n := overSpare.Load(); n != 1 {
		t.Errorf("the spare got the page %d times", n)
	}
}

// Promise: a page that only syslog took still reaches the officer's phone, even if the ladder names
// both.
func TestSyslogDoesNotReplaceThePhone(t *testing.T) {
	t.Parallel()
	pages := make(chan string, 256)
	var failed atomic.Bool
	phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "FLASH") && !failed.Swap(true) {
			w.WriteHeader(http.StatusBadGateway)
		} else {
			confirmTopic(w, r)
			pages <- string(body)
		}
	})
	syslog, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { syslog.Close() })
	go func() {
		for c, err := syslog.Accept(); err == nil; c, err = syslog.Accept() {
			_, _ = io.Copy(io.Discard, c)
			c.Close()
		}
	}()
	w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	a, b := w.parties["XA"], w.parties["XB"]
	b.cfgs[0].Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL},
		{Name: "log", Kind: "syslog", Server: syslog.Addr().String(), TLS: "none"}}
	b.cfgs[0].Officers = []config.Officer{{Name: "XB-L1", Addresses: map[string]string{"app": "l1"}}}
	w.startAll(a)
	w.startAll(b)
	w.ready()
	ladder := b.Rungs(1)
	for _, post := range []string{"A1", "L1", "L2", "O1", "R1"} {
		ladder.Contacts = append(ladder.Contacts, hotline.Reach{Officer: b.Name(post), Channels: []string{"app", "log"}})
	}
	b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
	a.submit(t, 0, a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash)))
	nextPage(t, pages, "ACTUAL FLASH, Hotline for XB-L1")
}

// Promise: a channel that failed after its daily test is still a finding after a restart, until it
// passes the test that the restart brings. The restart of a healthy node sends nothing, unless the
// channel's settings have changed.
func TestRestartRemembersAFailingChannel(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var dead, hangs atomic.Bool
		repaired := make(chan struct{})
		var tests atomic.Int32
		hook := newWebhook(t, func(x receivedPage) int {
			if x.Event == "channel-test" {
				tests.Add(1)
			}
			if hangs.Load() {
				select {
				case <-repaired:
				case <-t.Context().Done():
				}
			}
			if dead.Load() {
				return http.StatusBadGateway
			}
			return http.StatusOK
		})
		w := startWithChannels(t, 1, hook.channel(t, "app"))
		a, b := w.parties["XA"], w.parties["XB"]
		fails := func() bool { return len(findingsOf(b.nodes[0], ready.ChannelFails)) > 0 }
		restart := func() {
			b.stop(t, 0)
			b.nodes[0] = w.start(b.cfgs[0])
			w.ready()
		}
		until(t, "the first test is saved", func() bool {
			_, err := os.Stat(filepath.Join(b.cfgs[0].Data, "page-app.tested"))
			return err == nil
		})
		dead.Store(true)
		text := a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash))
		a.submit(t, 0, text)
		until(t, "the page fails", fails)
		b.submit(t, 0, b.Acknowledgement(now(), text))
		untilPages(t, b, 0, 2) // the page has ended, so only a test can try the channel again

		hangs.Store(true)
		restart()
		if !fails() {
			t.Fatal("the restart has cleared the finding")
		}
		dead.Store(false)
		close(repaired)
		until(t, "the repair clears the finding", func() bool { return !fails() })

		before := tests.Load()
		restart()
		if fails() || tests.Load() != before {
			t.Errorf("a healthy node restarts with %d tests and:\n%s", tests.Load()-before, b.nodes[0].Ready())
		}

		dead.Store(true)
		b.cfgs[0].Pages = slices.Clone(b.cfgs[0].Pages)
		b.cfgs[0].Pages[0].URL += "/moved"
		restart()
		until(t, "the changed channel fails its test", fails)
	})
}

// Promise: a node that was left with an officer's old address is a finding, which shows no address.
// Two spellings of one address are none.
func TestNodesCompareAddresses(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		phones := serveHTTP(t, confirmTopic)
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		b := w.parties["XB"]
		for i, topics := range [][2]string{{"topic-new", "same"}, {"topic-new", " same "}, {"topic-old", "same"}} {
			b.cfgs[i].Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL}}
			b.cfgs[i].Officers = []config.Officer{{Name: "XB-O1", Addresses: map[string]string{"app": topics[0]}},
				{Name: "XB-L1", Addresses: map[string]string{"app": topics[1]}}}
		}
		w.startAll(w.parties["XA"])
		w.startAll(b)
		w.ready()
		var found []ready.Finding
		until(t, "XB-1 has compared all three nodes", func() bool {
			found = findingsOf(b.nodes[0], ready.AddressDiffers)
			return strings.Contains(fmt.Sprint(found), "for XB-O1 on the page channel app (one on XB-1, XB-2; another on XB-3)")
		})
		if len(found) != 1 || strings.Contains(found[0].String(), "topic-") {
			t.Errorf("findings: %v", found)
		}
	})
}

// confirmTopic answers a message as ntfy does.
func confirmTopic(w http.ResponseWriter, r *http.Request) {
	_, _ = fmt.Fprintf(w, `{"topic":%q}`, strings.TrimPrefix(r.URL.Path, "/"))
}

func findingsOf(n *node.Node, code ready.Code) []ready.Finding {
	return slices.DeleteFunc(n.Ready().Findings, func(f ready.Finding) bool { return f.Code != code })
}

// Promise: an address in a chat does not hide that no telephone rings for an officer.
func TestChatAddressWakesNobody(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		phones := serveHTTP(t, confirmTopic)
		w := prepareWithoutLog(t, hotlinetest.Terms("crisis"), "XA", "XD")
		a := w.parties["XA"]
		a.cfgs[0].Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: phones.URL, To: []string{"tests"}},
			{Name: "chat", Kind: "http", Preset: "mattermost", URL: phones.URL}}
		a.cfgs[0].Officers = []config.Officer{{Name: "XA-L1", Addresses: map[string]string{"app": "l1"}},
			{Name: "XA-O1", Addresses: map[string]string{"chat": "@o1"}}}
		w.startAll(a)
		w.ready()
		if r := a.nodes[0].Ready(); !slices.ContainsFunc(r.Findings, func(f ready.Finding) bool {
			return f.Code == ready.NoAddress && slices.Contains(f.About, "XA-O1") && !slices.Contains(f.About, "XA-L1")
		}) {
			t.Errorf("findings: %v", r.Findings)
		}
	})
}

// Promise: ready names a liaison who lacks the channel that wakes the others. That is advice, so it
// changes no exit code and pages nobody.
func TestLiaisonWithOnlyOneOfTwoChannelsIsNamed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		phones := serveHTTP(t, confirmTopic)
		w := prepareWithoutLog(t, hotlinetest.Terms("crisis"), "XA", "XD")
		a := w.parties["XA"]
		for _, name := range []string{"app", "mail"} {
			a.cfgs[0].Pages = append(a.cfgs[0].Pages, config.Page{Name: name, Kind: "http", Preset: "ntfy", URL: phones.URL})
		}
		for _, o := range a.page.Officers {
			addresses := map[string]string{"app": o.Name, "mail": o.Name}
			if o.Name == "XA-L1" {
				delete(addresses, "app")
			}
			a.cfgs[0].Officers = append(a.cfgs[0].Officers, config.Officer{Name: o.Name, Addresses: addresses})
		}
		w.startAll(a)
		w.ready()
		advice := slices.DeleteFunc(a.nodes[0].Ready().Advice, func(text string) bool { return !strings.Contains(text, "=ADDRESS") })
		if len(advice) != 1 || !strings.Contains(advice[0], "XA-L1:") || !strings.Contains(advice[0], "app=") {
			t.Errorf("advice: %q", advice)
		}
		if f := finding(a.nodes[0], ready.NoAddress); f != nil {
			t.Errorf("a finding: %v", f)
		}
	})
}
