package config

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/ops/deploy"
)

const smallest = "party = \"XA\"\nnode = \"XA-1\"\ndocuments = \"documents\"\n[keys]\ndir = \"keys\"\n"

// TestExampleFileMeansTheDefaults: a commented key shows its default. The file gives the same
// configuration with and without its comment signs.
func TestExampleFileMeansTheDefaults(t *testing.T) {
	example := deploy.Config
	want := Default()
	want.Party, want.Node, want.Documents, want.Keys.Dir = "XA", "XA-1", "/etc/hotline/documents", "/etc/hotline/keys"
	got, err := Parse(example)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("as it stands: %v\ngot  %+v\nwant %+v", err, got, want)
	}
	full := regexp.MustCompile(`(?m)^# (\w+ = )`).ReplaceAll(example, []byte("$1"))
	got, err = Parse(full)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("uncommented: %v\ngot  %+v\nwant %+v", err, got, want)
	}
}

// TestExampleFileExplainsEveryKey: the example file holds and explains each key, so an operator
// needs no other text. Its lines fit 100 columns.
func TestExampleFileExplainsEveryKey(t *testing.T) {
	example := deploy.Config
	var shown map[string]any
	if err := toml.Unmarshal(regexp.MustCompile(`(?m)^#   |^# (\w+ = )`).ReplaceAll(example, []byte("$1")), &shown); err != nil {
		t.Fatal(err)
	}
	for _, path := range knownKeys("", reflect.TypeFor[Config]()) {
		if !holds(shown, strings.Split(path, ".")) {
			t.Errorf("key %s is not in the example file", path)
		}
		key := path[strings.LastIndexByte(path, '.')+1:]
		if !regexp.MustCompile(`(?m)^# .*\n(# )?` + key + ` = |^# .*\n\[` + key + `\]$|^#   \[\[` + key + `\]\]$|^# ` + key + `: `).Match(example) {
			t.Errorf("key %s has no explanation in the example file", path)
		}
	}
	if long := regexp.MustCompile(`(?m)^.{101,}$`).Find(example); long != nil {
		t.Errorf("a long line: %s", long)
	}
}

// holds reports whether a decoded TOML value has a key at path. In a list of tables one of them
// suffices.
func holds(value any, path []string) bool {
	if len(path) == 0 {
		return true
	}
	if list, ok := value.([]any); ok {
		return slices.ContainsFunc(list, func(table any) bool { return holds(table, path) })
	}
	table, _ := value.(map[string]any)
	inner, ok := table[path[0]]
	return ok && holds(inner, path[1:])
}

// TestSmallestFileWorks: four keys are enough for a party with one node, and relative paths start
// at the file's directory.
func TestSmallestFileWorks(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "hotlined.toml")
	if err := os.WriteFile(path, []byte(smallest+"passphrase = \"file:secret\"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{filepath.Join(dir, "documents"), filepath.Join(dir, "keys"),
		"file:" + filepath.Join(dir, "secret"), "/var/lib/hotline"}
	if got := []string{c.Documents, c.Keys.Dir, c.Keys.Passphrase, c.Data}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if c.Group.Heartbeat.Duration != 400*time.Millisecond || c.Group.Join || c.Metrics.Listen != "" {
		t.Errorf("defaults are lost: %+v", c)
	}
}

// TestUnknownKeysAreErrors: a misspelt key is refused; otherwise its default would silently stay in
// force.
func TestUnknownKeysAreErrors(t *testing.T) {
	cases := map[string]string{
		"lisen = \"[::]:1\"\n":            `line 1: unknown key "lisen": did you mean "listen"?`,
		"\n[group]\nhartbeat = \"1s\"\n":  `line 3: unknown key "group.hartbeat": did you mean "group.heartbeat"?`,
		"[limit]\ntriage = 5\n":           `line 1: unknown key "limit": did you mean "limits"?`,
		"passphrase = \"prompt\"\n":       `line 1: unknown key "passphrase": did you mean "keys.passphrase"?`,
		"colour = \"red\"\n":              `line 1: unknown key "colour": remove it`,
		"lisen = 1\n[log]\nlevle = \"\"":  `line 3: unknown key "log.levle": did you mean "log.level"?`,
		"party = \"XA\"\nparty = \"XB\"":  "line 2: key party is already defined",
		"party = XA":                      `'X' at start of value: write a setting like key = "text"`,
		"[group]\nheartbeat = \"fast\"\n": `line 2: "fast" is not a duration: write a number with its unit`,
		"[group]\nheartbeat = 500\n":      `line 2: "500" is not a duration: write a number with its unit`,
		"[limits]\npeer_rate = \"many\"":  "line 2: limits.peer_rate is a string",
	}
	for text, want := range cases {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, got %v", text, want, err)
		}
	}
}

// TestEveryRuleHasItsMessage: each rule can be broken, and its message gives the key and the right
// form.
func TestEveryRuleHasItsMessage(t *testing.T) {
	cases := []struct {
		spoil func(*Config)
		want  string
	}{
		{func(c *Config) { c.Party = "xa" }, `party: "xa" is not a party's code`},
		{func(c *Config) { c.Node = "XB-1" }, `node: "XB-1" is not a node of party "XA"`},
		{func(c *Config) { c.Node = "XA-" }, `node: "XA-"`},
		{func(c *Config) { c.Node = "XA-a" }, `node: "XA-a"`},
		{func(c *Config) { c.Data = "" }, "data: missing"},
		{func(c *Config) { c.Data = "a\x00" }, "data: holds a zero byte"},
		{func(c *Config) { c.Listen = "hotline.example.org:1" }, "listen: \"hotline.example.org:1\" is not an IP address"},
		{func(c *Config) { c.Listen = "127.0.0.1:0" }, "listen: \"127.0.0.1:0\" leaves the port open"},
		{func(c *Config) { c.Listen = "[::ffff:127.0.0.1]:9" }, "IPv6 clothes"},
		{func(c *Config) { c.Documents = "" }, "documents: missing"},
		{func(c *Config) { c.Convention = "12ab" }, "convention: \"12ab\" is not the id of a convention"},
		// zeros would pin no convention
		{func(c *Config) { c.Convention = strings.Repeat("0", 64) }, "is not the id of a convention"},
		{func(c *Config) { c.Instrument = "Nuclear Safety" }, `instrument: "Nuclear Safety" is no short name`},
		{func(c *Config) { c.MustSend = []string{"numbers"} }, `must_send: "numbers" is not a list`},
		{func(c *Config) { c.Keys.Dir = "" }, "keys.dir: missing"},
		{func(c *Config) { c.Keys.Dir = "pkcs11:token=XA;object=log?module-path=/x" }, "keys.dir: the keys of a group must be in files"},
		{func(c *Config) { c.Keys.Passphrase = "" }, "keys.passphrase: is no source of a passphrase"},
		{func(c *Config) { c.Keys.Passphrase = "file:" }, "keys.passphrase:"},
		{func(c *Config) { c.Keys.Passphrase = "prompt:x" }, "keys.passphrase:"},
		{func(c *Config) { c.Keys.Passphrase = "credential:../x" }, "keys.passphrase:"},
		{func(c *Config) { c.Group.Heartbeat.Duration = time.Millisecond }, "group.heartbeat: 1ms is out of bounds: choose 50ms to 10s"},
		{func(c *Config) { c.Group.Election.Duration = 399 * time.Millisecond }, "group.election: 399ms is shorter than heartbeat (400ms)"},
		{func(c *Config) { c.Group.Election.Duration = time.Minute }, "group.election: 1m0s is out of bounds"},
		{func(c *Config) { c.DeleteFilesAfter.Duration = 89 * 24 * time.Hour },
			`delete_files_after: 2136h0m0s is not from 90 to`},
		{func(c *Config) { c.Backups = "off" }, `backups: "off" is not known: write "elsewhere", or leave the key out`},
		{func(c *Config) { c.Group.DiskWait.Duration = 0 }, "group.disk_wait: 0s is out of bounds: choose 1s to 5m"},
		{func(c *Config) { c.Group.SnapshotEvery = 15 }, "group.snapshot_every: 15 is out of bounds"},
		{func(c *Config) { c.Limits.PeerRate = 0 }, "limits.peer_rate: 0 is out of bounds"},
		{func(c *Config) { c.Limits.PeerBurst = 199 }, "limits.peer_burst: 199 is below peer_rate (200)"},
		{func(c *Config) { c.Limits.PeerBurst = MaxPeerBurst + 1 }, "limits.peer_burst: 100001 is out of bounds"},
		{func(c *Config) { c.Metrics.Listen = "localhost:9" }, "metrics.listen: \"localhost:9\" is not an IP address"},
		{func(c *Config) { c.Record.Listen = "example.org:80" }, "record.listen: \"example.org:80\" is not an IP address"},
		{func(c *Config) { c.Record.Listen = "127.0.0.1:0" }, "record.listen: \"127.0.0.1:0\" leaves the port open"},
		{func(c *Config) { c.Envelopes.Parties = []string{"xb"} }, "envelopes.parties: \"xb\" is not the code of another party"},
		{func(c *Config) { c.Envelopes.Mail = "none" }, "envelopes.mail: name a [[page]] channel of kind smtp"},
		{func(c *Config) { c.Envelopes.Dir, c.Envelopes.Maildir = "", "/mail" }, "envelopes.maildir: set envelopes.dir too"},
		{func(c *Config) { c.Envelopes.After.Duration = -1 }, "envelopes.after: -1ns is out of bounds"},
		{func(c *Config) { c.Envelopes.Again.Duration = time.Second }, "envelopes.again: 1s is out of bounds: choose 1m0s to 720h0m0s"},
		{func(c *Config) { c.Metrics.Listen = "[::]:9470" }, "metrics.listen: \"[::]:9470\" is not a loopback address"},
		{func(c *Config) { c.Envelopes.OnlyMail = true }, "envelopes.only_mail: set envelopes.mail too"},
		{func(c *Config) { c.Officers = []Officer{{}} }, "name: write the officer's role name"},
		{func(c *Config) { c.Hits.PageEvery.Duration = time.Second }, "hits.page_every: 1s is out of bounds"},
		{func(c *Config) { c.Witnesses = make([]Witness, 9) }, "witness: 9 tables: write at most 8"},
		{func(c *Config) { c.ListenTCP = "4870" }, "listen_tcp: \"4870\" is not an IP address with a port"},
		{func(c *Config) { c.Proxy.URL = "socks5://192.0.2.8" }, "proxy: url: only HTTP proxies"},
		{func(c *Config) { c.Heartbeat.Proxy = true }, "heartbeat: url: missing"},
		{func(c *Config) { c.Heartbeat.URL = "http://watch.example.org/id" }, "heartbeat: url: http is allowed"},
		{func(c *Config) { c.Heartbeat = Heartbeat{URL: "file:x", Proxy: true} }, "heartbeat: proxy: there is none"},
		{func(c *Config) { c.Heartbeat = Heartbeat{URL: "file:x", Every: Duration{-1}} }, "heartbeat: every: "},
		{func(c *Config) { c.Log.Level = "loud" }, "log.level: \"loud\" is not known: write debug, info, warn, error"},
		{func(c *Config) { c.Log.Format = "xml" }, "log.format: \"xml\" is not known"},
		{func(c *Config) {
			c.Territory.Prefixes = []string{"198.51.100.7/24"}
		}, "territory.prefixes: territory prefix \"198.51.100.7/24\" has bits set"},
		{func(c *Config) { c.Sensors = make([]Sensor, MaxSensors+1) }, "sensor: 17 sensors: configure at most 16"},
		{func(c *Config) { c.Pages = make([]Page, MaxPages+1) }, "page: 9 channels: configure at most 8"},
		{func(c *Config) { c.Pages = []Page{{Name: "xx", Kind: "fax"}} }, "page: channel 1 (\"xx\"): kind: \"fax\" is not known"},
	}
	broken := make(map[string]bool)
	for _, tc := range cases {
		c, err := Parse([]byte(smallest))
		if err != nil {
			t.Fatal(err)
		}
		tc.spoil(c)
		err = c.Validate()
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("want an error with %q, got %v", tc.want, err)
			continue
		}
		key, _, _ := strings.Cut(err.Error(), ":")
		broken[key] = true
	}
	for _, r := range rules {
		if !broken[r.key] {
			t.Errorf("no case breaks the rule of %s", r.key)
		}
	}
}

// TestAllBrokenRulesAreToldAtOnce: one start shows all faults of a file.
func TestAllBrokenRulesAreToldAtOnce(t *testing.T) {
	_, err := Parse(nil)
	if err == nil {
		t.Fatal("an empty file is accepted")
	}
	for _, key := range []string{"party:", "node:", "documents:", "keys.dir:"} {
		if !strings.Contains(err.Error(), key) {
			t.Errorf("%s is not told in %v", key, err)
		}
	}
	if got := strings.Count(err.Error(), "\n"); got != 3 {
		t.Errorf("want four lines, got %v", err)
	}
}

// TestLoadRefusesWhatIsNoConfiguration: an absent file and a far too large file are errors.
func TestLoadRefusesWhatIsNoConfiguration(t *testing.T) {
	path := filepath.Join(t.TempDir(), "c.toml")
	if _, err := Load(path); err == nil {
		t.Error("an absent file is accepted")
	}
	if err := os.WriteFile(path, bytes.Repeat([]byte("#\n"), maxSize/2+1), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path); err == nil || !strings.Contains(err.Error(), "larger than") {
		t.Errorf("want an error about the size, got %v", err)
	}
}

// FuzzParse: no text makes the reader panic, and an accepted configuration keeps every rule.
func FuzzParse(f *testing.F) {
	example := deploy.Config
	f.Add(example)
	f.Add([]byte(smallest))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := Parse(data)
		if err != nil {
			return
		}
		if err := c.Validate(); err != nil {
			t.Errorf("accepted, but: %v", err)
		}
	})
}
