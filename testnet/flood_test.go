package testnet

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/light"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// lastWithoutFloods is the last release that cannot split a flood by state. Another party may
// still run it.
const lastWithoutFloods = "716a338f"

const (
	floodTarget = "203.0.113.80"
	leastCount  = 5
)

// floodTrial is a flood on XA, whose officers use the real programs.
type floodTrial struct {
	*testing.T
	*network.Network
	oldNode          []string
	oldDesk, newDesk string
	victim           *network.Party
	// truth holds the sources that each state must learn of.
	truth map[hotline.Party][]netip.Addr
}

// Promise: each state gets exactly its own sources of a flood, once, and the flood pushes no other
// attack off the victim's desk.
func TestFloodFromManyStates(t *testing.T) {
	long.Test(t, "builds the released version, and starts fifteen processes")
	needCommit(t, lastWithoutFloods)
	old, current := t.TempDir(), t.TempDir()
	programs := floodTrial{T: t, oldNode: []string{filepath.Join(old, "testnet"), "node"},
		oldDesk: filepath.Join(old, "hotline"), newDesk: filepath.Join(current, "hotline")}
	programs.must(network.BuildCommit(t.Context(), old, lastWithoutFloods, "testnet", "hotline"))
	programs.must(network.BuildWithEdits(t.Context(), current, nil, "hotline"))
	for name, play := range map[string]func(*floodTrial){"twelve": askTwelveStates, "forty": askFortyStates} {
		t.Run(name, func(t *testing.T) {
			f := programs
			f.T, f.truth = t, map[hotline.Party][]netip.Addr{}
			play(&f)
		})
	}
}

func askTwelveStates(f *floodTrial) {
	ctx := f.Context()
	f.newNetwork(network.WithSmallPeers(network.Options{Parties: 13, Nodes: 3}))
	asked := f.Parties[1:]
	older, silent, declining, secretive := asked[8], asked[9], asked[10], asked[11]
	network.SetProgram(older.Nodes[0], f.oldNode)
	f.must(network.WriteBackwardCompatibleConfig(older.Nodes[0]))
	for _, n := range f.Nodes() { // all at once, their handshakes time out on a small machine
		f.must(n.Start(ctx))
	}
	f.must(f.Ready(ctx))
	deskOf := func(p *network.Party) string {
		if p == older {
			return f.oldDesk
		}
		return f.newDesk
	}
	var states []hotline.Party
	for n, p := range asked {
		states = append(states, p.Code)
		s, err := network.OpenSession(ctx, p.Officer("A1"))
		f.must(err)
		sent, err := s.Signer().SendNetworks(ctx, []netip.Prefix{networkOf(n)}, []hotline.Party{"XA"})
		s.Close()
		f.must(err)
		_, err = network.AwaitStatement(ctx, f.victim, sent.Statement)
		f.must(err)
	}
	// The smaller states need no list.
	ask := f.writeLog(states, func(n int) int { return 3 + 20*n })
	f.must(silent.Nodes[0].Stop())

	f.run(f.newDesk, f.victim.Officer("O1"), ask...)
	act, _ := f.firstDraft()
	f.killLeaderDuringRelease(act)
	f.run(f.newDesk, f.victim.Officer("O1"), ask...)
	out, err := f.command(f.newDesk, f.victim.Officer("R1"), "release", "--yes", act).CombinedOutput()
	f.Logf("the release once more (%v):\n%s", err, out) // it may refuse, if nothing is left
	requests := map[*network.Party]string{}
	for _, p := range asked {
		if p != silent {
			requests[p] = f.checkArrival(deskOf(p), p)
		}
	}

	reply := func(p *network.Party, args ...string) {
		out := f.run(deskOf(p), p.Officer("O1"), append([]string{"reply", requests[p], "--releaser", p.Officer("R1").Name}, args...)...)
		f.run(deskOf(p), p.Officer("R1"), "release", "--yes", draftID.FindStringSubmatch(out)[1])
	}
	reply(older, "--outcome", "stop=done")
	reply(declining, "--outcome", "stop=refused", "--ground", "needs-legal-request")
	reply(secretive, "--outcome", "stop=not-found", "--tlp", "RED")
	f.must(network.PollUntil(ctx, "the replies have arrived", func() error {
		return wantCount(f.statements(f.victim, hotline.KindReply), 3)
	}))
	out, err = f.command(f.newDesk, f.victim.Officer("O1"), ask...).CombinedOutput()
	f.Logf("the same log once more (%v):\n%s", err, out) // it may refuse, since nothing is new
	if draft, waits := f.firstDraft(); waits {
		f.Errorf("the same log has led to the new draft %s", draft)
	}
	f.must(silent.Nodes[0].Start(ctx))
	for _, p := range asked {
		f.checkArrival(deskOf(p), p)
	}
	f.must(wantCount(f.statements(f.victim, hotline.KindInquiry), len(asked)))
	status := f.run(f.newDesk, f.victim.Officer("O1"), "status")
	f.Log(status)
	if strings.Count(status, "against XA") != 1 || !strings.Contains(status, "States asked: 12") {
		f.Error("the flood is not one entry with all states")
	}
}

func askFortyStates(f *floodTrial) {
	ctx := f.Context()
	var mu sync.Mutex
	got := map[hotline.Party][]*hotline.Statement{}
	var parties []*light.Party
	var guests []network.Guest
	var states []hotline.Party
	for n := range 40 {
		socket, err := net.ListenUDP("udp", network.Loopback)
		f.must(err)
		transport := &quic.Transport{Conn: socket}
		p := light.New(network.PartyCode(n+1), transport)
		f.Cleanup(func() {
			p.Close()
			transport.Close()
			socket.Close()
		})
		p.Observe = func(x *light.Exchange) {
			mu.Lock()
			defer mu.Unlock()
			isKnown := func(st *hotline.Statement) bool { return st.ID == x.Statement.ID }
			if x.Statement != nil && x.Statement.Header.Kind == hotline.KindInquiry && !slices.ContainsFunc(got[p.Code], isKnown) {
				got[p.Code] = append(got[p.Code], x.Statement)
			}
		}
		parties, states = append(parties, p), append(states, p.Code)
		guests = append(guests, network.Guest{Code: p.Code, Root: p.Root(),
			SignDirectory: func(c *hotline.SignedConvention) []byte { return p.SignDirectory(c, nil) }})
	}
	f.newNetwork(network.WithGuests(guests, network.Options{Parties: 1, Nodes: 1}))
	for _, p := range parties {
		p.Join(f.Documents)
		f.must(p.Serve())
	}
	f.must(f.Start(ctx))
	send := func(p *light.Party, st *hotline.Statement) {
		limited, cancel := context.WithTimeout(ctx, 3*time.Minute)
		defer cancel()
		_, err := p.Deliver(limited, p.Tender(st))
		f.must(err)
	}
	for n, p := range parties {
		text := networkOf(n).String() + "\n"
		list := &hotline.Networks{List: sha256.Sum256([]byte(text)), Part: 1, Parts: 1, Networks: hotline.NetworkText(text)}
		send(p, p.Make(p.Header(hotline.KindNetworks, hotlinetest.To("XA"), hotlinetest.Precedence(hotline.Routine)), list))
	}
	// The older attack is with a state that the flood comes from too, so it has no place of its
	// own.
	warner := parties[0]
	detection := hotline.CaseID{Party: warner.Code, ID: hotline.ID{1}} // which never leaves its party
	alert := warner.Make(warner.Header(hotline.KindAlert, hotlinetest.To("XA"), hotlinetest.In(detection),
		hotlinetest.Re(detection.ID), hotlinetest.Precedence(hotline.Flash)), hotlinetest.AlertBody())
	send(warner, alert)
	f.run(f.newDesk, f.victim.Officer("L1"), "ack", alert.ID.String())

	// Every request has room among the drafts, but not every list.
	out, err := f.command(f.newDesk, f.victim.Officer("O1"), f.writeLog(states, func(int) int { return 100 })...).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "hotline: incomplete: ") {
		f.Fatalf("a flood without room for its lists ends with %v:\n%s", err, out)
	}
	draft, _ := f.firstDraft()
	f.run(f.newDesk, f.victim.Officer("R1"), "release", "--yes", draft)
	f.must(network.PollUntil(ctx, "one release has asked every state", func() error {
		mu.Lock()
		defer mu.Unlock()
		return wantCount(slices.Concat(slices.Collect(maps.Values(got))...), len(parties))
	}))
	for _, p := range parties {
		mu.Lock()
		request := got[p.Code][0]
		mu.Unlock()
		body, err := p.Read(request)
		f.must(err)
		sample := sourcesIn(fmt.Sprint(hotline.TrafficOf(body).Rows))
		if len(sample) == 0 || slices.ContainsFunc(sample, func(a netip.Addr) bool { return !slices.Contains(f.truth[p.Code], a) }) {
			f.Errorf("%s has got %v", p.Code, sample)
		}
	}
	status := f.run(f.newDesk, f.victim.Officer("O1"), "status")
	_, attacks, _ := strings.Cut(status, "Incidents that go on")
	if !strings.Contains(attacks, "from XB against XA") {
		f.Errorf("the desk no longer lists the older attack:\n%s", status)
	}
	if !strings.Contains(attacks, "States asked: 40") {
		f.Errorf("the card lacks states:\n%s", status)
	}
}

func (f *floodTrial) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// newNetwork makes a network in which no deadline passes while the test runs.
func (f *floodTrial) newNetwork(opt network.Options) {
	opt.Dir, opt.Suite, opt.Territory = f.TempDir(), hotline.Suite3, []string{"203.0.113.0/24"}
	opt.Terms, _ = hotline.Profile("standard")
	opt.Terms.LineTest = 0
	var err error
	f.Network, err = network.New(opt)
	f.must(err)
	f.victim = f.Parties[0]
	f.Cleanup(func() { f.must(f.Close()) })
}

func (f *floodTrial) command(program string, o *network.Officer, args ...string) *exec.Cmd {
	return exec.CommandContext(f.Context(), program, append(slices.Clip(args), "--home", o.Home)...)
}

func (f *floodTrial) run(program string, o *network.Officer, args ...string) string {
	f.Helper()
	out, err := f.command(program, o, args...).CombinedOutput()
	if err != nil {
		f.Fatalf("%s %q: %v\n%s", o.Name, args, err, out)
	}
	return string(out)
}

// networkOf returns the network that the n-th asked state lists.
func networkOf(n int) netip.Prefix {
	return netip.MustParsePrefix(fmt.Sprintf("2001:db8:%x::/48", 0x100+n))
}

// writeLog writes an access log, notes the truth, and returns the command line that reports the
// flood. Beside its bots, each state has a visitor and a host just below the least count. Other
// bots are our own, or in a network that nobody lists.
func (f *floodTrial) writeLog(states []hotline.Party, bots func(state int) int) []string {
	counts := map[netip.Addr]int{netip.MustParseAddr("203.0.113.7"): 30, netip.MustParseAddr("2001:db8:ffff::7"): 30}
	for n, state := range states {
		visitor := networkOf(n).Addr().Next()
		source := visitor.Next()
		counts[visitor], counts[source] = 1, leastCount-1
		for bot := range bots(n) {
			source = source.Next()
			counts[source] = leastCount + bot%4
			f.truth[state] = append(f.truth[state], source)
		}
	}
	var log strings.Builder
	at := time.Now().UTC().Add(-10 * time.Minute)
	for ; len(counts) > 0; at = at.Add(time.Second) {
		for _, source := range slices.SortedFunc(maps.Keys(counts), netip.Addr.Compare) {
			fmt.Fprintf(&log, "%s - - [%s] \"GET / HTTP/1.1\" 503 190 \"-\" \"-\"\n", source, at.Format("02/Jan/2006:15:04:05 -0700"))
			counts[source]--
		}
		maps.DeleteFunc(counts, func(_ netip.Addr, left int) bool { return left == 0 })
	}
	path := filepath.Join(f.TempDir(), "access.log")
	f.must(os.WriteFile(path, []byte(log.String()), 0o600))
	return []string{"inquire", "--by-state", "--observations", path, "--victim", floodTarget, "--min-count", fmt.Sprint(leastCount),
		"--precedence", "FLASH", "--releaser", "XA-R1"}
}

var (
	draftID       = regexp.MustCompile(`(?m)^draft ([0-9a-f]{12})`)
	listedAddress = regexp.MustCompile(`2001:db8:[0-9a-f:]*[0-9a-f]|203\.0\.113\.\d+`)
)

// sourcesIn returns the addresses in a text but the target, sorted.
func sourcesIn(text string) (list []netip.Addr) {
	for _, s := range listedAddress.FindAllString(text, -1) {
		if a, err := netip.ParseAddr(s); err == nil && s != floodTarget {
			list = append(list, a)
		}
	}
	slices.SortFunc(list, netip.Addr.Compare)
	return slices.Compact(list)
}

func wantCount[E any](list []E, want int) error {
	if len(list) != want {
		return fmt.Errorf("there are %d, want %d", len(list), want)
	}
	return nil
}

// firstDraft returns the id of a draft that waits at the victim, if there is one.
func (f *floodTrial) firstDraft() (id string, waits bool) {
	f.must(network.PollUntil(f.Context(), "the victim lists its drafts", func() error {
		reply, err := f.victim.Officer("R1").Ask(f.Context(), &desk.Request{Status: &desk.StatusRequest{Attention: true}})
		if err != nil {
			return err
		}
		for _, it := range reply.Attention.Items {
			if it.Cause == desk.CauseDraft && !waits {
				id, waits = it.Duty.Subject.String(), true
			}
		}
		return nil
	}))
	return id, waits
}

// killLeaderDuringRelease kills the victim's leader as soon as it has logged a part of the release.
// The command may fail, or go on at the new leader.
func (f *floodTrial) killLeaderDuringRelease(draft string) {
	ctx := f.Context()
	leader, err := f.victim.Leader(ctx, nil)
	f.must(err)
	before, err := network.FetchStatus(ctx, leader)
	f.must(err)
	release := f.command(f.newDesk, f.victim.Officer("R1"), "release", "--yes", draft)
	f.must(release.Start())
	left := before.Drafts
	f.must(network.PollEvery(ctx, time.Millisecond, "the release has begun", func() error {
		s, err := network.FetchStatus(ctx, leader)
		if err != nil || s.Drafts >= before.Drafts {
			return fmt.Errorf("no draft has left: %v", err)
		}
		left = s.Drafts
		return leader.Kill()
	}))
	f.Logf("%s was killed with %d of %d drafts left; the release ended with: %v", leader.Name, left, before.Drafts, release.Wait())
	_, err = f.victim.Leader(ctx, leader)
	f.must(err)
}

// statements lists the statements of a kind in a party's log. It is empty if the group does not
// answer.
func (f *floodTrial) statements(p *network.Party, k hotline.Kind) []desk.InboxItem {
	r := &desk.InboxRequest{Limit: hotline.MaxDeskInbox, Kinds: []hotline.Kind{k}}
	reply, err := p.Officer("L1").Ask(f.Context(), &desk.Request{Inbox: r})
	if err != nil {
		return nil
	}
	return reply.Inbox.Items
}

// checkArrival waits until a state's desk has exactly its own sources, from one request and at most
// one list. It returns the id of the request.
func (f *floodTrial) checkArrival(program string, p *network.Party) string {
	f.Helper()
	await := func(k hotline.Kind) (id string) {
		f.must(network.PollUntil(f.Context(), fmt.Sprintf("%s has one %s", p.Code, k), func() error {
			list := f.statements(p, k)
			if len(list) > 0 {
				id = list[0].ID.String()
			}
			return wantCount(list, 1)
		}))
		return id
	}
	request := await(hotline.KindInquiry)
	text := f.run(program, p.Officer("O1"), "show", request)
	if !strings.Contains(text, floodTarget) || !strings.Contains(text, "TLP:AMBER") {
		f.Errorf("the request to %s lacks the target, or has another label:\n%s", p.Code, text)
	}
	if len(sourcesIn(text)) < len(f.truth[p.Code]) {
		list, path := await(hotline.KindEvidence), filepath.Join(f.TempDir(), "list.csv")
		f.run(program, p.Officer("O1"), "file", "save", "--wait", list, path)
		csv, err := os.ReadFile(path)
		f.must(err)
		if got := sourcesIn(string(csv)); !slices.Equal(got, f.truth[p.Code]) {
			f.Errorf("the list of %s has %v, want %v", p.Code, got, f.truth[p.Code])
		}
		text += string(csv)
		if program == f.newDesk && !strings.Contains(f.run(program, p.Officer("O1"), "show", request), "file save "+list[:12]) {
			f.Errorf("the request to %s does not lead to its list", p.Code)
		}
	}
	if got := sourcesIn(text); !slices.Equal(got, f.truth[p.Code]) {
		f.Errorf("%s has got %v, want %v", p.Code, got, f.truth[p.Code])
	}
	return request
}
