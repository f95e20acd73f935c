package setup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/config"
)

// editedSettings is /etc/hotline/XB-2/hotlined.toml after a technician's edits.
const editedSettings = "\ufeff" + `party = "XB"
node = "XB-2"
data = "/var/lib/hotline/XB-2"
listen = "192.0.2.3:4000"
listen_tcp = "192.0.2.3:4000"
documents = "/etc/hotline/XB-2/documents"
keys = {dir = "keys", passphrase = "credential:passphrase"}
group = {heartbeat = "1s", election = "2s"}
metrics.listen = "127.0.0.1:9470"
envelopes.dir = "/var/lib/hotline/XB-2/envelopes"
[[sensor]]
name = "border"
kind = "suricata"
file = "/var/log/eve.json"
lists = []
[[page]]
name = "hook"
kind = "webhook"
url = "https://page.example.org/"
secret = "credential:hook"
ca = "/etc/hotline/XB-2/tls/ca.pem"
[[page]]
name = "alerts"
kind = "alertmanager"
url = "https://alerts.example.org"
user = "hotline"
password = "file:/etc/secrets/alerts"
`

func writeFiles(t *testing.T, dir string, files map[string]string) string {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Promise: a new node has the settings, channels and secrets of a running one, under a name that no
// node has had, and the technician is told what else to bring. The job can be left and repeated.
func TestNewNodeInheritsSettings(t *testing.T) {
	_, b := setUp(t, false)
	brought := writeFiles(t, t.TempDir(), map[string]string{ConfigFile: editedSettings, "hook": "whsec", "tls/ca.pem": "pem"})
	replace := func(r Replacement) *Changed {
		return doJob(t, b, time.Now(), func(c *Ceremony) (*Changed, error) { return c.ReplaceNode(r) })
	}
	left := Ceremony{Dir: b, People: &fakePeople{t: t, leave: 1}, Now: time.Now, Cost: keys.TestnetCost()}
	if _, err := left.ReplaceNode(Replacement{Node: "XB-1", Address: "192.0.2.99", Settings: brought}); err == nil {
		t.Fatal("signed without a yes")
	}
	for range 2 {
		r := replace(Replacement{Node: "xb-1", Settings: brought})
		steps := formatSteps(r.Next)
		for _, want := range []string{"at 192.0.2.2:4000", "/etc/secrets/alerts", "/var/log/eve.json", "hotline node start XB-4\n"} {
			if r.Number != 2 || !strings.Contains(steps, want) || strings.Contains(steps, "channel hook") {
				t.Errorf("directory %d, want %q in %s", r.Number, want, steps)
			}
		}
	}
	replace(Replacement{Node: "XB-4", Address: "192.0.2.9"}) // from the folder of XB-4
	cfg, err := config.Load(filepath.Join(b, "XB-5", ConfigFile))
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprintln(cfg.Node, cfg.Listen, cfg.ListenTCP, cfg.Group.Join, cfg.Group.Election, cfg.Metrics.Listen, cfg.Envelopes.Dir,
		len(cfg.Pages), cfg.Sensors[0].Lists != nil, cfg.Sensors[0].Attacks == nil)
	if want := "XB-5 0.0.0.0:4870 0.0.0.0:4870 true 2s 127.0.0.1:9470 /var/lib/hotline/XB-5/envelopes 2 true true\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
	secret, err := keys.Passphrase(cfg.Pages[0].Secret, nil)
	if ca, _ := os.ReadFile(cfg.Pages[0].CA); err != nil || string(secret) != "whsec" || string(ca) != "pem" {
		t.Errorf("secret %q, certificates %q, %v", secret, ca, err)
	}
	run(t, b, Answers{}, false)
}

// Promise: a replacement that would leave a mute or useless node is refused with its cause.
func TestReplacementIsRefused(t *testing.T) {
	a, b := setUp(t, false)
	for _, test := range []struct {
		dir  string
		r    Replacement
		want string
	}{
		{a, Replacement{Node: "XA-1"}, "only node"},
		{b, Replacement{Node: "XB-7"}, "has no node XB-7"},
		{b, Replacement{Node: "XB-1", Address: "192.0.2.3:4000"}, "address of XB-2"},
		{b, Replacement{Node: "XB-1", Settings: filepath.Join(b, "XB-2")}, "no page channel"},
		{b, Replacement{Node: "XB-1", Settings: filepath.Join(a, "XA-1"), WithoutChannels: true}, "another party"},
	} {
		c := Ceremony{Dir: test.dir, People: &fakePeople{t: t}, Now: time.Now, Cost: keys.TestnetCost()}
		if _, err := c.ReplaceNode(test.r); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v, want %q", test.r, err, test.want)
		}
	}
	r := doJob(t, b, time.Now(), func(c *Ceremony) (*Changed, error) {
		return c.ReplaceNode(Replacement{Node: "XB-1", WithoutChannels: true})
	})
	if r.Number != 2 || !strings.Contains(fmt.Sprint(r.Next), "XB-4 has no page channel") {
		t.Errorf("%+v", r)
	}
}

// Promise: the old node on the same machine is not taken for the new one.
func TestOldNodeIsNotTakenForTheNew(t *testing.T) {
	old := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer old.Close()
	text := strings.Replace(editedSettings, "127.0.0.1:9470", old.Listener.Addr().String(), 1)
	n := Node{Dir: writeFiles(t, t.TempDir(), map[string]string{ConfigFile: text}), Tell: t.Logf}
	if err := n.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "another node") {
		t.Errorf("got %v", err)
	}
}

// Promise: the settings of an officer whose key is in a token name the token.
func TestSettingsNameTheToken(t *testing.T) {
	a, _ := setUp(t, false)
	homeDir, address := filepath.Join(a, "XA-O1"), "pkcs11:token=card;object=XA-O1?module-path=/usr/lib/card.so"
	for _, name := range []string{"XA-O1.key", home.SettingsFile} {
		if err := os.Remove(filepath.Join(homeDir, name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := WritePKCS11URI(homeDir, "XA-O1", address); err != nil {
		t.Fatal(err)
	}
	run(t, a, Answers{}, false)
	if settings, _, err := officer.Load(homeDir); err != nil || settings.Key != address {
		t.Errorf("%+v, %v", settings, err)
	}
}

// Promise: a job that fails before it has signed leaves no folder that looks like a node's.
func TestFailedJobLeavesNoNode(t *testing.T) {
	_, b := setUp(t, false)
	before := names(t, b)
	for _, c := range []*Ceremony{staying(t, b, Answers{RootKey: filepath.Join(b, "missing.key")}),
		{Dir: b, People: &fakePeople{t: t, leave: 1}, Now: time.Now, Cost: keys.TestnetCost()}} {
		_, err := c.ReplaceNode(Replacement{Node: "XB-1", Address: "192.0.2.9", Settings: filepath.Join(b, "XB-2"),
			WithoutChannels: true})
		if after := names(t, b); err == nil || !slices.Equal(before, after) {
			t.Errorf("%v: the folder holds %q", err, after)
		}
	}

	c := filepath.Join(t.TempDir(), "XC")
	_, err := runWithYes(t, c, Answers{Party: "XC", Nodes: []string{"192.0.2.1", "192.0.2.2", "192.0.2.3:0"}})
	if left := names(t, c); err == nil || slices.Contains(left, "XC-1") {
		t.Errorf("%v: the folder holds %q", err, left)
	}
}
