package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: a line or a file on which a parser panics, loops or grows costs nothing else. The group
// keeps its leader, a FLASH arrives by line and as a file, the later lines are read, and a finding
// names the input.
func TestBrokenParserStopsNothing(t *testing.T) {
	quick.Omit(t, "starts processes")
	t.Parallel()
	w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB", "XC")
	a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
	log := &eveLog{t: t, path: filepath.Join(t.TempDir(), "eve.json")}
	for _, cfg := range a.cfgs {
		cfg.Group.Heartbeat.Duration, cfg.Group.Election.Duration = 3*time.Second, 3*time.Second
		cfg.Territory.Prefixes = []string{"198.51.100.0/24"}
		cfg.Sensors = []config.Sensor{{Name: "border", Kind: "suricata", File: log.path}}
		cfg.Envelopes = config.Envelopes{Dir: t.TempDir(), After: config.Duration{Duration: time.Hour}}
		a.nodes = append(a.nodes, w.startWith(cfg, node.WithBrokenParsers(3*time.Second)))
	}
	w.startAll(c)
	c.submit(t, 0, c.Text(now(), "XA", "Hello."))
	a.submit(t, 0, a.Text(now(), "XC", "Hello."))
	leader := a.leader(t)
	events, cfg := a.watch(t, leader), a.cfgs[leader]
	in := &gatewaySide{t: t, dir: cfg.Envelopes.Dir}
	for i, fault := range node.ParserFaults {
		log.alert(fmt.Sprint("198.51.100.", i+1))
		log.write(fault + "\n")
		in.put("in", fmt.Sprint(i, ".envelope"), []byte(fault))
	}
	log.alert("198.51.100.9")
	flash := hotlinetest.Precedence(hotline.Flash)
	byLine, byFile := c.Text(now(), "XA", "By line.", flash), b.Text(now(), "XA", "As a file.", flash)
	in.put("in", "9.envelope", mailWith(a.enclose(t, hotlinetest.NewJournal(b.Party, now()).Send(byFile, now()))))
	c.submit(t, 0, byLine)
	for waiting := map[hotline.ID]bool{byLine.ID: true, byFile.ID: true}; len(waiting) > 0; {
		delete(waiting, wait(t, events, func(e desk.Event) bool { return e.Type == desk.EventReceived }).ID)
	}

	aside := filepath.Join(cfg.Data, "sensor-border.set-aside")
	for end := time.Now().Add(deadline); ; time.Sleep(50 * time.Millisecond) {
		r, err := a.ask(t, leader, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil || time.Now().After(end) {
			t.Fatalf("%v; the status is %+v", err, r)
		}
		if strings.Contains(strings.Join(r.Status.Alarms, "\n"), aside) && len(a.waiting(t, leader)) == len(node.ParserFaults)+1 {
			break
		}
	}
	for _, h := range a.waiting(t, leader) {
		if h.Count != 1 {
			t.Errorf("%d events in the hit of %s", h.Count, h.From)
		}
	}
	if text, err := os.ReadFile(aside); err != nil || string(text) != strings.Join(node.ParserFaults, "\n")+"\n" {
		t.Errorf("set aside: %q, %v", text, err)
	}
	if now := a.leader(t); now != leader {
		t.Errorf("node %d leads in place of node %d", now, leader)
	}
}
