package setup

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// typists answer each question with the next line that they have for its flag, or with its default.
type typists struct {
	fakePeople
	terminal bool
	lines    map[string][]string
	asked    []string // the flags of the questions
}

func (p *typists) AtTerminal() bool { return p.terminal }

func (p *typists) Answer(q Question) (string, error) {
	for {
		p.asked = append(p.asked, q.Flag)
		lines := p.lines[q.Flag]
		if len(lines) == 0 {
			return p.fakePeople.Answer(q)
		}
		p.lines[q.Flag] = lines[1:]
		if line := cmp.Or(lines[0], q.Usual); q.Check == nil || q.Check(line) == nil {
			return line, nil
		}
	}
}

// setUp takes XA through the ceremony with a party that drafts the convention, and returns its
// folder.
func (p *typists) setUp(t *testing.T) string {
	p.t = t
	a, b := filepath.Join(t.TempDir(), "XA"), filepath.Join(t.TempDir(), "XB")
	goOn := func(from ...string) {
		c := Ceremony{Dir: a, Given: Answers{Party: "XA", From: from, NoStart: true}, People: p, Now: time.Now,
			Cost: keys.TestnetCost()}
		if _, err := c.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	goOn()
	run(t, b, Answers{Party: "XB", Nodes: []string{"192.0.2.2"}, From: []string{filepath.Join(a, PublicDir)}}, false)
	goOn(filepath.Join(b, PublicDir))
	return a
}

// Promise: a script that pipes its answers gets the questions of every release, in their order.
func TestScriptsKeepTheirQuestions(t *testing.T) {
	p := &typists{lines: map[string][]string{"wake": {"ntfy"}, "wake-set ntfy.url": {"https://ntfy.xa.test"},
		"wake-set XA-O1.ntfy": {"ours"}}}
	p.setUp(t)
	want := []string{"officer", "post", "node", "network", "wake", "wake-set ntfy.url", "wake-set ntfy.secret",
		"wake-set XA-O1.language", "wake-set XA-O1.ntfy", "wake-set XA-R1.language", "wake-set XA-R1.ntfy"}
	if !slices.Equal(p.asked, want) {
		t.Errorf("asked %q", p.asked)
	}
}

// Promise: people at a terminal can change each proposal, and a wrong change is asked for again.
func TestProposalsCanBeChanged(t *testing.T) {
	token := filepath.Join(t.TempDir(), "ntfy token.txt")
	if err := os.WriteFile(token, []byte("tk_secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p := &typists{terminal: true, lines: map[string][]string{
		"officer": {"192.0.2.1", "XB-O1=operator",
			"XA-O1=operator, liaison,technician XA-R1=releaser,authority,auditor xa-l2=liaison"},
		"node":              {"192.0.2.1 XA-O1=operator", "192.0.2.1"},
		"wake":              {"ntfy"},
		"wake-set ntfy.url": {"https://ntfy.xa.test token=" + token, "https://ntfy.xa.test ntfy.secret=" + token},
		"wake-set OFFICER.language": {"ru XA-O9.language=fr", "klingon",
			"ru xa-r1.language=fr XA-L2.ntfy=no topic"},
		"wake-set XA-L2.ntfy": {"ours"},
	}}
	cfg, err := config.Load(filepath.Join(p.setUp(t), "XA-1", ConfigFile))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, o := range cfg.Officers {
		got = append(got, o.Name, o.Language)
	}
	if strings.Join(got, " ") != "XA-O1 ru XA-R1 fr XA-L2 ru" || cfg.Pages[0].Secret == "" {
		t.Fatalf("%q, %+v", got, cfg.Pages)
	}
	topic := func(i int) string { return cfg.Officers[i].Addresses[ntfy] }
	if len(topic(0)) < 26 || topic(0) == topic(1) || topic(2) != "ours" {
		t.Errorf("%+v", cfg.Officers)
	}
}

// Promise: at a terminal, only a party without nodes is asked for the address of its envelopes.
func TestPartyWithoutNodesGivesItsAddress(t *testing.T) {
	p := &typists{terminal: true, lines: map[string][]string{"node": {"None"},
		"post": {"192.0.2.1", "none", "desk@xa.test"}}}
	page, err := ceremony.LoadPage(filepath.Join(p.setUp(t), PageFile))
	if err != nil || page.Post != "desk@xa.test" || len(page.Nodes) > 0 || len(page.Officers) != 2 {
		t.Errorf("%+v, %v", page, err)
	}
}

// Promise: people who run setup inside their party's folder make no second root key. Nor does a
// script.
func TestNoPartyBeginsInsideAnother(t *testing.T) {
	outer := filepath.Join(t.TempDir(), "XA")
	run(t, outer, Answers{Party: "XA"}, false)
	for _, terminal := range []bool{true, false} {
		c := Ceremony{Dir: filepath.Join(outer, "XA-O1", "XA"), Given: Answers{Party: "XA", NoStart: true},
			People: &typists{fakePeople: fakePeople{t: t}, terminal: terminal}, Now: time.Now, Cost: keys.TestnetCost()}
		_, err := c.Run(t.Context())
		if made, _ := exists(c.Dir); made || err == nil {
			t.Errorf("at a terminal: %v; made: %v, %v", terminal, made, err)
		}
	}
}
