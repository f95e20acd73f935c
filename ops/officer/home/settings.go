package home

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"path/filepath"
	"strings"
	"time"

	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/indicators/spared"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
	"example.org/hotline/ops/sensor"
)

// SettingsFile is the name of the settings in an officer's home directory.
const SettingsFile = "profile.toml"

// CorrectSettings is the hint for a fault in the settings.
const CorrectSettings = "correct the settings: hotline help profile shows their form"

// maxSettings limits the size of the settings file, leaving room for a long list of prefixes.
const maxSettings = 8 << 20

// maxSitting limits how long one passphrase keeps a key unlocked.
const maxSitting = 24 * time.Hour

// Settings hold what an officer's machine needs before it first connects. Everything else comes
// from signed documents.
type Settings struct {
	Party   string `toml:"party"`
	Officer string `toml:"officer"` // the officer's role name, such as XA-L3
	// path of the private key file, or address of a key in a token
	Key string `toml:"key"`
	// source of the passphrase: prompt, file:PATH or credential:NAME
	Passphrase string `toml:"passphrase"`
	Documents  string `toml:"documents"` // directory of signed documents
	// id of the convention, 64 hexadecimal digits: the root of trust
	Convention string `toml:"convention"`
	// NAME=IP:port, for a node at another address than the directory's
	Node     []string `toml:"node"`
	Prefixes []string `toml:"prefixes"` // the party's own networks
	// an HTTP proxy, tried when no node answers directly
	Proxy config.Proxy `toml:"proxy"`
	// These three apply only to a party without a log: its sealing key, the source of that key's
	// passphrase, and the folder that holds its statements.
	Sealing           string `toml:"sealing"`
	SealingPassphrase string `toml:"sealing_passphrase"`
	Archive           string `toml:"archive"`
	// SendTo maps a party to the address for its envelopes. A party without a log needs it, because
	// the directory of a party with nodes has no such address.
	SendTo map[string]string `toml:"send_to"`

	// short name of the convention, for an officer of several: lowercase letters, digits and
	// hyphens
	Name string `toml:"instrument"`
	// how long a typed passphrase keeps the key unlocked, such as 12h; 0s for one command
	Sitting string `toml:"sitting"`

	// the team that hands abuse reports to providers, such as "CERT XA <abuse@cert.example>"
	Reporter string `toml:"reporter"`

	// path of the team's list of values that exports do not mark for blocking
	Spared string `toml:"spared"`

	// the site for the officer's telephone; only the console checks and uses it
	Mobile Mobile `toml:"mobile"`

	Home string     `toml:"-"` // directory that holds the settings file
	Pin  hotline.ID `toml:"-"` // the parsed convention id
	// IsPractice is set at a desk of a test network; see [PracticeFile].
	IsPractice bool `toml:"-"`

	sitting time.Duration // the parsed duration of Sitting
	spared  *spared.File  // at the path Spared, or nil
}

// Mobile holds the settings of the mobile desk. The zero value turns it off.
type Mobile struct {
	Address     string   `toml:"address"`     // https://NAME:PORT, as the telephone opens it
	Listen      string   `toml:"listen"`      // IP:port; "" is the port of Address on all interfaces
	Certificate string   `toml:"certificate"` // path of the chain for NAME, in PEM
	Key         string   `toml:"key"`         // path of its private key
	Networks    []string `toml:"networks"`    // those that may connect
	Label       string   `toml:"label"`       // the strictest TLP label that is shown; "" is AMBER
	Release     bool     `toml:"release"`     // a releaser may let a telephone release drafts
}

// LoadSettings reads and checks the settings in an officer's home directory. Relative paths in them
// start there.
func LoadSettings(home string) (*Settings, error) {
	path := filepath.Join(home, SettingsFile)
	text, err := chain.ReadFile(path, maxSettings)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fault.Refuse(fault.CodeFile,
			"on your first day, run hotline console FOLDER with the folder from hotline setup; "+
				"--home names the directory of settings that exist",
			"%s does not exist", path)
	}
	if err != nil {
		return nil, fmt.Errorf("settings: %w", err)
	}
	s, err := parseSettings(text)
	if err != nil {
		return nil, fault.Refuse(fault.CodeFile, CorrectSettings, "%s: %v", path, err)
	}
	s.Home = home
	s.IsPractice = isPractice(home, s.Pin)
	s.Proxy.ResolvePaths(home)
	s.Documents = strict.Path(home, s.Documents)
	s.Archive = strict.Path(home, s.Archive)
	if !token.IsAddress(s.Key) {
		s.Key = strict.Path(home, s.Key)
	}
	if s.Spared != "" {
		s.Spared = strict.Path(home, s.Spared)
		s.spared = spared.NewFile(s.Spared)
	}
	if s.Sealing != "" {
		s.Sealing = strict.Path(home, s.Sealing)
	}
	for _, source := range []*string{&s.Passphrase, &s.SealingPassphrase} {
		if file, ok := strings.CutPrefix(*source, "file:"); ok {
			*source = "file:" + strict.Path(home, file)
		}
	}
	return s, nil
}

// parseSettings refuses unknown keys: they are usually misspelt.
func parseSettings(text []byte) (*Settings, error) {
	s := &Settings{Passphrase: "prompt", SealingPassphrase: "prompt", Documents: "documents",
		Archive: "archive", Sitting: "12h"}
	if _, err := strict.Read(text, maxSettings, s); err != nil {
		return nil, err
	}
	s.Party, s.Officer = strict.Party(s.Party), strict.Party(s.Officer)
	sendTo := map[string]string{}
	for code, address := range s.SendTo {
		if !hotline.Party(strict.Party(code)).Valid() {
			return nil, fmt.Errorf("send_to: %q is not a party's code: write it like XA = \"hotline@example.org\"", code)
		}
		sendTo[strict.Party(code)] = strict.Bare(address)
	}
	s.SendTo = sendTo
	switch {
	case !hotline.Party(s.Party).Valid():
		return nil, fmt.Errorf("party %q is no party code", s.Party)
	case !strings.HasPrefix(s.Officer, s.Party+"-"):
		return nil, fmt.Errorf("officer %q is no role name of %s, as %s-O1", s.Officer, s.Party, s.Party)
	case s.Key == "":
		return nil, errors.New("key is missing: the path of your private key file")
	case s.Documents == "":
		return nil, errors.New("documents is empty: the directory of signed documents")
	}
	if err := instrument.Check(s.Name); err != nil {
		return nil, fmt.Errorf("instrument %w", err)
	}
	pin, err := strict.ID(s.Convention)
	if err != nil {
		return nil, fmt.Errorf("convention: %w", err)
	}
	if s.Pin = pin; s.Pin.IsZero() { // a zero pin would match any convention
		return nil, errors.New("convention is all zeros, and no convention has that id")
	}
	if s.sitting, err = strict.Duration(s.Sitting); err != nil || s.sitting < 0 || s.sitting > maxSitting {
		return nil, fmt.Errorf("sitting %q is no time from 0s to %s", s.Sitting, maxSitting)
	}
	for _, n := range s.Node {
		name, addr, ok := strings.Cut(n, "=")
		if a, err := netip.ParseAddrPort(addr); !ok || err != nil || a.Port() == 0 ||
			!strings.HasPrefix(name, s.Party+"-") {
			return nil, fmt.Errorf("node %q is not NAME=IP:port, as %s-1=192.0.2.1:4870", n, s.Party)
		}
	}
	if _, err := sensor.NewPrefixes(s.Prefixes); err != nil {
		return nil, fmt.Errorf("prefixes: %w", err)
	}
	return s, nil
}

// Instrument returns the short name that these settings give the convention, by default "hotline".
func (s *Settings) Instrument() string { return cmp.Or(s.Name, "hotline") }

// NodeAddress returns the address of a node by the settings, or else by the directory.
func NodeAddress(s *Settings, n *hotline.Node) string {
	for _, entry := range s.Node {
		if name, addr, _ := strings.Cut(entry, "="); name == n.Name {
			return addr
		}
	}
	return n.Addr
}

// SittingOf returns how long a typed passphrase keeps the key unlocked.
func SittingOf(s *Settings) time.Duration { return s.sitting }

// SparedList returns the team's list of values that exports must not mark for blocking, or nil if
// none is configured. If the file cannot be read, the list carries the error. Only exports then
// fail, so that an officer can still read and send warnings.
func SparedList(s *Settings) *spared.List { return s.spared.List() }
