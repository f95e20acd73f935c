// Package config reads hotlined's TOML configuration. All errors are reported at once, each with
// its key and the expected form; for an unknown key the closest known one is suggested.
//
// [Config] has all keys and [Load] reads a file. The constraints are in the table in validate.go,
// and ops/deploy/hotlined.example.toml documents each key. The files page*.go check the page
// channels, and build the request that an http channel sends.
package config

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// maxSize limits a configuration file, in bytes. It leaves room for a territory of
// sensor.MaxPrefixes networks.
const maxSize = 8 << 20

// Config is the whole configuration of one node. A running node can reload Pages, Officers and
// DeleteFilesAfter; any other change takes effect after a restart.
type Config struct {
	Party      string `toml:"party"`
	Node       string `toml:"node"`
	Data       string `toml:"data"`
	Listen     string `toml:"listen"`
	ListenTCP  string `toml:"listen_tcp,omitempty"`
	Documents  string `toml:"documents"`
	Convention string `toml:"convention"`
	// Instrument is the short name of the convention, for a party that has several.
	Instrument string `toml:"instrument,omitempty"`
	// MustSend names the lists, "contacts" and "networks", without which the party is not ready.
	MustSend []string `toml:"must_send,omitempty"`
	// Backups is empty, or BackupsElsewhere.
	Backups string `toml:"backups,omitempty"`
	// DeleteFilesAfter is the age at which attached files are deleted; zero means never.
	DeleteFilesAfter Duration `toml:"delete_files_after,omitempty" json:",omitzero"`

	Keys      Keys      `toml:"keys"`
	Proxy     Proxy     `toml:"proxy,omitempty"`
	Group     Group     `toml:"group"`
	Limits    Limits    `toml:"limits"`
	Metrics   Metrics   `toml:"metrics"`
	Record    Record    `toml:"record"`
	Envelopes Envelopes `toml:"envelopes"`
	Log       Log       `toml:"log"`
	Territory Territory `toml:"territory"`
	Sensors   []Sensor  `toml:"sensor"`
	Pages     []Page    `toml:"page"`
	Officers  []Officer `toml:"officer"`
	Hits      Hits      `toml:"hits"`
	Heartbeat Heartbeat `toml:"heartbeat,omitempty"`
	Witnesses []Witness `toml:"witness,omitempty"`
}

// BackupsElsewhere says that people take and watch the backups in a way that the node cannot see.
const BackupsElsewhere = "elsewhere"

// Keys holds the location of the node's keys and the source of their passphrase.
type Keys struct {
	Dir        string `toml:"dir"`
	Passphrase string `toml:"passphrase"`
}

// Group holds the timeouts and limits of the Raft group.
type Group struct {
	Heartbeat     Duration `toml:"heartbeat"`
	Election      Duration `toml:"election"`
	DiskWait      Duration `toml:"disk_wait"`
	SnapshotEvery uint64   `toml:"snapshot_every"`
	Join          bool     `toml:"join"`
}

// Limits rate-limits the requests of other parties.
type Limits struct {
	PeerRate  int `toml:"peer_rate"`
	PeerBurst int `toml:"peer_burst"`
}

// Metrics holds the address for metrics and health checks; empty means off.
type Metrics struct {
	Listen string `toml:"listen"`
}

// Record holds the address of the public record; empty means off.
type Record struct {
	Listen string `toml:"listen"`
}

// Envelopes holds the directory through which a gateway exchanges envelopes with other parties
// (empty means off), and whether the node relays envelopes between other parties.
type Envelopes struct {
	Dir      string   `toml:"dir"`
	Mail     string   `toml:"mail"`
	Maildir  string   `toml:"maildir"`
	OnlyMail bool     `toml:"only_mail"`
	Parties  []string `toml:"parties"`
	After    Duration `toml:"after"`
	Again    Duration `toml:"again"`
	PassOn   bool     `toml:"pass_on"`
}

// Log holds the level and format of the daemon's log.
type Log struct {
	Level  string `toml:"level"`
	Format string `toml:"format"`
}

// Page configures one channel that wakes people. page_kinds.go says which keys each kind has.
type Page struct {
	Name     string   `toml:"name"`
	Kind     string   `toml:"kind"`
	Timeout  Duration `toml:"timeout"`
	Server   string   `toml:"server"`
	TLS      string   `toml:"tls"`
	Facility int      `toml:"facility"`
	CA       string   `toml:"ca"`
	From     string   `toml:"from"`
	To       []string `toml:"to"`
	User     string   `toml:"user"`
	Password string   `toml:"password"`
	URL      string   `toml:"url"`
	Secret   string   `toml:"secret"`
	Argv     []string `toml:"argv"`

	Preset  string            `toml:"preset"`
	Method  string            `toml:"method"`
	Headers map[string]string `toml:"headers"`
	Body    string            `toml:"body"`
	Expect  string            `toml:"expect"`

	// Unset, these are left out of files and digests, which so stay as earlier releases wrote them.
	Proxy      bool   `toml:"proxy,omitempty" json:",omitempty"`
	OverMethod string `toml:"over_method,omitempty" json:",omitempty"`
	OverURL    string `toml:"over_url,omitempty" json:",omitempty"`
	OverBody   string `toml:"over_body,omitempty" json:",omitempty"`
	EndpointID string `toml:"endpoint_id,omitempty" json:",omitempty"`

	Transport string   `toml:"transport,omitempty" json:",omitempty"`
	Ring      Duration `toml:"ring,omitempty" json:",omitzero"`
}

// Hits holds the shortest time between two pages about strong sensor hits; zero means no pages.
type Hits struct {
	PageEvery Duration `toml:"page_every"`
}

// Duration is a time.Duration with the text form of Go: "500ms", "2s", "1m30s".
type Duration struct{ time.Duration }

// UnmarshalText reads "500ms". A number without a unit is refused.
func (d *Duration) UnmarshalText(text []byte) error {
	var err error
	d.Duration, err = strict.Duration(string(text))
	return err
}

// MarshalText returns the text form that UnmarshalText reads.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// Default returns the configuration before a file is read. A node without a group needs only party,
// node, documents and keys.dir in its file.
func Default() *Config {
	return &Config{
		Data:     "/var/lib/hotline",
		Listen:   "[::]:4870",
		MustSend: []string{},
		Keys:     Keys{Passphrase: "prompt"},
		Group: Group{Heartbeat: Duration{400 * time.Millisecond}, Election: Duration{400 * time.Millisecond},
			DiskWait: Duration{2 * time.Second}, SnapshotEvery: 1024},
		Limits: Limits{PeerRate: 200, PeerBurst: 400},
		Envelopes: Envelopes{Parties: []string{}, After: Duration{time.Minute}, Again: Duration{time.Hour},
			PassOn: true},
		Territory: Territory{Prefixes: []string{}},
		Log:       Log{Level: "info", Format: "text"},
	}
}

// Load returns the configuration in the file at path, checked and with defaults. Relative paths in
// the file start at the file's directory. After an error the node must not start.
func Load(path string) (*Config, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return nil, fmt.Errorf("configuration %s: %w", path, err)
	}
	if len(data) > maxSize {
		return nil, fmt.Errorf("configuration %s: larger than %d bytes: this is not a configuration of hotlined",
			path, maxSize)
	}
	c, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("configuration %s: %w", path, err)
	}
	base, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, fmt.Errorf("configuration %s: %w", path, err)
	}
	c.resolvePaths(base)
	return c, nil
}

// Parse returns the configuration in a text, checked and with defaults. Relative paths stay
// relative.
func Parse(data []byte) (*Config, error) {
	c := Default()
	if _, err := strict.ReadWith(data, maxSize, c, suggestKey); err != nil {
		return nil, err
	}
	c.Party, c.Node = strict.Party(c.Party), strict.Party(c.Node)
	for i := range c.Officers {
		c.Officers[i].normalize()
	}
	for i := range c.Pages {
		c.Pages[i].Preset = strings.ToLower(strict.Bare(c.Pages[i].Preset))
	}
	if id, err := strict.ID(c.Convention); err == nil {
		c.Convention = hotline.ID(id).String()
	}
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return c, nil
}

// resolvePaths resolves the relative paths in the configuration against the directory base.
func (c *Config) resolvePaths(base string) {
	for _, p := range []*string{&c.Data, &c.Documents, &c.Keys.Dir} {
		*p = strict.Path(base, *p)
	}
	resolveSecretPath(base, &c.Keys.Passphrase)
	c.Proxy.ResolvePaths(base)
	resolveSecretPath(base, &c.Heartbeat.URL)
	for i := range c.Pages {
		c.Pages[i].resolvePaths(base)
	}
	for i, w := range c.Witnesses {
		if w.CA != "" {
			c.Witnesses[i].CA = strict.Path(base, w.CA)
		}
	}
	for i := range c.Sensors {
		c.Sensors[i].File = strict.Path(base, c.Sensors[i].File)
	}
	for _, p := range []*string{&c.Territory.Countries, &c.Territory.Parties, &c.Envelopes.Dir, &c.Envelopes.Maildir,
		&c.Heartbeat.CA} {
		// an empty path disables its feature and must stay empty
		if *p != "" {
			*p = strict.Path(base, *p)
		}
	}
}

// resolveSecretPath resolves a secret's source of the form file:PATH against the directory base.
func resolveSecretPath(base string, source *string) {
	if file, ok := strings.CutPrefix(*source, "file:"); ok && file != "" {
		*source = "file:" + strict.Path(base, file)
	}
}
