package config

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/instrument"
)

// Limits of durations and numbers in the configuration.
const (
	MinHeartbeat     = 50 * time.Millisecond
	MaxHeartbeat     = 10 * time.Second
	MaxElection      = 30 * time.Second
	MinDiskWait      = time.Second
	MaxDiskWait      = 5 * time.Minute
	MinSnapshotEvery = 16
	MaxSnapshotEvery = 1_000_000
	MaxPeerRate      = 10_000
	MaxPeerBurst     = 100_000
	MinEnvelopeAgain = time.Minute
	MaxEnvelopePause = 30 * 24 * time.Hour
)

// rule is a constraint on one key. check returns "" if it holds, and otherwise the problem and the
// expected form.
type rule struct {
	key   string
	check func(c *Config) string
}

// rules holds the condition of each key, in the order of the example file.
var rules = []rule{
	{"party", func(c *Config) string {
		if !hotline.Party(c.Party).Valid() {
			return fmt.Sprintf("%q is not a party's code: write 2 to 8 upper-case letters and digits, beginning with a letter, like XA",
				c.Party)
		}
		return ""
	}},
	{"node", checkNodeName},
	{"data", func(c *Config) string { return checkRequired(c.Data, "the directory of the node's state") }},
	{"listen", func(c *Config) string { return checkAddress(c.Listen, "[::]:4870") }},
	{"listen_tcp", checkListenTCP},
	{"documents", func(c *Config) string {
		return checkRequired(c.Documents, "the directory with the convention and the directories of all parties")
	}},
	{"convention", func(c *Config) string {
		if c.Convention != "" && c.Pin().IsZero() {
			// An id of all zeros is refused, because zero means that no convention is pinned.
			return fmt.Sprintf("%q is not the id of a convention: write its 64 hexadecimal digits", c.Convention)
		}
		return ""
	}},
	{"instrument", func(c *Config) string {
		if err := instrument.Check(c.Instrument); err != nil {
			return err.Error()
		}
		return ""
	}},
	{"must_send", func(c *Config) string {
		for _, list := range c.MustSend {
			if list != "contacts" && list != "networks" {
				return fmt.Sprintf(`%q is not a list: write "contacts" or "networks"`, list)
			}
		}
		return ""
	}},
	{"backups", func(c *Config) string {
		if c.Backups != "" && c.Backups != BackupsElsewhere {
			return fmt.Sprintf(`%q is not known: write %q, or leave the key out`, c.Backups, BackupsElsewhere)
		}
		return ""
	}},
	{"delete_files_after", func(c *Config) string {
		const day = 24 * time.Hour
		if age := c.DeleteFilesAfter.Duration; age != 0 && (age < hotline.FileMemory || age > 36500*day) {
			return fmt.Sprintf(`%v is not from %d to 36500 days: write it like "730d", or leave the key out `+
				"to keep files", age, hotline.FileMemory/day)
		}
		return ""
	}},
	{"keys.dir", func(c *Config) string {
		if token.IsAddress(c.Keys.Dir) {
			return "the keys of a group must be in files, since tokens lack their algorithms: write the directory of the key files; officers' and root keys may be in tokens"
		}
		return checkRequired(c.Keys.Dir, "the directory of the key files")
	}},
	{"keys.passphrase", checkPassphraseSource},
	{"proxy", func(c *Config) string { return c.Proxy.check() }},
	{"group.heartbeat", func(c *Config) string {
		return checkRange(c.Group.Heartbeat.Duration, MinHeartbeat, MaxHeartbeat)
	}},
	{"group.election", func(c *Config) string {
		if c.Group.Election.Duration < c.Group.Heartbeat.Duration {
			return fmt.Sprintf("%v is shorter than heartbeat (%v): no election would end", c.Group.Election,
				c.Group.Heartbeat)
		}
		return checkRange(c.Group.Election.Duration, MinHeartbeat, MaxElection)
	}},
	{"group.disk_wait", func(c *Config) string {
		return checkRange(c.Group.DiskWait.Duration, MinDiskWait, MaxDiskWait)
	}},
	{"group.snapshot_every", func(c *Config) string {
		return checkRange(c.Group.SnapshotEvery, MinSnapshotEvery, MaxSnapshotEvery)
	}},
	{"limits.peer_rate", func(c *Config) string { return checkRange(c.Limits.PeerRate, 1, MaxPeerRate) }},
	{"limits.peer_burst", func(c *Config) string {
		if c.Limits.PeerBurst < c.Limits.PeerRate {
			return fmt.Sprintf("%d is below peer_rate (%d): a sender could never use its rate",
				c.Limits.PeerBurst, c.Limits.PeerRate)
		}
		return checkRange(c.Limits.PeerBurst, 1, MaxPeerBurst)
	}},
	{"metrics.listen", checkMetrics},
	{"record.listen", func(c *Config) string {
		if c.Record.Listen == "" {
			return ""
		}
		return checkAddress(c.Record.Listen, "127.0.0.1:4871")
	}},
	{"envelopes.parties", func(c *Config) string {
		for _, p := range c.Envelopes.Parties {
			if !hotline.Party(p).Valid() || p == c.Party {
				return fmt.Sprintf("%q is not the code of another party: write it like XB", p)
			}
		}
		return ""
	}},
	{"envelopes.mail", func(c *Config) string {
		named := slices.ContainsFunc(c.Pages, func(p Page) bool {
			return p.Name == c.Envelopes.Mail && p.Kind == "smtp"
		})
		if c.Envelopes.Mail != "" && (!named || c.Envelopes.Dir == "") {
			return "name a [[page]] channel of kind smtp, and set envelopes.dir"
		}
		return ""
	}},
	{"envelopes.maildir", func(c *Config) string {
		if c.Envelopes.Maildir != "" && c.Envelopes.Dir == "" {
			return "set envelopes.dir too: the envelopes go through it"
		}
		return ""
	}},
	{"envelopes.only_mail", func(c *Config) string {
		if c.Envelopes.OnlyMail && c.Envelopes.Mail == "" {
			return "set envelopes.mail too"
		}
		return ""
	}},
	{"envelopes.after", func(c *Config) string { return checkRange(c.Envelopes.After.Duration, 0, MaxEnvelopePause) }},
	{"envelopes.again", func(c *Config) string {
		return checkRange(c.Envelopes.Again.Duration, MinEnvelopeAgain, MaxEnvelopePause)
	}},
	{"log.level", func(c *Config) string { return checkOneOf(c.Log.Level, "debug", "info", "warn", "error") }},
	{"log.format", func(c *Config) string { return checkOneOf(c.Log.Format, "text", "json") }},
	{"heartbeat", checkHeartbeat},
	{"territory.prefixes", checkTerritoryPrefixes},
	{"sensor", checkSensors},
	{"page", checkPages},
	{"officer", checkOfficers},
	{"witness", checkWitnesses},
	{"hits.page_every", func(c *Config) string {
		if c.Hits.PageEvery.Duration == 0 {
			return ""
		}
		return checkRange(c.Hits.PageEvery.Duration, time.Minute, 24*time.Hour)
	}},
}

// Validate returns all broken rules, one to a line, each with its key, or nil.
func (c *Config) Validate() error {
	var all []error
	for _, r := range rules {
		if text := r.check(c); text != "" {
			all = append(all, fmt.Errorf("%s: %s", r.key, text))
		}
	}
	return errors.Join(all...)
}

func checkNodeName(c *Config) (errText string) {
	rest, ok := strings.CutPrefix(c.Node, c.Party+"-")
	if !ok || c.Party == "" || len(c.Node) > hotline.MaxRoleName || strings.Trim(rest, "-") == "" ||
		strings.Trim(rest, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") != "" {
		return fmt.Sprintf("%q is not a node of party %q: write its code, a hyphen, and letters or digits, like XA-1",
			c.Node, c.Party)
	}
	return ""
}

// checkAddress returns the fault of an address in the form IP:port, "" for none.
func checkAddress(text, example string) (errText string) {
	addr, err := netip.ParseAddrPort(text)
	switch {
	case err != nil:
		return fmt.Sprintf("%q is not an IP address with a port: write it like %s", text, example)
	case addr.Port() == 0:
		return fmt.Sprintf("%q leaves the port open: others must know it, write it like %s", text, example)
	case addr.Addr().Is4In6():
		return fmt.Sprintf("%q is an IPv4 address in IPv6 clothes: write it in IPv4", text)
	}
	return ""
}

func checkListenTCP(c *Config) (errText string) {
	if c.ListenTCP == "" {
		return ""
	}
	if text := checkAddress(c.ListenTCP, "[::]:4870"); text != "" {
		return text
	}
	own := netip.MustParseAddrPort(c.ListenTCP)
	for _, other := range []struct{ key, addr, like string }{
		{"metrics.listen", c.Metrics.Listen, "9470"}, {"record.listen", c.Record.Listen, "4871"}} {
		a, err := netip.ParseAddrPort(other.addr)
		if err == nil && a.Port() == own.Port() &&
			(a.Addr() == own.Addr() || a.Addr().IsUnspecified() || own.Addr().IsUnspecified()) {
			return fmt.Sprintf("%s has TCP port %d too: move that to another port, such as %s",
				other.key, own.Port(), other.like)
		}
	}
	return ""
}

func checkPassphraseSource(c *Config) (errText string) {
	if c.Keys.Passphrase == "prompt" || isFileOrCredentialRef(c.Keys.Passphrase) {
		return ""
	}
	// The error must not quote the value, which may be the passphrase itself.
	return "is no source of a passphrase: write prompt, file:PATH or credential:NAME"
}

func checkMetrics(c *Config) (errText string) {
	if c.Metrics.Listen == "" {
		return ""
	}
	if text := checkAddress(c.Metrics.Listen, "127.0.0.1:9470"); text != "" {
		return text
	}
	if !netip.MustParseAddrPort(c.Metrics.Listen).Addr().IsLoopback() {
		return fmt.Sprintf("%q is not a loopback address: the metrics show when a party is busy, write it like 127.0.0.1:9470",
			c.Metrics.Listen)
	}
	return ""
}

func checkRequired(value, description string) (errText string) {
	if value == "" {
		return "missing: name " + description
	}
	if strings.ContainsRune(value, 0) {
		return "holds a zero byte: name " + description
	}
	return ""
}

func checkOneOf(value string, allowed ...string) (errText string) {
	if slices.Contains(allowed, value) {
		return ""
	}
	return fmt.Sprintf("%q is not known: write %s", value, strings.Join(allowed, ", "))
}

func checkRange[T int | uint64 | time.Duration](value, low, high T) (errText string) {
	if value < low || value > high {
		return fmt.Sprintf("%v is out of bounds: choose %v to %v", value, low, high)
	}
	return ""
}

// Pin returns the id of the convention that the node's documents must have, zero if the
// configuration names none.
func (c *Config) Pin() (id hotline.ID) {
	b, err := hex.DecodeString(c.Convention)
	if err == nil && len(b) == len(id) {
		id = hotline.ID(b)
	}
	return id
}
