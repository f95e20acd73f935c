package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
)

// keyMaker makes the keys of the party, its officers and its nodes.
type keyMaker struct {
	*folder
	signer *signer
	// the passphrases that setup has made up for new officers, by name
	firstPassphrases map[string]string
}

// makeRootAndGroupKeys makes the root key and the keys of the group.
func (k *keyMaker) makeRootAndGroupKeys() error {
	public := k.pathInFolder("root" + ceremony.PublicExt)
	there, err := exists(public)
	if err != nil {
		return err
	}
	if !there {
		err = k.initParty()
	} else if k.Given.Spare != "" {
		err = k.ensureRootKeyBackup()
	} else {
		k.warnOfMissingSpare()
	}
	if err != nil {
		return err
	}
	root, err := ceremony.LoadPublicKey(public, keys.PurposeRoot)
	if err != nil {
		return err
	}
	k.party = hotline.Party(root.Name)
	if given := strict.Party(k.Given.Party); given != "" && given != root.Name {
		return hotline.Refuse(hotline.CodeDocument, "%s is the folder of %s, not of %s: name another folder",
			k.Dir, root.Name, given)
	}
	k.People.Tell("    root key of %s: %s", k.party, root.Fingerprint())
	if err := k.writePublicKeyFile(string(k.party)+ceremony.PublicExt, root); err != nil {
		return err
	}
	return k.writeBuildInfo()
}

func (k *keyMaker) initParty() error {
	code, err := k.givenAnswerOrAsk(k.Given.Party, partyQuestion)
	if err != nil {
		return err
	}
	groupPass, err := k.groupPassphrase()
	if err != nil {
		return err
	}
	party := hotline.Party(strict.Party(code))
	if token.IsAddress(k.Given.RootKey) {
		if k.Given.Spare != "" {
			return errNoSpare
		}
		return k.initTokenAndGroupKeys(party, groupPass)
	}
	if made := k.pathInFolder(ceremony.RootKeyFile); k.signer.rootKeyPath() != made {
		k.People.Tell("    WARNING: a new root key is made in %s. Move it to %s before the next run.", made,
			k.Given.RootKey)
	}
	k.People.Tell("    The root key signs the convention and every directory. One of you keeps its medium, the other its passphrase.")
	pass, err := k.People.Secret("passphrase of the root key", true)
	if err != nil {
		return err
	}
	defer clear(pass)
	if _, _, err := ceremony.InitParty(k.Dir, party, pass, groupPass, k.Cost); err != nil {
		return err
	}
	if k.signer.root, err = keys.Load(k.pathInFolder(ceremony.RootKeyFile), keys.PurposeRoot, pass); err != nil {
		return err
	}
	return k.backUpRootKey(k.pathInFolder(ceremony.RootKeyFile), pass)
}

// initTokenAndGroupKeys makes the root key in a token, or takes the key that is there, and writes
// the group's key files.
func (k *keyMaker) initTokenAndGroupKeys(party hotline.Party, groupKeysPassphrase []byte) error {
	k.People.Tell("    The root key is in the token %s. One of you keeps the token, the other its PIN. If it is lost, an amendment of the convention names a new root key.", k.Given.RootKey)
	pin, err := k.People.Secret(token.SecretName(k.Given.RootKey, "PIN of the token"), false)
	if err != nil {
		return err
	}
	defer clear(pin)
	k.signer.root, err = ceremony.CreateInToken(k.Given.RootKey, 0, pin)
	if errors.Is(err, token.ErrExists) {
		k.People.Tell("    WARNING: the token has this key already. If it has served another convention, " +
			"begin again in a new folder, with another key.")
		k.signer.root, err = ceremony.OpenExistingTokenKey(k.Given.RootKey, pin)
	}
	if err != nil {
		return err
	}
	_, _, err = ceremony.InitGroup(k.Dir, party, k.signer.root.Public(), groupKeysPassphrase, k.Cost)
	return err
}

var partyQuestion = Question{Flag: "party", Text: "Code of your party in the convention, like XA",
	Check: checkPartyCode}

func checkPartyCode(code string) error {
	if !hotline.Party(strict.Party(code)).Valid() {
		return fmt.Errorf("%q is no code of a party: write 2 to 8 letters and digits, beginning with a letter, like XA", code)
	}
	return nil
}

// savePublicKey stores a public key file with write, and makes its folder if necessary.
func savePublicKey(k *ceremony.PublicKey, path string, folderMode fs.FileMode,
	write func(path string, text []byte) error) error {
	text, err := k.Encode()
	if err != nil {
		return err
	}
	if err := keys.MkdirAll(filepath.Dir(path), folderMode); err != nil {
		return err
	}
	return write(path, text)
}

// writeNewOrIdentical writes a file, and fails if it already exists with different content.
func writeNewOrIdentical(path string, data []byte, mode fs.FileMode) error {
	old, err := os.ReadFile(path)
	switch {
	case err == nil && bytes.Equal(old, data):
		return nil
	case err == nil:
		return fmt.Errorf("%s holds something else: move it away", path)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return keys.Create(path, data, mode)
}

// partyText is the TOML form of the party.toml that setup writes.
type partyText struct {
	Party      string        `toml:"party"`
	Number     uint64        `toml:"number"`
	Generation uint64        `toml:"generation,omitempty"`
	Closed     string        `toml:"closed,omitempty"`
	Issued     *time.Time    `toml:"issued,omitempty"`
	UTCOffset  string        `toml:"utc_offset,omitempty"`
	Confirmed  *time.Time    `toml:"confirmed,omitempty"`
	Prefixes   []string      `toml:"prefixes,omitempty"`
	Group      string        `toml:"group"`
	Nodes      []string      `toml:"nodes,omitempty"`
	Post       string        `toml:"post,omitempty" comment:"Address for envelopes: the party keeps no log. With nodes instead, and generation = 1, the party opens one."`
	Officers   []officerText `toml:"officers"`
}

type officerText struct {
	Key     string        `toml:"key"`
	Roles   []string      `toml:"roles"`
	Seat    hotline.Seats `toml:"seat,omitempty"`
	From    *time.Time    `toml:"from,omitempty"`
	Until   *time.Time    `toml:"until,omitempty"`
	Revoked *time.Time    `toml:"revoked,omitempty"`
	Person  string        `toml:"person,omitempty"`
}

const pageHead = `# Nodes and officers of the party. The commands hotline node and hotline officer change this file.
# For other changes, correct it, raise its number by one, and run hotline setup again.
# hotline directory new --help explains every line.

`

// makeOfficersAndNodes generates the keys of officers and nodes, and the party.toml that lists
// them.
func (k *keyMaker) makeOfficersAndNodes() error {
	path := k.pathInFolder(PageFile)
	there, err := exists(path)
	if err != nil {
		return err
	}
	if !there {
		if err := k.makePartyFile(path); err != nil {
			return err
		}
	}
	if k.directoryFile, err = ceremony.LoadPage(path); err != nil {
		return err
	}
	if err := k.ensureNetworksFile(); err != nil {
		return err
	}
	if err := k.restorePublicFiles(); err != nil {
		return err
	}
	if err := k.makeKeysForNewEntries(); err != nil {
		return err
	}
	if err := k.correctNodeAddresses(); err != nil {
		return err
	}
	if err := k.checkFlagsMatchParty(); err != nil {
		return err
	}
	return k.printOfficersAndNodes()
}

// makePartyFile generates the keys of the first officers and nodes, and writes party.toml.
func (k *keyMaker) makePartyFile(path string) error {
	page := partyText{Party: string(k.party), Number: 1, Group: ceremony.GroupDir}
	officers, err := k.askOfficers()
	if err == nil && k.asksBriefly() { // before any key is made, so that people can still start over
		err = k.askNodesOrPost()
	}
	if err != nil {
		return err
	}
	if page.Officers, err = k.makeOfficers(officers); err != nil {
		return err
	}
	if page.Post, err = k.askEnvelopeAddress(); err == nil && page.Post == "" {
		err = k.stageNodes(func() (err error) {
			page.Nodes, err = k.generateNodeKeys()
			return err
		})
	}
	if err != nil {
		return err
	}
	return writeTOML(path, pageHead, page, ceremony.WriteDraft)
}

// printOfficersAndNodes prints the officers and nodes in party.toml.
func (k *keyMaker) printOfficersAndNodes() error {
	for _, o := range k.directoryFile.Officers {
		k.People.Tell("    officer %s: %s", roleNameFromPath(o.Key), strings.Join(o.Roles, ", "))
	}
	for _, file := range k.directoryFile.Nodes {
		node, err := ceremony.LoadPublicKey(file, keys.PurposeTLS)
		if err != nil {
			return err
		}
		k.People.Tell("    node %s at %s", node.Name, node.Address)
	}
	if k.directoryFile.Post != "" {
		k.People.Tell("    no nodes: envelopes go to %s, and the officers open them on their own machines",
			k.directoryFile.Post)
	}
	return nil
}

// makeKeysForNewEntries generates keys for the nodes and officers that were added to party.toml. An
// entry that points outside its own folder names a key made elsewhere.
func (k *keyMaker) makeKeysForNewEntries() error {
	for _, o := range k.directoryFile.Officers {
		if name := roleNameFromPath(o.Key); o.Key == k.pathInFolder(officerPublicKeyPath(name)) {
			if err := k.makeOfficerKey(k.pathInFolder(name), name); err != nil {
				return err
			}
		}
	}
	for _, file := range k.directoryFile.Nodes {
		name := roleNameFromPath(file)
		if there, err := exists(file); err != nil {
			return err
		} else if there || file != k.pathInFolder(nodePublicKeyPath(name)) {
			continue
		}
		addr, err := k.askNodeAddresses("Address of the new node " + name + ", as other parties reach it")
		if err != nil {
			return err
		}
		if err := k.makeNode(k.pathInFolder(name), name, addr); err != nil {
			return err
		}
	}
	return nil
}

// officerPublicKeyPath returns the path of an officer's public file in the party's folder.
func officerPublicKeyPath(name string) string { return filepath.Join(name, name+ceremony.PublicExt) }

// nodePublicKeyPath returns the path of a node's public file in the party's folder.
func nodePublicKeyPath(name string) string { return publicKeyOfNode(name, name) }

// publicKeyOfNode returns the path of the public file in a node's folder dir.
func publicKeyOfNode(dir, name string) string {
	return filepath.Join(dir, keysDir, name+ceremony.PublicExt)
}

// roleNameFromPath returns the role name in the path of a public file.
func roleNameFromPath(public string) string {
	return strings.TrimSuffix(filepath.Base(public), ceremony.PublicExt)
}

// defaultOfficers returns the default staff: the fewest officers who can do everything, given that
// an alert needs two. Both can acknowledge, because the ladder wakes both.
func (k *keyMaker) defaultOfficers() (namesAndRoles string) {
	return fmt.Sprintf("%[1]s-O1=operator,liaison,technician %[1]s-R1=releaser,liaison,authority,auditor", k.party)
}

const nodesQuestion = "Addresses of your nodes, as other parties reach them: one, or three or five parted by blanks"

// askOfficers returns the first officers, each as NAME=ROLE,ROLE.
func (k *keyMaker) askOfficers() ([]string, error) {
	answer, err := k.givenAnswerOrAsk(strings.Join(k.Given.Officers, " "),
		Question{Flag: "officer", Usual: k.defaultOfficers(), Check: k.checkOfficers,
			Text: "Officers with their roles, parted by blanks " +
				"(an alert needs two people: an operator writes it, a releaser releases it)"})
	return parseOfficerList(answer), err
}

func (k *keyMaker) makeOfficers(officers []string) (list []officerText, err error) {
	if k.asksBriefly() && k.Given.Source == "" {
		if err := k.proposePassphrases(officers); err != nil {
			return nil, err
		}
	}
	for _, text := range officers {
		name, duties, _ := strings.Cut(text, "=")
		name = strict.Party(name)
		roles, seat, err := ceremony.ParseDuties(duties)
		if err != nil {
			return nil, err
		}
		list = append(list, officerText{Key: officerPublicKeyPath(name), Roles: roles, Seat: seat})
		if err := k.makeOfficerKey(k.pathInFolder(name), name); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// makeOfficerKey makes the key of an officer in dir, unless its public file is there: from an
// earlier run, or because the officer has brought it.
func (k *keyMaker) makeOfficerKey(dir, name string) error {
	if there, err := exists(filepath.Join(dir, name+ceremony.PublicExt)); err != nil || there {
		return err
	}
	pass, err := k.newOfficerPassphrase(name)
	if err != nil {
		return err
	}
	defer clear(pass)
	_, err = ceremony.NewOfficer(dir, name, keys.Ed25519, pass, k.Cost)
	return err
}

// parseOfficerList returns the officers of an answer, each as NAME=ROLE,ROLE. Blanks may follow the
// commas.
func parseOfficerList(answer string) []string {
	return strings.Fields(strings.ReplaceAll(answer, ", ", ","))
}

// checkOfficers refuses a list with an officer of another party or with an unknown role.
func (k *keyMaker) checkOfficers(list string) error {
	for _, text := range parseOfficerList(list) {
		name, roles, ok := strings.Cut(text, "=")
		if !ok || !strings.HasPrefix(strict.Party(name), string(k.party)+"-") {
			return fmt.Errorf("%q is no officer with roles: write it like %s-L3=liaison", text, k.party)
		}
		list, _, err := ceremony.ParseDuties(roles)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		for _, role := range list {
			if !slices.Contains(hotline.Roles, hotline.Role(role)) {
				return fmt.Errorf("%s: there is no role %q: choose from %s", name, role, hotline.Roles)
			}
		}
	}
	return nil
}

// splitList splits an answer at spaces, commas and semicolons.
func splitList(answer string) []string {
	return strings.FieldsFunc(answer, func(r rune) bool { return unicode.IsSpace(r) || r == ',' || r == ';' })
}

// checkNodeAddressList refuses a list without the right number of addresses.
func checkNodeAddressList(addressList string) error {
	addrs := splitList(addressList)
	if !slices.Contains([]int{1, 3, 5}, len(addrs)) {
		return fmt.Errorf("%d addresses: a group has 1, 3 or 5 nodes", len(addrs))
	}
	for _, addr := range addrs {
		if a, err := netip.ParseAddrPort(withDefaultPort(addr)); err != nil || a.Addr().IsUnspecified() {
			return fmt.Errorf("%q is no address of a node: write IP:port, like 192.0.2.1:%d", addr, defaultPort)
		}
	}
	return nil
}

// withDefaultPort appends the default port to an address that has none.
func withDefaultPort(addr string) string {
	if ip, err := netip.ParseAddr(addr); err == nil {
		return netip.AddrPortFrom(ip, defaultPort).String()
	}
	return addr
}

// defaultPort is the default port of a node.
const defaultPort = 4870

func (k *keyMaker) askNodeAddresses(question string) (string, error) {
	return k.givenAnswerOrAsk(strings.Join(k.Given.Nodes, " "),
		Question{Flag: "node", Usual: localNodeAddress(), Check: checkNodeAddressList, Text: question})
}

func (k *keyMaker) generateNodeKeys() (publicKeyPaths []string, err error) {
	given, err := k.askNodeAddresses(nodesQuestion)
	if err != nil {
		return nil, err
	}
	for i, addr := range splitList(given) {
		name := fmt.Sprintf("%s-%d", k.party, i+1)
		publicKeyPaths = append(publicKeyPaths, nodePublicKeyPath(name))
		if err := k.makeNode(k.newNodeFolder(name), name, addr); err != nil {
			return nil, err
		}
	}
	return publicKeyPaths, nil
}

// makeNode makes the keys of a node in its folder dir, unless they exist.
func (k *keyMaker) makeNode(dir, name, addr string) error {
	if there, err := exists(publicKeyOfNode(dir, name)); err != nil || there {
		return err
	}
	pass, err := k.groupPassphrase()
	if err != nil {
		return err
	}
	_, err = ceremony.NewNode(filepath.Join(dir, keysDir), name, withDefaultPort(addr), k.currentKeysDir(),
		pass, k.Cost)
	return err
}

// ensureNewNodeKeys is makeNode for a node that no directory lists yet. An earlier run may have
// made its keys with another address.
func (k *keyMaker) ensureNewNodeKeys(dir, name string, addr netip.AddrPort) error {
	if err := k.makeNode(dir, name, addr.String()); err != nil {
		return err
	}
	path := publicKeyOfNode(dir, name)
	public, err := ceremony.LoadPublicKey(path, keys.PurposeTLS)
	if err != nil || public.Address == addr.String() {
		return err
	}
	public.Address = addr.String()
	return savePublicKey(public, path, 0o700, ceremony.ReplaceDraft)
}

// correctNodeAddresses gives the nodes the addresses of --node, while no directory is in force.
func (k *keyMaker) correctNodeAddresses() error {
	given := splitList(strings.Join(k.Given.Nodes, " "))
	if k.ourDirectory() != nil || len(given) != len(k.directoryFile.Nodes) || k.checkNodeFlags() == nil {
		return nil
	}
	for i, file := range k.directoryFile.Nodes {
		addr, err := parseNodeAddress(given[i])
		if name := roleNameFromPath(file); err == nil && file == k.pathInFolder(nodePublicKeyPath(name)) {
			err = k.ensureNewNodeKeys(k.pathInFolder(name), name, addr)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// localNodeAddress returns an address of this machine, without using the network.
func localNodeAddress() string {
	for _, ip := range localIPs() {
		if !ip.IsLoopback() && !ip.IsLinkLocalUnicast() {
			return netip.AddrPortFrom(ip, defaultPort).String()
		}
	}
	return fmt.Sprintf("127.0.0.1:%d", defaultPort)
}

func localIPs() (list []netip.Addr) {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	for _, a := range addrs {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			list = append(list, p.Addr().Unmap())
		}
	}
	return list
}
