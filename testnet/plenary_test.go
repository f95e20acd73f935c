package testnet_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/outside"
)

var plenaryParties = flag.Int("plenary.parties", 0, "parties that answer the question to all, from 26; 0 skips that test")

// plenary is a network whose officers use the real programs.
type plenary struct {
	*network.Network
	t   *testing.T
	bin string
}

func newPlenary(t *testing.T, parties int, suite uint64) *plenary {
	p := &plenary{t: t, bin: t.TempDir()}
	if err := network.BuildPrograms(t.Context(), p.bin, "hotline", "hotline-audit"); err != nil {
		t.Fatal(err)
	}
	terms, _ := hotline.Profile("standard")
	var err error
	p.Network, err = network.New(network.Options{Dir: t.TempDir(), Parties: parties, Nodes: 1, Terms: terms,
		Suite: suite, Territory: []string{"198.51.100.0/24"}})
	p.must(err)
	t.Cleanup(func() { p.must(p.Close()) })
	return p
}

func (p *plenary) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// try runs hotline as an officer such as XA-A1, or hotline-audit if who is "".
func (p *plenary) try(who string, args ...string) (string, error) {
	program := "hotline-audit"
	if party, post, ok := strings.Cut(who, "-"); ok {
		program, args = "hotline", append(args, "--home", p.Party(hotline.Party(party)).Officer(post).Home)
	}
	cmd := exec.CommandContext(p.t.Context(), filepath.Join(p.bin, program), args...)
	cmd.Dir = p.Dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s %v: %w\n%s", program, args, err, out)
	}
	return string(out), err
}

func (p *plenary) run(who string, args ...string) string {
	p.t.Helper()
	out, err := p.try(who, args...)
	p.must(err)
	return out
}

// poll repeats a command until its output, with all white space as single spaces, is as wanted.
func (p *plenary) poll(want func(string) bool, who string, args ...string) (string, error) {
	for limit := time.Now().Add(3 * time.Minute); ; time.Sleep(300 * time.Millisecond) {
		out, err := p.try(who, args...)
		if want(strings.Join(strings.Fields(out), " ")) {
			return out, nil
		}
		if time.Now().After(limit) {
			return "", fmt.Errorf("%s still reads after %v (%v):\n%s", who, args, err, out)
		}
	}
}

func (p *plenary) await(text, who string, args ...string) string {
	p.t.Helper()
	out, err := p.poll(func(out string) bool { return strings.Contains(out, text) }, who, args...)
	p.must(err)
	return out
}

var listedQuestion = regexp.MustCompile(`(?m)^([0-9a-f]{12}) `)

// timeToAnswer measures this machine, and returns an ample time for all parties to answer.
func (p *plenary) timeToAnswer() time.Duration {
	const sample = 8
	began := time.Now()
	for _, party := range p.Parties[:sample] {
		p.run(string(party.Code)+"-A1", "question", "list")
	}
	return 15*time.Second + 6*time.Since(began)*time.Duration(len(p.Parties))/sample
}

// answer lets every party but the last find the question and take a position: each fifth is
// against.
func (p *plenary) answer() (yes int) {
	var g errgroup.Group
	g.SetLimit(4)
	for i, party := range p.Parties[:len(p.Parties)-1] {
		who, choice := string(party.Code)+"-A1", "no"
		if i%5 != 4 {
			choice, yes = "yes", yes+1
		}
		g.Go(func() error {
			out, err := p.poll(listedQuestion.MatchString, who, "question", "list")
			if err == nil {
				_, err = p.try(who, "position", out[:12], "--choice", choice, "--confidence", "high")
			}
			return err
		})
	}
	p.must(g.Wait())
	return yes
}

// Promise: more parties than one statement can address answer one question, with real daemons. No
// position wakes anyone, every party learns the result, and both verifiers recount it from a
// dossier.
func TestManyPartiesAnswerOneQuestion(t *testing.T) {
	n := *plenaryParties
	if n == 0 {
		t.Skip("keeps two cores busy for minutes: run it with -plenary.parties 26 or more")
	}
	p := newPlenary(t, n, hotline.Suite3)
	t.Log(time.Now().Format(time.TimeOnly), "the nodes start")
	for _, party := range p.Parties { // all at once, their handshakes time out on a small machine
		p.must(party.Nodes[0].Start(t.Context()))
	}
	err := p.Ready(t.Context())
	for limit := time.Now().Add(6 * time.Minute); err != nil && time.Now().Before(limit); time.Sleep(time.Second) {
		err = p.Ready(t.Context()) // each node first offers every directory to every other
	}
	p.must(err)
	t.Log(time.Now().Format(time.TimeOnly), "all lines are up")
	closes := time.Now().Add(p.timeToAnswer()).Truncate(time.Second)
	sent := p.run("XA-A1", "question", "ask", "--to", "all", "--matter", "joint-assessment", "--text", "One campaign?",
		"--option", "yes", "--option", "no", "--share", "2/3", "--closes", closes.UTC().Format(time.RFC3339))
	id := regexp.MustCompile(`[0-9a-f]{64}`).FindString(sent)
	if out, err := p.try("XA-A1", "send", "tally", id); err == nil || !strings.Contains(out, "open until") {
		t.Errorf("a tally before the question closes: %s", out)
	}
	yes := p.answer()
	t.Log(time.Now().Format(time.TimeOnly), "all have answered; the question closes", closes.Format(time.TimeOnly))
	if time.Now().After(closes) {
		t.Fatal("the question closed before all had answered: run the test on a machine without other work")
	}
	p.await("the positions go to XA", "XB-A1", "question", "show", id)
	time.Sleep(time.Until(closes))
	total := fmt.Sprintf("%d for ", yes)
	p.await("hotline send tally "+id[:12], "XA-A1", "question", "show", id)
	p.run("XA-A1", "send", "tally", id)
	last := string(p.Parties[n-2].Code) + "-A1"
	theirs := p.await("according to XA, "+total, last, "question", "list")[:12]
	t.Log(p.run(last, "question", "show", theirs))
	if list := p.run("XA-A1", "question", "list"); len(listedQuestion.FindAllString(list, -1)) != 1 || list[:12] != id[:12] {
		t.Errorf("the parts are not one question:\n%s", list)
	}
	status, err := p.Parties[0].Officer("U1").Status(t.Context())
	p.must(err)
	for _, d := range status.Duties {
		if d.Class == hotline.DutyAcknowledge {
			t.Errorf("a position of %s wakes a person", d.Peer)
		}
	}
	t.Log(time.Now().Format(time.TimeOnly), "the tally has arrived")
	count := p.recount(id)
	if count.For != yes || !count.Reached || len(count.Positions) != n-1 || len(count.Asked) != n-1 ||
		!slices.Equal(count.Silent, []hotline.Party{p.Parties[n-1].Code}) || len(count.Tallies) != 1 ||
		count.Tallies[0].For != yes || count.Tallies[0].LeftOut != nil || count.Tallies[0].Unfounded != nil {
		t.Errorf("%+v", count)
	}
	t.Log(time.Now().Format(time.TimeOnly), total)
}

// recount returns the count of a question of XA, on which its desk and both verifiers must agree.
func (p *plenary) recount(id string) *hotline.Count {
	p.run("XA-A1", "question", "show", id, "--disclose", "bodies")
	p.run("XA-U1", "export", "--case", id, "export")
	p.run("", "dossier", id, "--out", "dossier", "export", "--disclose", "bodies")
	var desk struct{ Count *hotline.Count }
	p.must(json.Unmarshal([]byte(p.run("XA-A1", "question", "show", id, "--json")), &desk))
	outputs := []string{p.run("", "question", "dossier", "--json")}
	if cmd := outside.VerifierCommand(p.t, "..", "question", filepath.Join(p.Dir, "dossier"), "--json"); cmd != nil {
		out, err := cmd.CombinedOutput()
		if err != nil {
			p.t.Fatalf("the other verifier: %v\n%s", err, out)
		}
		outputs = append(outputs, string(bytes.TrimSpace(out)))
	}
	for _, out := range outputs {
		var got struct {
			Questions []*hotline.Count
			Unread    []string
		}
		p.must(json.Unmarshal([]byte(out), &got))
		if len(got.Unread) > 0 || !reflect.DeepEqual(got.Questions, []*hotline.Count{desk.Count}) {
			p.t.Errorf("a verifier counts\n%s\nand the desk\n%+v", out, desk.Count)
		}
	}
	p.t.Logf("%d verifiers agree with the desk", len(outputs))
	return desk.Count
}

// Promise: under suite 2, a party that joins later gets the contacts and networks that another sent
// before: readiness names it, and one command on another officer's machine sends both.
func TestLateJoinerGetsContactsAndNetworks(t *testing.T) {
	t.Parallel() // mostly waits for readiness
	long.Test(t, "starts three processes")
	p := newPlenary(t, 3, hotline.Suite2)
	admit, err := (*network.Network)(p.Network).HoldBack()
	p.must(err)
	p.must(p.Start(t.Context()))
	p.must(p.Ready(t.Context()))
	p.must(os.WriteFile(filepath.Join(p.Party("XA").Officer("L1").Home, "contacts.toml"),
		[]byte("[[contact]]\nparty = \"XA\"\noffice = \"Watch centre\"\nnumber = \"+999 555 0100\"\n"), 0o600))
	p.run("XA-L1", "contacts", "send")
	p.run("XA-O1", "networks", "send")
	late, documents, err := admit()
	p.must(err)
	for i, raw := range documents {
		name := fmt.Sprintf("joins-%d.cbor", i)
		p.must(os.WriteFile(filepath.Join(p.Dir, name), raw, 0o600))
		p.run("XA-T1", "documents", "import", name)
		p.run("XB-T1", "documents", "import", name)
	}
	p.must(late.Nodes[0].Start(t.Context()))
	p.must(p.Ready(t.Context()))
	t.Log(p.await("XC joined after we last sent our contacts or networks", "XA-T1", "ready"))
	if out, err := p.try("XB-L1", "resend", "XC"); err == nil || !strings.Contains(out, "never sent") {
		t.Errorf("XB has nothing to send: %s", out)
	}
	t.Log(p.run("XA-L2", "resend", "xc"))
	p.await("+999 555 0100", "XC-L1", "contacts", "fetch")
	p.await("networks: 1", "XC-O1", "networks", "fetch", t.TempDir())
	for _, who := range []string{"XA-T1", "XB-T1"} {
		_, err := p.poll(func(out string) bool { return !strings.Contains(out, "joined after") }, who, "ready")
		p.must(err)
	}
}
