package setup

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/hazard"
)

func nodesOf(t *testing.T, dir string) string {
	t.Helper()
	d := opened(t, dir).ourDirectory()
	text := fmt.Sprint(d.Number)
	for _, n := range d.Nodes {
		text += " " + n.Name + "=" + n.Addr
	}
	return text
}

func commandsOf(r *Changed) (commands []string) {
	for _, step := range r.Next {
		if step.Command != "" {
			commands = append(commands, step.Command)
		}
	}
	return commands
}

// Promise: one directory adds all new addresses, however often the job is left or repeated. The new
// nodes join, and wake the same people, but take over no sensor and no gateway.
func TestAddedNodesInheritChannels(t *testing.T) {
	a, _ := setUp(t, false)
	settings := strings.NewReplacer("XB-2", "XA-1", `"XB"`, `"XA"`).Replace(editedSettings)
	brought := writeFiles(t, t.TempDir(), map[string]string{ConfigFile: settings, "hook": "whsec", "tls/ca.pem": "pem"})
	add := func(addresses ...string) *Changed {
		return doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
			return c.AddNodes(Addition{Addresses: addresses, Settings: brought})
		})
	}
	const three = "2 XA-1=192.0.2.1:4870 XA-2=192.0.2.7:4870 XA-3=[2001:db8::8]:4000"
	want := []string{"hotlined import directory-XA-2.cbor --config /etc/hotline/XA-1/hotlined.toml",
		"hotline node start XA-2", "hotline node start XA-3", "hotline node list", "hotline ready", "hotline status"}
	for range 2 {
		r := add("192.0.2.1", "192.0.2.7,", "[2001:DB8::8]:4000")
		if got := nodesOf(t, a); got != three || !slices.Equal(commandsOf(r), want) {
			t.Errorf("directory %s, with the commands %q", got, commandsOf(r))
		}
	}
	for _, node := range []string{"XA-2", "XA-3"} {
		cfg, err := config.Load(filepath.Join(a, node, ConfigFile))
		if err != nil {
			t.Fatal(err)
		}
		if cfg.Node != node || !cfg.Group.Join || len(cfg.Pages) != 2 || len(cfg.Sensors) > 0 || cfg.Envelopes.Dir != "" {
			t.Errorf("%s has the settings %+v", node, cfg)
		}
		for _, dir := range []string{a, filepath.Join(a, kitDir)} {
			if secret, err := os.ReadFile(filepath.Join(dir, node, "hook")); string(secret) != "whsec" {
				t.Errorf("%s in %s has the secret %q: %v", node, dir, secret, err)
			}
		}
	}
}

// Promise: a first node that is built again from the kit refuses data from the time when it was
// alone. Its folder beside the kit may be in use, and must start until the group has the directory.
func TestKitGuardsTheFirstNode(t *testing.T) {
	a, _ := setUp(t, false)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.AddNodes(Addition{Addresses: []string{"192.0.2.7", "192.0.2.8"}, WithoutChannels: true})
	})
	for folder, want := range map[string]bool{kitDir + "/XA-1": true, kitDir + "/XA-2": false, "XA-1": false} {
		if got, err := exists(chain.AcceptedPath(filepath.Join(a, folder, documentsDir), "XA", 2)); got != want {
			t.Errorf("%s has the guard: %v, %v", folder, got, err)
		}
	}
}

// Promise: nodes leave one at a time, but never the last. A repeated job signs nothing, and the
// name of a removed node is not given again.
func TestNodesAreRemovedButNeverTheLast(t *testing.T) {
	_, b := setUp(t, false)
	for _, node := range []string{"xb-3", "XB-3", "XB-1"} {
		r := doJob(t, b, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveNode(node) })
		commands := commandsOf(r)
		end := []string{"hotline node list", "systemctl disable --now hotlined@" + strings.ToUpper(node)}
		if !slices.Equal(commands[2:], end) || strings.Contains(commands[1], strings.ToUpper(node)+"/") {
			t.Errorf("after the removal of %s come %q", node, commands)
		}
	}
	for node, code := range map[string]hotline.Code{"XB-2": hotline.CodeNeed, "XB-9": hotline.CodeNotFound} {
		if _, err := staying(t, b, Answers{}).RemoveNode(node); err == nil || fault.Explain(err).Code != string(code) {
			t.Errorf("removing %s: %v, want %s", node, err, code)
		}
	}
	doJob(t, b, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.AddNodes(Addition{Addresses: []string{"192.0.2.4:4000"}, WithoutChannels: true})
	})
	if got := nodesOf(t, b); got != "4 XB-2=192.0.2.3:4000 XB-4=192.0.2.4:4000" {
		t.Errorf("directory %s", got)
	}
}

// Promise: an addition that cannot work is refused, and leaves nothing in the party's folder.
func TestAdditionIsRefused(t *testing.T) {
	_, b := setUp(t, false)
	before := names(t, b)
	for _, addresses := range []string{",", "node.example.org", "192.0.2.7:0", "0.0.0.0", "192.0.2.7 192.0.2.7:4870",
		"192.0.2.7 192.0.2.8 192.0.2.9", "192.0.2.7 ::ffff:192.0.2.7"} {
		_, err := staying(t, b, Answers{}).AddNodes(Addition{Addresses: []string{addresses}, WithoutChannels: true})
		if after := names(t, b); err == nil || !slices.Equal(before, after) {
			t.Errorf("%s: %v, and the folder holds %q", addresses, err, after)
		}
	}
	if _, err := staying(t, b, Answers{}).AddNodes(Addition{Addresses: []string{"192.0.2.7"}}); err == nil {
		t.Error("a node that would wake nobody was added")
	}
}

// Promise: a job that is cut off after signing goes on with the same directory and the same keys.
func TestAdditionGoesOnAfterSigning(t *testing.T) {
	_, b := setUp(t, false)
	obstacle := filepath.Join(b, kitDir, "XB-5")
	writeFiles(t, b, map[string]string{filepath.Join(kitDir, "XB-5"): "a file in place of a folder"})
	add := func(addresses ...string) error {
		_, err := staying(t, b, Answers{}).AddNodes(Addition{Addresses: addresses, WithoutChannels: true})
		return err
	}
	if add("192.0.2.7", "192.0.2.8") == nil {
		t.Fatal("the job was not cut off")
	}
	if _, err := staying(t, b, Answers{}).RemoveNode("XB-1"); err == nil ||
		!strings.Contains(fault.Explain(err).Next, "hotline node add 192.0.2.7:4870 192.0.2.8:4870") {
		t.Errorf("another job meanwhile: %v", err)
	}
	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	if err := add("192.0.2.8", "192.0.2.7"); err != nil || opened(t, b).ourDirectory().Number != 2 {
		t.Errorf("%v, with directory %s", err, nodesOf(t, b))
	}
}

// Promise: if people add a node in party.toml, setup ends with the import before that node's start.
func TestSetupNamesTheImport(t *testing.T) {
	_, b := setUp(t, false)
	changePage(t, b, "XB-2/keys/XB-2.pub", "XB-4/keys/XB-4.pub", "number = 1", "number = 2")
	next := run(t, b, Answers{}, false).Next
	_, after, _ := strings.Cut(next, "hotlined import directory-XB-2.cbor")
	if !strings.Contains(after, "hotline node start XB-4") {
		t.Errorf("setup ends with:\n%s", next)
	}
}

// Promise: the steps of a removal never ask for the help of a node that came with those that stay.
func TestRemovalOfAnAddedNodeFinishesNoAddition(t *testing.T) {
	a, _ := setUp(t, false)
	doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.AddNodes(Addition{Addresses: []string{"192.0.2.7", "192.0.2.8"}, WithoutChannels: true})
	})
	removed := doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveNode("XA-3") })
	if slices.Contains(removed.Next, Step{connectDesks, "hotline status"}) {
		t.Errorf("the steps are %v", removed.Next)
	}
}

// Promise: if a node is added and another removed in one sitting, the new node and the desks here
// still know the old one, and the steps put the addition first. The kit has every directory.
func TestAdditionAndRemovalInOneSitting(t *testing.T) {
	a, _ := setUp(t, false)
	add := func(c *Ceremony) (*Changed, error) {
		return c.AddNodes(Addition{Addresses: []string{"192.0.2.7"}, WithoutChannels: true})
	}
	holds := func(folder string, want uint64) {
		t.Helper()
		docs, err := ceremony.LoadDocuments(filepath.Join(a, folder, documentsDir), hotline.ID{})
		if err != nil {
			t.Fatal(err)
		}
		if got := docs.Newest("XA"); got != want {
			t.Errorf("%s has directory %d, want %d", folder, got, want)
		}
	}
	added := doJob(t, a, time.Now(), add)
	removed := doJob(t, a, time.Now(), func(c *Ceremony) (*Changed, error) { return c.RemoveNode("XA-1") })
	holds("XA-2", 2)
	holds("XA-O1", 2)
	holds(kitDir+"/XA-2", 3)
	if !strings.Contains(removed.Next[0].Text, "directory-XA-2.cbor") || !slices.Contains(removed.Next, Step{connectDesks, "hotline status"}) {
		t.Errorf("the steps of the removal are %v", removed.Next)
	}

	// An earlier release has given the new node all directories.
	if err := opened(t, a).docs.Store(filepath.Join(a, "XA-2", documentsDir)); err != nil {
		t.Fatal(err)
	}
	if again := doJob(t, a, time.Now(), add); !slices.Equal(again.Next, added.Next) {
		t.Errorf("the repeated addition has the steps %v, want %v", again.Next, added.Next)
	}
	holds("XA-2", 2)
}

// Promise: far too many addresses are refused, with work that grows no faster than the list.
func TestManyAddressesAreRefusedCheaply(t *testing.T) {
	a, _ := setUp(t, false)
	var addresses []string
	for i := range 20_000 {
		addresses = append(addresses, fmt.Sprintf("10.0.%d.%d", i/256, i%256))
	}
	hazard.AllocatesWithin(t, "node add", func() {
		c := &Ceremony{Dir: a, People: &fakePeople{t: t}, Now: time.Now}
		_, err := c.AddNodes(Addition{Addresses: addresses})
		if err == nil || fault.Explain(err).Code != string(hotline.CodeDocument) {
			t.Errorf("got %v", err)
		}
	})
}
