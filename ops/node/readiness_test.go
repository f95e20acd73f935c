package node_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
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
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

func finding(n *node.Node, code ready.Code) *ready.Finding {
	list := n.Ready().Findings
	if i := slices.IndexFunc(list, func(f ready.Finding) bool { return f.Code == code }); i >= 0 {
		return &list[i]
	}
	return nil
}

// Promise: every node reports the faults of every other, so a follower's fault is found before it
// leads.
func TestEachNodeKnowsTheFaultsOfTheOthers(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		a := w.parties["XA"]
		for _, c := range a.cfgs[:2] {
			c.Pages = []config.Page{{Name: "radio", Kind: "command", Argv: []string{"/bin/true"}}}
		}
		w.startAll(a)
		for _, n := range a.nodes {
			until(t, "the node without channels is named", func() bool {
				f := finding(n, ready.NoChannel)
				return f != nil && slices.Equal(f.About, []string{"XA-3"}) && len(n.Ready().Programs) == 3
			})
		}
	})
}

// Promise: a persistent finding pages the technicians with its code, but not its text.
func TestFindingPagesTheTechnicians(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		bell, a := newWebhook(t, nil), w.parties["XA"]
		a.cfgs[0].Pages = []config.Page{bell.channel(t, "mail")}
		begun := time.Now()
		w.startAt(a.cfgs[0], func() time.Time { return begun.Add(20 * time.Since(begun)) })
		got := bell.next(t, "not-ready")
		if !strings.Contains(got.Duty, string(ready.LineDown)) || got.Peer != "" || got.Office != "technician" || len(got.Targets) == 0 {
			t.Errorf("the page says %+v", got)
		}
	})
}

// Promise: if all officers of a rung were removed, the remaining officers are paged over every
// channel.
func TestRungWithoutValidOfficerFallsBack(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		first, second := newWebhook(t, nil), newWebhook(t, nil)
		w := startWithChannels(t, 1, first.channel(t, "first"), second.channel(t, "second"))
		a, b := w.parties["XA"], w.parties["XB"]
		rungs := []hotline.Rung{{Office: "desk", Targets: []string{"XB-L1"}},
			{Permille: hotline.Deadline, Office: "director", Targets: []string{"XB-A1"}}}
		ladder := &hotline.Ladder{Number: 1, Owing: rungs[1:], Receiving: rungs}
		b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
		page := b.Page(2)
		page.Nodes, page.Issued = b.page.Nodes, now()
		page.OfficerByName("XB-L1").Revoked = now()
		b.publish(t, b.SignDirectory(page))
		if f := finding(b.nodes[0], ready.LadderStale); f == nil || !slices.Equal(f.About, []string{"XB-L1"}) {
			t.Errorf("finding %+v", f)
		}
		seen := b.watch(t, 0)
		a.submit(t, 0, a.Text(now(), "XB", "words", hotlinetest.Precedence(hotline.Flash)))
		event := wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventPage && e.Duty == hotline.DutyAcknowledge })
		for _, targets := range [][]string{event.Targets, first.next(t, "page").Targets, second.next(t, "page").Targets} {
			if !slices.Equal(targets, []string{"XB-L2"}) {
				t.Errorf("%v are paged, want XB-L2", targets)
			}
		}
	})
}

// Promise: a jump of one node's clock affects neither the log nor the officers, and is reported as
// a finding while it lasts.
func TestClockJumpStaysOutOfTheLog(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		var jump atomic.Int64
		var opt node.Options
		begun := time.Now()
		opt.ReadClocks(func() (time.Time, time.Duration) {
			return time.Now().Round(0).Add(time.Duration(jump.Load())), time.Since(begun)
		})
		w.startAll(a)
		b.nodes = append(b.nodes, w.startWith(b.cfgs[0], opt))
		w.ready()
		seen := b.watch(t, 0)
		jump.Store(int64(30 * 24 * time.Hour))
		text := a.Text(now(), "XB", "words")
		a.submit(t, 0, text)
		if e := wait(t, seen, received(hotline.KindText)); e.Time > now() {
			t.Errorf("log time is %d ms ahead", e.Time-now())
		}
		if finding(b.nodes[0], ready.ClockJumped) == nil {
			t.Error("the jump is no finding")
		}
		jump.Store(0)
		b.submit(t, 0, b.Acknowledgement(now(), text))
		if f := finding(b.nodes[0], ready.ClockJumped); f != nil {
			t.Errorf("the finding stays: %v", f)
		}
	})
}

// Promise: a party is not ready until it has sent its numbers, and knows whose numbers it lacks.
func TestMissingNumbersAreReported(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepareChanged(t, hotlinetest.Terms("crisis"), 1, func(c *hotline.Convention) { c.Suite = hotline.Suite2 }, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		a.cfgs[0].MustSend = []string{"contacts"}
		w.startAll(a)
		w.startAll(b)
		w.ready()
		lacks := func() bool { return strings.Contains(b.nodes[0].Ready().String(), "no telephone numbers of XA") }
		until(t, "both miss them", func() bool { return finding(a.nodes[0], "no-lists") != nil && lacks() })
		h := a.Header(hotline.KindContacts, now())
		h.To = []hotline.Party{"XB"}
		a.submit(t, 0, a.By(h, &hotline.Contacts{Points: []hotline.ContactPoint{{Office: "desk", Number: "0"}}}, "L1"))
		if f := finding(a.nodes[0], "no-lists"); f != nil {
			t.Errorf("just after they were sent: %v", f)
		}
		until(t, "XB has them", func() bool { return !lacks() })

		d, give := b.nextKeys(t)
		give(0)
		order := *d
		order.Number, order.Prefixes = 3, []hotline.ID{hotline.DestructionMark(b.Sealing.Public().ID())}
		b.publish(t, b.SignDirectory(d))
		b.publish(t, b.SignDirectory(&order))
		until(t, "XB misses them once it has destroyed their key", lacks)
	})
}

// Promise: the end of a page server's certificate is known beforehand, across restarts, and a test
// finds the dead channel when it comes. Renewal ends the finding, even with short-lived ones.
func TestCertificateOfAPageServerEnds(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		// Both ends of TLS may write their last alert to the pipe at once, until a timeout.
		t.Cleanup(func() { time.Sleep(time.Minute) })
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		cfg := w.parties["XA"].cfgs[0]
		var current atomic.Pointer[tls.Certificate]
		server := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}),
			ErrorLog: log.New(io.Discard, "", 0)}
		l := tls.NewListener(simulationOf(t).listen(), &tls.Config{
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return current.Load(), nil }})
		go server.Serve(l)
		defer server.Close()
		cfg.Pages = []config.Page{(&webhook{url: "https://" + l.Addr().String()}).channel(t, "bell")}
		cfg.Pages[0].CA = filepath.Join(t.TempDir(), "ca.pem")
		issue := func(life time.Duration) {
			key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
			c := &x509.Certificate{NotAfter: time.Now().Add(life),
				IPAddresses: []net.IP{netip.MustParseAddrPort(l.Addr().String()).Addr().AsSlice()}}
			der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
			text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
			if err := errors.Join(err, os.WriteFile(cfg.Pages[0].CA, text, 0o600)); err != nil {
				t.Fatal(err)
			}
			current.Store(&tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
		}
		issue(time.Minute)
		n := w.start(cfg)
		restart := func() {
			if err := n.Close(); err != nil {
				t.Fatal(err)
			}
			n = w.start(cfg)
		}
		until(t, "the end is announced", func() bool { return finding(n, "certificate-ends") != nil })
		time.Sleep(time.Minute)
		until(t, "the channel fails", func() bool { return finding(n, ready.ChannelFails) != nil })
		if restart(); finding(n, "certificate-ends") == nil {
			t.Error("a restart forgets the certificate")
		}
		issue(12 * time.Hour)
		restart()
		until(t, "the renewal is seen", func() bool { return finding(n, "certificate-ends") == nil })
	})
}
