package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
)

// nodeTemplate is the configuration of an existing node, used as the template for a new one.
type nodeTemplate struct {
	file string
	cfg  *config.Config // the configuration, with its paths as written
	// tree holds the same file without defaults. Editing it keeps every key, and keeps an absent
	// list apart from an empty one.
	tree table
}

type table = map[string]any

// chooseConfigToCopy selects the configuration that a new node copies. Technicians add paging
// channels on the nodes' machines, so the copy in the party's folder is suggested only if it has
// some. The folder of the preferred node is suggested first.
func (j *nodeJobs) chooseConfigToCopy(preferred, given string, withoutChannels bool) (*nodeTemplate, error) {
	names := []string{preferred}
	for _, n := range j.ourDirectory().Nodes {
		names = append(names, n.Name)
	}
	usual := ""
	for _, dir := range j.foldersWithSettings(names) {
		if m, err := j.readNodeTemplate(dir); err == nil && (len(m.cfg.Pages) > 0 || withoutChannels) {
			usual = dir
			break
		}
	}
	var m *nodeTemplate
	read := func(place string) (err error) {
		if m, err = j.readNodeTemplate(place); err == nil && len(m.cfg.Pages) == 0 && !withoutChannels {
			err = fault.Refuse(hotline.CodeNeed, "bring "+packaged.folders+"/NAME from the machine of a node "+
				"that has channels, or accept this with --without-channels",
				"%s has no page channel, so the new node would wake no one", m.file)
		}
		return err
	}
	place, err := j.givenAnswerOrAsk(given, Question{Flag: "settings", Usual: usual, Check: read,
		Text: "Copy of " + packaged.folders +
			"/NAME from the machine of this or another node, for its settings and page channels"})
	if err == nil {
		err = read(place)
	}
	if err == nil {
		j.warnOfOtherSettingsInKit(m)
	}
	return m, err
}

// foldersWithSettings returns the folders that may hold the settings of the nodes, in the order in
// which to suggest them. Files that a person has put into the kit count as newer than those in the
// party's folder.
func (j *nodeJobs) foldersWithSettings(nodes []string) (dirs []string) {
	kit := loadKitSettings(j.pathInFolder(kitDir))
	for _, name := range nodes {
		if len(kit.filesOfPeople(j.Dir, name)) > 0 {
			dirs = append(dirs, j.pathInFolder(kitDir, name))
		}
		dirs = append(dirs, j.pathInFolder(name))
	}
	return dirs
}

// warnOfOtherSettingsInKit warns if a template is from the party's folder, while a person has put
// other files of that node into the kit. Those are probably the ones in use.
func (j *nodeJobs) warnOfOtherSettingsInKit(m *nodeTemplate) {
	other := loadKitSettings(j.pathInFolder(kitDir)).filesOfPeople(j.Dir, m.cfg.Node)
	if len(other) > 0 && filepath.Dir(m.file) == j.pathInFolder(m.cfg.Node) {
		j.People.Tell("    WARNING: the new node takes its settings from %s, but %s has other ones: %s. If those are in "+
			"use, bring the new node's folder up to date before you start it.",
			filepath.Dir(m.file), j.pathInFolder(kitDir, m.cfg.Node), strings.Join(other, ", "))
	}
}

// readNodeTemplate reads a node's folder or configuration file.
func (j *nodeJobs) readNodeTemplate(folderOrConfigPath string) (*nodeTemplate, error) {
	m := &nodeTemplate{file: folderOrConfigPath}
	if info, err := os.Stat(folderOrConfigPath); err == nil && info.IsDir() {
		m.file = filepath.Join(folderOrConfigPath, ConfigFile)
	}
	cfg, text, err := readNodeConfig(m.file)
	if err != nil {
		return nil, err
	}
	m.cfg = cfg
	if _, err := strict.Read(text, maxCopied, &m.tree); err != nil {
		return nil, fmt.Errorf("%s: %w", m.file, err)
	}
	if pin := m.cfg.Pin(); m.cfg.Party != string(j.party) || !pin.IsZero() && pin != j.docs.Convention().ID {
		return nil, fmt.Errorf("%s belongs to another party or convention: bring the settings of a node of %s",
			m.file, j.party)
	}
	return m, nil
}

// dropTasksOfOneMachine removes the settings that an additional node must not share, and says what
// they were. A sensor's file lies on the template's machine, and each node with a gateway would
// send the same envelopes again.
func (m *nodeTemplate) dropTasksOfOneMachine() (dropped []string) {
	if len(m.cfg.Sensors) > 0 {
		delete(m.tree, "sensor")
		dropped = append(dropped, "the sensors")
	}
	if m.cfg.Envelopes.Dir != "" {
		m.cfg.Envelopes.Dir = ""
		maps.DeleteFunc(ensureSubtable(m.tree, "envelopes"), func(key string, _ any) bool {
			return slices.Contains([]string{"dir", "mail", "maildir", "only_mail", "parties"}, key)
		})
		dropped = append(dropped, "the gateway for envelopes")
	}
	return dropped
}

// makeInheritingNode makes the folder of a new node from a template, and lists it in the draft.
func (j *nodeJobs) makeInheritingNode(m *nodeTemplate, name string, addr netip.AddrPort) error {
	dir := j.newNodeFolder(name)
	if err := j.maker.ensureNewNodeKeys(dir, name, addr); err != nil {
		return err
	}
	if err := j.inheritConfig(m, dir, name, addr); err != nil {
		return err
	}
	j.directoryFile.Nodes = append(j.directoryFile.Nodes, publicKeyOfNode(dir, name))
	return nil
}

// inheritConfig writes the configuration of a new node into dir, and copies the files that the
// template names from the template's folder.
func (j *nodeJobs) inheritConfig(m *nodeTemplate, dir, name string, addr netip.AddrPort) error {
	own := j.handout.newNodeConfig(name, addr)
	j.keepValidTemplateAddresses(m, &own, addr)
	t := m.tree
	t["party"], t["node"], t["data"], t["listen"] = own.Party, own.Node, own.Data, own.Listen
	t["documents"], t["convention"], t["keys"], t["metrics"] = own.Documents, own.Convention, own.Keys, own.Metrics
	if m.cfg.ListenTCP != "" { // a party that has opened no TCP port keeps that choice
		t["listen_tcp"] = own.ListenTCP
	}
	if own.Instrument != "" {
		t["instrument"] = own.Instrument
	}
	ensureSubtable(t, "group")["join"] = true
	if err := m.copyFiles(dir, instrument.Service(name, cmp.Or(own.Instrument, m.cfg.Instrument))); err != nil {
		return err
	}
	body, err := toml.Marshal(t)
	if err != nil {
		return fmt.Errorf("%s: %w", m.file, err)
	}
	text := fmt.Appendf(nil, "%s# These settings were taken from %s.\n\n%s", nodeHead, m.cfg.Node, body)
	cfg, err := config.Parse(text)
	if err == nil && (cfg.Node != name || !cfg.Group.Join || len(cfg.Pages) != len(m.cfg.Pages)) {
		err = errors.New("write its keys in lower case")
	}
	if err != nil {
		return fmt.Errorf("the settings in %s cannot be taken over: %w", m.file, err)
	}
	var channels []string
	for _, p := range cfg.Pages {
		channels = append(channels, p.Name)
	}
	j.People.Tell("    %s takes the settings of %s from %s\n    page channels: %s; sensors: %d", name,
		m.cfg.Node, m.file,
		cmp.Or(strings.Join(channels, ", "), none), len(cfg.Sensors))
	return keys.Replace(filepath.Join(dir, ConfigFile), text, 0o600)
}

// keepValidTemplateAddresses keeps those of the template's addresses that are still valid on the
// new machine.
func (j *nodeJobs) keepValidTemplateAddresses(m *nodeTemplate, own *nodeConfigTOML, addr netip.AddrPort) {
	listed := j.ourDirectory().Node(m.cfg.Node)
	if listed != nil && listed.Addr == addr.String() {
		own.Listen, own.Metrics.Listen = m.cfg.Listen, cmp.Or(m.cfg.Metrics.Listen, own.Metrics.Listen)
		own.ListenTCP = m.cfg.ListenTCP
		return
	}
	// Setup derives the metrics port from the node's port, and earlier releases used the node's
	// port itself. Any other metrics port was chosen to suit the monitoring, so it is kept.
	listen, _ := netip.ParseAddrPort(m.cfg.Listen) // config.Parse has validated all three addresses
	metrics, _ := netip.ParseAddrPort(m.cfg.Metrics.Listen)
	if metrics.IsValid() && metrics.Port() != listen.Port() && metrics.Port() != metricsPort(listen.Port()) {
		own.Metrics.Listen = m.cfg.Metrics.Listen
	}
	record, _ := netip.ParseAddrPort(m.cfg.Record.Listen)
	if ip := record.Addr(); ip.IsValid() && !ip.IsLoopback() && !ip.IsUnspecified() {
		record = netip.AddrPortFrom(addr.Addr(), record.Port())
		ensureSubtable(m.tree, "record")["listen"] = record.String()
		j.People.Tell("    the public record moves from %s to %s", m.cfg.Record.Listen, record)
	}
}

func ensureSubtable(t table, key string) table {
	sub, ok := t[key].(table)
	if !ok {
		sub = table{}
		t[key] = sub
	}
	return sub
}

// copyFiles copies the secrets, certificates and tables in the template's folder to destDir, and
// points the settings at the copies. Files elsewhere on the template's machine keep their paths.
func (m *nodeTemplate) copyFiles(destDir, newService string) error {
	var errs []error
	carry := func(t table, key, prefix string) {
		value, _ := t[key].(string)
		file, isFile := strings.CutPrefix(value, prefix)
		credential, isCredential := strings.CutPrefix(value, "credential:")
		if isCredential {
			// The systemd unit loads a credential from the configuration's folder.
			file = credential
		}
		name, inside := m.relativePathIfShareable(file)
		if !inside || !isFile && !isCredential {
			return
		}
		err := copyTree(filepath.Join(filepath.Dir(m.file), name), filepath.Join(destDir, name))
		if err == nil || !isCredential {
			t[key] = prefix + name
		}
		if !errors.Is(err, fs.ErrNotExist) { // missing files are listed for the user later
			errs = append(errs, err)
		}
	}
	pages, _ := m.tree["page"].([]any)
	for _, p := range pages {
		if p, ok := p.(table); ok {
			carry(p, "password", "file:")
			carry(p, "secret", "file:")
			carry(p, "ca", "")
		}
	}
	if t, ok := m.tree["proxy"].(table); ok {
		carry(t, "password", "file:")
	}
	if t, ok := m.tree["heartbeat"].(table); ok {
		carry(t, "url", "file:")
		carry(t, "ca", "")
	}
	if t, ok := m.tree["territory"].(table); ok {
		carry(t, "countries", "")
		carry(t, "parties", "")
	}
	// A service can write only below its own data directory.
	if below, ok := strings.CutPrefix(m.cfg.Envelopes.Dir, path.Join(packaged.data, m.service())+"/"); ok {
		ensureSubtable(m.tree, "envelopes")["dir"] = path.Join(packaged.data, newService, below)
	}
	return errors.Join(errs...)
}

func (m *nodeTemplate) service() string {
	return instrument.InstalledService(m.cfg.Node, m.cfg.Instrument, m.cfg.Data)
}

// relativePathIfShareable returns a file's path relative to the template's folder. ok is false if
// the file is outside that folder, or is one that nodes must not share.
func (m *nodeTemplate) relativePathIfShareable(file string) (name string, ok bool) {
	name = strings.TrimPrefix(path.Clean(file), path.Join(packaged.folders, m.service())+"/")
	if dir, err := filepath.Abs(filepath.Dir(m.file)); err == nil {
		name = strings.TrimPrefix(name, filepath.ToSlash(dir)+"/")
	}
	top, _, _ := strings.Cut(name, "/")
	own := []string{".", ConfigFile, passphraseFile, keysDir, documentsDir}
	return name, filepath.IsLocal(name) && top != folderData && !slices.Contains(own, name) &&
		(top != keysDir || path.Ext(name) != ceremony.KeyExt)
}

// copyTree copies a file or a folder, making the copy accessible to its owner only.
func copyTree(from, to string) error {
	return filepath.WalkDir(from, func(file string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := chain.ReadFile(file, maxCopied)
		if err != nil {
			return err
		}
		target := to + strings.TrimPrefix(file, from)
		if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
			return err
		}
		return keys.Replace(target, data, 0o600)
	})
}

// instructionsForMissingFiles returns an instruction for each file that a node's settings name but
// its folder lacks.
func instructionsForMissingFiles(dir string) (steps []Step, err error) {
	cfg, _, err := readNodeConfig(filepath.Join(dir, ConfigFile))
	if err != nil {
		return nil, err
	}
	service := instrument.Service(cfg.Node, cfg.Instrument)
	need := func(file, what string) {
		if credential, ok := strings.CutPrefix(file, "credential:"); ok {
			steps = append(steps, Step{Text: fmt.Sprintf("Put %s/%s there, with mode 600: %s. Add the line "+
				"LoadCredential=%[2]s:%[4]s/%[1]s/%[2]s under [Service]:", service, credential, what,
				packaged.folders),
				Command: "systemctl edit hotlined@" + service})
			return
		}
		if file = strings.TrimPrefix(file, "file:"); file == "" {
			return
		}
		if !path.IsAbs(file) {
			if there, _ := exists(filepath.Join(dir, file)); there {
				// The file is already in the node's folder. If the check fails, the technician is
				// asked below to provide it.
				return
			}
			file = cfg.Node + "/" + file
		}
		steps = append(steps, Step{Text: fmt.Sprintf("Provide %s there, as on the other nodes: %s.", file, what)})
	}
	for _, p := range cfg.Pages {
		need(p.Password, "the password of the channel "+p.Name)
		need(p.Secret, "the secret of the channel "+p.Name)
		need(p.CA, "the certificates of the channel "+p.Name)
		if len(p.Argv) > 0 {
			need(p.Argv[0], "the program of the channel "+p.Name)
		}
	}
	for _, s := range cfg.Sensors {
		need(s.File, "the feed of the sensor "+s.Name)
	}
	need(cfg.Proxy.Password, "the password of the proxy")
	if cfg.Heartbeat.IsSecret() {
		need(cfg.Heartbeat.URL, "the address of the heartbeat")
	}
	need(cfg.Heartbeat.CA, "the certificates of the heartbeat")
	need(cfg.Territory.Countries, "the table of countries")
	need(cfg.Territory.Parties, "the networks of other parties")
	need(cfg.Envelopes.Dir, "the folder of the gateway for envelopes")
	need(cfg.Envelopes.Maildir, "the Maildir for envelopes")
	if len(cfg.Pages) == 0 {
		steps = append(steps, Step{Text: "WARNING: " + cfg.Node + " has no page channel. While it leads, only an " +
			"open console wakes people. Add [[page]] to its " + ConfigFile + "."})
	}
	return steps, nil
}
