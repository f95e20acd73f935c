package testnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/wan"
)

const proxyPassword = "correct-horse-9"

// site is a party's network: its node's host behind a gateway. The test's own namespace is the
// internet between the gateways, and reaches each host on a separate link for the desks.
type site struct {
	host, gateway *wan.Namespace
}

// sites is a network of three parties of one node each:
//
//	XA is behind NAT, with its port forwarded.
//	XB is behind NAT, and nothing is forwarded.
//	XC has no route out, only a proxy on its gateway.
type sites struct {
	*testing.T
	w          *network.Network
	xa, xb, xc site
	desk       string // the program hotline
	sent       []*hotline.Statement

	setProxyPassword func(string) // makes the proxy of XC reload its settings
}

// Promise: statements cross NAT, a proxy and a firewall that cuts UDP for a while. None is lost or
// doubled, and hotline line says which path is in use and why another fails.
func TestStatementsCrossFirewalls(t *testing.T) {
	internet := wan.FromParentProcess()
	if internet == nil {
		t.Parallel() // mostly waits for timeouts
		rerunInNamespace(t)
		return
	}
	s := startSites(t, internet)
	s.awaitPath("XB", "XA", "udp")
	s.awaitPath("XC", "XA", "proxy")
	s.converse("XA", "XB")
	s.converse("XA", "XC")
	s.send("XB", "XC") // neither can be dialled, so XA passes these on
	s.send("XC", "XB")

	t.Log("XB's proxy is broken, though XB does not need it now")
	s.awaitProxyFinding("XB", "the proxy cannot be reached (10.1.2.1:3128), on the way to XA-1")

	t.Log("UDP is cut in the middle of a conversation")
	s.send("XA", "XB")
	s.send("XB", "XA")
	s.firewall(s.xb.gateway, "table ip cut { chain forward { type filter hook forward priority 0; ip protocol udp drop; }; }")
	s.converse("XB", "XA")
	s.awaitPath("XB", "XA", "tcp")
	s.expectScreen(s.xb.host, "XB", "XA", "UDP: fails", "a firewall drops the packets", "TCP: in use",
		"no other path works: if TCP fails")

	t.Log("UDP is restored")
	s.firewall(s.xb.gateway, "delete table ip cut")
	s.awaitPath("XB", "XA", "udp")
	s.converse("XA", "XB")
	s.expectScreen(s.xb.host, "XB", "XA", "UDP: in use", "TCP: works")

	t.Log("a desk of XA works from XC's network, through the proxy")
	s.giveDeskProxy("XA", proxyPassword)
	s.expectScreen(s.xc.host, "XA", "XC", "the port is closed", "has connected to us over TCP")
	s.giveDeskProxy("XA", "not-"+proxyPassword)
	if out, err := s.runLine(s.xc.host, "XA", "XC"); err == nil || strings.Contains(out, proxyPassword) ||
		!strings.Contains(out, "the proxy wants another user or password") {
		t.Errorf("with a wrong password: %v\n%s", err, out)
	}
	s.checkLogs()

	t.Log("the password of XC's proxy changes, while its tunnel stays open")
	s.setProxyPassword("another-" + proxyPassword)
	operator := s.w.Party("XC").Officer("O1")
	s.addToProfile(operator, `node = ["XC-1=10.1.3.2:4870"]`)
	s.must(network.PollUntil(s.Context(), "the test of the line names the proxy's login", func() error {
		out, err := s.xc.host.Command(s.desk, "--home", operator.Home, "line", "XA", "--test").CombinedOutput()
		if err != nil || !strings.Contains(string(out), "a new connection through the proxy fails (proxy-login)") {
			return errors.Join(err, fmt.Errorf("the output is:\n%s", out))
		}
		return nil
	}))
}

// rerunInNamespace runs the calling test again in a namespace of its own.
func rerunInNamespace(t *testing.T) {
	long.Test(t, "starts processes in network namespaces")
	_, noNft := exec.LookPath("nft")
	_, noProxy := exec.LookPath("tinyproxy")
	if err := errors.Join(wan.NamespacesAvailable(), noNft, noProxy); err != nil {
		if os.Getenv("HOTLINE_NAMESPACES_REQUIRED") != "" {
			t.Fatal(err)
		}
		t.Skip(err)
	}
	program := filepath.Join(t.TempDir(), "hotline")
	if err := network.BuildPrograms(t.Context(), filepath.Dir(program), "hotline"); err != nil {
		t.Fatal(err)
	}
	cmd := newNamespace(t, "internet").Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=5m")
	cmd.Env = append(cmd.Env, "HOTLINE_PROGRAM="+program)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fatal(err)
	}
}

func newNamespace(t *testing.T, label string) *wan.Namespace {
	ns, err := wan.NewNamespace(label)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := ns.Close(); err != nil {
			t.Error(err)
		}
	})
	return ns
}

func (s *sites) must(errs ...error) {
	s.Helper()
	if err := errors.Join(errs...); err != nil {
		s.Fatal(err)
	}
}

// newSite builds site n. Its public address is 10.0.n.2, its inside network 10.1.n.0/24, and its
// desks reach the host at 10.2.n.2.
func (s *sites) newSite(internet *wan.Namespace, n int, routed bool) site {
	x := site{host: newNamespace(s.T, "host"), gateway: newNamespace(s.T, "gateway")}
	link := func(network int, near *wan.Namespace, device string, far *wan.Namespace, route bool) error {
		prefix := fmt.Sprintf("10.%d.%d.", network, n)
		end := wan.End{In: far, Device: fmt.Sprint("up", network), Addr: prefix + "2/24"}
		if route {
			end.Gateway = prefix + "1"
		}
		return wan.Link(wan.End{In: near, Device: fmt.Sprint(device, n), Addr: prefix + "1/24"}, end)
	}
	s.must(link(0, internet, "site", x.gateway, true), link(1, x.gateway, "inside", x.host, routed),
		link(2, internet, "desks", x.host, false))
	if routed {
		s.must(x.gateway.EnableIPForwarding())
		s.firewall(x.gateway, "table ip nat { chain out { type nat hook postrouting priority 100; oifname up0 masquerade; }; }")
	}
	return x
}

func (s *sites) firewall(ns *wan.Namespace, rules string) { s.must(ns.Run("nft", rules)) }

func startSites(t *testing.T, internet *wan.Namespace) *sites {
	s := &sites{T: t, desk: os.Getenv("HOTLINE_PROGRAM")}
	s.must(internet.EnableIPForwarding())
	s.xa, s.xb, s.xc = s.newSite(internet, 1, true), s.newSite(internet, 2, true), s.newSite(internet, 3, false)
	s.firewall(s.xa.gateway, "table ip nat { chain in { type nat hook prerouting priority -100; "+
		"iifname up0 meta l4proto { tcp, udp } th dport 4870 dnat to 10.1.1.2; }; }")
	proxy := config.Proxy{URL: "http://10.1.3.1:3128", User: "xc", Password: "file:" + s.writeFile(proxyPassword+"\n")}
	s.startProxy()
	terms := network.FaultTerms()
	terms.NextPath = hotline.Durations{1000, 1000, 1000, 1000}
	var err error
	addrs := []string{"10.0.1.2:4870", "10.0.2.2:4870", "10.0.3.2:4870"}
	s.w, err = network.New(network.WithAddresses(addrs,
		network.Options{Dir: t.TempDir(), Parties: 3, Nodes: 1, Terms: terms, Suite: hotline.MaxSuite,
			Tune: func(c *config.Config) {
				c.Listen, c.ListenTCP = "0.0.0.0:4870", "0.0.0.0:4870"
				if c.Party == "XC" {
					c.Proxy = proxy
				}
				if c.Party == "XB" {
					c.Proxy.URL = "http://10.1.2.1:3128" // its gateway, where no proxy runs
				}
			}}))
	s.must(err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.w.Tails())
		}
		s.must(s.w.Close())
	})
	for i, x := range []site{s.xa, s.xb, s.xc} {
		p := s.w.Parties[i]
		network.SetProgram(p.Nodes[0], x.host.Args(network.ProgramOf(p.Nodes[0])...))
		for _, o := range p.Officers {
			network.Reroute(o, p.Nodes[0], fmt.Sprintf("10.2.%d.2:4870", i+1))
		}
	}
	// XB's own desk sits on its host.
	s.addToProfile(s.w.Party("XB").Officer("U1"), `node = ["XB-1=10.1.2.2:4870"]`)
	s.must(s.w.Start(t.Context()))
	return s
}

func (s *sites) writeFile(text string) string {
	path := filepath.Join(s.TempDir(), "file")
	s.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// startProxy runs tinyproxy on the inside address of XC's gateway.
func (s *sites) startProxy() {
	const withoutPassword = "Listen 10.1.3.1\nPort 3128\nConnectPort 4870\nBasicAuth xc "
	settings := s.writeFile(withoutPassword + proxyPassword + "\n")
	cmd := s.xc.gateway.Command("tinyproxy", "-d", "-c", settings)
	network.SetProcessGroup(cmd)
	starter := network.NewProcessStarter()
	s.must(starter.RunOnLockedThread(cmd.Start))
	s.Cleanup(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait() // Wait reports the kill
		starter.Close()
	})
	s.setProxyPassword = func(password string) {
		s.must(os.WriteFile(settings, []byte(withoutPassword+password+"\n"), 0o600), cmd.Process.Signal(syscall.SIGUSR1))
	}
	s.must(network.PollUntil(s.Context(), "the proxy listens", func() error {
		return s.xc.host.Do(func() error {
			conn, err := net.Dial("tcp", "10.1.3.1:3128")
			if err != nil {
				return err
			}
			return conn.Close()
		})
	}))
}

// addToProfile replaces the last setting that it has added for an officer.
func (s *sites) addToProfile(o *network.Officer, setting string) {
	path := filepath.Join(o.Home, "profile.toml")
	text, err := os.ReadFile(path)
	base, _, _ := strings.Cut(string(text), "# added\n")
	s.must(err, os.WriteFile(path, []byte(base+"# added\n"+setting+"\n"), 0o600))
}

func (s *sites) giveDeskProxy(party hotline.Party, password string) {
	s.addToProfile(s.w.Party(party).Officer("U1"),
		fmt.Sprintf("[proxy]\nurl = '10.1.3.1:3128'\nuser = 'xc'\npassword = 'file:%s'", s.writeFile(password)))
}

// runLine runs hotline line in a namespace, as the auditor of a party.
func (s *sites) runLine(in *wan.Namespace, party, peer hotline.Party) (string, error) {
	out, err := in.Command(s.desk, "--home", s.w.Party(party).Officer("U1").Home, "line", string(peer)).CombinedOutput()
	return string(out), err
}

func (s *sites) expectScreen(in *wan.Namespace, party, peer hotline.Party, want ...string) {
	s.Helper()
	var out string
	s.must(network.PollUntil(s.Context(), "hotline line shows the paths", func() (err error) {
		out, err = s.runLine(in, party, peer)
		if err != nil || slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(out, text) }) {
			return errors.Join(err, fmt.Errorf("want %q in:\n%s", want, out))
		}
		return nil
	}))
	s.Log(out[strings.Index(out, "paths to"):])
}

// awaitPath waits until one party's node uses the given path to another's.
func (s *sites) awaitPath(from, to hotline.Party, path string) {
	s.Helper()
	begun := time.Now()
	s.must(network.PollUntil(s.Context(), fmt.Sprintf("%s reaches %s by %s", from, to, path), func() error {
		c, err := network.DeskClient(s.Context(), s.w.Party(from).Officer("U1"))
		if err != nil {
			return err
		}
		nodes, err := c.Paths(s.Context(), desk.PathsRequest{Party: to})
		inUse := func(p desk.PathView) bool { return p.Path == path && p.State == desk.PathInUse }
		if err != nil || len(nodes) != 1 || !slices.ContainsFunc(nodes[0].Paths, inUse) {
			return errors.Join(err, fmt.Errorf("the paths are %+v", nodes))
		}
		return nil
	}))
	s.Logf("%s reaches %s by %s after %v", from, to, path, time.Since(begun).Round(time.Millisecond))
}

// awaitProxyFinding has a party's unused paths tested until its readiness names a fault of its
// proxy.
func (s *sites) awaitProxyFinding(party hotline.Party, want string) {
	s.Helper()
	s.must(network.PollUntil(s.Context(), "the proxy is a finding", func() error {
		c, err := network.DeskClient(s.Context(), s.w.Party(party).Officer("U1"))
		if err != nil {
			return err
		}
		if _, err := c.Paths(s.Context(), desk.PathsRequest{Test: true}); err != nil {
			return err
		}
		out, _ := s.xb.host.Command(s.desk, "--home", s.w.Party(party).Officer("U1").Home, "ready").CombinedOutput()
		if !strings.Contains(strings.Join(strings.Fields(string(out)), " "), want) {
			return fmt.Errorf("want %q in:\n%s", want, out)
		}
		s.Logf("%s", out)
		return nil
	}))
}

func (s *sites) send(from, to hotline.Party) *hotline.Statement {
	s.Helper()
	o := s.w.Party(from).Officer("O1")
	st, err := o.Sign(network.Letter{Kind: hotline.KindText, Precedence: hotline.Immediate, To: []hotline.Party{to},
		Body: &hotline.Note{Text: fmt.Sprint("Statement ", len(s.sent))}})
	s.must(err)
	s.must(network.PollUntil(s.Context(), "the statement is taken", func() error {
		_, err := o.Submit(s.Context(), st, "")
		return err
	}))
	s.sent = append(s.sent, st)
	return st
}

// converse sends a statement in each direction and waits for both receipts.
func (s *sites) converse(a, b hotline.Party) {
	s.Helper()
	begun := time.Now()
	s.awaitReceipts(s.Context(), s.send(a, b), s.send(b, a))
	s.Logf("%s and %s have their receipts after %v", a, b, time.Since(begun).Round(time.Millisecond))
}

func (s *sites) awaitReceipts(ctx context.Context, list ...*hotline.Statement) {
	s.Helper()
	for _, st := range list {
		h := &st.Header
		s.must(network.PollUntil(ctx, fmt.Sprintf("%s has the receipt of %s", h.From, h.To), func() error {
			v, _, err := s.w.Party(h.From).Officer("U1").Show(ctx, st.ID)
			if err == nil && len(v.Receipts) == 0 {
				err = errors.New("there is none")
			}
			return err
		}))
	}
}

// checkLogs checks that each statement is in its addressee's log once, and that no node has logged
// the proxy's password.
func (s *sites) checkLogs() {
	s.awaitReceipts(s.Context(), s.sent...)
	logs, err := s.w.ExportAndAudit(s.Context(), filepath.Join(s.TempDir(), "exports"))
	s.must(err, logs.CheckOnce())
	for _, st := range s.sent {
		other := func(e invariants.Logged) bool { return e.Statement == nil || e.Statement.ID != st.ID }
		if n := len(slices.DeleteFunc(slices.Clone(logs[st.Header.To[0]]), other)); n != 1 {
			s.Errorf("a statement of %s is %d times in the log of %s", st.Header.From, n, st.Header.To)
		}
	}
	for _, n := range s.w.Nodes() {
		if text, err := os.ReadFile(n.Log); err != nil || strings.Contains(string(text), proxyPassword) {
			s.Errorf("the log of %s cannot be read, or has the password: %v", n.Name, err)
		}
	}
}
