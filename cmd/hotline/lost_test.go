package main

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

func configOf(t *testing.T, n *network.Node) *config.Config {
	t.Helper()
	c, err := config.Load(filepath.Join(filepath.Dir(n.Log), "hotlined.toml"))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// replaceFolder makes to a private copy of from.
func replaceFolder(t *testing.T, to, from string) {
	t.Helper()
	err := os.RemoveAll(to)
	if err == nil {
		err = os.CopyFS(to, os.DirFS(from))
	}
	if err == nil {
		err = os.Chmod(to, 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// pilot is two parties of one node each. XA's node has a snapshot, and XB is away.
type pilot struct {
	*testing.T
	*far.Network
	snapshot string
}

func testPilot(t *testing.T, f func(*pilot)) { testPilotOf(t, 2, f) }

func testPilotOf(t *testing.T, parties int, f func(*pilot)) {
	// The first use of signals starts goroutines that must not belong to a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	far.TestNear(t, network.Options{Parties: parties, Nodes: 1}, func(t *testing.T, w *far.Network) {
		p := &pilot{t, w, filepath.Join(t.TempDir(), "snapshot")}
		w.StopNode(t, p.node("XB"))
		w.StopNode(t, p.node("XA"))
		replaceFolder(t, p.snapshot, configOf(t, p.node("XA")).Data)
		p.start("XA")
		f(p)
	})
}

func (p *pilot) node(of hotline.Party) *network.Node { return p.Party(of).Nodes[0] }

func (p *pilot) start(party hotline.Party) {
	p.StartNode(p.T, p.node(party))
	time.Sleep(time.Minute)
}

func (p *pilot) stepBack() {
	p.StopNode(p.T, p.node("XA"))
	replaceFolder(p.T, configOf(p.T, p.node("XA")).Data, p.snapshot)
	p.start("XA")
}

func (p *pilot) home(name string) string {
	return p.Party(hotline.Party(name[:2])).Officer(name[3:]).Home
}

func (p *pilot) try(name string, args ...string) (string, error) {
	var out, complaints strings.Builder
	root := newRootCmdOf(&cli.App{In: strings.NewReader(""), Out: &out, Err: &complaints, Clock: p.Now, Dialer: p.Dialer})
	root.SetArgs(append([]string{"--home", p.home(name), "--lang", "en"}, args...))
	err := root.Execute()
	time.Sleep(time.Second) // until the other party has it
	return out.String(), err
}

func (p *pilot) run(name string, args ...string) string {
	p.Helper()
	out, err := p.try(name, args...)
	if err != nil {
		p.Fatalf("%s: hotline %q: %v", name, args, err)
	}
	return out
}

func (p *pilot) decode(out string, into any) {
	p.Helper()
	if err := json.Unmarshal([]byte(out), into); err != nil {
		p.Fatalf("%v: %s", err, out)
	}
}

// sign returns the id of the statement or the draft that a command has made.
func (p *pilot) sign(name string, args ...string) string {
	p.Helper()
	var sent struct{ ID, Draft string }
	p.decode(p.run(name, append(args, "--json")...), &sent)
	return sent.ID + sent.Draft
}

func (p *pilot) refuses(code hotline.Code, name string, args ...string) {
	p.Helper()
	if _, err := p.try(name, args...); err == nil || fault.Explain(err).Code != string(code) {
		p.Fatalf("%s: hotline %q: %v, want %s", name, args, err, code)
	}
}

const damText = "Dam controls attacked"

func (p *pilot) draftWarning(options ...string) (id string) {
	p.Helper()
	line := strings.Fields("warn --json --yes --to XB --releaser XA-R1 --precedence FLASH --tlp RED " +
		"--answer yes,yes,yes,yes --nature attack --category other --relation origin --state ongoing")
	var warned struct{ Statements []struct{ ID string } }
	p.decode(p.run("XA-O1", slices.Concat(line, options, []string{"--text", damText})...), &warned)
	return warned.Statements[len(warned.Statements)-1].ID
}

func (p *pilot) releaseWarning() (id string) {
	p.Helper()
	id = p.draftWarning()
	p.run("XA-R1", "release", id, "--yes")
	return id
}

// expectLost checks what a desk's status calls lost.
func (p *pilot) expectLost(name string, want ...string) {
	p.Helper()
	var status struct{ Lost []struct{ ID string } }
	p.decode(p.run(name, "status", "--json", "--despite", "old-answer"), &status)
	var got []string
	for _, l := range status.Lost {
		got = append(got, l.ID)
	}
	if !slices.Equal(got, want) {
		p.Fatalf("%s calls %q lost, want %q", name, got, want)
	}
}

func (p *pilot) open(name string) *officer.Session {
	p.Helper()
	s, err := officer.Open(p.Context(), officer.Options{Home: p.home(name), Now: p.Now, Dialer: p.Dialer})
	if err != nil {
		p.Fatal(err)
	}
	return s
}

// head returns the end of XA's log.
func (p *pilot) head() hotline.ClosedLog {
	p.Helper()
	s := p.open("XA-T1")
	defer s.Close()
	status, err := s.Connection().Status(p.Context())
	if err != nil {
		p.Fatal(err)
	}
	return hotline.ClosedLog{Size: status.Size, Root: status.Root}
}

// logged returns the statements of a kind in a party's log, the newest first.
func (p *pilot) logged(party string, k hotline.Kind) (list []*hotline.Statement) {
	p.Helper()
	s := p.open(party + "-L1")
	defer s.Close()
	err := s.Connection().ForEachStatement(p.Context(), func(it *desk.InboxItem) (bool, error) {
		if it.Kind != k {
			return true, nil
		}
		_, st, err := s.Connection().Find(p.Context(), it.ID.String())
		list = append(list, st)
		return true, err
	})
	if err != nil {
		p.Fatal(err)
	}
	return list
}

// filesWith counts the files in an officer's home that hold some bytes.
func (p *pilot) filesWith(name string, content []byte) (n int) {
	p.Helper()
	err := filepath.WalkDir(p.home(name), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		if bytes.Contains(b, content) {
			n++
		}
		return err
	})
	if err != nil {
		p.Fatal(err)
	}
	return n
}

// Promise: a released warning that the nodes lose raises an alarm at both desks, leaves only after
// a new release, and arrives once. Its words are on no disk in the clear.
func TestLostWarningIsSentAgainOnce(t *testing.T) {
	testPilot(t, func(p *pilot) {
		id := p.releaseWarning()
		first := p.logged("XA", hotline.KindAlert)[0]
		p.expectLost("XA-R1")
		p.stepBack()

		p.expectLost("XA-R1", id)
		p.expectLost("XA-O1", id) // although it has only seen the draft
		p.expectLost("XA-L1")
		if out, err := p.try("XA-R1", "ready", "--json"); err == nil || !strings.Contains(out, id[:12]) {
			p.Errorf("ready: %v: %s", err, out)
		}
		if out := p.run("XA-R1", "status"); !strings.Contains(out, damText) || !strings.Contains(out, "hotline retry "+id[:12]) {
			p.Errorf("status: %s", out)
		}
		if n := p.filesWith("XA-R1", []byte(damText)) + p.filesWith("XA-O1", []byte(damText)); n > 0 {
			p.Errorf("%d files have the words in the clear", n)
		}

		p.start("XB")
		p.run("XA-R1", "retry")
		if _, err := p.try("XA-R1", "retry", id); err == nil {
			p.Error("it is sent without a yes")
		}
		p.run("XA-R1", "retry", id, "--yes")
		p.expectLost("XA-O1")
		p.refuses(hotline.CodeNotFound, "XA-O1", "retry", id, "--yes")
		if got := p.logged("XB", hotline.KindAlert); got != nil {
			p.Fatal("it has left without a release")
		}

		p.run("XA-R1", "release", id, "--yes")
		if got := p.logged("XB", hotline.KindAlert); len(got) != 1 || got[0].ID != first.ID {
			p.Fatalf("XB has %d warnings, want the first one", len(got))
		}
		for _, name := range []string{"XA-O1", "XA-R1"} {
			p.expectLost(name)
			if p.filesWith(name, first.Payload) > 0 {
				p.Errorf("%s keeps its copy after the receipt", name)
			}
		}
	})
}

// Promise: a warning that is too old for the ledger is written anew, with its label and its
// times of detection and assessment. The other desk cannot send it a second time.
func TestOldLostWarningIsWrittenAnew(t *testing.T) {
	testPilot(t, func(p *pilot) {
		id := p.releaseWarning()
		first := p.logged("XA", hotline.KindAlert)[0]
		p.stepBack()
		p.Skip(p.T, 25*time.Hour)
		p.start("XB")

		p.refuses(hotline.CodeRole, "XA-R1", "retry", id, "--yes")
		p.refuses(fault.CodeUsage, "XA-O1", "retry", id, "--yes", "--releaser", "XA-L1")
		anew := p.sign("XA-O1", "retry", id, "--yes")
		p.refuses(hotline.CodeNotFound, "XA-R1", "retry", id, "--yes")
		p.run("XA-R1", "release", anew, "--yes")
		p.expectLost("XA-O1")
		p.expectLost("XA-R1")

		got := p.logged("XB", hotline.KindAlert)
		if len(got) != 1 {
			p.Fatalf("XB has %d warnings", len(got))
		}
		h := &got[0].Header
		hasTimes := h.Detected == first.Header.Detected && h.Assessed == first.Header.Assessed
		if !hasTimes || h.TLP != hotline.TLPRed || *h.Supersedes != first.ID {
			p.Errorf("the new warning is %+v, the first was %+v", h, first.Header)
		}
		if out := p.run("XB-L1", "show", anew); !strings.Contains(out, damText) {
			p.Errorf("XB reads %s", out)
		}
	})
}

// Promise: what builds on a lost statement is still valid once that is sent again, and what is
// given up is not sent.
func TestLostStatementsKeepTheirCase(t *testing.T) {
	testPilot(t, func(p *pilot) {
		request := p.sign("XA-O1", "inquire", "--to", "XB", "--question", "Is it yours?", "--releaser", "XA-R1")
		p.run("XA-R1", "release", request, "--yes")
		remark := p.sign("XA-L1", "send", "text", "--to", "XB", "--case", request, "--text", "It is urgent.")
		greeting := p.sign("XA-L1", "send", "text", "--to", "XB", "--text", "Good morning.")
		p.stepBack()
		p.start("XB")

		p.expectLost("XA-L1", remark, greeting)
		p.run("XA-L1", "retry", greeting, "--dismiss")
		p.run("XA-R1", "retry", request, "--yes")
		p.run("XA-R1", "release", request, "--yes")
		p.run("XA-L1", "retry", remark, "--yes")
		p.expectLost("XA-L1")
		if got := p.logged("XB", hotline.KindText); len(got) != 1 || got[0].ID.String() != remark {
			p.Errorf("XB has %d messages, want the remark", len(got))
		}
	})
}

// Promise: a draft that is lost raises an alarm at its author's desk, and one that a colleague has
// withdrawn does not.
func TestLostDraftIsNoWithdrawnOne(t *testing.T) {
	testPilot(t, func(p *pilot) {
		p.run("XA-R1", "withdraw", p.sign("XA-O1", "inquire", "--to", "XB", "--question", "Yours?", "--releaser", "XA-R1"))
		p.expectLost("XA-O1")
		id := p.draftWarning()
		p.expectLost("XA-O1")

		p.stepBack()
		p.expectLost("XA-O1", id)
		p.run("XA-O1", "retry", id, "--yes")
		p.run("XA-R1", "release", id, "--yes")
		p.expectLost("XA-O1")
	})
}

// Promise: neither a node that is behind nor a new log makes a desk call a statement lost whose
// receipt it has seen. If it has seen none, sending it again cannot make it arrive twice.
func TestOnlyCurrentNodesShowALoss(t *testing.T) {
	testPilot(t, func(p *pilot) {
		p.start("XB")
		seen := p.sign("XA-L1", "send", "text", "--to", "XB", "--text", "One.")
		p.run("XA-L1", "show", seen) // any command sees the receipt
		unseen := p.sign("XA-L2", "send", "text", "--to", "XB", "--text", "Two.")
		last := p.head()

		p.stepBack() // XB proves that the node is behind
		p.expectLost("XA-L2")

		p.LoseLog(p.T, p.Party("XA"), last)
		p.expectLost("XA-L1")
		p.expectLost("XA-L2", unseen)
		if again := p.sign("XA-L2", "retry", unseen, "--yes"); again != unseen {
			p.Errorf("it goes again as %s, by which XB cannot know it", again)
		}
	})
}

// Promise: a warning goes again only to the addressees whose receipt the desk has not seen, and the
// nodes then owe no other party one.
func TestLostWarningSparesWhoHasIt(t *testing.T) {
	testPilotOf(t, 3, func(p *pilot) {
		id := p.draftWarning("--to", "XC")
		p.run("XA-R1", "release", id, "--yes")
		p.expectLost("XA-O1") // it sees XC's receipt
		p.LoseLog(p.T, p.Party("XA"), p.head())

		p.run("XA-R1", "release", p.sign("XA-O1", "retry", id, "--yes"), "--yes")
		alert, assessment := p.logged("XA", hotline.KindAlert)[0], p.logged("XA", hotline.KindAssessment)[0]
		if want := []hotline.Party{"XB"}; !slices.Equal(alert.Header.To, want) || !slices.Equal(assessment.Header.Notify, want) {
			p.Errorf("the warning goes to %v, and the assessment names %v", alert.Header.To, assessment.Header.Notify)
		}
	})
}

// Promise: a lost list cannot undo the newer one of a colleague.
func TestLostListUndoesNoNewerOne(t *testing.T) {
	testPilot(t, func(p *pilot) {
		send := func(name, network string) string {
			file := filepath.Join(p.TempDir(), "networks")
			if err := os.WriteFile(file, []byte(network+"\n"), 0o600); err != nil {
				p.Fatal(err)
			}
			return p.sign(name, "networks", "send", file)
		}
		old := send("XA-L1", "198.51.100.0/25")
		p.stepBack()
		send("XA-L2", "198.51.100.0/24")
		p.refuses(hotline.CodeDuplicate, "XA-L1", "retry", old, "--yes")
	})
}

// loseMessage has XA's node lose a FLASH that an officer has sent while XB was away.
func (d *openDesk) loseMessage(name string, options ...string) (id string) {
	c, snapshot := configOf(d.T, d.net.Party("XA").Nodes[0]), filepath.Join(d.TempDir(), "snapshot")
	restart := func(whileStopped func()) {
		d.must(d.nodes["XA"].Close())
		delete(d.nodes, "XA")
		whileStopped()
		n, err := node.Open(c, node.Options{Passphrase: []byte(network.Passphrase),
			Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) { d.Error(err) }})
		d.must(err)
		d.nodes["XA"] = n
		d.await("a leader", func() (string, bool) {
			out, err := d.execute(d.Context(), name, nil, "inbox")
			return out, err == nil
		})
	}

	d.must(d.nodes["XB"].Close())
	delete(d.nodes, "XB")
	restart(func() { replaceFolder(d.T, snapshot, c.Data) })
	id = d.sign(name, append([]string{"send", "text", "--to", "XB", "--precedence", "FLASH"}, options...)...)
	restart(func() { replaceFolder(d.T, c.Data, snapshot) })
	return id
}

// Promise: in the browser a lost statement is sent again from its review, and a locked desk neither
// sends it nor gives it up. The telephone tells of it without its RED words.
func TestLostStatementInTheBrowser(t *testing.T) {
	quick.Omit(t, "a network")
	d := newOpenDesk(t)
	id := d.loseMessage("XA-L1", "--text", "Zebra crossing", "--tlp", "RED")
	d.sitDown("XA-L1")
	path := "lost/" + d.session.Settings.Instrument() + "/" + id
	isShown := func() (string, bool) {
		page := d.now()
		return page, strings.Contains(page, path)
	}
	d.await("the alarm", isShown)
	if page := d.telephone(); strings.Contains(page, "Zebra") || !strings.Contains(page, "Our nodes have lost") {
		t.Errorf("the telephone shows %s", page)
	}
	review := d.browse(path, nil)
	sheet := regexp.MustCompile(`sheet/\w+`).FindString(review)
	if sheet == "" || !strings.Contains(review, "Zebra crossing") {
		t.Fatalf("the review is %s", review)
	}

	d.browse("lock", url.Values{})
	d.browse(path, url.Values{})
	d.browse(sheet, url.Values{})
	if lost, err := d.session.Reader().Lost(t.Context()); err != nil || len(lost) != 1 {
		t.Fatalf("a locked desk leaves %v, %v", lost, err)
	}

	d.browse(sheet, url.Values{"passphrase": {network.Passphrase}})
	d.arrives("XA", id)
	d.await("the end of the alarm", func() (string, bool) {
		page, shown := isShown()
		return page, !shown
	})
}
