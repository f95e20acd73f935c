package pager

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

const (
	// maxBytes limits the encoded settings, so that they fit a message of the group.
	maxBytes = 256 << 10
	// exchangeTimeout limits the wait for another node.
	exchangeTimeout = 3 * time.Second
)

// AddressConfig is what a AddressBook needs.
type AddressConfig struct {
	Node     *config.Config // as at the start
	Docs     *keyring.Documents
	Group    *group.Group
	Channels *page.Pager
	Log      *slog.Logger
	// Replaced learns of each address that was set on another node, and has to be tested there.
	Replaced func(channel, officer string)
}

// AddressBook keeps the officers' addresses and languages that were set while the group ran. They
// take the place of the [[officer]] tables of each node's configuration. It is safe for concurrent
// use.
//
// The nodes pass them to each other directly, and the newest setting wins. They are in no directory
// and no log, so they reach no other party, and a node of an older release can stay in the group.
//
// Older nodes could not read them in the ledger's state. An exchange starts when the digests in the
// nodes' readiness reports differ.
type AddressBook struct {
	AddressConfig
	saving  sync.Mutex // held while the settings are changed and saved
	current atomic.Pointer[inForce]
}

// inForce is one state of a AddressBook. It is never changed.
type inForce struct {
	node     *config.Config // as last reloaded
	settings settings
	officers []config.Officer
	digest   string

	unconfirmed []string // see settings.unconfirmed
}

// OpenAddressBook reads the saved settings, and gives them to the channels.
func OpenAddressBook(c AddressConfig) (*AddressBook, error) {
	b := &AddressBook{AddressConfig: c}
	saved, err := load(c.Node.Data)
	if err != nil {
		c.Log.Error("the saved addresses of officers cannot be read: this node takes them from the other nodes, "+
			"or else set them again with hotlined address", "why", err)
	}
	return b, b.use(c.Node, saved, c.Channels)
}

// Reload puts channels, which were opened for cfg, in place of the node's. They get their addresses
// first, so that no page goes to one that is out of date.
func (b *AddressBook) Reload(cfg *config.Config, channels *page.Pager) error {
	b.saving.Lock()
	defer b.saving.Unlock()
	if err := b.use(cfg, b.current.Load().settings, channels); err != nil {
		return err
	}
	b.Channels.Replace(channels)
	return nil
}

func (b *AddressBook) use(cfg *config.Config, s settings, channels *page.Pager) error {
	sum := sha256.Sum256(s.encode())
	directories := slices.Concat(b.Docs.Folder.Of(b.Docs.Party), b.Docs.OwnDirectoriesInLedger())
	officers := withoutRemoved(s.over(cfg), directories)
	next := &inForce{cfg, s, officers, hex.EncodeToString(sum[:8]), s.unconfirmed(officers, directories)}
	if err := channels.SetOfficers(cfg.Pages, next.officers); err != nil {
		return err
	}
	b.current.Store(next)
	return nil
}

// Pages returns the settings of the channels with which this node pages.
func (b *AddressBook) Pages() []config.Page { return b.current.Load().node.Pages }

// Officers returns the officers as this node pages them.
func (b *AddressBook) Officers() []config.Officer { return b.current.Load().officers }

// Digest returns the value of ready.Node.AddressBook.
func (b *AddressBook) Digest() string { return b.current.Load().digest }

// UnconfirmedAlarm says whose pages may go to a predecessor of the same name, or returns "".
func (b *AddressBook) UnconfirmedAlarm() string {
	list := b.current.Load().unconfirmed
	if len(list) == 0 {
		return ""
	}
	return "an officer's name was removed and is in use again, so the address in hotlined.toml may be " +
		"the predecessor's: " + strings.Join(list, ", ")
}

// Set changes an officer's language, unless it is "", and the addresses that o names; an empty
// address is removed. It returns a sentence for each node that has not confirmed the change.
func (b *AddressBook) Set(ctx context.Context, o config.Officer) (unconfirmed []string, err error) {
	b.exchangeWith(ctx, b.Group.OtherNodes()) // the change must be dated after all that others know
	changes, err := b.settingsFor(o)
	if err != nil {
		return nil, err
	}
	if err := b.merge(changes); err != nil {
		return nil, err
	}
	b.Log.Warn("the way to wake an officer was changed on this machine", "officer", o.Name)
	return b.exchangeWith(ctx, b.Group.OtherNodes()), nil
}

// settingsFor checks a change, and returns it as settings that are newer than all others.
func (b *AddressBook) settingsFor(o config.Officer) (changes settings, err error) {
	d, held, cfg := b.Docs.OwnDirectory(), b.current.Load().settings, b.current.Load().node
	if d.OfficerByName(o.Name) == nil {
		return nil, fmt.Errorf("directory %d has no officer %q: check the name, or import the directory that lists it",
			d.Number, o.Name)
	}
	at := b.Docs.Now()
	for _, x := range held {
		at = max(at, x.At+1)
	}
	if o.Language != "" {
		tag, _, _ := strings.Cut(strings.ReplaceAll(o.Language, "_", "-"), "-")
		language, ok := codebook.ParseLanguage(tag)
		if !ok {
			return nil, fmt.Errorf("%q is no language of pages: choose from %v", o.Language, codebook.Languages)
		}
		changes = append(changes, setting{o.Name, "", string(language), at, d.Number})
	}
	for channel, address := range o.Addresses {
		if _, err = findChannel(cfg, channel); address != "" {
			address, err = normalize(cfg, channel, address)
		}
		if err != nil {
			return nil, err
		}
		changes = append(changes, setting{o.Name, channel, address, at, d.Number})
	}
	if len(held.merge(changes, nil).encode()) > maxBytes {
		return nil, fmt.Errorf("the addresses would fill more than %d KiB: remove officers who have left", maxBytes>>10)
	}
	return changes, nil
}

// merge saves other settings together with ours, and then pages by them.
func (b *AddressBook) merge(other settings) error {
	b.saving.Lock()
	defer b.saving.Unlock()
	before := b.current.Load().settings
	after := before.merge(other, b.Docs.OwnDirectoriesInLedger())
	if !slices.Equal(after, before) {
		if err := b.save(after); err != nil {
			return err
		}
	}
	return b.use(b.current.Load().node, after, b.Channels) // the directory may have changed, too
}

func (b *AddressBook) mergeEncoded(raw []byte) error {
	var other settings
	if err := json.Unmarshal(raw, &other); err != nil {
		return err
	}
	before := b.current.Load().settings
	err := b.merge(other)
	for _, x := range b.current.Load().settings {
		if !slices.Contains(before, x) {
			b.Replaced(x.Channel, x.Officer)
		}
	}
	return err
}

// Answer takes in the settings of another node, and replies with ours.
func (b *AddressBook) Answer(raw []byte) *group.Reply {
	if err := b.mergeEncoded(raw); err != nil {
		return &group.Reply{Code: hotline.CodeInternal, Text: err.Error()}
	}
	return &group.Reply{Addresses: b.current.Load().settings.encode()}
}

// Sync exchanges settings with the nodes whose reports show other ones. A node that was down or is
// new gets them this way.
func (b *AddressBook) Sync(ctx context.Context, reports []ready.Node) {
	if err := b.merge(nil); err != nil { // a directory may have removed an officer
		b.Log.Error("the addresses of officers cannot be saved", "why", err)
	}
	var names []string
	for _, r := range reports {
		if r.AddressBook != "" && r.AddressBook != b.Digest() {
			names = append(names, r.Name)
		}
	}
	b.exchangeWith(ctx, names) // what stays different is a finding of the readiness check
}

// Fetch asks the other nodes for their settings. If one answers, it saves the result even if that
// is empty: the file tells "hotline node start" that a new node has the addresses of its group.
func (b *AddressBook) Fetch(ctx context.Context) {
	others := b.Group.OtherNodes()
	if failed := b.exchangeWith(ctx, others); len(failed) == len(others) {
		return // Sync tries again
	}
	b.saving.Lock()
	defer b.saving.Unlock()
	if err := b.save(b.current.Load().settings); err != nil {
		b.Log.Error("the addresses of officers cannot be saved", "why", err)
	}
}

func (b *AddressBook) save(s settings) error {
	return keys.Replace(filepath.Join(b.Node.Data, config.AddressesFile), s.encode(), 0o600)
}

// exchangeWith exchanges settings with these nodes, and returns a sentence for each that failed.
func (b *AddressBook) exchangeWith(ctx context.Context, names []string) []string {
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	request, faults := &group.Request{Addresses: b.current.Load().settings.encode()}, make([]string, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		wg.Go(func() {
			reply := b.Group.AskNode(ctx, name, request)
			switch err := reply.Err(); {
			case group.IsTransient(err):
				faults[i] = name + " does not answer; it takes the change when it is back"
			default:
				if err = cmp.Or(err, b.mergeEncoded(reply.Addresses)); err != nil {
					faults[i] = fmt.Sprintf("%s has not confirmed the change: %v", name, err)
				}
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(faults, func(s string) bool { return s == "" })
}
