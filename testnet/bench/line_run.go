package bench

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/wan"
)

// lineRun measures one lineCase. Hotline and NATS each have their own sites, so that neither takes
// the other's share of a narrow line.
type lineRun struct {
	lineCase
	dir      string
	program  []string
	withNATS bool

	sites, natsSites *wan.Net
	line             *wan.Line // between XA and XB
	network          *network.Network
	servers          *natsPair
	proxy            *exec.Cmd

	up                       time.Duration
	statementSize, frameSize int
	quiet, busy              flashTimes // on an idle line, and while a file is being sent
	// number of FLASH texts not measured because an officer lost the connection
	missed    int
	fileBytes uint64
	// milliseconds from publishing in NATS until the subscriber has the message
	nats    []float64
	failure error // why Hotline's figures are incomplete
	natsErr error // why NATS has no figures
}

// flashTimes holds the measured latencies of each FLASH, in milliseconds.
type flashTimes struct {
	entries []float64 // from the sender's log entry to the receiver's
	heard   []float64 // from the submission until an officer of the receiver is told
}

// lineWait limits each wait on a line, however narrow, and rowLimit all measurements of a row.
const (
	lineWait = 5 * time.Minute
	rowLimit = 7 * time.Minute
)

// theoreticalFlashLatency returns the lower bound that the line's delay and bit rate put on the
// latency of a FLASH.
func (r *lineRun) theoreticalFlashLatency() time.Duration {
	const payload, headers = 1170, 58 // of a full packet
	if r.route == thirdParty {
		return 2 * r.Delay
	}
	return r.Delay + r.TimeFor(r.frameSize+(r.frameSize+payload-1)/payload*headers)
}

// start connects the sites and starts the nodes. A narrow line stays cut, so that measure can time
// how long it takes to come up.
func (r *lineRun) start(ctx context.Context) (err error) {
	parties := 2
	if r.route == thirdParty {
		parties = 3
	}
	if r.sites, err = wan.New(parties, max(r.nodes, 2)); err != nil {
		return err
	}
	for b := range parties {
		for a := range b {
			l, err := r.sites.Connect(a, b, r.Profile)
			if err != nil {
				return err
			}
			if b == 1 {
				r.line = l
			}
		}
	}
	r.line.Cut.Store(r.Bits > 0 || r.route == thirdParty)
	if err := r.makeNetwork(parties); err != nil {
		return err
	}
	if err := r.startProxy(); err != nil {
		return err
	}
	if err := r.network.Start(ctx); err != nil {
		return err
	}
	if r.line.Cut.Load() {
		return nil
	}
	if err := r.awaitLineUp(ctx, r.network.Parties[1]); err != nil {
		return err
	}
	r.startNATS(ctx)
	return r.network.Ready(ctx)
}

// makeNetwork makes the parties, each at its site.
func (r *lineRun) makeNetwork(parties int) (err error) {
	var addrs []string
	for i := range parties * r.nodes {
		addrs = append(addrs, net.JoinHostPort(wan.Addr(i/r.nodes, i%r.nodes), "4870"))
	}
	tune := func(c *config.Config) {
		c.ListenTCP = c.Listen
		if r.route == overProxy && c.Party == "XA" {
			c.Proxy.URL = net.JoinHostPort(proxyHost, "3128")
		}
	}
	r.network, err = network.New(network.WithAddresses(addrs,
		network.Options{Dir: filepath.Join(r.dir, "hotline"), Parties: parties, Nodes: r.nodes,
			Terms: TermsWithoutAutomaticTraffic(), Suite: hotline.Suite2, Program: r.program, Tune: tune}))
	if err != nil {
		return err
	}
	for site, p := range r.network.Parties {
		for _, n := range p.Nodes {
			network.SetProgram(n, r.sites.Sites[site].Args(r.program...))
			front, err := r.sites.ProxyUDP(site, n.Addr)
			if err != nil {
				return err
			}
			for _, o := range p.Officers {
				network.Reroute(o, n, front)
			}
		}
	}
	return nil
}

// proxyHost is the address of XA's proxy, a second host at XA's site.
var proxyHost = wan.Addr(0, 1)

// startProxy starts XA's proxy, if the row has one.
func (r *lineRun) startProxy() error {
	if r.route != overProxy {
		return nil
	}
	file := filepath.Join(r.dir, "tinyproxy.conf")
	settings := fmt.Appendf(nil, "Listen %s\nBind %[1]s\nPort 3128\nConnectPort 4870\n", proxyHost)
	if err := os.WriteFile(file, settings, 0o600); err != nil {
		return err
	}
	proxy := r.sites.Sites[0].Command("tinyproxy", "-d", "-c", file)
	if err := r.startProcess(proxy); err != nil {
		return err
	}
	r.proxy = proxy
	return nil
}

// startProcess starts a process that ends with the benchmark, even if that is killed.
func (r *lineRun) startProcess(c *exec.Cmd) error {
	network.SetProcessGroup(c)
	return r.network.StartProcess(c)
}

// startNATS starts NATS on a line of its own. If that fails, the row has no comparison and says
// why.
func (r *lineRun) startNATS(ctx context.Context) {
	if !r.withNATS {
		return
	}
	ctx, cancel := context.WithTimeoutCause(ctx, 2*time.Minute, errors.New("it did not come up within two minutes"))
	defer cancel()
	if r.natsSites, r.natsErr = wan.New(2, r.nodes); r.natsErr != nil {
		return
	}
	if _, r.natsErr = r.natsSites.Connect(0, 1, r.Profile); r.natsErr != nil {
		return
	}
	r.servers, r.natsErr = startNATS(ctx, r.natsSites, r.nodes, filepath.Join(r.dir, "nats"), r.startProcess)
}

func (r *lineRun) close(context.Context) error {
	var errs []error
	if r.servers != nil {
		r.servers.Close()
	}
	if r.proxy != nil {
		_, _ = r.proxy.Process.Kill(), r.proxy.Wait() // Wait reports the kill
	}
	if r.network != nil {
		errs = append(errs, r.network.Close())
	}
	for _, sites := range []*wan.Net{r.sites, r.natsSites} {
		if sites != nil {
			errs = append(errs, sites.Close())
		}
	}
	return errors.Join(errs...)
}

// retryUntilNil calls ask until it returns nil, for at most lineWait.
func retryUntilNil(ctx context.Context, ask func() error) error {
	ctx, cancel := context.WithTimeout(ctx, lineWait)
	defer cancel()
	for err := ask(); err != nil; err = ask() {
		if !timing.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%w: %w", err, context.Cause(ctx))
		}
	}
	return nil
}

// awaitLineUp waits until both ends of the line between XA and another party report it as up, and
// records how long that took.
func (r *lineRun) awaitLineUp(ctx context.Context, other *network.Party) error {
	begun, xa := time.Now(), r.network.Parties[0]
	for _, ends := range [][2]*network.Party{{xa, other}, {other, xa}} {
		isUp := func(p desk.PeerView) bool { return p.Party == ends[1].Code && p.Link == desk.LinkUp }
		err := retryUntilNil(ctx, func() error {
			s, err := ends[0].Officer("U1").Status(ctx)
			if err == nil && !slices.ContainsFunc(s.Peers, isUp) {
				err = fmt.Errorf("the line of %s to %s is not up", ends[0].Code, ends[1].Code)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	r.up = time.Since(begun)
	return nil
}

// measure sends over Hotline's line and over that of NATS at the same time.
// A line that fails is a result, and does not end the other rows.
func (r *lineRun) measure(ctx context.Context) error {
	st, err := r.signFlash()
	if err != nil {
		return err
	}
	frame, err := link.EncodeQuestion(&link.Question{Deliver: &hotline.Delivery{Statement: st.Raw, Sender: []byte{0},
		Tender: []byte{0}}})
	if err != nil {
		return err
	}
	r.statementSize, r.frameSize = len(st.Raw), len(frame)
	limited, cancel := context.WithTimeout(ctx, rowLimit)
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() { r.measureNATS(limited) })
	r.failure = r.network.RunWhileNodesUp(limited, r.measureHotline)
	wg.Wait()
	return context.Cause(ctx)
}

// pauseBetweenMessages waits for a random time, so that messages meet other traffic in
// every phase.
func (r *lineRun) pauseBetweenMessages(ctx context.Context) {
	const shortest = 100 * time.Millisecond
	timing.Sleep(ctx, shortest+r.TimeFor(r.frameSize)+rand.N(shortest+r.TimeFor(2*r.frameSize)))
}

func (r *lineRun) measureNATS(ctx context.Context) {
	if r.Bits > 0 {
		r.startNATS(ctx)
	}
	for i := 0; r.withNATS && r.natsErr == nil && i < r.flashes; i++ {
		limited, cancel := context.WithTimeout(ctx, lineWait)
		took, err := r.servers.Send(limited, r.statementSize)
		cancel()
		if r.nats = append(r.nats, ToMilliseconds(took)); err != nil {
			r.nats, r.natsErr = nil, err
		}
		timing.Sleep(ctx, r.Delay) // matches the time that Hotline waits for its receipt
		r.pauseBetweenMessages(ctx)
	}
}

func (r *lineRun) measureHotline(ctx context.Context) (err error) {
	parties := r.network.Parties
	r.line.Cut.Store(r.route == thirdParty)
	if r.Bits > 0 || r.route == thirdParty {
		if err := r.awaitLineUp(ctx, parties[len(parties)-1]); err != nil {
			return err
		}
	}
	ends := make([]*flashWatch, 2)
	for i, event := range []desk.EventType{desk.EventSettled, desk.EventReceived} {
		if ends[i], err = watchFlashes(ctx, parties[i], event); err != nil {
			return err
		}
		defer ends[i].close()
	}
	if r.quiet, err = r.sendFlashes(ctx, ends[0], ends[1]); err != nil || r.Bits == 0 {
		return err
	}
	if err := r.sendFile(ctx); err != nil {
		return fmt.Errorf("send a file: %w", err)
	}
	before, err := r.awaitFirstFileBytes(ctx)
	if err != nil {
		return err
	}
	if r.busy, err = r.sendFlashes(ctx, ends[0], ends[1]); err != nil {
		return err
	}
	after, err := r.awaitFirstFileBytes(ctx)
	r.fileBytes = after - before
	return err
}

func (r *lineRun) signFlash() (*hotline.Statement, error) {
	return r.network.Parties[0].Officer("O1").Sign(network.Letter{Kind: hotline.KindText, Precedence: hotline.Flash,
		To:   []hotline.Party{r.network.Parties[1].Code},
		Body: &hotline.Note{Language: "en", Text: strings.Repeat("The line is measured. ", 11)}})
}

// sendFlashes sends the row's FLASH texts, each after the receipt for the one before.
func (r *lineRun) sendFlashes(ctx context.Context, from, to *flashWatch) (times flashTimes, err error) {
	for len(times.entries) < r.flashes {
		r.pauseBetweenMessages(ctx)
		err := r.sendFlash(ctx, from, to, &times)
		if errors.Is(err, errMissed) && r.missed < maxMissed {
			r.missed++
		} else if err != nil {
			return times, err
		}
	}
	return times, nil
}

// maxMissed limits the FLASH texts of a row that may go untimed because an officer lost the
// connection.
const maxMissed = 10

func (r *lineRun) sendFlash(ctx context.Context, from, to *flashWatch, times *flashTimes) error {
	st, err := r.signFlash()
	if err != nil {
		return err
	}
	begun := time.Now()
	entry, err := from.officer.Submit(ctx, st, "")
	if hotline.CodeOf(err) == hotline.CodeUnknown {
		return errMissed
	} else if err != nil {
		return err
	}
	arrival, err := to.await(ctx, st.ID)
	if err != nil {
		return err
	}
	times.entries = append(times.entries, float64(arrival.Time-entry.Time))
	times.heard = append(times.heard, ToMilliseconds(arrival.heard.Sub(begun)))
	_, err = from.await(ctx, st.ID)
	return err
}

// sendFile makes XA send evidence with a file that is too large to arrive during the run.
func (r *lineRun) sendFile(ctx context.Context) error {
	xa, to := r.network.Parties[0], []hotline.Party{r.network.Parties[1].Code}
	plain := make([]byte, 1<<20)
	key, err := seal.NewFileKey()
	if err != nil {
		return err
	}
	var sealed bytes.Buffer
	if err := seal.SealFile(&sealed, bytes.NewReader(plain), key); err != nil {
		return err
	}
	name := &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}
	for from := uint64(0); from < name.Size; from += hotline.DeskPiece {
		piece := &desk.KeepRequest{Name: name.Hash, Size: name.Size, From: from, Piece: sealed.Next(hotline.DeskPiece)}
		if _, err := xa.Officer("O1").Ask(ctx, &desk.Request{Keep: piece}); err != nil {
			return err
		}
	}
	question, _, err := xa.Officer("A1").Say(ctx,
		network.Letter{Kind: hotline.KindQuestion, Precedence: hotline.Routine, To: to,
			Body: &hotline.Question{Matter: 1, Text: "Who sees this?", Options: []string{"Both", "None"},
				Closes: network.Now() + hotline.Time((24 * time.Hour).Milliseconds()), Share: hotline.Share{Num: 1,
					Den: 1}}})
	if err != nil {
		return err
	}
	file := &hotline.File{Name: "disk.img", Hash: sha256.Sum256(plain), Size: uint64(len(plain)), TLP: hotline.TLPAmber,
		Sealed: name}
	_, err = network.SubmitWithTwoSignatures(ctx, xa.Officer("O1"),
		network.Letter{Kind: hotline.KindEvidence, Precedence: hotline.Routine, To: to,
			Case: question.InCase(), With: xa.Officer("R1"),
			Body: &hotline.Evidence{Obtained: 1, Text: "A copy", File: file}})
	return err
}

// awaitFirstFileBytes waits until XB holds a part of the file, and returns its size.
func (r *lineRun) awaitFirstFileBytes(ctx context.Context) (held uint64, err error) {
	err = retryUntilNil(ctx, func() error {
		err := r.network.Parties[1].Officer("L1").Stream(ctx, &desk.Request{Files: &desk.FilesRequest{}},
			func(reply *desk.Reply) error {
				if reply.File != nil {
					held = reply.File.Held
				}
				return nil
			})
		if err == nil && held == 0 {
			err = errors.New("no piece of the file has arrived")
		}
		return err
	})
	return held, err
}
