package setup

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: no option is dropped. One for a later step survives the wait for the other party. One
// for a settled question is accepted if it agrees with the folder, and refused if not.
func TestOptionsAreUsedOrRefused(t *testing.T) {
	a, b := filepath.Join(t.TempDir(), "XA"), filepath.Join(t.TempDir(), "XB")
	first := Answers{Party: "XA", Nodes: []string{"192.0.2.1"}, Networks: []string{"198.51.100.0/24"},
		Officers: []string{"xa-o1=Operator, liaison,technician", "XA-R1=releaser,authority,auditor"},
		Name:     "Early warning", Profile: "crisis", Suite: 3, Wake: []string{"ntfy"},
		WakeSet: []string{"ntfy.url=https://ntfy.xa.test/", "XA-O1.ntfy=old", "xa-o1.language=fr-CH", "XA-R1.ntfy=none"}}
	const next = "--from FILE --name 'Early warning' --profile crisis --suite 3 --no-start"
	if r := run(t, a, first, false); !strings.HasSuffix(r.Next, next) {
		t.Errorf("the next command lacks options: %s", r.Next)
	}
	run(t, b, Answers{Party: "XB", Post: "desk@xb.test", From: []string{a}}, false)
	run(t, a, Answers{From: []string{b}}, false)
	if r := run(t, b, Answers{From: []string{a}}, false); r.Waits != "" {
		t.Fatal(r.Waits)
	}
	cfg, err := config.Load(filepath.Join(a, "XA-1", ConfigFile))
	if err != nil || len(cfg.Pages) != 1 || cfg.Officers[0].Addresses["ntfy"] != "old" {
		t.Fatalf("the node lacks the channel of the first run: %+v, %v", cfg, err)
	}
	run(t, a, first, false)
	for _, c := range []struct {
		dir   string
		given Answers
		want  string
	}{
		{a, Answers{Wake: first.Wake, WakeSet: []string{"XA-O1.ntfy=new"}}, "--wake-set XA-O1.ntfy differs"},
		{a, Answers{WakeSet: []string{"ntfy.url=https://other.xa.test"}}, "--wake-set ntfy.url differs"},
		{a, Answers{Wake: []string{"mail"}, Spare: t.TempDir()}, "--wake differs"},
		{a, Answers{Nodes: []string{"192.0.2.7"}}, "--node 192.0.2.7 differs"},
		{a, Answers{Post: "desk@xa.test"}, "--post desk@xa.test differs"},
		{a, Answers{Officers: []string{"XA-L1=liaison"}}, "--officer XA-L1=liaison differs"},
		{a, Answers{Networks: []string{"203.0.113.0/24"}}, "--network 203.0.113.0/24 differs"},
		{a, Answers{Name: "Other"}, "--name is for a new convention"},
		{a, Answers{Profile: "standard"}, "--profile is for a new convention"},
		{a, Answers{Suite: 2}, "--suite is for a new convention"},
		{a, Answers{Advisers: []string{"XB"}}, "--adviser is for a new convention"},
		{b, Answers{SendTo: []string{"XA=hotline@xa.test"}}, "--send-to XA differs"},
		{t.TempDir(), Answers{Party: "XC", Post: "desk@xc.test", Nodes: first.Nodes}, "leave out --post or --node"},
	} {
		c.given.NoStart = true
		if _, err := staying(t, c.dir, c.given).Run(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

// Promise: a mistyped address can be corrected until the convention is complete. A later edit that
// does not reach a node or an officer is named.
func TestCorrectionsAreTakenOrNamed(t *testing.T) {
	quick.Omit(t, "runs setup or its jobs many times")
	w, all := newWorld(t, 2)
	a, b := all[0], all[1]
	inbox := w.mailKeys(a, b)
	run(t, b.dir, Answers{Nodes: []string{"192.0.2.7"}}, false)
	a.run(inbox)
	w.deliver()
	if addr := opened(t, a.dir).docs.Directory("XB").Nodes[0].Addr; addr != "192.0.2.7:4870" {
		t.Errorf("XB-1 is at %s", addr)
	}
	files := filesOf(os.DirFS(b.dir))
	b.declines = "has changed"
	for name, text := range map[string]string{
		pagingFile:      strings.ReplaceAll(files[pagingFile], "example.org", "example.net"),
		NetworksFile:    "198.51.100.0/24\n",
		"contacts.toml": strings.ReplaceAll(files["contacts.toml"], "0100", "0199"),
	} {
		for _, edited := range []bool{false, true} {
			b.run()
			if strings.Contains(b.screen, "WARNING: "+filepath.Join(b.dir, name)) != edited {
				t.Errorf("%s, edited %v:\n%s", name, edited, b.screen)
			}
			writeFiles(t, b.dir, map[string]string{name: text})
		}
	}
}

// Promise: a repeated --network agrees with the file only if the file has all of that network.
func TestNetworkInsideTheHeldOnes(t *testing.T) {
	held := map[netip.Prefix]bool{netip.MustParsePrefix("198.51.100.0/24"): true, netip.MustParsePrefix("2001:db8::1/128"): true}
	for text, want := range map[string]bool{"198.51.100.0/24": true, "198.51.100.7/32": true, "2001:db8::1/128": true,
		"198.51.100.0/23": false, "198.51.101.0/24": false, "2001:db8::/127": false} {
		if isInsideAny(netip.MustParsePrefix(text), held) != want {
			t.Errorf("%s is inside: %t, want %t", text, !want, want)
		}
	}
}
