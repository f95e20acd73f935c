package pager

import (
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// Promise: when a technician's test clears the finding of a barred number, the node calls that
// number again at once.
func TestPassedTestEndsThePauseOfANumber(t *testing.T) {
	exchange, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	defer exchange.Close()
	var status atomic.Int32
	wg.Go(func() {
		copied := regexp.MustCompile(`(?m)^(Via|From|To|Call-ID|CSeq):.*\n`)
		for buf := make([]byte, 4096); ; {
			n, from, err := exchange.ReadFrom(buf)
			if err != nil {
				return
			}
			if request := string(buf[:n]); strings.HasPrefix(request, "INVITE") {
				_, _ = exchange.WriteTo(fmt.Appendf(nil, "SIP/2.0 %d No\r\n%sContent-Length: 0\r\n\r\n", status.Load(),
					strings.Join(copied.FindAllString(request, -1), "")), from)
			}
		}
	})
	channels, err := page.Open(&config.Config{Pages: []config.Page{{Name: "phone", Kind: "sip", Transport: "udp",
		Server: exchange.LocalAddr().String(), Timeout: config.Duration{Duration: time.Minute}}}, Officers: []config.Officer{{Name: "XA-O1", Addresses: map[string]string{"phone": "1"}}}})
	if err != nil {
		t.Fatal(err)
	}
	defer channels.Close()
	pg := New(Config{DataDir: t.TempDir(), Channels: channels, Log: slog.New(slog.DiscardHandler),
		Attempts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "attempts"}, []string{"channel", "result"})})
	call := func(answer int32, want string) {
		t.Helper()
		status.Store(answer)
		n := page.Notice{Event: page.Due, Status: hotline.Actual, Precedence: hotline.Routine, Targets: []string{"XA-O1"}}
		a := channels.Try(t.Context(), n, "phone")
		if pg.recordPage(&a, n.Targets); !strings.Contains(fmt.Sprint(a.Err), want) {
			t.Errorf("the call ends with %q, want %q", a.Err, want)
		}
	}
	call(403, "403 Forbidden")
	pg.RecordTest("phone", "XA-O1", false)
	call(486, "not tried again before")
	if pg.RecordTest("phone", "XA-O1", true); pg.Fails("phone", "XA-O1") {
		t.Error("the finding stays")
	}
	call(486, "busy")
}
