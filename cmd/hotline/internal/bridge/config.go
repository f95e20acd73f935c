package bridge

import (
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/config"
)

// ConfigFile is the name of the bridge's configuration in the home directory of its key.
const ConfigFile = "bridge.toml"

const (
	maxConfig  = 64 << 10
	maxTargets = 16 // Each target occupies one stream of the connection to the group.

	kindFeed    = "misp"
	kindMail    = "smtp"
	kindWebhook = "webhook"
)

// targetConfig is one [[target]] table. Mail and webhook have the keys of a node's page channels.
type targetConfig struct {
	config.Page
	TLP   tlpCeiling `toml:"tlp"`
	Since startTime  `toml:"since"`
	Dir   string     `toml:"dir"` // directory of the MISP feed, for a target of that kind
	// Publish marks the events of a MISP feed as published.
	Publish bool `toml:"publish"`
	// Spared is the path of the values that a MISP feed does not mark for blocking.
	Spared string `toml:"spared"`
}

// tlpCeiling is the strictest TLP label that a target may get.
type tlpCeiling struct{ hotline.TLP }

func (c *tlpCeiling) UnmarshalText(text []byte) error {
	word := "TLP:" + strings.TrimPrefix(strings.ToUpper(strict.Bare(string(text))), "TLP:")
	for c.TLP = hotline.TLPRed; c.TLP <= hotline.TLPClear; c.TLP++ {
		if c.String() == word {
			return nil
		}
	}
	return fmt.Errorf("%q is no TLP label: write CLEAR, GREEN, AMBER, AMBER+STRICT or RED", text)
}

// allows reports whether a label is within the ceiling. The strictest label has the lowest number.
func (c tlpCeiling) allows(label hotline.TLP) bool { return label >= c.TLP }

// startTime is the time before which a target gets nothing.
type startTime struct{ at time.Time }

func (s *startTime) UnmarshalText(text []byte) (err error) {
	s.at, _, err = strict.Time(string(text))
	return err
}

// targetName matches valid target names, which are also used as directory names.
var targetName = lazy.Regexp(`^[a-z][a-z0-9-]{1,31}$`)

// loadConfig reads and checks the targets. Relative paths start at home.
func loadConfig(home string) ([]targetConfig, error) {
	path := filepath.Join(home, ConfigFile)
	refuse := func(format string, args ...any) error {
		return fault.Refuse(fault.CodeFile, "hotline bridge --help shows the form", "%s: %s", path,
			fmt.Sprintf(format, args...))
	}
	text, err := chain.ReadFile(path, maxConfig)
	if err != nil {
		return nil, fault.Refuse(fault.CodeFile, "hotline bridge --help shows the form", "%v", err)
	}
	var file struct {
		Targets []targetConfig `toml:"target"`
	}
	if _, err := strict.Read(text, maxConfig, &file); err != nil {
		return nil, refuse("%v", err)
	}
	if n := len(file.Targets); n == 0 || n > maxTargets {
		return nil, refuse("%d targets: write 1 to %d tables [[target]]", n, maxTargets)
	}
	for i := range file.Targets {
		t := &file.Targets[i]
		err := t.validateAndResolve(home)
		if err == nil && slices.ContainsFunc(file.Targets[:i], func(other targetConfig) bool {
			return other.Name == t.Name || t.Dir != "" && other.Dir == t.Dir
		}) {
			err = errors.New("an earlier target has the same name or dir: give each its own")
		}
		if err != nil {
			return nil, refuse("target %d (%q): %v", i+1, t.Name, err)
		}
	}
	return file.Targets, nil
}

// validateAndResolve checks a target and resolves its paths.
func (t *targetConfig) validateAndResolve(home string) error {
	switch {
	case !targetName().MatchString(t.Name):
		return errors.New("name: write 2 to 32 lower-case letters, digits and hyphens, beginning with a letter")
	case t.Kind != kindFeed && t.Kind != kindMail && t.Kind != kindWebhook:
		return fmt.Errorf("kind: %q is unknown: write %s, %s or %s", t.Kind, kindFeed, kindMail, kindWebhook)
	case t.TLP.TLP == 0:
		return errors.New(`tlp: missing: write the strictest label that this target may get, such as "AMBER"`)
	case (t.Dir != "") != (t.Kind == kindFeed):
		return errors.New("dir: a target of kind misp needs it, and no other has it")
	case t.Publish && t.Kind != kindFeed:
		return errors.New("publish: only a target of kind misp has it")
	case t.Spared != "" && t.Kind != kindFeed:
		return errors.New("spared: only a target of kind misp has it")
	case t.Kind != kindFeed:
		return t.ValidateAndResolvePaths(home)
	case !reflect.DeepEqual(t.Page, config.Page{Name: t.Name, Kind: t.Kind, URL: t.URL}):
		return errors.New("a target of kind misp has only the keys name, kind, tlp, dir, url, since, publish and spared")
	case t.URL != "" && !strings.HasPrefix(t.URL, "https://") && !strings.HasPrefix(t.URL, "http://"):
		return errors.New("url: write the https:// address at which your web server serves dir, or leave it out")
	}
	if t.Spared != "" {
		t.Spared = strict.Path(home, t.Spared)
	}
	t.Dir = filepath.Clean(strict.Path(home, t.Dir))
	if rel, err := filepath.Rel(t.Dir, home); err == nil && filepath.IsLocal(rel) {
		return errors.New("dir: it holds the key, and would be served with the feed: name a directory of its own")
	}
	return nil
}
