package pager

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// setting is an officer's address on one channel, or their language.
type setting struct {
	Officer string `json:"officer"`
	Channel string `json:"channel,omitempty"` // "" for the language
	// Value is "" for an address that was removed, so that the configured one stays out of use.
	Value string       `json:"value"`
	At    hotline.Time `json:"at"`
	// Directory is the number of the directory that was in force.
	Directory uint64 `json:"directory"`
}

// settings are sorted by officer and channel, with none twice.
type settings []setting

func compareSubjects(a, b setting) int {
	return cmp.Or(cmp.Compare(a.Officer, b.Officer), cmp.Compare(a.Channel, b.Channel))
}

// merge returns the newest setting of each subject. Every node gets the same result, in whatever
// order it hears of changes. It drops what was set before one of our directories left the officer
// out, because the name may pass to another person.
func (s settings) merge(other settings, directories []*hotline.SignedDirectory) settings {
	all := slices.DeleteFunc(slices.Concat(s, other), func(x setting) bool {
		return leftAfter(x.Directory, x.Officer, directories)
	})
	slices.SortFunc(all, func(a, b setting) int {
		return cmp.Or(compareSubjects(a, b), cmp.Compare(b.At, a.At), cmp.Compare(a.Value, b.Value),
			cmp.Compare(b.Directory, a.Directory))
	})
	return slices.CompactFunc(all, func(a, b setting) bool { return compareSubjects(a, b) == 0 })
}

// leftAfter reports whether a directory with a higher number lacks the officer.
func leftAfter(number uint64, officer string, directories []*hotline.SignedDirectory) bool {
	return slices.ContainsFunc(directories, func(d *hotline.SignedDirectory) bool {
		return d.Number > number && d.OfficerByName(officer) == nil
	})
}

// unconfirmed lists, as "OFFICER on CHANNEL", the addresses in use that may be a predecessor's: the
// name was once removed, and no setting has replaced the configured address since. They still page,
// because the same person may have returned, or the telephone may go with the post.
func (s settings) unconfirmed(paged []config.Officer, directories []*hotline.SignedDirectory) (list []string) {
	s = s.merge(nil, directories)
	for _, o := range paged {
		wasRemoved := slices.ContainsFunc(directories, func(d *hotline.SignedDirectory) bool {
			return d.OfficerByName(o.Name) != nil && leftAfter(d.Number, o.Name, directories)
		})
		for channel := range o.Addresses {
			if wasRemoved && !s.has(o.Name, channel) {
				list = append(list, o.Name+" on "+channel)
			}
		}
	}
	slices.Sort(list)
	return list
}

func (s settings) has(officer, channel string) bool {
	return slices.ContainsFunc(s, func(x setting) bool { return x.Officer == officer && x.Channel == channel })
}

// over returns the officers of a configuration, with the settings in place of what they replace.
// It skips an address that does not fit this node's channels; the readiness check reports the gap.
func (s settings) over(cfg *config.Config) []config.Officer {
	list := slices.Clone(cfg.Officers)
	for _, x := range s {
		i := slices.IndexFunc(list, func(o config.Officer) bool { return o.Name == x.Officer })
		if i < 0 {
			i, list = len(list), append(list, config.Officer{Name: x.Officer})
		}
		o := &list[i]
		if x.Channel == "" {
			o.Language = x.Value
			continue
		}
		addresses := map[string]string{}
		maps.Copy(addresses, o.Addresses)
		delete(addresses, x.Channel)
		if address, err := normalize(cfg, x.Channel, x.Value); err == nil {
			addresses[x.Channel] = address
		}
		o.Addresses = addresses
	}
	return list
}

// withoutRemoved returns the officers without the addresses of those who have left: one of our
// directories has them, but the newest has no valid key of theirs. A name that no directory has
// stays, because it may be a mailbox that is meant to get the tests.
func withoutRemoved(officers []config.Officer, directories []*hotline.SignedDirectory) []config.Officer {
	if len(directories) == 0 {
		return officers
	}
	newest := slices.MaxFunc(directories, func(a, b *hotline.SignedDirectory) int { return cmp.Compare(a.Number, b.Number) })
	list := slices.Clone(officers)
	for i, o := range list {
		stays := slices.ContainsFunc(newest.Officers, func(x hotline.Officer) bool { return x.Name == o.Name && x.Revoked == 0 })
		if !stays && slices.ContainsFunc(directories, func(d *hotline.SignedDirectory) bool { return d.OfficerByName(o.Name) != nil }) {
			list[i].Addresses = nil
		}
	}
	return list
}

func findChannel(cfg *config.Config, name string) (*config.Page, error) {
	var names []string
	for i := range cfg.Pages {
		if names = append(names, cfg.Pages[i].Name); names[i] == name {
			return &cfg.Pages[i], nil
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("node %s has no page channel: add a [[page]] table to its configuration", cfg.Node)
	}
	return nil, fmt.Errorf("node %s has no page channel %q: choose from %q, or run hotlined reload if it is new",
		cfg.Node, name, names)
}

func normalize(cfg *config.Config, channel, address string) (string, error) {
	p, err := findChannel(cfg, channel)
	if err != nil {
		return "", err
	}
	if address, err = p.NormalizeAddress(address); err != nil {
		return "", fmt.Errorf("address on %s: %w", channel, err)
	}
	return address, nil
}

func (s settings) encode() []byte {
	raw, _ := json.Marshal(append(settings{}, s...)) // plain data; never null
	return raw
}

func load(data string) (s settings, err error) {
	path := filepath.Join(data, config.AddressesFile)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(raw, &s); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return s.merge(nil, nil), nil
}

// GatherAddresses saves the newest of the addresses in some backups or data directories in a new
// data directory. It skips a damaged file, as a node that starts does.
func GatherAddresses(data string, from []string) error {
	var all settings
	for _, dir := range from {
		saved, _ := load(dir)
		all = all.merge(saved, nil)
	}
	if len(all) == 0 {
		return nil
	}
	return keys.Replace(filepath.Join(data, config.AddressesFile), all.encode(), 0o600)
}

// SavedAddresses returns the officers as the node of this configuration pages them. The node need
// not run.
func SavedAddresses(cfg *config.Config, directories []*hotline.SignedDirectory) ([]config.Officer, error) {
	s, err := load(cfg.Data)
	return withoutRemoved(s.over(cfg), directories), err
}

// StrandedAddresses returns a warning for each officer whose saved address is for a channel that
// cfg lacks, while one from cfg is in use: after a channel is renamed, that may be the one which
// was replaced.
func StrandedAddresses(cfg *config.Config) (warnings []string) {
	s, _ := load(cfg.Data) // SavedAddresses reports the error
	for _, o := range cfg.Officers {
		lost := slices.IndexFunc(s, func(x setting) bool {
			_, err := findChannel(cfg, x.Channel)
			return x.Officer == o.Name && x.Channel != "" && err != nil
		})
		for _, channel := range slices.Sorted(maps.Keys(o.Addresses)) {
			if lost >= 0 && !s.has(o.Name, channel) {
				warnings = append(warnings, fmt.Sprintf("the address of %[1]s was changed on the page channel %[2]s, which "+
					"this node lacks; on %[3]s it uses that of the [[officer]] table, which may be the old one: "+
					"set the right one with hotlined address %[1]s %[3]s=ADDRESS", o.Name, s[lost].Channel, channel))
			}
		}
	}
	return warnings
}
