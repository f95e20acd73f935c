package node_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// stopped names a node that called Fatal, and the reason.
type stopped struct {
	node string
	why  error
}

// startStopping starts nodes whose fatal errors go to the returned channel instead of ending the
// process.
func (w *network) startStopping(p *party, change func(*node.Options)) <-chan stopped {
	w.t.Helper()
	why := make(chan stopped, 64)
	for _, c := range p.cfgs {
		p.nodes = append(p.nodes, w.startOne(c, why, change))
	}
	return why
}

func (w *network) startOne(c *config.Config, why chan<- stopped, change func(*node.Options)) *node.Node {
	w.t.Helper()
	o := node.Options{Passphrase: testPassphrase, Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) {
		select {
		case why <- stopped{c.Node, err}:
		default:
		}
	}}
	if change != nil {
		change(&o)
	}
	return w.open(c, o)
}

// verified waits until a node has verified size entries.
func verified(t *testing.T, n *node.Node, size uint64) {
	t.Helper()
	limit := time.NewTimer(deadline)
	defer limit.Stop()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for n.Verified() < size {
		select {
		case <-tick.C:
		case <-limit.C:
			t.Fatalf("%d of %d entries were verified", n.Verified(), size)
		}
	}
}

// Promise: each node verifies the commands of other nodes after the commit. Honest commands pass.
// If a leader commits a bad signature, the other nodes stop and name the entry and the reason.
func TestNodesVerifyAfterCommit(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	for name, forge := range map[string]func(p *party, st *hotline.Statement) *ledger.Command{
		"own statement": func(p *party, _ *hotline.Statement) *ledger.Command {
			return &ledger.Command{Type: ledger.Submit, Statement: flip(p.Text(now(), "XB", "words").Raw)}
		},
		"tender": func(p *party, _ *hotline.Statement) *ledger.Command {
			b := p.Peer("XB")
			d := hotlinetest.NewJournal(b, now()-60_000)
			for range 40 { // more entries than XB has in its log so far
				d.Send(b.Text(now(), "XA", "earlier"), now())
			}
			x := d.Send(b.Text(now(), "XA", "words"), now())
			return &ledger.Command{Type: ledger.Receive, Statement: x.Statement.Raw, Sender: x.Sender, Tender: flip(x.Tender)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
				a := w.parties["XA"]
				why := w.startStopping(a, nil)
				w.startAll(w.parties["XB"])
				w.ready()
				st := w.warn("XA", "XB")
				size := w.size(t)
				for _, n := range a.nodes {
					verified(t, n, size)
				}
				select {
				case s := <-why:
					t.Fatalf("%s stopped over the honest flow: %v", s.node, s.why)
				default:
				}
				ctx, cancel := context.WithTimeout(t.Context(), deadline)
				defer cancel()
				var r *ledger.Result
				var err error
				until(t, "a leader takes the forgery", func() bool {
					r, err = a.nodes[a.leader(t)].ProposeUnverified(ctx, forge(a, st))
					return !errors.Is(err, replica.ErrNotLeader)
				})
				// A node may find the forgery and stop before the proposer hears of the commit.
				if err != nil && !errors.Is(err, replica.ErrUnknown) || err == nil && len(r.Entries) == 0 {
					t.Fatalf("the forgery was not committed: %v %+v", err, r)
				}
				for seen := map[string]bool{}; len(seen) < 3; {
					select {
					case s := <-why:
						if seen[s.node] = true; !strings.Contains(s.why.Error(), "check behind the commit: entry ") ||
							!(strings.Contains(s.why.Error(), "signature") || strings.Contains(s.why.Error(), "tender")) {
							t.Errorf("%s stopped without saying what is wrong: %v", s.node, s.why)
						}
					case <-ctx.Done():
						t.Fatalf("only %d nodes stopped", len(seen))
					}
				}
			})
		})
	}
}

// Promise: a valid statement stops no node, even if its directory was published while older entries
// were being verified.
func TestCheckFollowsTheDocuments(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		w.ready()
		j := hotlinetest.NewJournal(b.Party, now()-60_000)
		receive := func() {
			t.Helper()
			d := j.Send(b.Text(now(), "XA", "words"), now())
			r, err := a.nodes[0].ProposeUnverified(t.Context(),
				&ledger.Command{Type: ledger.Receive, Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender})
			if err != nil || r.Code != "" || r.Reject != "" {
				t.Fatalf("%v %+v", err, r)
			}
		}
		receive()
		renew := func() {
			t.Helper()
			page := b.Page(b.Number + 1)
			page.Nodes, page.Issued = b.page.Nodes, now()
			a.publish(t, b.SignDirectory(page))
			b.Number++
		}
		if err := a.nodes[0].CheckNewest(func() {
			renew()
			receive()
		}); err != nil {
			t.Errorf("a node would stop over an honest log: %v", err)
		}
		receive()
		if err := a.nodes[0].CheckNewest(func() {
			for range hotline.DirectoryMemory + 1 {
				// enough to evict the first directory from the state
				renew()
			}
		}); err != nil {
			t.Errorf("a node would stop over a forgotten directory: %v", err)
		}
	})
}

// Promise: a restarted node verifies only the entries that were not verified before. Without the
// saved number it verifies all.
func TestVerifierResumesAfterRestart(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		w.warn("XA", "XB")
		a := w.parties["XA"]
		size := w.size(t)
		verified(t, a.nodes[0], size)
		a.stop(t, 0)
		mark := filepath.Join(a.cfgs[0].Data, "verified")
		kept, err := os.ReadFile(mark)
		if err != nil || len(kept) < 2 {
			t.Fatalf("no mark: %q %v", kept, err)
		}
		n := w.start(a.cfgs[0])
		if n.Verified() < size {
			t.Errorf("a restart begins at %d, verified were %d", n.Verified(), size)
		}
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(mark, []byte("none\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		a.nodes[0] = w.start(a.cfgs[0])
		verified(t, a.nodes[0], size)
	})
}

// Promise: the scrubber completes a pass over intact files, and a flipped bit in an old file stops
// the node with that file's name.
func TestScrubFindsFlippedBit(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		why := w.startStopping(a, func(o *node.Options) { o.ScrubAt(10 * time.Millisecond) })
		w.startAll(w.parties["XB"])
		w.ready()
		for w.size(t) <= 300 { // one full entry bundle and a partial one
			a.submit(t, 0, a.Text(now(), "XB", "words"))
		}
		pass := filepath.Join(a.cfgs[0].Data, "scrubbed")
		first, err := os.Stat(pass)
		limit := time.NewTimer(deadline)
		defer limit.Stop()
		for again := first; err != nil || again == nil || first == nil || !again.ModTime().After(first.ModTime()); again, err = os.Stat(pass) {
			if first == nil {
				first = again
			}
			select {
			case s := <-why:
				t.Fatalf("%s stopped over whole files: %v", s.node, s.why)
			case <-limit.C:
				t.Fatal("no pass ends")
			case <-time.After(10 * time.Millisecond):
			}
		}
		damageFirstBundle(t, a.cfgs[0])
		awaitStopOverFirstBundle(t, why)
		if _, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}}); err != nil {
			t.Errorf("status: %v", err)
		}
	})
}

// Promise: a node that meets damage while it answers a desk logs the cause, and stops without
// waiting for the daily scrub.
func TestDamageMetByAReaderStopsTheNode(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		log, err := os.Create(filepath.Join(t.TempDir(), "log"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { log.Close() })
		why := w.startStopping(a, func(o *node.Options) {
			o.ScrubAt(24 * time.Hour)
			o.Logger = slog.New(slog.NewTextHandler(log, nil))
		})
		w.startAll(w.parties["XB"])
		w.ready()
		for w.size(t) <= 300 {
			a.submit(t, 0, a.Text(now(), "XB", "words"))
		}
		verified(t, a.nodes[0], w.size(t))
		damageFirstBundle(t, a.cfgs[0])
		if _, err := a.ask(t, 0, &desk.Request{Export: &desk.ExportRequest{}}); err == nil {
			t.Fatal("a damaged log was exported")
		}
		synctest.Wait() // the line has left the queue
		if said, _ := os.ReadFile(log.Name()); !regexp.MustCompile(`request failed.*tile/entries/000`).Match(said) {
			t.Errorf("the log does not say why the export failed:\n%s", said)
		}
		awaitStopOverFirstBundle(t, why)
	})
}

func damageFirstBundle(t *testing.T, c *config.Config) {
	t.Helper()
	name := filepath.Join(c.Data, "ledger", "tile", "entries", "000")
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	if err := os.WriteFile(name, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

func awaitStopOverFirstBundle(t *testing.T, why <-chan stopped) {
	t.Helper()
	select {
	case s := <-why:
		if !strings.Contains(s.why.Error(), "tile/entries/000") {
			t.Errorf("it stopped without naming the file: %v", s.why)
		}
	case <-time.After(deadline):
		t.Fatal("a flipped bit was not found")
	}
}
