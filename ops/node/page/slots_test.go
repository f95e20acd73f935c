package page

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// Promise: a node opens at most three connections for one mailbox, as Microsoft 365 demands, and
// keeps one for FLASH. Channels with that mailbox, envelopes and pages from before a reload all
// count. Another mailbox has its own three.
func TestMailboxGetsThreeConnections(t *testing.T) {
	channel := func(name, server string) config.Page {
		return config.Page{Name: name, Kind: "smtp", Server: server, TLS: "none", From: "hotline@xb.test", To: []string{"duty@xb.test"}}
	}
	cfg := &config.Config{Pages: []config.Page{
		channel("duty", "mail.xb.test:25"), channel("director", "mail.xb.test:25"), channel("other", "spare.xb.test:25")}}
	routine := alarm()
	routine.Precedence = hotline.Routine

	synctest.Test(t, func(t *testing.T) {
		open := func() *Pager {
			p, err := Open(cfg)
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
		var connections atomic.Int32
		hang := func(ctx context.Context, _, _ string) (net.Conn, error) {
			connections.Add(1)
			<-ctx.Done()
			return nil, ctx.Err()
		}
		p := open()
		p.DialWith(hang)
		defer p.Close()
		post, err := p.NewPost(&cfg.Pages[0])
		if err != nil {
			t.Fatal(err)
		}

		var wg sync.WaitGroup
		defer wg.Wait()
		ctx, cancel := context.WithCancel(context.WithValue(t.Context(), dialKey{}, hang))
		defer cancel()
		begin := func(what string, want int32, send func()) {
			for range 4 {
				wg.Go(send)
			}
			synctest.Wait()
			if got := connections.Load(); got != want {
				t.Errorf("%d connections after %s, want %d", got, what, want)
			}
		}

		begin("routine pages", 2, func() { p.Try(ctx, routine, "duty") })
		begin("pages over a second channel", 2, func() { p.Try(ctx, routine, "director") })
		begin("envelopes", 2, func() { _ = post.Send(ctx, "hotline@xd.test", "subject", "text", "a.envelope", nil) })
		p.Replace(open())
		begin("a reload", 2, func() { p.Try(ctx, routine, "duty") })
		begin("FLASH", 3, func() { p.Try(ctx, alarm(), "director") })
		begin("FLASH from another mailbox", 6, func() { p.Try(ctx, alarm(), "other") })
	})
}
