package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

// ConfigFile is the name of a node's configuration in its folder.
const ConfigFile = "hotlined.toml"

// nodeConfigTOML is the configuration that setup writes. The daemon's defaults hold for all other
// keys.
type nodeConfigTOML struct {
	Party      string         `toml:"party"`
	Node       string         `toml:"node"`
	Data       string         `toml:"data" comment:"Paths begin at this file. As a service of systemd the node keeps its data in /var/lib/hotline/NAME."`
	Listen     string         `toml:"listen"`
	ListenTCP  string         `toml:"listen_tcp" comment:"For callers whose network blocks UDP."`
	Documents  string         `toml:"documents"`
	Convention string         `toml:"convention"`
	Instrument string         `toml:"instrument,omitempty"`
	MustSend   []string       `toml:"must_send,omitempty" comment:"The party is not ready until it has sent these lists to others."`
	Keys       config.Keys    `toml:"keys"`
	Group      *groupText     `toml:"group,omitempty" comment:"The node was added to a group that exists."`
	Metrics    config.Metrics `toml:"metrics" comment:"Health and metrics, for this machine alone."`

	Territory territoryText `toml:"territory" comment:"The party's own networks: sensors tell by them whether an attack comes from here."`
}

type territoryText struct {
	Prefixes []string `toml:"prefixes"`
}

type groupText struct {
	Join bool `toml:"join"`
}

const nodeHead = `# Configuration of one node. The example file of hotlined explains every key: also how people are woken ([[page]]) and
# sensors are followed ([[sensor]]). After a change: hotlined check --config FILE, then restart the node.

`

// Where a node's configuration finds its data and its passphrase, relative to the node's folder.
const (
	folderData       = "data"
	folderPassphrase = "file:" + passphraseFile
)

// handout writes what leaves the party's folder: the folders of nodes and officers, the recovery
// kit and the checklist.
type handout struct {
	*folder
	paging *paging
	// for a party without nodes, the address to which each party's envelopes go
	sendTo map[string]string
}

// writeFolders writes the settings and documents of each node and officer. Settings that exist stay
// as they are: people may have changed them.
func (h *handout) writeFolders() error {
	for _, file := range h.directoryFile.Nodes {
		if h.away[roleNameFromPath(file)] {
			continue
		}
		if err := h.writeNodeFolder(file); err != nil {
			return err
		}
	}
	for _, o := range h.directoryFile.Officers {
		if h.away[roleNameFromPath(o.Key)] {
			continue
		}
		if err := h.writeOfficerHome(o.Key); err != nil {
			return err
		}
	}
	if names := slices.Sorted(maps.Keys(h.away)); len(names) > 0 {
		h.People.Tell("    The folders of %s have left this machine, and stay as they are", strings.Join(names, ", "))
	}
	return nil
}

func (h *handout) writeNodeFolder(publicKeyPath string) error {
	node, err := ceremony.LoadPublicKey(publicKeyPath, keys.PurposeTLS)
	if err != nil {
		return err
	}
	addr, err := netip.ParseAddrPort(node.Address)
	if err != nil {
		return err
	}
	dir := h.pathInFolder(node.Name)
	pass, err := h.groupPassphrase()
	if err != nil {
		return err
	}
	if err := createIfMissing(filepath.Join(dir, passphraseFile), append(pass, '\n')); err != nil {
		return err
	}
	settings := h.newNodeConfig(node.Name, addr)
	if h.isNodeAddedLater(node.Name) {
		settings.Group = &groupText{Join: true}
	}
	if settings.Territory.Prefixes, err = h.readPartyNetworks(); err != nil {
		return err
	}
	if settings.Group == nil {
		settings.MustSend = []string{"contacts"}
		// Networks for local use are never sent. The file was read without an error just now.
		if own, _ := sensor.ReadNetworksOf(h.pathInFolder(NetworksFile), h.party); len(sensor.Summarise(own)) > 0 {
			settings.MustSend = append(settings.MustSend, "networks")
		}
	}
	if err := writeTOML(filepath.Join(dir, ConfigFile), nodeHead, settings, createIfMissing); err != nil {
		return err
	}
	if err := h.paging.addPagingToNodeConfig(node.Name); err != nil {
		return err
	}
	// Copy the keys before the documents: a node does not start with a directory whose keys it
	// lacks.
	if err := h.copyKeys(filepath.Join(dir, keysDir), ceremony.GroupPurposes...); err != nil {
		return err
	}
	if err := h.storeNodeDocuments(node.Name); err != nil {
		return err
	}
	h.People.Tell("    %s: all that the machine of node %s needs", dir, node.Name)
	return nil
}

// readNodeConfig returns a node's configuration, with its paths as written, and its text.
func readNodeConfig(path string) (*config.Config, []byte, error) {
	text, err := chain.ReadFile(path, maxCopied)
	if err != nil {
		return nil, nil, err
	}
	cfg, err := config.Parse(text)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	return cfg, text, nil
}

func (h *handout) newNodeConfig(name string, addr netip.AddrPort) nodeConfigTOML {
	return nodeConfigTOML{Party: string(h.party), Node: name, Data: folderData, Listen: listenAddress(addr),
		ListenTCP: listenAddress(addr), Documents: documentsDir, Instrument: h.instrument,
		Convention: h.docs.Convention().ID.String(), Keys: config.Keys{Dir: keysDir, Passphrase: folderPassphrase},
		Metrics: config.Metrics{Listen: fmt.Sprintf("127.0.0.1:%d", metricsPort(addr.Port()))}}
}

// metricsPort returns the TCP port for the metrics of a node: 9470 for the default port. It differs
// for each port, so that several nodes can share a machine, and moves away from the high ports that
// systems give to outgoing connections.
func metricsPort(node uint16) uint16 {
	const offset = 9470 - defaultPort
	if node >= 1<<14 {
		return node - offset
	}
	return node + offset
}

// listenAddress returns the wildcard address of a's family, since the machine may be behind NAT. A
// loopback address is returned unchanged.
func listenAddress(a netip.AddrPort) string {
	switch {
	case a.Addr().IsLoopback():
		return a.String()
	case a.Addr().Is4():
		return netip.AddrPortFrom(netip.IPv4Unspecified(), a.Port()).String()
	}
	return netip.AddrPortFrom(netip.IPv6Unspecified(), a.Port()).String()
}

const profileHead = "# Settings of an officer's machine: hotline help profile explains them.\n\n"

// profileText holds the settings of an officer. ops/officer reads them.
type profileText struct {
	Party      string `toml:"party"`
	Officer    string `toml:"officer"`
	Key        string `toml:"key"`
	Passphrase string `toml:"passphrase"`
	Documents  string `toml:"documents"`
	Convention string `toml:"convention"`
	Instrument string `toml:"instrument,omitempty"`

	Prefixes []string `toml:"prefixes" comment:"The party's own networks."`

	Archive           string `toml:"archive,omitempty" comment:"Statements of the party, for all officers of this machine."`
	Sealing           string `toml:"sealing,omitempty" comment:"The key that opens envelopes to the party. Encrypt the disk of this machine: its passphrase is stored next to the key."`
	SealingPassphrase string `toml:"sealing_passphrase,omitempty"`

	SendTo map[string]string `toml:"send_to,omitempty" comment:"Where envelopes for parties with nodes go."`
}

func (h *handout) writeOfficerHome(publicKeyPath string) error {
	name := roleNameFromPath(publicKeyPath)
	dir := h.pathInFolder(name)
	settings := profileText{Party: string(h.party), Officer: name, Documents: documentsDir,
		Convention: h.docs.Convention().ID.String(), Instrument: h.instrument}
	var err error
	if settings.Key, err = keyFileOrTokenAddress(publicKeyPath); err != nil {
		return err
	}
	settings.Passphrase = h.secretSourceFor(settings.Key)
	if settings.Prefixes, err = h.readPartyNetworks(); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if h.directoryFile.Post != "" {
		settings.Archive, settings.SendTo = "../archive", h.sendTo
		settings.Sealing, settings.SealingPassphrase = keys.PurposeSealing+ceremony.KeyExt, folderPassphrase
		if err := h.copySealingKey(dir); err != nil {
			return err
		}
	}
	if err := writeTOML(filepath.Join(dir, home.SettingsFile), profileHead, settings, createIfMissing); err != nil {
		return err
	}
	if err := h.storeDeskDocuments(dir); err != nil {
		return err
	}
	if err := h.copyNumbers(dir); err != nil {
		return err
	}
	held, err := homeHasKey(dir)
	if err != nil {
		return err
	}
	if !held {
		h.People.Tell("    %s: the home of officer %s, who holds the key elsewhere: write its location in %s",
			dir, name, filepath.Join(dir, home.SettingsFile))
		return nil
	}
	h.People.Tell("    %s: the home of officer %s", dir, name)
	return nil
}

// tokenExt is the extension of the file, next to an officer's public key, that holds the key's
// token address.
const tokenExt = ".token"

// WritePKCS11URI writes the PKCS#11 URI of an officer's key beside the public file in dir, for the
// settings that setup makes later. The public file cannot hold it: older programs would refuse that
// file.
func WritePKCS11URI(dir, officerName, uri string) error {
	return keys.Replace(filepath.Join(dir, officerName+tokenExt), []byte(uri+"\n"), 0o600)
}

// keyFileOrTokenAddress returns the key setting for an officer's profile: a token address, or a
// file in the officer's home.
func keyFileOrTokenAddress(publicKeyPath string) (string, error) {
	base, file := strings.TrimSuffix(publicKeyPath, ceremony.PublicExt), roleNameFromPath(publicKeyPath)+ceremony.KeyExt
	if there, err := exists(base + ceremony.KeyExt); err != nil || there {
		return file, err
	}
	address, err := readTokenAddress(publicKeyPath)
	return cmp.Or(address, file), err
}

// copySealingKey copies the sealing key of a party without a log, and its passphrase, to the home
// of an officer.
func (h *handout) copySealingKey(officerHome string) error {
	for _, name := range []string{keys.PurposeSealing + ceremony.KeyExt, passphraseFile} {
		data, err := os.ReadFile(h.pathInFolder(ceremony.GroupDir, name))
		if err != nil {
			return err
		}
		if err := createIfMissing(filepath.Join(officerHome, name), data); err != nil {
			return err
		}
	}
	return h.copyKeys(officerHome, keys.PurposeSealing)
}

// homeHasKey reports whether the settings in an officer's home lead to a key: a file that is there,
// or a key in a token.
func homeHasKey(home string) (bool, error) {
	settings, _, err := officer.Load(home)
	if err != nil {
		return false, err
	}
	if token.IsAddress(settings.Key) {
		return true, nil
	}
	return exists(settings.Key)
}

// writeTOML encodes v below the comment head, and stores it with write.
func writeTOML(path, head string, v any, write func(path string, text []byte) error) error {
	text, err := toml.Marshal(v)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return write(path, append([]byte(head), text...))
}

// createIfMissing writes a file for its owner alone, unless one exists.
func createIfMissing(path string, data []byte) error {
	if err := keys.Create(path, data, 0o600); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// askEnvelopeDestinations asks a party without nodes for the address of each other party's
// envelopes. The answers go only into officers' settings files that do not exist yet.
func (h *handout) askEnvelopeDestinations() error {
	given := map[string]string{}
	for _, pair := range h.Given.SendTo {
		code, address, _ := strings.Cut(pair, "=")
		if code = strict.Party(code); address == "" || h.docs.Convention().Member(hotline.Party(code)) == nil {
			return fmt.Errorf("--send-to %s: write a party of the convention and its address, like XA=hotline@example.org", pair)
		}
		given[code] = address
	}
	if !slices.ContainsFunc(h.directoryFile.Officers, func(o ceremony.PageOfficer) bool {
		there, _ := exists(h.pathInFolder(roleNameFromPath(o.Key), home.SettingsFile))
		return !there && !h.away[roleNameFromPath(o.Key)]
	}) {
		h.People.Tell("    The officers' settings stay as they are: [send_to] in %s says where envelopes go",
			home.SettingsFile)
		return h.checkEnvelopeAddressFlags(given)
	}
	h.sendTo = map[string]string{}
	for _, m := range h.docs.Convention().Parties {
		if d := h.docs.Directory(m.Party); m.Party == h.party || m.Observer || d != nil && !d.KeepsLog() {
			if given[string(m.Party)] != "" {
				return fmt.Errorf("--send-to %s: only another party with nodes needs an address here: leave it out", m.Party)
			}
			continue
		}
		address, err := h.givenAnswerOrAsk(given[string(m.Party)],
			Question{Flag: "send-to", Usual: none, Optional: true,
				Text: "Address to which envelopes for " + string(m.Party) + " go"})
		if err != nil {
			return err
		}
		if !strings.EqualFold(address, none) {
			h.sendTo[string(m.Party)] = address
		}
	}
	return nil
}
