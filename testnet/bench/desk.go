package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/testnet/network"
)

// deskDelay is the time that a packet takes between a far desk and its nodes, each way.
const deskDelay = 300 * time.Millisecond

const deskNote = "desk: the real hotline program, 300 ms each way from its three nodes, with a key that opens at " +
	"once; the floor is one round trip for the handshake, one for all reads, and one for each statement"

// deskAct is a command of a far desk. In its line, ALERT is the id of the last alert.
type deskAct struct {
	name, party, post, line string
	least, most             int // round trips: the floor, and the limit
}

// deskActs are run in this order.
var deskActs = []deskAct{
	{"warn", "XA", "O1", flashWarning + " --to XB --text Attack-NUMBER", 5, 6},
	{"release", "XA", "R1", "release --yes ALERT", 3, 6},
	{"inbox", "XB", "L1", "inbox", 2, 5},
	{"status", "XB", "L1", "status", 2, 5},
	{"show", "XB", "L1", "show ALERT", 2, 5},
	{"ack", "XB", "L1", "ack ALERT", 3, 5},
	{"send text", "XB", "L1", "send text --to XA --re ALERT --text Looking.", 3, 6},
}

// measureDesks measures a desk at a follower, and the commands of a desk on a long line. It runs
// only when it is named, because it builds the officers' program.
func (b *runner) measureDesks(ctx context.Context) error {
	if !slices.Contains(b.opt.Only, "desk") {
		return nil
	}
	b.report.Notes = append(b.report.Notes, deskNote)
	programs, err := b.buildPrograms(ctx)
	if err != nil {
		return err
	}
	return b.withNetwork(ctx, "desks", 3, func(ctx context.Context, w *network.Network) error {
		if err := b.measureFollower(ctx, w.Parties[0]); err != nil {
			return fmt.Errorf("desk at a follower: %w", err)
		}
		if err := b.measureFarDesk(ctx, w, filepath.Join(programs, "hotline")); err != nil {
			return fmt.Errorf("far desk: %w", err)
		}
		return nil
	})
}

// measureFollower compares the time that a statement takes at each follower with that at the
// leader. The mean counts, because a delay that hits every other statement may miss the median.
func (b *runner) measureFollower(ctx context.Context, p *network.Party) error {
	b.logf("a desk at a follower")
	leader, err := p.Leader(ctx, nil)
	if err != nil {
		return err
	}
	var atLeader, atFollower []float64
	for range b.opt.Repeats {
		for _, n := range p.Nodes {
			mean, err := timeSubmissions(ctx, network.CloneConnectedTo(p.Officer("L2"), n), b.count.atDesk)
			if err != nil {
				return err
			}
			if n == leader {
				atLeader = append(atLeader, mean)
			} else {
				atFollower = append(atFollower, mean)
			}
		}
	}
	floor := b.add("desk: a statement at the leader, mean", "ms", b.count.atDesk, atLeader).Median
	b.add("desk: a statement at a follower, mean", "ms", b.count.atDesk, atFollower).
		setBaseline("the same at the leader", floor).limitRatioToBaseline(2)
	return nil
}

// timeSubmissions returns the mean time in milliseconds in which an officer's node accepts a text.
// It closes the officer's connection.
func timeSubmissions(ctx context.Context, o *network.Officer, count int) (float64, error) {
	defer network.Disconnect(o)
	if _, err := o.Status(ctx); err != nil { // opens the connection
		return 0, err
	}
	var sum time.Duration
	for i := range count {
		st, err := o.Sign(network.Letter{Kind: hotline.KindText, Precedence: hotline.Routine,
			To: []hotline.Party{"XB"}, Body: &hotline.Note{Text: fmt.Sprint("Text ", i)}})
		if err != nil {
			return 0, err
		}
		began := time.Now()
		if _, err := o.Submit(ctx, st, ""); err != nil {
			return 0, err
		}
		sum += time.Since(began)
		timing.Sleep(ctx, 30*time.Millisecond) // so that the next one does not wait for this one's receipt
	}
	return ToMilliseconds(sum) / float64(count), nil
}

// measureFarDesk times deskActs with every officer's commands on a long line.
func (b *runner) measureFarDesk(ctx context.Context, w *network.Network, program string) (err error) {
	lines := network.NewUDPProxies(deskDelay)
	defer func() { err = errors.Join(err, lines.Close()) }()
	for _, p := range w.Parties {
		if err := moveDesksBehind(p, lines); err != nil {
			return err
		}
	}
	trip, err := measureRoundTrip(lines)
	if err != nil {
		return err
	}
	b.add("desk: a UDP round trip on the long line", "ms", 1, []float64{trip})
	times, alert := map[string][]float64{}, ""
	for n := range b.opt.Repeats {
		for _, act := range deskActs {
			b.logf("hotline %s on a long line", act.name)
			line := strings.NewReplacer("ALERT", alert, "NUMBER", fmt.Sprint(n)).Replace(act.line)
			began := time.Now()
			out, _, err := runCommand(ctx, w.Party(hotline.Party(act.party)).Officer(act.post), program,
				strings.Fields(line)...)
			if err != nil {
				return err
			}
			times[act.name] = append(times[act.name], ToMilliseconds(time.Since(began)))
			alert = cmp.Or(draftedAlert(out), alert)
		}
	}
	for _, act := range deskActs {
		b.add("desk: "+act.name+" on the long line", "ms", 1, times[act.name]).
			setBaseline(fmt.Sprintf("%d round trips", act.least), float64(act.least)*trip).
			limitRatioToBaseline(float64(act.most) / float64(act.least))
	}
	return nil
}

// moveDesksBehind makes the commands of the party's officers reach each node through a proxy.
func moveDesksBehind(p *network.Party, lines *network.UDPProxies) error {
	var list []string
	for _, n := range p.Nodes {
		addr, err := lines.Add(n)
		if err != nil {
			return err
		}
		list = append(list, fmt.Sprintf("%q", n.Name+"="+addr))
	}
	for _, o := range p.Officers {
		path := filepath.Join(o.Home, home.SettingsFile)
		settings, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, fmt.Appendf(nil, "node = [%s]\n%s", strings.Join(list, ", "), settings),
			0o600); err != nil {
			return err
		}
	}
	return nil
}

// measureRoundTrip returns the milliseconds that a datagram and its echo take through a proxy.
func measureRoundTrip(r *network.UDPProxies) (float64, error) {
	echo, err := net.ListenUDP("udp", network.Loopback)
	if err != nil {
		return 0, err
	}
	defer echo.Close()
	addr, err := r.AddServer(echo.LocalAddr().String())
	if err != nil {
		return 0, err
	}
	conn, err := net.Dial("udp", addr)
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	b, began := []byte{0}, time.Now()
	limit := began.Add(hotline.DeskExchange)
	_, err = conn.Write(b)
	if err := errors.Join(err, conn.SetDeadline(limit), echo.SetDeadline(limit)); err != nil {
		return 0, err
	}
	_, from, err := echo.ReadFrom(b)
	if err == nil {
		_, err = echo.WriteTo(b, from)
	}
	if err == nil {
		_, err = conn.Read(b)
	}
	return ToMilliseconds(time.Since(began)), err
}
